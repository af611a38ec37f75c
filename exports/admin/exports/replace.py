"""Pages for replacing an export, and for recording that a partner allows a file to be overwritten.

See invariant I8.
"""

from typing import Any, assert_never
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.utils.html import format_html
from django.views.decorators.http import require_http_methods

from exports.access import actor_name
from exports.actions import create_replacement as action
from exports.actions.create_export import Created, IdReused, Repeated, ResultUnknown
from exports.actions.record_agreement import Agreement, AgreementRecorded, ReferenceReused, record_agreement
from exports.admin.exports.action_page import (
    ExportAction,
    export_url,
    render_busy,
    render_export_notice,
    render_export_page,
    repeat_url,
)
from exports.admin.exports.cancel import CANCEL
from exports.admin.exports.replace_form import ReplaceForm, build_form
from exports.admin.forms import ActionForm, long_text, past_time, posted_data, short_text
from exports.admin.request_ids import next_request_query, request_id_for
from exports.admin.status_text import BUSY_UNKNOWN, NOT_FOUND, REQUEST_ID_REUSED, describe_status
from exports.admin.views import Notice
from exports.contracts.versions import find_contract
from exports.models import ExportJob
from exports.queries.history import History, load_history
from exports.states import REPLACEABLE_FAILURES, Status

TITLE = "Replace this export"


@require_http_methods(["GET", "HEAD", "POST"])
def replace_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    """Show the replacement form, or create the replacement export.

    If the given export is itself a replacement, the original export is replaced instead.
    """
    original = action.find_original(job.tenant_id, job.id)
    assert original is not None, "an export that was found has an original"  # noqa: S101 - guaranteed by a foreign key
    history = load_history(original)
    # The ID changes with each replacement, so that a failed one can be followed by another.
    request_id = request_id_for(request, "replace", f"{original.id}:{len(history.related)}")
    form = build_form(posted_data(request), history, request_id, request.GET.get("agreement", ""))
    if form.is_valid():
        return _replace(request, job, form)
    if notice := _find_obstacle(request, history):
        return render_export_notice(request, job, TITLE, notice, status=409 if form.is_bound else 200)
    return _render_form(request, job, form)


def _render_form(request: HttpRequest, job: ExportJob, form: ReplaceForm) -> HttpResponseBase:
    context: dict[str, Any] = {"form": form, "button": "Replace", "is_dangerous": not form.is_unsent}
    status = 400 if form.errors else 200
    return render_export_page(request, job, "admin/exports/replace.html", TITLE, status=status, **context)


def _replace(request: HttpRequest, job: ExportJob, form: ReplaceForm) -> HttpResponseBase:
    replacement = action.ReplacementRequest(
        tenant_id=form.original.tenant_id,
        replaced_job_id=form.original.id,
        decided_by=actor_name(request.user),
        reason=form.cleaned_data["reason"],
        answers=form.get_answers(),
        overwrite_agreement_ref=form.cleaned_data["agreement"] or None,
        job_id=form.cleaned_data["request_id"],
        from_console=True,
    )
    match action.create_replacement(replacement):
        case Created(created) | Repeated(created):
            messages.success(request, "The replacement was created.")
            return HttpResponseRedirect(export_url(created.id))
        case action.JustificationRequired() | action.AgreementNotFound():  # changed after form validation
            links = (("Start again", request.path),)
            notice = Notice("amber", "The records have changed. No replacement was created.", links=links)
        case action.NotReplaceable():
            notice = _describe_not_replaceable(ExportJob.objects.get(id=form.original.id))
        case action.ReplacementRefused(reason):
            notice = _describe_refusal(request, job, reason)
        case action.ReplacementExists(other_id):
            notice = _describe_existing(request, other_id)
        case IdReused():
            links = (("Make a new request", request.path + next_request_query(request)),)
            notice = Notice("red", REQUEST_ID_REUSED, links=links)
        case action.OriginalNotFound():
            return render_export_notice(request, job, TITLE, Notice("red", NOT_FOUND), status=404)
        case ResultUnknown():
            return render_busy(request, BUSY_UNKNOWN, export_url(job.id))
        case result:
            assert_never(result)
    return render_export_notice(request, job, TITLE, notice, status=409)


def may_be_replaced(job: ExportJob) -> bool:
    """Return whether the export's status allows a replacement.

    The SQL statement that creates the replacement repeats this check under a row lock.
    """
    return job.status == Status.OUTCOME_UNKNOWN or job.failure_reason in REPLACEABLE_FAILURES


def _is_offered(job: ExportJob) -> bool:
    if not may_be_replaced(job) or job.destination.is_download:
        return False
    contract = find_contract(job.destination.active_contract_id)
    return contract is None or not contract.is_sequential


def _find_obstacle(request: HttpRequest, original: History) -> Notice | None:
    if not may_be_replaced(original.job):
        return _describe_not_replaceable(original.job)
    if original.replacement is not None:
        return _describe_existing(request, original.replacement.id)
    reason = action.find_refusal(original.job)
    return _describe_refusal(request, original.job, reason) if reason else None


def _describe_refusal(request: HttpRequest, job: ExportJob, reason: str) -> Notice:
    url = repeat_url(job)
    links = (("New export", url),) if request.user.has_perm("exports.add_exportjob") else ()
    return Notice("amber", reason, links=links)


def _describe_not_replaceable(original: ExportJob) -> Notice:
    status = format_html("The original export: {}", describe_status(load_history(original)).text)
    links = (("Open the original export", export_url(original.id)),)
    return Notice("amber", "This export cannot be replaced.", (status,), links)


def _describe_existing(request: HttpRequest, other_id: UUID | None) -> Notice:
    if other_id is None:
        return Notice("amber", "Another replacement has just ended. Check its outcome before you try again.")
    links = [("Open the replacement", export_url(other_id))]
    if CANCEL.is_allowed(request):
        links.append(("Cancel the replacement", export_url(other_id, "cancel")))
    return Notice("amber", "This export already has a replacement.", links=tuple(links))


class AgreementForm(ActionForm):
    ref = short_text("Reference", help_text="For example, a ticket number.")
    agreed_by = short_text("Who at the partner agreed?", help_text="Name and role.")
    agreed_at = past_time("When?")
    under_contract = long_text("What was agreed, and under which contract?")


@require_http_methods(["GET", "HEAD", "POST"])
def agreement_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    form = AgreementForm(posted_data(request))
    if form.is_valid():
        agreement = Agreement(
            tenant_id=job.tenant_id,
            destination_id=job.destination_id,
            recorded_by=actor_name(request.user),
            **form.cleaned_data,
        )
        match record_agreement(agreement):
            case AgreementRecorded(ref):
                messages.success(request, "The agreement was recorded and is selected below.")
                return HttpResponseRedirect(f"{export_url(job.id, 'replace')}?{urlencode({'agreement': ref})}")
            case ReferenceReused():
                form.add_error("ref", "Another agreement has this reference. Use another one.")
    return render_export_page(
        request,
        job,
        "admin/exports/form.html",
        "Record an overwrite agreement",
        status=400 if form.errors else 200,
        form=form,
        effects=["The agreement is saved permanently. Only a replacement that selects it may overwrite a file."],
        button="Record agreement",
        back=export_url(job.id, "replace"),
    )


REPLACE = ExportAction(
    name="replace",
    label="Replace",
    permission="replace_exportjob",
    view=replace_view,
    is_offered=_is_offered,
    pages=(("agreement/", "replace_agreement", agreement_view),),
)
