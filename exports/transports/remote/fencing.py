"""Finds the earlier attempts that could still publish a file out of order, or twice (invariants I8 and I12).

A worker can freeze after it records `AboutToPublish`. It then loses its lease, but may resume much later and try to
publish. A later attempt therefore destroys the frozen attempt's uploads, or else waits for that attempt's deadline.
"""

import time
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import lru_cache, partial
from typing import Final
from uuid import UUID

from exports.contracts.contract import Contract
from exports.delivery.evidence import AboutToPublish, Evidence, Fenced, encode
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_contract, load_evidence
from exports.sql import execute
from exports.transports.base import AttemptContext

MAX_CLOCK_SKEW: Final = timedelta(minutes=1)

# A sequential export searches back to the latest sequential delivery, which fenced everything before it. Any other
# export fences only if the latest delivery was sequential. Either way, the cost does not grow with the history.
_UNFENCED: Final = """
SELECT j.id, history.has_ended_itself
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
class EarlierAttempt:
    """An attempt that must be kept from publishing. From `harmless_at`, a monotonic time, it cannot anyway."""

    job: ExportJob
    contract: Contract
    evidence: tuple[Evidence, ...]
    harmless_at: float

    @property
    def intents(self) -> list[AboutToPublish]:
        return [record for record in self.evidence if isinstance(record, AboutToPublish)]


def find_earlier_attempts(attempt: AttemptContext) -> list[EarlierAttempt]:
    """Start fencing, and return the attempts that must not publish their files after `attempt` does.

    Attempts are fenced in three cases:

    - A replacement export fences the attempts that have the same delivery key.
    - Under a sequential contract, files must arrive in order, so an export fences all earlier attempts
      for the same partner.
    - After a contract stops being sequential, the next export fences the last sequential attempt.
    """
    earlier: list[EarlierAttempt] = []
    if attempt.contract.is_sequential or attempt.read(partial(_was_sequential, attempt.contract_id)):
        earlier += attempt.write_idempotent(partial(_mark_predecessors, attempt))
    if attempt.job.replaces_job_id:
        earlier += attempt.read(partial(_find_attempts_for_key, attempt))
    return earlier


@lru_cache(maxsize=1_024)
def _was_sequential(contract_id: UUID) -> bool:
    """Return whether any earlier version of the given contract was sequential.

    The result is cached, because contract versions are immutable.
    """
    [(was_sequential,)] = execute(_WAS_SEQUENTIAL, {"contract_id": contract_id}, prepare=False)
    return bool(was_sequential)


def _find_attempts_for_key(attempt: AttemptContext) -> list[EarlierAttempt]:
    jobs = ExportJob.objects.authorized_for_keys([attempt.job.original_id])
    return [_load_attempt(attempt, job, must_wait=True) for job in jobs]


def _mark_predecessors(attempt: AttemptContext) -> list[EarlierAttempt]:
    """Fence this partner's earlier export attempts, and return each one with its temporary file names.

    A fenced attempt may no longer publish files. However, another process may already be publishing a
    missing control file for that attempt. The order of the steps makes this race safe:

    - This function records the fence, and then reads the names of the temporary files.
    - The other process records the name of its temporary file, and then checks for a fence.

    At least one of the two processes therefore reads what the other has written.
    """
    predecessors = []
    params = {"destination_id": attempt.job.destination_id, "is_sequential": attempt.contract.is_sequential}
    for job_id, has_ended_itself in execute(_UNFENCED, params, prepare=False):
        job = ExportJob.objects.get(id=job_id)
        record_fence(attempt, job)
        predecessors.append(_load_attempt(attempt, job, must_wait=not has_ended_itself))
    return predecessors


def record_fence(attempt: AttemptContext, job: ExportJob) -> None:
    if any(isinstance(record, Fenced) for record in load_evidence(job)):
        return
    ExportAttemptEvent.objects.append_evidence(
        job_id=job.id,
        attempt_id=job.get_attempt_id(),
        observed_by=attempt.worker_id,
        detail=encode(Fenced(by_job_id=attempt.job.id)),
    )


def _load_attempt(attempt: AttemptContext, job: ExportJob, *, must_wait: bool) -> EarlierAttempt:
    """Load the attempt of the earlier export `job`. With `must_wait`, it may publish until its delivery deadline."""
    contract = load_contract(job) or attempt.contract
    harmless_at = time.monotonic()
    if must_wait and job.delivery_authorized_at:
        deadline = job.delivery_authorized_at + timedelta(seconds=contract.connection.deadline_seconds) + MAX_CLOCK_SKEW
        harmless_at += (deadline - datetime.now(UTC)).total_seconds()
    return EarlierAttempt(job, contract, load_evidence(job), harmless_at)
