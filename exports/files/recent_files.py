"""Finds the files that count for "not sent recently"."""

from typing import Final
from uuid import UUID

from exports.errors import SelectionError
from exports.files.new_opt_outs import has_new_opt_outs
from exports.files.sent_contacts import FileSearch, SentContacts
from exports.models import ExportJob
from exports.sql import execute

RECORDS_EXPIRED: Final = "It is no longer recorded whom one of the partners got in that period. Enter fewer days."

_FILES: Final = """
SELECT j.id, j.attempt_id, is_unfetched,
       CASE WHEN is_unfetched THEN exports_is_objected_to(j.tenant_id, j.attempt_id) END,
       f.rows = 0 OR EXISTS (SELECT FROM exported_contacts WHERE attempt_id = j.attempt_id)
FROM export_jobs j
JOIN authorized_files f ON f.attempt_id = j.attempt_id
LEFT JOIN stored_files stored ON stored.job_id = j.id,
LATERAL (SELECT stored.job_id IS NOT NULL AND NOT EXISTS (SELECT FROM downloads WHERE file_id = j.id)
                AS is_unfetched) download
WHERE j.tenant_id = %(tenant_id)s AND j.destination_id = ANY (%(partners)s::uuid[])
  AND j.delivery_authorized_at >= %(since)s
  AND j.status IN ('Delivering', 'Completed', 'OutcomeUnknown')
  AND j.delivery_key <> %(delivery_key)s
  AND f.counts ->> 'added' IS NULL
  AND NOT EXISTS (SELECT FROM recalls WHERE job_id = j.id AND state = 'Asked')
  AND NOT (is_unfetched AND (stored.deleted_at IS NOT NULL OR stored.expires_at <= clock_timestamp()))
"""
# Only earlier exports count, or two that leave out each other's partners would both omit a person.
_OPEN_OFFERS: Final = """
SELECT j.id FROM export_jobs j
WHERE j.tenant_id = %(tenant_id)s AND j.destination_id = ANY (%(partners)s::uuid[])
  AND j.status IN ('Queued', 'Running') AND j.stop_request_id IS NULL
  AND EXISTS (SELECT FROM links WHERE job_id = j.id AND expires_at > clock_timestamp())
  AND j.created_at < ALL (SELECT created_at FROM export_jobs
                          WHERE (tenant_id, delivery_key) = (%(tenant_id)s, %(delivery_key)s)
                            AND replaces_job_id IS NULL)
"""


def list_open_offers(search: FileSearch) -> list[UUID]:
    """Return the exports whose partner has a link, but whose file does not exist yet."""
    return [job_id for (job_id,) in execute(_OPEN_OFFERS, search._asdict())]


def find_sent_contacts(search: FileSearch) -> SentContacts:
    """Raise SelectionError if the record of a file that counts has expired."""
    attempt_ids = set()
    blocked_ids = []
    for job_id, attempt_id, is_unfetched, is_objected_to, is_recorded in execute(_FILES, search._asdict()):
        if is_unfetched and (is_objected_to or has_new_opt_outs(ExportJob.objects.get(id=job_id))):
            blocked_ids.append(job_id)
        elif is_recorded:
            attempt_ids.add(attempt_id)
        else:  # Its own contract version kept records for fewer days than today's does.
            raise SelectionError(RECORDS_EXPIRED)
    return SentContacts(search, frozenset(attempt_ids), blocked_ids)
