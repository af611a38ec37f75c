"""Remove files whose attempt is no longer live: on the host this runs on, and at partners who agreed to it."""

from __future__ import annotations

from typing import Any

from django.core.management.base import CommandError

from exports.conf import get_settings
from exports.errors import ExportError
from exports.periodic import PeriodicCommand
from exports.worker import spool_clean_up


class Command(PeriodicCommand):
    """The clean-up by hand or without beat; a second one beside it is harmless."""

    help = __doc__ or ""

    def handle(self, *_: Any, once: bool, **__: Any) -> None:
        """Clean up once or until told to stop; a spool directory that cannot be used ends it."""
        try:
            self.repeat(spool_clean_up.run, get_settings().clean_up_every_seconds, once=once)
        except ExportError as error:
            raise CommandError(str(error)) from error
