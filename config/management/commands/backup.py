"""The command behind `make backup`."""

from argparse import ArgumentParser
from contextlib import AbstractContextManager, nullcontext
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError

from config.backups import database
from config.env import BASE_DIR, read_environment
from config.local_installation import SETTINGS_FILE, find_embedded_installation, load_defaults, read_env_file
from config.management.base import ArchiveCommand

DEFAULT_DIRECTORY = BASE_DIR / "backups"


class Command(ArchiveCommand):
    """Write the database and the settings to one archive. The application may be running or stopped."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument(
            "path", nargs="?", type=Path, metavar="TO", help="a new file or an existing directory; default: backups"
        )

    def handle(self, *_: Any, path: Path | None, **__: Any) -> None:
        file = _choose_file(path)
        with _open_database(find_embedded_installation()) as url:
            unreadable = database.back_up(url, file)
        self.report(f"Wrote {file} ({file.stat().st_size / 1e6:,.1f} MB).")
        self.report(
            "It contains personal data and the installation's secrets, unencrypted. "
            "Keep it on another machine, and protect it like the database."
        )
        if unreadable:
            raise CommandError(
                f"Its keys cannot decrypt {unreadable} of the stored credentials. "
                "Set MASTER_SECRET and CREDENTIAL_KEYS as the application has them, and back up again."
            )


def _choose_file(path: Path | None) -> Path:
    if path is None:
        path = DEFAULT_DIRECTORY
        path.mkdir(mode=0o700, exist_ok=True)
    path = path.expanduser()
    if path.is_dir():
        path /= f"contact-exports-{datetime.now(UTC):%Y%m%dT%H%M%SZ}.zip"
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
