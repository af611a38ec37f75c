"""Says what is true now about a privacy request, and claims no more than is known."""

from collections.abc import Iterator

from django.template.defaultfilters import pluralize

from exports.admin.base.views import Notice
from exports.admin.privacy.badges import get_request_badge
from exports.choices import IdentifierKind, LinkState
from exports.contacts.matching.rules import MAX_AUTOMATIC_LINKS
from exports.models import Contact, NoticeStatus, PrivacyRequest, RequestKind, RequestStatus
from exports.privacy.subjects import get_entered_kinds


def summarize(request: PrivacyRequest, *, has_pending_removals: bool, has_similar: bool, names_tenant: bool) -> Notice:
    tone = get_request_badge(request.status).tone
    if request.lifted_at:
        return Notice(tone, "This request no longer leaves anyone out.")
    if request.is_unmatched:
        advice = "Check the spelling, and search for other details."
        if has_similar:
            advice = "Check the similar ones below."
        kinds = get_entered_kinds(request)
        if IdentifierKind.PHONE in kinds and IdentifierKind.DIGITS not in kinds:
            advice += " This request finds no number that was imported without a country. A new request would."
        later = f"The {request.kind.lower()} also applies to later imports."
        where = f" in {request.tenant.name}" if names_tenant else ""
        return Notice("amber", f"We found no contact with these details{where}.", (f"{advice} {later}",))
    sentences = [*_describe_confirmed(request), *_describe_undecided(request)]
    notes = _list_notes(request, has_pending_removals=has_pending_removals)
    return Notice(tone, " ".join(sentences), tuple(notes))


def _describe_confirmed(request: PrivacyRequest) -> Iterator[str]:
    count = len(request.contact_ids)
    if request.is_waiting_erasure:
        yield "Nobody has been erased yet."
    if not count:
        return
    found = f"We found {count} contact{pluralize(count)} for this person"
    if request.kind == RequestKind.ERASURE:
        what = "values"
        if request.erased_at:
            what += " and identifiers"
            if request.mentioned_in:
                what += ", except in contracts"
        yield f"{found}, and deleted {pluralize(count, 'its,their')} {what}."
    elif Contact.objects.filter(id__in=request.contact_ids).exists():
        where = f" of files for {request.scope}" if request.is_narrow else ""
        yield f"{found}, and left {pluralize(count, 'it,them')} out{where}."
    else:
        yield f"{found}, which {pluralize(count, 'has,have')} been deleted."


def _describe_undecided(request: PrivacyRequest) -> Iterator[str]:
    undecided = [link for link in request.links.all() if LinkState(link.state).is_undecided]
    if count := len([link for link in undecided if link.excluded_at]):
        yield f"{count} {pluralize(count, 'possible match is,possible matches are')} left out until you decide."
    if count := len([link for link in undecided if link.state == LinkState.FORMER]):
        verb = pluralize(count, "is,are")
        yield f"{count} contact{pluralize(count)} that once had one of their details {verb} still exported."


def _list_notes(request: PrivacyRequest, *, has_pending_removals: bool) -> Iterator[str]:
    statuses = [notice.status for notice in request.notices.all()]
    if failed := statuses.count(NoticeStatus.NEEDS_ATTENTION):
        yield f"{failed} notice{pluralize(failed)} could not be sent."
    elif has_pending_removals:
        yield "A partner still has to receive the removal."
    elif request.status is RequestStatus.IN_PROGRESS and request.contact_ids:
        yield "Notices are being prepared for any partner that must be told."
    if request.kind == RequestKind.ERASURE and request.contact_ids and not request.erased_at:
        yield "Their identifiers are kept until every notice and removal row is delivered or dismissed."

    links = request.links.all()
    states = [link.state for link in links]
    if states.count(LinkState.LINKED) >= MAX_AUTOMATIC_LINKS:
        yield f"After {MAX_AUTOMATIC_LINKS} undecided links, no more contacts are linked. Decide these first."
    # The first revision is 0 unless the contact has ever passed to another person.
    if any(link.confirmed_at and link.first_revision for link in links):
        yield (
            "A confirmed contact once had another name and other addresses. It is taken to have been someone else "
            "then, so partners are not notified of files from that time."
        )
