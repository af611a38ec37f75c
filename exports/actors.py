"""Checks again, before every write, that the user or API client still has the access that authorized it.

A request is authorized when it starts, but its sender decides how long it takes, and it may wait for a lock. Inside
`guard_writes()`, every statement that may write is therefore preceded by a check of the actor: in the same transaction
if one is open, after any lock that the transaction has taken. Every console and REST request runs in such a block, so
a view needs no code of its own.

The check takes no lock. Otherwise, a user could keep a transaction open to prevent their own deactivation.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, Final, Self

from django.contrib.sessions.backends.base import SessionBase
from django.core.exceptions import PermissionDenied
from django.db import connections

from exports.access import TenantScope
from exports.models import ClientToken
from exports.sql import execute

USER_ACCESS: Final = """
SELECT 'active' FROM auth_user WHERE id = %(id)s AND is_active AND is_staff
UNION ALL SELECT 'owner' FROM auth_user WHERE id = %(id)s AND is_superuser
UNION ALL SELECT 'password ' || password FROM auth_user WHERE id = %(id)s
UNION ALL SELECT 'role ' || group_id FROM auth_user_groups WHERE user_id = %(id)s
UNION ALL SELECT 'permission ' || permission_id FROM auth_user_user_permissions WHERE user_id = %(id)s
UNION ALL SELECT 'tenant ' || tenant_id FROM memberships WHERE user_id = %(id)s
UNION ALL SELECT 'session' FROM django_session WHERE session_key = %(session_key)s::text
"""
CLIENT_ACCESS: Final = """
SELECT 'token' FROM api_tokens WHERE digest = %(digest)s AND expires_at > clock_timestamp()
UNION ALL SELECT 'active' FROM api_clients WHERE id = %(id)s AND is_active
UNION ALL SELECT 'scope ' || jsonb_array_elements_text(scopes) FROM api_clients WHERE id = %(id)s
UNION ALL SELECT 'tenant ' || tenant_id FROM api_client_tenants WHERE client_id = %(id)s
"""

_NEEDS_NO_CHECK: Final = re.compile(
    r"""[\s(]*(
        (SELECT(?!\s+exports_) | SET | SAVEPOINT | RELEASE | ROLLBACK)\b  # our own functions may write
        | INSERT\ INTO\ "audit_entries"  # what has been done must be recorded
        | (INSERT\ INTO | UPDATE | DELETE\ FROM)\ "(django_session|usersessions_usersession)"  # signing in and out
    )""",
    re.VERBOSE,
)


class AccessChangedError(PermissionDenied):
    """The actor lost access after the request was authorized. The write was not executed."""


@dataclass(frozen=True, slots=True)
class Actor:
    """A user or API client, with the access that it had when its request was authorized.

    Access is a set of labels, such as "active" or "tenant <ID>". `read_access` queries the current labels.
    """

    access: frozenset[str]
    read_access: Callable[[], frozenset[str]]

    @classmethod
    def of_user(cls, user_id: int, session: SessionBase | None = None) -> Self:
        """Read a user's access. Call this before checking permissions, so that no change can fall in between."""

        def read_access() -> frozenset[str]:
            session_key = None if session is None else session.session_key
            return _read_labels(USER_ACCESS, id=user_id, session_key=session_key)

        access = read_access()
        if session is not None:
            # The session authenticated this request, so it is required even if it has been deleted since.
            access |= {"session"}
        return cls(access, read_access)

    @classmethod
    def of_client(cls, token: ClientToken, scope: TenantScope) -> Self:
        """Return the API client of an authenticated token, whose tenants are `scope`."""
        scopes = (f"scope {name}" for name in token.client.scopes)
        tenants = (f"tenant {tenant_id}" for tenant_id in scope.tenant_ids or ())
        return cls(
            frozenset({"token", "active", *scopes, *tenants}),
            lambda: _read_labels(CLIENT_ACCESS, id=token.client_id, digest=token.digest),
        )

    def check(self) -> None:
        """Raise AccessChangedError if the actor has lost any of its access."""
        if not self.access <= self.read_access():
            raise AccessChangedError("Your access changed while the request was being processed.")


_actors: ContextVar[tuple[Actor, ...]] = ContextVar("actors", default=())


@contextmanager
def guard_writes(actor: Actor) -> Iterator[None]:
    """Check `actor` before each write on any of this thread's connections. Nested blocks check all their actors."""
    outer = _actors.get()
    with ExitStack() as stack:
        token = _actors.set((*outer, actor))
        stack.callback(_actors.reset, token)
        # The wrappers of the outermost block also check the actors of the inner ones.
        if not outer:
            for connection in set(connections.all()):
                stack.enter_context(connection.execute_wrapper(_check_before_write))
        yield


def check_actors_finally() -> None:
    """Check the current actors for the last time, so that they can give up their own access.

    The caller must hold the lock that keeps others from changing that access.
    """
    _check_actors()
    _actors.set(())


def _check_actors() -> None:
    for actor in _actors.get():
        actor.check()


def _check_before_write(run: Callable[..., Any], statement: object, *arguments: Any) -> Any:
    if not _NEEDS_NO_CHECK.match(str(statement)):
        _check_actors()
    return run(statement, *arguments)


def _read_labels(query: str, **params: object) -> frozenset[str]:
    return frozenset(label for (label,) in execute(query, params))
