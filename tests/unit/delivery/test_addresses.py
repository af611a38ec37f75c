"""SSRF protection: only public addresses and explicitly allowed networks are reachable."""

import socket
import threading
from ipaddress import ip_network
from typing import Any

import pytest

from exports.conf import ExportSettings
from exports.support.network import LOOPBACK_NETWORKS, AddressError, is_allowed, resolve

ALLOWED = (*LOOPBACK_NETWORKS, ip_network("10.1.0.0/16"), ip_network("fc00::/64"))
NON_PUBLIC = [
    "127.0.0.1",
    "127.8.8.8",
    "10.1.2.3",
    "172.16.0.1",
    "192.168.1.1",
    "169.254.169.254",
    "100.64.0.1",
    "0.0.0.0",  # noqa: S104 - an address to refuse, not to bind
    "224.0.0.1",
    "255.255.255.255",
    "::1",
    "::",
    "fe80::1",
    "fe80::1%eth0",
    "fc00::1",
    "fec0::1",
    "ff02::1",
    "::ffff:127.0.0.1",
    "::ffff:10.0.0.1",
    "::127.0.0.1",
    "64:ff9b::7f00:1",
    "2002:7f00:1::",
    "2001:0:7f00:1::",
]


@pytest.mark.parametrize("address", NON_PUBLIC)
def test_non_public_address_is_rejected(address: str) -> None:
    assert not is_allowed(address, ())


@pytest.mark.parametrize("address", ["8.8.8.8", "2606:4700:4700::1111", "::ffff:8.8.8.8"])
def test_public_address_is_allowed(address: str) -> None:
    assert is_allowed(address, ())


@pytest.mark.parametrize("address", ["127.0.0.1", "10.1.2.3", "::1", "fc00::1", "::ffff:127.0.0.1"])
def test_private_address_is_accepted_if_its_network_is_allowed(address: str) -> None:
    assert is_allowed(address, ALLOWED)


@pytest.mark.parametrize("address", ["10.2.0.1", "192.168.1.1", "169.254.169.254", "fe80::1", "240.0.0.1", "224.0.0.1"])
def test_private_address_is_rejected_unless_its_network_is_allowed(address: str) -> None:
    assert not is_allowed(address, ALLOWED)


def fake_resolver(*addresses: str) -> Any:
    """Return a replacement for `getaddrinfo` that resolves every name to `addresses`."""

    def getaddrinfo(host: str, port: int, **_: Any) -> list[Any]:
        del host
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (address, port)) for address in addresses]

    return getaddrinfo


def test_resolving_a_host_returns_only_allowed_addresses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", fake_resolver("127.0.0.1", "8.8.8.8", "10.0.0.1"))
    assert resolve("partner.example", 22, ExportSettings().partner_networks, 5) == ["8.8.8.8"]


def test_address_error_names_the_rejected_address(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", fake_resolver("10.0.0.1"))
    with pytest.raises(AddressError, match=r"10\.0\.0\.1.*EXPORT_ALLOWED_NETWORKS"):
        resolve("partner.example", 22, ExportSettings().partner_networks, 5)


def test_slow_dns_lookup_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    never = threading.Event()

    def hanging(*_: Any, **__: Any) -> list[Any]:
        never.wait(30)
        return []

    monkeypatch.setattr(socket, "getaddrinfo", hanging)
    with pytest.raises(AddressError, match="not resolved within"):
        resolve("partner.example", 22, ExportSettings().partner_networks, 0.2)
    never.set()
