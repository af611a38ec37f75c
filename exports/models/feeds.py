"""Feeds, and the opt-outs that they have reported."""

import uuid
from typing import Final

from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models.functions import Now

from exports.models.contacts import ContactField
from exports.models.import_choices import ImportTarget
from exports.models.import_fields import DataclassListField, ImportSettingsField, Risk
from exports.models.lists import IdentifierList
from exports.models.syncs import Sync
from exports.models.tenants import Tenant

COMMAND_LINE: Final = "command"
"""The sender of all files that a command imports."""
MAX_FEED_NAME_LENGTH: Final = 100


class Feed(models.Model):
    """One kind of file from one source, such as the CRM's nightly file. It has all that outlasts a single import.

    Its first completed import creates it. Change it only under `lock_fields()`, which each import holds.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    tenant = models.ForeignKey(Tenant, on_delete=models.PROTECT, related_name="+", db_index=False)
    name = models.CharField(max_length=MAX_FEED_NAME_LENGTH)
    target = models.TextField(default=ImportTarget.CONTACTS.value)
    target_list = models.ForeignKey(IdentifierList, on_delete=models.CASCADE, related_name="+", null=True)
    sync = models.OneToOneField(Sync, on_delete=models.SET_NULL, related_name="feed", null=True)
    senders = ArrayField(models.TextField(), default=list)
    """Who sends its files unattended: COMMAND_LINE, or the actor of an API client or a sync. An upload has none."""
    header = ArrayField(models.TextField(), default=list)
    """The columns that its files have."""
    settings = ImportSettingsField(default=dict)
    """Its mapping, formats and answers."""
    accepted_risks = DataclassListField(Risk, default=list)
    """The confirmed warnings that its files do not wait for again. The latest comes last."""
    open_questions = DataclassListField(Risk, default=list)
    """One for each column that it ignores, although nobody has said whether that leaves people out."""
    upload_name = models.TextField(default="")
    upload_mode = models.TextField(default="")
    """Like `upload_name`, that of its last upload. Empty if it has had none."""
    last_full_at = models.DateTimeField(null=True)
    """When it last had a full import."""
    created_at = models.DateTimeField(db_default=Now())

    class Meta:
        db_table = "feeds"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("tenant", "name"), name="uq_feeds_name"),)

    def __str__(self) -> str:
        return self.name

    @property
    def filled_keys(self) -> set[str]:
        return set(self.settings.columns.values()) - {""}


class OptOutReport(models.Model):
    """The contacts whose opt-out in a marked field one feed, or one API client's single writes, has reported.

    Use `exports.contacts.reports` to read and change these rows.
    """

    field = models.ForeignKey(ContactField, on_delete=models.PROTECT, related_name="+", db_index=False)
    feed = models.ForeignKey(Feed, on_delete=models.PROTECT, related_name="reports", null=True)
    client = models.TextField(default="")
    """The client's actor, if the reporter is no feed."""
    contacts = models.BinaryField()
    """Contact numbers, as a serialized 64-bit Roaring bitmap."""
    invalid_contacts = models.BinaryField()
    """Those of them for which the reporter has only written an invalid value, in the same format."""

    class Meta:
        db_table = "opt_out_reports"
        default_permissions = ()
        constraints = (
            models.UniqueConstraint(
                fields=("field", "feed", "client"), nulls_distinct=False, name="uq_opt_out_reports_reporter"
            ),
            models.CheckConstraint(
                condition=models.Q(feed__isnull=False, client="") | models.Q(feed=None) & ~models.Q(client=""),
                name="ck_opt_out_reports_reporter",
            ),
        )

    def __str__(self) -> str:
        return f"Reports of {self.client or self.feed_id}"
