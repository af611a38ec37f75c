"""The pages of a bulk action: its plan, its progress and its results."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import ImproperlyConfigured, PermissionDenied
from django.db.models import Count, OuterRef, Q, QuerySet, Subquery
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse

from exports.actions.bulk_action import (
    ALREADY_REPLACED,
    BEFORE_UPGRADE,
    BUSY,
    CANCELLED_TOO_LATE,
    DISMISSED,
    DISPUTED,
    ERROR,
    GIVEN_UP,
    MAX_EXPORTS,
    MAY_HAVE_ARRIVED,
    NAME_TAKEN,
    NEEDS_APPROVER,
    NOT_ALLOWED,
    NOT_REPLACEABLE,
    NOT_TICKED,
    NOTHING_TO_DO,
    RECORDS_CHANGED,
    REPLACED,
    SAME_MAILING,
    DismissalProposal,
    confirm,
    may_perform,
    plan,
    retry_busy,
)
from exports.actions.dismiss_export import summarize_problem
from exports.admin.base import navigation
from exports.admin.base.access import current_user, tenant_scope
from exports.admin.base.formats import counted, render_csv
from exports.admin.base.forms import MAX_REASON_LENGTH, ActionForm, long_text, posted_data, short_text
from exports.admin.base.lists import PAGE_SIZE
from exports.admin.base.stale_forms import StaleGuard, get_shown_digest, is_stale, refuse_stale_form
from exports.admin.base.views import Notice, Page, RecordType, reject_null_characters
from exports.admin.exports.bulk_cancel import (
    ProspectGroup,
    Row,
    announce_withdrawals,
    group_by_prospect,
    list_missed_replacements,
    list_recalled,
)
from exports.admin.exports.bulk_replace import BulkReplaceForm, ReplacementPlan, plan_replacements
from exports.admin.exports.dismiss import NOTHING_ELSE_CHANGES
from exports.admin.exports.filter_form import ExportFilterForm
from exports.admin.exports.next_steps import NextSteps, list_next_steps
from exports.admin.exports.situations import Situation
from exports.admin.status_text import OUTCOMES
from exports.models import BulkAction, CreationRequest, ExportJob
from exports.operations import health
from exports.queries.exports import any_of, as_uuid, sort_by_urgency, visible_exports
from exports.states import CancellationOutcome, Status

MAX_SHOWN = 200
"""The maximum number of results shown on a bulk action's page. The CSV download has all results."""


class ReasonForm(ActionForm):
    reason = long_text("Reason", help_text="Shown in each export's timeline.")


class CancelReasonForm(ReasonForm):
    reason = short_text("Reason", required=False, max_length=MAX_REASON_LENGTH)


@dataclass(frozen=True, slots=True)
class BulkActionType:
    """An action that can be applied to many exports.

    Attributes:
        plan_page: Shows what the action will do, and takes the user's confirmation.
        stale_guard: What keeps that confirmation from covering more than the page showed.
        read_state: Returns what the confirmation relies on, for `StaleGuard.STATE`.
        result_page: Takes the place of the table of results once every export is processed, unless it returns None.
    """

    label: str
    title: str
    plan_page: Callable[[HttpRequest, BulkView], HttpResponse]
    stale_guard: StaleGuard
    read_state: Callable[[BulkView], object] | None = None
    is_dangerous: bool = False
    result_page: Callable[[HttpRequest, BulkView], HttpResponse | None] | None = None

    def __post_init__(self) -> None:
        if (self.stale_guard is StaleGuard.STATE) != (self.read_state is not None):
            raise ImproperlyConfigured(
                f"“{self.title}” must have both `StaleGuard.STATE` and `read_state`, or neither."
            )


RESULTS: dict[str, str] = {
    **OUTCOMES,
    BUSY: "Not confirmed, because the export or the database was busy. It can be tried again",
    ERROR: "Failed with an internal error, which is in the log. It can be tried again",
    NOT_ALLOWED: "Skipped, because the user who confirmed this action has lost access",
    DISMISSED: "Dismissed",
    NOTHING_TO_DO: "Nothing to dismiss",
    REPLACED: "Replacement created",
    ALREADY_REPLACED: "Already replaced; nothing was changed",
    NOT_REPLACEABLE: "Cannot be replaced; nothing was changed",
    NEEDS_APPROVER: "May have arrived, so only an approver can replace it",
    SAME_MAILING: "Skipped, because another export has the same selection",
    GIVEN_UP: "Skipped, because it was dismissed. Its own page says why",
    DISPUTED: "Skipped, because its record is disputed. Review it individually",
    CANCELLED_TOO_LATE: "Skipped, because someone tried to cancel it. Review it individually",
    NAME_TAKEN: "Skipped, because the name of its last replacement was taken. Review it individually",
    MAY_HAVE_ARRIVED: "Skipped, because it may have arrived. Its own page says what to do",
    NOT_TICKED: "Skipped, because you did not tick it",
    BEFORE_UPGRADE: "Skipped, because an upgrade came first. Start again under Needs attention",
    RECORDS_CHANGED: "Skipped, because its records have changed since you confirmed. Review it individually",
}
SUCCESSFUL_OUTCOMES = (CancellationOutcome.CANCELED_WHILE_QUEUED, DISMISSED, REPLACED)
"""The outcomes that count as successful. A bulk action's page lists them last."""
DISMISSAL_HEADINGS = {
    DISMISSED: "To be dismissed",
    DISPUTED: "Disputed, so left for you to review individually",
    NOTHING_TO_DO: "Nothing to dismiss",
}
"""The expected outcomes of a bulk dismissal, in the order in which its confirmation lists them."""


def find_bulk_actions(request: HttpRequest) -> dict[str, BulkActionType]:
    """Return the entries of `BULK_ACTION_TYPES` that the user may perform."""
    user = current_user(request)
    return {kind: action_type for kind, action_type in BULK_ACTION_TYPES.items() if may_perform(user, kind)}


def bulk_url(action_id: UUID, page: str = "bulk") -> str:
    return reverse(f"admin:exports_exportjob_{page}", args=[action_id])


class PlanView(Page[Any]):
    """Stores the selected exports as a bulk action that awaits confirmation."""

    parent = navigation.EXPORTS
    permission = "view_exportjob"
    stale_guard = StaleGuard.NONE  # A confirmation follows.
    http_method_names = ["post"]

    def post(self, request: HttpRequest) -> HttpResponse:
        kind = request.GET.get("kind", "")
        if kind not in BULK_ACTION_TYPES:
            raise Http404
        if kind not in find_bulk_actions(request):
            raise PermissionDenied

        chosen_by = None
        if "matching" in request.GET:
            reject_null_characters(request.POST)
            form = ExportFilterForm(request, request.POST)
            rows = form.get_exports()
            chosen_by = list(form.describe().values())
        else:
            posted = " ".join(request.POST.getlist("job"))  # A button of "Needs attention" has several in one value.
            ids = list(filter(None, map(as_uuid, posted.split())))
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
        if not find_bulk_actions(self.request):
            raise PermissionDenied
        super().check_access()
        if self.record.kind not in BULK_ACTION_TYPES:  # This process lacks the reconciler role.
            raise Http404
        if self.record.kind not in find_bulk_actions(self.request):
            raise PermissionDenied


class BulkView(BulkPage):
    """Shows what a bulk action will do until the user confirms it, and then its progress."""

    stale_guard = StaleGuard.CUSTOM  # Each `BulkActionType` declares its own.
    shown_state = ""

    def get_shell_context(self) -> dict[str, Any]:
        shared = {"action": self.record, "is_dangerous": self.kind.is_dangerous, "back": self.get_back_url()}
        return super().get_shell_context() | shared | {"shown_state": self.shown_state}

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        if self.record.confirmed_at:
            return self._render_progress(self.record)
        return self._plan_or_retry(self.request)

    def post(self, request: HttpRequest, **_: Any) -> HttpResponse:
        return self._plan_or_retry(request)

    def _plan_or_retry(self, request: HttpRequest) -> HttpResponse:
        action = self.record
        visible = tenant_scope(request).narrow(action.items.all(), "job__tenant_id")
        if visible.count() < action.items.count():
            raise PermissionDenied  # The user has lost access to some of the exports.

        if action.confirmed_at:
            if "retry" not in request.POST:
                messages.warning(request, "This was already confirmed, so the form changed nothing more.")
            retry_busy(action)
            return HttpResponseRedirect(bulk_url(action.id))
        if self.kind.read_state:
            state = self.kind.read_state(self)
            if is_stale(request, state):
                return refuse_stale_form(request, bulk_url(action.id))
            self.shown_state = get_shown_digest(request, state)
        return self.kind.plan_page(request, self)

    @property
    def jobs(self) -> QuerySet[ExportJob]:
        return visible_exports(tenant_scope(self.request)).filter(id__in=self.record.items.values("job_id")).order_by()

    @cached_property
    def steps(self) -> list[NextSteps]:
        return list_next_steps(self.request, list(self.jobs))

    @cached_property
    def replacements(self) -> ReplacementPlan:
        return plan_replacements(self.steps)

    def _render_progress(self, action: BulkAction) -> HttpResponse:
        by_outcome = action.items.values_list("outcome").annotate(count=Count("id")).order_by("-count")
        counts = dict(by_outcome)
        left = counts.pop(None, 0)
        busy = counts.get(BUSY, 0) + counts.get(ERROR, 0)
        if self.kind.result_page and not (left or busy) and (response := self.kind.result_page(self.request, self)):
            return response

        results = [] if left else _list_results(self.request, action, MAX_SHOWN)
        too_late = self.jobs.filter(id__in=action.items.filter(outcome=CancellationOutcome.TOO_LATE).values("job_id"))
        ended = action.items.filter(outcome=CancellationOutcome.ALREADY_ENDED).values("job_id")
        has_cancelled = not left and not counts.keys().isdisjoint(CancellationOutcome)
        return self.render_template(
            "admin/exports/bulk/progress.html",
            recalled=list_recalled(self.request, too_late) if CancellationOutcome.TOO_LATE in counts else None,
            replaced=list_missed_replacements(self.request, self.jobs) if has_cancelled else None,
            withdrawal=announce_withdrawals(self.jobs.filter(id__in=ended)) if has_cancelled else "",
            total=left + sum(counts.values()),
            left=left,
            outage=_find_outage() if left else None,
            busy=busy,
            counts=[(count, RESULTS[outcome]) for outcome, count in counts.items()],
            rows=results,
            max_shown=MAX_SHOWN,
            table=bulk_url(action.id, "bulk_table"),
        )


def _plan_cancellations(request: HttpRequest, page: BulkView) -> HttpResponse:
    form = CancelReasonForm(posted_data(request))
    if form.is_valid():  # None is skipped, because every request to cancel is recorded (invariant I9).
        confirm(page.record, form.cleaned_data["reason"])
        return HttpResponseRedirect(bulk_url(page.record.id))

    prospects = group_by_prospect(request, page.jobs)
    return _render_plan(page, "admin/exports/bulk/cancel.html", form, prospects=prospects, title=prospects.title)


def _read_replacements(page: BulkView) -> object:
    return page.replacements.read_state()


def _plan_replacements(request: HttpRequest, page: BulkView) -> HttpResponse:
    form = BulkReplaceForm(posted_data(request), page.replacements)
    if form.is_valid():
        reason = form.cleaned_data["reason"]
        confirm(page.record, reason, proposals=form.build_proposals(), skipped=form.list_skipped())
        return HttpResponseRedirect(bulk_url(page.record.id))

    return _render_plan(
        page,
        "admin/exports/bulk/replace.html",
        form,
        title="Send replacements?" if page.replacements.offered else "No replacement can be sent from here",
    )


def _propose_dismissals(page: BulkView) -> dict[UUID, DismissalProposal]:
    dismissible = [steps.situation for steps in page.steps if _predict_dismissal(steps) == DISMISSED]
    dismissible.sort(key=lambda situation: situation.job.id)  # The digest depends on the order.
    return {
        situation.job.id: DismissalProposal(problem=summarize_problem(situation.history)) for situation in dismissible
    }


def _plan_dismissals(request: HttpRequest, page: BulkView) -> HttpResponse:
    outcomes = {steps.situation.job.id: _predict_dismissal(steps) for steps in page.steps}
    form = ReasonForm(posted_data(request))
    if form.is_valid():
        skipped = {job_id: outcome for job_id, outcome in outcomes.items() if outcome != DISMISSED}
        confirm(page.record, form.cleaned_data["reason"], proposals=_propose_dismissals(page), skipped=skipped)
        return HttpResponseRedirect(bulk_url(page.record.id))

    by_outcome: dict[str, list[Situation]] = {outcome: [] for outcome in DISMISSAL_HEADINGS}
    for steps in page.steps:
        outcome = outcomes[steps.situation.job.id]
        by_outcome[outcome].append(steps.situation)
    dismissed = by_outcome[DISMISSED]
    return _render_plan(
        page,
        "admin/exports/bulk/dismiss.html",
        form,
        groups=[
            _build_dismissal_group(outcome, situations) for outcome, situations in by_outcome.items() if situations
        ],
        effects=list(_list_dismissal_effects(dismissed)),
        button=f"Dismiss {counted(len(dismissed), 'export')}" if dismissed else "",
        title=page.kind.title if dismissed else "Nothing here can be dismissed",
    )


def _build_dismissal_group(outcome: str, situations: list[Situation]) -> ProspectGroup:
    total = len(situations)
    newest = sorted(situations, key=lambda situation: situation.job.created_at, reverse=True)[:PAGE_SIZE]
    return ProspectGroup(f"{DISMISSAL_HEADINGS[outcome]} ({total:,})", total, [Row(situation) for situation in newest])


def _list_dismissal_effects(dismissed: list[Situation]) -> Iterator[str]:
    if not dismissed:
        return
    yield "Dismissed exports leave Needs attention for everyone. You can undo this on each export's page."
    if unknown := [situation for situation in dismissed if situation.job.status == Status.OUTCOME_UNKNOWN]:
        yield f"That includes {counted(len(unknown), 'export')} whose outcome is unknown."
    if any(situation.recall or situation.open_duplicate for situation in dismissed):
        yield "An export that was cancelled too late or sent twice stays there until someone has answered its warning."
    yield NOTHING_ELSE_CHANGES


def _render_plan(page: BulkView, template: str, form: ActionForm, **context: Any) -> HttpResponse:
    partners = page.jobs.values_list("tenant__name", "destination__name")
    by_partner = partners.annotate(count=Count("id")).order_by("-count")
    total = page.record.items.count()
    return page.render_template(
        template,
        status=400 if form.is_bound else 200,
        form=form,
        total=total,
        is_truncated=total == MAX_EXPORTS,
        partners=list(by_partner[:MAX_SHOWN]) if total > PAGE_SIZE else [],
        **context,
    )


BULK_ACTION_TYPES = {
    "cancel": BulkActionType(
        "Cancel",
        "Cancel exports",
        _plan_cancellations,
        StaleGuard.NONE,  # A request is recorded for each export, whatever has become of it.
        is_dangerous=True,
    ),
    "dismiss": BulkActionType("Dismiss", "Dismiss exports", _plan_dismissals, StaleGuard.STATE, _propose_dismissals),
    "replace": BulkActionType("Replace", "Replace exports", _plan_replacements, StaleGuard.STATE, _read_replacements),
}
"""Maps each value of `BulkAction.kind` to its action type. The reconciliation app adds one more entry."""


class DownloadResultsView(BulkPage):
    def get(self, *_: Any, **__: Any) -> HttpResponse:
        action = self.record
        rows = [("export", "tenant", "destination", "outcome", "reason")]
        for result in _list_results(self.request, action):
            rows.append((str(result.job_id), result.tenant_slug, result.partner, result.text, action.reason))
        return render_csv(f"exports-{action.id}.csv", rows)


def _find_outage() -> health.Outage | None:
    return health.find_obstacle(health.Work.BULK_ACTIONS, health.find_outages(health.check_components()))


def _predict_dismissal(steps: NextSteps) -> str:
    """Skip an export whose own page does not offer "Dismiss", or has a warning to read first."""
    if steps.situation.is_dismissed or not steps.is_offered("dismiss"):
        return NOTHING_TO_DO
    return DISPUTED if steps.situation.is_disputed else DISMISSED


@dataclass(frozen=True, slots=True)
class Result:
    """The result of a bulk action for one export.

    The `outcome` attribute is None until the export is processed.
    """

    job_id: UUID
    tenant_slug: str
    tenant: str
    partner: str
    outcome: str | None
    name: str | None
    created_at: datetime
    original_id: UUID | None

    @property
    def text(self) -> str:
        if self.outcome is None:
            return "Not done yet"
        return RESULTS[self.outcome]


def _list_results(request: HttpRequest, action: BulkAction, limit: int | None = None) -> list[Result]:
    """Return the result for each export in a bulk action, with successes last.

    Only exports in the user's tenants are included.
    """
    items = tenant_scope(request).narrow(action.items.all(), "job__tenant_id")
    is_done = Q(outcome__in=SUCCESSFUL_OUTCOMES, outcome__isnull=False)
    name = CreationRequest.objects.filter(job_id=OuterRef("job_id")).values("name")
    ordered = items.annotate(name=Subquery(name)).alias(is_done=is_done).order_by("is_done", "outcome", "id")
    rows = ordered.values_list(
        "job_id",
        "job__tenant__slug",
        "job__tenant__name",
        "job__destination__name",
        "outcome",
        "name",
        "job__created_at",
        "job__replaces_job_id",
    )
    return [Result(*row) for row in rows[:limit]]


def describe_unfinished(request: HttpRequest) -> list[Notice]:
    user = current_user(request)
    unfinished = BulkAction.objects.filter(user=user, confirmed_at__isnull=False, finished_at=None)
    notices = []
    for action in unfinished.order_by("confirmed_at"):
        title = BULK_ACTION_TYPES[action.kind].title
        link = ("Show progress", bulk_url(action.id))
        notices.append(Notice("blue", f"{title}: in progress.", links=(link,)))
    return notices
