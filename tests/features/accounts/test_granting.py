"""Nobody grants more than they have, or counts as two people. The forms refuse most of this before the actions do."""

from collections.abc import Callable

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.core.exceptions import PermissionDenied

from exports.access import can_propose, find_possible_aliases, get_grantable_scopes, may_replace_unsent
from exports.actions import team
from exports.actions.team import Access
from exports.models import ClientScope, Invitation, Tenant
from tests.support.factories import TenantFactory, UnconfirmedAccountFactory, UserFactory

pytestmark = pytest.mark.django_db

EXPORT_SCOPES = {ClientScope.VIEW, ClientScope.CREATE, ClientScope.CANCEL, ClientScope.TERMS, ClientScope.REPLACE}


def create_user_with(permission: str) -> User:
    user = UserFactory.create()
    user.user_permissions.add(Permission.objects.get(codename=permission))
    return user


def list_excessive_access(tenant: Tenant) -> list[Access]:
    """Return a role, a further tenant and ownership, none of which an administrator of `tenant` has."""
    return [
        Access([Group.objects.get(name="Downloaders")], [tenant]),
        Access([], [tenant, TenantFactory.create()]),
        Access([], [tenant], is_owner=True),
    ]


@pytest.mark.parametrize(
    ("permission", "scopes"),
    [
        ("change_client", EXPORT_SCOPES),
        ("view_contact", {ClientScope.READ_CONTACTS}),
        ("add_contactimport", {ClientScope.IMPORT, ClientScope.WRITE_CONTACTS}),
        ("add_privacyrequest", {ClientScope.PRIVACY}),
        ("add_destinationcontract", {ClientScope.PARTNERS}),
    ],
)
def test_scope_is_granted_by_those_who_may_do_the_same(permission: str, scopes: set[ClientScope]) -> None:
    assert set(get_grantable_scopes(create_user_with(permission))) == scopes


def test_custom_role_that_may_replace_anything_may_replace_what_is_unsent() -> None:
    assert may_replace_unsent(create_user_with("replace_exportjob"))


def test_only_an_administrator_of_its_tenant_proposes_a_contract(administrator: User, tenant: Tenant) -> None:
    assert can_propose(administrator, tenant.id)
    assert not can_propose(administrator, TenantFactory.create().id)
    assert not can_propose(UserFactory.create(tenants=[tenant], role="Export auditors"), tenant.id)


def test_copied_invitations_join_only_the_accounts_of_one_chain() -> None:
    users = {name: UserFactory.create(username=name) for name in "abcdxy"}
    for inviter, invited in ("ab", "bc", "ad", "xy"):
        UnconfirmedAccountFactory.create(user=users[invited], invited_by=users[inviter])

    for name in "abcd":
        assert find_possible_aliases(f"user:{name}") == {"user:a", "user:b", "user:c", "user:d"}
    assert find_possible_aliases("user:y", "user:z") == {"user:x", "user:y", "user:z"}


def test_administrator_grants_nothing_that_they_lack(administrator: User, tenant: Tenant) -> None:
    member = UserFactory.create(tenants=[tenant])

    for access in list_excessive_access(tenant):
        with pytest.raises(PermissionDenied):
            team.invite(administrator, "eve@example.com", access)
        with pytest.raises(PermissionDenied):
            team.change_access(administrator, member, access, is_active=True)


def test_unconfirmed_account_gets_nothing_that_its_inviter_lacks(
    owner: User, administrator: User, tenant: Tenant
) -> None:
    member = UserFactory.create(tenants=[tenant])
    UnconfirmedAccountFactory.create(user=member, invited_by=administrator)

    for access in list_excessive_access(tenant):
        with pytest.raises(team.UnconfirmedAccountError):
            team.change_access(owner, member, access, is_active=True)


@pytest.mark.parametrize(("is_owner", "is_active"), [(False, True), (True, False)])
def test_owner_cannot_lock_themselves_out(owner: User, *, is_owner: bool, is_active: bool) -> None:
    with pytest.raises(PermissionDenied):
        team.change_access(owner, owner, Access([], [], is_owner), is_active=is_active)


def test_administrator_reaches_no_other_tenant_and_no_credentials(
    owner: User, administrator: User, tenant: Tenant
) -> None:
    other = TenantFactory.create()
    member = UserFactory.create(tenants=[tenant, other])
    invitation = team.invite(owner, "eve@example.com", Access([], [other]))
    attempts: list[Callable[[], object]] = [
        lambda: team.revoke_invitation(administrator, invitation),
        lambda: team.remove_from_tenants(administrator, member, [tenant, other]),
        lambda: team.set_email(administrator, member, "ada@example.net"),
        lambda: team.recover_account(administrator, member, list(team.Credential), session_key=None),
    ]

    for attempt in attempts:
        with pytest.raises(PermissionDenied):
            attempt()


def test_invitation_to_several_tenants_is_revoked_by_an_administrator_of_one(
    owner: User, administrator: User, tenant: Tenant
) -> None:
    invitation = team.invite(owner, "eve@example.com", Access([], [tenant, TenantFactory.create()]))

    team.revoke_invitation(administrator, invitation)

    assert not Invitation.objects.exists()
