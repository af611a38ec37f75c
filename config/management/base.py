"""The base classes of the commands that do not load the application."""

import signal
from typing import Any

import psycopg
from django.core.management.base import BaseCommand, CommandError

from exports.errors import ExportError


class StandaloneCommand(BaseCommand):
    requires_system_checks = ()

    def report(self, line: str) -> None:
        self.stdout.write(line)
        self.stdout.flush()


class ArchiveCommand(StandaloneCommand):
    """A command that writes or reads a backup. It cleans up after a stop signal, and prints no tracebacks."""

    def execute(self, *args: Any, **options: Any) -> Any:
        for number in (signal.SIGTERM, signal.SIGHUP):
            if signal.getsignal(number) is not signal.SIG_IGN:  # as under nohup
                signal.signal(number, signal.default_int_handler)
        try:
            return super().execute(*args, **options)
        except KeyboardInterrupt:
            raise CommandError("Interrupted. Run the command again.") from None
        except (ExportError, OSError, psycopg.Error) as error:
            raise CommandError(str(error)) from error
