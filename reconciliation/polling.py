"""Visits partners: tests connections, ends holds of unreachable destinations, collects acknowledgments, cleans up.

Every two seconds a worker looks which destinations are due. Each is visited by a task of its own, so that a partner
that hangs delays nobody, and everything that is due there is done over one connection.
"""

import io
import logging
import uuid
from datetime import datetime, timedelta
from functools import partial
from typing import Any, Final
from uuid import UUID

from django.db.models import Exists, F, Max, OuterRef, Q, QuerySet

from exports import metrics
from exports.contracts.connection_report import ConnectionReport
from exports.contracts.contract import Contract
from exports.contracts.delivery import Publishing
from exports.contracts.versions import find_contract, load_versions
from exports.delivery.connection_test import MAX_TEST_SECONDS, run_connection_test
from exports.delivery.connections import open_session
from exports.delivery.session import SftpSession
from exports.delivery.temporary_files import parse_temporary_name
from exports.delivery.verdicts.evidence import Found, Reply
from exports.leases import claim_next, get_retry_delay
from exports.models import ConnectionTest, Destination, ExportAttemptEvent, Hold
from exports.models.base import ClockTimestamp
from exports.queries.delivery_case import load_cases
from exports.queue.heartbeats import record_heartbeats
from exports.queue.holds import is_destination_held, record_connection_error
from exports.sftp.connection import ConnectError, ConnectFailure
from exports.states import AUTOMATIC_HOLDS, EventKind, HoldCause, Status
from reconciliation.acknowledgments import collect_acknowledgments, find_unacknowledged
from reconciliation.control_files import are_control_files_missing
from reconciliation.remote_file_checks import check_remote_files
from reconciliation.rewind_scans import create_scans, find_due_scans, run_scans
from reconciliation.uncollected import POLL_INTERVAL, find_waiting_exports, release_waiting_exports

logger = logging.getLogger(__name__)

LOOKED_FOR_EVERY_SECONDS: Final = 2.0
"""Whoever asked for a connection test watches the page."""
ACKNOWLEDGED_EVERY: Final = timedelta(minutes=1)
"""Between two visits of a partner that acknowledges."""
VISITED_EVERY: Final = timedelta(hours=1)
"""Between two visits of any other."""
VISIT_SECONDS: Final = 120.0
"""A partner that answers needs a second or two; after this its connection is ended."""
SHORTEST_PAUSE: Final = timedelta(seconds=15)
"""Between two tries at an unreachable destination; then a quarter of the outage so far, up to a bound."""
LONGEST_PAUSE: Final = timedelta(seconds=45)
"""Exports wait there: this long, and the time they take, is within a minute after the partner is back."""
LONGEST_PAUSE_IF_REFUSED: Final = timedelta(minutes=15)
"""After a refused sign-in: many servers lock out an address that goes on trying a wrong password."""
AHEAD: Final = timedelta(seconds=5)
"""A hold is prolonged so long before it would end by itself."""
MOST_DUE: Final = 100
"""Destinations sent for at once; two seconds later the next ones are."""
MOST_REMOVED: Final = 200
"""Temporary files removed in one visit; each is a request, and the partner has others to serve."""


def poll_due_destinations() -> dict[str, int]:
    """Visit every destination that is due, one after the other; return how many."""
    record_heartbeats({"partner_poll"})
    end_interrupted_tests()
    create_scans()
    due = find_due_destinations()
    for destination_id in due:
        poll_destination(destination_id)
    return {"visited": len(due)}


def find_due_destinations() -> list[UUID]:
    """Return destinations where something is to be done, those first that were not visited for longest."""
    tests = ConnectionTest.objects.filter(contract__destination=OuterRef("pk"), started_at=None)
    scans = find_due_scans().filter(destination=OuterRef("pk"))
    due = Destination.objects.filter(Exists(tests) | Exists(scans) | _is_due())
    return list(due.order_by(F("polled_at").asc(nulls_first=True)).values_list("id", flat=True)[:MOST_DUE])


def poll_destination(destination_id: UUID) -> None:
    """Do what is due at one destination. What goes wrong there is logged, and tried again when it is due again."""
    _run_connection_tests(destination_id)
    run_scans(destination_id)
    # Read before it is known to be due: one that another process prolongs meanwhile cannot be prolonged again.
    outage = _find_outages(destination_id).first()
    due = Destination.objects.filter(_is_due(), id=destination_id)
    destination: Any = due.annotate(now=ClockTimestamp()).first()
    contract = find_contract(destination.active_contract_id) if destination else None
    if contract is None:
        return
    if not (_prolong(outage, destination.now) if outage else _claim(destination)):
        return  # another process visits it
    jobs = find_unacknowledged(destination_id, contract)
    is_first_of_hour = destination.polled_at is None or destination.polled_at.hour != destination.now.hour
    if not (outage or jobs or is_first_of_hour or find_waiting_exports(destination_id).exists()):
        return
    try:
        session = open_session(contract)
    except ConnectError as error:
        logger.info("partner_poll_failed", extra={"destination_id": str(destination_id), "words": str(error)})
        record_connection_error(destination_id, contract, error)
        if outage and error.kind is ConnectFailure.AUTHENTICATION:
            _prolong(outage, destination.now, LONGEST_PAUSE_IF_REFUSED)
        return
    try:
        session.set_deadline(VISIT_SECONDS)
        if outage and not _end_outage(session, contract, outage):
            return
        collect_acknowledgments(session, contract, jobs)
        release_waiting_exports(session, destination_id, contract)
        if is_first_of_hour and contract.may_remove:
            _remove_left_files(session, contract, destination)
    finally:
        session.close()
    cases = load_cases([job for job in jobs if job.status == Status.OUTCOME_UNKNOWN])
    check_remote_files([job for job in jobs if are_control_files_missing(cases.get(job.id))], "the partner poll")


def _is_due() -> Any:
    """Return the condition on destinations to visit: open, not held by people, and not visited or tried lately."""
    now = ClockTimestamp()
    outages = _find_outages(OuterRef("pk"))
    rested = (
        Q(polled_at=None)
        | Q(visited_at__lt=now - VISITED_EVERY)
        | Q(active_contract__terms__acknowledgment_name__gt="", visited_at__lt=now - ACKNOWLEDGED_EVERY)
        | Q(active_contract__terms__rejection_name__gt="", visited_at__lt=now - ACKNOWLEDGED_EVERY)
        | Q(Exists(find_waiting_exports(OuterRef("pk"))), visited_at__lt=now - POLL_INTERVAL)
    )
    # While people hold exports back, nothing goes to the partner but a test that somebody asks for.
    is_open = Q(is_enabled=True, tenant__is_active=True, active_contract__isnull=False)
    is_open &= ~Q(is_destination_held(ignore=AUTOMATIC_HOLDS))
    return is_open & (Exists(outages.filter(until__lt=now + AHEAD)) | (~Exists(outages) & rested))


def _find_outages(destination_id: Any) -> QuerySet[Hold]:
    holds = Hold.objects
    return holds.filter(destination_id=destination_id, cause=HoldCause.UNREACHABLE, ended_at=None)


def _claim(destination: Destination) -> bool:
    """Record a visit; False when somebody else has begun one since the destination was read."""
    unchanged = Destination.objects.filter(id=destination.id, polled_at=destination.polled_at)
    return bool(unchanged.update(polled_at=ClockTimestamp()))


def _prolong(outage: Hold, now: datetime, longest: timedelta = LONGEST_PAUSE) -> bool:
    """Put off the next try; False when somebody else did."""
    assert outage.until is not None  # noqa: S101 - every hold of this cause has it
    unchanged = Hold.objects.filter(id=outage.id, until=outage.until, ended_at=None)
    outage.until = now + AHEAD + get_retry_delay((now - outage.created_at) / 4, SHORTEST_PAUSE, longest)
    return bool(unchanged.update(until=outage.until))


def _end_outage(session: SftpSession, contract: Contract, outage: Hold) -> bool:
    """End the hold of a destination that takes files again, so that what waits behind it is woken."""
    if not _takes_files(session, contract):
        return False
    held = Hold.objects.filter(id=outage.id, ended_at=None)
    held.update(ended_at=ClockTimestamp(), ended_by="the partner poll", ended_reason="The destination works again.")
    return True


def _takes_files(session: SftpSession, contract: Contract) -> bool:
    """Whether an empty temporary file can be created and stays. With direct writing, having signed in is enough."""
    name = contract.temporary_name.replace("{name}", f"reconnect-{uuid.uuid4()}")
    if contract.needs_visible_files and session.stat_many([name])[name].found is Found.HIDDEN:
        return False
    if contract.publishing is Publishing.DIRECT:
        return True
    answer = session.put(name, contract.temporary_folder, io.BytesIO(), 0)
    seen = session.stat_many([name], contract.temporary_folder)[name]
    session.remove(name, contract.temporary_folder)  # a partner that refuses this takes files all the same
    if answer.reply is not Reply.ACCEPTED:
        logger.info("partner_refuses_files", extra={"words": answer.text})
    return answer.reply is Reply.ACCEPTED and seen.found is not Found.ABSENT


def _run_connection_tests(destination_id: UUID) -> None:
    """Run the tests that people have asked for, each once."""
    pending = ConnectionTest.objects.filter(contract__destination_id=destination_id, started_at=None)
    while test := claim_next(pending.select_related("contract"), started_at=ClockTimestamp()):
        _save_report(test, _test_connection(test))
        ConnectionTest.objects.filter(id=test.id).update(finished_at=ClockTimestamp())


def _test_connection(test: ConnectionTest) -> ConnectionReport:
    contract = find_contract(test.contract_id)
    if contract is None:
        return ConnectionReport(problem="This version of the contract cannot be read. Save it again.")
    if load_versions(test.contract.destination).redirects_credential(test.contract.terms):
        return ConnectionReport(problem="The stored credential belongs to another server. Enter it again.")
    try:
        return run_connection_test(contract, partial(open_session), partial(_save_report, test))
    except Exception:
        logger.exception("connection_test_failed", extra={"connection_test_id": str(test.id)})
        return ConnectionReport(problem="The test failed for a reason of our own; the worker's log has it.")


def _save_report(test: ConnectionTest, report: ConnectionReport) -> None:
    test.report = report.model_dump(mode="json")
    test.save(update_fields=["report"])


def end_interrupted_tests() -> None:
    """Finish tests whose process has ended, so that nobody waits for them."""
    began = ClockTimestamp() - timedelta(seconds=2 * MAX_TEST_SECONDS)
    report = ConnectionReport(problem="The test was interrupted. Start it again.").model_dump(mode="json")
    lost = ConnectionTest.objects.filter(finished_at=None, started_at__lt=began)
    lost.update(report=report, finished_at=ClockTimestamp())


def _remove_left_files(session: SftpSession, contract: Contract, destination: Destination) -> None:
    """Remove temporary files of attempts that are over: a killed worker and a broken connection leave them."""
    removed = 0
    for name in session.list_names(contract.temporary_folder) or {}:
        attempt_id = parse_temporary_name(contract, name)
        if attempt_id is None or not _is_over(attempt_id, contract, destination):
            continue
        answer = session.remove(name, contract.temporary_folder)
        facts = {"destination_id": str(destination.id), "attempt_id": str(attempt_id), "answer": answer.reply}
        logger.warning("orphaned_file_found", extra=facts)
        metrics.removed_partner_files.inc(answer.reply is Reply.ACCEPTED)
        removed += 1
        if removed == MOST_REMOVED:
            return


def _is_over(attempt_id: UUID, contract: Contract, destination: Destination) -> bool:
    """Whether this is an attempt of ours that can publish nothing more.

    While its outcome is unknown the file stays: it may tell something to whoever asks the partner.
    """
    of_attempt = ExportAttemptEvent.objects.filter(attempt_id=attempt_id)
    jobs = of_attempt.filter(kind=EventKind.CLAIMED, job__tenant_id=destination.tenant_id).values("job_id")
    events = of_attempt.filter(job_id__in=jobs)
    needed = Q(job__attempt_id=attempt_id, job__status__in=(Status.RUNNING, Status.DELIVERING, Status.OUTCOME_UNKNOWN))
    last = events.exclude(needed).aggregate(at=Max("recorded_at"), now=Max(ClockTimestamp()))
    return last["at"] is not None and last["now"] - last["at"] > timedelta(seconds=contract.deadline_seconds + 60)
