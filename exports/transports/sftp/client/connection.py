"""Opens authenticated SFTP connections. The host key is verified before any credential is sent."""

import base64
import socket
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from enum import StrEnum
from typing import Final

import paramiko
from paramiko.ssh_exception import IncompatiblePeer

from exports.compat.ssh_transport import Transport
from exports.errors import PartnerUnavailableError
from exports.support.credentials import Secret
from exports.support.network import (
    AddressError,
    AllowedNetworks,
    OutboundConnection,
    before_remote_wait,
    resolve,
)
from exports.support.printable import get_reason, make_printable
from exports.transports.sftp.client.authentication import AuthenticationError, authenticate
from exports.transports.sftp.client.channel import ConnectionLostError, SftpChannel, UnexpectedTextError
from exports.transports.sftp.client.keys import InvalidCredentialError
from exports.transports.sftp.client.requests import OPENSSH_ONLY
from exports.transports.sftp.host_keys import RSA_SIGNATURES

CIPHERS: Final = ("aes128-gcm@openssh.com", "aes256-gcm@openssh.com", "aes128-ctr", "aes192-ctr", "aes256-ctr")
"""The SSH ciphers in order of preference.

AES-GCM comes first for speed. With paramiko's default order, throughput is a third lower.
"""

_SHA_1_SIGNATURES: Final = frozenset({"ssh-rsa", "ssh-dss"})
_KEEPALIVE_SECONDS: Final = 20  # Keeps NAT mappings open. It does not detect a dead peer.


class ConnectFailure(StrEnum):
    ADDRESS = "address"
    NO_RESPONSE = "no_response"
    ALGORITHMS = "algorithms"
    HOST_KEY = "host_key"
    AUTHENTICATION = "authentication"
    CREDENTIAL = "credential"
    SFTP = "sftp"


class ConnectError(PartnerUnavailableError):
    """An SFTP connection could not be opened. The message is shown to users.

    If the server presented a host key that is not approved, `offered_key` contains that host key in OpenSSH's
    one-line format.
    """

    def __init__(self, kind: ConnectFailure, message: str, offered_key: str = "") -> None:
        self.kind: Final = kind
        self.offered_key: Final = offered_key
        self.is_credential_rejected = kind is ConnectFailure.AUTHENTICATION
        self.is_outage = kind is ConnectFailure.NO_RESPONSE
        self.has_new_identity = kind is ConnectFailure.HOST_KEY
        super().__init__(message)


def _list_algorithms(key_types: Sequence[str]) -> list[str]:
    algorithms: list[str] = []
    for key_type in dict.fromkeys(key_types):
        if key_type == "ssh-rsa":  # As the name of an algorithm, this would mean SHA-1.
            algorithms += RSA_SIGNATURES
        else:
            algorithms.append(key_type)
    return algorithms


class SftpConnection:
    """A single-use connection to an SFTP server. Make only one call, to either `open` or `fetch_host_key`.

    Args:
        timeout_seconds: The time limit for establishing the connection, and for each later response.
        allowed_networks: The private networks that `host` may resolve to.
        proxy_url: The outbound proxy, or an empty string to connect directly.
    """

    channel: SftpChannel
    host_key: paramiko.PKey
    _transport: Transport

    def __init__(
        self, host: str, port: int, timeout_seconds: float, *, allowed_networks: AllowedNetworks, proxy_url: str
    ) -> None:
        self._host: Final = host
        self._port: Final = port
        self._timeout_seconds: Final = timeout_seconds
        self._allowed_networks: Final = allowed_networks
        self._tcp: Final = OutboundConnection(timeout_seconds, proxy_url)

    @property
    def server_version(self) -> str:
        return make_printable(self._transport.remote_version, 255)

    @property
    def is_broken(self) -> bool:
        """Whether the connection was closed or a response was lost."""
        return self.channel.error is not None or not self._transport.is_active()

    def open(self, user: str, secret: Secret, host_keys: Sequence[str]) -> None:
        """Connect, verify that the server has one of `host_keys`, authenticate and start SFTP.

        Raises:
            ConnectError: A step failed, timed out or was aborted.
        """
        with self._connecting():
            self._find_approved_key(host_keys)
            authenticate(self._transport, user, secret)
            self._transport.set_keepalive(_KEEPALIVE_SECONDS)
            self._start_sftp()

    def fetch_host_key(self, key_types: Sequence[str]) -> str:
        """Fetch the server's SSH host key without verifying it, and then disconnect.

        Return the key as a line of text in public key format. Raise ConnectError if the connection fails.
        """
        with self._connecting():
            self._exchange_keys(_list_algorithms(key_types))
        self._disconnect()
        return self._format_host_key()

    def abort(self) -> None:
        """Interrupt a connection attempt. Thread-safe."""
        self._tcp.abort()

    def close(self, reason: str) -> None:
        """Close the connection. Any thread may call this method.

        Pending and future SFTP requests fail with `reason` as their error message.
        """
        self.channel.fail(reason)
        self._disconnect()

    def _disconnect(self) -> None:
        self._tcp.abort()  # Wakes any thread that is blocked on the socket.
        if hasattr(self, "_transport"):
            self._transport.close()  # The transport's thread would log an error if the socket were closed first.
        self._tcp.close()

    @contextmanager
    def _connecting(self) -> Iterator[None]:
        """Apply the connection timeout to a `with` block, and convert every failure in it to ConnectError."""
        before_remote_wait.get()()
        try:
            with self._tcp:
                yield
        except Exception as error:
            explained = self._build_connect_error(error)
            self._disconnect()
            raise explained from error

    def _open_socket(self) -> socket.socket:
        addresses = resolve(self._host, self._port, self._allowed_networks, self._tcp.remaining_seconds)
        connection = self._tcp.connect(addresses, self._port)
        # Without this Linux-only option, the kernel takes 15 minutes to detect a dead route.
        if (option := getattr(socket, "TCP_USER_TIMEOUT", None)) is not None:
            connection.setsockopt(socket.IPPROTO_TCP, option, int(self._timeout_seconds * 1000))
        return connection

    def _exchange_keys(self, algorithms: Sequence[str]) -> None:
        self._transport = Transport(self._open_socket(), self._timeout_seconds)
        options = self._transport.get_security_options()
        options.ciphers = CIPHERS
        options.digests = [name for name in options.digests if "md5" not in name and not name.endswith("-96")]
        options.key_types = algorithms
        self._transport.start_client()
        self.host_key = self._transport.get_remote_server_key()

    def _find_approved_key(self, approved: Sequence[str]) -> None:
        """Exchange keys with a server that presents one of the `approved` host keys, or raise ConnectError."""
        blobs = [base64.b64decode(line.split()[1]) for line in approved]
        self._exchange_keys(_list_algorithms([line.split()[0] for line in approved]))
        if self.host_key.asbytes() in blobs:
            return

        message = (
            f"The host key of {self._host} has changed to {self.host_key.get_name()} {self.host_key.fingerprint}. "
            "Ask the partner to confirm this fingerprint."
        )
        changed = ConnectError(ConnectFailure.HOST_KEY, message, self._format_host_key())
        # Azure has one RSA key for each algorithm, and a key does not say which one it is for.
        is_rsa = self.host_key.get_name() == "ssh-rsa"
        if is_rsa and set(RSA_SIGNATURES).issubset(self._transport.server_algorithms["key_types"]):
            self._transport.close()
            with suppress(AddressError, OSError, EOFError, paramiko.SSHException):
                self._exchange_keys(RSA_SIGNATURES[1:])
                if self.host_key.asbytes() in blobs:
                    return
        raise changed

    def _format_host_key(self) -> str:
        return f"{self.host_key.get_name()} {self.host_key.get_base64()}"

    def _start_sftp(self) -> None:
        ssh_channel = self._transport.open_session(timeout=self._timeout_seconds)
        self.channel = SftpChannel(ssh_channel, self._timeout_seconds)
        ssh_channel.invoke_subsystem("sftp")
        self.channel.start()
        is_openssh = self.server_version.startswith("SSH-2.0-OpenSSH")
        self.channel.is_sequential = is_openssh and OPENSSH_ONLY in self.channel.extensions

    def _build_connect_error(self, error: Exception) -> ConnectError:
        detail = make_printable(get_reason(error) or type(error).__name__)
        match error:
            case ConnectError():
                return error
            case IncompatiblePeer():
                return self._explain_algorithms(detail)
            case AddressError():
                return ConnectError(ConnectFailure.ADDRESS, detail)
            case InvalidCredentialError():
                return ConnectError(ConnectFailure.CREDENTIAL, detail)
            case AuthenticationError():
                return ConnectError(ConnectFailure.AUTHENTICATION, f"Authentication at {self._host} failed: {detail}.")
            case UnexpectedTextError():
                message = (
                    f"{self._host} accepted the credential, but printed text instead of starting SFTP: “{error.text}”. "
                    "Ask the partner to silence the account's shell and login scripts, or to use internal-sftp."
                )
                return ConnectError(ConnectFailure.SFTP, message)
            case ConnectionLostError() | paramiko.ChannelException() if not self._tcp.is_aborted:
                message = f"{self._host} accepted the credential but opened no SFTP session ({detail})."
                return ConnectError(ConnectFailure.SFTP, f"{message} Ask the partner to allow SFTP.")
            case _:
                return ConnectError(ConnectFailure.NO_RESPONSE, self._describe_network_error(error, detail))

    def _describe_network_error(self, error: Exception, detail: str) -> str:
        server = f"{self._host}, port {self._port}"
        if isinstance(error, ConnectionRefusedError):
            return f"Connection refused by {server}. Check the address, or ask the partner about its firewall."
        if self._tcp.is_aborted or isinstance(error, TimeoutError):
            return f"{server}, did not respond within {self._timeout_seconds:g} seconds."
        if isinstance(error, EOFError | ConnectionError | paramiko.SSHException):
            return f"{server}, closed the connection ({detail}). It may allow only a few connections at a time."
        return f"{server}, cannot be reached ({detail})."

    def _explain_algorithms(self, detail: str) -> ConnectError:
        if not self._transport.server_algorithms:
            return ConnectError(ConnectFailure.ALGORITHMS, f"{self._host} does not support SSH 2 ({detail}).")
        options = self._transport.get_security_options()
        for option, label in (("kex", "key exchange"), ("ciphers", "cipher"), ("digests", "MAC")):
            supported = getattr(options, option)
            offered = self._transport.server_algorithms[option]
            if set(supported).isdisjoint(offered):
                message = (
                    f"There is no common {label} algorithm. {self._host} offers {make_printable(', '.join(offered))}. "
                    f"Ask the partner to enable one of {', '.join(supported)}."
                )
                return ConnectError(ConnectFailure.ALGORITHMS, message)
        offered = self._transport.server_algorithms["key_types"]
        if _SHA_1_SIGNATURES.issuperset(offered):
            message = (
                f"{self._host} signs only with SHA-1 (ssh-rsa), which is no longer safe. "
                "The partner has to allow rsa-sha2-256 or add an Ed25519 host key."
            )
            return ConnectError(ConnectFailure.ALGORITHMS, message)
        message = (
            f"{self._host} offers no host key of an approved type, only {make_printable(', '.join(offered))}. "
            "Ask the partner for its new key."
        )
        return ConnectError(ConnectFailure.HOST_KEY, message)
