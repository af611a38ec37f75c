"""The page that requests an export's cancellation. The export's own page shows the outcome (invariant I9)."""

from typing import Any, assert_never
from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from exports.access import actor_name
from exports.actions.request_cancellation import (
    Busy,
    BusyCause,
    CancellationInput,
    NotFound,
    Recorded,
    RequestIdReused,
    decide,
    request_cancellation,
)
from exports.admin.base.access import may
from exports.admin.base.forms import ActionForm, hidden_uuid, long_text
from exports.admin.base.request_ids import next_request_query, request_id_for
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import (
    ExportAction,
    export_url,
    render_busy,
)
from exports.admin.exports.situations import Situation
from exports.admin.status_text import (
    BUSY,
    BUSY_UNKNOWN,
    CANCEL_PROMPTS,
    REQUEST_ID_REUSED,
    describe_cancellation,
    describe_remainder,
)
from exports.models import CancellationRequest, ExportJob
from exports.queries.exports import as_uuid
from exports.queries.history import History
from exports.states import Status

OUTCOME_PARAMETER = "cancellation"


class CancelForm(ActionForm):
    """The form for cancelling an export. If it is submitted twice, the first submission's reason is kept."""

    request_id = hidden_uuid()
    reason = long_text("Reason", required=False, help_text="Shown in the timeline.")


def may_cancel(request: HttpRequest, job: ExportJob) -> bool:
    is_own_replacement = job.replaces_job_id is not None and job.created_by == actor_name(request.user)
    return is_own_replacement or may(request, "cancel_exportjob")


def outcome_url(job_id: UUID, request_id: UUID) -> str:
    """Return the export's page with a request's outcome. Unlike a message, this cannot end up in another tab."""
    return f"{export_url(job_id)}?{OUTCOME_PARAMETER}={request_id}"


def describe_outcome(request: HttpRequest, history: History) -> Notice | None:
    """Describe the cancellation request in an `outcome_url()`, if it is the user's own."""
    request_id = as_uuid(request.GET.get(OUTCOME_PARAMETER, ""))
    if request_id is None:
        return None
    recorded = _find_request(history.job, request_id)
    if recorded is None or recorded.requested_by != actor_name(request.user):
        return None
    return describe_cancellation(recorded, history)


class CancelView(ExportAction):
    name = "cancel"
    label = "Cancel"
    permission = "view_exportjob"  # The rest depends on the export.
    stale_guard = StaleGuard.NONE  # Every request is recorded, however late (I9).
    template_name = "admin/exports/cancel.html"
    form_class = CancelForm
    title = "Cancel this export"
    nothing_done = "Nothing was cancelled"

    @classmethod
    def accepts(cls, request: HttpRequest, situation: Situation) -> bool:
        # The page also records a request that comes too late (invariant I9), but that is not worth offering.
        job = situation.job
        has_effect = job.status in {Status.QUEUED, Status.RUNNING} and job.stop_request_id is None
        return has_effect and may_cancel(request, job)

    def check_access(self) -> None:
        super().check_access()
        if not may_cancel(self.request, self.record):
            raise PermissionDenied

    def get_initial(self) -> dict[str, Any]:
        return {"request_id": request_id_for(self.request, "cancel", self.record.id)}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        job = self.record
        outcome = decide(Status(job.status), stop_requested=job.stop_request_id is not None)
        effect, button = CANCEL_PROMPTS[outcome]

        if earlier := _find_request(job, self.get_initial()["request_id"]):
            links = (
                ("Show the outcome", outcome_url(job.id, earlier.id)),
                ("Make a new request", next_request_query(self.request)),
            )
            kwargs["notice"] = Notice("grey", "You have already made this request.", (), links)

        effects = [effect, *describe_remainder(self.history)]
        return super().get_context_data(effects=effects, button=button, **kwargs)

    def act(self, form: CancelForm) -> HttpResponse:
        job = self.record
        cancellation = CancellationInput(
            tenant_id=job.tenant_id,
            job_id=job.id,
            request_id=form.cleaned_data["request_id"],
            requested_by=self.actor,
            reason=form.cleaned_data["reason"] or None,
        )
        match request_cancellation(cancellation):
            case Recorded(recorded):
                return redirect(outcome_url(job.id, recorded.id))
            case Busy(cause=BusyCause.REFUSED):
                return render_busy(self.request, BUSY, export_url(job.id))
            case Busy():
                return render_busy(self.request, BUSY_UNKNOWN, export_url(job.id))
            case RequestIdReused():
                links = (("Make a new request", export_url(job.id, "cancel") + next_request_query(self.request)),)
                return self.render_notice(Notice("red", REQUEST_ID_REUSED, links=links))
            case NotFound():
                return self.render_not_found()
            case result:
                assert_never(result)


def _find_request(job: ExportJob, request_id: UUID) -> CancellationRequest | None:
    return CancellationRequest.objects.filter(tenant_id=job.tenant_id, id=request_id, job_id=job.id).first()
