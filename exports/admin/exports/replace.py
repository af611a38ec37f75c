"""Pages for replacing an export, and for recording that a partner allows a file to be overwritten.

See invariant I8.
"""

from collections.abc import Iterator
from typing import Any, assert_never
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import PermissionDenied, ValidationError
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.html import format_html

from exports.access import may_replace_unsent
from exports.actions import create_replacement as action
from exports.actions.create_export import Created, IdReused, Repeated, ResultUnknown
from exports.actions.record_agreement import Agreement, AgreementRecorded, ReferenceReused, record_agreement
from exports.actions.repeats import RepeatError
from exports.admin.base.access import current_user, may
from exports.admin.base.forms import ActionForm, long_text, past_time, posted_data, short_text
from exports.admin.base.request_ids import next_request_query, request_id_for
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Notice
from exports.admin.exports.action_page import (
    ExportAction,
    ExportPage,
    export_url,
    render_busy,
)
from exports.admin.exports.next_steps import ASK_FIRST, NextSteps
from exports.admin.exports.replace_form import ReplaceForm, build_form
from exports.admin.exports.situations import Situation
from exports.admin.same_mailing import build_warning, read_check
from exports.admin.status_text import BUSY_UNKNOWN, REQUEST_ID_REUSED
from exports.models import ExportJob
from exports.queries.delivery_case import read_expected_file
from exports.queries.evidence_text import describe_evidence, find_contradiction, find_partner_answer
from exports.queries.exports import as_uuid
from exports.states import Status


def _describe_obstacle(request: HttpRequest, situation: Situation) -> Notice:
    """Say why `ReplaceView` does not accept an export, and what to do instead."""
    if not situation.has_replaceable_status:
        status = format_html("The original export: {}", situation.original.state.text)
        link = ("Open the original export", export_url(situation.job.original_id))
        return Notice("amber", "This export cannot be replaced.", (status,), (link,))
    if situation.replacement:
        link = ("Open the replacement", export_url(situation.replacement.id))
        return Notice("amber", "This export already has a replacement.", links=(link,))

    steps = NextSteps(request, situation)
    notes: tuple[str, ...] = ()
    if situation.refusal:
        reason = situation.refusal
        # Most refusals advise a new export, which is safe only if this one sent nothing.
        if situation.may_have_arrived and not situation.job.destination.archived_at:
            notes = (ASK_FIRST,)
    elif situation.remedy:
        reason = situation.remedy.explanation
    else:
        reason = action.APPROVER_REQUIRED
    return Notice("amber", reason, notes, steps.links)


def _list_records(steps: NextSteps, form: ReplaceForm) -> Iterator[str]:
    """Yield what the user must know before replacing an export, one paragraph for each fact."""
    situation = steps.situation
    conflict = situation.name_conflict
    if form.is_unsent:
        yield situation.state.text
    else:
        for delivery in situation.unproved_deliveries:
            yield _describe_delivery(delivery, is_only_export=len(situation.same_key) == 1)
        if not situation.unproved_deliveries:
            yield "The records no longer prove that nothing was delivered."
        if ended := form.known.get("may_still_upload"):
            yield ended.source
        if conflict and conflict.blocked is situation:
            yield f"This replacement failed. {situation.state.detail}"

    if conflict:
        yield situation.describe_name_conflict()
    if (conflict or situation.is_rewound) and steps.advice.note:
        yield steps.advice.note


def _describe_delivery(delivery: Situation, *, is_only_export: bool) -> str:
    """Say how an export's outcome came about, and what the partner has said about its file."""
    subject = ""
    if not is_only_export:
        subject = "A replacement: " if delivery.job.replaces_job_id else "The original: "

    record = find_partner_answer(delivery.history)
    answer = "No answer from the partner is recorded."
    if record:
        answer = describe_evidence(record, read_expected_file(delivery.job))

    outcome = delivery.state.detail
    if delivery.job.status == Status.OUTCOME_UNKNOWN:
        outcome = "Its outcome is unknown. If you can, have it reconciled first."
    elif record and record == find_contradiction(delivery.job, delivery.history.late_events):
        return f"{subject}{outcome}"  # A disputed outcome quotes the answer.
    return f"{subject}{answer} {outcome}"


class AgreementForm(ActionForm):
    ref = short_text("Reference", help_text="For example, a ticket number.")
    agreed_by = short_text("Who at the partner agreed?", help_text="Name and role.")
    agreed_at = past_time("When?")
    under_contract = long_text("What was agreed, and under which contract?")


class AgreementView(ExportPage, FormPage[ExportJob]):
    permission = "replace_exportjob"
    stale_guard = StaleGuard.NONE
    form_class = AgreementForm
    title = "Record that the partner allows overwriting"
    submit_label = "Record agreement"
    effects = ("The agreement is saved permanently. Each replacement still asks whether to overwrite a file.",)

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
    permission = "view_exportjob"  # `is_allowed()` adds either of the two permissions to replace.
    stale_guard = StaleGuard.STATE
    template_name = "admin/exports/replace.html"
    title = "Replace the export to {record.destination.name}"
    subpages = (("agreement/", AgreementView, "replace_agreement"),)

    @classmethod
    def is_allowed(cls, request: HttpRequest) -> bool:
        return super().is_allowed(request) and may_replace_unsent(current_user(request))

    @classmethod
    def accepts(cls, request: HttpRequest, situation: Situation) -> bool:
        if not situation.is_replaceable or situation.remedy:
            return False
        return not situation.may_have_arrived or may(request, "replace_exportjob")

    def check_access(self) -> None:
        super().check_access()
        if not self.is_allowed(self.request):
            raise PermissionDenied

    def intercept(self) -> HttpResponse | None:
        # A resubmitted form gets its first answer, although the page may now refuse it or ask other questions.
        job_id = as_uuid(self.request.POST.get("request_id", ""))
        if job_id and action.is_recorded(job_id, self.situation.original.job, self.actor):
            return self._open_replacement(job_id)
        if not self.accepts(self.request, self.situation):
            return self._render_obstacle()
        return None

    @property
    def is_approver(self) -> bool:
        return may(self.request, "replace_exportjob")

    def read_state(self) -> object:
        conflict = self.situation.name_conflict
        return self.situation.is_given_up, conflict.blocked.job.id if conflict else None

    def get_form(self, _form_class: object = None) -> ReplaceForm:
        original = self.situation.original.history
        initial = {
            # The ID changes with each replacement, so that a failed one can be followed by another.
            "request_id": request_id_for(self.request, "replace", f"{original.job.id}:{len(original.related)}"),
            "agreement": self.request.GET.get("agreement", ""),
        }
        return build_form(posted_data(self.request), self.situation, initial, is_approver=self.is_approver)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        situation = self.situation
        steps = NextSteps(self.request, situation)
        repeat = build_warning(self.request, situation.mailing, self.record)

        better_step = None
        is_warning_first = repeat is not None and repeat.other.is_same_mailing  # It has its own button.
        if situation.may_have_arrived and not is_warning_first and steps.suggested != steps.offer(self.name):
            better_step = steps.suggested

        context = super().get_context_data(**kwargs)
        return context | {
            "is_risky": situation.may_have_arrived or situation.name_conflict is not None,
            "records": list(_list_records(steps, context["form"])),
            "better_step": better_step,
            "repeat": repeat,
            "explains_status": True,
        }

    def _open_replacement(self, job_id: UUID) -> HttpResponse:
        messages.success(self.request, "The replacement was created.")
        return HttpResponseRedirect(export_url(job_id))

    def _render_obstacle(self) -> HttpResponse:
        notice = _describe_obstacle(self.request, self.situation)
        if notice.sentence == action.APPROVER_REQUIRED:
            return self.render_notice(notice, status=403)
        return self.render_notice(notice)

    def _render_refusal(self, reason: str) -> HttpResponse:
        """Explain a refusal from the export's present state, which may have changed since the request began."""
        del self.record, self.situation
        if not self.accepts(self.request, self.situation):
            return self._render_obstacle()
        return self.render_notice(Notice("amber", reason, links=(("Start again", self.request.path),)))

    def act(self, form: ReplaceForm) -> HttpResponse:
        replacement = action.ReplacementRequest(
            tenant_id=form.original.tenant_id,
            replaced_job_id=form.original.id,
            decided_by=self.actor,
            reason=form.cleaned_data["reason"],
            answers=form.get_answers(),
            overwrite_agreement_ref=form.cleaned_data["agreement"] or None,
            job_id=form.cleaned_data["request_id"],
            from_console=True,
            is_approver=self.is_approver,
            repeat_check=read_check(self.request, self.situation.mailing, form.cleaned_data["reason"]),
        )
        try:
            result = action.create_replacement(replacement)
        except RepeatError:
            return self.render(status=409, form=form, is_repeat_refused=True)
        match result:
            case Created(created) | Repeated(created):
                return self._open_replacement(created.id)
            case action.ReplacementRefused(reason):
                return self._render_refusal(reason)
            case (
                action.JustificationRequired()
                | action.AgreementNotFound()
                | action.NotReplaceable()
                | action.ReplacementExists()
            ):
                return self._render_refusal("The records have changed. No replacement was created.")
            case IdReused():
                links = (("Make a new request", self.request.path + next_request_query(self.request)),)
                return self.render_notice(Notice("red", REQUEST_ID_REUSED, links=links))
            case action.OriginalNotFound():
                return self.render_not_found()
            case ResultUnknown():
                return render_busy(self.request, BUSY_UNKNOWN, export_url(self.record.id))
            case _:
                assert_never(result)
