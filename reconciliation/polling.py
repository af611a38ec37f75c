"""Decides when to poll each partner, and acts on what a poll finds. The poll itself is `Transport.poll()`.

A partner is polled only while something may be waiting on its server, and by one thread at a time.
"""

from datetime import timedelta
from functools import partial
from typing import Final
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Q
from django.db.models.functions import Coalesce

from exports.actions.change_contract import CONNECTION_TESTS
from exports.background.backlogs import Backlog
from exports.background.jobs import run_and_record, try_lock
from exports.choices import AUTOMATIC_HOLDS, HoldCause
from exports.contracts.versions import read_contract
from exports.delivery.control_files import are_control_files_missing
from exports.models import Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.queries.delivery_case import load_cases
from exports.queue.holds import find_waiting_exports, is_destination_held, plan_retry
from exports.transports.base import POLL, get_transport
from reconciliation.acknowledgments import complete_if_proved
from reconciliation.connection_tests import end_interrupted_tests, run_connection_tests
from reconciliation.remote_file_checks import check_remote_files
from reconciliation.rewind_scans import SCANS, create_scans, run_scans

RESPONSE_POLL_INTERVAL: Final = timedelta(minutes=1)
"""How often a partner is polled while an acknowledgment or rejection file is awaited."""
COLLECTION_POLL_INTERVAL: Final = timedelta(seconds=15)
"""How often a partner is polled while an export waits for it to collect a file."""
CLEAN_UP_INTERVAL: Final = timedelta(hours=1)
"""How often a partner is polled for a day after a delivery, and while an outcome is unknown."""
IDLE_POLL_INTERVAL: Final = timedelta(days=1)
"""How often any other partner is polled, provided that it has had an export."""
MAX_DUE_DESTINATIONS: Final = 100

# During a manual hold or a freeze, only connection tests and rewind scans contact the partner.
_ACTIVE: Final = Destination.objects.filter(
    ~Q(is_destination_held(ignore=AUTOMATIC_HOLDS)),
    is_enabled=True,
    tenant__is_active=True,
    active_contract__isnull=False,
)
_OUTAGES: Final = Hold.objects.filter(cause=HoldCause.UNREACHABLE, ended_at=None)
_RETRIES: Final = Backlog(
    _OUTAGES.filter(destination__in=_ACTIVE), Coalesce("retry_at", F("created_at") + timedelta(seconds=10))
)
_COLLECTIONS: Final = Backlog(
    _ACTIVE.filter(Exists(find_waiting_exports(OuterRef("pk")))), F("polled_at") + COLLECTION_POLL_INTERVAL
)
BACKLOGS: Final = (CONNECTION_TESTS, SCANS, _RETRIES, _COLLECTIONS)
"""The polls that a user or an export waits for. Other polls can be a little late."""


def poll_due_destinations() -> dict[str, int]:
    """Poll the destinations that have pending work, one at a time, and return `{"polled": count}`."""
    due = start_poll_cycle()
    for destination_id in due:
        poll_destination(destination_id)
    return {"polled": len(due)}


def start_poll_cycle() -> list[UUID]:
    """End interrupted tests, plan the scans after a rewind, and return the IDs of the destinations to poll."""
    end_interrupted_tests()
    create_scans()
    return find_due_destinations()


def find_due_destinations() -> list[UUID]:
    """Return the IDs of the destinations with pending work, least recently polled first."""
    tests = CONNECTION_TESTS.find_due().filter(contract__destination=OuterRef("pk"))
    scans = SCANS.find_due().filter(destination=OuterRef("pk"))
    due = Destination.objects.filter(Exists(tests) | Exists(scans) | _is_due())
    due = due.order_by(F("polled_at").asc(nulls_first=True))
    return list(due.values_list("id", flat=True)[:MAX_DUE_DESTINATIONS])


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
    outage = _OUTAGES.filter(destination_id=destination_id).first()
    if outage:
        plan_retry(outage, destination.now)
    else:
        Destination.objects.filter(id=destination_id).update(polled_at=destination.now)
    if contract := read_contract(destination.active_contract_id):
        transport = get_transport(contract, destination)
        unknown = transport.poll(outage, destination.now)
        _act_on_evidence(unknown)


def _act_on_evidence(unknown: list[ExportJob]) -> None:
    """Act on new evidence about exports whose outcome is unknown.

    If the evidence now proves that an export was delivered, mark the export as `Completed`. If the partner has
    reported that control files are missing, deliver those files.
    """
    for job in unknown:
        complete_if_proved(job)
    cases = load_cases(unknown)
    incomplete = [job for job in unknown if are_control_files_missing(cases[job.id])]
    check_remote_files(incomplete, POLL)


def _is_due() -> Q:
    """Return a query filter for the active destinations that are due to be polled.

    Normally, a destination is due when its poll interval has elapsed. If its server is unreachable, the
    retry delay is used instead of the poll interval.
    """
    now = ClockTimestamp()
    is_own = Q(destination_id=OuterRef("pk"))
    responds = Q(active_contract__response_hours__isnull=False)
    interval_elapsed = Q(Exists(ExportJob.objects.filter(destination_id=OuterRef("pk")))) & (
        Q(polled_at=None)
        | Q(polled_at__lt=now - IDLE_POLL_INTERVAL)
        | Q(_may_await(within=IDLE_POLL_INTERVAL), polled_at__lt=now - CLEAN_UP_INTERVAL)
        | Q(responds, _may_await(within=RESPONSE_POLL_INTERVAL), polled_at__lt=now - RESPONSE_POLL_INTERVAL)
        | Q(pk__in=_COLLECTIONS.find_due())
    )
    is_reachable = Q(~Exists(_OUTAGES.filter(is_own)), pk__in=_ACTIVE)
    return Exists(_RETRIES.find_due().filter(is_own)) | (is_reachable & interval_elapsed)


def _may_await(*, within: timedelta) -> Q:
    """Return a filter for the destinations from which a response may be outstanding.

    Either their last poll still awaited one, or they have had a delivery since the period `within` before that poll.
    """
    recent = ExportJob.objects.filter(
        destination_id=OuterRef("pk"), delivery_authorized_at__gt=OuterRef("polled_at") - within
    )
    return Q(responses_unread_since__isnull=False) | Q(Exists(recent))
