"""The phrases that several parts of a banner share."""

from datetime import datetime
from typing import Final

from django.utils import timezone
from django.utils.html import format_html, format_html_join

from exports.admin.base.formats import moment_tag, render_component
from exports.admin.exports import partner_message
from exports.admin.exports.situations import Situation
from exports.models import CancellationRequest, ExportJob
from exports.queries.evidence_text import format_actor, quote
from exports.queries.history import History

MAX_COUNTDOWN_SECONDS: Final = 300
"""The longest wait that is shown as a countdown. For a longer wait, the start time is shown."""
NO_LONGER_PROVED: Final = "Our records no longer show that nothing was delivered."
PROBABLY_EARLIER: Final = "If they have a file of this name, it is probably the earlier one."
REPLACEMENT_REFUSED: Final = f"Their server refused this replacement. {PROBABLY_EARLIER}"
WITHDRAWN: Final = "This mailing was withdrawn."
REPEAT_DELETED_CHANGES: Final = "If you ask them, record that on the export's page, so that its changes are repeated."


def announce_start(subject: str, start: datetime) -> str:
    seconds_left = round((start - timezone.now()).total_seconds())
    if seconds_left > MAX_COUNTDOWN_SECONDS:
        return format_html("{} starts at {}", subject, moment_tag(start))
    timer = render_component("timer", seconds=max(0, seconds_left), ended=f"{subject} may have started by now.")
    return format_html("{} starts in {} s", subject, timer)


def say_who(request: CancellationRequest, deed: str) -> str:
    requester = format_actor(request.requested_by)
    return format_html("{} {} at {}{}.", requester, deed, moment_tag(request.recorded_at), quote(request.reason or ""))


def say_when_sending_began(request: CancellationRequest, job: ExportJob) -> str:
    event = "the file was ready" if job.destination.traits.stores_files else "sending had begun"
    if request.found_delivery_authorized_at is None:
        return event
    return format_html("{} at {}", event, moment_tag(request.found_delivery_authorized_at))


def say_who_tried_to_cancel(situation: Situation, request: CancellationRequest) -> str:
    is_mistake = any(other.history.is_mistake_report(request) for other in situation.same_key)
    subject = "it"
    if request.job_id != situation.job.id:
        subject = "the original" if request.job_id == situation.job.original_id else "a replacement"
    return say_who(request, f"reported {subject} as a mistake" if is_mistake else f"tried to cancel {subject}")


def ask_partner(history: History, request: str) -> str:
    """Return a sentence such as "Ask Minster Print (Pia, 0113 496 0000) to free some space."."""
    return format_html("Ask {} {}.", partner_message.name_contact(history.job), request)


def join_sentences(*sentences: str) -> str:
    """Join the sentences that are not empty. The result is safe HTML."""
    return format_html_join(" ", "{}", ((sentence,) for sentence in sentences if sentence))
