"""Jobs are notified after a commit, not by it. Also the contract test of `exports.compat.execute_wrappers`."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

import psycopg
import pytest
from django.db import connections, transaction

from exports.feed_kinds import FeedKind
from exports.models import Destination, ExportJob
from exports.sql import execute
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClientFactory, ExportFactory, SubscriptionFactory
from tests.support.faults.wire_proxy import Fault, WireProxy, containing
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_api"])

Receive = Callable[[], list[str]]
WAKE_UP = """
    INSERT INTO outbox (message_id, kind, job_id, created_at)
    VALUES (gen_random_uuid(), 'ExportReady', gen_random_uuid(), now())"""


@pytest.fixture
def listener() -> Iterator[psycopg.Connection[Any]]:
    with psycopg.connect(**connections["default"].get_connection_params(), autocommit=True) as session:
        session.execute('LISTEN outbox; LISTEN "exports.notify"; LISTEN marker')
        yield session


@pytest.fixture
def receive(listener: psycopg.Connection[Any]) -> Receive:
    """Return a function that lists the channels notified so far. Notifications arrive in order."""

    def read() -> list[str]:
        listener.execute("NOTIFY marker")
        channels: list[str] = []
        while "marker" not in channels:
            channels += [each.channel for each in listener.notifies(timeout=20, stop_after=1)]
        return channels[:-1]

    return read


def test_transaction_notifies_once_and_only_after_it_has_committed(receive: Receive) -> None:
    seen_at_commit = []
    with transaction.atomic(using="api"):
        transaction.on_commit(lambda: seen_at_commit.extend(receive()), using="api")
        for _ in range(3):
            execute(WAKE_UP, using="api")

    assert (seen_at_commit, receive()) == ([], ["outbox"])


def test_rollback_notifies_nobody(receive: Receive) -> None:
    with suppress(ValueError), transaction.atomic(using="api"):
        execute(WAKE_UP, using="api")
        raise ValueError

    assert receive() == []


def test_session_that_is_opened_within_another_wrapper_keeps_notifying(receive: Receive) -> None:
    fresh = connections["default"].copy()
    with fresh.execute_wrapper(lambda run, *arguments: run(*arguments)):
        fresh.ensure_connection()
    with fresh.cursor() as cursor:
        cursor.execute(WAKE_UP)
    fresh.close()

    assert receive() == ["outbox"]


def test_other_clients_still_notify_with_their_commit(listener: psycopg.Connection[Any], receive: Receive) -> None:
    listener.execute(WAKE_UP)

    assert receive() == ["outbox"]


def test_failed_notification_does_not_fail_the_write(proxy: WireProxy, proxied_api: str) -> None:
    lost = proxy.inject(containing("NOTIFY"), Fault.DROP_REQUEST)

    assert len(execute(f"{WAKE_UP} RETURNING message_id", using=proxied_api)) == 1
    lost.wait()


@pytest.mark.parametrize(
    ("kinds", "is_woken"), [(None, False), ([FeedKind.FAILED], False), ([FeedKind.COMPLETED], True)]
)
def test_event_wakes_the_notification_job_only_for_a_subscriber_and_is_in_the_feed_at_once(
    kinds: list[FeedKind] | None, approved_destination: Destination, receive: Receive, *, is_woken: bool
) -> None:
    SubscriptionFactory.create(by_email=True, kinds=[FeedKind.COMPLETED])  # of another tenant
    if kinds:
        SubscriptionFactory.create(tenant=approved_destination.tenant, by_email=True, kinds=kinds)
    job: ExportJob = ExportFactory.create(destination=approved_destination, completed=True)

    assert ("exports.notify" in receive()) is is_woken
    crm = ApiTestClientFactory.create(tenants=[job.tenant])
    assert str(job.id) in RoleClient().get("/api/v1/events/", headers=crm.headers).content.decode()
