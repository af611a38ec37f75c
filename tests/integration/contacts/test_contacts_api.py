"""Tests for the REST endpoints for contact imports and individual contacts."""

import io
import json
import os
import subprocess
import uuid
from pathlib import Path
from typing import Any

import pytest

from exports.contacts.store import changing_contacts
from exports.imports.runner import import_file
from exports.models import ClientScope, Contact, ContactImport, ImportMode, Tenant
from exports.support.program import BASE_DIR
from tests.support.contacts import read_values, run_imports
from tests.support.docs.pages import find_code_blocks
from tests.support.factories import ApiTestClient, ApiTestClientFactory, ContactFactory, ImportFactory, TenantFactory
from tests.support.privacy import erase
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

JSON_LINES = "application/x-ndjson"


@pytest.fixture
def api_client(tenant: Tenant) -> ApiTestClient:
    return ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values)


def call(api_client: ApiTestClient, request: str, body: Any = "", media_type: str = "text/csv", **extra: Any) -> Any:
    method, path = request.split(" ", 1)
    if not isinstance(body, str):
        body = json.dumps(body)
        media_type = "application/json"
    return RoleClient().generic(method, f"/api/v1/{path}", body, media_type, headers=api_client.headers, **extra)


def import_body(api_client: ApiTestClient, body: str, query: str = "", media_type: str = "text/csv") -> Any:
    response = call(api_client, f"POST imports/?{query}", body, media_type)
    assert response.status_code == 201, response.content
    run_imports()
    return RoleClient().get(response["Location"], headers=api_client.headers).json()


def test_import_is_idempotent(api_client: ApiTestClient, tenant: Tenant) -> None:
    query = f"id={uuid.uuid4()}"
    result = import_body(api_client, "id\n1\n", query)

    replay = call(api_client, f"POST imports/?{query}", "id\n1\n")

    assert (result["status"], result["added"]) == ("Completed", 1)
    assert (replay.status_code, replay.json()) == (200, result)
    assert call(api_client, f"POST imports/?{query}", "id\n2\n").json()["code"] == "IdReused"
    assert call(api_client, f"POST imports/?{query}&mode=full", "id\n1\n").status_code == 409
    assert (
        call(
            ApiTestClientFactory.create(tenants=[tenant], scopes=["import"]), f"POST imports/?{query}", "id\n1\n"
        ).status_code
        == 409
    )
    assert call(api_client, "GET imports/").json()["results"] == [result]


def test_patch_changes_and_reveals_only_the_given_fields(tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, external_id="ann", country="DE", notes="Private", city="Ulm")
    writer = ApiTestClientFactory.create(tenants=[tenant], scopes=["write_contacts"])

    response = call(writer, "PATCH contacts/ann/", {"values": {"phone": "030 1234567", "city": None, "birthday": "?"}})

    assert response.json()["normalized"] == {"phone": "+49301234567", "city": None, "birthday": None}
    assert (response.status_code, response.json()["invalid"]) == (200, ["birthday"])
    assert (read_values(tenant, "notes"), read_values(tenant, "city")) == ({"ann": "Private"}, {"ann": None})
    assert call(writer, "PATCH contacts/ann/", {"values": {}}).json()["values"] == {}


def test_refused_patch_changes_nothing(api_client: ApiTestClient, tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, external_id="ann")
    ContactFactory.create(external_id="stranger")
    ContactFactory.create(tenant=tenant, external_id="gone")
    erase(tenant, external_id="gone")
    reader = ApiTestClientFactory.create(tenants=[tenant], scopes=["read_contacts"])
    note = {"notes": "Called"}

    assert call(reader, "PATCH contacts/ann/", {"values": note}).status_code == 403
    assert call(api_client, "PATCH contacts/stranger/", {"values": note}).status_code == 404
    assert call(api_client, "PATCH contacts/ann/", note).status_code == 400
    assert call(api_client, "PATCH contacts/ann/", {"values": note | {"shoe": "9"}}).status_code == 400
    assert call(api_client, "PATCH contacts/gone/", {"values": note}).status_code == 404
    assert read_values(tenant, "notes") == {"ann": None}


def test_full_json_import_clears_omitted_fields(api_client: ApiTestClient, tenant: Tenant) -> None:
    first = '{"id": 1, "consent": true}\n{"id": 2, "consent": true}\nnot json\n{"id": 3, "consent": []}\n'
    second = '{"id": 1}\n{"id": 2, "consent": null}\n'
    result = import_body(api_client, first, 'unknown_columns=add&answers={"opt_out:consent":"none"}', JSON_LINES)
    assert [problem["line"] for problem in result["problems"]] == [3, 4]

    import_body(api_client, second, "", JSON_LINES)
    assert read_values(tenant, "consent") == {"1": "true", "2": None}
    import_body(api_client, second, "mode=full", JSON_LINES)
    assert read_values(tenant, "consent") == {"1": None, "2": None}


def test_import_rejects_unknown_columns_by_default(api_client: ApiTestClient, tenant: Tenant) -> None:
    assert import_body(api_client, "id,a,b\n1,x,y\n")["detail"].startswith("Unknown columns: a, b.")

    assert import_body(api_client, "id,a,b\n1,x,y\n", 'columns={"a":"city","b":""}')["ignored_columns"] == ["b"]
    assert read_values(tenant, "city") == {"1": "x"}


def test_pending_import_can_be_confirmed_or_canceled(api_client: ApiTestClient) -> None:
    import_body(api_client, "id\n1\n2\n")
    canceled, confirmed = (import_body(api_client, body, "mode=full") for body in ("id\n1\n", "id\n2\n"))
    confirm = f"POST imports/{confirmed['id']}/confirmation/"

    assert call(api_client, f"POST imports/{canceled['id']}/cancellation/").json()["status"] == "Canceled"
    assert call(api_client, confirm, {"preview_digest": canceled["preview_digest"]}).status_code == 409
    for _ in range(2):
        assert call(api_client, confirm, {"preview_digest": confirmed["preview_digest"]}).status_code == 200
        run_imports()

    assert Contact.objects.get().external_id == "2"
    assert call(api_client, f"POST imports/{confirmed['id']}/cancellation/").status_code == 409


def test_malformed_request_creates_no_import(api_client: ApiTestClient) -> None:
    for query in ("full=true", "mode=all", "columns=[]", "default_country=Atlantis"):
        assert call(api_client, f"POST imports/?{query}", "id\n1\n").status_code == 400
    assert call(api_client, "POST imports/", {"id": 1}).status_code == 415
    assert call(api_client, "POST imports/?delimiter=|", '{"id": 1}', JSON_LINES).status_code == 400
    assert call(api_client, "POST imports/", "id\n1\n", CONTENT_LENGTH=str(3 * 1024**3)).status_code == 413
    truncated: dict[str, Any] = {"wsgi.input": io.BytesIO(b"id\n1\n")}
    assert "shorter" in call(api_client, "POST imports/?mode=full", "id\n1\n2\n", **truncated).json()["detail"]

    assert not ContactImport.objects.exists()


def test_contact_endpoint_supports_put_get_and_delete(api_client: ApiTestClient) -> None:
    values = {"phone": "(202) 555-0102", "birthday": "05.06.07", "postal_code": 20500, "city": None}

    assert call(api_client, "PUT contacts/a/1/?default_country=US", {"values": values}).status_code == 201

    contact = call(api_client, "GET contacts/a/1/").json()
    assert (contact["normalized"]["phone"], contact["values"]["postal_code"]) == ("+12025550102", "20500")
    assert contact["invalid"] == ["birthday"]
    for wrong in ({"shoe_size": "9"}, {"city": ["Bonn"]}, {"city": "\0"}):
        assert call(api_client, "PUT contacts/a/1/", {"values": wrong}).status_code == 400
    replaced = call(api_client, "PUT contacts/a/1/", {"values": {"city": "Bonn"}})
    assert (replaced.status_code, replaced.json()["values"]["phone"]) == (200, None)
    assert [call(api_client, f"{method} contacts/a/1/").status_code for method in ("DELETE", "GET")] == [204, 404]


def test_contacts_can_be_edited_while_an_import_scans_its_file(api_client: ApiTestClient, tenant: Tenant) -> None:
    import_body(api_client, "id,city\n1,Bonn\n2,Bonn\n3,Bonn\n")
    statuses: list[int] = []

    def write_once(_rows: int, _percent: int) -> None:
        if not statuses:
            statuses.append(call(api_client, "PUT contacts/1/", {"values": {"city": "Ulm"}}).status_code)
            statuses.append(call(api_client, "PUT contacts/4/", {"values": {"city": "Ulm"}}).status_code)
            statuses.append(call(api_client, "DELETE contacts/2/").status_code)

    file = io.BytesIO(b"id,city\n1,Bonn\n2,Bonn\n3,Kiel\n")
    import_file(tenant.id, file, created_by="user:ann", mode=ImportMode.FULL, on_progress=write_once)

    assert statuses == [200, 201, 204]
    assert read_values(tenant, "city") == {"1": "Ulm", "3": "Kiel", "4": "Ulm"}


def test_updating_a_contact_returns_503_while_contacts_are_locked(api_client: ApiTestClient, tenant: Tenant) -> None:
    with changing_contacts(tenant.id):
        response = call(api_client, "PUT contacts/1/", {"values": {}})

    assert (response.status_code, response.json()["code"], response["Retry-After"]) == (503, "Busy", "5")


def test_contact_endpoints_enforce_scope_and_tenant(api_client: ApiTestClient, tenant: Tenant) -> None:
    other = TenantFactory.create()
    ContactFactory.create(tenant=other, external_id="1")
    record = ImportFactory.create(tenant=other)
    requests = [
        ("read_contacts", f"GET contacts/1/?tenant={other.slug}", ""),
        ("read_contacts", "GET contacts/1/", ""),
        ("write_contacts", f"PUT contacts/1/?tenant={other.slug}", {"values": {}}),
        ("write_contacts", "DELETE contacts/1/", ""),
        ("import", f"POST imports/?tenant={other.slug}", "id\n1\n"),
        ("import", f"GET imports/{record.id}/", ""),
        ("import", f"POST imports/{record.id}/confirmation/", {"preview_digest": "x"}),
        ("import", f"POST imports/{record.id}/cancellation/", ""),
    ]

    for scope, request, body in requests:
        without_scope = ApiTestClientFactory.create(
            tenants=[other], scopes=[each for each in ClientScope.values if each != scope]
        )
        assert [call(each, request, body).status_code for each in (api_client, without_scope)] == [404, 403], request
    assert call(api_client, "GET imports/").json()["results"] == []
    assert (
        "tenant"
        in call(
            ApiTestClientFactory.create(tenants=[tenant, other], scopes=["read_contacts"]), "GET contacts/1/"
        ).json()["fields"]
    )


def test_contacts_guide_has_working_shell_examples(
    api_client: ApiTestClient, live_server_url: str, tmp_path: Path
) -> None:
    (tmp_path / "contacts.csv").write_text("id,email\n1,a@example.org\n")
    environment = {
        "PATH": os.environ["PATH"],
        "ADDRESS": live_server_url,
        "TOKEN": api_client.token,
        "IMPORT_ID": str(uuid.uuid4()),
    }

    for example in find_code_blocks(BASE_DIR / "docs/reference/contacts.md", "bash"):
        subprocess.run(["/bin/sh", "-ec", example], cwd=tmp_path, env=environment, check=True, timeout=60)
    run_imports()

    assert {contact.external_id for contact in Contact.all_objects.all()} == {"1", None}
