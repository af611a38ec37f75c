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
from exports.errors import SelectionError
from exports.files.counts import BuildCounts, StepKind
from exports.files.narrowing import load_query
from exports.files.received import find_unwritable
from exports.files.review import count_file, previewing
from exports.files.safety import COUNTING_CHECKS, Check
from exports.files.sizes import find_size_problem
from exports.files.source import ContactQuery
from exports.models import AuditEntry, Destination, ExportJob, Selection
from exports.queries.findings import find_unaccepted_findings
from exports.queries.holds import ALL_HELD, ask_policy, list_holds
from exports.queries.mailings import Mailing, find_repeats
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


@dataclass(slots=True)
class Forecast:
    """What an export would do if it were built now. Without a usable contract, it has no `waterfall`."""

    holds: list[str]
    rejections: list[str]
    repeats: list[UUID]
    """The exports with the same selection, about which the console would ask."""
    waterfall: list[CheckedLine] | None = None
    is_rounded: bool = False


def build_unsaved_export(partner: Destination, job_id: UUID) -> ExportJob:
    """Return an export that shows whether the real one would be held or rejected."""
    return ExportJob(id=job_id, tenant=partner.tenant, destination=partner, status=Status.QUEUED, version=1)


def load_new_query(
    partner: Destination, terms: Contract, selection: Selection | None, job_id: UUID, not_before: datetime | None
) -> ContactQuery:
    """Return the query of a new export's file. `terms` is the contract with the export's own values."""
    day = (not_before or timezone.now()).astimezone(ZoneInfo(terms.time_zone)).date()
    with previewing():
        return load_query(partner.tenant_id, terms, selection, day=day, delivery_key=derive_delivery_key(job_id))


def check_export(
    mailing: Mailing, actor: str, job_id: UUID, *, not_before: datetime | None, may_view_contacts: bool
) -> Forecast:
    """Count the file of an export with valid terms, and run the worker's safety checks on that count."""
    partner = mailing.destination
    job = build_unsaved_export(partner, job_id)
    forecast = Forecast(
        holds=[hold.public_reason or ALL_HELD for hold in list_holds([job]).get(job.id, [])],
        rejections=list(ask_policy(job)[1]),
        repeats=[repeat.job.id for repeat in find_repeats(mailing)],
    )
    if contract := read_contract(partner.active_contract_id):
        try:
            terms = contract.with_values(mailing.column_values)
            query = load_new_query(partner, terms, mailing.selection, job_id, not_before)
            if query.is_narrowed:
                audit_count(actor, partner, query)
            forecast.is_rounded = query.is_narrowed and not may_view_contacts
            with previewing():
                _add_counts(forecast, job, query, mailing.selection)
        except SelectionError as error:  # The contract no longer fits the tenant's fields or lists.
            forecast.rejections.append(str(error))
    return forecast


def _add_counts(forecast: Forecast, job: ExportJob, query: ContactQuery, selection: Selection | None) -> None:
    counts = count_file(query, job.destination_id)
    for finding in find_unaccepted_findings(job, query.contract, counts, selection):
        if not (forecast.is_rounded and finding.check in _REVEALING_CHECKS):
            forecast.holds.append(finding.describe())
    if forecast.is_rounded:
        forecast.waterfall = _round_waterfall(counts)
        return

    forecast.waterfall = [CheckedLine(*line) for line in counts.waterfall]
    if job.destination.traits.stores_files and (problem := find_size_problem(query, counts.rows)):
        forecast.rejections.append(problem)
    if find_unwritable(query, 1):
        forecast.rejections.append("A contact's value does not fit the encoding or its column. See “New export”.")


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
