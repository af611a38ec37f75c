"""Outbound connections to user-supplied hosts, with SSRF protection, a deadline and an optional proxy.

To prevent DNS rebinding, each host name is resolved only once. The resulting IP address is validated, and the
connection is made to that same address.
"""

import socket
import ssl
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from contextlib import suppress
from contextvars import ContextVar
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network
from pathlib import Path
from typing import Final, NamedTuple, Self

from exports.support.printable import get_reason
from exports.support.proxy import ProxyError, parse_proxy

Network = IPv4Network | IPv6Network

LOOPBACK_NETWORKS: Final = (ip_network("127.0.0.0/8"), ip_network("::1/128"))
MIN_TIMEOUT_SECONDS: Final = 0.1

before_remote_wait: Final[ContextVar[Callable[[], None]]] = ContextVar("before_remote_wait", default=lambda: None)
"""The function that a transport calls before it may block on a partner's server, or pauses before a retry.

It frees the thread's database connection, and a worker's slot.
"""


class AllowedNetworks(NamedTuple):
    """The private networks that one kind of connection may reach, and the setting that lists them."""

    private: Sequence[Network]
    setting_name: str


class AddressError(Exception):
    """A host name cannot be resolved, or has no allowed address. The message is shown to users."""


def is_listed(address: str, networks: Sequence[Network]) -> bool:
    return any(_parse_address(address) in network for network in networks)


def is_allowed(address: str, allowed_networks: Sequence[Network]) -> bool:
    return is_listed(address, allowed_networks) or _is_public(_parse_address(address))


def _parse_address(address: str) -> IPv4Address | IPv6Address:
    without_zone, _, _ = address.partition("%")  # An IPv6 address may name its interface, as in fe80::1%eth0.
    parsed = ip_address(without_zone)
    # ::ffff:127.0.0.1 reaches the same listener as 127.0.0.1.
    if isinstance(parsed, IPv6Address) and parsed.ipv4_mapped is not None:
        return parsed.ipv4_mapped
    return parsed


def _is_public(address: IPv4Address | IPv6Address) -> bool:
    if address.is_multicast or address.is_reserved or not address.is_global:
        return False
    if isinstance(address, IPv4Address):
        return True
    # 6to4 and Teredo addresses embed an IPv4 address, which may be private.
    return address.sixtofour is None and address.teredo is None and not address.is_site_local


def resolve(host: str, port: int, networks: AllowedNetworks, timeout_seconds: float) -> list[str]:
    """Return those of the host's IP addresses that are public or in `networks`, in the resolver's order.

    Raises:
        AddressError: The lookup failed, or none of the addresses is allowed.
    """
    addresses = _look_up(host, port, timeout_seconds)
    allowed = [address for address in addresses if is_allowed(address, networks.private)]
    if not allowed:
        raise AddressError(
            f"{host} resolves to {', '.join(addresses)}, which is not allowed. To reach a private address, "
            f"add its network to the setting {networks.setting_name} and restart the application."
        )
    return allowed


def _look_up(host: str, port: int, timeout_seconds: float) -> list[str]:
    # getaddrinfo() has no timeout, so it runs in a daemon thread that can be abandoned.
    result: Future[list[str]] = Future()

    def run() -> None:
        try:
            records = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        except (OSError, UnicodeError) as error:
            message = f"The name {host} was not found ({get_reason(error)}). Check its spelling."
            result.set_exception(AddressError(message))
        else:
            addresses = [str(socket_address[0]) for *_, socket_address in records]
            result.set_result(list(dict.fromkeys(addresses)))

    threading.Thread(target=run, daemon=True).start()
    try:
        return result.result(timeout_seconds)
    except TimeoutError:
        raise AddressError(f"The name {host} was not resolved within {timeout_seconds:.0f} seconds.") from None


class OutboundConnection:
    """A TCP connection with a total timeout for its `with` block.

    If the block runs too long, the connection is aborted. Leaving the block cancels the timeout and keeps the
    connection open.

    A socket timeout would not be enough. It applies to each read separately, so it cannot stop a peer that sends one
    byte at a time.
    """

    def __init__(self, timeout_seconds: float, proxy_url: str) -> None:
        self.is_aborted = False
        self._proxy_url = proxy_url
        self._deadline = time.monotonic() + timeout_seconds
        self._socket: socket.socket | None = None
        self._timer = threading.Timer(timeout_seconds, self.abort)
        self._timer.daemon = True

    def __enter__(self) -> Self:
        self._timer.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._timer.cancel()

    @property
    def remaining_seconds(self) -> float:
        """The seconds left until the connection's deadline, but at least MIN_TIMEOUT_SECONDS."""
        return max(MIN_TIMEOUT_SECONDS, self._deadline - time.monotonic())

    def connect(self, addresses: Sequence[str], port: int, *, tls_hostname: str = "") -> socket.socket:
        """Connect to the first reachable address. Use a proxy if `proxy_url` is set.

        Args:
            addresses: IP addresses returned by `resolve()`.
            tls_hostname: If given, start TLS and verify the certificate against this name.

        Raises:
            OSError: No address is reachable, the proxy failed (ProxyError), or the TLS handshake failed.
        """
        connection = self._connect_to_any(addresses, port, self.remaining_seconds, self._proxy_url)
        connection.settimeout(self.remaining_seconds)
        if not tls_hostname:
            return connection
        context = _get_tls_context()
        secure = context.wrap_socket(connection, server_hostname=tls_hostname, do_handshake_on_connect=False)
        self._track(secure)
        secure.do_handshake()
        return secure

    def abort(self) -> None:
        """Interrupt every blocked call on the connection. This method is thread-safe."""
        self.is_aborted = True
        shut_down(self._socket)

    def close(self) -> None:
        if self._socket is not None:
            self._socket.close()

    def _connect_to_any(self, addresses: Sequence[str], port: int, seconds: float, proxy_url: str) -> socket.socket:
        # Each address gets an equal share, so that one that drops packets leaves time for the others.
        share = seconds / len(addresses)
        for address in addresses[:-1]:
            with suppress(OSError):
                return self._connect_to(address, port, share, proxy_url)
        return self._connect_to(addresses[-1], port, share, proxy_url)

    def _connect_to(self, address: str, port: int, seconds: float, proxy_url: str) -> socket.socket:
        if proxy_url:
            return self._connect_through_proxy(address, port, seconds, proxy_url)
        connection = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
        self._track(connection)
        connection.settimeout(seconds)
        connection.connect((address, port))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return connection

    def _connect_through_proxy(self, address: str, port: int, seconds: float, proxy_url: str) -> socket.socket:
        proxy = parse_proxy(proxy_url)
        try:
            proxy_addresses = _look_up(proxy.host, proxy.port, seconds)
            connection = self._connect_to_any(proxy_addresses, proxy.port, seconds, proxy_url="")
        except (AddressError, OSError) as error:
            raise ProxyError(f"the outbound proxy is unreachable: {get_reason(error)}") from error
        proxy.open_tunnel(connection, address, port)
        return connection

    def _track(self, connection: socket.socket) -> None:
        """Close the current socket and replace it with `connection`, so that `abort()` and `close()` act on it."""
        self.close()
        self._socket = connection
        if self.is_aborted:
            raise TimeoutError


def shut_down(connection: socket.socket | None) -> None:
    """Shut down a plain or TLS socket that another thread may be reading from."""
    if connection is not None:
        with suppress(OSError):
            # SSLSocket.shutdown() is not thread-safe.
            socket.socket.shutdown(connection, socket.SHUT_RDWR)


def _get_tls_context() -> ssl.SSLContext:
    """Return a shared context, because loading the trusted certificates takes about 30 ms of CPU time.

    They are loaded again when their file or folder has changed, so trusting or removing one needs no restart.
    """
    paths = ssl.get_default_verify_paths()
    store_version = tuple((path, Path(path).stat().st_ctime_ns) for path in (paths.cafile, paths.capath) if path)
    return _load_tls_context(store_version)


@lru_cache(maxsize=1)
def _load_tls_context(_store_version: object) -> ssl.SSLContext:
    return ssl.create_default_context()
