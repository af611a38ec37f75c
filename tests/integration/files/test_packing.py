"""Tests for compressed and encrypted export files.

Standard tools must be able to open the files, and an encrypted build must not write plaintext to disk.
"""

import gzip
import hashlib
import io
import os
import signal
import zipfile
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import psutil
import pytest
from pydantic import ValidationError

from exports.conf import get_settings
from exports.contracts.contract import list_problems
from exports.contracts.file_format import Compression
from exports.contracts.pgp import describe_keys, find_expiry
from exports.errors import BuildInterruptedError, BuildStoppedError, ExportBuildError
from exports.models import Tenant
from exports.queries.holds import find_holds
from exports.queue.policy import EXPIRED_KEY, NO_SIGNING_KEY, Allow, PolicyHold, evaluate_contract
from tests.support import samples
from tests.support.builds import RunningBuild, build_file, load_large_contacts, read
from tests.support.contracts import approve, get_active_version_id, make_contract, propose
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.gnupg import GnuPG, run_gnupg
from tests.support.queries import evaluate_policy
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker", "api"])

IN_2020 = ("--faked-system-time", "20200101T000000")


@pytest.fixture(scope="module")
def partner() -> Iterator[GnuPG]:
    with run_gnupg() as gnupg:
        yield gnupg


@pytest.fixture(scope="module")
def key(partner: GnuPG) -> str:
    return partner.make_key("Partner <files@partner.example>")


@pytest.fixture(scope="module")
def old_key(partner: GnuPG) -> str:
    return partner.make_key("old@partner.example", "1y", *IN_2020)


def unzip(content: bytes) -> bytes:
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        assert archive.testzip() is None
        assert archive.namelist() == ["acme-1.csv"]
        return archive.read("acme-1.csv")


DECOMPRESSORS: dict[Compression, Callable[[bytes], bytes]] = {
    Compression.NONE: bytes,
    Compression.GZIP: gzip.decompress,
    Compression.ZIP: unzip,
}


@pytest.mark.soak_except("none-True", "zip-False")
@pytest.mark.parametrize("is_encrypted", [True, False])
@pytest.mark.parametrize("compression", Compression)
def test_compression_and_encryption_preserve_the_content(
    compression: Compression,
    is_encrypted: bool,  # noqa: FBT001 - passed by pytest
    tenant: Tenant,
    partner: GnuPG,
    key: str,
) -> None:
    rows = list(samples.edge_case_rows(2_000))
    samples.load(tenant, rows)

    file = build_file(tenant, compression=compression, pgp_keys=key if is_encrypted else "", name="acme-1.csv.zip.pgp")

    sent = read(file)
    assert (file.rows, file.bytes, file.sha256) == (2_000, len(sent), hashlib.sha256(sent).digest())
    assert (
        DECOMPRESSORS[compression](partner.decrypt(sent) if is_encrypted else sent) == samples.csv_file(rows).encode()
    )


def test_encrypted_build_writes_no_plaintext_to_disk(tenant: Tenant, spool: Path, key: str) -> None:
    samples.load(tenant, samples.edge_case_rows(20_000))
    seen: list[bytes] = []

    file = build_file(
        tenant, pgp_keys=key, progress=lambda *_: seen.extend(each.read_bytes() for each in spool.iterdir())
    )

    assert len(max(seen, key=len)) > 100_000
    assert not any(b"@example.org" in content for content in [*seen, read(file)])


def test_new_pgp_key_decrypts_files_during_key_rotation(tenant: Tenant, key: str, old_key: str) -> None:
    with run_gnupg() as colleague:
        new_key = colleague.make_key("new@partner.example")
        file = build_file(tenant, pgp_keys=key + old_key + new_key)
        assert colleague.decrypt(read(file)).startswith(b"external_id")


def test_encrypted_build_uses_constant_memory(tenant: Tenant, key: str) -> None:
    load_large_contacts(tenant, 1_300)
    before = psutil.Process().memory_info().rss
    sizes = []

    def measure(*_: int) -> None:
        sizes.append(psutil.Process().memory_info().rss)

    file = build_file(tenant, pgp_keys=key, progress=measure)

    assert file.bytes > 40_000_000
    assert max(sizes) - before < 15_000_000


def test_full_disk_fails_the_build_and_stops_the_encryption_process(tenant: Tenant, small_disk: Path, key: str) -> None:
    samples.load(tenant, samples.edge_case_rows(20_000))

    with pytest.raises(ExportBuildError, match=r"^The disk of the spool directory is full\."):
        build_file(tenant, pgp_keys=key)

    assert list(small_disk.iterdir()) == []
    assert find_encryption_pids() == []


def test_stopping_a_build_ends_the_encryption_process(tenant: Tenant, spool: Path, key: str) -> None:
    load_large_contacts(tenant)
    running = RunningBuild(tenant, pgp_keys=key, compression="gzip")
    running.wait_until_streaming()

    running.request_stop()

    assert isinstance(running.wait_for_result(), BuildStoppedError)
    assert (find_encryption_pids(), list(spool.iterdir())) == ([], [])


def test_killed_encryption_process_is_a_retryable_error(tenant: Tenant, spool: Path, key: str) -> None:
    samples.load(tenant, samples.edge_case_rows(20_000))

    def kill(*_: int) -> None:
        for pid in find_encryption_pids():
            os.kill(pid, signal.SIGKILL)

    with pytest.raises(BuildInterruptedError):
        build_file(tenant, pgp_keys=key, compression="zip", progress=kill)

    assert list(spool.iterdir()) == []


def test_encryption_process_outlasts_a_sigterm_to_every_process(tenant: Tenant, key: str) -> None:
    samples.load(tenant, samples.edge_case_rows(20_000))
    signalled = []

    def terminate(*_: int) -> None:
        for pid in find_encryption_pids():
            os.kill(pid, signal.SIGTERM)
            signalled.append(pid)

    file = build_file(tenant, pgp_keys=key, progress=terminate)

    assert signalled
    assert file.rows == 20_000


def find_encryption_pids() -> list[int]:
    """Return the PIDs of this process's encryption subprocesses."""
    return [each.pid for each in psutil.Process().children() if "encrypt_file" in " ".join(each.cmdline())]


def test_exports_are_held_while_all_pgp_keys_are_expired(tenant: Tenant, key: str, old_key: str) -> None:
    destination = DestinationFactory.create(tenant=tenant)
    approve(propose(destination, contract=make_contract(pgp_keys=old_key)))
    assert run_as("worker", evaluate_contract, get_active_version_id(destination)) == PolicyHold(EXPIRED_KEY)

    approve(propose(destination, contract=make_contract(pgp_keys=old_key + key)))
    assert isinstance(run_as("worker", evaluate_contract, get_active_version_id(destination)), Allow)


def test_pgp_key_description_shows_owner_fingerprint_and_expiry(key: str, old_key: str) -> None:
    (shown,) = describe_keys(key)

    assert "Partner <files@partner.example>, expires on " in shown
    assert len(shown.split()[0]) == 40
    assert find_expiry(old_key) is not None
    assert find_expiry(key + old_key) is None
    assert find_expiry("") is None


def test_pgp_key_expires_when_all_its_encryption_subkeys_have_expired(partner: GnuPG) -> None:
    fingerprint = next(describe_keys(partner.make_key("sub@partner.example", "never"))).split()[0]
    partner.run("--quick-set-expire", fingerprint, "20d", "*")
    expiring = partner.run("--armor", "--export", fingerprint).decode()

    expiry = find_expiry(expiring)

    assert expiry is not None
    assert timedelta(days=19) < expiry - datetime.now(UTC) <= timedelta(days=20)
    assert f"expires on {expiry:%-d %b %Y}" in next(describe_keys(expiring))

    partner.run("--quick-add-key", fingerprint, "cv25519", "encr", "never")
    assert find_expiry(partner.run("--armor", "--export", fingerprint).decode()) is None


def test_file_is_signed_after_a_signing_key_is_configured(
    tenant: Tenant, partner: GnuPG, key: str, settings: Any
) -> None:
    with run_gnupg() as sender:
        partner.run("--import", stdin=sender.make_key("exports@acme.example").encode())
        private = sender.run("--armor", "--export-secret-keys").decode()
    destination = DestinationFactory.create(tenant=tenant)
    approve(propose(destination, contract=make_contract(pgp_keys=key, signed=True)))
    destination.refresh_from_db()
    job = ExportFactory.create(destination=destination)
    assert evaluate_policy(job) == PolicyHold(NO_SIGNING_KEY)
    assert find_holds([job]) == {}, "the console never has the key"

    settings.EXPORTS = replace(get_settings(), signing_key=private)

    assert isinstance(evaluate_policy(job), Allow)
    sent = read(build_file(tenant, pgp_keys=key, signed=True))
    opened = partner.run("--status-fd", "1", "--decrypt", stdin=sent)
    assert b"GOODSIG" in opened
    assert b"exports@acme.example" in opened


def test_contract_accepts_only_public_encryption_keys(partner: GnuPG, key: str) -> None:
    secret = partner.run("--armor", "--export-secret-keys", "files@partner.example").decode()
    partner.run("--quick-gen-key", "signs@partner.example", "ed25519", "sign", "never")
    signing = partner.run("--armor", "--export", "signs@partner.example").decode()

    def get_error(text: str) -> str:
        with pytest.raises(ValidationError) as raised:
            make_contract(pgp_keys=text)
        return list_problems(raised.value)["pgp_keys"][0]

    assert get_error("nonsense") == get_error(key[:200]) == get_error(key.replace("PUBLIC", "SECRET"))
    assert "private key" in get_error(secret)
    assert "cannot encrypt" in get_error(signing)
    normalized: Any = make_contract(pgp_keys=f"  {key}\r\n").pgp_keys
    assert make_contract(pgp_keys=normalized).pgp_keys == normalized
