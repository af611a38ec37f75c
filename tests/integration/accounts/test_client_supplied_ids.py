"""Tests that clients cannot misuse the IDs that they submit in forms and request bodies.

A submitted ID must not give access to another tenant's data. It also must not collide with an ID that the
application reserves for itself, such as the ID of a scheduled export.

IDs in URLs are covered by the tests of each console section.
"""

from uuid import uuid4

import pytest
from django.contrib.auth.models import User

from exports.actions import run_schedules
from exports.models import CancellationRequest, ClientScope, Contact, Destination, ExportJob, PrivacyRequest, Tenant
from exports.privacy.requests import get_erasure_id
from tests.support.console.pages import EXPORTS, run_bulk_actions, sign_in_as, signed_in, submit_form, text_of
from tests.support.factories import ApiTestClientFactory, ContactFactory, ExportFactory, ScheduleFactory, TenantFactory
from tests.support.privacy import suppress
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

SEARCH = "/admin/privacy-requests/search/"


def test_new_export_cannot_use_an_id_reserved_for_a_schedule(destination: Destination, owner: User) -> None:
    schedule = ScheduleFactory.create()
    assert schedule.next_run_at is not None
    job_id = str(schedule.export_id(schedule.next_run_at))
    failed = ExportFactory.create(destination=destination, failed=True)

    response = ApiTestClientFactory.create(tenants=[destination.tenant]).post(
        {"id": job_id, "destination_id": destination.id}
    )
    page = submit_form(signed_in(owner), f"{EXPORTS}{failed.id}/replace/", request_id=job_id, reason="Fixed.")
    run_as("api", run_schedules.run)

    assert list(response.json()["fields"]) == ["id"]
    assert list(page.context["form"].errors) == ["request_id"]
    assert ExportJob.objects.get(id=job_id).created_by == schedule.actor


def test_client_cannot_reuse_a_request_id_generated_by_a_bulk_action(destination: Destination, owner: User) -> None:
    job = ExportFactory.create(destination=destination)
    web_client = signed_in(owner)
    submit_form(
        web_client, web_client.post(f"{EXPORTS}many/?kind=cancel", {"job": job.id})["Location"], reason="Wrong list."
    )
    run_bulk_actions()
    api_client = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=[ClientScope.CANCEL])

    response = api_client.post({"request_id": CancellationRequest.objects.get().id}, f"{job.id}/cancellation-requests/")

    assert response.json()["fields"] == {"request_id": ["This ID is reserved. Use a random UUID."]}


def test_privacy_request_cannot_use_a_reserved_id(tenant: Tenant) -> None:
    contact = ContactFactory.create(tenant=tenant, external_id="C-1")
    objection = suppress(tenant, external_id="C-1")
    erasure_id = str(get_erasure_id(objection))
    other = TenantFactory.create()
    body = {"kind": "Objection", "external_id": "x"}
    headers = ApiTestClientFactory.create(tenants=[other], scopes=[ClientScope.PRIVACY]).headers

    response = RoleClient().post(
        "/api/v1/privacy-requests/", body | {"id": erasure_id}, "application/json", headers=headers
    )
    page = sign_in_as("Privacy officers", other).post(SEARCH, body | {"request_id": erasure_id})
    sign_in_as("Privacy officers", tenant).post(
        f"/admin/privacy-requests/{objection.id}/erase/", {"contacts": contact.id}
    )

    assert (response.status_code, page.status_code) == (400, 400)
    assert not Contact.objects.exists()


def test_privacy_request_form_rejects_ids_from_another_tenant(tenant: Tenant) -> None:
    contact = ContactFactory.create(external_id="C-1")
    objection = suppress(contact.tenant, external_id="C-1")
    web_client = sign_in_as("Privacy officers", tenant)
    form = {"external_id": "C-1", "kind": "Erasure", "confirms_erasure": "on"}

    by_contact = web_client.post(SEARCH, {**form, "request_id": uuid4(), "contacts": contact.id})
    by_request = web_client.post(SEARCH, {**form, "request_id": objection.id})

    assert "A selected contact does not match" in text_of(by_contact)
    assert by_request.status_code == 400
    assert PrivacyRequest.objects.get().kind == "Objection"
    assert Contact.objects.get() == contact


@pytest.mark.parametrize(
    "path", ["/admin/contacts/", "/admin/fields/new/", "/admin/imports/new/", "/admin/imports/syncs/new/", SEARCH]
)
def test_form_returns_404_if_the_tenant_is_inaccessible(tenant: Tenant, path: str) -> None:
    web_client = sign_in_as("Privacy officers" if path == SEARCH else "Contact managers", tenant)
    form = {"q": "a", "external_id": "C-1", "key": "vip", "label": "VIP", "type": "boolean"}

    assert web_client.post(path, {**form, "_tenant": TenantFactory.create().id}).status_code == 404
    assert web_client.post(path, {**form, "_tenant": tenant.id}).status_code in {200, 302, 400}
