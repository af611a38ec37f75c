"""Tests for the SQL statement that authorizes a delivery.

The statement must first take its locks in the right order, and only then check the lease. Some tests
are negative controls: they show that simpler versions of the statement fail under the same race
conditions.
"""

from dataclasses import replace

import pytest

from exports.sql import STATEMENTS
from exports.states import Role
from tests.support.interleavings.action_generator import generate_actions
from tests.support.interleavings.actions import Action, compose
from tests.support.interleavings.explorer import Interleaving, expect_all, explore
from tests.support.interleavings.exports import ORIGINAL, REPLACEMENT, uid
from tests.support.interleavings.harness import Harness
from tests.support.interleavings.sessions import Session
from tests.support.interleavings.setups import EXPIRING, SETUPS, Setup

pytestmark = pytest.mark.django_db

# A naive authorization: a single conditional UPDATE, which reads the clock before it waits for the row lock.
NAIVE = """
WITH authorized AS (
    UPDATE export_jobs
    SET status = 'Delivering', expected_file_name = %(final_name)s::text, expected_file_bytes = %(file_bytes)s::bigint,
        expected_file_sha256 = %(file_sha256)s::bytea, delivery_authorized_at = clock_timestamp()
    WHERE id = %(job_id)s::uuid AND attempt_id = %(attempt_id)s::uuid AND status = 'Running'
      AND stop_request_id IS NULL AND lease_expires_at > clock_timestamp()
    RETURNING id, attempt_id, delivery_authorized_at),
event AS (
    INSERT INTO export_attempt_events (job_id, attempt_id, kind, detail, recorded_at)
    SELECT id, attempt_id, 'DeliveryAuthorized', %(final_name)s::text, delivery_authorized_at FROM authorized)
SELECT coalesce((SELECT 'Authorized' FROM authorized), 'LeaseLapsed') AS result
"""
EARLY_CLOCK = STATEMENTS["authorize_delivery"].text.replace(
    "stop_request_id, lease_expires_at, replaces_job_id\n",
    "stop_request_id, lease_expires_at, replaces_job_id, clock_timestamp() AS read_at\n",
)
EARLY_CLOCK = EARLY_CLOCK.replace("clock_timestamp() AS evaluated_at", "read_at AS evaluated_at")
"""A deliberately faulty version of the SQL that authorizes a delivery.

It reads the clock before it waits for the lock on the original export, so the time can be out of date.
"""

HOLDERS = [
    ("running", "cancel"),
    ("running", "renew_lease"),
    ("running", "requeue"),
    ("replacement", "cancel (original)"),
    ("replacement", "reconcile as Failed (original)"),
    ("replacement", "reconcile as Completed (original)"),
]


def _action(setup: Setup, name: str) -> Action:
    return next(action for action in generate_actions(setup) if action.name == name)


def _race_with_authorization(state: str, holder: str, text: str | None = None) -> Interleaving:
    setup = EXPIRING[state]
    authorize = _action(setup, "authorize_delivery" if setup.other is None else "authorize_delivery (replacement)")
    role = Role.OWNER if text else None  # the owner bypasses triggers, which would hide the flaw
    texts = {"authorize_delivery": text} if text else {}
    return Interleaving(setup, (_action(setup, holder), authorize), texts, role, expires=True)


@pytest.mark.soak_except("running-cancel", "*Completed (original)")
@pytest.mark.parametrize(("state", "holder"), HOLDERS)
def test_authorization_fails_if_the_lease_expires_during_a_lock_wait(harness: Harness, state: str, holder: str) -> None:
    expect_all(harness, _race_with_authorization(state, holder), "expiring")


@pytest.mark.soak_except("running-cancel-text0", "*(original)-text3")
@pytest.mark.parametrize(
    ("state", "holder", "text"),
    [
        ("running", "cancel", NAIVE),
        ("running", "renew_lease", NAIVE),
        ("replacement", "cancel (original)", EARLY_CLOCK),
        ("replacement", "reconcile as Failed (original)", EARLY_CLOCK),
    ],
)
def test_reading_the_clock_before_locking_misses_an_expired_lease(
    harness: Harness, state: str, holder: str, text: str
) -> None:
    differences = [
        line
        for outcome in explore(harness, _race_with_authorization(state, holder, text))
        for line in outcome.differences
    ]
    assert any("got Authorized from authorize_delivery, expected LeaseLapsed" in line for line in differences)
    harness.counters["expiring: controls with an early clock"] += 1


FROZEN_LATER = "INSERT INTO holds (id, cause, reason, created_by) VALUES (gen_random_uuid(), 'Frozen', 'stop', 'anna')"


def test_authorization_detects_a_freeze_added_while_it_waits_for_a_lock(
    harness: Harness,
) -> None:
    holder = harness.session(0, Role.API)
    worker = harness.session(1, Role.WORKER)
    setup = SETUPS["running"]
    harness.load(setup)
    holder.execute(f"BEGIN; {_composed(holder, setup, 'cancel', 'lock_for_cancellation')}")
    worker.send(_composed(worker, setup, "authorize_delivery"))
    assert harness.blockers_of(worker) == {holder.pid}
    harness.owner.execute(FROZEN_LATER)
    holder.execute("ROLLBACK")
    assert harness.wait_for_response(worker).rows == [("Frozen",)]


def _composed(session: Session, setup: Setup, name: str, statement: str = "") -> str:
    action = _action(setup, name)
    return compose(session, STATEMENTS[statement or action.program].text, action.call, 0)


LOCK = "SELECT id FROM export_jobs WHERE id = '{}' FOR NO KEY UPDATE"
# Takes the authorization's locks in reverse order: first the original, then the replacement.
REVERSED = f"""
WITH original AS MATERIALIZED (SELECT id FROM export_jobs WHERE id = '{uid(ORIGINAL)}' FOR SHARE)
SELECT j.id FROM original, export_jobs j WHERE j.id = '{uid(REPLACEMENT)}' FOR NO KEY UPDATE OF j
"""
CORRECTION = "correct Failed to Completed (original)"
DEADLOCK = "40P01"


class CorrectionRace:
    """A race between correcting an export's outcome and authorizing the delivery of its replacement.

    Both transactions lock the replacement's row.
    """

    def __init__(self, harness: Harness) -> None:
        self.harness = harness
        self.setup = SETUPS["replacement of an original not delivered: running"]
        self.reconciler = harness.session(0, Role.RECONCILER)
        self.worker = harness.session(1, Role.WORKER)
        harness.load(self.setup)
        self.lock = LOCK.format(uid(REPLACEMENT))
        self.correct = _composed(self.reconciler, self.setup, CORRECTION)
        self.authorize = _composed(self.worker, self.setup, "authorize_delivery (replacement)")

    def run(self, first: str, authorization: str, second: str) -> list[str | None]:
        """Run three SQL statements in two competing database sessions.

        1. The reconciler's session begins a transaction and runs the `first` statement.
        2. The worker's session sends the `authorization` statement, which blocks.
        3. The reconciler's session runs the `second` statement and commits. This unblocks the worker.

        Return the results of `second` and `authorization`.
        """
        self.reconciler.execute(f"BEGIN; {first}")
        self.worker.send(authorization)
        assert self.harness.blockers_of(self.worker) == {self.reconciler.pid}
        self.reconciler.send(second)
        ends = [self.harness.wait_for_response(self.reconciler)]
        self.reconciler.execute("COMMIT")
        ends.append(self.harness.wait_for_response(self.worker))
        return [end.sqlstate or (end.rows[0][0] if end.rows else None) for end in ends]


def test_correcting_an_outcome_does_not_deadlock_with_authorizing_a_delivery(harness: Harness) -> None:
    race = CorrectionRace(harness)
    corrected, result = race.run(race.lock, race.authorize, race.correct)
    assert corrected == str(uid("original.1"))
    assert result == "OriginalCompleted"


def test_outcome_correction_deadlocks_if_the_lock_order_is_reversed(harness: Harness) -> None:
    race = CorrectionRace(harness)
    assert DEADLOCK in race.run(race.correct, race.authorize, race.lock)


def test_reversing_the_lock_order_would_cause_a_deadlock(
    harness: Harness,
) -> None:
    race = CorrectionRace(harness)
    assert DEADLOCK in race.run(race.lock, REVERSED, race.correct)


def test_sql_mutant_reads_the_clock_earlier_than_the_real_statement() -> None:
    assert "read_at AS evaluated_at" in EARLY_CLOCK
    assert EARLY_CLOCK.count("clock_timestamp()") == 1
    assert replace(STATEMENTS["authorize_delivery"], text=EARLY_CLOCK) != STATEMENTS["authorize_delivery"]
