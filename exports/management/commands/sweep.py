"""Wake queued exports whose last wake-up is old."""

from __future__ import annotations

from typing import Any

from exports.conf import get_settings
from exports.periodic import PeriodicCommand
from exports.queue import sweeper


class Command(PeriodicCommand):
    """The sweeper by hand or without beat; a second one beside it is harmless."""

    help = __doc__ or ""

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Sweep once or until told to stop."""
        self.repeat(sweeper.run, get_settings().sweep_every_seconds, once=once)
