"""What all schedules share: the owner who lays out and judges the rows, the observer, and one session a login."""

import json
import time
from collections import Counter
from collections.abc import Hashable, Mapping
from typing import Any

from django.db import connections

from exports.operations.audit import RULES
from exports.states import Role
from tests.support.interleavings.exports import NAMES, Job, Lease, uid
from tests.support.interleavings.layout import SCHEMA, THE_BYSTANDERS, UNDO, script
from tests.support.interleavings.sessions import ALIAS_OF, ANSWER_SECONDS, Result, Session, wait_for_any
from tests.support.interleavings.setups import Setup

Facts = dict[str, Any]
_VACUUM_EVERY = 1500
"""Schedules between two clean-ups: dead rows of a thousand schedules do not slow the next one down yet."""
_LAPSES_AT = (
    "SELECT max(lease_expires_at) FROM export_jobs WHERE lease_expires_at < clock_timestamp() + interval '1 minute'"
)

_FACTS = f"""
SELECT jsonb_object_agg(id, jsonb_build_object(
    'status', status, 'attempt', attempt_id, 'claims', attempt_count, 'stop', stop_request_id IS NOT NULL,
    'lease', CASE WHEN lease_expires_at IS NULL THEN 'NONE' WHEN lease_expires_at = 'epoch' THEN 'GIVEN_BACK'
                  WHEN lease_expires_at < clock_timestamp() THEN 'LAPSED' ELSE 'CURRENT' END,
    'version', version, 'destination', destination_id, 'reason', failure_reason,
    'authorized', delivery_authorized_at IS NOT NULL,
    'file', EXISTS (SELECT FROM authorized_files f WHERE f.attempt_id = j.attempt_id),
    'sweeps', sweep_count, 'original', replaces_job_id,
    'given_back', (SELECT count(*) FROM export_attempt_events e
                   WHERE e.job_id = j.id AND e.kind = 'RequeuedByRecovery' AND e.detail = 'returned'),
    'evidence', (SELECT count(*) FROM export_attempt_events e WHERE e.job_id = j.id AND e.kind = 'DeliveryEvidence')))
FROM export_jobs j WHERE id NOT {THE_BYSTANDERS}
"""
_BYSTANDERS = f"""
SELECT jsonb_agg(xmin::text ORDER BY id)
       || to_jsonb((SELECT count(*) FROM export_attempt_events WHERE job_id {THE_BYSTANDERS}))
       || to_jsonb((SELECT count(published_at) FROM outbox WHERE job_id {THE_BYSTANDERS}))
FROM export_jobs WHERE id {THE_BYSTANDERS}
"""
# The audit's rules about exports, but for what no statement asks: the worker appends evidence before it concludes.
# Rules about roles and triggers have the same answer after every schedule.
_AUDIT = " UNION ALL ".join(
    f"SELECT '{rule.name}: ' || subject || ' ' || found FROM ({rule.query.strip(' ;')}) AS rule (subject, found)"
    for rule in RULES
    if rule.is_violation and "pg_" not in rule.query and rule.name != "concluded_without_evidence"
)
_PREPARE = f"""
SET jit = off; SET plan_cache_mode = force_generic_plan; SET enable_hashjoin = off; SET enable_mergejoin = off;
PREPARE look AS SELECT ({_FACTS}), ({_BYSTANDERS});
PREPARE audit AS SELECT jsonb_agg(words) FROM ({_AUDIT}) AS violated (words)
"""


class Connections:
    """The connections of a whole run."""

    def __init__(self) -> None:
        self.owner = self._login(Role.OWNER)
        self.observer = self._login(Role.OWNER)
        self.tally: Counter[str] = Counter()
        self._sessions: dict[tuple[int, Role], Session] = {}
        self._layouts: dict[Setup, str] = {}
        self._judged = 0
        self._audited: set[Hashable] = set()
        self._laid_out: Setup | None = None
        """The setup whose bystanders stand untouched."""
        self._bystanders: Any = None
        self._lapses_at = ""

    def prepare(self) -> None:
        """Lay out what stands for the whole run."""
        self.owner.do(SCHEMA + _PREPARE)

    def _login(self, role: Role) -> Session:
        parameters = connections[ALIAS_OF[role]].get_connection_params()
        return Session({name: parameters[name] for name in ("host", "port", "dbname", "user", "password")})

    def session(self, index: int, role: Role) -> Session:
        """Return the connection of one login for one place in a schedule."""
        if (index, role) not in self._sessions:
            self._sessions[index, role] = self._login(role)
        return self._sessions[index, role]

    def lay_out(self, setup: Setup) -> None:
        """Leave exactly the rows of a starting state in the database."""
        if setup not in self._layouts:
            self._layouts[setup] = f"interleavings.lay_out_{len(self._layouts)}"
            self.owner.do(script(setup, self._layouts[setup]))
        lapses = Lease.LAPSING in {job.lease for job in setup.jobs.values()}
        afresh = setup != self._laid_out or lapses
        self.owner.do(f"SELECT {self._layouts[setup]}({afresh})")
        self._laid_out = setup
        if lapses:
            self._lapses_at = str(self.owner.do(_LAPSES_AT)[0][0])
        if afresh:
            _, self._bystanders = self._look()
            violated = self._audit()
            assert not violated, f"{setup.name} is no healthy state: {violated}"

    def lapse(self) -> bool:
        """Wait until every laid out lease is over; return whether the last still was current when asked first."""
        question = f"SELECT clock_timestamp() >= '{self._lapses_at}'"
        was_current = self.owner.do(question) == [("f",)]
        while self.owner.do(question) == [("f",)]:
            time.sleep(0.005)  # between two questions; the lease is 0.3 s
        return was_current

    def blockers_of(self, session: Session) -> set[int]:
        """Return whom a statement under way waits for, as soon as it waits."""
        give_up_at = time.monotonic() + ANSWER_SECONDS
        while not (blockers := self.observer.waits([session.pid])[session.pid]):
            assert time.monotonic() < give_up_at, "the statement does not wait"
        return blockers

    def answer_of(self, session: Session) -> Result:
        """Return the answer of a statement under way, as soon as it has one."""
        give_up_at = time.monotonic() + ANSWER_SECONDS
        while (result := session.receive()) is None:
            assert time.monotonic() < give_up_at, "the statement still waits"
            wait_for_any([session], ANSWER_SECONDS)
        return result

    def judge(self, ending: Hashable) -> tuple[dict[str, Facts], list[str]]:
        """Return what the rows say now, by name, and what is wrong with them.

        The audit is asked once for each `ending`: schedules that end alike leave the same rows.
        """
        self._judged += 1
        if self._judged % _VACUUM_EVERY == 0:
            self.owner.do("VACUUM")
        facts, bystanders = self._look()
        wrong = [] if ending in self._audited else self._audit()
        if bystanders != self._bystanders:
            wrong.append("a statement changed an export that nobody pointed it at")
        if wrong:
            self._laid_out = None
        else:
            self._audited.add(ending)
        return {NAMES.get(name, name): row for name, row in facts.items()}, wrong

    def _look(self) -> tuple[dict[str, Facts], Any]:
        ((facts, bystanders),) = self.owner.do("EXECUTE look")
        return json.loads(facts or "{}"), bystanders

    def _audit(self) -> list[str]:
        found: list[str] = json.loads(self.owner.do("EXECUTE audit")[0][0] or "[]")
        return found

    @staticmethod
    def facts(rows: Mapping[str, Any]) -> dict[str, Facts]:
        """Return the expected exports in the words in which the database describes them.

        Whether a lease that is about to lapse has done so by now is nobody's expectation.
        """
        jobs = [row for row in rows.values() if isinstance(row, Job)]
        return {
            job.name: {
                "status": job.status.value,
                "attempt": job.attempt and str(uid(job.attempt)),
                "claims": job.claims,
                "stop": job.stop,
                **({} if job.lease is Lease.LAPSING else {"lease": job.lease.name}),
                "version": job.version,
                "destination": str(uid(job.destination)),
                "reason": job.reason and job.reason.value,
                "authorized": job.authorized,
                "file": job.authorized,
                "sweeps": job.sweeps,
                "given_back": job.given_back,
                "original": job.original and str(uid(job.original)),
                "evidence": sum(name.startswith(f"evidence of {job.name}.") for name in rows),
            }
            for job in jobs
        }

    def start_over(self) -> None:
        """End every session of a schedule, whatever it holds, and trust no row that stands."""
        self._laid_out = None
        for session in self._sessions.values():
            session.close()
        self._sessions.clear()

    def close(self) -> None:
        """Remove everything the run has put into the database, and leave."""
        self.start_over()
        self.observer.close()
        self.owner.finish(UNDO)
        self.owner.close()
