"""No more exports run at a destination than its contract allows: each claim counts behind those before it (I5)."""

import psycopg
import pytest

from exports.models import ExportJob
from exports.sql import STATEMENTS
from exports.states import Claim, Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.database.sessions import Background, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_event_kinds, reload
from tests.support.transitions import claim_arguments

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CLAIM = STATEMENTS["claim"].text


def claim_at_once(text: str) -> list[str]:
    """Claim two exports of one destination where one may run, the second before the first is committed."""
    destination = DestinationFactory.create(approved=True)
    first, second = ExportFactory.create(destination=destination), ExportFactory.create(destination=destination)
    with session("worker") as one, session("worker") as other:
        one.execute("BEGIN")
        answers = one.execute(text.encode(), claim_arguments(first, destination, max_running=1)).fetchall()
        waiting = Background(
            lambda: other.execute(text.encode(), claim_arguments(second, destination, max_running=1)).fetchall()
        )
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
    destination = DestinationFactory.create(approved=True)
    with session("worker") as one, session("worker") as other:
        one.execute("BEGIN")
        one.execute(CLAIM.encode(), claim_arguments(ExportFactory.create(destination=destination), destination))
        other.execute("SET lock_timeout = '50ms'")
        with pytest.raises(psycopg.errors.LockNotAvailable):
            other.execute(CLAIM.encode(), claim_arguments(ExportFactory.create(destination=destination), destination))


def test_exports_to_another_destination_neither_count_nor_wait() -> None:
    destination, elsewhere = DestinationFactory.create(approved=True), DestinationFactory.create(approved=True)
    ExportFactory.create(destination=elsewhere, delivering=True)
    job = ExportFactory.create(destination=destination)
    with session("worker") as other:
        other.execute("BEGIN")
        other.execute(
            CLAIM.encode(), claim_arguments(ExportFactory.create(destination=elsewhere), elsewhere, max_running=5)
        )
        claim = ExportJob.objects.db_manager("worker").claim(**claim_arguments(job, destination, max_running=1))
    assert (claim, reload(job).status) == (Claim.CLAIMED, Status.RUNNING)


def test_a_refused_claim_leaves_the_export_as_it_was_and_has_room_when_another_ends() -> None:
    destination = DestinationFactory.create(approved=True)
    busy, job = (
        ExportFactory.create(destination=destination, delivering=True),
        ExportFactory.create(destination=destination),
    )
    jobs = ExportJob.objects.db_manager("worker")
    assert jobs.claim(**claim_arguments(job, destination, max_running=1)) is Claim.FULL
    assert (reload(job).attempt_count, get_event_kinds(job)) == (0, [])
    transitions.finish(busy)
    assert jobs.claim(**claim_arguments(job, destination, max_running=1)) is Claim.CLAIMED
