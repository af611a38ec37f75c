"""The forms of the contract editor.

Their fields, labels, help texts and validation come from the Pydantic models in `exports.contracts`.
"""

import json
from collections.abc import Iterator, Mapping
from dataclasses import astuple, dataclass
from enum import StrEnum
from importlib import import_module
from typing import TYPE_CHECKING, Any, ClassVar, Final, NamedTuple

from django import forms
from django.http import HttpRequest, QueryDict

from exports.admin.base.rows import RowFormSet
from exports.admin.base.views import Route
from exports.admin.conditions import ContractConditionFormSet, make_rule_inputs, read_rule
from exports.admin.contract_text import describe_choice, get_label
from exports.admin.partners.formsets import ColumnFormSet, ControlFileFormSet
from exports.admin.partners.mailing import has_addresses
from exports.choices import TransportKind
from exports.contracts.base import Terms
from exports.contracts.checks import list_time_zones
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import Contract, get_term
from exports.contracts.delivery import DeliveryTerms
from exports.contracts.drafts import Draft, find_inapplicable, find_problems, get_defaults, list_conditions
from exports.contracts.file_format import FileTerms, match_extension
from exports.contracts.pgp import find_usable_keys
from exports.contracts.presets import load_presets
from exports.contracts.selection import SelectionTerms, add_default_marker
from exports.files.conditions import Fields
from exports.models import Destination

if TYPE_CHECKING:
    from exports.admin.exports.action_page import ExportAction

MAX_PASTED_LENGTH: Final = 20_000

_FORMSETS: Final = {"filters": ContractConditionFormSet, "columns": ColumnFormSet, "control_files": ControlFileFormSet}
KEY_TEXT: Final = {"rows": 3, "autocomplete": "off", "spellcheck": "false"}


def make_input(name: str) -> forms.Field:
    """Return the form field that edits the contract term called `name`.

    Text and number fields accept any text, so that a user can save a draft contract with an invalid value.
    """
    info = get_term(name)
    options: dict[str, Any] = {"label": get_label(name), "help_text": info.description, "required": False}
    if not info.is_required():
        options["initial"] = info.default
    if info.annotation is bool:
        return forms.BooleanField(**options)
    if isinstance(info.annotation, type) and issubclass(info.annotation, StrEnum):
        return forms.ChoiceField(choices=[(each.value, describe_choice(each)) for each in info.annotation], **options)
    if name == "time_zone":
        return forms.ChoiceField(choices=[(zone, zone) for zone in sorted({"UTC", *list_time_zones()})], **options)
    if name == "pgp_keys":
        return forms.CharField(widget=forms.Textarea(KEY_TEXT), **options)
    return forms.CharField(widget=forms.TextInput if info.annotation is str else forms.NumberInput, **options)


@dataclass(frozen=True)
class Section:
    """A collapsible part of a step. `changed` counts the inputs that do not have their default."""

    title: str
    inputs: list[forms.BoundField]
    control_files: RowFormSet | None
    changed: int

    @property
    def is_open(self) -> bool:
        return any(each.errors for each in self.inputs) or bool(self.control_files and self.control_files.forms)


class StepForm(forms.Form):
    """The base form for one step of the contract editor.

    The `terms` attribute holds the whole draft contract as flat JSON.
    During validation, all submitted values are copied into `terms`, even invalid ones.
    """

    main_terms: ClassVar[tuple[str, ...]] = ()
    custom_terms: ClassVar[tuple[str, ...]] = ()

    def __init__(self, data: QueryDict | None, *, terms: dict[str, Any], contact_fields: Fields) -> None:
        super().__init__(data, initial=terms)
        self.terms = dict(terms)
        self.groups = self.get_groups(terms["kind"])
        self.term_names = self.list_terms(terms["kind"])
        self.formsets = {
            name: formset(data, contact_fields=contact_fields, rows=terms.get(name, ()))
            for name, formset in _FORMSETS.items()
            if name in self.term_names
        }
        self.plain_terms = [name for name in self.term_names if name not in (*self.formsets, *self.custom_terms)]
        self.fields.update({name: make_input(name) for name in self.plain_terms})
        self._hide_inapplicable()

    def _hide_inapplicable(self) -> None:
        """Hide the inputs that do not apply, and tell options.js how to follow changes to this step's inputs."""
        for name in self.plain_terms:
            conditions = list_conditions(name)
            own = [each for each in conditions if set(each.terms) <= set(self.plain_terms)]
            if own and all(each.holds(self.terms) for each in conditions if each not in own):
                self.fields[name].widget.attrs["data-applies"] = json.dumps([astuple(each) for each in own])
        shown = self.terms | {name: self[name].value() for name in self.plain_terms}
        self.inapplicable = find_inapplicable({name: value for name, value in shown.items() if value not in (None, "")})
        for name in self.inapplicable.intersection(self.plain_terms):
            self.fields[name].is_inapplicable = True  # type: ignore[attr-defined] # read by the field template

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:
        """Return the groups of terms that this step edits for a `TransportKind`, with the titles of their sections.

        A section is collapsed unless it has errors. The fields in `main_terms` appear outside these sections.
        """
        raise NotImplementedError

    @classmethod
    def list_terms(cls, kind: str) -> list[str]:
        return [name for group in cls.get_groups(kind) for name in group.list_terms()]

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.main_terms]

    @property
    def sections(self) -> Iterator[Section]:
        defaults = get_defaults(self.terms["kind"])
        for group, title in self.groups.items():
            names = [name for name in group.list_terms() if name not in self.main_terms]
            inputs = [self[name] for name in names if name in self.plain_terms]
            control_files = self.formsets["control_files"] if "control_files" in names else None
            applicable = [each for each in inputs if each.name not in self.inapplicable]
            changed = sum(str(each.value()) not in {"", "None", str(defaults[each.name])} for each in applicable)
            if inputs:
                yield Section(title, inputs, control_files, changed)

    def is_valid(self) -> bool:
        return super().is_valid() and all(formset.is_valid() for formset in self.formsets.values())

    def clean(self) -> None:
        """Copy the submitted values into `terms`, and validate the resulting contract.

        A term that does not apply is reset, so that a leftover value cannot take effect unseen. Errors that belong to
        other steps are ignored.
        """
        for name in self.plain_terms:
            value = self.cleaned_data.get(name, "")
            if value == "" or name in self.inapplicable:
                self.terms.pop(name, None)
            else:
                self.terms[name] = value.replace("\r\n", "\n") if isinstance(value, str) else value
        self.terms.update({name: formset.rows for name, formset in self.formsets.items()})

        for name, message in find_problems(self.terms):
            is_shown_at_row = name in self.formsets and not self.formsets[name].is_valid()
            if name in self.term_names and name not in self.errors and not is_shown_at_row:
                self.add_error(name if name in self.fields else None, f"{get_label(name)}: {message}")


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
    export_actions: ClassVar[tuple[type["ExportAction"], ...]] = ()

    def __init__(self, data: QueryDict | None, *, draft: Draft, **kwargs: Any) -> None:
        super().__init__(data, **kwargs)
        self.draft = draft

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:
        return {get_terms_class(kind).list_groups()[0]: "Connection test, time limits and contact"}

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


class SelectionStepForm(StepForm):
    main_terms = ("only_changes", "key_column", "omit_removals", "too_long")
    custom_terms = ("one_row_per",)

    preset = forms.ChoiceField(
        choices=lambda: [("", "Choose a preset"), *((key, each.title) for key, each in load_presets().items())],
        required=False,
    )
    header_row = forms.CharField(label="The partner's header row", required=False, max_length=MAX_PASTED_LENGTH)

    def __init__(self, data: QueryDict | None, **kwargs: Any) -> None:
        super().__init__(data, **kwargs)
        titles = [
            row["header"].value() or row["field"].value()
            for row in self.formsets["columns"]
            if row["field"].value() in kwargs["contact_fields"]
        ]
        choices = {title: title for title in (*titles, self["key_column"].value()) if title}
        key_column = self.fields["key_column"]
        key_column.widget = forms.Select(key_column.widget.attrs, choices={"": "Choose a column"} | choices)
        self.fields.update(make_rule_inputs(kwargs["contact_fields"], self.terms.get("one_row_per")))
        self.offers_mailing = not self.formsets["columns"].forms and has_addresses(kwargs["contact_fields"])

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:  # noqa: ARG003
        return {SelectionTerms: "Safety checks"}

    def clean(self) -> None:
        self.terms["one_row_per"] = read_rule(self)
        super().clean()
        self.terms = add_default_marker(self.terms)


class FileForm(StepForm):
    file_terms = ("file_name", "time_zone", "delimiter", "encoding", "line_end", "compression", "header")
    main_terms = (*file_terms, "pgp_keys", "signed", "notices_to", "keep_days")

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.file_terms]

    @classmethod
    def get_groups(cls, kind: str) -> dict[type[Terms], str]:
        return {
            FileTerms: "Quoting and extra lines",
            **dict.fromkeys(get_terms_class(kind).list_groups()[1:], "Publishing and acknowledgments"),
            DeliveryTerms: "Cancellation and limits",
        }

    def clean(self) -> None:
        """Make the file name follow compression and encryption, and reject expired PGP keys.

        The contract model does not check expiry, because a stored contract must still load after its key expires.
        """
        keys = self.cleaned_data.get("pgp_keys")
        self.cleaned_data["file_name"] = match_extension(
            self.cleaned_data.get("file_name") or get_term("file_name").default,
            compression=self.cleaned_data.get("compression", ""),
            is_encrypted=bool(keys),
        )
        super().clean()
        if keys and "pgp_keys" not in self.errors and not find_usable_keys(keys):
            self.add_error("pgp_keys", "The PGP key has expired. Ask the partner for its current encryption key.")
