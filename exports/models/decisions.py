"""Models for what users decide about exports: dismissals, recalls, duplicates and bulk actions."""

import uuid
from datetime import timedelta
from typing import Final

from django.conf import settings
from django.db import models

from exports.models.base import ClockTimestamp, unconstrained_foreign_key

MAX_RECALL_DELAY: Final = timedelta(days=1)
"""For how long after sending began every request to cancel opens a `Recall`. See `open_recall()`."""


class Dismissal(models.Model):
    """A user's decision to take no further action on an export that is `Failed` or `OutcomeUnknown`.

    The table is append-only, and only an export's latest row counts. A row with `is_undone` set reverses the
    previous dismissal.
    """

    id = models.BigAutoField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    is_undone = models.BooleanField(default=False)
    reason = models.TextField()
    recorded_by = models.TextField()
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "dismissals"
        default_permissions = ()
        indexes = (models.Index(fields=("job", "-id"), name="ix_x_dismissals_job"),)

    def __str__(self) -> str:
        return self.reason


class RecallState(models.TextChoices):
    OPEN = "Open"
    ASKED = "Asked"
    NOT_NEEDED = "NotNeeded"


class Recall(models.Model):
    """The task of asking a partner to delete a file, because a request to cancel its export came too late.

    It is opened in the transaction that records the request (invariant I9), or after a withdrawn failure is corrected
    to delivered. A user closes it, once. It also lapses if the export turns out to have delivered nothing, but stays
    open, because that outcome can be corrected.
    """

    id = models.BigAutoField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    request_id = models.UUIDField()
    """The `CancellationRequest`. After a correction, it can be about another export with the same delivery key."""
    is_from_console = models.BooleanField()
    """Whether a user's request or correction opened it. Only then does it need attention: an API client was told."""
    is_mistake_report = models.BooleanField(db_default=False)
    """Whether the file had already gone when the user opened the form, so that they did not try to stop it."""
    state = models.TextField(choices=RecallState, db_default=RecallState.OPEN)
    closed_by = models.TextField(null=True)
    closed_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "recalls"
        default_permissions = ()
        constraints = (
            models.UniqueConstraint(fields=("job", "request_id"), name="uq_recalls_request"),
            models.CheckConstraint(
                condition=models.Q(state=RecallState.OPEN, closed_by=None, closed_at=None)
                | models.Q(
                    state__in=(RecallState.ASKED, RecallState.NOT_NEEDED),
                    closed_by__isnull=False,
                    closed_at__isnull=False,
                ),
                name="ck_recalls_state",
            ),
        )
        indexes = (
            models.Index(
                fields=("job",),
                name="ix_x_recalls_open",
                condition=models.Q(state=RecallState.OPEN, is_from_console=True),
            ),
        )

    def __str__(self) -> str:
        return f"Recall of export {self.job_id}"


class DuplicateState(models.TextChoices):
    ASKED = "Asked"
    NOT_NEEDED = "NotNeeded"
    BEFORE_UPGRADE = "BeforeUpgrade"


class DuplicateClosure(models.Model):
    """Ends the task of telling a partner to use only one of two files. See `exports.queries.duplicates`."""

    id = models.BigAutoField(primary_key=True)
    job = unconstrained_foreign_key("exports.ExportJob")
    """The delivered replacement."""
    state = models.TextField(choices=DuplicateState)
    closed_by = models.TextField(null=True)
    closed_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        db_table = "duplicate_closures"
        default_permissions = ()
        constraints = (
            models.UniqueConstraint(fields=("job",), name="uq_duplicate_closures_job"),
            models.CheckConstraint(
                condition=models.Q(state=DuplicateState.BEFORE_UPGRADE, closed_by=None)
                | models.Q(state__in=(DuplicateState.ASKED, DuplicateState.NOT_NEEDED), closed_by__isnull=False),
                name="ck_duplicate_closures_state",
            ),
        )

    def __str__(self) -> str:
        return f"{self.job_id}: {self.state}"


class BulkAction(models.Model):
    """An action on many exports. A background worker applies it to one export at a time.

    `chosen_by` lists the filters that selected the exports. It is None if the user selected the exports
    individually. After `lease_expires_at`, another worker may take over the action.

    `form_values` has what the user entered before a preview, by field name, so that they can change it.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    kind = models.TextField()
    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+")
    requested_by = models.TextField()
    chosen_by = models.JSONField(null=True)
    form_values = models.JSONField(null=True)
    reason = models.TextField(default="")
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    confirmed_at = models.DateTimeField(null=True)
    finished_at = models.DateTimeField(null=True)
    lease_expires_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "bulk_actions"
        default_permissions = ()
        indexes = (
            models.Index(
                fields=("confirmed_at",),
                name="ix_x_bulk_actions_unfinished",
                condition=models.Q(confirmed_at__isnull=False, finished_at=None),
            ),
        )

    def __str__(self) -> str:
        return f"{self.kind} {self.id}"


class BulkActionItem(models.Model):
    """One export in a bulk action, with its outcome. Items are processed in order of ID.

    For some kinds of action, `proposal` stores the planned change to this export. The user reviews the
    proposal before confirming the bulk action.
    """

    id = models.BigAutoField(primary_key=True)
    action = models.ForeignKey(BulkAction, on_delete=models.CASCADE, related_name="items")
    job = unconstrained_foreign_key("exports.ExportJob")
    proposal = models.JSONField(default=dict)
    outcome = models.TextField(null=True)

    class Meta:
        db_table = "bulk_action_items"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("action", "job"), name="uq_bulk_action_items_job"),)

    def __str__(self) -> str:
        return f"{self.job_id}: {self.outcome}"
