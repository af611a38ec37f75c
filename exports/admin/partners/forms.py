"""The forms of the contract editor.

Their fields, labels, help texts and validation come from the Pydantic models in `exports.contracts`.
"""

from collections.abc import Iterator
from enum import StrEnum
from typing import Any, ClassVar, Final

from django import forms
from django.http import QueryDict

from exports.admin.conditions import ContractConditionFormSet, make_rule_inputs, read_rule
from exports.admin.contract_text import describe_choice, describe_host_key, get_label
from exports.admin.partners.formsets import ColumnFormSet, ControlFileFormSet
from exports.contracts.base import Terms
from exports.contracts.checks import list_time_zones
from exports.contracts.connection import ConnectionTerms
from exports.contracts.contract import Contract
from exports.contracts.delivery import DeliveryTerms
from exports.contracts.drafts import find_problems
from exports.contracts.file_format import FileTerms
from exports.contracts.pgp import find_usable_keys
from exports.contracts.presets import load_presets
from exports.contracts.selection import SelectionTerms, add_default_marker
from exports.files.conditions import Fields
from exports.support.credentials import Secret
from exports.transports.sftp.client.keys import InvalidCredentialError, KeyType, check_private_key, generate_private_key

SECRET_INPUTS: Final = ("password", "private_key", "passphrase", "certificate")
MAX_PASTED_LENGTH: Final = 20_000

_FORMSETS: Final = {"filters": ContractConditionFormSet, "columns": ColumnFormSet, "control_files": ControlFileFormSet}
_KEY_TEXT: Final = {"rows": 3, "autocomplete": "off", "spellcheck": "false"}


class SecretTextarea(forms.Textarea):
    """A text area that never renders its value."""

    def format_value(self, value: object) -> None:
        """Return None, so that the secret never appears in the widget's HTML."""


def make_input(name: str) -> forms.Field:
    """Return the form field that edits the contract term called `name`.

    Text and number fields accept any text, so that a user can save a draft contract with an invalid value.
    """
    info = Contract.model_fields[name]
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
        return forms.CharField(widget=forms.Textarea(_KEY_TEXT), **options)
    return forms.CharField(widget=forms.TextInput if info.annotation is str else forms.NumberInput, **options)


class StepForm(forms.Form):
    """The base form for one step of the contract editor.

    Each step edits the contract terms in `groups`. The `terms` attribute holds the whole draft contract
    as JSON. During validation, all submitted values are copied into `terms`, even invalid ones.
    """

    groups: ClassVar[dict[type[Terms], str]]
    """The titles of the form's sections, keyed by `Terms` subclass.

    A section is collapsed unless it has errors. The fields in `main_terms` appear outside these sections.
    """
    main_terms: ClassVar[tuple[str, ...]] = ()
    """The contract terms that are always visible in the form. The other terms are in collapsed sections."""
    custom_terms: ClassVar[tuple[str, ...]] = ()
    """The contract terms that get no automatic form field. The subclass defines their fields."""

    def __init__(self, data: QueryDict | None, *, terms: dict[str, Any], contact_fields: Fields) -> None:
        super().__init__(data, initial=terms)
        self.terms = dict(terms)
        self.formsets = {
            name: formset(data, contact_fields=contact_fields, rows=terms.get(name, ()))
            for name, formset in _FORMSETS.items()
            if name in self.list_terms()
        }
        self.plain_terms = [name for name in self.list_terms() if name not in (*self.formsets, *self.custom_terms)]
        self.fields.update({name: make_input(name) for name in self.plain_terms})

    @classmethod
    def list_terms(cls) -> list[str]:
        """Return the names of the contract terms that this step of the contract editor covers."""
        return [name for group in cls.groups for name in group.model_fields]

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        """The form fields that are shown outside the collapsed sections."""
        return [self[name] for name in self.main_terms]

    @property
    def sections(self) -> Iterator[tuple[str, list[forms.BoundField], bool]]:
        """The form's collapsible sections, as `(title, fields, has_errors)` tuples.

        A section is expanded if it has errors.
        """
        collapsed = set(self.plain_terms) - set(self.main_terms)
        for group, title in self.groups.items():
            inputs = [self[name] for name in group.model_fields if name in collapsed]
            yield title, inputs, any(each.errors for each in inputs)

    def is_valid(self) -> bool:
        """Return whether the form and all its formsets are valid."""
        return super().is_valid() and all(formset.is_valid() for formset in self.formsets.values())

    def clean(self) -> None:
        """Copy the submitted values into `terms`, and validate the resulting contract.

        Errors that belong to other steps are ignored.
        """
        for name in self.plain_terms:
            value = self.cleaned_data.get(name, "")
            if value == "":
                self.terms.pop(name, None)
            else:
                self.terms[name] = value.replace("\r\n", "\n") if isinstance(value, str) else value
        self.terms.update({name: formset.rows for name, formset in self.formsets.items()})

        for name, message in find_problems(self.terms):
            is_shown_at_row = name in self.formsets and not self.formsets[name].is_valid()
            if name in self.list_terms() and name not in self.errors and not is_shown_at_row:
                self.add_error(name if name in self.fields else None, f"{get_label(name)}: {message}")


class ConnectionForm(StepForm):
    """The form for a partner's SFTP server, its host keys and the credential used to authenticate.

    The credential is never rendered, even after a validation error.
    """

    groups = {ConnectionTerms: "Connection test, timeout and contact"}
    main_terms = ("host", "port", "user", "folder")
    custom_terms = ("credential_id", "host_keys")

    password = forms.CharField(
        required=False, strip=False, widget=forms.PasswordInput({"autocomplete": "new-password"})
    )
    generate_key = forms.ChoiceField(
        label="Generate a key pair",
        help_text="You get a public key to send to the partner.",
        choices=[("", "No"), (KeyType.ED25519, "Ed25519"), (KeyType.RSA, "RSA, for older servers")],
        required=False,
    )
    private_key = forms.CharField(
        help_text="In OpenSSH or PEM format.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=SecretTextarea(_KEY_TEXT),
    )
    passphrase = forms.CharField(required=False, strip=False, widget=forms.PasswordInput({"autocomplete": "off"}))
    certificate = forms.CharField(
        help_text="Only if the partner has signed the key.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=SecretTextarea(_KEY_TEXT),
    )
    pasted_host_keys = forms.CharField(
        label="Other host keys",
        help_text="From a .pub file or ssh-keyscan, or a block that starts with BEGIN SSH2 PUBLIC KEY.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=forms.Textarea(_KEY_TEXT),
    )

    def __init__(self, data: QueryDict | None, *, offered_keys: list[str], **kwargs: Any) -> None:
        super().__init__(data, **kwargs)
        self.secret: Secret | None = None
        """The SFTP credential that the user entered or generated, set during validation. The view must store it."""
        trusted = data.getlist("host_keys") if data else self.terms.get("host_keys", ())
        self.fields["host_keys"] = forms.MultipleChoiceField(
            label="Trusted keys",
            help_text="Get the fingerprint from the partner through another channel. Select the key if it matches.",
            choices=[(key, describe_host_key(key)) for key in dict.fromkeys((*trusted, *offered_keys))],
            required=False,
            widget=forms.CheckboxSelectMultiple,
        )

    def clean(self) -> None:
        """Combine the host keys that the user selected with any that were pasted, and validate the SFTP credential."""
        pasted = filter(str.strip, self.cleaned_data.get("pasted_host_keys", "").splitlines())
        self.terms["host_keys"] = [*self.cleaned_data.get("host_keys", ()), *pasted]
        if not self.terms["host_keys"]:
            self.add_error("host_keys", "Select the server's host key, or paste it.")
        try:
            self.secret = self._read_secret()
        except InvalidCredentialError as error:
            self.add_error("private_key", str(error))
        else:
            if not (self.secret or self.terms.get("credential_id")):
                self.add_error("password", "Enter a password or a private key, or generate a key pair.")
        super().clean()

    def _read_secret(self) -> Secret | None:
        parts = {name: self.cleaned_data.get(name, "").replace("\r\n", "\n") for name in SECRET_INPUTS}
        if key_type := self.cleaned_data.get("generate_key"):
            if parts["private_key"]:
                raise InvalidCredentialError("Either paste a private key or generate a key pair.")
            parts["private_key"] = generate_private_key(KeyType(key_type))
        secret = Secret(**parts)
        if secret.private_key or secret.passphrase or secret.certificate:
            check_private_key(secret)
        return secret if any(parts.values()) else None


class SelectionStepForm(StepForm):
    """The form for a contract's filter conditions and exported columns.

    The user can define the columns by choosing a preset or pasting a header row.
    """

    groups = {SelectionTerms: "Changes and safety checks"}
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
        self.fields["key_column"].widget = forms.Select(choices={"": "Choose a column"} | choices)
        self.fields.update(make_rule_inputs(kwargs["contact_fields"], self.terms.get("one_row_per")))

    def clean(self) -> None:
        self.terms["one_row_per"] = read_rule(self)
        super().clean()
        self.terms = add_default_marker(self.terms)


class FileForm(StepForm):
    """The form for the export file's name, format and delivery options."""

    groups = {
        FileTerms: "Quoting, header and trailer records, encryption",
        DeliveryTerms: "Publishing, acknowledgments, limits and privacy",
    }
    main_terms = ("file_name", "time_zone", "delimiter", "encoding", "line_end", "compression", "header")

    def clean(self) -> None:
        """Validate the form, and reject expired PGP keys.

        The contract model does not check expiry, because a stored contract must still load after its key expires.
        """
        super().clean()
        keys = self.cleaned_data.get("pgp_keys")
        if keys and not find_usable_keys(keys):
            self.add_error("pgp_keys", "The PGP key has expired. Ask the partner for its current encryption key.")
