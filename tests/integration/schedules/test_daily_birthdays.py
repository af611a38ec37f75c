"""A daily schedule of birthdays sends each person once, and needs nobody after an empty day or a weekend's outage."""

from collections.abc import Callable
from datetime import UTC, date, datetime, timedelta
from functools import partial
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest
from django.core import mail
from django.db.models import Value
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.access import TenantScope
from exports.actions import run_schedules
from exports.admin.exports.urls import export_url
from exports.choices import FieldType, HoldCause
from exports.contacts.store import save_contacts
from exports.files.safety import Check
from exports.files.source import ContactQuery
from exports.models import ExportJob, FeedEvent, Hold, RunOutcome, Schedule
from exports.operations import health
from exports.queries import empty_days
from exports.sql import execute
from exports.worker import rechecks
from reconciliation.polling import poll_destination
from tests.support import transitions
from tests.support.anniversaries import ON_THE_DAY, TERMS, add_schedule, born_on, receive, select
from tests.support.audit import find_violations
from tests.support.console.banners import fetch_banner
from tests.support.console.pages import find_link, find_suggested, list_export_ids, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import change_terms, propose
from tests.support.factories import (
    ContactFieldFactory,
    HoldFactory,
    ImportFactory,
    ListFactory,
    SubscriptionFactory,
    SyncFactory,
)
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.queries import get_terms
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.situations import guard
from tests.support.subscriptions import send_all
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

STARTED = RunOutcome.STARTED
SKIPPED = RunOutcome.SKIPPED
NOBODY = RunOutcome.NOBODY

SATURDAY = date(2025, 6, 7)
SUNDAY = date(2025, 6, 8)
MONDAY = date(2025, 6, 9)
FOR_A_WEEK = ON_THE_DAY | {"values": ["7"]}
OVERWRITES = {"file_name": "c.csv", "if_name_taken": "overwrite", "overwrite_agreement": "Letter of 3 May"}
ONLY_CHANGES = {"only_changes": True, "key_column": "external_id"}

MakeShop = Callable[..., LetterShop]


@pytest.fixture
def make_shop(partner: PartnerAccount, local_worker: LocalWorker) -> MakeShop:
    def make(people: dict[str, dict[str, str]], **terms: Any) -> LetterShop:
        return LetterShop(partner, local_worker, people, **TERMS | terms)

    return make


def at_six(day: date) -> datetime:
    return datetime(day.year, day.month, day.day, 6, tzinfo=UTC)


def add_daily(shop: LetterShop, *conditions: dict[str, Any], first: date = SATURDAY, **values: Any) -> Schedule:
    return add_schedule(shop, *conditions, cron_line="0 6 * * *", next_run_at=at_six(first), window_hours=12, **values)


def run_on(*days: date) -> list[str]:
    """Run the scheduler at 06:00 on each day, and return the outcomes of all runs so far."""
    for day in days:
        clock = partial(Value, at_six(day))
        with (
            patch("exports.background.cron.ClockTimestamp", clock),
            patch("exports.background.backlogs.ClockTimestamp", clock),
        ):
            run_as("api", run_schedules.run)
    schedule = Schedule.objects.get()
    assert schedule.problem == ""
    return list(schedule.runs.order_by("due_at").values_list("outcome", flat=True))


def name_file(day: date) -> str:
    return f"c_{day:%Y%m%d}_001.csv"


# Unfinished exports


@pytest.mark.parametrize("waits", [False, True], ids=["skip", "wait"])
@pytest.mark.parametrize("is_in_contract", [False, True], ids=["condition of the schedule", "of the contract"])
def test_weekend_pause_loses_no_day(make_shop: MakeShop, *, waits: bool, is_in_contract: bool) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY, cy=MONDAY), filters=[ON_THE_DAY] if is_in_contract else [])
    add_daily(shop, *([] if is_in_contract else [ON_THE_DAY]), waits=waits)
    pause = HoldFactory.create(destination=shop.destination, tenant=shop.tenant)

    assert run_on(SATURDAY, SUNDAY, MONDAY) == [STARTED] * 3
    assert receive(shop) == {}
    submit_form(shop.sign_in_as("Export administrators"), f"/admin/exports/hold/{pause.id}/end/", reason="Monday")

    assert receive(shop) == {name_file(SATURDAY): ["ann"], name_file(SUNDAY): ["bob"], name_file(MONDAY): ["cy"]}


@pytest.mark.parametrize("scope", ["destination", "tenant", "everything"])
def test_resume_counts_and_links_the_waiting_exports(make_shop: MakeShop, scope: str) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY, cy=MONDAY))
    add_daily(shop, ON_THE_DAY)
    shop.export()
    held = {scope: getattr(shop, scope)} if scope != "everything" else {}
    url = f"/admin/exports/hold/{HoldFactory.create(**held).id}/end/"
    administrator = shop.sign_in_as("Export administrators")
    assert "No export is waiting." in text_of(administrator.get(url))

    run_on(SATURDAY)
    assert "1 export is waiting" in text_of(administrator.get(url))

    run_on(SUNDAY, MONDAY)
    listed = list_export_ids(administrator, find_link(administrator.get(url), "3 exports are waiting"))
    assert set(listed) == {str(run.job_id) for run in Schedule.objects.get().runs.all()}


def test_schedules_page_has_one_notice_for_all_waiting_exports(make_shop: MakeShop) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY))
    schedule = add_daily(shop, ON_THE_DAY)
    run_on(SATURDAY, SUNDAY)
    shop.start_export()
    administrator = shop.sign_in_as("Export administrators")

    page = administrator.get(f"/admin/exports/schedule/{schedule.id}/change/")

    assert text_of(page).count("still waiting to be sent") == 1
    listed = list_export_ids(administrator, find_link(page, "Open the exports"))
    assert set(listed) == {str(schedule.export_id(at_six(day))) for day in (SATURDAY, SUNDAY)}


def test_files_with_one_name_wait_for_collection_in_turn(make_shop: MakeShop) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY), filters=[ON_THE_DAY], file_name="c.csv")
    add_daily(shop)
    run_on(SATURDAY, SUNDAY)

    assert receive(shop) == {"c.csv": ["ann"]}
    recover()
    (shop.account.directory / "c.csv").unlink()
    run_as("acknowledger", poll_destination, shop.destination.id)

    assert receive(shop) == {"c.csv": ["bob"]}


@pytest.mark.parametrize(
    ("pattern", "taken", "outcome"), [("c.csv", "c.csv", SKIPPED), ("{yy}{mm}{dd}.csv", "250607.csv", STARTED)]
)
def test_uncollected_file_blocks_unless_each_day_has_its_own_name(
    make_shop: MakeShop, pattern: str, taken: str, outcome: RunOutcome
) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY), filters=[ON_THE_DAY], file_name=pattern)
    add_daily(shop)
    (shop.account.directory / taken).touch()
    run_on(SATURDAY)
    assert receive(shop) == {taken: []}
    recover()
    banner = fetch_banner(shop.sign_in_as("Export operators"), ExportJob.objects.get())

    assert run_on(SUNDAY) == [STARTED, outcome]
    assert ("Until it is sent or cancelled, later days of its schedule can be skipped" in banner) == (
        outcome is SKIPPED
    )


@pytest.mark.parametrize(
    ("conditions", "check", "outcome", "warns"),
    [
        ([ON_THE_DAY], Check.FEW_EXCLUDED, SKIPPED, True),
        ([FOR_A_WEEK], Check.NO_IMPORT, SKIPPED, True),
        ([ON_THE_DAY], Check.NO_IMPORT, STARTED, False),
        ([], Check.FEW_EXCLUDED, SKIPPED, False),
    ],
)
def test_banner_and_email_warn_if_a_hold_can_cost_anniversaries(
    make_shop: MakeShop, conditions: list[dict[str, Any]], check: Check, outcome: RunOutcome, *, warns: bool
) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY))
    operator = shop.sign_in_as("Export operators")
    SubscriptionFactory.create(tenant=shop.tenant, by_email=True)
    add_daily(shop, *conditions)
    run_on(SATURDAY)

    held = guard(ExportJob.objects.get(), check)
    send_all()

    warning = "Until someone decides, later days of its schedule can be skipped. Skipped days are not made up"
    assert (warning in fetch_banner(operator, held), warning in mail.outbox[0].body) == (warns, warns)
    review = operator.get(find_suggested(operator.get(export_url(held.id)))["Review"])
    assert (warning in text_of(review)) == warns
    assert run_on(SUNDAY) == [STARTED, outcome]


def test_hold_for_lost_exclusions_blocks_until_they_are_back(make_shop: MakeShop) -> None:
    """Monday's file is so small that it would pass the check, and Sunday's would then be compared with it."""
    tuesday = MONDAY + timedelta(days=1)
    sizes = {SATURDAY: 48, SUNDAY: 48, MONDAY: 20, tuesday: 48}
    people = born_on(**{f"{day:%a}{number}": day for day, size in sizes.items() for number in range(size)})
    everyone = {name: values | {"city": "Bonn"} for name, values in people.items()}
    excluded = {name: people[name] | {"city": "Ulm"} for name in list(people)[::4]}
    shop = make_shop(everyone | excluded)
    add_daily(shop, ON_THE_DAY, {"field": "city", "operator": "is_not", "values": ["Ulm"]})
    run_on(SATURDAY)
    receive(shop)
    save_contacts(shop.tenant.id, everyone)
    run_on(SUNDAY)
    receive(shop)
    recover()

    assert run_on(MONDAY) == [STARTED, STARTED, SKIPPED]

    save_contacts(shop.tenant.id, excluded)
    run_as("worker", rechecks.run)
    run_on(tuesday)
    assert [len(rows) for rows in receive(shop).values()] == [36, 36, 36]


def test_export_that_is_held_as_empty_blocks_no_run(make_shop: MakeShop) -> None:
    shop = make_shop({"ann": {"birthday": ""}}, filters=[ON_THE_DAY], file_name="c.csv")
    add_daily(shop)
    run_on(SATURDAY)
    assert receive(shop) == {}

    assert run_on(SUNDAY) == [STARTED, STARTED]


@pytest.mark.parametrize(
    "terms",
    [
        {"filters": [ON_THE_DAY], **OVERWRITES},
        {"filters": [ON_THE_DAY], **ONLY_CHANGES},
        {"filters": [FOR_A_WEEK]},
        {"filters": [ON_THE_DAY | {"include_empty": True}]},
        {"filters": [{"any_of": [ON_THE_DAY, {"field": "city", "values": ["Ulm"]}]}]},
    ],
    ids=["overwritten name", "changes", "overlapping days", "or empty", "alternative"],
)
def test_unfinished_export_blocks_a_run_that_could_repeat_or_overwrite_it(
    make_shop: MakeShop, terms: dict[str, Any]
) -> None:
    day = timezone.now().date() if "only_changes" in terms else SATURDAY  # A delta counts from today.
    shop = make_shop(born_on(ann=day), **terms)
    add_daily(shop)

    assert run_on(SATURDAY, SUNDAY) == [STARTED, SKIPPED]
    [[row]] = receive(shop).values()
    assert "ann" in row


@pytest.mark.parametrize(
    ("before", "after", "files"),
    [
        ([FOR_A_WEEK], [ON_THE_DAY], [["ann", "bob"]]),
        ([], [ON_THE_DAY], [["ann", "bob"]]),
        ([ON_THE_DAY], [], [["ann"]]),
        ([ON_THE_DAY], [{"field": "birthday", "operator": "anniversary_this_month"}], [["ann"]]),
        ([ON_THE_DAY], [FOR_A_WEEK], [["ann"], ["bob"]]),
    ],
)
def test_edited_schedule_sends_nobody_twice(
    make_shop: MakeShop, before: list[dict[str, Any]], after: list[dict[str, Any]], files: list[list[str]]
) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY))
    add_daily(shop, *before)
    run_on(SATURDAY)
    Schedule.objects.update(selection=select(shop, *after))

    run_on(SUNDAY)

    assert sorted(receive(shop).values()) == files


@pytest.mark.parametrize(
    ("changes", "is_refused"),
    [({"filters": [FOR_A_WEEK]}, True), ({"filters": []}, True), (OVERWRITES, True), ({"max_running": 1}, False)],
    ids=["more days", "no anniversary", "overwritten name", "another term"],
)
def test_contract_under_which_waiting_exports_would_clash_is_not_approved(
    make_shop: MakeShop, changes: dict[str, Any], *, is_refused: bool
) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY), filters=[ON_THE_DAY])
    add_daily(shop)
    run_on(SATURDAY, SUNDAY)
    version = propose(shop.destination, contract=change_terms(get_terms(shop.destination), **changes))
    approver = shop.sign_in_as("Export administrators")
    url = f"/admin/exports/destinationcontract/{version.id}/change/"

    assert ("has 2 unfinished exports" in text_of(approver.get(url))) is is_refused
    assert (submit_form(approver, url, do="approve", reason="Agreed").status_code == 409) is is_refused

    assert receive(shop) == {name_file(SATURDAY): ["ann"], name_file(SUNDAY): ["bob"]}
    if is_refused:
        assert submit_form(approver, url, do="approve", reason="Agreed").status_code == 302


def test_export_for_next_month_blocks_that_months_run_after_an_edit(make_shop: MakeShop) -> None:
    shop = make_shop(born_on(ann=date(1984, 7, 20)))
    add_daily(shop, {"field": "birthday", "operator": "anniversary_next_month"}, first=date(2025, 6, 30))
    run_on(date(2025, 6, 30))
    Schedule.objects.update(selection=select(shop, {"field": "birthday", "operator": "anniversary_this_month"}))

    assert run_on(date(2025, 7, 1)) == [STARTED, SKIPPED]
    assert list(receive(shop).values()) == [["ann"]]


def test_every_unfinished_export_is_compared(make_shop: MakeShop) -> None:
    shop = make_shop(born_on(ann=date(1984, 7, 1), bob=date(1984, 6, 30)))
    add_daily(shop, {"field": "birthday", "operator": "anniversary_next_month"}, first=date(2025, 6, 29))
    run_on(date(2025, 6, 29))
    Schedule.objects.update(selection=select(shop, ON_THE_DAY))

    assert run_on(date(2025, 6, 30), date(2025, 7, 1)) == [STARTED, STARTED, SKIPPED]
    assert sorted(receive(shop).values()) == [["ann"], ["bob"]]


@pytest.mark.parametrize("is_blocked", [True, False])
def test_older_export_blocks_although_the_latest_has_ended_and_health_says_so(
    make_shop: MakeShop, *, is_blocked: bool
) -> None:
    shop = make_shop(born_on(ann=SATURDAY, bob=SUNDAY, cy=MONDAY))
    schedule = add_daily(shop, ON_THE_DAY, waits=True)
    run_on(SATURDAY, SUNDAY)
    if is_blocked:
        transitions.cancel(ExportJob.objects.get(id=schedule.export_id(at_six(SUNDAY))))
        Schedule.objects.update(selection=select(shop, {"field": "birthday", "operator": "anniversary_this_month"}))

    stalls = run_as("api", health.find_stalls, TenantScope(None), outages=[])

    (late,) = [stall for stall in stalls if stall.work is health.Work.SCHEDULES]
    assert (late.reason == "It waits until an earlier export has ended.") is is_blocked
    assert run_on(MONDAY) == [STARTED] * (2 if is_blocked else 3)


def test_days_count_in_the_contracts_time_zone(make_shop: MakeShop) -> None:
    """At 06:00 UTC on Saturday, it is still Friday in Honolulu."""
    shop = make_shop(born_on(ann=SATURDAY), time_zone="Pacific/Honolulu")
    add_daily(shop, ON_THE_DAY)

    assert run_on(SATURDAY, SUNDAY, MONDAY) == [NOBODY, STARTED, NOBODY]
    assert receive(shop) == {name_file(SATURDAY): ["ann"]}


# Empty days


def test_day_without_birthdays_has_no_file_and_needs_nobody(make_shop: MakeShop) -> None:
    shop = make_shop(born_on(bob=SUNDAY))
    schedule = add_daily(shop, ON_THE_DAY)

    assert run_on(SATURDAY) == [NOBODY]

    assert not ExportJob.objects.exists()
    assert not FeedEvent.objects.exclude(kind="contract.Proposed").exists()
    viewer = shop.sign_in_as("Export administrators")
    for url in ("/admin/exports/schedule/", f"/admin/exports/schedule/{schedule.id}/change/"):
        assert "No file: nobody had an anniversary" in text_of(viewer.get(url))
    run_on(SUNDAY)
    assert receive(shop) == {name_file(SUNDAY): ["bob"]}


def test_partner_that_takes_empty_files_gets_one(make_shop: MakeShop) -> None:
    shop = make_shop(born_on(bob=SUNDAY), send_empty=True)
    add_daily(shop, ON_THE_DAY)

    assert run_on(SATURDAY) == [STARTED]
    assert receive(shop) == {name_file(SATURDAY): []}


@pytest.mark.parametrize(
    ("terms", "conditions"),
    [
        ({"filters": [ON_THE_DAY], **ONLY_CHANGES}, []),
        ({"max_import_age_hours": 24}, [ON_THE_DAY]),
        ({}, [ON_THE_DAY, {"field": "city", "values": ["Atlantis"]}]),
        ({}, [{"field": "city", "values": ["Atlantis"]}]),
        ({"file_name": "c.csv"}, [ON_THE_DAY]),
    ],
    ids=["changes", "no recent import", "nobody on any day", "no anniversary", "selection is rejected"],
)
def test_empty_run_starts_its_export_if_the_day_may_not_be_the_cause(
    make_shop: MakeShop, terms: dict[str, Any], conditions: list[dict[str, Any]]
) -> None:
    add_daily(make_shop(born_on(bob=SUNDAY), **terms), *conditions)

    assert run_on(SATURDAY) == [STARTED]


@pytest.mark.parametrize(
    ("source", "outcome"),
    [
        (partial(ImportFactory.create, status="Queued"), STARTED),
        (partial(ImportFactory.create, status="Running", attempt_id=uuid4(), lease_expires_at=at_six(SUNDAY)), STARTED),
        (partial(ImportFactory.create, status="Waiting"), STARTED),
        (partial(ImportFactory.create, status="Completed", finished_at=at_six(SATURDAY)), NOBODY),
        (partial(SyncFactory.create, next_run_at=at_six(SATURDAY)), STARTED),
        (partial(SyncFactory.create, next_run_at=at_six(date(2999, 1, 1))), NOBODY),
    ],
    ids=["queued import", "running import", "holding import", "completed import", "due sync", "later sync"],
)
def test_day_is_not_empty_while_contacts_may_still_arrive(
    make_shop: MakeShop, source: Callable[..., object], outcome: RunOutcome
) -> None:
    shop = make_shop(born_on(bob=SUNDAY))
    add_daily(shop, ON_THE_DAY)
    source(tenant=shop.tenant)
    SyncFactory.create(next_run_at=at_six(SATURDAY))  # Another organization's does not count.

    assert run_on(SATURDAY) == [outcome]


@pytest.mark.parametrize(("content", "outcome"), [(None, STARTED), ("phone\n+49 30 1234567\n", NOBODY)])
def test_day_is_not_empty_while_a_list_fails_its_check(
    make_shop: MakeShop, content: str | None, outcome: RunOutcome
) -> None:
    shop = make_shop(born_on(bob=SUNDAY))
    register = ListFactory.create(tenant=shop.tenant, content=content)
    add_daily(shop, ON_THE_DAY, not_on(register.name))

    assert run_on(SATURDAY) == [outcome]


@pytest.mark.parametrize(("check_size_change", "outcome"), [(True, STARTED), (False, NOBODY)])
def test_contracts_own_anniversary_needs_the_size_check_off(
    make_shop: MakeShop, outcome: RunOutcome, *, check_size_change: bool
) -> None:
    shop = make_shop(born_on(ann=SATURDAY), filters=[ON_THE_DAY], check_size_change=check_size_change)
    add_daily(shop)
    run_on(SATURDAY)
    receive(shop)

    assert run_on(SUNDAY) == [STARTED, outcome]


def test_wiped_birthdays_are_held_and_sent_once_they_are_back(make_shop: MakeShop) -> None:
    shop = make_shop({"ann": {"birthday": ""}, "bob": {"birthday": ""}})
    add_daily(shop, ON_THE_DAY)

    assert run_on(SATURDAY, SUNDAY) == [STARTED, STARTED]
    assert receive(shop) == {}
    recover()
    assert Hold.objects.filter(cause=HoldCause.GUARD, ended_at=None).count() == 2

    save_contacts(shop.tenant.id, born_on(ann=SATURDAY, bob=SUNDAY))
    run_as("worker", rechecks.run)

    assert receive(shop) == {name_file(SATURDAY): ["ann"], name_file(SUNDAY): ["bob"]}


@pytest.mark.parametrize(("birthday", "outcome"), [("1984-01-20", NOBODY), ("", STARTED)])
def test_another_anniversary_does_not_hide_wiped_birthdays(
    make_shop: MakeShop, birthday: str, outcome: RunOutcome
) -> None:
    shop = make_shop({})
    ContactFieldFactory.create(tenant=shop.tenant, key="wedding", type=FieldType.DATE)
    save_contacts(shop.tenant.id, {"ann": {"birthday": birthday, "wedding": "2010-09-04"}})
    add_daily(shop, {"any_of": [ON_THE_DAY, ON_THE_DAY | {"field": "wedding"}]})

    assert run_on(SATURDAY) == [outcome]


def test_slow_check_costs_no_run(make_shop: MakeShop, monkeypatch: pytest.MonkeyPatch) -> None:
    add_daily(make_shop(born_on(bob=SUNDAY)), ON_THE_DAY)
    exists = ContactQuery.exists

    def exists_slowly(query: ContactQuery) -> bool:
        execute("SELECT pg_sleep(1)", prepare=False)
        return exists(query)

    monkeypatch.setattr(ContactQuery, "exists", exists_slowly)
    monkeypatch.setattr(empty_days, "MAX_QUERY_SECONDS", 0.05)

    assert run_on(SATURDAY) == [STARTED]


def test_month_with_empty_days_and_an_outage_sends_each_person_once(make_shop: MakeShop) -> None:
    june = [date(2025, 6, 1) + timedelta(days=offset) for offset in range(30)]
    expected = {day: [f"p{day.day}-{number}" for number in range(day.day % 3)] for day in june}
    shop = make_shop(born_on(**{name: day for day, names in expected.items() for name in names}))
    add_daily(shop, ON_THE_DAY, first=june[0])
    folder = shop.account.directory
    away = folder.with_name(f"{folder.name}-away")

    for day in june:
        if day == date(2025, 6, 13):
            folder.rename(away)
        if day == date(2025, 6, 17):
            assert ExportJob.objects.filter(status="Queued").count() == 3
            away.rename(folder)
            Hold.objects.update(retry_at=timezone.now())
            run_as("acknowledger", poll_destination, shop.destination.id)
        run_on(day)
        receive(shop)
        recover()

    assert receive(shop) == {name_file(day): names for day, names in expected.items() if names}
    assert list(Hold.objects.values_list("cause", flat=True)) == [HoldCause.UNREACHABLE]
    assert find_violations() == []
