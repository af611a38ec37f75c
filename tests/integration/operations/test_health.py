"""Tests for the health checks. Readiness depends on every component, while liveness depends on none."""

import socket
from typing import Any

import pytest
from django.conf import settings as django_settings

from exports.background.heartbeats import MAX_AGE_SECONDS
from tests.support.database.outage import database_unavailable
from tests.support.factories import HoldFactory
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def check_readiness(web_client: RoleClient) -> tuple[int, set[str]]:
    """Return the HTTP status of the readiness endpoint and the names of the failed checks."""
    assert web_client.get("/healthz/live").status_code == 200
    response: Any = web_client.get("/healthz/ready")
    return response.status_code, {name for name, status in response.json()["checks"].items() if status != "ok"}


def test_readiness_reports_heartbeat_ages(web_client: RoleClient) -> None:
    set_heartbeats(*ALL_COMPONENTS, seconds_ago=7)

    ages = web_client.get("/healthz/ready").json()["ages"]

    assert check_readiness(web_client) == (200, set())
    assert {name: ages[name]["max_age_seconds"] for name in MAX_AGE_SECONDS} == MAX_AGE_SECONDS
    assert all(7 <= ages[name]["age_seconds"] <= ages[name]["max_age_seconds"] for name in MAX_AGE_SECONDS)


@pytest.mark.parametrize(("component", "row"), list(zip([*MAX_AGE_SECONDS, "retention"], ALL_COMPONENTS, strict=True)))
def test_stale_heartbeat_fails_readiness(web_client: RoleClient, component: str, row: str) -> None:
    set_heartbeats(*ALL_COMPONENTS)
    set_heartbeats(row, seconds_ago=26 * 3600 if row == "retention" else 46)
    assert check_readiness(web_client) == (503, {component})

    set_heartbeats(f"{row}:another" if ":" in row else row)
    assert check_readiness(web_client) == (200, set())


def test_database_outage_fails_readiness_but_not_liveness(web_client: RoleClient) -> None:
    with database_unavailable():
        assert check_readiness(web_client) == (503, {"database", *MAX_AGE_SECONDS})


def test_web_readiness_needs_only_the_database(web_client: RoleClient, settings: Any) -> None:
    settings.CELERY_BROKER_URL = "redis://127.0.0.1:1/0"
    HoldFactory.create(frozen=True)
    assert check_readiness(web_client)[0] == 503

    assert web_client.get("/healthz/web", headers={"Host": "10.0.0.7"}).status_code == 200
    with database_unavailable():
        assert web_client.get("/healthz/web").status_code == 503


def test_readiness_check_fails_if_the_broker_is_unavailable(web_client: RoleClient, settings: Any) -> None:
    set_heartbeats(*ALL_COMPONENTS)
    credentials, _, address = django_settings.CELERY_BROKER_URL.rpartition("@")
    settings.CELERY_BROKER_URL = f"{credentials}wrong@{address}"
    assert check_readiness(web_client) == (503, {"broker"})

    with socket.socket() as closed_port:
        closed_port.bind(("127.0.0.1", 0))  # Bound but not listening, so connections are refused.
        settings.CELERY_BROKER_URL = f"redis://127.0.0.1:{closed_port.getsockname()[1]}/0"
        assert check_readiness(web_client) == (503, {"broker"})
