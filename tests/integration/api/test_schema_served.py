"""The OpenAPI document is public and valid."""

from typing import TYPE_CHECKING

import pytest
from django.core.management import call_command

if TYPE_CHECKING:
    from pathlib import Path

    from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def test_openapi_schema_is_served_without_authentication(web_client: RoleClient) -> None:
    response = web_client.get("/api/v1/schema/")

    assert response.status_code == 200
    assert b"/api/v1/exports/{job_id}/events/" in response.content


def test_schema_is_valid_openapi(tmp_path: Path) -> None:
    written = tmp_path / "schema.yaml"

    call_command("spectacular", "--validate", "--fail-on-warn", "--file", str(written))

    assert written.read_text().startswith("openapi: 3")
