"""A schedule skips no run for a replacement, so the pages of each name the other."""

from datetime import UTC, datetime

import pytest

from exports.admin.exports.urls import export_url
from exports.admin.schedules.notices import schedule_url
from exports.models import Destination, ExportJob, RunOutcome, Schedule
from tests.support.anniversaries import ON_THE_DAY
from tests.support.console.banners import fetch_banner
from tests.support.console.pages import EXPORTS, find_link, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContractFactory, ExportFactory, ScheduleFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

WARNING = "runs again at 7 Jan 2200 06:00"


@pytest.fixture
def schedule(approved_destination: Destination) -> Schedule:
    return ScheduleFactory.create(destination=approved_destination, next_run_at=datetime(2200, 1, 7, 6, tzinfo=UTC))


@pytest.fixture
def failed(schedule: Schedule) -> ExportJob:
    job = ExportFactory.create(destination=schedule.destination, created_by=schedule.actor, failed=True)
    schedule.runs.create(due_at=datetime(2200, 1, 6, 6, tzinfo=UTC), outcome=RunOutcome.STARTED, job_id=job.id)
    return job


@pytest.fixture
def operator(failed: ExportJob) -> RoleClient:
    return sign_in_as("Export operators", failed.tenant)


def test_both_forms_give_the_next_run_of_an_enabled_schedule(failed: ExportJob, operator: RoleClient) -> None:
    several = operator.post(f"{EXPORTS}many/?kind=replace", {"job": [failed.id]})["Location"]
    urls = [export_url(failed.id, "replace"), several]
    assert all(WARNING in text_of(operator.get(url)) for url in urls)

    Schedule.objects.update(next_run_at=None)

    assert not any("runs again" in text_of(operator.get(url)) for url in urls)


def test_form_of_a_failed_replacement_gives_the_next_run(failed: ExportJob, operator: RoleClient) -> None:
    replacement = ExportFactory.create(original=failed, failed=True)

    assert WARNING in text_of(operator.get(export_url(replacement.id, "replace")))


@pytest.mark.parametrize(("days", "is_warned"), [("0", False), ("7", True)])
def test_birthdays_get_the_warning_only_if_the_runs_overlap(
    failed: ExportJob, operator: RoleClient, days: str, *, is_warned: bool
) -> None:
    terms = {"filters": [ON_THE_DAY | {"values": [days]}]}
    ContractFactory.create(destination=failed.destination, active=True, terms=terms)

    page = text_of(operator.get(export_url(failed.id, "replace")))

    assert "Its anniversaries count from" in page
    assert (WARNING in page) == is_warned


def test_waiting_replacement_names_the_next_runs_export(failed: ExportJob, operator: RoleClient) -> None:
    replacement = ExportFactory.create(original=failed)
    assert "does not stop this replacement" not in fetch_banner(operator, replacement)

    tuesday = ExportFactory.create(destination=failed.destination, created_by=failed.created_by)

    assert "does not stop this replacement" in fetch_banner(operator, replacement)
    assert export_url(tuesday.id) in operator.get(export_url(replacement.id)).text


def test_schedule_names_the_replacement_of_a_failed_run(schedule: Schedule, failed: ExportJob) -> None:
    replacement = ExportFactory.create(original=failed, completed=True)
    administrator = sign_in_as("Export administrators", failed.tenant)

    page = administrator.get(schedule_url(schedule))

    assert find_link(page, "Replacement: Delivered") == export_url(replacement.id)
    assert "Failed · Replacement: Delivered" in text_of(administrator.get("/admin/exports/schedule/"))
