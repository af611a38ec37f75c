"""The pages for viewing, creating, filling and deleting lists."""

from pathlib import PurePath
from typing import Any, Final, NamedTuple

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest, ValidationError
from django.db import OperationalError, transaction
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone

from exports.admin.base import navigation
from exports.admin.base.access import audit, may, require_permission
from exports.admin.base.colleagues import advise
from exports.admin.base.formats import counted
from exports.admin.base.lists import paginate
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import REFRESH_HEADER, FormPage, Page, RecordType
from exports.admin.contacts.forms import IdentifierFileForm
from exports.admin.contacts.imports import ImportSummary, submit_identifiers
from exports.admin.contacts.list_matches import describe_near_matches, list_large_buildings
from exports.choices import ListKind
from exports.contacts.fields import ContactDataError
from exports.contacts.list_matches import MAX_FLATS, find_near_matches, find_released, find_spared
from exports.contacts.lists import (
    MAX_AGE_DAYS,
    check_name,
    create_list,
    delete_list,
    find_contracts,
    find_schedules,
    release_contact,
    set_max_age,
    withdraw_release,
)
from exports.files.list_conditions import count_on_list
from exports.import_settings import Question
from exports.imports.reading.questions import SKIP, UNASKED
from exports.imports.targets.lists import import_recipients
from exports.models import (
    AuthorizedFile,
    CreationRequest,
    ExportJob,
    IdentifierList,
    ImportMode,
    ImportSource,
    ImportStatus,
    ImportTarget,
)
from exports.models.audit import format_contact_numbers
from exports.models.downloads import has_unfetched_file
from exports.models.imports import NEEDS_DECISION
from exports.queries.keyset import Keyset
from exports.states import Status
from exports.support.dates import format_day

MAX_OFFERED_EXPORTS: Final = 100
MAX_WARNINGS: Final = 3
MAX_UNDECIDED: Final = 20
LIST: Final = RecordType(IdentifierList.objects.all(), "tenant_id", navigation.LISTS, "list")

_FILE_HELP: Final = (
    "CSV or XLSX, with or without a header. If its columns are not recognized, you are asked what they hold."
)


class ListSettingsForm(forms.Form):
    max_age_days = forms.IntegerField(
        label="Maximum age in days",
        min_value=1,
        max_value=MAX_AGE_DAYS,
        required=False,
        help_text="Exports that use the list are held once its data is older than this.",
    )


class ListFileForm(IdentifierFileForm):
    needs_review = forms.BooleanField(label="Let me check the columns first", required=False)


class NewListForm(ListFileForm, ListSettingsForm):
    field_order = ("kind", "file", "needs_review", "name", "default_country", "max_age_days")

    kind = forms.ChoiceField(
        label="Kind of entries", choices=[(kind.value, kind.label) for kind in ListKind], widget=forms.RadioSelect
    )
    file = forms.FileField(required=False, help_text=_FILE_HELP)
    name = forms.CharField(
        max_length=100,
        required=False,
        validators=[check_name],
        help_text="By default, the name of the file. It cannot be changed, and it must not name a person.",
    )

    def clean(self) -> None:
        data = self.cleaned_data
        if self.errors or data["name"]:
            return
        if data["file"]:
            data["name"] = PurePath(data["file"].name).stem[:100].strip()
        if not data["name"]:
            self.add_error("name", "Enter a name, or choose a file.")


class ModeForm(forms.Form):
    mode = forms.ChoiceField(
        choices=[(ImportMode.FULL, "Replace the list"), (ImportMode.MERGE, "Add to the list")], widget=forms.RadioSelect
    )


class FillForm(ListFileForm, ModeForm):
    field_order = ("file", "needs_review", "mode")

    file = forms.FileField(help_text=_FILE_HELP)


class RecipientsForm(ModeForm):
    field_order = ("export", "mode")

    export = forms.ChoiceField(
        help_text=f"The latest {MAX_OFFERED_EXPORTS} delivered exports, except those that sent only changes."
    )

    def __init__(self, target: IdentifierList, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        completed = ExportJob.objects.filter(tenant_id=target.tenant_id, status=Status.COMPLETED)
        completed = completed.exclude(has_unfetched_file())
        jobs = list(completed.order_by("-created_at", "-id").prefetch_related("destination")[:MAX_OFFERED_EXPORTS])

        # Only a file of changes counts its added rows.
        attempt_ids = [job.attempt_id for job in jobs if job.attempt_id]
        files = AuthorizedFile.objects.filter(attempt_id__in=attempt_ids, counts__added=None)
        rows = dict(files.values_list("job_id", "rows"))
        names = dict(CreationRequest.objects.filter(job_id__in=rows).values_list("job_id", "name"))

        self.jobs: dict[str, ExportJob] = {}
        choices = {"": "Choose an export"}
        for job in jobs:
            if job.id not in rows:
                continue
            name = names.get(job.id) or job.id.hex[:8]
            day = format_day(timezone.localdate(job.created_at))
            self.jobs[str(job.id)] = job
            choices[str(job.id)] = f"{name} · {job.destination.name} · {day} · {rows[job.id]:,} rows"
        self.fields["export"].choices = choices  # type: ignore[attr-defined]


class ListIndexView(Page[Any]):
    parent = navigation.LISTS
    permission = "view_identifierlist"
    template_name = "admin/exports/contacts/lists.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        lists = LIST.filter_selected(self.request).select_related("tenant").order_by("name")
        contracts = find_contracts(lists)
        rows = [(target, contracts[target.id]) for target in lists]
        return super().get_context_data(rows=rows, **kwargs)


class NewListView(FormPage[Any]):
    parent = navigation.LISTS
    permission = "change_identifierlist"
    stale_guard = StaleGuard.NONE
    form_class = NewListForm
    title = "New list"
    tenant_preposition = "in"
    submit_label = "Create list"

    def act(self, form: NewListForm) -> HttpResponse:
        data = form.cleaned_data
        try:
            with transaction.atomic():
                target = create_list(
                    self.tenant.id, data["name"], ListKind(data["kind"]), self.actor, data["max_age_days"]
                )
                if data["file"]:
                    _submit(self, form, target, ImportMode.FULL)
        except ContactDataError as error:
            raise ValidationError({"name": str(error)}) from error
        return redirect("admin:list", target.id)


def _submit(view: Page[Any], form: ListFileForm, target: IdentifierList, mode: ImportMode) -> None:
    submit_identifiers(
        view.request,
        form,
        tenant=target.tenant,
        target=ImportTarget.LIST,
        target_list=target,
        mode=mode,
        needs_review=form.cleaned_data["needs_review"],
    )


def _has_left_out(part: Question) -> Q:
    return Q(settings__contains={"answers": {part: SKIP}}) | Q(settings__contains={"answers": {part: UNASKED}})


class IncompleteImport(NamedTuple):
    item: ImportSummary
    omissions: list[str]
    advice: str


class ListView(Page[IdentifierList]):
    parent = LIST
    permission = "view_identifierlist"
    template_name = "admin/exports/contacts/list_detail.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        imports = self.record.imports.defer("sample", "problems", "settings")
        page = paginate(self.request, imports, Keyset(("created_at", "id")))
        latest = imports.order_by("-created_at").first()
        completed = imports.filter(status=ImportStatus.COMPLETED).order_by("-created_at").first()
        undecided = imports.filter(NEEDS_DECISION).order_by("-created_at")
        unused_columns = []
        # If a missing header went undetected, the column names are someone's values.
        if completed and may(self.request, "view_contact"):
            unused_columns = completed.ignored_columns

        matched = self._count_matches()
        if matched is not None and ListKind(self.record.kind).has_near_matches:
            kwargs |= self._count_doubtful_matches()
        if self.record.max_age_days and self.record.is_outdated:
            max_age = counted(self.record.max_age_days, "day")
            kwargs["age_advice"] = self._advise(
                f"replace the list with a complete file that is less than {max_age} old"
            )
        if kwargs.get("large_buildings"):
            kwargs["flats_advice"] = self._advise("add the flats to the file, and replace the list")
        has_exemptions = kwargs.get("spared") or kwargs.get("released")
        return super().get_context_data(
            target=self.record,
            undecided=[ImportSummary(record) for record in undecided[:MAX_UNDECIDED]],
            more_undecided=undecided[MAX_UNDECIDED:].count(),
            incomplete=self._list_incomplete(),
            contracts=find_contracts([self.record])[self.record.id],
            schedules=find_schedules(self.record),
            page=page,
            items=[ImportSummary(record) for record in page.rows],
            latest=ImportSummary(latest) if latest else None,
            matched=matched,
            matches_nobody=self.record.size > 0 and matched == 0 and not has_exemptions,
            unused_columns=unused_columns,
            **kwargs,
        )

    def _advise(self, step: str) -> str:
        return advise(self.request, self.record.tenant_id, "change_identifierlist", step)

    def _list_incomplete(self) -> list[IncompleteImport]:
        """Return the latest imports that left rows out. Those people stay off the list until it is replaced."""
        imports = self.record.imports.filter(status=ImportStatus.COMPLETED).defer("sample", "problems", "settings")
        imports = imports.order_by("-finished_at")
        if replacement := imports.filter(mode=ImportMode.FULL).first():
            imports = imports.filter(finished_at__gte=replacement.finished_at)
        incomplete = imports.annotate(
            has_hidden_rows=_has_left_out(Question.HIDDEN_ROWS), has_unread_sheets=_has_left_out(Question.OTHER_SHEETS)
        ).filter(Q(unreadable__gt=0) | Q(has_hidden_rows=True) | Q(has_unread_sheets=True))

        warnings = []
        for record in incomplete[:MAX_WARNINGS]:
            item = ImportSummary(record)
            omissions = []
            if record.unreadable:
                omissions.append(f"Rows of {item.name} that could not be used: {record.unreadable:,}.")
            if record.has_hidden_rows:
                omissions.append(f"{item.name} has hidden rows, which were not imported.")
            if record.has_unread_sheets:
                omissions.append(f"{item.name} has further sheets, which were not imported.")

            advice = ""
            if record.has_hidden_rows or record.has_unread_sheets:
                advice = self._advise("replace the list with one sheet that has the complete list and no hidden rows")
            warnings.append(IncompleteImport(item, omissions, advice))
        return warnings

    def _count_matches(self) -> int | None:
        """Return None while the page refreshes itself for an import, or if counting takes too long."""
        if REFRESH_HEADER in self.request.headers and self.record.imports.filter(finished_at=None).exists():
            return None
        try:
            return count_on_list(self.record)
        except OperationalError:
            return None

    def _count_doubtful_matches(self) -> dict[str, Any]:
        return {
            "near": find_near_matches(self.record).count(),
            "released": find_released(self.record).count(),
            "spared": find_spared(self.record).count(),
            "large_buildings": list_large_buildings(self.record),
            "max_flats": MAX_FLATS,
        }


class MatchForm(forms.Form):
    contact = forms.IntegerField(min_value=1, max_value=2**63 - 1)


class NearMatchesView(Page[IdentifierList]):
    parent = LIST
    permission = ("view_identifierlist", "view_contact")
    stale_guard = StaleGuard.NONE
    template_name = "admin/exports/contacts/list_matches.html"
    title = "Near matches of {record}"
    introduction = (
        "These contacts are left out because they resemble an entry. “Someone else” lets a contact be exported "
        "again, also after later uploads, unless another entry comes to resemble that contact."
    )
    button = "Someone else"
    success = "The contact is no longer left out by this list."
    find = staticmethod(find_near_matches)
    decide = staticmethod(release_contact)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        matches = self.find(self.record).select_related("contact")
        page = paginate(self.request, matches, Keyset(("contact_id",), descending=False))
        if numbers := [match.contact_id for match in page.rows]:
            audit(self.request, "Viewed matches", self.record, format_contact_numbers(numbers))
        return super().get_context_data(page=page, matches=describe_near_matches(self.record, page.rows), **kwargs)

    def post(self, request: HttpRequest, **_kwargs: Any) -> HttpResponse:
        require_permission(request, "change_identifierlist")
        form = MatchForm(request.POST)
        if not form.is_valid():
            raise BadRequest("Invalid contact.")
        try:
            self.decide(self.record, form.cleaned_data["contact"], self.actor)
        except ContactDataError as error:
            messages.error(request, str(error))
        except OperationalError:
            messages.error(request, "An import is running. Try again when it has finished.")
        else:
            messages.success(request, self.success)
        return redirect(request.get_full_path())


class ReleasedMatchesView(NearMatchesView):
    stale_guard = StaleGuard.NONE
    title = "Contacts released from {record}"
    introduction = "These contacts resemble an entry, but were found to be someone else. The list lets them pass."
    button = "Leave out again"
    success = "The contact is left out again."
    find = staticmethod(find_released)
    decide = staticmethod(withdraw_release)


class ListFormView(FormPage[IdentifierList]):
    parent = LIST
    permission = "change_identifierlist"
    refusals = (ContactDataError,)
    busy_message = "An import of this list is running. Try again when it has finished."


class FillListView(ListFormView):
    stale_guard = StaleGuard.NONE
    form_class = FillForm
    title = "Upload a file to {record}"
    submit_label = "Upload"

    def get_form(self, form_class: Any = None) -> Any:
        form = super().get_form(form_class)
        if self.record.kind != ListKind.PHONE:
            del form.fields["default_country"]
        return form

    def act(self, form: FillForm) -> None:
        _submit(self, form, self.record, form.cleaned_data["mode"])


class AddRecipientsView(ListFormView):
    stale_guard = StaleGuard.NONE
    form_class = RecipientsForm
    title = "Fill {record} with the recipients of an export"
    submit_label = "Import recipients"

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"target": self.record}

    def act(self, form: RecipientsForm) -> None:
        data = form.cleaned_data
        import_recipients(self.record, form.jobs[data["export"]], data["mode"], ImportSource.CONSOLE, self.actor)


class ListSettingsView(ListFormView):
    stale_guard = StaleGuard.STATE
    form_class = ListSettingsForm
    title = "Maximum age of {record}"

    def read_state(self) -> object:
        return self.record.max_age_days

    def get_initial(self) -> dict[str, Any]:
        return {"max_age_days": self.record.max_age_days}

    def act(self, form: ListSettingsForm) -> None:
        set_max_age(self.record, form.cleaned_data["max_age_days"], self.actor)


class DeleteListView(ListFormView):
    stale_guard = StaleGuard.NONE
    title = "Delete the list {record} and its entries?"
    submit_label = "Delete the list"
    is_dangerous = True

    def act(self, _form: forms.Form) -> HttpResponse:
        delete_list(self.record, self.actor)
        messages.success(self.request, f"The list “{self.record}” was deleted.")
        return redirect("admin:lists")
