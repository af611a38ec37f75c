"""Serves the application to a real browser, from a thread that uses the web process's database role."""

from __future__ import annotations

import threading
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

import pytest
from django.core.handlers.wsgi import WSGIHandler
from django.core.servers.basehttp import ThreadedWSGIServer, WSGIRequestHandler

from tests.support.routing import role

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator


class AsWebProcess:
    """Serves every request of a thread under the role of the web process."""

    def __init__(self, get_response: Callable[[Any], Any]) -> None:
        self.get_response = get_response

    def __call__(self, request: Any) -> Any:
        with role("api"):
            return self.get_response(request)


class QuietRequestHandler(WSGIRequestHandler):
    """A request handler that does not log requests."""

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def serving() -> Iterator[str]:
    """Serve on a free loopback port, and yield the base URL without a trailing slash."""
    server = ThreadedWSGIServer(("127.0.0.1", 0), QuietRequestHandler)
    server.set_app(WSGIHandler())
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True)
    thread.start()
    try:
        yield f"http://localhost:{server.server_port}"  # WebAuthn requires a host name
    finally:
        server.shutdown()
        server.server_close()
        thread.join()


@pytest.fixture
def address(web_process: None, transactional_db: None, settings: Any) -> Iterator[str]:  # noqa: ARG001 - order
    """Serve the console and the API; stopped before the tables are emptied."""
    settings.MIDDLEWARE = ["tests.support.browser.live_server.AsWebProcess", *settings.MIDDLEWARE]
    with serving() as found:
        yield found
