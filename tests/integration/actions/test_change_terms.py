"""The matrix rows "A changed request" and, for the terms, "Mapping checks": a test a sentence, in our own words."""

from __future__ import annotations

import re
import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
from django.db import connections

from exports import failpoints
from exports.actions.change_terms import (
    Changed,
    NoSuchExport,
    NotChanged,
    TermsBusy,
    TermsEdit,
    TermsResult,
    change_terms,
)
from exports.managers import ExportJobManager
from exports.models import Destination, ExportJob, OutboxMessage, TermsChange
from exports.sql import STATEMENTS
from exports.states import Claim, Status
from tests.support import valid_histories
from tests.support.cancellation import build_cancellation, submit
from tests.support.constants import ALIASES
from tests.support.database.capture import capture_statements
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, get_wake_up_ids, reload
from tests.support.routing import run_as
from tests.support.transitions import claim_arguments, finish

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture(autouse=True)
def _disarmed() -> Iterator[None]:
    yield
    failpoints.disarm()


@pytest.fixture
def destination() -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.fixture
def elsewhere(destination: Destination) -> Destination:
    """Give another destination of the same tenant."""
    return DestinationFactory.create(approved=True, tenant=destination.tenant)


def an_edit(job: ExportJob, to: Destination, **values: Any) -> TermsEdit:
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
    return ExportJob.objects.db_manager("worker").claim(**claim_arguments(job, destination, version=version))


def test_changing_the_destination_raises_the_version(destination: Destination, elsewhere: Destination) -> None:
    """Changing the destination increments the version."""
    job = ExportFactory.create(destination=destination)

    assert submit_edit(an_edit(job, elsewhere)) == Changed(2)
    assert (reload(job).version, reload(job).destination_id) == (2, elsewhere.id)


def test_a_worker_that_checked_the_old_terms_fails_its_claim_and_builds_nothing(
    destination: Destination, elsewhere: Destination
) -> None:
    """A worker that evaluated the old terms does not get the claim."""
    job = ExportFactory.create(destination=destination)
    submit_edit(an_edit(job, elsewhere))

    assert claim_version(job, destination, version=job.version) is Claim.LOST
    assert (reload(job).status, get_event_kinds(job)) == (Status.QUEUED, [])


def test_the_edits_own_wake_up_brings_the_job_to_a_worker_that_evaluates_the_new_terms(
    destination: Destination, elsewhere: Destination
) -> None:
    """The outbox row of the edit brings the job back."""
    job = ExportFactory.create(destination=destination)
    OutboxMessage.objects.filter(job_id=job.id).update(published_at=job.woken_at)
    submit_edit(an_edit(job, elsewhere))

    waiting = OutboxMessage.objects.filter(job_id=job.id, published_at=None)
    assert waiting.count() == 1
    assert len(set(get_wake_up_ids(job))) == 2
    assert claim_version(reload(job), elsewhere, version=2) is Claim.CLAIMED


def test_who_changed_it_and_why_is_kept_with_both_destinations(
    destination: Destination, elsewhere: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    submit_edit(an_edit(job, elsewhere))

    change = TermsChange.objects.get()
    assert (change.job_id, change.version, change.changed_by, change.reason) == (job.id, 2, "user:ann", "wrong partner")
    assert (change.from_destination_id, change.to_destination_id) == (destination.id, elsewhere.id)


def cancelled(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination)
    submit(build_cancellation(job))
    return reload(job)


def edited(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination)
    submit_edit(an_edit(job, DestinationFactory.create(approved=True, tenant=destination.tenant)))
    return job


@pytest.mark.parametrize("how", [valid_histories.running, cancelled, edited])
def test_an_export_that_started_ended_or_was_edited_is_not_changed_and_is_shown_as_it_is(
    destination: Destination, elsewhere: Destination, how: Callable[[Destination], ExportJob]
) -> None:
    job = how(destination)
    before = reload(job)

    answer = submit_edit(an_edit(job, elsewhere, expected_version=1))

    assert isinstance(answer, NotChanged)
    assert (answer.job.status, answer.job.version) == (before.status, before.version)
    assert reload(job).destination_id == before.destination_id
    assert TermsChange.objects.filter(to_destination_id=elsewhere.id).count() == 0


def disabled(destination: Destination) -> Destination:
    target = DestinationFactory.create(approved=True, tenant=destination.tenant)
    target.is_enabled = False
    target.save()
    return target


def another_tenants(_: Destination) -> Destination:
    return DestinationFactory.create(approved=True)


@pytest.mark.parametrize("target", [disabled, another_tenants])
def test_it_goes_only_to_an_enabled_destination_of_its_own_tenant(
    destination: Destination, target: Callable[[Destination], Destination]
) -> None:
    job = ExportFactory.create(destination=destination)

    assert isinstance(submit_edit(an_edit(job, target(destination))), NotChanged)
    assert (reload(job).destination_id, len(get_wake_up_ids(job))) == (destination.id, 1)


def test_a_replacement_is_never_moved_to_another_partner_with_the_old_key(
    destination: Destination, elsewhere: Destination
) -> None:
    replacement = ExportFactory.create(
        original=finish(ExportFactory.create(destination=destination, delivering=True), Status.OUTCOME_UNKNOWN)
    )

    assert isinstance(submit_edit(an_edit(replacement, elsewhere)), NotChanged)
    assert reload(replacement).destination_id == destination.id


@pytest.mark.parametrize("whose", ["nobody's", "another tenant's"])
def test_an_export_outside_the_tenant_does_not_exist(
    destination: Destination, elsewhere: Destination, whose: str
) -> None:
    job, foreign = ExportFactory.create(destination=destination), ExportFactory.create()
    asked_for = uuid.uuid4() if whose == "nobody's" else foreign.id

    assert submit_edit(an_edit(job, elsewhere, job_id=asked_for)) == NoSuchExport()
    assert reload(foreign).version == 1


def test_an_edit_that_waits_for_a_claim_changes_nothing_once_that_commits(
    destination: Destination, elsewhere: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    with session("worker") as worker:
        with worker.transaction():
            run(worker, "claim", **claim_arguments(job, destination))
            editing = Background(lambda: submit_edit(an_edit(job, elsewhere)))
            wait_until_blocked_by(worker)
        answer = editing.result()

    assert isinstance(answer, NotChanged)
    assert (reload(job).status, reload(job).version) == (Status.RUNNING, 1)


def test_a_claim_that_waits_for_an_edit_finds_a_version_it_did_not_check(
    destination: Destination, elsewhere: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    with session("api") as api:
        with api.transaction():
            _edit_in(api, job, elsewhere)
            claiming = Background(lambda: claim_version(job, destination, version=1))
            wait_until_blocked_by(api)
        assert claiming.result() is Claim.LOST

    assert reload(job).status == Status.QUEUED


def _edit_in(api: psycopg.Connection[Any], job: ExportJob, to: Destination) -> None:
    edit = an_edit(job, to)
    names = ("tenant_id", "job_id", "destination_id", "expected_version", "changed_by", "reason")
    run(api, "change_terms", **{name: getattr(edit, name) for name in names})


def end_session(admin_url: str) -> None:
    """Have the server end the web process's session, and wait until it is gone."""
    connections["api"].ensure_connection()
    pid = connections["api"].connection.info.backend_pid
    with psycopg.connect(admin_url, autocommit=True) as admin:
        admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])


def test_an_edit_whose_answer_was_lost_is_found_by_its_own_record(
    destination: Destination, elsewhere: Destination, admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    job = ExportFactory.create(destination=destination)
    change = ExportJobManager.change_terms

    def change_and_lose_the_answer(self: ExportJobManager, **params: Any) -> None:
        change(self, **params)
        end_session(admin_url)
        ExportJob.objects.using("api").exists()  # raises what a lost answer raises

    monkeypatch.setattr(ExportJobManager, "change_terms", change_and_lose_the_answer)

    assert submit_edit(an_edit(job, elsewhere)) == Changed(2)
    assert TermsChange.objects.count() == 1


def test_an_edit_whose_session_was_lost_before_it_ran_claims_nothing(
    destination: Destination, elsewhere: Destination, admin_url: str
) -> None:
    job = ExportFactory.create(destination=destination)
    failpoints.arm("terms.before", lambda: end_session(admin_url))

    assert submit_edit(an_edit(job, elsewhere)) == TermsBusy()
    assert reload(job).version == 1


@pytest.mark.parametrize("differs", [{"changed_by": "user:bob"}, {"reason": "another reason"}], ids=["who", "why"])
def test_an_edit_that_was_lost_does_not_take_another_ones_record_for_its_own(
    destination: Destination, elsewhere: Destination, admin_url: str, differs: dict[str, str]
) -> None:
    job = ExportFactory.create(destination=destination)

    def another_is_first_and_the_session_is_lost() -> None:
        failpoints.disarm()
        other = Background(lambda: submit_edit(an_edit(job, elsewhere, **differs)))
        assert other.result() == Changed(2)
        end_session(admin_url)

    failpoints.arm("terms.before", another_is_first_and_the_session_is_lost)

    assert submit_edit(an_edit(job, elsewhere)) == NotChanged(reload(job))
    assert TermsChange.objects.count() == 1


def test_the_captured_sql_of_an_edit_sets_woken_at_by_the_databases_clock_and_sends_no_timestamp(
    destination: Destination, elsewhere: Destination
) -> None:
    """The logged SQL of a terms edit: woken_at from the database's clock, no timestamp among the parameters."""
    job = ExportFactory.create(destination=destination)
    with capture_statements("api") as captured:
        submit_edit(an_edit(job, elsewhere))

    statement = captured[0]
    assert "woken_at = clock_timestamp()" in statement
    assert not re.search(r"\d{4}-\d{2}-\d{2}[ T]\d{2}:\d{2}", statement)
    assert "%(woken_at)s" not in STATEMENTS["change_terms"].text


TERMS = ("destination_id",)
"""The columns that policy evaluates and version counts."""

ASSIGNMENTS = re.compile(
    r"\bUPDATE\s+export_jobs\b.*?\bSET\b(?P<set>.*?)(?:\bFROM\b|\bWHERE\b|\bRETURNING\b|$)", re.DOTALL | re.IGNORECASE
)


def writes_terms_without_increment(text: str) -> bool:
    """Tell whether any UPDATE of export_jobs in a statement assigns a term but does not raise the version."""
    for update in ASSIGNMENTS.finditer(text):
        assigned = update["set"]
        writes = any(re.search(rf"(?<!\w){column}\s*=", assigned) for column in TERMS)
        if writes and not re.search(r"(?<!\w)version\s*=\s*(?:\w+\.)?version\s*\+\s*1\b", assigned):
            return True
    return False


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_no_statement_writes_a_term_without_raising_the_version(name: str) -> None:
    assert not writes_terms_without_increment(STATEMENTS[name].text)


def test_the_check_covers_the_statements_of_both_apps() -> None:
    assert {"change_terms", "sweep", "requeue", "correct"} <= STATEMENTS.keys()


def test_the_check_itself_finds_an_edit_without_the_increment() -> None:
    """Negative control: the statement as it is, but without its increment."""
    text = STATEMENTS["change_terms"].text
    assert writes_terms_without_increment(text.replace("version = j.version + 1, ", ""))
    assert not writes_terms_without_increment(text)
