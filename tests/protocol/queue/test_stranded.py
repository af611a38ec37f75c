"""Which exports the sweeper wakes again after a wake-up that had no effect (invariant I5)."""

from datetime import timedelta

import pytest
from django.db.models import F

from exports.feed_kinds import FeedKind
from exports.models import Destination, ExportJob, FeedEvent, OutboxMessage
from exports.models.base import ClockTimestamp
from exports.notifications.feed import report_late_exports
from exports.queue import sweeper
from exports.states import Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, HoldFactory
from tests.support.monitoring import CounterSnapshot
from tests.support.queries import get_wake_up_ids, reload
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def mark_published() -> None:
    OutboxMessage.objects.filter(published_at=None).update(published_at=ClockTimestamp())


def let_pass(seconds: float) -> None:
    ago = timedelta(seconds=seconds)
    ExportJob.objects.update(woken_at=F("woken_at") - ago, created_at=F("created_at") - ago)


def publish_and_let_pass(*, minutes: int) -> None:
    mark_published()
    let_pass(60 * minutes)
    OutboxMessage.objects.update(published_at=F("published_at") - timedelta(minutes=minutes))


def strand(destination: Destination, count: int, seconds: float = 61) -> list[ExportJob]:
    """Create exports whose message was acknowledged without a claim or a hold."""
    jobs = ExportFactory.create_batch(count, destination=destination)
    mark_published()
    let_pass(seconds)
    return jobs


def wake_stranded() -> int:
    return run_as("worker", sweeper.wake_stranded)


def test_exports_that_cannot_start_cost_a_few_wake_ups_per_minute() -> None:
    strand(DestinationFactory.create(approved=True, terms={"max_running": 4}), 30)

    assert wake_stranded() == 4
    mark_published()
    assert wake_stranded() == 0
    let_pass(61)
    assert wake_stranded() == 4


def test_recent_export_is_not_woken_with_a_stranded_one_of_its_partner() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 4})
    (stranded,) = strand(destination, 1)
    recent = ExportFactory.create(destination=destination)
    mark_published()

    assert wake_stranded() == 1
    assert [len(get_wake_up_ids(job)) for job in (stranded, recent)] == [2, 1]


@pytest.mark.parametrize("reason", ["recent", "unpublished", "paused", "full", "unapproved"])
def test_export_that_waits_for_a_known_reason_is_not_woken(reason: str) -> None:
    destination = DestinationFactory.create(approved=reason != "unapproved", terms={"max_running": 1})
    if reason == "full":
        ExportFactory.create(destination=destination, running=True)
    strand(destination, 1, seconds=30 if reason == "recent" else 61)
    if reason == "unpublished":
        OutboxMessage.objects.update(published_at=None)
    if reason == "paused":
        HoldFactory.create(destination=destination)

    assert wake_stranded() == 0


def test_unpublished_message_for_another_partner_does_not_delay_a_wake_up(approved_destination: Destination) -> None:
    other_partner = DestinationFactory.create(tenant=approved_destination.tenant, approved=True)
    [job] = strand(approved_destination, 1)
    ExportFactory.create(destination=other_partner)

    assert wake_stranded() == 1
    assert len(get_wake_up_ids(job)) == 2


@pytest.mark.parametrize(
    ("waits_in_minutes", "alerts"),
    [
        pytest.param([20] * 4, 0, id="lost for 80 minutes"),
        pytest.param([20] * 5, 1, id="lost for 100 minutes"),
        pytest.param([200, 2, 2, 2], 0, id="lost briefly after a long wait"),
    ],
)
def test_wake_ups_that_keep_getting_lost_are_counted_for_the_alert(waits_in_minutes: list[int], alerts: int) -> None:
    ExportFactory.create(destination=DestinationFactory.create(approved=True))
    counters = CounterSnapshot()

    for minutes in waits_in_minutes:
        publish_and_let_pass(minutes=minutes)
        assert wake_stranded() == 1

    assert counters.increase("swept_repeatedly_total") == alerts


def test_repeated_wake_ups_do_not_hide_that_an_export_is_late_but_a_recent_hold_excuses_it() -> None:
    late, resumed = (ExportFactory.create(destination=DestinationFactory.create(approved=True)) for _ in range(2))
    HoldFactory.create(destination=resumed.destination, ended_at=ClockTimestamp())
    mark_published()
    for job in (late, resumed):
        transitions.backdate_creation(job, 660)
        transitions.backdate_wake_up(job, seconds=61)
    assert wake_stranded() == 2

    run_as("worker", report_late_exports)

    [event] = FeedEvent.objects.filter(kind=FeedKind.WAITING)
    assert (event.job_id, event.detail) == (late.id, "No worker has started it.")
    assert reload(late).status == Status.QUEUED


def test_lost_wake_ups_of_another_export_are_not_counted_for_the_alert(approved_destination: Destination) -> None:
    lost = ExportFactory.create(destination=approved_destination)
    for _ in range(5):
        publish_and_let_pass(minutes=20)
        wake_stranded()
    transitions.cancel(lost)
    [job] = strand(approved_destination, 1)
    transitions.backdate_creation(job, 200 * 60)
    counters = CounterSnapshot()

    assert wake_stranded() == 1

    assert counters.increase("swept_repeatedly_total") == 0
