"""The OpenAPI document is public and valid."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest
from django.core.management import call_command

from tests.support.console.pages import text_of
from tests.support.roles import RoleClient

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


def test_api_reference_lists_every_operation(web_client: RoleClient) -> None:
    page = web_client.get("/api/v1/docs/")
    document = web_client.get("/api/v1/schema/?format=json").json()
    html = page.content.decode()
    text = text_of(page)

    for path, methods in document["paths"].items():
        assert all(f"{method.upper()} {path}" in text for method in methods)
    assert "not_before date-time The earliest start." in text
    assert set(re.findall(r'href="#([^"]+)"', html)) <= set(re.findall(r'id="([^"]+)"', html))
    assert not re.search(r'(src|href)="(https?:)?//', html)
