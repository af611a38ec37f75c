"""Downloads a file from an HTTPS address, through the outbound proxy if there is one."""

import socket
from collections.abc import Generator, Iterator
from contextlib import closing
from dataclasses import dataclass, field
from datetime import UTC, datetime
from http import HTTPStatus
from typing import Final
from urllib.parse import urljoin

import h11
from django.utils.http import parse_http_date_safe
from urllib3.util import make_headers

from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.imports.sources.retries import SourceUnavailableError
from exports.notifications.connections import NotificationError, find_addresses, split_url
from exports.support.credentials import Credential
from exports.support.network import OutboundConnection

MAX_REDIRECTS: Final = 5
MAX_SILENCE_SECONDS: Final = 60
BLOCK_BYTES: Final = 256 * 1024

_REMEDIES: Final[dict[int, str]] = {
    HTTPStatus.UNAUTHORIZED: "Check the user name and the password or token.",
    HTTPStatus.FORBIDDEN: "Check the password or token, and that the link has not expired.",
    HTTPStatus.NOT_FOUND: "Check the address, and that the file has been published.",
}


@dataclass(frozen=True)
class UrlSecret(Credential):
    """A password or token, and the address's query, which often holds a key or a signature."""

    password: str = field(default="", repr=False)
    query: str = field(default="", repr=False)


class Download:
    """One download of a file. A password without a user name is sent as a bearer token.

    Attributes:
        modified_at: After `stream()`, when the file was last written, if its server says so.
    """

    def __init__(self, url: str, username: str, password: str) -> None:
        self._url = url
        self._username = username
        self._password = password
        self.modified_at: datetime | None = None

    def stream(self) -> Generator[bytes, None, None]:
        """Yield the file's content in blocks. Redirects are followed, and checked like the first address.

        Raises:
            ContactDataError: The whole file was not received. The message omits the path, which may hold a secret.
        """
        url = self._url
        try:
            for _ in range(MAX_REDIRECTS + 1):
                location = yield from self._get(url)
                if not location:
                    return
                url = urljoin(url, location)
        except NotificationError as error:
            raise SourceUnavailableError(str(error)) from None
        except OSError as error:
            message = f"The file could not be downloaded ({error}). Check the address and its server."
            raise SourceUnavailableError(message) from None
        except (h11.ProtocolError, ValueError):  # Their messages quote the response.
            raise SourceUnavailableError("The server's response was cut off or malformed.") from None
        raise ContactDataError("The server redirects too often. Enter the address of the file itself.")

    def _get(self, url: str) -> Generator[bytes, None, str]:
        """Yield the body of a successful response. Return where a redirect leads, or else an empty string."""
        parts, host, port = split_url(url)
        headers = {
            "Host": str(parts.netloc),
            "User-Agent": "contact-exports",
            "Accept-Encoding": "identity",
            **self._get_authorization(url),
        }
        protocol = h11.Connection(h11.CLIENT)
        request = h11.Request(method="GET", target=parts.request_uri, headers=list(headers.items()))
        tls_hostname = host if parts.scheme == "https" else ""

        settings = get_settings()
        with closing(OutboundConnection(MAX_SILENCE_SECONDS, settings.outbound_proxy)) as connection:
            with connection:
                addresses = find_addresses(url, settings.sync_networks)
                peer = connection.connect(addresses, port, tls_hostname=tls_hostname)
            peer.settimeout(MAX_SILENCE_SECONDS)
            peer.sendall(protocol.send(request) + protocol.send(h11.EndOfMessage()))

            for event in _receive(protocol, peer):
                if isinstance(event, h11.Response):
                    if event.status_code != HTTPStatus.OK:
                        return _get_location(event, host)
                    self.modified_at = _read_last_modified(event)
                elif isinstance(event, h11.Data):
                    yield bytes(event.data)
                else:
                    yield b""  # This lets the caller check its deadline while a server sends only headers.
        return ""

    def _get_authorization(self, url: str) -> dict[str, str]:
        # A redirect must not pass the credential on to another server.
        if _get_origin(url) != _get_origin(self._url):
            return {}
        if self._username:
            # urllib3 encodes the text as Latin-1, but servers expect UTF-8.
            credential = f"{self._username}:{self._password}".encode().decode("latin-1")
            return make_headers(basic_auth=credential)
        if self._password:
            return {"Authorization": f"Bearer {self._password}"}
        return {}


def _read_last_modified(response: h11.Response) -> datetime | None:
    header = dict(response.headers).get(b"last-modified", b"")
    timestamp = parse_http_date_safe(header.decode("latin-1"))
    if timestamp is None:
        return None
    return datetime.fromtimestamp(timestamp, UTC)


def _get_origin(url: str) -> tuple[str | None, str, int]:
    parts, host, port = split_url(url)
    return parts.scheme, host, port


def _receive(protocol: h11.Connection, peer: socket.socket) -> Iterator[object]:
    while not isinstance(event := protocol.next_event(), h11.EndOfMessage):
        if event is h11.NEED_DATA:
            protocol.receive_data(peer.recv(BLOCK_BYTES))
        yield event


def _get_location(response: h11.Response, host: str) -> str:
    """Return where a redirect leads. Raise ContactDataError for any other response."""
    status = response.status_code
    location = dict(response.headers).get(b"location")
    if location and HTTPStatus.MULTIPLE_CHOICES <= status < HTTPStatus.BAD_REQUEST:
        return location.decode("latin-1")
    remedy = _REMEDIES.get(status, "Ask its operator if this continues.")
    message = f"{host} returned the status {status}. {remedy}"
    if status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:  # More tries could lock the account.
        raise ContactDataError(message)
    raise SourceUnavailableError(message)
