"""One-line summaries of exports, for the export list and for "Needs attention"."""

from collections.abc import Sequence
from dataclasses import dataclass

from django.http import HttpRequest
from django.urls import reverse

from exports.admin.base.access import may, tenant_scope
from exports.admin.exports.action_page import export_url, find_actions
from exports.admin.exports.remedies import find_remedies
from exports.admin.status_text import DISPUTED, StatusText, describe_status
from exports.choices import HoldCause
from exports.models import CreationRequest, ExportJob
from exports.queries.attention import find_open_failures
from exports.queries.history import History, load_histories, prefetch_attempts
from exports.queries.holds import ActiveHold, find_holds


@dataclass(frozen=True, slots=True)
class ExportRow:
    job: ExportJob
    name: str
    history: History
    state: StatusText
    action: tuple[str, str] | None


def build_rows(request: HttpRequest, jobs: Sequence[ExportJob]) -> list[ExportRow]:
    """Return an `ExportRow` for each export, using a constant number of queries.

    Each export's destination must already be loaded.
    """
    histories = load_histories(jobs)
    holds = find_holds(jobs)
    prefetch_attempts(histories.values())
    failures = find_open_failures(tenant_scope(request)).filter(id__in=[job.id for job in jobs])
    undecided = set(failures.values_list("id", flat=True))
    names = dict(CreationRequest.objects.filter(job_id__in=list(histories)).values_list("job_id", "name"))
    remedies = find_remedies(request, (job for job in jobs if job.id in undecided))
    rows = []
    for job in jobs:
        held = holds.get(job.id)
        state = describe_status(histories[job.id], held)
        candidates = ["cancel", "reconcile"] if job.stop_request_id is None else []
        if state.badge is DISPUTED:
            candidates.append("correct")
        elif job.id in undecided:
            candidates.append("replace")
        action = remedies[job.id].link if job.id in remedies else _choose_action(request, job, held, candidates)
        rows.append(ExportRow(job, names.get(job.id, ""), histories[job.id], state, action))
    return rows


def _choose_action(
    request: HttpRequest, job: ExportJob, held: ActiveHold | None, candidates: list[str]
) -> tuple[str, str] | None:
    if held is not None and held.cause == HoldCause.GUARD and may(request, "release_guard"):
        return "Review", reverse("admin:exports_hold_end", args=[held.id])
    actions = find_actions(request, job, candidates)
    return next(
        ((actions[name].get_label(job), export_url(job.id, name)) for name in candidates if name in actions), None
    )
