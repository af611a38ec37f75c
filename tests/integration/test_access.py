"""Who may see which tenant, and what the groups may do."""

import pytest
from django.apps import apps
from django.contrib.auth.models import AnonymousUser, Group, Permission

from exports.access import create_groups, find_tenant_scope
from exports.models import Destination
from tests.support.factories import DestinationFactory, TenantFactory, UserFactory

pytestmark = pytest.mark.django_db


def test_a_member_sees_the_tenants_of_their_memberships_and_no_other() -> None:
    mine, theirs = TenantFactory.create(), TenantFactory.create()
    destination, _ = DestinationFactory.create(tenant=mine), DestinationFactory.create(tenant=theirs)
    scope = find_tenant_scope(UserFactory.create(tenants=[mine]))

    assert scope.covers(mine.id)
    assert not scope.covers(theirs.id)
    assert list(scope.narrow(Destination.objects.all())) == [destination]


def test_a_superuser_sees_every_tenant() -> None:
    destination = DestinationFactory.create()
    scope = find_tenant_scope(UserFactory.create(is_superuser=True))

    assert scope.covers(destination.tenant_id)
    assert list(scope.narrow(Destination.objects.all())) == [destination]


@pytest.mark.parametrize("is_superuser", [False, True])
def test_a_deactivated_person_sees_nothing(*, is_superuser: bool) -> None:
    tenant = TenantFactory.create()
    DestinationFactory.create(tenant=tenant)
    scope = find_tenant_scope(UserFactory.create(tenants=[tenant], is_active=False, is_superuser=is_superuser))

    assert not scope.covers(tenant.id)
    assert not scope.narrow(Destination.objects.all()).exists()


def test_nobody_sees_nothing() -> None:
    DestinationFactory.create()

    assert not find_tenant_scope(AnonymousUser()).narrow(Destination.objects.all()).exists()


EXPECTED = {
    "Export viewers": set(),
    "Export operators": {
        "add_exportjob",
        "cancel_exportjob",
        "change_terms_exportjob",
        "release_guard",
        "dismiss_exportjob",
    },
    "Export replacement approvers": {"replace_exportjob"},
    "Reconciliation staff": {"reconcile_exportjob", "correct_exportjob"},
    "Privacy officers": {"view_contact", "view_privacyrequest", "add_privacyrequest", "change_privacyrequest"},
    "Contact managers": {"view_contact", "add_contactimport", "change_contactfield", "change_databasesync"},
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


def test_migrations_create_every_group() -> None:
    assert set(Group.objects.values_list("name", flat=True)) == set(EXPECTED)


@pytest.mark.parametrize("group", EXPECTED)
def test_a_group_may_look_and_beyond_that_exactly_its_own(group: str) -> None:
    seeing = permissions("Export viewers")

    assert permissions(group) - seeing == EXPECTED[group]
    assert seeing <= permissions(group)


def test_looking_means_viewing_and_contacts_are_not_in_it() -> None:
    seeing = permissions("Export viewers")

    assert all(codename.startswith("view_") for codename in seeing)
    assert "view_exportjob" in seeing
    assert "view_contact" not in seeing


def test_no_group_may_change_or_delete_a_record_of_history() -> None:
    tables = (
        "exportjob",
        "exportattemptevent",
        "cancellationrequest",
        "delivery",
        "outboxmessage",
        "destinationcontract",
    )
    forbidden = {f"{verb}_{table}" for verb in ("change", "delete") for table in tables}

    assert not any(permissions(group) & forbidden for group in EXPECTED)


def test_made_again_the_groups_are_the_same_and_a_permission_slipped_in_is_gone() -> None:
    before = {group: permissions(group) for group in EXPECTED}
    viewers = Group.objects.get(name="Export viewers")
    viewers.permissions.add(Permission.objects.get(codename="view_contact"))

    create_groups(apps.get_app_config("exports"), using="default")

    assert {group: permissions(group) for group in EXPECTED} == before
