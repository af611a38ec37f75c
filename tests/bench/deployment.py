"""Runs the application's processes as a production deployment does."""

import http.client
import json
import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager
from dataclasses import dataclass

from config.embedded.directory import LOOPBACK, find_free_port, is_ready, listen_on_free_port
from config.embedded.processes import DevstackError, Process, wait_until
from exports.models import Tenant
from exports.states import CancellationOutcome
from tests.bench.bench import Bench
from tests.support.factories import ApiTestClientFactory
from tests.support.processes import WEB_COMMAND

START_SECONDS = 90
SLOTS = 4
"""The number of exports that each worker process can run at once, as in the documented deployment."""
UNTHROTTLED = {f"EXPORT_API_{kind}S_PER_MINUTE": "1000000" for kind in ("READ", "WRITE", "CANCEL")}
"""Settings that lift the API's per-client rate limits, because one client generates the whole benchmark load."""


@contextmanager
def run_workers(bench: Bench, processes: int = 2, **variables: str) -> Iterator[None]:
    """Run export workers until the block ends. The workers are ready when the block begins."""
    with ExitStack() as stack:
        started = []
        for number in range(processes):
            command = ["-m", "celery", "-A", "config", "--quiet", "worker", "-n", f"bench{number}@%h"]
            command += ["-Q", "exports", "-c", str(SLOTS), "--without-gossip", "--without-mingle"]
            started.append(
                stack.enter_context(bench.process("worker", command, "worker", descriptor=None, **variables))
            )
        _wait(lambda: all("ready." in child.read_output() for child in started))
        yield


@contextmanager
def run_plain_worker(bench: Bench) -> Iterator[Process]:
    """Run the worker of `plain_worker`, which is ready when the block begins."""
    command = ["-m", "celery", "-A", "tests.bench.plain_worker", "worker", "--loglevel=info", "--pool=threads"]
    command += ["-c", str(SLOTS), "--without-gossip", "--without-mingle"]
    with bench.process("plain", command, "worker", DJANGO_SETTINGS_MODULE="") as worker:
        _wait(lambda: "ready." in worker.read_output())
        yield worker


def run_dispatcher(bench: Bench) -> AbstractContextManager[Process]:
    """Run the dispatcher until the block ends."""
    return bench.process("dispatcher", ["manage.py", "dispatch_outbox"], "dispatcher")


@contextmanager
def run_installation(bench: Bench) -> Iterator[Process]:
    """Run `manage.py serve` until the block ends. The block begins when the installation is ready."""
    port = find_free_port()
    with bench.session() as admin:
        admin.execute("DELETE FROM process_heartbeats")  # Those of an earlier run would pass the readiness check.
    with bench.process("serve", ["manage.py", "serve"], "api", WEB_BIND=f"{LOOPBACK}:{port}") as service:
        _wait(lambda: is_ready(LOOPBACK, port))
        yield service


@contextmanager
def run_web(bench: Bench, tenant: Tenant) -> Iterator[Api]:
    """Run the web process, and yield an API client with permission to cancel the tenant's exports."""
    token = ApiTestClientFactory.create(tenants=[tenant], scopes=["cancel"]).token
    with listen_on_free_port([find_free_port()]) as listener:
        command = [*WEB_COMMAND, "--bind", f"fd://{listener.fileno()}"]
        with bench.process("web", command, "api", descriptor=listener.fileno(), **UNTHROTTLED):
            yield Api(token, listener.getsockname()[1])  # the first request waits for the server to start


def _wait(condition: Callable[[], bool]) -> None:
    if not wait_until(condition, seconds=START_SECONDS):
        raise DevstackError(f"A process was not ready within {START_SECONDS} s. See its log.")


@dataclass(frozen=True, slots=True)
class Api:
    """A minimal client of the REST API."""

    token: str
    port: int

    def cancel(self, job_id: uuid.UUID) -> CancellationOutcome:
        """Request the cancellation of an export. Raise DevstackError if the request fails."""
        headers = {"Authorization": f"Token {self.token}", "Content-Type": "application/json"}
        body = json.dumps({"request_id": str(uuid.uuid4())})
        with closing(http.client.HTTPConnection(LOOPBACK, self.port, timeout=START_SECONDS)) as connection:
            connection.request("POST", f"/api/v1/exports/{job_id}/cancellation-requests/", body, headers)
            response = connection.getresponse()
            content = response.read()
        if response.status >= http.client.BAD_REQUEST:
            raise DevstackError(f"A cancellation request returned {response.status}: {content[:500]!r}")
        return CancellationOutcome(json.loads(content)["outcome"])
