"""Tests for opening an SFTP session: host keys, authentication methods, timeouts and error messages."""

import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import create_autospec

import paramiko
import pytest
from paramiko.common import AUTH_SUCCESSFUL, OPEN_SUCCEEDED

from exports.compat.ssh_transport import Transport
from exports.conf import get_settings
from exports.support.credentials import Secret
from exports.support.stop_signal import StopReason, StopSignal
from exports.transports.sftp import connections
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure
from exports.transports.sftp.connections import fetch_host_key
from exports.transports.sftp.terms import get_terms
from tests.support.sftp.connecting import get_connect_error
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, PasswordServer, run_asyncssh, run_flaky_server
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import make_contract, make_key, private_text, public_line

KEY = make_key()


@pytest.fixture
def partner(tmp_path: Path) -> Iterator[TestPartner]:
    with run_flaky_server(tmp_path, Behaviour()) as running:
        yield running


@pytest.mark.parametrize(
    ("secret", "kind", "message"),
    [
        (Secret(password="wrong"), ConnectFailure.AUTHENTICATION, "refused the user name anybody or the password"),
        (
            Secret(private_key=private_text(KEY)),
            ConnectFailure.AUTHENTICATION,
            "which the stored credential does not provide",
        ),
        (Secret(), ConnectFailure.CREDENTIAL, "neither a password nor a key"),
        (Secret(private_key="no key"), ConnectFailure.CREDENTIAL, "unreadable"),
        (Secret(private_key=private_text(KEY), passphrase="x"), ConnectFailure.CREDENTIAL, "passphrase"),
    ],
)
def test_credential_error_has_a_safe_and_specific_message(
    partner: TestPartner, secret: Secret, kind: ConnectFailure, message: str
) -> None:
    error = get_connect_error(partner, secret)
    assert error.kind is kind
    assert message in str(error)
    assert "wrong" not in str(error).replace("is wrong", "")


@pytest.mark.parametrize("algorithm", ["ssh-ed25519", "ecdsa-sha2-nistp256"])
def test_unapproved_host_key_is_refused(partner: TestPartner, algorithm: str) -> None:
    error = get_connect_error(partner, host_keys=[public_line(make_key(algorithm))])
    assert error.kind is ConnectFailure.HOST_KEY
    assert "Ask the partner" in str(error)


def test_failed_connection_closes_its_transport(partner: TestPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    start = create_autospec(Transport.start_client, side_effect=Transport.start_client)
    monkeypatch.setattr(Transport, "start_client", start)
    close = create_autospec(Transport.close, side_effect=Transport.close)
    monkeypatch.setattr(Transport, "close", close)

    get_connect_error(partner, Secret(password="wrong"))

    # Connections that earlier tests left open can be closed at any time, so only this one counts.
    (own_transport,) = start.call_args_list
    assert close.call_args_list.count(own_transport) == 1


def test_any_approved_host_key_is_accepted(partner: TestPartner) -> None:
    with partner.with_terms(host_keys=[public_line(make_key()), *partner.terms.host_keys]).session() as session:
        assert session.list_names()


def test_fetch_host_key_returns_the_server_key(partner: TestPartner) -> None:
    assert fetch_host_key("127.0.0.1", partner.terms.port) == partner.terms.host_keys[0]


def test_private_ip_addresses_are_refused_by_default(partner: TestPartner, settings: Any) -> None:
    settings.EXPORTS = replace(get_settings(), allowed_networks=())
    for host in ("127.0.0.1", "localhost"):
        assert get_connect_error(partner, host=host).kind is ConnectFailure.ADDRESS


def test_unknown_host_and_closed_port_have_distinct_errors(partner: TestPartner) -> None:
    assert get_connect_error(partner, host="no-such-partner.invalid").kind is ConnectFailure.ADDRESS
    with socket.socket() as sock:
        sock.bind(("127.0.0.1", 0))
        assert "Connection refused" in str(get_connect_error(partner, port=sock.getsockname()[1]))


@contextmanager
def listen(serve: Callable[[socket.socket], None]) -> Iterator[int]:
    """Listen on a local port and yield the port number. Call `serve` in a new thread for each connection."""
    sockets: list[socket.socket] = []

    def accept() -> None:
        while True:
            try:
                sock, _ = server.accept()
            except OSError:
                return
            sockets.append(sock)
            threading.Thread(target=serve, args=(sock,), daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as server:
        thread = threading.Thread(target=accept, daemon=True)
        thread.start()
        yield server.getsockname()[1]
        server.shutdown(socket.SHUT_RDWR)
    thread.join(5)
    for sock in sockets:
        sock.close()


def send_endless_lines(sock: socket.socket) -> None:
    try:
        while True:
            sock.sendall(b"please wait\r\n")
            time.sleep(0.2)
    except OSError:
        return


@pytest.mark.parametrize(
    "serve", [lambda _: None, lambda sock: sock.sendall(b"SSH-2.0-Stopped\r\n"), send_endless_lines]
)
def test_incomplete_handshake_times_out(partner: TestPartner, serve: Callable[[socket.socket], None]) -> None:
    with listen(serve) as port:
        assert "did not respond within 1 seconds" in str(get_connect_error(partner, port=port, timeout_seconds=1))


class StalledServer(paramiko.ServerInterface):
    """An SSH server that stops responding at one step of the session setup."""

    def __init__(self, at: str, on_stall: Callable[[], object]) -> None:
        self._stall_point = at
        self._on_stall = on_stall
        self.never = threading.Event()

    def _stop_at(self, point: str) -> None:
        if point == self._stall_point:
            self._on_stall()
            self.never.wait(60)

    def get_allowed_auths(self, username: str) -> str:
        del username
        return "password"

    def check_auth_password(self, username: str, password: str) -> int:
        del username, password
        self._stop_at("authentication")
        return AUTH_SUCCESSFUL

    def check_channel_request(self, kind: str, chanid: int) -> int:
        del kind, chanid
        self._stop_at("channel")
        return OPEN_SUCCEEDED

    def check_channel_subsystem_request(self, channel: Any, name: str) -> bool:
        del channel, name
        self._stop_at("subsystem")
        return False


@contextmanager
def run_stuck_server(at: str, on_stall: Callable[[], object] = lambda: None) -> Iterator[dict[str, Any]]:
    """Run an SSH server that stops responding at the step named by `at`."""
    interface = StalledServer(at, on_stall)
    with run_paramiko(interface) as server:
        yield server
        interface.never.set()


@contextmanager
def run_paramiko(interface: paramiko.ServerInterface) -> Iterator[dict[str, Any]]:
    """Run an SSH server, and yield the `port` and `host_keys` to use in a contract."""
    key = paramiko.ECDSAKey.generate()
    transports: list[paramiko.Transport] = []

    def serve(sock: socket.socket) -> None:
        transport = paramiko.Transport(sock)
        transports.append(transport)
        transport.add_server_key(key)
        transport.set_subsystem_handler("sftp", paramiko.SFTPServer)
        # With an event, the call returns at once. A blocking call would raise if the connection closed quickly.
        transport.start_server(threading.Event(), interface)

    with listen(serve) as port:
        yield {"port": port, "host_keys": [f"{key.get_name()} {key.get_base64()}"]}
        for transport in transports:
            transport.close()


@pytest.mark.parametrize("at", ["authentication", "channel", "subsystem"])
def test_opening_a_session_times_out_if_the_server_hangs(partner: TestPartner, at: str) -> None:
    with run_stuck_server(at) as server:
        assert get_connect_error(partner, timeout_seconds=1, **server).kind is ConnectFailure.NO_RESPONSE


def test_stop_signal_aborts_a_connection_attempt(partner: TestPartner) -> None:
    stop = StopSignal()
    with (
        run_stuck_server("authentication", on_stall=lambda: stop.set(StopReason.STOP_REQUESTED)) as server,
        pytest.raises(ConnectError, match="did not respond"),
    ):
        # Without the abort, the server would resume before the timeout and cause a different error.
        connections.connect(partner.with_terms(timeout_seconds=600, **server).terms, partner.secret, stop)


class InteractiveServer(PasswordServer):
    """An SSH server that supports only keyboard-interactive authentication."""

    def password_auth_supported(self) -> bool:
        return False

    def kbdint_auth_supported(self) -> bool:
        return True

    def get_kbdint_challenge(self, username: str, lang: str, submethods: str) -> Any:
        del username, lang, submethods
        return "", "", "", [("Password:", False)]

    def validate_kbdint_response(self, username: str, responses: Any) -> bool:
        del username
        return list(responses) == [PASSWORD]


def test_password_is_sent_by_keyboard_interactive_authentication(tmp_path: Path) -> None:
    """The client must not request the SSH authentication service again when it switches methods.

    The client tries password authentication first, and then falls back to keyboard-interactive
    authentication. The test server (AsyncSSH) disconnects if the service is requested twice. SSH servers
    written in Go do the same.
    """
    key = make_key()
    with run_asyncssh(InteractiveServer, server_host_keys=[key], sftp_factory=True) as port:
        terms = get_terms(make_contract(port, "anybody", public_line(key), tmp_path))
        connections.connect(terms, Secret(password=PASSWORD)).close()


class TwoMethodServer(paramiko.ServerInterface):
    """An SSH server that requires two authentication methods in a fixed order."""

    def __init__(self, methods: str) -> None:
        self._wanted = methods.split(",")

    def get_allowed_auths(self, username: str) -> str:
        del username
        return self._wanted[0]

    def _accept(self, method: str) -> int:
        if self._wanted[0] != method:
            return int(paramiko.common.AUTH_FAILED)
        del self._wanted[0]
        return int(paramiko.common.AUTH_PARTIALLY_SUCCESSFUL if self._wanted else AUTH_SUCCESSFUL)

    def check_auth_publickey(self, username: str, key: paramiko.PKey) -> int:
        del username, key
        return self._accept("publickey")

    def check_auth_password(self, username: str, password: str) -> int:
        del username, password
        return self._accept("password")

    def check_auth_interactive(self, username: str, submethods: str) -> paramiko.server.InteractiveQuery:
        del username, submethods
        return paramiko.server.InteractiveQuery("", "", ("Verification code: ", False))

    def check_channel_request(self, kind: str, chanid: int) -> int:
        del kind, chanid
        return int(OPEN_SUCCEEDED)


@pytest.mark.parametrize("methods", ["publickey,password", "password,publickey"])
def test_ssh_client_follows_the_required_order_of_authentication_methods(
    partner: TestPartner, methods: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The test server requires both a key and a password.

    It disconnects any client that requests the SSH authentication service a second time. The client must
    therefore request the service once, and then use both authentication methods.
    """
    handler_class: Any = paramiko.auth_handler.AuthHandler
    accept = handler_class._parse_service_request
    handlers = list[Any]()

    def accept_once(handler: Any, message: paramiko.Message) -> None:
        if handler in handlers:
            handler.transport.close()
        handlers.append(handler)
        accept(handler, message)

    monkeypatch.setattr(handler_class, "_parse_service_request", accept_once)

    with run_paramiko(TwoMethodServer(methods)) as server:
        connections.connect(
            partner.with_terms(**server).terms, Secret(password=PASSWORD, private_key=private_text(KEY))
        ).close()


def test_prompt_of_a_second_method_is_quoted(partner: TestPartner) -> None:
    with run_paramiko(TwoMethodServer("password,keyboard-interactive")) as server:
        assert "the server asks “Verification code:”" in str(get_connect_error(partner, **server))
