"""Removes leftover temporary files from a partner's server.

Such files are left behind when a worker is killed or a connection breaks.
"""

import logging
from collections import defaultdict
from datetime import timedelta
from typing import Final
from uuid import UUID

from django.db.models import Max, Q

from exports import metrics
from exports.delivery.evidence import CleanedUp, Reply, encode
from exports.models import Destination, ExportAttemptEvent, ExportJob
from exports.models.base import ClockTimestamp
from exports.states import EventKind, Status
from exports.transports.sftp.delivery_connection import GRACE_SECONDS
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
        if _has_ended(attempt_id, terms, destination):
            results = [_remove(session, terms, destination, attempt_id, name) for name in names]
            removed += len(names)
            if all(results):
                _record_clean_up(attempt_id)


def _remove(session: SftpSession, terms: SftpTerms, destination: Destination, attempt_id: UUID, name: str) -> bool:
    response = session.remove(name, terms.temporary_folder)
    context = {"destination_id": str(destination.id), "attempt_id": str(attempt_id), "result": response.reply}
    logger.warning("orphaned_file_found", extra=context)
    metrics.removed_partner_files.inc(response.reply is Reply.ACCEPTED)
    return response.reply is Reply.ACCEPTED


def _record_clean_up(attempt_id: UUID) -> None:
    """Record the removal, so that the contacts of a failed delivery no longer count as received (invariant I14)."""
    failed = ExportJob.objects.filter(attempt_id=attempt_id, status=Status.FAILED, delivery_authorized_at__isnull=False)
    if job := failed.first():
        ExportAttemptEvent.objects.append_evidence(
            job_id=job.id, attempt_id=attempt_id, observed_by="rule:clean-up", detail=encode(CleanedUp())
        )


def _has_ended(attempt_id: UUID, terms: SftpTerms, destination: Destination) -> bool:
    """Return whether an export attempt has ended, so that its temporary files can be removed.

    The attempt must belong to the destination's tenant. Its last event must be older than the contract's
    `deadline_seconds` plus `GRACE_SECONDS`.

    Return False while the attempt is running or delivering. Also return False while the outcome is
    unknown, because the temporary files are needed as delivery evidence.
    """
    attempt_events = ExportAttemptEvent.objects.filter(attempt_id=attempt_id)
    jobs = attempt_events.filter(kind=EventKind.CLAIMED, job__tenant_id=destination.tenant_id).values("job_id")
    events = attempt_events.filter(job_id__in=jobs)
    needed = Q(job__attempt_id=attempt_id, job__status__in=(Status.RUNNING, Status.DELIVERING, Status.OUTCOME_UNKNOWN))
    last = events.exclude(needed).aggregate(at=Max("recorded_at"), now=Max(ClockTimestamp()))
    min_age = timedelta(seconds=terms.deadline_seconds + GRACE_SECONDS)
    return last["at"] is not None and last["now"] - last["at"] > min_age
