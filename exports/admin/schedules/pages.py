"""Pages that list and edit schedules, and show their upcoming and recent runs."""

from itertools import islice
from typing import Any, ClassVar
from zoneinfo import ZoneInfo

from django.contrib import admin, messages
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import OuterRef, QuerySet, Subquery
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html

from exports.actions.schedule_checks import EarlyRun, find_early_run, list_waiting_exports
from exports.admin.base import navigation
from exports.admin.base.access import audit, require_permission
from exports.admin.base.colleagues import advise
from exports.admin.base.lists import ConsoleAdmin
from exports.admin.base.navigation import MenuEntry
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice, RecordType
from exports.admin.schedules.forms import ScheduleForm, get_initial_values
from exports.admin.schedules.notices import offer_cancellation
from exports.admin.selections import SelectionFormView, describe_selection, get_audience
from exports.contracts.versions import read_contract
from exports.files.selections import save_selection
from exports.models import AuditEntry, Destination, RunOutcome, Schedule, ScheduleRun, Selection
from exports.queries.keyset import Keyset
from exports.support.dates import format_zoned

MAX_UPCOMING_RUNS = 5
MAX_RECENT_RUNS = 20
SCHEDULE = RecordType(
    Schedule.objects.select_related("destination", "selection"), "destination__tenant_id", navigation.SCHEDULES
)


def _get_content(selection: Selection | None) -> object:
    """Return a value that is equal for two selections that were entered alike, whatever their IDs."""
    if selection is None:
        return None
    return selection.rules, selection.numbers


def _refuse_duplicate(schedule: Schedule) -> None:
    """Raise ValidationError if another schedule sends the same file at the same times."""
    if schedule.next_run_at is None:
        return
    similar = schedule.destination.schedules.filter(
        next_run_at__isnull=False,
        cron_line=schedule.cron_line,
        time_zone=schedule.time_zone,
        column_values=schedule.column_values,
    )
    for other in similar.exclude(id=schedule.id).select_related("selection"):
        if _get_content(other.selection) == _get_content(schedule.selection):
            url = reverse("admin:exports_schedule_change", args=[other.id])
            text = 'A schedule already sends these contacts to {} at these times. <a href="{}">Open that schedule</a>.'
            raise ValidationError(format_html(text, schedule.destination, url))


class AddScheduleView(SelectionFormView):
    parent: ClassVar[MenuEntry | RecordType[Any]] = navigation.SCHEDULES
    permission = "add_schedule"
    stale_guard = StaleGuard.NONE
    template_name = "admin/exports/schedule.html"
    form_class = ScheduleForm
    title = "Add a schedule"
    audit_action = "Created schedule"

    def act(self, form: ScheduleForm) -> HttpResponse:
        early_run = self.find_early_run(form)
        # The agreement names its time, so that it does not cover another that the user enters afterwards.
        if early_run and self.request.POST.get("agreed_run") != early_run.next_run_at.isoformat():
            return self.render(form=form, early_run=early_run, status=409)

        with transaction.atomic():
            # The second of two simultaneous submissions waits here, and then sees the first one's schedule.
            Destination.objects.select_for_update(no_key=True).get(id=form.cleaned_data["destination"].id)
            if form.selection is not None:
                save_selection(form.selection)
            schedule = self.save(form)
            _refuse_duplicate(schedule)
            state = "Enabled" if schedule.next_run_at else "Disabled"
            contacts = "Selected" if form.selection else "All"
            detail = f"{state}. {schedule}. {contacts} contacts to {schedule.destination}."
            audit(self.request, self.audit_action, schedule, detail, tenant_id=schedule.destination.tenant_id)
        messages.success(self.request, "Saved the schedule.")
        return redirect("admin:exports_schedule_change", schedule.id)

    def find_early_run(self, form: ScheduleForm) -> EarlyRun | None:
        """Compare it with the disabled schedules of the same contacts, whose place it may take."""
        new = Schedule(**form.get_values(None))
        disabled = form.cleaned_data["destination"].schedules.filter(next_run_at=None).select_related("selection")
        for old in disabled:
            if _get_content(old.selection) == _get_content(form.selection) and (early_run := find_early_run(old, new)):
                return early_run
        return None

    def save(self, form: ScheduleForm) -> Schedule:
        return Schedule.objects.create(destination=form.cleaned_data["destination"], **form.get_values(None))


class ScheduleView(AddScheduleView):
    """Shows a schedule. Users with the change permission can edit it."""

    parent = SCHEDULE
    permission = "view_schedule"
    stale_guard = StaleGuard.STATE
    audit_action = "Changed schedule"

    def read_state(self) -> object:
        # An erasure changes a selection in place, and an old form would bring the erased value back.
        return get_initial_values(self.record), _get_content(self.record.selection)

    def check_access(self) -> None:
        if self.request.method == "POST":
            require_permission(self.request, "change_schedule")
        super().check_access()

    def get_title(self) -> str:
        return self.record.name or f"Schedule for {self.record.destination}"

    def get_partners(self) -> QuerySet[Destination]:
        """Return the schedule's current partner as the only choice.

        The partner cannot be changed, because the schedule's past runs belong to that partner.
        """
        return Destination.objects.filter(id=self.record.destination_id)

    def get_previous_selection(self) -> Selection | None:
        selection: Selection | None = self.record.selection
        return selection

    def get_initial(self) -> dict[str, Any]:
        return get_initial_values(self.record) | {"audience": get_audience(self.record.selection)}

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"stored_cron_line": self.record.cron_line}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        schedule: Schedule = self.record
        upcoming = []
        if first := schedule.next_run_at:
            upcoming = [first, *islice(schedule.due_times(first), MAX_UPCOMING_RUNS - 1)]
        else:
            waiting_exports = list_waiting_exports([schedule])
            kwargs["waiting_notices"] = [offer_cancellation(self.request, waiting) for waiting in waiting_exports]

        runs = schedule.runs.order_by("-due_at")[:MAX_RECENT_RUNS]
        contract = read_contract(schedule.destination.active_contract_id)
        if contract and (conflict := contract.find_value_conflict(schedule.column_values)):
            advice = advise(self.request, schedule.destination.tenant_id, "change_schedule", "save it again")
            kwargs["conflict"] = Notice("red", f"This schedule's exports are rejected. {advice}", (conflict,))
        return super().get_context_data(
            schedule=schedule,
            narrowed_by=describe_selection(schedule.selection) if schedule.selection else [],
            upcoming=upcoming,
            runs=[(run, RunOutcome(run.outcome).label) for run in runs],
            history=AuditEntry.objects.about(schedule),
            **kwargs,
        )

    def act(self, form: ScheduleForm) -> HttpResponse:
        if self.record.destination.archived_at:
            messages.warning(self.request, "The partner is archived, so its schedules cannot be changed.")
            return redirect("admin:exports_schedule_change", self.record.id)

        return super().act(form)

    def find_early_run(self, form: ScheduleForm) -> EarlyRun | None:
        return find_early_run(self.record, Schedule(**form.get_values(self.record)))

    def save(self, form: ScheduleForm) -> Schedule:
        """Update the schedule. Existing exports keep their contact selection."""
        rows = Schedule.objects.filter(id=self.record.id)
        rows.update(**form.get_values(self.record))
        return rows.get()


class ScheduleAdmin(ConsoleAdmin):
    keyset = Keyset(("id",))
    tenant_path = SCHEDULE.tenant_path
    fields = list_display = ("times", "partner", "tenant_name", "contacts", "next_run", "last_run")
    search_fields = ("name", "destination__name")
    list_select_related = ("destination__tenant",)
    empty_text = "No schedules yet. A schedule exports to a partner automatically."
    routes = (("add/", AddScheduleView, "add"), ("<uuid:pk>/change/", ScheduleView, "change"))

    def get_queryset(self, request: HttpRequest) -> QuerySet[Schedule]:
        runs = ScheduleRun.objects.filter(schedule=OuterRef("id")).order_by("-due_at")
        latest = Subquery(runs.values("outcome")[:1])
        schedules: QuerySet[Schedule] = super().get_queryset(request).annotate(last_outcome=latest)
        return schedules

    def list_links(self, request: HttpRequest) -> list[tuple[str, str]]:
        if not AddScheduleView.is_allowed(request):
            return []
        return [("Add a schedule", reverse("admin:exports_schedule_add"))]

    @admin.display(description="schedule")
    def times(self, schedule: Schedule) -> str:
        return f"{schedule.name} · {schedule}" if schedule.name else str(schedule)

    @admin.display(description="partner")
    def partner(self, schedule: Schedule) -> str:
        return schedule.destination.name

    @admin.display(description="organization")
    def tenant_name(self, schedule: Schedule) -> str:
        return schedule.destination.tenant.name

    @admin.display(description="contacts")
    def contacts(self, schedule: Schedule) -> str:
        return "Selected" if schedule.selection_id else "All in the contract"

    @admin.display(description="next run")
    def next_run(self, schedule: Schedule) -> str:
        if schedule.next_run_at is None:
            return "Disabled"
        if not schedule.destination.is_enabled:
            return "Skipped while the partner is disabled"
        local = format_zoned(schedule.next_run_at.astimezone(ZoneInfo(schedule.time_zone)))
        if schedule.next_run_at < timezone.now():
            return f"Due since {local}"
        return local

    @admin.display(description="last run")
    def last_run(self, schedule: Any) -> str:
        return RunOutcome(schedule.last_outcome).label if schedule.last_outcome else "—"
