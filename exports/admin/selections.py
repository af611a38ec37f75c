"""The form and view for choosing a partner and the contacts to export.

The "New export" page and the schedule pages share them.
"""

import uuid
from functools import cached_property
from typing import Any, Final
from urllib.parse import quote

from django import forms
from django.core.exceptions import NON_FIELD_ERRORS, ValidationError
from django.db.models import QuerySet, TextChoices
from django.http import HttpRequest, HttpResponse

from exports.actions.create_export import MAX_NAME_LENGTH
from exports.admin.base.access import may, tenant_scope
from exports.admin.base.formats import counted
from exports.admin.base.forms import ActionForm, DestinationField, conditional, radio_choice
from exports.admin.base.purposes import NEEDS_ANSWER, StopFileField
from exports.admin.base.views import FormPage
from exports.admin.campaign_terms import (
    CAMPAIGN_INPUTS,
    describe_limit,
    describe_not_sent_recently,
    make_campaign_inputs,
    read_limit,
    read_not_sent_recently,
)
from exports.admin.conditions import AudienceConditionFormSet, make_rule_inputs, read_rule
from exports.admin.contract_text import STOP_FILE, describe_condition, describe_rule, describe_who
from exports.contacts.conditions import OneRowPer, read_stored
from exports.contacts.fields import get_fields
from exports.contracts import name_patterns
from exports.contracts.selection import COLUMN_VALUE, COLUMN_VALUE_RULE
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.listed_ids import check_id_count, read_pasted_ids
from exports.files.opt_outs import makes_stop_file, selects_opt_outs
from exports.files.selections import (
    build_selection,
    check_selection,
    get_conditions,
    get_limit,
    get_not_sent_recently,
    get_rule,
    list_valid_conditions,
)
from exports.models import Contact, Destination, Schedule, Selection
from exports.queries.exports import as_uuid

MAX_SHOWN_IDS: Final = 50

_SELECTION_INPUTS: Final = (
    "destination",
    "is_stop_file",
    "external_ids",
    "merge_by",
    "prefer",
    *CAMPAIGN_INPUTS,
    NON_FIELD_ERRORS,
)


class Audience(TextChoices):
    EVERYONE = "everyone", "Everyone whom the contract selects"
    SOME = "some", "Only those chosen below, by conditions or IDs"


def get_audience(selection: Selection | None) -> Audience:
    """Return the choice behind an export's or a schedule's selection. Only conditions and IDs narrow an audience."""
    if selection is not None and (selection.conditions or selection.numbers is not None):
        return Audience.SOME
    return Audience.EVERYONE


def name_value_input(header: str) -> str:
    """Return the name of the input in which a user enters the value of a per-export column."""
    return f"value-{quote(header, safe='')}"


def describe_selection(selection: Selection) -> list[str]:
    fields = get_fields(selection.tenant_id)
    try:
        lines = [describe_condition(condition, fields) for condition in get_conditions(selection)]
    except SelectionError as error:
        lines = [str(error)]
    if makes_stop_file(list_valid_conditions(selection), fields, is_stop_file=selection.is_stop_file):
        lines.append(STOP_FILE)
    elif selection.is_stop_file is False:
        lines.append("Not a stop file")
    if term := get_not_sent_recently(selection):
        lines.append(describe_not_sent_recently(term))
    if rule := get_rule(selection):
        lines.append(f"One row per {describe_rule(rule, fields)}")
    if limit := get_limit(selection):
        lines.append(describe_limit(limit, fields))
    if selection.numbers is not None:
        lines.append(f"{counted(len(selection.numbers), 'contact')} listed by ID")
    if selection.unknown_count:
        lines.append(f"{counted(selection.unknown_count, 'unknown ID')} left out")
    if selection.erased_count:
        lines.append(f"{counted(selection.erased_count, 'value')} erased")
    return lines


class PartnerField(DestinationField):
    """A form field for choosing a partner.

    If the partners belong to several tenants, each label includes the tenant, because they may have the same name.
    """

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.error_messages["required"] = "Choose a partner."
        self.error_messages["invalid_choice"] = "This partner is not available. Choose another."

    def label_from_instance(self, obj: Destination) -> str:
        if self._has_several_tenants:
            return f"{obj.name} ({obj.tenant.name})"
        return obj.name

    @cached_property
    def _has_several_tenants(self) -> bool:
        if self.queryset is None:
            return False
        tenants = self.queryset.order_by().values("tenant_id").distinct()
        return len(tenants[:2]) > 1


class SelectionForm(ActionForm):
    """The form for choosing a partner, a name, the values of its per-export columns, and a narrower selection.

    Render the form with components/selection_fields.html.

    Attributes:
        partner: The chosen partner, if it is among `partners`. The partner's tenant determines which
            contact fields are available.
        contract: The partner's active contract, if any.
        conditions: The formset of conditions.
        selection: After validation, the unsaved selection, or None for all contacts.
        unknown_ids: After validation, the listed IDs that match no contact, if the user may view contacts.
    """

    name = forms.CharField(label="Name", required=False, max_length=MAX_NAME_LENGTH)
    audience = conditional(radio_choice("Send to", Audience.choices))
    is_stop_file = StopFileField()
    external_ids = forms.CharField(
        label="Contact IDs",
        required=False,
        widget=forms.Textarea({"rows": 3}),
        help_text="Send only these contacts. Enter the IDs as in your CRM, one per line or with commas between them.",
    )

    def __init__(
        self, *, partners: QuerySet[Destination], previous: Selection | None, may_view_contacts: bool, **kwargs: Any
    ) -> None:
        """Initialize the form with `partners` as the partner choices.

        If `previous` is given, that contact selection supplies the initial values.
        """
        super().__init__(**kwargs)
        self.previous = previous
        self.may_view_contacts = may_view_contacts
        self.selection: Selection | None = None
        self.unknown_ids: list[str] = []

        # The other inputs depend on the partner, so it is read before validation.
        self.fields["destination"] = PartnerField(queryset=partners, label="Partner")
        partner_id = as_uuid(str(self["destination"].value()))
        self.partner = partners.filter(id=partner_id).first() if partner_id else None
        self.contract = None
        self.contact_fields = {}
        if self.partner:
            self.contract = read_contract(self.partner.active_contract_id)
            self.contact_fields = get_fields(self.partner.tenant_id)

        if self.contract and name_patterns.has_export_name(self.contract.file_name):
            self.fields["name"].help_text = "The partner may see it in the file name."

        self.value_names: dict[str, str] = {}
        if self.contract:
            for header in self.contract.per_export_headers:
                self._add_value_input(header)

        if not (self.contract and self.contract.one_row_per):
            self.fields.update(make_rule_inputs(self.contact_fields, previous.one_row_per if previous else None))
        if self.partner:
            self.fields.update(make_campaign_inputs(self.partner.tenant_id, self.contact_fields, previous))
        self._initial_rows = self.initial.get("conditions", previous.conditions if previous else [])
        self.conditions = AudienceConditionFormSet(
            kwargs.get("data"), contact_fields=self.contact_fields, rows=self._initial_rows
        )
        self.fields["is_stop_file"].initial = previous.is_stop_file if previous else None
        # A schedule keeps its values. An export that repeats another is a new one.
        if self.is_bound and previous is not None and Schedule.objects.filter(selection=previous).exists():
            self.conditions.accept_stored(list_valid_conditions(previous))
        if previous is not None and previous.numbers is not None:
            # The IDs are not shown: this user may lack the permission to view contacts.
            label = f"Keep the contacts already listed ({len(previous.numbers):,})"
            self.fields["keep_list"] = forms.BooleanField(label=label, required=False, initial=True)

    def _add_value_input(self, header: str) -> None:
        name = name_value_input(header)
        invalid = f"{header}: {COLUMN_VALUE_RULE}".replace("%", "%%")  # Django formats this one.
        messages = {"invalid": invalid, "required": f"Fill in “{header}”."}
        self.fields[name] = forms.RegexField(COLUMN_VALUE, label=header, strip=True, error_messages=messages)
        self.value_names[header] = name

    @property
    def value_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.value_names.values()]

    @property
    def column_values(self) -> dict[str, str]:
        """After validation, the valid values of the contract's per-export columns, by header."""
        values = {}
        for header, name in self.value_names.items():
            if name in self.cleaned_data:
                values[header] = self.cleaned_data[name]
        return values

    @property
    def contract_terms(self) -> list[str]:
        """The lines that describe which contacts the partner's contract selects."""
        if self.contract is None:
            return []
        lines = describe_who(self.contract, self.contact_fields)
        if not lines:
            lines.append("All contacts")
        if self.contract.one_row_per:
            lines.append(f"One row per {describe_rule(self.contract.one_row_per, self.contact_fields)}")
        return lines

    @property
    def asks_about_stop_file(self) -> bool:
        contract = self.contract
        if contract and makes_stop_file(contract.filters, self.contact_fields, is_stop_file=contract.is_stop_file):
            return False  # So is each part of it.
        rows = self.conditions.rows if self.is_bound else self._initial_rows
        return selects_opt_outs(read_stored(rows), self.contact_fields)

    @property
    def has_fixed_audience(self) -> bool:
        """Whether there is nothing to choose: the partner takes no partial file, and the form asks for none."""
        if self.contract is None or not self.contract.is_sequential:
            return False
        asks_for_some = self["audience"].value() == Audience.SOME
        return not (asks_for_some or self.previous or self.conditions.forms or self["external_ids"].value())

    @property
    def selection_errors(self) -> list[str]:
        """After validation, the errors that leave it unknown which contacts are selected."""
        errors: list[str] = []
        for number, row in enumerate(self.conditions, start=1):
            for messages in row.errors.values():
                errors.extend(f"Condition {number}: {message}" for message in messages)
        if errors:
            # They say more than the form's own "Correct the conditions."
            return errors

        for name in _SELECTION_INPUTS:
            errors.extend(map(str, self.errors.get(name, ())))
        # Until the user has chosen, the page shows what the contract selects.
        if self["audience"].value():
            errors.extend(map(str, self.errors.get("audience", ())))
        return errors

    @property
    def unknown_ids_message(self) -> str:
        shown = ", ".join(self.unknown_ids[:MAX_SHOWN_IDS])
        if len(self.unknown_ids) > MAX_SHOWN_IDS:
            shown += ", …"
        return f"Unknown IDs ({len(self.unknown_ids):,}): {shown}"

    def clean(self) -> None:
        super().clean()
        if self.partner is None or self.errors.keys() & _SELECTION_INPUTS:
            return
        if not self.conditions.is_valid():
            raise ValidationError(["Correct the conditions.", *self.conditions.non_form_errors()])

        try:
            external_ids = self._get_external_ids(self.partner)
        except SelectionError as error:
            raise ValidationError({"external_ids": str(error)}) from error
        is_narrowed = external_ids is not None or bool(self.conditions.items)
        if problem := self._find_audience_problem(is_narrowed=is_narrowed):
            self.add_error("audience", problem)

        is_stop_file = self.cleaned_data["is_stop_file"] if self.asks_about_stop_file else None
        if self.asks_about_stop_file and is_stop_file is None:
            self.add_error("is_stop_file", NEEDS_ANSWER)

        rule = None
        if entered_rule := read_rule(self):
            rule = OneRowPer.model_validate(entered_rule)
        not_sent_recently = read_not_sent_recently(self)
        limit = read_limit(self)
        if not (is_narrowed or rule or not_sent_recently or limit):
            return

        request_id = self.cleaned_data.get("request_id") or uuid.uuid4()
        self.selection, unknown_ids = build_selection(
            self.partner.tenant_id,
            request_id,
            self.conditions.items,
            external_ids,
            rule,
            is_stop_file=is_stop_file,
            not_sent_recently=not_sent_recently,
            limit=limit,
        )
        if self.may_view_contacts:
            self.unknown_ids = unknown_ids
        try:
            check_selection(self.selection, self.contract)
        except SelectionError as error:
            raise ValidationError(str(error)) from error

    def _find_audience_problem(self, *, is_narrowed: bool) -> str:
        """Check the choice against the conditions and IDs, so that lost input cannot mean "everyone"."""
        audience = self.cleaned_data.get("audience")
        if is_narrowed:
            if audience == Audience.EVERYONE:
                return "To send everyone, remove the conditions and IDs. Otherwise, select “Only those chosen below”."
            return ""
        if audience == Audience.EVERYONE or self.has_fixed_audience:
            return ""
        return "Choose who receives it: add a condition, list IDs, or select “Everyone whom the contract selects”."

    def _get_external_ids(self, partner: Destination) -> set[str] | None:
        """Return the IDs of the contacts to export, or None if the export is not restricted by ID.

        If the user reuses an earlier list of IDs, deleted contacts are omitted. The result can therefore be an
        empty set, which selects no contacts.
        """
        ids = read_pasted_ids(partner.tenant_id, self.cleaned_data["external_ids"])
        if self.previous is not None and self.cleaned_data.get("keep_list"):
            kept = Contact.objects.filter(tenant_id=partner.tenant_id, id__in=self.previous.numbers or ())
            ids.update(map(str, kept.values_list("external_id", flat=True)))
        elif not ids:
            return None
        check_id_count(ids)
        return ids


class SelectionFormView(FormPage[Any]):
    def get_partners(self) -> QuerySet[Destination]:
        enabled = Destination.objects.filter(is_enabled=True, tenant__is_active=True).select_related("tenant")
        return tenant_scope(self.request).narrow(enabled).order_by("name", "id")

    def get_previous_selection(self) -> Selection | None:
        return None

    def get_initial(self) -> dict[str, Any]:
        ids = list(self.get_partners().values_list("id", flat=True)[:2])
        only_partner_id = ids[0] if len(ids) == 1 else None
        return {"destination": self.request.GET.get("destination", only_partner_id)}

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {
            "partners": self.get_partners(),
            "previous": self.get_previous_selection(),
            "may_view_contacts": may(self.request, "view_contact"),
        }

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        if not self.is_editing():
            return super().post(request, *args, **kwargs)

        posted = self.get_form()
        posted.conditions.check_complete()
        initial = {field.name: field.data for field in posted}
        command = request.POST.get("edit", "")
        initial["conditions"] = posted.conditions.edit(command)
        if command.endswith(("-add", "-group")):
            initial["audience"] = Audience.SOME

        # An unbound form shows the input again without errors.
        form_kwargs = self.get_form_kwargs() | {"data": None, "files": None, "initial": initial}
        form_class = type(posted)
        return self.render(form=form_class(**form_kwargs))

    def is_editing(self) -> bool:
        """Return whether the POST request only asks for the form again, with the user's input."""
        return "edit" in self.request.POST or "preview" in self.request.POST
