"""The command behind `make backup`."""

from argparse import ArgumentParser
from contextlib import AbstractContextManager, nullcontext
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError

from config.backups import database
from config.backups.archive import DAILY_PREFIX, ENCRYPTED_SUFFIX, PREFIX, describe_plain_archives, list_daily_backups
from config.env import read_environment, read_variable
from config.local_installation import (
    BACKUPS_DIRECTORY,
    get_backup_directory,
    is_database_configured,
    load_installation_settings,
)
from config.management.base import ArchiveCommand
from exports.support.program import WORK_DIR, locate_page
lazy from config.embedded import backups, integrity  # Only `run` needs this package.

UNENCRYPTED = (
    "It contains personal data and the installation's secrets, unencrypted. "
    "Keep it on another machine, and protect it like the database."
)
ENCRYPTED = "It is encrypted with BACKUP_PGP_KEY. Keep it on another machine. A restore needs the private key."


class Command(ArchiveCommand):
    """Write the database and the settings to one archive. The application may be running or stopped."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument(
            "path", nargs="?", type=Path, metavar="TO", help="a new file or an existing directory; default: BACKUP_DIR"
        )
        parser.add_argument("--daily", action="store_true", help="keep only the last EXPORT_DAILY_BACKUPS of this kind")

    def handle(self, *_: Any, path: Path | None, daily: bool, **__: Any) -> None:
        run_directory = load_installation_settings()
        # This checks the installation at once, but a stopped server starts only in the `with` block.
        opening = _open_database(run_directory)
        environment, export_settings = read_environment()
        if daily and not export_settings.daily_backups:
            raise CommandError("Daily backups are off. Set EXPORT_DAILY_BACKUPS to the number of archives to keep.")

        target = path.expanduser() if path else _prepare_directory(run_directory, is_daily=daily)
        if daily and not target.is_dir():
            raise CommandError(f"--daily needs an existing directory, and {target} is not one.")
        is_encrypted = bool(environment.backup_pgp_key)
        file = _choose_file(target, _make_name(is_daily=daily, is_encrypted=is_encrypted))

        with opening as url:
            unreadable = database.back_up(url, file)
            installed_at = database.read_installation_time(url)
        self.report(f"Wrote {file} ({file.stat().st_size / 1e6:,.1f} MB).")
        self.report(ENCRYPTED if is_encrypted else UNENCRYPTED)
        if unreadable:
            raise CommandError(
                f"Its keys cannot decrypt {unreadable} of the stored credentials. "
                "Set MASTER_SECRET and CREDENTIAL_KEYS as the application has them, and back up again."
            )

        if daily:
            directories = [file.parent]
            if path is None:
                # The archives from before BACKUP_DIR was set must expire too.
                directories.append((run_directory or WORK_DIR) / BACKUPS_DIRECTORY)
            self._delete_old_backups(directories, file, export_settings.daily_backups, installed_at)
        if is_encrypted and (warning := describe_plain_archives(run_directory)):
            self.report(warning)

    def _delete_old_backups(self, directories: list[Path], newest: Path, keep: int, installed_at: datetime) -> None:
        """Delete all but `keep` daily archives. The one just written stays, even if the clock was wrong."""
        earlier = [file for file in list_daily_backups(*directories) if not file.samefile(newest)]
        for file in earlier[keep - 1 :]:
            if file.stat().st_mtime < installed_at.timestamp():
                # It may be all that is left of a lost database.
                self.report(f"Kept {file}, because it is older than this installation.")
            else:
                file.unlink()

        for directory in directories:
            for file in directory.glob(f".{DAILY_PREFIX}*.partial"):  # A killed backup leaves its data there.
                file.unlink()


def _prepare_directory(run_directory: Path | None, *, is_daily: bool) -> Path:
    """Return the directory for an archive if the command names none, and create it if necessary."""
    if run_directory is None:
        directory = get_backup_directory()
        # Created below an empty mount point, it would quietly collect the backups on the wrong disk.
        if read_variable("BACKUP_DIR") and not directory.exists():
            raise CommandError(f"BACKUP_DIR, {directory}, does not exist. Mount its disk, or create it if it is new.")
        directory.mkdir(mode=0o700, exist_ok=True)
        return directory

    directory = get_backup_directory(run_directory if is_daily else WORK_DIR)
    integrity.check_disk(directory)
    directory.mkdir(mode=0o700, exist_ok=True)
    integrity.remember_disk(directory)
    return directory


def _make_name(*, is_daily: bool, is_encrypted: bool) -> str:
    prefix = DAILY_PREFIX if is_daily else PREFIX
    name = f"{prefix}{datetime.now(UTC):%Y%m%dT%H%M%SZ}.zip"
    if is_encrypted:
        name += ENCRYPTED_SUFFIX
    return name


def _choose_file(path: Path, name: str) -> Path:
    if path.is_dir():
        path /= name
    if path.exists():
        raise CommandError(f"{path} exists, and a backup never replaces a file. Choose another name.")
    if not path.parent.is_dir():
        raise CommandError(f"The directory {path.parent} does not exist.")
    return path.absolute()


def _open_database(run_directory: Path | None) -> AbstractContextManager[str]:
    if run_directory is None or is_database_configured():
        environment, _ = read_environment()
        if url := environment.get_role_url("owner"):
            return nullcontext(url)
        raise CommandError("Set DATABASE_URL and MASTER_SECRET, or MIGRATION_DATABASE_URL.")
    if not run_directory.exists():
        raise CommandError(
            f"{run_directory} has no installation. If it is in another directory, set RUN_DIR. "
            f"For other kinds of installation, see {locate_page('guides/back-up-and-restore.md')}."
        )

    integrity.check_data(run_directory)
    return backups.open_database(run_directory)
