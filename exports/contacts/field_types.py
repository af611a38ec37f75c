"""The field types: how each is parsed and compared."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Final

from exports.choices import FieldType, Operator
from exports.contacts import normalization
from exports.contacts.conditions import DATE_WINDOWS, WITH_FRAGMENT
from exports.contacts.normalization import DEFAULT_OPTIONS, ParseOptions, Parser
from exports.contacts.phones import normalize_phone


@dataclass(frozen=True, slots=True)
class TypeDefinition:
    """Everything that depends on a field's type.

    Attributes:
        make_parser: Returns the function that normalizes non-blank values.
        example: A valid value, for hints, error messages and fictitious contacts.
        is_category: Whether the values describe groups of people, so that an erasure leaves them in conditions.
        superlatives: The words for the greatest and the least value, if contacts can be preferred by this type.
    """

    make_parser: Callable[[ParseOptions], Parser]
    operators: tuple[Operator, ...]
    example: str
    is_category: bool = False
    superlatives: tuple[str, ...] = ()


_EQUALITY: Final = (Operator.IS, Operator.IS_NOT, Operator.ONE_OF, Operator.NONE_OF)
_PRESENCE: Final = (Operator.EMPTY, Operator.NOT_EMPTY)
_TEXT_OPERATORS: Final = (*_EQUALITY, *WITH_FRAGMENT, *_PRESENCE)

TYPES: Final[dict[str, TypeDefinition]] = {
    FieldType.TEXT: TypeDefinition(
        make_parser=lambda _: normalization.normalize_text, operators=_TEXT_OPERATORS, example="text"
    ),
    FieldType.EMAIL: TypeDefinition(
        make_parser=lambda _: normalization.normalize_email,
        operators=_TEXT_OPERATORS,
        example="ann@example.org",
    ),
    FieldType.PHONE: TypeDefinition(
        make_parser=lambda options: partial(normalize_phone, country=options.default_country),
        operators=_TEXT_OPERATORS,
        example="+49 30 1234567",
    ),
    FieldType.COUNTRY: TypeDefinition(
        make_parser=lambda _: normalization.normalize_country,
        operators=(*_EQUALITY, *_PRESENCE),
        example="DE",
        is_category=True,
    ),
    FieldType.DATE: TypeDefinition(
        make_parser=lambda options: partial(normalization.normalize_date, order=options.date_order),
        operators=(*_EQUALITY, *DATE_WINDOWS, *_PRESENCE),
        example="2027-01-31",
        superlatives=("latest", "earliest"),
    ),
    FieldType.NUMBER: TypeDefinition(
        make_parser=lambda options: partial(
            normalization.normalize_amount, decimal_separator=options.decimal_separator, currency=options.currency
        ),
        operators=(*_EQUALITY, Operator.GREATER, Operator.LESS, *_PRESENCE),
        example="12.5",
        superlatives=("highest", "lowest"),
    ),
    FieldType.BOOLEAN: TypeDefinition(
        make_parser=lambda _: normalization.normalize_boolean,
        operators=(Operator.IS, Operator.IS_NOT, *_PRESENCE),
        example="yes",
        is_category=True,
    ),
    FieldType.TAGS: TypeDefinition(
        make_parser=lambda options: partial(normalization.normalize_tags, separator=options.tag_separator),
        operators=(Operator.HAS_ANY, Operator.HAS_ALL, Operator.HAS_NONE, *_PRESENCE),
        example="donor, volunteer",
        is_category=True,
    ),
}


def get_parser(field_type: str, options: ParseOptions) -> Parser:
    return TYPES[field_type].make_parser(options)


def normalize(field_type: str, text: str, options: ParseOptions = DEFAULT_OPTIONS) -> str | None:
    """Return the canonical form of `text` for the given field type, or None if `text` is empty or invalid."""
    return get_parser(field_type, options)(text) or None
