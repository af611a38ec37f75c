"""The page on which staff decide whether an export with an unknown outcome was delivered."""

from django.http import HttpRequest, HttpResponse, QueryDict
from django.utils.safestring import SafeString

from exports.admin.base.forms import conditional, long_text, radio_choice, short_text
from exports.admin.base.views import Notice
from exports.admin.exports.situations import Situation
from exports.admin.status_text import BADGES
from exports.states import FailureReason, Status
from reconciliation.actions import Decision, reconcile_outcome
from reconciliation.admin.case import (
    AttemptCase,
    CaseAction,
    CaseForm,
    describe_consequences,
    describe_earlier_decision,
)

CHOICES = [
    (Status.COMPLETED.value, "It arrived"),
    (Status.FAILED.value, "It did not arrive"),
]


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


class ReconcileView(CaseAction):
    name = "reconcile"
    label = title = submit_label = "Reconcile"
    permission = "reconcile_exportjob"
    form_class = ReconcileForm

    @classmethod
    def accepts(cls, _request: HttpRequest, situation: Situation) -> bool:
        job = situation.job
        return job.status == Status.OUTCOME_UNKNOWN

    def find_obstacle(self) -> Notice | None:
        if self.case.job.status == Status.OUTCOME_UNKNOWN:
            return None
        before = (describe_earlier_decision(self.case.reconciled),) if self.case.reconciled else ()
        return Notice("grey", "Only an unknown outcome can be reconciled.", before)

    def list_choices(self) -> list[tuple[str, list[str | SafeString]]]:
        return [(label, describe_consequences(self.case, Status(value))) for value, label in CHOICES]

    def act(self, form: ReconcileForm) -> HttpResponse:
        job = self.record
        status = Status(form.cleaned_data["resolution"])
        decision = Decision(
            tenant_id=job.tenant_id,
            job_id=job.id,
            found_status=Status.OUTCOME_UNKNOWN,
            status=status,
            failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
            decided_by=self.actor,
            attempt_id=form.cleaned_data["attempt_id"],
            evidence_count=form.cleaned_data["evidence_count"],
            evidence_ref=form.cleaned_data["evidence_ref"] or "the recorded evidence",
            reason=form.cleaned_data["reason"] or form.case.conclusion,
        )
        justification = "" if form.is_proven else "Decided for the reason given."
        return self.respond(
            reconcile_outcome(decision, justification),
            recorded=f"Recorded: {BADGES[status].label}.",
            changed="Nothing was recorded. Reload the export.",
        )
