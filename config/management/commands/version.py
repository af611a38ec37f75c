"""The command that prints the application's version."""

from typing import Any

from django.core.management.base import BaseCommand

from exports import __version__


class Command(BaseCommand):
    """Print the installed version. This needs no settings and no database."""

    help = __doc__ or ""
    requires_system_checks = ()

    def handle(self, *_: Any, **__: Any) -> None:
        self.stdout.write(__version__)
