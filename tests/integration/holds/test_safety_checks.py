"""Safety checks hold an export before authorization, and a release covers only the findings that were shown."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.actions.holds import Ending, end_hold
from exports.files.counts import BuildCounts
from exports.files.safety import Check, run_checks
from exports.models import ContactStore, ExportJob, Hold
from exports.states import Status
from tests.support.contracts import make_contract
from tests.support.factories import ContactFactory
from tests.support.recovery import recover
from tests.support.routing import run_as
from tests.support.worker import Waking
from tests.support.world import a_world, now

uses_database = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])
NOW = datetime(2027, 1, 31, tzinfo=UTC)


def run(waking: Waking, job: ExportJob) -> list[tuple[str, int, int]]:
    """Run an export and return the findings that hold it."""
    waking.run(job)
    recover()
    hold = Hold.objects.filter(job_id=job.id, ended_at=None).first()
    assert now(job).status == (Status.QUEUED if hold else Status.COMPLETED)
    return [(each["check"], each["value"], each["reference"]) for each in hold.findings] if hold else []


def release(job: ExportJob) -> None:
    hold = Hold.objects.get(job_id=job.id, ended_at=None)
    run_as("api", end_hold, Ending(hold_id=hold.id, ended_by="user:omar", reason="Expected."))


@pytest.mark.parametrize(
    ("counts", "terms", "expected"),
    [
        ({}, {}, []),
        ({"selected": 50}, {}, []),
        ({"selected": 49}, {}, [Check.SIZE_CHANGED]),
        ({"selected": 200}, {}, []),
        ({"selected": 201}, {}, [Check.SIZE_CHANGED]),
        ({"selected": 201}, {"check_size_change": False}, []),
        ({"selected": 1, "before_narrowing": 100}, {}, []),
        ({"selected": 0, "before_narrowing": 100}, {}, [Check.NO_CONTACTS]),
        ({"selected": 0}, {"send_empty": True}, [Check.SIZE_CHANGED]),
        ({"removed": 20, "baseline": 100}, {}, []),
        ({"removed": 21, "baseline": 100}, {}, [Check.MANY_REMOVALS]),
        ({"removed": 100, "baseline": 100}, {"max_removed_percent": 100}, []),
        ({"invalid": {"email": 10}}, {}, []),
        ({"invalid": {"email": 11}}, {}, [Check.INVALID_VALUES]),
        ({}, {"max_import_age_hours": 24}, [Check.NO_IMPORT]),
        ({"imported_at": NOW - timedelta(hours=24)}, {"max_import_age_hours": 24}, []),
    ],
)
def test_checks_apply_their_thresholds(counts: dict[str, Any], terms: dict[str, Any], expected: list[Check]) -> None:
    built = BuildCounts.model_validate({"selected": 100} | counts)

    findings = run_checks(make_contract(**terms), built, rows=0, previous_size=100, now=NOW)

    assert [finding.check for finding in findings] == expected


@uses_database
def test_size_is_compared_with_the_last_delivery(waking: Waking, partner: PartnerAccount) -> None:
    world = a_world(partner, contacts=2)
    assert run(waking, world.queued()) == []
    ContactFactory.create_batch(3, tenant=world.tenant)

    job = world.queued()
    assert run(waking, job) == [("size_changed", 5, 2)]
    assert not world.final(job).exists()
    release(job)
    assert run(waking, world.queued()) == [("size_changed", 5, 2)], "a release applies to one export"
    assert run(waking, job) == []
    assert run(waking, world.queued()) == []


@uses_database
def test_accepted_invalid_share_is_raised_again_only_when_it_grows(waking: Waking, partner: PartnerAccount) -> None:
    world = a_world(partner, contacts=3)
    ContactFactory.create(tenant=world.tenant, phone="ask Bob")
    job = world.queued()
    assert run(waking, job) == [("invalid_values", 1, 4)]
    release(job)
    assert run(waking, job) == []

    ContactFactory.create(tenant=world.tenant)
    assert run(waking, world.queued()) == []
    ContactFactory.create(tenant=world.tenant, phone="none", email="n/a")
    assert run(waking, world.queued()) == [("invalid_values", 1, 6), ("invalid_values", 2, 6)]


@uses_database
def test_stale_import_holds_the_export(waking: Waking, partner: PartnerAccount) -> None:
    world = a_world(partner, contacts=1, max_import_age_hours=24)
    ContactStore.objects.update(imported_at=datetime.now(UTC) - timedelta(hours=30))

    assert run(waking, world.queued()) == [("stale_import", 30, 24)]
    assert world.arrived() == []
