"""What events say: to people in sentences, grouped, so that an outage is one of them; to programs as JSON."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy, ngettext

from exports.conf import get_settings
from exports.models import Channel, ExportJob, FeedEvent
from exports.printable import make_printable
from exports.queries.evidence_text import failure_detail
from exports.states import FeedKind

MOST_SENTENCES = 20
"""Whoever is told of more than this reads the list of exports."""
LONGEST_DETAIL = 500

TEXTS: Mapping[FeedKind, tuple[Promise, Promise]] = {
    FeedKind.OUTCOME_UNKNOWN: (
        gettext_lazy("Outcome unknown"),
        gettext_lazy("It is not resent automatically. Ask the partner, then reconcile the export."),
    ),
    FeedKind.FAILED: (
        gettext_lazy("Failed"),
        gettext_lazy("It is not retried automatically. Replace it, start a new export, or dismiss it."),
    ),
    FeedKind.REJECTED_BY_PARTNER: (
        gettext_lazy("Rejected by the partner"),
        gettext_lazy("Ask the partner why, then start a new export. The next delta repeats the rejected changes."),
    ),
    FeedKind.UNREACHABLE: (
        gettext_lazy("Partner cannot be reached"),
        gettext_lazy("Exports wait, and start automatically when a connection succeeds."),
    ),
    FeedKind.REFUSING: (
        gettext_lazy("Partner refuses files"),
        gettext_lazy("Exports wait while the upload is retried. Report the server's error to the partner."),
    ),
    FeedKind.GUARDED: (
        gettext_lazy("Held by a safety check"),
        gettext_lazy("Nothing has been sent. An operator must release or cancel it."),
    ),
    FeedKind.PROPOSED: (
        gettext_lazy("Contract needs approval"),
        gettext_lazy("An administrator must approve or decline it."),
    ),
    FeedKind.WAITING: (
        gettext_lazy("Waiting longer than expected"),
        gettext_lazy("The workers are busy or unavailable. Nothing has been sent."),
    ),
    FeedKind.IMPORT_FAILED: (
        gettext_lazy("Import failed"),
        gettext_lazy("No contacts were changed. Exports use the previous data until an import completes."),
    ),
    FeedKind.IMPORT_WAITING: (
        gettext_lazy("Import needs confirmation"),
        gettext_lazy("No contacts were changed yet. Review the preview, then confirm or cancel the import."),
    ),
    FeedKind.MISSED: (
        gettext_lazy("Scheduled export missed"),
        gettext_lazy("It did not start within the maximum delay. Start an export if the partner needs it."),
    ),
    FeedKind.SKIPPED: (
        gettext_lazy("Scheduled export skipped"),
        gettext_lazy("The previous export was unfinished."),
    ),
    FeedKind.SWITCHED_OFF: (
        gettext_lazy("Webhook disabled"),
        gettext_lazy("It failed for two days. Enable it again to resume where it stopped."),
    ),
    FeedKind.GIVEN_UP: (
        gettext_lazy("Webhook event undelivered"),
        gettext_lazy("It was retried for two days. Fix the receiver, then redeliver it from the webhook's page."),
    ),
    FeedKind.REJECTED: (
        gettext_lazy("Not allowed"),
        gettext_lazy("Nothing was sent. The export's page shows the reason."),
    ),
    FeedKind.STOPPED: (gettext_lazy("Stopped before delivery"), gettext_lazy("It will not be sent.")),
    FeedKind.CANCELED: (gettext_lazy("Cancelled before it started"), gettext_lazy("It will not be sent.")),
    FeedKind.COMPLETED: (gettext_lazy("Delivered"), gettext_lazy("The partner has the file.")),
}
"""What each kind is called, and what it means for whoever hears of it; what needs a person first."""


@dataclass(frozen=True, slots=True)
class Sentence:
    """One thing to say: what happened to whom, what it means, and the page where one acts."""

    headline: str
    meaning: str
    address: str


def write_sentences(events: Sequence[FeedEvent], names: Mapping[Any, str]) -> list[Sentence]:
    """Say what happened, once for each kind and destination; `names` are the destinations' by id."""
    groups: dict[tuple[FeedKind, Any], list[FeedEvent]] = {}
    for event in events:
        groups.setdefault((FeedKind(event.kind), event.destination_id), []).append(event)
    order = list(TEXTS)
    by_urgency = sorted(groups.items(), key=lambda group: order.index(group[0][0]))
    return [_write(kind, names.get(place, ""), group) for (kind, place), group in by_urgency[:MOST_SENTENCES]]


def _write(kind: FeedKind, place: str, events: Sequence[FeedEvent]) -> Sentence:
    title, meaning = map(str, TEXTS[kind])
    subject = place or make_printable(events[0].detail or "")
    if kind.startswith("export."):
        subject = ngettext("{} export to {}", "{} exports to {}", len(events)).format(f"{len(events):,}", place)
    return Sentence(f"{title}: {subject}", f"{_explain(kind, events)} {meaning}".strip(), _find_page(kind, events))


def _explain(kind: FeedKind, events: Sequence[FeedEvent]) -> str:
    """Return what is known of the cause, where one cause is meant."""
    if kind in {FeedKind.UNREACHABLE, FeedKind.REFUSING, FeedKind.GUARDED, FeedKind.MISSED, FeedKind.SKIPPED}:
        return make_printable(events[-1].detail or "", LONGEST_DETAIL)
    if len(events) == 1 and kind in {FeedKind.FAILED, FeedKind.OUTCOME_UNKNOWN}:
        return failure_detail(ExportJob.objects.get(id=events[0].job_id))[:LONGEST_DETAIL]
    return ""


def _find_page(kind: FeedKind, events: Sequence[FeedEvent]) -> str:
    """Return the address of one export's page, of the list of several, or of the destination.

    Written out, because a worker that asked for it by name would load every page of the console.
    """
    event, console = events[0], f"{get_settings().public_url}/admin/exports"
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


def title_of(sentences: Sequence[Sentence]) -> str:
    """Return the most urgent headline, and how many more there are."""
    more = len(sentences) - 1
    return sentences[0].headline + (ngettext(" and {} more", " and {} more", more).format(more) if more else "")


def as_text(sentences: Sequence[Sentence]) -> str:
    """Return plain text, for a mail."""
    return "\n\n".join(f"{each.headline}\n{each.meaning}\n{each.address}" for each in sentences)


def as_json(event: FeedEvent) -> dict[str, Any]:
    """Return an event as the API lists it and a webhook carries it, in the form of Standard Webhooks."""
    data = {name: getattr(event, name) for name in ("tenant_id", "destination_id", "job_id", "detail")}
    timestamp = event.recorded_at.isoformat()
    return {"id": str(event.number), "type": event.kind, "timestamp": timestamp, "data": data}


def as_chat(channel: Channel, sentences: Sequence[Sentence]) -> dict[str, Any]:
    """Return what an incoming webhook of Slack or of Teams takes."""
    if channel is Channel.SLACK:
        return {"text": as_text(sentences).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")}
    # Runs of text, not text blocks: those would turn a partner's words into links.
    blocks = [
        {
            "type": "RichTextBlock",
            "inlines": [
                {
                    "type": "TextRun",
                    "text": each.headline,
                    "selectAction": {"type": "Action.OpenUrl", "url": each.address},
                },
                {"type": "TextRun", "text": f" {each.meaning}"},
            ],
        }
        for each in sentences
    ]
    card = {"type": "AdaptiveCard", "version": "1.4", "body": blocks}
    attachment = {"contentType": "application/vnd.microsoft.card.adaptive", "content": card}
    return {"type": "message", "attachments": [attachment]}
