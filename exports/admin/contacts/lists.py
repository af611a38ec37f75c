"""The pages for viewing, creating, filling and deleting lists."""

from functools import cached_property
from pathlib import PurePath
from typing import Any, Final

from django import forms
from django.contrib import messages
from django.db import OperationalError, transaction
from django.db.models import Exists, OuterRef
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone

from exports.access import actor_name
from exports.admin.access import selected_scope, tenant_scope
from exports.admin.contacts.forms import IdentifierFileForm
from exports.admin.contacts.imports import ImportSummary, submit_identifiers
from exports.admin.lists import paginate
from exports.admin.views import Breadcrumbs, ConsoleFormView, ConsoleMixin, ConsoleView
from exports.contacts.fields import ContactDataError
from exports.contacts.lists import (
    MAX_AGE_DAYS,
    check_name,
    create_list,
    delete_list,
    find_contracts,
    find_schedules,
    set_max_age,
)
from exports.contacts.locks import is_lock_timeout
from exports.imports.lists import import_recipients
from exports.models import (
    AuthorizedFile,
    CreationRequest,
    ExportJob,
    IdentifierList,
    ImportMode,
    ImportSource,
    ImportTarget,
    StoredFile,
)
from exports.queries.keyset import Keyset
from exports.states import ListKind, Status
from exports.support.dates import format_day

MAX_OFFERED_EXPORTS: Final = 100

_FILE_HELP: Final = (
    "CSV or XLSX. Phone numbers, email addresses and IDs need no header. "
    "Addresses need the columns street and postal_code; names need name, or given_name and family_name."
)


class ListSettingsForm(forms.Form):
    max_age_days = forms.IntegerField(
        label="Maximum age in days",
        min_value=1,
        max_value=MAX_AGE_DAYS,
        required=False,
        help_text="Exports that use the list are held once its last import is older than this.",
    )


class NewListForm(IdentifierFileForm, ListSettingsForm):
    field_order = ("kind", "file", "name", "default_country", "max_age_days")

    kind = forms.ChoiceField(
        label="Kind of entries", choices=[(each.value, each.label) for each in ListKind], widget=forms.RadioSelect
    )
    file = forms.FileField(required=False, help_text=_FILE_HELP)
    name = forms.CharField(
        max_length=100,
        required=False,
        validators=[check_name],
        help_text="By default, the name of the file. It cannot be changed, and it must not name a person.",
    )

    def clean(self) -> None:
        if not self.errors and not self.cleaned_data["name"]:
            file = self.cleaned_data["file"]
            self.cleaned_data["name"] = PurePath(file.name).stem[:100].strip() if file else ""
            if not self.cleaned_data["name"]:
                self.add_error("name", "Enter a name, or choose a file.")


class ModeForm(forms.Form):
    mode = forms.ChoiceField(
        choices=[(ImportMode.FULL, "Replace the list"), (ImportMode.MERGE, "Add to the list")], widget=forms.RadioSelect
    )


class FillForm(IdentifierFileForm, ModeForm):
    field_order = ("file", "mode")

    file = forms.FileField(help_text=_FILE_HELP)


class RecipientsForm(ModeForm):
    field_order = ("export", "mode")

    export = forms.ChoiceField(
        help_text=f"The latest {MAX_OFFERED_EXPORTS} completed exports, except those that sent only changes."
    )

    def __init__(self, target: IdentifierList, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        completed = ExportJob.objects.filter(tenant_id=target.tenant_id, status=Status.COMPLETED)
        completed = completed.exclude(Exists(StoredFile.objects.never_downloaded().filter(job=OuterRef("id"))))
        jobs = list(completed.order_by("-created_at", "-id").prefetch_related("destination")[:MAX_OFFERED_EXPORTS])
        files = AuthorizedFile.objects.filter(attempt_id__in=[job.attempt_id for job in jobs], counts__added=None)
        rows = dict(files.values_list("job_id", "rows"))
        names = dict(CreationRequest.objects.filter(job_id__in=rows).values_list("job_id", "name"))
        self.jobs = {str(job.id): job for job in jobs if job.id in rows}
        labels = {
            key: f"{names.get(job.id) or job.id.hex[:8]} · {job.destination.name} · "
            f"{format_day(timezone.localdate(job.created_at))} · {rows[job.id]:,} rows"
            for key, job in self.jobs.items()
        }
        self.fields["export"].choices = {"": "Choose an export"} | labels  # type: ignore[attr-defined]


class ListIndexView(ConsoleView):
    permission_required = "exports.view_identifierlist"
    template_name = "admin/exports/contacts/lists.html"
    title = "Lists"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        lists = selected_scope(self.request).narrow(IdentifierList.objects.select_related("tenant").order_by("name"))
        contracts = find_contracts(lists)
        return super().get_context_data(rows=[(each, contracts[each.id]) for each in lists], **kwargs)


class NewListView(ConsoleFormView):
    permission_required = "exports.change_identifierlist"
    form_class = NewListForm
    submit_label = "Create list"

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Lists", reverse("admin:lists"))]

    def get_title(self) -> str:
        return self.name_tenant("New list", "in")

    def form_valid(self, form: NewListForm) -> HttpResponse:
        data = form.cleaned_data
        actor = actor_name(self.request.user)
        try:
            with transaction.atomic():
                target = create_list(self.tenant.id, data["name"], ListKind(data["kind"]), actor, data["max_age_days"])
                if data["file"]:
                    _submit(self, form, target, ImportMode.FULL)
        except ContactDataError as error:
            form.add_error("name", str(error))
            return self.form_invalid(form)
        return redirect("admin:list", target.id)


def _submit(view: ConsoleMixin, form: IdentifierFileForm, target: IdentifierList, mode: ImportMode) -> None:
    values = {"tenant": target.tenant, "target": ImportTarget.LIST, "target_list": target, "mode": mode}
    submit_identifiers(view.request, form, **values)


class ListMixin(ConsoleMixin):
    kwargs: dict[str, Any]

    @cached_property
    def target(self) -> IdentifierList:
        return get_object_or_404(tenant_scope(self.request).narrow(IdentifierList.objects.all()), id=self.kwargs["pk"])


class ListView(ListMixin, ConsoleView):
    permission_required = "exports.view_identifierlist"
    template_name = "admin/exports/contacts/list_detail.html"

    def get_title(self) -> str:
        return self.target.name

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Lists", reverse("admin:lists"))]

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        imports = self.target.imports.defer("sample", "problems", "settings")
        page = paginate(self.request, imports, Keyset(("created_at", "id")))
        latest = imports.order_by("-created_at").first()
        return super().get_context_data(
            target=self.target,
            contracts=find_contracts([self.target])[self.target.id],
            schedules=find_schedules(self.target),
            page=page,
            items=[ImportSummary(record) for record in page.rows],
            latest=ImportSummary(latest) if latest else None,
            **kwargs,
        )


class ListFormView(ListMixin, ConsoleFormView):
    permission_required = "exports.change_identifierlist"

    def get_title(self) -> str:
        return self.title.format(self.target.name)

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Lists", reverse("admin:lists")), (self.target.name, reverse("admin:list", args=[self.target.id]))]

    def get_success_url(self) -> str:
        return self.get_cancel_url()

    def change(self, form: Any, actor: str) -> None:
        raise NotImplementedError

    def form_valid(self, form: forms.Form) -> HttpResponse:
        try:
            self.change(form, actor_name(self.request.user))
        except ContactDataError as error:
            form.add_error(None, str(error))
        except OperationalError as error:
            if not is_lock_timeout(error):
                raise
            form.add_error(None, "An import of this list is running. Try again when it has finished.")
        return self.form_invalid(form) if form.errors else redirect(self.get_success_url())


class FillListView(ListFormView):
    form_class = FillForm
    title = "Upload a file to {}"
    submit_label = "Upload"

    def get_form(self, form_class: Any = None) -> Any:
        form = super().get_form(form_class)
        if self.target.kind != ListKind.PHONE:
            del form.fields["default_country"]
        return form

    def change(self, form: FillForm, _actor: str) -> None:
        _submit(self, form, self.target, form.cleaned_data["mode"])


class AddRecipientsView(ListFormView):
    form_class = RecipientsForm
    title = "Fill {} with the recipients of an export"
    submit_label = "Import recipients"

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"target": self.target}

    def change(self, form: RecipientsForm, actor: str) -> None:
        data = form.cleaned_data
        import_recipients(self.target, form.jobs[data["export"]], data["mode"], ImportSource.CONSOLE, actor)


class ListSettingsView(ListFormView):
    form_class = ListSettingsForm
    title = "Maximum age of {}"

    def get_initial(self) -> dict[str, Any]:
        return {"max_age_days": self.target.max_age_days}

    def change(self, form: ListSettingsForm, actor: str) -> None:
        set_max_age(self.target, form.cleaned_data["max_age_days"], actor)


class DeleteListView(ListFormView):
    form_class = forms.Form
    title = "Delete the list {} and its entries?"
    submit_label = "Delete the list"
    is_dangerous = True

    def get_success_url(self) -> str:
        return reverse("admin:lists")

    def change(self, _form: forms.Form, actor: str) -> None:
        delete_list(self.target, actor)
        messages.success(self.request, f"The list “{self.target.name}” was deleted.")
