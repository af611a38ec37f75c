"""The pages for an outcome that may have been recorded wrongly (invariant I6)."""

from typing import Any, Final

from django import forms
from django.http import HttpRequest, HttpResponse

from exports.access import UNCONFIRMED_ALIAS, actor_name, find_possible_aliases
from exports.admin.base.access import may
from exports.admin.base.colleagues import advise, ask_second_person
from exports.admin.base.forms import INCOMPLETE_FORM, conditional, long_text, radio_choice
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import export_url
from exports.admin.exports.next_steps import NextSteps
from exports.admin.exports.situations import Situation
from exports.models import ExportJob
from exports.queries.delivery_case import load_case
from exports.queries.history import History
from exports.states import EventKind, FailureReason, Status
from reconciliation.actions import Decision, correct_outcome, find_other_replacement
from reconciliation.admin.answer_form import AnswerForm
from reconciliation.admin.answer_page import AnswerPage
from reconciliation.admin.case import describe_consequences, describe_earlier_decision, describe_needed_proof
from reconciliation.corrections import accepts_unproved_answer

OPPOSITE: Final[dict[str, Status]] = {Status.COMPLETED: Status.FAILED, Status.FAILED: Status.COMPLETED}
LABELS: Final[dict[str, str]] = {Status.COMPLETED: "Mark as not delivered", Status.FAILED: "Mark as delivered"}
FAILURES: Final = [
    (FailureReason.NOT_DELIVERED, "It did not arrive"),
    (FailureReason.ORIGINAL_DELIVERED, "Nothing was sent: the original export had arrived"),
]


class CorrectForm(AnswerForm):
    recorded_status = forms.ChoiceField(
        widget=forms.HiddenInput(), error_messages={"required": INCOMPLETE_FORM, "invalid_choice": INCOMPLETE_FORM}
    )
    failure_reason = radio_choice("What happened instead?", FAILURES, required=False)
    reason = conditional(long_text("Reason", rows=2, help_text="Needed unless the records prove this outcome."))
    against_proof = forms.BooleanField(
        label="The proof is wrong: the partner never had this file",
        required=False,
        error_messages={"required": "To correct the record against its proof, confirm that the proof is wrong."},
    )

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        job = self.case.job
        self.new_status = OPPOSITE[job.status]
        self.initial["recorded_status"] = job.status
        self.fields["recorded_status"].choices = [(job.status, job.status)]  # type: ignore[attr-defined] # declared above

        # Only a replacement can have failed in two ways.
        if self.new_status is Status.COMPLETED:
            del self.fields["failure_reason"]
            del self.fields["reason"]  # Only proof or the partner's yes allows this correction.
        elif job.replaces_job_id is None:
            self.fields["failure_reason"] = forms.ChoiceField(choices=FAILURES[:1], widget=forms.HiddenInput())
            self.initial["failure_reason"] = FailureReason.NOT_DELIVERED

    @property
    def is_deciding(self) -> bool:
        return "save" not in self.data

    @property
    def is_proven(self) -> bool:
        return self.answered_case.proven_status is self.new_status

    @property
    def is_against_proof(self) -> bool:
        return self.new_status is Status.FAILED and self.answered_case.was_delivery_proved

    @property
    def suggests_deciding(self) -> bool:
        """Whether the primary button corrects the record, instead of only saving the answer."""
        if self.new_status is Status.FAILED:
            return self.is_proven
        if self["statement"].value() is None:
            return True  # It is refused without evidence, so it can be the default until an answer is entered.
        return self.says_yes and self.answered_case.may_be_marked_delivered

    def clean_decision(self) -> None:
        if self.new_status is Status.COMPLETED and not self.answered_case.may_be_marked_delivered:
            self.add_error(None, "The evidence is not enough to mark it as delivered. You can still save the answer.")
            return

        if not self.is_proven:
            self.require("evidence_ref")
        if not self.is_proven and self.new_status is Status.FAILED:
            self.require("reason")
        if self.is_against_proof:
            self.require("against_proof")
        if self.new_status is Status.FAILED:
            self.require("failure_reason")


class CorrectView(AnswerPage):
    name = "correct"
    permission = "correct_exportjob"
    form_class = CorrectForm
    title = "Correct the record"
    template_name = "admin/reconciliation/correct.html"

    @classmethod
    def get_label(cls, situation: Situation) -> str:
        return LABELS[situation.job.status]

    @classmethod
    def find_obstacle(cls, request: HttpRequest, history: History) -> Notice | None:
        """Repeat the checks of `correct_outcome()`."""
        job = history.job
        if obstacle := _find_status_obstacle(job):
            return obstacle
        if corrected := history.find_event(EventKind.CORRECTED):
            notes = (describe_earlier_decision(corrected), "A record can be corrected only once.")
            return Notice("grey", "This record has already been corrected.", notes)
        if obstacle := _find_personal_obstacle(request, history):
            return obstacle
        if job.status == Status.COMPLETED:
            return None

        case = load_case(job)
        if not describe_needed_proof(case) and not accepts_unproved_answer(job, case):
            note = "Given the other records, no answer of the partner can prove that this export's file arrived."
            return Notice("grey", "This export cannot be marked as delivered.", (note,))
        if job.replaces_job_id and (other := find_other_replacement(job)):
            sentence = (
                "Another replacement is in progress or may have arrived, so this one cannot be marked as delivered."
            )
            return Notice("amber", sentence, links=(("Open that replacement", export_url(other.id)),))
        return None

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        job = self.case.job
        consequences = describe_consequences(job, OPPOSITE[job.status])
        context = super().get_context_data(button=LABELS[job.status], consequences=consequences, **kwargs)
        if context["form"].is_against_proof:
            context["notice"] = self._warn_of_proof()
        return context

    def _warn_of_proof(self) -> Notice:
        sentence = "The records prove that this file arrived."
        advice = "If the partner has lost it, the record is right, and the file needs to be sent again."
        if step := NextSteps(self.request, self.situation).offer("again"):
            return Notice("amber", sentence, (advice,), (("Run this export again", step.url),))
        if not (self.record.tenant.is_active and self.record.destination.is_enabled):
            advice += " Nothing can be sent to this partner at present."
        elif not may(self.request, "add_exportjob"):
            advice += " " + advise(self.request, self.record.tenant_id, "add_exportjob", "run this export again")
        return Notice("amber", sentence, (advice,))

    def decide(self, form: CorrectForm) -> HttpResponse:
        values = form.cleaned_data
        failure_reason = None
        if form.new_status is Status.FAILED:
            failure_reason = FailureReason(values["failure_reason"])

        reference, reason = form.get_grounds(is_proven=form.is_proven)
        decision = Decision(
            tenant_id=self.record.tenant_id,
            job_id=self.record.id,
            attempt_id=values["attempt_id"],
            found_status=Status(values["recorded_status"]),
            status=form.new_status,
            failure_reason=failure_reason,
            evidence_count=len(form.answered_case.evidence),
            decided_by=self.actor,
            evidence_ref=reference,
            reason=reason,
        )
        return self.respond(correct_outcome(decision))


class LateAnswerView(AnswerPage):
    """Takes the place of `CorrectView` if the user cannot correct the record.

    The answer still matters: it can dispute the record, and it makes a partner that has the file get privacy notices.
    """

    name = "answer"
    label = title = "Record the partner's answer"
    permission = "reconcile_exportjob"

    @classmethod
    def find_obstacle(cls, request: HttpRequest, history: History) -> Notice | None:
        if CorrectView.is_allowed(request) and CorrectView.find_obstacle(request, history) is None:
            link = (CorrectView.title, export_url(history.job.id, CorrectView.name))
            return Notice("grey", "Enter the answer where you can also correct the record.", links=(link,))
        return _find_status_obstacle(history.job)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(notice=CorrectView.find_obstacle(self.request, self.history), **kwargs)


def _find_status_obstacle(job: ExportJob) -> Notice | None:
    if job.destination.traits.stores_files:
        return Notice("grey", "The record of a download cannot be corrected.", ("Start a new export instead.",))
    if job.status not in OPPOSITE:
        return Notice("grey", "Only the record of an export that was delivered or failed can be corrected.")
    if job.delivery_authorized_at is None:
        return Notice("grey", "No delivery of it is recorded, so there is nothing to correct.")
    return None


def _find_personal_obstacle(request: HttpRequest, history: History) -> Notice | None:
    """Apply the two-person rule: whoever reconciled an export does not correct it."""
    reconciled = history.find_event(EventKind.RECONCILED)
    if reconciled is None or history.job.tenant.allows_self_approval:
        return None
    actor = actor_name(request.user)
    reconciler = str(reconciled.observed_by)
    if reconciler not in find_possible_aliases(actor):
        return None

    tenant = history.job.tenant
    advice = ask_second_person(request, tenant, "correct_exportjob", "correct it", first_persons=[reconciler])
    notes = (advice.sentence, *advice.notes)
    if reconciler == actor:
        return Notice("amber", "You reconciled this export, so another user has to correct it.", notes, advice.links)
    return Notice("amber", "Another person has to correct this export.", (*notes, UNCONFIRMED_ALIAS), advice.links)
