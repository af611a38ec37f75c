"""What needs a person: everything that does, the oldest first, until somebody has acted, and nothing else."""

import json
from typing import Any, get_args

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.delivery.verdicts import evidence as seen
from exports.delivery.verdicts.facts import ExpectedFile
from exports.files.safety import Check, Finding
from exports.models import Destination, ExportJob, Hold
from exports.queries.evidence_text import Side, classify_evidence
from exports.queue.holds import hold_for_review
from exports.states import Status
from reconciliation.actions import add_evidence
from tests.support import decisions, transitions
from tests.support.console.pages import EXPORTS, fill, listed, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_attempt_id
from tests.support.routing import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = f"{EXPORTS}?attention=yes"
REFUSED = seen.Acknowledged(binding=seen.Binding.ATTEMPT, accepted=False)


def failed(destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=destination, failed=True)


def guarded(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination)
    run_as("worker", hold_for_review, job, [Finding(check=Check.NO_CONTACTS)], "worker-1")
    return job


@pytest.mark.usefixtures("healthy_processes")
def test_everything_that_needs_a_person_is_listed_oldest_first_and_counted(
    operator: RoleClient, approved_destination: Destination
) -> None:
    there, elsewhere = approved_destination, DestinationFactory.create(approved=True)
    waiting = [
        ExportFactory.create(destination=there, publish_timed_out=True),
        failed(approved_destination),
        guarded(approved_destination),
    ]
    (
        ExportFactory.create(destination=there),
        ExportFactory.create(destination=there, running=True),
        ExportFactory.create(destination=there, completed=True),
    )
    failed(elsewhere), guarded(elsewhere), ExportFactory.create(destination=elsewhere, publish_timed_out=True)

    assert listed(operator, ATTENTION) == [str(job.id) for job in waiting]
    assert list(dict.fromkeys(listed(operator, "/admin/attention/"))) == [str(job.id) for job in waiting]
    assert "Needs attention 3 Schedules" in text_of(operator.get("/admin/exports/hold/"))
    fill(operator, f"{EXPORTS}{waiting[1].id}/dismiss/", reason="Not needed.")
    assert "Needs attention 2 Schedules" in text_of(operator.get("/admin/"))


def test_what_was_sent_again_or_set_aside_needs_nobody_until_that_is_taken_back(
    operator: RoleClient, approved_destination: Destination
) -> None:
    again, aside = failed(approved_destination), failed(approved_destination)
    replacement = ExportFactory.create(original=again)
    page = f"{EXPORTS}{aside.id}/dismiss/"

    assert fill(operator, page, reason="The partner needs it no longer.").status_code == 302
    assert listed(operator, ATTENTION) == []
    assert "Dismissed by olga: The partner needs it no longer." in text_of(operator.get(f"{EXPORTS}{aside.id}/change/"))

    assert fill(operator, page, reason="They need it after all.", undo="yes").status_code == 302
    settled_by_cancelling = fill(operator, f"{EXPORTS}{replacement.id}/cancel/")
    assert settled_by_cancelling.status_code == 302
    assert set(listed(operator, ATTENTION)) == {str(again.id), str(aside.id)}


def test_each_offers_what_this_person_may_do(
    staff: RoleClient, operator: RoleClient, viewer: RoleClient, approved_destination: Destination
) -> None:
    settle, release = (
        ExportFactory.create(destination=approved_destination, publish_timed_out=True),
        guarded(approved_destination),
    )
    hold = Hold.objects.get(job_id=release.id)
    ways = {
        f"{EXPORTS}{settle.id}/reconcile/": {"staff"},
        f"/admin/exports/hold/{hold.id}/end/": {"operator"},
    }
    pages = {
        name: browser.get("/admin/attention/").content.decode()
        for name, browser in {"staff": staff, "operator": operator, "viewer": viewer}.items()
    }

    for way, may in ways.items():
        assert {name for name, page in pages.items() if way in page} == may, way


def test_evidence_that_contradicts_a_record_needs_a_person_until_it_is_answered(
    staff: RoleClient, approved_destination: Destination
) -> None:
    lost, arrived = (
        ExportFactory.create(destination=approved_destination, publish_timed_out=True),
        ExportFactory.create(destination=approved_destination, completed=True),
    )
    decisions.reconcile(lost, Status.COMPLETED)
    assert listed(staff, ATTENTION) == []

    transitions.append_evidence(lost, REFUSED)
    statement = seen.PartnerStatement(
        received=False, reference="mail", observed_by="user:rita", observed_at=arrived.created_at
    )
    add_evidence(arrived.tenant_id, arrived.id, get_attempt_id(arrived), statement)

    assert set(listed(staff, ATTENTION)) == {str(lost.id), str(arrived.id)}
    decisions.correct(arrived)
    assert str(arrived.id) in listed(staff, ATTENTION)  # it has failed now, which is another decision


def test_late_evidence_that_agrees_or_only_says_the_file_is_gone_needs_nobody(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed=True)

    transitions.append_evidence(
        job, looked(sighting(seen.Found.ABSENT)), seen.Acknowledged(binding=seen.Binding.ATTEMPT)
    )

    assert listed(staff, ATTENTION) == []


def test_a_file_that_looked_wrong_on_earlier_terms_needs_nobody(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = guarded(approved_destination)
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=DestinationFactory.create(tenant=approved_destination.tenant).id,
        expected_version=1,
        changed_by="user:ann",
        reason=None,
    )

    assert listed(staff, ATTENTION) == []


def is_routine(detail: str) -> bool:
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT exports_is_routine_evidence(%s)", [detail])
        return bool(cursor.fetchone()[0])


def test_late_evidence_index_omits_only_routine_records() -> None:
    kinds = {each.model_fields["kind"].default for each in get_args(seen.Evidence)}
    routine = {kind for kind in kinds if is_routine(json.dumps({"text": "", "kind": kind}))}

    assert routine == {"about_to_publish", "published", "not_published", "interrupted"}
    assert is_routine(seen.encode(seen.Acknowledged(binding=seen.Binding.KEY)))
    assert not is_routine(seen.encode(REFUSED))
    assert not is_routine("not JSON")
    assert not is_routine("[" * 100_000)


def test_a_longer_list_asks_the_database_no_more_questions(
    staff: RoleClient, approved_destination: Destination
) -> None:
    counts = []
    staff.get(ATTENTION)
    for more in (1, 4):
        for _ in range(more):
            (
                ExportFactory.create(destination=approved_destination, publish_timed_out=True),
                failed(approved_destination),
                guarded(approved_destination),
            )
            transitions.append_evidence(ExportFactory.create(destination=approved_destination, completed=True), REFUSED)
        with CaptureQueriesContext(connections["api"]) as asked:
            staff.get(ATTENTION)
        counts.append(len(asked))

    assert counts[0] == counts[1]


CONTENT, OTHERS = "a" * 64, "b" * 64
OURS = ExpectedFile("contacts-x.csv", 25, CONTENT)


def sighting(found: seen.Found = seen.Found.PRESENT, **values: Any) -> seen.StatResult:
    return seen.StatResult(found=found, **values)


def looked(found: seen.StatResult) -> seen.LaterCheck:
    return seen.LaterCheck(files={OURS.name: found})


def answered(reply: seen.Reply, after: seen.StatResult | None = None) -> seen.Published:
    file = seen.PublishedFile(
        final=OURS.name, response=seen.ServerResponse(reply=reply), after=after or sighting(seen.Found.NO_RESPONSE)
    )
    return seen.Published(files=(file,))


@pytest.mark.parametrize(
    ("record", "side"),
    [
        (answered(seen.Reply.ACCEPTED), Side.FOR),
        (answered(seen.Reply.REFUSED), Side.AGAINST),
        (answered(seen.Reply.NO_RESPONSE), Side.OPEN),
        (answered(seen.Reply.NO_RESPONSE, sighting(size=25, sha256=CONTENT)), Side.FOR),
        (looked(sighting(size=25)), Side.FOR),
        (looked(sighting(size=25, sha256=OTHERS)), Side.AGAINST),
        (looked(sighting(size=25, is_file=False)), Side.AGAINST),
        (looked(sighting()), Side.OPEN),
        (looked(sighting(seen.Found.ABSENT)), Side.AGAINST),
        (looked(sighting(seen.Found.HIDDEN)), Side.OPEN),
        (seen.Acknowledged(binding=seen.Binding.ATTEMPT), Side.FOR),
        (seen.Acknowledged(binding=seen.Binding.ATTEMPT, accepted=False), Side.AGAINST),
        (seen.Acknowledged(binding=seen.Binding.KEY), Side.OPEN),
        (seen.NotPublished(reason=seen.NotPublishedReason.SHUTDOWN), Side.AGAINST),
        (seen.Unreadable(), Side.OPEN),
    ],
)
def test_a_record_is_on_the_side_that_it_speaks_for(record: seen.Evidence, side: Side) -> None:
    assert classify_evidence(record, OURS) is side
