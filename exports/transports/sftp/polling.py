"""One poll of a partner's server.

A poll ends the hold on a partner whose server is reachable again. It also reads acknowledgment files, releases exports
whose name has become free, and removes orphaned files.
"""

import io
import logging
import uuid
from contextlib import closing
from datetime import datetime, timedelta
from typing import Final
from uuid import UUID

from exports.contracts.contract import Contract
from exports.contracts.versions import find_contract, load_versions
from exports.delivery.evidence import Found, Reply
from exports.models import Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queue.holds import MAX_RETRY_DELAY, find_waiting_exports, plan_retry
from exports.states import HoldCause, Status
from exports.transports.sftp.acknowledgments import (
    AwaitedResponse,
    collect_responses,
    find_unacknowledged,
    list_awaited_responses,
)
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.orphaned_files import remove_orphaned_files
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import Publishing, SftpTerms, get_terms
from exports.transports.sftp.uncollected import release_waiting_exports

logger = logging.getLogger(__name__)

SESSION_DEADLINE_SECONDS: Final = 120.0
MAX_AUTHENTICATION_RETRY_DELAY: Final = timedelta(minutes=15)
"""The longest retry delay after an authentication failure.

It is long because many servers block an IP address after repeated failures.
"""


def poll(destination: Destination, contract: Contract, outage: Hold | None, now: datetime) -> list[ExportJob]:
    terms = get_terms(contract)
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
        return []
    session = _connect(destination, terms, outage, now)
    if session is None:
        return []
    with closing(session):
        session.set_deadline(SESSION_DEADLINE_SECONDS)
        if outage and not _end_outage(session, terms, outage):
            return []
        awaited = list_awaited_responses(jobs, now)
        collect_responses(session, awaited.pop(terms.account, []))
        if is_awaiting:
            row.update(responses_unread_since=now)
        release_waiting_exports(session, destination.id, contract)
        if is_first_of_hour and terms.may_remove:
            remove_orphaned_files(session, terms, destination)
    # A former account may be closed, and frequent authentication failures could get our address blocked.
    if is_first_of_hour:
        for responses in awaited.values():
            _poll_former_account(destination, responses)
    return [job for job in jobs if job.status == Status.OUTCOME_UNKNOWN]


def _connect(destination: Destination, terms: SftpTerms, outage: Hold | None, now: datetime) -> SftpSession | None:
    """Open an SFTP session with a partner's server. On failure, record the error and return None."""
    try:
        return open_session(terms)
    except ConnectError as error:
        logger.info("partner_poll_failed", extra={"destination_id": str(destination.id), "detail": str(error)})
        _record_connection_error(destination.id, terms, error)
        if outage:
            is_rejected = error.kind is ConnectFailure.AUTHENTICATION
            plan_retry(outage, now, MAX_AUTHENTICATION_RETRY_DELAY if is_rejected else MAX_RETRY_DELAY)
        return None


def _poll_former_account(destination: Destination, responses: list[AwaitedResponse]) -> None:
    """Fetch the partner's acknowledgments and rejections from an SFTP account that is no longer in use.

    Connect with the credential from the latest approved contract that used this account.
    """
    original = responses[0].terms
    approved = (find_contract(version.id) for version in load_versions(destination).approved)
    terms = next(
        (get_terms(each) for each in approved if each and each.connection.account == original.account), original
    )
    try:
        session = open_session(terms)
    except ConnectError as error:
        logger.info("former_account_poll_failed", extra={"destination_id": str(destination.id), "detail": str(error)})
        return
    with closing(session):
        session.set_deadline(SESSION_DEADLINE_SECONDS)
        collect_responses(session, responses)


def _end_outage(session: SftpSession, terms: SftpTerms, outage: Hold) -> bool:
    if not _accepts_files(session, terms):
        return False
    held = Hold.objects.filter(id=outage.id, ended_at=None)
    held.update(ended_at=ClockTimestamp(), ended_by="the partner poll", ended_reason="The destination works again.")
    return True


def _accepts_files(session: SftpSession, terms: SftpTerms) -> bool:
    """Return whether the partner's server accepts files.

    To test this, upload an empty temporary file. Skip the upload if the contract specifies direct uploads,
    which use no temporary files.
    """
    name = terms.temporary_name.replace("{name}", f"reconnect-{uuid.uuid4()}")
    if terms.needs_visible_files and session.stat_many([name])[name].found is Found.HIDDEN:
        return False
    if terms.publishing is Publishing.DIRECT:
        return True
    response = session.put(name, terms.temporary_folder, io.BytesIO(), 0)
    stat = session.stat_many([name], terms.temporary_folder)[name]
    session.remove(name, terms.temporary_folder)  # A refused removal does not prevent deliveries.
    if response.reply is not Reply.ACCEPTED:
        logger.info("partner_refuses_files", extra={"detail": response.text})
    return response.reply is Reply.ACCEPTED and stat.found is not Found.ABSENT


def _record_connection_error(destination_id: UUID, terms: SftpTerms, error: ConnectError) -> None:
    holds = Hold.objects.filter(destination_id=destination_id, cause=HoldCause.UNREACHABLE, ended_at=None)
    holds.update(
        reason=terms.add_contact(str(error)),
        has_new_host_key=error.has_new_host_key,
    )
