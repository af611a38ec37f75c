"""A partner to deliver to: an SFTP server with a lasting host key and accounts that can be added while it runs."""

import json
import sys
from dataclasses import dataclass, field
from pathlib import Path

import asyncssh

from config.dev.directory import LOOPBACK, StackDirectory
from config.dev.processes import write_private


@dataclass(frozen=True)
class PartnerAccount:
    """What one needs to deliver to this partner."""

    host: str
    port: int
    host_key: str
    username: str
    password: str = field(repr=False)
    private_key: str = field(repr=False)
    directory: Path
    """Where delivered files appear on this machine; the account sees it as `/`."""


class PartnerServer:
    """One SFTP server; each account has the directory DIR/partner/NAME."""

    def __init__(self, directory: StackDirectory) -> None:
        self._directory = directory
        self._server_files = directory.path / "partner-server"
        self._accounts = self._server_files / "accounts.json"
        self.journal = self._server_files / "journal.jsonl"
        """What was done to which file name; see partner_server."""
        self.port = 0

    def start(self) -> None:
        """Start it."""
        for path in (self._server_files, self._directory.path / "partner"):
            path.mkdir(mode=0o700, exist_ok=True)
        self._get_key("host_key")
        if not self._accounts.exists():
            write_private(self._accounts, "{}")
        command = (sys.executable, "-m", "config.dev.partner_server", self._directory.path)
        self.port = self._directory.start_server("partner", lambda port: (*command, str(port)), ready="listening")

    def add_account(self, name: str, stat_delay_seconds: float = 0) -> PartnerAccount:
        """Return the account `name` (letters, digits, hyphens), made if missing; it works at once.

        `stat_delay_seconds` delays the check for an export's file, so that a user has time to stop the export.
        """
        key = self._get_key(f"{name}.key")
        password = self._directory.get_password(f"partner {name}")
        accounts = json.loads(self._accounts.read_text())
        accounts[name] = {
            "password": password,
            "public_key": _get_public(key),
            "stat_delay_seconds": stat_delay_seconds,
        }
        write_private(self._accounts, json.dumps(accounts, indent=1))
        files = self._directory.path / "partner" / name
        files.mkdir(mode=0o700, exist_ok=True)
        host_key, private_key = _get_public(self._get_key("host_key")), key.export_private_key().decode()
        return PartnerAccount(LOOPBACK, self.port, host_key, name, password, private_key, files)

    def _get_key(self, name: str) -> asyncssh.SSHKey:
        file = self._server_files / name
        if not file.exists():
            write_private(file, asyncssh.generate_private_key("ssh-ed25519").export_private_key().decode())
        return asyncssh.import_private_key(file.read_text())


def _get_public(key: asyncssh.SSHKey) -> str:
    """Return a public key as known_hosts has it: kind and base64."""
    return " ".join(key.export_public_key().decode().split()[:2])
