"""Record one objection for each row of a file."""

from argparse import ArgumentParser, ArgumentTypeError
from typing import Any

from exports.actor_names import ActorKind
from exports.import_settings import ImportSettings
from exports.management.import_command import ImportCommand
from exports.models import ImportTarget, Tenant
from exports.purposes import PURPOSE_NAMES, parse_purposes


class Command(ImportCommand):
    """Records one objection for each row of a file. Exits with 1 on failure, and with 3 if confirmation is needed."""

    help = __doc__ or ""
    actor = ActorKind.COMMAND.add_prefix("import_objections")

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        self.add_identifier_arguments(parser)
        parser.add_argument(
            "--purposes",
            action="extend",
            default=[],
            type=_parse_purposes,
            metavar="NAME,...",
            help=f"what the objections cover unless their row says, of {', '.join(PURPOSE_NAMES)}; default: all",
        )

    def read_settings(self, settings: ImportSettings, options: dict[str, Any]) -> ImportSettings:
        return super().read_settings(settings, options).replace(purposes=options["purposes"])

    def get_target(self, _tenant: Tenant, _options: dict[str, Any]) -> dict[str, Any]:
        return {"target": ImportTarget.OBJECTIONS}


def _parse_purposes(text: str) -> list[str]:
    try:
        return parse_purposes(text)
    except ValueError as error:
        raise ArgumentTypeError(error) from None
