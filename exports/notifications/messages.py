"""Formats notification events as JSON for API clients, and as summaries for email and chat."""

import json
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.template.defaultfilters import pluralize

from exports.access import name_roles
from exports.conf import get_settings
from exports.feed_kinds import ATTENTION_PAGE, PAGES, RECORD_PAGES, FeedKind
from exports.models import Channel, CreationRequest, ExportJob, FeedEvent
from exports.notifications.readers import Reader
from exports.notifications.topics import Topic
from exports.queries.evidence_text import failure_detail, find_cause
from exports.queries.history import load_history
from exports.queries.replacement_links import ReplacementLinks, find_replacement_links
from exports.queries.unfinished_runs import blocks_anniversaries, warn_of_skipped_days
from exports.states import Status
from exports.support.printable import make_printable

MAX_SUMMARIES = 20
"""A message only counts any further topics."""
MAX_CHAT_BYTES = 18_000
"""Teams adds to a card, and drops it if it then exceeds 28 KB. By that time, it has accepted the request."""
MAX_DETAIL_LENGTH = 500
MAX_NAMED_EXPORTS = 5
"""In one email, over all its summaries."""
EXPORT_LINK_LABEL = "This export"
_SENTENCE_BREAK = re.compile(r"(?<=\.) (?![^“]*”)")
"""A space after a full stop, except in a quoted name such as “Tel. privat”."""


@dataclass(frozen=True, slots=True)
class Summary:
    """What a message says about one topic.

    Attributes:
        names: The names of exports. They are free text, so only the body of an email has any.
        export_url: The page of its only export, if `url` leads to "Needs attention" instead.
    """

    headline: str
    explanation: str
    url: str
    names: Sequence[str] = ()
    export_url: str = ""


def summarize_topics(topics: Sequence[Topic], reader: Reader | None) -> list[Summary]:
    """Return at most `MAX_SUMMARIES` summaries, for the reader of an email, or for a chat if there is none."""
    summaries = []
    free_names = MAX_NAMED_EXPORTS if reader else 0
    for topic in topics[:MAX_SUMMARIES]:
        names = _list_names(topic, free_names)
        free_names -= len(names)
        explanation = " ".join(f"{_explain(topic, reader)} {_warn(topic)} {_advise(topic, reader)}".split())
        url = _build_url(topic, _choose_page(topic))
        export_url = ""
        if _may_be_first_of_many(topic):
            explanation += " There may be more by now, so start at “Needs attention”."
            export_url = url
            url = _build_url(topic, ATTENTION_PAGE)
        summaries.append(Summary(_write_headline(topic), explanation, url, names, export_url))
    return summaries


def add_remainder(summaries: Sequence[Summary], topics: Sequence[Topic]) -> list[Summary]:
    """Return the summaries of the first `topics`, and then one that counts the other topics by kind."""
    others = topics[len(summaries) :]
    if not others:
        return list(summaries)
    counts = Counter(topic.kind.label for topic in others)
    listed = ", ".join(f"{label} ({count:,})" for label, count in counts.items())
    headline = f"{len(others):,} more topic{pluralize(len(others))}"
    return [*summaries, Summary(headline, f"{listed}.", _build_url(others[0], ATTENTION_PAGE))]


def _list_names(topic: Topic, limit: int) -> list[str]:
    requests = CreationRequest.objects.filter(job_id__in=[event.job_id for event in topic.events if event.job_id])
    names = requests.exclude(name="").order_by("recorded_at").values_list("name", flat=True)[:limit]
    return [make_printable(name) for name in names]


def _is_download(topic: Topic) -> bool:
    return topic.kind is FeedKind.COMPLETED and topic.partner is not None and topic.partner.traits.stores_files


def _write_headline(topic: Topic) -> str:
    title = topic.kind.label
    if _is_download(topic):
        title = "Ready to download"
    elif topic.is_second_copy:
        title = "No second copy was sent"

    subject = topic.partner.name if topic.partner else make_printable(topic.events[0].detail or "")
    if topic.kind.subject == "export":
        # A hold has a new event whenever its reason changes, so the events of one export count once.
        count = len({event.job_id or event.id for event in topic.events})
        subject = f"{count:,} export{pluralize(count)} to {subject}"
    elif topic.kind is FeedKind.IMPORT_WAITING:  # Its page has all reasons, and advice that must not be cut short.
        subject = _SENTENCE_BREAK.split(subject)[0]
    return f"{title}: {subject}"


def _explain(topic: Topic, reader: Reader | None) -> str:
    if topic.is_settled:
        return "This no longer needs attention."
    if _is_download(topic):
        who = "The partner" if topic.partner and topic.partner.traits.is_collected else "The user who started an export"
        return f"{who} can download its file for one hour."

    latest = topic.events[-1]
    failure = ""
    if len(topic.events) == 1 and latest.job_id and "{failure}" in topic.kind.explanation:
        failure = _describe_failure(latest.job_id, reader)[:MAX_DETAIL_LENGTH]
    return topic.kind.explanation.format(detail=make_printable(latest.detail or "", MAX_DETAIL_LENGTH), failure=failure)


def _warn(topic: Topic) -> str:
    if topic.kind is not FeedKind.GUARDED or topic.is_settled or topic.partner is None:
        return ""
    held = ExportJob.objects.filter(
        destination=topic.partner, id__in=[event.job_id for event in topic.events if event.job_id]
    )
    return warn_of_skipped_days(awaits_decision=True) if any(map(blocks_anniversaries, held)) else ""


def _describe_failure(job_id: UUID, reader: Reader | None) -> str:
    history = load_history(ExportJob.objects.get(id=job_id))
    if reader is None and history.name:  # A cause can quote the file's name, which is made from the export's.
        return ""
    if history.job.status == Status.OUTCOME_UNKNOWN:
        return find_cause(history)
    return failure_detail(history.job, history)


def _advise(topic: Topic, reader: Reader | None) -> str:
    if reader and topic.is_task_of(reader):
        return topic.kind.duty.step
    if topic.is_settled or not topic.permissions:
        return ""
    return f"This is for a colleague with the role {name_roles(*topic.permissions)}."


def _may_be_first_of_many(topic: Topic) -> bool:
    # A message leaves after the first export of an incident, and the next one waits for the digest.
    is_open = topic.kind in {FeedKind.OUTCOME_UNKNOWN, FeedKind.FAILED} and not topic.is_settled
    return is_open and topic.record_id is not None


def _choose_page(topic: Topic) -> str:
    subject = topic.kind.subject
    if topic.record_id:
        return RECORD_PAGES[subject].format(topic.record_id)
    # "Needs attention" has the button for several exports, but lists none that we rejected.
    if subject == "export" and topic.permissions and topic.kind is not FeedKind.REJECTED and not topic.is_settled:
        return ATTENTION_PAGE
    return PAGES[subject].format(destination_id=topic.events[0].destination_id)


def _build_url(topic: Topic, page: str) -> str:
    """Return a link that also selects the topic's tenant; see `follow_tenant_link()`."""
    separator = "&" if "?" in page else "?"
    return f"{get_settings().public_url}/admin/{page}{separator}_tenant={topic.events[0].tenant_id}"


def get_subject(topics: Sequence[Topic]) -> str:
    """Return the email subject: the first topic's headline, plus "and N more" if there are others."""
    first, *others = topics
    if others:
        return f"{_write_headline(first)} and {len(others):,} more"
    return _write_headline(first)


def as_text(summaries: Sequence[Summary]) -> str:
    paragraphs = []
    for summary in summaries:
        names = [f"- {name}" for name in summary.names]
        lines = [summary.headline, *names, summary.explanation, summary.url]
        if summary.export_url:
            lines.append(f"{EXPORT_LINK_LABEL}: {summary.export_url}")
        paragraphs.append("\n".join(lines))
    return "\n\n".join(paragraphs)


def as_json(events: Sequence[FeedEvent]) -> list[dict[str, Any]]:
    """Return each event's payload in the Standard Webhooks format.

    Both webhooks and the API's event feed use this payload.
    """
    links = find_replacement_links([event.job_id for event in events if event.job_id])
    payloads = []
    for event in events:
        data = {name: getattr(event, name) for name in ("tenant_id", "destination_id", "job_id", "detail")}
        data |= links.get(event.job_id, ReplacementLinks())._asdict()
        timestamp = event.recorded_at.isoformat()
        payloads.append({"id": str(event.number), "type": event.kind, "timestamp": timestamp, "data": data})
    return payloads


def encode_for_chat(channel: Channel, topics: Sequence[Topic]) -> bytes:
    """Return a message of at most MAX_CHAT_BYTES, which describes as many topics as fit and counts the others."""
    summaries = summarize_topics(topics, reader=None)
    while True:
        body = json.dumps(as_chat(channel, add_remainder(summaries, topics))).encode()
        if len(body) <= MAX_CHAT_BYTES:
            return body
        summaries.pop()


def as_chat(channel: Channel, summaries: Sequence[Summary]) -> dict[str, Any]:
    if channel is Channel.SLACK:
        return {"text": as_text(summaries).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")}
    blocks = [_as_card_block(summary) for summary in summaries]
    card = {"type": "AdaptiveCard", "version": "1.4", "body": blocks}
    attachment = {"contentType": "application/vnd.microsoft.card.adaptive", "content": card}
    return {"type": "message", "attachments": [attachment]}


def _as_card_block(summary: Summary) -> dict[str, Any]:
    def link(text: str, url: str) -> dict[str, Any]:
        return {"type": "TextRun", "text": text, "selectAction": {"type": "Action.OpenUrl", "url": url}}

    # Use TextRun, because TextBlock would render Markdown links in a partner's error message.
    inlines = [link(summary.headline, summary.url), {"type": "TextRun", "text": f" {summary.explanation}"}]
    if summary.export_url:
        inlines.append(link(f" {EXPORT_LINK_LABEL}", summary.export_url))
    return {"type": "RichTextBlock", "inlines": inlines}
