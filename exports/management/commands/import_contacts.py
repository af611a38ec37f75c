"""Import contacts from CSV, XLSX or JSON Lines. An import that fails or is interrupted changes nothing."""

from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Iterator
from typing import Any, NamedTuple

from django.core.management.base import CommandError

from exports.actor_names import ActorKind
from exports.choices import DateOrder, FieldType
from exports.contacts.fields import EXTERNAL_ID
from exports.contacts.tags import TAG_SEPARATORS
from exports.import_settings import REMEMBERED_SETTINGS, ImportSettings, UnknownColumns
from exports.imports.reporting.report import format_lines
from exports.management.import_command import MAX_PRINTED_RUNS, ImportCommand
from exports.models import ContactImport, ImportMode, Tenant


class ColumnMapping(NamedTuple):
    """One --map option. An empty `key` ignores the column, and a `field_type` adds a new field."""

    header: str
    key: str
    field_type: str


class Command(ImportCommand):
    """Runs the import pipeline in the foreground. Exits with 1 on failure, and with 3 if confirmation is needed."""

    help = __doc__ or ""
    actor = ActorKind.COMMAND.add_prefix("import_contacts")

    def add_arguments(self, parser: ArgumentParser) -> None:
        super().add_arguments(parser)
        parser.add_argument("--full", action="store_true", help="also delete the contacts that the file lacks")
        parser.add_argument("--allow-deletions", action="store_true", help="confirm any number of deletions")

        mapping = parser.add_argument_group("mapping and parsing (remembered by the feed)")
        mapping.add_argument(
            "--map",
            action="append",
            default=[],
            type=_parse_mapping,
            metavar="HEADER=FIELD[:TYPE]",
            help="map a column; with TYPE, add the field; without FIELD, ignore the column",
        )
        mapping.add_argument("--add-fields", action="store_true", help="add a field for every unknown column")
        mapping.add_argument("--id-column", metavar="HEADER", help="the column that identifies a contact")
        mapping.add_argument("--date-order", choices=[order.value for order in DateOrder])
        mapping.add_argument("--decimal-separator", choices=[".", ","], metavar="CHARACTER")
        mapping.add_argument("--tag-separator", choices=TAG_SEPARATORS, metavar="CHARACTER", help="default: any of ,;|")
        mapping.add_argument("--null-marker", metavar="TEXT", help="the text of a cell that is empty, such as NULL")

    def get_target(self, _tenant: Tenant, options: dict[str, Any]) -> dict[str, Any]:
        return {"mode": ImportMode.FULL if options["full"] else ImportMode.MERGE}

    def read_settings(self, settings: ImportSettings, options: dict[str, Any]) -> ImportSettings:
        if options["allow_deletions"] and not options["full"]:
            raise CommandError("--allow-deletions requires --full.")

        id_column = options["id_column"]
        id_headers = []
        columns = {}
        field_types = {}
        for mapping in options["map"]:
            if mapping.key == EXTERNAL_ID:
                id_headers.append(mapping.header)
            else:
                columns[mapping.header] = mapping.key
            if mapping.field_type:
                field_types[mapping.key] = mapping.field_type
        if id_headers:
            id_column = id_headers[0]

        return settings.replace(
            id_column=id_column,
            columns=columns,
            field_types=field_types,
            unknown_columns=UnknownColumns.ADD if options["add_fields"] else UnknownColumns.IGNORE,
            allows_deletions=options["allow_deletions"],
            **{name: options[name] for name in REMEMBERED_SETTINGS},
        )

    def describe_columns(self, record: ContactImport) -> Iterator[str]:
        settings = record.settings
        yield f"{settings.id_column} -> {EXTERNAL_ID}"
        for column in record.columns:
            line = f"{', '.join(column.headers)} -> {column.field}"
            if new_type := settings.field_types.get(column.field):
                line += f" ({new_type})"
            if effects := [f"{count:,} {effect}" for effect, count in column.counts.items() if count]:
                line += f": {', '.join(effects)}"
            if column.invalid:
                line += f" ({format_lines(column.invalid_lines, MAX_PRINTED_RUNS)})"
            yield line
        if record.ignored_columns:
            yield f"Ignored columns: {', '.join(record.ignored_columns)}. See --map and --add-fields."


def _parse_mapping(text: str) -> ColumnMapping:
    header, _, target = text.rpartition("=")
    key, _, field_type = target.strip().partition(":")
    is_valid_new_field = bool(key) and field_type in list(FieldType)
    if not header or (field_type and not is_valid_new_field):
        raise ArgumentTypeError(f"expected HEADER=FIELD or HEADER=FIELD:TYPE, with a type of {', '.join(FieldType)}")
    return ColumnMapping(header.strip(), key, field_type)
