"""Ends a partnership for good. The partner's exports, contracts and disclosure records stay."""

from uuid import uuid4

from django.db import transaction
from django.db.models import Q, QuerySet

from exports.actions.request_cancellation import CancellationInput, request_cancellation
from exports.choices import Approval
from exports.contracts.versions import load_versions
from exports.files.baseline import reset_baseline
from exports.models import AuditEntry, ContractDecision, Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import Status

ARCHIVED = "The partner was archived."


def find_cancellable(destination: Destination) -> QuerySet[ExportJob]:
    """Return the exports that are queued, or running without a request to stop."""
    is_cancellable = Q(status=Status.QUEUED) | Q(status=Status.RUNNING, stop_request_id=None)
    return ExportJob.objects.filter(is_cancellable, destination=destination)


def find_delivering(destination: Destination) -> QuerySet[ExportJob]:
    return ExportJob.objects.filter(destination=destination, status=Status.DELIVERING)


def archive_destination(destination: Destination, *, archived_by: str, reason: str) -> bool:
    """Disable a partner, cancel its exports, and archive it. Idempotent. The caller must check the user's permission.

    A delivery cannot be cancelled, and its recovery needs the credential that archiving deletes. If one is in
    progress, or an export could not be cancelled, the partner is therefore left disabled and False is returned.
    An interrupted call leaves the same state.
    """
    # Committed first, so that the policy rejects any export that the following query misses.
    with transaction.atomic(durable=True):
        if Destination.objects.filter(id=destination.id, is_enabled=True).update(is_enabled=False):
            AuditEntry.objects.record(archived_by, "Disabled partner", destination, "In order to archive it.")

    for job_id in list(find_cancellable(destination).values_list("id", flat=True)):
        request_cancellation(
            CancellationInput(
                tenant_id=destination.tenant_id,
                job_id=job_id,
                request_id=uuid4(),
                requested_by=archived_by,
                reason=f"Archiving the partner: {reason}",
            )
        )

    with transaction.atomic(durable=True):
        locked = Destination.objects.select_for_update(no_key=True).get(id=destination.id)
        if locked.archived_at:
            return True
        # One query, so that an export cannot slip from one set to the other unseen.
        unfinished = find_cancellable(locked) | find_delivering(locked)
        if locked.is_enabled or unfinished.exists():
            return False
        _archive(locked, archived_by)
        AuditEntry.objects.record(archived_by, "Archived partner", locked, reason)
    return True


def _archive(destination: Destination, archived_by: str) -> None:
    # The trigger tg_destinations_archive deletes the credentials, which this role may not do itself.
    Destination.objects.filter(id=destination.id).update(archived_at=ClockTimestamp())
    destination.schedules.update(next_run_at=None, problem="")
    destination.drafts.all().delete()

    if proposed := load_versions(destination).proposed:
        ContractDecision.objects.create(
            contract=proposed,
            decision=Approval.DECLINED,
            proposed_by=proposed.created_by,
            decided_by=archived_by,
            reason=ARCHIVED,
        )

    holds = Hold.objects.filter(destination=destination, job_id=None, ended_at=None)
    holds.update(ended_at=ClockTimestamp(), ended_by=archived_by, ended_reason=ARCHIVED)

    # Otherwise an erasure would wait forever for a delta that removes the person. This comes last, because its lock
    # blocks a scheduled run, which holds the schedule's lock.
    reset_baseline(destination.id)
