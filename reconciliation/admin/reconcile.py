"""The page on which staff decide whether an export with an unknown outcome was delivered."""

from typing import Any, Final

from django.http import HttpRequest, HttpResponse
from django.utils.html import format_html

from exports.admin.base.forms import conditional, long_text, radio_choice
from exports.admin.base.views import Notice
from exports.queries.evidence_text import find_cause
from exports.queries.history import History
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, reconcile_outcome
from reconciliation.admin.answer_form import Answer, AnswerForm
from reconciliation.admin.answer_page import AnswerPage
from reconciliation.admin.case import describe_consequences, describe_earlier_decision

BY_EVIDENCE: Final = "evidence"


class ReconcileForm(AnswerForm):
    """Records the outcome that the evidence proves, or that the partner's yes gives. Any other needs a reason."""

    resolution = radio_choice("Did the file arrive?", [], required=False)
    reason = conditional(long_text("Reason", rows=2, help_text="Needed unless you go by the evidence."))

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        job = self.case.job
        self.initial["resolution"] = BY_EVIDENCE
        self.fields["resolution"].choices = [  # type: ignore[attr-defined] # declared above
            (
                BY_EVIDENCE,
                _label("Go by the evidence", "Proof or the partner's yes decides. Otherwise, it stays unknown."),
            ),
            (Status.COMPLETED, _label("It arrived", describe_consequences(job, Status.COMPLETED))),
            (Status.FAILED, _label("It did not arrive", describe_consequences(job, Status.FAILED))),
        ]

    @property
    def outcome_by_evidence(self) -> Status | None:
        if self["statement"].value() == Answer.INCOMPLETE:
            return None  # The partner is still waiting for the control file.
        if self.says_yes:
            return Status.COMPLETED
        return self.answered_case.proven_status

    @property
    def new_status(self) -> Status | None:
        choice = self["resolution"].value()
        if choice in {Status.COMPLETED, Status.FAILED}:
            return Status(choice)
        return self.outcome_by_evidence

    @property
    def is_deciding(self) -> bool:
        return self.new_status is not None and "save" not in self.data

    @property
    def suggests_deciding(self) -> bool:
        """Whether the primary button decides. It does on an empty form, where the answer may yet be a yes."""
        return self.new_status is not None or not self["statement"].value()

    @property
    def is_proven(self) -> bool:
        return self.new_status is self.answered_case.proven_status

    @property
    def given_reason(self) -> str:
        """The page hides the reason unless an outcome is selected. What it still holds was meant for another one."""
        if self["resolution"].value() == BY_EVIDENCE:
            return ""
        return super().given_reason

    def clean_decision(self) -> None:
        if self.has_unseen_difference:
            # The outcome was chosen without knowing this, so the form comes back without it.
            self.data = dict(self.data.items()) | {"resolution": BY_EVIDENCE}
        elif not self.is_proven:
            self.require("evidence_ref")
            if not (self.says_yes and self.new_status is Status.COMPLETED):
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
            notes = (describe_earlier_decision(reconciled),)
            if not history.job.destination.traits.stores_files:
                notes += ("If the partner has told you otherwise, open the export and enter that answer under “More”.",)
        return Notice("grey", "Only an unknown outcome can be reconciled.", notes)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        subject = f"“{self.history.name}”" if self.history.name else f"the export to {self.record.destination.name}"
        title = f"Did {subject} arrive?"
        return super().get_context_data(title=title, cause=find_cause(self.history), button=self.label, **kwargs)

    def decide(self, form: ReconcileForm) -> HttpResponse:
        job = self.record
        status = form.new_status
        assert status is not None  # noqa: S101 - the form is deciding
        grounds = form.get_grounds(is_proven=form.is_proven)
        decision = Decision(
            tenant_id=job.tenant_id,
            job_id=job.id,
            found_status=Status.OUTCOME_UNKNOWN,
            status=status,
            failure_reason=FailureReason.NOT_DELIVERED if status is Status.FAILED else None,
            decided_by=self.actor,
            attempt_id=form.cleaned_data["attempt_id"],
            evidence_count=len(form.answered_case.evidence),
            evidence_ref=grounds.reference,
            reason=grounds.reason,
        )
        justification = "" if form.is_proven else "Decided for the reason given."
        return self.respond(reconcile_outcome(decision, justification))
