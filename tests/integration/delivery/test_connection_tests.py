"""Tests for the results of an SFTP connection test: findings, suggested contract changes and errors."""

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from config.embedded.directory import find_free_port
from exports.transports.sftp import connection_test, connections
from exports.transports.sftp.connection_test import run_connection_test
from exports.transports.sftp.report import SftpReport, StepName
from exports.transports.sftp.terms import ExistenceCheck, Publishing
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import make_key, public_line, run_openssh, run_proftpd

HIDES_FILES = "ForceCommand internal-sftp -P stat,lstat,fstat,opendir,readdir,read"


def run_test(partner: TestPartner, **contract: Any) -> tuple[SftpReport, dict[str, Any]]:
    """Run a connection test, and return a tuple: (test report, suggested changes to the contract)."""
    partner = partner.with_terms(**contract)
    report = run_connection_test(partner.contract, partial(connections.connect, secret=partner.secret))
    return report, report.suggest_changes(partner.terms)


def failed_steps(report: SftpReport) -> list[str]:
    return [step.name for step in report.steps if not step.passed]


@pytest.mark.representative
def test_connection_test_leaves_no_files_on_the_server(partner: TestPartner) -> None:
    partner.put("contacts-1.csv", b"unrelated")
    before = partner.names()

    report, changes = run_test(partner, may_read=True)

    assert (report.problem, changes) == ("", {})
    assert [step.name for step in report.steps] == list(StepName)
    (replaces,) = (step.text for step in report.steps if step.name == StepName.REPLACE)
    assert ("never replaces" in replaces) is (partner.name != "rclone")
    assert partner.names() == before


def test_connection_test_detects_that_the_server_hides_files(
    shared_directory: Path,
) -> None:
    with run_openssh(shared_directory / "box", HIDES_FILES) as partner:
        report, changes = run_test(partner)
        assert list(partner.root.iterdir()) == []
    assert "could not tell whether a file exists" in report.problem
    assert changes == {"existence_check": ExistenceCheck.NOT_ALLOWED, "accepted_is_delivered": True}


def test_direct_uploads_are_suggested_if_the_server_forbids_renaming(shared_directory: Path) -> None:
    forbidden = ("AllowOverwrite on", "<Limit RNFR RNTO>", "DenyAll", "</Limit>")
    with run_proftpd(shared_directory / "no-rename", *forbidden) as partner:
        report, changes = run_test(partner, may_read=True, temporary_folder=str(partner.root))
    assert failed_steps(report) == [StepName.RENAME]
    assert changes == {"publishing": Publishing.DIRECT, "temporary_folder": ""}


def test_connection_test_detects_that_the_server_forbids_deletion(shared_directory: Path) -> None:
    with run_openssh(shared_directory / "no-remove", "ForceCommand internal-sftp -P remove") as partner:
        report, changes = run_test(partner, may_read=True)
        left = [path.name for path in partner.root.iterdir()]
    assert changes == {"may_remove": False}
    assert failed_steps(report) == [StepName.REMOVE]
    assert all(name.startswith(".connection-test-") and name.endswith(".part") for name in left)


async def _change(request: str, _: FlakyFiles, *, after: str, change: Callable[[], None]) -> None:
    """Call `change` whenever the server completes an SFTP request of the given type."""
    if request == after:
        change()


@pytest.mark.parametrize(
    ("taken_after", "changes"),
    [
        ("close", {"publishing": Publishing.DIRECT, "immediate_pickup": True, "accepted_is_delivered": True}),
        ("rename", {"immediate_pickup": True}),
    ],
)
def test_connection_test_detects_that_the_partner_removes_files_immediately(
    tmp_path: Path, taken_after: str, changes: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(connection_test, "MAX_VISIBILITY_DELAY_SECONDS", 0.2)

    def take() -> None:
        for path in (tmp_path / "root").iterdir():
            path.unlink()

    takes = partial(_change, after=taken_after, change=take)
    with run_flaky_server(tmp_path / "root", Behaviour(after=takes)) as partner:
        report, found = run_test(partner, may_read=True)
    assert (bool(report.problem), found) == (taken_after == "close", changes)


def test_corrupted_upload_is_detected(tmp_path: Path) -> None:
    def damage() -> None:
        for path in (tmp_path / "root").iterdir():
            path.write_bytes(bytes(path.stat().st_size))

    damages = partial(_change, after="close", change=damage)
    with run_flaky_server(tmp_path / "root", Behaviour(after=damages)) as partner:
        report, changes = run_test(partner)
        assert list(partner.root.iterdir()) == []
    assert "damaged" in report.problem
    assert changes == {}


def test_report_is_partial_if_the_connection_drops(tmp_path: Path) -> None:
    async def drop(request: str, files: FlakyFiles) -> None:
        if request == "rename":
            await files.drop()

    reports: list[SftpReport] = []
    with run_flaky_server(tmp_path / "root", Behaviour(before=drop)) as partner:
        report = run_connection_test(
            partner.contract, partial(connections.connect, secret=partner.secret), reports.append
        )
    assert "connection broke" in report.problem
    assert [len(each.steps) for each in reports] == [*range(1, len(report.steps) + 1), len(report.steps)]


def test_report_includes_the_server_response_if_the_folder_is_missing(openssh: TestPartner) -> None:
    report, _ = run_test(openssh, folder="/nowhere")
    assert failed_steps(report) == [StepName.WRITE]
    assert "/nowhere: the server responded “No such file”" in report.problem


def test_connection_test_fails_and_reports_an_unknown_host_key(openssh: TestPartner) -> None:
    report, _ = run_test(openssh, host_keys=(public_line(make_key()),))
    assert failed_steps(report) == [StepName.CONNECT]
    assert report.offered_host_key.split()[:2] == openssh.terms.host_keys[0].split()[:2]


def test_refused_connection_is_reported(openssh: TestPartner) -> None:
    report, _ = run_test(openssh, port=find_free_port())
    assert "Connection refused" in report.problem


@pytest.mark.representative
@pytest.mark.parametrize("publishing", list(Publishing))
def test_connection_test_reports_whether_the_server_protects_existing_files(
    partner: TestPartner, publishing: Publishing
) -> None:
    report, _ = run_test(partner, publishing=publishing)

    assert report.refuses_taken_names is (partner.name != "rclone")
