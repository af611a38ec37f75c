"""The order of the list of schedules, the audit of a change, and the cost of saving one among many."""

import re
from datetime import timedelta
from html import unescape

import pytest
from cronsim import CronSim
from django.utils import timezone

from exports.admin.schedules.pages import ScheduleAdmin
from exports.models import AuditEntry, Schedule
from tests.support.console.pages import EVERYONE, enter_condition, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ScheduleFactory
from tests.support.privacy import erase

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

SCHEDULES = "/admin/exports/schedule/"


@pytest.fixture
def administrator(tenant):
    return sign_in_as("Export administrators", tenant, username="ada")


def change(administrator, schedule, **values):
    response = submit_form(administrator, f"{SCHEDULES}{schedule.id}/change/", **values)
    assert response.status_code == 302, text_of(response)


def test_list_pages_through_schedules_by_next_run_and_ends_with_the_disabled(viewer, approved_destination, monkeypatch):
    monkeypatch.setattr(ScheduleAdmin, "list_per_page", 2)
    now = timezone.now()
    for hours in (5, None, 1, 3, None, 3, None):
        ScheduleFactory.create(destination=approved_destination, next_run_at=hours and now + timedelta(hours=hours))
    expected = [str(schedule.id) for schedule in Schedule.objects.order_by("next_run_at", "id")]

    def follow(page, direction):
        pages = [re.findall(r"schedule/([0-9a-f-]{36})/change/", page.text)]
        while link := re.search(rf'<a[^>]*rel="{direction}"[^>]*>', page.text):
            page = viewer.get(SCHEDULES + unescape(re.search(r'href="([^"]+)"', link.group()).group(1)))
            pages.append(re.findall(r"schedule/([0-9a-f-]{36})/change/", page.text))
        return page, pages

    last_page, forwards = follow(viewer.get(SCHEDULES), "next")
    _first_page, backwards = follow(last_page, "prev")

    assert forwards == backwards[::-1] == [expected[:2], expected[2:4], expected[4:6], expected[6:]]


def test_audit_log_has_the_conditions_before_and_after(administrator, tenant, approved_destination):
    ContactFactory.create(tenant=tenant, country="DE")
    schedule = ScheduleFactory.create(destination=approved_destination, window_hours=12)
    auditor = sign_in_as("Export auditors", tenant)

    change(administrator, schedule, **enter_condition("country", "is", "DE"))
    change(administrator, schedule, **enter_condition("country", "is", "AT"), name="Weekly", window_hours=3)
    change(administrator, schedule, window_hours=4)

    for path in ("/admin/audit-log/", "/admin/audit-log/download/", f"{SCHEDULES}{schedule.id}/change/"):
        text = text_of(auditor.get(path))
        assert "Contacts before: all in the contract. Contacts after: Country is DE." in text
        assert "Name: none → “Weekly”. Maximum delay: 12 h → 3 h." in text
        assert "Contacts before: Country is DE. Contacts after: Country is AT." in text
        assert text.count("Contacts before") == 2


def test_erasure_reaches_a_condition_in_the_audit_log(administrator, tenant, approved_destination):
    address = "erin@example.org"
    ContactFactory.create(tenant=tenant, email=address)
    schedule = ScheduleFactory.create(destination=approved_destination, window_hours=12)
    change(administrator, schedule, **enter_condition("email", "is", address))
    change(administrator, schedule, **EVERYONE, **{"filters-TOTAL_FORMS": "0", "filters-INITIAL_FORMS": "0"})
    assert address in text_of(administrator.get("/admin/audit-log/"))

    erase(tenant, email=address)

    assert address not in text_of(administrator.get("/admin/audit-log/"))
    assert not AuditEntry.objects.filter(detail__contains=address).exists()


def test_saving_one_of_sixty_hourly_schedules_expands_none_of_them(administrator, approved_destination, monkeypatch):
    soon = timezone.now() + timedelta(hours=1)
    values = {"destination": approved_destination, "time_zone": "Europe/Berlin", "next_run_at": soon, "window_hours": 1}
    first, *_ = (ScheduleFactory.create(cron_line=f"{minute} * * * *", **values) for minute in range(60))
    find_next = CronSim.__next__
    steps = []
    monkeypatch.setattr(CronSim, "__next__", lambda cron: steps.append(cron) or find_next(cron))

    change(administrator, first, name="Renamed")

    assert len(steps) < 366 * 24
    overlap = submit_form(administrator, f"{SCHEDULES}{first.id}/change/", cron_line="7 * * * *")
    assert "would both send the same contacts" in text_of(overlap)
