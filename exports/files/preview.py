"""Previews the first lines of an export file, using the same SQL as a real export."""

from dataclasses import dataclass, replace
from datetime import datetime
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
from exports.files.names import EXAMPLE_KEY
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


@dataclass(frozen=True, slots=True)
class Preview:
    file_name: str
    text: str
    count: int | None
    is_sample: bool
    """Whether the preview shows a fictitious contact instead of real contacts."""
    unmatched_invalid: int | None
    """The number of contacts that the filter excludes solely because of an invalid value."""
    invalid_contacts: list[ContactReference]
    """Examples of contacts that are left out of the file because they have an invalid value.

    The list is empty if the user may not view contacts.
    """
    has_unencodable: bool
    """Whether the selected contacts contain characters that the contract's encoding does not support."""
    unencodable_contacts: list[ContactReference]
    """A sample of the contacts whose data cannot be encoded. Empty if the user may not view contacts."""
    empty_columns: str
    """A warning about the columns that are mostly empty, if there are any and the user may view contacts."""
    empty_rows: int
    """The number of rows without any contact data, or 0 if the user may not view contacts."""
    idle_exclusions: list[str]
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
    # The preview is displayed as text, so a character outside the contract's encoding must not break it.
    contract = query.contract.model_copy(update={"encoding": Encoding.UTF_8})
    if not show_contacts:  # The effect of "one row per" would reveal whether contacts share a value.
        query.validate()
        query = replace(query, contract=query.contract.model_copy(update={"one_row_per": None}))
    if counts is None:
        statistics = [query.statistics(count_selected=True)] if show_count else []
        counts = BuildCounts.model_validate(read_statistics(statistics))
    count = counts.rows
    is_sample = not (show_contacts and count)
    if is_sample:
        select = sql.SQL("SELECT {} FROM ({}) contact").format(query.cells(), _compose_sample(query.fields))
    else:
        select = sql.SQL("{} LIMIT {}").format(query.select_ordered(query.cells()), MAX_ROWS)
    with connection.cursor() as cursor, cursor.copy(compose_copy(select, contract)) as lines:
        rows = b"".join(lines)

    now = datetime.now(ZoneInfo(contract.time_zone))
    name = file_name or contract.final_name(EXAMPLE_KEY, now)
    content = begin_file(contract, name, now.date(), count) + rows + end_file(contract, name, now.date(), count)
    unmatched_invalid = counts.unmatched_invalid if show_count else None
    invalid = query.find_unmatched_invalid(MAX_LISTED_CONTACTS) if show_contacts and unmatched_invalid else []
    unencodable = query.find_unencodable(MAX_LISTED_CONTACTS) if count else []
    return Preview(
        file_name=name,
        text=content.decode(),
        count=counts.contract_size if show_count else None,
        is_sample=is_sample,
        unmatched_invalid=unmatched_invalid,
        invalid_contacts=invalid,
        has_unencodable=bool(unencodable),
        unencodable_contacts=unencodable if show_contacts else [],
        empty_columns="" if is_sample else query.describe_empty_columns(),
        empty_rows=0 if is_sample else query.count_empty_rows(),
        idle_exclusions=list(describe_idle_exclusions(contract.filters, query.fields)) if show_contacts else [],
    )


def _compose_sample(fields: Fields) -> sql.Composed:
    """Return a SELECT of one fictitious contact, with the columns that a file's cells read."""
    originals = {}
    normalized = {}
    for field in fields.values():
        value = _SAMPLE_VALUES.get(field.role or field.type, TYPES[field.type].example)
        originals[field.position] = value
        normalized[field.position] = normalize(FieldType(field.type), value)
    positions = range(1, max(originals) + 1)
    columns = "'C-1001' AS external_id, {}::text[] AS originals, {}::text[] AS normalized, false AS has_invalid"
    return sql.SQL(f"SELECT {columns}").format(
        [originals.get(position) for position in positions], [normalized.get(position) for position in positions]
    )
