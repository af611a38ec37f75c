"""Restarts an embedded server of `make run` after a system update has replaced its program.

The system restarts only its own servers. Ours would keep running the old version, without its security fixes, and
an old PostgreSQL may be unable to load the new version's libraries.
"""

import time
from collections.abc import Callable
from pathlib import Path

from config.embedded.builds import GUIDE, Build, Requirement, probe
from config.embedded.directory import StackDirectory
from config.embedded.processes import identify_file

SETTLE_SECONDS = 30
"""How long a new program must stay unchanged, so that the update can install the files that belong to it."""
PROBE_EVERY_SECONDS = 60
"""How often an unusable program is tried again. It may only lack a library."""
MAX_BACKUP_WAIT_SECONDS = 600
MAX_STOP_SECONDS = 600
"""The time that a server gets to save its data. If PostgreSQL is killed in its checkpoint, it must replay its WAL."""


class UpdateWatcher:
    """Watches the program of one running server.

    Args:
        requirement: What a new program must meet, to take over the server's data.
        build: The build with which the server was started.
    """

    def __init__(
        self, directory: StackDirectory, requirement: Requirement, build: Build, report: Callable[[str], None]
    ) -> None:
        self.build = build
        self._directory = directory
        self._requirement = requirement
        self._report = report
        self._last_seen = directory.processes.get(requirement.server).program_identity
        self._due_at = 0.0
        self._is_reported = False

    def poll(self, *, is_backing_up: bool) -> None:
        """Restart the server if that is due. Call this in a loop.

        Raises:
            DevstackError: The server was stopped, and the new program does not start.
        """
        name = self._requirement.server
        process = self._directory.processes.get(name)
        file = identify_file(process.program)
        if file != self._last_seen:
            # The wait starts now. The mtime is no guide, because dpkg keeps the one from the package's build.
            self._last_seen = file
            self._due_at = time.monotonic() + SETTLE_SECONDS
            self._is_reported = False
        if file == process.program_identity:
            return
        backup_wait = MAX_BACKUP_WAIT_SECONDS if is_backing_up else 0
        if time.monotonic() < self._due_at + backup_wait:
            return

        build = probe(self._requirement, self.build.source, process.program)
        if build is None:
            self._keep_running(process.program)
            return

        self._report(f"{process.program} was replaced, so {name} is being restarted")
        self._directory.processes.stop([name], MAX_STOP_SECONDS)
        self._directory.restart_server(name)
        self._report(f"Restarted {name}. Running {build}")

    def _keep_running(self, program: Path) -> None:
        self._due_at = time.monotonic() + PROBE_EVERY_SECONDS
        if self._is_reported:
            return
        self._is_reported = True
        problem = f"has changed, and does not run as {self._requirement} under the server's account"
        if self._last_seen is None:
            problem = "is gone"
        self._report(
            f"Warning: {program} {problem}. The old server keeps running, but it may fail, and cannot be restarted. "
            f"Install {self._requirement} there again. {GUIDE}"
        )
