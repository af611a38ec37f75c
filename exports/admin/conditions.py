"""The formset for the conditions that filter contacts. Render it with components/conditions.html."""

import csv
from contextlib import suppress
from typing import Any

from django import forms

from exports.admin.contract_text import OPERATOR_LABELS, join_values
from exports.admin.rows import Row, RowForm, TypedSelect, make_formset
from exports.contracts.selection import MAX_CONDITIONS, Condition
from exports.files.conditions import OPERATORS, compose_condition
from exports.states import Operator


class ConditionForm(RowForm):
    """The form for one filter condition. For the operator "is one of", the value is a comma-separated list."""

    model = Condition
    prefix_name = "filters"
    main_inputs = ("field", "value")

    operator = forms.ChoiceField(
        label="Comparison", choices=OPERATOR_LABELS, required=False, widget=TypedSelect.for_options(OPERATORS)
    )
    value = forms.CharField(required=False)
    include_empty = forms.BooleanField(label="or empty", required=False)

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.add_field_picker()

    def from_row(self, row: Row) -> dict[str, Any]:
        """Return the form data for a filter condition, with the condition's values joined into one string."""
        values = row.get("values", ())
        return row | {"value": join_values(values) if row.get("operator") == Operator.ONE_OF else "".join(values)}

    def to_row(self) -> Row:
        """Return the form's data as a condition. For the `ONE_OF` operator, split the text into separate values."""
        row = super().to_row()
        values = [row.pop("value")]
        if row["operator"] == Operator.ONE_OF:
            with suppress(csv.Error):  # the unsplit text then fails validation
                values = next(csv.reader(values, skipinitialspace=True))
        return row | {"values": [value.strip() for value in values if value.strip()]}

    def check_record(self, record: Condition) -> None:
        """Check that the condition's operator and values suit the type of its contact field."""
        compose_condition(record, self.contact_fields)


ConditionFormSet = make_formset(ConditionForm, MAX_CONDITIONS)
