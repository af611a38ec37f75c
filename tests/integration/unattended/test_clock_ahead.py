"""The runbook's remedy after the clock was days ahead, and the simpler ones that it warns against."""

import pytest
from django.db import connection

from exports.actions import run_schedules
from exports.models import ExportJob, Sync
from exports.states import Status
from tests.support.console.pages import EVERYONE, submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.docs.pages import get_example
from tests.support.roles import run_as
from tests.support.sources import PEOPLE, MakeOffice, Office, at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

WRONG_DAY = 5


def live_through(office: Office, day: int, *, shown_day: int | None = None) -> list[list[str] | None]:
    """Run a morning's sync and schedule. Return who is in each file that the partner gets."""
    office.clock.set(at(shown_day or day, 5.01))
    office.source.wrong_time = at(shown_day or day, 4)  # The sender shares our clock, which is the worse case.
    office.source.put(day)
    office.start_due_sync()
    run_imports()
    office.clock.set(at(shown_day or day, 7.5))
    run_as("api", run_schedules.run)
    return [office.catch_up_and_send(job) for job in ExportJob.objects.filter(status=Status.QUEUED)]


def jump_ahead_and_back(office: Office) -> str:
    """Let the clock be four days ahead on the morning of day 1. Return the page of a daily schedule."""
    office.clock.set(at(0, 12))
    url: str = submit_form(office.user, "/admin/exports/schedule/add/", days="* * *", at="07:00", **EVERYONE).url
    assert live_through(office, 1, shown_day=WRONG_DAY) == [PEOPLE[2:]]
    office.clock.set(at(1, 12))
    return url


def save_sync(office: Office) -> None:
    url = f"/admin/imports/files/{Sync.objects.get().id}/"
    assert submit_form(office.user, url).status_code == 302


@pytest.mark.soak
@pytest.mark.parametrize("naming", ["dated", "numbered", "https"])
def test_remedy_brings_back_one_current_file_a_day(make_office: MakeOffice, naming: str) -> None:
    office = make_office("full", naming)
    url = jump_ahead_and_back(office)

    with connection.cursor() as cursor:
        cursor.execute(get_example("runbook.md", "UPDATE contact_writes", "sql"))
    save_sync(office)
    assert submit_form(office.user, url, at="07:01").status_code == 302

    for day in range(2, WRONG_DAY + 2):
        assert live_through(office, day) == [PEOPLE[day + 1 :]], day


def test_schedule_stays_silent_if_it_is_only_disabled_and_enabled(make_office: MakeOffice) -> None:
    office = make_office("full", "numbered")
    url = jump_ahead_and_back(office)

    for is_on in ("", "on"):
        assert submit_form(office.user, url, is_on=is_on).status_code == 302

    assert live_through(office, 2) == []


def test_contacts_stay_old_unless_their_times_are_corrected(make_office: MakeOffice) -> None:
    office = make_office("full", "numbered")
    url = jump_ahead_and_back(office)

    save_sync(office)
    submit_form(office.user, url, at="07:01")

    assert live_through(office, 2) == [PEOPLE[2:]]
