"""A list or a file of objections takes only the rows with chosen values, and misses no refusal unasked."""

import json
import os
import time
from contextlib import suppress
from urllib.parse import urlencode
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.models import ContactImport, Feed, IdentifierList, ImportStatus, PrivacyRequest, Sync, Tenant
from tests.support.console.pages import fields_of, signed_in, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, submit_answer
from tests.support.factories import ListFactory, UserFactory
from tests.support.feeds import change_mapping, confirm, lines, list_kinds, read_page, run_latest
from tests.support.lists import CallCentre, not_on
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ONLY = "--only=Outcome=DO NOT CALL"
CHOICE = {"only_column": "Outcome", "only_values": "DO NOT CALL"}


@pytest.fixture
def stop_list(tenant: Tenant) -> IdentifierList:
    return ListFactory.create(tenant=tenant, name="Stop", kind="phone")


@pytest.fixture
def owner(tenant: Tenant) -> RoleClient:
    return signed_in(UserFactory.create(is_superuser=True, tenants=[tenant]))


def write(*outcomes: str, header: str = "phone,Outcome") -> str:
    return lines(header, *(f"+49 30 99999{number:02},{outcome}" for number, outcome in enumerate(outcomes)))


def fill(target: IdentifierList, content: str, *arguments: str, name: str = "calls.csv") -> ContactImport:
    with suppress(CommandError):
        import_text(target.tenant, content, "--list=Stop", *arguments, name=name, command="import_list")
    return ContactImport.objects.latest("created_at")


def upload(
    user: RoleClient, target: IdentifierList, content: str, name: str = "calls.csv", mode: str = "merge", **values: str
) -> ContactImport:
    file = SimpleUploadedFile(name, content.encode())
    assert submit_form(user, f"/admin/lists/{target.id}/upload/", file=file, mode=mode, **values).status_code == 302
    return run_latest()


def count(record: ContactImport) -> tuple[int, int]:
    """Return how many rows a completed import has taken, and how many it has skipped."""
    assert record.status == ImportStatus.COMPLETED, record.detail
    return record.added + record.unchanged, record.skipped


def is_held() -> bool:
    return ContactImport.objects.filter(holds_exports=True).exists()


def test_case_and_spaces_do_not_count_and_the_report_counts_the_other_rows(stop_list: IdentifierList) -> None:
    content = write("Do Not Call", " donotcall ", "Pledged", "", "Remove", header="phone,OUT COME")

    record = fill(stop_list, content, ONLY, "--only=outcome=remove")

    assert (count(record), record.ignored_columns) == ((3, 2), [])
    assert "Only the rows whose “Outcome” is “DO NOT CALL” or “remove” count. Other rows: 2." in record.notes


def test_chosen_value_is_not_taken_for_a_deletion(stop_list: IdentifierList) -> None:
    assert count(fill(stop_list, write("Remove", ""), "--only=Outcome=Remove")) == (1, 1)


def test_json_lines_are_filtered_by_any_value(stop_list: IdentifierList) -> None:
    rows = [{"phone": "+49 30 1111111", "wanted": False}, {"phone": "+49 30 2222222"}]

    assert count(fill(stop_list, lines(*map(json.dumps, rows)), "--only=wanted=false", name="calls.jsonl")) == (1, 1)


@pytest.mark.parametrize("arguments", [["Outcome"], ["Outcome="], ["=yes"], ["A=yes", "B=yes"], ["A=\x00"]])
def test_malformed_filter_is_refused(stop_list: IdentifierList, arguments: list[str]) -> None:
    options = [f"--only={argument}" for argument in arguments]

    with pytest.raises(CommandError, match="--only expects HEADER=VALUE"):
        import_text(stop_list.tenant, write("Pledged"), "--list=Stop", *options, command="import_list")


def test_missing_column_fails_the_import(stop_list: IdentifierList) -> None:
    fill(stop_list, write("DO NOT CALL"), ONLY, "--feed=Calls")

    record = fill(stop_list, write("DO NOT CALL", "Pledged", header="phone,Result"), "--feed=Calls", "--confirm")

    assert (record.status, is_held()) == (ImportStatus.FAILED, True)
    assert "The column “Outcome”, which says which rows to take, is missing." in record.detail


def test_only_a_call_that_names_its_feed_inherits_the_filter(stop_list: IdentifierList) -> None:
    content = write("DO NOT CALL", "Pledged")
    calls = [(ONLY, "--feed=Calls"), (), ("--feed=Calls",)]

    assert [count(fill(stop_list, content, *arguments)) for arguments in calls] == [(1, 1), (2, 0), (1, 1)]


def test_upload_inherits_the_filter_only_if_it_has_the_column(owner: RoleClient, stop_list: IdentifierList) -> None:
    upload(owner, stop_list, write("DO NOT CALL", "Pledged"), name="spring.csv", mode="full", **CHOICE)

    assert count(upload(owner, stop_list, write("Pledged", "Pledged", "DO NOT CALL"))) == (1, 2)
    assert count(upload(owner, stop_list, lines("phone", "+49 30 1111111"))) == (1, 0)


def test_upload_with_half_a_filter_is_refused(owner: RoleClient, stop_list: IdentifierList) -> None:
    file = SimpleUploadedFile("calls.csv", write("Pledged").encode())

    page = submit_form(owner, f"/admin/lists/{stop_list.id}/upload/", file=file, mode="merge", only_values="DNC")

    assert "Name one column and at least one of its values" in text_of(page)


def test_upload_without_its_column_returns_to_the_mapping(owner: RoleClient, stop_list: IdentifierList) -> None:
    record = upload(owner, stop_list, write("DO NOT CALL", "Pledged", header="phone,Result"), **CHOICE)
    assert change_mapping(owner, record).status == ImportStatus.MAPPING

    assert count(confirm(owner, change_mapping(owner, record, only_column="Result"))) == (1, 1)


@pytest.mark.parametrize(("answer", "taken"), [("read", 2), ("skip", 1)])
def test_new_value_that_hints_at_a_refusal_is_asked_about_once(
    stop_list: IdentifierList, answer: str, taken: int
) -> None:
    content = write("DO NOT CALL", "Pledged", "Mrs Roth deceased")
    asking = fill(stop_list, content, ONLY, "--confirm")
    assert (asking.question.code, is_held()) == ("new_values", True)
    assert "first on line 4" in asking.detail

    nights = [fill(stop_list, content, ONLY, f"--answer=new_values={answer}"), fill(stop_list, content.upper(), ONLY)]

    assert ([count(night)[0] for night in nights], is_held()) == ([taken, taken], False)
    stored = str([*ContactImport.objects.values(), *Feed.objects.values()])
    assert ("Roth" in stored) == (answer == "read")
    assert list_kinds(fill(stop_list, write("Opted out"), ONLY)) == ["question"]


def test_page_shows_the_new_values_and_one_confirmation_follows(owner: RoleClient, stop_list: IdentifierList) -> None:
    content = write("DO NOT CALL", "<b>Deceased</b>", "Not interested")
    record = upload(owner, stop_list, content, needs_review="on", **CHOICE)
    assert "What about “<b>Deceased</b>”, “Not interested”?" in read_page(owner, record)

    submit_answer(owner, f"/admin/imports/{record.id}/", answer="skip")
    change_mapping(owner, run_latest(), only_values="DO NOT CALL\r\n<b>deceased</b>")

    assert count(confirm(owner, run_latest())) == (2, 1)
    assert count(upload(owner, stop_list, content)) == (2, 1)


def test_invalid_value_matters_only_in_a_chosen_row(stop_list: IdentifierList) -> None:
    others = write(*["Pledged"] * 30)

    assert count(fill(stop_list, others + lines("+49 30 22*,Pledged", "none,Wrong number"), ONLY)) == (0, 32)
    assert "1 of 1 rows cannot be used" in fill(stop_list, others + lines("none,DO NOT CALL"), ONLY).detail


@pytest.mark.parametrize(
    "rows",
    [("+49 30 1111111,Angry, rude,DO NOT CALL",), ("+49 30 1111111,Angry", "and rude,DO NOT CALL")],
    ids=["surplus cell", "line break"],
)
def test_row_whose_outcome_has_slipped_makes_the_import_wait(stop_list: IdentifierList, rows: tuple[str, ...]) -> None:
    content = write(*["Calm,DO NOT CALL"] * 30, header="phone,Remark,Outcome") + lines(*rows)

    assert list_kinds(fill(stop_list, content, ONLY)) == ["lost_rows"]


def test_outcome_that_is_no_text_makes_the_import_wait(stop_list: IdentifierList) -> None:
    row = {"phone": "+49 30 1111111", "Outcome": {"code": "DO NOT CALL"}}
    content = lines(json.dumps(row), json.dumps(row | {"Outcome": "DO NOT CALL"}))

    assert list_kinds(fill(stop_list, content, ONLY, name="calls.jsonl")) == ["unusable_values"]


@pytest.mark.parametrize("is_filled", [False, True])
def test_replacement_whose_filter_matches_nothing_waits(stop_list: IdentifierList, *, is_filled: bool) -> None:
    if is_filled:
        fill(stop_list, write("DO NOT CALL"), ONLY)

    assert list_kinds(fill(stop_list, write("Pledged"), ONLY, "--replace")) == ["deletions"]


def test_repeated_command_ends_a_hold_only_if_it_takes_the_same_rows(stop_list: IdentifierList) -> None:
    content = write("Deceased", "Pledged")
    fill(stop_list, content, ONLY)

    fill(stop_list, content, "--only=Outcome=Pledged", "--answer=new_values=skip", "--feed=Pledges")
    assert is_held()
    assert count(fill(stop_list, content, ONLY, "--answer=new_values=skip", "--feed=Calls")) == (0, 2)
    assert not is_held()


@pytest.mark.parametrize(("feed", "stays_held"), [("--feed=Calls", False), ("--feed=Other", True)])
def test_repeated_command_ends_the_hold_of_its_own_feeds_filter(
    stop_list: IdentifierList, feed: str, *, stays_held: bool
) -> None:
    for name in ("Calls", "Other"):
        fill(stop_list, write(name), f"--only=Outcome={name}", f"--feed={name}")
    fill(stop_list, write("Deceased"), "--feed=Calls")

    fill(stop_list, write("Deceased"), feed, "--answer=new_values=read")

    assert is_held() == stays_held


def test_feeds_page_shows_changes_and_removes_the_filter(owner: RoleClient, stop_list: IdentifierList) -> None:
    content = write("DO NOT CALL", "Moved", "Pledged")
    page = f"/admin/imports/feeds/{fill(stop_list, content, ONLY, '--feed=Calls').feed_id}/"
    assert "Takes only the rows whose “Outcome” is “DO NOT CALL”" in text_of(owner.get(page))

    taken = []
    for values in ({}, {"only_values": "DO NOT CALL\r\nmoved"}, {"only_column": "", "only_values": ""}):
        assert submit_form(owner, f"{page}change/", **values).status_code == 302
        taken.append(count(fill(stop_list, content, "--feed=Calls"))[0])

    assert taken == [1, 2, 3]


def test_chosen_feed_brings_its_filter(owner: RoleClient, stop_list: IdentifierList) -> None:
    feed = fill(stop_list, write("DO NOT CALL"), ONLY, "--feed=Calls").feed
    record = fill(stop_list, write("Pledged") + lines("+49 30 22*,Pledged"))

    submit_form(owner, f"/admin/imports/{record.id}/feed/", feed=str(feed.id))

    assert fields_of(owner.get(f"/admin/imports/{record.id}/mapping/"))["only_column"] == "Outcome"


def test_api_client_filters_a_list_and_may_repeat_only_the_same_call(centre: CallCentre) -> None:
    path = f"{centre.add_list('Stop', 'phone')}imports/?id={uuid4()}&"
    content = lines("phone,Outcome", "+49 30 1111111,Pledged", "+49 30 2222222,DO NOT CALL")
    only = urlencode({"only": '{"Outcome": ["do not call"]}'})

    result = centre.run_import(path + only, content)

    assert (result["added"], result["skipped"], centre.receive_where(not_on("Stop"))) == (1, 1, ["ann", "cy"])
    assert [centre.call("post", path + query, content).status_code for query in (only, "")] == [200, 409]
    for text in ("Outcome=DNC", "{}", '{"Outcome": []}', '{"A": ["x"], "B": []}', '{"A": "x"}'):
        assert centre.call("post", path + urlencode({"only": text}), content).status_code == 400
    assert centre.call("post", f"imports/?{only}", content).status_code == 400


def test_sync_keeps_the_filter_of_its_review(owner: RoleClient, partner: PartnerAccount) -> None:
    def put(name: str, content: str, hours_ago: int) -> None:
        (partner.directory / name).write_text(content)
        os.utime(partner.directory / name, (time.time() - 3600 * hours_ago,) * 2)

    put("calls-1.csv", write("DO NOT CALL", "Pledged"), 9)
    server = {"host": partner.host, "port": partner.port, "host_keys": partner.host_key, "folder": "/"}
    values = server | {"user": partner.username, "password": partner.password, "cron_line": "0 5 1 1 *"}
    submit_form(
        owner, "/admin/imports/files/new/?engine=sftp", name="Calls", pattern="*.csv", into="objections", **values
    )
    confirm(owner, change_mapping(owner, run_latest(), **CHOICE))

    put("calls-2.csv", write("Pledged", "Pledged", "DO NOT CALL", "Deceased"), 8)
    Sync.objects.update(next_run_at=timezone.now())
    night = run_latest()
    submit_answer(owner, f"/admin/imports/{night.id}/", answer="read")
    run_latest()

    night.refresh_from_db()
    assert (count(night), PrivacyRequest.objects.count(), is_held()) == ((2, 2), 3, False)
