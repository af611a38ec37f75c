"""Lists: named sets of identifiers, such as a do-not-call register. Change them with `exports.contacts.lists`."""

import uuid
from datetime import timedelta

from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.utils import timezone

from exports.choices import ListKind
from exports.models.base import unconstrained_foreign_key
from exports.models.tenants import Tenant


class IdentifierList(models.Model):
    """A list. Conditions refer to it by name, so its name and kind never change."""

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="+", db_index=False)
    name = models.CharField(max_length=100)
    kind = models.TextField()
    max_age_days = models.PositiveSmallIntegerField(null=True)
    """How long after `filled_at` exports that use the list are held. None for no limit."""
    version = models.IntegerField(default=0)
    """0 until the first import. It increases with each later import that changes the entries."""
    size = models.BigIntegerField(default=0)
    filled_at = models.DateTimeField(null=True)
    """The time of its data, which can be long before the import. See `exports.imports.checking.age.renew_age()`."""

    class Meta:
        db_table = "lists"
        verbose_name = "list"
        default_permissions = ("view", "change")
        constraints = (models.UniqueConstraint(fields=("tenant", "name"), name="uq_lists_name"),)

    def __str__(self) -> str:
        return self.name

    @property
    def kind_label(self) -> str:
        return ListKind(self.kind).label

    @property
    def is_outdated(self) -> bool:
        if self.filled_at is None or self.max_age_days is None:
            return False
        return timezone.now() - self.filled_at > timedelta(days=self.max_age_days)


class ListEntry(models.Model):
    """The keyed hash of one identifier on a list. A name with a postal address is the XOR of their hashes."""

    pk = models.CompositePrimaryKey("list", "hash")
    # A foreign key check for each row would double the time of an import. Writers lock the list's row instead.
    list = unconstrained_foreign_key("exports.IdentifierList")
    hash = models.BigIntegerField()
    is_variant = models.BooleanField(db_default=False)
    """Whether the hash only widens another entry, for "is not on list". It does not count toward the list's size."""
    entry_hashes = ArrayField(models.BigIntegerField(), null=True)
    """The entries that a variant widens. Daniel and Danielle Ash share all theirs."""
    digits_hash = models.BigIntegerField(null=True)
    """A phone number without its country code, which finds the contacts that have no country for it."""
    import_id = models.UUIDField(null=True)
    line = models.IntegerField(null=True)
    """The import that added a postal entry, and the line of its file, so that a user can look up what it says."""

    class Meta:
        db_table = "list_entries"
        default_permissions = ()
        indexes = (
            models.Index(
                fields=("digits_hash", "list"),
                name="ix_x_list_entries_digits",
                condition=models.Q(digits_hash__isnull=False),
            ),
        )

    def __str__(self) -> str:
        return f"Entry of list {self.list_id}"


class Closeness(models.TextChoices):
    """How a contact matches a list."""

    EXACT = "Exact"
    NEAR = "Near"
    BUILDING = "Building"
    """The contact has a flat, and the entry names only the building. It is left out unless the building is large."""
    MENTION = "Mention"
    """One of its `mention_hashes` is listed. It is left out unless many contacts share that value."""
    RELEASED = "Released"
    """A `ListRelease` applies, so the contact is not left out."""


class ListMatch(models.Model):
    """A contact that matches a postal list, or mentions an entry of another. See `exports.contacts.list_matches`."""

    pk = models.CompositePrimaryKey("list", "contact")
    list = unconstrained_foreign_key("exports.IdentifierList")
    contact = unconstrained_foreign_key("exports.Contact")
    closeness = models.TextField(choices=Closeness, db_default="Exact")
    hashes = ArrayField(models.BigIntegerField(), db_default=[])
    """The hashes that match, and the entries that they widen. Empty for an exact match, which nobody reviews."""
    building_hash = models.BigIntegerField(null=True)
    address_hash = models.BigIntegerField(null=True)
    """These two are taken from the contact, so that the flats of a building are counted without reading contacts."""

    class Meta:
        db_table = "list_matches"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Match of list {self.list_id}"


class ListRelease(models.Model):
    """A user's decision that a near match of a list is someone else. It outlasts the list's imports.

    It applies while the contact keeps its name, and matches by nothing but `hashes`. So a widow who was released from
    her husband's entry is left out again when the list gets another entry that resembles her.
    """

    pk = models.CompositePrimaryKey("list", "contact")
    list = unconstrained_foreign_key("exports.IdentifierList")
    contact = unconstrained_foreign_key("exports.Contact")
    hashes = ArrayField(models.BigIntegerField())
    full_name_hash = models.BigIntegerField(null=True)

    class Meta:
        db_table = "list_releases"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Release from list {self.list_id}"
