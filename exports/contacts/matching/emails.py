"""Finds the email addresses in a text, in the form in which they are hashed.

The results are a stored format; see the package's docstring.
"""

import re
import unicodedata
from functools import lru_cache
from typing import Final

from exports.support.domains import encode_domain

MAX_SCANNED_LENGTH: Final = 2_000
"""The number of characters of a cell that are searched for email addresses and phone numbers."""

_PLAIN_ADDRESS: Final = re.compile(r"[a-z0-9][a-z0-9._+-]*@[a-z0-9.-]*[a-z0-9]")
_ADDRESS_SEPARATOR: Final = re.compile(r"[\s<>\[\](){},;:/|\\]+")
_ADDRESS: Final = re.compile(r"['.]*([^@]*[^@'])'*@([\w.-]*\w)")
_QUOTES: Final = str.maketrans("\u2018\u2019\u201a\u2039\u203a`\u3002", "''''''.", '"\u201c\u201d\u201e\u00ab\u00bb')


def find_emails(text: str) -> list[str]:
    """Return the email addresses in text such as `Ann <mailto:Ann@example.org>; 'ann@work.example'`.

    The addresses are in lower case, without invisible characters, and with their domains in ASCII (IDNA).
    """
    text = text[:MAX_SCANNED_LENGTH].lower()
    if _PLAIN_ADDRESS.fullmatch(text):
        return [text]
    text = unicodedata.normalize("NFKC", remove_invisible(text)).lower().translate(_QUOTES)
    addresses = []
    for word in _ADDRESS_SEPARATOR.split(text):
        if "@" in word and (match := _ADDRESS.match(word)):
            local_part, domain = match.groups()
            addresses.append(f"{local_part}@{_encode_domain(domain)}")
    return addresses


def remove_invisible(text: str) -> str:
    if text.isprintable():
        return text
    return "".join(char for char in text if char.isprintable() or char.isspace())


@lru_cache(maxsize=1024)
def _encode_domain(domain: str) -> str:
    try:
        return encode_domain(domain)
    except UnicodeError:
        return domain
