"""Models for privacy requests, suppressions, notices to partners, and contacts' former identifiers."""

import uuid

from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.utils.translation import gettext_lazy

from exports.models.base import ClockTimestamp, unconstrained_foreign_key


class RequestKind(models.TextChoices):
    """The kind of privacy request: an objection or an erasure. Both exclude the person from exports."""

    OBJECTION = "Objection", gettext_lazy("Objection")
    ERASURE = "Erasure", gettext_lazy("Erasure")


class PrivacyRequest(models.Model):
    """A person's request to exclude their data from exports (an objection) or to erase it (an erasure).

    The database row contains no contact data. The primary key is also the request's idempotency key.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey("exports.Tenant", on_delete=models.PROTECT, related_name="+", db_index=False)
    kind = models.TextField(choices=RequestKind)
    reference = models.TextField(default="")
    subject_hash = models.BinaryField()
    """A value that identifies retries of this privacy request.

    It combines the keyed hashes of the submitted contact ID and email address.
    """
    contact_ids = ArrayField(models.BigIntegerField(), default=list)
    """The primary keys of the contacts that are confirmed to belong to the person who made the request."""
    created_by = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    process_at = models.DateTimeField(db_default=ClockTimestamp(), null=True)
    """The time at which this privacy request is next due for processing, or None if it is fully processed."""
    planned_at = models.DateTimeField(null=True)
    """The time at which a worker finished creating the partner notices for this privacy request.

    The notices cover every export that began before the request was recorded.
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
        )

    def __str__(self) -> str:
        return f"{self.get_kind_display()} {self.id.hex[:8]}"

    @property
    def status(self) -> str:
        """The request's status: `InProgress`, `NeedsAttention`, `Completed` or `Lifted`.

        This queries the request's notices unless they are prefetched.
        """
        if self.lifted_at:
            return "Lifted"
        notices = {each.status for each in self.notices.all()}
        if "NeedsAttention" in notices:
            return "NeedsAttention"
        completed_at = self.erased_at if self.kind == RequestKind.ERASURE else self.planned_at
        return "Completed" if completed_at and "Pending" not in notices else "InProgress"


class Suppression(models.Model):
    """A record that excludes contacts from all export files.

    Contacts are matched by a keyed hash of their ID or email address. The suppression ends when its privacy
    request is lifted.
    """

    pk = models.CompositePrimaryKey("hash", "request_id")
    hash = models.BigIntegerField()
    request = models.ForeignKey(PrivacyRequest, on_delete=models.PROTECT, related_name="suppressions")

    class Meta:
        db_table = "suppressions"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Suppression by {self.request_id}"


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
    """The partner's account that received those exports, as in `Contract.account_name`."""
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
    def status(self) -> str:
        """The status of this privacy notice: `Pending`, `NeedsAttention`, `Sent` or `Dismissed`."""
        if self.closed_at is None:
            return "NeedsAttention" if self.problem else "Pending"
        return "Sent" if self.sent_to else "Dismissed"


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
    email_hashes = ArrayField(models.BigIntegerField())
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "former_identifiers"
        default_permissions = ()
        indexes = (models.Index(fields=("tenant", "last_revision"), name="ix_x_former_identifiers"),)

    def __str__(self) -> str:
        return f"Contact {self.contact_id} until revision {self.last_revision}"
