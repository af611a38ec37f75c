"""Every address about destinations, clients and memberships, by each group, for its own and another tenant."""

from __future__ import annotations

import uuid
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import pytest
from django.urls import reverse

from exports.access import GROUPS
from exports.admin.partners.editor import STEPS
from exports.models import (
    AuditEntry,
    Client,
    ClientToken,
    ConnectionTest,
    ContractDecision,
    Destination,
    DestinationContract,
    DestinationSecret,
    Membership,
)
from tests.integration.admin.test_console_access import names_of
from tests.support.console.pages import one_of, signed_in
from tests.support.constants import ALIASES
from tests.support.contracts import propose
from tests.support.factories import CallerFactory, DestinationFactory, TenantFactory, UserFactory

if TYPE_CHECKING:
    from exports.models import Tenant
    from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADMINISTRATORS = "Export administrators"
PARTNER_PAGES = ("settings", "host_key", *STEPS, "contract_discard")
WRONG = {"confirmed": "yes"}
"""What every form refuses for want of its reason or its hidden parts."""


@dataclass(frozen=True)
class NamedPages:
    """The addresses that name one tenant's things, by table and name."""

    addresses: dict[tuple[str, str], str]


def furnish(tenant: Tenant) -> NamedPages:
    destination = DestinationFactory.create(tenant=tenant)
    propose(destination)
    keys: dict[tuple[str, str], list[Any]] = {
        **{("destination", name): [destination.id] for name in PARTNER_PAGES},
        ("client", "issue"): [CallerFactory.create(tenants=[tenant]).client.id],
    }
    return NamedPages({key: reverse(f"admin:exports_{'_'.join(key)}", args=args) for key, args in keys.items()})


NEW = ("destination",)


def written() -> tuple[int, ...]:
    tables: tuple[Any, ...] = (
        Destination,
        DestinationContract,
        DestinationSecret,
        ContractDecision,
        ConnectionTest,
        Client,
        Membership,
        ClientToken,
        AuditEntry,
    )
    return tuple(table.objects.count() for table in tables)


def test_no_address_is_left_out_of_the_walk() -> None:
    walked = {*furnish(TenantFactory.create()).addresses, *((table, "new") for table in NEW)} - {("client", "issue")}
    walked.add(("destination", "resend"))  # for operators; test_sequential_partners.py checks its permissions

    tables = ("destination", "destinationcontract", "tenant", "contact")
    assert walked == {(table, name) for table in tables for name in names_of(table)}


@pytest.mark.parametrize("group", GROUPS)
def test_each_address_opens_to_administrators_of_its_tenant_alone(group: str) -> None:
    mine = TenantFactory.create()
    own, foreign = furnish(mine), furnish(TenantFactory.create())
    browser = one_of(group, mine)
    may = group == ADMINISTRATORS
    before = written()

    for key, address in own.addresses.items():
        allowed = (302, 302) if key[1] == "contract_discard" else (200, 400)
        found = (browser.get(address).status_code, browser.post(address, WRONG).status_code)
        assert found == (allowed if may else (403, 403)), key
    for key, address in foreign.addresses.items():
        for method in (browser.get, browser.post):
            assert method(address, WRONG).status_code == (404 if may else 403), key
    for table in NEW:
        address = reverse(f"admin:exports_{table}_new")
        assert browser.get(address).status_code == (200 if may else 403), table
        assert browser.post(address, WRONG).status_code == (400 if may else 403), table
    assert written() == before


def test_what_is_missing_looks_like_what_is_foreign() -> None:
    mine = TenantFactory.create()
    foreign = furnish(TenantFactory.create())
    browser = one_of(ADMINISTRATORS, mine)
    missing: dict[str, list[Any]] = {
        "destination": [uuid.uuid4()],
        "destinationcontract": [uuid.uuid4()],
        "client": [2_000_000_000],
        "membership": [2_000_000_000],
    }

    for (table, name), address in foreign.addresses.items():
        absent = reverse(f"admin:exports_{table}_{name}", args=missing[table])
        for method in (browser.get, browser.post):
            answers = [method(each, {"reason": "x"}) for each in (address, absent)]
            assert [answer.status_code for answer in answers] == [404, 404], name
            assert answers[0].content == answers[1].content, name


def every(world: NamedPages) -> list[str]:
    return [*world.addresses.values(), *(reverse(f"admin:exports_{table}_new") for table in NEW)]


def test_without_sign_in_every_address_leads_to_it(browser: RoleClient) -> None:
    world = furnish(TenantFactory.create())
    before = written()

    for address in every(world):
        for method in (browser.get, browser.post):
            answer = method(address)
            assert (answer.status_code, answer["Location"]) == (302, f"/admin/login/?next={address}")
    assert written() == before


def test_no_form_is_taken_from_another_site() -> None:
    world = furnish(TenantFactory.create())
    browser = signed_in(UserFactory.create(is_superuser=True))
    browser.handler.enforce_csrf_checks = True
    before = written()

    for address in every(world):
        assert browser.post(address, {"reason": "x"}).status_code == 403, address
    assert written() == before
