"""Import contacts from CSV, XLSX or JSON Lines. An import that fails or is interrupted changes nothing."""

from argparse import ArgumentParser, ArgumentTypeError
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from tqdm import tqdm

from exports.contacts.charsets import ENCODINGS, find_encoding
from exports.contacts.fields import EXTERNAL_ID, ContactDataError
from exports.contacts.import_settings import DELIMITERS, REMEMBERED_SETTINGS, ImportSettings, UnknownColumns
from exports.contacts.normalization import TAG_SEPARATORS, DateOrder, normalize_country
from exports.imports.report import COUNTS, EFFECTS, format_lines
from exports.imports.runner import check_file, import_file
from exports.models import ContactImport, ImportMode, ImportStatus, Tenant
from exports.states import FieldType

ACTOR = "command:import_contacts"
EXIT_WAITING = 3


class Command(BaseCommand):
    """Runs the import pipeline in the foreground. Exits with 1 on failure, and with 3 if confirmation is needed."""

    help = __doc__ or ""
    requires_system_checks: list[str] = []  # the checks would import the whole console

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Define the arguments."""
        parser.add_argument("file", type=Path)
        parser.add_argument("--tenant", required=True, metavar="SLUG")
        parser.add_argument("--full", action="store_true", help="also delete the contacts that the file lacks")
        parser.add_argument("--allow-deletions", action="store_true", help="confirm any number of deletions")
        parser.add_argument("--confirm", action="store_true", help="import the file whatever the checks find")
        parser.add_argument("--check", action="store_true", help="show the effect without changing anything")

        mapping = parser.add_argument_group("mapping and parsing (remembered from earlier imports)")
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
        mapping.add_argument("--default-country", type=_parse_country, help="for phone numbers without a country")
        mapping.add_argument("--decimal-separator", choices=[".", ","], metavar="CHARACTER")
        mapping.add_argument("--tag-separator", choices=TAG_SEPARATORS, metavar="CHARACTER", help="default: any of ,;|")
        mapping.add_argument("--null-marker", metavar="TEXT", help="the text of a cell that is empty, such as NULL")

        layout = parser.add_argument_group("file format (detected by default)")
        layout.add_argument("--sheet", metavar="NAME", help="default: the workbook's first visible sheet")
        layout.add_argument("--encoding", type=_parse_encoding, help="for example, windows-1250")
        layout.add_argument("--delimiter", choices=[each.replace("\t", "tab") for each in DELIMITERS])
        layout.add_argument("--header-line", type=int, metavar="NUMBER")

    def handle(self, *_: Any, file: Path, **options: Any) -> None:
        """Import the file and print the report."""
        tenant = Tenant.objects.filter(slug=options["tenant"]).first()
        if tenant is None:
            raise CommandError(f"There is no tenant {options['tenant']!r}.")
        if options["allow_deletions"] and not options["full"]:
            raise CommandError("--allow-deletions requires --full.")
        if not file.is_file():  # opening a pipe could block forever
            raise CommandError(f"{file} does not exist or is not a regular file.")
        try:
            record = self._import(tenant, file, options)
        except (ContactDataError, OSError) as error:
            raise CommandError(str(error)) from None
        if record.status in {ImportStatus.FAILED, ImportStatus.CANCELED}:
            raise CommandError(f"{record.detail} Nothing was changed.")
        self._print_report(
            record, "Preview" if options["check"] or record.status == ImportStatus.WAITING else "Imported"
        )
        if record.status == ImportStatus.WAITING:
            advice = "Nothing was changed. Confirm the import in the console, or repeat it with --confirm."
            if options["check"]:
                advice = "This import would wait for confirmation."
            raise CommandError(advice, returncode=EXIT_WAITING)

    def _import(self, tenant: Tenant, path: Path, options: dict[str, Any]) -> ContactImport:
        settings = _read_settings(path, options)
        mode = ImportMode.FULL if options["full"] else ImportMode.MERGE
        # disable=None shows the bar only on a terminal.
        bar = tqdm(total=100, disable=None, leave=False, bar_format="{l_bar}{bar}| {elapsed}<{remaining}")

        def show_progress(rows_read: int, percent: int) -> None:
            bar.set_description(f"{rows_read:,} rows", refresh=False)
            bar.update(percent - bar.n)

        with bar, path.open("rb") as file:
            if options["check"]:
                confirmed_by = ACTOR if options["confirm"] else ""
                record = ContactImport(tenant=tenant, mode=mode, settings=settings.as_json(), confirmed_by=confirmed_by)
                return check_file(record, file, show_progress)
            return import_file(
                tenant.id,
                file,
                created_by=ACTOR,
                mode=mode,
                name=path.name,
                settings=settings,
                is_confirmed=options["confirm"],
                on_progress=show_progress,
            )

    def _print_report(self, record: ContactImport, label: str) -> None:
        settings = ImportSettings.model_validate(record.settings)
        self.stdout.write(f"{settings.id_column} -> {EXTERNAL_ID}")
        for column in record.columns:
            line = f"{', '.join(column['headers'])} -> {column['field']}"
            if new_type := settings.field_types.get(column["field"]):
                line += f" ({new_type})"
            if effects := [f"{column[effect]:,} {effect}" for effect in EFFECTS if column[effect]]:
                line += f": {', '.join(effects)}"
            if column["invalid"]:
                line += f" ({format_lines(column['invalid_lines'])})"
            self.stdout.write(line)
        if record.ignored_columns:
            self.stdout.write(f"Ignored columns: {', '.join(record.ignored_columns)}. See --map and --add-fields.")
        for note in record.notes:
            self.stdout.write(note)
        for problem in record.problems:
            self.stdout.write(f"Line {problem['line']}: {problem['message']}")
        counts = ", ".join(f"{getattr(record, name):,} {name}" for name in COUNTS)
        self.stdout.write(f"{label}: {counts}. {record.detail}".strip())


def _read_settings(path: Path, options: dict[str, Any]) -> ImportSettings:
    mappings = options["map"]
    return ImportSettings(
        is_json_lines=path.name.lower().removesuffix(".gz").removesuffix(".zip").endswith((".jsonl", ".ndjson")),
        delimiter="\t" if options["delimiter"] == "tab" else options["delimiter"],
        id_column=next((name for name, key, _ in mappings if key == EXTERNAL_ID), options["id_column"]),
        columns={name: key for name, key, _ in mappings if key != EXTERNAL_ID},
        field_types={key: field_type for _, key, field_type in mappings if field_type},
        unknown_columns=UnknownColumns.ADD if options["add_fields"] else UnknownColumns.IGNORE,
        allows_deletions=options["allow_deletions"],
        **{name: options[name] for name in ("sheet", "encoding", "header_line", *REMEMBERED_SETTINGS)},
    )


def _parse_mapping(text: str) -> tuple[str, str, str]:
    name, _, target = text.rpartition("=")
    key, _, field_type = target.strip().partition(":")
    if not name or (field_type and (not key or field_type not in list(FieldType))):
        raise ArgumentTypeError(f"expected HEADER=FIELD or HEADER=FIELD:TYPE, with a type of {', '.join(FieldType)}")
    return name.strip(), key, field_type


def _parse_encoding(text: str) -> str:
    encoding = find_encoding(text)
    if encoding is None:
        raise ArgumentTypeError(f"expected one of {', '.join(ENCODINGS)}")
    return encoding


def _parse_country(text: str) -> str:
    code = normalize_country(text) if text else ""
    if code is None:
        raise ArgumentTypeError("expected a country name or code, such as DE")
    return code
