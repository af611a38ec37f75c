"""Tests for what a connection test reports about OpenSSH, ProFTPD and rclone."""

from pathlib import Path

import pytest

from config.embedded.directory import find_free_port
from exports.transports.sftp.report import SftpReport, StepName
from exports.transports.sftp.terms import ExistenceCheck, Publishing
from tests.support.sftp.connecting import get_advice
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import make_key, public_line, run_openssh, run_proftpd

HIDES_FILES = "ForceCommand internal-sftp -P stat,lstat,fstat,opendir,readdir,read"


def failed_steps(report: SftpReport) -> list[str]:
    return [step.name for step in report.steps if not step.passed]


@pytest.mark.soak_except("openssh", "rclone-cached")
def test_connection_test_leaves_no_files_on_the_server(partner: TestPartner) -> None:
    partner.put("contacts-1.csv", b"unrelated")
    before = partner.names()

    report, changes = get_advice(partner, may_read=True)

    assert (report.problem, changes) == ("", {})
    assert [step.name for step in report.steps] == list(StepName)
    (replaces,) = (step.text for step in report.steps if step.name == StepName.REPLACE)
    assert ("never replaces" in replaces) is (partner.name != "rclone")
    assert partner.names() == before


def test_connection_test_detects_that_the_server_hides_files(
    server_directory: Path,
) -> None:
    with run_openssh(server_directory / "box", HIDES_FILES) as partner:
        report, changes = get_advice(partner)
        assert list(partner.root.iterdir()) == []
    assert "could not tell whether a file exists" in report.problem
    assert changes == {"existence_check": ExistenceCheck.NOT_ALLOWED, "accepted_is_delivered": True}


def test_direct_uploads_are_suggested_if_the_server_forbids_renaming(server_directory: Path) -> None:
    forbidden = ("AllowOverwrite on", "<Limit RNFR RNTO>", "DenyAll", "</Limit>")
    with run_proftpd(server_directory / "no-rename", *forbidden) as partner:
        report, changes = get_advice(partner, may_read=True, temporary_folder=str(partner.root))
    assert failed_steps(report) == [StepName.RENAME]
    assert changes == {"publishing": Publishing.DIRECT, "temporary_folder": ""}


def test_connection_test_detects_that_the_server_forbids_deletion(server_directory: Path) -> None:
    with run_openssh(server_directory / "no-remove", "ForceCommand internal-sftp -P remove") as partner:
        report, changes = get_advice(partner, may_read=True)
        left = [path.name for path in partner.root.iterdir()]
    assert changes == {"may_remove": False}
    assert failed_steps(report) == [StepName.REMOVE]
    assert all(name.startswith(".connection-test-") and name.endswith(".part") for name in left)


def test_report_includes_the_server_response_if_the_folder_is_missing(openssh: TestPartner) -> None:
    report, _ = get_advice(openssh, folder="/nowhere")
    assert failed_steps(report) == [StepName.WRITE]
    assert "/nowhere: the server responded “No such file”" in report.problem


def test_connection_test_fails_and_reports_an_unknown_host_key(openssh: TestPartner) -> None:
    report, _ = get_advice(openssh, host_keys=(public_line(make_key()),))
    assert failed_steps(report) == [StepName.CONNECT]
    assert report.offered_host_key.split()[:2] == openssh.terms.host_keys[0].split()[:2]


def test_refused_connection_is_reported(openssh: TestPartner) -> None:
    report, _ = get_advice(openssh, port=find_free_port())
    assert "Connection refused" in report.problem


@pytest.mark.parametrize("publishing", list(Publishing))
def test_connection_test_reports_whether_the_server_protects_existing_files(
    partner: TestPartner, publishing: Publishing
) -> None:
    report, _ = get_advice(partner, publishing=publishing)

    assert report.refuses_taken_names is (partner.name != "rclone")
