"""Finds a person's contacts and requests by keyed hash, which also works after deletion and erasure.

The database function exports_suppressed_contacts defines who is suppressed, for builds and for authorization (I11).
"""

from dataclasses import dataclass
from typing import Final
from uuid import UUID

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from exports.contacts.hashing import get_hasher
from exports.contacts.normalization import normalize_email
from exports.errors import ExportError
from exports.models import Contact, PrivacyRequest

MAX_MATCHES: Final = 100
"""An address shared by more contacts than this is treated as a placeholder, such as noemail@example.com."""


class SubjectError(ExportError):
    """The ID, address or confirmed contacts do not identify one person."""


@dataclass(frozen=True, slots=True)
class Subject:
    """The person that a request is about: a contact ID, an email address, or both."""

    external_id: str = ""
    email: str = ""

    def hash(self, tenant_id: UUID) -> list[bytes]:
        """Return the keyed hashes of the ID and the address; raise SubjectError if neither can identify a person."""
        hasher = get_hasher(tenant_id)
        hashes = [hasher.hash_id(self.external_id)] if self.external_id else []
        if self.email:
            if not (address := normalize_email(self.email)):
                raise SubjectError(_("Enter a valid email address."))
            hashes.append(hasher.hash_email(address))
        if not hashes:
            raise SubjectError(_("Enter a contact ID or an email address."))
        return hashes


@dataclass(frozen=True, slots=True)
class Match:
    """A contact or tombstone that may belong to the subject."""

    contact: Contact
    has_id: bool = False
    """The contact has the subject's ID, so it is always part of the request."""
    has_address: bool = False
    """Whether the subject's email address is one of the contact's current addresses."""


def find_matches(tenant_id: UUID, subject: Subject) -> list[Match]:
    """Return the contacts that may be the subject.

    These are the contact with the subject's ID, and all contacts that have or had its address or the subject's address.

    Raises:
        SubjectError: The subject is invalid, or more than MAX_MATCHES contacts have the given address.
    """
    hashes = subject.hash(tenant_id)
    contacts = Contact.all_objects.filter(tenant_id=tenant_id)
    named = contacts.filter(id_hash__in=hashes).first()
    addresses = [*hashes, *(get_personal_addresses(named) if named else ())]
    if any(map(_is_placeholder, hashes)):
        raise SubjectError(_("More than %d contacts share this address. Use the contact ID instead.") % MAX_MATCHES)
    found = contacts.filter(Q(id_hash__in=hashes) | Q(known_email_hashes__overlap=addresses))
    return [
        Match(each, has_id=each == named, has_address=any(address in hashes for address in each.email_hashes))
        for each in sorted(found, key=lambda contact: contact.id)
    ]


def get_personal_addresses(contact: Contact) -> list[bytes]:
    """Return the keyed hashes of a contact's current addresses, except placeholders."""
    return [address for address in map(bytes, contact.email_hashes) if not _is_placeholder(address)]


def _is_placeholder(address: bytes) -> bool:
    return Contact.all_objects.filter(known_email_hashes__contains=[address]).count() > MAX_MATCHES


def find_named_contacts(request: PrivacyRequest) -> list[Contact]:
    """Return the contacts whose external ID is suppressed by a privacy request.

    These are the confirmed contacts, and any contact that was later imported with the submitted ID.
    """
    named = Contact.all_objects.filter(tenant_id=request.tenant_id, id_hash__in=request.suppressions.values("hash"))
    return sorted(named, key=lambda contact: contact.id)


def find_requests(tenant_id: UUID, hashes: list[bytes]) -> QuerySet[PrivacyRequest]:
    """Return the privacy requests that cover any of the keyed hashes, newest first. Lifted requests are included."""
    covering = PrivacyRequest.objects.filter(tenant_id=tenant_id, suppressions__hash__in=hashes)
    return covering.distinct().order_by("-created_at")


def find_suppressing_requests(contact: Contact) -> QuerySet[PrivacyRequest]:
    """Return the requests in force that keep a contact out of files."""
    addresses = get_personal_addresses(contact)
    sharing = Contact.objects.filter(known_email_hashes__overlap=addresses, email_hashes__overlap=addresses)
    hashes = [contact.id_hash, *contact.email_hashes, *sharing.values_list("id_hash", flat=True)]
    return find_requests(contact.tenant_id, list(map(bytes, hashes))).filter(lifted_at=None)
