"""Fail the test run if a delivered file was written twice or became visible while incomplete.

The embedded SFTP server and the fault-injecting SFTP servers log their file operations. This plugin checks
those logs at the end of the run. For third-party servers, the tests watch the files with inotify instead.
"""

import json
import re
from collections import defaultdict
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

import pytest

from config.dev.partner_server import Event, FileOperation
from tests.support.plugins.servers import STACK

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

FILE_EVENTS: list[Event] = []
"""The file operations recorded so far by the SFTP servers that run inside this test process."""

FINAL_NAME: Final = re.compile(r"contacts-[A-Za-z0-9-]+\.csv", re.ASCII)
CREATING_OPERATIONS: Final = {FileOperation.CREATED, FileOperation.LINKED, FileOperation.RENAMED}

_OUTPUT_KEY: Final = "delivered_files"
_FOUND = pytest.StashKey[list[str]]()
_WATCHED = pytest.StashKey[int]()


def find_violations(events: Iterable[Event]) -> list[str]:
    """Return a message for each unsafe operation in an SFTP server's log, such as writing a delivered file twice."""
    by_path: dict[str, list[Event]] = defaultdict(list)
    for event in events:
        if FINAL_NAME.fullmatch(Path(event.path).name):
            by_path[event.path].append(event)
    return [f"{path} {message}" for path, file_events in by_path.items() for message in _check_file(file_events)]


def _check_file(events: list[Event]) -> Iterator[str]:
    """Yield a message for each unsafe SFTP operation on one delivered file.

    An operation that explicitly requests an overwrite is not reported.
    """
    if sum(event.operation in CREATING_OPERATIONS for event in events) > 1:
        yield f"was written more than once: {', '.join(event.operation for event in events)}"
    for event in events:
        if event.operation is FileOperation.OPENED:
            yield "was opened for writing without exclusive creation"
        if event.operation is FileOperation.REMOVED:
            yield "was removed"
        if event.operation is FileOperation.RENAMED and event.existed:
            yield "was overwritten by a plain rename"
        if event.half_written:
            yield "was visible while incomplete"


def read_journal(journal: Path) -> list[Event]:
    """Parse the embedded SFTP server's journal. Return an empty list if the server never ran."""
    if not journal.exists():
        return []
    lines = map(json.loads, journal.read_text(encoding="utf-8").splitlines())
    return [Event(FileOperation(line.pop("operation")), **line) for line in lines]


@pytest.hookimpl(tryfirst=True)
def pytest_sessionfinish(session: pytest.Session) -> None:
    """Check the logged file operations, and fail the test run if they violate any delivery rule.

    In a pytest-xdist worker process, pass the violations to the controller process instead of failing.
    """
    config = session.config
    stack = config.stash.get(STACK, None)
    events = [*FILE_EVENTS, *(read_journal(stack.partner.journal) if stack is not None else [])]
    found = [*config.stash.get(_FOUND, []), *find_violations(events)]
    watched = config.stash.get(_WATCHED, 0) + len({e.path for e in events if FINAL_NAME.fullmatch(Path(e.path).name)})
    config.stash[_FOUND] = found
    config.stash[_WATCHED] = watched
    output = getattr(config, "workeroutput", None)
    if output is not None:
        output[_OUTPUT_KEY] = {"found": found, "watched": watched}
    elif found:
        session.exitstatus = pytest.ExitCode.TESTS_FAILED


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    """Collect the results of a finished xdist worker."""
    reported = getattr(node, "workeroutput", {}).get(_OUTPUT_KEY, {"found": [], "watched": 0})
    stash = node.config.stash
    stash[_FOUND] = [*stash.get(_FOUND, []), *reported["found"]]
    stash[_WATCHED] = stash.get(_WATCHED, 0) + reported["watched"]


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Print how many files were checked, and list any violations."""
    stash = terminalreporter.config.stash
    if stash.get(_WATCHED, 0) or stash.get(_FOUND, []):
        terminalreporter.section("delivered files checked")
        terminalreporter.write_line(f"{stash.get(_WATCHED, 0):,} names, {len(stash.get(_FOUND, []))} violations")
        for message in stash.get(_FOUND, []):
            terminalreporter.write_line(message, red=True)
