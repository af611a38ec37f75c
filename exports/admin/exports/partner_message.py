"""Whom to ask about an export's file, what to call the file, and the emails with which a user asks."""

from collections.abc import Sequence
from datetime import datetime
from typing import Final

from django.http import HttpRequest
from django.template.defaultfilters import pluralize
from django.utils import timezone
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from exports.access import actor_name
from exports.admin.base.emails import REPLACE_YOUR_LIST, write_email
from exports.contracts.versions import read_contract
from exports.delivery.facts import is_unclear_rejection
from exports.models import ExportJob
from exports.queries.delivery_case import find_shared_names
from exports.queries.deltas import ListRepair
from exports.queries.duplicates import Duplicate
from exports.queries.evidence_text import format_actor, shorten_name
from exports.queries.history import History
from exports.support.dates import format_day, format_utc, format_zoned

RECEIVED: Final = "Received"
NEVER_RECEIVED: Final = "Never received"
OTHER_COPY: Final = (
    "We may also have sent a file of the same name at another time. "
    "Please tell us whether you have that one, and wait for our answer before you use or delete it."
)
MAY_BE_INCOMPLETE: Final = "The upload was not confirmed, so your copy may be incomplete."
ASK_FOR_SIZES: Final = (
    "Your copies may be incomplete, so please add the size in bytes after each name, as in “a.csv 1234 bytes”."
)
CHECK_THE_LOG: Final = (
    "If it is not in your folder, can your IT check the server's log? Your system may have picked it up."
)


def name_holder(job: ExportJob) -> str:
    """Return who would have the export's file: the partner, or the user for whom a download was prepared."""
    if job.destination.traits.needs_user:
        return format_actor(job.created_by)
    return str(job.destination.name)


def is_holder(request: HttpRequest, job: ExportJob) -> bool:
    """Return whether the export's file was prepared for this very user, who then has nobody to ask about it."""
    return job.destination.traits.needs_user and job.created_by == actor_name(request.user)


def find_contact(job: ExportJob) -> str:
    """Return today's contact at the partner, such as "Pia, 0113 496 0000". Empty if none is needed or known."""
    contract = read_contract(job.destination.active_contract_id)
    if contract is None or job.destination.traits.needs_user:
        return ""
    return contract.connection.contact


def name_contact(job: ExportJob) -> str:
    contact = find_contact(job)
    return f"{name_holder(job)} ({contact})" if contact else name_holder(job)


def file_tag(history: History) -> SafeString:
    """Return the shortened name under which the partner knows the export's file."""
    return format_html("<code>{}</code>", shorten_name(history.name_at_partner, history.job))


def name_control_files(history: History) -> SafeString:
    """Return a phrase such as "its control file a.csv.fin", with shortened names."""
    names = history.control_file_names
    tags = format_html_join(" and ", "<code>{}</code>", ((shorten_name(name, history.job),) for name in names))
    return format_html("its control file{} {}", pluralize(names), tags)


def describe_lookalike(history: History) -> str:
    """Return a warning if the partner could take our unfinished upload for the file."""
    contract = history.contract
    was_picked_up_early = history.name_at_partner != history.job.expected_file_name
    if contract is None or was_picked_up_early or not contract.connection.unfinished_suffix:
        return ""
    return f"A longer name, such as …{contract.connection.unfinished_suffix}, does not count."


def describe_sending_time(job: ExportJob) -> str:
    """Return when sending began, such as "today at 06:00"."""
    sent_at = timezone.localtime(job.delivery_authorized_at)
    day = "today" if sent_at.date() == timezone.localdate() else f"on {format_day(sent_at)}"
    return f"{day} at {sent_at:%H:%M}"


def find_first_sending(histories: Sequence[History]) -> datetime:
    return min(filter(None, (history.job.delivery_authorized_at for history in histories)))


def list_questions(history: History) -> list[str]:
    """Return what to say on the telephone, to learn whether the file arrived."""
    when = describe_sending_time(history.job)
    if history.job.destination.traits.stores_files:
        return [format_html("Did you download {}, prepared {}?", file_tag(history), when)]
    arrival = format_html("Did you receive {}, sent {}?", file_tag(history), when)
    questions = [arrival, describe_lookalike(history), CHECK_THE_LOG]
    if history.partial_file:
        questions.append(f"What is the exact {history.partial_file.needed_values} of your copy? It may be incomplete.")
    if history.control_file_names:  # Last, so that "it" in the question about the log means the data file.
        questions.append(format_html("Did you also receive {}?", name_control_files(history)))
    return list(filter(None, questions))


def write_arrival_email(history: History) -> str:
    if history.job.destination.traits.stores_files:
        return write_email(f"Did you download {history.name_at_partner}?")
    return write_email(
        _describe_upload(history),
        _ask_about_rejection(history) or f"Did you receive it? {describe_lookalike(history)}".strip(),
        CHECK_THE_LOG,
        MAY_BE_INCOMPLETE if history.partial_file else "",
        "If you have it, please send us the name, the size in bytes and the SHA-256 checksum of your copy.",
        *(f"Did you also receive its control file {name}?" for name in history.control_file_names),
    )


def write_rejection_email(history: History) -> str:
    return write_email(
        _describe_upload(history),
        _ask_about_rejection(history),
        "Did you use any of it, and do you need a new file?",
    )


def _ask_about_rejection(history: History) -> str:
    """Return an empty string if the partner has rejected nothing."""
    if history.partner_rejection is None:
        return ""
    if is_unclear_rejection(history.partner_rejection):
        return "Your system has rejected a file of this name. Was it this one? If so, why was it rejected?"
    return "Your system has rejected it. Can you tell us why?"


def write_log_email(histories: Sequence[History]) -> str:
    """Ask about several files. It ends with the headings of the boxes into which a user pastes the reply."""
    contracts = filter(None, (history.contract for history in histories))
    targets = " and ".join(sorted({contract.connection.upload_target for contract in contracts}))
    since = format_utc(find_first_sending(histories))
    shared_names = find_shared_names([history.job for history in histories])
    lines = []
    for history in histories:
        # A line with a time cannot be pasted. The user ticks the row instead, which shows the same local time.
        sent_at = timezone.localtime(history.job.delivery_authorized_at)
        is_shared = history.job.expected_file_name in shared_names
        when = f" (the one sent at {format_zoned(sent_at)})" if is_shared else ""
        lines += [f"{name}{when}" for name in (history.name_at_partner, *history.control_file_names)]

    return write_email(
        f"We cannot tell whether these files reached {targets or 'you'}:",
        "\n".join(lines),
        f"Can your IT look up each one in the server's log, from {since} until now? "
        "Looking in the folder is not enough, because your system may have picked the files up.",
        *sorted(set(filter(None, map(describe_lookalike, histories)))),
        ASK_FOR_SIZES if any(history.partial_file for history in histories) else "",
        "Please copy each line of the list under one of these two headings. Leave out any of which you are not sure.",
        f"{RECEIVED}:",
        f"{NEVER_RECEIVED}:",
    )


def write_deletion_email(history: History, repair: ListRepair, *, has_other_copy: bool) -> str:
    if history.job.destination.traits.stores_files:
        return write_email(f"Please do not use {history.name_at_partner} or pass it on, and delete any copy.")
    return write_email(
        _describe_upload(history),
        "It should not have been sent. If you have it or receive it, please delete it without using it, and confirm.",
        OTHER_COPY if has_other_copy else "",
        "If you have already used it, please undo its changes." if repair is ListRepair.REPEAT_WITHOUT_REMOVALS else "",
        REPLACE_YOUR_LIST if repair is ListRepair.REPLACE_LIST else "",
    )


def write_duplicate_email(duplicate: Duplicate) -> str:
    return write_email(
        f"{_describe_upload(duplicate.first)} At {format_utc(duplicate.resent_at)} we sent it again.",
        "If you have it twice, please use only one, and confirm. If you have not started, take the later one.",
    )


def write_refusal_email(history: History, error: str) -> str:
    return write_email(_describe_upload(history), error, "Could you ask your IT to look into this?")


def _describe_upload(history: History) -> str:
    sent_at = history.job.delivery_authorized_at
    assert sent_at is not None, "only a file that was sent is asked about"  # noqa: S101 - a caller's bug
    target = f" to {history.contract.connection.upload_target}" if history.contract else ""
    return f"At {format_utc(sent_at)} we started uploading {history.name_at_partner}{target}."
