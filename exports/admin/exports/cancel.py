"""Pages for requesting an export's cancellation and viewing the request's outcome (invariant I9)."""

from typing import Any, assert_never
from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.template.response import TemplateResponse
from django.views.decorators.http import require_http_methods, require_safe

from exports.access import actor_name
from exports.actions.request_cancellation import (
    Busy,
    BusyCause,
    CancellationInput,
    CancellationResult,
    NotFound,
    Recorded,
    RequestIdReused,
    decide,
    request_cancellation,
)
from exports.admin.exports.action_page import (
    ExportAction,
    export_url,
    render_busy,
    render_export_notice,
    render_export_page,
)
from exports.admin.forms import ActionForm, hidden_uuid, long_text
from exports.admin.request_ids import next_request_query, request_id_for
from exports.admin.status_text import (
    BUSY,
    BUSY_UNKNOWN,
    CANCEL_PROMPTS,
    NOT_FOUND,
    REQUEST_ID_REUSED,
    describe_cancellation,
)
from exports.admin.views import Notice
from exports.models import CancellationRequest, ExportJob
from exports.queries.history import load_history
from exports.states import CancellationOutcome, Status

TITLE = "Cancel this export"


class CancelForm(ActionForm):
    """The form for cancelling an export. If it is submitted twice, the first submission's reason is kept."""

    request_id = hidden_uuid()
    reason = long_text("Reason", required=False, help_text="Shown in the timeline.")


@require_http_methods(["GET", "HEAD", "POST"])
def cancel_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    if request.method != "POST":
        return _render_form(request, job, CancelForm(initial={"request_id": request_id_for(request, "cancel", job.id)}))
    form = CancelForm(request.POST)
    if not form.is_valid():
        return _render_form(request, job, form, status=400)
    cancellation = CancellationInput(
        tenant_id=job.tenant_id,
        job_id=job.id,
        request_id=form.cleaned_data["request_id"],
        requested_by=actor_name(request.user),
        reason=form.cleaned_data["reason"] or None,
    )
    return _respond(request, job, request_cancellation(cancellation))


def _render_form(request: HttpRequest, job: ExportJob, form: CancelForm, *, status: int = 200) -> TemplateResponse:
    effect, button = CANCEL_PROMPTS[decide(Status(job.status), stop_requested=job.stop_request_id is not None)]
    earlier = _find_request(job, request_id_for(request, "cancel", job.id))
    context: dict[str, Any] = {"form": form, "effects": [effect], "button": button, "is_dangerous": True}
    if earlier is not None:
        outcome_url = export_url(job.id, "cancel_outcome", earlier.id)
        new_url = next_request_query(request)
        links = (("Show the outcome", outcome_url), ("Make a new request", new_url))
        context["notice"] = Notice("grey", "You have already made this request.", (), links)
    return render_export_page(request, job, "admin/exports/form.html", TITLE, status=status, **context)


def _respond(request: HttpRequest, job: ExportJob, result: CancellationResult) -> HttpResponseBase:
    match result:
        case Recorded(recorded):
            return HttpResponseRedirect(export_url(job.id, "cancel_outcome", recorded.id))
        case Busy(_, cause):
            message = BUSY if cause is BusyCause.REFUSED else BUSY_UNKNOWN
            return render_busy(request, message, export_url(job.id))
        case RequestIdReused():
            links = (("Make a new request", export_url(job.id, "cancel") + next_request_query(request)),)
            return render_export_notice(request, job, TITLE, Notice("red", REQUEST_ID_REUSED, links=links), status=409)
        case NotFound():
            return render_export_notice(request, job, TITLE, Notice("red", NOT_FOUND), status=404)
        case _:
            assert_never(result)


@require_safe
def outcome_view(request: HttpRequest, job: ExportJob, request_id: UUID) -> TemplateResponse:
    recorded = _find_request(job, request_id)
    if recorded is None:
        raise Http404
    history = load_history(job)
    return render_export_page(
        request,
        job,
        "admin/exports/cancel_outcome.html",
        "Cancellation request",
        history=history,
        notice=describe_cancellation(recorded, history),
        cancellation=recorded,
        explains_status=recorded.outcome not in {CancellationOutcome.TOO_LATE, CancellationOutcome.ALREADY_ENDED},
    )


def _find_request(job: ExportJob, request_id: UUID) -> CancellationRequest | None:
    return CancellationRequest.objects.filter(tenant_id=job.tenant_id, id=request_id, job_id=job.id).first()


CANCEL = ExportAction(
    name="cancel",
    label="Cancel",
    permission="cancel_exportjob",
    view=cancel_view,
    is_offered=lambda job: job.status in {Status.QUEUED, Status.RUNNING},
    is_dangerous=True,
    pages=(("<uuid:request_id>/", "cancel_outcome", outcome_view),),
)
