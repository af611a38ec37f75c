"""Tests that zip archives and PGP encryption are compatible with the programs that partners use."""

import hashlib
import io
import re
import subprocess
import zipfile
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from pydantic import ValidationError
from pysequoia import Tsk

from exports.contracts.pgp import find_usable_keys
from exports.errors import ExportBuildError
from exports.files.packing import pack
from tests.support.contracts import make_contract
from tests.support.dependencies import require_program, skip_or_fail
from tests.support.gnupg import GnuPG, run_gnupg

CONTENT = b"".join(hashlib.sha256(bytes(size)).hexdigest().encode() + b"\n" for size in range(2000))
NAME = "files@partner.example"
BOUNCY_CASTLE = [Path("/usr/share/java", name) for name in ("bcpg.jar", "bcprov.jar")]


class Unseekable(io.BytesIO):
    """A stream that does not support `seek()`. Export files are written to such a stream."""

    def seek(self, *_: int) -> int:
        raise OSError


@pytest.fixture
def gnupg() -> Iterator[GnuPG]:
    with run_gnupg() as keyring:
        yield keyring


def make_file(**terms: Any) -> bytes:
    target = Unseekable()
    with pack(target, make_contract(**terms), "people.zip") as stream:
        stream.write(CONTENT)
    return target.getvalue()


def export_key(gnupg: GnuPG) -> str:
    return gnupg.run("--armor", "--export", NAME).decode()


def make_sha1_key(gnupg: GnuPG, *options: str) -> str:
    gnupg.run(*options, "--cert-digest-algo", "SHA1", "--quick-gen-key", NAME, "rsa2048", "sign,encr", "1y")
    return export_key(gnupg)


def test_zip_file_can_be_read_as_a_stream(tmp_path: Path) -> None:
    archive = make_file(compression="zip")
    assert subprocess.check_output([require_program("funzip")], input=archive, timeout=60) == CONTENT
    # jar reads standard input with ZipInputStream.
    subprocess.run([require_program("jar"), "x"], input=archive, cwd=tmp_path, check=True, timeout=60)
    assert (tmp_path / "people.csv").read_bytes() == CONTENT


def test_build_error_recommends_gzip_if_a_zip_file_is_too_large(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(zipfile, "ZIP64_LIMIT", len(CONTENT) - 1)
    with pytest.raises(ExportBuildError, match="Choose gzip"):
        make_file(compression="zip")


def test_sha1_pgp_key_works_for_signing_and_encryption(gnupg: GnuPG, settings: Any) -> None:
    signing_key = Tsk.generate("exports@acme.example")
    settings.EXPORTS = replace(settings.EXPORTS, signing_key=str(signing_key))
    gnupg.run("--import", stdin=bytes(signing_key.extract_certificate()))

    encrypted = make_file(pgp_keys=make_sha1_key(gnupg), signed=True)

    assert gnupg.decrypt(encrypted) == CONTENT
    assert b"GOODSIG" in gnupg.run("--status-fd", "1", "--decrypt", stdin=encrypted)


def test_can_encrypt_to_a_pgp_key_without_usage_flags(gnupg: GnuPG) -> None:
    if not all(path.exists() for path in BOUNCY_CASTLE):
        skip_or_fail("BouncyCastle is not installed")
    source = str(Path(__file__).with_name("LegacyKey.java"))
    command = [require_program("java"), "-cp", ":".join(map(str, BOUNCY_CASTLE)), source, NAME]
    gnupg.run("--import", stdin=subprocess.check_output(command, timeout=120))

    assert gnupg.decrypt(make_file(pgp_keys=export_key(gnupg))) == CONTENT


def test_can_encrypt_to_a_brainpool_key(gnupg: GnuPG) -> None:
    gnupg.run("--quick-gen-key", NAME, "brainpoolP256r1", "default", "1y")
    (fingerprint,) = re.findall(r"fpr:+(\w+)", gnupg.run("--with-colons", "--list-keys").decode())
    gnupg.run("--quick-add-key", fingerprint, "brainpoolP256r1", "encr", "1y")
    stored = make_contract(pgp_keys=gnupg.make_key("other") + export_key(gnupg)).pgp_keys
    gnupg.run("--yes", "--delete-secret-keys", find_usable_keys(stored)[0].fingerprint)

    assert gnupg.decrypt(make_file(pgp_keys=stored)) == CONTENT


def test_expired_sha1_pgp_key_is_not_used(gnupg: GnuPG) -> None:
    assert find_usable_keys(make_sha1_key(gnupg, "--faked-system-time", "20200101T000000")) == []


def test_legacy_pgp_key_requires_gnupg(gnupg: GnuPG, monkeypatch: pytest.MonkeyPatch) -> None:
    key = make_sha1_key(gnupg)
    with monkeypatch.context() as patch:
        patch.setenv("PATH", "")
        with pytest.raises(ExportBuildError, match="Install GnuPG"):
            make_file(pgp_keys=key)


@pytest.mark.parametrize(("selection", "reason"), [("", "has been revoked"), ("key 1\n", "subkeys .* revoked")])
def test_revoked_pgp_key_is_rejected_with_the_reason(gnupg: GnuPG, selection: str, reason: str) -> None:
    gnupg.make_key(NAME)
    gnupg.run("--command-fd", "0", "--edit-key", NAME, stdin=f"{selection}revkey\ny\n0\n\ny\nsave\n".encode())
    with pytest.raises(ValidationError, match=reason):
        make_contract(pgp_keys=export_key(gnupg))
