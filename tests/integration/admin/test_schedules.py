"""Schedules in the console: set by administrators in words or as a cron line, seen by everybody with their runs."""

import re
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from django.utils import timezone

from exports.actions.run_schedules import run
from exports.models import Destination, ExportJob, Schedule, Tenant
from tests.support.console.pages import fields_of, offered, one_of, text_of
from tests.support.factories import DestinationFactory, ScheduleFactory
from tests.support.routing import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

LIST = "/admin/exports/schedule/"
WEEKLY = {"days": "* * 1", "at": "06:30", "time_zone": "Europe/Berlin"}


@pytest.fixture
def ann(tenant: Tenant) -> RoleClient:
    return one_of("Export administrators", tenant, username="ann")


def page_of(schedule: Schedule) -> str:
    return f"{LIST}{schedule.id}/change/"


def send(browser: RoleClient, path: str, **filled: str) -> Any:
    fields = fields_of(browser.get(path))
    return browser.post(path, {**fields, **filled})


def test_a_schedule_shows_its_next_five_runs_by_its_own_clock(ann: RoleClient, destination: Destination) -> None:
    answer = send(ann, f"{LIST}add/", destination=str(destination.id), **WEEKLY)

    schedule = Schedule.objects.get()
    assert answer["Location"] == page_of(schedule)
    assert (schedule.cron_line, schedule.window_hours, schedule.waits) == ("30 6 * * 1", 12, False)
    shown = text_of(ann.get(page_of(schedule)))
    assert len(re.findall(r"Mon \d{4}-\d\d-\d\d 06:30 CES?T", shown)) == 5
    assert "Created schedule by ann, now Enabled. At 06:30 on Monday (Europe/Berlin)." in shown
    assert "At 06:30 on Monday (Europe/Berlin)" in text_of(ann.get(LIST))


def test_what_was_chosen_comes_back_and_a_change_keeps_a_run_that_is_due(
    ann: RoleClient, destination: Destination
) -> None:
    send(ann, f"{LIST}add/", destination=str(destination.id), **WEEKLY)
    schedule, due = Schedule.objects.get(), timezone.now() - timedelta(hours=1)
    Schedule.objects.update(next_run_at=due)

    fields = fields_of(ann.get(page_of(schedule)))
    assert {name: fields[name] for name in WEEKLY} == WEEKLY
    assert fields["cron_line"] == ""
    send(ann, page_of(schedule), waits="True")
    assert Schedule.objects.get().next_run_at == due

    send(ann, page_of(schedule), days="", at="", cron_line=" */20  6-8 * * * ")
    changed = Schedule.objects.get()
    assert (changed.cron_line, changed.waits, changed.destination_id) == ("*/20 6-8 * * *", True, destination.id)
    assert changed.next_run_at is not None
    assert changed.next_run_at > timezone.now()
    assert fields_of(ann.get(page_of(schedule)))["cron_line"] == "*/20 6-8 * * *"

    values = fields_of(ann.get(page_of(schedule)))
    values.pop("is_on")
    ann.post(page_of(schedule), values)
    assert Schedule.objects.get().next_run_at is None
    assert "the schedule is disabled." in text_of(ann.get(page_of(schedule)))


@pytest.mark.parametrize(
    ("filled", "sentence"),
    [
        ({"cron_line": "0 0 31 2 *"}, "“0 0 31 2 *” never runs. Enter minute, hour, day of the month"),
        ({"cron_line": "0 0 */31 2 MON#5"}, "“0 0 */31 2 MON#5” never runs."),
        ({"cron_line": "every night"}, "“every night” never runs."),
        ({"cron_line": "0 6 * * *", "at": "07:00"}, "Enter either days and a time, or a cron expression."),
        ({"days": "* * *"}, "Enter either days and a time, or a cron expression."),
        ({"days": "", "at": "06:00"}, "Enter either days and a time, or a cron expression."),
    ],
)
def test_a_schedule_that_would_never_run_is_refused_with_a_sentence(
    ann: RoleClient, destination: Destination, filled: dict[str, str], sentence: str
) -> None:
    answer = send(ann, f"{LIST}add/", destination=str(destination.id), **{"days": "", "at": "", **filled})
    assert sentence in text_of(answer)
    assert not Schedule.objects.exists()


def test_runs_are_listed_with_their_exports(operator: RoleClient, destination: Destination) -> None:
    now, last = (datetime(timezone.now().year - ago, 1, 1, tzinfo=UTC) for ago in (0, 1))
    schedule = ScheduleFactory.create(destination=destination, next_run_at=last)
    run_as("api", run)
    job = ExportJob.objects.get()

    page = operator.get(page_of(schedule))

    assert f"{now:%a %Y-%m-%d} 00:00 UTC Started" in text_of(page)
    assert f"{last:%a %Y-%m-%d} 00:00 UTC Missed: not started within the maximum delay" in text_of(page)
    assert f"/admin/exports/exportjob/{job.id}/change/" in page.content.decode()
    assert str(job.id) in operator.get(f"/admin/exports/exportjob/?created_by={schedule.actor}").content.decode()
    assert "· a schedule" in text_of(operator.get(f"/admin/exports/exportjob/{job.id}/change/"))


def test_administrators_alone_set_schedules_and_for_their_own_destinations(
    ann: RoleClient, operator: RoleClient, destination: Destination
) -> None:
    foreign = DestinationFactory.create()
    schedule = ScheduleFactory.create(destination=destination, cron_line="0 6 * * *")

    assert offered(ann.get(f"{LIST}add/"), "destination") == ["", str(destination.id)]
    send(ann, f"{LIST}add/", destination=str(foreign.id), **WEEKLY)
    assert send(ann, page_of(schedule), destination=str(foreign.id)).status_code == 400
    assert operator.get(f"{LIST}add/").status_code == 403
    assert operator.post(page_of(schedule), WEEKLY).status_code == 403
    assert "At 06:00 every day (UTC)" in text_of(operator.get(page_of(schedule)))
    assert Schedule.objects.get().cron_line == "0 6 * * *"
