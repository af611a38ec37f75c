"""Test helpers that simulate a database rewind and submit the console's review forms.

A rewind is the loss of committed transactions through a restore or failover. For real rewinds, see
`tests.support.servers.clusters`.
"""

from datetime import timedelta
from typing import Any
from uuid import UUID

from django.db.models import F

from exports.database.rewinds import check_for_rewind
from exports.models import DatabaseIdentity, DatabaseRewind
from tests.support.console.pages import fields_of
from tests.support.roles import RoleClient, run_as

REVIEW_URL = "/admin/rewind/"
CONFIRMATIONS = ("cancellations", "privacy_requests", "imports", "contracts", "access", "deltas")


def simulate_lost_commits() -> None:
    """Make the database appear to have lost its last hour of commits.

    The next call to `check_for_rewind()` will detect a database rewind.
    """
    run_as("worker", check_for_rewind)
    DatabaseIdentity.objects.update(checked_at=F("checked_at") - timedelta(hours=1))


def rewind_database() -> DatabaseRewind:
    """Simulate a database restore that loses an hour of commits.

    Then run the check that detects database rewinds, and return the resulting `DatabaseRewind`.
    """
    simulate_lost_commits()
    run_as("worker", check_for_rewind)
    return DatabaseRewind.objects.get(hold__ended_at=None)


def submit_decisions(user: RoleClient, choices: dict[UUID | str, str]) -> Any:
    """Submit decisions on the rewind review page, and return the response.

    `choices` maps each export ID, or "others", to a decision such as "send" or "drop".
    """
    form = fields_of(user.get(REVIEW_URL), "decide-form")
    return user.post(REVIEW_URL, form | {str(name): choice for name, choice in choices.items()})


def finish_review(user: RoleClient, **overrides: str) -> Any:
    """Submit the form that finishes the review of a database rewind, and return the response.

    Every checkbox on the form is selected.
    """
    form = fields_of(user.get(REVIEW_URL), "finish-form") | dict.fromkeys(CONFIRMATIONS, "on")
    return user.post(REVIEW_URL, form | {"reason": "Failover drill"} | overrides)
