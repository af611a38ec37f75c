"""The pages for an outcome that may have been recorded wrongly (invariant I6)."""

from collections.abc import Mapping
from typing import Any, Final

from django.http import HttpRequest
from django.urls import reverse

from exports.access import UNCONFIRMED_ALIAS, actor_name, find_possible_aliases
from exports.admin.base.access import may
from exports.admin.base.colleagues import advise, ask_second_person
from exports.admin.base.views import Notice
from exports.admin.exports.situations import Situation
from exports.admin.exports.urls import export_url
from exports.contracts.versions import read_contract
from exports.models import ExportJob
from exports.queries.delivery_case import load_case
from exports.queries.deltas import ListRepair, choose_list_repair
from exports.queries.history import History
from exports.states import EventKind, Status
from reconciliation.actions import Decision, DecisionResult, correct_outcome, find_other_replacement
from reconciliation.admin.answer_page import AnswerPage
from reconciliation.case import describe_needed_proof
from reconciliation.corrections import accepts_unproved_answer

CANNOT_SEND: Final = "Nothing can be sent to this partner at present."

_OTHER_FATES: Final[Mapping[str, str]] = {
    Status.COMPLETED: "is recorded as delivered",
    Status.OUTCOME_UNKNOWN: "may have arrived",
    Status.FAILED: "has found that the first file arrived",
}
"""Why another replacement stands in the way of a correction, once it has ended."""


class CorrectView(AnswerPage):
    """Changes a recorded outcome from delivered to failed, or from failed to delivered.

    The gate is the permission `correct_exportjob` ("Reconciliation staff"), and then `find_obstacle()`. That refuses
    whoever reconciled the export, unless the tenant allows self-approval. `correct_outcome()` checks this again.
    """

    name = "correct"
    permission = "correct_exportjob"
    label = "Correct the record"

    @classmethod
    def find_obstacle(cls, request: HttpRequest, history: History) -> Notice | None:
        """Repeat the checks of `correct_outcome()`."""
        # In this order, nobody is sent to a colleague who could not correct it either.
        return _find_record_obstacle(history) or _find_personal_obstacle(request, history)

    @classmethod
    def is_ruled_out(cls, situation: Situation) -> bool:
        return _find_record_obstacle(situation.history) is not None

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        lost_changes = _advise_on_lost_changes(self.request, self.history)
        context = super().get_context_data(lost_changes=lost_changes, **kwargs)
        if context["form"].is_against_proof:
            context["notice"] = self._warn_of_proof()
        return context

    def _warn_of_proof(self) -> Notice:
        sentence = "Our records prove that this file arrived."
        if _needs_resend_if_lost(self.history):
            return Notice("amber", sentence, ("If they have lost it, the record is right.",))

        advice = "If they have lost it, the record is right, and the file needs to be sent again."
        if step := self.steps.offer("again"):
            return Notice("amber", sentence, (advice,), (("Run this export again", step.url),))
        if not _can_send_again(self.record):
            advice += f" {CANNOT_SEND}"
        elif not may(self.request, "add_exportjob"):
            advice += " " + advise(self.request, self.record.tenant_id, "add_exportjob", "run this export again")
        return Notice("amber", sentence, (advice,))

    def decide(self, decision: Decision, **_: Any) -> DecisionResult:
        return correct_outcome(decision)


class LateAnswerView(AnswerPage):
    """Takes the place of `CorrectView` if the user cannot correct the record.

    The answer still matters: it can dispute the record, and it makes a partner that has the file get privacy notices.
    """

    name = "answer"
    label = "Record their answer"
    permission = "reconcile_exportjob"
    may_decide = False

    @classmethod
    def find_obstacle(cls, request: HttpRequest, history: History) -> Notice | None:
        if CorrectView.is_allowed(request) and CorrectView.find_obstacle(request, history) is None:
            link = (CorrectView.label, export_url(history.job.id, CorrectView.name))
            return Notice("grey", "Enter the answer where you can also correct the record.", links=(link,))
        return _find_status_obstacle(history.job)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(
            notice=CorrectView.find_obstacle(self.request, self.history),
            lost_changes=_advise_on_lost_changes(self.request, self.history),
            **kwargs,
        )


def _can_send_again(job: ExportJob) -> bool:
    return bool(job.tenant.is_active and job.destination.is_enabled)


def _needs_resend_if_lost(history: History) -> bool:
    """Return whether "Run again" would leave out this file's changes, which count as delivered (invariant I12)."""
    if history.job.status != Status.COMPLETED or not history.is_delta:
        return False
    contract = read_contract(history.job.destination.active_contract_id)
    return contract is not None and contract.only_changes


def _advise_on_lost_changes(request: HttpRequest, history: History) -> Notice | None:
    if not _needs_resend_if_lost(history):
        return None
    job = history.job
    sentence = "This partner gets only changes. If they have lost this file, their list is out of date."
    if not _can_send_again(job):
        return Notice("grey", sentence, (CANNOT_SEND,))

    deed = "use “Resend all contacts”, and then start an export from the partner's page"
    notes = [advise(request, job.tenant_id, "add_exportjob", deed)]
    if choose_list_repair(job) is ListRepair.REPLACE_LIST:
        notes.append(
            f"Also ask {job.destination.name} to replace their list with the first file after that resend. "
            "Otherwise they may keep people whom the lost file removed."
        )

    link = ("Resend all contacts", reverse("admin:exports_destination_resend", args=[job.destination_id]))
    return Notice("grey", sentence, tuple(notes), (link,) if may(request, "add_exportjob") else ())


def _find_status_obstacle(job: ExportJob) -> Notice | None:
    if job.destination.traits.stores_files:
        return Notice("grey", "The record of a download cannot be corrected.", ("Start a new export instead.",))
    if job.status not in {Status.COMPLETED, Status.FAILED}:
        return Notice("grey", "Only the record of an export that was delivered or failed can be corrected.")
    if job.delivery_authorized_at is None:
        return Notice("grey", "No delivery of it is recorded, so there is nothing to correct.")
    return None


def _find_record_obstacle(history: History) -> Notice | None:
    job = history.job
    if obstacle := _find_status_obstacle(job):
        return obstacle
    if history.find_event(EventKind.CORRECTED):
        return Notice("grey", "This record has already been corrected.", ("A record can be corrected only once.",))
    if job.status == Status.COMPLETED:
        return None

    case = load_case(job)
    if not describe_needed_proof(case) and not accepts_unproved_answer(job, case):
        note = "Given the other records, no answer of the partner can prove that this export's file arrived."
        return Notice("grey", "This export cannot be marked as delivered.", (note,))
    if job.replaces_job_id and (other := find_other_replacement(job)):
        sentence = "Because of another replacement, this one cannot be marked as delivered."
        note = f"That replacement {_OTHER_FATES.get(other.status, 'is in progress')}."
        return Notice("amber", sentence, (note,), (("Open that replacement", export_url(other.id)),))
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
