"""What many exports to one partner have in common: a connection there, and the database's sessions here."""

from typing import Any

import pytest
from django.db import close_old_connections, connections
from django.test.utils import CaptureQueriesContext

from config.celery import app
from exports.metrics import REGISTRY
from tests.integration.budgets.conftest import count_in_this_thread, count_round_trips
from tests.support.factories import ExportFactory, Recipient
from tests.support.queries import reload
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

EXPORTS = 5
STATEMENTS = 4
"""From the claim to the finish, as test_protocol_counts names them."""
READS = 3
"""The export with its policy, the size of the last delivery, and the exports that wait for the slot."""
SWITCH = 1
"""The driver's return to autocommit counts as a wait, and sends nothing."""
AROUND = 1
"""Whether the slot's session still answers is asked once for each task (CONN_HEALTH_CHECKS)."""
BUILD = 3
"""Its statements travel together: one wait until the rows come, one for them and one for the end."""


def connections_opened() -> float:
    """Return how many connections to partners this process has opened."""
    return REGISTRY.get_sample_value("exports_phase_seconds_count", {"phase": "connect"}) or 0.0


def test_exports_one_after_the_other_share_one_connection_to_their_partner(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    before = connections_opened()
    for _ in range(EXPORTS):
        job = ExportFactory.create(destination=recipient.destination)
        local_worker.run(job)
        assert reload(job).status == "Completed"
    assert connections_opened() - before == 1


def test_however_many_messages_are_acknowledged_the_broker_is_asked_through_one_client() -> None:
    with app.connection() as connection:
        channel: Any = connection.default_channel
        with channel.conn_or_acquire() as first, channel.conn_or_acquire() as second:
            assert first is second


def test_a_whole_export_asks_its_database_a_bounded_number_of_questions(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    local_worker.run(ExportFactory.create(destination=recipient.destination))
    job = ExportFactory.create(destination=recipient.destination)
    with count_round_trips("worker") as waited, CaptureQueriesContext(connections["worker"]) as asked:
        local_worker.run(job)
    assert reload(job).status == "Completed"
    assert len(asked) <= STATEMENTS + READS, "\n".join(each["sql"][:120] for each in asked)
    assert waited.count <= len(asked) + SWITCH


def test_a_whole_wake_up_waits_for_its_database_so_often_and_no_more(
    recipient: Recipient, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Everything that the slot's thread waits for: its statements, the look at its session, and the build."""
    local_worker.run(ExportFactory.create(destination=recipient.destination))
    job = ExportFactory.create(destination=recipient.destination)
    close_old_connections()  # as Celery's signals do before each task
    with count_in_this_thread(monkeypatch) as waited:
        local_worker.run(job)
    assert reload(job).status == "Completed"
    assert waited.count <= STATEMENTS + READS + SWITCH + AROUND + BUILD
