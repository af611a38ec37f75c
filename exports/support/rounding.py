"""Rounds counts of contacts for users who may not view contacts. See "Match counts" in docs/security.md."""

from typing import Final

MIN_SHOWN_COUNT: Final = 10


def round_count(count: int) -> int | None:
    """Round to two significant digits, and never finer than to ten. A count below ten is None."""
    if count < MIN_SHOWN_COUNT:
        return None
    return round(count, -max(1, len(str(count)) - 2))


def describe_rounded(count: int | None) -> str:
    """Return a result of `round_count()` as text, such as "about 2,000"."""
    return f"fewer than {MIN_SHOWN_COUNT}" if count is None else f"about {count:,}"
