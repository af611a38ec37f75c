"""Splits a cell into tags, in the notations that CRMs, databases and programming languages have for a list."""

import json
import re
from collections.abc import Iterable
from functools import cache
from typing import Final

from exports.contacts.values import UNREADABLE, is_readable

TAG_SEPARATORS: Final = (",", ";", "|")

_OTHER_SEPARATORS: Final = "\t\u060c\u061b\u3001\uff0c\uff1b\uff5c"
"""The tab, and the Arabic and East Asian forms of TAG_SEPARATORS."""
_NOTATION: Final = re.compile(r"""["'\[{^]""")
_BRACKETED: Final = re.compile(r"""\[(.*)\]|\{(.*)\}|c?\((\s*["'].*)\)""", re.DOTALL)
_SERIALIZED: Final = re.compile(r"a:\d+:\{")  # by PHP
_UNPARSED: Final = re.compile(r"""[\[{]*\s*"|[\[{]+\s*'""")
_QUOTED: Final = (
    r'''"(?P<double>(?:[^"\\]|\\.|"")*+)"'''  # CSV, JSON and PostgreSQL
    r"""|'(?P<single>(?:[^'\\]|\\.|'')*+)'"""  # Python and SQL
    r"|\^(?P<caret>[^^]*+)\^"  # SugarCRM and SuiteCRM
)
_DECORATION: Final = " \"'[]{}^#"


def split_tags(text: str, separator: str = "") -> list[str] | None:
    """Return the tags in a cell, or None if it is a nested or incomplete list, in which a tag could be missed.

    Args:
        separator: One of TAG_SEPARATORS. If empty, each of them separates tags, unless it is in quotes.
    """
    text = text.strip().replace(" ::: ", "\n").replace("\x01", "\n")  # Google Contacts and CiviCRM
    if not text.startswith("#"):
        text = text.replace(";#", "\n")  # SharePoint

    separators = separator
    if not separators:
        separators = "".join(TAG_SEPARATORS) + _OTHER_SEPARATORS
    if not _NOTATION.search(text):
        return re.split(f"[{separators}\n]", text)
    if _SERIALIZED.match(text):
        return None

    if match := _BRACKETED.fullmatch(text):
        inner = "".join(match.groups(""))
        unquoted = "".join(_list_unquoted(_compile_item(",").finditer(inner)))
        # Otherwise, the brackets belong to the tags, as in "[VIP], [Gold]".
        if not re.search(r"[\[\]{}]", unquoted):
            text = inner
            separators += ","

    items = list(_compile_item(separators).finditer(text))
    if any(map(_UNPARSED.match, _list_unquoted(items))):
        return None
    tags = list(map(_read_item, items))

    # An escape sequence can stand for a character that cannot be stored.
    all_text = "".join(tags)
    if UNREADABLE in all_text or not is_readable(all_text):
        return None
    return tags


def has_list_notation(text: str) -> bool:
    """Return whether a cell is plainly a list, whatever its column is called."""
    return text.startswith(('["', "['", '{"')) and split_tags(text) is not None


def strip_notation(tag: str) -> str:
    """Return a tag without the quotes, brackets and other pieces of a list's notation around it."""
    return tag.strip(_DECORATION)


@cache
def _compile_item(separators: str) -> re.Pattern[str]:
    """Return the pattern of one tag: a quoted one, or else the `bare` text up to the next separator."""
    quoted = rf"""(?:{_QUOTED})(?=\s*+(?:[|,;{separators}]|$)|\s++["'])"""
    return re.compile(rf"{quoted}|(?P<bare>[^,;|\s{separators}][^{separators}\n]*)")


def _list_unquoted(items: Iterable[re.Match[str]]) -> list[str]:
    return [item["bare"] for item in items if item["bare"]]


def _read_item(item: re.Match[str]) -> str:
    if item["double"] is not None:
        text = item["double"]
        if "\\" not in text:  # CSV doubles a quotation mark, whereas JSON escapes it.
            text = text.replace('""', '\\"')
        try:
            return str(json.loads(f'"{text}"', strict=False))
        except ValueError:
            return text
    if item["single"] is not None:
        return item["single"].replace("''", "'").replace("\\'", "'")
    if item["caret"] is not None:
        return item["caret"]
    return item["bare"]
