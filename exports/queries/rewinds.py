"""Queries about database rewinds (restores or failovers that lost committed data).

They find the rewind that awaits review, and the periods for which disclosure records may be missing (invariant I14).
"""

from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from exports.models import DatabaseRewind, RewindScan


def find_open_rewind() -> DatabaseRewind | None:
    """Return the database rewind that awaits review, if any. Only one rewind can be open at a time."""
    return DatabaseRewind.objects.filter(hold__ended_at=None).first()


@dataclass(frozen=True, slots=True)
class DisclosureGap:
    """A period whose records were lost in a database rewind. Files may have been sent during this period.

    `scans` lists the searches of partners' servers that found files. Only the tenant's own partners are included.
    """

    start: datetime
    end: datetime
    scans: list[RewindScan]


def find_disclosure_gaps(tenant_id: UUID) -> list[DisclosureGap]:
    """Return the periods whose disclosure records may have been lost in a database rewind, newest first.

    There is no record of what the files sent in these periods contained, so they may include any contact.
    """
    with_files = RewindScan.objects.filter(destination__tenant_id=tenant_id).exclude(files=[])
    scans = with_files.select_related("destination").order_by("destination__name")
    return [
        DisclosureGap(rewind.lost_from, rewind.detected_at, [scan for scan in scans if scan.rewind_id == rewind.pk])
        for rewind in DatabaseRewind.objects.order_by("-detected_at")
    ]
