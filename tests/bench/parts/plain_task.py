"""Measures what the protocol buys and what it costs, beside a plain Celery task on the same servers.

Both sides send the same rows, four files at a time. What arrived is counted at the partner's server.
"""

import random
import tempfile
import time
import uuid
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, nullcontext
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple, Protocol
from uuid import UUID

import psutil

from config.embedded.directory import LOOPBACK
from exports.models import ContactField, ExportJob, Tenant
from exports.states import UNDELIVERED, CancellationOutcome, Status
from tests.bench import deployment, plain_worker
from tests.bench.bench import Bench
from tests.bench.results import Figure, measure_seconds
from tests.bench.usage import read_cpu
from tests.bench.workload import MAX_WAIT_SECONDS, create_destination, wait_for_status
from tests.support.audit import find_violations
from tests.support.factories import ExportFactory, TenantFactory
from tests.support.faults.relay import DelayedTraffic, Relay
from tests.support.sftp.flaky_server import Behaviour, collect_files_immediately, run_flaky_server
from tests.support.sftp.partner import TestPartner

EXPORTS = 200
CANCELLATIONS = 100
CONTACTS = 100
WARM_UP_EXPORTS = 20
CHANCE_OF_BREAK = 0.05
ROUND_TRIP_SECONDS = 0.04
"""The distance of the partner while exports are cancelled. On loopback, nearly every request would be too late."""


class Outcome(NamedTuple):
    """What a sender says about an export in the end. `is_delivered` is None if it says that it does not know."""

    file_name: str
    is_delivered: bool | None


class Sender(Protocol):
    name: str
    process: psutil.Process

    def choose(self, partner: TestPartner) -> None:
        """Send the following exports to `partner`."""

    def start(self) -> UUID: ...

    def cancel(self, export_id: UUID) -> bool | None:
        """Return whether the answer promises that nothing is sent, or None if there is no answer."""

    def wait(self, ids: Sequence[UUID]) -> list[Outcome]: ...


class Application:
    name = "this application"

    def __init__(self, process: psutil.Process, tenant: Tenant, api: deployment.Api) -> None:
        self.process = process
        self._tenant = tenant
        self._api = api

    def choose(self, partner: TestPartner) -> None:
        self._destination = create_destination(
            partner, self._tenant, columns=("external_id", "email"), may_read=False, max_running=deployment.SLOTS
        )

    def start(self) -> UUID:
        return ExportFactory.create(destination=self._destination).id

    def cancel(self, export_id: UUID) -> bool:
        return self._api.cancel(export_id) is not CancellationOutcome.TOO_LATE

    def wait(self, ids: Sequence[UUID]) -> list[Outcome]:
        wait_for_status(ids, Status.COMPLETED, Status.OUTCOME_UNKNOWN, *UNDELIVERED)
        outcomes = []
        for key, status in ExportJob.objects.filter(id__in=ids).values_list("delivery_key", "status"):
            is_delivered = None if status == Status.OUTCOME_UNKNOWN else status == Status.COMPLETED
            outcomes.append(Outcome(_name_file(key), is_delivered))
        return outcomes


class PlainTask:
    name = "the plain task"

    def __init__(self, process: psutil.Process, tenant: Tenant) -> None:
        self.process = process
        self._email = ContactField.objects.get(tenant=tenant, key="email")

    def choose(self, partner: TestPartner) -> None:
        self._server = partner.terms.model_dump(include={"host", "port", "user"})
        self._server["password"] = partner.secret.password

    def start(self) -> UUID:
        export_id = uuid.uuid4()
        arguments = (self._server, str(self._email.tenant_id), self._email.position, _name_file(export_id))
        plain_worker.export.apply_async(arguments, task_id=str(export_id))
        return export_id

    def cancel(self, export_id: UUID) -> None:
        plain_worker.app.control.revoke(str(export_id))

    def wait(self, ids: Sequence[UUID]) -> list[Outcome]:
        outcomes = []
        for export_id in ids:
            result = plain_worker.app.AsyncResult(str(export_id))
            result.get(MAX_WAIT_SECONDS, propagate=False)
            outcomes.append(Outcome(_name_file(export_id), result.successful()))
        return outcomes


def run(bench: Bench) -> Iterator[Figure]:
    tenant = TenantFactory.create(contacts=CONTACTS)
    # One side runs at a time, so that the servers' CPU time belongs to it alone.
    with deployment.run_installation(bench) as service, deployment.run_web(bench, tenant) as api:
        yield from _measure(bench, Application(psutil.Process(service.popen.pid), tenant, api))
    assert find_violations() == []
    with deployment.run_plain_worker(bench) as worker:
        yield from _measure(bench, PlainTask(psutil.Process(worker.popen.pid), tenant))


def _measure(bench: Bench, sender: Sender) -> Iterator[Figure]:
    yield _measure_cpu(bench, sender)
    yield _cancel_at_random(sender)
    yield _break_requests(sender, is_collected=False)
    yield _break_requests(sender, is_collected=True)


def _measure_cpu(bench: Bench, sender: Sender) -> Figure:
    milliseconds = []
    with _run_partner(Behaviour()) as partner:
        sender.choose(partner)
        _send(sender, WARM_UP_EXPORTS)
        for _ in range(bench.rounds):
            before = read_cpu(bench, sender.process).total
            _send(sender, EXPORTS)
            milliseconds.append(1000 * (read_cpu(bench, sender.process).total - before) / EXPORTS)
        rows = [f"{number:06},person{number}@example.org\n" for number in range(CONTACTS)]
        assert {file.read_text() for file in partner.root.glob("contacts-*")} == {"external_id,email\n" + "".join(rows)}
    detail = f"{min(milliseconds):.1f} to {max(milliseconds):.1f}"
    return Figure(f"{sender.name}: CPU time per export", median(milliseconds), "ms", detail=detail)


def _break_requests(sender: Sender, *, is_collected: bool) -> Figure:
    server = Behaviour(chance=CHANCE_OF_BREAK)
    with _run_partner(server) as partner, collect_files_immediately(partner.root) if is_collected else nullcontext():
        sender.choose(partner.with_terms(immediate_pickup=is_collected))
        outcomes = _send(sender, EXPORTS)

    counts: Counter[str] = Counter()
    for outcome in outcomes:
        copies = server.published[outcome.file_name]
        if copies > 1:
            counts["sent twice"] += 1
        elif outcome.is_delivered is None:
            counts["unknown"] += 1
        elif outcome.is_delivered != bool(copies):
            counts["reported wrongly"] += 1
        else:
            counts["delivered once" if copies else "failed"] += 1
    duplicates = counts.pop("sent twice", 0)
    measure = "files are collected" if is_collected else "files stay"
    return Figure(f"{sender.name}: {measure}", duplicates, "sent twice", detail=_list_counts(counts))


def _cancel_at_random(sender: Sender) -> Figure:
    """Cancel each export at a random moment of the time that one takes, and compare the answer with what arrives."""
    server = Behaviour()
    chance = random.Random(1)  # noqa: S311 - reproducible moments
    promises = {}
    delayed = partial(DelayedTraffic, seconds=ROUND_TRIP_SECONDS / 2)
    with _run_partner(server) as partner, Relay(LOOPBACK, partner.terms.port, delayed) as relay:
        sender.choose(partner.with_terms(port=relay.port))
        duration = median(measure_seconds(_send, sender, 1) for _ in range(WARM_UP_EXPORTS))
        for _ in range(CANCELLATIONS):
            export_id = sender.start()
            time.sleep(chance.uniform(0, duration))
            promise = sender.cancel(export_id)
            (outcome,) = sender.wait([export_id])
            promises[outcome.file_name] = promise
        _send(sender, WARM_UP_EXPORTS)  # Celery reports a task as revoked while it is still running.

    counts: Counter[str] = Counter()
    true_answers = 0
    for file_name, promise in promises.items():
        is_stopped = not server.published[file_name]
        true_answers += promise == is_stopped
        answer = {True: "cancelled", False: "too late", None: "unanswered"}[promise]
        counts[f"{answer} and {'not sent' if is_stopped else 'sent'}"] += 1
    return Figure(f"{sender.name}: cancellations", true_answers, "true answers", detail=_list_counts(counts))


def _send(sender: Sender, count: int) -> list[Outcome]:
    return sender.wait([sender.start() for _ in range(count)])


@contextmanager
def _run_partner(behaviour: Behaviour) -> Iterator[TestPartner]:
    with (
        tempfile.TemporaryDirectory(prefix="bench-partner-") as directory,
        run_flaky_server(Path(directory), behaviour) as partner,
    ):
        yield partner


def _name_file(key: object) -> str:
    return f"contacts-{key}.csv"


def _list_counts(counts: Counter[str]) -> str:
    return ", ".join(f"{count} {label}" for label, count in counts.most_common())
