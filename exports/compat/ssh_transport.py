"""A paramiko transport that works around five problems by using private APIs.

- paramiko waits forever if the server does not respond to the request for the authentication service.
- paramiko misses an authentication response that arrives before paramiko starts waiting for it.
- paramiko supports Curve25519 key exchange only by its pre-standard name, not by the name in RFC 8731.
- paramiko discards the server's algorithm lists, which are needed to explain a failed negotiation.
- paramiko's transport has fixed timeouts, which can be changed only through undocumented attributes.

tests/protocol_drills/delivery/test_ssh_transport.py checks that the private APIs still behave as expected.
requirements/base.in sets an upper bound on paramiko's version.
"""

import socket
import threading
from collections.abc import Callable

import paramiko
from paramiko import Message
from paramiko.auth_handler import AuthOnlyHandler
from paramiko.kex_curve25519 import KexCurve25519


class _AuthHandler(AuthOnlyHandler):
    """A paramiko authentication handler that avoids a race condition when the server responds quickly.

    The `threading.Event` for the response is created before the request is sent, so the response is
    never missed.
    """

    def send_auth_request(
        self, username: str, method: str, finish_message: Callable[[Message], None] | None = None
    ) -> list[str]:
        self._response_received = threading.Event()
        return super().send_auth_request(username, method, finish_message)

    def wait_for_response(self, event: threading.Event) -> list[str]:
        del event
        return super().wait_for_response(self._response_received)

    def _parse_userauth_success(self, message: paramiko.Message) -> None:
        super()._parse_userauth_success(message)  # type: ignore[misc] # not in the stubs
        self._response_received.set()

    def _parse_userauth_failure(self, message: paramiko.Message) -> None:
        super()._parse_userauth_failure(message)  # type: ignore[misc] # not in the stubs
        self._response_received.set()


class Transport(paramiko.ServiceRequestingTransport):
    """An SSH transport that requests the authentication service only once.

    Go-based SSH servers do not accept a second request.
    """

    def __init__(self, sock: socket.socket, handshake_timeout_seconds: float) -> None:
        super().__init__(sock)
        self.banner_timeout = handshake_timeout_seconds
        self.handshake_timeout = handshake_timeout_seconds
        # paramiko would report this timeout as a refused credential. The caller must limit the total time instead.
        self.auth_timeout = None  # type: ignore[assignment] # the stubs omit None
        self._kex_info: dict[str, object] = {**self._kex_info, "curve25519-sha256": KexCurve25519}
        options = self.get_security_options()
        position = options.kex.index("curve25519-sha256@libssh.org")
        options.kex = (*options.kex[:position], "curve25519-sha256", *options.kex[position:])
        self.server_algorithms: dict[str, list[str]] = {}
        """The algorithms that the server offers, keyed by `paramiko.SecurityOptions` attribute name."""
        self._service_accepted = threading.Event()

    def ensure_session(self) -> None:
        """Request the SSH authentication service, and wait until the server accepts the request.

        Raise an exception if the connection closes first.
        """
        if self._service_accepted.is_set():
            return
        request = paramiko.Message()
        request.add_byte(paramiko.common.cMSG_SERVICE_REQUEST)
        request.add_string("ssh-userauth")
        self._send_message(request)  # type: ignore[attr-defined] # not in the stubs
        while not self._service_accepted.wait(0.1):
            if not self.is_active():
                raise self.get_exception() or EOFError
        self.auth_handler = _AuthHandler(self)

    def _parse_service_accept(self, message: paramiko.Message) -> None:
        super()._parse_service_accept(message)  # type: ignore[misc] # not in the stubs
        self._service_accepted.set()

    def _parse_kex_init(self, message: paramiko.Message) -> None:
        offered = self._really_parse_kex_init(paramiko.Message(message.asbytes()))  # type: ignore[attr-defined] # not in the stubs
        self.server_algorithms = {
            "kex": offered["kex_algo_list"],
            "key_types": offered["server_key_algo_list"],
            "ciphers": offered["client_encrypt_algo_list"],
            "digests": offered["client_mac_algo_list"],
        }
        super()._parse_kex_init(message)  # type: ignore[misc] # not in the stubs
