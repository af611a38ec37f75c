"""Says in one sentence what is true now about a privacy request."""

from django.template.defaultfilters import pluralize

from exports.admin.views import Notice
from exports.contacts.matching.rules import MAX_AUTOMATIC_LINKS
from exports.models import PrivacyRequest, RequestKind
from exports.states import LinkState

TONES = {"Completed": "green", "InProgress": "blue", "NeedsAttention": "amber", "Lifted": "grey"}


def summarize(request: PrivacyRequest, *, has_pending_removals: bool) -> Notice:
    tone = TONES[request.status]
    if request.lifted_at:
        return Notice(tone, "This request no longer leaves anyone out.")
    links = list(request.links.all())
    undecided = sum(LinkState(each.state).is_undecided for each in links)
    notices = [each.status for each in request.notices.all()]

    if undecided:
        conjunction = "but" if request.contact_ids else "and"
        rest = f", {conjunction} {undecided} possible match{pluralize(undecided, ' needs,es need')} your decision"
    elif failed := notices.count("NeedsAttention"):
        rest = f", but {failed} notice{pluralize(failed)} could not be sent"
    elif has_pending_removals:
        rest = ", and a partner still has to receive the removal"
    elif tone != TONES["Completed"]:
        rest = ", and any partner that received them is being notified" if request.contact_ids else ""
    else:
        rest = ""

    notes = []
    if request.kind == RequestKind.ERASURE and request.contact_ids and not request.erased_at:
        notes.append("Their identifiers are kept until every notice and removal row is delivered or dismissed.")
    if sum(each.state == LinkState.LINKED for each in links) >= MAX_AUTOMATIC_LINKS:
        notes.append(f"After {MAX_AUTOMATIC_LINKS} undecided links, no more contacts are linked. Decide these first.")
    if any(each.confirmed_at and each.first_revision for each in links):
        notes.append(
            "A confirmed contact once had another name and other addresses. It is taken to have been someone else "
            "then, so partners are not notified of files from that time."
        )
    return Notice(tone, f"{_describe_effect(request, is_decided=not undecided)}{rest}.", tuple(notes))


def _describe_effect(request: PrivacyRequest, *, is_decided: bool) -> str:
    is_erasure = request.kind == RequestKind.ERASURE
    if not request.contact_ids:
        later = "imports skip or list the person" if is_erasure else "the person is left out if they are imported"
        return f"No contact is this person now, and {later}" if is_decided else "No contact is known to be this person"
    if not is_erasure:
        return "This person is left out of every export"
    if not (request.erased_at and is_decided):
        return f"The values of the confirmed contact{pluralize(request.contact_ids)} were deleted"
    return "All values and identifiers were deleted" + (", except in contracts" if request.mentioned_in else "")
