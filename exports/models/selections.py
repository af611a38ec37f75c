"""One-off selections, which narrow an export to some of the contacts that its contract allows (invariant I11)."""

from typing import Any

from django.contrib.postgres.fields import ArrayField
from django.db import models

from exports.models.base import VersionedJSONField
from exports.models.tenants import Tenant
from exports.stored_formats import SELECTION


class Selection(models.Model):
    """A filter that limits which contacts an export includes.

    A selection consists of conditions, a list of contacts, "not sent recently", a "one row per" rule, a limit, or
    several of these. The contract's own filter still applies.

    Exports and schedules store only the selection's ID. This keeps personal data out of the append-only
    tables.

    A selection changes only when a person's data is erased, or when a field is renamed or deleted. Such a
    change never adds contacts to the selection.
    """

    id = models.UUIDField(primary_key=True)
    """The selection's ID, derived from the request ID and a keyed hash of the selection's content.

    Retrying the request produces the same ID, even if a privacy erasure has since changed the stored
    selection.
    """
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="+")
    rules = VersionedJSONField(SELECTION)
    """An object with the keys `conditions` and `one_row_per`, and any of the further terms below."""
    numbers = ArrayField(models.BigIntegerField(), null=True)
    """The internal IDs (`Contact.id`) of the contacts to which this selection is limited.

    None means that the selection is not limited to specific contacts. An empty list selects no contacts.
    """
    unknown_count = models.PositiveIntegerField()
    """The number of submitted contact IDs that matched no contact. The unmatched IDs themselves are not stored."""
    erased_count = models.PositiveIntegerField(default=0)
    """The number of entries (contacts or filter values) removed from this selection by erasure requests."""

    class Meta:
        db_table = "selections"
        default_permissions = ()

    def __str__(self) -> str:
        return f"selection {self.id}"

    @property
    def conditions(self) -> list[dict[str, Any]]:
        """What a contact must meet to be selected. Read them with the functions of `exports.contacts.conditions`."""
        return list(self.rules["conditions"])

    @property
    def one_row_per(self) -> dict[str, str] | None:
        """An `exports.contacts.conditions.OneRowPer`, as JSON."""
        rule: dict[str, str] | None = self.rules["one_row_per"]
        return rule

    @property
    def is_stop_file(self) -> bool | None:
        """Whether the opt-outs that it selects are a list of people not to contact. None if nobody has said."""
        answer: bool | None = self.rules.get("is_stop_file")
        return answer

    @property
    def not_sent_recently(self) -> dict[str, Any] | None:
        """An `exports.files.campaign_terms.NotSentRecently`, as JSON."""
        term: dict[str, Any] | None = self.rules.get("not_sent_recently")
        return term

    @property
    def limit(self) -> dict[str, Any] | None:
        """An `exports.files.campaign_terms.RowLimit`, as JSON."""
        term: dict[str, Any] | None = self.rules.get("limit")
        return term
