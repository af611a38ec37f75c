"""An installation of `make run` that has lost a part refuses to start. `tests/e2e/dev/test_backups.py` recovers one."""

import os
import shutil
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

import pytest

from config.embedded.installation import run_installation
from config.embedded.integrity import check_installation, remember_disk
from config.embedded.processes import DevstackError, Processes
from config.local_installation import read_env_file

ARCHIVE = "backups/contact-exports-daily-20270131T020000Z.zip"
FILES = {
    "settings.env": f"MASTER_SECRET={'m' * 32}\n",
    "passwords-and-ports.json": '{"postgres": "secret", "postgres port": 23001}',
    "postgres/data/PG_VERSION": "18\n",
    "logs/serve.log": "",
    "env": "",
    ARCHIVE: "",
}


@pytest.fixture
def directory(tmp_path: Path) -> Iterator[Path]:
    path = tmp_path / "disk/run-data"
    for name, text in FILES.items():
        (path / name).parent.mkdir(parents=True, exist_ok=True)
        (path / name).write_text(text)
    with mock.patch.dict(os.environ, {"XDG_STATE_HOME": str(tmp_path / "state")}, clear=True):
        yield path


def read_refusal(directory: Path) -> str:
    before = set(directory.parent.rglob("*"))
    with pytest.raises(DevstackError) as refusal:
        run_installation(directory, pytest.fail)
    assert set(directory.parent.rglob("*")) == before
    return str(refusal.value)


@pytest.mark.parametrize(
    ("lost", "advice"),
    [
        ("postgres", ARCHIVE),
        ("postgres/data", ARCHIVE),
        ("postgres/data/PG_VERSION", ARCHIVE),
        ("postgres passwords-and-ports.json logs", ARCHIVE),
        ("postgres passwords-and-ports.json backups", "has no daily backup"),
        ("postgres logs backups", "has no daily backup"),
        ("settings.env", "Do not generate a new secret"),
        ("settings.env postgres", "Do not generate a new secret"),
        ("passwords-and-ports.json", "make backup"),
    ],
)
def test_lost_part_is_not_created_again(directory: Path, tmp_path: Path, lost: str, advice: str) -> None:
    for name in lost.split():
        shutil.move(directory / name, tmp_path)

    assert advice in read_refusal(directory)


@pytest.mark.parametrize("name", ["settings.env", "passwords-and-ports.json"])
def test_emptied_file_counts_as_lost(directory: Path, name: str) -> None:
    (directory / name).write_text("")

    assert "has lost" in read_refusal(directory)


@pytest.mark.parametrize("part", ["postgres", "."])
def test_link_to_an_unmounted_disk_names_the_disk(directory: Path, part: str) -> None:
    shutil.rmtree(directory / part)
    (directory / part).symlink_to("/mnt/unmounted/exports")

    refusal = read_refusal(directory)

    assert "/mnt/unmounted/exports" in refusal
    assert "delete" not in refusal


def test_directory_on_an_unmounted_disk_is_not_taken_for_a_new_one(directory: Path) -> None:
    with mock.patch("os.path.ismount", lambda path: Path(path) == directory.parent):
        remember_disk(directory)
        shutil.rmtree(directory)
        check_installation(directory)  # The disk is there, so the directory was deleted on purpose.

    assert f"{directory.parent}, which is not mounted" in read_refusal(directory)


def test_interrupted_first_start_can_be_repeated(directory: Path) -> None:
    for name in ("postgres/data", "logs", "backups"):
        shutil.rmtree(directory / name)
    (directory / "passwords-and-ports.json").write_text('{"postgres": "secret"}')

    check_installation(directory)


def start_until_setup(directory: Path) -> None:
    with (
        mock.patch("config.embedded.installation._start_servers", return_value=[]),
        mock.patch("os.sync"),
        mock.patch.object(Processes, "run", side_effect=InterruptedError),
        pytest.raises(InterruptedError),
    ):
        run_installation(directory, print)


def test_settings_written_before_the_first_start_get_a_secret_and_reach_commands(directory: Path) -> None:
    shutil.rmtree(directory)
    directory.mkdir()
    (directory / "settings.env").write_text("PGSSLROOTCERT=/etc/ssl/db.pem")

    start_until_setup(directory)

    settings = read_env_file(directory / "settings.env")
    assert settings.keys() == {"MASTER_SECRET", "PGSSLROOTCERT"}
    assert settings.items() <= read_env_file(directory / "env").items()


@pytest.mark.parametrize("prepared", ["", "PGSSLROOTCERT=/etc/ssl/db.pem"])
def test_first_start_stores_the_secret_that_it_uses(directory: Path, prepared: str) -> None:
    shutil.rmtree(directory)
    if prepared:
        directory.mkdir()
        (directory / "settings.env").write_text(prepared)
    secret = "a secret from the administrator's shell"
    os.environ["MASTER_SECRET"] = secret

    start_until_setup(directory)

    assert read_env_file(directory / "settings.env")["MASTER_SECRET"] == secret
