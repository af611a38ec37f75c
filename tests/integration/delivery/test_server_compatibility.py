"""Tests for compatibility with restricted or unusual SFTP servers."""

import os
import subprocess
from contextlib import closing
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any
from uuid import uuid4

import asyncssh
import pytest

from exports.choices import HoldCause, Proof
from exports.delivery.evidence import ServerResponse
from exports.delivery.proof_rules import Conclusion
from exports.errors import PartnerUnavailableError
from exports.support.credentials import Secret
from exports.transports.remote.session import RemoteFile
from exports.transports.remote.transport import get_remote_class
from exports.transports.sftp import connections
from exports.transports.sftp.client.keys import InvalidCredentialError, KeyType, generate_private_key, get_public_key
from exports.transports.sftp.connection_test import run_connection_test
from exports.transports.sftp.report import SftpReport, StepName
from tests.support.dependencies import require_program
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.partner import DeliveryAttempt, TestPartner
from tests.support.sftp.servers import make_key, run_erlang, run_openssh

HIDES_FILES = "ForceCommand internal-sftp -P stat,lstat,opendir"


def run_test(partner: TestPartner) -> SftpReport:
    return run_connection_test(partner.contract, partial(connections.connect, secret=partner.secret))


def read_folder(partner: TestPartner) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in partner.root.iterdir()}


@pytest.mark.exhaustive
def test_export_is_delivered_to_an_erlang_sftp_server(tmp_path: Path) -> None:
    with run_erlang(tmp_path) as partner:
        assert run_test(partner).problem == ""
        export = DeliveryAttempt(partner.with_terms(may_read=True))
        export.deliver_completely()
    assert read_folder(partner) == {export.file.name: export.content}


@pytest.mark.parametrize("publishing", ["rename", "direct"])
def test_file_is_not_overwritten_even_if_the_server_requires_the_truncate_flag(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, publishing: str
) -> None:
    original_open = FlakyFiles.open

    async def require_trunc(self: FlakyFiles, path: bytes, flags: int, attributes: Any) -> Any:
        if flags & asyncssh.FXF_WRITE and not flags & asyncssh.FXF_TRUNC:
            raise asyncssh.SFTPFailure("Unknown flags")
        return await original_open(self, path, flags & ~asyncssh.FXF_EXCL, attributes)

    monkeypatch.setattr(FlakyFiles, "open", require_trunc)
    with run_flaky_server(tmp_path, Behaviour()) as partner:
        export = DeliveryAttempt(partner.with_terms(publishing=publishing))
        export.deliver_completely()
        with partner.session() as session:
            assert isinstance(session.create(export.file.name), ServerResponse)
    assert read_folder(partner) == {export.file.name: export.content}


@pytest.mark.parametrize("existence_check", ["stat", "list", "not_allowed"])
def test_delivery_is_verified_by_download_if_the_server_hides_files(tmp_path: Path, existence_check: str) -> None:
    with run_openssh(tmp_path, HIDES_FILES) as partner:
        export = DeliveryAttempt(partner.with_terms(may_read=True, existence_check=existence_check))
        assert export.deliver_completely().proof is Proof.CONTENT
        assert export.replace().deliver().conclusion is Conclusion.ORIGINAL_DELIVERED
    assert read_folder(partner) == {export.file.name: export.content}


@pytest.mark.exhaustive
def test_file_is_not_sent_if_the_server_hides_files_and_the_contract_forbids_downloads(tmp_path: Path) -> None:
    with run_openssh(tmp_path, HIDES_FILES) as partner:
        with pytest.raises(PartnerUnavailableError, match="could not be proved"):
            DeliveryAttempt(partner).deliver()
        assert read_folder(partner) == {}
        assert run_test(partner).suggest_changes(partner.terms) == {
            "existence_check": "not_allowed",
            "may_read": True,
        }


@pytest.mark.representative
@pytest.mark.parametrize("error", [asyncssh.SFTPOpUnsupported, asyncssh.SFTPPermissionDenied])
def test_agreed_overwrite_falls_back_from_posix_rename_to_standard_rename(
    tmp_path: Path, error: type[Exception]
) -> None:
    async def refuse(request: str, _files: FlakyFiles) -> None:
        if request == "posix_rename":
            raise error("Not here")
        if request == "rename":  # as on servers whose plain rename overwrites
            (partner.root / export.file.name).unlink()

    behaviour = Behaviour(before=refuse)
    with run_flaky_server(tmp_path, behaviour) as partner:
        export = DeliveryAttempt(partner.with_terms(may_read=True), may_overwrite=True)
        partner.put(export.file.name, b"damaged")
        export.deliver_completely()
    assert behaviour.requests.count("rename") == 1


def test_partner_is_put_on_hold_if_its_server_cannot_rename_files(tmp_path: Path) -> None:
    async def refuse(request: str, _files: FlakyFiles) -> None:
        if "rename" in request:
            raise asyncssh.SFTPOpUnsupported("Not here")

    with run_flaky_server(tmp_path, Behaviour(before=refuse)) as partner:
        export = DeliveryAttempt(partner.with_terms(immediate_pickup=True))
        assert export.deliver().conclusion is Conclusion.NOT_DELIVERED
    assert [cause for cause, _ in export.recorder.holds] == [HoldCause.PAUSED]


@pytest.mark.exhaustive
def test_connection_test_can_leave_the_delivery_folder_untouched(tmp_path: Path) -> None:
    (tmp_path / "live").mkdir()
    (tmp_path / "test").mkdir()
    behaviour = Behaviour()
    with run_flaky_server(tmp_path, behaviour) as partner:
        report = run_test(partner.with_terms(folder="/live", test_writes_files=False))
        assert [(step.name, step.passed) for step in report.steps] == [(StepName.CONNECT, True)]
        assert behaviour.requests == []

        modified_at = (tmp_path / "live").stat().st_mtime_ns
        assert run_test(partner.with_terms(folder="/live", temporary_folder="/live", test_folder="/test")).problem == ""
    assert behaviour.published
    assert (tmp_path / "live").stat().st_mtime_ns == modified_at


@pytest.mark.exhaustive
def test_contract_accepts_ssh_keyscan_output_and_trailing_slashes(openssh: TestPartner) -> None:
    command = [require_program("ssh-keyscan"), "-t", "ed25519", "-p", str(openssh.terms.port), "127.0.0.1"]
    output = subprocess.check_output(command, stderr=subprocess.STDOUT, text=True, timeout=30)
    assert openssh.with_terms(host_keys=output.splitlines(), folder=f"{openssh.root}/").contract == openssh.contract


@pytest.mark.representative
@pytest.mark.parametrize("key_type", KeyType)
def test_generated_ssh_key_is_accepted_by_openssh(tmp_path: Path, key_type: KeyType) -> None:
    secret = Secret(private_key=generate_private_key(key_type))
    with run_openssh(tmp_path) as partner:
        (tmp_path / "authorized_keys").write_text(get_public_key(secret))
        DeliveryAttempt(replace(partner, secret=secret)).deliver_completely()


@pytest.mark.parametrize("key_format", ["openssh", "rfc4716", "pkcs8-pem"])
def test_public_key_is_rejected_as_a_credential(key_format: str) -> None:
    with pytest.raises(InvalidCredentialError, match="This is a public key"):
        get_public_key(Secret(private_key=make_key().export_public_key(key_format).decode()))


def test_suggested_command_converts_a_putty_key(tmp_path: Path) -> None:
    generate = [require_program("puttygen"), "-t", "ed25519", "-o", "key.ppk", "--new-passphrase", "/dev/null"]
    subprocess.run(generate, cwd=tmp_path, check=True, timeout=30)
    with pytest.raises(InvalidCredentialError, match="PuTTY") as raised:
        get_public_key(Secret(private_key=(tmp_path / "key.ppk").read_text()))

    convert = str(raised.value).partition("“")[2].partition("”")[0]
    subprocess.run(convert.split(), cwd=tmp_path, check=True, timeout=30)

    assert get_public_key(Secret(private_key=(tmp_path / "key").read_text())).startswith("ssh-ed25519 ")


def test_login_script_that_prints_text_is_named_as_the_cause(tmp_path: Path) -> None:
    with run_openssh(tmp_path, "ForceCommand echo Welcome to Acme; exec cat") as partner:
        problem = run_test(partner).problem

    assert "printed text instead of starting SFTP" in problem
    assert "login scripts" in problem


def test_folder_is_listed_and_streamed_without_being_changed(tmp_path: Path) -> None:
    content = os.urandom(3_000_001)
    written_at = datetime(2026, 3, 1, 2, 30, tzinfo=UTC)
    with run_openssh(tmp_path, "ForceCommand internal-sftp -R") as partner:
        (partner.root / "archive").mkdir()
        (partner.root / "kontakte-märz.csv").write_bytes(content)
        os.utime(partner.root / "kontakte-märz.csv", (0, written_at.timestamp()))

        with closing(get_remote_class("sftp").open_folder(partner.terms, partner.secret, uuid4())) as folder:
            assert folder.list_files() == [RemoteFile("kontakte-märz.csv", len(content), written_at)]
            assert b"".join(folder.stream("kontakte-märz.csv")) == content
            with pytest.raises(PartnerUnavailableError, match="No such file"):
                list(folder.stream("missing.csv"))
            with pytest.raises(PartnerUnavailableError, match="cannot be listed"):
                folder.list_files("/missing")


def test_stream_is_complete_although_the_server_shortens_every_read(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def read(_self: FlakyFiles, file: Any, offset: int, size: int) -> bytes:
        return os.pread(file.fileno(), min(size, 10_000), offset)

    monkeypatch.setattr(FlakyFiles, "read", read)
    content = os.urandom(500_000)
    with run_flaky_server(tmp_path, Behaviour()) as partner, partner.session() as session:
        (partner.root / "contacts.csv").write_bytes(content)

        assert b"".join(session.stream("contacts.csv")) == content
