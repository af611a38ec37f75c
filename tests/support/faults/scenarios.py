"""Crash scenarios for the tests. There is one scenario for each code path that contains failpoints.

A failpoint is a named location in the code at which a test can pause or kill a process.
"""

import os
import uuid
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

import psycopg
from django.db import connections
from pysequoia import Tsk

from exports.actions.change_terms import TermsEdit, change_terms
from exports.actions.create_export import create_export
from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.conf import ExportSettings, get_settings
from exports.models import Destination, ExportJob
from exports.queue import dispatcher, holds, sweeper
from exports.states import CancellationOutcome, Status
from exports.support import failpoints
from exports.worker.process import WorkerProcess
from exports.worker.runner import run_wake_up
from reconciliation import recovery
from reconciliation.polling import poll_destination
from tests.support import transitions
from tests.support.constants import ACTOR, CLOSED_PORT, CONTENT
from tests.support.database.parameters import cancellation_parameters
from tests.support.database.sessions import run_statement
from tests.support.factories import ExportFactory, HoldFactory, Recipient, RecipientFactory
from tests.support.roles import run_as
from tests.support.transitions import expire_lease

if TYPE_CHECKING:
    from collections.abc import Callable

    from config.dev.partner import PartnerAccount

DELIVERED = frozenset({Status.COMPLETED})


@dataclass(frozen=True)
class Scenario:
    """A crash test scenario: the action to interrupt, the data to set up and the acceptable results.

    Attributes:
        role: The database role of the process that performs the action.
        arrange: Creates the initial state and returns the export's ID.
        act: Performs the action, given the export's ID and a database alias.
        points: The failpoints that the action reaches.
        final_statuses: The statuses that the export may have after recovery.
        contract: Contract terms that override the defaults.
    """

    name: str
    role: str
    arrange: Callable[[Recipient], uuid.UUID]
    act: Callable[[uuid.UUID, str], Any]
    points: tuple[str, ...]
    final_statuses: frozenset[Status] = DELIVERED
    contract: dict[str, Any] | None = None
    max_attempts: int = 5

    def create_recipient(self, account: PartnerAccount) -> Recipient:
        """Create a test partner on an SFTP server, with the contract terms that this scenario specifies."""
        return RecipientFactory.create(account=account, terms=self.contract or {})

    def get_settings(self) -> ExportSettings:
        """Return a copy of the application's settings, with `max_attempts` taken from this scenario."""
        return replace(get_settings(), max_attempts=self.max_attempts)


def process_wake_up(job_id: uuid.UUID, using: str) -> None:
    """Process one wake-up message with a new worker."""
    run_as(using, run_wake_up, job_id, lambda: None, WorkerProcess())


def _queued(recipient: Recipient) -> uuid.UUID:
    return ExportFactory.create(destination=recipient.destination).id


def _create(job_id: uuid.UUID, using: str) -> None:
    destination = Destination.objects.using(using).order_by("-id").latest("name")
    run_as(using, create_export, destination, ACTOR, job_id)


def _cancel(job_id: uuid.UUID, using: str) -> None:
    job = ExportJob.objects.using(using).get(id=job_id)
    request_id = uuid.uuid5(job_id, "cancel")  # A retry uses the same ID.
    request = CancellationInput(tenant_id=job.tenant_id, job_id=job_id, request_id=request_id, requested_by=ACTOR)
    run_as(using, request_cancellation, request)


def _wake_and_stop(job_id: uuid.UUID, using: str) -> None:
    """Run an export, and record a stop request just before its file is built."""
    failpoints.arm("build.before", lambda: _request_stop(job_id, using))
    try:
        process_wake_up(job_id, using)
    finally:
        failpoints.disarm("build.before")


def _request_stop(job_id: uuid.UUID, using: str) -> None:
    """Record a request to stop a running export.

    This requires the API's database role, which is not configured in a worker. The function therefore opens
    a separate connection.
    """
    job = ExportJob.objects.using(using).get(id=job_id)
    request = CancellationInput(tenant_id=job.tenant_id, job_id=job_id, request_id=uuid.uuid4(), requested_by=ACTOR)
    record = cancellation_parameters(request, CancellationOutcome.STOP_REQUESTED, job)
    with psycopg.connect(os.environ["API_DATABASE_URL"], dbname=connections[using].settings_dict["NAME"]) as api:
        run_statement(api, "request_stop", tenant_id=job.tenant_id, job_id=job_id, request_id=request.request_id)
        run_statement(api, "record_cancellation", **record)


def _edit(job_id: uuid.UUID, using: str) -> None:
    job = ExportJob.objects.using(using).get(id=job_id)
    edit = TermsEdit(
        tenant_id=job.tenant_id,
        job_id=job_id,
        destination_id=job.destination_id,
        expected_version=1,
        changed_by=ACTOR,
    )
    run_as(using, change_terms, edit)


def _dispatch(_job_id: uuid.UUID, using: str) -> None:
    run_as(using, dispatcher.run_once, 10)


def _recover(_job_id: uuid.UUID, using: str) -> None:
    """Recover the attempts whose leases have expired.

    Try up to three times, because a request to a partner's server can time out on a busy machine.
    """
    for _ in range(3):
        done = run_as(using, recovery.recover)
        if not (done["waiting"] or done["skipped"] or done["unfinished"]):
            return


def _sweep(_job_id: uuid.UUID, using: str) -> None:
    run_as(using, sweeper.run_once, 10, time_budget_seconds=20)


def _wake_held(_job_id: uuid.UUID, using: str) -> None:
    run_as(using, holds.run_once)


def _refused_by_policy(recipient: Recipient) -> uuid.UUID:
    job = ExportFactory.create(destination=recipient.destination)
    Destination.objects.filter(id=recipient.destination.id).update(is_enabled=False)
    return job.id


def _expired(job: ExportJob) -> uuid.UUID:
    expire_lease(job)
    return job.id


def _abandoned_with_stop_request(recipient: Recipient) -> uuid.UUID:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    _cancel(job.id, "api")
    return _expired(job)


def _stale(recipient: Recipient) -> uuid.UUID:
    job = ExportFactory.create(destination=recipient.destination)
    transitions.backdate_wake_up(job, seconds=86_400)
    return job.id


def _released_from_hold(recipient: Recipient) -> uuid.UUID:
    job_id = _stale(recipient)
    HoldFactory.create(destination=recipient.destination, ended=True)
    return job_id


def _name_in_use(recipient: Recipient) -> uuid.UUID:
    """Create an export whose file name is already in use on the partner's server."""
    job = ExportFactory.create(destination=recipient.destination)
    recipient.file_path(job).write_bytes(b"another's")
    return job.id


def _poll(job_id: uuid.UUID, using: str) -> None:
    job = ExportJob.objects.using(using).get(id=job_id)
    Destination.objects.using(using).filter(id=job.destination_id).update(polled_at=None)
    run_as(using, poll_destination, job.destination_id)


def _died_publishing(recipient: Recipient) -> uuid.UUID:
    """Create an export whose worker died just before renaming the uploaded file."""
    job = ExportFactory.create(destination=recipient.destination, delivering=True)
    transitions.append_evidence(job, transitions.about_to_publish(job))
    return _expired(job)


def _acknowledged(recipient: Recipient) -> uuid.UUID:
    """Create an export with an unknown outcome, and add the partner's acknowledgment of its file."""
    job = ExportFactory.create(destination=recipient.destination, unknown=True)
    path = recipient.file_path(job)
    path.write_bytes(CONTENT)
    path.with_name(f"{path.name}.ack").touch()
    return job.id


def _abandoned(recipient: Recipient) -> uuid.UUID:
    return _expired(ExportFactory.create(destination=recipient.destination, running=True))


def _before_and_after(*names: str) -> tuple[str, ...]:
    return tuple(f"{name}.{side}" for name in names for side in ("before", "after"))


DELIVERY_STEPS = ("before_write", "after_close", "after_intent", "before_publish", "after_publish")
BEFORE_AUTHORIZATION = _before_and_after("claim", "acknowledge", "build", "connect", "authorize")
AFTER_AUTHORIZATION = (*(f"delivery.{name}" for name in DELIVERY_STEPS), *_before_and_after("evidence", "finished"))
STOPPED = frozenset({Status.STOPPED})
FAILED = frozenset({Status.FAILED})
DELIVERY_OUTCOMES = frozenset({Status.COMPLETED, Status.OUTCOME_UNKNOWN, Status.FAILED})
"""The statuses in which an export may end if its worker crashes during the delivery.

`Failed` is included because the worker can die after the delivery is authorized, but before the file is
published.
"""

SCENARIOS = (
    Scenario("create", "api", lambda _recipient: uuid.uuid4(), _create, _before_and_after("create")),
    Scenario("dispatch", "dispatcher", _queued, _dispatch, _before_and_after("dispatch.publish", "dispatch.commit")),
    Scenario(
        "deliver",
        "worker",
        _queued,
        process_wake_up,
        (*BEFORE_AUTHORIZATION, *AFTER_AUTHORIZATION),
        DELIVERY_OUTCOMES,
        contract={"control_files": [{"suffix": ".done"}]},
    ),
    Scenario(
        "deliver encrypted",
        "worker",
        _queued,
        process_wake_up,
        ("build.after", "authorize.after", *(f"delivery.{name}" for name in DELIVERY_STEPS)),
        DELIVERY_OUTCOMES,
        contract={"compression": "gzip", "pgp_keys": str(Tsk.generate("files@partner.example").extract_certificate())},
    ),
    Scenario("stop", "worker", _queued, _wake_and_stop, _before_and_after("stopped"), STOPPED),
    Scenario(
        "fail",
        "worker",
        _queued,
        process_wake_up,
        _before_and_after("failed"),
        FAILED,
        contract={"columns": ["no such"]},
    ),
    Scenario("name conflict", "worker", _name_in_use, process_wake_up, ("delivery.before_remove",), FAILED),
    Scenario(
        "release",
        "worker",
        _queued,
        process_wake_up,
        _before_and_after("returned"),
        frozenset({Status.QUEUED}),
        contract={"port": CLOSED_PORT},
    ),
    Scenario(
        "reject",
        "worker",
        _refused_by_policy,
        process_wake_up,
        _before_and_after("reject"),
        frozenset({Status.REJECTED}),
    ),
    Scenario("cancel", "api", _queued, _cancel, _before_and_after("cancel.commit"), frozenset({Status.CANCELED})),
    Scenario("edit", "api", _queued, _edit, _before_and_after("terms")),
    Scenario("sweep", "worker", _stale, _sweep, _before_and_after("sweep")),
    Scenario("wake", "worker", _released_from_hold, _wake_held, _before_and_after("wake")),
    Scenario(
        "requeue",
        "worker",
        _abandoned,
        _recover,
        _before_and_after("recover.requeued"),
    ),
    Scenario(
        "exhaust",
        "worker",
        _abandoned,
        _recover,
        _before_and_after("recover.exhausted"),
        FAILED,
        max_attempts=1,
    ),
    Scenario(
        "stop expired",
        "worker",
        _abandoned_with_stop_request,
        _recover,
        _before_and_after("recover.stopped"),
        STOPPED,
    ),
    Scenario(
        "resolve",
        "worker",
        _died_publishing,
        _recover,
        _before_and_after("recover.stat", "recover.evidence", "recover.resolved"),
        frozenset({Status.OUTCOME_UNKNOWN}),
    ),
    Scenario(
        "acknowledge",
        "acknowledger",
        _acknowledged,
        _poll,
        _before_and_after("acknowledgment.append", "acknowledgment.complete"),
        contract={"acknowledgment_name": "{name}.ack", "acknowledgment_completes": True},
    ),
)
BY_NAME = {scenario.name: scenario for scenario in SCENARIOS}

STORE_POINTS = ("store.after_intent", "store.after_chunk", "store.before_commit")
DOWNLOAD_POINTS = (*_before_and_after("download"), "download.before_chunk")
"""These two lists of failpoints are tested in tests/integration/downloads/test_crashes.py."""

POINTS_WITHOUT_SCENARIO = frozenset(
    (
        *_before_and_after("replace", "decision", "user_evidence", "feed.number", "notification"),
        "hold.open.after",
        "hold.end.after",
        "agreement.after",
        "bulk.item.after",
        "authorize.listed",
    )
)
"""The failpoints that have no crash scenario. They are in console actions, notifications, or a transaction that has
written nothing yet.
"""
