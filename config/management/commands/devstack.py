"""`manage.py devstack DIR`: the embedded servers in the foreground."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from config.dev.processes import DevstackError, ShutdownRequestedError, handle_stop_signals
from config.dev.stack import Stack


class Command(BaseCommand):
    """Starts PostgreSQL, a broker and a partner in DIR, migrates, writes DIR/env, prints `ready` and serves."""

    help = "Start the embedded servers in DIR; DIR/env holds what processes need. Ends on SIGINT or SIGTERM."
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Take the directory."""
        parser.add_argument("directory", type=Path, metavar="DIR", help="made if missing; a restart keeps its data")

    def handle(self, *_: Any, directory: Path, **__: Any) -> None:
        """Serve until a signal."""
        handle_stop_signals()
        try:
            with Stack(directory, report=self._report) as stack:
                stack.prepare()
                self._report("ready")
                stack.serve()
        except ShutdownRequestedError:
            return
        except (DevstackError, OSError) as error:
            raise CommandError(str(error)) from error

    def _report(self, line: str) -> None:
        self.stdout.write(line)
        self.stdout.flush()
