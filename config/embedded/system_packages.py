"""The command that installs the servers from this system's own packages."""

import platform
import sys
from collections.abc import Iterable
from contextlib import suppress
from typing import NamedTuple


class PackageManager(NamedTuple):
    """An install command, and the package of each server."""

    command: str
    packages: dict[str, str]


_DNF = PackageManager("sudo dnf install", {"postgres": "postgresql-server", "broker": "valkey"})
_MANAGERS = {
    "debian": PackageManager("sudo apt install", {"postgres": "postgresql", "broker": "redis-server"}),
    "fedora": _DNF,
    "rhel": _DNF,
    "suse": PackageManager("sudo zypper install", {"postgres": "postgresql-server", "broker": "valkey"}),
    "arch": PackageManager("sudo pacman -S", {"postgres": "postgresql", "broker": "valkey"}),
    "darwin": PackageManager("brew install", {"postgres": "postgresql@18", "broker": "valkey"}),
}


def format_install_command(servers: Iterable[str]) -> str | None:
    """Return the command for the named servers, or None on an unknown system."""
    for system in _list_system_names():
        if manager := _MANAGERS.get(system):
            return " ".join([manager.command, *(manager.packages[server] for server in servers)])
    return None


def _list_system_names() -> list[str]:
    """Return the name of this system, and then the names of those from which it derives."""
    with suppress(OSError):
        release = platform.freedesktop_os_release()
        return [release["ID"], *release.get("ID_LIKE", "").split()]
    return [sys.platform]
