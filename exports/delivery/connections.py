"""Opens connections to partners, and keeps them a moment for the next export to the same partner.

The name is resolved once and connected to by address. The server's key is compared with the contract's before anything
of ours is sent.
"""

import socket
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, TypeVar
from uuid import UUID

import paramiko
from django.db import DatabaseError, InterfaceError
from paramiko.ssh_exception import IncompatiblePeer

from exports import metrics
from exports.compat.ssh_transport import Transport
from exports.conf import get_settings
from exports.contracts.checks import HOST_KEY_TYPES, decode_host_key, fingerprint
from exports.contracts.contract import Contract
from exports.credentials import Secret, SecretError, decrypt
from exports.database.lost_response import retry_read
from exports.delivery.session import SftpSession
from exports.errors import ExportError
from exports.models import DestinationSecret
from exports.network import AddressError, OutboundConnection, resolve
from exports.printable import make_printable
from exports.sftp.authentication import AuthenticationError, sign_in
from exports.sftp.channel import Lost, Wire
from exports.sftp.keys import InvalidCredentialError
from exports.stop_signal import StopSignal

CIPHERS: Final = (
    "aes128-gcm@openssh.com",
    "aes256-gcm@openssh.com",
    "aes128-ctr",
    "aes192-ctr",
    "aes256-ctr",
)
"""AES-GCM first: the library's own order costs a third of the throughput."""

KEPT_SECONDS: Final = 10.0
"""How long an unused connection is kept. Not longer: partners count connections, and another worker may want one."""

T = TypeVar("T")

_RSA_SIGNATURES: Final = ("rsa-sha2-512", "rsa-sha2-256")
_SHA_1_ONLY: Final = frozenset({"ssh-rsa", "ssh-dss"})
_KEEPALIVE_SECONDS: Final = 20  # keeps address translations open; it detects nothing by itself


class ConnectFailure(StrEnum):
    """Why no session could be opened, by what has to be looked at. Nothing was sent in any of these cases."""

    ADDRESS = "address"
    NO_RESPONSE = "no_answer"
    ALGORITHMS = "algorithms"
    HOST_KEY = "host_key"
    AUTHENTICATION = "sign_in"
    CREDENTIAL = "credential"
    SFTP = "sftp"


class ConnectError(ExportError):
    """No session could be opened; `words` are a sentence for an operator: what was seen and what to do.

    `offered_key` is the public key line of a host key that the contract does not name. Nobody has vouched for it.
    """

    def __init__(self, kind: ConnectFailure, words: str, offered_key: str = "") -> None:
        self.kind: Final = kind
        self.words: Final = words
        self.offered_key: Final = offered_key
        super().__init__(words)


def open_session(contract: Contract, stop: StopSignal | None = None) -> SftpSession:
    """Open a session with the stored credential; raises ConnectError and nothing else."""
    try:
        with metrics.phase_seconds.labels("connect").time():
            return connect(contract, _read_secret(contract), stop)
    except ConnectError as error:
        metrics.sftp_errors.labels("connect", error.kind).inc()
        raise


def connect(contract: Contract, secret: Secret, stop: StopSignal | None = None) -> SftpSession:
    """Connect, check the server's key, sign in and open SFTP; raises ConnectError and nothing else.

    All of it takes at most `timeout_seconds`, and ends at once when `stop` is set. The session then has the
    contract's deadline, until somebody sets another.
    """
    opening = _Opening(contract.host, contract.port, contract.timeout_seconds)
    forget = stop.on_set(opening.end) if stop else lambda: None
    try:
        return opening.run(lambda: _open(opening, contract, secret))
    finally:
        forget()


def fetch_host_key(host: str, port: int, timeout_seconds: float = 15.0) -> str:
    """Return the public key line with which a server proves itself; ConnectError without one.

    Somebody has to compare its fingerprint with what the partner says before it may be trusted.
    """
    opening = _Opening(host, port, timeout_seconds)

    def fetch() -> str:
        key = opening.connect(HOST_KEY_TYPES)
        opening.end()
        return f"{key.get_name()} {key.get_base64()}"

    return opening.run(fetch)


def _open(opening: "_Opening", contract: Contract, secret: Secret) -> SftpSession:
    types = tuple(dict.fromkeys(line.split()[0] for line in contract.host_keys))
    key = opening.connect(types)
    _check_host_key(contract, key)
    sign_in(opening.transport, contract.user, secret)
    opening.transport.set_keepalive(_KEEPALIVE_SECONDS)
    channel = opening.transport.open_session(timeout=contract.timeout_seconds)
    channel.settimeout(contract.timeout_seconds)
    channel.invoke_subsystem("sftp")
    wire = Wire(channel, opening.transport.packetizer, contract.timeout_seconds)
    wire.start()
    session = SftpSession(contract, opening.transport, wire)
    session.set_deadline(contract.deadline_seconds)
    return session


def _check_host_key(contract: Contract, proven: paramiko.PKey) -> None:
    blob = proven.asbytes()
    if blob not in map(decode_host_key, contract.host_keys):
        words = (
            f"The host key of {contract.host} has changed to {proven.get_name()} {fingerprint(blob)}. "
            "Ask the partner to confirm this fingerprint."
        )
        raise ConnectError(ConnectFailure.HOST_KEY, words, f"{proven.get_name()} {proven.get_base64()}")


def _read_secret(contract: Contract) -> Secret:
    stored = DestinationSecret.objects.filter(id__in=[contract.credential_id])
    try:
        row = retry_read(stored.first, give_up_at=time.monotonic() + contract.timeout_seconds)
    except (DatabaseError, InterfaceError) as error:
        raise ConnectError(ConnectFailure.CREDENTIAL, "Our database does not give out the stored password.") from error
    if row is None:
        raise ConnectError(ConnectFailure.CREDENTIAL, "No password or key is stored for this destination.")
    try:
        return decrypt(bytes(row.ciphertext), get_settings().credential_keys)
    except SecretError as error:
        raise ConnectError(ConnectFailure.CREDENTIAL, str(error)) from error


class _Opening:
    """A connection that is being opened. Any thread may end it, whatever it waits for."""

    transport: Transport

    def __init__(self, host: str, port: int, timeout_seconds: float) -> None:
        self._host: Final = host
        self._port: Final = port
        self._timeout_seconds: Final = timeout_seconds
        self._connection: Final = OutboundConnection(timeout_seconds)

    def end(self) -> None:
        """Abort the connection attempt."""
        self._connection.abort()

    def run(self, open_it: Callable[[], T]) -> T:
        """Call `open_it` within the timeout, and convert every failure to ConnectError."""
        try:
            with self._connection:
                return open_it()
        except Exception as error:
            explained = self._explain(error)
            self._connection.abort()
            self._connection.close()
            raise explained from error

    def connect(self, host_key_types: tuple[str, ...]) -> paramiko.PKey:
        """Exchange keys, offering only what is safe; returns the key the server has proved itself with."""
        self.transport = transport = Transport(self._open_socket())
        transport.banner_timeout = transport.handshake_timeout = self._timeout_seconds
        transport.auth_timeout = None  # the timer ends it, and then nobody takes it for a refusal
        options = transport.get_security_options()
        options.ciphers = CIPHERS
        options.digests = [name for name in options.digests if "md5" not in name and not name.endswith("-96")]
        options.key_types = [
            name for each in host_key_types for name in (_RSA_SIGNATURES if each == "ssh-rsa" else (each,))
        ]
        transport.start_client(timeout=self._timeout_seconds)
        if not transport.is_active() or not transport.initial_kex_done:
            raise TimeoutError
        proven: paramiko.PKey = transport.get_remote_server_key()
        return proven

    def _open_socket(self) -> socket.socket:
        addresses = resolve(self._host, self._port, get_settings().allowed_networks, self._connection.remaining_seconds)
        connecting = self._connection.connect(addresses, self._port)
        # Linux only. A dead route is otherwise noticed after a quarter of an hour; the deadline covers the rest.
        if (option := getattr(socket, "TCP_USER_TIMEOUT", None)) is not None:
            connecting.setsockopt(socket.IPPROTO_TCP, option, int(self._timeout_seconds * 1000))
        return connecting

    def _explain(self, error: Exception) -> ConnectError:
        """Return what an operator should read about this error."""
        if isinstance(error, ConnectError):
            return error
        if isinstance(error, IncompatiblePeer):
            return self._explain_algorithms(str(error))
        server, detail = f"{self._host}, port {self._port},", make_printable(str(error) or type(error).__name__)
        kind = ConnectFailure.NO_RESPONSE
        match error:
            case AddressError():
                kind, words = ConnectFailure.ADDRESS, detail
            case InvalidCredentialError():
                kind, words = ConnectFailure.CREDENTIAL, detail
            case AuthenticationError():
                kind, words = ConnectFailure.AUTHENTICATION, f"Signing in at {self._host} failed: {detail}."
            case ConnectionRefusedError():
                words = f"Nothing answers at {server} or a firewall refuses us. Check both, or ask the partner."
            case _ if self._connection.is_aborted or isinstance(error, TimeoutError):
                words = f"{server} did not answer within {self._timeout_seconds:g} seconds."
            case Lost() | paramiko.ChannelException():
                kind = ConnectFailure.SFTP
                words = f"{self._host} let us in but opened no SFTP session ({detail}). Ask the partner to allow SFTP."
            case EOFError() | ConnectionError() | paramiko.SSHException():
                words = f"{server} ended the connection ({detail}). It may allow only a few connections at a time."
            case _:
                words = f"{server} cannot be reached ({detail})."
        return ConnectError(kind, words)

    def _explain_algorithms(self, detail: str) -> ConnectError:
        if not self.transport.server_algorithms:
            return ConnectError(
                ConnectFailure.ALGORITHMS, f"{self._host} does not support SSH 2 ({make_printable(detail)})."
            )
        options = self.transport.get_security_options()
        for option, label in (("kex", "key exchange"), ("ciphers", "cipher"), ("digests", "MAC")):
            supported = getattr(options, option)
            offered = self.transport.server_algorithms[option]
            if set(supported).isdisjoint(offered):
                words = (
                    f"There is no common {label} algorithm. {self._host} offers {make_printable(', '.join(offered))}. "
                    f"Ask the partner to enable one of {', '.join(supported)}."
                )
                return ConnectError(ConnectFailure.ALGORITHMS, words)
        offered = self.transport.server_algorithms["key_types"]
        if _SHA_1_ONLY.issuperset(offered):
            words = (
                f"{self._host} proves itself only with SHA-1 (ssh-rsa), which is no longer safe. "
                "The partner has to allow rsa-sha2-256 or add an Ed25519 host key."
            )
            return ConnectError(ConnectFailure.ALGORITHMS, words)
        words = (
            f"{self._host} no longer offers a host key of an agreed type, only {make_printable(', '.join(offered))}. "
            "Ask the partner for its new key."
        )
        return ConnectError(ConnectFailure.HOST_KEY, words)


_kept: Final[defaultdict[UUID, list[SftpSession]]] = defaultdict(list)
"""Sessions of this process that wait a moment for the next export, by contract version."""
_kept_lock: Final = threading.Lock()


@dataclass(frozen=True)
class Partner:
    """A partner's server under one version of its contract, as the exports of this process connect to it."""

    contract_id: UUID
    contract: Contract

    def open(self, stop: StopSignal | None = None) -> SftpSession:
        """Return a session that an export before has left, or a new one; raises ConnectError.

        A server may have ended the former without a sign: be ready to open another.
        """
        with _kept_lock:
            kept = [session for session in _kept.pop(self.contract_id, ()) if not session.is_broken]
            session = kept.pop() if kept else None
            _kept[self.contract_id] = kept
        if session is None:
            return open_session(self.contract, stop)
        session.set_deadline(self.contract.deadline_seconds)
        return session

    def keep(self, session: SftpSession) -> None:
        """Keep a session for the next export. One that is broken, or that nobody takes in time, is closed."""
        session.flush()
        if session.is_broken:
            session.close()
            return
        session.set_deadline(KEPT_SECONDS)
        with _kept_lock:
            _kept[self.contract_id].append(session)
