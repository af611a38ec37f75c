"""The formset for the conditions that filter contacts. Render it with components/conditions.html."""

import csv
import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from itertools import groupby
from typing import Any, Final

from django import forms
from django.db import OperationalError
from django.http import QueryDict

from exports.admin.base.rows import Row, RowForm, RowFormSet, TypedSelect, make_formset, sort_fields
from exports.admin.contract_text import describe_preference, join_values
from exports.choices import FieldType, Operator
from exports.contacts.conditions import (
    HOUSEHOLD,
    LIST_FIELDS,
    MAX_CONDITIONS,
    OPERATOR_LABELS,
    POSTAL_ADDRESS,
    WITH_DAYS,
    WITH_LIST,
    WITH_SEVERAL_VALUES,
    WITHOUT_VALUE,
    Condition,
    Entry,
    Group,
    is_group,
    read_stored,
    walk,
)
from exports.contacts.field_types import TYPES, normalize
from exports.contacts.fields import EXTERNAL_ID
from exports.files.conditions import Fields, compose_entry
from exports.files.exclusions import check_tags
from exports.models import ContactField, IdentifierList
from exports.queries.contacts import count_empty_values

_HINTS: Final = (
    {name: each.example for name, each in TYPES.items()}
    | dict.fromkeys(WITH_SEVERAL_VALUES, "Separate with commas")
    | dict.fromkeys(WITH_DAYS, "Number of days")
    | dict.fromkeys(WITHOUT_VALUE, "")
)
"""The value's placeholder by comparison, or else by field type. rows.js hides the input if it is empty."""


class ConditionForm(RowForm):
    """The form for one condition. Several values are entered as a comma-separated list."""

    model = Condition
    prefix_name = "filters"
    main_inputs = ("field", "value")

    operator = forms.ChoiceField(
        label="Comparison",
        choices=OPERATOR_LABELS,
        required=False,
        widget=TypedSelect.for_options(
            {name: each.operators for name, each in TYPES.items()} | dict.fromkeys(LIST_FIELDS, WITH_LIST)
        ),
    )
    value = forms.CharField(required=False, widget=forms.TextInput({"data-hints": json.dumps(_HINTS)}))
    include_empty = forms.BooleanField(label="or empty", required=False)
    group = forms.CharField(required=False, widget=forms.HiddenInput)
    """Adjacent rows with the same non-empty value form a group."""

    def __init__(self, *, list_names: Mapping[str, list[str]], **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.add_field_picker([(key, f"{LIST_FIELDS[key].label} (lists)") for key in list_names])
        self.fields["field"].widget.types |= {key: [key] for key in list_names}
        self.fields["value"].widget.attrs["data-choices"] = json.dumps({"boolean": ["Yes", "No"], **list_names})

    def from_row(self, row: Row) -> dict[str, Any]:
        values = row.get("values", ())
        return row | {"value": join_values(values) if row.get("operator") in WITH_SEVERAL_VALUES else "".join(values)}

    def to_row(self) -> Row:
        row = super().to_row()
        del row["group"]
        values = [row.pop("value")]
        if row["operator"] in WITH_SEVERAL_VALUES:
            with suppress(csv.Error):  # the unsplit text then fails validation
                values = next(csv.reader(values, skipinitialspace=True))
        return row | {"values": [value.strip() for value in values if value.strip()]}

    @property
    def excludes_empty(self) -> bool:
        """Whether the row reads as if empty values passed it, although they do not: "is not Yes", or "is No"."""
        field = self.contact_fields.get(self["field"].value())
        if field is None or self["include_empty"].value():
            return False
        operator = self["operator"].value() or Operator.IS
        if field.type == FieldType.BOOLEAN:
            is_yes = normalize(FieldType.BOOLEAN, self["value"].value() or "") == normalize(FieldType.BOOLEAN, "Yes")
            return bool(operator == (Operator.IS_NOT if is_yes else Operator.IS) and self["value"].value())
        return operator in {Operator.IS_NOT, Operator.NONE_OF}

    def check_record(self, record: Condition) -> None:
        compose_entry(record, self.contact_fields)
        check_tags([record], self.contact_fields)


class ContractConditionForm(ConditionForm):
    """A condition of a contract, in which a list can only leave contacts out."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        offered = {key: label for key, label in OPERATOR_LABELS.items() if key is not Operator.ON_LIST}
        self.fields["operator"].choices = offered  # type: ignore[attr-defined]


class GroupingFormSet(RowFormSet):
    """Edits conditions and groups as one flat list of rows.

    Its `edit` commands are `<prefix>-add`, `<prefix>-group`, `<prefix>-<index>-remove`, `<prefix>-<index>-empty`,
    which selects "or empty", and `<prefix>-<index>-or`, which adds a row to the group that ends with that row.
    """

    def __init__(self, data: QueryDict | None = None, *, contact_fields: Fields, rows: Sequence[Row] = ()) -> None:
        flat = [
            condition.model_dump(warnings=False) | {"group": str(index) if isinstance(entry, Group) else ""}
            for index, entry in enumerate(read_stored(list(rows)))
            for condition in walk([entry])
        ]
        super().__init__(data, contact_fields=contact_fields, rows=flat)
        self.form_kwargs["list_names"] = _find_list_names(contact_fields)

    @property
    def sections(self) -> list[tuple[bool, list[tuple[int, RowForm]]]]:
        """Runs of adjacent rows, as (whether they form a group, [(row number, form)])."""
        runs = groupby(enumerate(self, start=1), key=lambda row: _get_group(row[1]))
        return [(bool(group), list(rows)) for group, rows in runs]

    def list_empty_warnings(self, *, may_count: bool) -> list[tuple[int, RowForm, ContactField, int | None]]:
        """Return (row number, form, field, contacts without a value) for each row that leaves those out unexpectedly.

        The number of contacts is None if the user may not know it, or if counting takes too long.
        """
        rows = [(number, form) for number, form in enumerate(self, start=1) if form.excludes_empty]
        fields = [form.contact_fields[form["field"].value()] for _, form in rows]
        counts: Sequence[int | None] = [None] * len(rows)
        if rows and may_count:
            with suppress(OperationalError):
                counts = count_empty_values(fields)
        return [(*row, field, count) for row, field, count in zip(rows, fields, counts, strict=True) if count != 0]

    @property
    def rows(self) -> list[Row]:
        groups = [_get_group(form) for form in self if not form.is_blank]
        return _nest(zip(groups, super().rows, strict=True))

    @property
    def items(self) -> list[Entry]:
        return [(Group if is_group(row) else Condition).model_validate(row) for row in self.rows]

    def edit(self, command: str) -> list[Row]:
        rows = [(_get_group(form), form.to_row()) for form in self]
        with suppress(IndexError, ValueError):
            match command.split("-"):
                case [self.prefix, "add"]:
                    rows.append(("", {}))
                case [self.prefix, "group"]:
                    rows += [("new", {}), ("new", {})]
                case [self.prefix, index, "or"]:
                    rows.insert(int(index) + 1, (rows[int(index)][0], {}))
                case [self.prefix, index, "empty"]:
                    rows[int(index)][1]["include_empty"] = True
                case [self.prefix, index, "remove"]:
                    del rows[int(index)]
        return _nest(rows)


def _find_list_names(fields: Fields) -> dict[str, list[str]]:
    """Return the names of the tenant's lists, by the key that a condition has for their kind."""
    lists = IdentifierList.objects.filter(tenant_id__in={each.tenant_id for each in fields.values()}).order_by("name")
    names = {key: [each.name for each in lists if each.kind == kind] for key, kind in LIST_FIELDS.items()}
    return {key: each for key, each in names.items() if each}


def _get_group(form: RowForm) -> str:
    return form["group"].value() or ""


def _nest(rows: Iterable[tuple[str, Row]]) -> list[Row]:
    """Turn (group, condition) pairs into stored entries."""
    entries: list[Row] = []
    for group, run in groupby(rows, key=lambda row: row[0]):
        conditions = [condition for _, condition in run]
        entries += [{"any_of": conditions}] if group else conditions
    return entries


ConditionFormSet = make_formset(ConditionForm, MAX_CONDITIONS, GroupingFormSet)
ContractConditionFormSet = make_formset(ContractConditionForm, MAX_CONDITIONS, GroupingFormSet)


def make_rule_inputs(fields: Fields, stored: Row | None) -> dict[str, forms.Field]:
    rule = {"field": "", "prefer": ""} | (stored or {})
    keys = {
        "": "Contact",
        HOUSEHOLD: "Household: same address and family name (suggested for letters)",
        POSTAL_ADDRESS: "Postal address, which can be a whole building",
    }
    keys |= {
        key: each.label for key, each in sort_fields(fields) if key != EXTERNAL_ID and not TYPES[each.type].is_category
    }
    ranked = ["", *(key for key, each in sort_fields(fields) if TYPES[each.type].superlative)]
    preferences = {key: describe_preference(key, fields) for key in ranked}
    # A rule whose field was deleted must fail validation, not disappear.
    keys.setdefault(rule["field"], f"{rule['field']} (missing)")
    preferences.setdefault(rule["prefer"], f"{rule['prefer']} (missing)")
    return {
        "merge_by": forms.ChoiceField(label="One row per", choices=keys, initial=rule["field"], required=False),
        "prefer": forms.ChoiceField(label="preferring", choices=preferences, initial=rule["prefer"], required=False),
    }


def read_rule(form: forms.Form) -> Row | None:
    key = form.cleaned_data.get("merge_by")
    return {"field": key, "prefer": form.cleaned_data.get("prefer", "")} if key else None
