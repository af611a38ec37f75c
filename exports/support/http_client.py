"""The HTTP client for addresses that users enter: webhooks, files to import, and buckets.

urllib3 only writes and parses. The socket is an `OutboundConnection`'s, so a request goes to the address that was
checked, through the outbound proxy if there is one. Nothing is retried or redirected, and only a caller
that may repeat a request reuses a connection.
"""

import http.client
import io
import socket
import ssl
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from http import HTTPStatus
from time import monotonic
from typing import Any, Final, Self, cast

from urllib3.connection import HTTPConnection
from urllib3.exceptions import HTTPError, LocationParseError, ReadTimeoutError
from urllib3.response import HTTPResponse
from urllib3.util import Url, parse_url
from urllib3.util.response import assert_header_parsing

from exports.support.network import AddressError, AllowedNetworks, OutboundConnection, is_listed, resolve
from exports.support.proxy import PERCENT_ENCODING_HINT

DEFAULT_PORTS: Final = {"http": 80, "https": 443}
INVALID_URL: Final = f"Enter a valid URL. {PERCENT_ENCODING_HINT}"
MAX_LOOKUP_SECONDS: Final = 5.0
"""How long a form waits for a host's addresses."""

_HTTPS_REQUIRED: Final = "The URL must start with https://."
_BLOCK_BYTES: Final = 256 * 1024
_HTTP_1_1: Final = 11


class MalformedResponseError(ConnectionError):
    """Replaces the parser's errors, which quote the response."""

    def __init__(self) -> None:
        super().__init__("the response was cut off or malformed")


def split_url(url: str) -> tuple[Url, str, int]:
    """Return `(url, host, port)`, or raise AddressError. The returned URL is normalized to ASCII."""
    try:
        parts = parse_url(url)
    except LocationParseError:
        raise AddressError(INVALID_URL) from None  # The original message may contain a password.
    if parts.scheme not in DEFAULT_PORTS or not parts.host:
        raise AddressError(_HTTPS_REQUIRED)
    return parts, parts.host.strip("[]"), parts.port or DEFAULT_PORTS[parts.scheme]


def find_addresses(url: str, networks: AllowedNetworks, timeout_seconds: float = MAX_LOOKUP_SECONDS) -> list[str]:
    """Return the IP addresses to which a request for `url` may be sent, or raise AddressError.

    Unencrypted HTTP is accepted only within `networks`.
    """
    parts, host, port = split_url(url)
    addresses = resolve(host, port, networks, timeout_seconds)
    if parts.scheme == "http" and not all(is_listed(address, networks.private) for address in addresses):
        raise AddressError(_HTTPS_REQUIRED)
    return addresses


class Exchange:
    """One request and its response. Once there is a connection, every failure is an OSError.

    Connecting is a step of its own, so that a caller can tell whether anything was sent.
    """

    def __init__(self, url: str, networks: AllowedNetworks, connect_seconds: float, proxy_url: str) -> None:
        self._url: Final = url
        self._networks: Final = networks
        self._connection: Final = OutboundConnection(connect_seconds, proxy_url)
        self._response: HTTPResponse | None = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._connection.close()

    def abort(self) -> None:
        """Make the exchange fail now. This method is thread-safe."""
        self._connection.abort()

    def connect(self) -> None:
        """Raise AddressError or OSError."""
        parts, host, port = split_url(self._url)
        with self._connection as connection:
            addresses = find_addresses(self._url, self._networks, connection.remaining_seconds)
            self._peer = connection.connect(addresses, port, tls_hostname=host if parts.scheme == "https" else "")

    def send(
        self,
        method: str,
        headers: Mapping[str, str],
        body: bytes | None,
        get_deadline: Callable[[], float],
        *,
        target: str = "",
    ) -> HTTPResponse:
        """Send the request, and return the response as soon as its headers are complete.

        Args:
            get_deadline: Returns the monotonic time until which the next read or write may wait, also in `read()`.
            target: The path and query, if those of the URL must not be normalized.
        """
        parts, host, port = split_url(self._url)
        stream = _Stream(self._peer, self._connection, get_deadline)
        client = _Client(host, port)
        client.sock = cast("socket.socket", stream)
        with _convert_errors():
            # A server may refuse, and close, before it has read it all.
            with suppress(ConnectionError, ssl.SSLEOFError):
                client.request(
                    method,
                    target or parts.request_uri,
                    body,
                    {"Host": str(parts.netloc), "User-Agent": "contact-exports", **headers},
                    preload_content=False,
                    decode_content=False,
                )
            response = client.getresponse()
        stream.may_end = True
        self._response = response
        return response

    def prepare_reuse(self) -> bool:
        """Discard the response's content if it is short, and return whether `send()` may then be called again."""
        response, self._response = self._response, None
        if not response or response.version != _HTTP_1_1 or "close" in response.headers.get("Connection", "").lower():
            return False
        if response.length_remaining is None and not response.chunked:  # It ends only with the connection.
            return False
        with suppress(OSError), _convert_errors():
            return len(response.read(_BLOCK_BYTES)) < _BLOCK_BYTES
        return False


def read(response: HTTPResponse) -> Iterator[bytes]:
    """Yield a response's content as it arrives. Raise OSError unless it is complete."""
    with _convert_errors():
        while block := response.read1(_BLOCK_BYTES):
            yield block


@contextmanager
def _convert_errors() -> Iterator[None]:
    try:
        yield
    except ReadTimeoutError:
        raise TimeoutError("timed out") from None
    except HTTPError, http.client.HTTPException, ValueError:
        raise MalformedResponseError from None


class _Stream(io.RawIOBase):
    """Stands in for the socket, and sets its timeout anew for each call.

    With a fixed timeout, a peer that sends one byte at a time could keep the parser reading forever.
    """

    def __init__(self, peer: socket.socket, connection: OutboundConnection, get_deadline: Callable[[], float]) -> None:
        self.may_end = False
        self._peer: Final = peer
        self._connection: Final = connection
        self._get_deadline: Final = get_deadline

    def sendall(self, data: bytes) -> None:
        view = memoryview(data)
        for start in range(0, len(view), _BLOCK_BYTES):
            self._limit_wait()
            self._peer.sendall(view[start : start + _BLOCK_BYTES])

    def readinto(self, buffer: Any) -> int:
        self._limit_wait()
        count = self._peer.recv_into(buffer)
        # The parser would take this for the end of the headers, or of a content without a stated length.
        if count == 0 and (self._connection.is_aborted or not self.may_end):
            raise ConnectionError("the connection was closed")
        return count

    def readable(self) -> bool:
        return True

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def settimeout(self, _seconds: object) -> None:
        """Ignore urllib3's own timeout."""

    def close(self) -> None:
        """Stay open until the exchange ends. urllib3 closes its socket before the content has been read."""

    def _limit_wait(self) -> None:
        seconds = self._get_deadline() - monotonic()
        if seconds <= 0:
            raise TimeoutError("timed out")
        self._peer.settimeout(seconds)


class _FinalResponse(http.client.HTTPResponse):
    """Skips every interim response, and refuses headers that leave the end of the content in doubt."""

    def begin(self) -> None:
        super().begin()
        while self.status < HTTPStatus.OK:
            self.headers = None  # type: ignore[assignment] # This makes the parser read another response.
            super().begin()
        assert_header_parsing(self.headers)  # urllib3 would log the URL, which may hold a secret, and go on.
        if not self.chunked and "Transfer-Encoding" in self.headers:
            raise http.client.UnknownTransferEncoding
        if not self.chunked and self.length is None and "Content-Length" in self.headers:
            raise http.client.HTTPException


class _Client(HTTPConnection):
    auto_open = 0
    response_class = _FinalResponse
