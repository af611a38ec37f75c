"""The first step of the contract editor for an SFTP partner."""

from collections.abc import Mapping
from typing import Any, Final, cast

from django import forms
from django.contrib import messages
from django.http import HttpRequest, QueryDict

from exports.access import actor_name
from exports.actions.change_contract import store_credential
from exports.admin.base.forms import MultilineField, SecretTextarea
from exports.admin.partners.forms import KEY_TEXT, MAX_PASTED_LENGTH, ConnectionForm
from exports.admin.transports.sftp.host_key import HostKeyView
from exports.admin.transports.sftp.sync_form import FETCH_TIMEOUT_SECONDS, SftpSyncForm
from exports.contracts.drafts import Draft, find_problems
from exports.models import ConnectionTest
from exports.support.credentials import Secret
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.client.keys import (
    InvalidCredentialError,
    KeyType,
    check_private_key,
    generate_private_key,
    get_public_key,
)
from exports.transports.sftp.connections import fetch_host_key
from exports.transports.sftp.host_keys import check_host_key, describe_host_key, split_host_keys

SECRET_INPUTS: Final = ("password", "private_key", "passphrase", "certificate")


class SftpForm(ConnectionForm):
    """The form for a partner's SFTP server, its host keys and the credential used to authenticate.

    The credential is never rendered, even after a validation error.
    """

    template = "admin/exports/transports/sftp/step_connection.html"
    choice = "SFTP: files are sent to the partner's server"
    first_terms = ("host", "port")
    pages = (("host-key/", HostKeyView, "host_key"),)
    account_terms = ("host", "port", "user", "folder")
    main_terms = (*account_terms, "contact")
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
    private_key = MultilineField(
        help_text="In OpenSSH or PEM format.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=SecretTextarea(KEY_TEXT),
    )
    passphrase = forms.CharField(required=False, strip=False, widget=forms.PasswordInput({"autocomplete": "off"}))
    certificate = MultilineField(
        help_text="Only if the partner has signed the key.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=SecretTextarea(KEY_TEXT),
    )
    pasted_host_keys = MultilineField(
        label="Other host keys",
        help_text="From a .pub file or ssh-keyscan, or a block that starts with BEGIN SSH2 PUBLIC KEY.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=forms.Textarea(KEY_TEXT),
    )

    def __init__(self, data: QueryDict | None, **kwargs: Any) -> None:
        super().__init__(data, **kwargs)
        self.secret: Secret | None = None
        trusted = data.getlist("host_keys") if data else self.terms.get("host_keys", ())
        keys = [*trusted, *self._list_offered_keys()]
        self.fields["host_keys"] = forms.MultipleChoiceField(
            label="Trusted keys",
            help_text="Get the fingerprint from the partner through another channel. Select the key if it matches.",
            choices={key: describe_host_key(key) for key in keys},
            required=False,
            widget=forms.CheckboxSelectMultiple,
        )

    @property
    def main_inputs(self) -> list[forms.BoundField]:
        return [self[name] for name in self.account_terms]

    def _list_offered_keys(self) -> list[str]:
        """Return the host keys that the server presented to the editor, and to the last connection test."""
        tests = ConnectionTest.objects.filter(contract=self.draft.versions.latest).order_by("-requested_at")
        tested_key = tests.values_list("report__offered_host_key", flat=True).first()
        return [key for key in (self.draft.record.offered_identity, tested_key) if key]

    def clean(self) -> None:
        """Combine the host keys that the user selected with any that were pasted, and validate the SFTP credential."""
        self.terms["host_keys"] = [*self.cleaned_data.get("host_keys", ()), *self._read_pasted_keys()]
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

    def _read_pasted_keys(self) -> list[str]:
        """Discard anything but public keys. It may be a private key, even without the line that says so."""
        lines = filter(str.strip, self.cleaned_data.get("pasted_host_keys", "").splitlines())
        try:
            return [check_host_key(key) for key in cast("list[str]", split_host_keys(list(lines)))]
        except ValueError as error:
            self.discard_input(
                "pasted_host_keys", f"{error} What you pasted is not a usable public key, and is not saved."
            )
            return []

    def _read_secret(self) -> Secret | None:
        parts = {name: self.cleaned_data.get(name, "").replace("\r\n", "\n") for name in SECRET_INPUTS}
        if key_type := self.cleaned_data.get("generate_key"):
            if parts["private_key"]:
                raise InvalidCredentialError("Either paste a private key or generate a key pair.")
            parts["private_key"] = generate_private_key(KeyType(key_type))
        if not any(parts.values()):
            return None

        secret = Secret(**parts)
        if secret.private_key or secret.passphrase or secret.certificate:
            check_private_key(secret)
        return secret

    @classmethod
    def find_missing_credential(cls, terms: Mapping[str, Any]) -> str:
        if terms.get("credential_id"):
            return ""
        return "Enter a password or a private key."

    @classmethod
    def begin(cls, request: HttpRequest, draft: Draft) -> None:
        _offer_host_key(request, draft)

    def save(self, request: HttpRequest) -> bool:
        """Also store any credential that was entered, and fetch the host key if the server is new or has none.

        The step is shown again if the input is valid and the fetched key still needs the user's verification.
        """
        draft = self.draft
        previous_server = (draft.terms["host"], draft.terms["port"])
        if self.secret:
            public_key = get_public_key(self.secret) if self.secret.private_key else ""
            stored = store_credential(draft.destination, self.secret, actor_name(request.user), public_key)
            self.terms["credential_id"] = str(stored.id)
        draft.save(self.terms)
        if "goto" in request.POST and "private_key" in self.errors:
            # The user is leaving this step, and would not see the form's error.
            messages.error(request, f"The credential was not saved. {self.errors['private_key'][0]}")

        terms = draft.terms
        has_moved = previous_server != (terms["host"], terms["port"])
        if has_moved or not (terms["host_keys"] or draft.record.offered_identity):
            _offer_host_key(request, draft)
            if self.is_valid() and draft.record.offered_identity not in ("", *terms["host_keys"]):
                messages.warning(request, "This server presents a different host key. Verify it below.")
                return True
        return False


def _offer_host_key(request: HttpRequest, draft: Draft) -> None:
    """Fetch the server's host key and save it with the draft contract, so that the user can verify the key.

    No credential is sent to the server.
    """
    invalid_terms = {problem.term for problem in find_problems(draft.terms)}
    if "host" in invalid_terms or "port" in invalid_terms:
        return

    try:
        key = fetch_host_key(draft.terms["host"], draft.terms["port"], FETCH_TIMEOUT_SECONDS)
    except ConnectError as error:
        key = ""
        messages.warning(request, f"The host key could not be fetched. {error}")
    draft.record.offered_identity = key
    draft.record.save()


FORM: Final = SftpForm
SYNC_FORM: Final = SftpSyncForm
