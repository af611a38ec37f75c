"""The permissions that a page checks itself, because they depend on its records or on the pressed button."""

import pytest
from django.contrib.auth.models import Permission
from django.urls import reverse

from exports.models import Destination, Tenant
from tests.support.console.pages import get_choices, sign_in_as, sign_in_with_all_roles, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import propose
from tests.support.factories import (
    ContactFactory,
    ExportFactory,
    FeedFactory,
    HoldFactory,
    ImportFactory,
    ListFactory,
    ScheduleFactory,
    SyncFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import suppress
from tests.support.roles import RoleClient
from tests.support.stalls import CREATE_WORK

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def sign_in_without(permission: str, tenant: Tenant) -> RoleClient:
    user = UserFactory.create(tenants=[tenant])
    user.user_permissions.set(Permission.objects.exclude(codename=permission))
    return signed_in(user)


def get_url(name: str, *keys: object) -> str:
    return reverse(f"admin:{name}", args=keys)


def test_no_other_permission_presses_a_button(tenant: Tenant, approved_destination: Destination) -> None:
    version = get_url("exports_destinationcontract_change", propose(approved_destination).id)
    schedule = ScheduleFactory.create(destination=approved_destination)
    objection = suppress(tenant, external_id=ContactFactory.create(tenant=tenant).external_id)
    buttons = [
        ("change_destination", version, {"do": "test"}),
        ("add_destinationcontract", version, {"do": "adapt"}),
        ("confirm_destinationcontract", version, {"do": "approve"}),
        ("confirm_destinationcontract", version, {"do": "decline"}),
        ("change_schedule", get_url("exports_schedule_change", schedule.id), {}),
        ("change_identifierlist", get_url("list_near_matches", ListFactory.create(tenant=tenant).id), {}),
        ("change_privacyrequest", get_url("privacy_request", objection.id), {}),
        ("change_privacyrequest", get_url("privacy_decisions"), {}),
        ("change_hold", get_url("rewind"), {}),
    ]

    for permission, url, data in buttons:
        assert sign_in_without(permission, tenant).post(url, data).status_code == 403, (permission, url)


@pytest.mark.parametrize(
    ("target", "permission"),
    [("contacts", "add_contactimport"), ("list", "change_identifierlist"), ("objections", "add_privacyrequest")],
)
def test_import_needs_the_permission_for_its_target(tenant: Tenant, target: str, permission: str) -> None:
    target_list = ListFactory.create(tenant=tenant) if target == "list" else None
    record = ImportFactory.create(tenant=tenant, target=target, target_list=target_list)
    sync = SyncFactory.create(tenant=tenant, target=target, target_list=target_list, mode="merge")
    user = sign_in_without(permission, tenant)

    assert user.post(get_url("import", record.id), {"action": "cancel"}).status_code == 403
    assert user.get(get_url("import_mapping", record.id)).status_code == 403
    assert user.get(get_url("import_feed", record.id)).status_code == 403
    feed = FeedFactory.create(tenant=tenant, target=target, target_list=target_list)
    assert {user.post(get_url(page, feed.id)).status_code for page in ("feed_edit", "feed_answer")} == {403}
    assert user.get(get_url("import_problem_rows", record.id)).status_code == (200 if target == "contacts" else 403)
    for page in ("sync_edit", "sync_run", "sync_delete"):
        assert user.post(get_url(page, sync.id)).status_code == 403, page


def test_contact_manager_cannot_fetch_files_of_objections(manager: RoleClient) -> None:
    assert get_choices(manager.get(get_url("file_sync_new"), {"engine": "https"}), "into") == ["contacts"]


def test_contacts_are_hidden_without_the_permission(tenant: Tenant, approved_destination: Destination) -> None:
    ContactFactory.create(tenant=tenant, email="real@example.org")
    job = ExportFactory.create(destination=approved_destination, completed=True)
    preview = get_url("exports_destination_contract_file", approved_destination.id)
    user = sign_in_without("view_contact", tenant)

    assert user.get(get_url("exports_exportjob_contacts", job.id)).status_code == 403
    assert "real@example.org" not in text_of(user.get(preview))
    assert "real@example.org" in text_of(sign_in_with_all_roles(tenant).get(preview))


def test_officer_cannot_pick_or_decide_a_contact_of_another_tenant(tenant: Tenant) -> None:
    officer = sign_in_as("Privacy officers", tenant)
    contact = ContactFactory.create()
    objection = suppress(contact.tenant, external_id=contact.external_id)
    decision = {f"decision:{objection.id}:{contact.id}": "other"}

    assert officer.post(get_url("privacy_search"), {"chosen": contact.id}).status_code == 404
    assert officer.post(get_url("privacy_decisions"), decision).status_code == 404


def test_step_for_all_tenants_needs_access_to_all(tenant: Tenant) -> None:
    administrator = sign_in_as("Export administrators", tenant, TenantFactory.create())
    urls = [get_url("exports_hold_end", HoldFactory.create(frozen=True).id), get_url("rewind")]
    assert [administrator.get(url).status_code for url in urls] == [200, 200]

    TenantFactory.create(is_active=False)  # It sends nothing, but the review would show its exports.
    assert [administrator.get(url).status_code for url in urls] == [200, 403]

    TenantFactory.create()
    assert [administrator.post(url, {"reason": "Over"}).status_code for url in urls] == [403, 403]
    assert administrator.get(get_url("exports_hold_freeze")).status_code == 403


@pytest.mark.usefixtures("healthy_processes")
def test_stalled_work_is_shown_only_to_its_tenant(tenant: Tenant, approved_destination: Destination) -> None:
    for create in CREATE_WORK.values():
        create(approved_destination, 600)

    own, foreign = (sign_in_with_all_roles(each).get(get_url("attention")) for each in (tenant, TenantFactory.create()))

    assert len(own.context["items"]) >= len(CREATE_WORK)
    assert foreign.context["items"] == []
