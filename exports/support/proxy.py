"""SOCKS5 (RFC 1928) and HTTP CONNECT (RFC 9110) tunnels.

An SSH server sends its banner as soon as the tunnel opens. Proxy clients that buffer their reads can lose that banner,
so this module uses sans-I/O protocol libraries and reads nothing beyond the proxy's response.
"""

import base64
import socket
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final
from urllib.parse import unquote, urlsplit

# Every process parses the setting, but few open a tunnel.
lazy import h11
lazy from socksio import ProtocolError, socks5

PERCENT_ENCODING_HINT: Final = (
    "Percent-encode special characters in the password, such as # (%23), / (%2F), ? (%3F), @ (%40) and % (%25)."
)

_SOCKS_ADDRESS_BYTES: Final = {1: 4, 4: 16}
"""The length in bytes of an IPv4 or IPv6 address, keyed by SOCKS5 address type."""


class ProxyError(OSError):
    """The outbound proxy did not open a tunnel."""


@dataclass(frozen=True)
class Proxy:
    """An outbound proxy. `scheme` is "socks5" or "http"."""

    scheme: str
    host: str
    port: int
    username: str
    password: str = field(repr=False)

    def open_tunnel(self, connection: socket.socket, address: str, port: int) -> None:
        """Request a tunnel to `address` and `port` over an open connection to the proxy, or raise ProxyError."""
        try:
            if self.scheme == "socks5":
                self._authenticate_socks(connection)
                self._connect_socks(connection, address, port)
            else:
                self._connect_http(connection, address, port)
        except (ProtocolError, h11.ProtocolError) as error:
            raise ProxyError(f"the outbound proxy sent an invalid {self.scheme} response") from error

    def _authenticate_socks(self, connection: socket.socket) -> None:
        methods = [socks5.SOCKS5AuthMethod.NO_AUTH_REQUIRED]
        if self.username:
            methods.append(socks5.SOCKS5AuthMethod.USERNAME_PASSWORD)
        connection.sendall(socks5.SOCKS5AuthMethodsRequest(methods).dumps())
        method = socks5.SOCKS5AuthReply.loads(_read_exactly(connection, 2)).method
        if method not in methods:
            raise ProxyError("the outbound proxy requires authentication")
        if method is socks5.SOCKS5AuthMethod.USERNAME_PASSWORD:
            request = socks5.SOCKS5UsernamePasswordRequest(self.username.encode(), self.password.encode())
            connection.sendall(request.dumps())
            if not socks5.SOCKS5UsernamePasswordReply.loads(_read_exactly(connection, 2)).success:
                raise ProxyError("the outbound proxy rejected the username or password")

    def _connect_socks(self, connection: socket.socket, address: str, port: int) -> None:
        request = socks5.SOCKS5CommandRequest.from_address(socks5.SOCKS5Command.CONNECT, (address, port))
        connection.sendall(request.dumps())
        _version, reply_code, _reserved, address_type = _read_exactly(connection, 4)
        if reply_code != 0:
            raise ProxyError(f"the outbound proxy could not connect: SOCKS5 reply code {reply_code}")
        # Discard the bound address and port. A domain name is preceded by its length.
        if address_type in _SOCKS_ADDRESS_BYTES:
            address_bytes = _SOCKS_ADDRESS_BYTES[address_type]
        else:
            (address_bytes,) = _read_exactly(connection, 1)
        _read_exactly(connection, address_bytes + 2)

    def _connect_http(self, connection: socket.socket, address: str, port: int) -> None:
        target = f"[{address}]:{port}" if ":" in address else f"{address}:{port}"
        headers = [("Host", target)]
        if self.username:
            token = base64.b64encode(f"{self.username}:{self.password}".encode()).decode()
            headers.append(("Proxy-Authorization", f"Basic {token}"))
        client = h11.Connection(h11.CLIENT)
        connection.sendall(client.send(h11.Request(method="CONNECT", target=target, headers=headers)))
        while not isinstance(response := client.next_event(), h11.Response):
            client.receive_data(_read_exactly(connection, 1))
        if response.status_code >= HTTPStatus.MULTIPLE_CHOICES:
            raise ProxyError(f"the outbound proxy could not connect: HTTP status {response.status_code}")


def parse_proxy(url: str) -> Proxy:
    """Parse a proxy URL, or raise ValueError."""
    message = f"Use socks5://[user:password@]host:port or http://[user:password@]host:port. {PERCENT_ENCODING_HINT}"
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError:
        raise ValueError(message) from None  # The original message may contain the password.
    if parts.scheme not in ("socks5", "http") or not parts.hostname or not port:
        raise ValueError(message)
    if parts.path.strip("/") or parts.query or parts.fragment:
        raise ValueError(message)
    return Proxy(parts.scheme, parts.hostname, port, unquote(parts.username or ""), unquote(parts.password or ""))


def _read_exactly(connection: socket.socket, size: int) -> bytes:
    data = b""
    while len(data) < size:
        chunk = connection.recv(size - len(data))
        if not chunk:
            raise ProxyError("the outbound proxy closed the connection")
        data += chunk
    return data
