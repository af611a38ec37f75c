"""Anniversaries count from the day in the file's name, however late the file is built."""

from datetime import UTC, date, datetime, time, timedelta
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.actions.run_schedules import record_run
from exports.admin.exports.urls import export_url
from exports.models import CreationRequest, ExportJob, Hold, RunOutcome, Schedule
from exports.worker import rechecks
from tests.support import transitions
from tests.support.anniversaries import ON_THE_DAY, TERMS, add_schedule, born_on, receive
from tests.support.console.pages import (
    EXPORTS,
    enter_condition,
    fields_of,
    find_suggested,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.letter_shop import LetterShop, run_queued_exports
from tests.support.queries import get_export, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def day_at(offset: int) -> date:
    return datetime.now(UTC).date() + timedelta(days=offset)


def start_run(schedule: Schedule, day: date) -> ExportJob:
    """Return the export of a run that started at 23:58 on `day`, and has waited since."""
    due_at = datetime.combine(day, time(23, 58), UTC)
    run_as("api", record_run, schedule, due_at, RunOutcome.STARTED)
    return get_export(schedule.export_id(due_at))


def fail_run(schedule: Schedule, day: date) -> ExportJob:
    job = start_run(schedule, day)
    transitions.claim(job, schedule.destination)
    return transitions.fail(reload(job))


@pytest.mark.parametrize(
    ("comparison", "in_november", "in_december"),
    [
        ({"operator": "anniversary_next_month"}, ["dec"], ["jan"]),
        ({"operator": "anniversary_this_month"}, ["nov"], ["dec"]),
        ({"operator": "anniversary_within_days", "values": ["2"]}, ["dec"], ["jan"]),
    ],
)
def test_late_run_has_the_people_of_its_own_day(
    partner: PartnerAccount,
    local_worker: LocalWorker,
    comparison: dict[str, Any],
    in_november: list[str],
    in_december: list[str],
) -> None:
    people = born_on(nov=date(1984, 11, 2), dec=date(1984, 12, 2), jan=date(1984, 1, 2), feb=date(1984, 2, 2))
    shop = LetterShop(partner, local_worker, people, filters=[{"field": "birthday"} | comparison], **TERMS)
    schedule = add_schedule(shop)

    start_run(schedule, date(2025, 11, 30))
    start_run(schedule, date(2025, 12, 31))

    assert receive(shop) == {"c_20251130_001.csv": in_november, "c_20251231_001.csv": in_december}


def test_replacement_keeps_its_day_although_the_next_run_was_delivered(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    day, next_day = day_at(-2), day_at(-1)
    shop = LetterShop(partner, local_worker, born_on(ann=day, bob=next_day, cy=day_at(0)), **TERMS)
    schedule = add_schedule(shop, ON_THE_DAY)
    failed = fail_run(schedule, day)
    shop.worker.run(start_run(schedule, next_day))
    operator = shop.sign_in_as("Export operators")
    url = find_suggested(operator.get("/admin/attention/"))["Replace"]

    assert f"Its anniversaries count from {day:%-d %b %Y}" in text_of(operator.get(url))
    submit_form(operator, url, reason="The disk was full")
    operator.post(export_url(ExportJob.objects.get(replaces_job_id=failed.id).id, "send_now"))

    assert receive(shop) == {f"c_{day:%Y%m%d}_001.csv": ["ann"], f"c_{next_day:%Y%m%d}_001.csv": ["bob"]}


def test_name_that_cannot_be_encoded_matters_only_on_its_own_day(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    day = day_at(-1)
    people = born_on(ann=day, bob=day_at(0))
    for person in people.values():
        person["family_name"] = "Wałęsa"
    terms = TERMS | {"columns": ["external_id", "family_name"], "encoding": "latin-1"}
    shop = LetterShop(partner, local_worker, people, **terms)
    failed = start_run(add_schedule(shop, ON_THE_DAY), day)
    assert receive(shop) == {}
    user = sign_in_with_all_roles(shop.tenant)

    url = find_suggested(user.get("/admin/attention/"))["Find the contacts"]
    assert "For example: ann" in text_of(user.get(url))
    widened = fields_of(user.get(url)) | {"filters-0-value": "7"}
    assert "contacts of the earlier export" not in text_of(user.post(url, widened))
    assert "For example: ann" not in text_of(shop.sign_in_as("Export operators").get(url))
    import_text(shop.tenant, "id,family_name\nann,Walesa\n")
    submit_form(user, find_suggested(user.get("/admin/attention/"))["Replace"], reason="Respelled")
    user.post(export_url(ExportJob.objects.get(replaces_job_id=failed.id).id, "send_now"))

    assert receive(shop) == {f"c_{day:%Y%m%d}_001.csv": ["ann,Walesa"]}


@pytest.mark.parametrize(
    "condition",
    [
        ON_THE_DAY | {"values": ["1"]},
        ON_THE_DAY | {"include_empty": True},
        {"field": "birthday", "operator": "anniversary_this_month"},
        {"any_of": [ON_THE_DAY, {"field": "city", "values": ["Ulm"]}]},
    ],
)
def test_replacement_asks_if_the_next_run_can_have_the_same_people(
    partner: PartnerAccount, local_worker: LocalWorker, condition: dict[str, Any]
) -> None:
    shop = LetterShop(partner, local_worker, born_on(ann=date(1984, 6, 3)), filters=[condition], **TERMS)
    schedule = add_schedule(shop)
    failed = fail_run(schedule, date(2025, 6, 2))
    shop.worker.run(start_run(schedule, date(2025, 6, 3)))

    question = submit_form(shop.sign_in_as("Export operators"), export_url(failed.id, "replace"), reason="Outage")

    assert "should receive these contacts a second time" in text_of(question)
    assert ExportJob.objects.count() == 2


def test_preview_of_a_later_start_has_the_people_of_that_day(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    day = day_at(5)
    shop = LetterShop(partner, local_worker, born_on(ann=day_at(0), bob=day, cy=day), **TERMS)
    operator = sign_in_with_all_roles(shop.tenant)
    condition = enter_condition("birthday", "anniversary_within_days", "0")

    preview = submit_form(operator, f"{EXPORTS}start/", not_before=f"{day}T12:00", preview="yes", **condition)
    operator.post(f"{EXPORTS}start/", fields_of(preview) | {"confirmed": "yes"})

    assert preview.context["review"].rows == [["bob"], ["cy"]]
    assert CreationRequest.objects.get().counted_rows == 2


def test_preview_takes_its_day_from_the_time_zone_of_the_contract(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    day, day_in_tokyo = day_at(5), day_at(6)
    shop = LetterShop(partner, local_worker, born_on(ann=day, bob=day_in_tokyo), time_zone="Asia/Tokyo", **TERMS)
    user = shop.sign_in_as("Downloaders")
    condition = enter_condition("birthday", "anniversary_within_days", "0")

    preview = submit_form(user, f"{EXPORTS}start/", not_before=f"{day}T20:00", preview="yes", **condition)

    assert preview.context["review"].rows == [["bob"]]


def test_other_date_conditions_count_from_today(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    people = {"expired": {"birthday": str(day_at(-31))}, "valid": {"birthday": str(day_at(-30))}}
    shop = LetterShop(partner, local_worker, people, **TERMS)

    start_run(add_schedule(shop, {"field": "birthday", "operator": "within_days", "values": ["30"]}), day_at(-2))

    assert list(receive(shop).values()) == [["valid"]]


def test_file_of_changes_counts_from_today(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    people = born_on(ann=day_at(-2), bob=day_at(0))
    shop = LetterShop(
        partner, local_worker, people, filters=[ON_THE_DAY], only_changes=True, key_column="external_id", **TERMS
    )

    start_run(add_schedule(shop), day_at(-2))

    [[row]] = receive(shop).values()
    assert "bob" in row


def test_day_without_birthdays_does_not_take_a_later_one(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, born_on(ann=day_at(0)), **TERMS)
    schedule = add_schedule(shop, ON_THE_DAY)
    empty = start_run(schedule, day_at(-2))
    run_queued_exports(shop.worker)
    recover()

    run_as("worker", rechecks.run)

    assert Hold.objects.get(job_id=empty.id).ended_at is None
    operator = shop.sign_in_as("Export operators")
    assert "On hold" in text_of(operator.get("/admin/exports/schedule/"))
    advice = text_of(operator.get(export_url(empty.id)))
    assert "If nobody had an anniversary on its day, cancel the export." in advice
    assert "that day's file can still be sent, even days later. The hold ends by itself" in advice

    submit_form(operator, export_url(empty.id, "cancel"), reason="No birthdays")
    assert "not from the day of the earlier one" in text_of(operator.get(export_url(empty.id, "again"), follow=True))
    start_run(schedule, day_at(0))

    assert receive(shop) == {f"c_{day_at(0):%Y%m%d}_001.csv": ["ann"]}


@pytest.mark.parametrize(
    ("terms", "conditions"),
    [({}, [ON_THE_DAY]), ({"filters": [ON_THE_DAY], "check_size_change": False}, [])],
    ids=["condition of the schedule", "condition of the contract"],
)
def test_week_of_daily_birthdays_needs_nobody(
    partner: PartnerAccount, local_worker: LocalWorker, terms: dict[str, Any], conditions: list[dict[str, Any]]
) -> None:
    week = {2: ["ann"], 3: [], 4: ["bob", "cy", "dee"], 5: ["eve"], 6: [], 7: [], 8: ["fay"]}
    people = born_on(**{name: date(1984, 6, day) for day, names in week.items() for name in names})
    shop = LetterShop(partner, local_worker, people, send_empty=True, **TERMS, **terms)
    schedule = add_schedule(shop, *conditions)

    for day in week:
        shop.worker.run(start_run(schedule, date(2025, 6, day)))

    assert receive(shop) == {f"c_2025060{day}_001.csv": names for day, names in week.items()}
    assert not Hold.objects.exists()
