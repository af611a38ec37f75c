"""SMTP clients that cannot wait for ever, and greet the server with a name that it accepts.

smtplib's timeout applies to each socket operation separately, so a server that responds slowly could otherwise block
a worker forever.
"""

import smtplib
import socket
import threading
from base64 import b64encode
from collections.abc import Callable
from contextvars import ContextVar
from ipaddress import IPv6Address, ip_address
from typing import Any, Final
from urllib.parse import urlsplit

from django.conf import settings

from exports.support.domains import encode_domain
from exports.support.network import shut_down

TIMEOUT_SECONDS: Final = 15.0
"""The total time for connecting and handing over the message's first block, which is all of most messages."""
BLOCK_BYTES: Final = 64 * 1024
BLOCK_TIMEOUT_SECONDS: Final = 180.0
"""The time for each further block, as in RFC 5321, 4.5.3.2.5. A large message can take any time on a slow line."""
ANSWER_TIMEOUT_SECONDS: Final = 45.0
"""The further time for the answer to the finished message.

The server may scan the message first. It keeps it even if we stop waiting, so each retry would deliver another copy.
"""
_AUTHENTICATED: Final = 235
_CHALLENGE: Final = 334
_START_MAIL_INPUT: Final = 354

before_further_block: Final[ContextVar[Callable[[], None]]] = ContextVar("before_further_block", default=lambda: None)
"""The function with which the sender of a large message keeps its lease."""


def _get_greeting_name() -> str | None:
    """Return the host of PUBLIC_URL as EHLO expects it: a full domain name, or an address in brackets (RFC 5321).

    Django would send the machine's name, which in a container has no domain, and strict servers refuse that. If the
    host has none either, return None: smtplib then uses the machine's full name, or else its address.
    """
    host = urlsplit(settings.EXPORTS.public_url).hostname or ""
    try:
        address = ip_address(host)
    except ValueError:
        return encode_domain(host) if "." in host else None
    return f"[IPv6:{address}]" if isinstance(address, IPv6Address) else f"[{address}]"


class AddressError(smtplib.SMTPException):
    """An address cannot be written in SMTP, although Django's forms may accept it."""


class Client(smtplib.SMTP):
    sock: socket.socket | None = None
    _last_code: int | None = None

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        self._start_timer(TIMEOUT_SECONDS)
        kwargs["local_hostname"] = _get_greeting_name()
        super().__init__(*args, **kwargs)

    def _start_timer(self, seconds: float) -> None:
        self._timer = threading.Timer(seconds, lambda: shut_down(self.sock))
        self._timer.daemon = True
        self._timer.start()

    def login(self, user: str, password: str, *, initial_response_ok: bool = True) -> tuple[int, bytes]:
        try:
            if f"{user}{password}".isascii():
                return super().login(user, password, initial_response_ok=initial_response_ok)
            return self._log_in_with_utf_8(user, password)
        except OSError:
            self.close()  # Django would leave the connection open.
            raise

    def _log_in_with_utf_8(self, user: str, password: str) -> tuple[int, bytes]:
        """RFC 4616 specifies UTF-8, but smtplib can send only ASCII."""
        self.ehlo_or_helo_if_needed()
        offered = self.esmtp_features.get("auth", "").upper().split()
        if "PLAIN" in offered:
            mechanism, answers = "PLAIN", [f"\0{user}\0{password}"]
        elif "LOGIN" in offered:
            mechanism, answers = "LOGIN", [user, password]
        else:
            raise smtplib.SMTPNotSupportedError("The mail server offers neither AUTH PLAIN nor AUTH LOGIN.")

        code, text = self.docmd("AUTH", mechanism)
        for answer in answers:
            if code == _CHALLENGE:
                code, text = self.docmd(b64encode(answer.encode()).decode())
        if code != _AUTHENTICATED:
            raise smtplib.SMTPAuthenticationError(code, text)
        return code, text

    def send(self, content: Any) -> None:
        super().send(content[:BLOCK_BYTES])
        for start in range(BLOCK_BYTES, len(content), BLOCK_BYTES):
            self._timer.cancel()
            before_further_block.get()()
            if self.sock:
                self.sock.settimeout(BLOCK_TIMEOUT_SECONDS)
                # Megabytes that wait in the kernel's buffer would use up the time for the answer.
                self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, BLOCK_BYTES)
            super().send(content[start : start + BLOCK_BYTES])

    def getreply(self) -> tuple[int, bytes]:
        # smtplib's `data()` sends the message and reads the answer in one call, so only the previous reply tells.
        if self.sock and self._last_code == _START_MAIL_INPUT:
            self._timer.cancel()
            self._start_timer(ANSWER_TIMEOUT_SECONDS)
            self.sock.settimeout(ANSWER_TIMEOUT_SECONDS)
        elif self.sock:
            self.sock.settimeout(self.timeout)
        self._last_code, text = super().getreply()
        return self._last_code, text

    def close(self) -> None:
        self._timer.cancel()
        super().close()


class TLSClient(Client, smtplib.SMTP_SSL):
    pass
