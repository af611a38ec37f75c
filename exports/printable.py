"""Makes untrusted text safe to store, log and display."""

from typing import Final

MAX_TEXT_LENGTH: Final = 500

_CONTROL_PICTURES: Final = 0x2400
_FIRST_PRINTABLE: Final = 0x20
_MAX_CHARACTER_BYTES: Final = 4  # The longest UTF-8 sequence.


def make_printable(raw: bytes | str, max_length: int = MAX_TEXT_LENGTH) -> str:
    """Truncate text to `max_length` and escape its control characters.

    Unescaped control characters could forge log lines or reverse the direction of displayed text.
    """
    # Truncate before decoding, so that the cost does not depend on the size of the input.
    truncated = raw[: (max_length + 1) * _MAX_CHARACTER_BYTES]
    text = truncated.decode("utf-8", "replace") if isinstance(truncated, bytes) else truncated
    escaped = text if text.isprintable() else "".join(map(_escape, text))
    return escaped if len(escaped) <= max_length else escaped[: max_length - 1] + "…"


def _escape(character: str) -> str:
    if character.isprintable():
        return character
    code = ord(character)
    return chr(_CONTROL_PICTURES + code) if code < _FIRST_PRINTABLE else f"<U+{code:04X}>"
