"""Tests for the privacy API.

A CRM uses this API to submit objections and erasure requests, and to fetch disclosure lists.
"""

import uuid
from typing import Any

import pytest

from exports.models import Contact, PrivacyRequest
from tests.support.factories import ApiTestClient, ApiTestClientFactory, ContactFactory, Recipient, TenantFactory
from tests.support.privacy import (
    ALIASES,
    deliver,
    process_requests,
    suppress,
)
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID = "000003"
ADDRESS = "person3@example.org"
URL = "/api/v1/privacy-requests/"


@pytest.fixture
def crm(recipient: Recipient) -> ApiTestClient:
    return ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=["privacy"])


def post(api_client: ApiTestClient, path: str = "", **body: Any) -> Any:
    return RoleClient().post(URL + path, body, content_type="application/json", headers=api_client.headers)


def get(api_client: ApiTestClient, path: str = "") -> Any:
    return RoleClient().get(URL + path, headers=api_client.headers)


@pytest.mark.parametrize("kind", ["Objection", "Erasure"])
def test_privacy_request_suppresses_the_contact_and_lists_past_disclosures(
    recipient: Recipient, local_worker: LocalWorker, crm: ApiTestClient, kind: str
) -> None:
    job = deliver(recipient, local_worker)
    body = {"id": str(uuid.uuid4()), "kind": kind, "email": ADDRESS.upper()}
    created = post(crm, **body)
    assert created.status_code == 201
    assert [each["export_id"] for each in created.json()["disclosures"]] == [str(job.id)]
    assert ADDRESS not in recipient.file_path(deliver(recipient, local_worker)).read_text()
    assert Contact.objects.filter(external_id=ID).exists() == (kind == "Objection")

    replay = post(crm, **body)
    assert (replay.status_code, replay.json()) == (200, created.json())
    assert post(crm, **body | {"email": "person4@example.org"}).json()["code"] == "IdReused"
    assert post(crm, "search/", external_id=ID).json()["disclosures"] == created.json()["disclosures"]
    process_requests()
    assert get(crm, f"{body['id']}/").json()["status"] == "NeedsAttention"
    assert [each["id"] for each in get(crm).json()["results"]] == [body["id"]]


def test_erasure_needs_confirmation_if_several_contacts_share_an_email_address(
    recipient: Recipient, crm: ApiTestClient
) -> None:
    spouse = ContactFactory.create(tenant=recipient.tenant, email=ADDRESS)
    refused = post(crm, kind="Erasure", email=ADDRESS).json()
    assert refused["code"] == "ConfirmationRequired"
    assert [each["external_id"] for each in refused["matches"]] == [ID, spouse.external_id]
    assert PrivacyRequest.objects.get().is_waiting_erasure
    assert post(crm, kind="Erasure", email=ADDRESS, contacts=[spouse.id]).status_code == 201
    assert list(Contact.all_objects.filter(external_id=None)) == [spouse]


def test_search_by_phone_number_alone_finds_its_only_holder(recipient: Recipient, crm: ApiTestClient) -> None:
    ContactFactory.create(tenant=recipient.tenant, external_id="caller", phone="+49 30 5550022")

    response = post(crm, "search/", phone="+49305550022")

    assert [each["external_id"] for each in response.json()["matches"]] == ["caller"]


def test_invalid_privacy_requests_are_not_recorded(crm: ApiTestClient) -> None:
    other = ContactFactory.create(email=ADDRESS)
    bodies: list[dict[str, Any]] = [
        {},
        {"email": "n/a"},
        {"email": ADDRESS, "contacts": [other.id]},
        {"email": ADDRESS, "surname": "x"},
        {"name": "Ann Lee"},
        {"email": ADDRESS, "street": "1 High St"},
        {"phone": "020 7946 0958"},
    ]
    assert {post(crm, kind="Erasure", **body).status_code for body in bodies} == {400}
    assert not PrivacyRequest.objects.exists()


def test_privacy_endpoints_deny_access_to_unauthorized_clients(recipient: Recipient) -> None:
    request = suppress(recipient.tenant, external_id=ID)
    unscoped = ApiTestClientFactory.create(tenants=[recipient.tenant])
    outsider = ApiTestClientFactory.create(tenants=[TenantFactory.create()], scopes=["privacy"])
    responses = get(unscoped), get(unscoped, f"{request.id}/"), post(unscoped), post(unscoped, "search/")
    assert {each.status_code for each in responses} == {403}
    assert get(outsider).json()["results"] == []
    assert get(outsider, f"{request.id}/").status_code == 404
    assert post(outsider, "search/", email=ADDRESS).json()["matches"] == []
    assert post(outsider, f"?tenant={recipient.tenant.slug}", kind="Erasure", email=ADDRESS).status_code == 404
