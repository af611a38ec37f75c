"""A request with too many items is refused before they are validated, so its cost does not grow with them."""

import pytest
from drf_spectacular.generators import SchemaGenerator

from exports.models import ClientScope
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

MANY = [None] * 20_000


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ({"selection": {"conditions": [{"postal_code": "10115"}] * 2_000}}, "no more than 20 elements"),
        ({"selection": {"conditions": [{"any_of": MANY}]}}, "no more than 20 elements"),
        ({"selection": {"conditions": [{"values": MANY}]}}, "no more than 1000 elements"),
        ({"selection": {"external_ids": MANY}}, "no more than 10000 elements"),
        ({"selection": {"conditions": [{"values": MANY[:1_000]}]}}, "may not be null"),
        ({"selection": {"external_ids": MANY[:10_000]}}, "may not be null"),
        ({"column_values": dict.fromkeys(range(20_000))}, "more than 1,000 keys"),
        (dict.fromkeys(range(20_000)), "more than 1,000 keys"),
    ],
)
def test_large_invalid_body_gets_a_short_answer(tenant, approved_destination, body, message):
    headers = ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values).headers
    body = {"destination_id": str(approved_destination.id), **body}

    response = RoleClient().post("/api/v1/exports/", body, "application/json", headers=headers)

    assert (response.status_code, len(response.content) < 1_000) == (400, True)
    assert message in response.text


def test_every_list_in_a_request_has_a_limit():
    schemas = SchemaGenerator().get_schema(public=True)["components"]["schemas"]
    requests = {name: schema for name, schema in schemas.items() if schema.get("additionalProperties") is False}

    limits = {
        f"{name}.{key}": field.get("maxItems")
        for name, schema in requests.items()
        for key, field in schema.get("properties", {}).items()
        if field.get("type") == "array"
    }

    assert limits
    assert all(limits.values()), limits
