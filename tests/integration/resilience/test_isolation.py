"""A failure of one partner's server, or of the broker, does not stop other exports.

The tests that start real processes use the default timing settings, except for one shortened drain timeout.
"""

import asyncio
import signal
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import asyncssh
import pytest
import redis
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause
from exports.models import ExportAttemptEvent, ExportJob, Hold, OutboxMessage
from exports.queue import dispatcher, holds
from exports.states import Status
from tests.support import transitions
from tests.support.console.pages import sign_in_as, text_of
from tests.support.factories import ApiTestClientFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.services import Services
from tests.support.sftp.flaky_server import PASSWORD, Behaviour, FlakyFiles, run_flaky_server
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"])

NO_SPACE = "No space left on device"


@dataclass
class FullDisk:
    """A test partner whose server simulates a full disk: it rejects every write until `free()` is called."""

    recipient: Recipient
    behaviour: Behaviour

    def free(self) -> None:
        self.behaviour.before = None

    def stall_four_exports(self) -> list[ExportJob]:
        """Occupy all four worker threads with stalled exports, and return the exports.

        The SFTP server waits until all four exports have opened a file, and then rejects every write.
        """
        jobs = [ExportFactory.create(destination=self.recipient.destination) for _ in range(4)]
        run_as("dispatcher", dispatcher.run_once, 10)
        refused = ExportAttemptEvent.objects.filter(detail__contains=NO_SPACE).values("job_id").distinct()
        wait_until(lambda: refused.count() == 4 and Hold.objects.filter(cause=HoldCause.REFUSED).exists())
        return jobs


@pytest.fixture
def full_disk(tmp_path: Path, partner: PartnerAccount) -> Iterator[FullDisk]:
    async def refuse_writes(request: str, _files: FlakyFiles) -> None:
        if request == "open" and behaviour.requests.count("open") == 4:
            all_started.set()
        if request == "write":
            await all_started.wait()
            raise asyncssh.SFTPFailure(NO_SPACE)

    all_started = asyncio.Event()
    behaviour = Behaviour(before=refuse_writes)
    with run_flaky_server(tmp_path / "full", behaviour) as server:
        account = replace(partner, password=PASSWORD, directory=server.root)
        yield FullDisk(
            RecipientFactory.create(
                account=account, terms={"port": server.terms.port, "host_keys": server.terms.host_keys}
            ),
            behaviour,
        )


@pytest.mark.soak
@pytest.mark.processes
def test_full_disk_at_one_partner_does_not_block_others(
    full_disk: FullDisk, recipient: Recipient, services: Services
) -> None:
    worker = services.start("worker")
    stalled = full_disk.stall_four_exports()

    other = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 10)
    wait_until(recipient.file_path(other).exists, 10)

    crm = ApiTestClientFactory.create(tenants=[full_disk.recipient.tenant])
    assert NO_SPACE in crm.get(f"{stalled[0].id}/").json()["held"]["reason"]
    assert [NO_SPACE in row["held"]["reason"] for row in crm.get().json()["results"]] == [True] * 4
    assert NO_SPACE in text_of(sign_in_as("Export viewers", full_disk.recipient.tenant).get("/admin/"))

    # A shutdown waits for the deliveries outside the pool, too.
    worker.send(signal.SIGTERM)
    full_disk.free()
    assert worker.wait(60) == 0
    assert {reload(job).status for job in stalled} == {Status.COMPLETED}
    assert full_disk.behaviour.published == {recipient.file_path(job).name: 1 for job in stalled}


@pytest.mark.soak
@pytest.mark.processes
def test_exports_resume_within_a_minute_after_a_worker_restart(full_disk: FullDisk, services: Services) -> None:
    worker = services.start("worker", "beat", "dispatcher", EXPORT_DRAIN_SECONDS="1")
    full_disk.stall_four_exports()
    waiting = ExportFactory.create(destination=full_disk.recipient.destination)
    worker.wait_for("export_held")
    worker.send(signal.SIGTERM)
    assert worker.wait() == 0
    services.start("worker")

    full_disk.free()

    wait_until(full_disk.recipient.file_path(waiting).exists, 60)


@pytest.mark.parametrize(("renewed_seconds_ago", "is_open"), [(5, True), (35, False)])
def test_hold_ends_when_a_refused_upload_is_no_longer_retried(renewed_seconds_ago: int, *, is_open: bool) -> None:
    job = ExportFactory.create(delivering=True)
    transitions.expire_lease(job, seconds=renewed_seconds_ago - 60)
    run_as("worker", holds.hold_destination, job.destination_id, HoldCause.REFUSED, NO_SPACE, "worker")
    Hold.objects.update(until=timezone.now())

    run_as("worker", holds.run_once)

    assert Hold.objects.filter(ended_at=None).exists() is is_open


@pytest.mark.soak
@pytest.mark.processes
def test_delivery_resumes_after_redis_loses_its_data(
    recipient: Recipient, services: Services, empty_broker: redis.Redis
) -> None:
    worker = services.start("worker", "beat", "dispatcher", EXPORT_DISPATCH_DEPTH="100")
    worker.send(signal.SIGSTOP)
    jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(12)]
    wait_until(lambda: not OutboxMessage.objects.filter(published_at=None).exists())

    empty_broker.flushall()
    worker.send(signal.SIGCONT)

    wait_until(lambda: all(recipient.file_path(job).exists() for job in jobs), 120)
