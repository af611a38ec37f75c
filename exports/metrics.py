"""Per-process Prometheus metrics.

Label values come from fixed sets, never from tenants, partners or user input. This bounds their cardinality and keeps
personal data out of monitoring. The module imports no project code, so that every layer can use it.
"""

from typing import Final

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram, ProcessCollector

REGISTRY: Final = CollectorRegistry()
ProcessCollector(registry=REGISTRY)

DURATION_BUCKETS: Final = (0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600, 14_400)
"""The histogram buckets for durations, in seconds.

The smallest bucket is sized for a single query, and the largest for the longest permitted file build.
"""


def _counter(name: str, description: str, *labels: str) -> Counter:
    return Counter(f"exports_{name}", description, labels, registry=REGISTRY)


policy_decisions = _counter("policy_decisions", "Policy evaluations, by decision.", "decision")
rejections = _counter("rejections", "Exports rejected by policy, by reason.", "reason")
claims = _counter("claims", "Attempts to claim an export, by result.", "result")
authorizations = _counter("authorizations", "Requests for delivery authorization, by result.", "result")
terminal_writes = _counter(
    "terminal_writes", "Writes that end an attempt, by new status, reason and result.", "status", "reason", "result"
)
verdicts = _counter("verdicts", "Deliveries, by conclusion and proof.", "conclusion", "proof")
renewals_failed = _counter("renewals_failed", "Failed lease renewals, by reason.", "reason")
takeovers = _counter("takeovers", "Expired attempts processed by recovery, by result.", "result")
recovery_unfinished = _counter("recovery_unfinished", "Recovery runs that left expired attempts unprocessed.")
dispatched = _counter("dispatched", "Wake-ups published from the outbox.")
swept = _counter("swept", "Queued exports woken by the sweeper.")
swept_repeatedly = _counter("swept_repeatedly", "Exports woken in three sweep intervals without a hold or backlog.")
woken = _counter("woken_after_hold", "Queued exports woken because a hold ended or a slot was freed.")
removed_files = _counter("removed_files", "Abandoned files deleted from the spool.")
removed_partner_files = _counter("removed_partner_files", "Abandoned temporary files deleted from partners' servers.")
sftp_errors = _counter("sftp_errors", "SFTP errors, by step and kind.", "step", "kind")
redelivered = _counter("redelivered", "Wake-ups requeued at the broker.")
spool_unavailable = _counter("spool_unavailable", "Wake-ups requeued because the spool was full or unusable.")
built_rows = _counter("built_rows", "Contacts written to completed files.")
built_bytes = _counter("built_bytes", "Bytes written to completed files.")
delivered_bytes = _counter("delivered_bytes", "Bytes delivered, excluding deliveries that were confirmed later.")
sweeps_per_job = Histogram(
    "exports_sweeps_per_job",
    "An export's total number of sweeps, observed at each sweep.",
    buckets=(1, 2, 3, 5, 10, 20),
    registry=REGISTRY,
)
phase_seconds = Histogram(
    "exports_phase_seconds",
    "Duration of each phase of an attempt, including failed phases.",
    ["phase"],
    buckets=DURATION_BUCKETS,
    registry=REGISTRY,
)
import_wait_seconds = Histogram(
    "exports_import_wait_seconds",
    "Time from queueing an import to starting it.",
    buckets=DURATION_BUCKETS,
    registry=REGISTRY,
)
last_task = Gauge(
    "exports_last_task_timestamp_seconds",
    "When this worker last received a task from a queue, or was fully busy with its tasks.",
    ["queue"],
    registry=REGISTRY,
)
