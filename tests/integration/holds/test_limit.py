"""No more exports run at a destination than its contract allows: each claim counts behind those before it (I5)."""

import psycopg
import pytest

from exports.models import ExportJob
from exports.sql import STATEMENTS
from exports.states import Claim, Status
from tests.support import stages
from tests.support.database.sessions import Background, session, wait_until_blocked_by
from tests.support.stages import a_claim

pytestmark = pytest.mark.django_db(transaction=True, databases=stages.ALIASES)

CLAIM = STATEMENTS["claim"].text


def claim_at_once(text: str) -> list[str]:
    """Claim two exports of one destination where one may run, the second before the first is committed."""
    place = stages.a_place()
    first, second = stages.queued(place), stages.queued(place)
    with session("worker") as one, session("worker") as other:
        one.execute("BEGIN")
        answers = one.execute(text.encode(), a_claim(first, place, max_running=1)).fetchall()
        waiting = Background(lambda: other.execute(text.encode(), a_claim(second, place, max_running=1)).fetchall())
        if "pg_advisory_xact_lock" in text:
            wait_until_blocked_by(one)
        else:
            waiting.result()
        one.execute("COMMIT")
        return [word for (word,) in answers + waiting.result()]


def test_of_two_claims_at_once_the_second_waits_and_finds_the_destination_full() -> None:
    assert claim_at_once(CLAIM) == [Claim.CLAIMED, Claim.FULL]


@pytest.mark.parametrize(
    ("guard", "instead"),
    [
        ("pg_advisory_xact_lock", ""),
        (
            "exports_running_at(%(destination_id)s::uuid)",
            "(SELECT count(*) FROM export_jobs WHERE destination_id = %(destination_id)s::uuid AND status = 'Running')",
        ),
    ],
    ids=["the gate", "a count that sees what was committed meanwhile"],
)
def test_without_this_guard_both_are_claimed(guard: str, instead: str) -> None:
    """Negative control."""
    assert guard in CLAIM
    assert claim_at_once(CLAIM.replace(guard, instead)) == [Claim.CLAIMED, Claim.CLAIMED]


def test_a_claim_waits_no_longer_than_the_roles_lock_timeout() -> None:
    place = stages.a_place()
    with session("worker") as one, session("worker") as other:
        one.execute("BEGIN")
        one.execute(CLAIM.encode(), a_claim(stages.queued(place), place))
        other.execute("SET lock_timeout = '50ms'")
        with pytest.raises(psycopg.errors.LockNotAvailable):
            other.execute(CLAIM.encode(), a_claim(stages.queued(place), place))


def test_exports_to_another_destination_neither_count_nor_wait() -> None:
    place, elsewhere = stages.a_place(), stages.a_place()
    stages.delivering(elsewhere)
    job = stages.queued(place)
    with session("worker") as other:
        other.execute("BEGIN")
        other.execute(CLAIM.encode(), a_claim(stages.queued(elsewhere), elsewhere, max_running=5))
        claim = ExportJob.objects.db_manager("worker").claim(**a_claim(job, place, max_running=1))
    assert (claim, stages.now(job.id).status) == (Claim.CLAIMED, Status.RUNNING)


def test_a_refused_claim_leaves_the_export_as_it_was_and_has_room_when_another_ends() -> None:
    place = stages.a_place()
    busy, job = stages.delivering(place), stages.queued(place)
    jobs = ExportJob.objects.db_manager("worker")
    assert jobs.claim(**a_claim(job, place, max_running=1)) is Claim.FULL
    assert (stages.now(job.id).attempt_count, stages.events_of(job)) == (0, [])
    stages.finish(busy)
    assert jobs.claim(**a_claim(job, place, max_running=1)) is Claim.CLAIMED
