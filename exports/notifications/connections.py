"""Webhook and SMTP clients with a total timeout, so that a slow receiver cannot block a worker."""

import http.client
import smtplib
import threading
from contextlib import closing
from typing import Any, Final
from urllib.parse import unquote

from django.core.mail.backends.smtp import EmailBackend
from urllib3.connection import HTTPConnection
from urllib3.exceptions import HTTPError, LocationParseError
from urllib3.util import Url, make_headers, parse_url

from exports.conf import get_settings
from exports.errors import ExportError
from exports.network import AddressError, OutboundConnection, is_listed, resolve, shut_down

SECONDS: Final = 15.0
"""The total timeout of one webhook or email. Standard Webhooks recommends at least 15 seconds."""
DEFAULT_PORTS: Final = {"http": 80, "https": 443}


class NotAccepted(ExportError):  # noqa: N818 - reads as what happened
    """A receiver did not accept a notification. The message is shown to users."""


class _Bounded:
    """Adds a total timeout to an smtplib client."""

    sock: Any = None

    def __init__(self, *arguments: Any, **named: Any) -> None:
        self._timer = threading.Timer(SECONDS, lambda: shut_down(self.sock))
        self._timer.daemon = True
        self._timer.start()
        super().__init__(*arguments, **named)

    def close(self) -> None:
        """Cancel the timeout and close the connection."""
        self._timer.cancel()
        super().close()  # type: ignore[misc] # smtplib's


class _SMTP(_Bounded, smtplib.SMTP):
    pass


class _SMTPOverTLS(_Bounded, smtplib.SMTP_SSL):
    pass


class BoundedEmailBackend(EmailBackend):
    """Django's SMTP backend with a total timeout for each connection."""

    @property
    def connection_class(self) -> Any:
        """The smtplib class for the configured TLS mode."""
        return _SMTPOverTLS if self.use_ssl else _SMTP


def _parse_url(url: str) -> tuple[Url, str, int]:
    """Return the normalized ASCII form of a webhook URL, its host and its port."""
    try:
        parts = parse_url(url)
    except LocationParseError:
        raise NotAccepted("Enter a valid URL.") from None  # The original message may contain a password.
    if parts.scheme not in DEFAULT_PORTS or not parts.host:
        raise NotAccepted("The URL must start with https://.")
    return parts, parts.host.strip("[]"), parts.port or DEFAULT_PORTS[parts.scheme]


def find_addresses(url: str) -> list[str]:
    """Return the IP addresses to which a webhook may be sent, or raise NotAccepted.

    Unencrypted HTTP is accepted only within EXPORT_ALLOWED_NETWORKS.
    """
    parts, host, port = _parse_url(url)
    networks = get_settings().allowed_networks
    try:
        addresses = resolve(host, port, networks, SECONDS / 3)
    except AddressError as error:
        raise NotAccepted(str(error)) from error
    if parts.scheme == "http" and not all(is_listed(address, networks) for address in addresses):
        raise NotAccepted("The URL must start with https://.")
    return addresses


def post(url: str, body: bytes, headers: dict[str, str]) -> None:
    """Send a webhook. Credentials in the URL are sent with HTTP Basic authentication.

    Raises:
        NotAccepted: The request failed or the status was not 2xx. Redirects are not followed, to prevent SSRF.

    """
    try:
        status, reason = _send_request(url, body, headers)
    except (OSError, HTTPError, http.client.HTTPException) as error:
        raise NotAccepted(f"No complete response was received ({error}).") from error
    if http.client.MULTIPLE_CHOICES <= status < http.client.BAD_REQUEST:
        raise NotAccepted(f"The receiver returned {status}, a redirect. Enter the URL that it redirects to.")
    if not http.client.OK <= status < http.client.MULTIPLE_CHOICES:
        raise NotAccepted(f"The receiver returned {status} {reason}.")


def _send_request(url: str, body: bytes, headers: dict[str, str]) -> tuple[int, str | None]:
    parts, host, port = _parse_url(url)
    headers = {"Host": str(parts.netloc), "Content-Type": "application/json", **headers}
    if parts.auth:
        username, _, password = parts.auth.partition(":")
        # urllib3 encodes credentials as Latin-1, so this passes the URL's bytes through unchanged.
        headers |= make_headers(basic_auth=unquote(f"{username}:{password}", encoding="latin-1"))
    with OutboundConnection(SECONDS) as connection, closing(connection):
        client = HTTPConnection(host, port, timeout=SECONDS)
        client.sock = connection.connect(
            find_addresses(url), port, tls_hostname=host if parts.scheme == "https" else ""
        )
        # The response body is not needed, and could be endless.
        client.request("POST", parts.request_uri, body, headers, preload_content=False)
        with closing(client.getresponse()) as response:
            if connection.is_aborted:  # Truncated headers parse as a complete response.
                raise TimeoutError("timed out")
            return response.status, response.reason
