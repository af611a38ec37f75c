"""Unknown API paths return a JSON 404 without querying the database."""

from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from tests.support.roles import RoleClient


@pytest.mark.parametrize("path", ["nonsense/", "exports", "exports//", "exports/x", "exports/x/y/z/"])
@pytest.mark.parametrize("method", ["GET", "POST", "DELETE"])
def test_unknown_path_returns_json_404(web_client: RoleClient, path: str, method: str) -> None:
    response = web_client.generic(method, f"/api/v1/{path}")

    assert (response.status_code, response.json()["code"]) == (404, "NotFound")


def test_missing_trailing_slash_returns_404_with_a_hint(web_client: RoleClient) -> None:
    assert "ends with a slash" in web_client.post("/api/v1/exports").json()["detail"]
    assert "ends with a slash" not in web_client.post("/api/v1/unknown/").json()["detail"]
