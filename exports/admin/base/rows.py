"""Formsets that edit a list of pydantic objects, with one row for each object.

Users can add, move and remove rows without JavaScript.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, ClassVar, Final

from django import forms
from django.core.exceptions import BadRequest
from django.forms.utils import flatatt
from django.http import QueryDict
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from pydantic import BaseModel, ValidationError

from exports.contacts.normalization import fold
from exports.contracts.contract import list_problems
from exports.errors import SelectionError
from exports.files.conditions import Fields
from exports.models import ContactField

Row = dict[str, Any]
"""The JSON data of one row of a formset. The data may be incomplete or invalid."""
_NO_FIELD: Final = ("", "Choose a field")


def sort_fields(fields: Fields) -> list[tuple[str, ContactField]]:
    """Return each field with its key, in the alphabetical order of the labels."""
    keys = sorted(fields, key=lambda key: fold(fields[key].label))
    return [(key, fields[key]) for key in keys]


class TypedSelect(forms.Select):
    """A select widget whose options depend on the type of a contact field.

    Each option is tagged with the types that it applies to. rows.js uses the tags to hide the options
    that do not apply to the chosen field.
    """

    def __init__(self, types: Mapping[str, Sequence[str]]) -> None:
        super().__init__()
        self.types = types

    def render(self, name: str, value: Any, attrs: dict[str, Any] | None = None, renderer: Any = None) -> SafeString:  # noqa: ARG002 - the framework's signature
        """Write the tags directly. A page can have thousands of options, and Django renders two templates for each."""
        chosen = self.format_value(value)
        options = [
            (key, " ".join(self.types.get(key, ())), " selected" if key in chosen else "", label)
            for key, label in self.choices
        ]
        return format_html(
            '<select name="{}"{}>{}</select>',
            name,
            flatatt(self.build_attrs(self.attrs, attrs)),
            format_html_join("\n", '<option value="{}" data-types="{}"{}>{}</option>', options),
        )

    @classmethod
    def for_options(cls, options_by_type: Mapping[str, Sequence[str]]) -> TypedSelect:
        """Build the widget from the options that each field type allows."""
        types: dict[str, list[str]] = {}
        for field_type, options in options_by_type.items():
            for option in options:
                types.setdefault(option, []).append(field_type)
        return cls(types)


class FieldPicker(forms.ChoiceField):
    """Chooses a contact field, or one of `others`. A page can have hundreds, so choices are listed only on demand."""

    def __init__(self, fields: Fields, others: Mapping[str, str], label: str) -> None:
        self._fields = fields
        self._others = others
        widget = TypedSelect({key: [field.type] for key, field in fields.items()})
        super().__init__(label=label, choices=self._list_choices, required=False, widget=widget)

    def _list_choices(self) -> list[tuple[str, str]]:
        labels = [(key, field.label) for key, field in sort_fields(self._fields)]
        return [_NO_FIELD, *labels, *self._others.items()]

    def valid_value(self, value: str) -> bool:
        return value in self._fields or value in self._others

    def abridge(self, chosen: str) -> None:
        """Show only the chosen option. Any other remains valid."""
        choices = [_NO_FIELD]
        if chosen in self._fields:
            choices.append((chosen, self._fields[chosen].label))
        elif chosen in self._others:
            choices.append((chosen, self._others[chosen]))
        self.widget.choices = choices
        self.widget.attrs["data-abridged"] = True


class RowForm(forms.Form):
    """The form for one row of a formset.

    All inputs are optional, because the pydantic class in `model` validates the row as a whole.
    """

    model: ClassVar[type[BaseModel]]
    prefix_name: ClassVar[str]
    """The formset's prefix. It is also the name of the contract field that the formset edits."""
    main_inputs: ClassVar[tuple[str, ...]]
    """The names of the inputs that determine whether the row is blank.

    If all of these inputs are empty, the row is ignored.
    """

    def __init__(self, *, contact_fields: Fields, initial: Row | None = None, **kwargs: Any) -> None:
        super().__init__(initial=self.from_row(initial or {}), **kwargs)
        self.contact_fields = contact_fields

    @property
    def is_blank(self) -> bool:
        return not any(self[name].data for name in self.main_inputs)

    def add_field_picker(
        self, extra: Sequence[tuple[str, str]] = (), name: str = "field", label: str = "Field"
    ) -> None:
        others = dict(extra)
        # A field may be renamed while a draft uses it. Its row must fail validation, not turn blank and be skipped.
        if (key := self.initial.get(name)) and key not in self.contact_fields:
            others.setdefault(key, f"{key} (missing)")
        self.fields[name] = FieldPicker(self.contact_fields, others, label)

    def abridge_pickers(self) -> None:
        for name, field in self.fields.items():
            if isinstance(field, FieldPicker):
                field.abridge(self[name].value())

    def from_row(self, row: Row) -> dict[str, Any]:
        """Return the initial values of the inputs for a stored row. This is the inverse of `to_row()`."""
        return row

    def to_row(self) -> Row:
        """Return the form's values as JSON data for a pydantic model. Invalid values are kept as submitted."""
        row = {}
        for name in self.fields:
            if name in self.errors:
                row[name] = self[name].data
            else:
                row[name] = self.cleaned_data[name]
        return row

    def check_record(self, record: Any) -> None:
        """Check a parsed row against the tenant's contact fields.

        Subclasses override this hook to raise SelectionError on a mismatch.
        """

    def has_changed(self) -> bool:
        """Return True, so that the formset validates every row."""
        return True

    def clean(self) -> None:
        if self.is_blank or self.errors:
            return
        try:
            self.check_record(self.model.model_validate(self.to_row()))
        except ValidationError as error:
            for path, messages in list_problems(error).items():
                self.add_error(path if path in self.fields else None, messages)
        except SelectionError as error:
            self.add_error(None, str(error))


class RowFormSet(forms.BaseFormSet):  # type: ignore[type-arg] # generic to the type checker only
    """A formset that lets the user add, remove and reorder rows.

    The buttons for these actions submit a parameter named `edit`. Its value is either `<prefix>-add` or
    `<prefix>-<index>-<remove|up|down>`.
    """

    form: type[RowForm]

    def __init__(self, data: QueryDict | None = None, *, contact_fields: Fields, rows: Sequence[Row] = ()) -> None:
        form_kwargs = {"contact_fields": contact_fields}
        super().__init__(data, prefix=self.form.prefix_name, initial=rows, form_kwargs=form_kwargs)

    def check_complete(self) -> None:
        """Raise BadRequest for a truncated request, which would otherwise read as "no conditions"."""
        if not self.management_form.is_valid():
            raise BadRequest("The form is incomplete.")

    @property
    def rows(self) -> list[Row]:
        """The data of all submitted rows that are not blank, including invalid rows."""
        self.check_complete()
        return [form.to_row() for form in self if not form.is_blank]

    @property
    def items(self) -> list[Any]:
        """The formset's rows, each parsed into a pydantic model. The formset must be valid."""
        return [self.form.model.model_validate(row) for row in self.rows]

    def get_displayed_data(self) -> QueryDict:
        """Return the data that the formset would submit as it is displayed."""
        data = QueryDict(mutable=True)
        for form in (self.management_form, *self):
            for field in form:
                if field.value() is not None:
                    data[field.html_name] = field.value()
        return data

    def edit(self, command: str) -> list[Row]:
        """Apply `command` to the submitted rows, and return the resulting rows.

        A command adds, moves or removes one row. Commands for other formsets are ignored.
        """
        rows = [form.to_row() for form in self]
        with suppress(IndexError, ValueError):
            match command.split("-"):
                case [self.prefix, "add"]:
                    rows.append({})
                case [self.prefix, index, "remove"]:
                    del rows[int(index)]
                case [self.prefix, index, "up"]:
                    row = rows.pop(int(index))
                    rows.insert(max(int(index) - 1, 0), row)
                case [self.prefix, index, "down"]:
                    row = rows.pop(int(index))
                    rows.insert(int(index) + 1, row)
        return rows


def make_formset(form: type[RowForm], max_rows: int, base: type[RowFormSet] = RowFormSet) -> type[RowFormSet]:
    return forms.formset_factory(form, base, extra=0, max_num=max_rows, validate_max=True)
