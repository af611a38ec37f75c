"""Simulates a rewind of the test database, and submits its review.

For real rewinds, see `tests.support.servers.clusters`.
"""

from datetime import timedelta
from typing import Any
from uuid import UUID

from django.db.models import F

from exports.database.rewinds import check_for_rewind
from exports.models import DatabaseIdentity, DatabaseRewind
from tests.support.console.pages import fields_of
from tests.support.routing import RoleClient, run_as

REVIEW_URL = "/admin/rewind/"
CONFIRMATIONS = ("cancellations", "privacy_requests", "imports", "contracts", "access", "deltas")


def lose_an_hour() -> None:
    """Set the database an hour behind the high-water mark, so that the next check detects a rewind."""
    run_as("worker", check_for_rewind)
    DatabaseIdentity.objects.update(checked_at=F("checked_at") - timedelta(hours=1))


def rewind_database() -> DatabaseRewind:
    """Simulate the loss of an hour, run the check, and return the detected rewind."""
    lose_an_hour()
    run_as("worker", check_for_rewind)
    return DatabaseRewind.objects.get(hold__ended_at=None)


def decide(user: RoleClient, choices: dict[UUID | str, str]) -> Any:
    """Submit the review's decisions form with a choice per export ID, and return the response."""
    form = fields_of(user.get(REVIEW_URL), "decide-form")
    return user.post(REVIEW_URL, form | {str(name): choice for name, choice in choices.items()})


def finish(user: RoleClient, **overrides: str) -> Any:
    """Submit the review's final form with every box ticked, and return the response."""
    form = fields_of(user.get(REVIEW_URL), "finish-form") | dict.fromkeys(CONFIRMATIONS, "on")
    return user.post(REVIEW_URL, form | {"reason": "Failover drill"} | overrides)
