"""The pages of a bulk action: its plan, its progress and its results."""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, ClassVar, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db.models import Count, Q, QuerySet
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.urls import reverse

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
from exports.admin.base import navigation
from exports.admin.base.access import current_user, may, require_permission, tenant_scope
from exports.admin.base.formats import render_csv
from exports.admin.base.forms import ActionForm, long_text, posted_data
from exports.admin.base.views import Notice, Page, RecordType, reject_null_characters
from exports.admin.exports.filter_form import ExportFilterForm
from exports.admin.exports.replace import may_be_replaced
from exports.admin.exports.replace_form import ReplaceForm, build_bulk_form
from exports.admin.status_text import OUTCOMES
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
    plan_page: Callable[[HttpRequest, "BulkView"], HttpResponse] | None = None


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


def bulk_url(action_id: UUID, page: str = "bulk") -> str:
    return reverse(f"admin:exports_exportjob_{page}", args=[action_id])


class PlanView(Page[Any]):
    """Stores the selected exports as a bulk action that awaits confirmation."""

    parent = navigation.EXPORTS
    permission = "view_exportjob"
    http_method_names = ["post"]

    def post(self, request: HttpRequest) -> HttpResponse:
        kind = request.GET.get("kind", "")
        if kind not in BULK_ACTION_TYPES:
            raise Http404
        require_permission(request, BULK_ACTION_TYPES[kind].permission)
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
            return HttpResponseRedirect(self.get_back_url())
        action = plan(kind, current_user(request), job_ids, requested_by=self.actor, chosen_by=chosen_by)
        return HttpResponseRedirect(bulk_url(action.id))


class _BulkActionRecords(RecordType[BulkAction]):
    def filter_visible(self, request: HttpRequest) -> QuerySet[BulkAction]:
        """Return the user's own actions. One can span tenants, so its pages narrow the items instead."""
        return BulkAction.objects.filter(user=current_user(request))


class BulkPage(Page[BulkAction]):
    parent = _BulkActionRecords(BulkAction.objects.all(), "items__job__tenant_id", navigation.EXPORTS)
    permission = "view_exportjob"
    title = "{page.kind.title}"

    @property
    def kind(self) -> BulkActionType:
        return BULK_ACTION_TYPES[self.record.kind]

    def check_access(self) -> None:
        if not any(may(self.request, kind.permission) for kind in BULK_ACTION_TYPES.values()):
            raise PermissionDenied
        super().check_access()
        if self.record.kind not in BULK_ACTION_TYPES:  # This process lacks the reconciler role.
            raise Http404
        require_permission(self.request, self.kind.permission)


class BulkView(BulkPage):
    """Shows what a bulk action will do until the user confirms it, and then its progress."""

    def get_shell_context(self) -> dict[str, Any]:
        shared = {"action": self.record, "is_dangerous": self.kind.is_dangerous, "back": self.get_back_url()}
        return super().get_shell_context() | shared

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        return self._render_progress(self.record) if self.record.confirmed_at else self._plan_or_retry(self.request)

    def post(self, request: HttpRequest, **_: Any) -> HttpResponse:
        return self._plan_or_retry(request)

    def _plan_or_retry(self, request: HttpRequest) -> HttpResponse:
        action = self.record
        if tenant_scope(request).narrow(action.items.all(), "job__tenant_id").count() < action.items.count():
            raise PermissionDenied  # The user has lost access to some of the exports.
        if action.confirmed_at:
            retry_busy(action)
        elif self.kind.plan_page:
            return self.kind.plan_page(request, self)
        elif (form := self.kind.make_form(posted_data(request), action)).is_valid():
            confirm(action, form.cleaned_data["reason"], form.proposal)
        else:
            return self._render_plan(action, form)
        return HttpResponseRedirect(bulk_url(action.id))

    def _render_plan(self, action: BulkAction, form: ActionForm) -> HttpResponse:
        jobs = (
            tenant_scope(self.request).narrow(ExportJob.objects.filter(id__in=action.items.values("job_id"))).order_by()
        )
        by_partner = (
            jobs.values_list("tenant__name", "destination__name").annotate(count=Count("id")).order_by("-count")
        )
        by_status = jobs.annotate(stop_requested=Q(stop_request_id__isnull=False)).values_list(
            "status", "failure_reason", "stop_requested"
        )
        expected: Counter[str] = Counter()
        for status, reason, stop_requested, count in by_status.annotate(count=Count("id")):
            job = ExportJob(status=status, failure_reason=reason)
            expected[_predict_outcome(action.kind, job, stop_requested=stop_requested)] += count
        total = action.items.count()
        return self.render_template(
            "admin/exports/bulk/plan.html",
            status=400 if form.errors else 200,
            form=form,
            total=total,
            is_truncated=total == MAX_EXPORTS,
            partners=list(by_partner[:MAX_SHOWN]),
            expected=[(count, RESULTS[outcome]) for outcome, count in expected.most_common()],
            button=f"{self.kind.label} {total} exports",
        )

    def _render_progress(self, action: BulkAction) -> HttpResponse:
        counted = action.items.values_list("outcome").annotate(count=Count("id")).order_by("-count")
        counts = dict(counted)
        left = counts.pop(None, 0)
        results = [] if left else _list_results(self.request, action, MAX_SHOWN)
        return self.render_template(
            "admin/exports/bulk/progress.html",
            total=left + sum(counts.values()),
            left=left,
            busy=counts.get(BUSY, 0) + counts.get(ERROR, 0),
            counts=[(count, RESULTS[outcome]) for outcome, count in counts.items()],
            rows=[(result, RESULTS[str(result.outcome)]) for result in results],
            max_shown=MAX_SHOWN,
            table=bulk_url(action.id, "bulk_table"),
        )


class DownloadResultsView(BulkPage):
    def get(self, *_: Any, **__: Any) -> HttpResponse:
        action = self.record
        rows = [
            (
                each.job_id,
                each.tenant_slug,
                each.partner,
                RESULTS.get(each.outcome or "", "Not done yet"),
                action.reason,
            )
            for each in _list_results(self.request, action)
        ]
        return render_csv(f"exports-{action.id}.csv", [("export", "tenant", "destination", "outcome", "reason"), *rows])


def _predict_outcome(kind: str, job: ExportJob, *, stop_requested: bool) -> str:
    if kind == "dismiss":
        return DISMISSED if job.status in DISMISSIBLE_STATUSES else NOTHING_TO_DO
    if kind == "replace":
        return REPLACED if may_be_replaced(job) else NOT_REPLACEABLE
    return decide(Status(job.status), stop_requested=stop_requested)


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
