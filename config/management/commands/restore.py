"""The command behind `make restore`."""

from argparse import ArgumentParser
from datetime import UTC
from pathlib import Path
from typing import Any

from config.backups import database
from config.backups.archive import open_archive
from config.local_installation import SETTINGS_FILE, is_database_configured, load_installation_settings
from config.management.base import ArchiveCommand
from exports.support.program import format_command, locate_page
lazy from config.embedded.backups import restore_directory  # Only `run` has these servers.

NEXT_STEPS = """\
Restored the backup of {time:%Y-%m-%d %H:%M:%S} UTC. All exports are frozen until an administrator has reviewed it.

Later changes are missing: exports that were sent or cancelled since are unfinished again, people who were erased since
are back, and newer objections are unknown. See {guide}.

Make sure that the old installation is stopped. Then start this one {start}, and follow the console's banner."""
NO_BACKUP_DIR = """\
If this replaces an installation that had BACKUP_DIR, add that to {file} again.
Never add it to a trial copy, whose daily backups would replace the real ones.
"""
RESTORED_KEY = """\
New backups are encrypted with the same key as this one, whose text is now in {file}.
To use a key from a file, add BACKUP_PGP_KEY_FILE at the end of those settings.
"""


class Command(ArchiveCommand):
    """Restore a backup into an empty directory or database, and freeze all exports for review."""

    help = __doc__ or ""

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("path", type=Path, metavar="FROM", help="an archive that the backup command wrote")

    def handle(self, *_: Any, path: Path, **__: Any) -> None:
        with open_archive(path.expanduser()) as archive:
            if archive.ignored_settings:
                self.report(f"Ignoring settings that a backup may not set: {archive.ignored_settings}")
            directory = load_installation_settings()
            if directory is None or is_database_configured():
                database.restore(archive)
            else:
                restore_directory(directory, archive)
                self.report(NO_BACKUP_DIR.format(file=directory / SETTINGS_FILE))
                if "BACKUP_PGP_KEY" in archive.settings:
                    self.report(RESTORED_KEY.format(file=directory / SETTINGS_FILE))

        start = "as usual"
        if directory:
            start = f"with `{format_command('run', directory)}`"
        guide = locate_page("guides/back-up-and-restore.md")
        self.report(NEXT_STEPS.format(time=archive.manifest.created_at.astimezone(UTC), start=start, guide=guide))
