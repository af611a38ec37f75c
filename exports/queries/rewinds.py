"""Queries about database rewinds. A rewind is a restore or failover that lost committed data.

One query finds the rewind that is waiting for review. Another finds gaps in the records. A gap is a
period in which files may have been sent, but the database has lost the record of which contacts they
contained (invariant I14).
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

    After a restore or failover, the partners' servers are scanned for files. `scans` lists the scans that
    found at least one file. It covers only the tenant that was passed to `find_disclosure_gaps()`.
    """

    start: datetime
    end: datetime
    scans: list[RewindScan]


def find_disclosure_gaps(tenant_id: UUID) -> list[DisclosureGap]:
    """Return the periods in which contacts may have been exported without a record, newest first.

    Each period is the time that was lost in a database rewind, such as a restore from backup. The contents
    of the files sent during that period are unknown, so those files may include any contact.
    """
    with_files = RewindScan.objects.filter(destination__tenant_id=tenant_id).exclude(files=[])
    scans = with_files.select_related("destination").order_by("destination__name")
    return [
        DisclosureGap(rewind.lost_from, rewind.detected_at, [scan for scan in scans if scan.rewind_id == rewind.pk])
        for rewind in DatabaseRewind.objects.order_by("-detected_at")
    ]
