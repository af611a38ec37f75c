"""Named points at which tests inject failures. A failpoint has no effect unless it is armed.

Failpoints are placed around an export's commits and external calls. To arm a failpoint in the current
process, call `arm()`. To arm failpoints in a child process, set EXPORT_FAILPOINTS, for example to
"claim.after=kill,build.before=raise:2".
"""

import os
import signal
import threading
from collections.abc import Callable

from exports.errors import ExportError

_armed: dict[str, Callable[[], object]] = {}
_lock = threading.Lock()


class FailpointError(ExportError):
    """An armed failpoint was reached."""


def failpoint(name: str) -> None:
    if _armed and (action := _armed.get(name)) is not None:
        action()


def arm(name: str, action: Callable[[], object]) -> None:
    _armed[name] = action


def disarm(name: str | None = None) -> None:
    if name is None:
        _armed.clear()
    else:
        _armed.pop(name, None)


def arm_from(specification: str) -> None:
    """Arm each failpoint that is listed in the comma-separated string `specification`.

    Each item has the form `name=action[:nth]`. The action is `kill`, `stop` or `raise`. `nth` defaults to
    1. For example, `name=kill:3` kills the process when it reaches that failpoint for the third time.
    """
    for item in filter(None, specification.split(",")):
        name, _, action = item.partition("=")
        action_name, _, nth = action.partition(":")
        arm(name, _on_nth(int(nth or 1), ACTIONS[action_name]))


def _on_nth(nth: int, action: Callable[[], None]) -> Callable[[], None]:
    reached = 0

    def count() -> None:
        nonlocal reached
        with _lock:
            reached += 1
            due = reached == nth
        if due:
            action()

    return count


def _raise() -> None:
    raise FailpointError


def _kill() -> None:
    os.kill(os.getpid(), signal.SIGKILL)


def _stop() -> None:
    """Suspend the process with SIGSTOP.

    The signal is sent to the current thread, so that the thread cannot run past the failpoint before the
    process stops.
    """
    signal.pthread_kill(threading.get_ident(), signal.SIGSTOP)


ACTIONS: dict[str, Callable[[], None]] = {
    "raise": _raise,
    "kill": _kill,
    "stop": _stop,
}
"""The actions available in EXPORT_FAILPOINTS: raise an exception, send SIGKILL, or send SIGSTOP."""
