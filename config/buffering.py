"""Serves a WSGI application through ASGI, so that no thread ever waits for a client.

The event loop receives each request completely before a thread runs the application, and it sends the response. A slow
client therefore costs only a socket and a buffer.

Existing adapters lack something that is needed here. Django's ASGI handler starts a thread, and so a database session,
for each request. It also stores a body of any size before the sender is authenticated, as do asgiref and Waitress.
"""

import asyncio
import io
import sys
from collections.abc import Awaitable, Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from tempfile import TemporaryFile
from typing import IO, Any, Final, NoReturn
from urllib.parse import unquote_to_bytes
from wsgiref.types import WSGIApplication, WSGIEnvironment

from structlog.contextvars import clear_contextvars

Message = Mapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]

REQUEST_THREADS: Final = 8
UPLOAD_THREADS: Final = 3
"""Requests that carry a file have their own threads, so that a cancellation never waits behind them."""
FORM_TYPES: Final = ("application/json", "application/x-www-form-urlencoded")
BLOCK_BYTES: Final = 256 * 1024
"""A long response is produced and sent in blocks of at least this size."""
GRACE_SECONDS: Final = 30.0
MIN_BYTES_PER_SECOND: Final = 16 * 1024
"""A transfer is aborted if it takes `GRACE_SECONDS` longer than it would at this rate."""
LINGER_SECONDS: Final = 5.0
"""How long a rejected body is discarded. Closing the socket at once would reset it before the response is read."""


class _BodyWanted(BaseException):
    """Unwinds the application when it reads a body that has not been received. Django would handle an `Exception`."""


class _PendingBody(io.BytesIO):
    def read(self, _size: int | None = -1, /) -> NoReturn:
        raise _BodyWanted

    readline = read


class _Response:
    """A response of the application. Creating it and `read_block()` block, so they run in a thread."""

    def __init__(self, application: WSGIApplication, environ: WSGIEnvironment, body: IO[bytes]) -> None:
        self.is_complete = False
        with body:
            self._content: Iterable[bytes] = application(environ | {"wsgi.input": body}, self._start)
        self._chunks = iter(self._content)
        self.first_block = self.read_block()

    def _start(self, status: str, headers: list[tuple[str, str]], *_: object) -> Any:
        self.start = {
            "type": "http.response.start",
            "status": int(status[:3]),
            "headers": [(name.encode("latin-1"), value.strip().encode("latin-1")) for name, value in headers],
        }

    def read_block(self) -> bytes:
        block = bytearray()
        for chunk in self._chunks:
            block += chunk
            if len(block) >= BLOCK_BYTES:
                return bytes(block)
        self.close()
        return bytes(block)

    def close(self) -> None:
        self.is_complete = True
        if close := getattr(self._content, "close", None):
            close()


@dataclass
class _Client:
    receive: Receive
    send: Send
    has_unread_body: bool = True

    async def receive_body(self, size: int, file: IO[bytes]) -> IO[bytes]:
        """Copy the body to `file` and return it, rewound. Raise ConnectionError or TimeoutError if it is incomplete."""
        try:
            async with _limit_transfer(size):
                while file.tell() < size:
                    file.write(await self._receive_chunk())
            file.seek(0)
        except BaseException:
            file.close()
            raise
        return file

    async def send_block(self, block: bytes) -> None:
        async with _limit_transfer(len(block)):
            await self.send({"type": "http.response.body", "body": block, "more_body": True})

    async def finish(self) -> None:
        with suppress(ConnectionError, TimeoutError):
            async with asyncio.timeout(LINGER_SECONDS):
                while self.has_unread_body:
                    await self._receive_chunk()
        await self.send({"type": "http.response.body"})

    async def _receive_chunk(self) -> bytes:
        message = await self.receive()
        if message["type"] == "http.disconnect":
            raise ConnectionError
        self.has_unread_body = message.get("more_body", False)
        return bytes(message.get("body", b""))


class BufferingAdapter:
    """An ASGI application that runs a WSGI application in threads.

    A body of up to `small_body_bytes` is received at once. With a larger one, the application first runs without it. If
    the application responds without reading, for example to reject the sender, the body is never stored. Otherwise, the
    body is received into a temporary file, and the application runs again.
    """

    def __init__(self, application: WSGIApplication, *, small_body_bytes: int) -> None:
        self._application = application
        self._small_body_bytes = small_body_bytes
        self._request_threads = ThreadPoolExecutor(REQUEST_THREADS, thread_name_prefix="request")
        self._upload_threads = ThreadPoolExecutor(UPLOAD_THREADS, thread_name_prefix="upload")

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        """Serve one HTTP request. Other protocols are refused."""
        if scope["type"] != "http":
            return
        environ = _build_environ(scope)
        size = int(environ.get("CONTENT_LENGTH", 0))  # Without this header, Django treats the body as empty.
        is_upload = size > 0 and not environ.get("CONTENT_TYPE", "").startswith(FORM_TYPES)
        threads = self._upload_threads if is_upload else self._request_threads
        client = _Client(receive, send)
        try:
            response = await self._get_response(client, threads, environ, size)
        except (ConnectionError, TimeoutError):
            await send({"type": "http.response.start", "status": 408, "headers": [(b"content-length", b"0")]})
            await send({"type": "http.response.body"})
            return
        try:
            await send(response.start)
            await client.send_block(response.first_block)
            while not response.is_complete:
                await client.send_block(await asyncio.wrap_future(threads.submit(response.read_block)))
            await client.finish()
        except TimeoutError:
            pass  # The server closes the connection, because the response is incomplete.
        finally:
            if not response.is_complete:
                threads.submit(response.close)

    async def _get_response(
        self, client: _Client, threads: ThreadPoolExecutor, environ: WSGIEnvironment, size: int
    ) -> _Response:
        if size <= self._small_body_bytes:
            body = await client.receive_body(size, io.BytesIO())
        elif response := await asyncio.wrap_future(threads.submit(self._respond_without_body, environ)):
            return response
        else:
            body = await client.receive_body(size, TemporaryFile())  # noqa: SIM115 - the response closes it
        return await asyncio.wrap_future(threads.submit(_Response, self._application, environ, body))

    def _respond_without_body(self, environ: WSGIEnvironment) -> _Response | None:
        try:
            return _Response(self._application, environ, _PendingBody())
        except _BodyWanted:
            clear_contextvars()  # The logging middleware was unwound before it could do so.
            return None


def _limit_transfer(size: int) -> asyncio.Timeout:
    return asyncio.timeout(GRACE_SECONDS + size / MIN_BYTES_PER_SECOND)


def _build_environ(scope: Message) -> WSGIEnvironment:
    host, port = scope.get("server") or ("localhost", 80)
    environ: WSGIEnvironment = {
        "REQUEST_METHOD": scope["method"],
        "SCRIPT_NAME": "",
        "PATH_INFO": unquote_to_bytes(scope["raw_path"]).decode("latin-1"),
        "QUERY_STRING": scope["query_string"].decode("latin-1"),
        "SERVER_NAME": host,
        "SERVER_PORT": str(port),
        "SERVER_PROTOCOL": f"HTTP/{scope['http_version']}",
        "REMOTE_ADDR": (scope.get("client") or ("",))[0],
        "wsgi.version": (1, 0),
        "wsgi.url_scheme": scope["scheme"],
        "wsgi.errors": sys.stderr,
        "wsgi.multithread": True,
        "wsgi.multiprocess": True,
        "wsgi.run_once": False,
    }
    for name, value in scope["headers"]:
        if b"_" in name:  # It could pose as a header of the proxy, which is spelled with hyphens.
            continue
        key = name.decode("latin-1").upper().replace("-", "_")
        key = key if key in {"CONTENT_TYPE", "CONTENT_LENGTH"} else f"HTTP_{key}"
        separator = "; " if key == "HTTP_COOKIE" else ","
        text = value.decode("latin-1")
        environ[key] = f"{environ[key]}{separator}{text}" if key in environ else text
    return environ
