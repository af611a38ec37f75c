"""Add the identifiers in a file to a list, or replace the list with them."""

from argparse import ArgumentParser
from typing import Any

from django.core.management.base import CommandError

from exports.actor_names import ActorKind
from exports.management.import_command import ImportCommand
from exports.models import IdentifierList, ImportMode, ImportTarget, Tenant


class Command(ImportCommand):
    """Fills a list from a file. Exits with 1 on failure, and with 3 if confirmation is needed."""

    help = __doc__ or ""
    actor = ActorKind.COMMAND.add_prefix("import_list")

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("--list", required=True, metavar="NAME")
        parser.add_argument("--replace", action="store_true", help="also remove the entries that the file lacks")
        self.add_identifier_arguments(parser)

    def get_target(self, tenant: Tenant, options: dict[str, Any]) -> dict[str, Any]:
        target = IdentifierList.objects.filter(tenant=tenant, name=options["list"]).first()
        if target is None:
            raise CommandError(f"There is no list {options['list']!r}. Create it in the console or with the API.")
        mode = ImportMode.FULL if options["replace"] else ImportMode.MERGE
        return {"target": ImportTarget.LIST, "target_list": target, "mode": mode}
