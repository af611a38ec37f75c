"""Tests for changing the destination of a queued export (invariants I1 and I5).

They also cover race conditions and lost database responses.
"""

import re
import uuid
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
from django.db import connections
from django.utils import timezone

from exports.actions.change_terms import (
    Changed,
    ExportNotFound,
    NotChanged,
    TermsBusy,
    TermsEdit,
    TermsResult,
    change_terms,
)
from exports.managers import ExportJobManager
from exports.models import Destination, ExportJob, Hold, OutboxMessage, TermsChange
from exports.states import Claim, Status
from exports.support import failpoints
from tests.support import valid_histories
from tests.support.cancellation import build_cancellation, submit
from tests.support.constants import ALIASES
from tests.support.database.capture import capture_statements
from tests.support.database.parameters import claim_parameters
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, get_wake_up_ids, reload
from tests.support.roles import run_as
from tests.support.transitions import finish

if TYPE_CHECKING:
    from collections.abc import Callable


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def other_destination(destination: Destination) -> Destination:
    """Create a second destination in the tenant of the `destination` fixture."""
    return DestinationFactory.create(approved=True, tenant=destination.tenant)


def build_edit(job: ExportJob, to: Destination, **values: Any) -> TermsEdit:
    edit = TermsEdit(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=to.id,
        expected_version=job.version,
        changed_by="user:ann",
        reason="wrong partner",
    )
    return replace(edit, **values)


def submit_edit(edit: TermsEdit) -> TermsResult:
    return run_as("api", change_terms, edit)


def claim_version(job: ExportJob, destination: Destination, version: int) -> Claim:
    return ExportJob.objects.db_manager("worker").claim(**claim_parameters(job, destination, version=version))


def test_editing_an_export_increments_its_version(destination: Destination, other_destination: Destination) -> None:
    # These two bystanders sort first, and an edit that involved either would be refused.
    downloads = DestinationFactory.create(tenant=destination.tenant, name="A print shop", kind="download")
    ExportFactory.create(destination=downloads, id=uuid.UUID(int=1))
    job = ExportFactory.create(destination=destination)

    assert submit_edit(build_edit(job, other_destination)) == Changed(2)
    assert (reload(job).version, reload(job).destination_id) == (2, other_destination.id)


def test_worker_cannot_claim_the_old_version_of_an_edited_export(
    destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    submit_edit(build_edit(job, other_destination))

    assert claim_version(job, destination, version=job.version) is Claim.LOST
    assert (reload(job).status, get_event_kinds(job)) == (Status.QUEUED, [])


def test_editing_an_export_enqueues_a_message_for_the_new_version(
    destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    OutboxMessage.objects.filter(job_id=job.id).update(published_at=job.woken_at)
    submit_edit(build_edit(job, other_destination))

    waiting = OutboxMessage.objects.filter(job_id=job.id, published_at=None)
    assert waiting.count() == 1
    assert len(set(get_wake_up_ids(job))) == 2
    assert claim_version(reload(job), other_destination, version=2) is Claim.CLAIMED


def test_destination_change_is_recorded_with_the_user_and_reason(
    destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    submit_edit(build_edit(job, other_destination))

    change = TermsChange.objects.get()
    assert (change.job_id, change.version, change.changed_by, change.reason) == (job.id, 2, "user:ann", "wrong partner")
    assert (change.from_destination_id, change.to_destination_id) == (destination.id, other_destination.id)


@pytest.mark.parametrize(("from_console", "seconds"), [(False, 600), (True, 900)])
def test_edited_export_waits_for_the_cancellation_window_of_its_new_destination(
    destination: Destination, seconds: int, *, from_console: bool
) -> None:
    terms = {"cancellation_seconds": 600, "console_cancellation_seconds": 900}
    target = DestinationFactory.create(approved=True, tenant=destination.tenant, terms=terms)
    job = ExportFactory.create(destination=destination)

    submit_edit(build_edit(job, target, from_console=from_console))

    hold = Hold.objects.get(job_id=job.id)
    assert hold.until is not None
    assert job.created_at <= hold.until - timedelta(seconds=seconds) <= timezone.now()


def cancelled(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination)
    submit(build_cancellation(job))
    return reload(job)


def edited(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination)
    submit_edit(build_edit(job, DestinationFactory.create(approved=True, tenant=destination.tenant)))
    return job


@pytest.mark.parametrize("prepare", [valid_histories.running, cancelled, edited])
def test_edit_is_rejected_if_the_export_has_changed_in_the_meantime(
    destination: Destination, other_destination: Destination, prepare: Callable[[Destination], ExportJob]
) -> None:
    job = prepare(destination)
    before = reload(job)

    result = submit_edit(build_edit(job, other_destination, expected_version=1))

    assert isinstance(result, NotChanged)
    assert (result.job.status, result.job.version) == (before.status, before.version)
    assert reload(job).destination_id == before.destination_id
    assert TermsChange.objects.filter(to_destination_id=other_destination.id).count() == 0


def test_refused_edit_is_not_mistaken_for_the_same_edit_of_another_export(
    destination: Destination, other_destination: Destination
) -> None:
    submit_edit(build_edit(ExportFactory.create(destination=destination), other_destination))
    job = ExportFactory.create(destination=destination, running=True)

    assert submit_edit(build_edit(job, other_destination)) == NotChanged(job)


def test_refused_edit_is_not_mistaken_for_the_same_edit_of_an_earlier_version(
    destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    submit_edit(build_edit(job, other_destination))
    submit_edit(build_edit(reload(job), destination))
    assert claim_version(job, destination, version=3) is Claim.CLAIMED

    assert submit_edit(build_edit(reload(job), other_destination)) == NotChanged(job)


def disabled(destination: Destination) -> Destination:
    target = DestinationFactory.create(approved=True, tenant=destination.tenant)
    target.is_enabled = False
    target.save()
    return target


def another_tenants(_: Destination) -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.mark.parametrize("target", [disabled, another_tenants])
def test_cannot_move_an_export_to_an_ineligible_destination(
    destination: Destination, target: Callable[[Destination], Destination]
) -> None:
    job = ExportFactory.create(destination=destination)

    assert isinstance(submit_edit(build_edit(job, target(destination))), NotChanged)
    assert (reload(job).destination_id, len(get_wake_up_ids(job))) == (destination.id, 1)


def test_replacement_export_cannot_be_moved_to_another_destination(
    destination: Destination, other_destination: Destination
) -> None:
    replacement = ExportFactory.create(
        original=finish(ExportFactory.create(destination=destination, delivering=True), Status.OUTCOME_UNKNOWN)
    )

    assert isinstance(submit_edit(build_edit(replacement, other_destination)), NotChanged)
    assert reload(replacement).destination_id == destination.id


@pytest.mark.parametrize("case", ["missing", "another tenant's"])
def test_editing_an_inaccessible_export_returns_not_found(
    destination: Destination, other_destination: Destination, case: str
) -> None:
    job = ExportFactory.create(destination=destination)
    inaccessible = ExportFactory.create(destination__kind="download")  # Its own tenant would get a refusal.
    requested_id = uuid.uuid4() if case == "missing" else inaccessible.id

    assert submit_edit(build_edit(job, other_destination, job_id=requested_id)) == ExportNotFound()
    assert reload(inaccessible).version == 1


def test_editing_an_export_fails_if_a_worker_claims_it_first(
    destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    with session("worker") as worker:
        with worker.transaction():
            run_statement(worker, "claim", **claim_parameters(job, destination))
            editing = BackgroundCall(lambda: submit_edit(build_edit(job, other_destination)))
            wait_until_blocked_by(worker)
        result = editing.result()

    assert isinstance(result, NotChanged)
    assert (reload(job).status, reload(job).version) == (Status.RUNNING, 1)


def test_worker_cannot_claim_a_concurrently_edited_export(
    destination: Destination, other_destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    with session("api") as api:
        with api.transaction():
            _edit_in(api, job, other_destination)
            claiming = BackgroundCall(lambda: claim_version(job, destination, version=1))
            wait_until_blocked_by(api)
        assert claiming.result() is Claim.LOST

    assert reload(job).status == Status.QUEUED


def _edit_in(api: psycopg.Connection[Any], job: ExportJob, to: Destination) -> None:
    edit = build_edit(job, to)
    names = ("tenant_id", "job_id", "destination_id", "expected_version", "changed_by", "reason")
    run_statement(api, "change_terms", **{name: getattr(edit, name) for name in names})


def end_session(admin_url: str) -> None:
    """Terminate the `api` database connection from the server side, and wait until the connection has closed."""
    connections["api"].ensure_connection()
    pid = connections["api"].connection.info.backend_pid
    with psycopg.connect(admin_url, autocommit=True) as admin:
        admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])


def test_edit_succeeds_even_if_the_connection_drops_after_the_commit(
    destination: Destination, other_destination: Destination, admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=destination)
    change = ExportJobManager.change_terms

    def change_and_disconnect(self: ExportJobManager[ExportJob], **params: Any) -> None:
        change(self, **params)
        end_session(admin_url)
        ExportJob.objects.using("api").exists()  # raises the same error as a lost response

    monkeypatch.setattr(ExportJobManager, "change_terms", change_and_disconnect)

    assert submit_edit(build_edit(job, other_destination)) == Changed(2)
    assert TermsChange.objects.count() == 1


def test_edit_returns_busy_if_the_connection_drops_before_the_update(
    destination: Destination, other_destination: Destination, admin_url: str
) -> None:
    job = ExportFactory.create(destination=destination)
    failpoints.arm("terms.before", lambda: end_session(admin_url))

    assert submit_edit(build_edit(job, other_destination)) == TermsBusy()
    assert reload(job).version == 1


def test_editing_a_missing_export_returns_not_found_even_if_the_connection_drops(
    destination: Destination, other_destination: Destination, admin_url: str
) -> None:
    job = ExportFactory.create(destination=destination)
    failpoints.arm("terms.before", lambda: end_session(admin_url))

    assert submit_edit(build_edit(job, other_destination, job_id=uuid.uuid4())) == ExportNotFound()


@pytest.mark.parametrize("differs", [{"changed_by": "user:bob"}, {"reason": "another reason"}], ids=["who", "why"])
def test_edit_detects_a_competing_edit_after_losing_the_database_connection(
    destination: Destination, other_destination: Destination, admin_url: str, differs: dict[str, str]
) -> None:
    job = ExportFactory.create(destination=destination)

    def edit_concurrently_and_disconnect() -> None:
        failpoints.disarm()
        other = BackgroundCall(lambda: submit_edit(build_edit(job, other_destination, **differs)))
        assert other.result() == Changed(2)
        end_session(admin_url)

    failpoints.arm("terms.before", edit_concurrently_and_disconnect)

    assert submit_edit(build_edit(job, other_destination)) == NotChanged(reload(job))
    assert TermsChange.objects.count() == 1


def test_editing_an_export_uses_the_database_clock(destination: Destination, other_destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    with capture_statements("api") as captured:
        submit_edit(build_edit(job, other_destination))

    (statement,) = (each for each in captured if "UPDATE export_jobs" in each)
    assert "woken_at = clock_timestamp()" in statement
    assert not re.search(r"\d{4}-\d{2}-\d{2}[ T]\d{2}:\d{2}", statement)
