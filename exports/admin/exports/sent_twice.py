"""Closing the warning that a partner may have a file twice."""

from typing import Final

from django import forms
from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db import transaction

from exports.actions.dismiss_export import dismiss_export
from exports.admin.base.access import audit
from exports.admin.base.forms import ActionForm
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage
from exports.admin.exports.action_page import ExportPage
from exports.admin.exports.next_steps import is_correctable
from exports.models import DuplicateClosure, DuplicateState, ExportJob

AUDIT_ACTIONS: Final = {
    DuplicateState.ASKED: "Asked a partner to use only one of two files",
    DuplicateState.NOT_NEEDED: "Saw no need to ask a partner to use only one of two files",
}
DISMISSAL_REASON: Final = "Its replacement was delivered too, and its record cannot be corrected."


class SentTwiceForm(ActionForm):
    state = forms.TypedChoiceField(choices=AUDIT_ACTIONS, coerce=DuplicateState, widget=forms.HiddenInput())


class SentTwiceView(ExportPage, FormPage[ExportJob]):
    """Records "I have asked them" or "No need", from the page of either export."""

    permission = "view_exportjob"  # And either of two others.
    stale_guard = StaleGuard.NONE  # Only the first click counts.
    form_class = SentTwiceForm
    http_method_names = ["post"]

    def check_access(self) -> None:
        super().check_access()
        if not self.steps.may_close_duplicate:
            raise PermissionDenied

    def act(self, form: SentTwiceForm) -> None:
        duplicate = self.situation.open_duplicate
        if duplicate is None:
            messages.warning(self.request, "That warning had already ended, so this click changed nothing.")
            return

        state = form.cleaned_data["state"]
        with transaction.atomic():
            _closure, is_new = DuplicateClosure.objects.get_or_create(
                job_id=duplicate.replacement.job.id, defaults={"state": state, "closed_by": self.actor}
            )
            if not is_new:
                return
            audit(self.request, AUDIT_ACTIONS[state], self.record)
            for failure in self.situation.failures:
                if failure.is_disputed and not is_correctable(failure):
                    dismiss_export(failure.job.id, recorded_by=self.actor, reason=DISMISSAL_REASON)
