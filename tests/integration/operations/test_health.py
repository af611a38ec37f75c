"""Ready means that an export would go out now: each part alone makes it unready, and live asks nobody."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from django.conf import settings as django_settings
from django.db import connections

from exports.queue.heartbeats import MAX_AGE_SECONDS
from tests.support.heartbeats import ALL_COMPONENTS, seen
from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def unready(browser: RoleClient) -> tuple[int, set[str]]:
    """Return the status, and the names of what does not work."""
    assert browser.get("/healthz/live").status_code == 200
    answer: Any = browser.get("/healthz/ready")
    return answer.status_code, {name for name, word in answer.json()["checks"].items() if word != "ok"}


@contextmanager
def database_unavailable() -> Iterator[None]:
    """Let the process find no server at the database's port."""
    database = connections["default"].settings_dict
    port, database["PORT"] = database["PORT"], "1"
    connections["default"].close()
    try:
        yield
    finally:
        database["PORT"] = port


def test_it_is_ready_when_every_part_was_seen_and_says_how_long_ago(browser: RoleClient) -> None:
    seen(*ALL_COMPONENTS, seconds_ago=7)

    ages = browser.get("/healthz/ready").json()["ages"]

    assert unready(browser) == (200, set())
    assert {name: age["max_age_seconds"] for name, age in ages.items()} == MAX_AGE_SECONDS
    assert all(7 <= age["age_seconds"] < 17 for age in ages.values())


@pytest.mark.parametrize(("part", "row"), list(zip(MAX_AGE_SECONDS, ALL_COMPONENTS, strict=True)))
def test_a_part_that_was_not_seen_for_too_long_is_not_ready(browser: RoleClient, part: str, row: str) -> None:
    seen(*ALL_COMPONENTS)
    seen(row, seconds_ago=46)
    assert unready(browser) == (503, {part})

    seen(f"{row}:another" if ":" in row else row)
    assert unready(browser) == (200, set())


def test_without_its_database_it_is_alive_and_knows_of_nobody(browser: RoleClient) -> None:
    with database_unavailable():
        assert unready(browser) == (503, {"database", *MAX_AGE_SECONDS})


def test_a_broker_that_is_away_or_refuses_the_login_is_not_ready(browser: RoleClient, settings: Any) -> None:
    seen(*ALL_COMPONENTS)
    login, _, place = django_settings.CELERY_BROKER_URL.rpartition("@")
    settings.CELERY_BROKER_URL = f"{login}wrong@{place}"
    assert unready(browser) == (503, {"broker"})

    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))  # bound and not listening: nobody answers there
        settings.CELERY_BROKER_URL = f"redis://127.0.0.1:{taken.getsockname()[1]}/0"
        assert unready(browser) == (503, {"broker"})
