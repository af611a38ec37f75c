"""Fencing: prevent earlier attempts from publishing after this one (I8, I12).

A worker can freeze between recording "about to publish" and its rename, lose its lease, and resume much later. Removing
its temporary files leaves it nothing to rename. Where that is impossible, the later attempt waits out its deadline.
"""

import time
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Final
from uuid import UUID

from exports.contracts.contract import Contract
from exports.delivery.connections import open_session
from exports.delivery.preflight import EarlierFile
from exports.delivery.verdicts.evidence import AboutToPublish, Fenced, Reply, encode
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_contract, load_evidence
from exports.sftp.connection import ConnectError
from exports.sql import execute
from exports.worker.attempt import Attempt

MAX_CLOCK_SKEW: Final = timedelta(minutes=1)

# The latest sequential delivery fenced everything before it, so the cost does not grow with the history.
_UNFENCED: Final = """
SELECT j.id, j.attempt_id, finished.id IS NOT NULL
FROM export_jobs j
LEFT JOIN export_attempt_events finished
  ON finished.job_id = j.id AND finished.attempt_id = j.attempt_id AND finished.kind = 'Finished'
WHERE j.destination_id = %(destination_id)s AND j.status <> 'Delivering'
  AND j.delivery_authorized_at >= coalesce((
      SELECT delivery_authorized_at FROM export_jobs
      WHERE destination_id = %(destination_id)s AND delivery_authorized_at IS NOT NULL
        AND exports_is_sequential((exports_claimed_contract(id, attempt_id)).terms)
      ORDER BY delivery_authorized_at DESC LIMIT 1), '-infinity')
  AND starts_with(finished.detail, 'Completed') IS NOT TRUE
  AND exports_about_to_publish(j.id, j.attempt_id)
"""


@dataclass(frozen=True, slots=True)
class _EarlierAttempt:
    """An attempt that can publish until `harmless_at` (monotonic). A file written directly has an empty name here."""

    contract: Contract
    temporary_names: tuple[str, ...]
    harmless_at: float


def begin_fencing(attempt: Attempt) -> list[EarlierFile]:
    """Fence earlier attempts that used another account, and return the files left for the delivery to remove or await.

    A replacement fences the attempts for its delivery key. An export to a sequential destination fences all attempts
    there. Other exports fence nothing.
    """
    if attempt.contract.is_sequential:
        earlier = attempt.read(partial(_mark_predecessors, attempt))
    elif attempt.job.replaces_job_id:
        earlier = attempt.read(partial(_find_attempts_for_key, attempt))
    else:
        return []
    return [file for each in earlier for file in _fence(attempt, each)]


def _find_attempts_for_key(attempt: Attempt) -> list[_EarlierAttempt]:
    jobs = ExportJob.objects.authorized_for_key(attempt.job)
    return [_load_attempt(attempt, job, must_wait=True) for job in jobs]


def _mark_predecessors(attempt: Attempt) -> list[_EarlierAttempt]:
    """Record that fencing has begun, and only then read the temporary names.

    A late control file is published in the opposite order (record the name, then check for a fence), so at least one
    side sees the other.
    """
    found = []
    rows = execute(_UNFENCED, {"destination_id": attempt.job.destination_id}, prepare=False)
    for job_id, attempt_id, has_ended_itself in rows:
        job = ExportJob.objects.get(id=job_id)
        if not any(isinstance(record, Fenced) for record in load_evidence(job)):
            _record_fence(attempt, job_id, attempt_id)
        found.append(_load_attempt(attempt, job, must_wait=not has_ended_itself))
    return found


def _record_fence(attempt: Attempt, job_id: UUID, attempt_id: UUID) -> None:
    ExportAttemptEvent.objects.append_evidence(
        job_id=job_id,
        attempt_id=attempt_id,
        observed_by=attempt.worker.worker_id,
        detail=encode(Fenced(by_job_id=attempt.job.id)),
    )


def _load_attempt(attempt: Attempt, job: ExportJob, *, must_wait: bool) -> _EarlierAttempt:
    contract = load_contract(job) or attempt.contract
    announced = [record for record in load_evidence(job) if isinstance(record, AboutToPublish)]
    names = dict.fromkeys(file.temporary for record in announced for file in record.files)
    harmless_at = time.monotonic()
    if must_wait and job.delivery_authorized_at:
        deadline = job.delivery_authorized_at + timedelta(seconds=contract.deadline_seconds) + MAX_CLOCK_SKEW
        harmless_at += (deadline - datetime.now(UTC)).total_seconds()
    return _EarlierAttempt(contract, tuple(names), harmless_at)


def _fence(attempt: Attempt, earlier: _EarlierAttempt) -> Iterator[EarlierFile]:
    folder = earlier.contract.temporary_folder or earlier.contract.folder
    for name in earlier.temporary_names:
        if not name:
            # A replacement relies on exclusive creation of the shared name, which cannot order different files.
            if attempt.contract.is_sequential:
                yield EarlierFile(name, None, earlier.harmless_at)
        elif earlier.contract.account == attempt.contract.account:
            yield EarlierFile(name, folder, earlier.harmless_at)
        elif not _remove_with_old_account(attempt, earlier.contract, name):
            yield EarlierFile(name, None, earlier.harmless_at)


def _remove_with_old_account(attempt: Attempt, contract: Contract, name: str) -> bool:
    """Return whether the file is gone. Under another account, the same path can be a different folder."""
    if not contract.may_remove:
        return False
    try:
        with closing(open_session(contract, attempt.stop)) as session:
            session.set_deadline(contract.timeout_seconds)
            return session.remove(name, contract.temporary_folder).reply is Reply.ACCEPTED
    except ConnectError:
        return False
