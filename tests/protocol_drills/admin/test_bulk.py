"""Tests for how bulk actions are planned and then processed in the background.

Each export in a bulk action gets its own outcome (invariant I9).
"""

import csv
import io
import re
from collections import Counter
from functools import partial

import pytest
from django.contrib.auth.models import User
from django.db import ProgrammingError

from exports.actions import bulk_action
from exports.background.heartbeats import MAX_AGE_SECONDS
from exports.models import BulkAction, BulkActionItem, CancellationRequest, Destination, Dismissal, ExportJob, Tenant
from exports.states import Status
from exports.support import failpoints
from tests.support.console.pages import (
    fields_of,
    list_export_ids,
    run_bulk_actions,
    submit_form,
    text_of,
)
from tests.support.database.sessions import session
from tests.support.factories import DestinationFactory, ExportFactory, TenantFactory
from tests.support.monitoring import set_heartbeats
from tests.support.roles import RoleClient, run_as
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

LIST = "/admin/exports/exportjob/"
REASON = {"reason": "the wrong list"}


def plan(web_client: RoleClient, verb: str, *jobs: ExportJob, **filters: str) -> str:
    """Prepare a bulk action and return the URL of its page.

    The action covers `jobs` if given, and otherwise all exports that match `filters`.
    """
    if jobs:
        response = web_client.post(f"{LIST}many/?kind={verb}", {"job": [str(job.id) for job in jobs]})
    else:
        fields = fields_of(web_client.get(LIST), "filters")
        assert filters.keys() <= fields.keys()
        response = web_client.post(f"{LIST}many/?kind={verb}&matching=yes", fields | filters)
    assert response.status_code == 302
    return str(response["Location"])


def download_results(web_client: RoleClient, path: str) -> list[dict[str, str]]:
    response = web_client.get(f"{path}table/")
    assert response["Content-Disposition"].startswith('attachment; filename="exports-')
    return list(csv.DictReader(io.StringIO(response.content.decode())))


def outcomes() -> Counter[str]:
    return Counter(CancellationRequest.objects.filter(requested_by="user:olga").values_list("outcome", flat=True))


@pytest.mark.parametrize("done_before", [0, 1])
def test_bulk_action_stops_when_its_user_is_deactivated(
    operator: RoleClient, destination: Destination, done_before: int
) -> None:
    operator.post(plan(operator, "cancel", *ExportFactory.create_batch(3, destination=destination)), REASON)
    deactivate = partial(User.objects.update, is_active=False)
    if done_before:
        failpoints.arm("bulk.item.after", deactivate)
    else:
        deactivate()

    run_bulk_actions()

    assert ExportJob.objects.filter(status=Status.CANCELED).count() == done_before
    assert BulkActionItem.objects.filter(outcome=bulk_action.NOT_ALLOWED).count() == 3 - done_before


@pytest.mark.parametrize("verb", ["cancel", "dismiss", "replace"])
def test_confirmation_names_its_exports(
    operator: RoleClient, destination: Destination, verb: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    magazine = ExportFactory.create(destination=destination, name="Winter magazine", created_by="user:ann")
    unnamed, _unselected = ExportFactory.create_batch(2, destination=destination)
    path = plan(operator, verb, magazine, unnamed)

    assert list_export_ids(operator, path) == [str(unnamed.id), str(magazine.id)]
    text = text_of(operator.get(path))
    assert "by ann" in text.partition(f"Winter magazine to {destination.name}")[2]
    assert "By partner" not in text

    monkeypatch.setattr("exports.admin.exports.bulk.PAGE_SIZE", 1)
    monkeypatch.setattr("exports.admin.exports.bulk_cancel.PAGE_SIZE", 1)
    monkeypatch.setattr("exports.admin.exports.bulk_replace.PAGE_SIZE", 1)
    text = text_of(operator.get(path))
    assert f"By partner Exports Partner 2 {destination.name}" in text
    assert "Only the newest 1 of 2 are shown." in text


@pytest.mark.parametrize(("verb", "needs_reason"), [("cancel", False), ("dismiss", True)])
def test_only_a_cancellation_needs_no_reason(
    operator: RoleClient, destination: Destination, verb: str, *, needs_reason: bool
) -> None:
    path = plan(operator, verb, *ExportFactory.create_batch(2, destination=destination, name="Spring appeal"))

    assert operator.post(path).status_code == (400 if needs_reason else 302)

    run_bulk_actions()
    assert list(CancellationRequest.objects.values_list("reason", flat=True)) == ([] if needs_reason else [None, None])
    assert text_of(operator.get(path)).count("Spring appeal") == 2


def test_progress_page_promises_no_processing_without_a_worker(operator: RoleClient, destination: Destination) -> None:
    set_heartbeats(*MAX_AGE_SECONDS.keys() - {"bulk"})

    shown = text_of(operator.post(plan(operator, "cancel", ExportFactory.create(destination=destination)), follow=True))

    assert "1 of 1 exports remaining. Processing may be delayed. No bulk worker is running." in shown


@pytest.mark.usefixtures("healthy_processes")
def test_bulk_cancellation_saves_an_outcome_for_each_export(
    operator: RoleClient, destination: Destination, tenant: Tenant
) -> None:
    ExportFactory.create(destination=destination)
    ExportFactory.create(destination=destination, running=True)
    ExportFactory.create(destination=destination, completed=True)
    ExportFactory.create(destination=destination, rejected=True, rejection_reason="no")
    cancel(ExportFactory.create(destination=destination), "user:ann")
    cancel(ExportFactory.create(destination=destination, running=True), "user:ann")
    other = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant))
    path = plan(operator, "cancel", destination=str(destination.id))

    planned = text_of(operator.get(path))
    assert f"Cancel 2 of 6 exports? Selected by the filter Partner {destination.name}" in planned
    assert "Cancel 2 exports Back" in planned
    run_bulk_actions()
    assert outcomes() == Counter()
    assert operator.post(path, REASON)["Location"] == path
    assert "6 of 6 exports remaining. Processing continues if you close this page." in text_of(operator.get(path))
    assert "Cancel exports: in progress." in text_of(operator.get(LIST))

    run_bulk_actions()

    assert outcomes() == Counter(
        CanceledWhileQueued=1, StopRequested=1, TooLate=1, AlreadyEnded=1, AlreadyCanceled=1, StopAlreadyRequested=1
    )
    assert ExportJob.objects.get(id=other.id).status == Status.QUEUED
    text = text_of(operator.get(path))
    assert "Processed 6 exports, with these results:" in text
    assert "1 Too late to cancel" in text
    rows = download_results(operator, path)
    assert [row["outcome"] for row in rows][-1] == "Cancelled while waiting"
    assert {row["reason"] for row in rows} == {"the wrong list"}


def test_bulk_cancellation_prioritizes_running_exports(
    operator: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.bulk.MAX_EXPORTS", 3)
    old = ExportFactory.create(destination=destination)
    new = ExportFactory.create(destination=destination)
    started = ExportFactory.create(destination=destination, running=True)
    ended = ExportFactory.create(destination=destination, completed=True)

    path = plan(operator, "cancel")

    assert "covers at most 3 exports" in text_of(operator.get(path))
    assert list(BulkActionItem.objects.order_by("id").values_list("job_id", flat=True)) == [started.id, old.id, new.id]
    assert ended.id not in BulkActionItem.objects.values_list("job_id", flat=True)


def test_bulk_action_resumes_after_a_worker_crashes(
    operator: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    path = plan(operator, "cancel", *jobs)
    operator.post(path, REASON)

    def crash(_point: str) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("exports.actions.bulk_action.failpoint", crash)
    with pytest.raises(KeyboardInterrupt):
        run_as("api", bulk_action.run_batch)
    monkeypatch.undo()
    assert outcomes() == Counter(CanceledWhileQueued=1)
    assert not run_as("api", bulk_action.run_batch)  # the crashed worker's lease has not expired
    BulkAction.objects.update(lease_expires_at="2020-01-01T00:00Z")

    run_bulk_actions()

    assert outcomes() == Counter(CanceledWhileQueued=3)
    assert BulkActionItem.objects.filter(outcome="CanceledWhileQueued").count() == 3


def test_bulk_action_is_denied_to_the_worker_role() -> None:
    with pytest.raises(ProgrammingError, match="permission denied"):
        run_as("worker", bulk_action.run_batch)


def test_bulk_action_can_be_retried_for_a_locked_export(operator: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    path = plan(operator, "cancel", job, ExportFactory.create(destination=destination))
    operator.post(path, REASON)
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [job.id])
        run_bulk_actions()
        holder.execute("ROLLBACK")
    assert "Retry the unfinished exports (1)" in text_of(operator.get(path))
    assert download_results(operator, path)[0]["export"] == str(job.id)

    operator.post(path)
    run_bulk_actions()

    assert outcomes() == Counter(CanceledWhileQueued=2)


def test_failures_dismissed_in_bulk_no_longer_need_attention(operator: RoleClient, destination: Destination) -> None:
    failed = [ExportFactory.create(destination=destination, failed=True) for _ in range(2)]
    path = plan(operator, "dismiss", *failed, ExportFactory.create(destination=destination))
    operator.post(path, REASON)

    run_bulk_actions()

    assert set(Dismissal.objects.values_list("job_id", "recorded_by", "reason")) == {
        (job.id, "user:olga", "the wrong list") for job in failed
    }
    assert {row["outcome"] for row in download_results(operator, path)} == {"Dismissed", "Nothing to dismiss"}
    assert list_export_ids(operator, attention="yes") == []


def test_dismissal_lists_apart_the_exports_that_leave_everyones_attention(
    operator: RoleClient, staff: RoleClient, destination: Destination
) -> None:
    unknown = ExportFactory.create(destination=destination, unknown=True, name="Magazine")
    delivered = ExportFactory.create(destination=destination, completed=True, name="Raffle")
    failed = ExportFactory.create(destination=destination, failed=True, name="Catalogue")
    assert str(unknown.id) in list_export_ids(staff, attention="yes")
    path = plan(operator, "dismiss", unknown, delivered, failed)

    text = text_of(operator.get(path))
    submit_form(operator, path, **REASON)
    run_bulk_actions()

    assert re.search(r"To be dismissed \(2\) Catalogue .* Magazine .* Nothing to dismiss \(1\) Raffle", text)
    assert "leave Needs attention for everyone" in text
    assert "That includes 1 export whose outcome is unknown." in text
    assert set(Dismissal.objects.values_list("job_id", flat=True)) == {unknown.id, failed.id}
    assert list_export_ids(staff, attention="yes") == []


def test_bulk_action_ignores_exports_of_other_tenants(operator: RoleClient, destination: Destination) -> None:
    inaccessible = ExportFactory.create(destination=DestinationFactory.create())
    mine = ExportFactory.create(destination=destination)

    path = plan(operator, "cancel", inaccessible, mine)

    assert list(BulkActionItem.objects.values_list("job_id", flat=True)) == [mine.id]
    assert str(inaccessible.id) not in operator.get(path).content.decode()
    nothing = operator.post(f"{LIST}many/?kind=cancel", {"job": [str(inaccessible.id), "x"]}, follow=True)
    assert "No exports were selected." in text_of(nothing)


@pytest.mark.parametrize("formula", ["=1+1", "\uff1d1+1"], ids=["ascii", "full-width"])
def test_bulk_results_csv_escapes_spreadsheet_formulas(
    operator: RoleClient, destination: Destination, formula: str
) -> None:
    path = plan(operator, "cancel", ExportFactory.create(destination=destination))
    operator.post(path, {"reason": formula})
    run_bulk_actions()

    assert download_results(operator, path)[0]["reason"] == f"'{formula}"


def test_bulk_action_continues_after_one_item_raises_an_exception(
    operator: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    cancel_item = bulk_action.HANDLERS["cancel"]([])

    def fail_second(item: BulkActionItem) -> str:
        if item.job_id == jobs[1].id:
            raise KeyError("answers")
        return cancel_item(item)

    path = plan(operator, "cancel", *jobs)
    operator.post(path, fields_of(operator.get(path)) | REASON)
    with monkeypatch.context() as patch:
        patch.setitem(bulk_action.HANDLERS, "cancel", lambda _batch: fail_second)
        run_bulk_actions()

    assert ExportJob.objects.exclude(status=Status.CANCELED).get() == jobs[1]
    assert "Failed with an internal error" in text_of(operator.get(path))

    operator.post(path)
    run_bulk_actions()
    assert not ExportJob.objects.exclude(status=Status.CANCELED).exists()


def test_user_cannot_confirm_a_bulk_action_after_leaving_the_tenant(
    operator: RoleClient, destination: Destination
) -> None:
    path = plan(operator, "cancel", ExportFactory.create(destination=destination))
    destination.tenant.memberships.update(tenant=TenantFactory.create())

    assert [operator.get(path).status_code, operator.post(path, REASON).status_code] == [403, 403]

    run_bulk_actions()
    assert ExportJob.objects.get().status == Status.QUEUED
