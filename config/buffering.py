"""Serves a WSGI application through ASGI, so that no thread ever waits for a client.

The event loop receives each request completely before a thread runs the application, and it sends the response. A slow
client therefore costs only a socket and a buffer.

Existing adapters lack something that is needed here. Django's ASGI handler starts a thread, and so a database session,
for each request. It also stores a body of any size before the sender is authenticated, as do asgiref and Waitress.
"""

import asyncio
import hashlib
import io
import sys
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from typing import IO, Any, Final, NamedTuple, NoReturn
from urllib.parse import unquote_to_bytes
from wsgiref.types import WSGIApplication, WSGIEnvironment

from structlog.contextvars import clear_contextvars

from exports.errors import NoSpaceError
from exports.files.temporary import open_temporary
from exports.middleware import BODY_ERROR

Message = Mapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]

REQUEST_THREADS: Final = 6
UPLOAD_THREADS: Final = 3
"""Requests that carry a file have their own threads, so that a cancellation never waits behind them."""
VISITOR_THREADS: Final = 2
"""So do requests without a valid token or session. More threads would take the GIL from the others more often."""
LOOKUP_THREADS: Final = 2
"""These identify senders and answer `PROBE_PATHS`, so neither waits behind visitors' pages."""
PROBE_PATHS: Final = ("/healthz/live", "/healthz/web")
REMEMBER_SECONDS: Final = 60.0
"""How long valid credentials skip the lookup."""
FORM_TYPES: Final = ("application/json", "application/x-www-form-urlencoded")
BLOCK_BYTES: Final = 256 * 1024
"""A long response is produced and sent in blocks of at least this size."""
GRACE_SECONDS: Final = 30.0
MIN_BYTES_PER_SECOND: Final = 16 * 1024
"""A transfer is aborted if it takes `GRACE_SECONDS` longer than it would at this rate."""
LINGER_SECONDS: Final = 5.0
"""How long a rejected body is discarded. Closing the socket at once would reset it before the response is read."""


class Sender(NamedTuple):
    """A user or an API client, and the space that all its unfinished requests may take."""

    name: str
    max_bytes: int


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
        """Act as WSGI's `start_response`, and keep the status and headers as an ASGI message."""
        encoded = []
        for name, value in headers:
            encoded.append((name.encode("latin-1"), value.strip().encode("latin-1")))
        self.start = {"type": "http.response.start", "status": int(status[:3]), "headers": encoded}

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
    received_bytes: int = 0

    async def receive_body(self, file: IO[bytes], stop_after: int = sys.maxsize) -> None:
        """Append the body to `file`, until it ends or is longer than `stop_after`.

        Raises:
            ConnectionError, TimeoutError: The body is incomplete.
        """
        async with asyncio.timeout(GRACE_SECONDS) as timeout:
            deadline = asyncio.get_running_loop().time() + GRACE_SECONDS
            while self.has_unread_body and self.received_bytes <= stop_after:
                chunk = await self._receive_chunk()
                self.received_bytes += len(chunk)
                timeout.reschedule(deadline + self.received_bytes / MIN_BYTES_PER_SECOND)
                file.write(chunk)

    async def send_block(self, block: bytes) -> None:
        async with asyncio.timeout(GRACE_SECONDS + len(block) / MIN_BYTES_PER_SECOND):
            await self.send({"type": "http.response.body", "body": block, "more_body": True})

    async def finish(self) -> None:
        """End the response, after discarding any unread body for up to `LINGER_SECONDS`."""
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
    body is received into a temporary file, and the application runs again. It always sees a Content-Length: for a
    chunked body, that is the size so far.

    Args:
        identify: Returns the sender of a request that has valid credentials. It may block.
    """

    def __init__(
        self,
        application: WSGIApplication,
        identify: Callable[[WSGIEnvironment], Sender | None],
        *,
        small_body_bytes: int,
    ) -> None:
        self._application = application
        self._identify = identify
        self._small_body_bytes = small_body_bytes
        self._request_threads = ThreadPoolExecutor(REQUEST_THREADS, thread_name_prefix="request")
        self._upload_threads = ThreadPoolExecutor(UPLOAD_THREADS, thread_name_prefix="upload")
        self._visitor_threads = ThreadPoolExecutor(VISITOR_THREADS, thread_name_prefix="visitor")
        self._lookup_threads = ThreadPoolExecutor(LOOKUP_THREADS, thread_name_prefix="lookup")
        self._valid_credentials: set[bytes] = set()
        self._forget_at = 0.0

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        """Serve one HTTP request. Other protocols are refused."""
        if scope["type"] != "http":
            return
        environ = _build_environ(scope)
        threads = await self._choose_threads(environ)
        client = _Client(receive, send)
        try:
            response = await self._get_response(client, threads, environ)
        except ConnectionError, TimeoutError:
            await send({"type": "http.response.start", "status": 408, "headers": [(b"content-length", b"0")]})
            await send({"type": "http.response.body"})
            return
        try:
            await send(response.start)
            await client.send_block(response.first_block)
            while not response.is_complete:
                block = await asyncio.wrap_future(threads.submit(response.read_block))
                await client.send_block(block)
            await client.finish()
        except TimeoutError:
            pass  # The server closes the connection, because the response is incomplete.
        finally:
            if not response.is_complete:
                threads.submit(response.close)

    async def _choose_threads(self, environ: WSGIEnvironment) -> ThreadPoolExecutor:
        if environ["PATH_INFO"] in PROBE_PATHS:
            return self._lookup_threads
        if not await self._has_valid_credentials(environ):
            return self._visitor_threads
        has_body = int(environ.get("CONTENT_LENGTH", 0)) > 0 or "HTTP_TRANSFER_ENCODING" in environ
        is_form = environ.get("CONTENT_TYPE", "").startswith(FORM_TYPES)
        if has_body and not is_form:
            return self._upload_threads
        return self._request_threads

    async def _has_valid_credentials(self, environ: WSGIEnvironment) -> bool:
        """Return whether the request's token or session was valid within `REMEMBER_SECONDS`."""
        if time.monotonic() > self._forget_at:
            self._valid_credentials.clear()
            self._forget_at = time.monotonic() + REMEMBER_SECONDS

        credentials = (environ.get("HTTP_AUTHORIZATION"), environ.get("HTTP_COOKIE"))
        if not any(credentials):
            return False
        digest = hashlib.sha256(repr(credentials).encode()).digest()
        if digest in self._valid_credentials:
            return True
        return await asyncio.wrap_future(self._lookup_threads.submit(self._look_up_credentials, digest, environ))

    def _look_up_credentials(self, digest: bytes, environ: WSGIEnvironment) -> bool:
        # A burst from one sender is queued before its first lookup ends. Others must not wait for a lookup of each.
        if digest in self._valid_credentials:
            return True
        if self._identify(environ) is None:
            return False
        self._valid_credentials.add(digest)
        return True

    async def _get_response(self, client: _Client, threads: ThreadPoolExecutor, environ: WSGIEnvironment) -> _Response:
        start = io.BytesIO()
        body: IO[bytes] = start
        if int(environ.get("CONTENT_LENGTH", 0)) <= self._small_body_bytes:
            await client.receive_body(start, stop_after=self._small_body_bytes)

        if client.has_unread_body:
            # The body is large. Let the application reject the sender before it takes any space.
            so_far = {"CONTENT_LENGTH": str(client.received_bytes)} | environ
            if response := await asyncio.wrap_future(threads.submit(self._respond_without_body, so_far)):
                return response
            try:
                body = await self._store_body(client, environ, start.getvalue())
            except NoSpaceError as error:
                environ[BODY_ERROR] = error  # A middleware turns it into the response.

        body.seek(0)
        environ.setdefault("CONTENT_LENGTH", str(client.received_bytes))
        return await asyncio.wrap_future(threads.submit(_Response, self._application, environ, body))

    async def _store_body(self, client: _Client, environ: WSGIEnvironment, start: bytes) -> IO[bytes]:
        """Return a temporary file with the whole body, of which `start` was already received."""
        sender = await asyncio.wrap_future(self._lookup_threads.submit(self._identify, environ))
        if sender is None:
            sender = Sender("visitors", self._small_body_bytes)

        with ExitStack() as cleanup:
            file = cleanup.enter_context(open_temporary(sender.name, sender.max_bytes))
            file.write(start)
            await client.receive_body(file)
            file.flush()
            cleanup.pop_all()  # The body is complete, so the file stays open.
        return file

    def _respond_without_body(self, environ: WSGIEnvironment) -> _Response | None:
        """Run the application, and return its response, or None if it tried to read the body."""
        try:
            return _Response(self._application, environ, _PendingBody())
        except _BodyWanted:
            clear_contextvars()  # The logging middleware was unwound before it could do so.
            return None


def _build_environ(scope: Message) -> WSGIEnvironment:
    """Translate the description of a request from ASGI to WSGI."""
    # ASGI servers may omit both addresses, for example on a Unix socket.
    host, port = scope.get("server") or ("localhost", 80)
    client_address, _ = scope.get("client") or ("", 0)
    environ: WSGIEnvironment = {
        "REQUEST_METHOD": scope["method"],
        "SCRIPT_NAME": "",
        "PATH_INFO": unquote_to_bytes(scope["raw_path"]).decode("latin-1"),
        "QUERY_STRING": scope["query_string"].decode("latin-1"),
        "SERVER_NAME": host,
        "SERVER_PORT": str(port),
        "SERVER_PROTOCOL": f"HTTP/{scope['http_version']}",
        "REMOTE_ADDR": client_address,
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
        if key not in {"CONTENT_TYPE", "CONTENT_LENGTH"}:
            key = f"HTTP_{key}"

        # WSGI has one value for each name, so repeated headers are joined.
        text = value.decode("latin-1")
        if key not in environ:
            environ[key] = text
        elif key == "HTTP_COOKIE":
            environ[key] += f"; {text}"
        else:
            environ[key] += f",{text}"
    return environ
