"""The `devstack` management command."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError

from config.dev.stack import Stack
from config.embedded.processes import DevstackError, ShutdownRequestedError, handle_stop_signals
from config.management.base import StandaloneCommand


class Command(StandaloneCommand):
    """Run embedded PostgreSQL, Redis and SFTP servers until SIGINT or SIGTERM, and write their settings to DIR/env."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("directory", type=Path, metavar="DIR", help="the data directory; created if missing")

    def handle(self, *_: Any, directory: Path, **__: Any) -> None:
        handle_stop_signals()
        try:
            with Stack(directory, report=self.report) as stack:
                stack.prepare()
                self.report("ready")
                stack.serve()
        except ShutdownRequestedError:
            return
        except (DevstackError, OSError) as error:
            raise CommandError(str(error)) from error
