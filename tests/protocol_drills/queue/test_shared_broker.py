"""If two installations use one Redis database, the logs of both name this cause."""

from pathlib import Path
from uuid import uuid4

import pytest
import redis
from django.utils import timezone

from config.dev.stack import Stack
from exports.database.rewinds import MARK_KEY, SHARED_BROKER, SHARED_WITH_COPY, Mark, SharedBrokerWatch
from exports.models import DatabaseIdentity
from exports.queue import dispatcher
from exports.states import Status
from exports.worker.runner import UNKNOWN_EXPORT
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_worker, worker_environment
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.servers.clusters import use_cluster

pytestmark = [pytest.mark.usefixtures("empty_broker"), pytest.mark.django_db(transaction=True, databases=ALIASES)]


@pytest.mark.soak
@pytest.mark.processes
def test_both_installations_log_that_they_share_the_broker(stack: Stack, recipient: Recipient, spool: Path) -> None:
    staging_environment = worker_environment(stack.broker.url(), spool)
    with use_cluster(stack), running_worker(staging_environment, spool.parent / "staging.log") as staging:
        job = ExportFactory.create(destination=recipient.destination)
        run_as("dispatcher", dispatcher.run_once, 1)
        staging.wait_for(UNKNOWN_EXPORT)
        assert reload(job).status == Status.QUEUED

        with running_worker(worker_environment(stack.broker.url(), spool), spool.parent / "live.log") as production:
            production.wait_for(SHARED_BROKER)
            staging.wait_for(SHARED_BROKER)


def test_only_a_mark_that_returns_is_reported_and_only_once(
    empty_broker: redis.Redis, caplog: pytest.LogCaptureFixture
) -> None:
    foreign = Mark(installation_id=uuid4(), checked_at=timezone.now()).model_dump_json()
    watch = SharedBrokerWatch()
    empty_broker.set(MARK_KEY, foreign)  # Left by an earlier installation.
    run_as("worker", watch.check)
    empty_broker.flushdb()
    run_as("worker", watch.check)
    DatabaseIdentity.objects.update(installation_id=uuid4())  # As by a restore.
    run_as("worker", watch.check)
    assert "broker_shared" not in caplog.messages

    for _ in range(2):
        empty_broker.set(MARK_KEY, foreign)
        run_as("worker", watch.check)
    assert caplog.messages.count("broker_shared") == 1


def test_freeze_that_a_copy_causes_names_the_shared_broker(stack: Stack, caplog: pytest.LogCaptureFixture) -> None:
    installation_id = DatabaseIdentity.objects.get().installation_id
    with use_cluster(stack):
        DatabaseIdentity.objects.update(installation_id=installation_id)
        run_as("worker", SharedBrokerWatch().check)
    caplog.clear()

    run_as("worker", SharedBrokerWatch().check)

    (record,) = [record for record in caplog.records if record.message == "database_rewind_detected"]
    assert vars(record)["detail"] == SHARED_WITH_COPY
