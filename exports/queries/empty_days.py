"""Finds the scheduled runs for which nobody has an anniversary, so that nobody has to cancel an empty export.

The answer is no in any doubt. The export is then started, and its safety checks hold it if it is empty.
"""

import logging
from dataclasses import replace
from datetime import datetime
from typing import Final
from uuid import UUID
from zoneinfo import ZoneInfo

from django.db import OperationalError, transaction
from django.db.models import Q

from exports.choices import Operator
from exports.contacts.conditions import ANNIVERSARIES, Condition, ConditionGroup, FilterEntry, walk
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.review import count_file
from exports.files.safety import Check
from exports.files.selections import find_contract_conflict, load_query
from exports.files.source import ContactQuery
from exports.models import ContactImport, ImportStatus, Schedule, Sync
from exports.models.base import ClockTimestamp
from exports.queries.findings import list_findings
from exports.queries.mailings import Mailing
from exports.sql import execute

logger = logging.getLogger(__name__)

MAX_QUERY_SECONDS: Final = 5.0
"""The limit for each query. Other schedules wait meanwhile."""


def is_empty_day(schedule: Schedule, due_at: datetime) -> bool:
    """Return whether a run would select nobody, only because nobody has an anniversary on its day."""
    partner = schedule.destination
    contract = read_contract(partner.active_contract_id)
    if contract is None or contract.send_empty or not Mailing(partner, schedule.selection, {}).counts_anniversaries:
        return False
    if _has_pending_imports(partner.tenant_id):
        return False
    if find_contract_conflict(contract, schedule.selection, schedule.column_values):
        return False

    day = due_at.astimezone(ZoneInfo(contract.time_zone)).date()
    query = load_query(partner.tenant_id, contract.with_values(schedule.column_values), schedule.selection, day=day)
    try:
        with transaction.atomic():
            execute("SELECT set_config('statement_timeout', %(limit)s, true)", {"limit": f"{MAX_QUERY_SECONDS}s"})
            is_empty = _lacks_only_anniversaries(query, schedule)
            transaction.set_rollback(True)  # This restores the timeout for the rest of the caller's transaction.
    except (OperationalError, SelectionError) as error:
        logger.info("empty_day_unknown", extra={"schedule_id": str(schedule.id), "error_type": type(error).__name__})
        return False
    return is_empty


def _has_pending_imports(tenant_id: UUID) -> bool:
    # The syncs come first, so that one which becomes an import in between is seen by the second query.
    if Sync.objects.filter(tenant_id=tenant_id, next_run_at__lte=ClockTimestamp()).exists():
        return True
    is_pending = Q(status__in=(ImportStatus.QUEUED, ImportStatus.RUNNING)) | Q(holds_exports=True)
    return ContactImport.objects.filter(is_pending, tenant_id=tenant_id).exists()


def _lacks_only_anniversaries(query: ContactQuery, schedule: Schedule) -> bool:
    if query.exists():
        return False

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
