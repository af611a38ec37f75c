"""Makes a comparison ignore typographic marks that a reader cannot tell from the keyboard's, as in "King's Lynn".

Normalized values keep these marks, because files and hashes are made of them.
"""

from collections.abc import Iterable
from typing import Final

from psycopg import sql

from exports.choices import FieldType
from exports.contacts.fields import EXTERNAL_ID
from exports.models import ContactField

_VARIANTS: Final = {
    "'": "\u2018\u2019\u02bc\u00b4\u2032",  # curly quotation marks, the letter, the acute accent and the prime
    '"': "\u201c\u201d\u201e",
    " ": "\u00a0\u2007\u2009\u202f",  # no-break and thin spaces
    "-": "\u2010\u2011\u2013",  # hyphens, and the dash that a word processor makes of one
}
PLAIN_MARKS: Final = {variant: plain for plain, variants in _VARIANTS.items() for variant in variants}
_TO_PLAIN: Final = str.maketrans(PLAIN_MARKS)
# Most values are ASCII, and translate() is slow.
_PLAIN: Final = sql.SQL("CASE WHEN octet_length({0}) = length({0}) THEN {0} ELSE translate({0}, {1}, {2}) END")


def make_plain(text: str, field: ContactField) -> str:
    """Return a normalized value of `field` with the keyboard's marks. An ID stays as it is."""
    return text.translate(_TO_PLAIN) if _has_typography(field) else text


def compose_plain(value: sql.Composable, field: ContactField, operands: Iterable[str]) -> sql.Composable:
    """Do the same in SQL, for only those marks that matter to a comparison with the plain `operands`."""
    marks = sorted(_VARIANTS.keys() & set("".join(operands)))
    if not marks or not _has_typography(field):
        return value
    variants = "".join(_VARIANTS[mark] for mark in marks)
    return _PLAIN.format(value, variants, variants.translate(_TO_PLAIN))


def _has_typography(field: ContactField) -> bool:
    return field.key != EXTERNAL_ID and field.type in {FieldType.TEXT, FieldType.EMAIL, FieldType.TAGS}
