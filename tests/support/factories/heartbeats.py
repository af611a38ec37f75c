"""The factories for process heartbeats and background jobs."""

from datetime import timedelta
from typing import Any

import factory
from factory.django import DjangoModelFactory

from exports.models import BackgroundJob, ProcessHeartbeat
from exports.models.base import ClockTimestamp
from tests.support.factories.accounts import unique_name


class BackgroundJobFactory(DjangoModelFactory[BackgroundJob]):
    """Records that the job called `name` succeeded `seconds_ago`."""

    class Meta:
        model = BackgroundJob

    class Params:
        seconds_ago = 0.0

    succeeded_at = factory.LazyAttribute(lambda row: ClockTimestamp() - timedelta(seconds=row.seconds_ago))


class HeartbeatFactory(DjangoModelFactory[ProcessHeartbeat]):
    """Records a heartbeat that is `seconds_ago` seconds old.

    It replaces any earlier heartbeat with the same `process_id`.
    """

    class Meta:
        model = ProcessHeartbeat

    class Params:
        seconds_ago = 0.0

    process_id = unique_name("worker:host")
    role = "exports_worker"
    started_at = ClockTimestamp() - timedelta(days=1)
    seen_at = factory.LazyAttribute(lambda row: ClockTimestamp() - timedelta(seconds=row.seconds_ago))

    @classmethod
    def _create(cls, *_: Any, **values: Any) -> ProcessHeartbeat:
        (heartbeat,) = ProcessHeartbeat.objects.bulk_create(
            [ProcessHeartbeat(**values)], update_conflicts=True, unique_fields=["process_id"], update_fields=["seen_at"]
        )
        return heartbeat
