"""What the review after a restore or failover says about the lost period, each partner and each export.

A scan shows only what was on a server when we looked. So these sentences say what we found, never what is there.
"""

from collections.abc import Iterator
from typing import NamedTuple

from django.utils import timezone
from django.utils.html import format_html, format_html_join

from exports.admin.base.emails import REPLACE_YOUR_LIST, write_email
from exports.admin.base.formats import moment_tag
from exports.contracts.name_patterns import list_parts
from exports.models import DatabaseRewind, Destination
from exports.queries.evidence_text import SHOWN_KEY_LENGTH, format_actor, shorten_key
from exports.queries.rewind_review import PartnerState, Review, ReviewItem
from exports.states import Status
from exports.support.dates import format_utc


class PartnerRow(NamedTuple):
    destination: Destination
    contact: str
    sentences: list[str]
    email: str


class ItemRow(NamedTuple):
    """An export or a missed run. `verdict` takes the place of the choice, if the reviewer has none."""

    item: ReviewItem
    title: str
    origin: str
    doubt: str = ""
    verdict: str = ""


def describe_lost_period(rewind: DatabaseRewind) -> str:
    today = " today" if timezone.localdate(rewind.detected_at) == timezone.localdate() else ""
    start = moment_tag(rewind.lost_from)
    return format_html("Our records from {} to {}{} may be lost", start, moment_tag(rewind.detected_at), today)


def list_partner_rows(review: Review) -> Iterator[PartnerRow]:
    """Yield a row for each partner, except those that were archived before the lost period."""
    for partner in review.partners.values():
        destination = partner.destination
        if destination.archived_at and destination.archived_at < review.rewind.lost_from:
            continue
        if destination.traits.stores_files:
            sentence = "We cannot check downloads. Ask your colleagues which files they have passed on."
            if destination.traits.is_collected:
                sentence = "We cannot check links. Ask the partner which files it has collected."
            yield PartnerRow(destination, "", [sentence], "")
            continue

        sentences = [*_describe_files(partner, review), _describe_scan(partner), _describe_next_delta(partner)]
        contact = partner.contract.connection.contact if partner.contract else ""
        yield PartnerRow(destination, contact, list(filter(None, sentences)), _write_email(partner, review.rewind))


def _describe_files(partner: PartnerState, review: Review) -> Iterator[str]:
    known = []
    unrecorded = []
    unattributed = []
    for name, parsed in partner.files.items():
        if parsed.key is None:
            unattributed.append(name)
        elif parsed.key in review.known_keys:
            known.append(shorten_key(name, parsed.key))
        else:
            unrecorded.append(shorten_key(name, parsed.key))

    opening = "We found"
    for names, ending in (
        (known, " on their server."),
        (unrecorded, ", of which we have no record: do not start that again."),
        (unattributed, ". Such a name does not tell us which export it is."),
    ):
        if names:
            files = format_html_join(", ", "<code>{}</code>", ((name,) for name in names))
            yield format_html("{} {}{}", opening, files, ending)
            opening = "We also found"


def _describe_scan(partner: PartnerState) -> str:
    scan = partner.scan
    if partner.is_scan_pending:
        return "Checking their folder…"
    if scan is None or scan.finished_at is None:
        return "We do not check their folder, because the partner is not active."
    if scan.error:
        return f"We could not check {'everything' if scan.files else 'their folder'}. {scan.error}"
    return "" if scan.files else "We found no new file in their folder."


def _describe_next_delta(partner: PartnerState) -> str:
    if not partner.gets_deltas:
        return ""
    return (
        "Our next file to them has everyone. "
        "Ask them to replace their list with it, leaving out any rows marked as removed."
    )


def _write_email(partner: PartnerState, rewind: DatabaseRewind) -> str:
    return write_email(
        "We may have lost some of our records, and do not want to send you anything twice.",
        f"Please send us the names of all files that you have received from us since {format_utc(rewind.lost_from)}. "
        "Include those that your system has already picked up: your IT can find them in the server's log.",
        REPLACE_YOUR_LIST if partner.gets_deltas else "",
    )


def describe_item(item: ReviewItem) -> ItemRow:
    job = item.job
    if job is None:
        row = ItemRow(item, item.name or "Scheduled run", format_html("scheduled for {}", moment_tag(item.due_at)))
    else:
        title = item.name or f"Export {job.id.hex[:8]}"
        origin = format_html("by {} at {}", format_actor(job.created_by), moment_tag(item.due_at))
        row = ItemRow(item, f"{title} (replacement)" if job.replaces_job_id else title, origin)

    if item.file:
        return row._replace(verdict="We found its file there. We will not send it again.")
    if job and job.status == Status.DELIVERING:
        doubt = "If we cannot tell whether it arrived, it will appear under “Needs attention”."
        return row._replace(doubt=doubt, verdict="It was being sent. We will not start it again.")

    doubt = "It may have been sent or cancelled."
    if item.partner.has_unattributed_files:
        doubt = "It may be one of the files above, or may have been cancelled."
    elif not item.is_absent:
        doubt += " We have not been able to check for its file."
    contract = item.partner.contract
    if contract and "key" in list_parts(contract.file_name):  # The partner answers with a list of names.
        doubt = format_html("{} Look for <code>{}</code> in their answer.", doubt, item.delivery_key[:SHOWN_KEY_LENGTH])
    return row._replace(doubt=doubt)
