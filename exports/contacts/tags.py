"""Splits a cell into tags, in the notations that CRMs, databases and programming languages have for a list."""

import json
import re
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
    separators = separator or "".join(TAG_SEPARATORS) + _OTHER_SEPARATORS
    if not _NOTATION.search(text):
        return re.split(f"[{separators}\n]", text)
    if _SERIALIZED.match(text):
        return None
    if match := _BRACKETED.fullmatch(text):
        inner = "".join(match.groups(""))
        if not any(re.search(r"[\[\]{}]", each["bare"] or "") for each in _compile_item(",").finditer(inner)):
            text, separators = inner, f"{separators},"  # otherwise, the brackets belong to the tags: [VIP], [Gold]
    items = list(_compile_item(separators).finditer(text))
    if any(_UNPARSED.match(each["bare"] or "") for each in items):
        return None
    tags = list(map(_read_item, items))
    return tags if is_readable("".join(tags)) and UNREADABLE not in "".join(tags) else None


def has_list_notation(text: str) -> bool:
    """Return whether a cell is plainly a list, whatever its column is called."""
    return text.startswith(('["', "['", '{"')) and split_tags(text) is not None


def strip_notation(tag: str) -> str:
    """Return a tag without the pieces of a list's notation that version 1.0 took for a part of it."""
    return tag.strip(_DECORATION)


@cache
def _compile_item(separators: str) -> re.Pattern[str]:
    quoted = rf"""(?:{_QUOTED})(?=\s*+(?:[|,;{separators}]|$)|\s++["'])"""
    return re.compile(rf"{quoted}|(?P<bare>[^,;|\s{separators}][^{separators}\n]*)")


def _read_item(item: re.Match[str]) -> str:
    if item["double"] is not None:
        text = item["double"].replace('""', '\\"') if "\\" not in item["double"] else item["double"]
        try:
            return str(json.loads(f'"{text}"', strict=False))
        except ValueError:
            return text
    if item["single"] is not None:
        return item["single"].replace("''", "'").replace("\\'", "'")
    return item["bare"] or item["caret"]
