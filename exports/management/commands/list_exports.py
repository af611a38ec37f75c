"""The `list_exports` management command."""

from argparse import ArgumentParser, ArgumentTypeError
from typing import Any, Final

from exports.management.export_command import ExportCommand
from exports.management.tenant_command import parse_text
from exports.queries.exports import NEWEST_FIRST, find_by_name, visible_exports
from exports.queries.summaries import load_summaries
from exports.states import Status
from exports.support.printable import make_printable
lazy from exports.api.serializers import represent

MAX_LIMIT: Final = 10_000


class Command(ExportCommand):
    """List a tenant's exports, newest first. A line has the ID, time, status, partner and name, separated by tabs."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("--status", action="append", choices=list(map(str, Status)), help="delivered is Completed")
        parser.add_argument("--partner", type=parse_text, metavar="NAME")
        parser.add_argument("--name", type=parse_text, help="part of the export's name, in any case")
        parser.add_argument("--limit", type=_parse_limit, default=100, metavar="NUMBER", help="default: 100")
        parser.add_argument("--json", action="store_true", help="print a list of what the API returns")

    def run(self, options: dict[str, Any]) -> None:
        rows = visible_exports(self.scope).order_by(*NEWEST_FIRST.ordering())
        if options["status"]:
            rows = rows.filter(status__in=options["status"])
        if options["partner"] is not None:
            rows = rows.filter(destination=self.find_partner(options["partner"]))
        if options["name"] is not None:
            rows = rows.filter(id__in=find_by_name(options["name"], self.scope))

        limit = options["limit"]
        found = list(rows[: limit + 1])
        if options["json"]:
            self.print_json(represent(found[:limit]))
        else:
            for summary in load_summaries(found[:limit]):
                job = summary.job
                cells = (job.id, f"{job.created_at:%Y-%m-%dT%H:%M:%SZ}", job.status, job.destination, summary.name)
                self.stdout.write("\t".join(make_printable(str(cell)) for cell in cells))
        if len(found) > limit:
            self.say(f"More exports match than these {limit:,}. Raise --limit, or narrow the list.")


def _parse_limit(text: str) -> int:
    if not (text.isdecimal() and 1 <= int(text) <= MAX_LIMIT):
        raise ArgumentTypeError(f"expected a number from 1 to {MAX_LIMIT}")
    return int(text)
