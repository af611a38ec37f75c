"""Tests for compatibility with restricted OpenSSH servers, Erlang's server and their tools."""

import os
import subprocess
from contextlib import closing
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from uuid import uuid4

import pytest

from exports.choices import Proof
from exports.delivery.proof_rules import Conclusion
from exports.errors import PartnerUnavailableError
from exports.support.credentials import Secret
from exports.transports.remote.session import RemoteFile
from exports.transports.remote.transport import get_remote_class
from exports.transports.sftp.client.keys import InvalidCredentialError, KeyType, generate_private_key, get_public_key
from tests.support.dependencies import require_program
from tests.support.sftp.connecting import run_test
from tests.support.sftp.partner import DeliveryAttempt, TestPartner
from tests.support.sftp.servers import run_erlang, run_openssh

HIDES_FILES = "ForceCommand internal-sftp -P stat,lstat,opendir"


def test_export_is_delivered_to_an_erlang_sftp_server(tmp_path: Path) -> None:
    with run_erlang(tmp_path) as partner:
        assert run_test(partner).problem == ""
        export = DeliveryAttempt(partner.with_terms(may_read=True))
        export.deliver_completely()
    assert partner.read_folder() == {export.file.name: export.content}


@pytest.mark.parametrize("existence_check", ["stat", "list", "not_allowed"])
def test_delivery_is_verified_by_download_if_the_server_hides_files(tmp_path: Path, existence_check: str) -> None:
    with run_openssh(tmp_path, HIDES_FILES) as partner:
        export = DeliveryAttempt(partner.with_terms(may_read=True, existence_check=existence_check))
        assert export.deliver_completely().proof is Proof.CONTENT
        assert export.replace().deliver().conclusion is Conclusion.ORIGINAL_DELIVERED
    assert partner.read_folder() == {export.file.name: export.content}


def test_file_is_not_sent_if_the_server_hides_files_and_the_contract_forbids_downloads(tmp_path: Path) -> None:
    with run_openssh(tmp_path, HIDES_FILES) as partner:
        with pytest.raises(PartnerUnavailableError, match="could not be proved"):
            DeliveryAttempt(partner).deliver()
        assert partner.read_folder() == {}
        assert run_test(partner).suggest_changes(partner.terms) == {
            "existence_check": "not_allowed",
            "may_read": True,
        }


def test_contract_accepts_ssh_keyscan_output_and_trailing_slashes(openssh: TestPartner) -> None:
    command = [require_program("ssh-keyscan"), "-t", "ed25519", "-p", str(openssh.terms.port), "127.0.0.1"]
    output = subprocess.check_output(command, stderr=subprocess.STDOUT, text=True, timeout=30)
    assert openssh.with_terms(host_keys=output.splitlines(), folder=f"{openssh.root}/").contract == openssh.contract


@pytest.mark.parametrize("key_type", KeyType)
def test_generated_ssh_key_is_accepted_by_openssh(tmp_path: Path, key_type: KeyType) -> None:
    secret = Secret(private_key=generate_private_key(key_type))
    with run_openssh(tmp_path) as partner:
        (tmp_path / "authorized_keys").write_text(get_public_key(secret))
        DeliveryAttempt(replace(partner, secret=secret)).deliver_completely()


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
