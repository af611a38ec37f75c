"""Predicts what a new export would send, and what would keep it waiting. Nothing but the audit log is written."""

from dataclasses import dataclass
from datetime import datetime
from typing import Final, NamedTuple
from uuid import UUID
from zoneinfo import ZoneInfo

from django.utils import timezone

from exports.contacts.conditions import ADDRESS_RULES, LIST_FIELDS, list_field_keys
from exports.contacts.fields import EXTERNAL_ID
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.files.counts import BuildCounts, StepKind
from exports.files.narrowing import load_query
from exports.files.received import find_unwritable
from exports.files.review import count_file
from exports.files.safety import COUNTING_CHECKS, Check
from exports.files.sizes import find_size_problem
from exports.files.source import ContactQuery
from exports.models import AuditEntry, Destination, ExportJob, Selection
from exports.queries.findings import list_unaccepted_findings
from exports.queries.holds import ALL_HELD, ask_policy, list_holds
from exports.states import Status, derive_delivery_key
from exports.support.rounding import round_count

_REVEALING_CHECKS: Final = COUNTING_CHECKS | {Check.TOO_LONG}
"""That one of these fails at all can tell one contact from none, which rounding is meant to hide."""


class CheckedLine(NamedTuple):
    """Like `WaterfallLine`, but a rounded line has no `change`, and no `remaining` below ten."""

    step: StepKind
    label: str
    change: int | None
    remaining: int | None


@dataclass(frozen=True, slots=True)
class Forecast:
    """What an export would do if it were built now. Without a usable contract, it has no `waterfall`."""

    waterfall: list[CheckedLine] | None
    is_rounded: bool
    holds: list[str]
    rejections: list[str]


def build_unsaved_export(partner: Destination, job_id: UUID) -> ExportJob:
    """Return an export that shows whether the real one would be held or rejected."""
    return ExportJob(id=job_id, tenant=partner.tenant, destination=partner, status=Status.QUEUED, version=1)


def load_new_query(
    partner: Destination, terms: Contract, selection: Selection | None, job_id: UUID, not_before: datetime | None
) -> ContactQuery:
    """Return the query of a new export's file. `terms` is the contract with the export's own values."""
    day = (not_before or timezone.now()).astimezone(ZoneInfo(terms.time_zone)).date()
    return load_query(partner.tenant_id, terms, selection, day=day, delivery_key=derive_delivery_key(job_id))


def check_export(
    partner: Destination,
    actor: str,
    job_id: UUID,
    *,
    selection: Selection | None,
    not_before: datetime | None,
    column_values: dict[str, str],
    may_view_contacts: bool,
) -> Forecast:
    """Count the file of an export with valid terms, and run the worker's safety checks on that count.

    Raises:
        SelectionError: The contract no longer fits the tenant's fields or lists.
    """
    job = build_unsaved_export(partner, job_id)
    holds = [hold.public_reason or ALL_HELD for hold in list_holds([job]).get(job.id, [])]
    rejections = list(ask_policy(job)[1])
    contract = read_contract(partner.active_contract_id)
    if contract is None:
        return Forecast(None, is_rounded=False, holds=holds, rejections=rejections)

    query = load_new_query(partner, contract.with_values(column_values), selection, job_id, not_before)
    is_rounded = query.is_narrowed and not may_view_contacts
    if query.is_narrowed:
        audit_count(actor, partner, query)
    counts = count_file(query, partner.id)

    for finding in list_unaccepted_findings(job, contract, counts, selection):
        if not (is_rounded and finding.check in _REVEALING_CHECKS):
            holds.append(finding.describe())
    if is_rounded:
        return Forecast(_round_waterfall(counts), is_rounded, holds, rejections)

    if partner.traits.stores_files and (problem := find_size_problem(query, counts.rows)):
        rejections.append(problem)
    if find_unwritable(query, 1):
        rejections.append("A contact's value does not fit the file's encoding or its column. See “New export”.")
    return Forecast([CheckedLine(*line) for line in counts.waterfall], is_rounded, holds, rejections)


def _round_waterfall(counts: BuildCounts) -> list[CheckedLine]:
    """Return a line for every step. The usual lines about invalid values would show that a count is not zero."""
    first, *_, last = counts.waterfall
    lines = [CheckedLine(*first)]
    remaining = first.remaining
    for exclusion in counts.exclusions:
        remaining -= exclusion.count
        lines.append(CheckedLine(exclusion.step, exclusion.label, None, round_count(remaining)))
    return [*lines, CheckedLine(last.step, last.label, None, round_count(last.remaining))]


def audit_count(actor: str, partner: Destination, query: ContactQuery) -> None:
    """Record which fields an export's own selection reads, but not the values that it looks for."""
    keys = list_field_keys(query.conditions)
    if query.numbers is not None:
        keys.add(EXTERNAL_ID)
    if rule := query.one_row_per:
        keys.update((rule.field, rule.prefer))
    if query.limit:
        keys.add(query.limit.prefer)

    labels = {key: field.label for key, field in query.fields.items()}
    labels |= {key: kind.label for key, kind in LIST_FIELDS.items()} | ADDRESS_RULES
    read = [labels.get(key, key) for key in keys if key]
    if query.sent:
        read.append("recent files")
    detail = f"Export to {partner}, by {', '.join(sorted(read)) or 'a limit'}"
    AuditEntry.objects.record_preview(actor, "Counted contacts", partner.tenant_id, detail)
