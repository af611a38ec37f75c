"""Connects periodically to partners' servers to do background work.

A poll ends the hold on a partner whose server is reachable again. It also reads acknowledgment files and removes
orphaned files.

A partner is polled only while something may be waiting on its server, and by one thread at a time.
"""

import io
import logging
import uuid
from contextlib import closing
from datetime import datetime, timedelta
from functools import partial
from typing import Final
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce

from exports.contracts.contract import Contract
from exports.contracts.delivery import Publishing
from exports.contracts.versions import find_contract, load_versions
from exports.delivery.evidence import Found, Reply
from exports.leases import earliest, get_retry_delay, time_until
from exports.models import ConnectionTest, Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queries.delivery_case import load_cases
from exports.queue.holds import is_destination_held
from exports.queue.jobs import run_and_record, try_lock
from exports.states import AUTOMATIC_HOLDS, HoldCause, Status
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.control_files import are_control_files_missing
from exports.transports.sftp.orphaned_files import remove_orphaned_files
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.uncollected import POLL_INTERVAL, find_waiting_exports, release_waiting_exports
from reconciliation.acknowledgments import (
    AwaitedResponse,
    collect_responses,
    complete_if_proved,
    find_unacknowledged,
    list_awaited_responses,
)
from reconciliation.connection_tests import end_interrupted_tests, run_connection_tests
from reconciliation.remote_file_checks import check_remote_files
from reconciliation.rewind_scans import create_scans, find_due_scans, run_scans

logger = logging.getLogger(__name__)

RESPONSE_POLL_INTERVAL: Final = timedelta(minutes=1)
"""How often a partner is polled while an acknowledgment or rejection file is awaited."""
CLEAN_UP_INTERVAL: Final = timedelta(hours=1)
"""How often a partner is polled for a day after a delivery, and while an outcome is unknown."""
IDLE_POLL_INTERVAL: Final = timedelta(days=1)
"""How often any other partner is polled, provided that it has had an export."""
SESSION_DEADLINE_SECONDS: Final = 120.0
MIN_RETRY_DELAY: Final = timedelta(seconds=15)
"""The minimum delay before retrying the connection to an unreachable partner.

The delay grows during an outage: it is a quarter of the outage's duration so far.
"""
MAX_RETRY_DELAY: Final = timedelta(seconds=45)
"""The longest delay before an unreachable destination is retried.

The delay is short so that waiting exports are delivered within a minute after the server is back online.
"""
MAX_AUTHENTICATION_RETRY_DELAY: Final = timedelta(minutes=15)
"""The longest retry delay after an authentication failure.

It is long because many servers block an IP address after repeated failures.
"""
NEXT_RETRY: Final = Coalesce("retry_at", F("created_at") + timedelta(seconds=10))
"""When the server of an `Unreachable` hold is polled next."""
MAX_DUE_DESTINATIONS: Final = 100
"""The maximum number of partners that are polled in one cycle."""


def poll_due_destinations() -> dict[str, int]:
    """Poll the destinations that have pending work, one at a time, and return `{"polled": count}`."""
    due = start_poll_cycle()
    for destination_id in due:
        poll_destination(destination_id)
    return {"polled": len(due)}


def start_poll_cycle() -> list[UUID]:
    """Start a round of partner polls, and return the IDs of the destinations to poll.

    Before choosing the destinations, this function also:

    - Records a heartbeat.
    - Marks interrupted connection tests as failed.
    - Schedules any scans of partner servers that are needed after a database restore or failover.
    """
    end_interrupted_tests()
    create_scans()
    return find_due_destinations()


def get_time_until_due() -> timedelta | None:
    """Return the time until the next poll that a user or an export waits for. Other polls can be a little late."""
    active = Destination.objects.filter(_is_active())
    uncollected = active.filter(Exists(find_waiting_exports(OuterRef("pk"))))
    return earliest(
        time_until(ConnectionTest.objects.filter(started_at=None), "requested_at"),
        time_until(find_due_scans(), "rewind__detected_at"),
        time_until(_find_outages().filter(destination__in=active), NEXT_RETRY),
        time_until(uncollected, F("polled_at") + POLL_INTERVAL),
    )


def find_due_destinations() -> list[UUID]:
    """Return the IDs of the destinations with pending work, least recently polled first."""
    tests = ConnectionTest.objects.filter(contract__destination=OuterRef("pk"), started_at=None)
    scans = find_due_scans().filter(destination=OuterRef("pk"))
    due = Destination.objects.filter(Exists(tests) | Exists(scans) | _is_due())
    return list(due.order_by(F("polled_at").asc(nulls_first=True)).values_list("id", flat=True)[:MAX_DUE_DESTINATIONS])


def poll_destination(destination_id: UUID) -> None:
    """Connect to a partner's server and run the pending work, such as checking for acknowledgments.

    Do nothing if the partner is already being polled. Failed work is retried by a later poll.
    """
    name = f"poll:{destination_id}"
    with try_lock(name) as is_locked:
        if is_locked:
            run_and_record(name, partial(_run_pending_work, destination_id))


def _run_pending_work(destination_id: UUID) -> None:
    run_connection_tests(destination_id)
    run_scans(destination_id)
    destination = Destination.objects.filter(_is_due(), id=destination_id).annotate(now=ClockTimestamp()).first()
    if destination is None:
        return
    outage = _find_outages().filter(destination_id=destination_id).first()
    if outage:
        _plan_retry(outage, destination.now)
    else:
        Destination.objects.filter(id=destination_id).update(polled_at=destination.now)
    if contract := find_contract(destination.active_contract_id):
        _poll(destination, contract, outage, destination.now)


def _poll(destination: Destination, contract: Contract, outage: Hold | None, now: datetime) -> None:
    since = destination.responses_unread_since or destination.polled_at or now
    # Checked first, so that a delivery that ends in between is seen by one of the two queries.
    is_delivering = ExportJob.objects.filter(destination_id=destination.id, status=Status.DELIVERING).exists()
    jobs = find_unacknowledged(destination.id, since)
    is_awaiting = is_delivering or bool(jobs)
    row = Destination.objects.filter(id=destination.id)
    # If this poll fails, the next one must still check the exports whose deadline passes in the meantime.
    row.update(responses_unread_since=since if is_awaiting else None)
    start_of_hour = now.replace(minute=0, second=0, microsecond=0)
    is_first_of_hour = destination.polled_at is None or destination.polled_at < start_of_hour
    if not (outage or jobs or is_first_of_hour or find_waiting_exports(destination.id).exists()):
        return
    session = _connect(destination, contract, outage, now)
    if session is None:
        return
    with closing(session):
        session.set_deadline(SESSION_DEADLINE_SECONDS)
        if outage and not _end_outage(session, contract, outage):
            return
        awaited = list_awaited_responses(jobs, now)
        collect_responses(session, awaited.pop(contract.account, []))
        if is_awaiting:
            row.update(responses_unread_since=now)
        release_waiting_exports(session, destination.id, contract)
        if is_first_of_hour and contract.may_remove:
            remove_orphaned_files(session, contract, destination)
    # A former account may be closed, and frequent authentication failures could get our address blocked.
    if is_first_of_hour:
        for responses in awaited.values():
            _poll_former_account(destination, responses)
    _act_on_evidence([job for job in jobs if job.status == Status.OUTCOME_UNKNOWN])


def _connect(destination: Destination, contract: Contract, outage: Hold | None, now: datetime) -> SftpSession | None:
    """Open an SFTP session with a partner's server. On failure, record the error and return None."""
    try:
        return open_session(contract)
    except ConnectError as error:
        logger.info("partner_poll_failed", extra={"destination_id": str(destination.id), "detail": str(error)})
        _record_connection_error(destination.id, contract, error)
        if outage:
            is_rejected = error.kind is ConnectFailure.AUTHENTICATION
            _plan_retry(outage, now, MAX_AUTHENTICATION_RETRY_DELAY if is_rejected else MAX_RETRY_DELAY)
        return None


def _poll_former_account(destination: Destination, responses: list[AwaitedResponse]) -> None:
    """Fetch the partner's acknowledgments and rejections from an SFTP account that is no longer in use.

    Connect with the credential from the latest approved contract that used this account.
    """
    original = responses[0].case.contract
    approved = (find_contract(version.id) for version in load_versions(destination).approved)
    contract = next((each for each in approved if each and each.account == original.account), original)
    try:
        session = open_session(contract)
    except ConnectError as error:
        logger.info("former_account_poll_failed", extra={"destination_id": str(destination.id), "detail": str(error)})
        return
    with closing(session):
        session.set_deadline(SESSION_DEADLINE_SECONDS)
        collect_responses(session, responses)


def _act_on_evidence(unknown: list[ExportJob]) -> None:
    """Act on new evidence about exports whose outcome is unknown.

    If the evidence now proves that an export was delivered, mark the export as `Completed`. If the partner has
    reported that control files are missing, deliver those files.
    """
    for job in unknown:
        complete_if_proved(job)
    cases = load_cases(unknown)
    check_remote_files([job for job in unknown if are_control_files_missing(cases[job.id])], "the partner poll")


def _is_due() -> Q:
    """Return a query filter for the active destinations that are due to be polled.

    Normally, a destination is due when its poll interval has elapsed. If its server is unreachable, the
    retry delay is used instead of the poll interval.
    """
    now = ClockTimestamp()
    outages = _find_outages().filter(destination_id=OuterRef("pk")).alias(next_retry=NEXT_RETRY)
    responds = Q(active_contract__response_hours__isnull=False)
    interval_elapsed = Q(Exists(ExportJob.objects.filter(destination_id=OuterRef("pk")))) & (
        Q(polled_at=None)
        | Q(polled_at__lt=now - IDLE_POLL_INTERVAL)
        | Q(_may_await(within=IDLE_POLL_INTERVAL), polled_at__lt=now - CLEAN_UP_INTERVAL)
        | Q(responds, _may_await(within=RESPONSE_POLL_INTERVAL), polled_at__lt=now - RESPONSE_POLL_INTERVAL)
        | Q(Exists(find_waiting_exports(OuterRef("pk"))), polled_at__lt=now - POLL_INTERVAL)
    )
    return _is_active() & (Exists(outages.filter(next_retry__lte=now)) | (~Exists(outages) & interval_elapsed))


def _is_active() -> Q:
    # During a manual hold or a freeze, only connection tests and rewind scans contact the partner.
    is_enabled = Q(is_enabled=True, tenant__is_active=True, active_contract__isnull=False)
    return is_enabled & ~Q(is_destination_held(ignore=AUTOMATIC_HOLDS))


def _may_await(*, within: timedelta) -> Q:
    """Match destinations whose last poll left something awaited, or that had a delivery at most `within` before it."""
    recent = ExportJob.objects.filter(
        destination_id=OuterRef("pk"), delivery_authorized_at__gt=OuterRef("polled_at") - within
    )
    return Q(responses_unread_since__isnull=False) | Q(Exists(recent))


def _find_outages() -> QuerySet[Hold]:
    return Hold.objects.filter(cause=HoldCause.UNREACHABLE, ended_at=None)


def _plan_retry(outage: Hold, now: datetime, max_delay: timedelta = MAX_RETRY_DELAY) -> None:
    delay = get_retry_delay((now - outage.created_at) / 4, MIN_RETRY_DELAY, max_delay)
    Hold.objects.filter(id=outage.id).update(retry_at=ClockTimestamp() + delay)


def _end_outage(session: SftpSession, contract: Contract, outage: Hold) -> bool:
    """End the given hold if the partner's server is accepting files again.

    Return whether the server is accepting files.
    """
    if not _accepts_files(session, contract):
        return False
    held = Hold.objects.filter(id=outage.id, ended_at=None)
    held.update(ended_at=ClockTimestamp(), ended_by="the partner poll", ended_reason="The destination works again.")
    return True


def _accepts_files(session: SftpSession, contract: Contract) -> bool:
    """Return whether the partner's server accepts files.

    To test this, upload an empty temporary file. Skip the upload if the contract specifies direct uploads,
    which use no temporary files.
    """
    name = contract.temporary_name.replace("{name}", f"reconnect-{uuid.uuid4()}")
    if contract.needs_visible_files and session.stat_many([name])[name].found is Found.HIDDEN:
        return False
    if contract.publishing is Publishing.DIRECT:
        return True
    response = session.put(name, contract.temporary_folder, io.BytesIO(), 0)
    stat = session.stat_many([name], contract.temporary_folder)[name]
    session.remove(name, contract.temporary_folder)  # A refused removal does not prevent deliveries.
    if response.reply is not Reply.ACCEPTED:
        logger.info("partner_refuses_files", extra={"detail": response.text})
    return response.reply is Reply.ACCEPTED and stat.found is not Found.ABSENT


def _record_connection_error(destination_id: UUID, contract: Contract, error: Exception) -> None:
    """Store the latest connection error as the reason for a destination's `Unreachable` hold."""
    holds = Hold.objects.filter(destination_id=destination_id, cause=HoldCause.UNREACHABLE, ended_at=None)
    holds.update(
        reason=contract.add_contact(str(error)),
        has_new_host_key=isinstance(error, ConnectError) and error.kind is ConnectFailure.HOST_KEY,
    )
