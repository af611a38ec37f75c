"""Finds the contacts and the privacy requests of a person.

The search compares keyed hashes, so it also finds contacts that have been deleted or erased.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final
from uuid import UUID

import phonenumbers
from django.db.models import Count, Q, QuerySet
from django.db.models.functions import Coalesce

from exports.contacts.matching.identifiers import Hasher, get_hasher, remove_invisible
from exports.contacts.matching.links import StoredDirectory, load_people
from exports.contacts.matching.rules import (
    ENTERED,
    MIN_SHARING_NAMES,
    SHAREABLE,
    Comparison,
    Identifier,
    Lookup,
    Person,
    get_kinds,
)
from exports.contacts.normalization import normalize_id
from exports.contacts.phones import normalize_phone
from exports.errors import ExportError
from exports.models import Contact, PrivacyIdentifier, PrivacyLink, PrivacyRequest
from exports.models.contacts import LookupHashes
from exports.states import IdentifierKind, LinkState

MAX_MATCHES: Final = 500
"""The maximum number of contacts that a new request can match, since a user must be able to review them."""


class SubjectError(ExportError):
    """Raised if what a user entered does not identify a person, or a decision names a contact that is not listed."""


class SharedValueError(SubjectError):
    """Raised if a user entered a shared email address or phone number without confirming it."""

    def __init__(self, kind: IdentifierKind) -> None:
        self.kind = kind
        what = "email address" if kind is IdentifierKind.EMAIL else "phone number"
        self.reason = f"{MIN_SHARING_NAMES} or more people share this {what}"
        super().__init__(f"{self.reason}. Leave it out, or confirm that a request should exclude everyone who has it.")


@dataclass(frozen=True, slots=True)
class Subject:
    """What a user entered about the person in a privacy request. Any part may be empty."""

    external_id: str = ""
    email: str = ""
    phone: str = ""
    name: str = ""
    """The given name, followed by the family name."""
    street: str = ""
    postal_code: str = ""
    country: str = ""
    """The ISO alpha-2 code for a national phone number. Without it, a contact must have the number."""
    allow_shared: bool = False
    """Whether the user confirmed that the request applies to an email address or phone number that is shared."""

    def identify(self, hasher: Hasher, directory: StoredDirectory) -> Person:
        """Return a person with the entered identifiers and no links yet.

        Raises:
            SubjectError: A value is invalid, or the values cannot identify anyone.
        """
        entered: set[Identifier] = set()
        if external_id := remove_invisible(self.external_id).strip():
            entered.add((IdentifierKind.ID, hasher.hash_id(normalize_id(external_id))))
        if self.email:
            if not (emails := hasher.hash_emails(self.email)):
                raise SubjectError("Enter a valid email address.")
            entered.update((IdentifierKind.EMAIL, each) for each in emails)
        if self.phone:
            phones = hasher.hash_phones(self.phone, self.country) or self._guess_phone(hasher, directory)
            entered.update((IdentifierKind.PHONE, each) for each in phones)
        if (name := hasher.hash_name(self.name)) is not None:
            entered.add((IdentifierKind.NAME, name))
        if self.street or self.postal_code:
            if (postal := hasher.hash_postal(self.postal_code, self.street)) is None:
                raise SubjectError("A postal address needs both a street and a postal code.")
            entered.add((IdentifierKind.POSTAL, postal))
        if get_kinds(entered) in (set(), {IdentifierKind.NAME}, {IdentifierKind.POSTAL}):
            raise SubjectError("Enter a contact ID, an email address, a phone number, or a name with a postal address.")
        return Person({ENTERED: entered})

    def check(self, person: Person, directory: StoredDirectory) -> None:
        """Raise SubjectError if the entered values match too many people. `person` must have been linked."""
        if len(person.links) > MAX_MATCHES:
            raise SubjectError(f"More than {MAX_MATCHES} contacts match. Leave out the value that they share.")
        for kind, value in person.sources[ENTERED]:
            if kind in SHAREABLE and value in directory.shared and not self.allow_shared:
                raise SharedValueError(kind)

    def _guess_phone(self, hasher: Hasher, directory: StoredDirectory) -> list[int]:
        """Return the hash of a number without a country code, if contacts have it in exactly one country."""
        text = remove_invisible(self.phone)
        numbers = {normalize_phone(text, country) for country in phonenumbers.SUPPORTED_REGIONS}
        lookups = [Lookup(hasher.hash(IdentifierKind.PHONE, each), is_entered=True) for each in numbers if each]
        directory.load(lookups)
        held = [each.hash for each in lookups if directory.holders[each]]
        if len(held) != 1:
            found = "Contacts in several countries have" if held else "No contact has"
            raise SubjectError(f"{found} this phone number. Enter it with its country code, as in +44 20 7946 0958.")
        return held


@dataclass(frozen=True, slots=True)
class Match:
    """A contact, possibly deleted, that is or may be the person in a privacy request."""

    contact: Contact
    state: LinkState
    comparison: Comparison
    """How the contact compares with what is otherwise known about the person."""
    has_known_id: bool
    """Whether the contact's ID is, or once was, the person's."""
    has_address: bool
    """Whether the contact is live and has an entered email address."""

    @property
    def matched_by(self) -> list[IdentifierKind]:
        return list(self.comparison.same)


def search_person(tenant_id: UUID, subject: Subject) -> tuple[list[Match], QuerySet[PrivacyRequest]]:
    """Return the contacts that a new request would match, and the person's earlier requests, newest first.

    Raises:
        SubjectError: A request for `subject` would be refused.
    """
    directory = StoredDirectory(tenant_id)
    person = subject.identify(get_hasher(tenant_id), directory)
    directory.link([person], is_new=lambda _: True)
    subject.check(person, directory)
    hashes = [value for kind, value in person.sources[ENTERED] if kind is IdentifierKind.ID or kind in SHAREABLE]
    knowing = PrivacyIdentifier.objects.filter(hash__in=hashes)
    linking = PrivacyLink.objects.filter(contact_id__in=person.links).exclude(state=LinkState.REJECTED)
    request_ids = knowing.values_list("request_id", flat=True).union(linking.values_list("request_id", flat=True))
    earlier = PrivacyRequest.objects.filter(tenant_id=tenant_id, id__in=list(request_ids)).order_by("-created_at")
    return list_matches(person, directory), earlier


def find_matches(request: PrivacyRequest) -> list[Match]:
    person = load_people([request.id])[request.id]
    directory = StoredDirectory(request.tenant_id)
    directory.load(person.list_lookups(), numbers=person.links)
    return list_matches(person, directory)


def list_matches(person: Person, directory: StoredDirectory) -> list[Match]:
    emails = {value for kind, value in person.sources[ENTERED] if kind is IdentifierKind.EMAIL}
    return [
        Match(
            contact,
            person.links[contact.id].state,
            person.compare(directory.records[contact.id], directory),
            has_known_id=contact.id_hash in person.get_hashes(IdentifierKind.ID),
            has_address=not (contact.deleted_at or emails.isdisjoint(contact.email_hashes)),
        )
        for contact in Contact.all_objects.filter(id__in=person.links).order_by("id")
    ]


def find_suppressing_requests(contact: Contact) -> QuerySet[PrivacyRequest]:
    """Return the privacy requests that exclude a contact from exports, newest first."""
    excluding = Q(links__contact=contact, links__excluded_at__isnull=False)
    return PrivacyRequest.objects.filter(excluding, lifted_at=None).order_by("-created_at")


def find_shared(request: PrivacyRequest, hashes: Iterable[int]) -> set[int]:
    """Return the email addresses and phone numbers among `hashes` that do not identify the person in a request.

    Unlike matching, this also counts the people who once had a value, because a partner may still list them under it.
    The person's own contacts count as one name. A value that was entered is never shared.
    """
    entered = request.identifiers.filter(source=ENTERED).values_list("hash", flat=True)
    contacts = Contact.all_objects.alias(lookup_hashes=LookupHashes()).exclude(id__in=request.ever_confirmed_ids)
    names = Count(Coalesce("name_hash", "id"), distinct=True)
    return {
        each
        for each in set(hashes) - set(entered)
        if 1 + contacts.filter(lookup_hashes__overlap=[each]).aggregate(names=names)["names"] >= MIN_SHARING_NAMES
    }
