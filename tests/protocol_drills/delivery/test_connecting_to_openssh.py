"""Tests for opening an SFTP session with OpenSSH: key types, certificates and algorithms."""

import getpass
import subprocess
from pathlib import Path

import pytest

from exports.support.credentials import Secret
from exports.transports.sftp import connections
from tests.support.sftp.connecting import get_connect_error
from tests.support.sftp.servers import make_key, private_text, public_line, run_openssh, write_private


@pytest.mark.soak_except("ssh-ed25519")
@pytest.mark.parametrize("algorithm", ["ssh-ed25519", "ecdsa-sha2-nistp384", "ssh-rsa"])
def test_authentication_succeeds_with_every_supported_ssh_key_type(server_directory: Path, algorithm: str) -> None:
    own = make_key(algorithm)
    with run_openssh(server_directory / f"keys-{algorithm}", host_key=algorithm) as partner:
        (server_directory / f"keys-{algorithm}" / "authorized_keys").write_text(public_line(own) + "\n")
        connections.connect(partner.terms, Secret(private_key=private_text(own))).close()
        pem = own.export_private_key("pkcs8-pem", passphrase="open sesame").decode()
        connections.connect(partner.terms, Secret(private_key=pem, passphrase="open sesame")).close()


def test_ssh_certificate_requires_the_matching_private_key(server_directory: Path) -> None:
    directory = server_directory / "certificates"
    directory.mkdir()
    authority = make_key()
    user = make_key()
    write_private(directory / "ca", private_text(authority))
    (directory / "ca.pub").write_text(public_line(authority) + "\n")
    (directory / "user.pub").write_text(public_line(user) + "\n")
    sign = ["ssh-keygen", "-q", "-s", "ca", "-I", "test", "-n", getpass.getuser(), "user.pub"]
    subprocess.run(sign, cwd=directory, check=True, timeout=20)
    certificate = (directory / "user-cert.pub").read_text().strip()
    with run_openssh(directory / "server", f"TrustedUserCAKeys {directory}/ca.pub") as partner:
        connections.connect(partner.terms, Secret(private_key=private_text(user), certificate=certificate)).close()
        other = Secret(private_key=private_text(make_key("ssh-rsa")), certificate=certificate)
        assert "does not belong" in str(get_connect_error(partner, other))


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
def test_incompatible_server_error_names_the_missing_feature(server_directory: Path, line: str, message: str) -> None:
    with run_openssh(server_directory / line.replace("@", ""), line, host_key="ssh-rsa") as partner:
        assert message in str(get_connect_error(partner))


def test_client_does_not_offer_ssh_keys_from_the_home_directory(
    server_directory: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / ".ssh").mkdir()
    write_private(tmp_path / ".ssh" / "id_ed25519", private_text(make_key()))
    monkeypatch.setenv("HOME", str(tmp_path))
    with run_openssh(server_directory / "home", "MaxAuthTries 1") as partner, partner.session() as session:
        assert session.list_names()
