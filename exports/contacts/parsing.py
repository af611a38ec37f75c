"""Parses a contact's new values, and merges them into the stored ones."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache, partial
from operator import itemgetter
from typing import Any, Final, NamedTuple

from exports.choices import FieldType, OptOutValue
from exports.contacts.field_types import get_parser
from exports.contacts.fields import ContactDataError
from exports.contacts.normalization import ParseOptions, Parser, normalize_consent, normalize_text
from exports.contacts.phones import normalize_phone
from exports.contacts.values import SPREADSHEET_ERRORS
from exports.models import ContactField

MAX_CACHED_VALUES: Final = 1_024

_REPETITIVE_TYPES: Final = (FieldType.BOOLEAN, FieldType.COUNTRY, FieldType.DATE, FieldType.NUMBER, FieldType.TAGS)

Values = list[str | None]
"""A contact's original or normalized values. A field's index is its position minus one."""


class Value(NamedTuple):
    """A contact's value in one field. Both texts are None if it is empty."""

    original: str | None
    normalized: str | None

    @property
    def is_invalid(self) -> bool:
        return self.original is not None and self.normalized is None


class ValueChange(NamedTuple):
    old: Value
    new: Value


class ValueParser:
    """Parses the values of a tenant's `fields`, which must not include the external ID."""

    def __init__(self, fields: list[ContactField], options: ParseOptions) -> None:
        self._default_country = options.default_country
        self._keys = {field.position - 1: field.key for field in fields}
        self._parsers = {field.key: (field.position - 1, _make_parser(field, options)) for field in fields}
        self._phones = index_fields(fields, FieldType.PHONE)
        self._country = min(index_fields(fields, FieldType.COUNTRY), default=None)

    def merge(self, values: Mapping[str, str], old_originals: Values, old_normalized: Values) -> tuple[Values, Values]:
        """Return a contact's original and normalized values after it has been given `values`, by field key.

        Raises:
            ContactDataError: A key is not that of a field.
        """
        originals = old_originals.copy()
        normalized = old_normalized.copy()
        for key, text in values.items():
            try:
                index, parse = self._parsers[key]
            except KeyError:
                unknown = sorted(values.keys() - self._parsers.keys())
                raise ContactDataError(f"Unknown fields: {', '.join(unknown)}.") from None
            value = parse(text)
            if value == "":  # a blank text, or an empty list of tags
                originals[index] = normalized[index] = None
            else:
                originals[index] = text
                normalized[index] = value

        # Phone numbers come last, because they depend on the country.
        country = self._get_own_country(originals, normalized)
        # If the country is removed, a stored number stays as it was read.
        has_new_country = country is not None and country != self._get_own_country(old_originals, old_normalized)
        if country is None:
            country = self._default_country
        for index, key in self._phones.items():
            phone = originals[index]
            if phone and (key in values or has_new_country):
                normalized[index] = normalize_phone(phone, country)
        return originals, normalized

    def parse(self, key: str, text: str) -> Value:
        """Return one value as `merge()` stores it. Not for phone numbers, which depend on other values."""
        _, parse = self._parsers[key]
        normalized = parse(text)
        return Value(None, None) if normalized == "" else Value(text, normalized)

    def list_invalid(self, originals: Values, normalized: Values) -> list[str]:
        """Return the keys of the fields whose values could not be parsed."""
        return [key for index, key in self._keys.items() if not normalized[index] and originals[index]]

    def guess_country(self, originals: Values, normalized: Values) -> str:
        """Return a contact's country, or the default country if its own is missing or invalid."""
        return self._get_own_country(originals, normalized) or self._default_country

    def _get_own_country(self, originals: Values, normalized: Values) -> str | None:
        """Return a contact's country code, None if it has none, or an empty string if it is invalid."""
        if self._country is None or originals[self._country] is None:
            return None
        return normalized[self._country] or ""


def index_fields(fields: Iterable[ContactField], field_type: FieldType) -> dict[int, str]:
    """Return the keys of the fields of one type, by their indexes in `Values`."""
    return {field.position - 1: field.key for field in fields if field.type == field_type}


def make_getter(indexes: Sequence[int]) -> Callable[[Sequence[Any]], Sequence[Any]]:
    """Return a fast function that picks the items at `indexes` from a row."""
    if len(indexes) > 1:
        return itemgetter(*indexes)
    return lambda row: [row[index] for index in indexes]  # `itemgetter` would return no sequence.


def _make_parser(field: ContactField, options: ParseOptions) -> Parser:
    """Return a function that normalizes any text. Its result is "" for a blank text, and None for an invalid one."""
    if field.type == FieldType.TEXT:
        return _parse_text
    if field.type == FieldType.PHONE:
        return str.strip  # This only finds blank texts. `merge()` parses the others once it knows the country.
    parser = partial(_parse_typed, get_parser(field.type, replace(options, currency=field.currency)))
    if field.opt_out_value == OptOutValue.NO:
        parser = partial(_parse_typed, normalize_consent)
    if field.type in _REPETITIVE_TYPES:
        return lru_cache(MAX_CACHED_VALUES)(parser)
    return parser


def _parse_text(text: str) -> str | None:
    # Most cells come here, and the search for one character is faster than hashing them.
    if "#" in text and text in SPREADSHEET_ERRORS:
        return None
    return normalize_text(text)


def _parse_typed(parse: Parser, text: str) -> str | None:
    if not text or text.isspace():
        return ""
    if text in SPREADSHEET_ERRORS:
        return None
    return parse(text)
