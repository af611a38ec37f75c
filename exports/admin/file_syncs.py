"""The pages that set up a file sync. It is run and deleted like a database sync; see `exports.admin.contacts.syncs`."""

from functools import cached_property
from importlib import import_module
from typing import Any, ClassVar, Final

from django import forms
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from pydantic import ValidationError

from exports.admin.base import navigation
from exports.admin.base.access import may
from exports.admin.base.views import FormPage, Notice
from exports.admin.contacts.imports import PERMISSIONS
from exports.admin.contacts.syncs import SYNC, ScheduledForm, SyncFormView
from exports.admin.partners.forms import make_input
from exports.admin.schedules.forms import TimesForm
from exports.choices import TransportKind
from exports.conf import get_settings
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import get_term, list_problems
from exports.imports.sources.https import UrlSecret
from exports.models import IdentifierList, ImportMode, ImportTarget, Sync
from exports.models.imports import HTTPS
from exports.notifications.connections import NotificationError, find_addresses, split_url
from exports.support.credentials import Credential, SecretError, decrypt_as, encrypt


def secret_input(label: str, help_text: str = "") -> forms.CharField:
    widget = forms.PasswordInput({"autocomplete": "new-password"})
    return forms.CharField(
        label=label, help_text=help_text, max_length=5_000, strip=False, required=False, widget=widget
    )


class FileSyncForm(ScheduledForm):
    """The base of the form for each kind of server.

    Attributes:
        choice: The label of this kind of server.
        server_inputs: The inputs that say where the files are.
        next_step: Set by `read_server()` if the input is valid, but the user must do more before it can be saved.
    """

    choice: ClassVar[str]
    server_inputs: ClassVar[tuple[str, ...]]
    next_step: Notice | None = None

    mode = forms.ChoiceField(
        label="Each file holds",
        choices=[
            (ImportMode.FULL, "Everything: import the newest file, and delete what it lacks"),
            (ImportMode.MERGE, "Only additions and changes: import every new file, oldest first"),
        ],
        initial=ImportMode.FULL,
        help_text="Objections are always added, never deleted.",
    )
    stale_after_hours = forms.IntegerField(
        label="Hours to wait for a new file",
        min_value=0,
        max_value=10_000,
        initial=0,
        help_text="After this long, a scheduled run that finds no new file is reported. With 0, every such run is.",
    )

    class Meta:
        model = Sync
        fields = ("name", "mode", "cron_line", "time_zone", "stale_after_hours")

    def __init__(self, *, targets: dict[str, str], **kwargs: Any) -> None:
        super().__init__(**kwargs)
        sync = self.instance
        self.fields["into"] = forms.ChoiceField(label="Import into", choices=targets, disabled=not self.is_new)
        if self.is_new:
            self.initial = {}  # The blank instance's values would hide those of the inputs.
        else:
            self.initial |= sync.location | {"pattern": sync.pattern, "into": str(sync.target_list_id or sync.target)}
        self.add_inputs()
        self.order_fields(
            ["name", "into", *self.server_inputs, *self.secret_inputs, "pattern", "mode", *TimesForm.base_fields]
        )

    @cached_property
    def is_new(self) -> bool:
        return not self.instance.ciphertext

    def add_inputs(self) -> None:
        """Add the inputs that are not declared on the class."""

    def read_server(self) -> Credential | None:
        """Set the instance's `location` and `host`. Return its new credential, or None to keep the stored one."""
        raise NotImplementedError

    def clean(self) -> None:
        super().clean()
        if self.errors:
            return
        data, sync = self.cleaned_data, self.instance
        before = sync.location, sync.pattern
        if credential := self.read_server():
            sync.ciphertext = encrypt(credential, get_settings().credential_keys)
            self.has_new_credential = True
        is_list = data["into"] not in ImportTarget.values
        sync.target, sync.target_list_id = (ImportTarget.LIST, data["into"]) if is_list else (data["into"], None)
        sync.pattern = data.get("pattern", "")
        if sync.target == ImportTarget.OBJECTIONS:
            data["mode"] = ImportMode.MERGE
        self.changed = self.changed_data
        # The query of an address is stored with the credential, but may select other data.
        has_moved = before != (sync.location, sync.pattern) or "url" in self.changed
        self.needs_review = has_moved or data["mode"] != sync.mode
        if "pattern" in self.changed:
            sync.pending_files = []  # The files that no longer match are not lost.


class FolderSyncForm(FileSyncForm):
    """The base of a transport's `SYNC_FORM`. Its `server_inputs` are terms, and its `secret_inputs` a credential."""

    credential_class: ClassVar[type[Credential]]

    pattern = forms.RegexField(
        r"^[^/]+$",
        label="File name",
        max_length=255,
        strip=True,
        help_text="A star stands for any text, as in “contacts-*.csv”.",
        error_messages={"invalid": "Enter only the file's name, without its folder."},
    )

    def add_inputs(self) -> None:
        for name in self.server_inputs:
            self.fields[name] = make_input(name)
            self.fields[name].required = get_term(name).is_required()
            if "partner" in self.fields[name].help_text:  # A sync has none.
                self.fields[name].help_text = ""
        if not self.is_new:
            self.fields[
                self.secret_inputs[0]
            ].help_text = "Leave empty to keep the credential, unless the server changes."

    def read_server(self) -> Credential | None:
        sync, data = self.instance, self.cleaned_data
        entered = {name: data[name] for name in self.server_inputs if data.get(name)}
        try:
            terms = get_terms_class(sync.engine).model_validate(entered)
        except ValidationError as error:
            problems = {path.partition(".")[0]: messages for path, messages in list_problems(error).items()}
            errors = {name if name in self.fields else "__all__": messages for name, messages in problems.items()}
            raise forms.ValidationError(errors) from None
        location = terms.model_dump(mode="json", include=set(self.server_inputs))
        credential = self.read_credential()
        has_moved = any(location.get(name) != sync.location.get(name) for name in terms.server_terms)
        if credential is None and (self.is_new or has_moved):
            reason = "" if self.is_new else " again, because the server settings changed"
            raise forms.ValidationError({self.secret_inputs[0]: f"Enter the credential{reason}."})
        sync.location, sync.host = location, terms.address[:253]
        return credential

    def read_credential(self) -> Credential | None:
        parts = {name: self.cleaned_data[name].replace("\r\n", "\n") for name in self.secret_inputs}
        return self.credential_class(**parts) if any(parts.values()) else None


class HttpsSyncForm(FileSyncForm):
    choice = "An HTTPS address"
    server_inputs = ("url", "user")

    url = forms.CharField(
        label="Address",
        max_length=4_000,
        help_text="Of the file itself, starting with https://. What follows a “?” is stored encrypted and not shown. "
        "It is kept until the address changes.",
    )
    user = forms.CharField(label="User name", max_length=128, required=False)
    password = secret_input(
        "Password or token", "Without a user name, it is sent as a bearer token. Enter it again if the address changes."
    )

    def clean_url(self) -> str:
        url: str = self.cleaned_data["url"]
        try:
            if split_url(url)[0].auth:
                raise forms.ValidationError("Remove the user name and password from the address, and enter them below.")
            find_addresses(url, get_settings().sync_networks)
        except NotificationError as error:
            raise forms.ValidationError(str(error)) from None
        return url

    def read_server(self) -> Credential | None:
        sync, data = self.instance, self.cleaned_data
        url, separator, query = data["url"].partition("#")[0].partition("?")
        is_same_address = not separator and url == sync.location.get("url")
        if is_same_address and data["user"] == sync.location["user"] and not data["password"]:
            return None
        if is_same_address:
            try:
                query = decrypt_as(UrlSecret, bytes(sync.ciphertext), get_settings().credential_keys).query
            except SecretError:
                message = "The stored query cannot be decrypted. Enter the whole address, or end it with “?”."
                raise forms.ValidationError({"url": message}) from None
        sync.location, sync.host = {"url": url, "user": data["user"]}, split_url(url)[1]
        return UrlSecret(password=data["password"].strip(), query=query)


def list_forms() -> dict[str, type[FileSyncForm]]:
    """Return the form for each `Sync.engine` that fetches files."""
    consoles = {kind.value: import_module(f"exports.admin.transports.{kind}") for kind in TransportKind}
    return {kind: each.SYNC_FORM for kind, each in consoles.items() if hasattr(each, "SYNC_FORM")} | {
        HTTPS: HttpsSyncForm
    }


class ServerChoiceForm(forms.Form):
    engine = forms.ChoiceField(
        label="Where are the files?",
        choices=lambda: [(engine, form.choice) for engine, form in list_forms().items()],
        widget=forms.RadioSelect,
    )


class ChooseServerView(FormPage[Any]):
    parent = navigation.IMPORTS
    permission = "change_databasesync"
    form_class = ServerChoiceForm
    title = "Fetch files"
    submit_label = "Continue"

    def act(self, form: ServerChoiceForm) -> HttpResponse:
        return redirect(reverse("admin:file_sync_new", query=form.cleaned_data))


class FileSyncView(SyncFormView):
    parent = SYNC
    title = "{record}"

    @cached_property
    def sync(self) -> Sync:
        return self.record

    def get_form_class(self) -> type[FileSyncForm]:
        if (form := list_forms().get(self.sync.engine)) is None:
            raise Http404
        return form

    def get_form_kwargs(self) -> dict[str, Any]:
        lists = IdentifierList.objects.filter(tenant_id=self.sync.tenant_id).order_by("name")
        targets: dict[str, dict[str, str]] = {
            ImportTarget.CONTACTS: {ImportTarget.CONTACTS: "Contacts"},
            ImportTarget.OBJECTIONS: {ImportTarget.OBJECTIONS: "Objections"},
            ImportTarget.LIST: {str(each.id): f"List: {each.name}" for each in lists},
        }
        allowed = (choices for target, choices in targets.items() if may(self.request, PERMISSIONS[target]))
        choices = {key: label for each in allowed for key, label in each.items()}
        return super().get_form_kwargs() | {"instance": self.sync, "targets": choices}

    def act(self, form: Any) -> HttpResponse:
        return self.render(form=form, notice=form.next_step) if form.next_step else super().act(form)


class AddFileSyncView(FileSyncView):
    parent = navigation.IMPORTS  # type: ignore[assignment]
    title = "Fetch files"
    tenant_preposition = "into"

    @cached_property
    def sync(self) -> Sync:
        return Sync(tenant=self.tenant, engine=self.request.GET.get("engine", ""), port=0)


FILE_SYNC_ROUTES: Final = (
    ("imports/files/", ChooseServerView, "file_sync_choice"),
    ("imports/files/new/", AddFileSyncView, "file_sync_new"),
    ("imports/files/<uuid:pk>/", FileSyncView, "file_sync_edit"),
)
