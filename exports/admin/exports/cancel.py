"""Pages for requesting an export's cancellation and viewing the request's outcome (invariant I9)."""

from typing import Any, assert_never
from uuid import UUID

from django.http import Http404, HttpResponse
from django.shortcuts import redirect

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
from exports.admin.base.forms import ActionForm, hidden_uuid, long_text
from exports.admin.base.request_ids import next_request_query, request_id_for
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import (
    ExportAction,
    ExportPage,
    export_url,
    render_busy,
)
from exports.admin.status_text import (
    BUSY,
    BUSY_UNKNOWN,
    CANCEL_PROMPTS,
    REQUEST_ID_REUSED,
    describe_cancellation,
)
from exports.models import CancellationRequest, ExportJob
from exports.states import CancellationOutcome, Status


class CancelForm(ActionForm):
    """The form for cancelling an export. If it is submitted twice, the first submission's reason is kept."""

    request_id = hidden_uuid()
    reason = long_text("Reason", required=False, help_text="Shown in the timeline.")


class OutcomeView(ExportPage):
    permission = "cancel_exportjob"
    template_name = "admin/exports/cancel_outcome.html"
    title = "Cancellation request"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        recorded = _find_request(self.record, self.kwargs["request_id"])
        if recorded is None:
            raise Http404
        return super().get_context_data(
            history=self.history,
            notice=describe_cancellation(recorded, self.history),
            cancellation=recorded,
            explains_status=recorded.outcome not in {CancellationOutcome.TOO_LATE, CancellationOutcome.ALREADY_ENDED},
            **kwargs,
        )


class CancelView(ExportAction):
    name = "cancel"
    label = "Cancel"
    permission = "cancel_exportjob"
    form_class = CancelForm
    title = "Cancel this export"
    is_dangerous = True
    subpages = (("<uuid:request_id>/", OutcomeView, "cancel_outcome"),)

    @staticmethod
    def is_offered(job: ExportJob) -> bool:
        return job.status in {Status.QUEUED, Status.RUNNING}

    def get_initial(self) -> dict[str, Any]:
        return {"request_id": request_id_for(self.request, "cancel", self.record.id)}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        job = self.record
        effect, button = CANCEL_PROMPTS[decide(Status(job.status), stop_requested=job.stop_request_id is not None)]
        if earlier := _find_request(job, self.get_initial()["request_id"]):
            outcome_url = export_url(job.id, "cancel_outcome", earlier.id)
            links = (("Show the outcome", outcome_url), ("Make a new request", next_request_query(self.request)))
            kwargs["notice"] = Notice("grey", "You have already made this request.", (), links)
        return super().get_context_data(effects=[effect], button=button, **kwargs)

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
                return redirect(export_url(job.id, "cancel_outcome", recorded.id))
            case Busy(_, cause):
                return render_busy(
                    self.request, BUSY if cause is BusyCause.REFUSED else BUSY_UNKNOWN, export_url(job.id)
                )
            case RequestIdReused():
                links = (("Make a new request", export_url(job.id, "cancel") + next_request_query(self.request)),)
                return self.render_notice(Notice("red", REQUEST_ID_REUSED, links=links))
            case NotFound():
                return self.render_not_found()
            case result:
                assert_never(result)


def _find_request(job: ExportJob, request_id: UUID) -> CancellationRequest | None:
    return CancellationRequest.objects.filter(tenant_id=job.tenant_id, id=request_id, job_id=job.id).first()
