"""Notices unusable rows that may have asked for someone to be left out."""

from collections.abc import Iterator
from typing import Final

from exports.contacts.matching.identifiers import get_hasher
from exports.imports.history import find_completed
from exports.imports.report import Report, format_lines
from exports.models import ContactImport
from exports.models.import_fields import Risk

_MAX_NAMED_RUNS: Final = 5


def check_lost_rows(record: ContactImport, report: Report, effect: str) -> Iterator[Risk]:
    """Yield a risk with the sentence `effect`, unless an import from the same source has gone without the same rows.

    A register can keep a row that nobody here may correct, which must not hold exports every night.
    """
    if not report.lost_rows:
        return
    # The digest is keyed, so that it cannot be traced to a person.
    digest = get_hasher(record.tenant_id).hash_id(str(sum(set(report.lost_rows.values()))))
    if find_completed(record).filter(risks__contains=[{"lost_rows": digest}]).exists():
        return
    lines = format_lines(sorted(report.lost_rows), _MAX_NAMED_RUNS)
    summary = f"Rows that cannot be used: {len(report.lost_rows):,} ({lines})."
    yield Risk(
        summary, f"{effect} Correct them if you can. Once confirmed, the same rows are accepted.", lost_rows=digest
    )
