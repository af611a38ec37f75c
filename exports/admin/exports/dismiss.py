"""The page for dismissing an export from the "Needs attention" list, and for undoing a dismissal."""

from typing import Any, Final

from django.contrib import messages
from django.http import HttpRequest, HttpResponse

from exports.actions.dismiss_export import DISMISSIBLE_STATUSES, dismiss_export, summarize_problem
from exports.admin.base.forms import ActionForm, long_text
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import ExportAction
from exports.admin.exports.situations import Situation
from exports.queries.uncollected import is_uncollected
from exports.states import Status

NOTHING_ELSE_CHANGES: Final = "This sends nothing, cancels no replacement, and changes no recorded outcome."


class DismissForm(ActionForm):
    reason = long_text("Reason", help_text="Shown in the timeline.")


class DismissView(ExportAction):
    name = "dismiss"
    label = "Dismiss"
    permission = "dismiss_exportjob"
    stale_guard = StaleGuard.STATE
    form_class = DismissForm

    @classmethod
    def accepts(cls, _request: HttpRequest, situation: Situation) -> bool:
        if (
            situation.job.status in {Status.COMPLETED, Status.REJECTED}
            and situation.job.destination.traits.is_collected
        ):
            return situation.is_dismissed or is_uncollected(situation.job)
        if situation.job.status == Status.COMPLETED:
            return situation.is_disputed
        return situation.job.status in DISMISSIBLE_STATUSES or situation.is_dismissed

    def intercept(self) -> HttpResponse | None:
        if self.accepts(self.request, self.situation):
            return None
        return self.render_notice(Notice("grey", "There is nothing to dismiss."))

    @classmethod
    def get_label(cls, situation: Situation) -> str:
        return "Undo dismissal" if situation.is_dismissed else cls.label

    def read_state(self) -> object:
        return summarize_problem(self.history)

    def get_title(self) -> str:
        return "Undo dismissal" if self.situation.is_dismissed else "Dismiss this export"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        if self.situation.is_dismissed:
            name = "undo"
            effect = "It appears under Needs attention again, unless another export has taken its place."
            if self.record.status not in DISMISSIBLE_STATUSES:
                effect = "Its page can suggest running it again."
        else:
            name = "dismiss"
            effect = "It leaves Needs attention for everyone. You can undo this."
            if self.situation.recall or self.situation.open_duplicate:
                effect = "The warning above stays until someone has answered it with one of its buttons."
        effects = [effect, NOTHING_ELSE_CHANGES]
        return super().get_context_data(effects=effects, button=self.get_title(), button_name=name, **kwargs)

    def act(self, form: DismissForm) -> None:
        if self._is_stale_click():
            messages.warning(self.request, "Nothing was dismissed, because the records have changed.")
            return

        # The button decides, not the present state, so that submitting twice does not undo the dismissal.
        undo = "undo" in self.request.POST
        if dismiss_export(self.record.id, recorded_by=self.actor, reason=form.cleaned_data["reason"], undo=undo):
            messages.success(self.request, "The dismissal was undone." if undo else "Dismissed.")

    def _is_stale_click(self) -> bool:
        """Return whether the ground for a one-click dismissal is gone, for example because the later export failed."""
        if "one_click" not in self.request.POST or self.situation.is_dismissed:
            return False
        return not self.steps.is_dismissed_with_one_click
