"""The page for resending all contacts, changed or not, in a partner's next delta file."""

from typing import Any

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect

from exports.admin.access import audit
from exports.admin.forms import ActionForm, long_text
from exports.admin.partners.base import PartnerMixin, destination_url
from exports.admin.views import ConsoleFormView
from exports.contracts.versions import find_contract
from exports.files.baseline import resend_all


class ResendForm(ActionForm):
    reason = long_text("Reason", help_text="Saved permanently in the audit log.")


class ResendView(PartnerMixin, ConsoleFormView):
    """The page for resending all contacts to a partner that receives deltas.

    The partner's next delta file then includes every selected contact. The page does not start an export.
    """

    permission_required = "exports.add_exportjob"
    form_class = ResendForm
    submit_label = "Resend all contacts"

    def get_title(self) -> str:
        return f"Resend all contacts to {self.destination.name}"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        effects = (
            "The next file contains every selected contact and repeats earlier removals.",
            "Nothing is sent until you or a schedule start an export.",
        )
        return super().get_context_data(effects=effects, **kwargs)

    def form_valid(self, form: ResendForm) -> HttpResponse:
        contract = find_contract(self.destination.active_contract_id)
        if contract is None or not contract.only_changes:
            form.add_error(None, "Every export to this partner already contains all contacts.")
            return self.form_invalid(form)
        with transaction.atomic():
            resend_all(self.destination.id)
            audit(self.request, "Requested resend of all contacts", self.destination, form.cleaned_data["reason"])
        messages.success(self.request, "The next export to this partner will contain all contacts.")
        return redirect(destination_url(self.destination))
