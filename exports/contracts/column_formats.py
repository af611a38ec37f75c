"""The formats in which a column can be written. docs/first-change.md shows how to add one."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from exports.choices import FieldType
from exports.contracts.notations import compose_date, compose_national_phone


class ColumnFormat(StrEnum):
    """The format in which a column's values are written to the export file.

    The formats that end in `_DIGITS` omit the leading plus sign of an E.164 phone number.
    """

    AS_STORED = "as_stored"
    NORMALIZED = "normalized"
    DATE = "date"
    E164 = "e164"
    E164_DIGITS = "e164_digits"
    NATIONAL = "national"
    BOOLEAN = "boolean"
    SHA256 = "sha256"
    SHA256_DIGITS = "sha256_digits"
    SHA256_GMAIL = "sha256_gmail"
    SHA256_NAME = "sha256_name"
    COUNTRY_OR_DEFAULT = "country_or_default"
    CONSTANT = "constant"
    PER_EXPORT = "per_export"
    CHANGE = "change"


@dataclass(frozen=True, slots=True, kw_only=True)
class FormatDefinition:
    """Everything that depends on a column's format.

    Attributes:
        label: Its name in the console.
        types: The types of field that it can write. Empty if the column has no field.
        sql: The expression for a cell, which is NULL if the cell is empty. `{value}` is the normalized value and
            `{stored}` the imported text. `{0}` and `{1}` are the column's `words`. Empty if the column has no field.
            A function builds the expression from the column's `value`.
        is_free_text: Whether a cell can hold any text. Its line breaks are then replaced as the contract says, and
            the column may have a maximum length.
    """

    label: str
    types: frozenset[FieldType]
    sql: str | Callable[[str], str]
    is_free_text: bool


_ALL: Final = frozenset(FieldType)
_DATE: Final = frozenset({FieldType.DATE})
_PHONE: Final = frozenset({FieldType.PHONE})


def _hash(text: str) -> str:
    return f"encode(sha256(convert_to({text}, 'UTF8')), 'hex')"


def _without_field(label: str) -> FormatDefinition:
    return FormatDefinition(label=label, types=frozenset(), sql="", is_free_text=False)


FORMATS: Final = {
    ColumnFormat.AS_STORED: FormatDefinition(label="As imported", types=_ALL, sql="{stored}", is_free_text=True),
    ColumnFormat.NORMALIZED: FormatDefinition(
        label="Normalized", types=_ALL - {FieldType.TAGS}, sql="{value}", is_free_text=True
    ),
    ColumnFormat.DATE: FormatDefinition(label="Date", types=_DATE, sql=compose_date, is_free_text=False),
    ColumnFormat.E164: FormatDefinition(label="E.164: +49301234567", types=_PHONE, sql="{value}", is_free_text=False),
    ColumnFormat.E164_DIGITS: FormatDefinition(
        label="E.164: 49301234567", types=_PHONE, sql="substr({value}, 2)", is_free_text=False
    ),
    ColumnFormat.NATIONAL: FormatDefinition(
        label="National number", types=_PHONE, sql=compose_national_phone, is_free_text=False
    ),
    ColumnFormat.BOOLEAN: FormatDefinition(
        label="Words for true/false",
        types=frozenset({FieldType.BOOLEAN}),
        sql="CASE {value} WHEN 'true' THEN {0} WHEN 'false' THEN {1} END",
        is_free_text=False,
    ),
    ColumnFormat.SHA256: FormatDefinition(
        label="SHA-256",
        types=_ALL - {FieldType.BOOLEAN, FieldType.TAGS},
        sql=_hash("{value}"),
        is_free_text=False,
    ),
    ColumnFormat.SHA256_DIGITS: FormatDefinition(
        label="SHA-256 without the +",
        types=_PHONE,
        sql=_hash("substr({value}, 2)"),
        is_free_text=False,
    ),
    # These two follow https://developers.google.com/data-manager/api/get-started/formatting.
    ColumnFormat.SHA256_GMAIL: FormatDefinition(
        label="SHA-256 without Gmail's dots",
        types=frozenset({FieldType.EMAIL}),
        sql=_hash("regexp_replace({value}, '[.](?=.*@(?:gmail|googlemail)[.]com$)', '', 'g')"),
        is_free_text=False,
    ),
    ColumnFormat.SHA256_NAME: FormatDefinition(
        label="SHA-256 without Mrs or Jr",
        types=frozenset({FieldType.TEXT}),
        sql=_hash("regexp_replace({value}, '^((mrs?|ms|mx|miss|dr|prof)[.]? +)+|,? +([js]r|iii?|iv)[.]?$', '', 'g')"),
        is_free_text=False,
    ),
    ColumnFormat.COUNTRY_OR_DEFAULT: FormatDefinition(
        label="Country code, with a default",
        types=frozenset({FieldType.COUNTRY}),
        # A delta's removal row has no contact, and so no country.
        sql="CASE WHEN {stored} IS NULL AND contact.external_id IS NOT NULL THEN {0} ELSE {value} END",
        is_free_text=False,
    ),
    ColumnFormat.CONSTANT: _without_field("Fixed text"),
    ColumnFormat.PER_EXPORT: _without_field("Entered for each export"),
    ColumnFormat.CHANGE: _without_field("Change marker"),
}
"""The definition of every format, in the order in which the contract editor offers them."""
