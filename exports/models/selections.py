"""One-off selections, which narrow an export to some of the contacts that its contract allows (invariant I11)."""

from django.contrib.postgres.fields import ArrayField
from django.db import models

from exports.models.tenants import Tenant


class Selection(models.Model):
    """A filter that narrows an export by conditions, by a list of contacts, or by both.

    The contract's own filter still applies.

    Exports and schedules refer to a selection by ID, which keeps personal values out of the append-only tables. A
    selection changes only when a person is erased, or a field is renamed or deleted. Such a change never makes it
    select more contacts.
    """

    id = models.UUIDField(primary_key=True)
    """An ID derived from the request ID and a keyed hash of the selection's content.

    A retried request therefore gets the same ID, even after an erasure.
    """
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="+")
    conditions = models.JSONField()
    """The conditions, each stored as the JSON of `exports.contracts.selection.Condition`."""
    numbers = ArrayField(models.BigIntegerField(), null=True)
    """The numbers of the listed contacts. None means no list; an empty list selects no contacts."""
    unknown_count = models.PositiveIntegerField()
    """How many of the listed IDs matched no contact. These IDs are not stored."""
    erased_count = models.PositiveIntegerField(default=0)
    """The number of contacts and filter values that erasure requests have removed from this selection."""

    class Meta:
        db_table = "selections"
        default_permissions = ()

    def __str__(self) -> str:
        return f"selection {self.id}"
