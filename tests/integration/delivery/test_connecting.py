"""Opening a session: what lets us in, what is refused, how long each wait lasts, and the words an operator gets."""

import getpass
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import paramiko
import pytest
from paramiko.common import AUTH_SUCCESSFUL, OPEN_SUCCEEDED

from exports.conf import get_settings
from exports.credentials import Secret
from exports.delivery import connections
from exports.delivery.connections import fetch_host_key
from exports.sftp.connection import ConnectError, ConnectFailure
from exports.stop_signal import StopReason, StopSignal
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, Login, run_asyncssh, run_flaky_server
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import make_contract, make_key, private_text, public_line, run_openssh, write_private

KEY = make_key()


@pytest.fixture
def partner(tmp_path: Path) -> Iterator[TestPartner]:
    with run_flaky_server(tmp_path, Behaviour()) as running:
        yield running


def refuse(partner: TestPartner, secret: Secret | None = None, **changes: Any) -> ConnectError:
    """Return why no session could be opened."""
    with pytest.raises(ConnectError) as caught:
        connections.connect(partner.agree(**changes).contract, secret or partner.secret)
    return caught.value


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
def test_a_refused_credential_says_what_is_wrong_and_nothing_of_itself(
    partner: TestPartner, secret: Secret, kind: ConnectFailure, message: str
) -> None:
    error = refuse(partner, secret)
    assert error.kind is kind
    assert message in str(error)
    assert "wrong" not in str(error).replace("is wrong", "")


@pytest.mark.parametrize("algorithm", ["ssh-ed25519", "ecdsa-sha2-nistp256"])
def test_another_host_key_is_refused_and_offered_for_comparison(partner: TestPartner, algorithm: str) -> None:
    error = refuse(partner, host_keys=[public_line(make_key(algorithm))])
    assert error.kind is ConnectFailure.HOST_KEY
    assert "Ask the partner" in str(error)


def test_during_a_change_of_keys_either_is_accepted(partner: TestPartner) -> None:
    with partner.agree(host_keys=[public_line(make_key()), *partner.contract.host_keys]).session() as session:
        assert session.list_names()


def test_a_servers_key_can_be_fetched_for_comparison(partner: TestPartner) -> None:
    assert fetch_host_key("127.0.0.1", partner.contract.port) == partner.contract.host_keys[0]


def test_private_addresses_are_refused_unless_a_setting_allows_them(partner: TestPartner, settings: Any) -> None:
    settings.EXPORTS = replace(get_settings(), allowed_networks=())
    for host in ("127.0.0.1", "localhost"):
        assert refuse(partner, host=host).kind is ConnectFailure.ADDRESS


def test_a_name_that_leads_nowhere_and_a_closed_port_are_named(partner: TestPartner) -> None:
    assert refuse(partner, host="no-such-partner.invalid").kind is ConnectFailure.ADDRESS
    with socket.socket() as sock:
        sock.bind(("127.0.0.1", 0))
        assert "Connection refused" in str(refuse(partner, port=sock.getsockname()[1]))


@contextmanager
def listen(serve: Callable[[socket.socket], None]) -> Iterator[int]:
    """Accept connections and let `serve` treat each on a thread; yields the port."""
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
def test_a_server_that_never_finishes_its_greeting_is_given_up_in_time(
    partner: TestPartner, serve: Callable[[socket.socket], None]
) -> None:
    with listen(serve) as port:
        assert "did not respond within 1 seconds" in str(refuse(partner, port=port, timeout_seconds=1))


class Stuck(paramiko.ServerInterface):
    """A server that stops answering at one point of signing in and opening the session."""

    def __init__(self, at: str) -> None:
        self._at = at
        self.never = threading.Event()

    def _stop_at(self, point: str) -> None:
        if point == self._at:
            self.never.wait(60)

    def get_allowed_auths(self, username: str) -> str:
        del username
        return "password"

    def check_auth_password(self, username: str, password: str) -> int:
        del username, password
        self._stop_at("sign-in")
        return AUTH_SUCCESSFUL

    def check_channel_request(self, kind: str, chanid: int) -> int:
        del kind, chanid
        self._stop_at("channel")
        return OPEN_SUCCEEDED

    def check_channel_subsystem_request(self, channel: Any, name: str) -> bool:
        del channel, name
        self._stop_at("subsystem")
        return self._at != "denied"


@contextmanager
def run_stuck_server(at: str) -> Iterator[dict[str, Any]]:
    """Run such a server; yields what a contract says about it."""
    key, interface = paramiko.ECDSAKey.generate(), Stuck(at)
    transports: list[paramiko.Transport] = []

    def serve(sock: socket.socket) -> None:
        transport = paramiko.Transport(sock)
        transports.append(transport)
        transport.add_server_key(key)
        transport.start_server(server=interface)

    with listen(serve) as port:
        yield {"port": port, "host_keys": [f"{key.get_name()} {key.get_base64()}"]}
        interface.never.set()
        for transport in transports:
            transport.close()


@pytest.mark.parametrize("at", ["sign-in", "channel", "subsystem"])
def test_a_server_that_stops_answering_is_given_up_in_time(partner: TestPartner, at: str) -> None:
    with run_stuck_server(at) as server:
        assert refuse(partner, timeout_seconds=2, **server).kind is ConnectFailure.NO_RESPONSE


def test_a_stop_ends_connecting_at_once(partner: TestPartner) -> None:
    stop, began = StopSignal(), time.monotonic()
    threading.Timer(0.2, stop.set, (StopReason.STOP_REQUESTED,)).start()
    with run_stuck_server("sign-in") as server, pytest.raises(ConnectError):
        connections.connect(partner.agree(timeout_seconds=60, **server).contract, partner.secret, stop)
    assert time.monotonic() - began < 5


class Interactive(Login):
    """Asks for the password interactively; a second service request ends it."""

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


def test_a_password_is_given_where_it_is_asked_for_interactively(tmp_path: Path) -> None:
    """The library's server ends the connection at a second service request, as those written in Go do."""
    key = make_key()
    with run_asyncssh(Interactive, server_host_keys=[key], sftp_factory=True) as port:
        contract = make_contract(port, "anybody", public_line(key), tmp_path)
        connections.connect(contract, Secret(password=PASSWORD)).close()


class KeyAndPassword(paramiko.ServerInterface):
    """Wants two methods in an order, and tells after the first which one comes next."""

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

    def check_channel_request(self, kind: str, chanid: int) -> int:
        del kind, chanid
        return int(OPEN_SUCCEEDED)


@pytest.mark.parametrize("methods", ["publickey,password", "password,publickey"])
def test_a_server_that_wants_key_and_password_gets_both_in_its_order(
    methods: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The server ends the connection at a second service request."""
    server: Any = paramiko.auth_handler.AuthHandler
    accept, asked = server._parse_service_request, list[Any]()

    def accept_once(handler: Any, message: paramiko.Message) -> None:
        if handler in asked:
            handler.transport.close()
        asked.append(handler)
        accept(handler, message)

    monkeypatch.setattr(server, "_parse_service_request", accept_once)

    host_key, transports = paramiko.ECDSAKey.generate(), []

    def serve(sock: socket.socket) -> None:
        transport = paramiko.Transport(sock)
        transports.append(transport)
        transport.add_server_key(host_key)
        transport.set_subsystem_handler("sftp", paramiko.SFTPServer)
        transport.start_server(server=KeyAndPassword(methods))

    with listen(serve) as port:
        contract = make_contract(port, "anybody", f"{host_key.get_name()} {host_key.get_base64()}", Path("/"))
        connections.connect(contract, Secret(password=PASSWORD, private_key=private_text(KEY))).close()
        for transport in transports:
            transport.close()


@pytest.mark.parametrize("algorithm", ["ssh-ed25519", "ecdsa-sha2-nistp384", "ssh-rsa"])
def test_every_kind_of_key_works(open_path: Path, algorithm: str) -> None:
    own = make_key(algorithm)
    with run_openssh(open_path / f"keys-{algorithm}", host_key=algorithm) as partner:
        (open_path / f"keys-{algorithm}" / "authorized_keys").write_text(public_line(own) + "\n")
        connections.connect(partner.contract, Secret(private_key=private_text(own))).close()
        pem = own.export_private_key("pkcs8-pem", passphrase="open sesame").decode()
        connections.connect(partner.contract, Secret(private_key=pem, passphrase="open sesame")).close()


def test_a_certificate_signs_in(open_path: Path) -> None:
    directory = open_path / "certificates"
    directory.mkdir()
    authority, user = make_key(), make_key()
    write_private(directory / "ca", private_text(authority))
    (directory / "ca.pub").write_text(public_line(authority) + "\n")
    (directory / "user.pub").write_text(public_line(user) + "\n")
    sign = ["ssh-keygen", "-q", "-s", "ca", "-I", "test", "-n", getpass.getuser(), "user.pub"]
    subprocess.run(sign, cwd=directory, check=True, timeout=20)
    certificate = (directory / "user-cert.pub").read_text().strip()
    with run_openssh(directory / "server", f"TrustedUserCAKeys {directory}/ca.pub") as partner:
        connections.connect(partner.contract, Secret(private_key=private_text(user), certificate=certificate)).close()
        other = Secret(private_key=private_text(make_key("ssh-rsa")), certificate=certificate)
        assert "does not belong" in str(refuse(partner, other))


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("KexAlgorithms diffie-hellman-group14-sha1", "offers diffie-hellman-group14-sha1"),
        ("Ciphers chacha20-poly1305@openssh.com", "enable one of aes128-gcm@openssh.com"),
        ("MACs hmac-md5", "no common MAC algorithm"),
        ("HostKeyAlgorithms ssh-rsa", "signs only with SHA-1"),
        ("MaxSessions 0", "opened no SFTP session"),
    ],
)
def test_what_a_server_lacks_is_said_with_what_the_partner_has_to_change(
    open_path: Path, line: str, message: str
) -> None:
    with run_openssh(open_path / line.replace("@", ""), line, host_key="ssh-rsa") as partner:
        assert message in str(refuse(partner))


def test_no_key_of_the_home_directory_is_offered(
    open_path: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / ".ssh").mkdir()
    write_private(tmp_path / ".ssh" / "id_ed25519", private_text(make_key()))
    monkeypatch.setenv("HOME", str(tmp_path))
    with run_openssh(open_path / "home", "MaxAuthTries 1") as partner, partner.session() as session:
        assert session.list_names()


def test_standard_name_of_curve25519_is_negotiated(open_path: Path) -> None:
    with run_openssh(open_path / "curve", "KexAlgorithms curve25519-sha256") as partner:
        assert partner.names() == []
