"""Tests for managing users and tenants, including protection against privilege escalation."""

from typing import Any

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.core.exceptions import PermissionDenied

from exports.actions.team import Access, change_access, invite
from exports.models import AuditEntry, Client, Destination, Tenant
from tests.support.console.pages import sign_in_as, signed_in, submit_form, text_of
from tests.support.factories import ClientFactory, ExportFactory, MembershipFactory, TenantFactory, UserFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

VIEWERS = "Export viewers"
OPERATORS = "Export operators"
ADMINISTRATORS = "Export administrators"


def save(user: User, member: User, role: str, *tenants: Tenant, **fields: Any) -> int:
    form = {"roles": [Group.objects.get(name=role).id], "tenants": [each.id for each in tenants], "is_active": "on"}
    return signed_in(user).post(f"/admin/team/{member.id}/", form | fields).status_code


def test_changed_permissions_take_effect_on_the_next_request(
    owner: User, tenant: Tenant, destination: Destination
) -> None:
    page = f"/admin/exports/exportjob/{ExportFactory.create(destination=destination).id}/cancel/"
    other = TenantFactory.create()
    vera = UserFactory.create(tenants=[other], role=VIEWERS)
    web_client = signed_in(vera)
    assert web_client.get(page).status_code == 404

    assert save(owner, vera, OPERATORS, tenant) == 302

    assert web_client.get(page).status_code == 200
    assert set(AuditEntry.objects.values_list("tenant", "action", "detail")) == {
        (other.id, "Removed user", ""),
        (tenant.id, "Changed access", "Roles: Export operators."),
    }
    assert save(owner, vera, OPERATORS, tenant, is_active="") == 302
    assert web_client.get(page).status_code == 302


def test_administrator_cannot_grant_more_access_than_they_have(administrator: User, tenant: Tenant) -> None:
    for member in (administrator, UserFactory.create(tenants=[tenant], role=VIEWERS)):
        assert save(administrator, member, OPERATORS, tenant) == 400
        assert save(administrator, member, VIEWERS, TenantFactory.create()) == 400
        assert save(administrator, member, ADMINISTRATORS, tenant, is_owner="on") == 302
    assert not User.objects.filter(is_superuser=True).exists()


def test_administrator_cannot_edit_a_more_privileged_user(administrator: User, owner: User, tenant: Tenant) -> None:
    privileged = UserFactory.create(tenants=[tenant])
    privileged.user_permissions.add(Permission.objects.get(codename="correct_exportjob"))

    for member in (
        owner,
        privileged,
        UserFactory.create(tenants=[tenant], role=OPERATORS),
        UserFactory.create(tenants=[tenant, TenantFactory.create()], role=VIEWERS),
    ):
        before = Access.of_user(member)
        assert save(administrator, member, ADMINISTRATORS, tenant) == 403
        assert Access.of_user(member) == before


def test_removed_user_keeps_access_to_other_tenants(administrator: User, tenant: Tenant) -> None:
    other = TenantFactory.create()
    olga = UserFactory.create(tenants=[tenant, other], role=OPERATORS)

    assert submit_form(signed_in(administrator), f"/admin/team/{olga.id}/remove/").status_code == 302

    assert olga.memberships.get().tenant == other


def test_last_active_owner_cannot_be_demoted_or_deactivated(owner: User, tenant: Tenant) -> None:
    save(owner, owner, VIEWERS, tenant, is_active="", is_owner="")
    rival = UserFactory.create(is_superuser=True)
    save(owner, rival, VIEWERS, tenant)

    with pytest.raises(PermissionDenied):  # the rival's request was authenticated before the demotion
        change_access(rival, owner, Access([], []), is_active=False)

    assert User.objects.get(is_superuser=True, is_active=True) == owner


def test_team_pages_hide_other_tenants(administrator: User, owner: User, tenant: Tenant) -> None:
    other = TenantFactory.create()
    web_client = signed_in(administrator)
    stranger = UserFactory.create(tenants=[other])
    shared = UserFactory.create(tenants=[tenant, other])
    invite(owner, "both@example.com", Access([], [tenant, other]))
    MembershipFactory.create(user=administrator)  # Otherwise, the pages name no tenant at all.

    text = text_of(web_client.get("/admin/team/")) + text_of(web_client.get(f"/admin/team/{shared.id}/"))

    assert shared.username in text
    assert stranger.username not in text
    assert other.name not in text
    for path in (f"/admin/team/{stranger.id}/", f"/admin/team/{stranger.id}/remove/"):
        assert [web_client.get(path).status_code, web_client.post(path).status_code] == [404, 404]


@pytest.mark.parametrize("role", [OPERATORS, "Export auditors", ADMINISTRATORS])
def test_team_pages_reject_unauthorized_roles(role: str, tenant: Tenant) -> None:
    web_client = sign_in_as(role, tenant)
    member = f"/admin/team/{UserFactory.create(tenants=[tenant]).id}/"
    tenants = "/admin/exports/tenant/"
    forbidden = [f"{member}email/", f"{member}recover/", f"{tenants}new/", f"{tenants}{tenant.id}/edit/"]
    if role != ADMINISTRATORS:
        forbidden += ["/admin/team/invite/", f"{member}remove/"]
    if role not in {ADMINISTRATORS, "Export auditors"}:
        forbidden += ["/admin/team/", member]
    if role != ADMINISTRATORS:
        assert web_client.post(member).status_code == 403

    for path in forbidden:
        assert [web_client.get(path).status_code, web_client.post(path).status_code] == [403, 403], path


def test_owner_adds_and_edits_a_tenant(owner: User) -> None:
    web_client = signed_in(owner)
    assert submit_form(web_client, "/admin/exports/tenant/new/", name="Acme", slug="acme").status_code == 302
    assert submit_form(web_client, "/admin/exports/tenant/new/", name="Other", slug="acme").status_code == 400
    path = f"/admin/exports/tenant/{Tenant.objects.get(slug='acme').id}/edit/"

    assert submit_form(web_client, path, name="Acme Ltd", slug="renamed", allows_self_approval="on").status_code == 302

    tenant = Tenant.objects.get(slug="acme", name="Acme Ltd", is_active=True, allows_self_approval=True)
    assert [entry.detail for entry in AuditEntry.objects.about(tenant)] == [
        "Active. Self-approval is on.",
        "Active. Self-approval is off.",
    ]


def test_administrator_cannot_remove_an_owner(administrator: User, owner: User, tenant: Tenant) -> None:
    assert signed_in(administrator).post(f"/admin/team/{owner.id}/remove/").status_code == 403
    assert owner.memberships.get().tenant == tenant


def test_access_changes_require_reauthentication(owner: User, tenant: Tenant, settings: Any) -> None:
    settings.ACCOUNT_REAUTHENTICATION_TIMEOUT = 0
    web_client = signed_in(owner)
    client = ClientFactory.create(tenants=[tenant], scopes=["view"])
    paths = [
        "/admin/team/invite/",
        *(f"/admin/team/{owner.id}/{page}" for page in ("", "remove/", "email/", "recover/")),
        *(f"/admin/exports/tenant/{page}/" for page in ("new", f"{tenant.id}/edit")),
        *(f"/admin/exports/client/{page}/" for page in ("add", f"{client.id}/change", f"{client.id}/tokens/issue")),
    ]

    for path in paths:
        response = web_client.post(path, {"name": "erp", "tenants": tenant.id, "scopes": "create"})
        assert response["Location"].startswith("/admin/account/reauthenticate/"), path
    assert Client.objects.get().scopes == ["view"]
