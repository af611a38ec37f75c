"""If a run's export was moved to another partner, the schedule's pages name that partner."""

from datetime import UTC, datetime

import pytest

from exports.admin.exports.urls import export_url
from exports.admin.schedules.notices import schedule_url
from exports.models import Destination, ExportJob, RunOutcome, Schedule
from tests.support.console.pages import submit_and_confirm, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, ScheduleFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def schedule(approved_destination: Destination) -> Schedule:
    return ScheduleFactory.create(destination=approved_destination)


@pytest.fixture
def moved(schedule: Schedule, operator: RoleClient) -> ExportJob:
    job = ExportFactory.create(destination=schedule.destination, created_by=schedule.actor)
    schedule.runs.create(due_at=datetime(2200, 1, 6, 6, tzinfo=UTC), outcome=RunOutcome.STARTED, job_id=job.id)
    move(operator, job, DestinationFactory.create(tenant=job.tenant, name="Agency", approved=True))
    return job


def move(operator: RoleClient, job: ExportJob, partner: Destination) -> None:
    url = export_url(job.id, "terms")
    assert submit_and_confirm(operator, url, destination=str(partner.id), reason="It is closed").status_code == 302


@pytest.mark.usefixtures("moved")
def test_schedule_names_the_partner_that_its_run_was_moved_to(schedule: Schedule, operator: RoleClient) -> None:
    for url in (schedule_url(schedule), "/admin/exports/schedule/"):
        assert "· Moved to Agency" in text_of(operator.get(url))


def test_run_that_was_moved_back_names_no_partner(schedule: Schedule, moved: ExportJob, operator: RoleClient) -> None:
    move(operator, moved, schedule.destination)

    page = operator.get(schedule_url(schedule))

    assert export_url(moved.id) in page.text
    assert "Moved to" not in text_of(page)
