"""Files that keep coming, but whose data is set aside or overwritten, and feeds that move to another server."""

import re
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from config.dev.stack import Stack
from exports.feed_kinds import FeedKind
from exports.models import ContactImport, Sync
from tests.support.audit import find_violations
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, run_imports
from tests.support.sources import ERROR_PAGE, PEOPLE, MakeOffice, Office, Upload, at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

TOO_OLD = "files look too old"
OVERWRITTEN = "twice in a row"


def fetch(office: Office, name: str | None = None, text: str | None = None) -> None:
    """Live through the next day. By default, its file has the usual name and content."""
    office.begin_day()
    usual = office.source.make(office.day, text)
    office.source.upload(Upload(name or usual.name, usual.text))
    run_imports()


def read_attention(office: Office) -> str:
    return text_of(office.user.get("/admin/attention/"))


def find_warning_url(office: Office) -> str:
    page = office.user.get("/admin/attention/").content.decode()
    (url,) = set(re.findall(r"/admin/imports/[0-9a-f-]{36}/", page))
    return str(url)


def get_sync_url() -> str:
    return f"/admin/imports/files/{Sync.objects.get().id}/"


@pytest.mark.soak
def test_full_files_that_keep_the_old_year_are_reported_until_one_is_current(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    for _ in range(3):
        fetch(office)

    for name in ("crm-2036-01-01.csv", "crm-2036-01-02.csv"):
        fetch(office, name)
        assert (read_attention(office).count(TOO_OLD), office.list_alarms()) == (1, [FeedKind.SOURCE_STALLED])
        assert name in ContactImport.objects.latest("created_at").detail
    assert text_of(office.user.get(find_warning_url(office))).count(TOO_OLD) == 1
    assert office.catch_up_and_send() == PEOPLE[4:]

    fetch(office)
    assert (TOO_OLD in read_attention(office), office.catch_up_and_send()) == (False, PEOPLE[7:])


@pytest.mark.soak_except("overwritten")
@pytest.mark.parametrize("naming", ["numbered", "overwritten", "https"])
def test_clock_that_falls_back_is_reported_after_the_hours_to_wait(naming: str, make_office: MakeOffice) -> None:
    office = make_office("full", naming)
    submit_form(office.user, get_sync_url(), stale_after_hours=26)
    fetch(office)

    warnings = []
    for day in (-9, -8):
        office.source.wrong_time = at(day, 2)
        fetch(office)
        warnings.append(TOO_OLD in read_attention(office))

    assert warnings == [False, True]


def test_warning_of_a_missing_file_gives_way_to_that_of_old_ones(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    office.source.upload(Upload("crm-2035-01-01.csv", ERROR_PAGE))  # An old file beside a current one is no fault.
    fetch(office)
    office.begin_day()
    run_imports()
    assert "The newest file is still" in read_attention(office)

    fetch(office, "crm-2035-12-31.csv")

    assert TOO_OLD in text_of(office.user.get(find_warning_url(office)))


@pytest.mark.soak
@pytest.mark.parametrize("content", ["full", "changes"])
@pytest.mark.parametrize("uploaded", [PEOPLE[3:], PEOPLE[3:4]], ids=["all is dropped", "one contact is"])
def test_constant_modification_time_is_reported_once_it_drops_data(
    content: str, uploaded: list[str], make_office: MakeOffice
) -> None:
    office = make_office(content, "https")
    office.source.wrong_time = at(1, 2)
    for _ in range(2):
        fetch(office)
    assert (office.catch_up_and_send(), office.list_alarms()) == (PEOPLE[3:], [])
    consents = "external_id,consent\n" + "".join(f"{person},True\n" for person in uploaded)
    import_text(office.tenant, consents, "--confirm")  # A new feed that fills a marked field waits once.

    for _ in range(4):
        fetch(office)
        assert (read_attention(office).count(TOO_OLD), office.list_alarms()) == (1, [FeedKind.SOURCE_STALLED])
    assert TOO_OLD in text_of(office.user.get(find_warning_url(office)))

    office.source.wrong_time = None
    fetch(office)
    assert (TOO_OLD in read_attention(office), office.catch_up_and_send()) == (False, PEOPLE[8:])


def test_dropped_changes_are_no_sign_of_life_in_parts_or_repeated(make_office: MakeOffice) -> None:
    office = make_office("changes", "dated")
    fetch(office)

    for _ in range(2):
        office.source.upload(Upload("crm-2035-12-30-a.csv", "external_id,consent\np02,False\n"))
        fetch(office, "crm-2035-12-30-b.csv", "external_id,consent\np03,False\n")
        assert (TOO_OLD in read_attention(office), office.list_alarms()) == (True, [FeedKind.SOURCE_STALLED])


def test_current_file_that_newer_data_overrules_is_counted_without_a_warning(make_office: MakeOffice) -> None:
    office = make_office("full", "https")
    fetch(office)
    office.begin_day(hour=2)
    office.source.put(2)
    for person in ("p02", "p08", "p09"):
        office.put_contact(person, consent="False")
    office.clock.set(at(2, 6))
    run_imports()

    history = text_of(office.user.get("/admin/imports/"))
    assert "Skipped Kept newer" in history
    assert "Completed Sync 0 0 0 0 0 2" in history
    assert office.list_alarms() == []


@pytest.mark.soak_except("running list", "dismissal")
@pytest.mark.parametrize("remedy", ["new name", "running list", "dismissal"])
def test_new_changes_under_the_last_name_need_attention(remedy: str, make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    fetch(office, "crm.csv")
    assert office.list_alarms() == []

    for text in (None, None, office.source.make(3).text, "", ""):
        fetch(office, "crm.csv", text)
        assert (OVERWRITTEN in read_attention(office), office.list_alarms()) == (True, [FeedKind.SOURCE_STALLED])
    assert office.catch_up_and_send() == PEOPLE[4:]

    if remedy == "new name":
        fetch(office)
    elif remedy == "running list":
        submit_form(office.user, get_sync_url(), mode="running")
    else:
        submit_form(office.user, find_warning_url(office), action="dismiss")
    assert OVERWRITTEN not in read_attention(office)


def test_warning_of_an_overwritten_file_outlasts_that_of_a_missing_one(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    for _ in range(2):
        fetch(office, "crm.csv")

    for _ in range(2):
        office.begin_day()
        run_imports()
    shown = read_attention(office)
    assert (shown.count(OVERWRITTEN), shown.count("Source stalled")) == (1, 2)

    fetch(office, "crm.csv", office.source.make(2).text)
    shown = read_attention(office)
    assert (shown.count(OVERWRITTEN), shown.count("Source stalled")) == (1, 1)


def test_repaired_or_repeated_file_is_not_taken_for_an_overwritten_one(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    for text in (ERROR_PAGE, "", ""):
        fetch(office, "crm-1.csv", text)

    assert FeedKind.SOURCE_STALLED not in office.list_alarms()


@pytest.mark.soak_except("changes-dated-True")
@pytest.mark.parametrize(
    ("content", "naming", "is_new_sync"),
    [
        pytest.param("changes", "dated", False, marks=pytest.mark.soak),
        ("changes", "dated", True),
        pytest.param("changes", "numbered", False, marks=pytest.mark.soak),
        ("full", "numbered", False),
    ],
)
def test_review_after_a_move_offers_the_newest_of_the_copied_files(
    content: str, naming: str, make_office: MakeOffice, stack: Stack, *, is_new_sync: bool
) -> None:
    office = make_office(content, naming)
    source = office.source
    for week in range(1, 8):
        office.day = 7 * week
        office.clock.set(at(office.day, 5.001))
        source.upload(Upload(source.name_file(office.day), source.make(week).text))
        run_imports()
    office.pass_time(timedelta(hours=5))
    source.account = stack.partner.add_account(f"{source.account.username}-new")
    for name in sorted(source.files):  # As `cp` does. The first file, `crm-7.csv`, comes last.
        source.upload(source.files[name])

    if is_new_sync:
        submit_form(office.user, f"/admin/imports/syncs/{Sync.objects.get().id}/delete/")
        new = "/admin/imports/files/new/?engine=sftp"
        review = submit_form(office.user, new, name="CRM", mode="merge", **source.describe())
    else:
        review = submit_form(office.user, get_sync_url(), **source.describe())
    run_imports()
    assert f"CRM: {source.name_file(office.day)}" in text_of(office.user.get(review.url))
    preview_and_confirm(office.user, review.url)

    if is_new_sync:  # It cannot know that the old files have been imported.
        for waiting in office.list_problems():
            assert "we may have newer data" in waiting.detail
            office.skip(waiting)
    else:
        assert office.list_alarms() == []
    assert (office.catch_up_and_send(), find_violations()) == (PEOPLE[8:], [])


def test_review_needs_temporary_space_for_only_one_copy(make_office: MakeOffice, settings: Any) -> None:
    office = make_office("objections", "dated")
    size = 10_000
    for day in range(1, 5):
        fetch(office, text=office.source.make(day).text.ljust(size, "\n"))
    for upload in list(office.source.files.values()):
        office.source.upload(upload)
    settings.EXPORTS = replace(settings.EXPORTS, temporary_bytes=6 * size)  # One import may use half.

    review = office.user.post(f"/admin/imports/syncs/{Sync.objects.get().id}/run/", {"review": "yes"})
    run_imports()

    page = text_of(office.user.get(review["Location"]))
    assert (office.source.name_file(4) in page, "This is a preview" in page) == (True, True)
