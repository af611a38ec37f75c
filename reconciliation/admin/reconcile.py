"""The page on which staff decide whether an export with an unknown outcome was delivered."""

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.utils.html import format_html

from exports.admin.base.forms import conditional, long_text, radio_choice
from exports.admin.base.views import Notice
from exports.admin.status_text import BADGES
from exports.queries.evidence_text import find_cause
from exports.queries.history import History
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, reconcile_outcome
from reconciliation.admin.answer_form import AnswerForm
from reconciliation.admin.answer_page import AnswerPage
from reconciliation.admin.case import describe_consequences, describe_earlier_decision


class ReconcileForm(AnswerForm):
    """Only an outcome that the evidence proves is preselected. Any other needs a reason and a reference."""

    resolution = radio_choice("Did the file arrive?", [], required=False)
    reason = conditional(long_text("Reason", rows=2, help_text="Needed unless the records prove this outcome."))

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        job = self.case.job
        self.initial["resolution"] = self.case.proven_status or Status.OUTCOME_UNKNOWN
        self.fields["resolution"].choices = [  # type: ignore[attr-defined] # declared above
            (Status.OUTCOME_UNKNOWN, _label("Not yet", "Only the answer is saved, and the outcome stays unknown.")),
            (Status.COMPLETED, _label("It arrived", describe_consequences(job, Status.COMPLETED))),
            (Status.FAILED, _label("It did not arrive", describe_consequences(job, Status.FAILED))),
        ]

    @property
    def is_deciding(self) -> bool:
        return self["resolution"].value() in {Status.COMPLETED, Status.FAILED}

    @property
    def is_proven(self) -> bool:
        return Status(self.cleaned_data["resolution"]) is self.answered_case.proven_status

    def clean_decision(self) -> None:
        if self.has_unseen_difference:
            # The outcome was chosen without knowing this, so the form comes back without it.
            self.data = dict(self.data.items()) | {"resolution": Status.OUTCOME_UNKNOWN}
        elif not self.is_proven:
            self.require("evidence_ref")
            self.require("reason")


def _label(choice: str, consequence: str) -> str:
    return format_html('<span><strong>{}</strong> <span class="under">{}</span></span>', choice, consequence)


class ReconcileView(AnswerPage):
    name = "reconcile"
    label = title = "Reconcile"
    permission = "reconcile_exportjob"
    form_class = ReconcileForm
    template_name = "admin/reconciliation/reconcile.html"

    @classmethod
    def find_obstacle(cls, _request: HttpRequest, history: History) -> Notice | None:
        if history.job.status == Status.OUTCOME_UNKNOWN:
            return None
        notes: tuple[str, ...] = ()
        if reconciled := history.find_event(EventKind.RECONCILED):
            # A colleague may have been quicker, with an older answer than the one that this user has entered.
            advice = "If the partner has told you otherwise, open the export and enter that answer under “More”."
            notes = (describe_earlier_decision(reconciled), advice)
        return Notice("grey", "Only an unknown outcome can be reconciled.", notes)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        title = f"Did {self.history.name_at_partner} arrive?"
        return super().get_context_data(title=title, cause=find_cause(self.history), **kwargs)

    def decide(self, form: ReconcileForm) -> HttpResponse:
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
            evidence_count=len(form.answered_case.evidence),
            # The form requires these two unless the evidence proves the outcome.
            evidence_ref=form.cleaned_data["evidence_ref"] or "the recorded evidence",
            reason=form.cleaned_data["reason"] or form.answered_case.verdict.reason,
        )
        justification = "" if form.is_proven else "Decided for the reason given."
        return self.respond(reconcile_outcome(decision, justification), f"Recorded: {BADGES[status].label}.")
