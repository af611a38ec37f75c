"""Advice names only colleagues who can take the step."""

import pytest
from django.contrib.auth.models import User
from django.http import HttpRequest
from django.test import RequestFactory

from exports.admin.base.colleagues import (
    advise,
    ask_second_person,
    has_two_persons,
    name_colleagues,
    name_colleagues_in_all_tenants,
)
from exports.models import Tenant
from tests.support.factories import TenantFactory, UnconfirmedAccountFactory, UserFactory

pytestmark = pytest.mark.django_db

APPROVE = "confirm_destinationcontract"


def add_administrator(name: str, *tenants: Tenant, **values: bool) -> User:
    return UserFactory.create(username=name, tenants=tenants, role="Export administrators", **values)


def request_of(user: User) -> HttpRequest:
    request = RequestFactory().get("/")
    request.user = user
    return request


def test_other_active_members_are_named_before_owners(tenant: Tenant) -> None:
    reader = request_of(add_administrator("ann", tenant))
    add_administrator("former", tenant, is_active=False)
    add_administrator("locked", tenant, is_staff=False)
    add_administrator("stranger", TenantFactory.create())
    add_administrator("zoe", tenant)
    UserFactory.create(username="owen", is_superuser=True)

    assert name_colleagues(reader, tenant.id, APPROVE) == "zoe or owen"
    assert name_colleagues_in_all_tenants(reader, APPROVE) == "owen"
    assert advise(reader, tenant.id, APPROVE, "approve it") == "Approve it."
    assert advise(reader, tenant.id, "release_guard", "release it") == "Ask owen to release it."


def test_second_person_is_no_account_that_counts_as_the_first(tenant: Tenant) -> None:
    reader = UserFactory.create(tenants=[tenant])
    author = add_administrator("ann", tenant)
    UnconfirmedAccountFactory.create(user=add_administrator("al", tenant), invited_by=author)

    def ask() -> str:
        return ask_second_person(request_of(reader), tenant, APPROVE, "approve it", first_persons=["user:ann"]).sentence

    assert ask() == "Nobody in the team can approve it."
    assert not has_two_persons(request_of(reader), tenant.id, APPROVE)

    add_administrator("bea", tenant)
    assert ask() == "Ask bea to approve it."
    assert has_two_persons(request_of(reader), tenant.id, APPROVE)

    tenant.allows_self_approval = True
    assert ask() == "Ask al, ann or bea to approve it."
