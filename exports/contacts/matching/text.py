"""Removes from a name or an address what is only decoration in its script.

The results are a stored format; see the package's docstring.
"""

import re
import tomllib
import unicodedata
from collections.abc import Iterable, Mapping
from functools import lru_cache
from pathlib import Path
from typing import Any, Final

LETTER: Final = r"a-z\x80-\U0010ffff"
"""The character range of a letter in standardized text. Unlike `\\w`, it includes the vowel signs of Indic scripts."""

_DECORATION: Final = re.compile(
    r"(?<![\u0400-\u04ff])[\u0300-\u036f]+"  # accents, except on Cyrillic letters, where they make another letter
    r"|\u0301|(?<=\u0435)\u0308"  # Cyrillic stress marks, and the dots that most writers omit from "yo"
    r"|[\u0591-\u05bd\u05bf-\u05c7\u064b-\u065f\u0670\u0640]"  # the optional vowel points of Hebrew and Arabic
    r"|[\u2018\u2019\u02bc]"  # apostrophes
)
# Unicode does not decompose these letters, although people write them in this way.
_PLAIN_FORMS: Final = {"ø": "o", "ł": "l", "đ": "d", "ħ": "h", "\u0131": "i", "æ": "ae", "œ": "oe", "\u2044": "/"}
_NOT_ALPHANUMERIC: Final = re.compile(rf"[^0-9{LETTER}]+")


def standardize(text: str) -> str:
    """Return text without case, accents, apostrophes and invisible characters. Digits and punctuation become ASCII.

    Marks that tell words apart stay, so राम is not रमा.
    """
    if not text.isascii():
        decomposed = unicodedata.normalize("NFKD", text.replace("\u00b4", "'")).casefold()
        text = _DECORATION.sub("", decomposed)
    if not text.isascii():  # By now, most text in the Latin script is.
        text = "".join(map(_simplify, unicodedata.normalize("NFC", text)))
    return text.lower().replace("'", "").replace("`", "")


def squeeze(text: str) -> str:
    """Return `standardize(text)` without spaces and punctuation."""
    return _NOT_ALPHANUMERIC.sub("", standardize(text))


def fold_digraphs(word: str) -> str:
    """Return a standardized word in a form in which the spellings `ü`, `ue` and `u` are alike."""
    return word.replace("ae", "a").replace("oe", "o").replace("ue", "u").replace("aa", "a")


def get_stem(word: str, length: int) -> str:
    return fold_digraphs(word)[:length]


def load_words(name: str) -> dict[str, Any]:
    """Return the word lists in one of this package's TOML files."""
    return tomllib.loads(Path(__file__).with_name(f"{name}.toml").read_text(encoding="utf-8"))


def index_spellings(*tables: Mapping[str, Iterable[str]]) -> dict[str, str]:
    """Return the standard form of each spelling, given tables of `{standard form: other spellings}`."""
    standard_forms = {}
    for table in tables:
        for standard, others in table.items():
            for spelling in (standard, *others):
                standard_forms[spelling] = standard
    return standard_forms


@lru_cache(maxsize=4_096)
def _simplify(char: str) -> str:
    if char.isascii() or char in _PLAIN_FORMS:
        return _PLAIN_FORMS.get(char, char)
    category = unicodedata.category(char)
    if category == "Nd":
        return str(unicodedata.digit(char))
    if category[0] in "LMN":  # letters, marks and other numbers
        return char
    if category == "Cf":  # invisible characters
        return ""
    if category == "Pd":  # dashes
        return "-"
    return " "
