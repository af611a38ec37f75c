"""The links by which an API client follows an export to its replacement, and back."""

from collections.abc import Sequence
from typing import Final, NamedTuple
from uuid import UUID

from exports.sql import execute

# At most one replacement counts for uq_export_jobs_one_replacement. After a correction, it need not be the newest.
REPLACEMENT_ID: Final = """
    SELECT n.id FROM export_jobs n WHERE n.replaces_job_id = j.id
    ORDER BY n.status IN ('Canceled', 'Rejected', 'Stopped', 'Failed')
             AND n.failure_reason IS DISTINCT FROM 'OriginalDelivered',
             n.created_at DESC
    LIMIT 1"""
"""A subquery for the replacement of the export `j`."""
_LINKS: Final = f"""
    SELECT j.id, j.replaces_job_id, ({REPLACEMENT_ID}) FROM export_jobs j WHERE j.id = ANY (%(ids)s::uuid[])"""


class ReplacementLinks(NamedTuple):
    replaces_job_id: UUID | None = None
    replacement_id: UUID | None = None


def find_replacement_links(job_ids: Sequence[UUID]) -> dict[UUID | None, ReplacementLinks]:
    if not job_ids:
        return {}
    rows = execute(_LINKS, {"ids": list(job_ids)}, prepare=False)
    return {job_id: ReplacementLinks(original_id, replacement_id) for job_id, original_id, replacement_id in rows}
