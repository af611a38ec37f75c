"""The audit log model, for actions that have no history table of their own."""

from collections.abc import Iterable
from datetime import timedelta
from typing import Final
from uuid import UUID

from django.db import models
from django.utils import timezone

from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.models.tenants import Tenant

PREVIEW_AUDIT_INTERVAL: Final = timedelta(minutes=10)
RAN_COMMAND: Final = "Ran a command"
DOWNLOADED_REPORT: Final = "Downloaded a report"


class AuditEntryManager(models.Manager["AuditEntry"]):
    def record(
        self,
        actor: str,
        action: str,
        target: models.Model,
        detail: str = "",
        *,
        tenant_id: UUID | None = None,
        old_selection_id: UUID | None = None,
        new_selection_id: UUID | None = None,
    ) -> AuditEntry:
        """Append an entry to the audit log.

        Entries are permanent, so `str(target)` and `detail` must not contain contact data or secrets.

        Args:
            actor: `user:<username>` or `client:<name>`.
            action: A fixed phrase in the past tense, such as "Issued token".
            detail: A description of the change, or the reason that the actor gave.
            tenant_id: Defaults to the target's tenant. An entry without a tenant is shown in the audit log
                only to users who have access to every tenant.
        """
        entry = _build_entry(actor, action, target, detail)
        entry.tenant_id = tenant_id or entry.tenant_id
        entry.old_selection_id, entry.new_selection_id = old_selection_id, new_selection_id
        entry.save(force_insert=True, using=self.db)
        return entry

    def record_each(self, actor: str, action: str, details: Iterable[tuple[models.Model, str]]) -> None:
        """Append an entry for each target and its detail, in one statement."""
        self.bulk_create(_build_entry(actor, action, target, detail) for target, detail in details)

    def record_contact_access(self, actor: str, action: str, tenant_id: UUID, detail: str) -> None:
        """Record that an actor saw a tenant's contacts. `detail` may contain contact numbers, but no values or IDs."""
        key = _get_contacts_key(tenant_id)
        self.create(
            tenant_id=tenant_id, actor=actor, action=action, target_key=key, target_name="Contacts", detail=detail
        )

    def record_preview(self, actor: str, action: str, tenant_id: UUID, detail: str) -> None:
        """Record an access to contacts, at most once per `PREVIEW_AUDIT_INTERVAL`: each edit refreshes a preview."""
        recent = self.about_contacts(tenant_id).filter(recorded_at__gt=timezone.now() - PREVIEW_AUDIT_INTERVAL)
        if not recent.filter(actor=actor, action=action, detail=detail).exists():
            self.record_contact_access(actor, action, tenant_id, detail)

    def about_contacts(self, tenant_id: UUID) -> models.QuerySet[AuditEntry]:
        return self.filter(target_key=_get_contacts_key(tenant_id))

    def about(self, target: models.Model) -> models.QuerySet[AuditEntry]:
        return self.filter(target_key=_get_key(target)).order_by("-id")


def format_contact_numbers(numbers: Iterable[int]) -> str:
    listed = ", ".join(map(str, numbers))
    if not listed:
        listed = "none"
    return f"Contact numbers: {listed}"


def _build_entry(actor: str, action: str, target: models.Model, detail: str) -> AuditEntry:
    return AuditEntry(
        tenant_id=_get_tenant_id(target),
        actor=actor,
        action=action,
        target_key=_get_key(target),
        target_name=str(target),
        detail=detail,
    )


def _get_tenant_id(target: models.Model) -> UUID | None:
    if isinstance(target, Tenant):
        return target.pk
    return getattr(target, "tenant_id", None)


def _get_key(target: models.Model) -> str:
    return f"{target._meta.label_lower}:{target.pk}"  # noqa: SLF001 - documented by Django


def _get_contacts_key(tenant_id: UUID) -> str:
    return f"contacts:{tenant_id}"


class AuditEntry(models.Model):
    """An action that a user or API client performed on an object. Append-only."""

    tenant = unconstrained_foreign_key("exports.Tenant", null=True)
    actor = models.TextField()
    action = models.TextField()
    target_key = models.TextField()
    target_name = models.TextField()
    detail = models.TextField()
    old_selection = unconstrained_foreign_key("exports.Selection", null=True)
    new_selection = unconstrained_foreign_key("exports.Selection", null=True)
    """A schedule's selection before and after a change. None is everyone, so both are None if it did not change.

    Conditions can name a person, so they stay in their own table, where an erasure reaches them.
    """
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())

    objects = AuditEntryManager()

    class Meta:
        db_table = "audit_entries"
        default_permissions = ("view",)
        indexes = (
            models.Index(fields=("recorded_at",), name="ix_x_audit_entries_time"),
            models.Index(fields=("target_key",), name="ix_x_audit_entries_target"),
        )

    def __str__(self) -> str:
        return f"{self.actor}: {self.action} {self.target_name}"
