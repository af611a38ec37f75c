"""Decides which files a sync has yet to import, and whether it has missed any.

A sync changes nothing on its server, so all that it knows comes from its earlier runs.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Final, NamedTuple, Self

from django.utils import timezone

from exports.imports.file_order import Position, get_position, has_lower_number, is_dated, pad_numbers
from exports.models import ImportMode, ImportStatus, Sync
from exports.transports.remote.session import RemoteFile

MAX_DELAY: Final = timedelta(minutes=30)
"""How late a run may reach its server and still count as punctual. This leaves room for its retries."""


class Run(NamedTuple):
    """An earlier run that has chosen a file. The fields are those of `ContactImport`."""

    file_name: str
    file_version: str
    request_digest: str
    as_of: datetime | None
    status: str
    is_dismissed: bool
    finished_at: datetime | None

    @property
    def is_imported(self) -> bool:
        return self.status in {ImportStatus.COMPLETED, ImportStatus.UNCHANGED}

    @property
    def is_settled(self) -> bool:
        """Whether the file was imported, skipped by a user, or made up for by another."""
        return self.is_imported or self.is_dismissed


def get_version(file: RemoteFile) -> str:
    return f"{file.size} {file.modified_at}"


class SeenFiles:
    """The files of a sync's earlier `runs`, which are given oldest first."""

    def __init__(self, sync: Sync, runs: Sequence[Run]) -> None:
        self._sync = sync
        self._runs = runs

    @classmethod
    def load(cls, sync: Sync) -> Self:
        runs = sync.imports.exclude(file_version="").order_by("created_at")
        return cls(sync, [Run(*row) for row in runs.values_list(*Run._fields)])

    def sort(self, files: Iterable[RemoteFile]) -> list[RemoteFile]:
        """Return the files with the oldest data first."""
        # A file that blocks the later ones keeps its place when its sender repairs it.
        blocking_since: dict[str, datetime | None] = {}
        for run in self._runs:
            if run.status == ImportStatus.COMPLETED:
                blocking_since.clear()
            elif not run.is_imported and self._sync.mode == ImportMode.MERGE:
                blocking_since.setdefault(run.file_name, run.as_of)

        def get_key(file: RemoteFile) -> tuple[Position, str]:
            modified_at = blocking_since.get(file.name, file.modified_at)
            return get_position(file.name, modified_at), pad_numbers(file.name)

        return sorted(files, key=get_key)

    def choose(self, files: Sequence[RemoteFile]) -> list[RemoteFile]:
        """Return those of the sorted files that are still to be imported, in that order."""
        settled = {(run.file_name, run.file_version) for run in self._runs if run.is_settled}
        unsettled = [file for file in files if (file.name, get_version(file)) not in settled]
        if self._sync.mode == ImportMode.MERGE or not unsettled:
            return unsettled

        # Each file holds everything, so usually only the newest one matters.
        newest = files[-1]
        untried = self._list_untried(files)
        if newest not in unsettled:
            if not untried:
                return []
            newest = untried[-1]  # A user may have skipped the newest file, but not the one before it.
        # If an old file has been uploaded again, the true newest one comes first, and the old one then has to wait.
        higher = [file for file in untried if has_lower_number(newest.name, file.name)]
        if not higher:
            return [newest]
        highest = max(higher, key=lambda file: pad_numbers(file.name))
        return [highest, newest]

    def _list_untried(self, files: Sequence[RemoteFile]) -> list[RemoteFile]:
        """Return the files that are newer than the last imported one, and that no run has chosen."""
        completed = [run for run in self._runs if run.status == ImportStatus.COMPLETED]
        if not completed:
            return []
        last = completed[-1]
        last_position = get_position(last.file_name, last.as_of)
        tried = {(run.file_name, run.file_version) for run in self._runs}
        untried: list[RemoteFile] = []
        for file in files:
            key = (file.name, get_version(file))
            if key == (last.file_name, last.file_version):
                untried.clear()  # `as_of` is too early if the server's clock is ahead.
            elif key not in tried and get_position(file.name, file.modified_at) > last_position:
                untried.append(file)
        return untried

    def get_last_digest(self, name: str) -> str:
        for run in reversed(self._runs):
            if run.file_name == name and run.is_settled and run.request_digest:
                return run.request_digest
        return ""

    def list_lost(self, listing: Iterable[RemoteFile]) -> list[str]:
        """Return the names that were pending at the last listing, and were removed or overwritten unread."""
        listed_at = self._sync.listed_at
        if listed_at is None:
            return []

        # A file that got a run of its own is either imported, or reported by that run.
        accounted_for = set()
        for run in self._runs:
            if run.finished_at is None or run.finished_at >= listed_at:
                accounted_for.add(run.file_name)
        for file in listing:
            if not _is_overwritten(file, listed_at):
                accounted_for.add(file.name)

        # A file is not lost if the pattern has been changed to leave it out.
        wanted = filter(self._sync.matches_pattern, self._sync.pending_files)
        return [name for name in wanted if name not in accounted_for]

    def list_unfinished_before(self, name: str) -> list[str]:
        """Return the names that were pending ahead of `name` at the last listing, and have not been settled since."""
        listed_at = self._sync.listed_at
        pending_names = self._sync.pending_files
        if listed_at is None or name not in pending_names:
            return []

        settled_since = set()
        for run in self._runs:
            if run.is_settled and run.finished_at and run.finished_at >= listed_at:
                settled_since.add(run.file_name)
        ahead = pending_names[: pending_names.index(name)]
        return [other for other in ahead if other not in settled_since]

    def has_kept_files(self, since: datetime, present: Mapping[str, str]) -> bool:
        """Return whether the server has evidently neither removed nor overwritten a file since a time.

        `present` has the version of each file on the server, by name.
        """
        before = self._list_settled_before(since)
        # Senders remove their oldest files first.
        if not before or before[-1].file_name not in present:
            return False

        versions = {run.file_name: run.file_version for run in before}
        sightings = []
        for run in self._runs:
            is_later = run.finished_at is not None and run.finished_at >= since
            if run.is_settled and is_later:
                sightings.append((run.file_name, run.file_version))

        # A name that has had two versions may have had a third in between.
        for name, version in [*sightings, *present.items()]:
            first_version = versions.setdefault(name, version)
            if version != first_version and not is_dated(name):
                return False
        return True

    def is_too_late(self, due_at: datetime, modified_at: datetime | None) -> bool:
        """Return whether a file that was there at `due_at` could have given way to one from `modified_at`."""
        before = self._list_settled_before(due_at)
        now = timezone.now()
        if not before or now <= due_at + MAX_DELAY:
            return False

        if modified_at is None:
            next_run_at = self._sync.get_next_run(due_at)
            # Without a time, assume that a file comes in the second half of the period before its run.
            if next_run_at and now < due_at + (next_run_at - due_at) / 2:
                return False
            modified_at = now
        if modified_at <= due_at + MAX_DELAY:
            return False

        # A sync that checks more often than files come has been told how long the next one can take.
        for run in reversed(before):
            data_time = run.as_of or run.finished_at
            if run.status == ImportStatus.COMPLETED and data_time:
                return modified_at > data_time + timedelta(hours=self._sync.stale_after_hours)
        return True

    def _list_settled_before(self, time: datetime) -> list[Run]:
        return [run for run in self._runs if run.is_settled and run.finished_at and run.finished_at < time]


def _is_overwritten(file: RemoteFile, listed_at: datetime) -> bool:
    """Return whether a file has other data than at `listed_at`, rather than the rest or a repair of the same."""
    if file.modified_at is None or is_dated(file.name):
        return False
    modified_at = min(file.modified_at, timezone.now())  # The server's clock may be ahead.
    return modified_at > listed_at + MAX_DELAY
