"""Tests for the results of an SFTP connection test: findings, suggested contract changes and errors."""

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from exports.transports.sftp import connections, new_files
from exports.transports.sftp.connection_test import run_connection_test
from exports.transports.sftp.report import SftpReport
from exports.transports.sftp.terms import Publishing
from tests.support.sftp.connecting import get_advice
from tests.support.sftp.flaky_server import Behaviour, FlakyFiles, run_flaky_server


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
    monkeypatch.setattr(new_files, "MAX_VISIBILITY_DELAY_SECONDS", 0.2)

    def take() -> None:
        for path in (tmp_path / "root").iterdir():
            path.unlink()

    takes = partial(_change, after=taken_after, change=take)
    with run_flaky_server(tmp_path / "root", Behaviour(after=takes)) as partner:
        report, found = get_advice(partner, may_read=True)
    assert (bool(report.problem), found) == (taken_after == "close", changes)


def test_corrupted_upload_is_detected(tmp_path: Path) -> None:
    def damage() -> None:
        for path in (tmp_path / "root").iterdir():
            path.write_bytes(bytes(path.stat().st_size))

    damages = partial(_change, after="close", change=damage)
    with run_flaky_server(tmp_path / "root", Behaviour(after=damages)) as partner:
        report, changes = get_advice(partner)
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
