"""With untouched settings, each problem is emailed to those who can act on it, and to owners and administrators."""

import re
from collections.abc import Callable, Iterator
from datetime import timedelta
from email.message import EmailMessage
from typing import Any

import pytest
from django.contrib.auth.models import Group, User
from django.utils import timezone

from config.dev.demo.receivers import MailServer
from config.service_urls import mail_options
from exports.admin.base.access import TENANT_FIELD
from exports.feed_kinds import FeedKind
from exports.models import Destination, FeedEvent, Subscription, Tenant
from exports.notifications.messages import as_json, as_text, summarize_topics
from exports.notifications.topics import list_topics
from tests.support import situations
from tests.support import valid_histories as histories
from tests.support.background import run_job
from tests.support.console.pages import signed_in, submit_form, text_of
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    FeedEventFactory,
    MembershipFactory,
    SubscriptionFactory,
    TenantFactory,
    UnconfirmedAccountFactory,
    UserFactory,
)
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

TEAM = {
    "operator": "Export operators",
    "downloader": "Downloaders",
    "approver": "Export replacement approvers",
    "clerk": "Reconciliation staff",
    "officer": "Privacy officers",
    "manager": "Contact managers",
    "auditor": "Export auditors",
    "viewer": "Export viewers",
    "administrator": "Export administrators",
}
FOR_A_COLLEAGUE = "This is for a colleague with the role"


@pytest.fixture
def server(settings: Any) -> Iterator[MailServer]:
    with MailServer() as serving:
        settings.HAS_MAIL_SERVER = True
        settings.EMAIL_BACKEND = "exports.compat.smtp_timeout.TimeoutEmailBackend"
        for name, value in mail_options(serving.url).items():
            setattr(settings, name, value)
        yield serving


def add_user(tenant: Tenant, name: str, role: str = "") -> User:
    return UserFactory.create(tenants=[tenant], role=role or TEAM[name], username=name, email=f"{name}@example.org")


def collect(server: MailServer) -> dict[str, EmailMessage]:
    """Run the background jobs, and return the new email of each user."""
    server.mails.clear()
    run_job("exports.report_late")
    run_job("exports.notify")
    mails = {mail["To"].partition("@")[0]: mail for mail in server.mails}
    assert len(mails) == len(server.mails)
    return mails


def let_an_hour_pass() -> None:
    for subscription in Subscription.objects.all():
        for attempt in subscription.recent_attempts:
            attempt["at"] = (timezone.now() - timedelta(minutes=61)).isoformat()
        subscription.due_at -= timedelta(minutes=61)
        subscription.save()


def find_path(mail: EmailMessage) -> str:
    return str(re.findall(r"/admin/\S+", mail.get_content())[0])


def report(kind: FeedKind) -> Callable[[Destination], object]:
    return lambda partner: FeedEventFactory.create(tenant=partner.tenant, destination=partner, kind=kind)


def send_twice(partner: Destination) -> None:
    situations.save_yes(situations.deliver_replacement(situations.denied(partner)))


@pytest.mark.parametrize(
    ("headline", "bring_about", "actors"),
    [
        ("Outcome unknown", situations.unknown, {"clerk"}),
        ("Disputed", lambda partner: situations.save_no(situations.delivered(partner)), {"clerk"}),
        ("Failed", histories.build_failed, {"operator", "approver"}),
        ("Failed", situations.denied, {"operator", "approver"}),
        ("Rejected", histories.rejected, {"operator", "downloader"}),
        (
            "Rejected by the partner",
            lambda partner: situations.save_rejection(situations.delivered(partner)),
            {"operator", "downloader"},
        ),
        ("Held by a safety check", lambda partner: situations.guard(histories.queued(partner)), {"operator"}),
        ("Sent twice", send_twice, {"operator", "downloader"}),
        ("Privacy notice not sent", report(FeedKind.NOTICE_UNSENT), {"officer"}),
        ("Import failed", report(FeedKind.IMPORT_FAILED), set()),
    ],
)
def test_problem_goes_to_those_who_can_act(
    server: MailServer,
    approved_destination: Destination,
    headline: str,
    bring_about: Callable[[Destination], object],
    actors: set[str],
) -> None:
    for name in TEAM:
        add_user(approved_destination.tenant, name)
    UserFactory.create(is_superuser=True, email="owner@example.org")
    add_user(TenantFactory.create(), "stranger", "Export viewers").groups.set(Group.objects.all())

    bring_about(approved_destination)
    mails = collect(server)

    assert mails.keys() == actors | {"owner", "administrator"}
    for name, mail in mails.items():
        assert mail["Subject"].startswith(f"{headline}: ")
        assert (FOR_A_COLLEAGUE in mail.get_content()) == (name == "administrator" and bool(actors))


def test_healthy_day_sends_nothing(server: MailServer, approved_destination: Destination) -> None:
    add_user(approved_destination.tenant, "administrator").groups.set(Group.objects.all())

    situations.delivered(approved_destination)
    histories.canceled(approved_destination)

    assert collect(server) == {}


def test_proposal_goes_to_the_approvers_who_did_not_write_it(server: MailServer, destination: Destination) -> None:
    author, alias, second = (add_user(destination.tenant, name, TEAM["administrator"]) for name in ("ann", "al", "bea"))
    UnconfirmedAccountFactory.create(user=alias, invited_by=author)

    version = ContractFactory.create(destination=destination, created_by="user:ann")
    mails = collect(server)

    assert mails.keys() == {"bea"}
    assert str(version.id) in find_path(mails["bea"])
    assert signed_in(second).get(find_path(mails["bea"])).status_code == 200


def test_dispute_is_reported_once_even_after_retention(server: MailServer, approved_destination: Destination) -> None:
    add_user(approved_destination.tenant, "clerk")
    job = situations.save_no(situations.delivered(approved_destination))
    assert collect(server)

    situations.save_no(job)
    FeedEvent.objects.filter(kind=FeedKind.DISPUTED).delete()
    let_an_hour_pass()

    assert collect(server) == {}


def test_unedited_default_follows_a_change_of_role(server: MailServer, approved_destination: Destination) -> None:
    user = add_user(approved_destination.tenant, "clerk")
    histories.build_failed(approved_destination)
    collect(server)

    user.groups.set(Group.objects.filter(name=TEAM["approver"]))
    situations.unknown(approved_destination)
    histories.build_failed(approved_destination)

    assert collect(server)["clerk"]["Subject"] == f"Failed: 1 export to {approved_destination.name}"


@pytest.mark.parametrize("is_default", [True, False])
@pytest.mark.parametrize("choice", ["unsubscribes", "edits"])
def test_choice_stays_after_a_change_of_role(
    server: MailServer, approved_destination: Destination, web_client: RoleClient, choice: str, *, is_default: bool
) -> None:
    tenant = approved_destination.tenant
    user = add_user(tenant, "clerk")
    if not is_default:
        SubscriptionFactory.create(tenant=tenant, by_email=True, user=user, kinds=[FeedKind.OUTCOME_UNKNOWN])
    collect(server)
    own = Subscription.objects.get()
    if choice == "unsubscribes":
        web_client.post(f"/unsubscribe/{own.unsubscribe_key}/")
    else:
        submit_form(signed_in(user), f"/admin/exports/subscription/{own.id}/change/", kinds=[FeedKind.DISPUTED])

    user.groups.set(Group.objects.all())
    situations.unknown(approved_destination)
    histories.build_failed(approved_destination)

    assert collect(server) == {}


def test_other_kinds_go_at_once_up_to_three_times_an_hour(server: MailServer, destination: Destination) -> None:
    add_user(destination.tenant, "administrator")
    kinds = [FeedKind.FAILED, FeedKind.FAILED, FeedKind.GUARDED, FeedKind.FAILED, FeedKind.REWOUND, FeedKind.MISSED]

    counts = []
    for kind in (*kinds, FeedKind.SKIPPED):
        report(kind)(destination)
        counts.append(len(collect(server)))
    let_an_hour_pass()

    assert counts == [1, 0, 1, 0, 1, 1, 0]
    assert collect(server)["administrator"]["Subject"].startswith("Scheduled export skipped")


def test_digest_asks_nobody_for_a_step_that_was_taken(server: MailServer, approved_destination: Destination) -> None:
    for name in ("clerk", "administrator"):
        add_user(approved_destination.tenant, name)
    situations.mark_as_delivered(situations.unknown(approved_destination))

    mails = collect(server)

    assert mails.keys() == {"administrator"}
    assert "This no longer needs attention." in mails["administrator"].get_content()
    situations.unknown(approved_destination)
    assert "clerk" in collect(server), "An email that was not sent holds back no other."


def test_only_the_body_of_an_email_names_exports(server: MailServer, approved_destination: Destination) -> None:
    add_user(approved_destination.tenant, "clerk")
    for number in range(7):
        ExportFactory.create(destination=approved_destination, unknown=True, name=f"Debtors {number}")

    mail = collect(server)["clerk"]

    events = list(FeedEvent.objects.all())
    assert re.findall(r"Debtors (\d)", mail.get_content()) == list("01234")
    assert (
        "Debtors" not in f"{mail['Subject']} {as_json(events)} {as_text(summarize_topics(list_topics(events), None))}"
    )


def test_link_for_several_works_while_another_organization_is_selected(
    server: MailServer, approved_destination: Destination
) -> None:
    user = add_user(approved_destination.tenant, "clerk")
    clerk = signed_in(user)
    session = clerk.session
    session[TENANT_FIELD] = str(MembershipFactory.create(user=user).tenant_id)
    session.save()
    ExportFactory.create_batch(3, destination=approved_destination, unknown=True)
    assert "Reconcile 3 exports" not in text_of(clerk.get("/admin/attention/"))

    page = clerk.get(find_path(collect(server)["clerk"]), follow=True)

    assert "Reconcile 3 exports" in text_of(page)


def test_subscription_to_deliveries_is_no_choice_about_problems(server: MailServer, destination: Destination) -> None:
    user = add_user(destination.tenant, "clerk")
    SubscriptionFactory.create(tenant=destination.tenant, by_email=True, user=user, kinds=[FeedKind.COMPLETED])

    situations.unknown(destination)

    assert collect(server).keys() == {"clerk"}


def test_returning_colleague_is_not_told_the_past(server: MailServer, destination: Destination) -> None:
    add_user(destination.tenant, "operator")
    collect(server)
    User.objects.update(is_active=False)
    histories.rejected(destination)
    collect(server)

    User.objects.update(is_active=True)

    assert collect(server) == {}


def test_users_receive_no_email_after_losing_access(server: MailServer, destination: Destination) -> None:
    users = [add_user(destination.tenant, name, TEAM["viewer"]) for name in ("left", "moved", "demoted", "stays")]
    for user in users:
        SubscriptionFactory.create(tenant=destination.tenant, by_email=True, user=user)
    left, moved, demoted, _stays = users
    User.objects.filter(id=left.id).update(is_active=False)
    moved.memberships.update(tenant=TenantFactory.create())
    demoted.groups.clear()

    histories.canceled(destination)

    assert collect(server).keys() == {"stays"}


def test_subscriber_hears_only_of_the_chosen_partner_and_kind(server: MailServer, destination: Destination) -> None:
    tenant = destination.tenant
    user = add_user(tenant, "viewer")
    SubscriptionFactory.create(
        tenant=tenant, by_email=True, user=user, destination=destination, kinds=[FeedKind.FAILED]
    )

    ExportFactory.create(destination=destination, failed=True, name="Export first")
    ExportFactory.create(destination=destination, rejected=True, name="Export rejected")
    ExportFactory.create(destination=DestinationFactory.create(tenant=tenant), failed=True, name="Export elsewhere")
    ExportFactory.create(failed=True, name="Export foreign")
    ExportFactory.create(destination=destination, failed=True, name="Export last")

    content = collect(server)["viewer"].get_content()
    assert re.findall(r"Export (first|rejected|elsewhere|foreign|last)", content) == ["first", "last"]
