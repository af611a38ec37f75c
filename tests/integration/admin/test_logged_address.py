"""The log has the address that lockouts use, which a visitor cannot choose."""

import logging
from typing import Any

import pytest

from tests.support.roles import RoleClient

pytestmark = [pytest.mark.django_db(databases=["default", "api"], transaction=True), pytest.mark.usefixtures("viewer")]

PEER = "10.0.0.2"
VISITOR = "198.51.100.7"
FORGED = "203.0.113.9"


@pytest.mark.parametrize(
    ("proxy_count", "forwarded_for", "expected"),
    [
        pytest.param(0, FORGED, PEER, id="no proxy"),
        pytest.param(1, f"{FORGED}, {VISITOR}", VISITOR, id="one proxy"),
        pytest.param(2, f"{FORGED}, {VISITOR}, 10.0.0.3", VISITOR, id="two proxies"),
        pytest.param(2, FORGED, PEER, id="too few addresses"),
        pytest.param(1, f"{FORGED}, unknown", PEER, id="malformed address"),
    ],
)
def test_visitor_cannot_choose_the_logged_address(
    settings: Any, caplog: pytest.LogCaptureFixture, proxy_count: int, forwarded_for: str, expected: str
) -> None:
    settings.ALLAUTH_TRUSTED_PROXY_COUNT = proxy_count
    caplog.set_level(logging.INFO, "django_structlog")

    response = RoleClient().get("/admin/account/login/", headers={"x-forwarded-for": forwarded_for}, REMOTE_ADDR=PEER)

    assert response.status_code == 200
    lines: list[Any] = [record.msg for record in caplog.records if record.name.startswith("django_structlog")]
    assert {line["event"]: line["ip"] for line in lines} == {"request_started": expected, "request_finished": expected}
