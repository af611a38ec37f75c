"""The `export_partner` management command."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import CommandError

from exports.actions.partner_files import export_partner
from exports.errors import ExportError
from exports.management.tenant_command import TenantCommand


class Command(TenantCommand):
    """Print a partner's contract and schedules as a file without secrets, for apply_partner."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("name")

    def run(self, options: dict[str, Any]) -> None:
        try:
            self.stdout.write(export_partner(self.find_partner(options["name"])))
        except ExportError as error:
            raise CommandError(str(error)) from error
