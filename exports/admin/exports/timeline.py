"""The timeline and the progress stages of an export."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime

from exports.admin.formats import clock_tag, format_duration
from exports.admin.status_text import OUTCOMES, StatusText, label_hold, label_outcome
from exports.models import ExportAttemptEvent
from exports.queries.evidence_text import describe_evidence, format_actor
from exports.queries.history import History
from exports.states import RETURNED, TERMINAL, EventKind, Status
from exports.support.printable import make_printable


@dataclass(frozen=True, slots=True)
class Entry:
    """One entry in an export's timeline."""

    at: datetime
    title: str
    actor: str = ""
    note: str = ""

    @property
    def by(self) -> str:
        """The name of the user, API client or schedule that caused this entry.

        Empty if the entry was caused by a background process.
        """
        return format_actor(self.actor) if self.actor.startswith(("user:", "client:", "schedule:")) else ""


TITLES: Mapping[EventKind, str] = {
    EventKind.DELIVERY_AUTHORIZED: "Delivery authorized",
    EventKind.STOPPED: "Stopped before delivery",
    EventKind.FAILED: "Failed before delivery",
    EventKind.FINISHED: "Delivery ended",
    EventKind.REQUEUED_BY_RECOVERY: "Our worker was lost; queued again",
    EventKind.STOPPED_BY_RECOVERY: "Stopped as requested",
    EventKind.ATTEMPTS_EXHAUSTED: "No attempts left",
    EventKind.RESOLVED_BY_RECOVERY: "Our worker was lost; outcome determined from the evidence",
    EventKind.RECONCILED: "Reconciled",
    EventKind.CORRECTED: "Record corrected",
}


def build_timeline(history: History) -> list[Entry]:
    """Return everything that happened to an export, newest first."""
    entries = [*_list_decisions(history), *_list_holds(history), *(_describe(each, history) for each in history.events)]
    # The sort is stable, so entries with the same time keep their causal order.
    return sorted(entries, key=lambda entry: entry.at)[::-1]


def _list_decisions(history: History) -> Iterator[Entry]:
    job = history.job
    title = "Created" if job.replaces_job_id is None else "Created as a replacement"
    yield Entry(job.created_at, title, job.created_by, job.replacement_reason or "")
    for change in history.terms:
        title = f"Partner changed from {change.from_destination.name} to {change.to_destination.name}"
        yield Entry(change.recorded_at, title, change.changed_by, change.reason or "")
    for request in history.cancellations:
        title = f"Cancellation request: {OUTCOMES[request.outcome]}"
        yield Entry(request.recorded_at, title, request.requested_by, request.reason or "")
    for rejection in history.rejections:
        yield Entry(rejection.recorded_at, "Not allowed", note=" ".join(map(str, rejection.reasons)))
    for dismissal in history.dismissals:
        title = "Dismissal undone" if dismissal.is_undone else "Dismissed"
        yield Entry(dismissal.recorded_at, title, dismissal.recorded_by, dismissal.reason)


def _list_holds(history: History) -> Iterator[Entry]:
    for hold in history.holds:
        began = max(hold.created_at, history.job.created_at)
        yield Entry(began, f"On hold: {label_hold(hold)}", hold.created_by, hold.reason)
        if hold.ended_at is not None and (history.waited_until is None or hold.ended_at <= history.waited_until):
            yield Entry(hold.ended_at, "Hold ended", hold.ended_by or "", hold.ended_reason or "")


def _describe(event: ExportAttemptEvent, history: History) -> Entry:
    at = event.recorded_at
    actor = event.observed_by or ""
    match kind := EventKind(event.kind):
        case EventKind.DELIVERY_EVIDENCE:
            return Entry(at, describe_evidence(history.evidence[event.id]), actor)
        case EventKind.CLAIMED:
            number = sum(each.kind == kind and each.id <= event.id for each in history.events)
            return Entry(at, f"Attempt {number} started")
        case EventKind.REQUEUED_BY_RECOVERY if event.detail == RETURNED:
            return Entry(at, "Queued again; the attempt does not count")
        case EventKind.DELIVERY_AUTHORIZED | EventKind.STOPPED:
            return Entry(at, TITLES[kind])
    return Entry(at, TITLES[kind], actor, make_printable(label_outcome(event)))


@dataclass(frozen=True, slots=True)
class Stage:
    """One segment of an export's progress bar.

    `tone` is the segment's color, or an empty string if the export has not reached this stage.
    """

    label: str
    note: str = ""
    tone: str = ""


def build_stages(history: History, state: StatusText) -> list[Stage]:
    """Return all four stages of an export's progress bar, including those the export has not reached."""
    job = history.job
    times = {event.kind: event.recorded_at for event in history.attempt_events}
    passed = []
    if job.status not in {Status.QUEUED, Status.CANCELED, Status.REJECTED}:
        passed.append(Stage("Queued", clock_tag(job.created_at, job.created_at), "green"))
    if job.delivery_authorized_at is not None:
        passed.append(Stage("Prepared", _measure(times.get(EventKind.CLAIMED), job.delivery_authorized_at), "green"))
    if job.status in {Status.COMPLETED, Status.OUTCOME_UNKNOWN}:
        passed.append(Stage("Sent", _measure(job.delivery_authorized_at, times.get(EventKind.FINISHED)), "green"))

    current = Stage(state.badge.label, clock_tag(history.since, job.created_at), state.badge.tone)
    if state.badge.tone == "blue" and state.summary:
        current = replace(current, note=state.summary)
    note = "Not reached" if job.status in TERMINAL else ""
    remaining = [Stage(label, note) for label in ("Prepare", "Send", "Confirm")]
    return [*passed, current, *remaining[len(passed) :]]


def _measure(start: datetime | None, end: datetime | None) -> str:
    return format_duration(end - start) if start and end else ""
