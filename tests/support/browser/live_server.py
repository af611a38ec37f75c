"""A live server for browser tests. It runs in a thread and uses the database role of the web process."""

import threading
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

import pytest
from django.core.handlers.wsgi import WSGIHandler
from django.core.servers.basehttp import ThreadedWSGIServer, WSGIRequestHandler
from django.http import HttpRequest, HttpResponse

from tests.support.roles import role
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

_active_requests: set[HttpRequest] = set()


class ApiRoleMiddleware:
    """Middleware that serves each request under the web process's database role."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        _active_requests.add(request)
        try:
            with role("api"):
                return self.get_response(request)
        finally:
            _active_requests.remove(request)


class QuietRequestHandler(WSGIRequestHandler):
    """A request handler that does not log requests."""

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def run_live_server() -> Iterator[str]:
    """Serve the application on a free loopback port, and yield the base URL without a trailing slash."""
    server = ThreadedWSGIServer(("127.0.0.1", 0), QuietRequestHandler)
    server.set_app(WSGIHandler())
    thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True)
    thread.start()
    try:
        yield f"http://localhost:{server.server_port}"  # WebAuthn requires a host name
    finally:
        server.shutdown()
        server.server_close()
        thread.join(timeout=10)
        # A page's background request must not overlap with the database flush.
        wait_until(lambda: not _active_requests)


@pytest.fixture
def live_server_url(web_test_settings: None, transactional_db: None, settings: Any) -> Iterator[str]:  # noqa: ARG001 - order
    """Serve the console and the API until the test ends, and return the base URL."""
    settings.MIDDLEWARE = ["tests.support.browser.live_server.ApiRoleMiddleware", *settings.MIDDLEWARE]
    with run_live_server() as found:
        yield found
