"""Runs an export attempt: prepares the file, delivers it, and records the outcome.

Once the delivery is authorized, a request to stop the export has no effect.

The attempt can still lose its lease. If the lease is lost before publishing begins, the delivery is
aborted. If it is lost later, the delivery continues.
"""

from contextlib import ExitStack

from exports import metrics
from exports.worker.attempt import Attempt
from exports.worker.preparing import prepare
from exports.worker.progress import Phase


def run_attempt(attempt: Attempt, claimed_at: float) -> None:
    """Build an export's file, authorize the delivery, and send the file to the partner.

    Nothing is sent if authorization is refused.

    Args:
        claimed_at: The value of `time.monotonic()` just before the worker sent the claim to the database.
    """
    with ExitStack() as cleanup:
        # The callbacks run in reverse order, so the next export is woken last.
        cleanup.callback(attempt.wake_next)
        cleanup.enter_context(attempt.watch(claimed_at))
        prepared = prepare(attempt)
        if prepared is None:
            return
        cleanup.callback(prepared.transfer.close)
        cleanup.callback(prepared.file.delete)
        cleanup.callback(attempt.lease.finish)
        unregister_drain = attempt.worker.drain.on_drain_timeout(prepared.transfer.request_shutdown)
        cleanup.callback(unregister_drain)
        cleanup.enter_context(metrics.phase_seconds.labels("deliver").time())
        attempt.progress_tracker.begin(Phase.UPLOADING, prepared.file.bytes)
        prepared.transfer.run()
