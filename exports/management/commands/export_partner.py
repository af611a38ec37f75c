"""The `export_partner` management command."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from exports.actions.partner_files import export_partner
from exports.errors import ExportError
from exports.models import Destination


class Command(BaseCommand):
    """Print a partner's contract and schedules as a file without secrets, for apply_partner."""

    help = __doc__ or ""
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("name")
        parser.add_argument("--tenant", required=True, metavar="SLUG")

    def handle(self, *_: Any, name: str, tenant: str, **__: Any) -> None:
        destination = Destination.objects.filter(tenant__slug=tenant, name=name).first()
        if destination is None:
            raise CommandError(f"No tenant with the slug {tenant} has a partner named {name}.")
        try:
            self.stdout.write(export_partner(destination))
        except ExportError as error:
            raise CommandError(str(error)) from error
