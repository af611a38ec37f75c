"""The form of a sync that fetches files from an SFTP server."""

from typing import Final

from django import forms

from exports.admin.base.forms import MultilineField, SecretTextarea
from exports.admin.base.views import Notice
from exports.admin.file_syncs import FolderSyncForm, secret_input
from exports.admin.partners.forms import KEY_TEXT, MAX_PASTED_LENGTH
from exports.conf import get_settings
from exports.contracts.checks import check_host
from exports.support.credentials import Credential, Secret
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.client.keys import InvalidCredentialError, check_private_key
from exports.transports.sftp.connections import fetch_host_key
from exports.transports.sftp.host_keys import describe_host_key

FETCH_TIMEOUT_SECONDS: Final = 10.0
"""The timeout for fetching a host key. The key is fetched during a web request, so a user is waiting."""


class SftpSyncForm(FolderSyncForm):
    """A form in two steps: the first submission only fetches the host key, which the second one confirms.

    The credential belongs to the second step, because secret inputs are empty when a form is shown again.
    """

    choice = "A folder on an SFTP server"
    server_inputs = ("host", "port", "user", "folder", "host_keys")
    secret_inputs = ("password", "private_key", "passphrase")
    credential_class = Secret

    password = secret_input("Password", "Use an account that can only read the folder.")
    private_key = MultilineField(
        help_text="Instead of a password, in OpenSSH or PEM format.",
        required=False,
        max_length=MAX_PASTED_LENGTH,
        widget=SecretTextarea(KEY_TEXT),
    )
    passphrase = secret_input("Passphrase of the key")

    def add_inputs(self) -> None:
        super().add_inputs()
        self.fields["port"] = forms.IntegerField(min_value=1, max_value=65_535, initial=22)
        self._trusted = forms.MultipleChoiceField(
            label="Host key",
            help_text="" if self.is_new else "Clear this and save to see the key that the server presents now.",
            required=False,
            widget=forms.CheckboxSelectMultiple,
        )
        self.fields["host_keys"] = self._trusted
        self._show_keys(self["host_keys"].value() or [])
        if self.is_new and not self.is_bound:
            for name in ("host_keys", *self.secret_inputs):
                del self.fields[name]

    def _show_keys(self, keys: list[str]) -> None:
        self._trusted.choices = [(key, describe_host_key(key)) for key in keys]

    def read_server(self) -> Credential | None:
        data = self.cleaned_data
        if data["host_keys"]:
            return super().read_server()

        # No key is trusted yet, so show the server's key instead of saving.
        try:
            host = check_host(data["host"])
            key = fetch_host_key(host, data["port"], FETCH_TIMEOUT_SECONDS, networks=get_settings().sync_networks)
        except (ValueError, ConnectError) as error:
            raise forms.ValidationError({"host": str(error)}) from None
        self._show_keys([key])
        advice = "Get the fingerprint from the server's operator. If it matches, select it and enter the credential."
        self.next_step = Notice("blue", "Verify the server's host key.", (advice, "Nothing has been saved yet."))
        return None

    def read_credential(self) -> Credential | None:
        secret = super().read_credential()
        try:
            if isinstance(secret, Secret) and (secret.private_key or secret.passphrase):
                check_private_key(secret)
        except InvalidCredentialError as error:
            raise forms.ValidationError({"private_key": str(error)}) from None
        return secret
