"""The pages of a bulk action: its plan, its progress and its results."""

import csv
import io
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, ClassVar, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db.models import Count, Q
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.http.response import HttpResponseBase
from django.template.response import TemplateResponse
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from exports.access import actor_name
from exports.actions.bulk_action import (
    ALREADY_REPLACED,
    BUSY,
    DISMISSED,
    ERROR,
    MAX_EXPORTS,
    NOT_ALLOWED,
    NOT_REPLACEABLE,
    NOTHING_TO_DO,
    REPLACED,
    confirm,
    plan,
    retry_busy,
)
from exports.actions.dismiss_export import DISMISSIBLE_STATUSES
from exports.actions.request_cancellation import decide
from exports.admin.access import current_user, require_permission, tenant_scope
from exports.admin.exports.filter_form import ExportFilterForm
from exports.admin.exports.replace import may_be_replaced
from exports.admin.exports.replace_form import ReplaceForm, build_bulk_form
from exports.admin.formats import escape_formula
from exports.admin.forms import ActionForm, long_text, posted_data
from exports.admin.status_text import OUTCOMES
from exports.admin.views import Notice, reject_null_characters, render_page
from exports.models import BulkAction, ExportJob
from exports.queries.exports import any_of, as_uuid, sort_by_urgency, visible_exports
from exports.states import CancellationOutcome, Status

MAX_SHOWN = 200
"""The maximum number of results shown on a bulk action's page. The CSV download has all results."""


class ReasonForm(ActionForm):
    reason = long_text("Reason", help_text="Shown in each export's timeline.")
    proposal: ClassVar[dict[str, Any]] = {}


@dataclass(frozen=True, slots=True)
class BulkActionType:
    """An action that can be applied to many exports.

    Attributes:
        make_form: Returns the confirmation form, given the posted data and the bulk action.
        plan_page: A view that replaces the default confirmation page.
    """

    label: str
    permission: str
    title: str
    is_dangerous: bool = False
    make_form: Callable[[QueryDict | None, BulkAction], ReasonForm | ReplaceForm] = lambda data, _action: ReasonForm(
        data
    )
    plan_page: Callable[[HttpRequest, BulkAction], HttpResponseBase] | None = None


BULK_ACTION_TYPES = {
    "cancel": BulkActionType("Cancel", "cancel_exportjob", "Cancel exports", is_dangerous=True),
    "dismiss": BulkActionType("Dismiss", "dismiss_exportjob", "Dismiss exports"),
    "replace": BulkActionType(
        "Replace",
        "replace_exportjob",
        "Replace exports",
        is_dangerous=True,
        make_form=build_bulk_form,
    ),
}
"""Maps each value of `BulkAction.kind` to its action type. The reconciliation app adds one more entry."""
RESULTS: dict[str, str] = {
    **OUTCOMES,
    BUSY: "Busy; nothing was changed. It can be tried again",
    ERROR: "Failed with an internal error; see the worker's log. It can be tried again",
    NOT_ALLOWED: "Skipped, because the user who confirmed this action has lost access",
    DISMISSED: "Dismissed",
    NOTHING_TO_DO: "Nothing to dismiss",
    REPLACED: "Replacement created",
    ALREADY_REPLACED: "Already replaced; nothing was changed",
    NOT_REPLACEABLE: "Cannot be replaced; nothing was changed",
}
SUCCESSFUL_OUTCOMES = (CancellationOutcome.CANCELED_WHILE_QUEUED, DISMISSED, REPLACED)
"""The outcomes that count as successful. A bulk action's page lists them last."""


@require_POST
def plan_view(request: HttpRequest) -> HttpResponseBase:
    kind = request.GET.get("kind", "")
    _check_permission(request, kind)
    chosen_by = None
    if "matching" in request.GET:
        reject_null_characters(request.POST)
        form = ExportFilterForm(request, request.POST)
        rows = form.get_exports()
        chosen_by = list(form.describe().values())
    else:
        ids = [each for each in map(as_uuid, request.POST.getlist("job")) if each is not None]
        rows = visible_exports(tenant_scope(request)).filter(any_of("id", ids))
    job_ids = sort_by_urgency(rows, MAX_EXPORTS)
    if not job_ids:
        messages.warning(request, "No exports were selected.")
        return HttpResponseRedirect(reverse("admin:exports_exportjob_changelist"))
    user = current_user(request)
    action = plan(kind, user, job_ids, requested_by=actor_name(user), chosen_by=chosen_by)
    return HttpResponseRedirect(bulk_url(action.id))


def _check_permission(request: HttpRequest, kind: str) -> None:
    """Check that the user may perform the bulk action `kind`.

    Raise Http404 if `kind` is unknown, and PermissionDenied if the user lacks a required permission.
    """
    if kind not in BULK_ACTION_TYPES:
        raise Http404
    require_permission(request, "exports.view_exportjob")
    require_permission(request, f"exports.{BULK_ACTION_TYPES[kind].permission}")


def bulk_url(action_id: UUID, page: str = "bulk") -> str:
    return reverse(f"admin:exports_exportjob_{page}", args=[action_id])


@require_http_methods(["GET", "HEAD", "POST"])
def bulk_view(request: HttpRequest, action_id: UUID) -> HttpResponseBase:
    """Serve the page of a bulk action.

    Until the user confirms the action, the page shows what the action will do. After that, it shows the
    action's progress.
    """
    action = _get_action_or_404(request, action_id)
    if request.method == "POST" or action.confirmed_at is None:
        _require_all_tenants(request, action)
    plan_page = BULK_ACTION_TYPES[action.kind].plan_page
    if action.confirmed_at is None and plan_page is not None:
        return plan_page(request, action)
    form = (
        BULK_ACTION_TYPES[action.kind].make_form(posted_data(request), action) if action.confirmed_at is None else None
    )
    if request.method == "POST" and (form is None or form.is_valid()):
        if form is None:
            retry_busy(action)
        else:
            confirm(action, form.cleaned_data["reason"], form.proposal)
        return HttpResponseRedirect(bulk_url(action.id))
    return _render_progress(request, action) if form is None else _render_plan(request, action, form)


def _require_all_tenants(request: HttpRequest, action: BulkAction) -> None:
    """Raise PermissionDenied if the user has lost access to any export in the bulk action."""
    if tenant_scope(request).narrow(action.items.all(), "job__tenant_id").count() < action.items.count():
        raise PermissionDenied


def _get_action_or_404(request: HttpRequest, action_id: UUID) -> BulkAction:
    """Return the `BulkAction` with the given ID. Treat it as missing if another user created it."""
    user = current_user(request)
    action = BulkAction.objects.filter(id=action_id, user=user).first()
    if action is None:
        if any(request.user.has_perm(f"exports.{kind.permission}") for kind in BULK_ACTION_TYPES.values()):
            raise Http404
        raise PermissionDenied
    _check_permission(request, action.kind)
    return action


def render_bulk(request: HttpRequest, action: BulkAction, template: str, **context: Any) -> TemplateResponse:
    kind = BULK_ACTION_TYPES[action.kind]
    breadcrumbs = [("Exports", reverse("admin:exports_exportjob_changelist"))]
    return render_page(
        request, template, kind.title, breadcrumbs, action=action, is_dangerous=kind.is_dangerous, **context
    )


def _render_plan(request: HttpRequest, action: BulkAction, form: ActionForm) -> TemplateResponse:
    jobs = tenant_scope(request).narrow(ExportJob.objects.filter(id__in=action.items.values("job_id"))).order_by()
    by_partner = jobs.values_list("tenant__name", "destination__name").annotate(count=Count("id")).order_by("-count")
    by_status = jobs.annotate(stop_requested=Q(stop_request_id__isnull=False)).values_list(
        "status", "failure_reason", "stop_requested"
    )
    expected: Counter[str] = Counter()
    for status, reason, stop_requested, count in by_status.annotate(count=Count("id")):
        job = ExportJob(status=status, failure_reason=reason)
        expected[_predict_outcome(action.kind, job, stop_requested=stop_requested)] += count
    total = action.items.count()
    return render_bulk(
        request,
        action,
        "admin/exports/bulk/plan.html",
        status=400 if form.errors else 200,
        form=form,
        total=total,
        is_truncated=total == MAX_EXPORTS,
        partners=list(by_partner[:MAX_SHOWN]),
        expected=[(count, RESULTS[outcome]) for outcome, count in expected.most_common()],
        button=f"{BULK_ACTION_TYPES[action.kind].label!s} {total} exports",
        back=reverse("admin:exports_exportjob_changelist"),
    )


def _predict_outcome(kind: str, job: ExportJob, *, stop_requested: bool) -> str:
    if kind == "dismiss":
        return DISMISSED if job.status in DISMISSIBLE_STATUSES else NOTHING_TO_DO
    if kind == "replace":
        return REPLACED if may_be_replaced(job) else NOT_REPLACEABLE
    return decide(Status(job.status), stop_requested=stop_requested)


def _render_progress(request: HttpRequest, action: BulkAction) -> TemplateResponse:
    counted = action.items.values_list("outcome").annotate(count=Count("id")).order_by("-count")
    counts = dict(counted)
    left = counts.pop(None, 0)
    results = [] if left else _list_results(request, action, MAX_SHOWN)
    return render_bulk(
        request,
        action,
        "admin/exports/bulk/progress.html",
        total=left + sum(counts.values()),
        left=left,
        busy=counts.get(BUSY, 0) + counts.get(ERROR, 0),
        counts=[(count, RESULTS[outcome]) for outcome, count in counts.items()],
        rows=[(result, RESULTS[str(result.outcome)]) for result in results],
        max_shown=MAX_SHOWN,
        table=bulk_url(action.id, "bulk_table"),
    )


class Result(NamedTuple):
    """The result of a bulk action for one export.

    The `outcome` attribute is None until the export is processed.
    """

    job_id: UUID
    tenant_slug: str
    tenant: str
    partner: str
    outcome: str | None


def _list_results(request: HttpRequest, action: BulkAction, limit: int | None = None) -> list[Result]:
    """Return the result for each export in a bulk action, with successes last.

    Only exports in the user's tenants are included.
    """
    items = tenant_scope(request).narrow(action.items.all(), "job__tenant_id")
    ordered = items.alias(is_done=Q(outcome__in=SUCCESSFUL_OUTCOMES, outcome__isnull=False)).order_by(
        "is_done", "outcome", "id"
    )
    rows = ordered.values_list("job_id", "job__tenant__slug", "job__tenant__name", "job__destination__name", "outcome")
    return [Result(*row) for row in rows[:limit]]


@require_safe
def download_results_view(request: HttpRequest, action_id: UUID) -> HttpResponse:
    action = _get_action_or_404(request, action_id)
    text = io.StringIO()
    writer = csv.writer(text)
    writer.writerow(("export", "tenant", "destination", "outcome", "reason"))
    pending = "Not done yet"
    for result in _list_results(request, action):
        cells = (
            result.tenant_slug,
            result.partner,
            RESULTS[result.outcome] if result.outcome else pending,
            action.reason,
        )
        writer.writerow((result.job_id, *map(escape_formula, cells)))
    response = HttpResponse(text.getvalue(), content_type="text/csv; charset=utf-8")
    response["Content-Disposition"] = f'attachment; filename="exports-{action.id}.csv"'
    return response


def describe_unfinished(request: HttpRequest) -> list[Notice]:
    user = current_user(request)
    unfinished = BulkAction.objects.filter(user=user, confirmed_at__isnull=False, finished_at=None)
    return [
        Notice(
            "blue",
            f"{BULK_ACTION_TYPES[each.kind].title}: in progress.",
            (),
            (("Show progress", bulk_url(each.id)),),
        )
        for each in unfinished.order_by("confirmed_at")
    ]
