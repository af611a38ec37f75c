"""The character encodings of imported files."""

import codecs
import re
from collections.abc import Iterable
from contextlib import suppress
from itertools import filterfalse
from typing import IO, Final, NamedTuple

import chardet

from exports.contacts.values import MAX_LINE_LENGTH

_DETECTABLE: Final = {
    "windows-1252": "Western European",
    "windows-1250": "Central European",
    "windows-1251": "Cyrillic",
    "windows-1253": "Greek",
    "windows-1254": "Turkish",
    "windows-1255": "Hebrew",
    "windows-1256": "Arabic",
    "windows-1257": "Baltic",
    "iso-8859-2": "Central European",
    "macintosh": "Western European",
    "koi8-r": "Russian",
    "cp874": "Thai",
    "cp932": "Japanese, Windows",
    "euc-jp": "Japanese",
    "gb18030": "Simplified Chinese",
    "big5": "Traditional Chinese",
    "cp949": "Korean, Windows",
}
"""The candidates for a guess. A few names are little evidence, so each rare candidate adds wrong guesses."""

ENCODINGS: Final = {
    **dict.fromkeys(("utf-8", "utf-16", "utf-16-le", "utf-16-be", "utf-32"), "Unicode"),
    **_DETECTABLE,
    **dict.fromkeys(("iso-8859-1", "iso-8859-15"), "Western European"),
    **dict.fromkeys(("iso-8859-4", "iso-8859-13"), "Baltic"),
    **dict.fromkeys(("cp437", "cp850", "cp852", "cp866"), "DOS"),
    **dict.fromkeys(("gbk", "gb2312"), "Simplified Chinese"),
    "iso-8859-5": "Cyrillic",
    "iso-8859-6": "Arabic",
    "iso-8859-7": "Greek",
    "iso-8859-8": "Hebrew",
    "iso-8859-9": "Turkish",
    "iso-8859-16": "Romanian",
    "windows-1258": "Vietnamese",
    "koi8-u": "Ukrainian",
    "shift_jis": "Japanese",
    "euc-kr": "Korean",
    "ascii": "English",
}
"""The encodings that can be declared, each with a description of its use."""

GUESSED: Final = "The encoding was guessed"
"""The start of the note that names a guess."""

_MAX_GUESSED_CELLS: Final = 2_000
_MAX_GUESSED_BYTES: Final = 64 * 1024
_BYTE_ORDER_MARKS: Final = {
    codecs.BOM_UTF8: "utf-8-sig",
    codecs.BOM_UTF32_LE: "utf-32",  # starts with the mark of UTF-16
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
}
_UNMARKED_UTF_16: Final = {"utf-16-le": re.compile(rb"([^\0]\0){2}"), "utf-16-be": re.compile(rb"(\0[^\0]){2}")}
_COMMON_UTF_8: Final = re.compile(rb"[\xc2-\xc5\xce-\xd1\xd7-\xd9][\x80-\xbf]|[\xe0-\xf0][\x80-\xbf]{2}")
_CELL_BOUNDARY: Final = re.compile(rb'[,;"\t\r\n]')
_ISO_CONTROL: Final = re.compile(rb"[\x80-\x9f]")
_POUND: Final = b"\xa3"
_AMOUNT: Final = re.compile(rb"[ (+-]*[\x80\xa3][ -]*\d[\d. )]*|[\d. -]*\d ?\x80")
"""A cell with an amount in euros or pounds, as most Windows encodings write it."""


class Detection(NamedTuple):
    encoding: str
    note: str = ""


def find_encoding(name: str) -> str | None:
    """Return the key of `ENCODINGS` for any of an encoding's names, such as `cp1250` or `Latin-2`."""
    with suppress(LookupError, ValueError):
        codec = codecs.lookup(name).name
        for encoding in ENCODINGS:
            if codecs.lookup(encoding).name == codec:
                return encoding
    return None


def detect_encoding(file: IO[bytes], declared: str | None) -> Detection:
    """Return a file's encoding, and a note for the user if there is a reason to doubt it.

    A byte order mark takes precedence over `declared`. If there is neither, the encoding is guessed from the first
    block that contains non-ASCII bytes.
    """
    file.seek(0)
    start = file.read(4)
    for mark, name in _BYTE_ORDER_MARKS.items():
        if start.startswith(mark):
            return Detection(name)
    if declared in {None, "utf-16"}:
        for name, pattern in _UNMARKED_UTF_16.items():
            if pattern.match(start):
                return Detection(name)
    if declared and declared.startswith("utf-"):
        return Detection(declared)

    block = _read_non_ascii_block(file)
    invalid_bytes = len(block) - len(block.decode(errors="ignore").encode())
    if declared:
        if block and not invalid_bytes:
            doubt = f"The file was read as {declared}, as declared, but it looks like UTF-8."
            return Detection(declared, doubt)
        return Detection(declared)

    # Legacy text such as „Gruß“ can contain valid UTF-8 sequences by chance, but most of its bytes are invalid.
    sequences = len(_COMMON_UTF_8.findall(block))
    if invalid_bytes <= sequences:
        return Detection("utf-8")

    guess = _guess_encoding(block)
    advice = "If letters look wrong, import the file again and set the encoding in the format options."
    return Detection(guess, f"{GUESSED}: {guess} ({ENCODINGS[guess]}). {advice}")


def find_guess(notes: Iterable[str]) -> str:
    """Return the one of an import's notes that names the guessed encoding, or an empty string."""
    return next((note for note in notes if note.startswith(GUESSED)), "")


def _read_non_ascii_block(file: IO[bytes]) -> bytes:
    file.seek(0)
    # A block ends with its line, so that no character is cut in two.
    while block := file.read(MAX_LINE_LENGTH) + file.readline(MAX_LINE_LENGTH):
        if not block.isascii():
            break
    return block


def _guess_encoding(block: bytes) -> str:
    cells = list(dict.fromkeys(filterfalse(bytes.isascii, _CELL_BOUNDARY.split(block))))
    # A column of amounts says nothing about the language, but would outweigh the names.
    words = list(filterfalse(_AMOUNT.fullmatch, cells))
    if not words:
        return "windows-1252"
    candidates = list(_DETECTABLE)
    if any(_POUND in cell and _AMOUNT.fullmatch(cell) for cell in cells):
        candidates = [name for name, use in _DETECTABLE.items() if use == "Western European"]
    elif _ISO_CONTROL.search(block):  # ISO encodings have no letters in this range.
        candidates.remove("iso-8859-2")
    text = b" ".join(words[:_MAX_GUESSED_CELLS]) + b"\n"
    guess = chardet.detect(text, max_bytes=_MAX_GUESSED_BYTES, include_encodings=candidates, compat_names=False)
    return find_encoding(guess["encoding"] or "") or "windows-1252"
