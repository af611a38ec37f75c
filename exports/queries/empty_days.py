"""Finds the scheduled runs that rightly have nobody to send, so that nobody has to cancel an empty export.

In any doubt the export is started, and its safety checks stop it if it is empty.
"""

import logging
from dataclasses import replace
from datetime import datetime
from typing import Final
from uuid import UUID
from zoneinfo import ZoneInfo

from django.db import OperationalError
from django.db.models import Q

from exports.choices import Operator
from exports.contacts.conditions import ANNIVERSARIES, Condition, ConditionGroup, FilterEntry, walk
from exports.contracts.versions import read_contract
from exports.database.sessions import reading_for
from exports.errors import SelectionError
from exports.files.narrowing import load_query
from exports.files.review import count_file
from exports.files.safety import Check
from exports.files.selections import find_contract_conflict
from exports.files.source import ContactQuery
from exports.models import ContactImport, ImportStatus, RunOutcome, Schedule, Sync
from exports.models.base import ClockTimestamp
from exports.queries.findings import list_findings
from exports.queries.mailings import Mailing

logger = logging.getLogger(__name__)

MAX_QUERY_SECONDS: Final = 5.0
"""The limit for each query. Other schedules wait meanwhile."""


def find_empty_outcome(schedule: Schedule, due_at: datetime) -> RunOutcome | None:
    """Return why a run needs no file: everyone was sent recently, or nobody has an anniversary. None if it does."""
    partner = schedule.destination
    contract = read_contract(partner.active_contract_id)
    if contract is None or contract.send_empty:
        return None
    counts_anniversaries = Mailing(partner, schedule.selection, {}).counts_anniversaries
    if not (counts_anniversaries or (schedule.selection and schedule.selection.not_sent_recently)):
        return None
    if _has_pending_imports(partner.tenant_id):
        return None
    if find_contract_conflict(contract, schedule.selection, schedule.column_values):
        return None

    day = due_at.astimezone(ZoneInfo(contract.time_zone)).date()
    terms = contract.with_values(schedule.column_values)
    try:
        with reading_for(MAX_QUERY_SECONDS, {}):
            query = load_query(partner.tenant_id, terms, schedule.selection, day=day)
            outcome = _explain_if_empty(query, schedule, counts_anniversaries=counts_anniversaries)
    except (OperationalError, SelectionError) as error:
        logger.info("empty_day_unknown", extra={"schedule_id": str(schedule.id), "error_type": type(error).__name__})
        return None
    return outcome


def _explain_if_empty(query: ContactQuery, schedule: Schedule, *, counts_anniversaries: bool) -> RunOutcome | None:
    if query.exists():
        return None
    if query.sent and replace(query, sent=None).exists():
        return RunOutcome.ALL_SENT
    if counts_anniversaries and _lacks_only_anniversaries(query, schedule):
        return RunOutcome.NOBODY
    return None


def _has_pending_imports(tenant_id: UUID) -> bool:
    # The syncs come first, so that one which becomes an import in between is seen by the second query.
    if Sync.objects.filter(tenant_id=tenant_id, next_run_at__lte=ClockTimestamp()).exists():
        return True
    is_pending = Q(status__in=(ImportStatus.QUEUED, ImportStatus.RUNNING)) | Q(holds_exports=True)
    return ContactImport.objects.filter(is_pending, tenant_id=tenant_id).exists()


def _lacks_only_anniversaries(query: ContactQuery, schedule: Schedule) -> bool:
    # Each field is tried alone, so that wedding days cannot hide that the birthdays were wiped.
    conditions = walk([*query.contract.filters, *query.conditions])
    for field in {condition.field for condition in conditions if condition.operator in ANNIVERSARIES}:
        if not _widen_query(query, field).exists():
            return False

    counts = count_file(query, schedule.destination_id)
    findings = list_findings(schedule.destination_id, query.tenant_id, query.contract, counts, schedule.selection)
    return [finding.check for finding in findings] == [Check.NO_CONTACTS]


def _widen_query(query: ContactQuery, field: str) -> ContactQuery:
    """Return the same query for anniversaries of `field` on any day of the year."""
    filters = tuple(_widen(entry, field) for entry in query.contract.filters)
    conditions = tuple(_widen(entry, field) for entry in query.conditions)
    return replace(query, contract=query.contract.model_copy(update={"filters": filters}), conditions=conditions)


def _widen(entry: FilterEntry, field: str) -> FilterEntry:
    if isinstance(entry, ConditionGroup):
        return entry.model_copy(update={"any_of": tuple(_widen(condition, field) for condition in entry.any_of)})
    if entry.field == field and entry.operator in ANNIVERSARIES:
        return Condition(field=field, operator=Operator.ANNIVERSARY_WITHIN_DAYS, values=("365",))
    return entry
