"""The base of the pages on which a user asks the partner, enters the answer and decides the outcome."""

from functools import cached_property
from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from exports.admin.base.forms import posted_data
from exports.admin.base.reauthentication import require_reauthentication
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import ExportAction, export_url, render_busy
from exports.admin.exports.partner_message import write_partner_message
from exports.admin.exports.situations import Situation
from exports.admin.status_text import BUSY_UNKNOWN
from exports.delivery.evidence import PartnerStatement
from exports.models import Destination
from exports.queries.delivery_case import load_contract
from exports.queries.history import History
from reconciliation.actions import DecisionResult, add_evidence
from reconciliation.admin.answer_form import NEW_EVIDENCE, AnswerForm
from reconciliation.admin.case import AttemptCase, load_attempt_case
from reconciliation.conf import ALIAS


class AnswerPage(ExportAction):
    """Saves the partner's answer as evidence, which changes no status (invariant I6), and then any decision."""

    stale_guard = StaleGuard.CUSTOM  # The form counts the evidence that was shown.
    template_name = "admin/reconciliation/answer.html"
    form_class: type[AnswerForm] = AnswerForm

    @classmethod
    def find_obstacle(cls, request: HttpRequest, history: History) -> Notice | None:
        """Return why the page does not apply, so that the user does not fill in the form in vain."""
        raise NotImplementedError

    def decide(self, form: Any) -> HttpResponse:
        """Record the decision of a form that `is_deciding`. Its answer is already saved."""
        raise NotImplementedError

    @classmethod
    def accepts(cls, request: HttpRequest, situation: Situation) -> bool:
        return cls.find_obstacle(request, situation.history) is None

    @cached_property
    def case(self) -> AttemptCase:
        return load_attempt_case(self.record.id)

    @property
    def history(self) -> History:
        return self.case.history

    def intercept(self) -> HttpResponse | None:
        if obstacle := self.find_obstacle(self.request, self.history):
            return self.render_notice(obstacle)
        return None

    def get_form_kwargs(self) -> dict[str, Any]:
        reason = self.request.session.pop(f"reason:{self.record.id}", "")
        return {"data": posted_data(self.request), "case": self.case, "actor": self.actor, "reason": reason}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        contract = load_contract(self.case.job)
        context = super().get_context_data(
            case=self.case, history=self.history, contract=contract, explains_status=True, **kwargs
        )
        context["name_conflict"] = self.situation.describe_name_conflict()
        context["partner_message"] = write_partner_message(self.history, contract)
        return context

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        if "preview" in request.POST:
            form = self.get_form()
            form.full_clean()
            return self.render(form=form)
        return super().post(request, *args, **kwargs)

    def act(self, form: AnswerForm) -> HttpResponse:
        if form.is_deciding:
            require_reauthentication(self.request)

        job = self.case.job
        for record in form.new_records:
            if not add_evidence(job.tenant_id, job.id, job.get_attempt_id(), record):
                return self.render_not_found()
            if isinstance(record, PartnerStatement) and record.lacks_control_files:
                # The next poll delivers the control file, so make it due now.
                Destination.objects.using(ALIAS).filter(id=job.destination_id).update(polled_at=None)

        if form.is_deciding:
            return self.decide(form)
        # A reason belongs to the decision, so it is not saved yet. The next page shows it again.
        self.request.session[f"reason:{job.id}"] = form.cleaned_data.get("reason", "")
        messages.success(self.request, "The answer is saved. The outcome has not changed.")
        return redirect(self.request.path)

    def respond(self, result: DecisionResult) -> HttpResponse:
        if result is DecisionResult.RECORDED:
            # It names no outcome, because it appears on whichever page loads next, which may be another export's.
            messages.success(self.request, "Your decision was recorded.")
            return redirect(self.get_back_url())
        if result is DecisionResult.NO_RESPONSE:
            return render_busy(self.request, BUSY_UNKNOWN, export_url(self.record.id))

        # The export changed during this request. Its current state explains why the decision was refused.
        del self.case
        if refusal := self.intercept():
            return refusal
        form = self.get_form()
        if form.is_valid():
            form.add_error(None, NEW_EVIDENCE)
        return self.form_invalid(form)
