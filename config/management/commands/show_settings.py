"""The `show_settings` command, which prints the settings and secrets for one process.

Use the output to configure a machine that must not store the master secret.
"""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand

from config.local_installation import format_env_file
from config.processes import PROCESSES, resolve_variables, select_settings


class Command(BaseCommand):
    """Print the settings of one process as NAME=value lines, including its secrets."""

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("process", choices=PROCESSES)

    def handle(self, *_: Any, process: str, **__: Any) -> None:
        self.stdout.write(format_env_file(select_settings(process, resolve_variables())))
