"""Take over attempts whose lease has expired."""

from __future__ import annotations

from typing import Any

from exports.conf import get_settings
from exports.periodic import PeriodicCommand
from reconciliation import recovery


class Command(PeriodicCommand):
    """Recovery by hand or without beat; a second one beside it is harmless."""

    help = __doc__ or ""

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Recover once or until told to stop."""
        self.repeat(recovery.recover, get_settings().recover_every_seconds, once=once)
