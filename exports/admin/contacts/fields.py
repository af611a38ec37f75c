"""The pages that list, add, change and delete a tenant's contact fields."""

from typing import Any, Final

from django import forms
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect

from exports.admin.base import navigation
from exports.admin.base.access import audit
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, RecordType
from exports.admin.contacts.forms import ParseForm
from exports.choices import FieldRole, FieldType
from exports.contacts.currencies import list_currencies
from exports.contacts.fields import ContactDataError, add_field
from exports.imports.field_changes import (
    find_partners_using,
    rename_field,
    request_conversion,
    request_deletion,
    request_role,
)
from exports.imports.reading.import_settings import ImportSettings
from exports.models import ContactField

FIELD: Final = RecordType(ContactField.objects.all(), "tenant_id", navigation.FIELDS)
BUSY: Final = "An import is running. Try again when it has finished."


class FieldForm(forms.Form):
    label = forms.CharField(label="Label", max_length=100)
    key = forms.CharField(label="Key", max_length=60, help_text="The name in the API, such as opt_out.")
    type = forms.ChoiceField(label="Type", choices=[(kind, kind.capitalize()) for kind in FieldType])


class ExistingFieldForm(FieldForm):
    role = forms.ChoiceField(
        choices=[("", "None"), *((role, role.label) for role in FieldRole)],
        required=False,
        help_text="Names and postal addresses recognize people who made a privacy request. One field has each role.",
    )

    def clean(self) -> None:
        if "role" in self.changed_data and {"type", "currency"} & set(self.changed_data):
            self.add_error("role", "Change the type first, and the role afterwards.")


class ConvertibleFieldForm(ParseForm, ExistingFieldForm):
    """The form for editing a contact field that no contract uses.

    If the user changes the field's type, the existing values must be parsed again. The form therefore includes
    parsing options.
    """

    currency = forms.ChoiceField(
        choices=lambda: [
            ("", "Detect automatically"),
            *((code, f"{code} ({name})") for code, name in list_currencies().items()),
        ],
        required=False,
        help_text="For numbers. An amount with the sign or code of another currency is invalid.",
    )


class FieldListView(Page[Any]):
    parent = navigation.FIELDS
    permission = "view_contactfield"
    template_name = "admin/exports/contacts/fields.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(contact_fields=ContactField.objects.filter(tenant=self.tenant), **kwargs)


class AddFieldView(FormPage[Any]):
    parent = navigation.FIELDS
    permission = "change_contactfield"
    stale_guard = StaleGuard.NONE
    form_class = FieldForm
    title = "Add a field"
    tenant_preposition = "to"
    busy_message = BUSY

    def act(self, form: FieldForm) -> None:
        data = form.cleaned_data
        try:
            with transaction.atomic():
                field = add_field(self.tenant.id, data["key"], data["label"], data["type"])
                audit(self.request, "Added field", field, f"{field.key} ({field.type})")
        except ContactDataError as error:
            raise ValidationError({"key": str(error)}) from error


class FieldView(FormPage[ContactField]):
    parent = FIELD
    permission = "change_contactfield"
    stale_guard = StaleGuard.STATE
    title = "{record}"
    busy_message = BUSY

    def read_state(self) -> object:
        return forms.model_to_dict(self.record, ConvertibleFieldForm.base_fields)

    def get_initial(self) -> dict[str, Any]:
        return forms.model_to_dict(self.record)

    def get_form(self, _form_class: type[forms.BaseForm] | None = None) -> FieldForm:
        """Return the form. If a contract uses the contact field, the field's key and type are read-only."""
        if find_partners_using(self.record):
            form = ExistingFieldForm(**self.get_form_kwargs())
            for name in ("key", "type"):
                form.fields[name].disabled = True
            form.fields["type"].help_text = "The key and type are fixed, because a contract uses this field."
            return form
        form = ConvertibleFieldForm(**self.get_form_kwargs())
        form.fields["type"].help_text = "A new type parses all values again with the formats below, after a preview."
        return form

    def act(self, form: FieldForm) -> HttpResponse:
        try:
            with transaction.atomic():
                return self._save_changes(self.record, form)
        except ContactDataError as error:
            raise ValidationError({"key": str(error)}) from error

    def _save_changes(self, field: ContactField, form: FieldForm) -> HttpResponse:
        data = form.cleaned_data
        if data["key"] != field.key:
            rename_field(field, data["key"])
        field.label = data["label"]
        field.save(update_fields=["label"])
        if changed := [name for name in ("key", "label") if name in form.changed_data]:
            detail = ", ".join(f"{form.initial[name]} → {data[name]}" for name in changed)
            audit(self.request, "Changed field", field, detail)

        # A new type or role rewrites the contacts, so it runs as an import with a preview.
        if isinstance(form, ConvertibleFieldForm) and {"type", "currency"} & set(form.changed_data):
            settings = ImportSettings(currency=data["currency"], **form.get_parse_settings())
            record = request_conversion(field, data["type"], settings, self.actor)
            return redirect("admin:import", record.id)
        if "role" in form.changed_data:
            role = FieldRole(data["role"]) if data["role"] else None
            return redirect("admin:import", request_role(field, role, self.actor).id)
        return redirect("admin:fields")


class DeleteFieldView(FormPage[ContactField]):
    parent = FIELD
    permission = "change_contactfield"
    stale_guard = StaleGuard.NONE  # A preview follows.
    title = "Delete the field {record} and its values?"
    submit_label = "Preview the deletion"
    refusals = (ContactDataError,)

    def act(self, _form: forms.Form) -> HttpResponse:
        return redirect("admin:import", request_deletion(self.record, self.actor).id)
