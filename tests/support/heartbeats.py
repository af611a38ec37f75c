"""Rows of processes and queues, made older than they are."""

from datetime import timedelta

from exports.models import ProcessHeartbeat
from exports.models.base import ClockTimestamp

ALL_COMPONENTS = ("worker:host:1:aa", "dispatcher:host:2:bb", "beat", "exports", "maintenance", "bulk", "imports")


def seen(*names: str, seconds_ago: float = 0.0) -> None:
    """Let these have been seen so long ago, whoever they are."""
    rows = [
        ProcessHeartbeat(process_id=name, role="worker", seen_at=ClockTimestamp() - timedelta(seconds=seconds_ago))
        for name in names
    ]
    ProcessHeartbeat.objects.bulk_create(
        rows, update_conflicts=True, unique_fields=["process_id"], update_fields=["seen_at"]
    )
