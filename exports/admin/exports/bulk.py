"""The pages of a bulk action: its plan, its progress and its results."""

import csv
import io
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import islice
from typing import Any, ClassVar
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db.models import Count, Q
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.http.response import HttpResponseBase
from django.template.response import TemplateResponse
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from exports.access import actor_name
from exports.actions.bulk_action import (
    BUSY,
    ERROR,
    MOST_EXPORTS,
    NOT_REPLACEABLE,
    NOTHING_TO_DO,
    SENT_AGAIN,
    SENT_BEFORE,
    SET_ASIDE,
    confirm,
    plan,
    retry_busy,
)
from exports.actions.dismiss_export import DISMISSIBLE_STATUSES
from exports.actions.request_cancellation import decide
from exports.admin.access import require_permission, tenant_scope
from exports.admin.exports.filter_form import ExportFilterForm
from exports.admin.exports.replace import may_be_replaced
from exports.admin.exports.replace_form import build_bulk_form
from exports.admin.formats import escape_formula
from exports.admin.forms import ActionForm, long_text, posted_data
from exports.admin.status_text import OUTCOMES
from exports.admin.views import Notice, reject_null_characters, render_page
from exports.models import BulkAction, BulkActionItem, ExportJob
from exports.queries.exports import any_of, as_uuid, sort_by_urgency, visible_exports
from exports.states import CancellationOutcome, Status

MAX_SHOWN = 200
"""Exports in the table of the page; the download has them all."""


class ReasonForm(ActionForm):
    """The reason, which is recorded for each export."""

    reason = long_text(gettext_lazy("Reason"), help_text=gettext_lazy("Shown in each export's timeline."))
    proposal: ClassVar[dict[str, Any]] = {}


@dataclass(frozen=True, slots=True)
class BulkActionType:
    """What can be done to many exports: its name on buttons, who may, and what the page is called.

    `make_form` returns the form on which it is decided, with `reason` and `proposal`. `plan_page` takes the place of
    the whole page; it calls `render_bulk`.
    """

    label: Promise
    permission: str
    title: Promise
    is_dangerous: bool = False
    make_form: Callable[[QueryDict | None, BulkAction], Any] = lambda data, _action: ReasonForm(data)
    plan_page: Callable[[HttpRequest, BulkAction], HttpResponseBase] | None = None


BULK_ACTION_TYPES = {
    "cancel": BulkActionType(
        gettext_lazy("Cancel"), "cancel_exportjob", gettext_lazy("Cancel exports"), is_dangerous=True
    ),
    "dismiss": BulkActionType(gettext_lazy("Dismiss"), "dismiss_exportjob", gettext_lazy("Dismiss exports")),
    "replace": BulkActionType(
        gettext_lazy("Replace"),
        "replace_exportjob",
        gettext_lazy("Replace exports"),
        is_dangerous=True,
        make_form=build_bulk_form,
    ),
}
"""By the names under which the server carries them out; the reconciliation app adds its own."""
RESULTS: dict[str, Promise] = {
    **OUTCOMES,
    BUSY: gettext_lazy("Busy; nothing was changed. It can be tried again"),
    ERROR: gettext_lazy("Failed with an internal error; see the worker's log. It can be tried again"),
    SET_ASIDE: gettext_lazy("Dismissed"),
    NOTHING_TO_DO: gettext_lazy("Nothing to dismiss"),
    SENT_AGAIN: gettext_lazy("Replacement created"),
    SENT_BEFORE: gettext_lazy("Already replaced; nothing was changed"),
    NOT_REPLACEABLE: gettext_lazy("Cannot be replaced; nothing was changed"),
}
DONE = (CancellationOutcome.CANCELED_WHILE_QUEUED, SET_ASIDE, SENT_AGAIN)
"""What needs no second look: it comes last in the table."""


@require_POST
def plan_view(request: HttpRequest) -> HttpResponseBase:
    """Store the selected exports, or all that match the posted filter, as an unconfirmed bulk action."""
    verb = request.GET.get("verb", "")
    _require(request, verb)
    chosen_by = None
    if "matching" in request.GET:
        reject_null_characters(request.POST)
        form = ExportFilterForm(request, request.POST)
        rows, chosen_by = form.get_exports(), list(form.describe().values())
    else:
        ids = [each for each in map(as_uuid, request.POST.getlist("job")) if each is not None]
        rows = visible_exports(tenant_scope(request)).filter(any_of("id", ids))
    job_ids = [job_id for job_id, _tenant_id in sort_by_urgency(rows, MOST_EXPORTS)]
    if not job_ids:
        messages.warning(request, _("No exports were selected."))
        return HttpResponseRedirect(reverse("admin:exports_exportjob_changelist"))
    user: Any = request.user
    action = plan(verb, user, job_ids, requested_by=actor_name(user), chosen_by=chosen_by)
    return HttpResponseRedirect(bulk_url(action.id))


def _require(request: HttpRequest, verb: str) -> None:
    """Raise Http404 for an unknown action, and PermissionDenied if the user lacks its permission."""
    if verb not in BULK_ACTION_TYPES:
        raise Http404
    require_permission(request, "exports.view_exportjob")
    require_permission(request, f"exports.{BULK_ACTION_TYPES[verb].permission}")


def bulk_url(action_id: UUID, screen: str = "bulk") -> str:
    """Return the address of one of an action's pages."""
    return reverse(f"admin:exports_exportjob_{screen}", args=[action_id])


@require_http_methods(["GET", "HEAD", "POST"])
def bulk_view(request: HttpRequest, action_id: UUID) -> HttpResponseBase:
    """Show and confirm the plan; after confirmation, show the progress."""
    action = _find(request, action_id)
    if request.method == "POST" or action.confirmed_at is None:
        _require_all_tenants(request, action)
    plan_page = BULK_ACTION_TYPES[action.verb].plan_page
    if action.confirmed_at is None and plan_page is not None:
        return plan_page(request, action)
    form = (
        BULK_ACTION_TYPES[action.verb].make_form(posted_data(request), action) if action.confirmed_at is None else None
    )
    if request.method == "POST" and (form is None or form.is_valid()):
        if form is None:
            retry_busy(action)
        else:
            confirm(action, form.cleaned_data["reason"], form.proposal)
        return HttpResponseRedirect(bulk_url(action.id))
    return _render_progress(request, action) if form is None else _render_plan(request, action, form)


def _require_all_tenants(request: HttpRequest, action: BulkAction) -> None:
    """Raise PermissionDenied if the user has lost access to a tenant since planning the action."""
    if tenant_scope(request).narrow(action.items.all(), "job__tenant_id").count() < action.items.count():
        raise PermissionDenied


def _find(request: HttpRequest, action_id: UUID) -> BulkAction:
    """Return the user's own bulk action. Another user's is treated as missing."""
    user: Any = request.user
    action = BulkAction.objects.filter(id=action_id, user=user).first()
    if action is None:
        if any(request.user.has_perm(f"exports.{verb.permission}") for verb in BULK_ACTION_TYPES.values()):
            raise Http404
        raise PermissionDenied
    _require(request, action.verb)
    return action


def render_bulk(request: HttpRequest, action: BulkAction, template: str, **context: Any) -> TemplateResponse:
    """Return a page about an action."""
    verb = BULK_ACTION_TYPES[action.verb]
    breadcrumbs = [(_("Exports"), reverse("admin:exports_exportjob_changelist"))]
    return render_page(
        request, template, str(verb.title), breadcrumbs, action=action, is_dangerous=verb.is_dangerous, **context
    )


def _render_plan(request: HttpRequest, action: BulkAction, form: ActionForm) -> TemplateResponse:
    """Show which exports were chosen, where they go, and what it would most likely come to."""
    jobs = tenant_scope(request).narrow(ExportJob.objects.filter(id__in=action.items.values("job_id"))).order_by()
    by_place = jobs.values_list("tenant__name", "destination__name").annotate(count=Count("id")).order_by("-count")
    by_status = jobs.annotate(asked=Q(stop_request_id__isnull=False)).values_list("status", "failure_reason", "asked")
    likely: Counter[str] = Counter()
    for status, reason, asked, count in by_status.annotate(count=Count("id")):
        job = ExportJob(status=status, failure_reason=reason)
        likely[_foresee(action.verb, job, stop_requested=asked)] += count
    total = action.items.count()
    return render_bulk(
        request,
        action,
        "admin/exports/bulk/plan.html",
        status=400 if form.errors else 200,
        form=form,
        total=total,
        is_cut=total == MOST_EXPORTS,
        places=list(by_place[:MAX_SHOWN]),
        likely=[(count, RESULTS[outcome]) for outcome, count in likely.most_common()],
        button=_("{} {} exports").format(str(BULK_ACTION_TYPES[action.verb].label), total),
        back=reverse("admin:exports_exportjob_changelist"),
    )


def _foresee(verb: str, job: ExportJob, *, stop_requested: bool) -> str:
    if verb == "dismiss":
        return SET_ASIDE if job.status in DISMISSIBLE_STATUSES else NOTHING_TO_DO
    if verb == "replace":
        return SENT_AGAIN if may_be_replaced(job) else NOT_REPLACEABLE
    return decide(Status(job.status), stop_requested=stop_requested)


def _render_progress(request: HttpRequest, action: BulkAction) -> TemplateResponse:
    counted = action.items.values_list("outcome").annotate(count=Count("id")).order_by("-count")
    counts = dict(counted)
    left = counts.pop(None, 0)
    return render_bulk(
        request,
        action,
        "admin/exports/bulk/progress.html",
        total=left + sum(counts.values()),
        left=left,
        busy=counts.get(BUSY, 0) + counts.get(ERROR, 0),
        counts=[(count, RESULTS[outcome]) for outcome, count in counts.items()],
        rows=[]
        if left
        else [(each, RESULTS[str(each.outcome)]) for each in islice(_results(request, action), MAX_SHOWN)],
        max_shown=MAX_SHOWN,
        table=bulk_url(action.id, "bulk_table"),
    )


def _results(request: HttpRequest, action: BulkAction) -> Iterator[BulkActionItem]:
    """Yield what became of each export still in scope; what needs a second look comes first."""
    items = tenant_scope(request).narrow(action.items.all(), "job__tenant_id")
    items = items.select_related("job__tenant", "job__destination").order_by("outcome", "id")
    yield from items.exclude(outcome__in=DONE).iterator()
    yield from items.filter(outcome__in=DONE).iterator()


@require_safe
def table_view(request: HttpRequest, action_id: UUID) -> HttpResponse:
    """Return each export's outcome as CSV."""
    action, text = _find(request, action_id), io.StringIO()
    writer = csv.writer(text)
    writer.writerow(("export", "tenant", "destination", "outcome", "reason"))
    for item in _results(request, action):
        outcome = RESULTS[item.outcome] if item.outcome else _("Not done yet")
        written = (item.job.tenant.slug, item.job.destination.name, str(outcome), action.reason)
        writer.writerow((item.job_id, *map(escape_formula, written)))
    answer = HttpResponse(text.getvalue(), content_type="text/csv; charset=utf-8")
    answer["Content-Disposition"] = f'attachment; filename="exports-{action.id}.csv"'
    return answer


def describe_unfinished(request: HttpRequest) -> list[Notice]:
    """Return a notice for each of the user's bulk actions that is still running."""
    user: Any = request.user
    unfinished = BulkAction.objects.filter(user=user, confirmed_at__isnull=False, finished_at=None)
    return [
        Notice(
            "blue",
            _("{}: in progress.").format(BULK_ACTION_TYPES[each.verb].title),
            (),
            ((_("Show progress"), bulk_url(each.id)),),
        )
        for each in unfinished.order_by("confirmed_at")
    ]
