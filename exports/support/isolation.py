"""Parses untrusted input in a child process that has limited memory and CPU time.

Malicious input can make libraries such as XML parsers and database drivers do unlimited work. A thread
would not help, because it cannot be limited or stopped.

The child process inherits no secrets. The parsing function must therefore work without Django's settings.
It must also set its own CPU limit by calling `limit_cpu()`.
"""

import json
import logging
import os
import pkgutil
import resource
import selectors
import signal
import sys
from collections.abc import Callable, Generator, Iterator, Sequence
from shutil import copyfileobj
from subprocess import DEVNULL, PIPE, Popen
from tempfile import TemporaryFile
from typing import IO, Any, Final, cast

from exports.errors import ExportError
from exports.support.program import PYTHON, WORK_DIR
from exports.support.shielding import shield_children

logger = logging.getLogger(__name__)

MAX_MEMORY_BYTES: Final = 1024**3
POLL_SECONDS: Final = 1.0

_READ_BYTES: Final = 65_536
_INHERITED_VARIABLES: Final = ("LD_LIBRARY_PATH", "SSL_CERT_DIR", "SSL_CERT_FILE", "TMPDIR")


class IsolatedError(ExportError):
    """Raised when a function run by `run_isolated` rejects its input, exceeds a limit or crashes.

    The error message is shown to users.
    """


def run_isolated(
    function: str,
    source: IO[bytes],
    failure: str,
    on_wait: Callable[[], None] = lambda: None,
    arguments: Sequence[object] = (),
    *,
    open_copy: Callable[[], IO[bytes]] = TemporaryFile,
) -> Generator[Any]:
    """Run a generator function in a child process, and yield its values.

    Closing the returned iterator kills the child process.

    Args:
        function: The dotted path of the generator function. The function receives `source` as a file and
            yields small JSON values.
        source: The input, which is read from its current position.
        failure: The default error message. If the function raises ExportError, that error's message is
            used instead.
        on_wait: A callback that runs every POLL_SECONDS while the child produces no output. It can stop
            the child by raising an exception.
        arguments: Further JSON arguments for the function. They are visible in the process list.
        open_copy: Opens the file into which `source` is copied for the child.

    Raises:
        IsolatedError: The function did not finish.
    """
    command = [*PYTHON, "-m", __name__, function, json.dumps(arguments)]
    environment = {name: os.environ[name] for name in _INHERITED_VARIABLES if name in os.environ}
    with open_copy() as stdin:
        copyfileobj(source, stdin)
        stdin.seek(0)
        with shield_children():
            # The separate session keeps Ctrl-C away too.
            child = Popen(
                command, stdin=stdin, stdout=PIPE, stderr=DEVNULL, cwd=WORK_DIR, env=environment, start_new_session=True
            )
        error_type = None
        with child:
            try:
                for line in _read_lines(cast("IO[bytes]", child.stdout).fileno(), on_wait):
                    match json.loads(line):
                        case ["value", value]:
                            yield value
                        case ["end", _]:
                            return
                        case ["error", message]:
                            raise IsolatedError(message)
                        case ["exception", name]:
                            error_type = name
            finally:
                child.kill()
    logger.warning(
        "isolated_process_failed", extra={"function": function, "error": error_type, "status": child.returncode}
    )
    raise IsolatedError(failure)


def _read_lines(descriptor: int, on_wait: Callable[[], None]) -> Iterator[bytes]:
    rest = b""
    with selectors.DefaultSelector() as selector:
        selector.register(descriptor, selectors.EVENT_READ)
        while True:
            while not selector.select(POLL_SECONDS):
                on_wait()
            data = os.read(descriptor, _READ_BYTES)
            if not data:
                return
            *lines, rest = (rest + data).split(b"\n")
            yield from lines


def limit_cpu(seconds: float) -> None:
    """Allow the calling child process to use at most `seconds` of additional CPU time.

    Each call replaces the previous limit.
    """
    signal.setitimer(signal.ITIMER_PROF, seconds)


def _send(kind: str, value: object) -> None:
    sys.stdout.write(json.dumps([kind, value]) + "\n")
    sys.stdout.flush()


def _main() -> None:
    if sys.platform == "linux":  # macOS does not support this limit
        resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
    _program, function_path, arguments_json = sys.argv
    try:
        function = pkgutil.resolve_name(function_path)
        for value in function(sys.stdin.buffer, *json.loads(arguments_json)):
            _send("value", value)
    except ExportError as error:
        _send("error", str(error))
    except Exception as error:  # noqa: BLE001 - reported without its message, which may quote the input
        _send("exception", type(error).__name__)
    else:
        _send("end", None)


if __name__ == "__main__":
    _main()
