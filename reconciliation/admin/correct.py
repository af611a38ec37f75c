"""The reconciliation page for correcting an outcome that was recorded wrongly (invariant I6)."""

from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.views.decorators.http import require_http_methods

from exports.access import UNCONFIRMED_ALIAS, actor_name, find_possible_aliases
from exports.admin.exports.action_page import ExportAction, export_url, render_busy, render_export_notice
from exports.admin.forms import INCOMPLETE_FORM, long_text, posted_data, radio_choice, short_text
from exports.admin.status_text import BADGES, BUSY_UNKNOWN, NOT_FOUND
from exports.admin.views import Notice
from exports.models import ExportJob
from exports.states import FailureReason, Status
from reconciliation.actions import (
    Decision,
    DecisionResult,
    correct_outcome,
    find_other_replacement,
    list_failure_reasons,
)
from reconciliation.admin.case import (
    AttemptCase,
    CaseForm,
    describe_consequences,
    describe_earlier_decision,
    load_attempt_case,
    render_case,
)

OPPOSITE = {Status.COMPLETED: Status.FAILED, Status.FAILED: Status.COMPLETED}
FAILURES = {
    FailureReason.NOT_DELIVERED: "It did not arrive",
    FailureReason.ORIGINAL_DELIVERED: "Nothing was sent: the original export had arrived",
}
TITLE = "Correct the record"


class CorrectForm(CaseForm):
    recorded_status = forms.ChoiceField(
        widget=forms.HiddenInput(),
        choices=[(status.value, status.value) for status in OPPOSITE],
        error_messages={"required": INCOMPLETE_FORM, "invalid_choice": INCOMPLETE_FORM},
    )
    failure_reason = radio_choice("What happened instead?", [])
    evidence_ref = short_text("Reference", help_text="The ticket or email that your decision is based on.")
    reason = long_text("Reason", rows=2)

    def __init__(self, *args: Any, case: AttemptCase, **kwargs: Any) -> None:
        super().__init__(*args, case=case, initial={"recorded_status": case.job.status}, **kwargs)
        if self.data.get("recorded_status", case.job.status) != Status.COMPLETED:
            del self.fields["failure_reason"]
            return
        reasons = list_failure_reasons(case.job, Status.FAILED)
        self.fields["failure_reason"].choices = [(each.value, FAILURES[each]) for each in reasons if each]  # type: ignore[attr-defined] # declared above
        if len(reasons) == 1:
            self.fields["failure_reason"].widget = forms.HiddenInput()
            self.initial["failure_reason"] = reasons[0]

    @property
    def new_status(self) -> Status:
        return OPPOSITE[Status(self.cleaned_data["recorded_status"])]

    @property
    def failure(self) -> FailureReason | None:
        chosen = self.cleaned_data.get("failure_reason")
        return FailureReason(chosen) if chosen else None


@require_http_methods(["GET", "HEAD", "POST"])
def correct_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    case = load_attempt_case(job)
    if notice := _find_obstacle(request, case):
        return render_export_notice(request, job, TITLE, notice, status=409 if request.method == "POST" else 200)
    form = CorrectForm(posted_data(request), case=case)
    return _correct(request, job, form) if form.is_valid() else _render_form(request, job, form)


def _render_form(request: HttpRequest, job: ExportJob, form: CorrectForm) -> HttpResponseBase:
    new_status = OPPOSITE.get(Status(form.case.job.status), Status.COMPLETED)
    choices = [(BADGES[new_status].label, describe_consequences(form.case, new_status))]
    return render_case(request, job, TITLE, form, choices)


def _correct(request: HttpRequest, job: ExportJob, form: CorrectForm) -> HttpResponseBase:
    decision = Decision(
        tenant_id=job.tenant_id,
        job_id=job.id,
        found_status=Status(form.cleaned_data["recorded_status"]),
        status=form.new_status,
        failure_reason=form.failure,
        decided_by=actor_name(request.user),
        **{name: form.cleaned_data[name] for name in ("attempt_id", "evidence_count", "evidence_ref", "reason")},
    )
    match correct_outcome(decision):
        case DecisionResult.RECORDED:
            messages.success(request, f"The record was corrected to: {BADGES[form.new_status].label}.")
            return HttpResponseRedirect(export_url(job.id))
        case DecisionResult.NEW_EVIDENCE:  # validating the form again shows the error
            return _render_form(request, job, CorrectForm(request.POST, case=load_attempt_case(job)))
        case DecisionResult.NO_RESPONSE:
            return render_busy(request, BUSY_UNKNOWN, export_url(job.id))
        case DecisionResult.NOT_FOUND:
            return render_export_notice(request, job, TITLE, Notice("red", NOT_FOUND), status=404)
        case _:
            changed = Notice("amber", "The record or its replacement has changed. Nothing was recorded.")
            notice = _find_obstacle(request, load_attempt_case(job)) or changed
            return render_export_notice(request, job, TITLE, notice, status=409)


def _find_obstacle(request: HttpRequest, case: AttemptCase) -> Notice | None:
    """Return a message that explains why the export's outcome cannot be corrected, or None if nothing prevents it.

    This repeats the checks of `correct_outcome()`, so that the user does not fill in the form in vain.
    """
    job = case.job
    if job.destination.is_download:
        return Notice("grey", "The record of a download cannot be corrected.", ("Start a new export instead.",))
    if case.corrected is not None:
        notes = (describe_earlier_decision(case.corrected), "A record can be corrected only once.")
        return Notice("grey", "This record has already been corrected.", notes)
    if Status(job.status) not in OPPOSITE:
        return Notice("grey", "Only the record of an export that was delivered or failed can be corrected.")
    if job.delivery_authorized_at is None:
        return Notice("grey", "It was never sent, so there is nothing to correct.")
    actor = actor_name(request.user)
    reconciled_by = case.reconciled.observed_by if case.reconciled else None
    if reconciled_by in find_possible_aliases(actor) and not job.tenant.allows_self_approval:
        if reconciled_by != actor:
            return Notice("amber", "Another person has to correct this export.", (UNCONFIRMED_ALIAS,))
        advice = "For a one-person team, an owner can allow self-approval in the organization's settings."
        return Notice("amber", "You reconciled this export, so another user has to correct it.", (advice,))
    if job.status == Status.COMPLETED:
        return None
    if case.proven_status is not Status.COMPLETED:
        link = ("Add evidence", export_url(job.id, "evidence"))
        return Notice("amber", "Marking it as delivered requires proof.", (case.missing_proof,), (link,))
    if job.replaces_job_id and (other := find_other_replacement(job)):
        link = ("Open that replacement", export_url(other.id))
        return Notice(
            "amber", "Another replacement is in progress or was sent. Cancel or correct it first.", (), (link,)
        )
    return None


def _is_offered(job: ExportJob) -> bool:
    return Status(job.status) in OPPOSITE and job.delivery_authorized_at is not None and not job.destination.is_download


CORRECT = ExportAction(
    name="correct",
    label="Correct",
    permission="correct_exportjob",
    view=correct_view,
    requires_reauthentication=True,
    is_offered=_is_offered,
)
