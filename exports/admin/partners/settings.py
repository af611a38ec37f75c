"""Pages that add, rename, disable and enable a partner."""

import uuid
from typing import Any, Final

from django import forms
from django.core.exceptions import ValidationError
from django.http import HttpResponse
from django.shortcuts import redirect

from exports.actions.change_destination import change_destination, create_destination, find_partner_name
from exports.admin.base import navigation
from exports.admin.base.access import audit
from exports.admin.base.forms import (
    ActionForm,
    FormStep,
    conditional,
    current_step,
    hidden_uuid,
    long_text,
    radio_choice,
)
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Notice
from exports.admin.partners.base import PartnerFormPage, destination_url
from exports.admin.partners.forms import get_connection_form, make_input
from exports.admin.waiting_exports import point_to_waiting_exports
from exports.choices import TransportKind
from exports.contracts.drafts import Draft, find_problems
from exports.contracts.versions import load_versions

ENABLED: Final = "enabled"
DISABLED: Final = "disabled"
NAME_TAKEN: Final = "Another partner already has this name."
MAX_NAME_LENGTH: Final = 200


class AddPartnerForm(ActionForm):
    """The form for entering a new partner's name, and the first terms of its connection.

    The hidden `destination_id` field ensures that submitting the form twice creates only one partner.
    """

    destination_id = hidden_uuid()
    name = forms.CharField(label="Name", max_length=MAX_NAME_LENGTH)
    kind = conditional(
        forms.ChoiceField(
            label="How it gets its files",
            help_text="This cannot be changed later.",
            choices=lambda: [(kind.value, get_connection_form(kind).choice) for kind in TransportKind],
            initial=TransportKind.SFTP.value,
            widget=forms.RadioSelect,
        )
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for kind in TransportKind:
            for name in get_connection_form(kind).first_terms:
                self.fields[name] = conditional(make_input(name))

    def clean_kind(self) -> TransportKind:
        return TransportKind(self.cleaned_data["kind"] or TransportKind.SFTP)

    def clean(self) -> None:
        """Validate the first terms of the chosen transport by the rules of its contracts, and keep them in `terms`."""
        if kind := self.cleaned_data.get("kind"):
            self.terms = {name: self.cleaned_data.get(name, "") for name in get_connection_form(kind).first_terms}
            for problem in find_problems(self.terms | {"kind": kind}):
                if problem.term in self.terms:
                    self.add_error(problem.term, problem.message)


class AddPartnerView(FormPage[Any]):
    parent = navigation.PARTNERS
    permission = ("add_destination", "add_destinationcontract")
    stale_guard = StaleGuard.NONE
    form_class = AddPartnerForm
    title = "Add a partner"
    tenant_preposition = "of"
    submit_label = "Continue"

    def get_initial(self) -> dict[str, Any]:
        return {"destination_id": uuid.uuid4()}

    def act(self, form: AddPartnerForm) -> HttpResponse:
        data = form.cleaned_data
        is_repeated = self.tenant.destinations.filter(id=data["destination_id"]).exists()
        destination = create_destination(
            self.tenant, data["name"], destination_id=data["destination_id"], kind=data["kind"]
        )
        if destination is None:
            if find_partner_name(self.tenant.id, data["name"]):
                raise ValidationError({"name": NAME_TAKEN})
            raise ValidationError("This form was already used. Open it again from the list of partners.")

        # A second submission must not reset the draft.
        if not is_repeated:
            audit(self.request, "Added partner", destination)
            draft = Draft(destination, self.actor, load_versions(destination))
            draft.save(draft.terms | form.terms)
            get_connection_form(destination.kind).begin(self.request, draft)
        return redirect(destination_url(destination, "contract"))


class SettingsForm(ActionForm):
    name = forms.CharField(label="Name", max_length=MAX_NAME_LENGTH)
    state = radio_choice(
        "State", [(ENABLED, "Enabled"), (DISABLED, "Disabled: no export starts, and waiting ones may be rejected")]
    )
    reason = long_text("Reason", help_text="Saved permanently in the audit log.")


class SettingsView(PartnerFormPage):
    permission = "change_destination"
    stale_guard = StaleGuard.STATE
    form_class = SettingsForm
    title = "Settings of {record}"
    success_message = "The settings were saved."
    allows_archived = True  # so that its name can be freed for a new partner

    def read_state(self) -> object:
        return self.get_initial()

    def get_form(self, form_class: Any = None) -> Any:
        form = super().get_form(form_class)
        if self.destination.archived_at:
            form.fields["state"] = forms.CharField(widget=forms.HiddenInput, disabled=True)
        return form

    def get_initial(self) -> dict[str, Any]:
        return {"name": self.destination.name, "state": ENABLED if self.destination.is_enabled else DISABLED}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        can_be_enabled = not (self.destination.is_enabled or self.destination.archived_at)
        if can_be_enabled and (waiting := self._point_to_waiting_exports()):
            kwargs["notice"] = Notice(
                "amber", "If you enable this partner, its waiting exports can be sent.", (waiting,)
            )
        return super().get_context_data(**kwargs)

    def _point_to_waiting_exports(self) -> str:
        return point_to_waiting_exports(self.request, self.destination.tenant, self.destination)

    def act(self, form: SettingsForm) -> HttpResponse | None:
        data = form.cleaned_data
        step = current_step(self.request, form)
        if step is FormStep.FILL_IN:
            return self.render(form=form)
        if step is FormStep.REVIEW and self.destination.is_enabled and data["state"] == DISABLED:
            return self._confirm_disabling(form)
        if not change_destination(self.destination, name=data["name"], is_enabled=data["state"] == ENABLED):
            raise ValidationError({"name": NAME_TAKEN})
        audit(self.request, "Changed partner", self.destination, f"{data['name']}, {data['state']}: {data['reason']}")
        return None

    def _confirm_disabling(self, form: SettingsForm) -> HttpResponse:
        effects = (
            "Waiting exports may be rejected, but can still be sent if the partner is enabled again.",
            self._point_to_waiting_exports() or "No export is waiting now.",
            "New exports are rejected, unless the partner is enabled again before their start time.",
            "Schedules skip their runs. Exports that have started continue.",
            "To delay exports without rejecting them, pause the partner instead.",
        )
        self.template_name = "admin/exports/check.html"
        return self.render(form=form, effects=effects, button="Disable partner", is_dangerous=True)
