"""The command behind `make run`."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from config.dev.installation import run_installation
from config.dev.processes import DevstackError, ShutdownRequestedError, handle_stop_signals


class Command(BaseCommand):
    """Run a persistent installation on the embedded PostgreSQL and Redis servers, until SIGINT or SIGTERM."""

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Define the command-line arguments: the data directory."""
        parser.add_argument("directory", type=Path, metavar="DIR", help="the data directory; created if missing")

    def handle(self, *_: Any, directory: Path, **__: Any) -> None:
        """Run the installation until the process receives a stop signal."""
        handle_stop_signals()
        try:
            run_installation(directory, self._report)
        except ShutdownRequestedError:
            return
        except (DevstackError, OSError) as error:
            raise CommandError(str(error)) from error

    def _report(self, line: str) -> None:
        self.stdout.write(line)
        self.stdout.flush()
