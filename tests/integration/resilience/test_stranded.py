"""An export whose wake-up had no effect starts within two minutes of being able to (invariant I5)."""

from datetime import timedelta

import pytest
import redis
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.feed_kinds import FeedKind
from exports.models import Destination, ExportJob, FeedEvent, OutboxMessage
from exports.models.base import ClockTimestamp
from exports.notifications.feed import report_late_exports
from exports.queue import dispatcher, sweeper
from exports.states import Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, HoldFactory, Recipient, RecipientFactory
from tests.support.gnupg import run_gnupg
from tests.support.monitoring import CounterSnapshot
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.services import Services
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def mark_published() -> None:
    OutboxMessage.objects.filter(published_at=None).update(published_at=ClockTimestamp())


def let_pass(seconds: float) -> None:
    ago = timedelta(seconds=seconds)
    ExportJob.objects.update(woken_at=F("woken_at") - ago, created_at=F("created_at") - ago)


def strand(destination: Destination, count: int, seconds: float = 61) -> list[ExportJob]:
    """Create exports whose message was acknowledged without a claim or a hold."""
    jobs = ExportFactory.create_batch(count, destination=destination)
    mark_published()
    let_pass(seconds)
    return jobs


def wake_stranded() -> int:
    return run_as("worker", sweeper.wake_stranded)


@pytest.mark.processes
@pytest.mark.usefixtures("check_invariants")
def test_all_exports_start_once_a_worker_has_the_signing_key(partner: PartnerAccount, services: Services) -> None:
    with run_gnupg() as keys:
        terms = {"pgp_keys": keys.make_key("exports@acme.example"), "signed": True, "file_name": "{key}.csv.pgp"}
        private_key = keys.run("--armor", "--export-secret-keys").decode()
    recipient = RecipientFactory.create(account=partner, terms=terms)
    ExportFactory.create_batch(13, destination=recipient.destination)  # More than the partner's limit.
    keyless = services.start("export worker", "dispatcher")
    keyless.until(lambda: keyless.read_output().count("export_held") == 13)
    keyless.kill()
    let_pass(61)

    services.start("export worker", PGP_SIGNING_KEY=private_key)

    wait_until(lambda: ExportJob.objects.filter(status=Status.COMPLETED).count() == 13)
    assert len(recipient.list_files()) == 13


@pytest.mark.processes
@pytest.mark.soak
def test_export_starts_within_two_minutes_after_its_message_died_with_a_worker(
    recipient: Recipient, services: Services, empty_broker: redis.Redis
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 1)
    assert empty_broker.rpop("exports")  # A worker's first step. It died before it could note the message as received.

    services.start("export worker", "dispatcher")

    wait_until(recipient.file_path(job).exists, 110)


def test_exports_that_cannot_start_cost_a_few_wake_ups_per_minute() -> None:
    strand(DestinationFactory.create(approved=True, terms={"max_running": 4}), 30)

    assert wake_stranded() == 4
    mark_published()
    assert wake_stranded() == 0
    let_pass(61)
    assert wake_stranded() == 4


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
        mark_published()
        let_pass(60 * minutes)
        OutboxMessage.objects.update(published_at=F("published_at") - timedelta(minutes=minutes))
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

    assert [event.job_id for event in FeedEvent.objects.filter(kind=FeedKind.WAITING)] == [late.id]
    assert reload(late).status == Status.QUEUED
