"""The base class of the commands that run embedded servers."""

from django.core.management.base import BaseCommand


class DevCommand(BaseCommand):
    """A long-running command that reports its progress line by line."""

    requires_system_checks = ()

    def report(self, line: str) -> None:
        """Write a line of output immediately, even to a pipe."""
        self.stdout.write(line)
        self.stdout.flush()
