"""Generate a random sequence of client operations and faults from a seed, and run it."""

import hashlib
import random
import uuid
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path
from threading import Lock

from exports.models import CancellationRequest, CreationRequest, ExportJob, TermsChange
from tests.support.clients.checker import CHANGED, CREATED, Observation, Response, Row, Snapshot
from tests.support.clients.deployment import Deployment
from tests.support.clients.http import CONSOLE_USER, Client, Operation, send_with_retries

CONCURRENCY = 5
"""The number of concurrent test clients, chosen to keep the four web threads busy.

Additional clients would only queue, and would time out on a busy machine.
"""
EXPORTS_PER_FAULT = 8
"""The average number of exports that the test creates for each injected fault."""
PROBABILITIES = {"read": 0.7, "cancel": 0.4, "edit": 0.3, "replace": 0.2}
"""The probability of each operation that a test client may perform on an export.

Each operation also gets a second, independent chance at half the listed probability, so it can run
twice on the same export.
"""
Step = tuple[int, Operation | None]
"""One step of a test workload, as (client index, operation). If the operation is None, the step injects a fault."""
API = 0
CONSOLE = 1


def make_plan(seed: int, count: int, destinations: Sequence[str]) -> list[Step]:
    """Return a random sequence of client operations and faults for `count` exports.

    The same seed and destinations give the same sequence.
    """
    rng = random.Random(seed)  # noqa: S311 - not used for security
    plan: list[tuple[float, Step]] = []
    for number in range(count):
        gap = rng.choice((1.0, 1.0, 20.0))
        job = ""
        actions = [
            action
            for action, probability in PROBABILITIES.items()
            for part in (1, 2)
            if rng.random() < probability / part
        ]
        for turn, action in enumerate(("create", *rng.sample(actions, len(actions)))):
            client = rng.choice((API, CONSOLE))
            destination = rng.choice(destinations)
            version = rng.choice((1, 1, 2))
            request = str(uuid.UUID(int=rng.getrandbits(128), version=4))
            if action == "create":  # The console derives the export's ID from the form's request ID and its user.
                job = request if client == API else str(uuid.uuid5(uuid.UUID(request), f"user:{CONSOLE_USER}"))
            operation = Operation(action, job, request if action != "read" else "", destination, version)
            if action == "replace":
                operation = Operation(action, request, request, job)
            plan.append((number + turn * rng.expovariate(1 / gap), (client, operation)))
        if rng.random() < 1 / EXPORTS_PER_FAULT:
            plan.append((number, (API, None)))
    return [step for _, step in sorted(plan, key=lambda planned: planned[0])]


def run_plan(plan: Sequence[Step], clients: Sequence[Client], deployment: Deployment) -> list[Response]:
    """Run the planned operations with concurrent HTTP clients, and return all responses."""
    steps = iter(plan)
    lock = Lock()
    responses = list[Response]()
    faults = Counter[str]()

    def work(_: int) -> None:
        while True:
            with lock:
                deployment.restart_processes()
                step = next(steps, None)
            if step is None:
                return
            if step[1] is None:
                faults[deployment.inject_fault()] += 1
            else:
                send_with_retries(clients[step[0]], step[1], responses)

    with ThreadPoolExecutor(CONCURRENCY) as pool:
        list(pool.map(work, range(CONCURRENCY)))
    print(dict(faults))  # noqa: T201 - shown on failure
    return responses


def take_snapshot(inboxes: dict[str, Path]) -> Snapshot:
    """Return a `Snapshot` of the database and of the delivered files.

    `inboxes` maps each destination ID to the directory that holds the files delivered to it.
    """
    exports = {
        str(job.id): Row(
            Observation.from_row(vars(job)), job.delivery_key, bytes(job.expected_file_sha256 or b"").hex()
        )
        for job in ExportJob.objects.iterator()
    }
    records: list[tuple[object, str, datetime]] = [
        (row.id, row.outcome, row.recorded_at) for row in CancellationRequest.objects.iterator()
    ]
    records += [(row.reason, CHANGED, row.recorded_at) for row in TermsChange.objects.iterator()]
    records += [(row.job_id, CREATED, row.recorded_at) for row in CreationRequest.objects.iterator()]
    files = {
        (destination, file.stem.removeprefix("contacts-")): hashlib.sha256(file.read_bytes()).hexdigest()
        for destination, inbox in inboxes.items()
        for file in inbox.glob("contacts-*.csv")
    }
    return Snapshot(exports, {str(name): (result, at.timestamp()) for name, result, at in records}, files)
