"""Finds a person's contacts and privacy requests.

The search compares keyed hashes, so it works even after the contact has been deleted or erased.

The database function `exports_suppressed_contacts` defines which contacts are suppressed. An export calls
that function twice: when its file is built, and when its delivery is authorized (invariant I11).
"""

from dataclasses import dataclass
from typing import Final
from uuid import UUID

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from exports.contacts.identifiers import get_hasher
from exports.contacts.normalization import normalize_email, normalize_id
from exports.errors import ExportError
from exports.models import Contact, PrivacyRequest
from exports.models.contacts import LookupHashes

MAX_MATCHES: Final = 100
"""The maximum number of contacts that can share a personal email address.

An address shared by more contacts is treated as a placeholder, such as noemail@example.com.
"""


class SubjectError(ExportError):
    """Raised if a privacy request does not identify exactly one person.

    For example, the email address is invalid or is shared by too many contacts. The error is also raised
    if the user selects a contact that does not match the ID or email address in the request.
    """


@dataclass(frozen=True, slots=True)
class Subject:
    """The person that a privacy request is about, identified by a contact ID, an email address, or both."""

    external_id: str = ""
    email: str = ""

    def hash(self, tenant_id: UUID) -> list[int]:
        """Return keyed hashes of the person's contact ID and email address.

        Raise SubjectError if both are missing or the address is invalid.
        """
        hasher = get_hasher(tenant_id)
        hashes = [hasher.hash_id(normalize_id(self.external_id))] if self.external_id else []
        if self.email:
            if not (address := normalize_email(self.email)):
                raise SubjectError(_("Enter a valid email address."))
            hashes.append(hasher.hash_emails(address)[0])
        if not hashes:
            raise SubjectError(_("Enter a contact ID or an email address."))
        return hashes


@dataclass(frozen=True, slots=True)
class Match:
    """A contact, possibly deleted, that may belong to the subject of a privacy request."""

    contact: Contact
    has_id: bool = False
    """Whether the contact's external ID matches the ID in the privacy request.

    A privacy request always applies to the contact with the matching ID.
    """
    has_address: bool = False
    """Whether the contact currently has the email address given in the privacy request."""


def find_matches(tenant_id: UUID, subject: Subject) -> list[Match]:
    """Return the contacts that may belong to the person in a privacy request.

    `subject` gives an external ID, an email address, or both. These contacts match:

    - the contact with the given external ID;
    - any contact that has ever used one of that contact's current email addresses, except placeholders;
    - any contact that has ever used the given email address.

    Raises:
        SubjectError: The subject is invalid, or more than MAX_MATCHES contacts have used the given address.
    """
    hashes = subject.hash(tenant_id)
    contacts = Contact.all_objects.alias(known=LookupHashes()).filter(tenant_id=tenant_id)
    named = contacts.filter(id_hash__in=hashes).first()
    addresses = [*hashes, *(get_personal_addresses(named) if named else ())]
    if any(map(is_placeholder, hashes)):
        raise SubjectError(_("More than %d contacts share this address. Use the contact ID instead.") % MAX_MATCHES)
    found = contacts.filter(Q(id_hash__in=hashes) | Q(known__overlap=addresses))
    return [
        Match(
            each,
            has_id=each == named,
            has_address=not each.deleted_at and any(address in hashes for address in each.email_hashes),
        )
        for each in sorted(found, key=lambda contact: contact.id)
    ]


def get_personal_addresses(contact: Contact) -> list[int]:
    """Return the keyed hashes of a contact's current email addresses.

    Placeholder addresses that many contacts share, such as noemail@example.com, are left out.
    """
    return [address for address in contact.email_hashes if not is_placeholder(address)]


def is_placeholder(address: int) -> bool:
    """Return whether an email address is shared by so many contacts that it cannot identify one person.

    The count includes contacts' former addresses. The `address` argument is a keyed hash.
    """
    return Contact.all_objects.alias(known=LookupHashes()).filter(known__overlap=[address]).count() > MAX_MATCHES


def find_named_contacts(request: PrivacyRequest) -> list[Contact]:
    """Return the contacts whose external IDs are suppressed by a privacy request.

    The result includes the contacts in `request.contact_ids`. It also includes any contact that was
    imported later and has the external ID given in the request.
    """
    named = Contact.all_objects.filter(tenant_id=request.tenant_id, id_hash__in=request.suppressions.values("hash"))
    return sorted(named, key=lambda contact: contact.id)


def find_requests(tenant_id: UUID, hashes: list[int]) -> QuerySet[PrivacyRequest]:
    """Return the privacy requests that match any of `hashes`, newest first.

    `hashes` contains keyed hashes of contact IDs and email addresses. The result includes requests that
    have been lifted and no longer apply.
    """
    covering = PrivacyRequest.objects.filter(tenant_id=tenant_id, suppressions__hash__in=hashes)
    return covering.distinct().order_by("-created_at")


def find_suppressing_requests(contact: Contact) -> QuerySet[PrivacyRequest]:
    """Return the active privacy requests that exclude a contact from exports."""
    addresses = get_personal_addresses(contact)
    sharing = Contact.objects.alias(known=LookupHashes()).filter(
        known__overlap=addresses, email_hashes__overlap=addresses
    )
    hashes = [contact.id_hash, *contact.email_hashes, *sharing.values_list("id_hash", flat=True)]
    return find_requests(contact.tenant_id, hashes).filter(lifted_at=None)
