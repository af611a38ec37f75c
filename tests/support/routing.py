"""Runs requests under the web process's own database role, whatever role the test itself uses."""

from __future__ import annotations

import time
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any

from allauth.account.internal.flows.login import (
    _AUTHENTICATION_METHODS_USER_SESSION_KEY as USER_KEY,
)
from allauth.account.internal.flows.login import (
    AUTHENTICATION_METHODS_SESSION_KEY,
)
from django.test import Client

if TYPE_CHECKING:
    from collections.abc import Iterator

_ALIAS: ContextVar[str | None] = ContextVar("alias", default=None)


class RoleRouter:
    """Sends every query to the alias of the moment; to the default outside of any."""

    def db_for_read(self, _model: Any, **_: Any) -> str | None:
        """Return the alias of the moment."""
        return _ALIAS.get()

    db_for_write = db_for_read

    def allow_relation(self, _one: Any, _other: Any, **_: Any) -> bool:
        """All aliases are one database."""
        return True


@contextmanager
def role(alias: str) -> Iterator[None]:
    """Route this thread's queries to one alias."""
    token = _ALIAS.set(alias)
    try:
        yield
    finally:
        _ALIAS.reset(token)


def confirm_identity(session: Any, user: Any) -> None:
    """Note in somebody's session that they have just confirmed that it is them."""
    proof = {"method": "password", "at": time.time(), "reauthenticated": True}
    session.update({AUTHENTICATION_METHODS_SESSION_KEY: [proof], USER_KEY: str(user.pk)})
    session.save()


class RoleClient(Client):
    """Django's test client, with each request served under the role of the web process."""

    def __init__(self, alias: str = "api") -> None:
        super().__init__(raise_request_exception=False)
        self.alias = alias

    def force_login(self, user: Any, backend: str | None = None) -> None:
        """Sign somebody in who has also confirmed a moment ago that it is them."""
        super().force_login(user, backend)
        confirm_identity(self.session, user)

    def request(self, **request: Any) -> Any:
        """Serve one request as exports_api; an exception becomes the answer that a client would get."""
        with role(self.alias):
            return super().request(**request)
