"""Models for bulk actions and for dismissing exports.

A user can dismiss a `Failed` or `OutcomeUnknown` export to mark it as needing no further action.
"""

import uuid

from django.conf import settings
from django.db import models

from exports.models.base import ClockTimestamp, unconstrained_foreign_key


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


class BulkAction(models.Model):
    """An action on many exports. A background worker applies it to one export at a time.

    `chosen_by` lists the filters that selected the exports. It is None if the user selected the exports
    individually. After `lease_expires_at`, another worker may take over the action.
    """

    id = models.UUIDField(primary_key=True, default=uuid.uuid4, editable=False)
    kind = models.TextField()
    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+")
    requested_by = models.TextField()
    chosen_by = models.JSONField(null=True)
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
