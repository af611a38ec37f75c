"""Formats notification events as JSON for API clients, and as summaries for email and chat.

A summary groups similar events together.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.template.defaultfilters import pluralize

from exports.conf import get_settings
from exports.models import Channel, ExportJob, FeedEvent
from exports.queries.evidence_text import failure_detail
from exports.states import FeedKind
from exports.support.printable import make_printable

MAX_SUMMARIES = 20
MAX_DETAIL_LENGTH = 500

TEXTS: Mapping[FeedKind, tuple[str, str]] = {
    FeedKind.OUTCOME_UNKNOWN: (
        "Outcome unknown",
        "The file is not resent automatically. Ask the partner, then reconcile the export.",
    ),
    FeedKind.FAILED: (
        "Failed",
        "The export is not retried automatically. Replace it, start a new export, or dismiss it.",
    ),
    FeedKind.REJECTED_BY_PARTNER: (
        "Rejected by the partner",
        "Ask the partner why, then start a new export. The next file repeats the rejected changes.",
    ),
    FeedKind.UNREACHABLE: (
        "Partner cannot be reached",
        "Exports wait, and start automatically when a connection succeeds.",
    ),
    FeedKind.REFUSING: (
        "Partner refuses files",
        "Exports wait while the upload is retried. Report the server's error to the partner.",
    ),
    FeedKind.GUARDED: (
        "Held by a safety check",
        "Nothing has been sent. An operator must release or cancel the export.",
    ),
    FeedKind.PROPOSED: (
        "Contract needs approval",
        "An administrator must approve or decline the new version.",
    ),
    FeedKind.WAITING: (
        "Waiting longer than expected",
        "The workers are busy or unavailable. Nothing has been sent.",
    ),
    FeedKind.IMPORT_FAILED: (
        "Import failed",
        "No contacts were changed. Exports use the previous data until an import completes.",
    ),
    FeedKind.IMPORT_WAITING: (
        "Import needs confirmation",
        "No contacts were changed yet. Review the preview, then confirm or cancel the import.",
    ),
    FeedKind.MISSED: (
        "Scheduled export missed",
        "The run did not start within the maximum delay. Start an export if the partner needs it.",
    ),
    FeedKind.SKIPPED: (
        "Scheduled export skipped",
        "The previous export was unfinished.",
    ),
    FeedKind.SWITCHED_OFF: (
        "Webhook disabled",
        "The webhook failed for two days. Enable it again to resume where it stopped.",
    ),
    FeedKind.GIVEN_UP: (
        "Webhook event undelivered",
        "Retries ended after two days. Fix the receiver, then redeliver the event in the console.",
    ),
    FeedKind.REJECTED: (
        "Not allowed",
        "Nothing was sent. The export's page shows the reason.",
    ),
    FeedKind.STOPPED: ("Stopped before delivery", "It will not be sent."),
    FeedKind.CANCELED: ("Cancelled before it started", "It will not be sent."),
    FeedKind.COMPLETED: ("Delivered", "The partner has the file."),
}
"""Maps each kind of event to its title and explanation. The most urgent kinds come first."""


@dataclass(frozen=True, slots=True)
class Summary:
    headline: str
    explanation: str
    url: str


def summarize_events(events: Sequence[FeedEvent], names: Mapping[UUID | None, str]) -> list[Summary]:
    """Group events by kind and destination, and return a summary of each group.

    Return at most `MAX_SUMMARIES` summaries, most urgent first. The `names` argument maps destination IDs
    to display names.
    """
    groups: dict[tuple[FeedKind, UUID | None], list[FeedEvent]] = {}
    for event in events:
        groups.setdefault((FeedKind(event.kind), event.destination_id), []).append(event)
    order = list(TEXTS)
    by_urgency = sorted(groups.items(), key=lambda group: order.index(group[0][0]))
    return [_summarize(kind, names.get(partner, ""), group) for (kind, partner), group in by_urgency[:MAX_SUMMARIES]]


def _summarize(kind: FeedKind, partner: str, events: Sequence[FeedEvent]) -> Summary:
    title, explanation = map(str, TEXTS[kind])
    if kind is FeedKind.COMPLETED and (destination := events[0].destination) and destination.is_download:
        title, explanation = "Ready to download", "The user who started an export can download its file for one hour."
    subject = partner or make_printable(events[0].detail or "")
    if kind.startswith("export."):
        subject = f"{len(events):,} export{pluralize(len(events))} to {partner}"
    return Summary(
        f"{title}: {subject}", f"{_describe_cause(kind, events)} {explanation}".strip(), _get_url(kind, events)
    )


def _describe_cause(kind: FeedKind, events: Sequence[FeedEvent]) -> str:
    """Describe the cause of a group of events, or return an empty string.

    For holds and scheduled runs, use the latest event's cause. For a failed export or an unknown outcome, describe
    the cause only if the group has a single event.
    """
    if kind in {FeedKind.UNREACHABLE, FeedKind.REFUSING, FeedKind.GUARDED, FeedKind.MISSED, FeedKind.SKIPPED}:
        return make_printable(events[-1].detail or "", MAX_DETAIL_LENGTH)
    if len(events) == 1 and events[0].job_id and kind in {FeedKind.FAILED, FeedKind.OUTCOME_UNKNOWN}:
        return failure_detail(ExportJob.objects.get(id=events[0].job_id))[:MAX_DETAIL_LENGTH]
    return ""


def _get_url(kind: FeedKind, events: Sequence[FeedEvent]) -> str:
    """Return the console URL for a group of events.

    The paths are hard-coded, because `reverse()` would make the worker import the whole console.
    """
    event = events[0]
    console = f"{get_settings().public_url}/admin/exports"
    if kind in {FeedKind.SWITCHED_OFF, FeedKind.GIVEN_UP}:
        return f"{console}/subscription/"
    if kind in {FeedKind.MISSED, FeedKind.SKIPPED}:
        return f"{console}/schedule/"
    if kind.startswith("import."):
        return f"{get_settings().public_url}/admin/imports/"
    if not kind.startswith("export."):
        return f"{console}/destination/{event.destination_id}/change/"
    if len(events) == 1:
        return f"{console}/exportjob/{event.job_id}/change/"
    return f"{console}/exportjob/?destination={event.destination_id}"


def get_subject(summaries: Sequence[Summary]) -> str:
    """Return the email subject: the first headline in `summaries`, plus "and N more" if there are others."""
    more = len(summaries) - 1
    return summaries[0].headline + (f" and {more} more" if more else "")


def as_text(summaries: Sequence[Summary]) -> str:
    return "\n\n".join(f"{each.headline}\n{each.explanation}\n{each.url}" for each in summaries)


def as_json(event: FeedEvent) -> dict[str, Any]:
    """Return an event's payload in the Standard Webhooks format.

    Both webhooks and the API's event feed use this payload.
    """
    data = {name: getattr(event, name) for name in ("tenant_id", "destination_id", "job_id", "detail")}
    timestamp = event.recorded_at.isoformat()
    return {"id": str(event.number), "type": event.kind, "timestamp": timestamp, "data": data}


def as_chat(channel: Channel, summaries: Sequence[Summary]) -> dict[str, Any]:
    if channel is Channel.SLACK:
        return {"text": as_text(summaries).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")}
    # Use TextRun, because TextBlock would render Markdown links in a partner's error message.
    blocks = [
        {
            "type": "RichTextBlock",
            "inlines": [
                {
                    "type": "TextRun",
                    "text": each.headline,
                    "selectAction": {"type": "Action.OpenUrl", "url": each.url},
                },
                {"type": "TextRun", "text": f" {each.explanation}"},
            ],
        }
        for each in summaries
    ]
    card = {"type": "AdaptiveCard", "version": "1.4", "body": blocks}
    attachment = {"contentType": "application/vnd.microsoft.card.adaptive", "content": card}
    return {"type": "message", "attachments": [attachment]}
