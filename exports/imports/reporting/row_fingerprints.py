"""Recognizes an unusable row in a source's later files, although its dates may have changed.

In doubt, two rows differ: that costs a confirmation, whereas taking one for the other would lose an objection.
"""

import re
import secrets
from collections.abc import Sequence
from typing import Final

from xxhash import xxh3_128_intdigest

from exports.contacts.spreadsheets import is_rounded
from exports.contacts.values import NO_RESULT, is_readable

_TIME: Final = re.compile(
    r"(?<![\w+.-])(20\d\d[/-][01]\d[/-][0-3]\d|[0-3]?\d[./-][0-3]?\d[./-]20\d\d)"
    r"([ T]\d\d?:\d\d(:\d\d(\.\d+)?)?( [AP]M)?)?(?![\d*])"
)
"""A date without separators is left alone, because it can be an ID or a phone number."""
_CONTROL_RECORD: Final = re.compile(r"\W*+(header|hdr|trailer|trl|footer|total|eof)[\W\d]*+", re.IGNORECASE)
"""A record such as `TRAILER,20270108,40`, whose numbers describe the file."""


def mask_times(text: str) -> str:
    return _TIME.sub("date", text)


def fingerprint_row(cells: Sequence[str]) -> int:
    """Return a number that is the same for a row's repetitions. It is random if other people's rows can look alike."""
    written = "\0".join(cells)
    is_illegible = not (is_readable(written) or any(map(str.isalnum, written)))
    if is_illegible or NO_RESULT in written or any(map(is_rounded, cells)):
        return secrets.randbits(128)

    control = _CONTROL_RECORD.fullmatch(_TIME.sub("", written))
    text = control[1] if control else mask_times(written)
    return xxh3_128_intdigest(text.encode(errors="surrogatepass"))
