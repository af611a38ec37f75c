"""Translates a contract's order to SQL. No expression depends on the database's locale."""

import unicodedata
from collections.abc import Callable, Sequence
from functools import cache
from itertools import chain
from typing import Final

from psycopg import sql

from exports.choices import FieldRole, FieldType
from exports.contacts.fields import EXTERNAL_ID
from exports.contracts.contract import ContentTerms
from exports.contracts.file_format import Encoding, LineBreaks
from exports.contracts.selection import SortKey
from exports.files.columns import compose_format, replace_line_breaks, transliterate
from exports.files.conditions import Fields, compose_value, get_field
from exports.files.letter_case import SCRIPTS, compose_lower
from exports.files.typography import PLAIN_MARKS
from exports.models import ContactField

_COMMONEST: Final = "eanrstil ohdumcgbk-fwpz1234567890vj.yxq"
_ACCENTS: Final = "".join(map(chr, range(0x0300, 0x0370)))
_UNDECOMPOSED: Final = dict(zip("øłđðħŧıς", "olddhtiσ", strict=True))  # noqa: RUF001
_LIGATURES: Final = {"ß": "ss", "æ": "ae", "œ": "oe", "þ": "th"}
# Each comparison walks a row up to its keys. The subquery has them first, which saves a quarter of the time.
_SORTED: Final = sql.SQL("""
SELECT {names} FROM ({rows} ORDER BY {directions}last_key OFFSET 0) keyed ORDER BY {directions}last_key""")
# Most values are ASCII, and translate() is slow.
_TEXT: Final = sql.SQL('CASE WHEN octet_length({value}) = length({value}) THEN {sent} ELSE {plain} END COLLATE "C"')
_SHARP_S: Final = sql.SQL("replace({}, 'ß', 'ss')")
_IF_SEVERAL_LINES: Final = sql.SQL("CASE WHEN strpos({text}, chr(10)) > 0 THEN {joined} ELSE {text} END")
# Zeros make numbers compare by value. Most addresses have one number among common characters, and trimming those as
# bytes is several times as fast as the regular expressions.
_PADDED: Final = sql.SQL(r"""
(SELECT CASE WHEN btrim(number, '0123456789') = ''
             THEN replace(value, encode(number, 'escape'), lpad(encode(number, 'escape'), 6, '0'))
             ELSE regexp_replace(regexp_replace(value, '[0-9]+', '00000\&', 'g'), '0*([0-9]{{6}})', '\1', 'g') END
 FROM (SELECT value, btrim(textsend(value), {others}) FROM (SELECT {text} OFFSET 0) plain (value) OFFSET 0)
      trimmed (value, number)) COLLATE "C" """)
_AROUND_NUMBER: Final = f"{_COMMONEST},'/".encode().translate(None, b"0123456789")


def compose_sorted(
    select: Callable[[sql.Composable], sql.Composed],
    expressions: sql.Composable,
    names: Sequence[str],
    terms: ContentTerms,
    fields: Fields,
) -> sql.Composed:
    """Return `select(expressions)`, whose columns have the given `names`, in the order of `terms`, and then by ID."""
    keys = []
    directions = []
    for index, key in enumerate(terms.order):
        name = sql.Identifier(f"key_{index}")
        keys.append(sql.SQL("{} AS {}, ").format(_compose_key(key, terms, fields), name))
        directions.append(sql.SQL("{} {} NULLS LAST, ").format(name, sql.SQL("DESC" if key.descending else "ASC")))
    rows = select(sql.SQL("{}contact.external_id AS last_key, {}").format(sql.Composed(keys), expressions))
    return _SORTED.format(
        names=sql.SQL(", ").join(map(sql.Identifier, names)), rows=rows, directions=sql.Composed(directions)
    )


def _compose_key(key: SortKey, terms: ContentTerms, fields: Fields) -> sql.Composable:
    """Return the value of `contact` that is compared. It is NULL if it is empty or invalid."""
    field = get_field(key.field, fields)
    value = compose_value(field)
    if field.type == FieldType.NUMBER:
        return value
    if field.type == FieldType.TAGS:  # An empty list is a valid value.
        value = sql.SQL("nullif({}, '')").format(value)
    if field.type == FieldType.COUNTRY:  # Its code and its name sort differently.
        value = compose_format(terms.list_sortable_columns(field.key)[0], field)

    # All other normalized text is in lower case.
    lower = compose_lower(value) if field.key == EXTERNAL_ID or field.type == FieldType.COUNTRY else value
    sent = _keep_sent(lower, field, terms)
    if terms.encoding is Encoding.ASCII:
        plain = _keep_sent(sql.SQL('lower({} COLLATE "C")').format(transliterate(value, field, terms)), field, terms)
    else:
        # Most German streets have no other letter beyond ASCII.
        plain = _TEXT.format(value=_SHARP_S.format(value), sent=_SHARP_S.format(sent), plain=_remove_accents(sent))
    text = _TEXT.format(value=value, sent=sent, plain=plain)
    if field.role in {FieldRole.STREET, FieldRole.HOUSE_NUMBER}:
        return _PADDED.format(text=text, others=_AROUND_NUMBER)
    return text


def _keep_sent(text: sql.Composable, field: ContactField, terms: ContentTerms) -> sql.Composable:
    """Return as much of a text as is sent, with the file's line breaks. The order must not disclose the rest."""
    if field.type != FieldType.TEXT:
        return text
    if terms.line_breaks is not LineBreaks.KEEP:
        text = _IF_SEVERAL_LINES.format(text=text, joined=replace_line_breaks(text, terms))
    columns = terms.list_sortable_columns(field.key)
    limits = [column.max_length or column.width or 0 for column in columns if not column.line]
    return sql.SQL("left({}, {})").format(text, max(limits)) if limits and all(limits) else text


def _remove_accents(text: sql.Composable) -> sql.Composable:
    for ligature, letters in _LIGATURES.items():
        text = sql.SQL("replace({}, {}, {})").format(text, ligature, letters)
    bases = _map_base_letters()
    # translate() deletes the characters that have no counterpart.
    return sql.SQL("translate({}, {}, {})").format(text, "".join(bases) + _ACCENTS, "".join(bases.values()))


@cache
def _map_base_letters() -> dict[str, str]:
    """Return each small letter with its form without accents, and each typographic mark with the keyboard's."""
    # translate() searches its list from the start for each character, so the common ones come first.
    bases = {character: character for character in _COMMONEST}
    for letter in filter(str.islower, map(chr, chain(*SCRIPTS))):
        base = unicodedata.normalize("NFD", letter)[0]
        bases[letter] = _UNDECOMPOSED.get(base, base)
    return bases | PLAIN_MARKS
