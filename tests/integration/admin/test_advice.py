"""Tests that warnings reach those who can act on them, and that advice names someone who exists or the way out."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.utils import timezone

from exports.access import GROUPS
from exports.actions import run_schedules
from exports.delivery.evidence import Acknowledged, Binding
from exports.models import Destination, IdentifierList, PrivacyNotice, Tenant
from exports.states import Status
from tests.support import decisions, transitions
from tests.support.console.pages import EXPORTS, find_link, sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve, finish_test, get_active_version_id, propose
from tests.support.factories import (
    BackgroundJobFactory,
    ContactFactory,
    DestinationFactory,
    ExportedContactsFactory,
    ExportFactory,
    ImportFactory,
    ListFactory,
    Recipient,
    ScheduleFactory,
    SyncFactory,
    TenantFactory,
    UnconfirmedAccountFactory,
    UserFactory,
)
from tests.support.privacy import process_requests, read_table, suppress
from tests.support.roles import RoleClient, run_as
from tests.support.stalls import ago

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("healthy_processes"),
]

ADMINISTRATORS = "Export administrators"
MANAGERS = "Contact managers"
OFFICERS = "Privacy officers"
VIEWERS = "Export viewers"
ATTENTION = "/admin/attention/"
NO_ADDRESS = "This partner has no address for notices."


def add_member(role: str, tenant: Tenant, **values: Any) -> User:
    return UserFactory.create(tenants=[tenant], role=role, **values)


def version_url(version: Any) -> str:
    return f"/admin/exports/destinationcontract/{version.id}/change/"


def object_to_a_delivery(partner: Destination) -> str:
    """Record an objection of someone whom the partner received, try to send its notice, and return its page."""
    contact = ContactFactory.create(tenant=partner.tenant)
    ExportedContactsFactory.create(job=ExportFactory.create(destination=partner, completed=True), contact_id=contact.id)
    objection = suppress(partner.tenant, external_id=str(contact.external_id))
    process_requests()
    return f"/admin/privacy-requests/{objection.id}/"


# Who sees what


def test_each_item_is_shown_to_the_roles_that_can_act_on_it(approved_destination: Destination, settings: Any) -> None:
    partner = approved_destination
    tenant = partner.tenant
    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=7)
    BackgroundJobFactory.create(name="backup", seconds_ago=30 * 3600)
    object_to_a_delivery(partner)
    propose(partner)
    ExportFactory.create(destination=partner, failed=True)
    ImportFactory.create(tenant=tenant, name="contacts.csv")
    ImportFactory.create(tenant=tenant, name="objections.csv", target="objections")
    SyncFactory.create(tenant=tenant, problem="The source is gone.", next_run_at=ago(1))
    audiences = {
        "The file could not be built": set(GROUPS),
        "needs approval": {ADMINISTRATORS},
        "manage.py backup": {ADMINISTRATORS},
        "Nobody is told": {ADMINISTRATORS},
        NO_ADDRESS: {ADMINISTRATORS, OFFICERS},
        "contacts.csv": {MANAGERS},
        "The source is gone.": {MANAGERS},
        "objections.csv": {OFFICERS},
        "MAIL_URL": set(),
    }
    ScheduleFactory.create(destination=partner)  # Its problems would go unnoticed.

    texts = {}
    for role in GROUPS:
        web_client = sign_in_as(role, tenant)
        texts[role] = " ".join(text_of(web_client.get(path)) for path in ("/admin/", ATTENTION, "/admin/health/"))

    assert {words: {role for role in GROUPS if words in texts[role]} for words in audiences} == audiences
    seen_by_owner = text_of(signed_in(UserFactory.create(is_superuser=True)).get("/admin/"))
    assert "MAIL_URL" in seen_by_owner


def test_anyone_who_could_subscribe_is_warned_that_nobody_is_told(tenant: Tenant, settings: Any) -> None:
    settings.HAS_MAIL_SERVER = True

    assert "Nobody is told" in text_of(sign_in_as(VIEWERS, tenant, email="vera@example.org").get("/admin/"))
    assert "Nobody is told" not in text_of(sign_in_as(VIEWERS, tenant).get("/admin/"))


def test_sync_is_offered_only_to_those_who_may_run_it(tenant: Tenant) -> None:
    own = SyncFactory.create(tenant=tenant)
    other = SyncFactory.create(tenant=tenant, target="objections", mode="merge")

    page = sign_in_as(MANAGERS, tenant).get("/admin/imports/")

    assert other.name in text_of(page)
    assert (str(own.id) in page.text, str(other.id) in page.text) == (True, False)


def test_download_is_offered_only_to_those_who_may_start_it(tenant: Tenant) -> None:
    partner = DestinationFactory.create(tenant=tenant, kind="download", approved=True)

    buttons = {"/admin/": "Send the first export</a>", f"/admin/exports/destination/{partner.id}/change/": "New export"}
    for path, button in buttons.items():
        assert button in sign_in_as("Downloaders", tenant).get(path).text
        assert button not in sign_in_as("Export operators", tenant).get(path).text


# Whom to ask


def _outdate_list(partner: Destination) -> str:
    target = ListFactory.create(tenant=partner.tenant, max_age_days=1)
    IdentifierList.objects.update(filled_at=timezone.now() - timedelta(days=2))
    return f"/admin/lists/{target.id}/"


def _miss_run(partner: Destination) -> str:
    ScheduleFactory.create(destination=partner, next_run_at=ago(7_200), window_hours=1)
    run_as("api", run_schedules.run)
    return ATTENTION


def _pause_import(partner: Destination) -> str:
    return f"/admin/imports/{ImportFactory.create(tenant=partner.tenant).id}/"


def _lose_outcome(partner: Destination) -> str:
    return f"{EXPORTS}{ExportFactory.create(destination=partner, publish_timed_out=True).id}/change/"


@pytest.mark.soak_except("*old.", "*answer.")
@pytest.mark.parametrize(
    ("prepare", "role", "advice"),
    [
        (_outdate_list, MANAGERS, "Ask {} to replace the list with a complete file that is less than 1 day old."),
        (_miss_run, "Export operators", "Ask {} to start an export to catch up."),
        (_pause_import, MANAGERS, "Ask {} to review this import."),
        (_lose_outcome, "Reconciliation staff", "Then tell {}, who can record the answer."),
    ],
)
def test_advice_names_only_colleagues_who_can_act(
    prepare: Callable[[Destination], str], role: str, advice: str, viewer: RoleClient, approved_destination: Destination
) -> None:
    tenant = approved_destination.tenant
    path = prepare(approved_destination)
    add_member(role, tenant, is_active=False)
    add_member(role, TenantFactory.create())
    assert "Nobody in the team can" in text_of(viewer.get(path))
    assert "can add an owner" in text_of(viewer.get(path))

    owner = UserFactory.create(is_superuser=True)
    colleague = add_member(role, tenant)

    assert advice.format(f"{colleague} or {owner}") in text_of(viewer.get(path))
    assert advice.format(owner) not in text_of(signed_in(colleague).get(path))


def test_missed_run_asks_for_no_export_to_a_disabled_partner(
    operator: RoleClient, approved_destination: Destination
) -> None:
    path = _miss_run(approved_destination)
    assert "Start an export to catch up." in text_of(operator.get(path))

    Destination.objects.update(is_enabled=False)

    assert "catch up" not in text_of(operator.get(path))


def test_user_without_a_role_is_told_whom_to_ask(tenant: Tenant) -> None:
    administrator = add_member(ADMINISTRATORS, tenant)

    page = signed_in(UserFactory.create(tenants=[tenant])).get("/admin/")

    assert f"You have no role yet. Ask {administrator} to give you one." in text_of(page)


def test_checklist_offers_the_approval_only_once_it_is_possible(destination: Destination) -> None:
    administrator = sign_in_as(ADMINISTRATORS, destination.tenant)

    def is_offered() -> bool:
        return "Approve the contract</a>" in administrator.get("/admin/").text

    assert not is_offered()
    version = propose(destination, is_tested=False)
    assert not is_offered()
    finish_test(version)
    assert is_offered()


# The second person


def test_only_administrator_is_shown_a_way_out_that_works(destination: Destination) -> None:
    owner = add_member(ADMINISTRATORS, destination.tenant, is_superuser=True)
    web_client = signed_in(owner)
    url = version_url(propose(destination, f"user:{owner}"))
    page = web_client.get(url)
    assert "Nobody else can approve this version. Invite a colleague with the role" in text_of(page)
    assert "Nobody else can approve this version." in text_of(web_client.get("/admin/"))
    assert web_client.get(find_link(page, "Invite a colleague")).status_code == 200

    submit_form(web_client, find_link(page, "Allow self-approval"), allows_self_approval="on")
    submit_form(web_client, url, do="approve")

    assert get_active_version_id(destination) is not None


def test_only_administrator_is_told_that_the_team_lacks_an_owner(destination: Destination) -> None:
    author = add_member(ADMINISTRATORS, destination.tenant)

    text = text_of(signed_in(author).get(version_url(propose(destination, f"user:{author}"))))

    assert "or allow self-approval, but the team has no owner. Whoever runs this installation can add" in text


def test_second_person_is_neither_an_author_nor_an_account_that_counts_as_one(destination: Destination) -> None:
    tenant = destination.tenant
    author, invited = add_member(ADMINISTRATORS, tenant), add_member(ADMINISTRATORS, tenant)
    UnconfirmedAccountFactory.create(user=invited, invited_by=author)
    readers = [signed_in(user) for user in (author, invited, add_member(VIEWERS, tenant))]
    propose(destination, f"user:{author}")

    def read(version: Any) -> list[str]:
        return [text_of(reader.get(version_url(version))) for reader in readers]

    owner = UserFactory.create(is_superuser=True)
    version = propose(destination, f"user:{owner}")
    for text in read(version):
        assert f"can approve this version. Ask {owner} to invite a colleague" in text
        assert "counts as the person who invited it" in text

    second = add_member(ADMINISTRATORS, tenant)
    for text in read(version):
        assert f"Ask {second} to approve this version." in text
    assert submit_form(signed_in(second), version_url(version), do="approve", reason="Agreed").status_code == 302


def test_reconciler_is_not_named_as_the_one_to_correct(viewer: RoleClient, approved_destination: Destination) -> None:
    tenant = approved_destination.tenant
    reconciler = add_member("Reconciliation staff", tenant)
    job = ExportFactory.create(destination=approved_destination, publish_timed_out=True)
    decisions.reconcile(job, Status.FAILED, decided_by=f"user:{reconciler}")
    transitions.append_evidence(job, Acknowledged(binding=Binding.ATTEMPT))
    url = f"{EXPORTS}{job.id}/change/"
    assert "Nobody in the team can correct the record." in text_of(viewer.get(url))

    second = add_member("Reconciliation staff", tenant)

    assert f"Ask {second} to correct the record." in text_of(viewer.get(url))
    assert f"Ask {second} to correct it." in text_of(signed_in(reconciler).get(f"{EXPORTS}{job.id}/correct/"))


# A partner without an address for notices


def test_notice_without_an_address_offers_no_retry(approved_destination: Destination) -> None:
    administrator = add_member(ADMINISTRATORS, approved_destination.tenant)
    officer = sign_in_as(OFFICERS, approved_destination.tenant)
    url = object_to_a_delivery(approved_destination)
    due_at = PrivacyNotice.objects.get().due_at

    page = officer.post(url, follow=True)  # "Retry now" in an old tab

    assert f"{NO_ADDRESS} Ask {administrator} to add one to its contract." in text_of(page)
    assert "Retry now" not in text_of(page)
    assert "Add an address" not in text_of(page)
    assert PrivacyNotice.objects.get().due_at == due_at


def test_administrator_adds_the_address_and_the_notices_are_sent(recipient: Recipient, mailoutbox: list[Any]) -> None:
    partner = recipient.destination
    administrator = sign_in_as(ADMINISTRATORS, partner.tenant)
    officer = sign_in_as(OFFICERS, partner.tenant)
    urls = [object_to_a_delivery(partner) for _ in range(2)]
    page = administrator.get(ATTENTION)
    assert text_of(page).count(NO_ADDRESS) == 1

    submit_form(administrator, find_link(page, "Add an address"), notices_to="privacy@partner.example")
    submit_form(administrator, f"/admin/exports/destination/{partner.id}/contract/review/", reason="For notices")
    version = partner.contracts.latest("version")
    finish_test(version)
    assert NO_ADDRESS not in text_of(administrator.get(ATTENTION))
    assert f"Contract version {version.version} adds one" in text_of(officer.get(urls[0]))
    approve(version)
    process_requests()

    assert [(mail.to, len(read_table(mail))) for mail in mailoutbox] == [(["privacy@partner.example"], len(urls))]
    assert "Nothing needs your attention." in text_of(officer.get(ATTENTION))


def test_address_is_not_suggested_for_an_archived_partner(approved_destination: Destination) -> None:
    url = object_to_a_delivery(approved_destination)
    tenant = approved_destination.tenant
    administrator = sign_in_as(ADMINISTRATORS, tenant)
    Destination.objects.update(is_enabled=False, archived_at=timezone.now())

    text = text_of(signed_in(UserFactory.create(is_superuser=True)).get(url))

    assert "no address for notices. Contact the partner." in text
    assert "Add an address" not in text + text_of(administrator.get(ATTENTION))
    assert "Retry now" not in text
