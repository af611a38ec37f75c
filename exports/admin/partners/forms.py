"""The forms of the contract editor.

Their fields, labels, help texts and validation come from the Pydantic models in `exports.contracts`.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from copy import copy
from dataclasses import astuple, dataclass
from enum import StrEnum
from importlib import import_module
from typing import Any, ClassVar, Final, NamedTuple, cast

from django import forms
from django.http import HttpRequest, QueryDict

from exports.admin.base.purposes import NEEDS_ANSWER, PurposesField, StopFileField
from exports.admin.base.rows import RowFormSet
from exports.admin.base.views import Route
from exports.admin.conditions import ContractConditionFormSet, GroupingFormSet, make_rule_inputs, read_rule
from exports.admin.contract_text import describe_choice, get_label
from exports.admin.exports.action_page import ExportAction
from exports.admin.partners.formsets import ColumnFormSet, ControlFileFormSet, SortKeyFormSet
from exports.admin.partners.mailing import has_addresses
from exports.admin.partners.widths import WidthForm, WidthForms
from exports.choices import TransportKind
from exports.contacts.conditions import FilterEntry, read_stored
from exports.contracts.base import Terms
from exports.contracts.checks import list_time_zones
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import Contract, get_term
from exports.contracts.delivery import DeliveryTerms
from exports.contracts.drafts import Draft, Problem, find_inapplicable, find_problems, get_defaults, list_conditions
from exports.contracts.file_format import FileTerms, Layout, Packing, correct_extensions, find_unused_terms
from exports.contracts.pgp import find_key_problem, find_usable_keys
from exports.contracts.presets import load_presets
from exports.contracts.selection import SelectionTerms, add_default_marker
from exports.contracts.widths import WIDTH_PATH
from exports.files.conditions import Fields
from exports.files.opt_outs import selects_opt_outs
from exports.models import Destination

MAX_PASTED_LENGTH: Final = 20_000

_FORMSETS: Final = {
    "filters": ContractConditionFormSet,
    "columns": ColumnFormSet,
    "order": SortKeyFormSet,
    "control_files": ControlFileFormSet,
}
KEY_TEXT: Final = {"rows": 3, "autocomplete": "off", "spellcheck": "false"}


def make_input(name: str) -> forms.Field:
    """Return the form field that edits the contract term called `name`.

    Text and number fields accept any text, so that a user can save a draft contract with an invalid value.
    """
    term = get_term(name)
    options: dict[str, Any] = {"label": get_label(name), "help_text": term.description, "required": False}
    if not term.is_required():
        options["initial"] = term.default

    if term.annotation is bool:
        return forms.BooleanField(**options)
    if isinstance(term.annotation, type) and issubclass(term.annotation, StrEnum):
        choices = [(choice.value, describe_choice(choice)) for choice in term.annotation]
        return forms.ChoiceField(choices=choices, **options)
    if name == "purposes":
        return PurposesField(**options)
    if name == "time_zone":
        zones = sorted({"UTC", *list_time_zones()})
        return forms.ChoiceField(choices=[(zone, zone) for zone in zones], **options)
    if name == "pgp_keys":
        return forms.CharField(widget=forms.Textarea(KEY_TEXT), **options)
    if term.annotation is str:
        return forms.CharField(**options)
    return forms.CharField(widget=forms.NumberInput, **options)


@dataclass(frozen=True)
class Section:
    """A collapsible part of a step. `changed` counts the inputs that do not have their default."""

    title: str
    inputs: list[forms.BoundField]
    control_files: RowFormSet | None
    changed: int

    @property
    def is_open(self) -> bool:
        if self.control_files and self.control_files.forms:
            return True
        return any(field.errors for field in self.inputs)


class StepForm(forms.Form):
    """The base form for one step of the contract editor.

    The `terms` attribute holds the whole draft contract as flat JSON.
    During validation, all submitted values are copied into `terms`, even invalid ones. The exception is input that
    may be a secret; see `discard_input()`.
    """

    main_terms: ClassVar[tuple[str, ...]] = ()
    """The terms that are always shown, outside the collapsible sections."""
    custom_terms: ClassVar[tuple[str, ...]] = ()
    """The terms that get no generated input. The subclass declares its own, or offers none."""

    def __init__(self, data: QueryDict | None, *, terms: dict[str, Any], contact_fields: Fields) -> None:
        super().__init__(data, initial=terms)
        self.terms = dict(terms)
        self.discard_reason = ""
        self.groups = self.get_groups(terms["kind"])
        self.term_names = self.list_terms(terms["kind"])

        self.formsets: dict[str, RowFormSet] = {}
        self.plain_terms: list[str] = []
        for name in self.term_names:
            if name in _FORMSETS:
                self.formsets[name] = _FORMSETS[name](data, contact_fields=contact_fields, rows=terms.get(name, ()))
            elif name not in self.custom_terms:
                self.plain_terms.append(name)
                self.fields[name] = make_input(name)

        self.inapplicable = self._find_inapplicable()
        for name in self.plain_terms:
            self._pass_conditions_to_browser(name)
            if name in self.inapplicable:
                self.fields[name].is_inapplicable = True  # type: ignore[attr-defined] # read by the field template

    def _find_inapplicable(self) -> set[str]:
        """Return the terms that have no effect with the values that the form shows."""
        shown = dict(self.terms)
        for name in self.plain_terms:
            shown[name] = self[name].value()
        filled = {name: value for name, value in shown.items() if value not in (None, "")}
        return find_inapplicable(filled)

    def _pass_conditions_to_browser(self, name: str) -> None:
        """Tell options.js which other inputs of this step decide whether the input `name` is shown."""
        conditions = []
        for condition in list_conditions(name):
            if set(condition.terms) <= set(self.plain_terms):
                conditions.append(astuple(condition))
            elif not condition.holds(self.terms):
                return  # Another step rules the input out, whatever is entered here.
        if conditions:
            self.fields[name].widget.attrs["data-applies"] = json.dumps(conditions)

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:
        """Return the groups of terms that this step edits for a `TransportKind`, with the titles of their sections.

        A section is collapsed unless it has errors. The fields in `main_terms` appear outside these sections.
        """
        raise NotImplementedError

    @classmethod
    def list_terms(cls, kind: str) -> list[str]:
        names: list[str] = []
        for group in cls.get_groups(kind):
            names.extend(group.list_terms())
        return names

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.main_terms]

    @property
    def sections(self) -> Iterator[Section]:
        for group, title in self.groups.items():
            names = [name for name in group.list_terms() if name not in self.main_terms]
            inputs = [self[name] for name in names if name in self.plain_terms]
            control_files = self.formsets["control_files"] if "control_files" in names else None
            if inputs:
                yield Section(title, inputs, control_files, self._count_non_default(inputs))

    def _count_non_default(self, inputs: list[forms.BoundField]) -> int:
        defaults = get_defaults(self.terms["kind"])
        count = 0
        for field in inputs:
            if field.name in self.inapplicable:
                continue
            # Posted values are text, so everything is compared as text.
            if str(field.value()) not in {"", "None", str(defaults[field.name])}:
                count += 1
        return count

    def replace_input(self, name: str, value: str) -> None:
        """During validation, have the form save and show `value` in place of what was submitted."""
        self.data = copy(self.data)
        self.data[name] = value  # type: ignore[index] # the copy of a QueryDict is mutable
        self.cleaned_data[name] = value

    def discard_input(self, name: str, reason: str) -> None:
        """Refuse an input that must be neither stored nor shown again, and restore the draft's value."""
        self.add_error(name, reason)
        self.replace_input(name, self.initial.get(name, ""))
        self.discard_reason = reason

    def is_valid(self) -> bool:
        return super().is_valid() and all(formset.is_valid() for formset in self.formsets.values())

    def clean(self) -> None:
        """Copy the submitted values into `terms`, and validate the resulting contract.

        A term that does not apply is reset, so that a leftover value cannot take effect unseen. Those of another layout
        stay; see `fit_to_layout()`. Errors that belong to other steps are ignored.
        """
        reset = self.inapplicable - find_unused_terms(self.cleaned_data.get("layout") or Layout.CSV).keys()
        for name in self.plain_terms:
            value = self.cleaned_data.get(name, "")
            if value == "" or name in reset:
                self.terms.pop(name, None)
            elif isinstance(value, str):
                self.terms[name] = value.replace("\r\n", "\n")
            else:
                self.terms[name] = value
        for name, formset in self.formsets.items():
            self.terms[name] = formset.rows

        for problem in find_problems(self.terms):
            self.show_problem(problem)

    def show_problem(self, problem: Problem) -> None:
        name = problem.term
        is_shown_at_row = name in self.formsets and not self.formsets[name].is_valid()
        if name in self.term_names and name not in self.errors and not is_shown_at_row:
            self.add_error(name if name in self.fields else None, f"{get_label(name)}: {problem.message}")


class Handout(NamedTuple):
    """A text that a user copies for the partner to set up its side."""

    title: str
    instruction: str
    text: str


class ConnectionForm(StepForm):
    """The base of each transport's form for the first step of the editor. `template` renders the step."""

    template: ClassVar[str]
    choice: ClassVar[str]
    """The transport's label on the page that adds a partner."""
    step_titles: ClassVar[dict[str, str]] = {}
    """Replaces titles of the editor's steps."""
    first_terms: ClassVar[tuple[str, ...]] = ()
    """The terms that are entered when the partner is added."""
    pages: ClassVar[tuple[Route, ...]] = ()
    """The transport's own pages about a partner, with paths below the partner's URL."""
    export_actions: ClassVar[tuple[type[ExportAction], ...]] = ()

    def __init__(self, data: QueryDict | None, *, draft: Draft, **kwargs: Any) -> None:
        super().__init__(data, **kwargs)
        self.draft = draft

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:
        # The transport's further groups are in `FileForm`.
        return {get_terms_class(kind).list_groups()[0]: "Connection test and time limits"}

    @classmethod
    def find_missing_credential(cls, terms: Mapping[str, Any]) -> str:
        """Return what to enter if a draft's terms lack a credential that they need, or else an empty string."""
        raise NotImplementedError

    @classmethod
    def list_handouts(cls, contract: Contract, destination: Destination) -> list[Handout]:  # noqa: ARG003
        return []

    @classmethod
    def begin(cls, request: HttpRequest, draft: Draft) -> None:
        """Complete a new partner's draft, in which the `first_terms` have been saved."""

    def save(self, request: HttpRequest) -> bool:  # noqa: ARG002
        """Save the input in the draft. Return True if the editor must show this step again."""
        self.draft.save(self.terms)
        return False


def get_connection_form(kind: str) -> type[ConnectionForm]:
    form: type[ConnectionForm] = import_module(f"exports.admin.transports.{TransportKind(kind)}").FORM
    return form


def _list_preset_choices() -> list[tuple[str, str]]:
    presets = [(key, preset.title) for key, preset in load_presets().items()]
    return [("", "Choose a preset"), *presets]


class SelectionStepForm(StepForm):
    column_terms = ("only_changes", "key_column", "omit_removals", "too_long")
    main_terms = ("purposes", *column_terms)
    custom_terms = ("is_stop_file", "one_row_per")

    is_stop_file = StopFileField()
    preset = forms.ChoiceField(choices=_list_preset_choices, required=False)
    header_row = forms.CharField(label="The partner's header row", required=False, max_length=MAX_PASTED_LENGTH)

    def __init__(
        self,
        data: QueryDict | None,
        *,
        terms: dict[str, Any],
        contact_fields: Fields,
        stored_conditions: Iterable[FilterEntry],
    ) -> None:
        super().__init__(data, terms=terms, contact_fields=contact_fields)
        self._contact_fields = contact_fields
        cast("GroupingFormSet", self.formsets["filters"]).accept_stored(stored_conditions)
        key_column = self.fields["key_column"]
        key_column.widget = forms.Select(key_column.widget.attrs, choices=self._list_key_choices(contact_fields))
        self.fields.update(make_rule_inputs(contact_fields, self.terms.get("one_row_per")))
        self.offers_mailing = not self.formsets["columns"].forms and has_addresses(contact_fields)

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.column_terms]

    @property
    def asks_about_stop_file(self) -> bool:
        rows = self.formsets["filters"].rows if self.is_bound else self.terms.get("filters", [])
        return selects_opt_outs(read_stored(rows), self._contact_fields)

    def _list_key_choices(self, contact_fields: Fields) -> list[tuple[str, str]]:
        choices = {"": "Choose a column"}
        for row in self.formsets["columns"]:
            key = row["field"].value()
            if key in contact_fields:
                title = row["header"].value() or key
                choices[title] = title

        # If the chosen column was removed, the choice must fail validation, not disappear.
        if chosen := self["key_column"].value():
            choices[chosen] = chosen
        return list(choices.items())

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:  # noqa: ARG003
        return {SelectionTerms: "Safety checks"}

    def clean(self) -> None:
        self.terms["one_row_per"] = read_rule(self)
        self.terms["is_stop_file"] = self.cleaned_data.get("is_stop_file") if self.asks_about_stop_file else None
        if self.asks_about_stop_file and self.terms["is_stop_file"] is None and "preview" not in self.data:
            self.add_error("is_stop_file", NEEDS_ANSWER)
        super().clean()
        self.terms = add_default_marker(self.terms)

    def combine(self, filled: Mapping[str, Any]) -> dict[str, Any]:
        """Return the form's terms with those of a preset or a header row, as far as they suit the layout."""
        terms = self.terms | dict(filled)
        if terms["layout"] != self.terms["layout"]:
            before, after = _get_packing(self.terms), _get_packing(terms)
            terms["file_name"] = correct_extensions(terms["file_name"], before=before, after=after)
        unsuitable = find_inapplicable(terms) & filled.keys()
        return {name: value for name, value in terms.items() if name not in unsuitable}


class FileForm(StepForm):
    file_terms = ("file_name", "time_zone", "layout", "delimiter", "encoding", "line_end", "compression", "header")
    main_terms = (*file_terms, "pgp_keys", "signed", "notices_to", "keep_days")

    def __init__(self, data: QueryDict | None, *, terms: dict[str, Any], contact_fields: Fields) -> None:
        # Hidden inputs wait with the suggested values, so a download that returns to CSV is safe for spreadsheets.
        suggested = get_terms_class(terms["kind"]).suggested_terms
        defaults = get_defaults(terms["kind"])
        hidden = suggested.keys() & find_inapplicable(terms)
        waiting = {name: suggested[name] for name in hidden if terms[name] == defaults[name]}
        super().__init__(data, terms=terms | waiting, contact_fields=contact_fields)
        self.widths = WidthForms(data, terms["columns"])
        self.has_widths = self["layout"].value() == Layout.FIXED_WIDTH

    @property
    def shown_widths(self) -> list[WidthForm]:
        return self.widths.forms if self.has_widths else []

    @property
    def offers_pgp(self) -> bool:
        """A workbook cannot be encrypted. Only the user may remove a key, so one that is there stays in sight."""
        return self["layout"].value() != Layout.WORKBOOK or bool(self["pgp_keys"].value() or self["pgp_keys"].errors)

    def is_valid(self) -> bool:
        return super().is_valid() and not any(form.errors for form in self.shown_widths)

    def show_problem(self, problem: Problem) -> None:
        at_width = WIDTH_PATH.fullmatch(problem.path)
        if not (at_width and self.widths.show_problem(int(at_width["index"]), problem.message)):
            super().show_problem(problem)

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.file_terms]

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:
        _connection, *publishing_groups = get_terms_class(kind).list_groups()
        return {
            FileTerms: "Quoting and extra lines",
            **dict.fromkeys(publishing_groups, "Publishing and acknowledgments"),
            DeliveryTerms: "Cancellation and limits",
        }

    def clean(self) -> None:
        """Make the file name follow the layout, compression and encryption, and reject unusable PGP keys.

        The contract model does not check expiry, because a stored contract must still load after its key expires.
        """
        if problem := find_key_problem(self.cleaned_data["pgp_keys"]):
            outcome = "What you pasted is not saved, and the draft keeps its earlier keys and file name."
            self.discard_input("pgp_keys", f"{problem} {outcome}")
            file_name = self.initial["file_name"]
        else:
            file_name = self.cleaned_data["file_name"] or get_term("file_name").default

        file_name = correct_extensions(
            file_name, before=_get_packing(self.initial), after=_get_packing(self.cleaned_data)
        )
        self.replace_input("file_name", file_name)
        self.terms["columns"] = self.widths.apply()
        super().clean()

        keys = self.cleaned_data.get("pgp_keys")
        if keys and "pgp_keys" not in self.errors and not find_usable_keys(keys):
            self.add_error("pgp_keys", "The PGP key has expired. Ask the partner for its current encryption key.")


def _get_packing(terms: Mapping[str, Any]) -> Packing:
    layout = Layout(terms.get("layout") or Layout.CSV)
    return Packing(terms.get("compression", ""), is_encrypted=bool(terms.get("pgp_keys")), layout=layout)
