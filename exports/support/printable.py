"""Makes untrusted text safe to store, log and display."""

import re
from collections.abc import Iterable
from typing import Final

MAX_TEXT_LENGTH: Final = 500
CONTROL_CHARACTER: Final = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]")

_CONTROL_PICTURES: Final = 0x2400
_FIRST_PRINTABLE: Final = 0x20
_MAX_CHARACTER_BYTES: Final = 4  # The longest UTF-8 sequence.
_PYTHON_DETAIL: Final = re.compile(r"^\[(Errno|SSL)[^]]*\] |^_ssl\.c:\d+: | \(_ssl\.c:\d+\)$")


def make_printable(raw: bytes | str, max_length: int = MAX_TEXT_LENGTH) -> str:
    """Truncate text to `max_length` and escape its control characters.

    Unescaped control characters could forge log lines or reverse the direction of displayed text.
    """
    # Truncate before decoding, so that the cost does not depend on the size of the input.
    truncated = raw[: (max_length + 1) * _MAX_CHARACTER_BYTES]
    text = truncated.decode("utf-8", "replace") if isinstance(truncated, bytes) else truncated
    if not text.isprintable():
        text = "".join(map(_escape, text))
    if len(text) > max_length:
        return text[: max_length - 1] + "…"
    return text


def get_reason(error: Exception) -> str:
    """Return a network error's words, such as "Connection refused", without Python's codes and source lines."""
    return _PYTHON_DETAIL.sub("", str(error))


def mask(text: str, secrets: Iterable[str]) -> str:
    """Replace each of `secrets` in another server's message. Do this before truncating, which could split one."""
    for secret in secrets:
        if secret:
            text = text.replace(secret, "…")
    return text


def check_line(value: str) -> str:
    """Return `value`, or raise `ValueError` if it contains a line break or another control character."""
    if CONTROL_CHARACTER.search(value):
        raise ValueError("Remove line breaks and control characters.")
    return value


def _escape(character: str) -> str:
    if character.isprintable():
        return character
    code = ord(character)
    if code < _FIRST_PRINTABLE:
        return chr(_CONTROL_PICTURES + code)  # Unicode has a symbol for each of these, such as ␊.
    return f"<U+{code:04X}>"
