"""Refuses an installation of `make run` that has lost a part.

Each part is created when it is missing, which is right only at the first start. Later, the result would be an empty
installation that has forgotten every objection, or a new secret that decrypts nothing. These checks run before the
directory is opened, so a refusal changes nothing in it.
"""

import hashlib
import os
import shlex
from contextlib import suppress
from pathlib import Path

from config.backups.archive import list_daily_backups
from config.embedded.directory import STATE_FILE, read_state
from config.embedded.high_water_mark import get_state_directory
from config.embedded.postgres import ADMIN, read_data_version
from config.embedded.processes import DevstackError
from config.env import read_variable
from config.local_installation import BACKUPS_DIRECTORY, RESTORING_FILE, SETTINGS_FILE, get_backup_directory
from exports.support.program import format_command, locate_page

_GUIDE = locate_page("guides/back-up-and-restore.md")

_NOT_MOUNTED = """\
{path} was on the disk at {disk}, which is not mounted. Mount it, and try again.
If the disk is lost and held the database, follow {guide}.
To start with an empty directory instead, delete the note {note}."""

_NO_SETTINGS = """\
{path} has lost its {lost}. Nothing was changed. Keep the directory.
Do not generate a new secret, because it could not decrypt the stored credentials. Every backup has the settings.
Put the path of the newest one, which may be in {backups}, into this command:

    (umask 077; unzip -p ARCHIVE settings.env >>{settings})

Decrypt a .gpg archive first. If you had set BACKUP_DIR, DATABASE_URL, BROKER_URL or EXPORT_SPOOL_DIR, add it again.
Without a backup, copy the line with MASTER_SECRET from {path}/env."""

_NO_DATABASE = """\
The database of {path} is missing from {database}. Nothing was changed.
If it is on another disk, mount that disk. If it is on a server of your own, set DATABASE_URL again.
If it is lost, follow {guide}. {backup}
Keep {path}, because it holds the master secret."""

_NO_STATE_FILE = """\
{path} has lost the database's password, which was in {file}. Nothing was changed.
Put that file back. If you have no copy, these commands move all data into a directory with new passwords:

    {backup}
    mv {path} {path}-damaged
    {restore}

If your backups are encrypted, the last one asks you to decrypt the archive first.
Then continue at step 4 of {guide}."""


def check_installation(path: Path) -> None:
    """Raise DevstackError unless the installation is complete or has yet to be created. Load its settings first."""
    check_data(path)
    if read_variable("DATABASE_URL"):
        return
    if _has_database(path) and ADMIN not in read_state(path):
        raise _explain_lost_password(path)


def check_data(path: Path) -> None:
    """Raise DevstackError if the installation has lost what a backup contains: its settings or its database."""
    check_disk(path)
    if (path / RESTORING_FILE).exists():
        raise DevstackError(f"The restore into {path} did not finish. Run `{format_command('restore')}` again.")
    if not has_been_used(path):
        return

    if not (path / SETTINGS_FILE).exists():
        raise _explain_lost_settings(path, SETTINGS_FILE)
    if not read_variable("MASTER_SECRET"):
        raise _explain_lost_settings(path, "MASTER_SECRET")
    if not read_variable("DATABASE_URL") and not _has_database(path):
        raise _explain_lost_database(path)


def _has_database(path: Path) -> bool:
    return read_data_version(path / "postgres/data") is not None


def has_been_used(path: Path) -> bool:
    """Return whether a database ever existed. Several traces count, because any of them may be what was lost."""
    if _has_database(path) or list_daily_backups(path / BACKUPS_DIRECTORY):
        return True
    return "postgres port" in read_state(path) or (path / "logs/serve.log").exists()


def _explain_lost_settings(path: Path, lost: str) -> DevstackError:
    settings = shlex.quote(str(path / SETTINGS_FILE))
    backups = get_backup_directory(path)
    return DevstackError(_NO_SETTINGS.format(path=path, lost=lost, settings=settings, backups=backups))


def _explain_lost_database(path: Path) -> DevstackError:
    directory = get_backup_directory(path)
    if archives := list_daily_backups(directory):
        backup = f"The newest daily backup is {archives[0]}."
    else:
        backup = f"{directory} has no daily backup, so look for one from `{format_command('backup')}`."
    return DevstackError(
        _NO_DATABASE.format(path=path, database=(path / "postgres/data").resolve(), backup=backup, guide=_GUIDE)
    )


def _explain_lost_password(path: Path) -> DevstackError:
    backup = format_command("backup", path / "rescue.zip", run_dir=path)
    restore = format_command("restore", f"{path}-damaged/rescue.zip", run_dir=path)
    quoted = shlex.quote(str(path))
    return DevstackError(
        _NO_STATE_FILE.format(path=quoted, file=STATE_FILE, backup=backup, restore=restore, guide=_GUIDE)
    )


def remember_disk(path: Path) -> None:
    """Note which disk a directory is on. Without its disk, it would look like a directory that is new."""
    disk = path.resolve()
    while not os.path.ismount(disk):
        disk = disk.parent
    # `make run` already warns about a state directory that it cannot use.
    with suppress(OSError, RuntimeError):
        note = _get_disk_note(path)
        note.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        note.write_text(str(disk))


def check_disk(path: Path) -> None:
    """Raise DevstackError if a directory is missing or empty because its disk is not mounted."""
    if path.is_symlink() and not path.exists():
        raise DevstackError(f"{path} links to {path.readlink()}, which is missing. Mount its disk, and try again.")
    if any(path.glob("*")):
        return
    try:
        note = _get_disk_note(path)
        disk = note.read_text()
    except OSError, RuntimeError:
        return
    if not os.path.ismount(disk):
        raise DevstackError(_NOT_MOUNTED.format(path=path, disk=disk, note=note, guide=_GUIDE))


def _get_disk_note(path: Path) -> Path:
    digest = hashlib.sha256(bytes(path.resolve())).hexdigest()
    return get_state_directory() / f"disk-{digest[:16]}"
