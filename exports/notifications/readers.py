"""The users who can be emailed, and what each of them may do about an event."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Final
from uuid import UUID

from django.contrib.auth.models import Permission, User
from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import OuterRef, Q, QuerySet

from exports.access import actor_name
from exports.feed_kinds import FeedKind
from exports.models import Membership

ADMINISTRATOR: Final = "change_destination"
"""The permission of those who are told about every problem, whoever must solve it."""


@dataclass(frozen=True, slots=True)
class Reader:
    user_id: int
    actor: str
    email: str
    is_owner: bool
    tenant_ids: frozenset[UUID]
    permissions: frozenset[str]

    @property
    def is_administrator(self) -> bool:
        return self.is_owner or ADMINISTRATOR in self.permissions

    def has_any(self, permissions: Iterable[str]) -> bool:
        return any(self.is_owner or permission in self.permissions for permission in permissions)

    def hears_of(self, kind: FeedKind, permissions: Iterable[str]) -> bool:
        """Return whether their roles subscribe them to an event on which those with `permissions` can act."""
        return self.has_any(permissions) or (kind.is_problem and self.is_administrator)

    @property
    def default_kinds(self) -> list[str]:
        return [kind.value for kind in FeedKind if self.hears_of(kind, kind.duty.permissions)]


def load_readers(users: QuerySet[User]) -> list[Reader]:
    """Read them in one query, and only from the columns that the worker's role may see."""
    granted = Permission.objects.filter(Q(group__user=OuterRef("id")) | Q(user=OuterRef("id")))
    rows: Any = users.only("username", "email", "is_superuser").annotate(
        tenant_ids=ArraySubquery(Membership.objects.filter(user=OuterRef("id")).values("tenant_id")),
        codenames=ArraySubquery(granted.filter(content_type__app_label="exports").order_by().values("codename")),
    )
    return [
        Reader(
            user_id=user.id,
            actor=actor_name(user),
            email=user.email,
            is_owner=user.is_superuser,
            tenant_ids=frozenset(user.tenant_ids),
            permissions=frozenset(user.codenames),
        )
        for user in rows
    ]
