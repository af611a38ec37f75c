"""Messages about an export's status, its next step, its holds and the outcome of a cancellation request."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import NamedTuple, assert_never

from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.text import capfirst

from exports.admin.base.formats import moment_tag, render_component
from exports.admin.base.views import Notice
from exports.choices import HoldCause
from exports.contracts.versions import read_contract
from exports.delivery.statements import describe_differences, find_current_statement
from exports.models import (
    AttemptProgress,
    CancellationRequest,
    Download,
    ExportAttemptEvent,
    ExportJob,
    Hold,
)
from exports.operations import health
from exports.queries.delivery_case import read_expected_file
from exports.queries.evidence_text import (
    NOTHING_SENT,
    describe_contradiction,
    describe_failure,
    describe_grounds,
    describe_lost_delivery,
    describe_proof,
    failure_detail,
    format_actor,
    format_size,
    summarize_failure,
)
from exports.queries.history import History
from exports.queries.holds import ActiveHold, Scope, scope_of
from exports.states import TERMINAL, CancellationOutcome, EventKind, Status
from exports.support.printable import make_printable

MAX_COUNTDOWN_SECONDS = 300
"""The longest wait that is shown as a countdown. For a longer wait, the start time is shown."""


@dataclass(frozen=True, slots=True)
class Badge:
    """A colored status label. `mark` is a decorative symbol."""

    tone: str
    label: str
    mark: str = ""


BADGES: Mapping[str, Badge] = {
    Status.QUEUED: Badge("grey", "Waiting", mark="○"),
    Status.RUNNING: Badge("blue", "Preparing", mark="◔"),
    Status.DELIVERING: Badge("blue", "Sending", mark="◑"),
    Status.COMPLETED: Badge("green", "Delivered", mark="●"),
    Status.CANCELED: Badge("grey", "Cancelled", mark="⊘"),
    Status.STOPPED: Badge("grey", "Stopped", mark="⊘"),
    Status.REJECTED: Badge("grey", "Rejected", mark="✕"),
    Status.FAILED: Badge("red", "Failed", mark="✕"),
    Status.OUTCOME_UNKNOWN: Badge("amber", "Outcome unknown", mark="?"),
}
ON_HOLD = Badge("grey", "On hold", mark="‖")
STOPPING = Badge("amber", "Stopping", mark="◔")
SERVER_PROBLEM = Badge("amber", "Sending", mark="◑")
DISPUTED = Badge("amber", "Disputed", mark="!")
STORED = Badge("green", "Stored for download", mark="●")
READY = Badge("blue", "Ready to download", mark="↓")
OBJECTED_TO = Badge("amber", "Cannot be downloaded", mark="⊘")
DOWNLOADED = Badge("green", "Downloaded", mark="●")
POSSIBLY_DOWNLOADED = Badge("amber", "Possibly downloaded", mark="?")
NEVER_DOWNLOADED = Badge("grey", "Never downloaded", mark="⊘")


@dataclass(frozen=True, slots=True)
class StatusText:
    """The text that describes an export's status.

    The export's page shows `headline` and `detail`. Lists show the one-line `summary`.
    """

    badge: Badge
    headline: str
    detail: str
    summary: str = ""

    @property
    def text(self) -> SafeString:
        return format_html("{} {}", self.headline, self.detail)


def describe_status(history: History, held: ActiveHold | None = None, doubt: str = "") -> StatusText:
    """Put an export's status into words. If it has ended, a `doubt` replaces the claim that nothing was sent."""
    status = Status(history.job.status)
    badge = BADGES[history.job.status]
    match status:
        case Status.QUEUED:
            return _describe_queued(held)
        case Status.RUNNING:
            return _describe_running(history)
        case Status.DELIVERING:
            return _describe_delivering(history, held)
        case Status.COMPLETED:
            return _describe_completed(history)
        case Status.CANCELED:
            headline = "Cancelled while waiting." if history.events else "Cancelled before it started."
            return StatusText(badge, headline, doubt or NOTHING_SENT, _summarize_request(history.cancellation))
        case Status.STOPPED:
            summary = _summarize_request(history.stop_request)
            return StatusText(badge, "Stopped before delivery.", doubt or NOTHING_SENT, summary)
        case Status.REJECTED:
            reasons = " ".join(map(str, history.rejections[-1].reasons)) if history.rejections else ""
            return StatusText(badge, "Rejected:", f"{reasons} {doubt or NOTHING_SENT}", reasons)
        case Status.OUTCOME_UNKNOWN:
            return _add_contradiction(_describe_unknown(history), history)
        case Status.FAILED:
            text = StatusText(badge, "Failed.", describe_failure(history, doubt), summarize_failure(history))
            return _add_contradiction(text, history)
    assert_never(status)


def describe_page_status(history: History, held: ActiveHold | None) -> StatusText:
    """Return the status text for an export's detail page and action pages.

    Add a warning to the result of `describe_status()` if a database rewind (such as a restore from
    backup) may have erased the record of a delivery.
    """
    doubt = describe_lost_delivery(history)
    status = describe_status(history, held, doubt)
    if not doubt or history.job.status in TERMINAL:
        return status
    return replace(status, detail=f"{held.reason} {doubt}" if held else doubt)


def _describe_unknown(history: History) -> StatusText:
    badge = BADGES[Status.OUTCOME_UNKNOWN]
    headline = "We don't know whether it arrived."
    sent = read_expected_file(history.job)
    answer = find_current_statement([history.evidence[event.id] for event in history.late_events])
    if sent and answer and (difference := describe_differences(answer, sent)):
        summary = "The partner describes another file than the one that we sent"
        return StatusText(badge, headline, f"{summary}. {difference}", summary)
    return StatusText(badge, headline, failure_detail(history.job, history), summarize_failure(history))


def _describe_delivering(history: History, held: ActiveHold | None) -> StatusText:
    detail = "It can no longer be stopped."
    if held is None:
        return StatusText(BADGES[Status.DELIVERING], "Sending.", detail, _describe_progress(history.progress))
    # Another export may have encountered the problem, so this upload is not necessarily affected.
    headline = "Sending, but the partner's server has a problem."
    return StatusText(SERVER_PROBLEM, headline, f"{held.reason} {detail}", held.reason)


def _describe_completed(history: History) -> StatusText:
    if history.job.destination.traits.stores_files:
        return _describe_stored_file(history)
    text = StatusText(BADGES[Status.COMPLETED], "Delivered.", describe_proof(history))
    return _add_contradiction(text, history)


def _describe_stored_file(history: History) -> StatusText:
    file = history.stored_file
    if file is None:  # It was reconciled after a rewind.
        return StatusText(DOWNLOADED, "Downloaded.", describe_proof(history))

    recipient = format_actor(history.job.created_by)
    is_archived = history.job.destination.archived_at is not None
    offer = ""
    if not file.ended_by and not is_archived:
        offer = format_html("The file is kept for {} until {}.", recipient, moment_tag(file.expires_at))

    match list(file.downloads.all()):
        case [] if file.ended_by:
            headline = f"{file.ended_by.label}, never downloaded"
            return StatusText(NEVER_DOWNLOADED, f"{headline}.", "Nothing was disclosed.", headline)
        case [] if is_archived:
            headline = "Partner archived, never downloaded"
            return StatusText(NEVER_DOWNLOADED, f"{headline}.", "Nothing was disclosed.", headline)
        case [] if history.is_objected_to:
            detail = "Someone in this file has objected since it was built."
            return StatusText(OBJECTED_TO, "Cannot be downloaded.", f"{detail} Run the export again.", detail)
        case []:
            return StatusText(READY, "Ready to download.", offer, offer)
        case [Download(is_presumed=True)]:
            detail = "A database rewind may have lost the record, so the file counts as received."
            return StatusText(POSSIBLY_DOWNLOADED, f"Possibly downloaded by {recipient}.", detail, detail)
    return StatusText(DOWNLOADED, f"Downloaded by {recipient}.", offer, f"By {recipient}")


def _describe_queued(held: ActiveHold | None) -> StatusText:
    waiting = BADGES[Status.QUEUED]
    if held is None:
        return StatusText(waiting, "Waiting.", "Nothing has been sent.", "Waiting for a worker")
    if held.cause == HoldCause.DELAYED and held.until:
        return _describe_delay(held.until)
    if held.cause == HoldCause.SOURCES:
        detail = f"{held.reason} Nothing has been sent."
        return StatusText(waiting, "Waiting for current data.", detail, "Waiting for current data")
    if held.is_full:
        detail = "The partner's limit of concurrent exports is reached. Nothing has been sent."
        return StatusText(waiting, "Waiting for its turn.", detail, "Waiting for earlier exports")

    headline = "On hold:"
    if held.since:
        headline = format_html("On hold since {}:", moment_tag(held.since))
    return StatusText(ON_HOLD, headline, f"{held.reason.rstrip('.')}. Nothing has been sent.", held.reason)


def _describe_delay(start: datetime) -> StatusText:
    summary = format_html("Starts at {}", moment_tag(start))
    headline = format_html("{}.", summary)
    seconds_left = round((start - timezone.now()).total_seconds())
    if seconds_left <= MAX_COUNTDOWN_SECONDS:
        timer = render_component("timer", seconds=max(0, seconds_left), ended="Its waiting time is over.")
        headline = format_html("Starts in {} s.", timer)
    return StatusText(BADGES[Status.QUEUED], headline, "Nothing has been sent.", summary)


def _describe_running(history: History) -> StatusText:
    if history.job.stop_request_id is None:
        progress = _describe_progress(history.progress)
        return StatusText(BADGES[Status.RUNNING], "Preparing the file.", "Nothing has been sent.", progress)
    # A recorded stop request always fails delivery authorization (I4).
    headline = _format_requester("Stopping, requested by {} at {}.", history.stop_request, "Stopping.")
    return StatusText(STOPPING, headline, "Nothing will be sent.", _summarize_request(history.stop_request))


def _describe_progress(progress: AttemptProgress | None) -> str:
    if progress is None:
        return ""
    if progress.bytes_total:
        share = (progress.bytes_done or 0) / progress.bytes_total
        return f"{share:.0%} of {format_size(progress.bytes_total)}"
    if progress.rows_done:
        return f"{progress.rows_done:,} rows so far"
    return ""


def _summarize_request(request: CancellationRequest | None) -> str:
    if request is None:
        return ""
    requester = f"By {format_actor(request.requested_by)}"
    return f"{requester}: {request.reason}" if request.reason else requester


def _add_contradiction(text: StatusText, history: History) -> StatusText:
    if evidence := describe_contradiction(history):
        return StatusText(DISPUTED, text.headline, f"{text.detail} But later: {evidence}", evidence)
    return text


def describe_next(job: ExportJob, held: ActiveHold | None, rejections: tuple[str, ...]) -> str:
    """Describe what will happen to an export if no user intervenes.

    `rejections` lists any reasons why the export will be rejected.
    """
    match Status(job.status):
        case Status.QUEUED if rejections:
            return f"It will be rejected: {' '.join(rejections)}"
        case Status.QUEUED if held:
            return _describe_hold_end(held)
        case Status.QUEUED:
            return _describe_start()
        case Status.RUNNING if job.stop_request_id is None:
            return "It can be cancelled until the file is ready."
        case Status.DELIVERING:
            return "If our worker fails, the upload is not resumed. The outcome is then determined from the evidence."
        case Status.OUTCOME_UNKNOWN | Status.FAILED:
            return "It will not be resent automatically."
        case _:
            return ""


def _describe_start() -> str:
    outages = health.find_outages(health.check_components())
    if obstacle := health.find_obstacle(health.Work.EXPORTS, outages):
        return obstacle.reason
    return "It starts as soon as a worker is free."


def _describe_hold_end(held: ActiveHold) -> str:
    match held.cause:
        case HoldCause.FULL:
            return "It starts when earlier exports to this partner have ended."
        case HoldCause.DELAYED:
            return "It can still be cancelled."
        case HoldCause.SOURCES:
            return "It starts by itself when the due imports have run."
        case HoldCause.GUARD:
            return _describe_review(held)
        case HoldCause.UNREACHABLE if held.changed_identity:
            return f"It starts once the new {held.changed_identity} has been reviewed and approved."
        case HoldCause.UNREACHABLE | HoldCause.REFUSED:
            return "The connection is retried automatically, and the export starts once the server accepts files."
        case _ if held.until:
            return format_html("It starts when the hold ends, at {} at the earliest.", moment_tag(held.until))
        case _:
            return "It starts when the hold ends."


def _describe_review(held: ActiveHold) -> str:
    hold = Hold.objects.filter(id=held.id).first() if held.id else None
    if hold and hold.manual_reason:
        return f"It waits for an operator to release or cancel it, even if the check passes. {hold.manual_reason}"
    return "It starts by itself once the check passes. An operator can also release or cancel it."


class CancelPrompt(NamedTuple):
    effect: str
    button: str = "Record my request"


_IN_TIME = "If your request is recorded before the file is released for sending, the file will not be sent."
CANCEL_PROMPTS: Mapping[CancellationOutcome, CancelPrompt] = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: CancelPrompt(
        _IN_TIME,
        button="Cancel this export",
    ),
    CancellationOutcome.STOP_REQUESTED: CancelPrompt(
        _IN_TIME,
        button="Stop this export",
    ),
    CancellationOutcome.STOP_ALREADY_REQUESTED: CancelPrompt("Only your request is recorded."),
    CancellationOutcome.ALREADY_CANCELED: CancelPrompt("Only your request is recorded."),
    CancellationOutcome.ALREADY_ENDED: CancelPrompt("It has already ended. Only your request is recorded."),
    CancellationOutcome.TOO_LATE: CancelPrompt("It is too late to stop it. Only your request is recorded."),
}
"""What the cancel page says, by the outcome that a request would have now."""

OUTCOMES: Mapping[str, str] = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: "Cancelled while waiting",
    CancellationOutcome.STOP_REQUESTED: "Stop requested in time",
    CancellationOutcome.STOP_ALREADY_REQUESTED: "Was already stopping",
    CancellationOutcome.ALREADY_CANCELED: "Had already been cancelled",
    CancellationOutcome.ALREADY_ENDED: "Had already ended",
    CancellationOutcome.TOO_LATE: "Too late to stop",
}

BUSY = "The export or the database was busy, and nothing was changed. Try again."
BUSY_UNKNOWN = "The database did not respond. Try again: your request counts once, and you will see what was recorded."
NOT_FOUND = "This export does not exist."
REQUEST_ID_REUSED = "This request ID was already used for another request. Nothing was changed."


def describe_cancellation(request: CancellationRequest, history: History) -> Notice | None:
    """Return what a cancellation request's outcome adds to the export's status, if anything (invariant I9)."""
    may_have_been_sent = bool(describe_lost_delivery(history))
    match CancellationOutcome(request.outcome):
        case CancellationOutcome.CANCELED_WHILE_QUEUED | CancellationOutcome.STOP_REQUESTED if may_have_been_sent:
            return Notice("amber", "Your request was recorded. The export will not be sent now.")
        case CancellationOutcome.CANCELED_WHILE_QUEUED:
            return None
        case CancellationOutcome.STOP_REQUESTED:
            return Notice("green", "Stop requested in time.")
        case CancellationOutcome.STOP_ALREADY_REQUESTED:
            cancellation = history.stop_request
            template = "{} already asked it to stop at {}. Your request is recorded too."
            return Notice("amber", _format_requester(template, cancellation, "It had already been asked to stop."))
        case CancellationOutcome.ALREADY_CANCELED:
            template = "{} had already cancelled it at {}."
            return Notice("grey", _format_requester(template, history.cancellation, "It had already been cancelled."))
        case CancellationOutcome.ALREADY_ENDED:
            return Notice("grey", "It had already ended.", describe_remainder(history))
        case CancellationOutcome.TOO_LATE:
            sentence = "Too late to stop."
            if at := request.found_delivery_authorized_at:
                sentence = format_html("Too late to stop: it was released for sending at {}.", moment_tag(at))
            return Notice("red", sentence, describe_remainder(history))
        case outcome:
            assert_never(outcome)


def describe_remainder(history: History) -> tuple[str, ...]:
    """Say what is left to do about an export that a cancellation no longer affects."""
    job = history.job
    notes = []
    if job.status in {Status.DELIVERING, Status.COMPLETED, Status.OUTCOME_UNKNOWN}:
        notes.append(
            _describe_download_recall(history) if job.destination.traits.stores_files else _describe_recall(history)
        )

    replacement = history.replacement
    if replacement and replacement.created_at > job.created_at:
        url = reverse("admin:exports_exportjob_change", args=[replacement.id])
        notes.append(format_html('It has <a href="{}">a replacement</a>, which this request does not affect.', url))
    elif job.status == Status.FAILED:
        notes.append("A request to cancel does not keep anyone from sending a failed export again.")
    return tuple(notes)


def _describe_download_recall(history: History) -> str:
    recipient = format_actor(history.job.created_by)
    file = history.stored_file
    if file and file.ended_by and not file.downloads.all():
        return "No download is recorded, and the file is no longer available."
    return f"Ask {recipient} not to download the file or pass it on, and to delete any copy."


def _describe_recall(history: History) -> str:
    job = history.job
    request = f"to delete {history.name_at_partner} without using it"
    if job.status != Status.COMPLETED:
        request += ", if it arrives or has arrived"
    advice = f"A file cannot be recalled. Ask {job.destination.name} {request}."
    contract = read_contract(job.destination.active_contract_id)
    if contract and contract.connection.contact:
        return f"{advice} Contact at the partner: {contract.connection.contact}."
    return advice


def _format_requester(template: str, cancellation: CancellationRequest | None, fallback: str) -> str | SafeString:
    """Fill `template` with who asked for a cancellation, and when."""
    if cancellation is None:
        return fallback
    return format_html(template, format_actor(cancellation.requested_by), moment_tag(cancellation.recorded_at))


HOLD_CAUSES: Mapping[HoldCause, str] = {
    HoldCause.PAUSED: "Paused",
    HoldCause.FROZEN: "All exports stopped",
    HoldCause.REWOUND: "Database rewound",
    HoldCause.FULL: "Concurrency limit",
    HoldCause.UNREACHABLE: "Connection failed",
    HoldCause.REFUSED: "Upload refused",
    HoldCause.UNCOLLECTED: "Previous file not collected",
    HoldCause.NEWER_DATA: "Upgrade needed",
    HoldCause.GUARD: "Safety check",
    HoldCause.SOURCES: "Waiting for current data",
    HoldCause.DELAYED: "Delayed start",
}
END_HOLD: Mapping[HoldCause, str] = {
    HoldCause.PAUSED: "Resume",
    HoldCause.FROZEN: "Resume all exports",
    HoldCause.UNREACHABLE: "Try again now",
    HoldCause.GUARD: "Release",
}
"""Maps a hold's cause to the label of the button that ends the hold.

If a cause is not listed, users cannot end the hold directly.
"""


def label_hold(hold: Hold | ActiveHold) -> str:
    if hold.changed_identity:
        return f"{capfirst(hold.changed_identity)} changed"
    if not hold.cause:  # The export policy imposed it.
        return "On hold"
    return HOLD_CAUSES[HoldCause(hold.cause)]


def format_hold_target(hold: Hold) -> str:
    match scope_of(hold):
        case Scope.EXPORT:
            return "One export"
        case Scope.DESTINATION:
            return str(hold.destination)
        case Scope.TENANT:
            return "All partners"
        case Scope.EVERYTHING:
            return "All exports"


def describe_decision(event: ExportAttemptEvent, by: str = "") -> str:
    """Describe a reconciliation or correction in one sentence. `by` follows the verb, as in " by rosa"."""
    verb = "Corrected to" if event.kind == EventKind.CORRECTED else "Marked as"
    outcome = BADGES[str(event.outcome)].label.lower()
    return f"{verb} {outcome}{make_printable(by)}{describe_grounds(event)}"
