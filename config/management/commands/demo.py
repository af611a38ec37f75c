"""`manage.py demo [DIR] [--once]`: everything on this machine, with exports that show what happens."""

import sys
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from config.dev.demo.run import run_demo
from config.dev.processes import DevstackError, ShutdownRequestedError, handle_stop_signals


class Command(BaseCommand):
    """Starts the servers and every process, seeds two tenants, runs sample exports and serves until Ctrl-C."""

    help = "Show everything at work in DIR. Ends on SIGINT or SIGTERM, or after the table with --once."
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Take the directory and whether to end after the table."""
        parser.add_argument("directory", type=Path, metavar="DIR", nargs="?", default=Path("demo-data"))
        parser.add_argument(
            "--once", action="store_true", help="end after the table; 0 if all exports ended as intended"
        )

    def handle(self, *_: Any, directory: Path, once: bool, **__: Any) -> None:
        """Run the demo; exit with 1 if it cannot run or an export did not end as intended."""
        handle_stop_signals()
        try:
            is_as_intended = run_demo(directory, self._report, once=once)
        except ShutdownRequestedError:
            sys.exit(130)  # as a shell reports a program that Ctrl-C ended
        except (DevstackError, OSError) as error:
            raise CommandError(str(error)) from error
        if not is_as_intended:
            raise CommandError("Not every sample export ended as intended.")

    def _report(self, line: str) -> None:
        self.stdout.write(line)
        self.stdout.flush()
