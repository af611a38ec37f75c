"""The four rules for sources, each with its examples, judged by who is in the partner's file."""

import gzip
from collections.abc import Iterator
from datetime import timedelta
from itertools import product
from unittest.mock import patch

import pytest
from django.db.models import F

from exports.contacts.store import save_contacts
from exports.feed_kinds import FeedKind
from exports.models import ContactImport, ContactStore, OutboxMessage, Sync
from exports.privacy.erasure import erasing
from exports.sql import execute
from exports.transports.sftp.session import SftpSession
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, queue, run_imports
from tests.support.factories import ContactFieldFactory
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.sources import ERROR_PAGE, PEOPLE, MakeOffice, Office, Upload, at
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def fetch(office: Office, day: int, text: str | None = None) -> None:
    office.begin_day()
    office.source.put(day, text)
    run_imports()


def change_mapping(office: Office) -> None:
    remapping = office.user.post(f"/admin/imports/syncs/{Sync.objects.get().id}/run/", {"review": "yes"})
    run_imports()
    preview_and_confirm(office.user, remapping["Location"])


def without(*days: int) -> list[str]:
    return [person for day, person in enumerate(PEOPLE) if day not in days]


# An export waits until its sources have caught up.


def test_export_waits_for_the_due_run_and_its_files_but_for_no_later_one(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    for day in (1, 2):  # The machine is off.
        office.begin_day()
        office.source.put(day)
    job = office.create_export()

    for step in (office.start_due_sync, office.import_one):
        assert office.send(job) is None
        step()
        office.review_holds()
    assert office.send(job) is None
    office.source.put(3)
    office.make_sync_due()
    office.import_one()
    office.start_due_sync()
    office.review_holds()

    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2
    assert office.send(job) == without(0, 1, 2)
    assert (reload(job).attempt_count, office.list_alarms()) == (1, [])


def test_wait_is_reported_only_if_it_lasts(make_office: MakeOffice) -> None:
    office = make_office("list", "dated")
    office.begin_day()
    office.send(office.create_export())
    reason = "Waiting for current data"
    assert reason not in text_of(office.user.get("/admin/attention/"))

    office.pass_time(timedelta(minutes=31))

    assert office.list_alarms() == [FeedKind.WAITING]
    assert reason in text_of(office.user.get("/admin/attention/"))


def test_export_waits_for_a_rest_import_but_not_for_a_list_that_it_does_not_use(make_office: MakeOffice) -> None:
    office = make_office("list", "dated")
    office.partner.change_contract(filters=[{"field": "consent", "values": ["yes"]}])
    office.begin_day()
    assert office.send(office.create_export()) == PEOPLE

    queue(office.tenant, "external_id,consent\np05,no\n")
    job = office.create_export()

    assert office.send(job) is None
    assert office.catch_up_and_send(job) == without(5)


def test_dismissal_during_a_build_does_not_skip_the_files_behind(
    make_office: MakeOffice, local_worker: LocalWorker
) -> None:
    office = make_office("objections", "dated")
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2)
    job = office.create_export()

    with paused_at("build.after") as pause:
        attempt = local_worker.start(job)
        pause.wait()
        office.skip(office.list_problems()[0])
    attempt.result(WAIT_TIMEOUT_SECONDS)
    recover()
    office.review_holds()

    assert office.send(job) is None
    assert office.catch_up_and_send(job) == without(0, 2)


@pytest.mark.parametrize("content", ["objections", "full"])
def test_file_that_is_removed_between_two_tries_holds_exports_until_it_is_back(
    content: str, make_office: MakeOffice
) -> None:
    office = make_office(content, "dated")
    office.begin_day()
    office.source.start_writing(1)
    run_imports()
    office.source.recover()
    office.source.remove(1)
    office.pass_time(timedelta(minutes=2))
    job = office.create_export()
    assert office.catch_up_and_send(job) is None

    office.source.put(1)
    (problem,) = office.list_problems()
    run_url = f"/admin/imports/syncs/{problem.sync_id}/run/"
    assert run_url in office.user.get(f"/admin/imports/{problem.id}/").content.decode()
    office.user.post(run_url)

    assert office.catch_up_and_send(job) == without(0, 1)


def test_export_waits_for_a_growing_file_that_moves_behind_another(make_office: MakeOffice) -> None:
    office = make_office("objections", "numbered")
    office.begin_day()
    office.source.start_writing(2)
    office.source.put(1)
    run_imports()

    office.source.recover()
    office.pass_time(timedelta(minutes=11))

    assert office.catch_up_and_send() == without(0, 1, 2)


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("changes_pattern", [False, True])
def test_file_that_vanishes_before_its_turn_is_lost(make_office: MakeOffice, *, changes_pattern: bool) -> None:
    office = make_office("objections", "numbered")
    office.begin_day()
    for day in (1, 2):
        office.source.put(day)
    office.start_due_sync()
    office.import_one()
    office.source.remove(2)
    if changes_pattern:
        submit_form(office.user, f"/admin/imports/files/{Sync.objects.get().id}/", pattern="*.csv")

    assert office.catch_up_and_send() is None
    assert "crm-9.csv was removed" in " ".join(problem.detail for problem in office.list_problems())


@pytest.mark.soak_except("their outage-removed1-expected1", "our downtime-removed2-None")
@pytest.mark.parametrize(("removed", "expected"), [([], PEOPLE[3:]), ([0], PEOPLE[3:]), ([0, 1], None)])
@pytest.mark.parametrize("is_server_down", [True, False], ids=["their outage", "our downtime"])
def test_outage_holds_exports_only_if_a_file_may_have_come_and_gone(
    removed: list[int], expected: list[str] | None, make_office: MakeOffice, *, is_server_down: bool
) -> None:
    office = make_office("objections", "dated")
    office.begin_day()
    office.source.put(1)
    if is_server_down:
        office.source.go_down()
        run_imports()
        office.pass_time(timedelta(minutes=11))
        run_imports()
        office.source.recover()
    for day in removed:
        office.source.remove(day)

    fetch(office, 2)

    assert office.catch_up_and_send() == expected
    for problem in office.list_problems():
        assert "Opt-outs may be missing" in text_of(office.user.get(f"/admin/imports/{problem.id}/"))


def test_file_that_failed_in_a_users_run_is_lost_if_it_then_vanishes(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    office.source.put(1, ERROR_PAGE)
    office.user.post(f"/admin/imports/syncs/{Sync.objects.get().id}/run/")
    run_imports()
    office.source.remove(1)

    fetch(office, 2)

    assert office.catch_up_and_send() is None


def test_due_run_retries_the_file_that_a_users_run_has_just_failed_on(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    office.begin_day()
    office.source.put(1, ERROR_PAGE)
    office.user.post(f"/admin/imports/syncs/{Sync.objects.get().id}/run/")
    run_imports()

    assert office.catch_up_and_send() is None


@pytest.mark.soak_except("uploaded twice")
@pytest.mark.parametrize("last_day", [0, 1], ids=["uploaded twice", "an older file stays"])
def test_downtime_holds_exports_if_the_last_file_has_gone(last_day: int, make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    fetch(office, last_day)
    office.begin_day()
    office.source.remove(last_day)

    fetch(office, 3)

    assert office.catch_up_and_send() is None


def test_broken_file_needs_attention_once_however_often_it_is_tried(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2)
    assert text_of(office.user.get("/admin/attention/")).count("is a web page") == 1


def test_each_failure_records_whether_it_was_skipped_or_made_up_for(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    for day in (1, 2):
        fetch(office, day, ERROR_PAGE)
    office.skip(office.list_problems()[0])

    fetch(office, 2)

    assert set(ContactImport.objects.filter(status="Failed").values_list("file__name", "resolution")) == {
        (office.source.name_file(1), "skipped"),
        (office.source.name_file(2), "made_up_for"),
    }
    assert office.catch_up_and_send() == without(0, 2)


def test_source_that_only_repeats_a_skipped_file_is_reported(make_office: MakeOffice) -> None:
    office = make_office("objections", "overwritten")
    fetch(office, 1, ERROR_PAGE)
    office.skip(office.list_problems()[0])
    run_imports()
    assert FeedKind.SOURCE_STALLED not in office.list_alarms()

    fetch(office, 2, ERROR_PAGE)

    assert FeedKind.SOURCE_STALLED in office.list_alarms()


def test_file_that_a_mailbox_removes_on_reading_survives_an_interruption(make_office: MakeOffice) -> None:
    office = make_office("objections", "dated")
    office.source.remove(0)
    stream = SftpSession.stream

    def read_once(session: SftpSession, name: str) -> Iterator[bytes]:
        yield from stream(session, name)
        (office.source.account.directory / name).unlink()

    def lose_connection(*_: object) -> None:
        execute("SELECT pg_terminate_backend(pg_backend_pid())")

    with patch.object(SftpSession, "stream", read_once):
        with patch("exports.imports.runner._run", lose_connection):
            fetch(office, 1)
        office.begin_day()  # The machine is off.
        fetch(office, 3)
        run_imports()

    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 1, 3), [])


@pytest.mark.soak_except("https")
@pytest.mark.parametrize("naming", ["overwritten", "https"])
def test_new_changes_under_one_name_are_refused(naming: str, make_office: MakeOffice) -> None:
    office = make_office("objections", naming)
    url = f"/admin/imports/files/{Sync.objects.get().id}/"

    refusal = submit_form(office.user, url, mode="merge", pattern="crm.csv")

    assert "Ask the sender for a running list" in text_of(refusal)
    assert submit_form(office.user, url, mode="running", pattern="crm.csv").status_code == 302


def test_other_days_changes_under_the_same_name_do_not_repair_a_file(make_office: MakeOffice) -> None:
    office = make_office("objections", "numbered")
    fetch(office, 0, ERROR_PAGE)
    fetch(office, 0, office.source.make(2).text)

    assert office.catch_up_and_send() is None


def test_broken_running_list_is_made_up_for_by_the_next_one_with_rows(make_office: MakeOffice) -> None:
    office = make_office("objections", "overwritten")
    job = office.create_export()
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2, "")
    assert office.catch_up_and_send(job) is None

    fetch(office, 3)

    assert office.catch_up_and_send(job) == PEOPLE[4:]


# The newest data wins.


def test_withdrawal_outlasts_the_file_that_was_written_before_it(make_office: MakeOffice) -> None:
    office = make_office("full", "overwritten")
    office.begin_day(hour=2)
    office.source.put(1)
    office.clock.set(at(1, 4))
    office.put_contact("p09", consent="no")
    office.clock.set(at(1, 6))
    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 1, 9), [])

    change_mapping(office)

    assert office.catch_up_and_send() == without(0, 1, 9)


@pytest.mark.soak_except("month name")
@pytest.mark.parametrize("naming", ["dated", "month name"])
def test_late_changes_bring_their_own_opt_outs_and_undo_none(naming: str, make_office: MakeOffice) -> None:
    office = make_office("changes", naming)
    office.day = 3
    for day in (4, 3, 2):
        fetch(office, day)

    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 2, 3, 4), [])
    page = text_of(office.user.get(f"/admin/imports/files/{Sync.objects.get().id}/"))
    assert (page.count("Its name"), page.count("Its modification time")) == (2, 2)


def test_repeated_row_of_a_running_list_does_not_hide_an_older_opt_out(make_office: MakeOffice) -> None:
    office = make_office("changes", "overwritten")
    fetch(office, 1)  # It repeats that p02 consents.

    import_text(office.tenant, "external_id,consent\np01,yes\np02,no\n", "--confirm", f"--as-of={at(1, 2).isoformat()}")

    assert office.catch_up_and_send() == without(0, 1, 2)


def test_repaired_part_keeps_its_place_among_the_parts_of_its_day(make_office: MakeOffice) -> None:
    office = make_office("changes", "dated")
    office.begin_day()
    first, second = (f"crm-{at(0, 0):%F}-part{number}.csv" for number in (1, 2))
    office.source.upload(Upload(first, ERROR_PAGE))
    office.source.upload(Upload(second, "external_id,consent\np20,no\n"))
    run_imports()

    office.begin_day()
    office.source.upload(Upload(first, "external_id,consent\np20,yes\np21,no\n"))

    assert office.catch_up_and_send() == without(0, 20, 21)


@pytest.mark.soak_except("changes")
@pytest.mark.parametrize("content", ["full", "changes"])
def test_late_repair_without_a_known_time_waits(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "numbered")
    fetch(office, 1, ERROR_PAGE)
    office.skip(office.list_problems()[0])
    for day in (2, 1):
        fetch(office, day)

    assert office.catch_up_and_send() is None
    assert "may be its repair" in office.list_problems()[0].detail


def test_new_mapping_is_not_tried_on_an_old_file_that_was_uploaded_again(make_office: MakeOffice) -> None:
    office = make_office("changes", "numbered")
    for day in (1, 0):
        fetch(office, day)
    change_mapping(office)
    assert office.catch_up_and_send() == without(0, 1)


def test_last_full_file_that_is_sent_again_does_not_hide_an_unread_one(make_office: MakeOffice) -> None:
    office = make_office("full", "numbered")
    office.begin_day()
    for day in (1, 0):
        office.source.put(day)

    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 1), [])


def test_old_content_that_was_never_imported_is_noticed_by_its_dates(make_office: MakeOffice) -> None:
    office = make_office("full", "overwritten")
    ContactFieldFactory.create(tenant=office.tenant, key="modified", type="date")
    for day in (1, 3, 2):
        rows = [f"{person},{person > PEOPLE[day]},2024-12-0{day}\n" for person in PEOPLE]
        fetch(office, day, "external_id,consent,modified\n" + "".join(rows))

    (waiting,) = office.list_problems()
    assert "would go back in time" in waiting.detail
    office.skip(waiting)
    assert office.catch_up_and_send() == PEOPLE[4:]


def test_file_grows_old_while_it_waits_for_confirmation(make_office: MakeOffice) -> None:
    office = make_office("full", "https")
    office.partner.change_contract(max_import_age_hours=48)
    fetch(office, 15)
    (waiting,) = office.list_problems()
    url = f"/admin/imports/{waiting.id}/"
    office.pass_time(timedelta(days=5))

    submit_form(office.user, url, action="confirm")
    assert (office.catch_up_and_send(), office.list_problems()) == (None, [])


@pytest.mark.soak_except("changes-overwritten")
@pytest.mark.parametrize(
    ("content", "naming"),
    list(product(["full", "changes"], ["dated", "numbered", "overwritten", "https"])),
)
def test_old_file_that_is_uploaded_again_undoes_nothing(content: str, naming: str, make_office: MakeOffice) -> None:
    office = make_office(content, naming)
    for day in (1, 2, 1):
        fetch(office, day)

    for waiting in office.list_problems():
        assert "could undo later changes" in waiting.detail
        office.skip(waiting)

    assert office.catch_up_and_send() == without(0, 1, 2)


@pytest.mark.soak_except("numbered")
@pytest.mark.parametrize("naming", ["dated", "numbered"])
def test_repaired_file_keeps_its_place(naming: str, make_office: MakeOffice) -> None:
    office = make_office("changes", naming)
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2)

    fetch(office, 1)

    assert office.catch_up_and_send() == without(0, 1, 2)


@pytest.mark.soak_except("completes")
@pytest.mark.parametrize("older_day", [1, 14], ids=["completes", "waits too"])
def test_older_full_file_does_not_supersede_a_newer_one_that_waits(older_day: int, make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    office.day = 14
    fetch(office, 15)  # So many opt-outs need a confirmation.
    (waiting,) = office.list_problems()
    office.source.put(older_day)
    fetch(office, 16, ERROR_PAGE)

    office.skip(office.list_problems()[-1])

    assert office.catch_up_and_send() is None
    assert waiting in office.list_problems()


def test_skipped_file_that_is_uploaded_again_does_not_hide_a_late_one(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    office.begin_day()
    fetch(office, 2, ERROR_PAGE)
    office.skip(office.list_problems()[0])
    run_imports()

    office.source.put(1)
    fetch(office, 2, ERROR_PAGE)

    assert (office.catch_up_and_send(), office.list_problems()) == (PEOPLE[2:], [])


@pytest.mark.soak_except("full")
@pytest.mark.parametrize("content", ["full", "changes"])
def test_merge_of_one_contact_does_not_make_old_data_current(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    office.partner.change_contract(max_import_age_hours=48)
    ContactStore.objects.update(imported_at=F("imported_at") - timedelta(days=10))
    job = office.create_export()
    assert office.send(job) is None

    queue(office.tenant, "external_id,city\np09,Ulm\n")
    assert office.catch_up_and_send(job) is None

    fetch(office, 1)
    assert office.catch_up_and_send(job) == without(0, 1)


# A harmless event needs no person.


@pytest.mark.soak_except("changes--overwritten")
@pytest.mark.parametrize("naming", ["dated", "overwritten", "https"])
@pytest.mark.parametrize(
    ("content", "text"), [("changes", ""), ("changes", "external_id,consent\n"), ("objections", "")]
)
def test_punctual_empty_file_keeps_its_source_alive_and_current(
    content: str, text: str, naming: str, make_office: MakeOffice
) -> None:
    office = make_office(content, naming)
    if content == "changes":
        office.partner.change_contract(max_import_age_hours=30)
    for day in range(1, 12):
        fetch(office, day, None if day < 6 else text)
    assert (office.catch_up_and_send(), office.list_alarms()) == (PEOPLE[6:], [])

    office.begin_day()
    run_imports()

    assert office.list_alarms() == [FeedKind.SOURCE_STALLED]


def test_full_files_under_names_that_go_round_need_nobody(make_office: MakeOffice) -> None:
    office = make_office("full", "overwritten")
    for day in range(1, 6):
        office.begin_day()
        office.source.upload(Upload(f"crm-{'ab'[day % 2]}.csv", office.source.make(day).text))
        run_imports()

    assert (office.catch_up_and_send(), office.list_alarms()) == (PEOPLE[6:], [])


@pytest.mark.soak_except("erasure")
@pytest.mark.parametrize("event", ["erasure", "lost connection"])
def test_run_that_is_interrupted_on_our_side_starts_again(event: str, make_office: MakeOffice) -> None:
    office = make_office("full", "dated")

    def interrupt(*_: object) -> None:
        if event == "erasure":
            with erasing(office.tenant.id):
                pass
        else:
            execute("SELECT pg_terminate_backend(pg_backend_pid())")

    with patch("exports.imports.sources.files._wait_until_quiet", interrupt):
        fetch(office, 1)
    job = office.create_export()
    assert office.send(job) is None
    office.pass_time(timedelta(minutes=1))

    assert (office.catch_up_and_send(job), office.list_alarms()) == (without(0, 1), [])


@pytest.mark.soak_except("overwritten")
@pytest.mark.parametrize("naming", ["https", "overwritten"])
def test_short_outage_is_tried_again_while_other_imports_pass(naming: str, make_office: MakeOffice) -> None:
    office = make_office("objections", naming)
    office.source.go_down()
    fetch(office, 1)
    queue(office.tenant, "external_id,city\np09,Ulm\n")
    job = office.create_export()
    assert office.catch_up_and_send(job) is None
    retrying = ContactImport.objects.get(status="Queued")
    assert "is tried again" in text_of(office.user.get(f"/admin/imports/{retrying.id}/"))

    office.source.recover()
    office.pass_time(timedelta(minutes=2))

    assert (office.catch_up_and_send(job), office.list_alarms()) == (without(0, 1), [])


@pytest.mark.soak_except("list")
@pytest.mark.parametrize("content", ["objections", "list", "changes"])
def test_empty_file_of_additions_has_no_rows(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    fetch(office, 1, "")
    (office.source.account.directory / office.source.make(2).name).write_bytes(gzip.compress(b""))
    fetch(office, 3)

    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 3), [])


@pytest.mark.soak_except("objections")
@pytest.mark.parametrize("content", ["objections", "list"])
def test_late_file_that_only_adds_is_imported(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    fetch(office, 2)
    fetch(office, 1)

    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 1, 2), [])


def test_late_run_needs_nobody_if_its_file_is_still_there(make_office: MakeOffice) -> None:
    office = make_office("objections", "overwritten")
    office.begin_day()
    office.source.put(1)
    office.pass_time(timedelta(hours=20))

    assert (office.catch_up_and_send(), office.list_alarms()) == (without(0, 1), [])


@pytest.mark.soak_except("objections")
@pytest.mark.parametrize("content", ["objections", "list"])
def test_crm_may_flag_those_who_were_left_out_already(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    consents = {"field": "consent", "operator": "is_not", "values": ["no"]}
    office.partner.change_contract(filters=[consents, *office.partner.terms["filters"]])
    fetch(office, 1, "\n".join(["external_id", *PEOPLE[:12], ""]))
    assert office.catch_up_and_send() == PEOPLE[12:]

    save_contacts(office.tenant.id, {person: {"consent": "no"} for person in PEOPLE[:12]})

    assert office.catch_up_and_send() == PEOPLE[12:]


@pytest.mark.soak_except("https")
@pytest.mark.parametrize("naming", ["dated", "https"])
def test_new_password_and_time_keep_the_confirmed_mapping(naming: str, make_office: MakeOffice) -> None:
    office = make_office("full", naming)
    office.source.put(1)
    url = f"/admin/imports/files/{Sync.objects.get().id}/"
    assert "Enter either days and a time" in text_of(submit_form(office.user, url, days="L * *", at=""))

    submit_form(office.user, url, password=office.source.account.password, days="L * *", at="05:30")

    assert office.catch_up_and_send() == without(0, 1)
    assert Sync.objects.get().cron_line == "30 5 L * *"
    assert fields_of(office.user.get(url)).items() >= {("days", "L * *"), ("at", "05:30")}


def test_sync_may_run_every_minute_but_not_beside_chosen_days(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    url = f"/admin/imports/files/{Sync.objects.get().id}/"

    refused = submit_form(office.user, url, days="* * 1", at="", cron_line="* * * * *")
    assert "set “Days” to “Custom cron expression”" in text_of(refused)

    submit_form(office.user, url, days="", at="", cron_line="* * * * *")
    assert Sync.objects.get().cron_line == "* * * * *"


def test_deleting_a_sync_releases_no_export_that_its_waiting_run_holds(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    office.begin_day()
    half = "".join(f"{person},False\n" for person in PEOPLE[:15])
    office.source.put(1, f"external_id,consent\n{half}")
    job = office.create_export()
    assert office.catch_up_and_send(job) is None
    assert [problem.status for problem in office.list_problems()] == ["Waiting"]

    submit_form(office.user, f"/admin/imports/syncs/{Sync.objects.get().id}/delete/")

    assert office.catch_up_and_send(job) is None
    [failure] = office.list_problems()
    url = f"/admin/imports/{failure.id}/"
    assert url in office.user.get("/admin/attention/").text
    assert "New exports are held until this import is dismissed." in text_of(office.user.get(url))

    office.skip(failure)

    assert office.catch_up_and_send(job) == PEOPLE[1:]


def test_advice_on_a_renamed_consent_column_lets_its_opt_outs_arrive(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    office.begin_day()
    office.source.put(1, office.source.make(1).text.replace("consent", "May_Mail__c"))
    job = office.create_export()
    assert office.catch_up_and_send(job) is None
    user = office.user

    [failure] = office.list_problems()
    failure_text = text_of(user.get(f"/admin/imports/{failure.id}/"))
    review = user.post(f"/admin/imports/syncs/{failure.sync_id}/run/", {"review": "yes"})["Location"]
    run_imports()
    submit_form(user, f"{review}mapping/")
    run_imports()

    for text in (failure_text, text_of(user.get(review))):
        assert f"{job.destination.name}’s contract depends on the field “Consent”." in text  # noqa: RUF001
        assert "map the new column to that field" in text
        assert "to ignore them" not in text
    assert "Change mapping" in text_of(user.get(review))

    preview_and_confirm(user, review, column_1="consent")

    assert office.catch_up_and_send(job) == PEOPLE[2:]
