"""Suggests types and formats from a file's first rows."""

import re
from collections.abc import Mapping, Sequence
from itertools import chain
from typing import Final

from exports.choices import DateOrder, FieldType, OptOutValue
from exports.contacts.currencies import split_currency, suggest_currency
from exports.contacts.field_types import normalize
from exports.contacts.normalization import (
    ParseOptions,
    is_ambiguous_number,
    normalize_boolean,
    normalize_date,
    normalize_number,
)
from exports.contacts.tags import has_list_notation
from exports.contacts.values import ARRAY_SUFFIX
from exports.import_settings import (
    FALSE_MARKERS,
    NULL_MARKERS,
    ImportSettings,
)
from exports.imports.mapping.headers import (
    make_key,
    suggest_roles,
)
from exports.imports.mapping.opt_out_labels import suggest_opt_out_value
from exports.imports.reading.aliases import KNOWN_HEADERS, simplify
from exports.models import ContactField

MIN_TYPE_SHARE: Final = 0.8
"""The threshold for suggesting a field type for an imported column.

At least this fraction of the column's non-empty sample values must be valid for that type.
"""
HEADER_HINTS: Final = {
    FieldType.BOOLEAN: re.compile(r"opt(ed)?_?(in|out)|consent|subscribed|do_?not|^(is|has)_"),
    FieldType.EMAIL: re.compile(
        r"(e_?mail|(^|_)mail|correo)s?(_?(address|adresse|home|work|other|private|value|\d+))*(_c)?$"
    ),
    FieldType.PHONE: re.compile(
        r"phone|mobil|^tel|_tel(_|$)|fax|handy|^cell"
        # Only as the whole name: "IMEI celular" is no phone number, and "Carer landline" is somebody else's.
        # A bare "WhatsApp" is often a consent.
        r"|^(home_|work_)?(land_?line|direct_dial|festnetz|rufnummer|movil|celular|whats_?app(?=_?n))"
        r"(_?(number|nummer|no|nr|home|work|private?|\d))?(_c)?$"
    ),
    FieldType.COUNTRY: re.compile(r"country|^land$|nationality"),
    FieldType.DATE: re.compile(r"(^|_)date(_|$)|datum$|_at$"),
    FieldType.TAGS: re.compile(r"(^|_)(tags?|labels|interests|categories|segments)$"),
    FieldType.TEXT: re.compile(r"(^|_)(zip|code|id|nr|no|number)$"),
}
"""The type that a column's name suggests. The first rows may be too empty to tell. Salesforce appends `_c`."""
CALLING_CODE: Final = re.compile(r"\(?\+? ?\d[\d-]{0,5}(\.0)?\)?")
_ID_HINT: Final = re.compile(r"(id|no|nr|num|number|nummer|key|ref|reference|code|#)\.?$", re.IGNORECASE)


def suggest_types(header: Sequence[str], sample: Sequence[Sequence[str]]) -> dict[str, FieldType]:
    empty = {"", *NULL_MARKERS}
    roles = suggest_roles(header)
    types = {}
    for index, name in enumerate(header):
        values = [row[index] for row in sample if row[index] not in empty]
        if not all(map(normalize_boolean, values)) and "true" not in map(str.lower, values):
            values = [value for value in values if value not in FALSE_MARKERS]
        if not values and suggest_opt_out_value(name) is OptOutValue.YES:  # Few people opt out, so it may start empty.
            types[name] = FieldType.BOOLEAN
        else:
            types[name] = _suggest_type(name, values, has_role=name in roles)
    return types


def suggest_date_order(sample: Sequence[Sequence[str]]) -> DateOrder:
    """Infer the order of day, month and year from sample dates.

    Return `YMD` if the samples are ambiguous or use different orders.
    """
    values = set(chain.from_iterable(sample)) - {""}
    day_first = {value for value in values if normalize_date(value, DateOrder.DMY)}
    month_first = {value for value in values if normalize_date(value, DateOrder.MDY)}
    # An order wins if it reads every date that the other one reads, and more.
    if day_first > month_first:
        return DateOrder.DMY
    if month_first > day_first:
        return DateOrder.MDY
    return DateOrder.YMD


def list_numbers(
    header: Sequence[str], sample: Sequence[Sequence[str]], settings: ImportSettings, fields: Mapping[str, ContactField]
) -> list[str]:
    """Return the sample's cells in the columns that are mapped to number fields."""
    types = {key: field.type for key, field in fields.items()} | settings.field_types
    numbers = []
    for index, name in enumerate(header):
        key = settings.columns.get(name, "")
        if types.get(key) == FieldType.NUMBER:
            numbers += [row[index] for row in sample]
    return numbers


def suggest_decimal_separator(numbers: Sequence[str], usual: str = "") -> str:
    """Return the separator that the sample numbers call for, or "" if they allow both or neither.

    `usual` is that of earlier imports. It stands, unless it would give an amount three decimals, as in `1.000 €`.
    """
    # A file can have amounts that were formatted for people beside plain numbers, such as coordinates.
    amounts = [amount for amount, currencies in map(split_currency, numbers) if currencies]
    if ambiguous := list(filter(is_ambiguous_number, amounts)):
        numbers = amounts
    if usual and not any(usual in amount for amount in ambiguous):
        return usual

    # A separator wins if it reads every number that the other one reads, and more.
    texts = {*numbers, *amounts}
    with_point = {text for text in texts if normalize_number(text, ".")}
    with_comma = {text for text in texts if normalize_number(text, ",")}
    if with_point > with_comma:
        return "."
    if with_comma > with_point:
        return ","
    return ""


def _suggest_type(name: str, values: Sequence[str], *, has_role: bool) -> FieldType:
    currency = suggest_currency(values)
    separator = suggest_decimal_separator(values) or "."

    def fits(field_type: FieldType, order: DateOrder = DateOrder.YMD) -> bool:
        options = ParseOptions(order, decimal_separator=separator, currency=currency)
        valid = [value for value in values if normalize(field_type, value, options) is not None]
        return bool(values) and len(valid) >= MIN_TYPE_SHARE * len(values)

    if name.endswith(ARRAY_SUFFIX) or any(map(has_list_notation, values)):
        return FieldType.TAGS
    if has_role:  # such as a house number
        return FieldType.TEXT
    for field_type in (FieldType.BOOLEAN, FieldType.EMAIL):
        if fits(field_type):
            return field_type
    if any(fits(FieldType.DATE, order) for order in DateOrder):
        return FieldType.DATE
    for field_type, hint in HEADER_HINTS.items():
        if hint.search(make_key(name)) and _allows_hint(values, field_type):
            return field_type

    # As a number, a code such as 00123 would lose its zeros.
    has_leading_zeros = any(re.match(r"0\d", value) for value in values)
    if fits(FieldType.NUMBER) and not has_leading_zeros:
        return FieldType.NUMBER
    return FieldType.TEXT


def _allows_hint(values: Sequence[str], field_type: FieldType) -> bool:
    """Return whether values can have the type that their header suggests. Those of "Phone type" cannot."""
    if not values or field_type in {FieldType.TEXT, FieldType.TAGS}:
        return True
    if field_type is FieldType.COUNTRY:
        return not all(map(CALLING_CODE.fullmatch, values))
    if field_type is FieldType.PHONE:  # national numbers are invalid until their country is known
        return any(re.search(r"\d\d", value) for value in values)
    return any(normalize(field_type, value) for value in values)


def suggest_id_column(header: Sequence[str], sample: Sequence[Sequence[str]]) -> str | None:
    """Guess the ID column of a file that has no known header for it.

    It has a different code in each sample row, and is either the first column or named like an ID.
    """
    for index, name in enumerate(header):
        codes = {row[index] for row in sample if re.fullmatch(r"[\w.:/{}-]*\d[\w.:/{}-]*", row[index])}
        is_other = simplify(name) in KNOWN_HEADERS or HEADER_HINTS[FieldType.PHONE].search(make_key(name))
        is_code = _ID_HINT.search(name) or (index == 0 and not any(map(normalize_date, codes)))
        if sample and len(codes) == len(sample) and is_code and not is_other:
            return name
    return None
