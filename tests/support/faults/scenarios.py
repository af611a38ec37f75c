"""Lives of an export, one for each way through the product, and the failpoints each passes.

`act` is the one step under test, as one process does it; everything before is arranged, and everything after is
the ordinary recovery of a deployment.
"""

from __future__ import annotations

import hashlib
import os
import uuid
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

import psycopg
from django.db import connections
from pysequoia import Tsk

from exports import failpoints
from exports.actions.change_terms import TermsEdit, change_terms
from exports.actions.create_export import create_export
from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.conf import ExportSettings, get_settings
from exports.delivery.verdicts.evidence import AboutToPublish, FileToPublish, Found, StatResult, encode
from exports.models import Destination, ExportAttemptEvent, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queue import dispatcher, holds, sweeper
from exports.sql import STATEMENTS
from exports.states import Status
from exports.worker.process import WorkerProcess
from exports.worker.runner import run_wake_up
from reconciliation import recovery
from reconciliation.polling import poll_destination
from tests.support.constants import ACTOR, CLOSED_PORT
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.routing import run_as
from tests.support.transitions import expire_lease

if TYPE_CHECKING:
    from collections.abc import Callable

    from config.dev.partner import PartnerAccount

DELIVERED = frozenset({Status.COMPLETED})


@dataclass(frozen=True)
class Scenario:
    """One way through the product. `role` is whose process acts; `ends` is where the export may come to rest."""

    name: str
    role: str
    arrange: Callable[[Recipient], uuid.UUID]
    act: Callable[[uuid.UUID, str], Any]
    points: tuple[str, ...]
    ends: frozenset[Status] = DELIVERED
    contract: dict[str, Any] | None = None
    max_attempts: int = 5

    def recipient(self, account: PartnerAccount) -> Recipient:
        """Make the world this life takes place in."""
        return RecipientFactory.create(account=account, terms=self.contract or {})

    def get_settings(self) -> ExportSettings:
        """Return this process's limits with what is particular to this life."""
        return replace(get_settings(), max_attempts=self.max_attempts)


def wake(job_id: uuid.UUID, using: str, acknowledge: Callable[[], None] = lambda: None) -> None:
    """Take one wake-up as far as it goes."""
    run_as(using, run_wake_up, job_id, acknowledge, WorkerProcess())


def _queued(recipient: Recipient) -> uuid.UUID:
    return ExportFactory.create(destination=recipient.destination).id


def _create(job_id: uuid.UUID, using: str) -> None:
    destination = Destination.objects.using(using).order_by("-id").latest("name")
    run_as(using, create_export, destination, ACTOR, job_id)


def _cancel(job_id: uuid.UUID, using: str) -> None:
    job = ExportJob.objects.using(using).get(id=job_id)
    request_id = uuid.uuid5(job_id, "click")  # a client that got no answer sends the same click again
    click = CancellationInput(tenant_id=job.tenant_id, job_id=job_id, request_id=request_id, requested_by=ACTOR)
    run_as(using, request_cancellation, click)


def _wake_and_stop(job_id: uuid.UUID, using: str) -> None:
    """Run an export that a user cancels just before its build starts."""
    failpoints.arm("build.before", lambda: _request_stop(job_id, using))
    try:
        wake(job_id, using)
    finally:
        failpoints.disarm("build.before")


def _request_stop(job_id: uuid.UUID, using: str) -> None:
    """Record a stop request on a separate connection, since a worker process has no alias for the API role."""
    job = ExportJob.objects.using(using).get(id=job_id)
    request = {"tenant_id": job.tenant_id, "job_id": job_id, "request_id": uuid.uuid4()}
    details = {
        "requested_by": ACTOR,
        "reason": None,
        "outcome": "StopRequested",
        "found_status": "Running",
        "found_attempt_id": job.attempt_id,
        "found_attempt_count": job.attempt_count,
        "found_delivery_authorized_at": None,
    }
    with psycopg.connect(os.environ["API_DATABASE_URL"], dbname=connections[using].settings_dict["NAME"]) as api:
        api.execute(STATEMENTS["request_stop"].text, request)
        api.execute(STATEMENTS["record_cancellation"].text, request | details)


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


def _dispatch(job_id: uuid.UUID, using: str) -> None:
    del job_id
    run_as(using, dispatcher.run_once, 10)


def _recover(job_id: uuid.UUID, using: str) -> None:
    """Recover as beat has it done: whom one run waited for in vain, on a busy machine, the next one visits."""
    del job_id
    for _ in range(3):
        done = run_as(using, recovery.recover)
        if not (done["waiting"] or done["skipped"] or done["unfinished"]):
            return


def _sweep(job_id: uuid.UUID, using: str) -> None:
    del job_id
    run_as(using, sweeper.run_once, 10, time_budget_seconds=20)


def _wake_held(job_id: uuid.UUID, using: str) -> None:
    del job_id
    run_as(using, holds.run_once)


def _refused_by_policy(recipient: Recipient) -> uuid.UUID:
    job = ExportFactory.create(destination=recipient.destination)
    Destination.objects.filter(id=recipient.destination.id).update(is_enabled=False)
    return job.id


def _expired(job: ExportJob) -> uuid.UUID:
    expire_lease(job)
    return job.id


def _asked_to_stop(recipient: Recipient) -> uuid.UUID:
    job = ExportFactory.create(destination=recipient.destination, running=True)
    _cancel(job.id, "api")
    return _expired(job)


def _long_unwoken(recipient: Recipient) -> uuid.UUID:
    job = ExportFactory.create(destination=recipient.destination)
    long_ago = "UPDATE export_jobs SET woken_at = woken_at - interval '1 day' WHERE id = %s"
    with connections["default"].cursor() as cursor:
        cursor.execute(long_ago, [job.id])
    return job.id


def _after_a_hold(recipient: Recipient) -> uuid.UUID:
    job_id = _long_unwoken(recipient)
    Hold.objects.create(
        destination=recipient.destination,
        reason="a pause",
        created_by=ACTOR,
        ended_at=ClockTimestamp(),
        ended_by=ACTOR,
        ended_reason="over",
    )
    return job_id


def _taken(recipient: Recipient) -> uuid.UUID:
    """Let another file stand under the name of this export."""
    job = ExportFactory.create(destination=recipient.destination)
    recipient.file_path(job).write_bytes(b"another's")
    return job.id


def _visit(job_id: uuid.UUID, using: str) -> None:
    job = ExportJob.objects.using(using).get(id=job_id)
    Destination.objects.using(using).filter(id=job.destination_id).update(polled_at=None)
    run_as(using, poll_destination, job.destination_id)


def _announce(name: str) -> str:
    """Return the record that a file was about to be published."""
    file = FileToPublish(temporary=f".{name}.part", final=name, before=StatResult(found=Found.ABSENT))
    return encode(AboutToPublish(files=(file,)))


def _died_publishing(recipient: Recipient) -> uuid.UUID:
    """Return a job whose worker died when it was about to publish."""
    job = ExportFactory.create(destination=recipient.destination, delivering=True)
    assert job.attempt_id is not None
    ExportAttemptEvent.objects.db_manager("worker").append_evidence(
        job_id=job.id, attempt_id=job.attempt_id, observed_by=ACTOR, detail=_announce(recipient.file_path(job).name)
    )
    return _expired(job)


def _acknowledged(recipient: Recipient) -> uuid.UUID:
    """Let a delivery whose answer was lost stand at the partner, with the partner's acknowledgment beside it."""
    job, content = ExportFactory.create(destination=recipient.destination, running=True), b"what was sent"
    name, sha256 = recipient.file_path(job).name, hashlib.sha256(content).digest()
    named: dict[str, Any] = {"job_id": job.id, "attempt_id": job.attempt_id}
    jobs, events = ExportJob.objects.db_manager("worker"), ExportAttemptEvent.objects.db_manager("worker")
    file: dict[str, Any] = {
        "file_rows": 1,
        "file_bytes": len(content),
        "file_sha256": sha256,
        "parts": [],
        "members": b"",
        "counts": "{}",
        "revision": 0,
    }
    jobs.authorize_delivery(**named, final_name=name, **file)
    events.append_evidence(**named, observed_by=ACTOR, detail=_announce(name))
    outcome = Status.OUTCOME_UNKNOWN
    jobs.finish_delivery(**named, worker_id=ACTOR, outcome=outcome, reason=None, detail=f"{outcome}: no answer")
    recipient.file_path(job).write_bytes(content)
    recipient.file_path(job).with_name(f"{name}.ack").touch()
    return job.id


def _both(*names: str) -> tuple[str, ...]:
    return tuple(f"{name}.{side}" for name in names for side in ("before", "after"))


DELIVERING = ("before_write", "after_close", "after_announce", "before_publish", "after_publish")
BEFORE_CUTOFF_2 = _both("claim", "acknowledge", "build", "connect", "authorize")
AFTER_CUTOFF_2 = (*(f"delivery.{name}" for name in DELIVERING), *_both("evidence", "finished"))
STOPPED = frozenset({Status.STOPPED})
FAILED = frozenset({Status.FAILED})
ANY_END = frozenset({Status.COMPLETED, Status.OUTCOME_UNKNOWN, Status.FAILED})
"""A worker that dies after cutoff 2 and before it publishes leaves a delivery that certainly did not happen."""

SCENARIOS = (
    Scenario("create", "api", lambda _world: uuid.uuid4(), _create, _both("create")),
    Scenario("dispatch", "dispatcher", _queued, _dispatch, _both("dispatch.publish", "dispatch.commit")),
    Scenario(
        "deliver",
        "worker",
        _queued,
        wake,
        (*BEFORE_CUTOFF_2, *AFTER_CUTOFF_2),
        ANY_END,
        contract={"control_files": [{"suffix": ".done"}]},
    ),
    Scenario(
        "deliver encrypted",
        "worker",
        _queued,
        wake,
        ("build.after", "authorize.after", *(f"delivery.{name}" for name in DELIVERING)),
        ANY_END,
        contract={"compression": "gzip", "pgp_keys": str(Tsk.generate("files@partner.example").extract_certificate())},
    ),
    Scenario("stop", "worker", _queued, _wake_and_stop, _both("stopped"), STOPPED),
    Scenario("fail", "worker", _queued, wake, _both("failed"), FAILED, contract={"columns": ["no such"]}),
    Scenario("find taken", "worker", _taken, wake, ("delivery.before_remove",), FAILED),
    Scenario(
        "give back",
        "worker",
        _queued,
        wake,
        _both("returned"),
        frozenset({Status.QUEUED}),
        contract={"port": CLOSED_PORT},
    ),
    Scenario("reject", "worker", _refused_by_policy, wake, _both("reject"), frozenset({Status.REJECTED})),
    Scenario("cancel", "api", _queued, _cancel, _both("cancel.commit"), frozenset({Status.CANCELED})),
    Scenario("edit", "api", _queued, _edit, _both("terms")),
    Scenario("sweep", "worker", _long_unwoken, _sweep, _both("sweep")),
    Scenario("wake", "worker", _after_a_hold, _wake_held, _both("wake")),
    Scenario(
        "requeue",
        "worker",
        lambda recipient: _expired(ExportFactory.create(destination=recipient.destination, running=True)),
        _recover,
        _both("recover.requeued"),
    ),
    Scenario(
        "exhaust",
        "worker",
        lambda recipient: _expired(ExportFactory.create(destination=recipient.destination, running=True)),
        _recover,
        _both("recover.exhausted"),
        FAILED,
        max_attempts=1,
    ),
    Scenario(
        "stop expired",
        "worker",
        _asked_to_stop,
        _recover,
        _both("recover.stopped"),
        STOPPED,
    ),
    Scenario(
        "resolve",
        "worker",
        _died_publishing,
        _recover,
        _both("recover.stat", "recover.evidence", "recover.resolved"),
        frozenset({Status.OUTCOME_UNKNOWN}),
    ),
    Scenario(
        "acknowledge",
        "acknowledger",
        _acknowledged,
        _visit,
        _both("acknowledgment.append", "acknowledgment.complete"),
        contract={"acknowledgment_name": "{name}.ack", "acknowledgment_completes": True},
    ),
)
BY_NAME = {scenario.name: scenario for scenario in SCENARIOS}

BY_PEOPLE = frozenset(
    (
        *_both("replace", "decision", "user_evidence", "feed.number", "notification"),
        "hold.open.after",
        "hold.end.after",
        "agreement.after",
        "bulk.item.after",
    )
)
"""Points on the way of a person's own decision: one statement each, on a page whose answer the person waits for."""
