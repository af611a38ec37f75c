"""The pages that set up, run and delete syncs. `exports.admin.file_syncs` sets up those that fetch files."""

import ssl
from typing import Any, ClassVar, Final

from django import forms
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.utils import timezone
from django.utils.decorators import method_decorator
from django.views.decorators.debug import sensitive_post_parameters

from exports.access import IMPORT_PERMISSIONS
from exports.admin.base import navigation
from exports.admin.base.access import audit, require_permission
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, RecordType
from exports.admin.schedules.forms import DAYS, TimesForm, find_first_run, get_initial_times
from exports.conf import get_settings
from exports.imports.state.lifecycle import end_runs, start_sync
from exports.models import AuditEntry, DatabaseEngine, ImportMode, Sync, TlsMode
from exports.support.credentials import Secret, encrypt

SYNC: Final = RecordType(Sync.objects.all(), "tenant_id", navigation.IMPORTS)
DEFAULT_PORTS: Final = {DatabaseEngine.POSTGRESQL: 5432, DatabaseEngine.MYSQL: 3306}
SAVED_SYNC: Final = "Saved sync"
SERVER_FIELDS: Final = ("engine", "host", "port", "database", "username", "tls_mode", "ca_certificate")
"""The form fields that identify a sync's database server.

If any of these fields changes, the user must enter the password again. This prevents the stored password from being
sent to a different server.
"""


class ScheduledForm(TimesForm, forms.ModelForm):  # type: ignore[type-arg] # generic to the type checker only
    """What the forms of all syncs share.

    Attributes:
        changed: After validation, the names of the changed settings.
        needs_review: After validation, whether the change calls for a run that the user confirms.
    """

    secret_inputs: ClassVar[tuple[str, ...]] = ("password",)
    changed: list[str]
    needs_review: bool
    has_new_credential = False

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.fields["at"].help_text = "Leave empty to run only on demand."
        if self.instance.cron_line:
            self.initial.update(get_initial_times(self.instance.cron_line))

    def clean(self) -> None:
        if self.errors:
            return
        data = self.cleaned_data
        sync = self.instance
        # The first choice is preselected, and so does not show that the user wants a schedule.
        has_chosen_days = "days" in self.changed_data and data["days"] not in {"", DAYS[0][0]}
        if data["at"] or data["cron_line"] or has_chosen_days:
            data["cron_line"] = self.read_cron_line()
        next_run_at = find_first_run(data["cron_line"], data["time_zone"])
        # A run that is due stays due, because exports may be waiting for it.
        is_due = sync.next_run_at is not None and sync.next_run_at <= timezone.now()
        if next_run_at is None or not is_due:
            sync.next_run_at = next_run_at


class DatabaseSyncForm(ScheduledForm):
    engine = forms.ChoiceField(label="Server type", choices=DatabaseEngine.choices)
    host = forms.RegexField(
        r"^[A-Za-z0-9:][A-Za-z0-9._:-]*$",
        label="Host",
        strip=True,
        error_messages={"invalid": "Enter one host name or IP address."},
    )
    port = forms.IntegerField(label="Port", min_value=1, max_value=65_535, required=False)
    database = forms.RegexField(r"^[\w .$-]+$", label="Database", strip=True)
    password = forms.CharField(
        label="Password",
        max_length=1_000,
        strip=False,
        widget=forms.PasswordInput({"autocomplete": "new-password"}),
        help_text="Use an account that can only read contacts.",
    )
    tls_mode = forms.ChoiceField(label="TLS", choices=TlsMode.choices, initial=TlsMode.VERIFY)
    mode = forms.ChoiceField(label="Mode", choices=ImportMode.choices, initial=ImportMode.FULL)

    class Meta:
        model = Sync
        fields = ("name", *SERVER_FIELDS, "query", "mode", "cron_line", "time_zone")
        labels = {"ca_certificate": "CA certificate"}
        help_texts = {
            "ca_certificate": "In PEM format. Needed if the server's certificate is from a private authority.",
            "query": "One SELECT that returns a row per contact. Do not select only recent changes: "
            "a missed run would lose its opt-outs. You map the columns in the next step.",
        }
        widgets = {"ca_certificate": forms.Textarea({"rows": 3}), "query": forms.Textarea({"rows": 6})}

    field_order = (
        "name",
        "engine",
        "host",
        "port",
        "database",
        "username",
        "password",
        "tls_mode",
        "ca_certificate",
        "query",
        "mode",
        *TimesForm.base_fields,
    )

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        if self.instance.ciphertext:
            self.fields["password"].required = False
            self.fields["password"].help_text = "Leave empty to keep the password, unless the server changes."

    def clean_ca_certificate(self) -> str:
        certificate: str = self.cleaned_data["ca_certificate"].replace("\r\n", "\n")
        try:
            if certificate:
                ssl.create_default_context(cadata=certificate)
        except (ssl.SSLError, TypeError) as error:
            raise forms.ValidationError("Enter a certificate in PEM format.") from error
        return certificate

    def clean_query(self) -> str:
        """Remove any trailing semicolon, because the query is later embedded in another SQL statement."""
        return str(self.cleaned_data["query"]).replace("\r\n", "\n").rstrip("; \n")

    def clean(self) -> None:
        super().clean()
        if self.errors:
            return
        data = self.cleaned_data
        sync = self.instance
        if not data["port"]:
            data["port"] = DEFAULT_PORTS[data["engine"]]

        self.changed = [name for name in self.Meta.fields if data[name] != getattr(sync, name)]
        if data["password"]:
            sync.ciphertext = encrypt(Secret(password=data["password"]), get_settings().credential_keys)
            self.changed.append("password")
            self.has_new_credential = True
        elif set(self.changed) & set(SERVER_FIELDS):
            self.add_error("password", "Enter the password again, because the server settings changed.")
        if data["ca_certificate"] and data["tls_mode"] != TlsMode.VERIFY:
            self.add_error("ca_certificate", "A CA certificate is used only to verify the server's certificate.")
        self.needs_review = bool(set(self.changed) & {*SERVER_FIELDS, "query", "mode"})


class SyncPage(FormPage[Sync]):
    permission = "change_databasesync"

    def check_access(self) -> None:
        super().check_access()
        if self.parent is SYNC:
            require_permission(self.request, IMPORT_PERMISSIONS[self.record.target])


@method_decorator(sensitive_post_parameters(), name="dispatch")
class SyncFormView(SyncPage):
    stale_guard = StaleGuard.STATE
    requires_reauthentication = True

    def read_state(self) -> object:
        # Each run changes the sync's row too, so the state is the last time that a user changed it.
        saves = AuditEntry.objects.about(self.record).filter(action=SAVED_SYNC)
        return list(saves.values_list("id")[:1])

    def get_form_class(self) -> type[ScheduledForm]:
        return DatabaseSyncForm

    def act(self, form: ScheduledForm) -> HttpResponse:
        with transaction.atomic():
            sync = form.save()
            if form.changed:
                audit(self.request, SAVED_SYNC, sync, f"{sync.host}: {', '.join(form.changed)}")
            # A new credential keeps the confirmed mapping. Its run shows at once whether it works.
            if form.needs_review or form.has_new_credential:
                run = start_sync(sync, self.actor, needs_review=form.needs_review)
                return redirect("admin:import", run.id)
        return redirect("admin:imports")


class AddSyncView(SyncFormView):
    parent = navigation.IMPORTS
    stale_guard = StaleGuard.NONE
    title = "Connect a database"
    tenant_preposition = "to"

    def act(self, form: ScheduledForm) -> HttpResponse:
        form.instance.tenant = self.tenant
        return super().act(form)


class SyncView(SyncFormView):
    parent = SYNC
    title = "{record}"

    def intercept(self) -> HttpResponse | None:
        if self.record.fetches_files:
            return redirect("admin:file_sync_edit", self.record.id)
        return None

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"instance": self.record}


class RunSyncView(SyncPage):
    parent = SYNC
    stale_guard = StaleGuard.NONE
    http_method_names = ["post"]

    def post(self, request: HttpRequest, *_args: Any, **_kwargs: Any) -> HttpResponse:
        record = start_sync(self.record, self.actor, needs_review="review" in request.POST)
        return redirect("admin:import", record.id)


class DeleteSyncView(SyncPage):
    """The page that deletes a sync and its credential. What it has imported is kept."""

    parent = SYNC
    stale_guard = StaleGuard.NONE
    title = "Delete {record}?"
    submit_label = "Delete the sync and keep what it imported"
    is_dangerous = True
    effects = (
        "If a scheduled run is unfinished, it fails, and holds exports until someone dismisses it.",
        "If someone's own run is unfinished, it is cancelled, and any opt-outs in it are lost.",
    )

    def act(self, _form: forms.Form) -> None:
        with transaction.atomic():
            sync = get_object_or_404(Sync.objects.select_for_update(), id=self.record.id)
            end_runs(sync, "The sync was deleted.")
            audit(self.request, "Deleted sync", sync)
            sync.delete()
