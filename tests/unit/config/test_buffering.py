"""The adapter's time limits, lookups and long responses. `tests/e2e/test_slow_clients.py` tests the real process."""

import asyncio
import threading
from collections.abc import Iterator
from typing import Any
from unittest.mock import AsyncMock

import pytest

from config import buffering
from config.buffering import BLOCK_BYTES, LOOKUP_THREADS, BufferingAdapter, Message, Sender
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until

SCOPE = {
    "type": "http",
    "method": "POST",
    "raw_path": b"/",
    "query_string": b"",
    "http_version": "1.1",
    "scheme": "http",
}


class Application:
    """A WSGI application that reads its request, and responds with three blocks."""

    def __init__(self) -> None:
        self.requests: list[dict[str, Any]] = []
        self.is_closed = False

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Application:
        self.requests.append(environ | {"body": environ["wsgi.input"].read()})
        start_response("200 OK", [])
        return self

    def __iter__(self) -> Iterator[bytes]:
        return (letter * BLOCK_BYTES for letter in (b"a", b"b", b"c"))

    def close(self) -> None:
        self.is_closed = True


def serve(application: Application, headers: dict[bytes, bytes], body: bytes, *, reads: bool = True) -> list[Message]:
    """Serve a request whose client stalls after sending `body`, and return the messages of the response."""
    sent: list[Message] = []

    async def send(message: Message) -> None:
        sent.append(message)
        if message.get("body") and not reads:
            await asyncio.Event().wait()

    async def run() -> None:
        messages: asyncio.Queue[Message] = asyncio.Queue()
        more_body = len(body) < int(headers.get(b"content-length", 0))
        messages.put_nowait({"type": "http.request", "body": body, "more_body": more_body})
        adapter = BufferingAdapter(application, lambda _: Sender("ann", 100), small_body_bytes=10)
        await adapter(SCOPE | {"headers": list(headers.items())}, messages.get, send)

    asyncio.run(run())
    return sent


@pytest.fixture(autouse=True)
def _short_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(buffering, "GRACE_SECONDS", 0.05)
    monkeypatch.setattr(buffering, "MIN_BYTES_PER_SECOND", 10**9)


@pytest.mark.parametrize("size", [10, 11])
def test_application_receives_the_whole_body_and_the_client_the_whole_response(size: int) -> None:
    application = Application()

    sent = serve(application, {b"content-length": b"%d" % size}, b"x" * size)

    assert [request["body"] for request in application.requests] == [b"x" * size]
    assert b"".join(message.get("body", b"") for message in sent) == b"".join(application)
    assert application.is_closed


@pytest.mark.parametrize("size", [b"10", b"11"])
def test_stalled_body_never_reaches_the_application(size: bytes) -> None:
    application = Application()

    assert serve(application, {b"content-length": size}, b"x")[0]["status"] == 408

    assert application.requests == []


def test_response_is_closed_if_the_client_stops_reading() -> None:
    application = Application()

    serve(application, {}, b"", reads=False)

    wait_until(lambda: application.is_closed)


def test_burst_from_one_sender_is_not_looked_up_for_each_request() -> None:
    application = Application()
    all_have_arrived = threading.Event()
    lookups = []

    def identify(environ: dict[str, Any]) -> Sender:
        assert all_have_arrived.wait(WAIT_TIMEOUT_SECONDS)
        lookups.append(environ)
        return Sender("ann", 100)

    async def run() -> None:
        adapter = BufferingAdapter(application, identify, small_body_bytes=10)
        scope = SCOPE | {"headers": [(b"cookie", b"sessionid=ann")]}
        receive = AsyncMock(return_value={"type": "http.request"})
        burst = asyncio.gather(*(adapter(scope, receive, AsyncMock()) for _ in range(20)))
        await asyncio.sleep(0)  # Each request runs until it waits for its lookup.
        all_have_arrived.set()
        await burst

    asyncio.run(run())

    assert len(application.requests) == 20
    assert 1 <= len(lookups) <= LOOKUP_THREADS


def test_header_with_underscores_cannot_pose_as_one_of_the_proxy() -> None:
    application = Application()

    serve(application, {b"x-forwarded-for": b"192.0.2.1", b"x_forwarded_for": b"10.0.0.1"}, b"")

    assert application.requests[0]["HTTP_X_FORWARDED_FOR"] == "192.0.2.1"
