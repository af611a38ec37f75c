"""Tests for export attempts that do not count toward the attempt limit.

An attempt is not counted if exports are frozen, a safety check fails, or the partner is unreachable.
In each case, the export returns to the queue.
"""

from pathlib import Path

import pytest

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause
from exports.contacts.store import save_contacts
from exports.models import Contact, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import Status
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    Recipient,
    RecipientFactory,
)
from tests.support.queries import get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.worker import LocalWorker, paused_at

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"]),
    pytest.mark.usefixtures("spool"),
]


def count_used_attempts(job: ExportJob) -> int:
    """Return the export's attempt count minus its number of `RequeuedByRecovery` events."""
    returned = get_transitions(job).count("RequeuedByRecovery")
    return reload(job).attempt_count - returned


def replace_contacts(recipient: Recipient, count: int) -> None:
    """Replace the tenant's contacts with `count` new ones."""
    Contact.objects.all().delete()
    save_contacts(recipient.tenant.id, {str(n): {} for n in range(count)})


def release(hold: Hold) -> None:
    Hold.objects.filter(id=hold.id).update(
        ended_at=ClockTimestamp(), ended_by="user:omar", ended_reason="the partner expects it"
    )


def test_export_is_requeued_if_a_freeze_starts_during_the_build(
    local_worker: LocalWorker, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as pause_point:
        running = local_worker.start(job)
        pause_point.wait()
        run_as("api", HoldFactory.create, frozen=True)
        pause_point.resume()
        running.result(30)
    recover()
    assert (reload(job).status, count_used_attempts(job), recipient.list_files()) == (Status.QUEUED, 0, [])


@pytest.mark.parametrize(
    ("contacts", "terms", "reason"),
    [
        (0, {}, "No contacts are selected."),
        (3, {"max_contacts": 2}, "The file has 3 contacts; the contract allows 2."),
    ],
)
def test_export_waits_for_review_after_a_failed_safety_check(
    local_worker: LocalWorker, partner: PartnerAccount, contacts: int, terms: dict[str, int], reason: str
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=contacts, terms=terms)
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    hold = Hold.objects.get(job_id=job.id)
    assert (hold.cause, hold.reason, hold.version) == (HoldCause.GUARD, reason, 1)
    assert (reload(job).status, count_used_attempts(job), recipient.list_files()) == (Status.QUEUED, 0, [])
    local_worker.run(job)
    assert reload(job).attempt_count == 1, "a held export is not claimed again"
    release(hold)
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_empty_export_is_sent_if_contract_allows_it(local_worker: LocalWorker, partner: PartnerAccount) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0, terms={"send_empty": True})
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_released_export_is_held_again_for_a_new_problem(local_worker: LocalWorker, partner: PartnerAccount) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=30, terms={"max_contacts": 20})
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    release(Hold.objects.get())

    replace_contacts(recipient, 0)
    local_worker.run(job)
    recover()
    emptied = Hold.objects.get(ended_at=None)
    assert (emptied.reason, recipient.list_files()) == ("No contacts are selected.", [])

    release(emptied)
    replace_contacts(recipient, 300)
    local_worker.run(job)
    recover()
    grown = Hold.objects.get(ended_at=None)
    assert grown.reason == "The file has 300 contacts; the contract allows 20."

    release(grown)
    replace_contacts(recipient, 301)
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_safety_checks_run_again_if_an_export_changes_destination(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0)
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    release(Hold.objects.get())
    other = DestinationFactory.create(tenant=recipient.tenant, name="another")
    ContractFactory.create(destination=other, account=partner, active=True)
    changed = ExportJob.objects.db_manager("api").change_terms(
        tenant_id=recipient.tenant.id,
        job_id=job.id,
        destination_id=other.id,
        expected_version=1,
        changed_by="user:omar",
        reason=None,
    )
    assert changed == 2
    local_worker.run(job)
    assert Hold.objects.get(version=2).cause == HoldCause.GUARD


def test_refused_connection_puts_the_destination_on_hold(
    local_worker: LocalWorker, recipient: Recipient, partner: PartnerAccount
) -> None:
    terms = recipient.contract.terms
    terms["connection"]["port"] = 9
    recipient.contract.terms = terms
    recipient.contract.save()
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    hold = Hold.objects.get()
    assert (hold.cause, hold.destination_id) == (HoldCause.UNREACHABLE, recipient.destination.id)
    assert (reload(job).status, count_used_attempts(job)) == (Status.QUEUED, 0)
    assert hold.reason.startswith(f"Connection refused by {partner.host}, port 9")
    local_worker.run(job)
    assert reload(job).attempt_count == 1, "no new attempt starts during the hold"


def test_uncollected_file_holds_an_export_before_its_safety_checks(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    # Without contacts, a safety check would hold the export for another cause.
    recipient = RecipientFactory.create(account=partner, contacts=0, terms={"file_name": "c.csv"})
    (partner.directory / "c.csv").touch()
    job = ExportFactory.create(destination=recipient.destination)

    local_worker.run(job)

    assert [hold.cause for hold in Hold.objects.all()] == [HoldCause.UNCOLLECTED]


def test_export_is_re_enqueued_when_a_concurrency_slot_becomes_free(
    local_worker: LocalWorker, partner: PartnerAccount, spool: Path
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"max_running": 1})
    first = ExportFactory.create(destination=recipient.destination)
    second = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as pause_point:
        running = local_worker.start(first)
        pause_point.wait()
        local_worker.run(second)
        assert reload(second).status == Status.QUEUED
        pause_point.resume()
        running.result(30)
    assert reload(second).woken_at > second.woken_at, "the end of the first attempt woke it"
    local_worker.run(second)
    assert [reload(job).status for job in (first, second)] == [Status.COMPLETED] * 2
    assert list(spool.iterdir()) == []
