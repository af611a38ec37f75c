"""Notices unusable rows that may have asked for someone to be left out."""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from exports.contacts.matching.identifiers import get_hasher
from exports.imports.feeds.matching import FeedMatch
from exports.imports.reporting.report import Report, format_lines
from exports.models import ContactImport
from exports.models.import_fields import Risk, RiskKind

MAX_REMEMBERED_ROWS: Final = 1_000
"""More rows than these are remembered only as a whole."""
_MAX_NAMED_RUNS: Final = 5


def check_lost_rows(match: FeedMatch, report: Report, effect: str) -> Iterator[Risk]:
    """Yield a risk with the sentence `effect`, unless the feed has gone without all these rows before.

    A register can keep a row that nobody here may correct, which must not hold exports every night.
    """
    if not report.lost_rows:
        return
    digests = _hash_rows(match.record, report)
    if any(set(digests) <= set(risk.lost_rows) for risk in match.feed.accepted_risks):
        return

    lines = format_lines(sorted(report.lost_rows), _MAX_NAMED_RUNS)
    summary = f"Rows that cannot be used: {len(report.lost_rows):,} ({lines})."
    yield Risk(RiskKind.LOST_ROWS, summary, f"{effect} Correct the file if you can.", lost_rows=digests)


def _hash_rows(record: ContactImport, report: Report) -> tuple[int, ...]:
    """Return digests that are keyed, so that they cannot be traced to a person."""
    rows = list(report.lost_rows.values())
    if len(rows) > MAX_REMEMBERED_ROWS:
        rows = [sum(rows)]

    hasher = get_hasher(record.tenant_id)
    digests = []
    for row, count in Counter(rows).items():
        # Equal rows can be different people, such as namesakes without an address.
        digests += [hasher.hash_id(f"{row} {nth}") for nth in range(count)]
    return tuple(digests)
