"""What contracts no longer let us keep is deleted by a login that can do nothing else, and the audit finds no fault."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from django.db import DatabaseError, connections

from exports.models import ExportAttemptEvent, ExportedContacts
from exports.operations.pruning import remove_expired
from exports.queries.evidence_text import describe_evidence
from exports.queries.history import load_history
from exports.states import EventKind
from tests.support import valid_histories
from tests.support.audit import run_audit
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_attempt_id
from tests.support.routing import run_as

if TYPE_CHECKING:
    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"])


def age(job: ExportJob, days: int) -> None:
    """Let an export's attempts have begun so many days earlier; its list of contacts is made up."""
    if job.attempt_id:
        ExportedContacts.objects.create(part=0, attempt_id=job.attempt_id, members=b"\1")
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_attempt_events SET recorded_at = recorded_at - make_interval(days => %s)"
            " WHERE job_id = %s AND kind = 'Claimed'",
            [days, job.id],
        )


def kept(job: ExportJob) -> tuple[bool, set[bool]]:
    """Return whether the list of contacts is there, and whether the evidence has its text."""
    events = ExportAttemptEvent.objects.filter(job_id=job.id, kind=EventKind.DELIVERY_EVIDENCE)
    has_list = ExportedContacts.objects.filter(attempt_id=get_attempt_id(job)).exists()
    return has_list, {detail is not None for detail in events.values_list("detail", flat=True)}


def test_evidence_and_lists_live_as_long_as_the_contract_says() -> None:
    short, long = (
        DestinationFactory.create(approved=True, terms={"keep_days": 30}),
        DestinationFactory.create(approved=True),
    )
    expired, successor, recent, agreed = (
        ExportFactory.create(destination=destination, completed_without_proof=True)
        for destination in (short, short, short, long)
    )
    unsettled = ExportFactory.create(destination=short, unknown=True)
    for job, days in ((expired, 31), (successor, 31), (recent, 29), (agreed, 31), (unsettled, 31)):
        age(job, days)

    assert run_as("retention", remove_expired) == {"lists": 1, "evidence": 4}
    assert run_as("retention", remove_expired) == {"lists": 0, "evidence": 0}

    assert kept(expired) == (False, {False})
    assert kept(successor) == (True, {False})
    assert {kept(job) == (True, {True}) for job in (recent, agreed, unsettled)} == {True}
    records = load_history(expired).evidence.values()
    assert set(map(describe_evidence, records)) == {"Deleted, because the contract's period is over."}


def test_every_history_passes_the_audit_after_its_evidence_is_gone() -> None:
    destination = DestinationFactory.create(approved=True, terms={"keep_days": 30})
    jobs = [history(destination) for history in valid_histories.HISTORIES]
    for job in jobs:
        age(job, 31)
    assert run_as("retention", remove_expired)["evidence"] > 0
    assert [str(finding) for finding in run_audit() if finding.rule.is_violation] == []


@pytest.mark.parametrize("alias", ["default", "worker", "api", "auditor"])
def test_no_other_login_may_delete_what_has_expired(alias: str) -> None:
    with pytest.raises(DatabaseError, match="may not remove what has expired"):
        run_as(alias, remove_expired)


@pytest.mark.parametrize("statement", ["SELECT FROM contacts", "UPDATE export_attempt_events SET detail = NULL"])
def test_its_login_may_do_nothing_else(statement: str) -> None:
    with pytest.raises(DatabaseError, match="permission denied"), connections["retention"].cursor() as cursor:
        cursor.execute(statement)
