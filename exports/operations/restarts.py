"""Finds the processes that keep restarting.

Such a process records a heartbeat at every start, so its component looks healthy although it may do no work. Each run
has a heartbeat row of its own, which shows the restarts whether `serve`, gunicorn or a container engine makes them.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import timedelta
from operator import attrgetter
from typing import Final

from django.conf import settings

from exports.background.heartbeats import ProcessStatus

MIN_RESTARTS: Final = 5
"""How many restarts within `PERIOD_MINUTES` are reported. A deployment or a single crash causes fewer."""
PERIOD_MINUTES: Final = 10
STABLE_AFTER: Final = timedelta(minutes=1)
"""How long after the last start the report ends."""


def describe_restarts(processes: Iterable[ProcessStatus]) -> Iterator[str]:
    """Yield a sentence for each process that keeps restarting on its host."""
    runs_by_process = defaultdict(list)
    for run in processes:
        if run.age_seconds < PERIOD_MINUTES * 60:
            runs_by_process[run.host, run.name].append(run)

    for (host, name), runs in sorted(runs_by_process.items()):
        if name == "web" and settings.DEBUG:  # Django's development server restarts whenever a file is saved.
            continue
        is_stable = all(run.time_since_start > STABLE_AFTER for run in runs)
        count = _count_successive_ends(runs)
        if count >= MIN_RESTARTS and not is_stable:
            yield f"On {host}, the {name} process has ended at least {count} times in {PERIOD_MINUTES} minutes."


def _count_successive_ends(runs: Sequence[ProcessStatus]) -> int:
    """Count the ended runs that followed one another. Runs that overlap are parallel instances, and count once."""
    successive: list[ProcessStatus] = []
    for run in sorted(runs, key=attrgetter("seen_at")):
        if run.is_alive:
            continue
        if not successive or run.started_at > successive[-1].seen_at:
            successive.append(run)
    return len(successive)
