"""The base of the commands that act on one tenant."""

from argparse import ArgumentParser, ArgumentTypeError
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from exports.models import Destination, Tenant


class TenantCommand(BaseCommand):
    requires_system_checks = ()  # They would import the whole console.
    tenant: Tenant

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--tenant", required=True, type=parse_text, metavar="SLUG")

    def handle(self, *_: Any, **options: Any) -> None:
        tenant = Tenant.objects.filter(slug=options["tenant"]).first()
        if tenant is None:
            raise CommandError(f"There is no tenant {options['tenant']!r}.")
        self.tenant = tenant
        self.run(options)

    def run(self, options: dict[str, Any]) -> None:
        raise NotImplementedError

    def find_partner(self, name: str) -> Destination:
        partner = self.tenant.destinations.filter(name=name).first()
        if partner is None:
            raise CommandError(f"{self.tenant} has no partner named {name!r}.")
        return partner


def parse_text(text: str) -> str:
    try:
        text.encode()
    except UnicodeEncodeError:
        raise ArgumentTypeError("expected text in UTF-8") from None
    return text
