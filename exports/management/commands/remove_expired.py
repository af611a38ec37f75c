"""Delete who was in a file, and what was observed of its delivery, once the contract's period is over: every day."""

from __future__ import annotations

import logging
from typing import Any, Final

from exports.operations.pruning import prune
from exports.periodic import PeriodicCommand
from exports.sql import execute

logger = logging.getLogger(__name__)

EVERY_SECONDS: Final = 86_400.0


class Command(PeriodicCommand):
    """A process with a login that may do only this; the database itself says what has expired."""

    help = __doc__ or ""

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Delete once, or every day until told to stop; print how many lists and records there were."""
        self.repeat(lambda: remove_expired() | prune(), EVERY_SECONDS, once=once)


def remove_expired() -> dict[str, int]:
    """Delete what has expired; return how many lists of contacts and records of evidence that was."""
    ((lists, evidence),) = execute("SELECT * FROM exports_remove_expired()", {}, prepare=False)
    removed = {"lists": lists, "evidence": evidence}
    logger.info("expired_removed", extra=removed)
    return removed
