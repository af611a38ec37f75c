"""The labels of statuses, holds and outcomes. The sentences about an export are in `exports.admin.exports.banner`."""

from collections.abc import Mapping
from dataclasses import dataclass

from django.utils.text import capfirst

from exports.choices import HoldCause
from exports.models import ExportAttemptEvent, Hold
from exports.queries.evidence_text import describe_grounds
from exports.queries.history import DownloadState, History
from exports.queries.holds import ActiveHold, Scope, scope_of
from exports.states import CancellationOutcome, EventKind, FailureReason, Status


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
SENT_TWICE = Badge("amber", "Sent twice", mark="!")
NOT_NEEDED = Badge("grey", "Not needed", mark="⊘")
NOT_SENT = Badge("amber", "Not sent", mark="!")
STORED = Badge("green", "Stored for download", mark="●")
DOWNLOAD_BADGES: Mapping[DownloadState, Badge] = {
    DownloadState.READY: Badge("blue", "Ready to download", mark="↓"),
    DownloadState.BLOCKED: Badge("amber", "Cannot be downloaded", mark="⊘"),
    DownloadState.NEVER_DOWNLOADED: Badge("grey", "Never downloaded", mark="⊘"),
    DownloadState.POSSIBLY_DOWNLOADED: Badge("amber", "Possibly downloaded", mark="?"),
    DownloadState.DOWNLOADED: Badge("green", "Downloaded", mark="●"),
}


def choose_badge(history: History, held: ActiveHold | None) -> Badge:
    """Choose the one label to show for an export's state. No decision may depend on the result."""
    job = history.job
    if history.download_state:
        return DOWNLOAD_BADGES[history.download_state]
    if history.is_disputed:
        return DISPUTED
    if history.is_not_needed:
        return NOT_NEEDED

    match job.status:
        case Status.RUNNING if job.stop_request_id:
            return STOPPING
        case Status.QUEUED | Status.RUNNING if job.is_waiting:
            return ON_HOLD if held and not held.is_ordinary_wait else BADGES[Status.QUEUED]
        case Status.DELIVERING if held or history.server_refusal:
            return SERVER_PROBLEM
        case Status.FAILED if job.failure_reason == FailureReason.ORIGINAL_DELIVERED:
            return NOT_SENT
    return BADGES[job.status]


OUTCOMES: Mapping[str, str] = {
    CancellationOutcome.CANCELED_WHILE_QUEUED: "Cancelled while waiting",
    CancellationOutcome.STOP_REQUESTED: "Stop requested in time",
    CancellationOutcome.STOP_ALREADY_REQUESTED: "Was already stopping",
    CancellationOutcome.ALREADY_CANCELED: "Had already been cancelled",
    CancellationOutcome.ALREADY_ENDED: "Had already ended",
    CancellationOutcome.TOO_LATE: "Too late to cancel",
}

BUSY = "The export or the database was busy, and nothing was changed. Try again."
BUSY_UNKNOWN = "The database did not respond. Try again: your request counts once, and you will see what was recorded."
NOT_FOUND = "This export does not exist."
REQUEST_ID_REUSED = "This request ID was already used for another request. Nothing was changed."

HOLD_CAUSES: Mapping[HoldCause, str] = {
    HoldCause.PAUSED: "Paused",
    HoldCause.FROZEN: "All exports stopped",
    HoldCause.REWOUND: "Restore or failover",
    HoldCause.FULL: "Concurrency limit",
    HoldCause.UNREACHABLE: "Connection failed",
    HoldCause.REFUSED: "Upload refused",
    HoldCause.UNCOLLECTED: "Previous file not collected",
    HoldCause.NEWER_DATA: "Upgrade needed",
    HoldCause.GUARD: "Safety check",
    HoldCause.SOURCES: "Waiting for current data",
    HoldCause.DELAYED: "Delayed start",
    HoldCause.COLLECTION: "Waiting to be collected",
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


def describe_decision(event: ExportAttemptEvent) -> str:
    """Describe a reconciliation or correction in one sentence."""
    verb = "Corrected to" if event.kind == EventKind.CORRECTED else "Marked as"
    outcome = BADGES[str(event.outcome)].label.lower()
    return f"{verb} {outcome}{describe_grounds(event)}"
