"""Acting on many exports: chosen once, carried out by the server one by one, each with its own answer (I9)."""

import csv
import io
from collections import Counter

import pytest
from django.db import ProgrammingError

from exports.actions import bulk_action
from exports.models import BulkAction, BulkActionItem, CancellationRequest, Destination, Dismissal, ExportJob, Tenant
from exports.states import Status
from tests.integration.admin.test_replace import ANSWERS
from tests.support import transitions
from tests.support.console.pages import fields_of, listed, one_of, text_of
from tests.support.database.sessions import session
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory
from tests.support.routing import RoleClient, run_as
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

LIST = "/admin/exports/exportjob/"
REASON = {"reason": "the wrong list"}


def plan(browser: RoleClient, verb: str, *jobs: ExportJob, **chosen: str) -> str:
    """Tick exports, or take all that match the filter with these fields chosen; return the address of the plan."""
    if jobs:
        answer = browser.post(f"{LIST}many/?kind={verb}", {"job": [str(job.id) for job in jobs]})
    else:
        fields = fields_of(browser.get(LIST), "filters")
        assert chosen.keys() <= fields.keys()
        answer = browser.post(f"{LIST}many/?kind={verb}&matching=yes", fields | chosen)
    assert answer.status_code == 302
    return str(answer["Location"])


def work() -> None:
    """Do what the worker does that has the console's login."""
    while run_as("api", bulk_action.run_batch):
        pass


def table(browser: RoleClient, path: str) -> list[dict[str, str]]:
    answer = browser.get(f"{path}table/")
    assert answer["Content-Disposition"].startswith('attachment; filename="exports-')
    return list(csv.DictReader(io.StringIO(answer.content.decode())))


def outcomes() -> Counter[str]:
    return Counter(CancellationRequest.objects.filter(requested_by="user:olga").values_list("outcome", flat=True))


def test_all_that_match_are_cancelled_by_the_server_and_each_keeps_its_answer(
    operator: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    (
        ExportFactory.create(destination=destination),
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, completed=True),
        ExportFactory.create(destination=destination, rejected=True, rejection_reason="no"),
    )
    cancel(ExportFactory.create(destination=destination), "user:ann")
    cancel(ExportFactory.create(destination=destination, running=True), "user:ann")
    other = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant))
    path = plan(operator, "cancel", destination=str(destination.id))

    planned = text_of(operator.get(path))
    assert f"6 exports Partner {destination.name}" in planned
    assert "1 Stop requested in time; nothing is sent" in planned
    work()
    assert outcomes() == Counter()
    assert operator.post(path).status_code == 400
    assert operator.post(path, REASON)["Location"] == path
    assert "6 of 6 exports are still to do. Processing continues if you close this page." in text_of(operator.get(path))
    assert "Cancel exports: in progress." in text_of(operator.get(LIST))

    work()

    assert outcomes() == Counter(
        CanceledWhileQueued=1, StopRequested=1, TooLate=1, AlreadyEnded=1, AlreadyCanceled=1, StopAlreadyRequested=1
    )
    assert ExportJob.objects.get(id=other.id).status == Status.QUEUED
    text = text_of(operator.get(path))
    assert "Done: all 6 exports." in text
    assert "1 Too late to stop; it had been released for sending" in text
    rows = table(operator, path)
    assert [row["outcome"] for row in rows][-1] == "Cancelled while waiting"
    assert {row["reason"] for row in rows} == {"the wrong list"}


def test_those_nearest_to_leaving_come_first_and_no_more_than_the_most(
    operator: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.bulk.MAX_EXPORTS", 3)
    old, new = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    started, ended = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, completed=True),
    )

    path = plan(operator, "cancel")

    assert "covers at most 3 exports" in text_of(operator.get(path))
    assert list(BulkActionItem.objects.order_by("id").values_list("job_id", flat=True)) == [started.id, old.id, new.id]
    assert ended.id not in BulkActionItem.objects.values_list("job_id", flat=True)


def test_a_worker_that_is_lost_is_followed_by_another_and_nothing_counts_twice(
    operator: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    path = plan(operator, "cancel", *jobs)
    operator.post(path, REASON)

    def die(_point: str) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("exports.actions.bulk_action.failpoint", die)
    with pytest.raises(KeyboardInterrupt):
        run_as("api", bulk_action.run_batch)
    monkeypatch.undo()
    assert outcomes() == Counter(CanceledWhileQueued=1)
    assert not run_as("api", bulk_action.run_batch)  # the lost one's lease still holds
    BulkAction.objects.update(lease_expires_at="2020-01-01T00:00Z")

    work()

    assert outcomes() == Counter(CanceledWhileQueued=3)
    assert BulkActionItem.objects.filter(outcome="CanceledWhileQueued").count() == 3


def test_under_the_login_of_another_worker_nothing_is_done_and_it_is_said_aloud() -> None:
    with pytest.raises(ProgrammingError, match="permission denied"):
        run_as("worker", bulk_action.run_batch)


def test_a_busy_export_is_named_and_can_be_tried_again(operator: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    path = plan(operator, "cancel", job, ExportFactory.create(destination=destination))
    operator.post(path, REASON)
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [job.id])
        work()
        holder.execute("ROLLBACK")
    assert "Try the 1 unfinished ones again" in text_of(operator.get(path))
    assert table(operator, path)[0]["export"] == str(job.id)

    operator.post(path)
    work()

    assert outcomes() == Counter(CanceledWhileQueued=2)


def test_failures_are_set_aside_together_and_then_need_no_decision(
    operator: RoleClient, destination: Destination
) -> None:
    failed = [ExportFactory.create(destination=destination, failed=True) for _ in range(2)]
    path = plan(operator, "dismiss", *failed, ExportFactory.create(destination=destination))
    operator.post(path, REASON)

    work()

    assert set(Dismissal.objects.values_list("job_id", "recorded_by", "reason")) == {
        (job.id, "user:olga", "the wrong list") for job in failed
    }
    assert {row["outcome"] for row in table(operator, path)} == {"Dismissed", "Nothing to dismiss"}
    assert listed(operator, attention="yes") == []


def test_failures_are_sent_again_together_each_once_by_a_named_person(destination: Destination, tenant: Tenant) -> None:
    ruth = one_of("Export replacement approvers", tenant, username="ruth")
    jobs = [ExportFactory.create(destination=destination, failed=True) for _ in range(2)]
    path = plan(
        ruth,
        "replace",
        *jobs,
        ExportFactory.create(destination=destination, publish_timed_out=True),
        ExportFactory.create(destination=destination, completed=True),
    )

    planned = ruth.get(path)
    assert "3 Replacement created" in text_of(planned)
    refused = ruth.post(path, {**fields_of(planned), **ANSWERS})
    assert "Fill in “Why is the risk of a duplicate acceptable?”." in text_of(refused)
    assert ruth.post(path, {**fields_of(planned), **ANSWERS, "why_nevertheless": "no answer"}).status_code == 302
    work()
    BulkActionItem.objects.update(outcome=None)  # its worker was lost before it could say so
    BulkAction.objects.update(finished_at=None)
    work()

    made = ExportJob.objects.exclude(replaces_job_id=None)
    assert {job.created_by for job in made} == {"user:ruth"}
    assert all(ANSWERS["was_tried_source"] in str(job.replacement_reason) for job in made)
    assert Counter(row["outcome"] for row in table(ruth, path)) == {
        "Replacement created": 3,
        "Cannot be replaced; nothing was changed": 1,
    }
    assert len(made) == 3


def test_what_is_chosen_but_not_within_reach_is_left_alone(operator: RoleClient, destination: Destination) -> None:
    foreign, mine = (
        ExportFactory.create(destination=DestinationFactory.create()),
        ExportFactory.create(destination=destination),
    )

    path = plan(operator, "cancel", foreign, mine)

    assert list(BulkActionItem.objects.values_list("job_id", flat=True)) == [mine.id]
    assert str(foreign.id) not in operator.get(path).content.decode()
    nothing = operator.post(f"{LIST}many/?kind=cancel", {"job": [str(foreign.id), "x"]}, follow=True)
    assert "No exports were selected." in text_of(nothing)


def test_no_spreadsheet_takes_what_people_wrote_for_a_formula(operator: RoleClient, destination: Destination) -> None:
    path = plan(operator, "cancel", ExportFactory.create(destination=destination))
    operator.post(path, {"reason": "=1+1"})
    work()

    assert table(operator, path)[0]["reason"] == "'=1+1"


def test_item_that_raises_fails_alone_and_can_be_retried(
    operator: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    cancel_item = bulk_action.HANDLERS["cancel"]

    def fail_second(item: BulkActionItem) -> str:
        if item.job_id == jobs[1].id:
            raise KeyError("answers")
        return cancel_item(item)

    path = plan(operator, "cancel", *jobs)
    operator.post(path, fields_of(operator.get(path)) | REASON)
    with monkeypatch.context() as patch:
        patch.setitem(bulk_action.HANDLERS, "cancel", fail_second)
        work()

    assert ExportJob.objects.exclude(status=Status.CANCELED).get() == jobs[1]
    assert "Failed with an internal error" in text_of(operator.get(path))

    operator.post(path)
    work()
    assert not ExportJob.objects.exclude(status=Status.CANCELED).exists()


def test_bulk_replacement_of_unsent_exports_needs_only_a_reason(destination: Destination, tenant: Tenant) -> None:
    ruth = one_of("Export replacement approvers", tenant)
    failed, sending = (
        ExportFactory.create(destination=destination, failed=True),
        ExportFactory.create(destination=destination, delivering=True),
    )
    path = plan(ruth, "replace", failed, sending)
    assert ruth.post(path, fields_of(ruth.get(path)) | REASON).status_code == 302
    transitions.finish(sending, Status.OUTCOME_UNKNOWN, evidence=[])  # now replaceable, but only after the questions

    work()

    assert ExportJob.objects.exclude(replaces_job_id=None).get().replaces_job_id == failed.id


def test_plan_cannot_be_confirmed_after_leaving_the_tenant(operator: RoleClient, destination: Destination) -> None:
    path = plan(operator, "cancel", ExportFactory.create(destination=destination))
    destination.tenant.memberships.update(tenant=TenantFactory.create())

    assert [operator.get(path).status_code, operator.post(path, REASON).status_code] == [403, 403]

    work()
    assert ExportJob.objects.get().status == Status.QUEUED
