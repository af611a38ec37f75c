"""Removes leftover temporary files from a partner's server.

Such files are left behind when a worker is killed or a connection breaks.
"""

import logging
from collections import defaultdict
from typing import Final
from uuid import UUID

from exports import metrics
from exports.delivery.evidence import Reply
from exports.models import Destination, ExportJob
from exports.states import Status
from exports.transports.remote.clean_up import has_ended, record_clean_up
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.temporary_files import parse_temporary_name
from exports.transports.sftp.terms import SftpTerms

logger = logging.getLogger(__name__)

MAX_REMOVALS_PER_POLL: Final = 200
"""The maximum number of files to remove per poll. This limits the load on the partner's server."""


def remove_orphaned_files(session: SftpSession, terms: SftpTerms, destination: Destination) -> None:
    """Remove leftover files from the temporary folder on the partner's server.

    A file is removed only if its export attempt has ended. Other tenants' files are never removed.
    """
    names_by_attempt: dict[UUID, list[str]] = defaultdict(list)
    for name in session.list_names(terms.temporary_folder) or {}:
        if attempt_id := parse_temporary_name(terms, name):
            names_by_attempt[attempt_id].append(name)
    removed = 0
    for attempt_id, names in names_by_attempt.items():
        if removed >= MAX_REMOVALS_PER_POLL:
            return
        if has_ended(attempt_id, terms, destination):
            results = [_remove(session, terms, destination, attempt_id, name) for name in names]
            removed += len(names)
            if all(results):
                _record_clean_up(attempt_id)


def _remove(session: SftpSession, terms: SftpTerms, destination: Destination, attempt_id: UUID, name: str) -> bool:
    response = session.remove(name, terms.temporary_folder)
    context = {"destination_id": str(destination.id), "attempt_id": str(attempt_id), "result": response.reply}
    logger.warning("orphaned_file_found", extra=context)
    is_removed = response.reply is Reply.ACCEPTED
    if is_removed:
        metrics.removed_partner_files.inc()
    return is_removed


def _record_clean_up(attempt_id: UUID) -> None:
    """Record the removal, so that the contacts of a failed delivery no longer count as received (invariant I14)."""
    failed = ExportJob.objects.filter(attempt_id=attempt_id, status=Status.FAILED, delivery_authorized_at__isnull=False)
    if job := failed.first():
        record_clean_up(job.id, attempt_id)
