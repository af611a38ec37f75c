"""Maps the columns of an imported file to contact fields.

The import's explicit settings are applied first, then the mapping of its feed.
Any remaining columns are matched to fields by their header names.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple
from uuid import UUID

from exports.choices import FieldType
from exports.contacts.fields import EXTERNAL_ID, MAX_FIELDS, ContactDataError, get_fields, get_roles
from exports.contacts.normalization import (
    ParseOptions,
    is_ambiguous_number,
    normalize_email,
)
from exports.import_settings import (
    NULL_MARKERS,
    PARSE_SETTINGS,
    REMEMBERED_SETTINGS,
    ImportSettings,
    UnknownColumns,
)
from exports.imports.mapping.headers import find_id_column, match_headers
from exports.imports.mapping.new_fields import (
    describe_surplus,
    find_surplus_columns,
    with_new_fields,
)
from exports.imports.mapping.refusals import settle_refusals
from exports.imports.mapping.samples import (
    CALLING_CODE,
    list_numbers,
    suggest_decimal_separator,
    suggest_types,
)
from exports.imports.reading.aliases import simplify
from exports.imports.reading.headers import recognize_headers
from exports.imports.reading.tables import Table
from exports.models import ContactField
from exports.models.import_fields import Risk

FALLBACK_TYPES: Final = (FieldType.EMAIL, FieldType.PHONE)
"""The types of contact field that can be imported from several columns. The first non-empty value is used."""


class MappingInput(NamedTuple):
    """A file's header and first rows, with the settings that its import was given and those that it inherits."""

    tenant_id: UUID
    header: Sequence[str]
    sample: Sequence[Sequence[str]]
    given: ImportSettings
    inherited: ImportSettings


class Resolved(NamedTuple):
    """An import's complete settings, which hold only once `questions` have been answered."""

    settings: ImportSettings
    questions: list[Risk]


def suggest_settings(source: MappingInput) -> ImportSettings:
    """Return the import's settings, with suggested values for any that are missing.

    If a column matches no contact field, it is left out of the `columns` setting.

    Raises:
        ContactDataError: The import's settings refer to a column that is not in its header.
    """
    tenant_id, header, sample, given, remembered = source
    fields = get_fields(tenant_id)
    no_countries = dict.fromkeys(_find_calling_codes(header, sample), "")
    columns = _suggest_columns(header, fields, given, no_countries | remembered.columns)
    if given.id_column:
        id_column: str | None = _find_column(given.id_column, header, columns)
    elif remembered.id_column in header:
        id_column = remembered.id_column
    else:
        id_column = find_id_column(header)

    inherited = {}
    for name in REMEMBERED_SETTINGS:
        if getattr(given, name) is None:
            inherited[name] = getattr(remembered, name)
    if not given.column_order:
        inherited["column_order"] = remembered.column_order
    if given.is_json_lines:
        inherited.pop("decimal_separator", None)  # Numbers in JSON have no locale.
    return given.replace(id_column=id_column, columns=columns, **inherited)


def _find_calling_codes(header: Sequence[str], sample: Sequence[Sequence[str]]) -> list[str]:
    """Return the columns that are named like a country, such as "Country Code", but hold codes such as +44."""
    found = []
    for name in recognize_headers(header)["country"]:
        values = {row[header.index(name)] for row in sample} - {"", *NULL_MARKERS}
        if values and all(map(CALLING_CODE.fullmatch, values)):
            found.append(name)
    return found


def follow_roles(
    header: Sequence[str], fields: Mapping[str, ContactField], columns: Mapping[str, str]
) -> dict[str, str]:
    """Return an earlier mapping without the columns whose role has since moved to a field that would get no column."""
    filled = {key for name, key in columns.items() if name in header}
    unfilled_roles = {role for role, field in get_roles(fields).items() if field.key not in filled}
    return {name: key for name, key in columns.items() if key not in unfilled_roles}


def _suggest_columns(
    header: Sequence[str], fields: Mapping[str, ContactField], given: ImportSettings, remembered: Mapping[str, str]
) -> dict[str, str]:
    """Return the field key of each column. An empty key means that the column is ignored."""
    present = set(map(simplify, header))
    chosen = {}
    for name, key in given.columns.items():
        if key or simplify(name) in present:  # A column that is to be ignored may be absent.
            chosen[_find_column(name, header)] = key

    free_keys = fields.keys() - chosen.values()
    inherited = {}
    for name, key in remembered.items():
        is_available = not key or key in free_keys
        if name in header and is_available:
            inherited[name] = key
    return match_headers(header, fields, inherited | chosen)


def resolve_settings(source: MappingInput, table: Table, *, is_reviewed: bool) -> Resolved:
    """Complete and validate the mapping of the columns of `table` to contact fields.

    Raises:
        ContactDataError: The column mapping is incomplete or inconsistent.
    """
    settings = suggest_settings(source)
    if settings.id_column is None:
        # Do not quote the header row: if the file has none, that row contains a contact's values.
        cause = "The file has one column. " if len(table.header) == 1 else ""
        raise ContactDataError(
            f"{cause}No ID column was found. Name a column external_id, specify the ID column, or name the feed. "
            "A list without IDs can use its email column."
        )

    fields = get_fields(source.tenant_id)
    second_emails = find_second_emails(source, settings)
    if len({*fields, *settings.field_types}) + len(second_emails) <= MAX_FIELDS:
        settings = with_new_fields(settings, dict.fromkeys(second_emails, FieldType.EMAIL), fields)
    if settings.unknown_columns is UnknownColumns.REJECT:
        _reject_unknown_columns(table, settings)
    settings, questions = settle_refusals(table.header, table.sample, settings, fields, is_reviewed=is_reviewed)
    if settings.unknown_columns is UnknownColumns.ADD:
        settings = _add_unknown_columns(table, settings, fields)
    validate_columns(settings, fields)
    if not source.given.decimal_separator:
        settings = settings.replace(decimal_separator=_detect_decimal_separator(table, settings, fields))

    # Save which of several columns for one field is preferred, in case a later file reorders them.
    uses = Counter(filter(None, settings.columns.values()))
    shared = [name for name in table.header if uses[settings.columns.get(name, "")] > 1]
    return Resolved(settings.replace(column_order=settings.sort_columns(shared)), questions)


def _reject_unknown_columns(table: Table, settings: ImportSettings) -> None:
    known = settings.known_columns.union(settings.opt_out_answers)
    if unknown := [name for name in table.header if name not in known]:
        advice = "Add them as fields, map them, ignore them, or name a feed that knows them."
        raise ContactDataError(f"Unknown columns: {', '.join(unknown)}. {advice}")


def find_second_emails(source: MappingInput, settings: ImportSettings) -> list[str]:
    """Return the email columns that need a field of their own, because a field stores one address for each contact.

    They are suggested for the same field as an earlier column, and a row has different addresses in the two.
    """
    header, sample = source.header, source.sample
    chosen = set(map(simplify, {*source.given.columns, *source.inherited.columns}))
    names = sorted(
        (name for name in header if settings.columns.get(name)), key=lambda name: simplify(name) not in chosen
    )

    first_addresses: dict[tuple[str, int], str] = {}
    found = []
    for name in names:
        key = settings.columns[name]
        cells = enumerate(row[header.index(name)] for row in sample)
        addresses = {(key, row): email for row, cell in cells if "@" in cell and (email := normalize_email(cell))}
        is_second = any(first_addresses.get(place, email) != email for place, email in addresses.items())
        if is_second and simplify(name) not in chosen:
            found.append(name)
        else:
            first_addresses = addresses | first_addresses
    return found


def get_parse_options(settings: ImportSettings) -> ParseOptions:
    return ParseOptions(**settings.model_dump(include=set(PARSE_SETTINGS), exclude_none=True))


def _add_unknown_columns(table: Table, settings: ImportSettings, fields: Mapping[str, ContactField]) -> ImportSettings:
    known = settings.known_columns
    unknown = [name for name in table.header if name not in known]
    types = suggest_types(table.header, table.sample)
    new_types = {name: types[name] for name in unknown}
    if surplus := find_surplus_columns(table.header, table.sample, new_types, [*fields, *settings.field_types]):
        table.notes.append(describe_surplus(surplus))
    return with_new_fields(settings, {name: types[name] for name in unknown if name not in surplus}, fields)


def _detect_decimal_separator(table: Table, settings: ImportSettings, fields: Mapping[str, ContactField]) -> str:
    numbers = list_numbers(table.header, table.sample, settings, fields)
    usual = settings.decimal_separator or ""
    if not usual and table.has_typed_numbers:
        usual = "."

    separator = suggest_decimal_separator(numbers, usual)
    if table.has_typed_numbers and separator == "," and usual != ",":
        separator = ""  # a comma would misread the numbers that are not text
    if not separator and any(map(is_ambiguous_number, numbers)):
        table.notes.append("Numbers such as 1.000 or 1,000 are invalid until you choose the decimal separator.")
    return separator


def validate_columns(settings: ImportSettings, fields: Mapping[str, ContactField]) -> None:
    """Validate the mapping of columns to contact fields.

    Raise ContactDataError if a column is mapped to an unknown field, or if several columns are mapped to
    the same field. However, email and phone fields may each have several columns.
    """
    types = {key: field.type for key, field in fields.items() if key != EXTERNAL_ID} | settings.field_types
    if len(types) > MAX_FIELDS:
        raise ContactDataError(f"Contacts can have at most {MAX_FIELDS} fields, and this mapping needs {len(types)}.")
    for key, count in Counter(filter(None, settings.columns.values())).items():
        if key not in types:
            raise ContactDataError(f"Cannot map a column to “{key}”. The fields are: {', '.join(types)}.")
        if count > 1 and types[key] not in FALLBACK_TYPES:
            raise ContactDataError(f"Several columns are mapped to the field “{key}”. Choose one.")


def _find_column(name: str, header: Sequence[str], columns: Mapping[str, str] | None = None) -> str:
    """Return the column name in `header` that matches the user-entered `name`.

    The optional `columns` argument maps column names to contact field keys. If it is given, `name` can also
    be one of those keys.
    """
    if name in header:
        return name
    for column in header:
        if simplify(column) == simplify(name):
            return column
    for column in header:
        if columns and columns.get(column) == name:
            return column
    raise ContactDataError(f"The mapped column “{name}” is missing.")
