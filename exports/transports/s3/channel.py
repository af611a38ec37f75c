"""Sends HTTP requests by the rules for webhooks: public addresses, verified certificates, and the outbound proxy.

Each request has a connection of its own. On a reused one, a request could be lost to the server's idle timeout, and
nobody could tell whether it had arrived.
"""

import ssl
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from exports.conf import get_settings
from exports.support.http_client import Exchange, read
from exports.support.network import AddressError, AllowedNetworks, before_remote_wait
from exports.support.printable import get_reason, make_printable
from exports.transports.s3.errors import NoResponseError, NotSentError
from exports.transports.s3.terms import TIMEOUTS_PER_COMPLETE

MAX_CONTENT_BYTES: Final = 16 * 1024 * 1024
MAX_DOCUMENT_BYTES: Final = 2 * 1024 * 1024
"""The limit for a response that is parsed, which is any but an object's content."""
MIN_BYTES_PER_SECOND: Final = 16 * 1024
"""A request gets the response timeout, plus the time that its content takes at this speed."""


@dataclass(frozen=True, slots=True)
class Request:
    method: str
    url: str
    headers: Mapping[str, str]
    body: bytes
    operation: str
    """Its name in botocore."""


@dataclass(frozen=True, slots=True)
class Response:
    status: int
    headers: dict[str, str]
    """Their names are in lower case."""
    body: bytes


class Channel:
    """The requests of one session. Any thread may call any method."""

    def __init__(self, timeout_seconds: float, deadline_seconds: float, networks: AllowedNetworks) -> None:
        self._networks: Final = networks
        self._timeout_seconds: Final = timeout_seconds
        self._exchanges: Final[set[Exchange]] = set()
        self.set_deadline(deadline_seconds)

    def set_deadline(self, seconds: float) -> None:
        self._deadline = time.monotonic() + seconds

    def interrupt(self) -> None:
        """Fail the requests in progress, and all others until a new deadline is set."""
        self.set_deadline(0)
        for exchange in tuple(self._exchanges):
            exchange.abort()

    def send(self, request: Request, before_sending: Callable[[], None]) -> Response:
        """Connect, call `before_sending`, and send the request once. Raise NotSentError or NoResponseError."""
        server = urlsplit(request.url).netloc
        connect_seconds = min(self._timeout_seconds, max(self._deadline - time.monotonic(), 0))
        exchange = Exchange(request.url, self._networks, connect_seconds, get_settings().outbound_proxy)
        self._exchanges.add(exchange)
        try:
            with exchange:
                self._connect(exchange, request.url)
                connected_at = time.monotonic()
                before_sending()
                # The process may have been frozen.
                if time.monotonic() >= min(connected_at + self._timeout_seconds, self._deadline):
                    raise NotSentError(f"The time for the request to {server} ran out before it was sent.")
                before_remote_wait.get()()
                try:
                    return self._exchange(exchange, request, connected_at)
                except OSError as error:
                    raise NoResponseError(f"{server} sent no complete response ({_describe(error)}).") from error
        finally:
            self._exchanges.discard(exchange)

    def _connect(self, exchange: Exchange, url: str) -> None:
        parts = urlsplit(url)
        if time.monotonic() >= self._deadline:
            raise NotSentError(f"There was no time left for a request to {parts.netloc}.")
        before_remote_wait.get()()
        try:
            exchange.connect()
        except AddressError as error:
            raise NotSentError(str(error)) from error
        except ssl.SSLCertVerificationError as error:
            problem = f"The certificate of {parts.hostname} is not valid ({error.verify_message})."
            raise NotSentError(f"{problem} Ask the partner to fix it.") from error
        except OSError as error:
            raise NotSentError(f"{parts.netloc} cannot be reached ({_describe(error)}).") from error

    def _exchange(self, exchange: Exchange, request: Request, connected_at: float) -> Response:
        content = bytearray()

        def get_deadline() -> float:
            if request.operation == "complete_multipart_upload":
                seconds = TIMEOUTS_PER_COMPLETE * self._timeout_seconds
            else:
                seconds = self._timeout_seconds + (len(request.body) + len(content)) / MIN_BYTES_PER_SECOND
            return min(connected_at + seconds, time.monotonic() + self._timeout_seconds, self._deadline)

        parts = urlsplit(request.url)
        target = f"{parts.path or '/'}?{parts.query}".removesuffix("?")  # Exactly as it was signed.
        # The body is sent without waiting for "100 Continue".
        headers = {name: value for name, value in request.headers.items() if name.lower() != "expect"}
        response = exchange.send(request.method, headers, request.body, get_deadline, target=target)

        status = response.status
        is_object = request.operation == "get_object" and status in {HTTPStatus.OK, HTTPStatus.PARTIAL_CONTENT}
        for block in read(response):
            content += block
            if len(content) > (MAX_CONTENT_BYTES if is_object else MAX_DOCUMENT_BYTES):
                raise ConnectionError("the response is too large")
        # The XML parser expands the entities of a document type. In UTF-16, which has NUL bytes, one could hide.
        if not is_object and (b"<!DOCTYPE" in content or b"\0" in content):
            raise NoResponseError(f"The server's response ({status}) is not an S3 response. Check the endpoint.")
        return Response(status, {name.lower(): value for name, value in response.headers.items()}, bytes(content))


def _describe(error: Exception) -> str:
    return make_printable(get_reason(error))
