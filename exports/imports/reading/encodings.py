"""The character encodings that imported files can have."""

import codecs
from contextlib import suppress
from typing import Final

DETECTABLE: Final = {
    "windows-1252": "Western European",
    "windows-1250": "Central European",
    "windows-1251": "Cyrillic",
    "windows-1253": "Greek",
    "windows-1254": "Turkish",
    "windows-1255": "Hebrew",
    "windows-1256": "Arabic",
    "windows-1257": "Baltic",
    "macintosh": "Western European",
    "koi8-r": "Russian",
    "cp874": "Thai",
    "cp932": "Japanese, Windows",
    "euc-jis-2004": "Japanese, EUC-JP and its additions",
    "gb18030": "Simplified Chinese",
    "big5-hkscs": "Traditional Chinese, Big5 and its additions",
    "cp949": "Korean, Windows",
}
"""The candidates for a guess. A few names are little evidence, so each rare candidate adds wrong guesses.

ISO-8859-2 is none: it reads most names as Windows-1250 does, so a user would accept it, and later files would suffer.
"""

ENCODINGS: Final = {
    **dict.fromkeys(("utf-8", "utf-16", "utf-16-le", "utf-16-be", "utf-32"), "Unicode"),
    **DETECTABLE,
    **dict.fromkeys(("iso-8859-1", "iso-8859-15"), "Western European"),
    **dict.fromkeys(("iso-8859-4", "iso-8859-13"), "Baltic"),
    **dict.fromkeys(("cp437", "cp850", "cp852", "cp866"), "DOS"),
    **dict.fromkeys(("gbk", "gb2312"), "Simplified Chinese"),
    "iso-8859-2": "Central European",
    "iso-8859-5": "Cyrillic",
    "iso-8859-6": "Arabic",
    "iso-8859-7": "Greek",
    "iso-8859-8": "Hebrew",
    "iso-8859-9": "Turkish",
    "iso-8859-16": "Romanian",
    "windows-1258": "Vietnamese",
    "koi8-u": "Ukrainian",
    "big5": "Traditional Chinese",
    "euc-jp": "Japanese",
    "shift_jis": "Japanese",
    "euc-kr": "Korean",
    "ascii": "English",
}
"""The encodings that can be declared, each with a description of its use."""


def find_encoding(name: str) -> str | None:
    """Return the key of `ENCODINGS` for any of an encoding's names, such as `cp1250` or `Latin-2`."""
    if not name.isascii():  # Python has deprecated looking up such a name.
        return None
    with suppress(LookupError, ValueError):
        codec = codecs.lookup(name).name
        for encoding in ENCODINGS:
            if codecs.lookup(encoding).name == codec:
                return encoding
    return None
