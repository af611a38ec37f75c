"""The banner on the pages about an export: what happened, why, and what to do.

Its reader is a clerk with a telephone in one hand. So it uses the partner's name, "we" and "you", and none of the
protocol's terms. It says only what the records show, and calls the rest "not known". `next_steps` chooses the task.

Its sentences are here, except those that other places repeat: the causes of failures (`evidence_text`), reports about
a file (`news`), `remedies`, and exports of the same people (`same_mailing`). tests/protocol/admin/banners.md shows
them whole, as each role reads them.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Final, NamedTuple, assert_never

from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html, format_html_join
from django.utils.text import capfirst

from exports.access import actor_name
from exports.actor_names import ActorKind
from exports.admin import status_text
from exports.admin.base.access import may
from exports.admin.base.buttons import Button, CopyButton, LinkButton, Style, SubmitButton
from exports.admin.base.colleagues import ADD_AN_OWNER, advise, ask_second_person, name_colleagues
from exports.admin.base.formats import moment_tag, render_component
from exports.admin.base.views import Notice
from exports.admin.exports import partner_message
from exports.admin.exports.news import (
    News,
    describe_news,
    describe_outcome,
    find_basis,
    find_decision,
    find_latest_news,
)
from exports.admin.exports.next_steps import CANCELS_REPLACEMENTS, CLOSES_DUPLICATES, NextSteps, StepLink, Task
from exports.admin.exports.partner_message import describe_lookalike, file_tag, name_control_files, name_holder
from exports.admin.exports.situations import Situation
from exports.admin.exports.urls import export_url
from exports.admin.match_counts import describe_rows
from exports.admin.same_mailing import describe_other
from exports.choices import HoldCause
from exports.delivery import evidence
from exports.delivery.control_files import are_control_files_in_doubt
from exports.models import CancellationRequest, DuplicateState, ExportJob, Hold, RecallState
from exports.operations import health
from exports.queries import evidence_text
from exports.queries.delivery_case import load_case
from exports.queries.deltas import ListRepair, choose_list_repair, find_next_run, is_paused
from exports.queries.duplicates import Duplicate
from exports.queries.evidence_text import NOTHING_SENT, as_sentence, format_actor, format_size, quote
from exports.queries.history import History, load_history
from exports.queries.holds import ActiveHold
from exports.states import UNDELIVERED, CancellationOutcome, EventKind, FailureReason, Status

MAX_COUNTDOWN_SECONDS: Final = 300
"""The longest wait that is shown as a countdown. For a longer wait, the start time is shown."""
BANNER_FORM: Final = "banner-form"
"""The form that the banner's buttons submit. It is outside the banner, because its CSRF token differs on each load."""
COPY_EMAIL: Final = "Copy an email for them"
TOO_LATE_NOW: Final = "The export can no longer be cancelled."
MAY_BE_SENT_AGAIN: Final = "A request to cancel does not keep anyone from sending it again."
NO_LONGER_PROVED: Final = "Our records no longer show that nothing was delivered."
NOT_THE_REPLACEMENT: Final = "Cancelling this export does not stop its replacement."
REPEAT_DELETED_CHANGES: Final = "If you ask them, record that on the export's page, so that its changes are repeated."
REPLACE_LIST_PARAMETER: Final = "replace_list"
"""In the address of "I have done both", if the banner said to have the partner's list replaced."""
CANNOT_TAKE_BACK: Final = (
    "We cannot take these files back. If one was a mistake, ask that partner to delete it without using it."
)
TWO_FILES: Final = (
    "They may have two files of this name. If nothing should have been sent, both must go. Otherwise, they keep one."
)
NOT_ASKED: Final = "I have not asked them: let them use the file"
"""Without its first half, whoever has had the file deleted might click it, and lose the file's removals."""
REPLACEMENT_FATES: Final[dict[str, str]] = {
    Status.QUEUED: "is waiting",
    Status.RUNNING: "is being prepared",
    Status.DELIVERING: "is being sent",
    Status.COMPLETED: "was delivered",
    Status.OUTCOME_UNKNOWN: "may have arrived",
    Status.FAILED: "sent no second copy",
}


class Story(NamedTuple):
    """What happened and why, for any reader. Lists show only `summary`, or the file's name if there is none."""

    heading: str
    why: tuple[str, ...] = ()
    summary: str = ""

    @property
    def brief(self) -> str:
        return self.summary or self.heading


class RepairAdvice(NamedTuple):
    """What else to tell a partner about a recalled file of changes, and what its next file then does."""

    instruction: str
    effect: str


REPAIRS: Final = {
    ListRepair.REPEAT_CHANGES: RepairAdvice("", "puts their list right, even if they have used this one"),
    ListRepair.REPEAT_WITHOUT_REMOVALS: RepairAdvice(
        "If they have used it, they must undo that themselves, because our files remove nobody.",
        "repeats the changes that still apply",
    ),
    ListRepair.REPLACE_LIST: RepairAdvice(
        "We can no longer repeat all its removals, so also ask them to replace their list.",
        "has everyone who belongs on their list",
    ),
}


class TodoPart(NamedTuple):
    sentence: str
    detail: str
    buttons: tuple[Button, ...] = ()


class Todo(NamedTuple):
    """What to do. Any `parts` are numbered, and `sentence` then says what follows them."""

    sentence: str = ""
    buttons: tuple[Button, ...] = ()
    parts: tuple[TodoPart, ...] = ()


NOTHING_TO_DO: Final = Todo()


@dataclass(frozen=True, slots=True)
class Banner:
    """The context of components/banner.html. Its texts may be safe HTML."""

    tone: str
    heading: str
    why: tuple[str, ...]
    todo: Todo = NOTHING_TO_DO


# The banner of each page


def write_banner(steps: NextSteps) -> Banner:
    """Return the banner of the export's own page."""
    situation = steps.situation
    status = write_status(steps)
    todo = _write_todo(steps)
    # The advice can begin with one of these sentences, such as who cancelled a replacement.
    why = [sentence for sentence in status.why if not todo.sentence.startswith(sentence)]
    if later := situation.later_export:
        why.append(describe_other(situation.mailing, load_history(later.job), is_same_mailing=later.is_same_mailing))
    return replace(status, why=tuple(why), todo=todo)


def write_status(steps: NextSteps, *, sent: str = "") -> Banner:
    """Return the banner without its third part. `sent` replaces the sentence about what was sent."""
    situation = steps.situation
    doubt = evidence_text.describe_lost_delivery(situation.history)
    story = tell_story(situation, may_have_been_sent=bool(doubt))
    if situation.found_file and not situation.recall:
        story = story._replace(heading=_announce_found_file(situation))
        why = (*story.why, _warn_of_restore(situation))
    elif doubt:
        why = (doubt, *story.why, *_list_prospects(steps))
    else:
        why = (*story.why, *_list_prospects(steps), sent or _say_what_was_sent(situation), _warn_of_restore(situation))
    tone = "amber" if doubt and situation.badge.tone != "red" else situation.badge.tone
    why = (*why, *_list_other_deliveries(situation), *_list_circumstances(situation, is_cause_told=True))
    return Banner(tone, story.heading, tuple(filter(None, why)))


def write_cancel_banner(steps: NextSteps) -> Banner:
    """Return the banner of "Cancel", which says what a request would achieve now."""
    history = steps.situation.history
    if replacement := steps.situation.surviving_replacement:
        todo = _offer_to_cancel(steps, replacement, "cancel the replacement")
        return replace(write_status(steps), todo=todo._replace(sentence=f"{NOT_THE_REPLACEMENT} {todo.sentence}"))

    match steps.situation.cancellation_outcome:
        case CancellationOutcome.CANCELED_WHILE_QUEUED | CancellationOutcome.STOP_REQUESTED:
            sentence = "Cancel before sending begins, and nothing is sent."
            if evidence_text.describe_lost_delivery(history):
                sentence = "Cancel it in time, and nothing more is sent."
        case CancellationOutcome.TOO_LATE if steps.situation.can_be_recalled:
            repeat = REPEAT_DELETED_CHANGES if history.is_delta else ""
            sentence = _join("It is too late to cancel.", _ask_to_delete(steps), repeat)
        case _ if history.job.status == Status.FAILED:
            sentence = f"There is nothing left to cancel. {MAY_BE_SENT_AGAIN}"
        case _:
            sentence = "There is nothing left to cancel."
    return replace(write_status(steps), todo=Todo(sentence))


def write_replace_banner(steps: NextSteps, *, has_buttons: bool) -> Banner:
    """Return the banner of "Replace", which suggests any step that is better than replacing."""
    banner = _write_replace_banner(steps)
    return banner if has_buttons else replace(banner, todo=banner.todo._replace(buttons=()))


def _write_replace_banner(steps: NextSteps) -> Banner:
    situation = steps.situation
    is_suggested = steps.advice.task is Task.REPLACE
    if not situation.may_have_arrived:
        banner = write_status(steps, sent="No file of this export was delivered.")
        todo = Todo(_ask_to_accept(situation.history, " first")) if is_suggested else _write_todo(steps)
        is_ordinary = is_suggested and situation.name_conflict is None
        return replace(banner, tone="grey" if is_ordinary else "amber", todo=todo)

    heading = f"{situation.job.destination.name} may already have this file"
    why = ["If so, they would get these people twice."]
    if situation.found_file:
        heading = _announce_found_file(situation)
        why = ["With a replacement, they could get these people twice."]
    for delivery in situation.unproved_deliveries:
        why += _describe_unproved_delivery(delivery, is_only_export=len(situation.same_key) == 1)
    if situation.is_rewound:
        why.append(_warn_of_restore(situation))
    elif not situation.unproved_deliveries:
        why.append(NO_LONGER_PROVED)
    if situation.recall:  # Otherwise it is one of the circumstances.
        why.append(_say_who_tried_to_cancel(situation, situation.recall))
    why += _list_circumstances(situation)

    todo = _write_todo(steps)
    if is_suggested and (undenied := situation.undenied_deliveries):
        todo = _ask_and_pass_on(steps, undenied[-1].history)
    elif is_suggested and situation.unproved_deliveries and not situation.replacement_cancellation:
        todo = Todo("If you trust their answer, send the replacement below.")
    elif is_suggested:
        todo = _ask_before_sending(situation)
    return Banner("amber", heading, tuple(why), todo)


def write_replacement_warning(steps: NextSteps, *, does_yes_stop_it: bool) -> Banner | None:
    """Return the banner of the pages that ask about a file: its replacement may make that a duplicate.

    Args:
        does_yes_stop_it: Whether the page's button, with the partner's yes, stops a replacement that has not begun.
    """
    original = steps.situation
    if original.open_duplicate:
        link = LinkButton("See what to tell them", export_url(original.job.id), Style.LINK)
        return replace(write_status(steps), todo=Todo(buttons=(link,)))

    replacement = next((other for other in original.same_key if other.job == original.replacement), original)
    job = replacement.job
    if replacement is original or job.status in UNDELIVERED or job.stop_request_id:
        return None

    if replacement.is_not_needed:
        why = "If the first file is marked as not delivered before the replacement has ended, it is sent after all."
        return Banner("grey", "Its replacement is not needed", () if original.is_corrected else (why,))

    twice = f"If {job.destination.name} has the first file, they could get it twice."
    match job.status:
        case Status.DELIVERING:
            return Banner("amber", "A replacement is being sent", ("It can no longer be stopped.", twice))
        case Status.COMPLETED:
            why = f"If {job.destination.name} also received the first file, they have got it twice."
            return Banner("amber", "A replacement was delivered", (why,))
        case Status.OUTCOME_UNKNOWN:
            why = f"If {job.destination.name} received the first file, they may have got it twice."
            return Banner("amber", "A replacement may have arrived too", (why,))

    heading = "A replacement is being prepared" if job.status == Status.RUNNING else "A replacement is waiting"
    hold = replacement.hold
    if hold and hold.cause == HoldCause.DELAYED and hold.until:
        heading = _announce_start("A replacement", hold.until)
    when = "" if original.unwanted_replacement else " while they check"
    todo = _offer_to_cancel(steps, replacement, f"cancel the replacement{when}")
    if does_yes_stop_it:
        todo = todo._replace(sentence=f"{todo.sentence} If they have the file, marking it as delivered stops it too.")
    return Banner("amber", heading, (twice,), todo)


class Offer(NamedTuple):
    question: str
    step: StepLink


def offer_correction(steps: NextSteps) -> Offer | None:
    """Return the line below the banner that leads to "Correct", unless the banner itself does."""
    step = steps.correction
    if step is None or (steps.suggested and steps.suggested.url == step.url):
        return None
    job = steps.situation.job
    if steps.situation.is_disputed:
        return Offer(f"Has {job.destination.name} told you more?", step)
    if job.status == Status.COMPLETED:
        return Offer(f"Does {job.destination.name} say that it never arrived?", step)
    return Offer("Has it turned up after all?", step)


def offer_mistake_report(steps: NextSteps, banner: Banner) -> Todo | None:
    """Return the line below `banner` for a file that should not have gone. It leads to a late request to cancel."""
    situation = steps.situation
    job = situation.job
    was_asked = any(recall.state == RecallState.ASKED for recall in situation.history.recalls)
    if not situation.can_be_recalled or situation.recall or was_asked:
        return None

    sentence = _join("Sent by mistake?", _ask(situation.history, "not to use it"))
    if situation.open_duplicate:  # Its banner says to use one of the files.
        sentence = "Should neither file have been sent?"
    elif job.destination.traits.stores_files:  # The reader may be its recipient.
        sentence = "Prepared by mistake?"
    if not steps.may_cancel:
        names = name_colleagues(steps.request, job.tenant_id, *steps.cancel_permissions)
        return Todo(_join(sentence, f"Then tell {names}, who can record the mistake." if names else ""))
    style = Style.LINK if banner.todo.buttons else Style.SECONDARY  # It must not compete with the suggested step.
    return Todo(sentence, (LinkButton("It was a mistake", export_url(job.id, "cancel"), style),))


def describe_cancellation(request: CancellationRequest, steps: NextSteps) -> Notice | None:
    """Tell whoever cancelled what their request achieved, unless the banner does (invariant I9)."""
    history = steps.situation.history
    may_have_been_sent = bool(evidence_text.describe_lost_delivery(history))
    match CancellationOutcome(request.outcome):
        case CancellationOutcome.CANCELED_WHILE_QUEUED | CancellationOutcome.STOP_REQUESTED if may_have_been_sent:
            return Notice("amber", "Your request was recorded. The export will not be sent now.")
        case CancellationOutcome.CANCELED_WHILE_QUEUED:
            return None
        case CancellationOutcome.STOP_REQUESTED:
            return Notice("green", "You cancelled it in time.")
        case CancellationOutcome.STOP_ALREADY_REQUESTED:
            return Notice("grey", "It had already been asked to stop. Your request is recorded too.")
        case CancellationOutcome.ALREADY_CANCELED:
            return Notice("grey", "It had already been cancelled. Your request is recorded too.")
        case CancellationOutcome.ALREADY_ENDED if history.job.status == Status.FAILED:
            note = NOT_THE_REPLACEMENT if steps.situation.replacement else MAY_BE_SENT_AGAIN
            return Notice("grey", "It had already ended.", (note,))
        case CancellationOutcome.ALREADY_ENDED:
            return Notice("grey", "It had already ended.")
        case CancellationOutcome.TOO_LATE:
            return _describe_late_request(request, steps)
        case outcome:
            assert_never(outcome)


def _describe_late_request(request: CancellationRequest, steps: NextSteps) -> Notice | None:
    situation = steps.situation
    if situation.recall == request:
        return None
    sentence = format_html("Your request came too late: {}.", _say_when_sending_began(request, situation.job))
    has_recall = any(recall.request_id == request.id for recall in situation.history.recalls)
    if has_recall or situation.is_undelivered:
        return Notice("grey", sentence)
    return Notice("amber", sentence, (_ask_to_delete(steps),))


# What happened, and why


def tell_story(situation: Situation, *, may_have_been_sent: bool = False) -> Story:  # noqa: C901, PLR0912 - one branch per status
    """Return the banner's heading and the start of its explanation. This makes no query, so lists can call it.

    Args:
        may_have_been_sent: Whether a restore may have lost the record of a delivery.
    """
    history = situation.history
    if request := situation.recall:
        return _tell_too_late(situation, request)
    if duplicate := situation.open_duplicate:
        return _tell_sent_twice(duplicate)
    if duplicate := situation.closed_duplicate:
        return _tell_closed_duplicate(situation, duplicate)
    if situation.is_disputed:
        return _tell_disputed(history)

    match status := Status(situation.job.status):
        case Status.QUEUED | Status.RUNNING if situation.is_not_needed:
            return _tell_not_needed(situation, "This replacement is not needed", may_have_been_sent=may_have_been_sent)
        case Status.QUEUED:
            return _tell_waiting(situation)
        case Status.RUNNING if situation.job.stop_request_id:
            return _tell_cancelled("Stopping", history.stop_request)
        case Status.RUNNING:
            return Story("We are preparing the file", summary=describe_progress(history))
        case Status.DELIVERING:
            return _tell_sending(situation)
        case Status.COMPLETED if situation.job.destination.traits.stores_files:
            return _tell_stored(situation)
        case Status.COMPLETED:
            return _tell_decided(history) or Story("Delivered", (evidence_text.describe_proof(history),))
        case Status.CANCELED | Status.STOPPED:
            heading = "Cancelled" if may_have_been_sent else "Cancelled before sending began"
            return _tell_cancelled(heading, history.cancellation or history.stop_request)
        case Status.REJECTED:
            reasons = " ".join(map(str, history.rejections[-1].reasons)) if history.rejections else ""
            return Story("It was not allowed to start", (reasons,), reasons)
        case Status.OUTCOME_UNKNOWN:
            return _tell_unknown(situation)
        case Status.FAILED:
            return _tell_decided(history) or _tell_failed(situation, may_have_been_sent=may_have_been_sent)
    assert_never(status)


def _tell_waiting(situation: Situation) -> Story:
    hold = situation.hold
    if situation.rejections:
        return Story("It will not be allowed to start", situation.rejections)
    if hold is None:
        return Story("Waiting to start", summary="Waiting to start")

    reason = f"{hold.reason.rstrip('.')}."
    match hold.cause:
        case HoldCause.DELAYED if hold.until:
            return Story(_announce_start("It", hold.until), summary=format_html("Starts at {}", moment_tag(hold.until)))
        case HoldCause.SOURCES:
            return Story("Waiting for current data", (reason,), "Waiting for current data")
        case HoldCause.FULL:
            why = f"Earlier exports to {situation.job.destination.name} are still running."
            return Story("Waiting for its turn", (why,), "Waiting for its turn")
        case HoldCause.GUARD:
            return Story("Held by a safety check", (reason,), hold.reason)
        case HoldCause.REWOUND:
            return Story("On hold after a restore or failover", summary="On hold after a restore or failover")
        case HoldCause.UNREACHABLE:
            return Story("On hold: we cannot connect to their server", (reason,), hold.reason)
        case HoldCause.REFUSED:
            return Story("On hold: their server refuses files", (reason,), hold.reason)
    summary = describe_hold(hold)
    return Story("On hold", (f"{summary}.",), summary)


def describe_hold(hold: ActiveHold) -> str:
    """Return a phrase such as "Paused by alice: “Shop closed”"."""
    if hold.cause == HoldCause.PAUSED and ActorKind.USER.matches(hold.created_by):
        return f"Paused by {format_actor(hold.created_by)}{quote(hold.reason)}"
    return hold.reason.rstrip(".")


def _announce_start(subject: str, start: datetime) -> str:
    seconds_left = round((start - timezone.now()).total_seconds())
    if seconds_left > MAX_COUNTDOWN_SECONDS:
        return format_html("{} starts at {}", subject, moment_tag(start))
    timer = render_component("timer", seconds=max(0, seconds_left), ended=f"{subject} may have started by now.")
    return format_html("{} starts in {} s", subject, timer)


def _tell_cancelled(heading: str, request: CancellationRequest | None) -> Story:
    if request is None:
        return Story(heading)
    summary = f"By {format_actor(request.requested_by)}{quote(request.reason or '')}"
    return Story(heading, (_say_who(request, "cancelled it"),), summary)


def _say_who(request: CancellationRequest, deed: str) -> str:
    requester = format_actor(request.requested_by)
    return format_html("{} {} at {}{}.", requester, deed, moment_tag(request.recorded_at), quote(request.reason or ""))


def describe_progress(history: History) -> str:
    progress = history.progress
    if progress and progress.bytes_total:
        return f"{(progress.bytes_done or 0) / progress.bytes_total:.0%} of {format_size(progress.bytes_total)}"
    if progress and progress.rows_done:
        return f"{progress.rows_done:,} rows so far"
    return ""


def _tell_sending(situation: Situation) -> Story:
    history = situation.history
    job = situation.job
    if job.lease_expires_at and job.lease_expires_at < timezone.now():
        why = "Our system has stopped making progress. The file may have arrived, and we will not start it again."
        return Story("Sending has stalled", (why, TOO_LATE_NOW), "Sending has stalled")

    retrying = (_say_until_when(history), TOO_LATE_NOW)
    if refused := evidence_text.find_server_refusal(history):
        why = as_sentence(refused.text)
        if refused.refusal and refused.refusal.reply:
            conclusion = ", so its disk may be full" if refused.refusal.may_be_full else ""
            why = f"It says “{refused.refusal.reply}”{conclusion}."
        return Story("Their server refuses the file", (why, *retrying), "Their server refuses the file")

    heading = f"We are sending the file to {job.destination.name}"
    if hold := situation.hold:
        # Another export may have met the problem, so this upload is not necessarily affected.
        return Story(heading, (f"Their server has had a problem: {hold.reason}", *retrying), hold.reason)
    if any(isinstance(record, evidence.Interrupted) for record in history.attempt_evidence):
        return Story(heading, ("Sending was interrupted.", *retrying), describe_progress(history))
    return Story(heading, (TOO_LATE_NOW,), describe_progress(history))


def _say_until_when(history: History) -> str:
    began_at = history.job.delivery_authorized_at
    if history.contract is None or began_at is None:
        return ""
    deadline = began_at + timedelta(seconds=history.contract.connection.deadline_seconds)
    if deadline <= timezone.now():
        return "The time for trying again is over."
    # Times are shown without their seconds, so this one is rounded up.
    return format_html("We keep trying until {} at the latest.", moment_tag(deadline + timedelta(seconds=59)))


def _tell_stored(situation: Situation) -> Story:
    history = situation.history
    file = history.stored_file
    if file is None:  # It was reconciled after a rewind.
        return _tell_decided(history) or Story("Downloaded")

    recipient = name_holder(situation.job)
    offer = ""
    if not file.ended_by and not situation.job.destination.archived_at:
        offer = format_html("The file is kept for {} until {}.", recipient, moment_tag(file.expires_at))

    match situation.status_badge:
        case status_text.NEVER_DOWNLOADED:
            heading = f"{file.ended_by.label if file.ended_by else 'Partner archived'}, never downloaded"
            return Story(heading, ("Nothing was disclosed.",), heading)
        case status_text.OBJECTED_TO:
            why = "Someone in this file has objected since it was built."
            return Story("It cannot be downloaded", (why,), why)
        case status_text.READY:
            return Story("Ready to download", (offer,), offer)
        case status_text.POSSIBLY_DOWNLOADED:
            why = "A restore or failover may have lost the record. So the file counts as received."
            return Story(f"Possibly downloaded by {recipient}", (why,), why)
    return Story(f"Downloaded by {recipient}", (offer,), f"By {recipient}")


def _tell_too_late(situation: Situation, request: CancellationRequest) -> Story:
    job = situation.job
    summary = "Too late to cancel: ask them to delete it"
    is_delivered = job.status == Status.COMPLETED and not situation.is_disputed
    if situation.history.is_delta and situation.history.is_mistake_report(request):
        heading = f"This file was a mistake, and {name_holder(job)} {'has' if is_delivered else 'may have'} it"
        return Story(heading, (_say_who(request, "reported that"),), summary)

    match situation.status_badge:
        case status_text.DOWNLOADED:
            fate = "was downloaded"
        case _ if job.destination.traits.stores_files and job.status == Status.COMPLETED:
            fate = "was prepared for download"
        case _ if job.status == Status.DELIVERING:
            fate = "may arrive"
        case _ if is_delivered:
            fate = "was delivered"
        case _:
            fate = "may have arrived"

    # Someone may think of replacing a failed export, and must know the reason.
    if situation.history.is_mistake_report(request) or job.status == Status.FAILED:
        why = _say_who_tried_to_cancel(situation, request)
    else:
        requester = format_actor(request.requested_by)
        began = _say_when_sending_began(request, job)
        why = format_html("{} tried to cancel at {}, but {}.", requester, moment_tag(request.recorded_at), began)
    file = situation.history.stored_file
    downloads = "No download is recorded yet." if file and not file.downloads.all() else ""
    return Story(f"Too late to cancel: the file {fate}", (why, downloads), summary)


def _tell_sent_twice(duplicate: Duplicate) -> Story:
    why = (*_describe_both_files(duplicate), "These people could be contacted twice.")
    return Story(announce_duplicate(duplicate), why, "Ask them to use only one of the two files")


def _tell_closed_duplicate(situation: Situation, duplicate: Duplicate) -> Story:
    closure = duplicate.replacement.duplicate_closure
    assert closure is not None  # noqa: S101 - see `Situation.closed_duplicate`
    verb = "asked" if closure.state == DuplicateState.ASKED else "saw no need to ask"
    heading = f"{format_actor(closure.closed_by)} {verb} {situation.job.destination.name} to use only one of two files"
    record = "Our record of the first file still says “not delivered”." if situation.is_undelivered else ""
    rest = "There is nothing more to do." if situation.is_dismissed and situation.is_undelivered else ""
    return Story(heading, (*_describe_both_files(duplicate), record, rest), heading)


def _describe_both_files(duplicate: Duplicate) -> list[str]:
    first = "The first file is recorded as delivered."
    if duplicate.yes:
        file = "a file like the first" if duplicate.is_other_file_described else "the first file"
        first = f"They say that {file} arrived (“{duplicate.yes.reference}”)."
    why = [
        first,
        format_html("We also sent a replacement at {}, which was delivered.", moment_tag(duplicate.resent_at)),
    ]
    if duplicate.may_have_overwritten:
        why.append("It was allowed to overwrite the first file, but they may have picked that up before.")
    return why


def announce_duplicate(duplicate: Duplicate) -> str:
    verb = "has" if duplicate.is_certain else "may have"
    return f"{duplicate.first.job.destination.name} {verb} this twice"


def _say_when_sending_began(request: CancellationRequest, job: ExportJob) -> str:
    event = "the file was ready" if job.destination.traits.stores_files else "sending had begun"
    if request.found_delivery_authorized_at is None:
        return event
    return format_html("{} at {}", event, moment_tag(request.found_delivery_authorized_at))


def _tell_unknown(situation: Situation) -> Story:
    history = situation.history
    cause = evidence_text.find_cause(history)
    promise = "" if situation.replacement not in {None, situation.job} else "We will not resend this file."
    news = find_latest_news(history)
    why = (cause, news.sentence if news else "", promise)
    return Story("We don't know whether it arrived", why, news.title if news else cause.rstrip("."))


def _tell_failed(situation: Situation, *, may_have_been_sent: bool) -> Story:
    history = situation.history
    cause = evidence_text.describe_cause_of_failure(history)
    summary = evidence_text.summarize_failure(history).rstrip(".")
    match reason := FailureReason(str(situation.job.failure_reason)):
        case FailureReason.BUILD_FAILED | FailureReason.ATTEMPTS_EXHAUSTED:
            return Story("It failed before sending began", (cause,), summary)
        case FailureReason.FINAL_NAME_OCCUPIED:
            return Story("The file's name was taken", (cause,), summary)
        case FailureReason.NOT_DELIVERED:
            return _tell_not_delivered(history)
        case FailureReason.ORIGINAL_DELIVERED:
            heading = "It was stopped as a second copy" if may_have_been_sent else "No second copy was sent"
            return _tell_not_needed(situation, heading, may_have_been_sent=may_have_been_sent)
    assert_never(reason)


def _tell_not_delivered(history: History) -> Story:
    refused = evidence_text.find_server_refusal(history)
    if refused is None or refused.refusal is None:
        cause = evidence_text.find_cause(history)
        return Story("Sending failed", (cause,), cause.rstrip("."))

    heading = "Their disk may be full" if refused.refusal.may_be_full else "Their server refused the file"
    reply = refused.refusal.reply
    why = f"Their server refused the file with “{reply}”." if reply else as_sentence(refused.text)
    return Story(heading, (why,), heading)


def _tell_not_needed(situation: Situation, heading: str, *, may_have_been_sent: bool) -> Story:
    original = situation.original
    if original.job.status != Status.COMPLETED:
        why = "The first file was recorded as delivered, but that has been corrected since"
        if any(isinstance(record, evidence.NotPublished) for record in situation.history.attempt_evidence):
            why = "We found that the first file had arrived, but it is not recorded as delivered"
        return Story(heading, (f"{why}.",), why)

    decision = find_decision(original.history)
    summary = "The first file was marked as delivered" if decision else "The first file was delivered"
    why = f"{summary}."
    if decision and (answer := find_basis(original.history, decision)):
        why = format_html(
            "{} says that the first file arrived (“{}”, recorded by {} at {}).",
            original.job.destination.name,
            answer.reference,
            format_actor(answer.observed_by),
            moment_tag(answer.observed_at),
        )
    prospect = "That keeps this replacement from being sent." if situation.is_cancellable else ""
    if may_have_been_sent:
        return Story(heading, (why, prospect, _ask(situation.history, "to use only one, if they have two")), summary)
    is_settled = not (original.is_disputed or original.recall)
    return Story(heading, (why, prospect, "There is nothing to do." if is_settled else ""), summary)


def _tell_decided(history: History) -> Story | None:
    """Return the story of an outcome that a person has recorded, or None for any other."""
    decision = find_decision(history)
    if decision is None:
        return None

    heading = f"Marked as {evidence_text.name_outcome(decision.outcome)}"
    answer = find_basis(history, decision)
    news = describe_news(answer, history) if answer else None
    why = news.sentence if news else describe_outcome(history)
    doubt = "Our own records cannot confirm this." if evidence_text.is_unproved(decision) else ""
    return Story(heading, (why, doubt), f"{heading} by {format_actor(decision.observed_by)}")


def _tell_disputed(history: History) -> Story:
    job = history.job
    record = evidence_text.find_contradiction(job, history.late_events)
    news = (describe_news(record, history) if record else None) or News("Our own records say otherwise")
    heading = "It may have arrived after all"
    if isinstance(record, evidence.Acknowledged) and not record.accepted:
        heading = f"{job.destination.name} rejected the file"
    elif job.status == Status.COMPLETED:
        heading = "It is recorded as delivered, but that is disputed"

    final = "Its record stays, because a correction is final." if history.find_event(EventKind.CORRECTED) else ""
    return Story(heading, (describe_outcome(history), f"But later: {news.sentence}", final), news.title)


def _describe_unproved_delivery(delivery: Situation, *, is_only_export: bool) -> Iterator[str]:
    history = delivery.history
    if not is_only_export:
        yield "About a replacement:" if delivery.job.replaces_job_id else "About the first file:"
    if delivery.is_disputed:
        yield from filter(None, _tell_disputed(history).why)
        return

    answer = evidence_text.find_partner_answer(history)
    news = describe_news(answer, history) if answer else None
    yield news.sentence if news else "No answer from them is recorded."
    decision = find_decision(history)
    if decision and not find_basis(history, decision):
        yield describe_outcome(history)


# The rest of the explanation, which only an export's own pages show


def _list_prospects(steps: NextSteps) -> Iterator[str]:
    """Yield what an export that has not begun to send would send, and what it waits for."""
    situation = steps.situation
    job = situation.job
    if not situation.is_cancellable or situation.rejections or situation.is_not_needed:
        return

    if situation.hold:
        yield _say_what_ends_hold(situation.hold)
    elif job.status == Status.QUEUED:
        outages = health.find_outages(health.check_components())
        if health.find_obstacle(health.Work.EXPORTS, outages):
            url = reverse("admin:health")
            yield format_html('It cannot start while <a href="{}">a part of our system</a> is down.', url)

    creation = situation.history.request
    # After a change of partner, another contract decides who is selected.
    if creation and creation.counted_rows is not None and not situation.history.terms:
        rows = describe_rows(steps.request, creation.counted_rows, is_narrowed=creation.selection_id is not None)
        if job.destination.traits.stores_files:
            yield f"Its file would have {rows}."
        else:
            yield f"It would send {rows} to {job.destination.name}."


def _say_what_ends_hold(hold: ActiveHold) -> str:
    """Promise no start, because the export can also have other holds."""
    match hold.cause:
        case HoldCause.DELAYED | HoldCause.FULL:
            return ""
        case HoldCause.SOURCES:
            return "It waits until the due imports have run."
        case HoldCause.REWOUND:
            return "All exports wait until an administrator has reviewed what was lost."
        case HoldCause.GUARD:
            manual_reason = Hold.objects.filter(id=str(hold.id)).values_list("manual_reason", flat=True).first()
            if manual_reason:
                return f"It waits for a person, even if the check passes. {manual_reason}"
            return "The hold ends by itself once the check passes."
        case HoldCause.UNREACHABLE if hold.changed_identity:
            return f"It waits until the new {hold.changed_identity} is reviewed and approved."
        case HoldCause.UNREACHABLE | HoldCause.REFUSED:
            return "We keep trying, and it waits until their server accepts files."
        case _ if hold.until:
            return format_html("It waits until {} at least.", moment_tag(hold.until))
    return "It waits until the hold ends."


def _say_what_was_sent(situation: Situation) -> str:
    job = situation.job
    if situation.is_not_needed or situation.open_duplicate:
        return ""

    # A reader would take a bare "nothing" to cover the other exports of this file too.
    is_alone = not situation.other_deliveries
    subject = "This replacement" if job.replaces_job_id else "This export"
    if job.stop_request_id and job.status == Status.RUNNING:  # That always fails the authorization (I4).
        return "Nothing will be sent." if is_alone else f"{subject} will send nothing."
    if job.status in {Status.QUEUED, Status.RUNNING}:
        return "Nothing has been sent yet." if is_alone else f"{subject} has sent nothing yet."
    if job.status not in UNDELIVERED or situation.is_disputed or find_decision(situation.history):
        return ""
    match job.failure_reason:
        case FailureReason.ORIGINAL_DELIVERED:
            return ""
        case str() if situation.is_rewound:
            return ""  # A replacement may be lost, and a reader would stop at "Nothing was sent".
        case FailureReason.NOT_DELIVERED if is_alone and situation.may_have_arrived and not situation.replacement:
            return NO_LONGER_PROVED
        case FailureReason.NOT_DELIVERED | FailureReason.FINAL_NAME_OCCUPIED:
            return "This export delivered nothing."
    return NOTHING_SENT if is_alone else f"{subject} sent nothing."


def _list_other_deliveries(situation: Situation) -> Iterator[str]:
    """Yield what the partner may have from the original or another replacement, if the banner has not said so."""
    is_second_copy = situation.is_not_needed or situation.job.failure_reason == FailureReason.ORIGINAL_DELIVERED
    if is_second_copy or situation.open_duplicate:
        return

    conflict = situation.name_conflict
    for other in situation.other_deliveries:
        if other.job == situation.replacement or (conflict and other is conflict.possible_sender):
            continue  # It is one of the circumstances.
        subject = "The first file" if other is situation.original else "The file of a replacement"
        if other.is_disputed or other.job.status == Status.OUTCOME_UNKNOWN:
            yield f"{subject} may have arrived."
            if news := find_latest_news(other.history):
                yield news.sentence
        else:
            yield f"{subject} is recorded as {evidence_text.name_outcome(other.job.status)}."


def _announce_found_file(situation: Situation) -> str:
    return f"We found its file at {situation.job.destination.name}"


def _warn_of_restore(situation: Situation) -> str:
    if not situation.is_rewound:
        return ""
    if name := situation.found_file:
        file = evidence_text.shorten_name(name, situation.job)
        sighting = format_html("<code>{}</code> was on their server after a restore or failover.", file)
        is_unexplained = situation.job.status == Status.FAILED and not situation.unproved_deliveries
        return _join(sighting, "Someone may have sent it in the period that we lost." if is_unexplained else "")
    return "A restore or failover may have lost records, so we don't know whether someone sent it again."


def _list_circumstances(situation: Situation, *, is_cause_told: bool = False) -> Iterator[str]:
    """Yield what else someone must know who thinks of sending the export again."""
    job = situation.job
    if situation.open_duplicate or situation.closed_duplicate:
        return
    yield from _describe_replacement(situation, is_cause_told=is_cause_told)
    if not situation.is_undelivered and job.status != Status.OUTCOME_UNKNOWN:
        if situation.is_dismissed:
            yield "This warning was dismissed."
        return

    if (request := situation.late_cancellation) and not situation.recall:
        yield _say_who_tried_to_cancel(situation, request)
    yield from describe_name_conflict(situation, is_cause_told=is_cause_told)
    if situation.awaits_next_delta:
        yield "The next file repeats its changes."
    if situation.changes_repeated_by:
        yield "A later file has repeated its changes, and was delivered."
    elif job.destination.archived_at:
        yield "The partner is archived, so nothing can be sent to it."
    elif situation.remedy and situation.is_undelivered:
        yield situation.remedy.explanation
    if situation.is_dismissed:
        yield "It was dismissed."


def _describe_replacement(situation: Situation, *, is_cause_told: bool) -> Iterator[str]:
    is_own_story = is_cause_told and situation is situation.same_key[-1]
    if not is_own_story and (cancellation := say_who_cancelled_replacement(situation)):
        yield cancellation
    replacement = situation.replacement
    if replacement and replacement.created_at > situation.job.created_at:
        waiting = situation.stoppable_replacement
        fate = "is not needed" if waiting and waiting.is_not_needed else REPLACEMENT_FATES[replacement.status]
        yield format_html('It has <a href="{}">a replacement</a>, which {}.', export_url(replacement.id), fate)


def _say_who_tried_to_cancel(situation: Situation, request: CancellationRequest) -> str:
    is_mistake = any(other.history.is_mistake_report(request) for other in situation.same_key)
    return _say_who(request, "reported it as a mistake" if is_mistake else "tried to cancel it")


def say_who_cancelled_replacement(situation: Situation) -> str:
    """Return an empty string unless the latest replacement was cancelled."""
    request = situation.replacement_cancellation
    return _say_who(request, "cancelled the replacement") if request else ""


def describe_name_conflict(situation: Situation, *, is_cause_told: bool = False) -> Iterator[str]:
    """`is_cause_told` is whether the page has already said why this export failed."""
    conflict = situation.name_conflict
    if conflict is None:
        return
    if conflict.blocked is not situation or not is_cause_told:
        yield f"A replacement has failed. {evidence_text.describe_taken_name(conflict.blocked.history)}"
    if conflict.possible_sender is situation.original:
        yield "The original may have arrived."
    elif conflict.possible_sender:
        yield "An earlier replacement may have arrived."
    yield "While that file is there, another replacement fails in the same way."


# What to do


def _write_todo(steps: NextSteps) -> Todo:  # noqa: C901, PLR0912 - one branch per task
    situation = steps.situation
    if steps.is_recall_first:
        return _write_recall_todo(steps)
    if duplicate := situation.open_duplicate:
        return _write_duplicate_todo(steps, duplicate)

    advice = steps.advice
    history = (advice.subject or situation).history
    buttons = _suggest(advice.step)
    match advice.task:
        case Task.NOTHING if situation.job.status == Status.DELIVERING:
            return Todo(_ask_to_accept(history), _offer_refusal_email(history))
        case Task.NOTHING:
            return NOTHING_TO_DO
        case Task.OPEN_OTHER_EXPORT:
            return Todo(buttons=_suggest(advice.step, Style.SECONDARY))
        case Task.REVIEW_SAFETY_CHECK:
            return Todo(_assign(steps, "review it, and release or cancel it"), buttons)
        case Task.MEND_CONNECTION:
            identity = situation.hold.changed_identity if situation.hold else ""
            deed = f"review the new {identity}" if identity else "check the connection details"
            return Todo(_assign(steps, deed), buttons)
        case Task.CANCEL_REPLACEMENT if situation.late_cancellation:
            opening = "The first file was not meant to be sent, so"
            return Todo(_assign(steps, "cancel the replacement", opening), buttons)
        case Task.CANCEL_REPLACEMENT:
            opening = f"{situation.job.destination.name} has reported an earlier file, so"
            return Todo(_assign(steps, "cancel the replacement", opening), buttons)
        case Task.DOWNLOAD:
            unless = "" if situation.status_badge is status_text.READY else ", unless you already have"
            return Todo(f"Download the file, and pass it on to {situation.job.destination.name}{unless}.", buttons)
        case Task.RECONCILE | Task.ASK_ABOUT_FOUND_FILE:
            return _ask_and_pass_on(steps, history, advice.step)
        case Task.MARK_AS_DELIVERED:
            return Todo(_assign_marking(steps, history), buttons)
        case Task.RECONCILE_EARLIER_EXPORT:
            return Todo("An earlier export of this mailing may have arrived, so have that reconciled first.", buttons)
        case Task.CORRECT:
            return Todo(_assign_correction(steps, history), buttons)
        case Task.DISMISS_UNCORRECTABLE:
            return Todo(_assign(steps, "dismiss this export", "The record cannot be corrected, so"), buttons)
        case Task.DISMISS_ARCHIVED:
            return Todo(_assign(steps, "dismiss this export"), buttons)
        case Task.DISMISS_CANCELLED if situation.awaits_next_delta:
            first = "If those should not be sent, have the selection corrected or the partner paused."
            return Todo(_join(first, _assign(steps, "dismiss this export", "Then")), buttons)
        case Task.DISMISS_CANCELLED:
            return Todo(_assign(steps, "dismiss it", "If it should not be sent,"), buttons)
        case Task.DISMISS_FOUND:
            return Todo(_join("Do not send it again.", _assign(steps, "dismiss this export")), buttons)
        case Task.ASK_ABOUT_DISPUTE:
            question = _ask(history, format_html("what happened to {}", file_tag(history)))
            return Todo(question, _offer_arrival_email(history))
        case Task.ASK_TO_REMOVE_FILE:
            name = evidence_text.shorten_name(_find_taken_name(history), history.job)
            file = format_html("<code>{}</code>", name) if name else "that file"
            return Todo(_ask(history, format_html("to remove {} before you replace the export again", file)))
        case Task.ASK_BEFORE_SENDING:
            return _ask_before_sending(situation)
        case Task.APPLY_REMEDY:
            return Todo(_assign(steps, situation.remedy.deed) if situation.remedy else "", buttons)
        case Task.REPLACE if cancellation := situation.replacement_cancellation:
            return _write_cancelled_replacement_todo(steps, cancellation)
        case Task.REPLACE if request := _ask_to_accept(history):
            return Todo(
                _join(request, _assign(steps, "replace the export", "Then")), buttons or _offer_refusal_email(history)
            )
        case Task.REPLACE:
            return Todo(_assign(steps, "replace it", "To send it again,"), buttons)
        case Task.RUN_AGAIN if situation.awaits_next_delta:
            return Todo(
                _join(_ask_to_accept(history), _assign(steps, "run it again", "To send the changes now,")), buttons
            )
        case Task.RUN_AGAIN:
            return Todo(_assign(steps, "run it again", "If it is still needed,"), buttons)
        case task:
            assert_never(task)


def _write_cancelled_replacement_todo(steps: NextSteps, request: CancellationRequest) -> Todo:
    situation = steps.situation
    step = steps.advice.step
    refusal = _ask_to_accept(situation.history)
    advice = _assign(steps, "replace it", "If it should be sent after all,")
    if not situation.may_have_arrived:
        return Todo(_join(refusal, advice), _suggest(step))

    # Whoever cancelled may have heard that the partner has found the first file.
    requester = request.requested_by
    if ActorKind.USER.matches(requester) and requester != actor_name(steps.request.user):
        advice = _join(f"Ask {format_actor(requester)} before it is sent again.", "" if step else advice)
    cancellation = _say_who(
        request, "cancelled it" if request.job_id == situation.job.id else "cancelled the replacement"
    )
    return Todo(_join(cancellation, advice, refusal), _suggest(step, Style.SECONDARY))


def _write_recall_todo(steps: NextSteps) -> Todo:
    job = steps.situation.job
    repair = choose_list_repair(job)
    has_other_copy = bool(steps.situation.other_deliveries)
    email = partner_message.write_deletion_email(steps.situation.history, repair, has_other_copy=has_other_copy)
    if repair is not ListRepair.NONE:
        return _write_repair_todo(steps, repair, email)

    sentence = _ask_to_delete(steps)
    buttons: list[Button] = [CopyButton(COPY_EMAIL, email)]
    if steps.may_cancel:
        buttons += _offer_to_close(export_url(job.id, "cancel_recall"), RecallState, "Let them use the file")
    elif names := name_colleagues(steps.request, job.tenant_id, *steps.cancel_permissions):
        sentence = _join(sentence, f"Tell {names} when you have.")
    return Todo(sentence, (*buttons, *_suggest(steps.suggested, Style.LINK)))


def _write_repair_todo(steps: NextSteps, repair: ListRepair, email: str) -> Todo:
    """Advise on a recalled file of changes. Repeating them is right whether or not the partner has used it."""
    history = steps.situation.history
    job = history.job
    advice = REPAIRS[repair]
    warning = _ask(history, format_html("not to use {}", file_tag(history)))
    deed = f"fix what was wrong, if anything, or pause {job.destination.name}"
    fix = advise(steps.request, job.tenant_id, "add_hold", deed)
    parts = (
        TodoPart(warning, advice.instruction, (CopyButton(COPY_EMAIL, email, Style.LINK),)),
        TodoPart(
            _join(fix, _say_when_next_file_starts(job)),
            "Otherwise the next file repeats the mistake. A pause also holds back opt-outs.",
            _offer_to_pause(steps),
        ),
    )
    suggestion = _suggest(steps.suggested, Style.LINK)
    if not steps.may_cancel:
        names = name_colleagues(steps.request, job.tenant_id, *steps.cancel_permissions)
        return Todo(f"Tell {names} when you have done both." if names else "", suggestion, parts)

    url = export_url(job.id, "cancel_recall")
    if repair is ListRepair.REPLACE_LIST:
        url += f"?{REPLACE_LIST_PARAMETER}"
    buttons = (
        SubmitButton("I have done both", Style.PRIMARY, "state", RecallState.ASKED, url, BANNER_FORM),
        SubmitButton(NOT_ASKED, Style.LINK, "state", RecallState.NOT_NEEDED, url, BANNER_FORM),
    )
    sentence = f"Then click “I have done both”. Once it is fixed, the next file {advice.effect}."
    return Todo(sentence, (*buttons, *suggestion), parts)


def _offer_to_pause(steps: NextSteps) -> tuple[Button, ...]:
    partner = steps.situation.job.destination
    if not may(steps.request, "add_hold") or is_paused(partner):
        return ()
    url = reverse("admin:exports_hold_pause", query={"destination": str(partner.id)})
    return (LinkButton("Pause", url, Style.LINK),)


def _say_when_next_file_starts(job: ExportJob) -> str:
    next_run = find_next_run(job.destination)
    if next_run is None:
        return ""
    if next_run <= timezone.now():
        return "Do that now, because the next export is already due."
    return format_html("Do that before the next run, at {}.", moment_tag(next_run))


def _write_duplicate_todo(steps: NextSteps, duplicate: Duplicate) -> Todo:
    history = steps.situation.history
    job = history.job
    sentence: str = format_html(
        "Tell {}: “If you have {} twice, use only one. If you have not started, take the later one, from {}.”",
        partner_message.name_contact(job),
        file_tag(history),
        moment_tag(duplicate.resent_at),
    )
    buttons: list[Button] = [CopyButton(COPY_EMAIL, partner_message.write_duplicate_email(duplicate))]
    if steps.may_close_duplicate:
        buttons += _offer_to_close(export_url(job.id, "sent_twice"), DuplicateState, "No need")
    elif names := name_colleagues(steps.request, job.tenant_id, *CLOSES_DUPLICATES):
        sentence = _join(sentence, f"Tell {names} when you have.")
    return Todo(sentence, (*buttons, *_suggest(steps.suggested, Style.LINK)))


def _offer_to_close(url: str, states: type[RecallState | DuplicateState], not_needed_label: str) -> list[Button]:
    return [
        SubmitButton("I have asked them", Style.SECONDARY, "state", states.ASKED, url, BANNER_FORM),
        SubmitButton(not_needed_label, Style.LINK, "state", states.NOT_NEEDED, url, BANNER_FORM),
    ]


def _offer_to_cancel(steps: NextSteps, replacement: Situation, deed: str) -> Todo:
    if cancel := NextSteps(steps.request, replacement).offer("cancel"):
        return Todo(f"{capfirst(deed)}.", (LinkButton("Cancel the replacement", cancel.url, Style.PRIMARY),))
    return Todo(_delegate(steps, CANCELS_REPLACEMENTS, deed))


def _ask_to_delete(steps: NextSteps) -> str:
    situation = steps.situation
    history = situation.history
    job = situation.job
    if job.destination.traits.stores_files:
        request = format_html("not to download {} or pass it on, and to delete any copy", file_tag(history))
    elif job.status == Status.COMPLETED and not situation.is_disputed:
        request = format_html("to delete {} without using it", file_tag(history))
    else:
        request = format_html("to delete {} without using it, if it arrives or has arrived", file_tag(history))
    return _join(_ask(history, request), TWO_FILES if situation.other_deliveries else "")


def _ask_and_pass_on(steps: NextSteps, history: History, step: StepLink | None = None) -> Todo:
    """Have the partner asked whether a file arrived. `step` is where this user records the answer, if it is known."""
    if step is None:
        subject = next(other for other in steps.situation.same_key if other.history is history)
        step = NextSteps(steps.request, subject).correction
    question = _ask_whether_it_arrived(history)
    if history.control_file_names:
        question = _join(question, format_html("Ask about {} too.", name_control_files(history)))
    if step:
        return Todo(_join(question, "Then record their answer."), _suggest(step))

    names = name_colleagues(steps.request, history.job.tenant_id, "reconcile_exportjob")
    then = f"Then tell {names}, who can record the answer."
    if not names:
        then = f"Nobody in the team can record the answer. {ADD_AN_OWNER}"
    return Todo(_join(question, then), _offer_arrival_email(history))


def _ask_whether_it_arrived(history: History) -> str:
    if history.found_file:  # We saw only its name, which is no proof of delivery.
        return _ask(history, format_html("whether their copy of {} is complete", file_tag(history)))
    verb = "downloaded" if history.job.destination.traits.stores_files else "received"
    question = _ask(history, format_html("whether they {} {}", verb, file_tag(history)))
    return _join(question, describe_lookalike(history))


def _ask_before_sending(situation: Situation) -> Todo:
    unless = _warn_of_lost_cancellation(situation)
    then = f"Send it again only if they did not{unless}."
    sent = [other.history for other in situation.same_key if other.job.delivery_authorized_at]
    if not sent:  # The record of the file's name may be lost too.
        return Todo(_join(_ask(situation.history, "whether they received a file of this export"), then))
    if sent[-1].found_file:
        then = f"Send it again only if it is not{unless}."
    return Todo(_join(_ask_whether_it_arrived(sent[-1]), then), _offer_arrival_email(sent[-1]))


def _warn_of_lost_cancellation(situation: Situation) -> str:
    """Return a further condition for sending again, if a restore may have lost a request to cancel."""
    history = situation.history
    if not situation.is_rewound:
        return ""
    if not (history.cancellation or history.stop_request):
        return ", and nobody cancelled it"
    # The banner names one cancellation. If that came after the restore, as the review's does, another may be lost.
    is_later = bool(evidence_text.describe_lost_delivery(history))
    return ", and nobody cancelled it before the restore or failover" if is_later else ""


def _offer_arrival_email(history: History) -> tuple[Button, ...]:
    return (CopyButton(COPY_EMAIL, partner_message.write_arrival_email(history)),)


def _ask_to_accept(history: History, when: str = "") -> str:
    """Have the partner asked to end its server's refusal. Empty if the server has not refused this export."""
    refused = evidence_text.find_server_refusal(history)
    if refused is None or refused.refusal is None or find_decision(history):
        return ""
    deed = "to free some space" if refused.refusal.may_be_full else "to let their server accept the file"
    return _ask(history, deed + when)


def _offer_refusal_email(history: History) -> tuple[Button, ...]:
    refused = evidence_text.find_server_refusal(history)
    if refused is None:
        return ()
    return (CopyButton(COPY_EMAIL, partner_message.write_refusal_email(history, refused.text)),)


def _find_taken_name(history: History) -> str:
    files = history.name_taken.files if history.name_taken else {}
    return next((name for name, seen in files.items() if seen.found is evidence.Found.PRESENT), "")


def _ask(history: History, request: str) -> str:
    """Return a sentence such as "Ask Minster Print (Pia, 0113 496 0000) to free some space."."""
    return format_html("Ask {} {}.", partner_message.name_contact(history.job), request)


def _assign(steps: NextSteps, deed: str, opening: str = "") -> str:
    """Tell the reader to do the advised `deed`, or whom to ask for it. `opening` begins the sentence."""
    advice = steps.advice
    if advice.step:
        return capfirst(f"{opening} {deed}.".lstrip())
    permissions = CANCELS_REPLACEMENTS if advice.task is Task.CANCEL_REPLACEMENT else (advice.permission,)
    return _delegate(steps, permissions, deed, opening)


def _delegate(steps: NextSteps, permissions: tuple[str, ...], deed: str, opening: str = "") -> str:
    if names := name_colleagues(steps.request, steps.situation.job.tenant_id, *permissions):
        return capfirst(f"{opening} ask {names} to {deed}.".lstrip())
    return f"Nobody in the team can {deed}. {ADD_AN_OWNER}"


def _assign_marking(steps: NextSteps, unknown: History) -> str:
    situation = steps.situation
    subject = "it" if unknown is situation.history else "the first file"
    deed = f"mark {subject} as delivered"
    if are_control_files_in_doubt(load_case(unknown.job)):
        question = _ask(unknown, format_html("whether they received {}", name_control_files(unknown)))
        sentence = _join(question, _assign(steps, deed, "If they have its control file too,"))
    else:
        sentence = _assign(steps, deed, "Their answer is saved, so")
    if situation.stoppable_replacement:
        return _join(sentence, "That stops the replacement, if its sending has not begun.")
    return sentence


def _assign_correction(steps: NextSteps, disputed: History) -> str:
    deed = "correct the record" if disputed is steps.situation.history else "correct the original's record"
    reconciled = disputed.find_event(EventKind.RECONCILED)
    if steps.suggested or reconciled is None:
        return _assign(steps, deed)

    reconcilers = [str(reconciled.observed_by)]
    notice = ask_second_person(steps.request, disputed.job.tenant, "correct_exportjob", deed, first_persons=reconcilers)
    rule = "Whoever made a decision cannot correct it." if may(steps.request, "correct_exportjob") else ""
    return _join(rule, notice.sentence, *notice.notes)


def _suggest(step: StepLink | None, style: Style = Style.PRIMARY) -> tuple[Button, ...]:
    return (LinkButton(step.label, step.url, style, is_suggested=True),) if step else ()


def _join(*sentences: str) -> str:
    """Join the sentences that are not empty. The result is safe HTML."""
    return format_html_join(" ", "{}", ((sentence,) for sentence in sentences if sentence))
