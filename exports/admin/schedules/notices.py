"""What a schedule's page, the approval of a contract and "Needs attention" say about a schedule."""

from collections.abc import Iterator, Sequence

from django.http import HttpRequest
from django.urls import reverse

from exports.access import TenantScope
from exports.actions.proposed_schedules import ScheduleChange
from exports.actions.schedule_checks import WaitingExports, list_rejected, list_rejected_on_approval
from exports.admin.base.access import may
from exports.admin.base.colleagues import advise
from exports.admin.base.views import AttentionItem, Notice
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.files.selections import find_contract_conflict
from exports.models import Destination, Schedule


def schedule_url(schedule: Schedule) -> str:
    return reverse("admin:exports_schedule_change", args=[schedule.id])


def describe_conflict(request: HttpRequest, schedule: Schedule) -> Notice | None:
    """Say why a schedule does not fit its partner's contract, if it does not."""
    contract = read_contract(schedule.destination.active_contract_id)
    conflict = contract and find_contract_conflict(contract, schedule.selection, schedule.column_values)
    if not conflict:
        return None
    if schedule.next_run_at is None:
        return Notice("grey", "As it is, this schedule's exports would be rejected.", (conflict,))
    return Notice("red", "This schedule's exports are rejected.", (conflict, _advise_correction(request, schedule)))


def list_rejected_schedules(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    if not may(request, "view_exportjob"):
        return
    for rejected in list_rejected(scope):
        schedule = rejected.schedule
        summary = f"{rejected.describe()} {_advise_correction(request, schedule)}"
        url = schedule_url(schedule) if may(request, "view_schedule") else ""
        yield AttentionItem("red", "Schedule", schedule.destination.name, summary, None, "Open schedule", url)


def _advise_correction(request: HttpRequest, schedule: Schedule) -> str:
    step = "correct and save the schedule, or disable it"
    return advise(request, schedule.destination.tenant_id, "change_schedule", step)


def warn_of_rejections(destination: Destination, contract: Contract, changes: Sequence[ScheduleChange]) -> list[Notice]:
    """Name the schedules that a proposal would stop. That blocks no approval: a new column has no input until then."""
    advice = "If this version is approved, that schedule must be corrected or disabled."
    return [
        Notice("amber", rejected.describe(), (rejected.conflict, advice))
        for rejected in list_rejected_on_approval(destination, contract, changes)
    ]


def offer_cancellation(request: HttpRequest, waiting: WaitingExports) -> Notice:
    """Link to the exports' cancellation, or say whom to ask: the role that edits schedules cannot cancel."""
    tenant_id = waiting.schedule.destination.tenant_id
    if len(waiting.job_ids) > 1:
        advice = advise(request, tenant_id, "cancel_exportjob", "cancel those that should not be sent")
        query = {"created_by": waiting.schedule.actor, "status": "in_progress"}
        link = ("Open the exports", reverse("admin:exports_exportjob_changelist", query=query))
        return Notice("amber", waiting.describe(), (advice,), (link,))

    advice = advise(request, tenant_id, "cancel_exportjob", "cancel it if it should not be sent")
    links = [("Open the export", reverse("admin:exports_exportjob_change", args=waiting.job_ids))]
    if may(request, "cancel_exportjob"):
        links.insert(0, ("Cancel the export", reverse("admin:exports_exportjob_cancel", args=waiting.job_ids)))
    return Notice("amber", waiting.describe(), (advice,), tuple(links))
