"""Models for privacy requests, their links to contacts, notices to partners, and contacts' former identifiers."""

import calendar
import uuid
from datetime import date, datetime, timedelta
from enum import StrEnum
from functools import partial

from django.contrib.postgres.fields import ArrayField
from django.core.exceptions import ValidationError
from django.db import models
from django.db.models.functions import Cast
from django.utils import timezone

from exports.choices import IdentifierKind, LinkState, MatchKind
from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.purposes import describe_purposes, is_narrow, list_all_purposes


class RequestKind(models.TextChoices):
    """The kind of privacy request: an objection or an erasure. Both exclude the person from exports."""

    OBJECTION = "Objection", "Objection"
    ERASURE = "Erasure", "Erasure"


class RequestStatus(StrEnum):
    IN_PROGRESS = "InProgress"
    NEEDS_ATTENTION = "NeedsAttention"
    COMPLETED = "Completed"
    LIFTED = "Lifted"

    @property
    def is_open(self) -> bool:
        return self in {RequestStatus.IN_PROGRESS, RequestStatus.NEEDS_ATTENTION}


class NoticeStatus(StrEnum):
    PENDING = "Pending"
    NEEDS_ATTENTION = "NeedsAttention"
    SENT = "Sent"
    DISMISSED = "Dismissed"


def validate_receipt(day: date) -> None:
    # The user's day may be ahead of the server's.
    if day > timezone.localdate() + timedelta(days=1):
        raise ValidationError("Enter a day that is not in the future.")


class PrivacyRequest(models.Model):
    """A person's request to exclude their data from exports (an objection) or to erase it (an erasure).

    The database row contains no contact data. The primary key is also the request's idempotency key.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey("exports.Tenant", on_delete=models.PROTECT, related_name="+", db_index=False)
    kind = models.TextField(choices=RequestKind)
    # With a partial, migrations hold the values. They would import a function, which can change.
    purposes = ArrayField(
        models.TextField(), default=partial(list, list_all_purposes()), db_default=list_all_purposes()
    )
    """The purposes that the request covers. Only an objection can be narrower than all."""
    entered_purposes = ArrayField(models.TextField(), null=True)
    """The purposes with which it was recorded, if they have changed since. A late retry repeats those."""
    widened_at = models.DateTimeField(null=True)
    """When it last gained a purpose. Earlier files may rightly have contained the person."""
    reference = models.TextField(default="")
    import_id = models.UUIDField(null=True)
    line = models.IntegerField(null=True)
    """For a row in a file of objections, its import and its line."""
    received_on = models.DateField(db_default=Cast(ClockTimestamp(), models.DateField()))
    """The day on which the person's letter or call arrived, which starts the time limit."""
    is_stale = models.BooleanField(db_default=False)
    """Whether the links were made while another transaction was changing contacts. That transaction updates them."""
    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    process_at = models.DateTimeField(db_default=ClockTimestamp(), null=True)
    """The time at which this privacy request is next due for processing, or None if it is fully processed."""
    problem = models.TextField(default="", db_default="")
    """The internal error that ended the last try to process this request, if any."""
    planned_at = models.DateTimeField(null=True)
    """The time at which a worker finished creating the partner notices for this privacy request.

    The notices cover every export that began before the last confirmation.
    """
    mentioned_in = ArrayField(models.UUIDField(), default=list)
    """The contract versions whose filter conditions contain the erased person's data.

    That data cannot be erased, because contract versions are immutable.
    """
    dismissed_removals = ArrayField(models.UUIDField(), default=list)
    """The IDs of the partners that a user has chosen to stop waiting for.

    An erasure normally waits until each partner has received a delta file that removes the person.
    """
    erased_at = models.DateTimeField(null=True)
    """When the erasure finished deleting the person's identifiers."""
    finished_at = models.DateTimeField(null=True)
    """When the person first had nothing left to wait for. It stays if a new contact or purpose reopens the request."""
    lifted_by = models.TextField(default="")
    lifted_reason = models.TextField(default="")
    lifted_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "privacy_requests"
        default_permissions = ("add", "change", "view")
        indexes = (
            models.Index(fields=("tenant", "created_at"), name="ix_x_privacy_requests_tenant"),
            models.Index(
                fields=("process_at",), name="ix_x_privacy_requests_due", condition=models.Q(process_at__isnull=False)
            ),
            models.Index(fields=("tenant",), name="ix_x_privacy_requests_stale", condition=models.Q(is_stale=True)),
            models.Index(
                fields=("tenant",),
                name="ix_x_privacy_requests_open",
                condition=models.Q(finished_at=None, lifted_at=None),
            ),
        )
        constraints = (
            models.CheckConstraint(
                condition=models.Q(purposes__contained_by=list_all_purposes(), purposes__len__range=(1, 5))
                & (models.Q(kind="Objection") | models.Q(purposes__contains=list_all_purposes())),
                name="ck_privacy_requests_purposes",
            ),
        )

    def __str__(self) -> str:
        return f"{self.get_kind_display()} {self.id.hex[:8]}"

    @property
    def title(self) -> str:
        if self.reference:
            return f"{self.get_kind_display()}: {self.reference}"
        return str(self)

    @property
    def is_narrow(self) -> bool:
        return is_narrow(self.purposes)

    @property
    def scope(self) -> str:
        return describe_purposes(self.purposes)

    @property
    def due_on(self) -> date:
        """One month after the request was received (GDPR article 12(3)). Other laws may allow more or less time."""
        in_next_month = self.received_on.replace(day=1) + timedelta(days=31)
        _weekday, last_day = calendar.monthrange(in_next_month.year, in_next_month.month)
        # A request of 31 January is due on the last day of February.
        return in_next_month.replace(day=min(self.received_on.day, last_day))

    @property
    def is_overdue(self) -> bool:
        """Whether the person is still waiting. Once a contact is confirmed, an undecided relative does not count."""
        if self.lifted_at or timezone.localdate() <= self.due_on:
            return False
        if not self._is_carried_out:
            return True
        return self.has_undecided_links and not self.contact_ids

    @property
    def has_undecided_links(self) -> bool:
        return any(LinkState(link.state).is_undecided for link in self.links.all())

    @property
    def is_waiting_erasure(self) -> bool:
        """Whether this is an erasure that has found contacts, but erases none of them until someone decides."""
        is_in_force = self.kind == RequestKind.ERASURE and not self.lifted_at
        return is_in_force and self.has_undecided_links and not self.ever_confirmed_ids

    @property
    def _is_carried_out(self) -> bool:
        completed_at = self.erased_at if self.kind == RequestKind.ERASURE else self.planned_at
        return completed_at is not None and all(notice.closed_at for notice in self.notices.all())

    @property
    def is_unmatched(self) -> bool:
        """Whether no contact, live or deleted, has more in common with the person than the name."""
        return not any(LinkState(link.state).is_match for link in self.links.all())

    @property
    def contact_ids(self) -> list[int]:
        """The numbers of the contacts that are confirmed to be the person now."""
        return sorted(link.contact_id for link in self.links.all() if link.state == LinkState.CONFIRMED)

    @property
    def ever_confirmed_ids(self) -> list[int]:
        """The numbers of the confirmed contacts, including those whose IDs have since been reused."""
        return sorted(link.contact_id for link in self.links.all() if link.confirmed_at)

    @property
    def sent_notices(self) -> list[PrivacyNotice]:
        return [notice for notice in self.notices.all() if notice.status is NoticeStatus.SENT]

    @property
    def extended_at(self) -> datetime:
        """When the request was recorded, or last gained a confirmed contact or a purpose."""
        confirmations = [link.confirmed_at for link in self.links.all() if link.confirmed_at]
        return max([self.widened_at or self.created_at, *confirmations])

    @property
    def status(self) -> RequestStatus:
        """The request's status. This queries its notices and links unless they are prefetched."""
        if self.lifted_at:
            return RequestStatus.LIFTED
        if self.has_undecided_links:
            return RequestStatus.NEEDS_ATTENTION
        if any(notice.status is NoticeStatus.NEEDS_ATTENTION for notice in self.notices.all()):
            return RequestStatus.NEEDS_ATTENTION
        return RequestStatus.COMPLETED if self._is_carried_out else RequestStatus.IN_PROGRESS


class PrivacyIdentifier(models.Model):
    """The keyed hash of an identifier that a privacy request knows."""

    pk = models.CompositePrimaryKey("hash", "request_id", "source")
    hash = models.BigIntegerField()
    request = models.ForeignKey(PrivacyRequest, on_delete=models.PROTECT, related_name="identifiers")
    source = models.BigIntegerField()
    """The ID hash of the contact or skipped record that had it, or one of the linking rules' `GIVEN_SOURCES`."""
    kind = models.TextField(choices=[(choice.value, choice.value) for choice in IdentifierKind])

    class Meta:
        db_table = "privacy_identifiers"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Identifier of {self.request_id}"


class PrivacyLink(models.Model):
    """A contact that is listed on a privacy request. Only `exports.contacts.matching.links` writes these rows."""

    pk = models.CompositePrimaryKey("request_id", "contact_id")
    request = models.ForeignKey(PrivacyRequest, on_delete=models.PROTECT, related_name="links", db_index=False)
    contact = unconstrained_foreign_key("exports.Contact")
    state = models.TextField(choices=[(choice.value, choice.value) for choice in LinkState])
    basis = models.TextField(choices=[(choice.value, choice.value) for choice in MatchKind], null=True)
    """Why the contact is listed, or was confirmed. NULL if that was not recorded."""
    first_revision = models.BigIntegerField()
    last_revision = models.BigIntegerField(null=True)
    """The link covers the files built from `first_revision` to this one. Not NULL once the ID has been reused."""
    excluded_at = models.DateTimeField(null=True)
    """Since when the link leaves the contact out of exports, or NULL if it does not."""
    confirmed_at = models.DateTimeField(null=True)
    """When the contact was confirmed. This stays if its ID is reused, because earlier files still need notices."""
    rejected_name = models.BigIntegerField(null=True)
    """The hash of the name that a rejected contact had when it was rejected."""

    class Meta:
        db_table = "privacy_links"
        default_permissions = ()
        indexes = (
            models.Index(fields=("contact",), name="ix_x_privacy_links_contact"),
            models.Index(
                fields=("request",),
                name="ix_x_privacy_links_undecided",
                condition=models.Q(state__in=("Linked", "Possible", "Former", "Namesake")),
            ),
        )

    def __str__(self) -> str:
        return f"{self.state} contact {self.contact_id} of {self.request_id}"


class PrivacyNotice(models.Model):
    """A notice that informs one partner of a privacy request. `export_ids` lists the exports that the notice covers.

    The notice's content is never stored.

    A notice is open until it is sent or dismissed. If an open notice has a `problem`, an operator must handle it.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    request = models.ForeignKey(PrivacyRequest, on_delete=models.PROTECT, related_name="notices")
    destination = models.ForeignKey("exports.Destination", on_delete=models.PROTECT, related_name="+")
    export_ids = ArrayField(models.UUIDField())
    account = models.TextField(default="")
    """The partner's account that received those exports, as in `ConnectionTerms.account`."""
    contact_ids = ArrayField(models.BigIntegerField(), db_default=[])
    """The confirmed contacts that the notice names. A contact that is confirmed later gets another notice."""
    purposes = ArrayField(models.TextField(), db_default=list_all_purposes())
    """Once the notice is closed, the purposes that it stands for. A request that gains more may need another."""
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    due_at = models.DateTimeField(db_default=ClockTimestamp())
    problem = models.TextField(default="")
    sent_to = models.TextField(default="")
    dismissed_by = models.TextField(default="")
    dismissed_reason = models.TextField(default="")
    closed_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "privacy_notices"
        default_permissions = ()
        indexes = (
            models.Index(fields=("due_at",), name="ix_x_privacy_notices_open", condition=models.Q(closed_at=None)),
        )

    def __str__(self) -> str:
        return f"Notice {self.id}"

    @property
    def status(self) -> NoticeStatus:
        if self.closed_at is None:
            return NoticeStatus.NEEDS_ATTENTION if self.problem else NoticeStatus.PENDING
        return NoticeStatus.SENT if self.sent_to else NoticeStatus.DISMISSED


class FormerIdentifiers(models.Model):
    """The identifiers that a contact had in the past. A database trigger writes these rows.

    The values in a row were valid up to and including `last_revision`. A revision is a per-tenant number
    that increases whenever the tenant's contacts change. The array columns have the same layout as in
    `Contact`, but contain only the values that identify the person.

    To find the identifiers that a contact had in a file built at revision R, use the earliest row for that
    contact where `last_revision` >= R. If there is no such row, use the contact's current values.
    """

    pk = models.CompositePrimaryKey("contact_id", "last_revision")
    contact = unconstrained_foreign_key("exports.Contact")
    last_revision = models.BigIntegerField()
    tenant = unconstrained_foreign_key("exports.Tenant")
    external_id = models.TextField(null=True)
    originals = ArrayField(models.TextField(null=True))
    normalized = ArrayField(models.TextField(null=True))
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "former_identifiers"
        default_permissions = ()
        indexes = (models.Index(fields=("tenant", "last_revision"), name="ix_x_former_identifiers"),)

    def __str__(self) -> str:
        return f"Contact {self.contact_id} until revision {self.last_revision}"
