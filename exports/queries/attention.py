"""Which exports need a person, and where exports wait longer than they should.

Each question is bounded and answered by an index, at the same cost however many exports there are.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import BooleanField, Exists, F, Func, OuterRef, Q, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce, Now

from exports.access import TenantScope
from exports.delivery.verdicts.evidence import decode
from exports.models import (
    AttemptProgress,
    Destination,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    Hold,
    SetAside,
)
from exports.queries.evidence_text import contradicts
from exports.queries.exports import any_of, visible_exports
from exports.queries.holds import ActiveHold, find_holds
from exports.states import EventKind, HoldCause, Status

MOST_EXPORTS = 5_000
"""Exports found to need a person, the oldest; whoever has more acts on these first."""
MOST_LATE = 1_000
"""Late records looked at, the newest."""
MAX_WAITING = 50
"""Queued exports counted per destination."""
MAX_STUCK = 50
MIN_WAIT = timedelta(seconds=30)
"""Exports normally start within seconds, so a shorter wait is not reported."""
STUCK_AFTER = timedelta(minutes=2)

WRITTEN_ON_THE_WAY = (
    r'^\{"kind":"(about_to_publish|published|not_published|interrupted'
    r'|acknowledged","binding":"[a-z]+","accepted":true)'
)
"""How the records begin that an attempt writes before its end, and the acknowledgments that a partner sends for every
delivery. ix_x_attempt_events_late leaves out the same, to the letter."""


def find_attention(scope: TenantScope, most: int = MOST_EXPORTS) -> list[UUID]:
    """Return the exports in scope that need a person, by id.

    They failed or may not have arrived, and nobody has sent them again or set them aside; their file looked wrong; or
    evidence that came later says otherwise than their record.
    """
    guards = Hold.objects.filter(
        cause=HoldCause.GUARD, ended_at=None, job_id=OuterRef("id"), version=OuterRef("version")
    )
    guarded = Hold.objects.filter(cause=HoldCause.GUARD, ended_at=None).values("job_id")[:most]
    queued = scope.narrow(ExportJob.objects.filter(Exists(guards), id__in=guarded, status=Status.QUEUED))
    failed = find_open_failures(scope).order_by("created_at", "id").values_list("id", flat=True)[:most]
    found = dict.fromkeys([*failed, *queued.values_list("id", flat=True), *_find_contradictions(scope)])
    return list(found)[:most]


def find_open_failures(scope: TenantScope) -> QuerySet[ExportJob]:
    """Return the Failed and OutcomeUnknown exports that were neither replaced nor dismissed."""
    original = Coalesce(OuterRef("replaces_job_id"), OuterRef("id"))
    again = ExportJob.objects.filter(replaces_job_id=original, created_at__gt=OuterRef("created_at"))
    sent_again = again.exclude(status__in=(Status.CANCELED, Status.STOPPED, Status.REJECTED))
    arrived = ExportJob.objects.filter(id=OuterRef("replaces_job_id"), status=Status.COMPLETED)
    failed = scope.narrow(ExportJob.objects.filter(status__in=(Status.FAILED, Status.OUTCOME_UNKNOWN)))
    return failed.exclude(Exists(sent_again)).exclude(Exists(arrived)).filter(_is_not_set_aside())


def _is_not_set_aside() -> Coalesce:
    """Return the condition that nobody has set an export of the outer query aside, or that it was taken back."""
    latest = SetAside.objects.filter(job_id=OuterRef("id")).order_by("-id").values("is_undone")[:1]
    return Coalesce(Subquery(latest), Value(True))  # noqa: FBT003 - a value of SQL


class _Unlike(Func):
    """Whether a text does not match a pattern, as the index has it."""

    template = "%(expressions)s"
    arg_joiner = " !~ "
    output_field = BooleanField()


def _find_contradictions(scope: TenantScope) -> Iterator[UUID]:
    """Yield exports of which evidence that came late says something else than is recorded, and nobody set that aside.

    It is what partners and people have said, and what a worker found after a person had decided.
    """
    moves = ExportAttemptEvent.objects.exclude(kind=EventKind.DELIVERY_EVIDENCE).order_by("-id")
    later = moves.filter(job_id=OuterRef("job_id"), attempt_id=OuterRef("attempt_id"), id__gt=OuterRef("id"))
    evidence = ExportAttemptEvent.objects.filter(kind=EventKind.DELIVERY_EVIDENCE).order_by("-id")
    decided = moves.filter(kind__in=(EventKind.RECONCILED, EventKind.CORRECTED)).values_list("job_id", flat=True)
    from_outside = evidence.filter(_Unlike(F("detail"), Value(WRITTEN_ON_THE_WAY)))
    late = [
        event
        for rows in (from_outside, evidence.filter(job_id__in=list(decided[:MOST_LATE])))
        for event in rows.exclude(Exists(later)).only("job_id", "attempt_id", "detail")[:MOST_LATE]
    ]
    candidates = ExportJob.objects.filter(any_of("id", {event.job_id for event in late}), _is_not_set_aside())
    compared = ("status", "attempt_id", "expected_file_name", "expected_file_bytes", "expected_file_sha256")
    jobs = scope.narrow(candidates).only(*compared).in_bulk()
    for event in late:
        if event.job_id in jobs and contradicts(jobs[event.job_id], event, decode(event.detail)):
            yield event.job_id


@dataclass(frozen=True, slots=True)
class Waiting:
    """Exports that wait to be sent to one destination: how many, since when, and what holds them if anything does."""

    destination: Destination
    count: int
    since: datetime
    held: ActiveHold | None


def find_waiting(scope: TenantScope) -> list[Waiting]:
    """Return the destinations with waiting exports, longest wait first. Exports with their own hold are not counted."""
    own_hold = Hold.objects.filter(job_id=OuterRef("id"), version=OuterRef("version"), ended_at=None)
    delay = Hold.objects.filter(job_id=OuterRef("id"), cause=HoldCause.DELAYED)
    start = Coalesce(delay.values(end=Coalesce("ended_at", "until")), "created_at")
    queued = ExportJob.objects.annotate(start=start).filter(
        ~Exists(own_hold), destination_id=OuterRef("id"), status=Status.QUEUED, start__lt=Now() - MIN_WAIT
    )
    created = ArraySubquery(queued.order_by("woken_at").values("start")[:MAX_WAITING])
    destinations = [each for each in scope.narrow(Destination.objects.annotate(created=created)) if each.created]
    # An unsaved export stands in for all those that wait at its destination.
    holds = find_holds(
        ExportJob(id=each.id, tenant_id=each.tenant_id, destination=each, status=Status.QUEUED) for each in destinations
    )
    waiting = [Waiting(each, len(each.created), min(each.created), holds.get(each.id)) for each in destinations]
    return sorted(waiting, key=lambda each: each.since)


def find_proposals(scope: TenantScope) -> QuerySet[DestinationContract]:
    """Return the contract versions that await approval, oldest first."""
    versions = DestinationContract.objects.all()
    newer = versions.filter(destination_id=OuterRef("destination_id"), version__gt=OuterRef("version"))
    active = Destination.objects.filter(active_contract_id=OuterRef("id"))
    proposed = versions.filter(~Exists(newer), ~Exists(active), decision=None).select_related("destination")
    return scope.narrow(proposed, "destination__tenant_id").defer("terms").order_by("created_at")


def find_stuck_uploads(scope: TenantScope) -> list[tuple[ExportJob, str | None]]:
    """Return deliveries that are failing, with the server's error, or that stalled for `STUCK_AFTER`, with None."""
    threshold = Now() - STUCK_AFTER
    progress = AttemptProgress.objects.filter(attempt_id=OuterRef("attempt_id"), updated_at__gt=threshold)
    errors = Hold.objects.filter(
        destination_id=OuterRef("destination_id"), ended_at=None, cause__in=(HoldCause.REFUSED, HoldCause.UNREACHABLE)
    )
    delivering = visible_exports(scope).filter(status=Status.DELIVERING)
    # Scalar subqueries use the indexes; an EXISTS under OR is planned as a scan of the whole table.
    stuck = delivering.annotate(
        error=Subquery(errors.values("reason")[:1]), progressed_at=Subquery(progress.values("updated_at"))
    ).filter(Q(error__isnull=False) | Q(delivery_authorized_at__lt=threshold, progressed_at=None))
    return [(job, job.error) for job in stuck.order_by("created_at")[:MAX_STUCK]]
