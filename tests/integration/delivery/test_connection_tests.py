"""What a connection test finds out about servers, what it suggests, and how it ends when something is wrong."""

import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from exports.contracts.connection_report import ConnectionReport, StepName
from exports.contracts.delivery import ExistenceCheck, Publishing
from exports.delivery import connection_test, connections
from exports.delivery.connection_test import run_connection_test
from tests.support.sftp.flaky_server import Behaviour, Files, run_flaky_server
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import free_port, make_key, public_line, run_openssh, run_proftpd

IN_TIME_SECONDS = 3.0 * 3
"""Three seconds at a near server, on a machine that others keep busy."""
SHOWS_NOTHING = "ForceCommand internal-sftp -P stat,lstat,fstat,opendir,readdir,read"


def examine(partner: TestPartner, **contract: Any) -> tuple[ConnectionReport, dict[str, Any]]:
    """Test the connection; return the report and the suggested changes of the contract."""
    partner = partner.agree(**contract)
    report = run_connection_test(partner.contract, partial(connections.connect, secret=partner.secret))
    return report, report.suggest_changes(partner.contract)


def failed_steps(report: ConnectionReport) -> list[StepName]:
    return [step.name for step in report.steps if not step.passed]


def test_real_servers_are_tested_in_time_and_left_as_they_were(partner: TestPartner) -> None:
    partner.put("contacts-1.csv", b"somebody's")
    before, began = partner.names(), time.monotonic()

    report, changes = examine(partner, may_read=True)

    assert time.monotonic() - began < IN_TIME_SECONDS
    assert (report.problem, changes) == ("", {})
    assert [step.name for step in report.steps] == list(StepName)
    (replaces,) = (step.text for step in report.steps if step.name is StepName.REPLACE)
    assert ("never replaces" in replaces) is (partner.name != "rclone")
    assert partner.names() == before


def test_a_folder_that_shows_nothing_suggests_not_to_look(open_path: Path) -> None:
    with run_openssh(open_path / "box", SHOWS_NOTHING) as partner:
        report, changes = examine(partner)
        assert list(partner.root.iterdir()) == []
    assert report.problem == ""
    assert changes == {"existence_check": ExistenceCheck.NOT_ALLOWED}


def test_files_that_cannot_be_renamed_suggest_to_write_directly(open_path: Path) -> None:
    forbidden = ("AllowOverwrite on", "<Limit RNFR RNTO>", "DenyAll", "</Limit>")
    with run_proftpd(open_path / "no-rename", *forbidden) as partner:
        report, changes = examine(partner, may_read=True, temporary_folder=str(partner.root))
    assert failed_steps(report) == [StepName.RENAME]
    assert changes == {"publishing": Publishing.DIRECT, "temporary_folder": ""}


def test_files_that_cannot_be_removed_are_reported(open_path: Path) -> None:
    with run_openssh(open_path / "no-remove", "ForceCommand internal-sftp -P remove") as partner:
        report, changes = examine(partner, may_read=True)
        left = [path.name for path in partner.root.iterdir()]
    assert changes == {"may_remove": False}
    assert failed_steps(report) == [StepName.REMOVE]
    assert all(name.startswith(".connection-test-") and name.endswith(".part") for name in left)


async def _change(request: str, _: Files, *, after: str, change: Callable[[], None]) -> None:
    """Change something at the partner right after a request."""
    if request == after:
        change()


@pytest.mark.parametrize(
    ("taken_after", "changes"),
    [
        ("close", {"publishing": Publishing.DIRECT, "immediate_pickup": True}),
        ("rename", {"immediate_pickup": True}),
    ],
)
def test_files_that_are_taken_at_once_are_noticed(
    tmp_path: Path, taken_after: str, changes: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(connection_test, "MAX_VISIBILITY_DELAY_SECONDS", 0.2)

    def take() -> None:
        for path in (tmp_path / "root").iterdir():
            path.unlink()

    takes = partial(_change, after=taken_after, change=take)
    with run_flaky_server(tmp_path / "root", Behaviour(after=takes)) as partner:
        report, found = examine(partner, may_read=True)
    assert (report.problem, found) == ("", changes)


def test_a_server_that_damages_files_is_found_out(tmp_path: Path) -> None:
    def damage() -> None:
        for path in (tmp_path / "root").iterdir():
            path.write_bytes(bytes(path.stat().st_size))

    damages = partial(_change, after="close", change=damage)
    with run_flaky_server(tmp_path / "root", Behaviour(after=damages)) as partner:
        report, changes = examine(partner)
        assert list(partner.root.iterdir()) == []
    assert "damaged" in report.problem
    assert changes == {}


def test_a_connection_that_breaks_ends_the_test_with_what_was_found_until_then(tmp_path: Path) -> None:
    async def drop(request: str, files: Files) -> None:
        if request == "rename":
            await files.drop()

    reports: list[ConnectionReport] = []
    with run_flaky_server(tmp_path / "root", Behaviour(before=drop)) as partner:
        report = run_connection_test(
            partner.contract, partial(connections.connect, secret=partner.secret), reports.append
        )
    assert "connection broke" in report.problem
    assert [len(each.steps) for each in reports] == [*range(1, len(report.steps) + 1), len(report.steps)]


def test_a_missing_folder_is_named_with_the_servers_words(openssh: TestPartner) -> None:
    report, _ = examine(openssh, folder="/nowhere")
    assert failed_steps(report) == [StepName.WRITE]
    assert "/nowhere: the server responded “No such file”" in report.problem


def test_an_unknown_host_key_is_offered_for_comparison(openssh: TestPartner) -> None:
    report, _ = examine(openssh, host_keys=(public_line(make_key()),))
    assert failed_steps(report) == [StepName.CONNECT]
    assert report.offered_host_key.split()[:2] == openssh.contract.host_keys[0].split()[:2]


def test_a_server_that_is_not_there_is_reported(openssh: TestPartner) -> None:
    report, _ = examine(openssh, port=free_port())
    assert "Connection refused" in report.problem
