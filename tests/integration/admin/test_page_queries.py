"""Every address of the console: no query is asked anew for each row, and an index answers each."""

import uuid
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest
from django.contrib.auth.models import Group
from django.db import connections
from django.urls import URLResolver, get_resolver, resolve

from exports.actions import run_schedules
from exports.files.safety import Check, Finding
from exports.models import ExportJob, FeedEvent, Hold, Subscription, Tenant
from exports.notifications.feed import number_events
from exports.notifications.subscribe import redeliver
from exports.queue.holds import hold_for_review
from exports.states import FailureReason, Status
from tests.support import transitions
from tests.support.console.crawler import Page, arrive, pages_of
from tests.support.console.pages import make_older, signed_in
from tests.support.console.query_plans import Question, questions, read_whole
from tests.support.constants import ALIASES
from tests.support.contracts import propose
from tests.support.factories import (
    CallerFactory,
    ContactFactory,
    DestinationFactory,
    ExportFactory,
    ImportFactory,
    ScheduleFactory,
    SubscriptionFactory,
    SyncFactory,
    TenantFactory,
    UserFactory,
    issue_token,
)
from tests.support.privacy import suppress
from tests.support.routing import RoleClient, run_as
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ROWS = 6
MOST_REPEATED = 4
"""So often a page may ask one thing, and no more: a query for each row would be asked more often."""
ENDS_THE_SESSION = {"logout"}


class PageData:
    """A tenant that has something for each address, and can have more of it."""

    def __init__(self) -> None:
        self.tenant = TenantFactory.create()
        self.destination = DestinationFactory.create(tenant=self.tenant, name="a partner")
        self.caller = CallerFactory.create(tenants=[self.tenant])

    def grow(self, count: int) -> None:
        """Add so many of everything, and so many records to the newest export of each status."""
        for number in range(count):
            self._add_partner()
            self._add_exports(number)
        newest = [ExportJob.objects.filter(status=status).order_by("-created_at").first() for status in Status]
        for job in [job for job in newest if job is not None] * count:
            if job.status in {Status.COMPLETED, Status.FAILED, Status.OUTCOME_UNKNOWN}:
                cancel(job)
                transitions.append_evidence(job, transitions.INCONCLUSIVE_EVIDENCE)
        run_as("worker", number_events)
        for event in FeedEvent.objects.filter(tenant=self.tenant):
            run_as("api", redeliver, Subscription.objects.earliest("id"), event)
        with connections["default"].cursor() as cursor:
            cursor.execute("ANALYZE")

    def _add_partner(self) -> None:
        propose(self.destination)
        Hold.objects.create(
            destination=DestinationFactory.create(tenant=self.tenant), reason="A pause.", created_by="user:ann"
        )
        (
            CallerFactory.create(tenants=[self.tenant]),
            issue_token(self.caller.client),
            UserFactory.create(tenants=[self.tenant]),
            TenantFactory.create(),
        )
        ScheduleFactory.create(destination=self.destination)
        run_as("api", run_schedules.run)
        ContactFactory.create(tenant=self.tenant, external_id=uuid.uuid4().hex)
        suppress(self.tenant, external_id=uuid.uuid4().hex)
        ImportFactory.create(tenant=self.tenant, sync=SyncFactory.create(tenant=self.tenant))
        SubscriptionFactory.create(tenant=self.tenant, url="https://127.0.0.1/")

    def _add_exports(self, number: int) -> None:
        there = self.destination
        (
            ExportFactory.create(destination=there, running=True),
            ExportFactory.create(destination=there, completed=True),
            ExportFactory.create(destination=there, publish_timed_out=True),
            ExportFactory.create(destination=there, rejected=True, rejection_reason="no"),
        )
        ExportFactory.create(
            destination=there,
            failed=True,
            failure_reason=FailureReason.FINAL_NAME_OCCUPIED if number % 2 else FailureReason.BUILD_FAILED,
        )
        cancel(ExportFactory.create(destination=there))
        transitions.cancel(ExportFactory.create(destination=there, running=True))
        run_as(
            "worker",
            hold_for_review,
            ExportFactory.create(destination=there),
            [Finding(check=Check.NO_CONTACTS)],
            "worker-1",
        )
        make_older(ExportFactory.create(destination=there), seconds=600)


def names() -> Iterator[str]:
    """Yield the name of every address of the console."""
    (console,) = (each for each in get_resolver().url_patterns if getattr(each, "namespace", None) == "admin")
    left: list[Any] = [console]
    while left:
        each = left.pop()
        if isinstance(each, URLResolver):
            left += each.url_patterns
        elif each.name is not None:
            yield str(each.name)


def in_every_group(tenant: Tenant) -> RoleClient:
    person = UserFactory.create(tenants=[tenant])
    person.groups.set(Group.objects.all())
    return signed_in(person)


def asked_by(browser: RoleClient, page: Page) -> list[Question]:
    path = arrive(browser, page)
    with questions("api", "reconciliation") as asked:
        answer = browser.get(path)
    assert answer.status_code < 500, (page.name, answer.status_code)
    return asked


def repeated(asked: list[Question]) -> list[str]:
    """Return what a page asks for each row."""
    return [text for text, count in Counter(question.text for question in asked).items() if count > MOST_REPEATED]


def test_no_address_of_the_console_is_left_out() -> None:
    world = PageData()
    world.grow(1)
    browser = in_every_group(world.tenant)

    paths = [path for page in pages_of(world.tenant) for path in (page.path, arrive(browser, page))]

    assert set(names()) - {resolve(path.partition("?")[0]).url_name for path in paths} == ENDS_THE_SESSION


def test_no_page_asks_for_each_row_and_an_index_answers_every_query() -> None:
    world = PageData()
    world.grow(ROWS)
    browser = in_every_group(world.tenant)

    asked = {page.name: asked_by(browser, page) for page in pages_of(world.tenant)}

    assert {name: found for name, queries in asked.items() if (found := repeated(queries))} == {}
    assert read_whole([question for queries in asked.values() for question in queries]) == set()


@pytest.mark.parametrize(
    ("query", "is_found"),
    [
        ("SELECT count(*) FROM export_jobs", True),
        ("SELECT * FROM export_jobs WHERE id IN (SELECT job_id FROM outbox WHERE kind = 'ExportReady')", True),
        ("UPDATE export_jobs SET woken_at = woken_at WHERE claimed_by = 'worker-1'", True),
        ("SELECT * FROM export_jobs ORDER BY created_at DESC, id DESC LIMIT 5", False),
        ("SELECT * FROM tenants", False),
    ],
)
def test_a_query_without_an_index_is_found(query: str, *, is_found: bool) -> None:
    PageData().grow(1)
    with questions("default") as asked, connections["default"].cursor() as cursor:
        cursor.execute(query)

    assert bool(read_whole(asked)) is is_found
