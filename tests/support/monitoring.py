"""Test helpers for recording heartbeats and measuring changes in Prometheus counters."""

from exports.metrics import REGISTRY
from exports.models import BackgroundJob
from tests.support.factories import BackgroundJobFactory, HeartbeatFactory

ALL_COMPONENTS = (
    "worker:host:1:aa",
    "dispatcher:host:2:bb",
    "beat",
    "exports",
    "maintenance",
    "acknowledgments",
    "bulk",
    "imports",
    "retention",
)
_TOMORROW = -24 * 3600


def set_heartbeats(*names: str, seconds_ago: float = _TOMORROW) -> None:
    """Record a heartbeat for each named process or queue, or a run of retention, dated `seconds_ago`.

    Nothing renews these heartbeats. By default they are dated ahead, so that they do not expire during a slow test.
    Their age is then negative, and passes any upper bound. So a test of an age or a threshold must give `seconds_ago`.
    """
    for name in names:
        if name == "retention":
            BackgroundJob.objects.filter(name=name).delete()
            BackgroundJobFactory.create(name=name, role="exports_retention", seconds_ago=seconds_ago)
        else:
            HeartbeatFactory.create(process_id=name, seconds_ago=seconds_ago)


class CounterSnapshot:
    """The values of all Prometheus counters at the time of instantiation."""

    def __init__(self) -> None:
        self._before = _read_counters()

    def increase(self, name: str, **labels: str) -> float:
        """Return how much a Prometheus counter has increased since this snapshot was taken.

        `name` is the counter's name without its `exports_` prefix.
        """
        key = (f"exports_{name}", tuple(sorted(labels.items())))
        return _read_counters().get(key, 0.0) - self._before.get(key, 0.0)


def _read_counters() -> dict[tuple[str, tuple[tuple[str, str], ...]], float]:
    return {
        (sample.name, tuple(sorted(sample.labels.items()))): sample.value
        for family in REGISTRY.collect()
        for sample in family.samples
    }
