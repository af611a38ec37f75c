"""Tests for deleting expired records.

Only the retention database role can delete them. Deleting them does not cause an audit to fail.
"""

from contextlib import suppress
from datetime import timedelta

import pytest
from django.db import DatabaseError, connections
from django.db.models import F
from django.db.models.functions import Now

from exports.database.rewinds import check_for_rewind
from exports.delivery.evidence import Acknowledged, Binding, CleanedUp
from exports.models import DatabaseIdentity, ExportAttemptEvent, ExportedContacts, ExportJob, Hold
from exports.operations import pruning
from exports.operations.pruning import remove_expired
from exports.queries.evidence_text import describe_evidence
from exports.queries.history import load_history
from exports.states import EventKind
from tests.support import valid_histories
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportedContactsFactory, ExportFactory
from tests.support.queries import get_attempt_id
from tests.support.roles import run_as
from tests.support.transitions import append_evidence

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"])


def backdate(job: ExportJob, days: int) -> None:
    """Backdate the export's attempts by `days` days, and store a dummy list of exported contacts."""
    if job.attempt_id:
        ExportedContactsFactory.create(job=job)
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_attempt_events SET recorded_at = recorded_at - make_interval(days => %s)"
            " WHERE job_id = %s AND kind = 'Claimed'",
            [days, job.id],
        )


def get_retained(job: ExportJob) -> tuple[bool, set[bool]]:
    """Return a pair that shows which of an export's records still exist.

    The first item is True if the list of exported contacts exists. The second is a set of booleans: True
    for evidence records that still have their `detail`, and False for those that do not.
    """
    events = ExportAttemptEvent.objects.filter(job_id=job.id, kind=EventKind.DELIVERY_EVIDENCE)
    has_list = ExportedContacts.objects.filter(attempt_id=get_attempt_id(job)).exists()
    return has_list, {detail is not None for detail in events.values_list("detail", flat=True)}


def test_records_are_kept_for_the_retention_period_in_the_contract() -> None:
    short = DestinationFactory.create(approved=True, terms={"keep_days": 30})
    long = DestinationFactory.create(approved=True)
    expired, successor, recent, long_lived = (
        ExportFactory.create(destination=destination, completed_without_proof=True)
        for destination in (short, short, short, long)
    )
    unreconciled = ExportFactory.create(destination=short, unknown=True)
    for job, days in ((expired, 31), (successor, 31), (recent, 29), (long_lived, 31), (unreconciled, 31)):
        backdate(job, days)

    assert run_as("retention", remove_expired) == {"lists": 1, "evidence": 4}
    assert run_as("retention", remove_expired) == {"lists": 0, "evidence": 0}

    assert get_retained(expired) == (False, {False})
    assert get_retained(successor) == (True, {False})
    assert {get_retained(job) == (True, {True}) for job in (recent, long_lived, unreconciled)} == {True}
    records = load_history(expired).evidence.values()
    assert set(map(describe_evidence, records)) == {"Deleted after the retention period."}


def test_audit_accepts_the_evidence_that_retention_keeps() -> None:
    job = ExportFactory.create(destination__terms={"keep_days": 30}, completed=True)
    append_evidence(job, CleanedUp(), Acknowledged(binding=Binding.KEY, accepted=False))
    backdate(job, 40)
    ExportAttemptEvent.objects.filter(kind=EventKind.DELIVERY_EVIDENCE).update(
        recorded_at=F("recorded_at") - timedelta(days=40)
    )
    assert "retention_overdue" in str(find_violations())

    run_as("retention", remove_expired)

    assert "retention_overdue" not in str(find_violations())


def test_audit_passes_after_expired_evidence_is_deleted() -> None:
    destination = DestinationFactory.create(approved=True, terms={"keep_days": 30})
    jobs = [history(destination) for history in valid_histories.HISTORIES]
    for job in jobs:
        backdate(job, 31)
    assert run_as("retention", remove_expired)["evidence"] > 0
    assert find_violations() == []


@pytest.mark.parametrize("alias", ["default", "worker", "api", "auditor"])
def test_only_the_retention_role_can_delete_expired_records(alias: str) -> None:
    with pytest.raises(DatabaseError, match="may not remove expired records"):
        run_as(alias, remove_expired)


@pytest.mark.parametrize("statement", ["SELECT FROM contacts", "UPDATE export_attempt_events SET detail = NULL"])
def test_retention_role_cannot_access_tables_directly(statement: str) -> None:
    with pytest.raises(DatabaseError, match="permission denied"), connections["retention"].cursor() as cursor:
        cursor.execute(statement)


@pytest.mark.parametrize(
    "restore",
    [
        {"checked_at": F("checked_at") - timedelta(days=40)},
        {"system_identifier": F("system_identifier") + 1},
        {"timeline": F("timeline") + 1},
        {"table_oid": 0},
    ],
    ids=["snapshot", "new server", "promotion", "dump"],
)
def test_nothing_is_deleted_from_a_restored_database_until_its_review_ends(
    restore: dict[str, object], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pruning, "POLL_SECONDS", 0)
    job = ExportFactory.create(destination__terms={"keep_days": 30}, completed_without_proof=True)
    backdate(job, 40)
    run_as("worker", check_for_rewind)
    DatabaseIdentity.objects.update(**restore)

    with suppress(pruning.UncheckedDatabaseError):
        run_as("retention", pruning.apply_retention)
    for function in (remove_expired, pruning.prune):
        with pytest.raises(DatabaseError, match="not checked for a rewind"):
            run_as("retention", function)
    run_as("worker", check_for_rewind)
    assert run_as("retention", pruning.apply_retention) == {}
    assert get_retained(job) == (True, {True})

    Hold.objects.update(ended_at=Now(), ended_by="user:ann", ended_reason="Reviewed.")
    assert run_as("retention", pruning.apply_retention)["evidence"] > 0
