"""Notices a column that may hold phone numbers, so that the mapping page can ask about it.

Values never choose a field's type. They do not show whose numbers they are, and a relative's objection would name to
partners a contact that has the relative's number in a phone field.
"""

import re
from collections.abc import Iterable
from typing import Final

from exports.contacts.phones import MAX_DIGITS, PhoneLength, count_digits, has_phone_length
from exports.imports.reading.aliases import simplify

_NOTATIONS: Final = re.compile(
    r"""
      (\+|00\d{1,3}[ -]|\(?0[1-9]) [\d ()/-]+    # +44 113 496 0001, 0044 113 4960001, 01134960001
    | (1[ -])? \(?\d{3}[ ).-]+\d{3}[ .-]\d{4}    # (202) 555-0123
    | 0[1-9] (\.\d\d){4}                         # 01.23.45.67.89
    """,
    re.VERBOSE,
)
"""Other runs of digits, such as 2025550123, cannot be told from an ID or an amount."""
_EXTENSION: Final = re.compile(r"\W{0,3}(x|ext|extension|#)\W{0,3}\d{1,6}\W?$", re.IGNORECASE)
"""Every part is bounded, because this reads cells of any text, such as a line of "#"."""
_ID_HEADER: Final = re.compile(
    r"(id|code|key|ref|reference)$"
    r"|(customer|client|account|member|membership|order|invoice|policy|contract|kunden|konto)(number|nummer|no|nr)?$"
)
"""An ID with a leading zero is written like a national number."""


def may_hold_phones(header: str, values: Iterable[str]) -> bool:
    """Return whether most of a column's values are written like phone numbers. Remarks such as "n/a" do not count."""
    numbers = [value for value in values if re.search(r"\d", value)]
    if _ID_HEADER.search(simplify(header)) and all(map(str.isdigit, numbers)):
        return False
    return sum(map(_is_written_like_phone, numbers)) > len(numbers) / 2


def _is_written_like_phone(text: str) -> bool:
    text = _EXTENSION.sub("", text)
    has_length = has_phone_length(text, PhoneLength.IN_UNKNOWN_COLUMN) and count_digits(text) <= MAX_DIGITS
    # Some CRMs put an apostrophe before a plus sign, so that a spreadsheet sees no formula.
    return has_length and _NOTATIONS.fullmatch(text.strip("' ")) is not None
