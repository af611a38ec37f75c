"""Error responses for invalid input, failed authentication and database failures."""

import json
import uuid
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import psycopg
import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.api import exports
from exports.api.serializers import represent
from exports.models import Client, ExportJob
from tests.support.constants import EXPORTS_URL
from tests.support.factories import ApiTestClient, ApiTestClientFactory, ExportFactory, issue_token

if TYPE_CHECKING:
    from collections.abc import Iterator

    from exports.models import Destination
    from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

DEEPLY_NESTED = "[" * 400_000 + "]" * 400_000


def assert_error(response: Any, status: int, code: str) -> dict[str, Any]:
    assert (response.status_code, response["Content-Type"]) == (status, "application/json"), response.content
    body: dict[str, Any] = response.json()
    assert body["code"] == code
    assert body["detail"]
    return body


def send(web_client: RoleClient, api_client: ApiTestClient, body: Any, content_type: str = "application/json") -> Any:
    return web_client.generic("POST", EXPORTS_URL, body, content_type=content_type, headers=api_client.headers)


@pytest.mark.parametrize(
    "body",
    [
        b"{",
        b"not json",
        b"\xff\xfe",
        b'{"destination_id": NaN}',
        DEEPLY_NESTED.encode(),
        b'{"a": ' + b"1" * 5_000 + b"}",
        b'{"id": "\\ud800"}',
    ],
    ids=["cut", "text", "no-utf8", "nan", "deep", "long-number", "lone-surrogate"],
)
def test_invalid_json_is_reported_as_malformed(web_client: RoleClient, api_client: ApiTestClient, body: bytes) -> None:
    assert_error(send(web_client, api_client, body), 400, "Malformed")


@pytest.mark.parametrize("depth", [800, 20_000])  # The depth that the JSON parser accepts varies by Python version.
@pytest.mark.parametrize("field", ["id", "destination_id", "selection", "not_before"])
def test_deeply_nested_value_is_rejected(
    web_client: RoleClient, api_client: ApiTestClient, field: str, depth: int
) -> None:
    body = f'{{"{field}": {"[" * depth}{"]" * depth}}}'

    assert send(web_client, api_client, body).status_code == 400


def test_error_lists_the_required_fields_if_the_body_is_empty(
    web_client: RoleClient, api_client: ApiTestClient
) -> None:
    assert list(assert_error(send(web_client, api_client, b""), 400, "Invalid")["fields"]) == ["destination_id"]


@pytest.mark.parametrize("charset", ["utf-8", "utf-16", "hex", "nonsense"])
def test_request_body_is_always_parsed_as_utf8(
    web_client: RoleClient, api_client: ApiTestClient, destination: Destination, charset: str
) -> None:
    body = json.dumps({"destination_id": str(destination.id)}).encode()

    response = send(web_client, api_client, body, f"application/json; charset={charset}")

    assert response.status_code == 201


UNKNOWN_ID = "0b0d1e5c-0000-4000-8000-000000000000"


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({}, "destination_id"),
        ({"destination_id": None}, "destination_id"),
        ({"destination_id": "x"}, "destination_id"),
        ({"destination_id": ["x"]}, "destination_id"),
        ({"destination_id": 7}, "destination_id"),
        ({"destination_id": "\0"}, "destination_id"),
        ({"destination_id": UNKNOWN_ID, "id": "7"}, "id"),
        ({"destination_id": UNKNOWN_ID, "id": {"a": 1}}, "id"),
        ([], "non_field_errors"),
        ("x", "non_field_errors"),
        (None, "non_field_errors"),
    ],
    ids=str,
)
def test_validation_error_identifies_the_invalid_field(api_client: ApiTestClient, body: Any, field: str) -> None:
    response = api_client.post(json.dumps(body))

    found = assert_error(response, 400, "Invalid")
    assert list(found["fields"]) == [field]
    assert not ExportJob.objects.exists()


def test_oversized_body_returns_413(web_client: RoleClient, api_client: ApiTestClient) -> None:
    assert_error(send(web_client, api_client, b" " * 1_100_000), 413, "TooLarge")


@pytest.mark.parametrize("content_type", ["text/plain", "application/x-www-form-urlencoded", "multipart/form-data"])
def test_unsupported_media_type_returns_415(
    web_client: RoleClient, api_client: ApiTestClient, content_type: str
) -> None:
    assert_error(send(web_client, api_client, b"{}", content_type), 415, "UnsupportedMediaType")


@pytest.mark.parametrize(
    "header",
    [
        "",
        "Token",
        "Token x",
        "Token a b",
        f"Token {'0' * 64}",
        f"Bearer {'0' * 64}",
        "Token \xff\xfe",
        "Token " + "x" * 5_000,
    ],
    ids=["none", "bare", "short", "two", "unknown", "bearer", "bytes", "long"],
)
def test_invalid_token_returns_401(web_client: RoleClient, header: str) -> None:
    response = web_client.get(EXPORTS_URL, headers={"authorization": header} if header else {})

    assert_error(response, 401, "NotAuthenticated")
    assert response["WWW-Authenticate"] == "Token"


@pytest.mark.parametrize(("scheme", "status"), [("Token", 200), ("Bearer", 200), ("bearer", 200), ("Basic", 401)])
def test_token_is_accepted_under_two_schemes(
    web_client: RoleClient, api_client: ApiTestClient, scheme: str, status: int
) -> None:
    assert web_client.get(EXPORTS_URL, headers={"authorization": f"{scheme} {api_client.token}"}).status_code == status


def test_mistyped_token_returns_401(web_client: RoleClient, api_client: ApiTestClient) -> None:
    token = api_client.token[:-1] + ("0" if api_client.token[-1] != "0" else "1")

    assert_error(web_client.get(EXPORTS_URL, headers={"authorization": f"Token {token}"}), 401, "NotAuthenticated")


def test_expired_token_is_rejected_but_not_deleted(api_client: ApiTestClient) -> None:
    expired = replace(api_client, token=issue_token(api_client.client, timedelta(seconds=-1)))

    assert_error(expired.get(), 401, "NotAuthenticated")
    assert expired.get().json()["detail"].startswith("The token has expired.")
    assert api_client.client.tokens.count() == 2


def test_inactive_client_is_not_advised_to_get_a_new_token(api_client: ApiTestClient) -> None:
    expired = replace(api_client, token=issue_token(api_client.client, timedelta(seconds=-1)))
    Client.objects.update(is_active=False)

    assert expired.get().json()["detail"] == "Invalid token."


def test_inactive_client_returns_401(api_client: ApiTestClient) -> None:
    Client.objects.update(is_active=False)

    assert_error(api_client.get(), 401, "NotAuthenticated")


def test_api_returns_the_same_404_for_every_kind_of_bad_id(api_client: ApiTestClient, destination: Destination) -> None:
    inaccessible = ExportFactory.create(destination=destination)
    stranger = ApiTestClientFactory.create()
    paths = ["x/", f"{uuid.uuid4()}/", f"{inaccessible.id}/", "%00/", "-1/", "..%2f/"]

    responses = [stranger.get(path) for path in paths]

    assert {response.status_code for response in responses} == {404}
    assert len({response.content for response in responses}) == 1
    assert_error(responses[0], 404, "NotFound")
    assert api_client.get(f"{inaccessible.id}/").status_code == 200


def test_query_count_does_not_reveal_whether_an_export_exists(
    destination: Destination,
) -> None:
    inaccessible = ExportFactory.create(destination=destination)
    stranger = ApiTestClientFactory.create()
    stranger.get()  # connects, and reads the client's permissions for the first time
    counts = []
    for job_id in (inaccessible.id, uuid.uuid4()):
        with CaptureQueriesContext(connections["api"]) as queries:
            stranger.get(f"{job_id}/")
        counts.append(len(queries))

    assert counts[0] == counts[1]


def test_request_for_an_export_of_another_tenant_is_logged(
    destination: Destination, caplog: pytest.LogCaptureFixture
) -> None:
    inaccessible = ExportFactory.create(destination=destination)
    stranger = ApiTestClientFactory.create()
    stranger.get(f"{inaccessible.id}/")

    (logged,) = (record.__dict__ for record in caplog.records if record.name == "exports.access")
    assert logged["msg"] == "export_not_accessible"
    assert (logged["actor"], logged["requested_id"]) == (f"client:{stranger.name}", str(inaccessible.id))
    assert logged["reason"] == "other_tenant"


@pytest.mark.parametrize("method", ["PUT", "PATCH", "DELETE"])
def test_unsupported_method_returns_405(web_client: RoleClient, api_client: ApiTestClient, method: str) -> None:
    assert_error(web_client.generic(method, EXPORTS_URL, headers=api_client.headers), 405, "MethodNotAllowed")


@pytest.fixture
def unavailable_database(admin_url: str) -> Iterator[None]:
    """Reject all connections of the `exports_api` role, as if the server were full or restarting."""
    database = str(connections["default"].settings_dict["NAME"])
    connections["api"].close()
    with psycopg.connect(admin_url, autocommit=True) as admin:
        admin.execute("ALTER ROLE exports_api CONNECTION LIMIT 0")
        admin.execute(
            "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity"
            " WHERE usename = 'exports_api' AND datname = %s",
            [database],
        )
        yield
        admin.execute("ALTER ROLE exports_api CONNECTION LIMIT -1")


@pytest.mark.usefixtures("unavailable_database")
def test_api_returns_a_retryable_503_if_the_database_is_unavailable(
    api_client: ApiTestClient, destination: Destination
) -> None:
    for response in (api_client.get(), api_client.post({"destination_id": str(destination.id)})):
        assert_error(response, 503, "Unavailable")
        assert int(response["Retry-After"]) > 0
    assert not ExportJob.objects.exists()


def test_error_message_does_not_suggest_a_rollback_after_a_successful_commit(
    api_client: ApiTestClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    def lose_the_database(jobs: list[ExportJob]) -> Any:
        connections["api"].connection.close()
        return represent(jobs)

    monkeypatch.setattr(exports, "represent", lose_the_database)
    body = {"id": str(uuid.uuid4()), "destination_id": str(destination.id)}

    response = assert_error(api_client.post(body), 503, "Unavailable")

    assert ExportJob.objects.filter(id=body["id"]).exists()
    assert "othing" not in response["detail"]
    connections["api"].close()


def test_server_error_hides_internal_details(
    api_client: ApiTestClient, destination: Destination, admin_url: str
) -> None:
    job = ExportFactory.create(destination=destination)
    database = str(connections["default"].settings_dict["NAME"])
    with psycopg.connect(admin_url, autocommit=True, dbname=database) as admin:
        admin.execute("REVOKE SELECT ON holds FROM exports_api")
        try:
            body = assert_error(api_client.get(f"{job.id}/"), 500, "ServerError")
        finally:
            admin.execute("GRANT SELECT ON holds TO exports_api")

    assert "holds" not in str(body)
