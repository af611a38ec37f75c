"""Decides when a poll may remove what an attempt left on the partner's server."""

from datetime import timedelta
from uuid import UUID

from django.db.models import Max, Q

from exports.contracts.connection import ConnectionTerms
from exports.delivery.evidence import CleanedUp, encode
from exports.models import Destination, ExportAttemptEvent
from exports.models.base import ClockTimestamp
from exports.states import EventKind, Status
from exports.transports.remote.retries import GRACE_SECONDS


def record_clean_up(job_id: UUID, attempt_id: UUID) -> None:
    ExportAttemptEvent.objects.append_evidence(
        job_id=job_id, attempt_id=attempt_id, observed_by="rule:clean-up", detail=encode(CleanedUp())
    )


def has_ended(attempt_id: UUID, terms: ConnectionTerms, destination: Destination) -> bool:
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
