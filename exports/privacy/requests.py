"""Actions on privacy requests.

The caller must first check that the user has the required permission and can access the tenant.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from uuid import UUID

from django.db import IntegrityError, transaction

from exports.choices import IdentifierKind, LinkState
from exports.contacts.matching.identifiers import get_hasher
from exports.contacts.matching.links import (
    StoredDirectory,
    add_namesakes,
    adding_requests,
    adopt_rejections,
    changing_requests,
    load_people,
    save_people,
)
from exports.contacts.matching.rules import ENTERED, Person
from exports.contacts.spreadsheets import IdSpellings
from exports.errors import ExportError
from exports.models import AuditEntry, Destination, PrivacyNotice, PrivacyRequest, RequestKind
from exports.models.base import ClockTimestamp
from exports.privacy.erasure import erase_contacts, erasing
from exports.privacy.notices import close_notice, get_content
from exports.privacy.subjects import Match, Subject, SubjectError, find_similar, identify_entered, list_matches
from exports.support.ids import derive_id


class RequestIdReusedError(ExportError):
    """The submitted request ID is already used by a different privacy request. Nothing was changed."""


class ConfirmationRequiredError(ExportError):
    """Nothing was recorded. Repeat the request with `contacts`: the matches that are this person."""

    def __init__(self, matches: list[Match]) -> None:
        super().__init__()
        self.matches = matches


class DecidedError(ExportError):
    """This match was already decided otherwise, or the request was lifted. Nothing was changed."""


@dataclass(frozen=True, slots=True)
class Decisions:
    """What a user decided about a new request's matches, by contact number. The others stay undecided."""

    confirmed: Collection[int] = ()
    rejected: Collection[int] = ()
    confirms_id: bool = False
    """Whether the contact with the entered ID is confirmed too, if it is linked, and nothing contradicts that."""


def record_request(request: PrivacyRequest, subject: Subject, decisions: Decisions | None = None) -> bool:
    """Save a privacy request, and exclude the person from exports. An erasure also deletes the confirmed contacts.

    Workers notify the partners later.

    Args:
        request: An unsaved request with its ID, tenant, kind, reference and author.
        subject: What the user entered. It applies to later contacts even if it matches none now.
        decisions: If None, an only match is confirmed. Of several, an objection confirms the one with the entered ID.

    Returns:
        False if the same request was already recorded.

    Raises:
        SubjectError: `subject` is invalid, or a decision names a contact that does not match it.
        ConfirmationRequiredError: An erasure without `decisions` has no single, certain match (invariant I16).
        RequestIdReusedError: The request's ID was already used for a different request.
        OperationalError: An import kept the contacts locked. The request was not recorded.
    """
    directory = StoredDirectory(request.tenant_id)
    entered = identify_entered(subject, directory)
    if _is_replay(request, entered, decisions):
        return False

    def build_person(directory: StoredDirectory) -> Person:
        person = entered.copy()
        _link(directory, [person])
        subject.check(person, directory)
        if decisions is None:
            adopt_rejections([person], directory)
            _apply_decisions(_decide_automatically(request, person, directory), person, directory)
        else:
            _apply_decisions(decisions, person, directory)
        return person

    try:
        _save(request, build_person)
    except (IntegrityError, SubjectError, ConfirmationRequiredError):  # A concurrent retry may have won.
        if not _is_replay(request, entered, decisions):
            raise
        return False
    return True


def record_objections(
    tenant_id: UUID, objections: Sequence[tuple[PrivacyRequest, Subject]]
) -> list[SubjectError | None]:
    """Record a batch of objections in one transaction, each as `record_request` does without decisions.

    Pass about `links.BATCH_SIZE` at a time. A request whose ID exists is skipped, so a batch can be repeated. The
    caller records the batch in the audit log.

    Returns:
        For each objection, None or the reason why it was not recorded.
    """
    hasher = get_hasher(tenant_id)
    errors: dict[UUID, SubjectError] = {}
    people: dict[UUID, Person] = {}
    request_ids = [request.id for request, _ in objections]
    with adding_requests(tenant_id) as directory:
        recorded = set(PrivacyRequest.objects.filter(id__in=request_ids).values_list("id", flat=True))
        requests, subjects = {}, {}
        for request, subject in objections:
            if request.id not in recorded:
                requests[request.id] = request
                subjects[request.id] = subject

        external_ids = [subject.external_id for subject in subjects.values() if subject.external_id]
        respelled = IdSpellings(tenant_id).respell(external_ids)
        for request_id, subject in subjects.items():
            try:
                people[request_id] = subject.identify(hasher, directory, respelled.get(subject.external_id))
            except SubjectError as error:
                errors[request_id] = error

        _link(directory, people.values())
        adopt_rejections(people.values(), directory)
        for request_id, person in list(people.items()):
            try:
                subjects[request_id].check(person, directory)
            except SubjectError as error:
                errors[request_id] = error
                del people[request_id]
            else:
                decisions = _decide_automatically(requests[request_id], person, directory)
                _apply_decisions(decisions, person, directory)

        # What was learned from a confirmed contact may lead to further ones.
        _link(directory, people.values())
        _settle_questions(people.values(), directory)
        PrivacyRequest.objects.bulk_create(requests[request_id] for request_id in people)
        save_people(people, stored={})
    return [errors.get(request_id) for request_id in request_ids]


def escalate_to_erasure(objection: PrivacyRequest, actor: str, decisions: Decisions) -> PrivacyRequest:
    """Create and return an erasure request that starts with all that an objection knows, but none of its confirmations.

    Calling this again creates no second request. The objection stays in force.

    Raises:
        SubjectError: A decision names a contact that is no longer listed on the objection.
        DecidedError: A confirmed contact has been rejected meanwhile.
    """
    erasure = PrivacyRequest(
        id=get_erasure_id(objection),
        tenant_id=objection.tenant_id,
        kind=RequestKind.ERASURE,
        reference=objection.reference,
        import_id=objection.import_id,
        line=objection.line,
        created_by=actor,
    )

    def build_person(directory: StoredDirectory) -> Person:
        person = load_people([objection.id])[objection.id]
        # An erasure cannot be undone, so it does not inherit the confirmations that were given for the objection.
        for number, link in person.links.items():
            if link.state is LinkState.CONFIRMED:
                person.links[number] = link._replace(state=LinkState.LINKED, was_confirmed=False)
        _link(directory, [person])
        _apply_decisions(decisions, person, directory)
        return person

    if not PrivacyRequest.objects.filter(id=erasure.id).exists():
        for number in decisions.confirmed:  # Once the contact is erased, no one could answer this for the objection.
            decide_match(objection, number, actor, is_same_person=True)
        with suppress(IntegrityError):  # a double click
            _save(erasure, build_person)
    return erasure


def decide_match(request: PrivacyRequest, number: int, actor: str, *, is_same_person: bool) -> None:
    """Confirm or reject an undecided match (rules 5 and 6). Repeating a decision changes nothing.

    A confirmed contact gets its notices and, if the request is an erasure, is erased. If the request matches nobody,
    one of the contacts from `find_similar()` can be confirmed too.

    Raises:
        SubjectError: The contact is not listed on the request.
        DecidedError: The match was decided otherwise, or the request was lifted.
        OperationalError: An import kept the contacts locked.
    """
    state = LinkState.CONFIRMED if is_same_person else LinkState.REJECTED
    erases = is_same_person and request.kind == RequestKind.ERASURE
    if not _awaits_decision(request, number, state):  # before an erasure cancels imports
        return

    with _changing(request, erases=erases) as directory:
        row = PrivacyRequest.objects.filter(id=request.id)
        row.select_for_update(no_key=True).get()  # waits for a worker that is processing the request
        if not _awaits_decision(request, number, state):
            return

        stored = load_people([request.id])
        person = stored[request.id].copy()
        directory.load(person.list_lookups(), numbers=[number, *person.links])
        if is_same_person:
            person.confirm(directory.records[number])
            action = "Confirmed match"
        else:
            person.reject(directory.records[number], directory)
            action = "Rejected match"
        directory.link([person], is_new=lambda _: False)
        _settle_questions([person], directory)
        save_people({request.id: person}, stored)
        AuditEntry.objects.record(actor, action, request, detail=f"Contact number {number}")

        if is_same_person:  # A worker must now plan this contact's notices.
            row.update(process_at=ClockTimestamp(), planned_at=None, erased_at=None)
        if erases:
            erase_contacts(row.get())


def _awaits_decision(request: PrivacyRequest, number: int, state: LinkState) -> bool:
    """Return False if a contact already has `state`. Raise the errors of `decide_match()` if it cannot get it."""
    link = request.links.select_related("request").filter(contact_id=number).first()
    if link is None:
        if state is LinkState.CONFIRMED:
            similar = find_similar(PrivacyRequest.objects.get(id=request.id))
            if any(contact.id == number for contact in similar):
                return True
        raise SubjectError("This contact is no longer listed on the request.")

    if link.state == state:
        return False
    if link.request.lifted_at or not LinkState(link.state).is_undecided:
        raise DecidedError
    return True


@contextmanager
def _changing(request: PrivacyRequest, *, erases: bool) -> Iterator[StoredDirectory]:
    """Run a block in one transaction, with the locks for changing a request's links and, if it `erases`, contacts."""
    with ExitStack() as stack:
        if erases:
            stack.enter_context(erasing(request.tenant_id))
        yield stack.enter_context(changing_requests(request.tenant_id, [request.id]))


def get_erasure_id(objection: PrivacyRequest) -> UUID:
    """Return the ID of the erasure request that is created when `objection` is escalated.

    The same objection always produces the same ID.
    """
    return derive_id(objection.id, RequestKind.ERASURE)


def _is_replay(request: PrivacyRequest, entered: Person, decisions: Decisions | None) -> bool:
    """Return whether the request is already recorded. Raise RequestIdReusedError if another one has its ID."""
    recorded = PrivacyRequest.objects.filter(id=request.id).first()
    if recorded is None:
        return False
    for name in ("tenant_id", "kind", "reference", "created_by"):
        if getattr(recorded, name) != getattr(request, name):
            raise RequestIdReusedError

    person = load_people([request.id])[request.id]
    if person.sources[ENTERED] != entered.sources[ENTERED]:
        raise RequestIdReusedError

    # More contacts may have been confirmed since.
    confirmed = {number for number, link in person.links.items() if link.was_confirmed}
    if decisions and not confirmed.issuperset(decisions.confirmed):
        raise RequestIdReusedError
    return True


def _settle_questions(people: Collection[Person], directory: StoredDirectory) -> None:
    """After decisions, add the questions about namesakes, and answer those that have been answered before."""
    add_namesakes(people, directory)
    adopt_rejections(people, directory)


def _link(directory: StoredDirectory, people: Iterable[Person]) -> None:
    """Apply the rules as at the time of recording, when an email address alone links a contact without a name."""
    directory.link(people, is_new=lambda _: True)


def _decide_automatically(request: PrivacyRequest, person: Person, directory: StoredDirectory) -> Decisions:
    """Apply rule 4. Near matches stay undecided. They only keep a contact from being erased by its name alone."""
    is_erasure = request.kind == RequestKind.ERASURE
    only = person.find_only_match(directory)
    if only and not (is_erasure and person.may_be_namesake(only, directory)):
        return Decisions(confirmed=[only.number])
    if not person.list_exact_matches(directory):
        return Decisions()
    if is_erasure:
        raise ConfirmationRequiredError(list_matches(person, directory))
    return Decisions(confirms_id=True)


def _apply_decisions(decisions: Decisions, person: Person, directory: StoredDirectory) -> None:
    confirmed, rejected = set(decisions.confirmed), set(decisions.rejected)
    if confirmed & rejected:
        raise SubjectError("A contact cannot be both confirmed and rejected.")
    if not (confirmed | rejected).issubset(person.links):
        raise SubjectError("A selected contact does not match the person. Search again.")

    if decisions.confirms_id:
        for record in directory.get_records(person.get_numbers(LinkState.LINKED)):
            has_entered_id = (IdentifierKind.ID, record.id_hash) in person.sources[ENTERED]
            if has_entered_id and not person.is_contradicted(record, directory):
                confirmed.add(record.number)

    for number in confirmed - rejected:
        person.confirm(directory.records[number])
    for number in rejected:
        person.reject(directory.records[number], directory)


def _save(request: PrivacyRequest, build_person: Callable[[StoredDirectory], Person]) -> None:
    """Save a new request. `build_person` returns what it knows, with the decisions applied."""
    is_erasure = request.kind == RequestKind.ERASURE
    if is_erasure:
        build_person(StoredDirectory(request.tenant_id))  # A refused erasure must not cancel imports.

    with _changing(request, erases=is_erasure) as directory:
        person = build_person(directory)
        _link(directory, [person])
        _settle_questions([person], directory)
        request.save(force_insert=True)
        save_people({request.id: person}, stored={})
        AuditEntry.objects.record(request.created_by, "Recorded privacy request", request)
        if is_erasure:
            erase_contacts(request)


def lift_request(request: PrivacyRequest, actor: str, reason: str) -> None:
    """Revoke a privacy request, so that the person's data can be exported again.

    Unsent notices to partners are dismissed. Erased values are not restored. This function is idempotent.
    """
    with transaction.atomic():
        in_force = PrivacyRequest.objects.filter(id=request.id, lifted_at=None)
        if in_force.update(lifted_at=ClockTimestamp(), lifted_by=actor, lifted_reason=reason, process_at=None):
            unsent = request.notices.filter(closed_at=None)
            unsent.update(closed_at=ClockTimestamp(), dismissed_by=actor, dismissed_reason=reason)
            AuditEntry.objects.record(actor, "Lifted suppression", request, detail=reason)


def dismiss_notice(notice: PrivacyNotice, actor: str, reason: str) -> None:
    """Close a notice without sending it, usually after informing the partner in another way."""
    with transaction.atomic():
        PrivacyRequest.objects.filter(id=notice.request_id, lifted_at=None).update(process_at=ClockTimestamp())
        if close_notice(notice, get_content(notice), dismissed_by=actor, dismissed_reason=reason):
            detail = f"{notice.destination}: {reason}"
            AuditEntry.objects.record(actor, "Dismissed notice", notice.request, detail=detail)


def dismiss_removal(request: PrivacyRequest, destination: Destination, actor: str, reason: str) -> None:
    """Allow an erasure request to finish without waiting for the given partner.

    Normally, a person's identifier stays in the delta baseline (the record of the partner's contacts)
    until a delta file reports the removal to the partner. After this call, a worker erases the identifier,
    so no later file tells this partner to remove the person.
    """
    with transaction.atomic():
        in_force = PrivacyRequest.objects.filter(id=request.id, lifted_at=None)
        locked = in_force.select_for_update().first()
        if locked and destination.id not in locked.dismissed_removals:
            in_force.update(
                dismissed_removals=[*locked.dismissed_removals, destination.id], process_at=ClockTimestamp()
            )
            AuditEntry.objects.record(actor, "Dismissed removal row", request, detail=f"{destination}: {reason}")
