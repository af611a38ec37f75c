"""The command behind `make backup`."""

from argparse import ArgumentParser
from contextlib import AbstractContextManager, nullcontext
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError

from config.backups import database
from config.backups.archive import DAILY_PREFIX, ENCRYPTED_SUFFIX, list_daily_backups
from config.env import BASE_DIR, read_environment
from config.local_installation import SETTINGS_FILE, find_embedded_installation, load_defaults, read_env_file
from config.management.base import ArchiveCommand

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
        opening = _open_database(find_embedded_installation())
        environment, export_settings = read_environment()
        if path is None:
            path = BASE_DIR / Path(environment.backup_dir or "backups").expanduser()
            path.mkdir(mode=0o700, exist_ok=True)
        if daily and not (export_settings.daily_backups and path.is_dir()):
            raise CommandError("--daily needs a directory, and the number of backups to keep in EXPORT_DAILY_BACKUPS.")
        suffix = ENCRYPTED_SUFFIX if environment.backup_pgp_key else ""
        name = f"{DAILY_PREFIX if daily else 'contact-exports-'}{datetime.now(UTC):%Y%m%dT%H%M%SZ}.zip{suffix}"
        file = _choose_file(path.expanduser(), name)
        with opening as url:
            unreadable = database.back_up(url, file)
        self.report(f"Wrote {file} ({file.stat().st_size / 1e6:,.1f} MB).")
        self.report(ENCRYPTED if suffix else UNENCRYPTED)
        if unreadable:
            raise CommandError(
                f"Its keys cannot decrypt {unreadable} of the stored credentials. "
                "Set MASTER_SECRET and CREDENTIAL_KEYS as the application has them, and back up again."
            )
        if daily:
            _delete_old_backups(file, export_settings.daily_backups)


def _delete_old_backups(newest: Path, keep: int) -> None:
    others = [file for file in list_daily_backups(newest.parent) if file != newest]
    abandoned = newest.parent.glob(f".{DAILY_PREFIX}*.partial")  # A killed backup leaves its data there.
    for file in (*others[keep - 1 :], *abandoned):
        file.unlink()


def _choose_file(path: Path, name: str) -> Path:
    if path.is_dir():
        path /= name
    if path.exists():
        raise CommandError(f"{path} exists, and a backup never replaces a file. Choose another name.")
    if not path.parent.is_dir():
        raise CommandError(f"The directory {path.parent} does not exist.")
    return path.absolute()


def _open_database(directory: Path | None) -> AbstractContextManager[str]:
    if directory is None:
        if url := read_environment()[0].get_role_url("owner"):
            return nullcontext(url)
        raise CommandError("Set DATABASE_URL and MASTER_SECRET, or MIGRATION_DATABASE_URL.")
    if not (directory / SETTINGS_FILE).exists():
        raise CommandError(f"{directory} has no installation. Set RUN_DIR, or DATABASE_URL and MASTER_SECRET.")
    load_defaults(read_env_file(directory / SETTINGS_FILE))
    from config.embedded.backups import open_database  # noqa: PLC0415 - only `make run` has the embedded servers

    return open_database(directory)
