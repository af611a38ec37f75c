"""Pages for replacing an export, and for recording that a partner allows a file to be overwritten.

See invariant I8.
"""

from functools import cached_property
from typing import Any, assert_never
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.html import format_html

from exports.actions import create_replacement as action
from exports.actions.create_export import Created, IdReused, Repeated, ResultUnknown
from exports.actions.record_agreement import Agreement, AgreementRecorded, ReferenceReused, record_agreement
from exports.admin.base.access import may
from exports.admin.base.forms import ActionForm, long_text, past_time, posted_data, short_text
from exports.admin.base.request_ids import next_request_query, request_id_for
from exports.admin.base.views import FormPage, Notice
from exports.admin.exports.action_page import (
    ExportAction,
    ExportPage,
    export_url,
    render_busy,
    repeat_url,
)
from exports.admin.exports.cancel import CancelView
from exports.admin.exports.replace_form import ReplaceForm, build_form
from exports.admin.status_text import BUSY_UNKNOWN, REQUEST_ID_REUSED, describe_status
from exports.contracts.versions import read_contract
from exports.models import ExportJob
from exports.queries.history import History, load_history
from exports.states import REPLACEABLE_FAILURES, Status


def may_be_replaced(job: ExportJob) -> bool:
    """Return whether the export's status allows a replacement.

    The SQL statement that creates the replacement repeats this check under a row lock.
    """
    return job.status == Status.OUTCOME_UNKNOWN or job.failure_reason in REPLACEABLE_FAILURES


def _find_obstacle(request: HttpRequest, original: History) -> Notice | None:
    if not may_be_replaced(original.job):
        return _describe_not_replaceable(original.job)
    if original.replacement is not None:
        return _describe_existing(request, original.replacement.id)
    reason = action.find_refusal(original.job)
    return _describe_refusal(request, original.job, reason) if reason else None


def _describe_refusal(request: HttpRequest, job: ExportJob, reason: str) -> Notice:
    url = repeat_url(job)
    links = (("New export", url),) if may(request, "add_exportjob") else ()
    return Notice("amber", reason, links=links)


def _describe_not_replaceable(original: ExportJob) -> Notice:
    status = format_html("The original export: {}", describe_status(load_history(original)).text)
    links = (("Open the original export", export_url(original.id)),)
    return Notice("amber", "This export cannot be replaced.", (status,), links)


def _describe_existing(request: HttpRequest, other_id: UUID | None) -> Notice:
    if other_id is None:
        return Notice("amber", "Another replacement has just ended. Check its outcome before you try again.")
    links = [("Open the replacement", export_url(other_id))]
    if CancelView.is_allowed(request):
        links.append(("Cancel the replacement", export_url(other_id, "cancel")))
    return Notice("amber", "This export already has a replacement.", links=tuple(links))


class AgreementForm(ActionForm):
    ref = short_text("Reference", help_text="For example, a ticket number.")
    agreed_by = short_text("Who at the partner agreed?", help_text="Name and role.")
    agreed_at = past_time("When?")
    under_contract = long_text("What was agreed, and under which contract?")


class AgreementView(ExportPage, FormPage[ExportJob]):
    permission = "replace_exportjob"
    form_class = AgreementForm
    title = "Record an overwrite agreement"
    submit_label = "Record agreement"
    effects = ("The agreement is saved permanently. Only a replacement that selects it may overwrite a file.",)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(back=export_url(self.record.id, "replace"), **kwargs)

    def act(self, form: AgreementForm) -> HttpResponse:
        job = self.record
        agreement = Agreement(
            tenant_id=job.tenant_id, destination_id=job.destination_id, recorded_by=self.actor, **form.cleaned_data
        )
        match record_agreement(agreement):
            case AgreementRecorded(ref):
                messages.success(self.request, "The agreement was recorded and is selected below.")
                return HttpResponseRedirect(f"{export_url(job.id, 'replace')}?{urlencode({'agreement': ref})}")
            case ReferenceReused():
                raise ValidationError({"ref": "Another agreement has this reference. Use another one."})


class ReplaceView(ExportAction):
    """Creates a replacement. If the export is itself a replacement, its original is replaced instead."""

    name = "replace"
    label = submit_label = "Replace"
    permission = "replace_exportjob"
    template_name = "admin/exports/replace.html"
    title = "Replace this export"
    subpages = (("agreement/", AgreementView, "replace_agreement"),)

    @staticmethod
    def is_offered(job: ExportJob) -> bool:
        if not may_be_replaced(job) or job.destination.traits.stores_files:
            return False
        contract = read_contract(job.destination.active_contract_id)
        return contract is None or not contract.is_sequential

    @cached_property
    def original(self) -> History:
        original = action.find_original(self.record.tenant_id, self.record.id)
        assert original is not None, "an export that was found has an original"  # noqa: S101 - guaranteed by a foreign key
        return load_history(original)

    def get_form(self, _form_class: object = None) -> ReplaceForm:
        # The ID changes with each replacement, so that a failed one can be followed by another.
        request_id = request_id_for(self.request, "replace", f"{self.original.job.id}:{len(self.original.related)}")
        return build_form(posted_data(self.request), self.original, request_id, self.request.GET.get("agreement", ""))

    def render(self, *, status: int = 200, **context: Any) -> HttpResponse:
        """Show an obstacle instead of the form. A valid form is not stopped here, because it may be a replay."""
        if notice := _find_obstacle(self.request, self.original):
            return self.render_notice(notice)
        form = context.get("form") or self.get_form()
        return super().render(status=status, form=form, is_dangerous=not form.is_unsent)

    def act(self, form: ReplaceForm) -> HttpResponse:
        job = self.record
        replacement = action.ReplacementRequest(
            tenant_id=form.original.tenant_id,
            replaced_job_id=form.original.id,
            decided_by=self.actor,
            reason=form.cleaned_data["reason"],
            answers=form.get_answers(),
            overwrite_agreement_ref=form.cleaned_data["agreement"] or None,
            job_id=form.cleaned_data["request_id"],
            from_console=True,
        )
        match action.create_replacement(replacement):
            case Created(created) | Repeated(created):
                messages.success(self.request, "The replacement was created.")
                return HttpResponseRedirect(export_url(created.id))
            case action.JustificationRequired() | action.AgreementNotFound():  # changed after form validation
                links = (("Start again", self.request.path),)
                notice = Notice("amber", "The records have changed. No replacement was created.", links=links)
            case action.NotReplaceable():
                notice = _describe_not_replaceable(ExportJob.objects.get(id=form.original.id))
            case action.ReplacementRefused(reason):
                notice = _describe_refusal(self.request, job, reason)
            case action.ReplacementExists(other_id):
                notice = _describe_existing(self.request, other_id)
            case IdReused():
                links = (("Make a new request", self.request.path + next_request_query(self.request)),)
                notice = Notice("red", REQUEST_ID_REUSED, links=links)
            case action.OriginalNotFound():
                return self.render_not_found()
            case ResultUnknown():
                return render_busy(self.request, BUSY_UNKNOWN, export_url(job.id))
            case result:
                assert_never(result)
        return self.render_notice(notice)
