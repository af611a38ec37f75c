"""Recognizes an unusable row in a source's later files, although its dates may have changed."""

import re
import secrets
from collections.abc import Sequence
from typing import Final

from xxhash import xxh3_128_intdigest

from exports.contacts.values import is_readable

_TIME: Final = re.compile(
    r"(?<![\d+.-])(20\d\d-[01]\d-[0-3]\d|20\d\d[01]\d[0-3]\d|[0-3]?\d[./][0-3]?\d[./]20\d\d)"
    r"([ T]\d\d?:\d\d(:\d\d(\.\d+)?)?)?(?![\d*])"
)
_TRAILER: Final = re.compile(r"\W*+([^\W\d]++)[\0\s,;|]++\d++[\0\s,;|]*+")
"""A word and a count, which is what `TRAILER,20270108,40` leaves without its date."""


def mask_times(text: str) -> str:
    return _TIME.sub("date", text)


def fingerprint_row(cells: Sequence[str]) -> int:
    """Return a number that is the same for a row's repetitions. It is random if nothing of the row can be read."""
    written = "\0".join(cells)
    if not (is_readable(written) or any(map(str.isalnum, written))):
        return secrets.randbits(128)

    text = mask_times(written)
    if text != written and (trailer := _TRAILER.fullmatch(_TIME.sub("", written))):
        text = trailer[1]
    return xxh3_128_intdigest(text.encode(errors="surrogatepass"))
