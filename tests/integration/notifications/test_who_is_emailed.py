"""With untouched settings, each problem is emailed to those who can act on it, and to owners and administrators."""

import re
from collections.abc import Callable, Iterator
from datetime import timedelta
from email.message import EmailMessage
from typing import Any

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.utils import timezone

from config.dev.demo.receivers import MailServer
from config.service_urls import mailer_options
from exports.feed_kinds import FeedKind
from exports.models import Channel, ContactImport, Destination, FeedEvent, Interval, Subscription, Tenant
from exports.notifications.messages import as_chat, as_json, as_text, summarize_topics
from exports.notifications.sending import MAX_MESSAGES_PER_HOUR, find_unreachable
from exports.notifications.topics import list_topics
from tests.support import situations
from tests.support import valid_histories as histories
from tests.support.background import run_job
from tests.support.console.pages import EXPORTS, run_bulk_actions, signed_in, submit_form, text_of
from tests.support.contracts import decline, propose
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    FeedEventFactory,
    ImportFactory,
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
SUBSCRIPTIONS = "/admin/exports/subscription/"
FOR_A_COLLEAGUE = "This is for a colleague with the role"


@pytest.fixture
def server(settings: Any) -> Iterator[MailServer]:
    with MailServer() as serving:
        settings.HAS_MAIL_SERVER = True
        settings.MAILERS = {"default": mailer_options(serving.url)}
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


def end_import(status: str, target: str = "contacts") -> Callable[[Destination], object]:
    def end(partner: Destination) -> None:
        record = ImportFactory.create(tenant=partner.tenant, target=target, status="Queued")
        finished_at = timezone.now() if status == "Failed" else None
        ContactImport.objects.filter(id=record.id).update(status=status, detail="No ID.", finished_at=finished_at)

    return end


def stall_source(target: str) -> Callable[[Destination], object]:
    return lambda partner: ImportFactory.create(tenant=partner.tenant, target=target, stalled=True)


def send_twice(partner: Destination) -> None:
    situations.save_yes(situations.deliver_replacement(situations.denied(partner)))


def send_twice_without_a_dispute(partner: Destination) -> None:
    situations.save_yes(situations.deliver_replacement(situations.unknown(partner)))


@pytest.mark.soak_except(
    "Outcome unknown-unknown-actors0",
    "Failed-denied-actors3",
    "Rejected-rejected-actors4",
    "Sent twice-send_twice-actors7",
    "Import failed-end-actors11",
    "Source stalled-<lambda>-actors15",
)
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
        ("Sent twice", send_twice_without_a_dispute, {"operator", "downloader"}),
        ("Privacy notice not sent", report(FeedKind.NOTICE_UNSENT), {"officer"}),
        ("Import failed", end_import("Failed"), {"manager"}),
        ("Import failed", end_import("Failed", "objections"), {"officer"}),
        ("Import failed", report(FeedKind.IMPORT_FAILED), set()),  # An earlier release did not record the import.
        ("Import needs confirmation", end_import("Waiting", "list"), {"manager"}),
        ("Source stalled", stall_source("contacts"), {"manager"}),
        ("Source stalled", stall_source("objections"), {"officer"}),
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
    assert signed_in(second).get(find_path(mails["bea"]), follow=True).status_code == 200


def test_decided_proposal_goes_to_nobody(server: MailServer, destination: Destination) -> None:
    add_user(destination.tenant, "administrator")

    decline(propose(destination))

    assert collect(server) == {}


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
        submit_form(signed_in(user), f"{SUBSCRIPTIONS}{own.id}/change/", kinds=[FeedKind.DISPUTED])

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


def test_first_email_of_an_incident_leads_to_the_button_for_all(
    server: MailServer, approved_destination: Destination
) -> None:
    approver = signed_in(add_user(approved_destination.tenant, "approver"))
    first = situations.denied(approved_destination)
    mail = collect(server)["approver"]

    for _ in range(2):
        situations.denied(approved_destination)

    assert "There may be more by now" in mail.get_content()
    assert re.search(r"Replace \d exports", text_of(approver.get(find_path(mail), follow=True)))
    assert re.search(rf"This export: \S+/{first.id}/change/", mail.get_content())


@pytest.mark.parametrize("channel", [Channel.SLACK, Channel.TEAMS])
def test_chat_links_to_needs_attention_before_the_export(approved_destination: Destination, channel: Channel) -> None:
    job = situations.unknown(approved_destination)
    topics = list_topics(list(FeedEvent.objects.filter(job_id=job.id)))

    message = str(as_chat(channel, summarize_topics(topics, None)))

    assert re.findall(r"/admin/([^?]+)", message) == ["attention/", f"exports/exportjob/{job.id}/change/"]


def test_email_names_the_organization_to_those_who_have_several(server: MailServer, destination: Destination) -> None:
    add_user(destination.tenant, "one", TEAM["clerk"])
    MembershipFactory.create(user=add_user(destination.tenant, "two", TEAM["clerk"]))
    UserFactory.create(is_superuser=True, email="owner@example.org")

    situations.unknown(destination)

    line = f"Organization: {destination.tenant.name}"
    named = {name: line in mail.get_content() for name, mail in collect(server).items()}
    assert named == {"one": False, "two": True, "owner": True}


def test_nobody_is_asked_about_imports_that_were_settled_meanwhile(
    server: MailServer, destination: Destination
) -> None:
    manager = signed_in(add_user(destination.tenant, "manager"))
    add_user(destination.tenant, "administrator")
    for bring_about in (end_import("Failed"), end_import("Waiting"), stall_source("contacts")):
        bring_about(destination)
    run_job("exports.report_late")

    for record in ContactImport.objects.all():
        manager.post(f"/admin/imports/{record.id}/", {"action": "cancel" if record.status == "Waiting" else "dismiss"})

    mails = collect(server)
    assert mails.keys() == {"administrator"}
    assert mails["administrator"].get_content().count("This no longer needs attention.") == 3


def test_whoever_ticked_failed_imports_hears_of_all(server: MailServer, destination: Destination) -> None:
    officer = signed_in(add_user(destination.tenant, "officer"))
    collect(server)
    submit_form(officer, f"{SUBSCRIPTIONS}{Subscription.objects.get().id}/change/", kinds=[FeedKind.IMPORT_FAILED])

    end_import("Failed", "contacts")(destination)

    assert collect(server).keys() == {"officer"}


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


def test_subscriber_to_all_partners_hears_nothing_of_another_tenant(
    server: MailServer, destination: Destination
) -> None:
    add_user(destination.tenant, "administrator")
    foreign = DestinationFactory.create()

    for partner in (destination, foreign, destination):
        report(FeedKind.UNREACHABLE)(partner)

    assert foreign.name not in collect(server)["administrator"].get_content()


def test_nobody_hears_of_an_inactive_tenant(server: MailServer, destination: Destination) -> None:
    SubscriptionFactory.create(tenant=destination.tenant, by_email=True)
    Tenant.objects.update(is_active=False)

    report(FeedKind.UNREACHABLE)(destination)

    assert collect(server) == {}
    Tenant.objects.update(is_active=True)
    report(FeedKind.UNREACHABLE)(destination)
    assert collect(server).keys() == {"vera"}


def test_defaults_go_to_each_tenant_of_those_who_can_be_emailed(server: MailServer, tenant: Tenant) -> None:
    second, _third = TenantFactory.create_batch(2)
    custom = add_user(tenant, "viewer")
    custom.user_permissions.add(Permission.objects.get(codename="correct_exportjob"))
    MembershipFactory.create(user=custom, tenant=second)
    SubscriptionFactory.create(tenant=tenant, by_email=True, user=custom)
    UserFactory.create(tenants=[tenant], role=TEAM["clerk"], email="")
    UserFactory.create(tenants=[tenant], role=TEAM["clerk"], email="former@example.org", is_active=False)

    collect(server)

    defaults = Subscription.objects.filter(is_default=True)
    assert list(defaults.values_list("user", "tenant")) == [(custom.id, second.id)]


def test_default_adds_nothing_to_a_choice_about_problems(server: MailServer, destination: Destination) -> None:
    choices: dict[str, dict[str, object]] = {
        "unsubscribed": {"kinds": [FeedKind.COMPLETED], "is_active": False},
        "edited": {"kinds": [FeedKind.COMPLETED], "is_edited": True},
        "chose": {"kinds": [FeedKind.COMPLETED, FeedKind.FAILED]},
    }
    for name, values in choices.items():
        user = add_user(destination.tenant, name, TEAM["clerk"])
        SubscriptionFactory.create(tenant=destination.tenant, by_email=True, user=user, **values)
    add_user(destination.tenant, "clerk")

    situations.unknown(destination)

    assert collect(server).keys() == {"clerk"}


def test_default_gains_no_kind_that_its_user_has_chosen_elsewhere(server: MailServer, destination: Destination) -> None:
    user = add_user(destination.tenant, "operator")
    collect(server)
    SubscriptionFactory.create(
        tenant=destination.tenant, by_email=True, user=user, kinds=[FeedKind.IMPORT_FAILED], is_active=False
    )
    user.groups.add(Group.objects.get(name=TEAM["manager"]))
    collect(server)

    end_import("Failed")(destination)

    assert collect(server) == {}
    assert FeedKind.IMPORT_WAITING in Subscription.objects.get(is_default=True).kinds


def test_edited_default_adds_only_what_was_ticked(server: MailServer, destination: Destination) -> None:
    clerk = signed_in(add_user(destination.tenant, "clerk"))
    collect(server)
    own = Subscription.objects.get()
    path = f"{SUBSCRIPTIONS}{own.id}/change/"
    submit_form(clerk, path, kinds=own.kinds)
    assert Subscription.objects.get().follows_role, "Saving without a change is no choice."

    submit_form(clerk, path, kinds=[*own.kinds, FeedKind.CANCELED])
    situations.mark_as_delivered(situations.unknown(destination))  # A default leaves out what is settled.
    histories.canceled(destination)

    assert collect(server)["clerk"]["Subject"] == f"Cancelled before sending began: 1 export to {destination.name}"


def test_changes_keep_what_is_due_but_bring_back_nothing_old(server: MailServer, destination: Destination) -> None:
    tenant = destination.tenant
    active, inactive = (
        SubscriptionFactory.create(
            tenant=tenant, by_email=True, user=add_user(tenant, name, TEAM["viewer"]), is_active=name == "active"
        )
        for name in ("active", "inactive")
    )
    report(FeedKind.UNREACHABLE)(destination)

    for subscription in (inactive, active):
        path = f"{SUBSCRIPTIONS}{subscription.id}/change/"
        submit_form(signed_in(subscription.user), path, kinds=[FeedKind.UNREACHABLE], is_active="on")
    assert collect(server).keys() == {"active"}

    report(FeedKind.UNREACHABLE)(destination)
    SubscriptionFactory.create(tenant=tenant, by_email=True, user=add_user(tenant, "new", TEAM["viewer"]))
    let_an_hour_pass()
    assert collect(server).keys() == {"active", "inactive"}


def test_change_of_role_keeps_a_waiting_digest(server: MailServer, destination: Destination) -> None:
    user = add_user(destination.tenant, "officer")
    for _ in range(2):
        report(FeedKind.NOTICE_UNSENT)(destination)
        collect(server)

    user.groups.add(Group.objects.get(name=TEAM["clerk"]))
    let_an_hour_pass()

    assert collect(server).keys() == {"officer"}


def test_daily_digest_waits_unless_it_has_a_new_duty(server: MailServer, destination: Destination) -> None:
    SubscriptionFactory.create(tenant=destination.tenant, by_email=True, interval_seconds=Interval.DAY)
    hours = [
        (FeedKind.FAILED, True),
        (FeedKind.FAILED, False),
        (FeedKind.CANCELED, False),
        (FeedKind.PROPOSED, True),
        (FeedKind.MISSED, True),
        (FeedKind.SKIPPED, True),
        (FeedKind.WAITING, True),  # The limit is for an hour, and not for the digest's day.
    ]

    for kind, is_sent in hours:
        report(kind)(destination)
        assert bool(collect(server)) == is_sent, kind
        let_an_hour_pass()


def test_email_outlasts_a_long_outage_of_the_mail_server(
    server: MailServer, destination: Destination, settings: Any
) -> None:
    SubscriptionFactory.create(
        tenant=destination.tenant, by_email=True, failing_since=timezone.now() - timedelta(days=9)
    )
    report(FeedKind.UNREACHABLE)(destination)
    port, settings.MAILERS["default"]["OPTIONS"]["port"] = settings.MAILERS["default"]["OPTIONS"]["port"], 9
    for _ in range(MAX_MESSAGES_PER_HOUR):
        assert collect(server) == {}
        Subscription.objects.update(due_at=timezone.now())

    settings.MAILERS["default"]["OPTIONS"]["port"] = port
    assert collect(server)["vera"]["Subject"] == f"Partner cannot be reached: {destination.name}"
    report(FeedKind.FAILED)(destination)
    assert collect(server), "Failed tries do not count as messages."


def test_nobody_is_asked_about_what_was_settled_meanwhile(
    server: MailServer, approved_destination: Destination
) -> None:
    partner = approved_destination
    for name in ("clerk", "operator", "administrator"):
        add_user(partner.tenant, name)
    situations.dismiss(histories.build_failed(partner))
    situations.cancel(situations.guard(histories.queued(partner)))
    disputed = situations.save_no(situations.delivered(partner))
    twice = situations.deliver_replacement(situations.save_yes(situations.unknown(partner)))
    run_job("exports.report_late")

    situations.dismiss(disputed)
    situations.save_no(twice)

    mails = collect(server)
    assert mails.keys() == {"administrator"}
    for headline in ("Failed", "Held by a safety check", "Disputed", "Sent twice"):
        assert f"{headline}: 1 export" in mails["administrator"].get_content()


def test_clerk_hears_of_a_yes_that_is_saved_while_a_dismissal_waits(
    server: MailServer, operator: RoleClient, approved_destination: Destination
) -> None:
    add_user(approved_destination.tenant, "clerk")
    job = situations.denied(approved_destination)
    planned = operator.post(f"{EXPORTS}many/?kind=dismiss", {"job": job.id})
    submit_form(operator, planned["Location"], reason="Not needed")
    situations.save_yes(job)

    run_bulk_actions()

    assert "Disputed" in collect(server)["clerk"]["Subject"]


def test_only_posting_its_own_link_ends_a_subscription(
    server: MailServer, destination: Destination, web_client: RoleClient
) -> None:
    for name in ("scanned", "leaves"):
        add_user(destination.tenant, name, TEAM["administrator"])
    report(FeedKind.UNREACHABLE)(destination)
    links = {name: re.findall(r"/unsubscribe/\S+", mail.get_content())[0] for name, mail in collect(server).items()}

    web_client.get(links["scanned"])
    web_client.head(links["scanned"])
    web_client.post(links["leaves"])
    report(FeedKind.MISSED)(destination)

    assert collect(server).keys() == {"scanned"}


@pytest.mark.usefixtures("server")
def test_reader_subscribes_only_by_email_and_to_their_own_tenant(tenant: Tenant) -> None:
    foreign = DestinationFactory.create()
    auditor = signed_in(add_user(tenant, "auditor"))
    form = {"tenant": tenant.id, "channel": "mail", "kinds": FeedKind.FAILED, "interval_seconds": Interval.HOUR}

    for field, value in (("tenant", foreign.tenant_id), ("destination", foreign.id), ("channel", "slack")):
        assert field in auditor.post(f"{SUBSCRIPTIONS}add/", form | {field: value}).context["form"].errors


def test_only_administrators_open_webhooks_and_nobody_a_colleagues_emails(tenant: Tenant) -> None:
    by_email = SubscriptionFactory.create(tenant=tenant, by_email=True)
    webhook = SubscriptionFactory.create(tenant=tenant, url="https://example.org/")

    for name, statuses in (("auditor", [404, 404]), ("administrator", [404, 200])):
        user = signed_in(add_user(tenant, name))
        assert [user.get(f"{SUBSCRIPTIONS}{each.id}/change/").status_code for each in (by_email, webhook)] == statuses


@pytest.mark.usefixtures("server")
def test_tenant_is_unreachable_unless_someone_would_hear_of_a_held_export() -> None:
    def subscribe(**values: Any) -> Tenant:
        return SubscriptionFactory.create(by_email=True, **values).tenant

    unreachable = {
        subscribe(is_active=False),
        subscribe(kinds=[FeedKind.COMPLETED]),
        subscribe(failing_since=timezone.now()),
        subscribe(user=UserFactory.create(is_superuser=True, email="")),
        add_user(TenantFactory.create(), "clerk").memberships.get().tenant,
    }
    subscribe()
    add_user(TenantFactory.create(), "operator")
    TenantFactory.create(is_active=False)

    assert set(find_unreachable(Tenant.objects.all())) == unreachable
