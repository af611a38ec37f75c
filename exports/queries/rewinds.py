"""The open database rewind, and the gaps that rewinds leave in the disclosure records (I14)."""

from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from exports.models import DatabaseRewind, RewindScan


def find_open_rewind() -> DatabaseRewind | None:
    """Return the rewind that is waiting for review. There is at most one."""
    return DatabaseRewind.objects.filter(hold__ended_at=None).first()


@dataclass(frozen=True, slots=True)
class DisclosureGap:
    """A period in which exports may have been sent without a surviving record.

    `scans` lists the scans that found files at the tenant's partners.
    """

    start: datetime
    end: datetime
    scans: list[RewindScan]


def find_disclosure_gaps(tenant_id: UUID) -> list[DisclosureGap]:
    """Return every gap, newest first. The content of the files is unknown, so they may contain any contact."""
    with_files = RewindScan.objects.filter(destination__tenant_id=tenant_id).exclude(files=[])
    scans = with_files.select_related("destination").order_by("destination__name")
    return [
        DisclosureGap(rewind.lost_from, rewind.detected_at, [scan for scan in scans if scan.rewind_id == rewind.pk])
        for rewind in DatabaseRewind.objects.order_by("-detected_at")
    ]
