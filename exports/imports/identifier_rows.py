"""Reads a file whose rows only identify people: the entries of a list, or objections."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from itertools import chain
from typing import IO, Final, NamedTuple

import phonenumbers

from exports.contacts.fields import ContactDataError, get_fields
from exports.contacts.matching.identifiers import find_emails
from exports.contacts.normalization import normalize_country
from exports.contacts.phones import find_phones
from exports.contacts.values import describe_unreadable, is_readable
from exports.imports.importer import Importer
from exports.imports.reading.aliases import ALIASES, KNOWN_HEADERS, count_known_headers, simplify
from exports.imports.reading.readers import ABSENT, SEPARATOR, Batch
from exports.imports.reading.tables import MIN_PHONE_DIGITS, Table, open_table
from exports.imports.report import Report, Risk
from exports.models import Contact, ContactImport, ImportStatus
from exports.states import FieldType

MAX_UNREADABLE_PERCENT: Final = 10
MIN_COUNTRY_SHARE: Final = 0.9
"""The share of contacts' phone numbers that one country must have to become the default for national numbers."""

_SAMPLED_CONTACTS: Final = 1_000
_CELL_SEPARATOR: Final = "; "


class Row(NamedTuple):
    """The text of one row, by what it means. Several email or phone columns are joined."""

    external_id: str = ""
    email: str = ""
    phone: str = ""
    name: str = ""
    given_name: str = ""
    family_name: str = ""
    street: str = ""
    postal_code: str = ""
    country: str = ""

    @property
    def full_name(self) -> str:
        """Beside only one of the two parts, `name` is the full name or else the other part, as in "Vorname, Name"."""
        given, family = self.given_name, self.family_name
        if given and family:
            return f"{given} {family}"
        if self.name.casefold().startswith(f"{given} ".casefold()) or (
            family and self.name.casefold().endswith(f" {family}".casefold())
        ):
            return self.name
        return " ".join(filter(None, (given, self.name, family)))

    @property
    def phones(self) -> list[str]:
        """The numbers in E.164. Each cell is read alone, so that its notation cannot spoil the others."""
        cells = self.phone.split(_CELL_SEPARATOR)
        return list(dict.fromkeys(number for cell in cells for number in find_phones(cell, self.country)))


_HEADERS: Final = {part: ALIASES.get(part, ["name", "fullname"]) for part in Row._fields}
IDENTIFYING_PARTS: Final = frozenset({"external_id", "email", "phone", "street"})
_REPEATABLE: Final = ("email", "phone")


class IdentifierImporter(Importer):
    """The base of the importers that read `Row` objects. Columns are found by their header, or else by their values."""

    rows_read = 0

    def open(self, file: IO[bytes] | None) -> AbstractContextManager[Table]:
        if file is None:
            raise ContactDataError("The uploaded file no longer exists.")
        return open_table(file, self.settings, has_only_identifiers=True)

    def map_columns(self, table: Table, parts: Collection[str]) -> Report:
        """Return an empty report, whose settings map the table's columns to those of `parts` that it has."""
        columns = dict(self.settings.columns)
        only_part = "" if "street" in parts else next(iter(parts))
        is_header_certain = columns.keys() & table.header or self.settings.header_line or self.settings.is_json_lines
        if not is_header_certain and _may_be_data(table.header, only_part):
            _read_header_as_data(table)
        _check_mapping(columns, table, parts)
        for part in [each for each in parts if each not in columns.values()]:
            columns |= dict.fromkeys(_find_named(table, part, columns), part)
        # A surplus entry on a list does little harm, but a guessed column of objections could name strangers.
        certain = {part for name, part in columns.items() if not self.is_doubtful_id(name)}
        if only_part or IDENTIFYING_PARTS.isdisjoint(certain):
            columns = _guess_columns(table, parts) | columns
        if len(table.header) == 1 and not columns and only_part:
            columns = {table.header[0]: only_part}
        settings = self.settings.replace(columns=columns)
        if "phone" in columns.values():
            country = settings.default_country or self._suggest_country()
            settings = settings.replace(default_country=country)
            if country:
                table.notes.append(f"Phone numbers without a country code were read as numbers of {country}.")
        return Report(settings)

    def is_doubtful_id(self, header: str) -> bool:
        """Return whether a column may merely number the rows."""
        return simplify(header) == "id" and header not in self.settings.columns

    def read_rows(self, table: Table, report: Report) -> Iterator[list[tuple[int, Row]]]:
        """Yield batches of (line, row). A row's `country` is an ISO alpha-2 code, or empty if it is unknown."""
        settings = report.settings
        mapped = [settings.columns.get(name) for name in table.header]
        indexes = [[index for index, each in enumerate(mapped) if each == part] for part in Row._fields]
        default_country = settings.default_country or ""
        for read in table.read(settings, report):
            table.note_null_marker(read.records)
            rows = read.list_rows()
            *columns, countries = (_join_cells(rows, each) for each in indexes)
            codes = {text: (normalize_country(text) or "") if text else default_country for text in set(countries)}
            batch = list(zip(read.lines, map(Row, *columns, map(codes.__getitem__, countries)), strict=True))
            if not is_readable("".join(chain(*columns))):
                batch = [(line, row) for line, row in batch if _accept_text(line, row, report)]
            yield batch
            self.rows_read += len(rows)
            self.checkpoint(self.rows_read, table.get_percent())

    def check_unreadable(self, table: Table, report: Report) -> None:
        """Ask for confirmation if many rows were left out, because those people would still be exported."""
        count = report.counts["unreadable"] + table.hidden_rows
        total = max(self.rows_read + table.hidden_rows, count)
        if 100 * count > MAX_UNREADABLE_PERCENT * total:
            cause = "are hidden or cannot be used" if table.hidden_rows else "cannot be used"
            report.risks.append(Risk(f"{count:,} of {total:,} rows {cause}.", "They would be left out."))

    def _suggest_country(self) -> str:
        """Return the country of the last import that had the same target, or else the one that contacts are in."""
        record = self.record
        earlier = ContactImport.objects.filter(
            tenant_id=record.tenant_id,
            target=record.target,
            target_list=record.target_list_id,
            status=ImportStatus.COMPLETED,
        )
        latest = earlier.order_by("-created_at").only("settings").first()
        if latest and (country := latest.settings.get("default_country")):
            return str(country)
        fields = [each for each in get_fields(record.tenant_id).values() if each.type == FieldType.PHONE]
        contacts = Contact.objects.filter(tenant_id=record.tenant_id).exclude(phone_hashes=[])[:_SAMPLED_CONTACTS]
        numbers = filter(None, (contact.get_normalized(field) for contact in contacts for field in fields))
        codes = Counter(phonenumbers.parse(number).country_code or 0 for number in numbers)
        for code, count in codes.most_common(1):
            if count >= MIN_COUNTRY_SHARE * codes.total():
                return phonenumbers.region_code_for_country_code(code)
        return ""


def describe_invalid_phone(row: Row) -> str:
    if row.country or row.phone.startswith("+"):
        return "the phone number is not valid"
    return "the phone number has no country code, and the import has no default country"


def _check_mapping(columns: Mapping[str, str], table: Table, parts: Collection[str]) -> None:
    for name, part in columns.items():
        if name not in table.header:
            raise ContactDataError(f"The mapped column “{name}” is missing.")
        if part and part not in parts:
            raise ContactDataError(f"Cannot map a column to “{part}”. Choose from: {', '.join(parts)}.")


def _find_named(table: Table, part: str, taken: Collection[str]) -> list[str]:
    named = [name for alias in _HEADERS[part] for name in table.header if simplify(name) == alias and name not in taken]
    return named if part in _REPEATABLE else named[:1]


def _guess_columns(table: Table, parts: Collection[str]) -> dict[str, str]:
    """Map the columns without a known header that hold email addresses or phone numbers."""
    return {
        name: part
        for part in _REPEATABLE
        for index, name in enumerate(table.header)
        if part in parts and simplify(name) not in KNOWN_HEADERS and _holds(part, [row[index] for row in table.sample])
    }


def _holds(part: str, cells: Sequence[str]) -> bool:
    values = list(filter(None, cells))
    return 2 * sum(bool(find_emails(text)) if part == "email" else _is_phone(text) for text in values) > len(values)


def _is_phone(text: str) -> bool:
    digits = sum(map(str.isdigit, text))
    is_date = len(text) == len("2027-01-31") and digits == len("20270131") and " " not in text
    return digits >= MIN_PHONE_DIGITS and not is_date and not any(map(str.isalpha, text))


def _may_be_data(header: Sequence[str], only_part: str) -> bool:
    """Return whether the row that was taken for the header could identify someone, and so must not be lost."""
    if count_known_headers(header):
        return any(find_emails(name) or _is_phone(name) for name in header)
    if only_part == "external_id" and len(header) == 1:
        return header != ["Column 1"]  # an ID can look like anything, and a surplus entry does no harm
    return any(find_emails(name) or sum(map(str.isdigit, name)) >= MIN_PHONE_DIGITS for name in header)


def _read_header_as_data(table: Table) -> None:
    table.notes.append("The file has no known header, so its first line was read as data.")
    table.batches = chain([Batch([1], [SEPARATOR.join(table.header)])], table.batches)
    table.sample = [table.header, *table.sample]
    table.header = [f"Column {number}" for number in range(1, len(table.header) + 1)]


def _join_cells(rows: Sequence[list[str]], indexes: Sequence[int]) -> list[str]:
    if not indexes:
        return [""] * len(rows)
    columns = [[cells[index].replace(ABSENT, "").strip() for cells in rows] for index in indexes]
    if len(columns) == 1:
        return columns[0]
    return [_CELL_SEPARATOR.join(filter(None, each)) for each in zip(*columns, strict=True)]


def _accept_text(line: int, row: Row, report: Report) -> bool:
    if not (is_text := is_readable("".join(row))):
        report.reject(line, describe_unreadable(row))
    return is_text
