"""Tests for the high-water mark that `make run` keeps outside its directory."""

import uuid
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

import pytest
from django.db import connection
from django.db.models import F

from config.dev.stack import Stack
from config.embedded import high_water_mark
from config.embedded.high_water_mark import keep_high_water_mark
from exports.models import DatabaseIdentity, DatabaseRewind
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True)

Run = Callable[[str], None]


@pytest.fixture
def run(stack: Stack, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Run:
    """Return a function that keeps the mark for a named data directory, until the database has been read once."""
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(high_water_mark, "_RECORD_EVERY_SECONDS", 0.01)
    url = stack.postgres.url(database=connection.settings_dict["NAME"])
    record = high_water_mark._record
    rounds: list[None] = []
    monkeypatch.setattr(high_water_mark, "_record", lambda *arguments: rounds.append(record(*arguments)))

    def run(name: str) -> None:
        rounds.clear()
        with keep_high_water_mark(url, tmp_path / name, pytest.fail):
            wait_until(lambda: bool(rounds))

    return run


def move_last_check(hours: int) -> None:
    DatabaseIdentity.objects.update(checked_at=F("checked_at") + timedelta(hours=hours))


def test_only_an_older_state_of_the_same_installation_is_frozen(run: Run) -> None:
    run("run-data")
    run("run-data")
    run("moved")
    DatabaseIdentity.objects.update(installation_id=uuid.uuid4())
    move_last_check(-1)
    run("moved")
    assert not DatabaseRewind.objects.exists()

    move_last_check(-1)
    copied_at = DatabaseIdentity.objects.get().checked_at
    run("elsewhere")
    assert list(DatabaseRewind.objects.values_list("signals", "lost_from")) == [(["high_water_mark"], copied_at)]


def test_frozen_copy_leaves_the_mark_of_the_original(run: Run, tmp_path: Path) -> None:
    run("run-data")
    (mark,) = (tmp_path / "state/contact-exports").iterdir()
    original = mark.read_text()

    move_last_check(-1)
    run("copy")

    assert mark.read_text() == original


@pytest.mark.parametrize("state", ["file/state", "run-data/state"])
def test_unusable_state_directory_only_causes_a_warning(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, state: str
) -> None:
    (tmp_path / "file").touch()
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / state))
    lines: list[str] = []
    with keep_high_water_mark("postgresql://127.0.0.1:1/exports", tmp_path / "run-data", lines.append):
        assert "would not be detected" in lines[0]
