"""The form for adding or editing a schedule. The chosen days and time are stored as a cron expression."""

import calendar
from contextlib import suppress
from datetime import datetime, time
from typing import Any

from cronsim import CronSimError
from django import forms
from django.utils import timezone

from exports.actions.schedule_checks import find_minute_problem
from exports.admin.selections import SelectionForm, name_value_input
from exports.contacts.conditions import ANNIVERSARIES, read_stored, walk
from exports.contracts.checks import list_time_zones
from exports.models import Schedule
from exports.models.schedules import due_times

EVERY_DAY = "* * *"
DAYS: Any = (
    (EVERY_DAY, "Every day"),
    ("* * 1-5", "Monday to Friday"),
    (
        "Every week",
        [(f"* * {number}", name) for number, name in enumerate(calendar.day_name, 1)],
    ),
    (
        "Every month",
        [*((f"{day} * *", f"Day {day}") for day in range(1, 29)), ("L * *", "Last day")],
    ),
)
"""The choices for the days on which a schedule or a sync runs, as the last three fields of a cron expression."""


class TimesForm(forms.Form):
    """The inputs that say when a schedule or a sync runs."""

    no_days_label = "Custom cron expression"

    days = forms.ChoiceField(label="Days", choices=(*DAYS, ("", no_days_label)), required=False, initial=EVERY_DAY)
    at = forms.TimeField(label="Time", required=False, widget=forms.TimeInput({"type": "time"}, format="%H:%M"))
    time_zone = forms.ChoiceField(
        label="Time zone",
        choices=lambda: [(name, name) for name in sorted(list_time_zones())],
        initial=timezone.get_current_timezone_name,
    )
    cron_line = forms.CharField(
        label="Cron expression",
        required=False,
        max_length=200,
        help_text="Instead of days and time. For 06:00 on Monday and Thursday: 0 6 * * 1,4",
    )

    def read_cron_line(self) -> str:
        """Return the entered times as a cron expression, or raise ValidationError."""
        days = self.cleaned_data["days"]
        at = self.cleaned_data["at"]
        line = " ".join(self.cleaned_data["cron_line"].split())
        has_both = line and at
        has_neither = not line and not (days and at)
        if has_both or has_neither:
            raise forms.ValidationError({"at": "Enter either days and a time, or a cron expression."})
        # A preselected choice does not show what the user wants.
        if line and days and days != self.fields["days"].initial:
            problem = f"The cron expression has its own days. Clear it, or set “Days” to “{self.no_days_label}”."
            raise forms.ValidationError({"days": problem})

        if not line:
            line = f"{at.minute} {at.hour} {days}"
        if find_first_run(line, self.cleaned_data["time_zone"]) is None:
            problem = f"“{line}” never runs. Enter minute, hour, day of the month, month and day of the week."
            raise forms.ValidationError({"cron_line": problem})
        return line


class ScheduleForm(TimesForm, SelectionForm):
    no_days_label = "None selected"

    # With a default, someone who overlooks this input would send a weekly mailing every day.
    days = forms.ChoiceField(label="Days", choices=(("", no_days_label), *DAYS), required=False)
    window_hours = forms.IntegerField(
        label="Maximum delay (hours)",
        min_value=1,
        max_value=168,
        initial=12,
        help_text="After an outage, the latest missed run still starts within this time.",
    )
    waits = forms.TypedChoiceField(
        label="If an earlier export is unfinished",
        choices=[(False, "Skip the run"), (True, "Wait, up to the maximum delay")],
        coerce=lambda value: value == "True",
    )
    is_on = forms.BooleanField(label="Enabled", required=False, initial=True)

    @property
    def has_anniversaries(self) -> bool:
        """Whether the contract, or a condition that the form shows, selects by anniversary."""
        entries = read_stored(self.conditions.rows if self.is_bound else self._initial_rows)
        if self.contract:
            entries.extend(self.contract.filters)
        return any(condition.operator in ANNIVERSARIES for condition in walk(entries))

    def read_cron_line(self) -> str:
        line = super().read_cron_line()
        if problem := find_minute_problem(line):
            raise forms.ValidationError({"cron_line": problem})
        return line

    def clean(self) -> None:
        """Build the cron expression and validate the contact IDs.

        The form rejects unknown IDs, because scheduled exports run unattended and no user would notice the
        mistake later.
        """
        super().clean()
        if self.selection and self.previous and self.cleaned_data.get("keep_list"):
            # A deleted contact has no ID to list, but a later import can bring it back under its number.
            self.selection.numbers = sorted({*(self.selection.numbers or ()), *(self.previous.numbers or ())})
        if self.cleaned_data.get("external_ids") and not self.may_view_contacts:
            self.add_error(
                "external_ids", "Listing contacts by ID in a schedule needs the permission to view contacts."
            )
        elif self.unknown_ids:
            self.add_error("external_ids", self.unknown_ids_message)
        if self.cleaned_data.get("days") == "" and self.cleaned_data.get("cron_line") == "":
            self.add_error("days", "Choose the days on which the export is sent.")
        if not self.errors.keys() & TimesForm.base_fields:
            self.cleaned_data["cron_line"] = self.read_cron_line()

    def get_values(self, current: Schedule | None) -> dict[str, Any]:
        """Return the `Schedule` field values from the validated form.

        An enabled schedule keeps its next run time unless the cron expression or time zone has changed. A disabled
        one keeps the values for which the contract has no column at present.
        """
        values = {name: self.cleaned_data[name] for name in ("name", "cron_line", "time_zone", "window_hours", "waits")}
        values |= {"selection": self.selection, "column_values": self.column_values}
        times = (values["cron_line"], values["time_zone"])
        if not self.cleaned_data["is_on"]:
            values["next_run_at"] = None
            if current is not None:
                values["column_values"] = current.column_values | self.column_values
        elif current is None or current.next_run_at is None or (current.cron_line, current.time_zone) != times:
            values["next_run_at"] = find_first_run(*times)
        return values


def get_initial_values(schedule: Schedule) -> dict[str, Any]:
    values: dict[str, Any] = {
        "name": schedule.name,
        "destination": schedule.destination_id,
        "time_zone": schedule.time_zone,
        "window_hours": schedule.window_hours,
        "waits": schedule.waits,
        "is_on": schedule.next_run_at is not None,
    }
    for header, value in schedule.column_values.items():
        values[name_value_input(header)] = value
    return values | get_initial_times(schedule.cron_line)


def get_initial_times(cron_line: str) -> dict[str, Any]:
    """Return the initial values of a `TimesForm`: days and a time if they can express the cron expression."""
    minute, hour, days = cron_line.split(maxsplit=2)
    if minute.isdigit() and hour.isdigit() and forms.ChoiceField(choices=DAYS).valid_value(days):
        return {"days": days, "at": time(int(hour), int(minute)), "cron_line": ""}
    return {"days": "", "cron_line": cron_line}


def find_first_run(line: str, time_zone: str) -> datetime | None:
    """Return the next due time of a cron expression, or None if it is malformed or never due."""
    with suppress(CronSimError):
        return next(due_times(line, time_zone, timezone.now()), None)
    return None
