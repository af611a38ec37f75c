"""Downloads a file from an HTTPS address, through the outbound proxy if there is one."""

import time
from collections.abc import Generator
from dataclasses import dataclass, field
from datetime import UTC, datetime
from http import HTTPStatus
from typing import Final
from urllib.parse import urljoin

from django.utils.http import parse_http_date_safe
from urllib3.response import HTTPResponse
from urllib3.util import make_headers

from exports.conf import get_settings
from exports.contacts.fields import ContactDataError
from exports.imports.sources.retries import SourceUnavailableError
from exports.support.credentials import Credential
from exports.support.http_client import Exchange, MalformedResponseError, read, split_url
from exports.support.network import AddressError

MAX_REDIRECTS: Final = 5
MAX_SILENCE_SECONDS: Final = 60
"""How long a server may take to accept a connection, to send its headers, and to send more of the file."""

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

    def stream(self) -> Generator[bytes]:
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
        except AddressError as error:
            raise SourceUnavailableError(str(error)) from None
        except MalformedResponseError:
            raise SourceUnavailableError("The server's response was cut off or malformed.") from None
        except OSError as error:
            message = f"The file could not be downloaded ({error}). Check the address and its server."
            raise SourceUnavailableError(message) from None
        except ValueError:  # The message of urljoin() quotes the address.
            raise SourceUnavailableError("The server redirects to an invalid address.") from None
        raise ContactDataError("The server redirects too often. Enter the address of the file itself.")

    def _get(self, url: str) -> Generator[bytes, None, str]:
        """Yield the body of a successful response. Return where a redirect leads, or else an empty string."""
        settings = get_settings()
        with Exchange(url, settings.sync_networks, MAX_SILENCE_SECONDS, settings.outbound_proxy) as exchange:
            exchange.connect()
            asked_at = time.monotonic()
            response = exchange.send("GET", self._get_authorization(url), None, lambda: asked_at + MAX_SILENCE_SECONDS)
            if response.status != HTTPStatus.OK:
                return _get_location(response, url)
            self.modified_at = _read_last_modified(response)
            for block in read(response):
                yield block
                asked_at = time.monotonic()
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


def _read_last_modified(response: HTTPResponse) -> datetime | None:
    timestamp = parse_http_date_safe(response.headers.get("Last-Modified", ""))
    if timestamp is None:
        return None
    return datetime.fromtimestamp(timestamp, UTC)


def _get_origin(url: str) -> tuple[str | None, str, int]:
    parts, host, port = split_url(url)
    return parts.scheme, host, port


def _get_location(response: HTTPResponse, url: str) -> str:
    """Return where a redirect leads. Raise ContactDataError for any other response."""
    status = response.status
    location = response.headers.get("Location")
    if location and HTTPStatus.MULTIPLE_CHOICES <= status < HTTPStatus.BAD_REQUEST:
        return location
    _parts, host, _port = split_url(url)
    remedy = _REMEDIES.get(status, "Ask its operator if this continues.")
    message = f"{host} returned the status {status}. {remedy}"
    if status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:  # More tries could lock the account.
        raise ContactDataError(message)
    raise SourceUnavailableError(message)
