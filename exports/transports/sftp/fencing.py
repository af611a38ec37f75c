"""Fencing, which prevents export attempts from publishing files out of order (invariants I8 and I12).

A worker can freeze after it records `AboutToPublish` but before it renames its temporary file. The
worker then loses its lease, but it may resume much later and try to rename the file.

A later attempt therefore removes the frozen attempt's temporary files, so that nothing is left to
rename. If the files cannot be removed, the later attempt waits until the frozen attempt's deadline
has passed.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from functools import lru_cache, partial
from typing import TYPE_CHECKING, Final
from uuid import UUID

from exports.delivery.evidence import AboutToPublish, Fenced, encode
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_contract, load_evidence, require_readable
from exports.sql import execute
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.preflight import EarlierFile
from exports.transports.sftp.terms import SftpTerms, get_terms

if TYPE_CHECKING:
    from exports.worker.attempt import Attempt

MAX_CLOCK_SKEW: Final = timedelta(minutes=1)

# A sequential export searches back to the latest sequential delivery, which fenced everything before it. Any other
# export fences only if the latest delivery was sequential. Either way, the cost does not grow with the history.
_UNFENCED: Final = """
SELECT j.id, j.attempt_id, history.has_ended_itself
FROM export_jobs j, exports_claimed_contract(j.id, j.attempt_id) contract,
     LATERAL (SELECT bool_or(kind = 'Finished') AS has_ended_itself,
                     bool_or(kind IN ('Reconciled', 'Corrected')) AS is_reconciled
              FROM exports_history(j.id, j.attempt_id)) history
WHERE j.destination_id = %(destination_id)s AND j.status <> 'Delivering'
  AND j.delivery_authorized_at >= coalesce((
      SELECT delivery_authorized_at FROM export_jobs
      WHERE destination_id = %(destination_id)s AND delivery_authorized_at IS NOT NULL
        AND (NOT %(is_sequential)s OR (exports_claimed_contract(id, attempt_id)).is_sequential)
      ORDER BY delivery_authorized_at DESC LIMIT 1), '-infinity')
  AND (%(is_sequential)s OR contract.is_sequential)
  AND NOT (j.status = 'Completed' AND history.has_ended_itself AND NOT history.is_reconciled)
  AND exports_about_to_publish(j.id, j.attempt_id)
"""

_WAS_SEQUENTIAL: Final = """
SELECT EXISTS (
    SELECT FROM destination_contracts claimed JOIN destination_contracts earlier USING (destination_id)
    WHERE claimed.id = %(contract_id)s AND earlier.version < claimed.version AND earlier.is_sequential)
"""


@dataclass(frozen=True, slots=True)
class _EarlierAttempt:
    """An earlier export attempt, described by its terms and the files that it left behind.

    Fencing must prevent the attempt from publishing these files.
    """

    terms: SftpTerms
    files: list[EarlierFile]


def begin_fencing(attempt: Attempt) -> list[EarlierFile]:
    """Start fencing, so that earlier export attempts cannot publish their files after `attempt` does.

    Attempts are fenced in three cases:

    - A replacement export fences the attempts that have the same delivery key.
    - Under a sequential contract, files must arrive in order, so an export fences all earlier attempts
      for the same partner.
    - After a contract stops being sequential, the next export fences the last sequential attempt.

    If a fenced attempt used a different SFTP account, try to remove the files that it left there.

    Returns:
        The files that the fenced attempts left on the partner's server. The caller must either remove
        each file or wait until the fenced attempt's delivery deadline has passed.
    """
    earlier: list[_EarlierAttempt] = []
    if attempt.contract.is_sequential or attempt.read(partial(_was_sequential, attempt.contract_id)):
        earlier += attempt.write_idempotent(partial(_mark_predecessors, attempt))
    if attempt.job.replaces_job_id:
        earlier += attempt.read(partial(_find_attempts_for_key, attempt))
    return [file for each in earlier for file in _fence(attempt, each)]


@lru_cache(maxsize=1_024)
def _was_sequential(contract_id: UUID) -> bool:
    """Return whether any earlier version of the given contract was sequential.

    The result is cached, because contract versions are immutable.
    """
    return bool(execute(_WAS_SEQUENTIAL, {"contract_id": contract_id}, prepare=False)[0][0])


def _find_attempts_for_key(attempt: Attempt) -> list[_EarlierAttempt]:
    jobs = ExportJob.objects.authorized_for_key(attempt.job.original_id)
    return [_load_attempt(attempt, job, must_wait=True) for job in jobs]


def _mark_predecessors(attempt: Attempt) -> list[_EarlierAttempt]:
    """Fence this partner's earlier export attempts, and return each one with its temporary file names.

    A fenced attempt may no longer publish files. However, another process may already be publishing a
    missing control file for that attempt. The order of the steps makes this race safe:

    - This function records the fence, and then reads the names of the temporary files.
    - The other process records the name of its temporary file, and then checks for a fence.

    At least one of the two processes therefore reads what the other has written.
    """
    predecessors = []
    params = {"destination_id": attempt.job.destination_id, "is_sequential": attempt.contract.is_sequential}
    for job_id, attempt_id, has_ended_itself in execute(_UNFENCED, params, prepare=False):
        job = ExportJob.objects.get(id=job_id)
        if not any(isinstance(record, Fenced) for record in load_evidence(job)):
            _record_fence(attempt, job_id, attempt_id)
        predecessors.append(_load_attempt(attempt, job, must_wait=not has_ended_itself))
    return predecessors


def _record_fence(attempt: Attempt, job_id: UUID, attempt_id: UUID) -> None:
    ExportAttemptEvent.objects.append_evidence(
        job_id=job_id,
        attempt_id=attempt_id,
        observed_by=attempt.worker.worker_id,
        detail=encode(Fenced(by_job_id=attempt.job.id)),
    )


def _load_attempt(attempt: Attempt, job: ExportJob, *, must_wait: bool) -> _EarlierAttempt:
    require_readable(job)
    contract = load_contract(job) or attempt.contract
    terms = get_terms(contract)
    harmless_at = time.monotonic()
    if must_wait and job.delivery_authorized_at:
        deadline = job.delivery_authorized_at + timedelta(seconds=terms.deadline_seconds) + MAX_CLOCK_SKEW
        harmless_at += (deadline - datetime.now(UTC)).total_seconds()

    folder = terms.upload_folder
    announced = [record for record in load_evidence(job) if isinstance(record, AboutToPublish)]
    files = []
    for name in dict.fromkeys(file.temporary for record in announced for file in record.files):
        if name:
            files.append(EarlierFile(name, folder, harmless_at))
        elif attempt.contract.is_sequential or contract.is_sequential:
            # A direct write leaves nothing to remove. Exclusive creation protects a replacement, but not a sequence.
            files.append(EarlierFile(name, None, harmless_at))
    return _EarlierAttempt(terms, files)


def _fence(attempt: Attempt, earlier: _EarlierAttempt) -> Iterator[EarlierFile]:
    for file in earlier.files:
        if file.folder is None or earlier.terms.account == attempt.contract.connection.account:
            yield file
        elif not _remove_with_old_account(attempt, earlier.terms, file):
            yield replace(file, folder=None)


def _remove_with_old_account(attempt: Attempt, terms: SftpTerms, file: EarlierFile) -> bool:
    """Remove an earlier attempt's file from the partner's server, and return whether the file is gone.

    This function connects with the same SFTP account as the earlier attempt. Under the current account, the file's
    path could point to a different folder.
    """
    if not terms.may_remove:
        return False
    try:
        with closing(open_session(terms, attempt.stop)) as session:
            session.set_deadline(terms.timeout_seconds)
            return file.remove(session)
    except ConnectError:
        return False
