"""Role and tenant checks for the partner and API client pages."""

import uuid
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
from tests.support.console.crawler import list_custom_urls
from tests.support.console.pages import sign_in_as, signed_in
from tests.support.constants import ALIASES
from tests.support.contracts import propose
from tests.support.factories import ApiTestClientFactory, DestinationFactory, TenantFactory, UserFactory

if TYPE_CHECKING:
    from exports.models import Tenant
    from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADMINISTRATORS = "Export administrators"
PARTNER_PAGES = ("settings", "copy", "archive", "deletion_request", "host_key", *STEPS, "contract_discard")
INVALID_DATA = {"confirmed": "yes"}
"""Deliberately incomplete form data, so that even an authorized POST request changes nothing."""


Urls = dict[tuple[str, str], str]
"""The console URLs of one tenant's objects, keyed by (model name, page name)."""


def create_records(tenant: Tenant) -> Urls:
    destination = DestinationFactory.create(tenant=tenant)
    propose(destination)
    keys: dict[tuple[str, str], list[Any]] = {
        **{("destination", name): [destination.id] for name in PARTNER_PAGES},
        ("client", "issue"): [ApiTestClientFactory.create(tenants=[tenant]).client.id],
    }
    return {key: reverse(f"admin:exports_{'_'.join(key)}", args=args) for key, args in keys.items()}


NEW = ("destination",)


def count_rows() -> tuple[int, ...]:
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


def test_every_partner_url_is_covered_by_an_access_test() -> None:
    covered = {*create_records(TenantFactory.create()), *((table, "new") for table in NEW)} - {("client", "issue")}
    covered.add(("destination", "resend"))  # for operators; test_sequential_partners.py checks its permissions
    covered.add(("destination", "count"))  # for everyone; see test_partners.py
    covered |= {("destination", "file"), ("destination", "apply")}  # see test_partner_files.py

    tables = ("destination", "destinationcontract", "tenant", "contact")
    assert covered == {(table, name) for table in tables for name in list_custom_urls(table)}


@pytest.mark.parametrize("group", GROUPS)
def test_partner_and_client_pages_are_restricted_to_administrators(group: str) -> None:
    mine = TenantFactory.create()
    own = create_records(mine)
    inaccessible = create_records(TenantFactory.create())
    web_client = sign_in_as(group, mine)
    is_allowed = group == ADMINISTRATORS
    before = count_rows()

    for key, url in own.items():
        allowed = (302, 302) if key[1] in {"contract_discard", "deletion_request"} else (200, 400)
        found = (web_client.get(url).status_code, web_client.post(url, INVALID_DATA).status_code)
        assert found == (allowed if is_allowed else (403, 403)), key
    for key, url in inaccessible.items():
        for method in (web_client.get, web_client.post):
            assert method(url, INVALID_DATA).status_code == (404 if is_allowed else 403), key
    for table in NEW:
        url = reverse(f"admin:exports_{table}_new")
        assert web_client.get(url).status_code == (200 if is_allowed else 403), table
        assert web_client.post(url, INVALID_DATA).status_code == (400 if is_allowed else 403), table
    assert count_rows() == before


def test_partner_pages_return_404_for_records_of_another_tenant() -> None:
    mine = TenantFactory.create()
    inaccessible = create_records(TenantFactory.create())
    web_client = sign_in_as(ADMINISTRATORS, mine)
    missing: dict[str, list[Any]] = {
        "destination": [uuid.uuid4()],
        "destinationcontract": [uuid.uuid4()],
        "client": [2_000_000_000],
        "membership": [2_000_000_000],
    }

    for (table, name), url in inaccessible.items():
        absent = reverse(f"admin:exports_{table}_{name}", args=missing[table])
        for method in (web_client.get, web_client.post):
            responses = [method(each, {"reason": "x"}) for each in (url, absent)]
            assert [response.status_code for response in responses] == [404, 404], name
            assert responses[0].content == responses[1].content, name


def list_urls(records: Urls) -> list[str]:
    return [*records.values(), *(reverse(f"admin:exports_{table}_new") for table in NEW)]


def test_anonymous_requests_redirect_to_sign_in(web_client: RoleClient) -> None:
    records = create_records(TenantFactory.create())
    before = count_rows()

    for url in list_urls(records):
        for method in (web_client.get, web_client.post):
            response = method(url)
            assert (response.status_code, response["Location"]) == (302, f"/admin/login/?next={url}")
    assert count_rows() == before


def test_forms_require_csrf_token() -> None:
    records = create_records(TenantFactory.create())
    web_client = signed_in(UserFactory.create(is_superuser=True))
    web_client.handler.enforce_csrf_checks = True
    before = count_rows()

    for url in list_urls(records):
        assert web_client.post(url, {"reason": "x"}).status_code == 403, url
    assert count_rows() == before
