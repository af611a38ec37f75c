"""The four rules for sources, each with its examples, judged by who is in the partner's file."""

import gzip
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
from django.db.models import F
from django.utils import timezone

from config.dev.stack import Stack
from exports.contacts.store import save_contacts
from exports.feed_kinds import FeedKind
from exports.models import ContactImport, ContactStore, FeedEvent, OutboxMessage, Sync
from exports.notifications import watch
from exports.privacy.erasure import erasing
from exports.sql import execute
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, queue, run_imports
from tests.support.factories import ContactFieldFactory
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.sources import ERROR_PAGE, NAMINGS, PEOPLE, Office, open_office
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

MakeOffice = Callable[[str, str], Office]


@pytest.fixture
def make_office(stack: Stack, local_worker: LocalWorker, tmp_path: Path) -> Iterator[MakeOffice]:
    with ExitStack() as offices:
        yield lambda content, naming: offices.enter_context(open_office(content, naming, stack, local_worker, tmp_path))


def fetch(office: Office, day: int, text: str | None = None) -> None:
    office.begin_day()
    office.source.put(day, text)
    run_imports()


def list_alarms() -> list[str]:
    run_as("worker", watch.run)
    events = FeedEvent.objects.exclude(kind__in=("export.Completed", "contract.Proposed"))
    return list(events.values_list("kind", flat=True))


def without(*days: int) -> list[str]:
    return [person for day, person in enumerate(PEOPLE) if day not in days]


# An export waits until its sources have caught up.


@pytest.mark.exhaustive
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
    assert (reload(job).attempt_count, list_alarms()) == (1, [])


@pytest.mark.exhaustive
def test_wait_is_reported_only_if_it_lasts(make_office: MakeOffice) -> None:
    office = make_office("list", "dated")
    office.begin_day()
    office.send(office.create_export())
    reason = "Waiting for current data"
    assert reason not in text_of(office.user.get("/admin/attention/"))

    office.pass_time(timedelta(minutes=31))

    assert list_alarms() == [FeedKind.WAITING]
    assert reason in text_of(office.user.get("/admin/attention/"))


@pytest.mark.exhaustive
def test_export_waits_for_a_rest_import_but_not_for_a_list_that_it_does_not_use(make_office: MakeOffice) -> None:
    office = make_office("list", "dated")
    office.partner.change_contract(filters=[{"field": "consent", "values": ["yes"]}])
    office.begin_day()
    assert office.send(office.create_export()) == PEOPLE

    queue(office.tenant, "external_id,consent\np05,no\n")
    job = office.create_export()

    assert office.send(job) is None
    assert office.catch_up_and_send(job) == without(5)


@pytest.mark.exhaustive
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


@pytest.mark.exhaustive
@pytest.mark.parametrize("event", ["half-written", "downtime", "cancelled"])
@pytest.mark.parametrize("naming", ["overwritten", "https"])
def test_file_that_was_overwritten_unread_holds_exports(event: str, naming: str, make_office: MakeOffice) -> None:
    office = make_office("objections", naming)
    office.begin_day()
    office.source.start_writing(1)
    if event != "downtime":
        run_imports()
        if event == "cancelled":
            office.skip(ContactImport.objects.get(status="Queued"))
        office.pass_time(timedelta(minutes=11))
        run_imports()
    office.source.recover()

    fetch(office, 2)

    assert office.catch_up_and_send() is None
    assert FeedKind.IMPORT_FAILED in list_alarms()


@pytest.mark.exhaustive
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


@pytest.mark.exhaustive
@pytest.mark.parametrize("event", ["removed", "overwritten"])
def test_file_that_is_lost_behind_a_bad_one_holds_exports(event: str, make_office: MakeOffice) -> None:
    office = make_office("objections", "numbered")
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2)
    office.pass_time(timedelta(days=1))
    if event == "removed":
        office.source.remove(2)
    else:
        office.source.put(2, office.source.make(3).text)

    office.skip(office.list_problems()[0])

    assert office.catch_up_and_send() is None
    (problem,) = office.list_problems()
    assert f"{office.source.make(2).name} was removed or overwritten" in problem.detail


@pytest.mark.exhaustive
def test_new_pattern_does_not_hide_a_lost_file_that_it_matches(make_office: MakeOffice) -> None:
    office = make_office("objections", "numbered")
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2)
    office.source.remove(2)
    lost_name = office.source.make(2).name

    submit_form(office.user, f"/admin/imports/files/{Sync.objects.get().id}/", pattern=f"*{lost_name}")
    run_imports()

    details = " ".join(problem.detail for problem in office.list_problems())
    assert f"{lost_name} was removed or overwritten" in details


@pytest.mark.exhaustive
def test_export_waits_for_a_growing_file_that_moves_behind_another(make_office: MakeOffice) -> None:
    office = make_office("objections", "numbered")
    office.begin_day()
    office.source.start_writing(2)
    office.source.put(1)
    run_imports()

    office.source.recover()
    office.pass_time(timedelta(minutes=11))

    assert office.catch_up_and_send() == without(0, 1, 2)


@pytest.mark.exhaustive
@pytest.mark.parametrize("quiet_day", ["", "external_id\n"])
def test_two_quiet_days_do_not_hide_the_file_between_them(quiet_day: str, make_office: MakeOffice) -> None:
    office = make_office("objections", "https")
    fetch(office, 1, quiet_day)
    office.begin_day()
    office.source.put(2)  # The machine is off.

    fetch(office, 3, quiet_day)

    assert office.catch_up_and_send() is None


@pytest.mark.exhaustive
@pytest.mark.parametrize("naming", ["https", "overwritten"])
def test_dismissals_during_downtime_do_not_hide_the_file_that_it_missed(naming: str, make_office: MakeOffice) -> None:
    office = make_office("objections", naming)
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2, f"{ERROR_PAGE}\n")
    for day in (3, 4):  # Only the web process is running.
        office.begin_day()
        office.source.put(day)

    for problem in office.list_problems():
        office.skip(problem)
    for _ in range(3):
        run_imports()

    assert office.catch_up_and_send() is None
    (missed,) = office.list_problems()
    assert "was late" in missed.detail


# The newest time is not the newest data.


@pytest.mark.exhaustive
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


@pytest.mark.exhaustive
@pytest.mark.parametrize(("change", "expected"), [("consent\np09,no", None), ("city\np09,Ulm", PEOPLE[2:])])
@pytest.mark.parametrize("states_time", [True, False])
def test_late_full_file_waits_if_it_could_undo_another_source(
    change: str, expected: list[str] | None, make_office: MakeOffice, *, states_time: bool
) -> None:
    office = make_office("full", "dated")
    options = [f"--as-of={timezone.now().isoformat()}"] if states_time else []
    import_text(office.tenant, f"external_id,{change}\n", "--confirm", *options)

    fetch(office, 1)

    assert office.catch_up_and_send() == expected


@pytest.mark.exhaustive
def test_file_grows_old_while_it_waits_for_confirmation(make_office: MakeOffice) -> None:
    office = make_office("full", "https")
    office.partner.change_contract(max_import_age_hours=48)
    fetch(office, 15)
    (waiting,) = office.list_problems()
    url = f"/admin/imports/{waiting.id}/"
    office.pass_time(timedelta(days=5))
    save_contacts(office.tenant.id, {"p29": {"consent": "no"}})

    submit_form(office.user, url, action="confirm")
    run_imports()
    assert "could undo later changes" in text_of(office.user.get(url))

    submit_form(office.user, url, action="confirm")
    assert (office.catch_up_and_send(), office.list_problems()) == (None, [])


@pytest.mark.exhaustive
@pytest.mark.parametrize("naming", NAMINGS)
@pytest.mark.parametrize("content", ["full", "changes"])
def test_old_file_that_is_uploaded_again_undoes_nothing(content: str, naming: str, make_office: MakeOffice) -> None:
    office = make_office(content, naming)
    for day in (1, 2, 1):
        fetch(office, day)

    for waiting in office.list_problems():
        assert "could undo later changes" in waiting.detail
        office.skip(waiting)

    assert office.catch_up_and_send() == without(0, 1, 2)


@pytest.mark.exhaustive
@pytest.mark.parametrize("naming", ["dated", "numbered"])
def test_repaired_file_keeps_its_place(naming: str, make_office: MakeOffice) -> None:
    office = make_office("changes", naming)
    fetch(office, 1, ERROR_PAGE)
    fetch(office, 2)

    fetch(office, 1)
    if naming == "numbered":  # Only a date shows that the new file is a repair.
        office.skip(office.list_problems()[0])

    assert office.catch_up_and_send() == without(0, 1, 2)


@pytest.mark.exhaustive
@pytest.mark.parametrize("naming", ["dated", "numbered", "numbered within a date"])
def test_late_file_does_not_clear_the_way_for_another_late_one(naming: str, make_office: MakeOffice) -> None:
    office = make_office("changes", naming)
    for day in (4, 1):
        fetch(office, day)
    (waiting,) = office.list_problems()
    submit_form(office.user, f"/admin/imports/{waiting.id}/", action="confirm")
    run_imports()

    fetch(office, 2)  # In this file, the objector of day 4 still consents.

    (waiting,) = office.list_problems()
    assert f"older than {office.source.make(4).name}" in waiting.detail
    office.skip(waiting)
    assert office.catch_up_and_send() == without(0, 1, 4)


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "numbers",
    ["8 9 1 2 3", "011126 301126 011226 021226 031226", "0111 3011 0112 0212 0312", "1-11 30-11 1-12 2-12 3-12"],
)
def test_numbers_that_start_again_are_questioned_once(numbers: str, make_office: MakeOffice) -> None:
    office = make_office("changes", "numbered")
    questioned = []
    for day, number in enumerate(numbers.split(), start=1):
        office.begin_day()
        office.source.upload(replace(office.source.make(day), name=f"crm-{number}.csv"))
        run_imports()
        for waiting in office.list_problems():
            questioned.append(day)
            submit_form(office.user, f"/admin/imports/{waiting.id}/", action="confirm")
            run_imports()

    assert (questioned, office.catch_up_and_send()) == ([3], PEOPLE[6:])


@pytest.mark.exhaustive
def test_first_full_file_of_a_month_makes_up_for_a_bad_one_with_a_higher_number(make_office: MakeOffice) -> None:
    office = make_office("full", "numbered")
    fetch(office, 1, ERROR_PAGE)
    office.begin_day()
    office.source.upload(replace(office.source.make(2), name="crm-1.csv"))
    run_imports()

    submit_form(office.user, f"/admin/imports/{office.list_problems()[-1].id}/", action="confirm")

    assert (office.catch_up_and_send(), office.list_problems()) == (PEOPLE[3:], [])


@pytest.mark.exhaustive
@pytest.mark.parametrize("ends_with_a_bad_file", [False, True])
@pytest.mark.parametrize("naming", ["numbered", "numbered within a date"])
def test_full_file_with_the_highest_number_wins_over_later_uploads(
    naming: str, make_office: MakeOffice, *, ends_with_a_bad_file: bool
) -> None:
    office = make_office("full", naming)
    office.begin_day()
    for day in (3, 2, 1):
        office.source.put(day)
    if ends_with_a_bad_file:
        office.source.put(4, ERROR_PAGE)

    for _ in office.source.files:
        run_imports()
        for problem in office.list_problems():
            office.skip(problem)

    assert office.catch_up_and_send() == PEOPLE[4:]


@pytest.mark.exhaustive
@pytest.mark.parametrize("naming", ["dated", "numbered"])
@pytest.mark.parametrize("older_day", [1, 14], ids=["completes", "waits too"])
def test_older_full_file_does_not_supersede_a_newer_one_that_waits(
    older_day: int, naming: str, make_office: MakeOffice
) -> None:
    office = make_office("full", naming)
    fetch(office, 15)  # So many opt-outs need a confirmation.
    (waiting,) = office.list_problems()
    office.source.put(older_day)
    fetch(office, 16, ERROR_PAGE)

    office.skip(office.list_problems()[-1])

    assert office.catch_up_and_send() is None
    assert waiting in office.list_problems()


@pytest.mark.exhaustive
def test_skipped_file_that_is_uploaded_again_does_not_hide_a_late_one(make_office: MakeOffice) -> None:
    office = make_office("full", "dated")
    fetch(office, 2, ERROR_PAGE)
    office.skip(office.list_problems()[0])
    run_imports()

    office.source.put(1)
    fetch(office, 2, ERROR_PAGE)

    assert (office.catch_up_and_send(), office.list_problems()) == (PEOPLE[2:], [])


@pytest.mark.exhaustive
def test_names_that_go_round_are_questioned_once(make_office: MakeOffice) -> None:
    office = make_office("full", "overwritten")
    questioned = []
    for day in range(1, 7):
        office.begin_day()
        office.source.upload(replace(office.source.make(day), name=f"crm-{'ab'[day % 2]}.csv"))
        run_imports()
        for waiting in office.list_problems():
            questioned.append(day)
            submit_form(office.user, f"/admin/imports/{waiting.id}/", action="confirm")
            run_imports()

    assert (questioned, office.catch_up_and_send()) == ([3], PEOPLE[7:])


@pytest.mark.exhaustive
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


@pytest.mark.exhaustive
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

    assert (office.catch_up_and_send(job), list_alarms()) == (without(0, 1), [])


@pytest.mark.exhaustive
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

    assert (office.catch_up_and_send(job), list_alarms()) == (without(0, 1), [])


@pytest.mark.exhaustive
@pytest.mark.parametrize("content", ["objections", "list", "changes"])
def test_empty_file_of_additions_has_no_rows(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    fetch(office, 1, "")
    (office.source.account.directory / office.source.make(2).name).write_bytes(gzip.compress(b""))
    fetch(office, 3)

    assert (office.catch_up_and_send(), list_alarms()) == (without(0, 3), [])


@pytest.mark.exhaustive
@pytest.mark.parametrize("content", ["objections", "list"])
def test_late_file_that_only_adds_is_imported(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    fetch(office, 2)
    fetch(office, 1)

    assert (office.catch_up_and_send(), list_alarms()) == (without(0, 1, 2), [])


@pytest.mark.exhaustive
def test_late_run_needs_nobody_if_its_file_is_still_there(make_office: MakeOffice) -> None:
    office = make_office("objections", "overwritten")
    office.begin_day()
    office.source.put(1)
    office.pass_time(timedelta(hours=20))

    assert (office.catch_up_and_send(), list_alarms()) == (without(0, 1), [])


@pytest.mark.exhaustive
@pytest.mark.parametrize("content", ["objections", "list"])
def test_crm_may_flag_those_who_were_left_out_already(content: str, make_office: MakeOffice) -> None:
    office = make_office(content, "dated")
    consents = {"field": "consent", "operator": "is_not", "values": ["no"]}
    office.partner.change_contract(filters=[consents, *office.partner.terms["filters"]])
    fetch(office, 1, "\n".join(["external_id", *PEOPLE[:12], ""]))
    assert office.catch_up_and_send() == PEOPLE[12:]

    save_contacts(office.tenant.id, {person: {"consent": "no"} for person in PEOPLE[:12]})

    assert office.catch_up_and_send() == PEOPLE[12:]


@pytest.mark.exhaustive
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
