"""The pages that list, add, change and delete a tenant's contact fields."""

from typing import Any, Final, cast

from django import forms
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from exports.admin.base import navigation
from exports.admin.base.access import audit
from exports.admin.base.colleagues import advise
from exports.admin.base.purposes import PurposesField
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, RecordType
from exports.admin.contacts.forms import ParseForm
from exports.admin.privacy.requests import ReasonForm
from exports.choices import FieldRole, FieldType, OptOutValue
from exports.contacts.currencies import list_currencies
from exports.contacts.fields import (
    ONLY_BOOLEAN_OPT_OUTS,
    ContactDataError,
    LabelTakenError,
    add_field,
    mark_opt_out,
    relabel_field,
)
from exports.import_settings import ImportSettings
from exports.imports.mapping.opt_out_labels import suggest_purposes
from exports.imports.targets.field_changes import (
    find_partners_using,
    rename_field,
    request_conversion,
    request_deletion,
    request_owner,
    request_role,
)
from exports.models import ContactField

FIELD: Final = RecordType(ContactField.objects.all(), "tenant_id", navigation.FIELDS)
BUSY: Final = "An import is running. Try again when it has finished."

_OPT_OUT_CHOICES: Final = {"": "Holds no opt-out"} | {value.value: value.label for value in OptOutValue}


class FieldForm(forms.Form):
    label = forms.CharField(label="Label", max_length=100)
    key = forms.CharField(label="Key", max_length=60, help_text="The name in the API, such as opt_out.")
    type = forms.ChoiceField(label="Type", choices=[(kind, kind.capitalize()) for kind in FieldType])
    opt_out_value = forms.ChoiceField(
        label="Opt-out",
        choices=_OPT_OUT_CHOICES,
        required=False,
        help_text="The value of a yes/no field that means “leave me out”: Yes for “Do not mail”, No for “Consent”. "
        "An import applies it even if we have newer data.",
    )
    opt_out_purposes = PurposesField(
        label="The opt-out covers",
        required=False,
        help_text="Contracts with one of these purposes leave out its people without a condition. "
        "If you tick none, the label decides.",
    )

    def clean_opt_out_value(self) -> str:
        value: str = self.cleaned_data["opt_out_value"]
        if value and self.cleaned_data.get("type") != FieldType.BOOLEAN:
            raise ValidationError(f"{ONLY_BOOLEAN_OPT_OUTS} Choose that type, or no opt-out.")
        return value


class ExistingFieldForm(FieldForm):
    role = forms.ChoiceField(
        choices=[("", "None"), *((role, role.label) for role in FieldRole)],
        required=False,
        help_text="Names and postal addresses recognize people who made a privacy request. One field has each role.",
    )
    is_someone_elses = forms.BooleanField(
        label="This field is someone else's",
        required=False,
        help_text="Such as a spouse's number or an emergency contact. A privacy request with its value leaves the "
        "contact out, but never confirms it. The contact's download omits the field.",
    )

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        if self.initial["type"] != FieldType.BOOLEAN:
            del self.fields["opt_out_value"]
            del self.fields["opt_out_purposes"]
        elif self.initial["opt_out_value"]:
            self.fields["opt_out_value"].disabled = True

    def clean_opt_out_purposes(self) -> list[str]:
        purposes: list[str] = self.cleaned_data["opt_out_purposes"]
        if self.initial["opt_out_value"] and not set(purposes).issuperset(self.initial["opt_out_purposes"]):
            raise ValidationError("Removing a purpose would send people who have opted out, so it has its own page.")
        return purposes

    def clean(self) -> None:
        if "role" in self.changed_data and {"type", "currency"} & set(self.changed_data):
            self.add_error("role", "Change the type first, and the role afterwards.")
        if "is_someone_elses" in self.changed_data and {"type", "currency", "role"} & set(self.changed_data):
            self.add_error("is_someone_elses", "Change the type or the role first, and this afterwards.")
        elif self.cleaned_data.get("role") and self.cleaned_data["is_someone_elses"]:
            self.add_error("is_someone_elses", "A field with a role describes the contact, so it is nobody else's.")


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
                _save_mark(self.request, field, form)
        except LabelTakenError as error:
            raise ValidationError({"label": str(error)}) from error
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
        purposes = self.record.opt_out_purposes or suggest_purposes(self.record.label)
        return forms.model_to_dict(self.record) | {"opt_out_purposes": purposes}

    def get_form(self, _form_class: type[forms.BaseForm] | None = None) -> FieldForm:
        """Return the form. If a contract uses the contact field, the field's key and type are read-only."""
        field = self.record
        is_used = bool(find_partners_using(field))
        if not (is_used or field.opt_out_value):
            convertible = ConvertibleFieldForm(**self.get_form_kwargs())
            hint = "A new type parses all values again with the formats below, after a preview."
            convertible.fields["type"].help_text = hint
            return convertible

        form = ExistingFieldForm(**self.get_form_kwargs())
        form.fields["type"].disabled = True
        form.fields["type"].help_text = "The type is fixed while the field holds opt-outs."
        if is_used:
            form.fields["key"].disabled = True
            form.fields["type"].help_text = "The key and type are fixed, because a contract uses this field."
        if field.opt_out_value:
            step = "remove a purpose or the mark, with “Narrow” in the list of fields"
            advice = advise(self.request, field.tenant_id, NarrowOptOutView.permission, step)
            form.fields["opt_out_purposes"].help_text = f"You can add purposes here. {advice}"
        return form

    def act(self, form: FieldForm) -> HttpResponse:
        try:
            with transaction.atomic():
                return self._save_changes(self.record, form)
        except LabelTakenError as error:
            raise ValidationError({"label": str(error)}) from error
        except ContactDataError as error:
            raise ValidationError({"key": str(error)}) from error

    def _save_changes(self, field: ContactField, form: FieldForm) -> HttpResponse:
        data = form.cleaned_data
        if data["key"] != field.key:
            rename_field(field, data["key"])
        relabel_field(field, data["label"])
        if changed := [name for name in ("key", "label") if name in form.changed_data]:
            detail = ", ".join(f"{form.initial[name]} → {data[name]}" for name in changed)
            audit(self.request, "Changed field", field, detail)
        if "type" not in form.changed_data:
            _save_mark(self.request, field, form)

        # A new type or role rewrites the contacts, so it runs as an import with a preview.
        if isinstance(form, ConvertibleFieldForm) and {"type", "currency"} & set(form.changed_data):
            settings = ImportSettings(currency=data["currency"], **form.get_parse_settings())
            record = request_conversion(field, data["type"], settings, self.actor)
            return redirect("admin:import", record.id)
        if "role" in form.changed_data:
            role = FieldRole(data["role"]) if data["role"] else None
            return redirect("admin:import", request_role(field, role, self.actor).id)
        if "is_someone_elses" in form.changed_data:
            return self._change_owner(field, is_someone_elses=data["is_someone_elses"])
        return redirect("admin:fields")

    def _change_owner(self, field: ContactField, *, is_someone_elses: bool) -> HttpResponse:
        if field.type in {FieldType.EMAIL, FieldType.PHONE}:
            return redirect("admin:import", request_owner(field, self.actor, is_someone_elses=is_someone_elses).id)
        field.is_someone_elses = is_someone_elses
        field.save(update_fields=["is_someone_elses"])
        audit(self.request, "Changed field", field, "Someone else's" if is_someone_elses else "The contact's own")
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


class NarrowOptOutForm(ReasonForm):
    purposes = PurposesField(label="No longer cover", help_text="Ticking all of them removes the mark.")
    field_order = ("purposes", "reason")


class NarrowOptOutView(FormPage[ContactField]):
    """Lets people be sent who have opted out, and therefore needs what lifting a privacy request needs."""

    parent = FIELD
    permission = "change_privacyrequest"
    stale_guard = StaleGuard.STATE
    template_name = "admin/exports/privacy/action.html"
    form_class = NarrowOptOutForm
    title = "Narrow the opt-out in {record}"
    submit_label = "Narrow opt-out"
    is_dangerous = True
    refusals = (ContactDataError,)
    busy_message = BUSY
    effect = "From the next file on, contracts for these purposes send the people who have opted out in this field."

    def read_state(self) -> object:
        return [self.record.opt_out_value, self.record.opt_out_purposes]

    def get_form(self, _form_class: type[forms.BaseForm] | None = None) -> NarrowOptOutForm:
        form = NarrowOptOutForm(**self.get_form_kwargs())
        cast("PurposesField", form.fields["purposes"]).offer(self.record.opt_out_purposes)
        return form

    def act(self, form: NarrowOptOutForm) -> HttpResponse:
        field = self.record
        before = field.opt_out_label
        kept = [purpose for purpose in field.opt_out_purposes if purpose not in form.cleaned_data["purposes"]]
        with transaction.atomic():
            mark_opt_out(field, field.opt_out_value if kept else "", kept)
            detail = f"{before} → {field.opt_out_label}: {form.cleaned_data['reason']}"
            audit(self.request, "Narrowed opt-out", field, detail)
        return redirect("admin:fields")


def _save_mark(request: HttpRequest, field: ContactField, form: FieldForm) -> None:
    """Mark a field, or add purposes to its mark."""
    value = form.cleaned_data.get("opt_out_value")
    if not value:
        return
    purposes = form.cleaned_data["opt_out_purposes"] or suggest_purposes(field.label)
    if (value, purposes) != (field.opt_out_value, field.opt_out_purposes):
        before = field.opt_out_label
        mark_opt_out(field, value, purposes)
        audit(request, "Changed field", field, f"{before} → {field.opt_out_label}")
