"""Tenant isolation and the permissions of each console role.

Every page and endpoint filters its queries by a `TenantScope`, so objects of other tenants are treated
as nonexistent. As a second layer of protection, each database role has limited privileges
(invariant I10).
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.apps import AppConfig
from django.contrib.auth.models import AnonymousUser, Group, Permission, User
from django.db.models import QuerySet

from exports.actor_names import ActorKind
from exports.models import ClientScope, ExportJob, ImportTarget, Membership, UnconfirmedAccount


@dataclass(frozen=True, slots=True)
class TenantScope:
    """The tenants that a user or API client may access.

    `tenant_ids` is None for a user with the owner role, who may access all tenants.
    """

    tenant_ids: frozenset[UUID] | None

    @property
    def is_empty(self) -> bool:
        """Whether it has no tenant. A user with such a scope has no place in the console, whatever their roles."""
        return self.tenant_ids == frozenset()

    def covers(self, tenant_id: UUID) -> bool:
        return self.tenant_ids is None or tenant_id in self.tenant_ids

    def narrow[Rows: QuerySet[Any]](self, rows: Rows, path: str = "tenant_id") -> Rows:
        """Filter a queryset to the tenants in scope. `path` is the lookup from the model to its tenant ID."""
        if self.tenant_ids is None:
            return rows
        # Sort the IDs so that equal scopes produce identical SQL.
        return rows.filter(**{f"{path}__in": sorted(self.tenant_ids)})


def find_tenant_scope(user: User | AnonymousUser) -> TenantScope:
    """Return the tenants that a user may currently access. Inactive and anonymous users get an empty scope."""
    if isinstance(user, AnonymousUser) or not user.is_active:
        return TenantScope(frozenset())
    if user.is_superuser:
        return TenantScope(None)
    return TenantScope(frozenset(Membership.objects.filter(user=user).values_list("tenant_id", flat=True)))


def actor_name(user: User | AnonymousUser) -> str:
    """Return the name under which a user's actions are recorded: `user:<username>` (invariant I9).

    API clients are recorded as `client:<name>` instead.
    """
    return ActorKind.USER.add_prefix(user.get_username())


UNCONFIRMED_ALIAS = (
    "An account that was created from a copied invitation link counts as the person who invited it,"
    " until an owner confirms its email address on the Team page."
)


def find_possible_aliases(*actors: str) -> set[str]:
    """Return `actors` and every other user name that the same people might control, as `actor_name()` spells them.

    An inviter can open a copied invitation link themselves. Until an owner confirms the new account, the two-person
    rule therefore counts it as its inviter, and so on along a chain of such invitations.
    """
    usernames = UnconfirmedAccount.objects.values_list("user__username", "invited_by__username")
    inviters = {ActorKind.USER.add_prefix(user): ActorKind.USER.add_prefix(inviter) for user, inviter in usernames}

    def find_controller(name: str) -> str:
        while name in inviters:
            name = inviters[name]
        return name

    controllers = {find_controller(actor) for actor in actors}
    return controllers | {name for name in inviters if find_controller(name) in controllers}


APPROVERS = "Export replacement approvers"
CANCELS_REPLACEMENTS = ("cancel_exportjob", "reconcile_exportjob")
"""Either is enough. Whoever asks the partner is the first to hear that a replacement would be a second copy."""

VIEW_PERMISSIONS = frozenset(
    {
        "view_exportjob",
        "view_exportattemptevent",
        "view_cancellationrequest",
        "view_outboxmessage",
        "view_delivery",
        "view_tenant",
        "view_destination",
        "view_destinationcontract",
        "view_hold",
        "view_schedule",
        "view_contactfield",
        "view_contactimport",
        "view_identifierlist",
    }
)
"""The permissions that all roles share.

The permission to view contacts is not included, because a user can manage exports without it.
"""

ADMIN_PERMISSIONS = frozenset(
    {
        "add_destination",
        "change_destination",
        "add_destinationcontract",
        "confirm_destinationcontract",
        "add_hold",
        "change_hold",
        "view_auditentry",
        "add_schedule",
        "change_schedule",
        "view_client",
        "add_client",
        "change_client",
        "view_membership",
        "add_membership",
        "delete_membership",
    }
)

GROUPS: dict[str, frozenset[str]] = {
    "Export viewers": VIEW_PERMISSIONS,
    "Export auditors": VIEW_PERMISSIONS | {"view_auditentry", "view_membership", "view_client"},
    "Export operators": VIEW_PERMISSIONS
    | {
        "add_exportjob",
        "cancel_exportjob",
        "change_terms_exportjob",
        "release_guard",
        "dismiss_exportjob",
        "replace_unsent_exportjob",
    },
    "Downloaders": VIEW_PERMISSIONS | {"view_contact", "add_exportjob", "cancel_exportjob", "download_exportjob"},
    APPROVERS: VIEW_PERMISSIONS | {"replace_exportjob", "replace_unsent_exportjob"},
    "Reconciliation staff": VIEW_PERMISSIONS | {"reconcile_exportjob", "correct_exportjob"},
    "Privacy officers": VIEW_PERMISSIONS
    | {"view_contact", "view_privacyrequest", "add_privacyrequest", "change_privacyrequest"},
    "Contact managers": VIEW_PERMISSIONS
    | {"view_contact", "add_contactimport", "change_contactfield", "change_databasesync", "change_identifierlist"},
    "Export administrators": VIEW_PERMISSIONS | ADMIN_PERMISSIONS,
}
"""The permissions of each role. Each role covers a different duty, and a user may have several roles."""

ROLE_SUMMARIES = {
    "Export viewers": "see exports, partners and schedules",
    "Export auditors": "read the audit log, the team and the API clients, and change nothing",
    "Export operators": "start, cancel and release exports, and replace those that were not sent",
    "Downloaders": "see contacts, start and cancel exports, and download their own exports' files",
    APPROVERS: "replace failed and unknown exports",
    "Reconciliation staff": "reconcile and correct outcomes, and cancel replacements",
    "Privacy officers": "see contacts, and record objections and erasures",
    "Contact managers": "see and import contacts, and manage fields, lists and syncs",
    "Export administrators": "manage partners, schedules, API clients and the team",
}

IMPORT_PERMISSIONS: dict[str, str] = {
    ImportTarget.CONTACTS: "add_contactimport",
    ImportTarget.LIST: "change_identifierlist",
    ImportTarget.OBJECTIONS: "add_privacyrequest",
}
"""The permission to confirm, cancel or dismiss an import of each target."""

SCOPE_PERMISSIONS: dict[ClientScope, str] = {
    ClientScope.PRIVACY: "exports.add_privacyrequest",
    ClientScope.IMPORT: "exports.add_contactimport",
    ClientScope.READ_CONTACTS: "exports.view_contact",
    ClientScope.WRITE_CONTACTS: "exports.add_contactimport",
    ClientScope.PARTNERS: "exports.add_destinationcontract",
}
"""The permission that a user must have to grant each API scope.

Only the scopes that give access to personal data or decide who receives it are listed.
"""


def get_grantable_scopes(user: User) -> list[ClientScope]:
    """Return the API scopes that a user may grant.

    Some scopes give access to personal data. A user may grant such a scope only if they have the same access in the
    console. Otherwise, users could read contacts by issuing themselves a token.
    """
    grantable = []
    for scope in ClientScope:
        permission = SCOPE_PERMISSIONS.get(scope, "exports.change_client")
        if user.has_perm(permission):
            grantable.append(scope)
    return grantable


def create_groups(app_config: AppConfig, using: str, **_: Any) -> None:
    """Create a Django group for each built-in role, and reset the group's permissions.

    This function is an idempotent `post_migrate` receiver. It overwrites manual changes to the permissions
    of these groups. For a custom role, create a separate group.
    """
    if app_config.label != "exports":
        return
    permissions = Permission.objects.using(using).filter(content_type__app_label="exports")
    for name, codenames in GROUPS.items():
        group, _created = Group.objects.using(using).get_or_create(name=name)
        group.permissions.set(permissions.filter(codename__in=codenames))


def can_approve(user: User, tenant_ids: Iterable[UUID]) -> bool:
    """Return whether a user is a replacement approver in all the given tenants. Being an owner is not enough."""
    scope = find_tenant_scope(user)
    return all(map(scope.covers, tenant_ids)) and user.groups.filter(name=APPROVERS).exists()


def can_propose(user: User, tenant_id: UUID) -> bool:
    """Return whether a user may be the author of a tenant's contracts. An inactive user may not."""
    return find_tenant_scope(user).covers(tenant_id) and user.has_perm("exports.add_destinationcontract")


def may_replace_unsent(user: User | AnonymousUser) -> bool:
    """Return whether a user may replace exports that are proved unsent. A custom role may have either permission."""
    return user.has_perm("exports.replace_unsent_exportjob") or user.has_perm("exports.replace_exportjob")


def list_cancel_permissions(job: ExportJob) -> tuple[str, ...]:
    """Return the permissions of which any allows a user to cancel an export."""
    return CANCELS_REPLACEMENTS if job.replaces_job_id else ("cancel_exportjob",)


def may_cancel(user: User | AnonymousUser, job: ExportJob) -> bool:
    """Return whether a member of its tenant may ask to cancel an export, even if that is too late."""
    is_own_replacement = job.replaces_job_id is not None and job.created_by == actor_name(user)
    return is_own_replacement or any(user.has_perm(f"exports.{name}") for name in list_cancel_permissions(job))


def name_roles(*permissions: str) -> str:
    """Return a phrase that names the built-in roles with any of `permissions`. It is empty if only owners have one."""
    return " or ".join(f"“{name}”" for name, granted in GROUPS.items() if granted.intersection(permissions))
