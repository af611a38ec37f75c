"""Sends webhooks, with a total timeout, so that a slow receiver cannot block a worker."""

import ssl
import time
from contextlib import closing, suppress
from datetime import timedelta
from http import HTTPStatus
from typing import Final
from urllib.parse import unquote

from urllib3.exceptions import InvalidHeader
from urllib3.response import HTTPResponse
from urllib3.util import Retry, make_headers

from exports.conf import get_settings
from exports.errors import ExportError
from exports.support.http_client import Exchange, split_url
from exports.support.network import AddressError
from exports.support.printable import get_reason

TIMEOUT_SECONDS: Final = 15.0
"""The total time allowed for one webhook request.

The Standard Webhooks specification recommends at least 15 seconds.
"""


class NotificationError(ExportError):
    """A notification could not be delivered. The error message is shown to users.

    `retry_after` is how long the receiver has asked us to wait.
    """

    def __init__(self, message: str, retry_after: timedelta = timedelta(0)) -> None:
        super().__init__(message)
        self.retry_after: Final = retry_after


class ReceiverGoneError(NotificationError):
    """The receiver wants no more messages. In the Standard Webhooks specification, that is the meaning of 410."""


class Receiver:
    """The receiver at a webhook's URL. Consecutive requests share a connection, for as long as it allows that."""

    def __init__(self, url: str) -> None:
        self._url: Final = url
        self._exchange: Exchange | None = None

    def close(self) -> None:
        if self._exchange:
            self._exchange.close()
        self._exchange = None

    def post(self, body: bytes, headers: dict[str, str]) -> None:
        """Send a webhook. Credentials in the URL are sent with HTTP Basic authentication.

        Raises:
            NotificationError: The request failed or the status was not 2xx. To prevent SSRF, no redirect is followed.
        """
        try:
            response = self._send_request(body, _add_headers(self._url, headers))
        except AddressError as error:
            raise NotificationError(str(error)) from error
        except OSError as error:
            raise NotificationError(f"No complete response was received ({get_reason(error)}).") from error
        _check_status(response)

    def _send_request(self, body: bytes, headers: dict[str, str]) -> HTTPResponse:
        """Return the response without its content, which is not needed and could be endless."""
        if self._exchange and self._exchange.prepare_reuse():
            deadline = time.monotonic() + TIMEOUT_SECONDS
            # A receiver may close an idle connection at any time. Repeating is safe, since it must expect repeats.
            with suppress(ConnectionError, ssl.SSLError):
                return self._exchange.send("POST", headers, body, lambda: deadline)

        self.close()
        settings = get_settings()
        deadline = time.monotonic() + TIMEOUT_SECONDS
        self._exchange = Exchange(self._url, settings.partner_networks, TIMEOUT_SECONDS, settings.outbound_proxy)
        self._exchange.connect()
        return self._exchange.send("POST", headers, body, lambda: deadline)


def post(url: str, body: bytes, headers: dict[str, str]) -> None:
    """Send one webhook, as `Receiver.post()` does."""
    with closing(Receiver(url)) as receiver:
        receiver.post(body, headers)


def _check_status(response: HTTPResponse) -> None:
    status = response.status
    if HTTPStatus.MULTIPLE_CHOICES <= status < HTTPStatus.BAD_REQUEST:
        raise NotificationError(f"The receiver returned {status}, a redirect. Enter the URL that it redirects to.")
    if status == HTTPStatus.GONE:
        raise ReceiverGoneError("The receiver returned 410 Gone, which means that it wants no more messages.")
    if status >= HTTPStatus.BAD_REQUEST:
        raise NotificationError(f"The receiver returned {status} {response.reason}.", _read_retry_after(response))


def _read_retry_after(response: HTTPResponse) -> timedelta:
    """Return the wait in the Retry-After header, which has seconds or a date. It is zero if missing or invalid."""
    try:
        return timedelta(seconds=Retry().parse_retry_after(response.headers.get("Retry-After", "0")))
    except InvalidHeader, ValueError, OverflowError:
        return timedelta(0)


def _add_headers(url: str, headers: dict[str, str]) -> dict[str, str]:
    parts, _host, _port = split_url(url)
    headers = {"Content-Type": "application/json", **headers}
    if parts.auth:
        username, _, password = parts.auth.partition(":")
        # urllib3 encodes credentials as Latin-1, so this passes the URL's bytes through unchanged.
        headers |= make_headers(basic_auth=unquote(f"{username}:{password}", encoding="latin-1"))
    return headers
