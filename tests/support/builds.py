"""Helpers that build export files under the worker's database role, directly or in a background thread."""

import threading
import time
import uuid
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import psycopg
from django.db import connections

from exports.files.builder import build
from exports.files.source import ContactQuery
from exports.files.spool import ExportFile
from exports.models import Tenant
from exports.support.stop_signal import StopReason, StopSignal
from tests.support import samples
from tests.support.contracts import make_contract
from tests.support.roles import run_as
from tests.support.waiting import wait_until


def build_file(tenant: Tenant, *, stop: StopSignal | None = None, **changes: Any) -> ExportFile:
    """Build an export file, using the worker's database role.

    The keyword arguments `job_id`, `attempt_id`, `contract_id`, `name` and `progress` are passed to `build()`.
    `conditions`, `numbers` and `one_row_per` narrow its query. Any others are passed to `make_contract()`.
    """
    arguments = {"job_id": uuid.uuid4(), "attempt_id": uuid.uuid4(), "tenant_id": tenant.id}
    arguments |= _take(changes, "job_id", "attempt_id", "contract_id", "name", "progress")
    selection = _take(changes, "conditions", "numbers", "one_row_per")
    contract = make_contract(**changes)
    query = replace(ContactQuery.load(tenant.id, contract), **selection) if selection else None
    return run_as("worker", build, contract=contract, stop=stop or StopSignal(), query=query, **arguments)


def _take(values: dict[str, Any], *names: str) -> dict[str, Any]:
    return {name: values.pop(name) for name in names if name in values}


def read(file: ExportFile) -> bytes:
    with file.open() as opened:
        return opened.read()


def build_text(tenant: Tenant, **fields: Any) -> str:
    return read(build_file(tenant, **fields)).decode()


def load_large_contacts(tenant: Tenant, count: int = 1_000) -> None:
    """Store contacts with very long values, so that an export file takes longer to build.

    The data is too large for the socket buffers, so the query keeps running while a `RunningBuild` slowly
    reads the rows. The build takes about ten seconds.
    """
    samples.load(tenant, ((str(number), "x" * 33_000) for number in range(count)))


class RunningBuild:
    """Builds an export file in a background thread, slowly enough for a test to interrupt it."""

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
            arguments: Any = {"attempt_id": self.attempt_id, "stop": self.stop, "progress": self._progress}
            self._result = build_file(tenant, **arguments | self._changes)
        except BaseException as error:  # noqa: BLE001 - returned to the test
            self._result = error
        finally:
            connections.close_all()

    def wait_until_streaming(self) -> None:
        assert self.streaming.wait(20)

    def wait_for_result(self) -> ExportFile | BaseException | None:
        """Wait for the build to finish. Return the export file, or the exception if the build raised one."""
        self._thread.join(20)
        assert not self._thread.is_alive()
        return self._result

    def request_stop(self) -> None:
        self.stop.set(StopReason.STOP_REQUESTED)

    def find_server_process(self, connection: psycopg.Connection[Any]) -> int:
        """Return the PID of the build's PostgreSQL backend."""
        name = f"contact-exports build {self.attempt_id}"
        query = "SELECT pid FROM pg_stat_activity WHERE application_name = %s"
        wait_until(lambda: connection.execute(query, [name]).rowcount > 0)
        pid: int = connection.execute(query, [name]).fetchall()[0][0]
        return pid


def wait_until_blocked(running: RunningBuild, holder: psycopg.Connection[Any], admin_url: str) -> None:
    """Wait until the build is blocked by a lock held by the connection `holder`."""
    with psycopg.connect(admin_url, autocommit=True) as admin:
        pid = running.find_server_process(admin)
        query = "SELECT %s = ANY (pg_blocking_pids(%s))"
        wait_until(lambda: admin.execute(query, [holder.info.backend_pid, pid]).fetchone() == (True,))
