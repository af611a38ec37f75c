"""The project's own processes, started as the documentation starts them, and a client of their API."""

import http.client
import json
import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass
from datetime import timedelta

from config.dev.directory import LOOPBACK, find_free_port, listen_on_free_port
from config.dev.processes import DevstackError, Process, wait_until
from exports.models import Client, ClientScope, ClientToken, Tenant
from tests.bench.bench import Bench
from tests.bench.places import BenchDestination

START_SECONDS = 90
SLOTS = 4
"""Of one worker process, as the documented deployment has them."""
WEB_THREADS = 8
UNTHROTTLED = {f"EXPORT_API_{kind}S_PER_MINUTE": "1000000" for kind in ("READ", "WRITE", "CANCEL")}
"""What one client may ask for in a minute is a setting; here one client is all of them."""


@contextmanager
def run_workers(bench: Bench, processes: int = 2, slots: int = SLOTS, **variables: str) -> Iterator[None]:
    """Run so many worker processes, ready when the block begins."""
    with ExitStack() as stack:
        started = []
        for number in range(processes):
            command = ["-m", "celery", "-A", "config", "--quiet", "worker", "-n", f"bench{number}@%h"]
            command += ["-Q", "exports", "-c", str(slots), "--without-gossip", "--without-mingle"]
            started.append(
                stack.enter_context(bench.process("worker", command, "worker", descriptor=None, **variables))
            )
        _wait(lambda: all("ready." in child.read_output() for child in started))
        yield


@contextmanager
def run_plain_workers(bench: Bench, processes: int, **variables: str) -> Iterator[None]:
    """Run as many workers for the plain task that whole exports are measured against."""
    with ExitStack() as stack:
        command = ["-m", "celery", "-A", "tests.bench.plain_task", "--quiet", "worker", "-c", str(SLOTS)]
        for number in range(processes):
            named = [*command, "-n", f"plain{number}@%h", "--without-gossip", "--without-mingle"]
            stack.enter_context(bench.process("plain", named, "worker", descriptor=None, **variables))
        yield


def run_dispatcher(bench: Bench) -> AbstractContextManager[Process]:
    """Run the dispatcher until the block ends."""
    return bench.process("dispatcher", ["manage.py", "dispatch_outbox"], "dispatcher")


@contextmanager
def run_web(bench: Bench, place: BenchDestination) -> Iterator["Api"]:
    """Run the web process; yield a client system that may cancel for this tenant."""
    client = Client.objects.create(name=f"bench-{uuid.uuid4().hex[:8]}", scopes=ClientScope.values)
    client.tenants.add(Tenant.objects.get(id=place.tenant_id))
    token = str(ClientToken.issue(client, timedelta(days=1), uuid.uuid4()))
    with listen_on_free_port([find_free_port()]) as listener:
        command = ["-m", "gunicorn", "config.wsgi", "--bind", f"fd://{listener.fileno()}", "--worker-class", "gthread"]
        command += ["--threads", str(WEB_THREADS), "--no-control-socket"]
        with bench.process("web", command, "api", descriptor=listener.fileno(), **UNTHROTTLED):
            line = http.client.HTTPConnection(LOOPBACK, listener.getsockname()[1], timeout=START_SECONDS)
            yield Api(token, line)  # the first request waits until it is answered


def _wait(condition: Callable[[], bool]) -> None:
    if not wait_until(condition, seconds=START_SECONDS):
        raise DevstackError(f"a process was not ready within {START_SECONDS} s; its log says why")


@dataclass(frozen=True, slots=True)
class Api:
    """The REST API, over one connection."""

    token: str
    line: http.client.HTTPConnection

    def cancel(self, job_id: uuid.UUID) -> None:
        """Click on cancel once."""
        headers = {"Authorization": f"Token {self.token}", "Content-Type": "application/json"}
        body = json.dumps({"request_id": str(uuid.uuid4())})
        self.line.request("POST", f"/api/v1/exports/{job_id}/cancellation-requests/", body, headers)
        answer = self.line.getresponse()
        text = answer.read()
        if answer.status >= http.client.BAD_REQUEST:
            raise DevstackError(f"A cancel was answered {answer.status}: {text[:500]!r}")
