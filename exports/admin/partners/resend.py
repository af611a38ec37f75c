"""The page for resending all contacts, changed or not, in a partner's next delta file."""

from django.core.exceptions import ValidationError
from django.db import transaction

from exports.admin.base.access import audit
from exports.admin.base.forms import ActionForm, long_text
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.partners.base import PartnerFormPage
from exports.contracts.versions import read_contract
from exports.files.baseline import resend_all


class ResendForm(ActionForm):
    reason = long_text("Reason", help_text="Saved permanently in the audit log.")


class ResendView(PartnerFormPage):
    """The page for resending all contacts to a partner that receives deltas.

    The partner's next delta file then includes every selected contact. The page does not start an export.
    """

    permission = "add_exportjob"
    stale_guard = StaleGuard.NONE
    form_class = ResendForm
    title = "Resend all contacts to {record}"
    submit_label = "Resend all contacts"
    effects = (
        "The next file that we prepare contains every selected contact.",
        "If the contract has removal rows, it repeats those that we still have.",
        "We forget a delivered removal after an erasure, or after the retention period.",
        "This starts no export, but an export that is already waiting counts as the next one.",
        "An export that has already started may still send only changes.",
    )
    success_message = "The next file that we prepare for this partner will contain all contacts."

    def act(self, form: ResendForm) -> None:
        contract = read_contract(self.destination.active_contract_id)
        if contract is None or not contract.only_changes:
            raise ValidationError("Every export to this partner already contains all contacts.")
        with transaction.atomic():
            resend_all(self.destination.id)
            audit(self.request, "Requested resend of all contacts", self.destination, form.cleaned_data["reason"])
