"""One poll of a partner's server.

A poll ends the hold on a partner whose server is reachable again. It also reads acknowledgment files, releases exports
whose name has become free, and removes orphaned files.
"""

import logging
from contextlib import closing
from datetime import datetime, timedelta
from typing import Final
from uuid import UUID

from exports.choices import HoldCause
from exports.contracts.connection import ConnectionTerms
from exports.errors import PartnerUnavailableError
from exports.models import Destination, ExportJob, Hold
from exports.queue.holds import MAX_RETRY_DELAY, find_waiting_exports, plan_retry
from exports.states import Status
from exports.transports.base import end_outage
from exports.transports.remote.acknowledgments import (
    AwaitedResponse,
    collect_responses,
    find_unacknowledged,
    list_awaited_responses,
)
from exports.transports.remote.server import ServerTransport, Session
from exports.transports.remote.uncollected import release_waiting_exports

logger = logging.getLogger(__name__)

SESSION_DEADLINE_SECONDS: Final = 120.0
MAX_AUTHENTICATION_RETRY_DELAY: Final = timedelta(minutes=15)
"""The longest retry delay after an authentication failure.

It is long because many servers block an IP address after repeated failures.
"""


def poll(transport: ServerTransport[Session], outage: Hold | None, now: datetime) -> list[ExportJob]:
    destination = transport.destination
    contract = transport.contract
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

    session = _connect(transport, outage, now)
    if session is None:
        return []
    with closing(session):
        session.set_deadline(SESSION_DEADLINE_SECONDS)
        if outage:
            if not transport.accepts_files(session):
                return []
            end_outage(outage)
        awaited = list_awaited_responses(jobs, now)
        collect_responses(session, awaited.pop(contract.connection.account, []))
        if is_awaiting:
            row.update(responses_unread_since=now)
        release_waiting_exports(session, destination.id, contract)
        if is_first_of_hour:
            transport.clean_up(session)
    # A former account may be closed, and frequent authentication failures could get our address blocked.
    if is_first_of_hour:
        for responses in awaited.values():
            _poll_former_account(transport, responses)
    return [job for job in jobs if job.status == Status.OUTCOME_UNKNOWN]


def _connect(transport: ServerTransport[Session], outage: Hold | None, now: datetime) -> Session | None:
    """Sign in to a partner's server. On failure, record the error and return None."""
    destination = transport.destination
    try:
        return transport.open_session()
    except PartnerUnavailableError as error:
        logger.info("partner_poll_failed", extra={"destination_id": str(destination.id), "detail": str(error)})
        _record_connection_error(destination.id, transport.contract.connection, error)
        if outage:
            max_delay = MAX_AUTHENTICATION_RETRY_DELAY if error.is_credential_rejected else MAX_RETRY_DELAY
            plan_retry(outage, now, max_delay)
        return None


def _poll_former_account(transport: ServerTransport[Session], responses: list[AwaitedResponse]) -> None:
    """Fetch the partner's acknowledgments and rejections from an account that is no longer in use."""
    try:
        session = transport.for_account_of(responses[0].contract).open_session()
    except PartnerUnavailableError as error:
        context = {"destination_id": str(transport.destination.id), "detail": str(error)}
        logger.info("former_account_poll_failed", extra=context)
        return
    with closing(session):
        session.set_deadline(SESSION_DEADLINE_SECONDS)
        collect_responses(session, responses)


def _record_connection_error(destination_id: UUID, terms: ConnectionTerms, error: PartnerUnavailableError) -> None:
    holds = Hold.objects.filter(destination_id=destination_id, cause=HoldCause.UNREACHABLE, ended_at=None)
    holds.update(
        reason=terms.add_contact(str(error)),
        has_new_identity=error.has_new_identity,
        is_outage=error.is_outage,
    )
