"""Spells text in ASCII.

This happens in SQL, because maximum lengths, quoting, previews and the comparison of deltas must see the final text.
"""

import json
from functools import cache
from itertools import chain
from typing import Final

from anyascii import anyascii
from psycopg import sql

_TRANSLITERATED: Final = (
    range(0x0080, 0x0530),  # Latin, accents, Greek and Cyrillic
    range(0x1E00, 0x1F00),  # more Latin, as in Vietnamese
    range(0x2000, 0x2150),  # punctuation, currencies and signs such as №
)
"""Other scripts cannot be spelled letter by letter: a Chinese character has another sound in a Japanese name."""
_ASCII: Final = sql.SQL("""
CASE WHEN octet_length({text}) = length({text}) THEN {text}
ELSE (SELECT string_agg(coalesce({spellings}::jsonb ->> letter, letter), '' ORDER BY place)
      FROM unnest(string_to_array({text}, NULL)) WITH ORDINALITY AS letters (letter, place)) END""")


def compose_ascii(text: sql.Composable) -> sql.Composed:
    """Return `text` with "Jose" for "José". A character without a spelling in ASCII is kept."""
    return _ASCII.format(text=text, spellings=_dump_spellings())


@cache
def _dump_spellings() -> str:
    spellings = {letter: anyascii(letter) for letter in map(chr, chain(*_TRANSLITERATED))}
    spellings |= dict.fromkeys("\u0085\u2028\u2029", "\n")  # The contract decides what becomes of line breaks.
    return json.dumps(spellings, ensure_ascii=False, separators=(",", ":"))
