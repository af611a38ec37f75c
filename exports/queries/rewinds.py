"""Queries about database rewinds. A rewind is a restore or failover that lost committed data.

One query finds the rewind that is waiting for review. Another finds gaps, which are the periods whose
records were lost. Files may have been sent during a gap. The database has no record of which contacts
were in those files (invariant I14).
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
    """A period whose delivery records may be incomplete because of a database restore or failover.

    After a restore or failover, each partner's server is scanned for files. The `scans` attribute
    contains each scan that found at least one file. Only partners of the tenant passed to
    `find_disclosure_gaps()` are included.
    """

    start: datetime
    end: datetime
    scans: list[RewindScan]


def find_disclosure_gaps(tenant_id: UUID) -> list[DisclosureGap]:
    """Return the periods in which contacts may have been exported without a record, newest first.

    A database rewind, such as a restore from backup, loses the records of one such period. The contents
    of the files sent during that period are unknown, so those files may include any contact.
    """
    with_files = RewindScan.objects.filter(destination__tenant_id=tenant_id).exclude(files=[])
    scans = with_files.select_related("destination").order_by("destination__name")
    return [
        DisclosureGap(rewind.lost_from, rewind.detected_at, [scan for scan in scans if scan.rewind_id == rewind.pk])
        for rewind in DatabaseRewind.objects.order_by("-detected_at")
    ]
