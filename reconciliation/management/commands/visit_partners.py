"""Visit partners where something is to be done."""

from typing import Any

from exports.periodic import PeriodicCommand
from reconciliation import polling


class Command(PeriodicCommand):
    """The visits by hand or without a worker; a second one beside it is harmless."""

    help = __doc__ or ""

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Visit once or until told to stop."""
        self.repeat(polling.visit_due_destinations, polling.LOOKED_FOR_EVERY_SECONDS, once=once)
