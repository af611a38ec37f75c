"""Runs third-party SFTP servers as subprocesses: OpenSSH, ProFTPD, rclone and Erlang/OTP."""

import grp
import os
import pwd
import socket
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

import asyncssh
import psutil
import pytest

from config.embedded.directory import find_free_port
from exports.contracts.contract import Contract
from exports.support.credentials import Secret
from tests.support.dependencies import require_program
from tests.support.sftp.partner import TestPartner

_START_SECONDS = 20
_UNPRIVILEGED = 65_534  # ProFTPD refuses to serve as root


def make_key(algorithm: str = "ssh-ed25519") -> asyncssh.SSHKey:
    """Generate a new SSH key pair."""
    return asyncssh.generate_private_key(algorithm)


def public_line(key: asyncssh.SSHKey) -> str:
    """Return a public key in OpenSSH's one-line format."""
    return str(key.export_public_key().decode().strip())


def private_text(key: asyncssh.SSHKey, form: str = "openssh") -> str:
    """Return a private key as text in the given format."""
    return str(key.export_private_key(form).decode())


def write_private(path: Path, text: str) -> None:
    """Write a file that only its owner can access (mode 0600), as SSH servers require for private keys."""
    path.touch(mode=0o600)
    path.write_text(text)


@contextmanager
def run_server(command: Sequence[object], port: int, output: Path) -> Iterator[subprocess.Popen[bytes]]:
    """Start a server, wait for its SSH banner, and stop it when the block exits."""
    with output.open("wb") as stream:
        process = subprocess.Popen(
            [str(each) for each in command], stdin=subprocess.DEVNULL, stdout=stream, stderr=stream
        )
    try:
        _wait_for_banner(port, process, output)
        yield process
    finally:
        for child in psutil.Process(process.pid).children(recursive=True):
            with suppress(psutil.Error):
                child.kill()  # SIGKILL also ends a child that a test has suspended.
        process.terminate()
        process.wait(10)


def _wait_for_banner(port: int, process: subprocess.Popen[bytes], output: Path) -> None:
    ends_at = time.monotonic() + _START_SECONDS
    while time.monotonic() < ends_at and process.poll() is None:
        with suppress(OSError), socket.create_connection(("127.0.0.1", port), 1) as sock:
            if sock.recv(4) == b"SSH-":
                return
        time.sleep(0.02)
    pytest.fail(f"The server did not start: {output.read_text()}")


@contextmanager
def run_openssh(directory: Path, *lines: str, host_key: str = "ssh-ed25519") -> Iterator[TestPartner]:
    """Run OpenSSH with extra configuration lines. It logs to `sshd.log` in `directory`."""
    program = require_program("sshd")
    key = make_key(host_key)
    user_key = make_key()
    port = find_free_port()
    root = directory / "upload"
    root.mkdir(parents=True)
    write_private(directory / "host_key", private_text(key))
    (directory / "authorized_keys").write_text(public_line(user_key) + "\n")
    # OpenSSH takes the first value it reads for each option, so a test's own lines come first.
    configuration = [
        *lines,
        f"Port {port}",
        "ListenAddress 127.0.0.1",
        f'HostKey "{directory}/host_key"',
        f'AuthorizedKeysFile "{directory}/authorized_keys"',
        "PidFile none",
        "PermitRootLogin yes",
        "PasswordAuthentication no",
        "KbdInteractiveAuthentication no",
        "UsePAM no",
        "StrictModes no",
        "UseDNS no",
        "MaxStartups 100",
        "Subsystem sftp internal-sftp",
    ]
    (directory / "sshd_config").write_text("\n".join(configuration) + "\n")
    if os.geteuid() == 0:
        Path("/run/sshd").mkdir(mode=0o755, exist_ok=True)  # the server refuses to start without it
    command = [program, "-D", "-f", directory / "sshd_config", "-E", directory / "sshd.log"]
    user = pwd.getpwuid(os.geteuid()).pw_name
    contract = make_contract(port, user, public_line(key), root)
    with run_server(command, port, directory / "output"):
        yield TestPartner("openssh", root, contract, Secret(private_key=private_text(user_key)))


@contextmanager
def run_proftpd(directory: Path, *lines: str, modules: tuple[str, ...] = ()) -> Iterator[TestPartner]:
    """Run ProFTPD with extra configuration lines in its virtual host."""
    program = require_program("proftpd")
    key = make_key("ssh-rsa")
    user_key = make_key()
    port = find_free_port()
    uid = os.geteuid() or _UNPRIVILEGED
    root = directory / "upload"
    root.mkdir(parents=True)
    write_private(directory / "host_key", private_text(key, "pkcs1-pem"))
    write_private(directory / "keys", user_key.export_public_key("rfc4716").decode())
    write_private(directory / "passwd", f"partner:*:{uid}:{uid}::{root}:/bin/sh\n")
    write_private(directory / "group", f"partner:*:{uid}:\n")
    for each in (root, directory / "keys", directory / "passwd", directory / "group"):
        os.chown(each, uid, -1)
    account = pwd.getpwuid(uid)
    configuration = [
        "ModulePath /usr/lib/proftpd",
        "LoadModule mod_sftp.c",
        *(f"LoadModule {module}" for module in modules),
        "ServerType standalone",
        "Port 0",
        "UseIPv6 off",
        "DefaultAddress 127.0.0.1",
        "SocketBindTight on",
        "WtmpLog off",
        "UseReverseDNS off",
        f"User {account.pw_name}",
        f"Group {grp.getgrgid(account.pw_gid).gr_name}",
        f"PidFile {directory}/pid",
        f"ScoreboardFile {directory}/score",
        f"SystemLog {directory}/system.log",
        "<VirtualHost 127.0.0.1>",
        "AuthPAM off",
        "AuthOrder mod_auth_file.c",
        f"AuthUserFile {directory}/passwd",
        f"AuthGroupFile {directory}/group",
        "RequireValidShell off",
        f"Port {port}",
        "SFTPEngine on",
        f"SFTPLog {directory}/sftp.log",
        f"SFTPHostKey {directory}/host_key",
        "SFTPAuthMethods publickey",
        f"SFTPAuthorizedUserKeys file:{directory}/keys",
        *(lines or ("AllowOverwrite on",)),
        "</VirtualHost>",
    ]
    (directory / "proftpd.conf").write_text("\n".join(configuration) + "\n")
    contract = make_contract(port, "partner", public_line(key), root)
    with run_server([program, "-n", "-c", directory / "proftpd.conf"], port, directory / "output"):
        yield TestPartner("proftpd", root, contract, Secret(private_key=private_text(user_key)))


@contextmanager
def run_rclone(directory: Path, *options: str) -> Iterator[TestPartner]:
    """Run `rclone serve sftp`.

    On this server, a rename overwrites an existing file. The server also ignores SFTP's exclusive-create
    flag when it opens a file.
    """
    program = require_program("rclone")
    key = make_key()
    port = find_free_port()
    root = directory / "upload"
    root.mkdir(parents=True)
    write_private(directory / "host_key", private_text(key))
    address = ["--addr", f"127.0.0.1:{port}", "--key", directory / "host_key"]
    caches = ["--config", "/dev/null", "--cache-dir", directory / "cache"]
    command = [program, "serve", "sftp", root, *address, "--user", "partner", "--pass", "secret", *caches, *options]
    contract = make_contract(port, "partner", public_line(key), Path("/"))
    with run_server(command, port, directory / "output"):
        yield TestPartner("rclone", root, contract, Secret(password="secret"))


def make_contract(port: int, user: str, host_key: str, folder: Path) -> Contract:
    """Return a contract for a loopback server, with short timeouts."""
    server = {"host": "127.0.0.1", "port": port, "user": user, "host_keys": (host_key,), "folder": str(folder)}
    return Contract.from_flat(server | {"columns": ("email",), "timeout_seconds": 20, "deadline_seconds": 60})


@contextmanager
def run_erlang(directory: Path) -> Iterator[TestPartner]:
    """Run Erlang/OTP's SFTP server. It closes the channel if a client uses an unsupported SFTP extension."""
    program = require_program("erl")
    key = make_key("ssh-rsa")
    port = find_free_port()
    root = directory / "upload"
    root.mkdir(parents=True)
    write_private(directory / "ssh_host_rsa_key", private_text(key, "pkcs1-pem"))
    options = f'[{{system_dir, "{directory}"}}, {{user_passwords, [{{"partner", "secret"}}]}}, {{subsystems, [S]}}]'
    script = f"ssh:start(), S = ssh_sftpd:subsystem_spec([]), {{ok, _}} = ssh:daemon(loopback, {port}, {options})."
    contract = make_contract(port, "partner", public_line(key), root)
    command = [program, "-noinput", "-env", "ERL_CRASH_DUMP_SECONDS", "0", "-eval", script]
    with run_server(command, port, directory / "output"):
        yield TestPartner("erlang", root, contract, Secret(password="secret"))
