"""Previews the first lines of an export file, using the same SQL as a real export."""

from dataclasses import dataclass, field, replace
from datetime import date, datetime
from typing import Final
from zoneinfo import ZoneInfo

from django.db import connection
from psycopg import sql

from exports.choices import FieldRole, FieldType
from exports.contacts.field_types import TYPES, normalize
from exports.contracts.file_format import Encoding
from exports.files.conditions import Fields
from exports.files.counts import BuildCounts
from exports.files.exclusions import describe_idle_exclusions
from exports.files.layout import begin_file, compose_copy, end_file
from exports.files.names import EXAMPLE_EXPORT_NAME, EXAMPLE_KEY
from exports.files.source import ContactQuery, ContactReference, read_statistics

MAX_ROWS: Final = 3
MAX_LISTED_CONTACTS: Final = 10

_SAMPLE_VALUES: Final[dict[str, str]] = {
    FieldType.EMAIL: "zoe@example.org",
    FieldRole.GIVEN_NAME: "Zoë",
    FieldRole.FAMILY_NAME: "Müller",
    FieldRole.FULL_NAME: "Zoë Müller",
    FieldRole.HOUSE_NUMBER: "4",
    FieldRole.COMPANY: "Weiß & Söhne",
    FieldRole.STREET: "Lindenweg 4",
    FieldRole.POSTAL_CODE: "01067",
    FieldRole.CITY: "Dresden",
    FieldType.DATE: "1984-02-29",
}


@dataclass(slots=True, kw_only=True)
class Preview:
    file_name: str
    text: str
    count: int | None = None
    is_sample: bool
    """Whether the preview shows a fictitious contact instead of real contacts."""
    unmatched_invalid: int | None = None
    """The number of contacts that the filter excludes solely because of an invalid value."""
    invalid_contacts: list[ContactReference] = field(default_factory=list)
    """Examples of contacts that are left out of the file because they have an invalid value.

    The list is empty if the user may not view contacts.
    """
    has_unencodable: bool
    """Whether the selected contacts contain characters that the contract's encoding does not support."""
    unencodable_contacts: list[ContactReference] = field(default_factory=list)
    """A sample of the contacts whose data cannot be encoded. Empty if the user may not view contacts."""
    empty_columns: str = ""
    """A warning about the columns that are mostly empty, if there are any and the user may view contacts."""
    empty_rows: int = 0
    """The number of rows without any contact data, or 0 if the user may not view contacts."""
    idle_exclusions: list[str] = field(default_factory=list)
    """Warnings about conditions that leave nobody out. Empty if the user may not view contacts."""


def preview_file(
    query: ContactQuery,
    *,
    show_contacts: bool,
    show_count: bool = True,
    file_name: str = "",
    counts: BuildCounts | None = None,
) -> Preview:
    """Return a preview of an export file, as it looks before compression and encryption.

    If the contract uses delta files, the preview shows the first file of the series, which contains all
    selected contacts.

    Args:
        show_contacts: Whether real contacts may be shown. If this is false or no contact matches, the
            preview shows one fictitious contact.
        show_count: If false, no contacts are read, and any row count in a header or trailer is zero.
        file_name: The name of the next file. The default is the name of a partner's first file.
        counts: The numbers of the next file, if the contract is approved.

    Raises:
        SelectionError: The selection is not valid for the tenant's contact fields.
    """
    if not show_contacts:  # The effect of "one row per" would reveal whether contacts share a value.
        query.validate()
        query = replace(query, contract=query.contract.model_copy(update={"one_row_per": None}))
    if counts is None:
        statistics = [query.statistics(count_selected=True)] if show_count else []
        counts = BuildCounts.model_validate(read_statistics(statistics))

    has_rows = counts.rows > 0
    is_sample = not (show_contacts and has_rows)
    now = datetime.now(ZoneInfo(query.contract.time_zone))
    name = file_name or query.contract.final_name(EXAMPLE_KEY, now, export_name=EXAMPLE_EXPORT_NAME)
    text = _render_text(query, name, now.date(), counts.rows, is_sample=is_sample)
    unencodable = query.find_unencodable(MAX_LISTED_CONTACTS) if has_rows else []
    preview = Preview(file_name=name, text=text, is_sample=is_sample, has_unencodable=bool(unencodable))

    # The rest is filled in only as far as the user may see it.
    if show_count:
        preview.count = counts.contract_size
        preview.unmatched_invalid = counts.unmatched_invalid
    if show_contacts:
        preview.unencodable_contacts = unencodable
        preview.idle_exclusions = list(describe_idle_exclusions(query.contract.filters, query.fields))
        if preview.unmatched_invalid:
            preview.invalid_contacts = query.find_unmatched_invalid(MAX_LISTED_CONTACTS)
        if has_rows:
            preview.empty_columns = query.describe_empty_columns()
            preview.empty_rows = query.count_empty_rows()
    return preview


def _render_text(query: ContactQuery, name: str, day: date, row_count: int, *, is_sample: bool) -> str:
    """Return the file's first rows, or one fictitious row, between its header and trailer lines."""
    if is_sample:
        select = sql.SQL("SELECT {} FROM ({}) contact").format(query.cells(), _compose_sample(query.fields))
    else:
        select = sql.SQL("{} LIMIT {}").format(query.select_ordered(query.cells()), MAX_ROWS)

    # The preview is displayed as text, so a character outside the contract's encoding must not break it.
    contract = query.contract.model_copy(update={"encoding": Encoding.UTF_8})
    with connection.cursor() as cursor, cursor.copy(compose_copy(select, contract)) as lines:
        rows = b"".join(lines)

    header = begin_file(contract, name, day, row_count)
    trailer = end_file(contract, name, day, row_count)
    return (header + rows + trailer).decode()


def _compose_sample(fields: Fields) -> sql.Composed:
    """Return a SELECT of one fictitious contact, with the columns that a file's cells read."""
    originals = {}
    normalized = {}
    for contact_field in fields.values():
        value = _SAMPLE_VALUES.get(contact_field.role or contact_field.type, TYPES[contact_field.type].example)
        originals[contact_field.position] = value
        normalized[contact_field.position] = normalize(FieldType(contact_field.type), value)
    positions = range(1, max(originals) + 1)
    columns = "'C-1001' AS external_id, {}::text[] AS originals, {}::text[] AS normalized, false AS has_invalid"
    return sql.SQL(f"SELECT {columns}").format(
        [originals.get(position) for position in positions], [normalized.get(position) for position in positions]
    )
