"""Tests that a destination never runs more exports at once than its contract allows.

To enforce this limit, workers claim a destination's exports one at a time.
"""

import psycopg
import pytest

from exports.models import ExportJob
from exports.sql import STATEMENTS
from exports.states import Claim, Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.database.parameters import claim_parameters
from tests.support.database.sessions import BackgroundCall, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, reload

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CLAIM = STATEMENTS["claim"].text


def claim_concurrently(text: str) -> list[str]:
    """Claim two exports in overlapping transactions, and return the results of both claims.

    `text` is the SQL of the claim statement. Both exports have the same destination, whose concurrency
    limit is 1.
    """
    destination = DestinationFactory.create(approved=True)
    first = ExportFactory.create(destination=destination)
    second = ExportFactory.create(destination=destination)
    with session("worker") as first_session, session("worker") as second_session:
        first_session.execute("BEGIN")
        results = first_session.execute(text.encode(), claim_parameters(first, destination, max_running=1)).fetchall()
        waiting = BackgroundCall(
            lambda: second_session.execute(
                text.encode(), claim_parameters(second, destination, max_running=1)
            ).fetchall()
        )
        if "pg_advisory_xact_lock" in text:
            wait_until_blocked_by(first_session)
        else:
            waiting.result()
        first_session.execute("COMMIT")
        return [result for (result,) in results + waiting.result()]


def test_only_one_concurrent_claim_gets_the_last_concurrency_slot() -> None:
    assert claim_concurrently(CLAIM) == [Claim.CLAIMED, Claim.FULL]


@pytest.mark.parametrize(
    ("guard", "replacement"),
    [
        ("pg_advisory_xact_lock", ""),
        (
            "exports_running_at(%(destination_id)s::uuid)",
            "(SELECT count(*) FROM export_jobs WHERE destination_id = %(destination_id)s::uuid AND status = 'Running')",
        ),
    ],
    ids=["advisory lock", "count with a fresh snapshot"],
)
def test_concurrency_limit_requires_the_advisory_lock_and_a_fresh_snapshot(guard: str, replacement: str) -> None:
    """Negative control: if either guard is removed from the claim statement, too many exports run at once."""
    assert guard in CLAIM
    assert claim_concurrently(CLAIM.replace(guard, replacement)) == [Claim.CLAIMED, Claim.CLAIMED]


def test_claiming_an_export_respects_the_lock_timeout() -> None:
    destination = DestinationFactory.create(approved=True)
    with session("worker") as first_session, session("worker") as second_session:
        first_session.execute("BEGIN")
        first_session.execute(
            CLAIM.encode(), claim_parameters(ExportFactory.create(destination=destination), destination)
        )
        second_session.execute("SET lock_timeout = '50ms'")
        with pytest.raises(psycopg.errors.LockNotAvailable):
            second_session.execute(
                CLAIM.encode(), claim_parameters(ExportFactory.create(destination=destination), destination)
            )


def test_concurrency_limit_applies_to_each_destination_separately() -> None:
    destination = DestinationFactory.create(approved=True)
    elsewhere = DestinationFactory.create(approved=True)
    ExportFactory.create(destination=elsewhere, delivering=True)
    job = ExportFactory.create(destination=destination)
    with session("worker") as second_session:
        second_session.execute("BEGIN")
        second_session.execute(
            CLAIM.encode(), claim_parameters(ExportFactory.create(destination=elsewhere), elsewhere, max_running=5)
        )
        claim = ExportJob.objects.db_manager("worker").claim(**claim_parameters(job, destination, max_running=1))
    assert (claim, reload(job).status) == (Claim.CLAIMED, Status.RUNNING)


def test_claim_fails_if_the_destination_is_at_its_concurrency_limit() -> None:
    destination = DestinationFactory.create(approved=True)
    busy = ExportFactory.create(destination=destination, delivering=True)
    job = ExportFactory.create(destination=destination)
    jobs = ExportJob.objects.db_manager("worker")
    assert jobs.claim(**claim_parameters(job, destination, max_running=1)) is Claim.FULL
    assert (reload(job).attempt_count, get_event_kinds(job)) == (0, [])
    transitions.finish(busy)
    assert jobs.claim(**claim_parameters(job, destination, max_running=1)) is Claim.CLAIMED
