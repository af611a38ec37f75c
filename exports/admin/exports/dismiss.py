"""The page for dismissing an export from the "Needs attention" list, and for undoing a dismissal."""

from functools import cached_property
from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse

from exports.actions.dismiss_export import DISMISSIBLE_STATUSES, dismiss_export, is_dismissed
from exports.admin.base.forms import ActionForm, long_text
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import ExportAction
from exports.admin.exports.situations import Situation
from exports.models import ExportJob
from exports.states import Status


class DismissForm(ActionForm):
    reason = long_text("Reason", help_text="Shown in the timeline.")


class DismissView(ExportAction):
    name = "dismiss"
    label = "Dismiss"
    permission = "dismiss_exportjob"
    form_class = DismissForm

    @classmethod
    def accepts(cls, _request: HttpRequest, situation: Situation) -> bool:
        if situation.job.status == Status.COMPLETED:
            return situation.is_disputed
        return situation.job.status in DISMISSIBLE_STATUSES

    def intercept(self) -> HttpResponse | None:
        if self.accepts(self.request, self.situation):
            return None
        return self.render_notice(Notice("grey", "There is nothing to dismiss."))

    @classmethod
    def get_label(cls, job: ExportJob) -> str:
        return "Undo dismissal" if is_dismissed(job.id) else cls.label

    @cached_property
    def is_undo(self) -> bool:
        return is_dismissed(self.record.id)

    def get_title(self) -> str:
        return "Undo dismissal" if self.is_undo else "Dismiss this export"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        effects = [
            "It appears under Needs attention again."
            if self.is_undo
            else "It no longer appears under Needs attention. You can undo this at any time.",
            "Nothing is sent, and the export's record stays as it is.",
        ]
        name = "undo" if self.is_undo else "dismiss"
        return super().get_context_data(effects=effects, button=self.get_title(), button_name=name, **kwargs)

    def act(self, form: DismissForm) -> None:
        undo = "undo" in self.request.POST
        if dismiss_export(self.record.id, recorded_by=self.actor, reason=form.cleaned_data["reason"], undo=undo):
            messages.success(self.request, "The dismissal was undone." if undo else "Dismissed.")
