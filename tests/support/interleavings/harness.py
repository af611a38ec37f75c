"""Database sessions, data loading and result checks for the interleaving tests."""

import json
import time
from collections import Counter
from collections.abc import Hashable, Mapping
from typing import Any

from django.db import connections

from exports.operations.audit import RULES
from exports.states import Role
from tests.support.database.sessions import ALIAS_BY_ROLE
from tests.support.interleavings.exports import NAMES, Job, Lease, uid
from tests.support.interleavings.loader import IN_BYSTANDERS, SCHEMA, UNDO, generate_load_script
from tests.support.interleavings.sessions import RESPONSE_TIMEOUT_SECONDS, Result, Session, wait_for_any
from tests.support.interleavings.setups import Setup

Facts = dict[str, Any]
_VACUUM_EVERY = 1500
"""The number of interleavings to test between two VACUUM runs."""
_EXPIRES_AT = (
    "SELECT max(lease_expires_at) FROM export_jobs WHERE lease_expires_at < clock_timestamp() + interval '1 minute'"
)

_FACTS = f"""
SELECT jsonb_object_agg(id, jsonb_build_object(
    'status', status, 'attempt', attempt_id, 'claims', attempt_count, 'stop', stop_request_id IS NOT NULL,
    'lease', CASE WHEN lease_expires_at IS NULL THEN 'NONE' WHEN lease_expires_at = 'epoch' THEN 'RELEASED'
                  WHEN lease_expires_at < clock_timestamp() THEN 'EXPIRED' ELSE 'CURRENT' END,
    'version', version, 'destination', destination_id, 'reason', failure_reason,
    'authorized', delivery_authorized_at IS NOT NULL,
    'file', EXISTS (SELECT FROM authorized_files f WHERE f.attempt_id = j.attempt_id),
    'sweeps', sweep_count, 'original', replaces_job_id,
    'released', (SELECT count(*) FROM export_attempt_events e
                   WHERE e.job_id = j.id AND e.kind = 'RequeuedByRecovery' AND e.detail = 'returned'),
    'evidence', (SELECT count(*) FROM export_attempt_events e WHERE e.job_id = j.id AND e.kind = 'DeliveryEvidence')))
FROM export_jobs j WHERE id NOT {IN_BYSTANDERS}
"""
_BYSTANDERS = f"""
SELECT jsonb_agg(xmin::text ORDER BY id)
       || to_jsonb((SELECT count(*) FROM export_attempt_events WHERE job_id {IN_BYSTANDERS}))
       || to_jsonb((SELECT count(published_at) FROM outbox WHERE job_id {IN_BYSTANDERS}))
FROM export_jobs WHERE id {IN_BYSTANDERS}
"""
# Rules about roles and triggers are skipped, because no schedule affects them. So is concluded_without_evidence, which
# the worker guarantees rather than the statements.
_AUDIT = " UNION ALL ".join(
    f"SELECT '{rule.name}: ' || subject || ' ' || found FROM ({rule.query.strip(' ;')}) AS rule (subject, found)"
    for rule in RULES
    if rule.is_violation and "pg_" not in rule.query and rule.name != "concluded_without_evidence"
)
_PREPARE = f"""
SET jit = off; SET plan_cache_mode = force_generic_plan; SET enable_hashjoin = off; SET enable_mergejoin = off;
PREPARE read_state AS SELECT ({_FACTS}), ({_BYSTANDERS});
PREPARE audit AS SELECT jsonb_agg(message) FROM ({_AUDIT}) AS violated (message)
"""


class Harness:
    """Owns the database sessions of an interleaving test, loads initial states and inspects the resulting rows."""

    def __init__(self) -> None:
        self.owner = self._connect(Role.OWNER)
        self.observer = self._connect(Role.OWNER)
        self.counters: Counter[str] = Counter()
        self._sessions: dict[tuple[int, Role], Session] = {}
        self._layouts: dict[Setup, str] = {}
        self._schedule_count = 0
        self._audited: set[Hashable] = set()
        self._loaded: Setup | None = None
        """The most recently loaded initial state, or None if the next run must reload all test data."""
        self._bystanders: Any = None
        self._expires_at = ""

    def prepare(self) -> None:
        """Create the tenants, destinations and prepared queries that all interleaving tests share."""
        self.owner.execute(SCHEMA + _PREPARE)

    def _connect(self, role: Role) -> Session:
        parameters = connections[ALIAS_BY_ROLE[role]].get_connection_params()
        return Session({name: parameters[name] for name in ("host", "port", "dbname", "user", "password")})

    def session(self, index: int, role: Role) -> Session:
        """Return the database session for one of the concurrent transactions.

        Sessions are cached by the transaction's `index` and the database `role`.
        """
        if (index, role) not in self._sessions:
            self._sessions[index, role] = self._connect(role)
        return self._sessions[index, role]

    def load(self, setup: Setup) -> None:
        """Reset the database to an initial state."""
        if setup not in self._layouts:
            self._layouts[setup] = f"interleavings.load_{len(self._layouts)}"
            self.owner.execute(generate_load_script(setup, self._layouts[setup]))
        expires = Lease.EXPIRING in {job.lease for job in setup.jobs.values()}
        full_reload = setup != self._loaded or expires
        self.owner.execute(f"SELECT {self._layouts[setup]}({full_reload})")
        self._loaded = setup
        if expires:
            self._expires_at = str(self.owner.execute(_EXPIRES_AT)[0][0])
        if full_reload:
            _, self._bystanders = self._read_state()
            violated = self._audit()
            assert not violated, f"{setup.name} is not a valid initial state: {violated}"

    def expire(self) -> bool:
        """Wait until the short-lived test leases expire. Return False if they had already expired."""
        query = f"SELECT clock_timestamp() >= '{self._expires_at}'"
        was_current = self.owner.execute(query) == [("f",)]
        while self.owner.execute(query) == [("f",)]:
            time.sleep(0.005)
        return was_current

    def blockers_of(self, session: Session) -> set[int]:
        """Wait until a session is blocked, and return the PIDs that block it."""
        deadline = time.monotonic() + RESPONSE_TIMEOUT_SECONDS
        while not (blockers := self.observer.waits([session.pid])[session.pid]):
            assert time.monotonic() < deadline, "the statement does not wait"
        return blockers

    def wait_for_response(self, session: Session) -> Result:
        """Wait for the session's current SQL statement to finish, and return the database's response."""
        deadline = time.monotonic() + RESPONSE_TIMEOUT_SECONDS
        while (result := session.receive()) is None:
            assert time.monotonic() < deadline, "the statement still waits"
            wait_for_any([session], RESPONSE_TIMEOUT_SECONDS)
        return result

    def inspect(self, ending: Hashable) -> tuple[dict[str, Facts], list[str]]:
        """Read the exports from the database and check the invariants.

        Args:
            ending: A cache key that identifies the current database contents. The invariant check is skipped
                if it has already passed for this key.

        Returns:
            A pair. The first item maps each export's name to its `Facts`. The second is a list of violations.
        """
        self._schedule_count += 1
        if self._schedule_count % _VACUUM_EVERY == 0:
            self.owner.execute("VACUUM")
        facts, bystanders = self._read_state()
        wrong = [] if ending in self._audited else self._audit()
        if bystanders != self._bystanders:
            wrong.append("a statement changed a bystander export")
        if wrong:
            self._loaded = None
        else:
            self._audited.add(ending)
        return {NAMES.get(name, name): row for name, row in facts.items()}, wrong

    def _read_state(self) -> tuple[dict[str, Facts], Any]:
        ((facts, bystanders),) = self.owner.execute("EXECUTE read_state")
        return json.loads(facts or "{}"), bystanders

    def _audit(self) -> list[str]:
        found: list[str] = json.loads(self.owner.execute("EXECUTE audit")[0][0] or "[]")
        return found

    @staticmethod
    def facts(rows: Mapping[str, Any]) -> dict[str, Facts]:
        """Return each simulated export as a dictionary, for comparison with its database row.

        If an export's lease is about to expire, the `lease` key is omitted.
        """
        jobs = [row for row in rows.values() if isinstance(row, Job)]
        return {
            job.name: {
                "status": job.status.value,
                "attempt": job.attempt and str(uid(job.attempt)),
                "claims": job.claims,
                "stop": job.stop,
                **({} if job.lease is Lease.EXPIRING else {"lease": job.lease.name}),
                "version": job.version,
                "destination": str(uid(job.destination)),
                "reason": job.reason and job.reason.value,
                "authorized": job.authorized,
                "file": job.authorized,
                "sweeps": job.sweeps,
                "released": job.released,
                "original": job.original and str(uid(job.original)),
                "evidence": sum(name.startswith(f"evidence of {job.name}.") for name in rows),
            }
            for job in jobs
        }

    def reset(self) -> None:
        """Close the sessions under test, and force the next run to reload all test data."""
        self._loaded = None
        for session in self._sessions.values():
            session.close()
        self._sessions.clear()

    def close(self) -> None:
        """Delete the test data and close all connections."""
        self.reset()
        self.observer.close()
        self.owner.finish(UNDO)
        self.owner.close()
