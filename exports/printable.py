"""Makes text from strangers safe to store, log and show: bounded, decoded, with control characters visible."""

from typing import Final

MAX_TEXT_LENGTH: Final = 500
"""Characters kept of one text; more tells an operator nothing."""

_CONTROL_PICTURES: Final = 0x2400
_FIRST_PRINTABLE: Final = 0x20
_BYTES_OF_A_CHARACTER: Final = 4  # the longest in UTF-8


def make_printable(raw: bytes | str, longest: int = MAX_TEXT_LENGTH) -> str:
    """Return at most `longest` printable characters. Control characters could forge log lines or turn names around."""
    # Cut before decoding, so that a megabyte of garbage costs no more than a sentence.
    cut = raw[: (longest + 1) * _BYTES_OF_A_CHARACTER]
    text = cut.decode("utf-8", "replace") if isinstance(cut, bytes) else cut
    marked = text if text.isprintable() else "".join(map(_mark, text))
    return marked if len(marked) <= longest else marked[: longest - 1] + "…"


def _mark(character: str) -> str:
    if character.isprintable():
        return character
    code = ord(character)
    return chr(_CONTROL_PICTURES + code) if code < _FIRST_PRINTABLE else f"<U+{code:04X}>"
