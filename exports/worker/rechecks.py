"""Ends a safety hold when its cause does, by running the checks again on what the file would contain now.

Checking again builds no file and uses no attempt, so an export can wait for any length of time. It needs no list of
the changes that could end each finding, either. The next build is checked like any other.

A hold waits for a person instead while another export of the same mailing may have taken the place of its own.
"""

import time
from datetime import timedelta
from typing import Final, cast
from uuid import UUID

from django.db import transaction
from django.db.models import F
from django.db.models.functions import Coalesce

from exports.actor_names import ActorKind
from exports.background.backlogs import Backlog
from exports.choices import HoldCause
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.review import count_file
from exports.files.safety import Finding
from exports.models import ExportJob, Hold, Selection
from exports.models.base import ClockTimestamp
from exports.models.for_policy import ExportForPolicy, find_for_policy
from exports.queries.findings import find_unaccepted_findings
from exports.queries.mailings import find_possible_deliveries, load_mailing
from exports.queue.holds import MAINTENANCE, MAX_HOLDS_PER_RUN, hold_for_review
from exports.queue.policy import has_link_expired
from exports.states import TERMINAL
from exports.worker.counting import load_waiting_query, reading_all_contacts

MAX_RUN_SECONDS: Final = 2.0
REST_FACTOR: Final = 50
"""A hold is checked again after this many times the duration of its last check, which bounds the load it causes."""
RETRY_AFTER: Final = timedelta(minutes=10)
OVERTAKEN: Final = "Another export to this partner has been started or sent since, so this one could repeat it."

SAFETY_HOLDS: Final = Backlog(
    Hold.objects.filter(cause=HoldCause.GUARD, ended_at=None), Coalesce("retry_at", F("created_at"))
)


def run() -> None:
    holds = list(SAFETY_HOLDS.find_due()[:MAX_HOLDS_PER_RUN])
    if not holds:
        return
    deadline = time.monotonic() + MAX_RUN_SECONDS
    for hold in holds:
        started_at = time.monotonic()
        if started_at > deadline:
            return
        _postpone(hold, RETRY_AFTER)  # If the check raises an exception, the other holds come first next time.
        _update_or_end_hold(hold)
        _postpone(hold, REST_FACTOR * timedelta(seconds=time.monotonic() - started_at))


def _update_or_end_hold(hold: Hold) -> None:
    export = cast("ExportForPolicy", find_for_policy(cast("UUID", hold.job_id)))
    job = export.job
    if job.status in TERMINAL or job.version != hold.version:
        _end(hold, "The export has ended." if job.status in TERMINAL else "The export's partner was changed.")
        return
    if has_link_expired(export):
        _end(hold, "Its link has expired.")  # The next wake-up rejects it.
        return
    if hold.manual_reason:
        if hold.manual_reason != OVERTAKEN or _is_overtaken(job, hold):
            return
        # The other export has ended without sending anything.
        SAFETY_HOLDS.rows.filter(id=hold.id).update(manual_reason="")
    try:
        findings = _find_current_findings(export)
    except SelectionError as error:
        _end(hold, str(error))  # The next attempt reports it.
        return
    if _is_overtaken(job, hold):  # After the count, so that it sees every export that has influenced the findings.
        SAFETY_HOLDS.rows.filter(id=hold.id).update(manual_reason=OVERTAKEN)
    elif findings == []:
        _end(hold, "The safety checks pass now.")
    elif findings and not _is_still_true(hold, findings):
        # A new hold, because a user who releases this one accepts what it said.
        with transaction.atomic():
            if _end(hold, "The safety checks have another result now."):
                hold_for_review(job, findings, MAINTENANCE)


def _is_overtaken(job: ExportJob, hold: Hold) -> bool:
    """Return whether another export for the same people may have taken the place of a held one.

    That is a later export that a person started or that was sent, or an earlier one that a person released.
    """
    since_the_hold = []
    for repeat in find_possible_deliveries(load_mailing(job.id), limit=None):
        other = repeat.job
        sent_at = other.delivery_authorized_at
        if other.created_at > job.created_at and (sent_at or ActorKind.USER.matches(other.created_by)):
            return True
        if sent_at is None or sent_at > hold.created_at:
            since_the_hold.append(other.id)

    ended = Hold.objects.filter(cause=HoldCause.GUARD, job_id__in=since_the_hold, ended_at__isnull=False)
    return ended.exclude(ended_by=MAINTENANCE).exists()


def _find_current_findings(export: ExportForPolicy) -> list[Finding] | None:
    """Return what a build would find now, or None if the partner has no usable contract."""
    if (contract := read_contract(export.contract_id)) is None:
        return None
    job = export.job
    selection = Selection.objects.get(id=export.selection_id) if export.selection_id else None
    with reading_all_contacts():
        counts = count_file(load_waiting_query(export, contract, selection), job.destination_id)
    return find_unaccepted_findings(job, contract, counts, selection)


def _is_still_true(hold: Hold, current: list[Finding]) -> bool:
    """Return whether the findings that a hold states still describe the `current` ones."""
    stated = [Finding.model_validate(finding) for finding in hold.findings]
    for finding in current:
        is_stated = any(old.still_describes(finding) for old in stated)
        if not is_stated:
            return False
    return len(stated) == len(current)


def _end(hold: Hold, reason: str) -> bool:
    """End a hold. Return False if it has ended already, for example because a user released it."""
    # The findings of an ended hold count as accepted, and nobody has accepted these.
    ended = {"ended_at": ClockTimestamp(), "ended_by": MAINTENANCE, "ended_reason": reason, "findings": []}
    return bool(SAFETY_HOLDS.rows.filter(id=hold.id).update(**ended))


def _postpone(hold: Hold, delay: timedelta) -> None:
    SAFETY_HOLDS.rows.filter(id=hold.id).update(retry_at=ClockTimestamp() + delay)
