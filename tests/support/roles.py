"""Run application code under the same database role as in production.

The application uses Django's default connection. In tests, that connection belongs to the schema owner.
`role()` therefore replaces it with the connection of another database alias.

A new thread inherits the role of its parent thread. Failpoint callbacks are test code, so they still
run as the schema owner.
"""

import inspect
import threading
from contextlib import contextmanager
from functools import partial
from types import GeneratorType
from typing import TYPE_CHECKING, Any

from allauth.account.views import ReauthenticateView
from django.db import DEFAULT_DB_ALIAS, connections
from django.db.models import QuerySet
from django.test import Client, RequestFactory

from exports.support import failpoints

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator


OWNER = DEFAULT_DB_ALIAS
_local = threading.local()
_start_thread = threading.Thread.start
_arm_failpoint = failpoints.arm


@contextmanager
def role(alias: str) -> Iterator[None]:
    """Use the database alias `alias` as this thread's default connection inside a `with` block.

    Such blocks can be nested.
    """
    previous = connections[DEFAULT_DB_ALIAS]
    previous_alias = _get_active_alias()
    if previous_alias == OWNER:
        _local.owner_connection = previous
    connections[DEFAULT_DB_ALIAS] = _local.owner_connection if alias == OWNER else connections[alias]
    _local.alias = alias
    try:
        yield
    finally:
        connections[DEFAULT_DB_ALIAS] = previous
        _local.alias = previous_alias


def run_as[**Params, Result](
    alias: str, function: Callable[Params, Result], /, *args: Params.args, **kwargs: Params.kwargs
) -> Result:
    """Call a function under a database role.

    Raise TypeError if the function returns a QuerySet or generator. These are lazy, so their queries would
    run later, under the wrong role.
    """
    with role(alias):
        result = function(*args, **kwargs)
    if isinstance(result, QuerySet | GeneratorType):
        raise TypeError(f"{function} returns a lazy result. Evaluate it inside `with role({alias!r})`.")
    return result


def bind_role[Instance](alias: str, instance: Instance) -> Instance:
    """Make every public method of an object run under a database role, and return the object."""
    for name, _ in inspect.getmembers(type(instance), inspect.isfunction):
        if not name.startswith("_"):
            setattr(instance, name, partial(run_as, alias, getattr(instance, name)))
    return instance


def _get_active_alias() -> str:
    return getattr(_local, "alias", OWNER)


def _start_thread_with_role(thread: threading.Thread) -> None:
    alias = _get_active_alias()
    if alias != OWNER:
        thread.run = partial(_run_thread, alias, thread.run)
    _start_thread(thread)


def _run_thread(alias: str, run: Callable[[], None]) -> None:
    try:
        run_as(alias, run)
    finally:
        connections.close_all()  # a failpoint action may have opened any of them


def _arm_failpoint_as_owner(name: str, action: Callable[[], object]) -> None:
    _arm_failpoint(name, partial(run_as, OWNER, action))


# Installed on import rather than by a fixture, because child processes and benchmarks need them too.
threading.Thread.start = _start_thread_with_role
failpoints.arm = _arm_failpoint_as_owner


def confirm_identity(session: Any, user: Any) -> None:
    """Mark a session as recently reauthenticated, as if the user had entered their password."""
    request = RequestFactory().post("/")
    request.session = session
    request.user = user
    view = ReauthenticateView()
    view.setup(request)
    view.form_valid(view.get_form())
    session.save()


class RoleClient(Client):
    """A test client that serves each request under the web process's database role."""

    def __init__(self, alias: str = "api") -> None:
        super().__init__(raise_request_exception=False)
        self.alias = alias

    def force_login(self, user: Any, backend: str | None = None) -> None:
        """Log a user in, and mark the session as recently reauthenticated."""
        super().force_login(user, backend)
        confirm_identity(self.session, user)

    def request(self, **request: Any) -> Any:
        """Serve one request under this test client's database role. Unhandled exceptions become 500 responses."""
        with role(self.alias):
            return super().request(**request)
