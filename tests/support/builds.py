"""Builds for tests: as the worker's role, in this thread or in one that can be watched and stopped."""

import threading
import time
import uuid
from collections.abc import Callable
from typing import Any

import psycopg
from django.db import connections

from exports.files.builder import build
from exports.files.spool import ExportFile
from exports.models import Tenant
from exports.stop_signal import StopReason, StopSignal
from tests.support import samples
from tests.support.contracts import make_contract
from tests.support.routing import run_as


def build_file(tenant: Tenant, *, stop: StopSignal | None = None, **changes: Any) -> ExportFile:
    """Build as the worker's role; what is no argument of a build is a field of the contract."""
    own = {
        name: changes.pop(name)
        for name in ("job_id", "attempt_id", "name", "progress", "conditions", "numbers")
        if name in changes
    }
    ids: dict[str, Any] = {"job_id": uuid.uuid4(), "attempt_id": uuid.uuid4(), "tenant_id": tenant.id}
    values = ids | own | {"contract": make_contract(**changes), "stop": stop or StopSignal()}
    return run_as("worker", build, **values)


def read(file: ExportFile) -> bytes:
    with file.open() as opened:
        return opened.read()


def build_text(tenant: Tenant, **fields: Any) -> str:
    return read(build_file(tenant, **fields)).decode()


def load_large_contacts(tenant: Tenant) -> None:
    """Store more data than socket buffers hold, so that a RunningBuild streams for about ten seconds."""
    samples.load(tenant, ((str(number), "x" * 33_000) for number in range(1_000)))


class RunningBuild:
    """A build in a thread of its own, and what became of it."""

    def __init__(self, tenant: Tenant, progress: Callable[[int, int], None] | None = None, **changes: Any) -> None:
        self.attempt_id = uuid.uuid4()
        self.stop = StopSignal()
        self.streaming = threading.Event()
        self._result: ExportFile | BaseException | None = None
        self._progress = progress or self._read_slowly
        self._changes = changes
        self._thread = threading.Thread(target=self._run, args=(tenant,))
        self._thread.start()

    def _read_slowly(self, _rows: int, _size: int) -> None:
        self.streaming.set()
        time.sleep(0.01)

    def _run(self, tenant: Tenant) -> None:
        try:
            named: Any = {"attempt_id": self.attempt_id, "stop": self.stop, "progress": self._progress}
            self._result = build_file(tenant, **named | self._changes)
        except BaseException as error:  # noqa: BLE001 - whatever it is, the test looks at it
            self._result = error
        finally:
            connections.close_all()

    def wait_until_streaming(self) -> None:
        assert self.streaming.wait(20)

    def end(self) -> ExportFile | BaseException | None:
        self._thread.join(20)
        assert not self._thread.is_alive()
        return self._result

    def seconds_to_stop(self) -> float:
        began = time.monotonic()
        self.stop.set(StopReason.STOP_REQUESTED)
        self.end()
        return time.monotonic() - began

    def find_server_process(self, connection: psycopg.Connection[Any]) -> int:
        """Return the build's process on the server, found by the name it gave itself."""
        name = f"contact-exports build {self.attempt_id}"
        ask = "SELECT pid FROM pg_stat_activity WHERE application_name = %s"
        pid: int = until(lambda: connection.execute(ask, [name]).fetchone())[0]
        return pid


def until(look: Callable[[], Any], seconds: float = 20) -> Any:
    """Return what `look` finds as soon as it finds something."""
    give_up_at = time.monotonic() + seconds
    while not (found := look()):
        assert time.monotonic() < give_up_at, "nothing came of it"
        time.sleep(0.005)
    return found


def wait_until_blocked(running: RunningBuild, holder: psycopg.Connection[Any], admin_url: str) -> None:
    """Return once the build's session waits for the holder's."""
    with psycopg.connect(admin_url, autocommit=True) as admin:
        pid = running.find_server_process(admin)
        ask = "SELECT %s = ANY (pg_blocking_pids(%s))"
        until(lambda: admin.execute(ask, [holder.info.backend_pid, pid]).fetchone() == (True,))
