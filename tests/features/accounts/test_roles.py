"""Tests for tenant scopes and the permissions of the built-in roles."""

import pytest
from django.apps import apps
from django.contrib.auth.models import AnonymousUser, Group, Permission
from django.contrib.contenttypes.models import ContentType

from exports.access import create_groups, find_tenant_scope
from exports.models import Destination
from tests.support.factories import DestinationFactory, TenantFactory, UserFactory

pytestmark = pytest.mark.django_db


def test_member_can_access_only_their_own_tenants() -> None:
    tenant = TenantFactory.create()
    other_tenant = TenantFactory.create()
    destination = DestinationFactory.create(tenant=tenant)
    _ = DestinationFactory.create(tenant=other_tenant)
    UserFactory.create(tenants=[other_tenant])  # Someone else's membership grants nothing.
    scope = find_tenant_scope(UserFactory.create(tenants=[tenant]))

    assert scope.covers(tenant.id)
    assert not scope.covers(other_tenant.id)
    assert list(scope.narrow(Destination.objects.all())) == [destination]


def test_owner_can_access_all_tenants() -> None:
    destination = DestinationFactory.create()
    scope = find_tenant_scope(UserFactory.create(is_superuser=True))

    assert scope.covers(destination.tenant_id)
    assert list(scope.narrow(Destination.objects.all())) == [destination]


@pytest.mark.parametrize("is_superuser", [False, True])
def test_inactive_user_cannot_access_any_tenant(*, is_superuser: bool) -> None:
    tenant = TenantFactory.create()
    DestinationFactory.create(tenant=tenant)
    scope = find_tenant_scope(UserFactory.create(tenants=[tenant], is_active=False, is_superuser=is_superuser))

    assert not scope.covers(tenant.id)
    assert not scope.narrow(Destination.objects.all()).exists()


def test_anonymous_user_cannot_access_any_tenant() -> None:
    DestinationFactory.create()

    assert not find_tenant_scope(AnonymousUser()).narrow(Destination.objects.all()).exists()


EXPECTED = {
    "Export viewers": set(),
    "Export auditors": {"view_auditentry", "view_membership", "view_client"},
    "Export operators": {
        "add_exportjob",
        "cancel_exportjob",
        "change_terms_exportjob",
        "release_guard",
        "replace_unsent_exportjob",
        "dismiss_exportjob",
    },
    "Downloaders": {"view_contact", "add_exportjob", "cancel_exportjob", "download_exportjob"},
    "Export replacement approvers": {"replace_exportjob", "replace_unsent_exportjob"},
    "Reconciliation staff": {"reconcile_exportjob", "correct_exportjob"},
    "Privacy officers": {"view_contact", "view_privacyrequest", "add_privacyrequest", "change_privacyrequest"},
    "Contact managers": {
        "view_contact",
        "add_contactimport",
        "change_contactfield",
        "change_databasesync",
        "change_identifierlist",
    },
    "Export administrators": {
        "add_destination",
        "change_destination",
        "add_destinationcontract",
        "confirm_destinationcontract",
        "add_hold",
        "change_hold",
        "view_auditentry",
        "add_schedule",
        "change_schedule",
        "view_client",
        "add_client",
        "change_client",
        "view_membership",
        "add_membership",
        "delete_membership",
    },
}


def permissions(group: str) -> set[str]:
    return set(Group.objects.get(name=group).permissions.values_list("codename", flat=True))


def test_migrations_create_every_permission_group() -> None:
    assert set(Group.objects.values_list("name", flat=True)) == set(EXPECTED)


@pytest.mark.parametrize("group", EXPECTED)
def test_each_role_has_exactly_its_expected_permissions(group: str) -> None:
    viewer_permissions = permissions("Export viewers")

    assert permissions(group) - viewer_permissions == EXPECTED[group]
    assert viewer_permissions <= permissions(group)


def test_viewers_have_limited_read_only_permissions() -> None:
    viewer_permissions = permissions("Export viewers")

    assert all(codename.startswith("view_") for codename in viewer_permissions)
    assert "view_exportjob" in viewer_permissions
    assert "view_contact" not in viewer_permissions


def test_no_role_can_change_or_delete_history() -> None:
    tables = (
        "exportjob",
        "exportattemptevent",
        "cancellationrequest",
        "delivery",
        "outboxmessage",
        "destinationcontract",
    )
    forbidden = {f"{action}_{table}" for action in ("change", "delete") for table in tables}

    assert not any(permissions(group) & forbidden for group in EXPECTED)


def test_create_groups_ignores_a_permission_of_the_same_name_in_another_app() -> None:
    content_type = ContentType.objects.create(app_label="billing", model="client")
    namesake = Permission.objects.create(content_type=content_type, codename="view_client")

    create_groups(apps.get_app_config("exports"), using="default")

    assert not Group.objects.filter(permissions=namesake).exists()


def test_create_groups_removes_extra_permissions_from_existing_groups() -> None:
    before = {group: permissions(group) for group in EXPECTED}
    viewers = Group.objects.get(name="Export viewers")
    viewers.permissions.add(Permission.objects.get(codename="view_contact"))

    create_groups(apps.get_app_config("exports"), using="default")

    assert {group: permissions(group) for group in EXPECTED} == before
