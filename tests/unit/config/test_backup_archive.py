"""An archive is complete and private or does not exist, and a damaged one is never opened."""

import errno
import os
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import IO

import pytest

from config.backups.archive import DUMP, BackupError, Manifest, open_archive, write_archive
from exports.database.schema import LAST_REPLACED

MANIFEST = Manifest(
    release="1.3.0", created_at=datetime(2030, 1, 1, tzinfo=UTC), postgres_version=18, migrations=[LAST_REPLACED]
)
SETTINGS = {"MASTER_SECRET": "it's $ecret", "PGP_SIGNING_KEY": "-----BEGIN\n\nabc=\n-----END"}


def write_rows(stream: IO[bytes]) -> None:
    stream.write(b"the rows")


@pytest.fixture(params=["hard links", "no hard links"])
def path(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    def refuse(*_: object) -> None:
        raise OSError(errno.EPERM, "Operation not permitted")

    if request.param == "no hard links":
        monkeypatch.setattr(os, "link", refuse)
    return tmp_path / "backup.zip"


def test_archive_is_private_and_appears_only_when_complete(path: Path) -> None:
    def write_dump(stream: IO[bytes]) -> None:
        (partial,) = path.parent.iterdir()
        assert (partial.suffix, partial.stat().st_mode & 0o777) == (".partial", 0o600)
        write_rows(stream)

    write_archive(path, MANIFEST, SETTINGS, write_dump)

    assert list(path.parent.iterdir()) == [path]
    assert path.stat().st_mode & 0o777 == 0o600
    with open_archive(path) as archive:
        assert (archive.manifest, archive.settings, archive.file.read(DUMP)) == (MANIFEST, SETTINGS, b"the rows")


def test_archive_does_not_replace_a_file_that_appears_meanwhile(path: Path) -> None:
    def write_dump(_: IO[bytes]) -> None:
        path.write_text("another backup")

    with pytest.raises(OSError):  # noqa: PT011 - the error depends on the file system
        write_archive(path, MANIFEST, SETTINGS, write_dump)

    assert [file.read_text() for file in path.parent.iterdir()] == ["another backup"]


def test_failed_dump_leaves_no_file(tmp_path: Path) -> None:
    def write_dump(stream: IO[bytes]) -> None:
        write_rows(stream)
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        write_archive(tmp_path / "backup.zip", MANIFEST, SETTINGS, write_dump)

    assert list(tmp_path.iterdir()) == []


def test_damaged_archive_is_refused_unless_its_content_is_intact(tmp_path: Path) -> None:
    path = tmp_path / "backup.zip"
    write_archive(path, MANIFEST, SETTINGS, write_rows)
    content = path.read_bytes()

    flipped = [content[:at] + bytes([byte ^ 1]) + content[at + 1 :] for at, byte in enumerate(content)]
    truncated = [content[:length] for length in range(0, len(content), 50)]

    for number, damaged in enumerate(flipped + truncated):
        path = tmp_path / f"{number}.zip"
        path.write_bytes(damaged)
        with suppress(BackupError), open_archive(path) as archive:
            assert (archive.manifest, archive.settings) == (MANIFEST, SETTINGS)
            assert archive.file.read(DUMP) == b"the rows"


def test_archive_from_a_newer_release_is_refused(tmp_path: Path) -> None:
    manifest = MANIFEST.model_copy(update={"migrations": [LAST_REPLACED, "9999_future"]})
    write_archive(tmp_path / "backup.zip", manifest, SETTINGS, write_rows)

    with pytest.raises(BackupError, match=r"newer release.*9999_future"), open_archive(tmp_path / "backup.zip"):
        pass


def test_archive_from_before_release_1_3_is_refused(tmp_path: Path) -> None:
    manifest = MANIFEST.model_copy(update={"migrations": ["0001_tables", "0018_sources"]})
    write_archive(tmp_path / "backup.zip", manifest, SETTINGS, write_rows)

    with pytest.raises(BackupError, match=r"Restore it with version 1\.3"), open_archive(tmp_path / "backup.zip"):
        pass


def test_archive_carries_only_known_settings_that_name_no_location(tmp_path: Path) -> None:
    hostile = dict.fromkeys(("BACKUP_DIR", "DATABASE_URL", "LD_PRELOAD", "MAIL_URL_FILE", "PYTHONPATH"), "/evil")
    write_archive(tmp_path / "backup.zip", MANIFEST, SETTINGS | hostile, write_rows)

    with open_archive(tmp_path / "backup.zip") as archive:
        assert (archive.settings, archive.ignored_settings) == (SETTINGS, list(hostile))
