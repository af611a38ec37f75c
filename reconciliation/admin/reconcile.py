"""The page on which staff decide whether an export with an unknown outcome was delivered."""

from django.contrib import messages
from django.http import HttpRequest, HttpResponseRedirect, QueryDict
from django.http.response import HttpResponseBase
from django.views.decorators.http import require_http_methods

from exports.access import actor_name
from exports.admin.exports.action_page import ExportAction, export_url, render_busy, render_export_notice
from exports.admin.forms import conditional, long_text, posted_data, radio_choice, short_text
from exports.admin.status_text import BADGES, BUSY_UNKNOWN, NOT_FOUND
from exports.admin.views import Notice
from exports.models import ExportJob
from exports.states import FailureReason, Status
from reconciliation.actions import Decision, DecisionResult, reconcile_outcome
from reconciliation.admin.case import (
    AttemptCase,
    CaseForm,
    describe_consequences,
    describe_earlier_decision,
    load_attempt_case,
    render_case,
)

CHOICES = [
    (Status.COMPLETED.value, "It arrived"),
    (Status.FAILED.value, "It did not arrive"),
]
TITLE = "Reconcile"


class ReconcileForm(CaseForm):
    """The form for choosing an export's outcome.

    Unless the evidence proves the chosen outcome, the user must give a reason and cite a ticket or email.
    """

    resolution = radio_choice("Did the file arrive?", CHOICES)
    evidence_ref = conditional(short_text("Reference"))
    reason = conditional(long_text("Reason", rows=2))

    def __init__(self, data: QueryDict | None, *, case: AttemptCase) -> None:
        super().__init__(data, case=case, initial={"resolution": case.proven_status})
        reference = self.fields["evidence_ref"]
        reason = self.fields["reason"]
        if case.proven_status is None:
            reference.help_text = "The ticket or email that your decision is based on."
            reason.help_text = "Explain why you are sure without proof."
        else:
            reference.help_text = reason.help_text = "Required only if you decide against the records."
        self.is_proven = case.proven_status is not None and self["resolution"].value() == case.proven_status
        reference.required = reason.required = not self.is_proven


@require_http_methods(["GET", "HEAD", "POST"])
def reconcile_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    case = load_attempt_case(job)
    if notice := _find_obstacle(case):
        return render_export_notice(request, job, TITLE, notice, status=409 if request.method == "POST" else 200)
    form = ReconcileForm(posted_data(request), case=case)
    return _reconcile(request, job, form) if form.is_valid() else _render_form(request, job, form)


def _render_form(request: HttpRequest, job: ExportJob, form: ReconcileForm) -> HttpResponseBase:
    choices = [(label, describe_consequences(form.case, Status(value))) for value, label in CHOICES]
    return render_case(request, job, TITLE, form, choices)


def _reconcile(request: HttpRequest, job: ExportJob, form: ReconcileForm) -> HttpResponseBase:
    status = Status(form.cleaned_data["resolution"])
    decision = Decision(
        tenant_id=job.tenant_id,
        job_id=job.id,
        found_status=Status.OUTCOME_UNKNOWN,
        status=status,
        failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
        decided_by=actor_name(request.user),
        attempt_id=form.cleaned_data["attempt_id"],
        evidence_count=form.cleaned_data["evidence_count"],
        evidence_ref=form.cleaned_data["evidence_ref"] or "the recorded evidence",
        reason=form.cleaned_data["reason"] or form.case.conclusion,
    )
    justification = "" if form.is_proven else "Decided for the reason given."
    match reconcile_outcome(decision, justification):
        case DecisionResult.RECORDED:
            messages.success(request, f"Recorded: {BADGES[status].label}.")
            return HttpResponseRedirect(export_url(job.id))
        case DecisionResult.AGAINST_EVIDENCE | DecisionResult.NEW_EVIDENCE:  # the new form shows the error
            return _render_form(request, job, ReconcileForm(request.POST, case=load_attempt_case(job)))
        case DecisionResult.NOT_FOUND:
            return render_export_notice(request, job, TITLE, Notice("red", NOT_FOUND), status=404)
        case DecisionResult.NO_RESPONSE:
            return render_busy(request, BUSY_UNKNOWN, export_url(job.id))
        case _:
            notice = _find_obstacle(load_attempt_case(job)) or Notice(
                "amber", "Nothing was recorded. Reload the export."
            )
            return render_export_notice(request, job, TITLE, notice, status=409)


def _find_obstacle(case: AttemptCase) -> Notice | None:
    if case.job.status == Status.OUTCOME_UNKNOWN:
        return None
    before = (describe_earlier_decision(case.reconciled),) if case.reconciled else ()
    return Notice("grey", "Only an unknown outcome can be reconciled.", before)


RECONCILE = ExportAction(
    name="reconcile",
    label="Reconcile",
    permission="reconcile_exportjob",
    view=reconcile_view,
    requires_reauthentication=True,
    is_offered=lambda job: job.status == Status.OUTCOME_UNKNOWN,
)
