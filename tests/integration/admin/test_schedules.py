"""Creating, editing and viewing schedules in the console."""

import re
from datetime import UTC, datetime, timedelta

import pytest
from django.utils import timezone

from exports.actions.run_schedules import run
from exports.models import Destination, ExportJob, Schedule, Tenant
from tests.support.console.pages import (
    EVERYONE,
    enter_condition,
    fields_of,
    get_choices,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.factories import DestinationFactory, ScheduleFactory
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

LIST = "/admin/exports/schedule/"
WEEKLY = {"days": "* * 1", "at": "06:30", "time_zone": "Europe/Berlin"} | EVERYONE


@pytest.fixture
def ann(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant, username="ann")


def get_url(schedule: Schedule) -> str:
    return f"{LIST}{schedule.id}/change/"


def test_schedule_shows_next_five_runs_in_its_time_zone(ann: RoleClient, destination: Destination) -> None:
    response = submit_form(ann, f"{LIST}add/", destination=str(destination.id), **WEEKLY)

    schedule = Schedule.objects.get()
    assert response["Location"] == get_url(schedule)
    assert (schedule.cron_line, schedule.window_hours, schedule.waits) == ("30 6 * * 1", 12, False)
    shown = text_of(ann.get(get_url(schedule)))
    assert len(re.findall(r"Mon \d+ \w{3} \d{4} 06:30 CES?T", shown)) == 5
    assert "Created schedule by ann, now Enabled. At 06:30 on Monday (Europe/Berlin)." in shown
    assert "At 06:30 on Monday (Europe/Berlin)" in text_of(ann.get(LIST))


def test_new_schedule_is_not_saved_until_its_days_are_chosen(ann: RoleClient, destination: Destination) -> None:
    refused = submit_form(ann, f"{LIST}add/", destination=str(destination.id), at="06:00", **EVERYONE)

    assert "Choose the days on which the export is sent." in text_of(refused)
    assert not Schedule.objects.exists()

    ann.post(f"{LIST}add/", fields_of(refused) | {"days": "* * 1"})

    assert Schedule.objects.get().cron_line == "0 6 * * 1"


def test_overdue_run_is_kept_after_an_unrelated_edit(ann: RoleClient, destination: Destination) -> None:
    submit_form(ann, f"{LIST}add/", destination=str(destination.id), **WEEKLY)
    schedule = Schedule.objects.get()
    due = timezone.now() - timedelta(hours=1)
    Schedule.objects.update(next_run_at=due)

    fields = fields_of(ann.get(get_url(schedule)))
    assert {name: fields[name] for name in WEEKLY} == WEEKLY
    assert fields["cron_line"] == ""
    submit_form(ann, get_url(schedule), waits="True")
    assert Schedule.objects.get().next_run_at == due

    submit_form(ann, get_url(schedule), days="", at="", cron_line=" */20  6-8 * * * ")
    changed = Schedule.objects.get()
    assert (changed.cron_line, changed.waits, changed.destination_id) == ("*/20 6-8 * * *", True, destination.id)
    assert changed.next_run_at is not None
    assert changed.next_run_at > timezone.now()
    assert fields_of(ann.get(get_url(schedule)))["cron_line"] == "*/20 6-8 * * *"

    values = fields_of(ann.get(get_url(schedule)))
    values.pop("is_on")
    ann.post(get_url(schedule), values)
    assert Schedule.objects.get().next_run_at is None
    assert "the schedule is disabled." in text_of(ann.get(get_url(schedule)))


def test_invalid_schedule_times_are_rejected(ann: RoleClient, destination: Destination) -> None:
    opened = fields_of(ann.get(f"{LIST}add/")) | {"destination": str(destination.id), "days": "", "at": ""}

    for filled, sentence in (
        ({"cron_line": "0 0 31 2 *"}, "“0 0 31 2 *” never runs. Enter minute, hour, day of the month"),
        ({"cron_line": "0 0 */31 2 MON#5"}, "“0 0 */31 2 MON#5” never runs."),
        ({"cron_line": "every night"}, "“every night” never runs."),
        ({"cron_line": "0 6 * * *", "at": "07:00"}, "Enter either days and a time, or a cron expression."),
        ({"days": "* * *"}, "Enter either days and a time, or a cron expression."),
    ):
        assert sentence in text_of(ann.post(f"{LIST}add/", opened | filled)), filled

    assert not Schedule.objects.exists()


def test_scheduled_runs_are_listed_with_their_exports(operator: RoleClient, destination: Destination) -> None:
    now, last = (datetime(timezone.now().year - ago, 1, 1, tzinfo=UTC) for ago in (0, 1))
    schedule = ScheduleFactory.create(destination=destination, next_run_at=last)
    run_as("api", run)
    job = ExportJob.objects.get()

    page = operator.get(get_url(schedule))

    assert f"{now:%-d %b %Y} 00:00 UTC On hold" in text_of(page)
    assert f"{last:%-d %b %Y} 00:00 UTC Missed: not started within the maximum delay" in text_of(page)
    assert f"/admin/exports/exportjob/{job.id}/change/" in page.content.decode()
    assert str(job.id) in operator.get(f"/admin/exports/exportjob/?created_by={schedule.actor}").content.decode()
    assert "Created by a schedule" in text_of(operator.get(f"/admin/exports/exportjob/{job.id}/change/"))


def test_editing_a_schedule_requires_a_tenant_administrator(
    ann: RoleClient, operator: RoleClient, destination: Destination
) -> None:
    inaccessible = DestinationFactory.create()
    schedule = ScheduleFactory.create(destination=destination, cron_line="0 6 * * *")

    assert get_choices(ann.get(f"{LIST}add/"), "destination") == ["", str(destination.id)]
    submit_form(ann, f"{LIST}add/", destination=str(inaccessible.id), **WEEKLY)
    assert submit_form(ann, get_url(schedule), destination=str(inaccessible.id)).status_code == 400
    assert operator.get(f"{LIST}add/").status_code == 403
    assert operator.post(get_url(schedule), WEEKLY).status_code == 403
    assert "At 06:00 every day (UTC)" in text_of(operator.get(get_url(schedule)))
    assert Schedule.objects.get().cron_line == "0 6 * * *"


def test_note_on_birthdays_needs_such_a_condition(ann: RoleClient, approved_destination: Destination) -> None:
    note = "birthdays and other anniversaries"
    new = f"{LIST}add/?destination={approved_destination.id}"
    birthdays = enter_condition("birthday", "anniversary_this_month")
    assert note not in text_of(ann.get(new)).lower()
    assert note not in text_of(submit_form(ann, new, preview="yes", **enter_condition("city", "is", "Ulm")))
    assert note in text_of(submit_form(ann, new, preview="yes", **birthdays))
    assert note in text_of(ann.get(submit_form(ann, new, **WEEKLY | birthdays)["Location"]))

    terms = {"filters": [{"field": "birthday", "operator": "anniversary_this_month"}]}
    cards = DestinationFactory.create(tenant=approved_destination.tenant, approved=True, terms=terms)
    assert note in text_of(ann.get(f"{LIST}add/?destination={cards.id}"))
