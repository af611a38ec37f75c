"""A webhook client with a total timeout, so that a slow receiver cannot block a worker."""

import http.client
import io
import socket
from contextlib import closing
from datetime import timedelta
from typing import Final
from urllib.parse import unquote

import h11
from urllib3.exceptions import InvalidHeader, LocationParseError
from urllib3.util import Retry, Url, make_headers, parse_url

from exports.conf import get_settings
from exports.errors import ExportError
from exports.support.network import AddressError, AllowedNetworks, OutboundConnection, is_listed, resolve
from exports.support.proxy import PERCENT_ENCODING_HINT

TIMEOUT_SECONDS: Final = 15.0
"""The total time allowed for one webhook request.

The Standard Webhooks specification recommends at least 15 seconds.
"""
INVALID_URL: Final = f"Enter a valid URL. {PERCENT_ENCODING_HINT}"
DEFAULT_PORTS: Final = {"http": 80, "https": 443}


class NotificationError(ExportError):
    """A notification could not be delivered. The error message is shown to users.

    `retry_after` is how long the receiver has asked us to wait.
    """

    def __init__(self, message: str, retry_after: timedelta = timedelta(0)) -> None:
        super().__init__(message)
        self.retry_after: Final = retry_after


def split_url(url: str) -> tuple[Url, str, int]:
    """Parse a webhook URL and return `(url, host, port)`. The returned URL is normalized to ASCII."""
    try:
        parts = parse_url(url)
    except LocationParseError:
        raise NotificationError(INVALID_URL) from None  # The original message may contain a password.
    if parts.scheme not in DEFAULT_PORTS or not parts.host:
        raise NotificationError("The URL must start with https://.")
    return parts, parts.host.strip("[]"), parts.port or DEFAULT_PORTS[parts.scheme]


def find_addresses(url: str, networks: AllowedNetworks) -> list[str]:
    """Return the IP addresses to which a request for `url` may be sent, or raise NotificationError.

    Unencrypted HTTP is accepted only within `networks`.
    """
    parts, host, port = split_url(url)
    try:
        addresses = resolve(host, port, networks, TIMEOUT_SECONDS / 3)
    except AddressError as error:
        raise NotificationError(str(error)) from error
    if parts.scheme == "http" and not all(is_listed(address, networks.private) for address in addresses):
        raise NotificationError("The URL must start with https://.")
    return addresses


def post(url: str, body: bytes, headers: dict[str, str]) -> None:
    """Send a webhook. Credentials in the URL are sent with HTTP Basic authentication.

    Raises:
        NotificationError: The request failed or the status was not 2xx. Redirects are not followed, to prevent SSRF.
    """
    try:
        response = _send_request(url, body, headers)
    except (OSError, h11.ProtocolError) as error:
        raise NotificationError(f"No complete response was received ({error}).") from error
    status = response.status_code
    if http.client.MULTIPLE_CHOICES <= status < http.client.BAD_REQUEST:
        raise NotificationError(f"The receiver returned {status}, a redirect. Enter the URL that it redirects to.")
    if not http.client.OK <= status < http.client.MULTIPLE_CHOICES:
        reason = response.reason.decode("latin-1")
        raise NotificationError(f"The receiver returned {status} {reason}.", _read_retry_after(response))


def _read_retry_after(response: h11.Response) -> timedelta:
    """Return the wait in the Retry-After header, which has seconds or a date. It is zero if missing or invalid."""
    value = dict(response.headers).get(b"retry-after", b"0").decode("latin-1")
    try:
        return timedelta(seconds=Retry().parse_retry_after(value))
    except (InvalidHeader, ValueError, OverflowError):
        return timedelta(0)


def _send_request(url: str, body: bytes, headers: dict[str, str]) -> h11.Response:
    """Send an HTTP request and return the response's status and headers.

    This function opens the connection itself, so the request goes to the IP address that passed the SSRF
    check. It uses the h11 library because h11 only encodes and parses HTTP and never opens a connection.
    """
    parts, host, port = split_url(url)
    headers = {
        "Host": str(parts.netloc),
        "Content-Type": "application/json",
        "Content-Length": str(len(body)),
        "User-Agent": "contact-exports",
        **headers,
    }
    if parts.auth:
        username, _, password = parts.auth.partition(":")
        # urllib3 encodes credentials as Latin-1, so this passes the URL's bytes through unchanged.
        headers |= make_headers(basic_auth=unquote(f"{username}:{password}", encoding="latin-1"))
    protocol = h11.Connection(h11.CLIENT)
    request = h11.Request(method="POST", target=parts.request_uri, headers=list(headers.items()))
    with OutboundConnection(TIMEOUT_SECONDS, get_settings().outbound_proxy) as connection, closing(connection):
        addresses = find_addresses(url, get_settings().partner_networks)
        stream = connection.connect(addresses, port, tls_hostname=host if parts.scheme == "https" else "")
        stream.sendall(protocol.send(request) + protocol.send(h11.Data(body)) + protocol.send(h11.EndOfMessage()))
        # Stop after the headers: the response body is not needed, and could be endless.
        while not isinstance(event := protocol.next_event(), h11.Response):
            if event is h11.NEED_DATA:
                protocol.receive_data(_receive(stream, connection))
        return event


def _receive(stream: socket.socket, connection: OutboundConnection) -> bytes:
    try:
        data = stream.recv(io.DEFAULT_BUFFER_SIZE)
    finally:
        # Depending on the TLS library, an aborted read returns nothing or raises a misleading error.
        if connection.is_aborted:
            raise TimeoutError("timed out")
    if not data:
        raise ConnectionError("the receiver closed the connection")
    return data
