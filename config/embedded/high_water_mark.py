"""A second high-water mark for `make run`, kept outside the data directory.

The mark in Redis (see `exports.database.rewinds`) cannot reveal a data directory that was copied back, because the
embedded Redis is in that directory too. This one is a file in the user's state directory. It is named after the
installation's ID, so it follows an installation that is moved and ignores any other.
"""

import os
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime
from pathlib import Path

import psycopg

from config.embedded.processes import write_private
from exports.database import roles
from exports.states import Role

_RECORD_EVERY_SECONDS = 1.0
_TIMEOUT_SECONDS = 5

# A frozen copy has sent nothing. If it moved the mark, a trial restore would freeze the original.
_IDENTITY_UNLESS_FROZEN = """
SELECT installation_id::text, checked_at FROM database_identity
WHERE table_oid = 'export_jobs'::regclass::bigint
  AND NOT EXISTS (SELECT FROM database_rewinds r JOIN holds h ON h.id = r.hold_id WHERE h.ended_at IS NULL)
"""
# The mark in Redis counts as unread, so that checked_at stays as it is until that mark is compared too.
_CHECK = "SELECT FROM exports_check_rewind(%s, %s, false, false)"


@contextmanager
def keep_high_water_mark(url: str, path: Path, report: Callable[[str], None]) -> Iterator[None]:
    """Freeze all exports if the database is older than the mark, and keep the mark current during the block.

    Enter the block before the broker starts. From then on, any process that connects advances the database's time.

    Args:
        url: The superuser's URL of the database, which need not exist yet.
        path: The data directory.
        report: Receives a warning if the mark cannot be kept.
    """
    try:
        marks = _create_state_directory(path)
    except (OSError, RuntimeError) as error:
        report(f"Warning: an older copy of {path} would not be detected. Set XDG_STATE_HOME to fix this: {error}")
        yield
        return
    _check(url, marks)
    stopped = threading.Event()
    thread = threading.Thread(target=_record_until, args=(stopped, url, marks, report), daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join(2 * _TIMEOUT_SECONDS)


def get_state_directory() -> Path:
    """Return where `make run` keeps what must outlast a data directory. Raise RuntimeError if the user has no home."""
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state", "contact-exports").resolve()


def _create_state_directory(path: Path) -> Path:
    marks = get_state_directory()
    if marks.is_relative_to(path):
        raise OSError(f"{marks} would be copied with it.")
    marks.mkdir(mode=0o700, parents=True, exist_ok=True)
    return marks


def _connect(url: str, **options: str) -> psycopg.Connection:
    timeout = f"-c statement_timeout={_TIMEOUT_SECONDS}s"
    conninfo = psycopg.conninfo.make_conninfo(url, connect_timeout=_TIMEOUT_SECONDS, options=timeout, **options)
    return roles.connect(conninfo)


def _read(file: Path) -> datetime | None:
    try:
        return datetime.fromisoformat(file.read_text())
    except FileNotFoundError, ValueError:  # A power failure can leave the file empty.
        return None


def _check(url: str, marks: Path) -> None:
    """Pass the stored mark to the database, which freezes exports if its own time is earlier."""
    name = psycopg.conninfo.conninfo_to_dict(url)["dbname"]
    with _connect(url, dbname="postgres") as connection:
        if not connection.execute("SELECT FROM pg_database WHERE datname = %s", [name]).fetchall():
            return
    with _connect(url) as connection, suppress(psycopg.errors.UndefinedTable):  # The first setup was interrupted.
        for (installation_id,) in connection.execute("SELECT installation_id::text FROM database_identity").fetchall():
            if mark := _read(marks / installation_id):
                connection.execute(f"SET SESSION AUTHORIZATION {Role.API}")
                connection.execute("SET statement_timeout = '10min'")  # A rewind also deletes stored files.
                connection.execute(_CHECK, [installation_id, mark])


def _record_until(stopped: threading.Event, url: str, marks: Path, report: Callable[[str], None]) -> None:
    """Update the mark every second, and reconnect after an error, until `stopped` is set."""
    is_failing = False
    while not stopped.wait(_RECORD_EVERY_SECONDS):
        try:
            with _connect(url) as connection:
                while True:
                    # One more update follows the stop, to include the workers' last writes.
                    is_last = stopped.is_set()
                    _record(connection, marks)
                    is_failing = False
                    if is_last:
                        return
                    stopped.wait(_RECORD_EVERY_SECONDS)
        except psycopg.Error:
            continue  # The database is being set up or restarted, and nothing is sent without it.
        except OSError as error:
            if not is_failing:
                report(f"Warning: cannot update the high-water mark: {error}")
            is_failing = True


def _record(connection: psycopg.Connection, marks: Path) -> None:
    """Advance the mark to the database's last check for a rewind. It never moves back."""
    for installation_id, checked_at in connection.execute(_IDENTITY_UNLESS_FROZEN).fetchall():
        mark = _read(marks / installation_id)
        if mark is None or mark < checked_at:
            write_private(marks / installation_id, checked_at.isoformat())
