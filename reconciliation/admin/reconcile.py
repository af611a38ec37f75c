"""The page on which staff decide whether an export with an unknown outcome was delivered."""

from typing import Any, Final

from django.http import HttpRequest, HttpResponse
from django.utils.html import format_html

from exports.admin.base.forms import conditional, long_text, radio_choice
from exports.admin.base.views import Notice
from exports.admin.status_text import BADGES
from exports.queries.evidence_text import find_cause
from exports.queries.history import History
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, reconcile_outcome
from reconciliation.admin.answer_form import Answer, AnswerForm
from reconciliation.admin.answer_page import AnswerPage
from reconciliation.admin.case import describe_consequences, describe_earlier_decision

BY_EVIDENCE: Final = "evidence"


class ReconcileForm(AnswerForm):
    """Records the outcome that the evidence proves, if there is one. Any other needs a reason and a reference."""

    resolution = radio_choice("Did the file arrive?", [], required=False)
    reason = conditional(long_text("Reason", rows=2, help_text="Needed unless the records prove this outcome."))

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        job = self.case.job
        self.initial["resolution"] = BY_EVIDENCE
        self.fields["resolution"].choices = [  # type: ignore[attr-defined] # declared above
            (BY_EVIDENCE, _label("Go by the evidence", "A proved outcome is recorded. Otherwise, it stays unknown.")),
            (Status.COMPLETED, _label("It arrived", describe_consequences(job, Status.COMPLETED))),
            (Status.FAILED, _label("It did not arrive", describe_consequences(job, Status.FAILED))),
        ]

    @property
    def outcome_by_evidence(self) -> Status | None:
        if self["statement"].value() == Answer.INCOMPLETE:
            return None  # The partner is still waiting for the control file.
        return self.answered_case.proven_status

    @property
    def new_status(self) -> Status | None:
        choice = self["resolution"].value()
        if choice in {Status.COMPLETED, Status.FAILED}:
            return Status(choice)
        return self.outcome_by_evidence

    @property
    def is_deciding(self) -> bool:
        return self.new_status is not None

    @property
    def is_proven(self) -> bool:
        return self.new_status is self.answered_case.proven_status

    def clean_decision(self) -> None:
        if self.has_unseen_difference:
            # The outcome was chosen without knowing this, so the form comes back without it.
            self.data = dict(self.data.items()) | {"resolution": BY_EVIDENCE}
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
        subject = f"“{self.history.name}”" if self.history.name else f"the export to {self.record.destination.name}"
        title = f"Did {subject} arrive?"
        return super().get_context_data(title=title, cause=find_cause(self.history), **kwargs)

    def decide(self, form: ReconcileForm) -> HttpResponse:
        job = self.record
        status = form.new_status
        assert status is not None  # noqa: S101 - the form is deciding
        decision = Decision(
            tenant_id=job.tenant_id,
            job_id=job.id,
            found_status=Status.OUTCOME_UNKNOWN,
            status=status,
            failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
            decided_by=self.actor,
            attempt_id=form.cleaned_data["attempt_id"],
            evidence_count=len(form.answered_case.evidence),
            evidence_ref=form.decision_reference,
            reason=form.decision_reason,
        )
        justification = "" if form.is_proven else "Decided for the reason given."
        return self.respond(reconcile_outcome(decision, justification), f"Recorded: {BADGES[status].label}.")
