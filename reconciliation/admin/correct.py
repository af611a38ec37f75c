"""The reconciliation page for correcting an outcome that was recorded wrongly (invariant I6)."""

from typing import Any

from django import forms
from django.http import HttpRequest, HttpResponse
from django.utils.safestring import SafeString

from exports.access import UNCONFIRMED_ALIAS, find_possible_aliases
from exports.admin.base.forms import INCOMPLETE_FORM, long_text, radio_choice, short_text
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import export_url
from exports.admin.exports.situations import Situation
from exports.admin.status_text import BADGES
from exports.models import ExportJob
from exports.states import FailureReason, Status
from reconciliation.actions import (
    Decision,
    correct_outcome,
    find_other_replacement,
    list_failure_reasons,
)
from reconciliation.admin.case import (
    AttemptCase,
    CaseAction,
    CaseForm,
    describe_consequences,
    describe_earlier_decision,
    load_attempt_case,
)

OPPOSITE = {Status.COMPLETED: Status.FAILED, Status.FAILED: Status.COMPLETED}
FAILURES = {
    FailureReason.NOT_DELIVERED: "It did not arrive",
    FailureReason.ORIGINAL_DELIVERED: "Nothing was sent: the original export had arrived",
}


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


class CorrectView(CaseAction):
    name = "correct"
    permission = "correct_exportjob"
    form_class = CorrectForm
    title = submit_label = "Correct the record"

    @classmethod
    def accepts(cls, _request: HttpRequest, situation: Situation) -> bool:
        job = situation.job
        return (
            Status(job.status) in OPPOSITE
            and not situation.is_corrected
            and job.delivery_authorized_at is not None
            and not job.destination.traits.stores_files
            and (job.status == Status.COMPLETED or load_attempt_case(job).proven_status is Status.COMPLETED)
        )

    @classmethod
    def get_label(cls, job: ExportJob) -> str:
        return "Mark as not delivered" if job.status == Status.COMPLETED else "Mark as delivered"

    def list_choices(self) -> list[tuple[str, list[str | SafeString]]]:
        new_status = OPPOSITE.get(Status(self.case.job.status), Status.COMPLETED)
        return [(BADGES[new_status].label, describe_consequences(self.case, new_status))]

    def act(self, form: CorrectForm) -> HttpResponse:
        job = self.record
        decision = Decision(
            tenant_id=job.tenant_id,
            job_id=job.id,
            found_status=Status(form.cleaned_data["recorded_status"]),
            status=form.new_status,
            failure_reason=form.failure,
            decided_by=self.actor,
            **{name: form.cleaned_data[name] for name in ("attempt_id", "evidence_count", "evidence_ref", "reason")},
        )
        return self.respond(
            correct_outcome(decision),
            recorded=f"The record was corrected to: {BADGES[form.new_status].label}.",
            changed="The record or its replacement has changed. Nothing was recorded.",
        )

    def find_obstacle(self) -> Notice | None:
        """Repeat the checks of `correct_outcome()`."""
        case = self.case
        job = case.job
        if job.destination.traits.stores_files:
            return Notice("grey", "The record of a download cannot be corrected.", ("Start a new export instead.",))
        if case.corrected is not None:
            notes = (describe_earlier_decision(case.corrected), "A record can be corrected only once.")
            return Notice("grey", "This record has already been corrected.", notes)
        if Status(job.status) not in OPPOSITE:
            return Notice("grey", "Only the record of an export that was delivered or failed can be corrected.")
        if job.delivery_authorized_at is None:
            return Notice("grey", "It was never sent, so there is nothing to correct.")
        reconciled_by = case.reconciled.observed_by if case.reconciled else None
        if reconciled_by in find_possible_aliases(self.actor) and not job.tenant.allows_self_approval:
            if reconciled_by != self.actor:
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
