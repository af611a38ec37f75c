"""The link in an email shows its problem, whichever organization its reader had open."""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any, NamedTuple
from unittest.mock import patch

import pytest
from django.contrib.auth.models import User
from django.core import mail
from django.core.management import CommandError

from exports.admin.base.access import TENANT_FIELD
from exports.choices import HoldCause
from exports.feed_kinds import FeedKind
from exports.models import Destination, DestinationContract, PrivacyRequest, RequestKind, RunOutcome, Tenant
from exports.notifications.retries import MAX_RETRY_PERIOD
from exports.privacy.requests import record_request
from exports.privacy.subjects import Subject
from exports.queue.holds import hold_destination
from tests.support import situations
from tests.support import valid_histories as histories
from tests.support.background import run_job
from tests.support.console.pages import signed_in, text_of
from tests.support.constants import PASSWORD
from tests.support.contacts import import_text
from tests.support.contracts import propose
from tests.support.factories import (
    BackgroundJobFactory,
    ClientTokenFactory,
    ContactFactory,
    FeedEventFactory,
    ImportFactory,
    PrivacyNoticeFactory,
    RefusedEventFactory,
    ScheduleRunFactory,
    SubscriptionFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import suppress
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient, run_as
from tests.support.stalls import ago
from tests.support.transitions import backdate_wake_up

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

HOUR = 3_600
ADMINISTRATOR = "Export administrators"
CLERK = "Reconciliation staff"
MANAGER = "Contact managers"
OPERATOR = "Export operators"


@pytest.fixture(autouse=True)
def _expiring_keys_and_backups(settings: Any) -> Iterator[None]:
    """Expect daily backups, and let the key of a contract that counts as encrypted expire."""

    def find_expiry(_keys: object) -> datetime | None:
        return datetime(2031, 5, 4, tzinfo=UTC) if DestinationContract.objects.filter(is_encrypted=True) else None

    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=7)
    with (
        patch("exports.queries.attention.find_expiry", find_expiry),
        patch("exports.admin.partners.pages.find_expiry", find_expiry),
    ):
        yield


def hold(cause: HoldCause) -> Callable[[Destination], object]:
    return lambda partner: run_as("worker", hold_destination, partner.id, cause, "Port 22 is closed.", "worker:1")


def send_twice(partner: Destination) -> None:
    situations.save_yes(situations.deliver_replacement(situations.unknown(partner)))


def fail_import(partner: Destination) -> None:
    with pytest.raises(CommandError):
        import_text(partner.tenant, "id,city\n1,Bonn\n1,Ulm\n")


def let_import_wait(partner: Destination) -> None:
    import_text(partner.tenant, "id\n1\n2\n3\n4\n")
    with pytest.raises(CommandError):
        import_text(partner.tenant, "id\n1\n", "--full")


def stall_source(partner: Destination) -> None:
    ImportFactory.create(tenant=partner.tenant, stalled=True)


def let_erasure_wait(partner: Destination) -> None:
    ContactFactory.create(tenant=partner.tenant, phone="+441134960002")
    request = PrivacyRequest(tenant=partner.tenant, kind=RequestKind.ERASURE, created_by="client:crm")
    run_as("api", record_request, request, Subject(phone="+441134960002"))


def fail_notice(partner: Destination) -> None:
    request = suppress(partner.tenant, external_id=ContactFactory.create(tenant=partner.tenant).external_id)
    PrivacyNoticeFactory.create(request=request, destination=partner, problem="Mailbox full.", created_at=ago(3 * HOUR))


def omit_run(outcome: RunOutcome) -> Callable[[Destination], object]:
    """Let the next run start too, so that the list of schedules no longer shows the problem."""

    def omit(partner: Destination) -> None:
        run = ScheduleRunFactory.create(schedule__destination=partner, outcome=outcome, due_at=ago(HOUR))
        ScheduleRunFactory.create(schedule=run.schedule, outcome=RunOutcome.STARTED)

    return omit


def switch_webhook_off(partner: Destination) -> None:
    since = ago(MAX_RETRY_PERIOD.total_seconds())
    SubscriptionFactory.create(tenant=partner.tenant, url="http://127.0.0.1:9/", failing_since=since)
    histories.canceled(partner)


def give_event_up(partner: Destination) -> None:
    webhook = SubscriptionFactory.create(tenant=partner.tenant, url="https://crm.example.org/", kinds=[])
    RefusedEventFactory.create(subscription=webhook)
    FeedEventFactory.create(tenant=partner.tenant, kind=FeedKind.GIVEN_UP)


class Case(NamedTuple):
    role: str
    bring_about: Callable[[Destination], object]
    shown: str


CASES = {
    FeedKind.REWOUND: Case(ADMINISTRATOR, lambda _: rewind_database(), "All exports are stopped"),
    FeedKind.OUTCOME_UNKNOWN: Case(CLERK, situations.unknown, "Outcome unknown"),
    FeedKind.SENT_TWICE: Case(OPERATOR, send_twice, "twice"),
    FeedKind.DISPUTED: Case(CLERK, lambda partner: situations.save_no(situations.delivered(partner)), "Disputed"),
    FeedKind.FAILED: Case(OPERATOR, histories.build_failed, "could not be built"),
    FeedKind.REJECTED_BY_PARTNER: Case(
        OPERATOR, lambda partner: situations.save_rejection(situations.delivered(partner)), "rejected"
    ),
    FeedKind.UNREACHABLE: Case(ADMINISTRATOR, hold(HoldCause.UNREACHABLE), "Port 22 is closed."),
    FeedKind.REFUSING: Case(ADMINISTRATOR, hold(HoldCause.REFUSED), "Port 22 is closed."),
    FeedKind.GUARDED: Case(
        OPERATOR, lambda partner: situations.guard(histories.queued(partner)), "No contacts are selected"
    ),
    FeedKind.PROPOSED: Case(ADMINISTRATOR, propose, "Approve"),
    FeedKind.WAITING: Case(
        ADMINISTRATOR, lambda partner: backdate_wake_up(histories.queued(partner), seconds=HOUR), "Queued"
    ),
    FeedKind.IMPORT_FAILED: Case(MANAGER, fail_import, "Line 3 repeats the ID"),
    FeedKind.IMPORT_WAITING: Case(MANAGER, let_import_wait, "would delete 3 of 4 contacts"),
    FeedKind.SOURCE_STALLED: Case(MANAGER, stall_source, "No later import from this source has changed anything"),
    FeedKind.NOTICE_UNSENT: Case("Privacy officers", fail_notice, "Mailbox full."),
    FeedKind.ERASURE_WAITING: Case("Privacy officers", let_erasure_wait, "1 contact may be the person"),
    FeedKind.BACKUP_OVERDUE: Case(
        ADMINISTRATOR, lambda _: BackgroundJobFactory.create(name="backup", seconds_ago=28 * HOUR), "Overdue"
    ),
    FeedKind.KEY_EXPIRING: Case(
        ADMINISTRATOR, lambda _: DestinationContract.objects.update(is_encrypted=True), "key expires on 4 May 2031"
    ),
    FeedKind.TOKEN_EXPIRING: Case(
        ADMINISTRATOR, lambda partner: ClientTokenFactory.create(client__tenants=[partner.tenant]), "is valid until"
    ),
    FeedKind.MISSED: Case(ADMINISTRATOR, omit_run(RunOutcome.MISSED), RunOutcome.MISSED.label),
    FeedKind.SKIPPED: Case(ADMINISTRATOR, omit_run(RunOutcome.SKIPPED), RunOutcome.SKIPPED.label),
    FeedKind.SWITCHED_OFF: Case(ADMINISTRATOR, switch_webhook_off, "Disabled"),
    FeedKind.GIVEN_UP: Case(ADMINISTRATOR, give_event_up, "undelivered events"),
    FeedKind.REJECTED: Case(OPERATOR, histories.rejected, "Rejected"),
    FeedKind.STOPPED: Case(OPERATOR, histories.stopped, "Stopped"),
    FeedKind.CANCELED: Case(OPERATOR, histories.canceled, "Cancelled"),
    FeedKind.COMPLETED: Case(OPERATOR, histories.completed, "Delivered"),
}


def subscribe(tenant: Tenant, role: str, kind: FeedKind) -> User:
    """Return a subscriber who is also a member of Alder, but not of every organization."""
    TenantFactory.create()
    user = UserFactory.create(tenants=[TenantFactory.create(name="Alder"), tenant], role=role, email="ann@example.org")
    SubscriptionFactory.create(tenant=tenant, by_email=True, user=user, kinds=[kind])
    return user


def open_alder(user: User) -> RoleClient:
    reader = signed_in(user)
    reader.post("/admin/tenant/", {TENANT_FIELD: Tenant.objects.get(name="Alder").id})
    return reader


def receive_links() -> list[str]:
    run_job("exports.report_late")
    run_job("exports.notify")
    (message,) = mail.outbox
    links = re.findall(r"/admin/\S+", str(message.body))
    assert links
    return links


@pytest.mark.soak_except(
    "database.Rewound",
    "export.SentTwice",
    "export.Failed",
    "export.Guard",
    "import.Waiting",
    "contract.KeyExpiring",
    "webhook.SwitchedOff",
    "webhook.GivenUp",
    "export.Completed",
)
@pytest.mark.parametrize("kind", FeedKind)
def test_link_shows_its_problem(approved_destination: Destination, kind: FeedKind) -> None:
    role, bring_about, shown = CASES[kind]
    user = subscribe(approved_destination.tenant, role, kind)

    bring_about(approved_destination)

    for link in receive_links():
        page = text_of(open_alder(user).get(link, follow=True))
        assert shown in page, link
        assert f"Organization: {approved_destination.tenant.name}" in page


@pytest.mark.soak_except("*exports")
@pytest.mark.parametrize(
    ("kind", "shown"),
    [
        (FeedKind.OUTCOME_UNKNOWN, "Reconcile 3 exports"),
        (FeedKind.REJECTED, "Rejected"),
        (FeedKind.IMPORT_FAILED, "Line 3 repeats the ID"),
    ],
)
def test_link_about_several_shows_them_all(approved_destination: Destination, kind: FeedKind, shown: str) -> None:
    role, bring_about, _shown = CASES[kind]
    user = subscribe(approved_destination.tenant, role, kind)

    for _ in range(3):
        bring_about(approved_destination)

    (link,) = receive_links()
    page = open_alder(user).get(link, follow=True)
    assert shown in text_of(page)
    assert len(set(re.findall(r'href="/admin/(?:imports|exports/exportjob)/([0-9a-f-]{36})/', page.text))) == 3


def test_administrator_sees_an_unsent_notice_without_its_cause(approved_destination: Destination) -> None:
    user = subscribe(approved_destination.tenant, ADMINISTRATOR, FeedKind.NOTICE_UNSENT)
    officer = UserFactory.create(tenants=[approved_destination.tenant], role="Privacy officers", email="")
    fail_notice(approved_destination)

    (link,) = receive_links()

    page = text_of(open_alder(user).get(link, follow=True))
    assert f"Notice not sent {approved_destination.name} Ask {officer.username} to look up the cause" in page
    assert "Mailbox full." not in page


def test_each_schedule_has_its_own_link(approved_destination: Destination) -> None:
    user = subscribe(approved_destination.tenant, ADMINISTRATOR, FeedKind.MISSED)
    for _ in range(2):
        omit_run(RunOutcome.MISSED)(approved_destination)

    pages = [text_of(open_alder(user).get(link, follow=True)) for link in receive_links()]

    assert [RunOutcome.MISSED.label in page for page in pages] == [True, True]


def test_each_stalled_source_has_its_own_link(destination: Destination) -> None:
    subscribe(destination.tenant, MANAGER, FeedKind.SOURCE_STALLED)
    records = [ImportFactory.create(tenant=destination.tenant, stalled=True, source=way) for way in ("api", "command")]

    assert {link.split("/")[3] for link in receive_links()} == {str(record.id) for record in records}


def test_link_survives_signing_in(destination: Destination, web_client: RoleClient) -> None:
    user = subscribe(destination.tenant, MANAGER, FeedKind.IMPORT_FAILED)
    fail_import(destination)
    (link,) = receive_links()

    sign_in_url, _status = web_client.get(link, follow=True).redirect_chain[-1]
    page = text_of(web_client.post(sign_in_url, {"login": user.username, "password": PASSWORD}, follow=True))

    assert "Line 3 repeats the ID" in page
    assert f"Organization: {destination.tenant.name}" in page


def test_forwarded_link_grants_and_selects_nothing(approved_destination: Destination) -> None:
    subscribe(approved_destination.tenant, CLERK, FeedKind.OUTCOME_UNKNOWN)
    situations.unknown(approved_destination)
    attention_link, export_link = receive_links()
    alder = Tenant.objects.get(name="Alder")
    stranger = open_alder(UserFactory.create(tenants=[alder, TenantFactory.create()], role=CLERK))

    assert approved_destination.name not in text_of(stranger.get(attention_link, follow=True))
    assert stranger.get(export_link, follow=True).status_code == 404
    assert stranger.session[TENANT_FIELD] == str(alder.id)
