"""The pages that list, add, change and delete a tenant's contact fields."""

from functools import cached_property
from typing import Any

from django import forms
from django.db import OperationalError, transaction
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse

from exports.access import actor_name
from exports.admin.access import audit, tenant_scope
from exports.admin.contacts.forms import ParseForm
from exports.admin.views import Breadcrumbs, ConsoleFormView, ConsoleView
from exports.contacts.currencies import list_currencies
from exports.contacts.fields import ContactDataError, add_field
from exports.contacts.locks import is_lock_timeout
from exports.imports.field_changes import (
    find_partners_using,
    rename_field,
    request_conversion,
    request_deletion,
    request_role,
)
from exports.imports.reading.import_settings import ImportSettings
from exports.models import ContactField
from exports.states import FieldRole, FieldType


class FieldForm(forms.Form):
    label = forms.CharField(label="Label", max_length=100)
    key = forms.CharField(label="Key", max_length=60, help_text="The name in the API, such as opt_out.")
    type = forms.ChoiceField(label="Type", choices=[(each, each.capitalize()) for each in FieldType])


class ExistingFieldForm(FieldForm):
    role = forms.ChoiceField(
        choices=[("", "None"), *((each, each.label) for each in FieldRole)],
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


class FieldListView(ConsoleView):
    permission_required = "exports.view_contactfield"
    template_name = "admin/exports/contacts/fields.html"
    title = "Fields"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(contact_fields=ContactField.objects.filter(tenant=self.tenant), **kwargs)


class FieldFormView(ConsoleFormView):
    permission_required = "exports.change_contactfield"

    @cached_property
    def field(self) -> ContactField | None:
        fields = tenant_scope(self.request).narrow(ContactField.objects.all())
        return get_object_or_404(fields, id=self.kwargs["pk"]) if self.kwargs else None

    def get_title(self) -> str:
        return self.field.label if self.field else self.name_tenant("Add a field", "to")

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Fields", reverse("admin:fields"))]

    def get_initial(self) -> dict[str, Any]:
        return forms.model_to_dict(self.field) if self.field else {}

    def get_form(self, _form_class: type[forms.BaseForm] | None = None) -> FieldForm:
        """Return the form. If a contract uses the contact field, the field's key and type are read-only."""
        if self.field is None:
            return FieldForm(**self.get_form_kwargs())
        if find_partners_using(self.field):
            form = ExistingFieldForm(**self.get_form_kwargs())
            for name in ("key", "type"):
                form.fields[name].disabled = True
            form.fields["type"].help_text = "The key and type are fixed, because a contract uses this field."
            return form
        form = ConvertibleFieldForm(**self.get_form_kwargs())
        form.fields["type"].help_text = "A new type parses all values again with the formats below, after a preview."
        return form

    def form_valid(self, form: FieldForm) -> HttpResponse:
        try:
            with transaction.atomic():
                return self._change(self.field, form) if self.field else self._add(form)
        except ContactDataError as error:
            form.add_error("key", str(error))
        except OperationalError as error:
            if not is_lock_timeout(error):
                raise
            form.add_error(None, "An import is running. Try again when it has finished.")
        return self.form_invalid(form)

    def _add(self, form: FieldForm) -> HttpResponse:
        data = form.cleaned_data
        field = add_field(self.tenant.id, data["key"], data["label"], data["type"])
        audit(self.request, "Added field", field, f"{field.key} ({field.type})")
        return redirect("admin:fields")

    def _change(self, field: ContactField, form: FieldForm) -> HttpResponse:
        data = form.cleaned_data
        if data["key"] != field.key:
            rename_field(field, data["key"])
        field.label = data["label"]
        field.save(update_fields=["label"])
        if changed := [name for name in ("key", "label") if name in form.changed_data]:
            audit(
                self.request,
                "Changed field",
                field,
                ", ".join(f"{form.initial[name]} → {data[name]}" for name in changed),
            )
        if isinstance(form, ConvertibleFieldForm) and {"type", "currency"} & set(form.changed_data):
            settings = ImportSettings(currency=data["currency"], **form.get_parse_settings())
            record = request_conversion(field, data["type"], settings, actor_name(self.request.user))
            return redirect("admin:import", record.id)
        if "role" in form.changed_data:
            role = FieldRole(data["role"]) if data["role"] else None
            return redirect("admin:import", request_role(field, role, actor_name(self.request.user)).id)
        return redirect("admin:fields")


class DeleteFieldView(ConsoleFormView):
    permission_required = "exports.change_contactfield"
    form_class = forms.Form
    submit_label = "Preview the deletion"

    @cached_property
    def field(self) -> ContactField:
        return get_object_or_404(tenant_scope(self.request).narrow(ContactField.objects.all()), id=self.kwargs["pk"])

    def get_title(self) -> str:
        return f"Delete the field {self.field.label} and its values?"

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Fields", reverse("admin:fields"))]

    def form_valid(self, form: forms.Form) -> HttpResponse:
        try:
            record = request_deletion(self.field, actor_name(self.request.user))
        except ContactDataError as error:
            form.add_error(None, str(error))
            return self.form_invalid(form)
        return redirect("admin:import", record.id)
