"""Tests for contact imports, which must be atomic and store exactly the data in the file.

An import deletes contacts only if the deletion is safe or a user has confirmed it.
"""

import io
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import IO, Any
from unittest.mock import patch

import pytest
from django.core.management import CommandError, call_command
from django.db import OperationalError, connection, connections
from django.utils import timezone
from tqdm import tqdm

from exports.contacts import store
from exports.contacts.fields import get_fields
from exports.contacts.matching.identifiers import get_hasher
from exports.database import sessions
from exports.imports.applying.pipeline import Pipeline
from exports.imports.applying.row_hashes import RowHashes
from exports.imports.reporting.report import MAX_LISTED_LINES
from exports.imports.runner import import_file
from exports.imports.state.lease import Progress
from exports.imports.state.lifecycle import cancel_import, confirm_import
from exports.management import import_command
from exports.models import Contact, ContactImport, ContactImportChunk, ContactStore, FeedEvent, Tenant
from exports.notifications.messages import summarize_topics
from exports.notifications.topics import list_topics
from exports.sql import execute
from exports.support.credentials import new_key
from tests.support.contacts import delete, import_text, queue, read_values, run_imports
from tests.support.factories import ContactFactory
from tests.support.privacy import erase
from tests.support.roles import role
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def make_csv(ids: str) -> str:
    return "id,email\n" + "".join(f"{each},{each}@example.org\n" for each in ids)


def get_ids(tenant: Tenant) -> str:
    return "".join(sorted(read_values(tenant, "email")))


def get_latest() -> ContactImport:
    return ContactImport.objects.latest("created_at")


def confirm_latest() -> None:
    record = get_latest()
    assert confirm_import(record, record.preview_digest, "user:ann")
    run_imports()


def import_observed(tenant: Tenant, content: str, observe: Progress) -> ContactImport:
    """Import a file, and call `observe` whenever the import reports progress.

    `observe` uses a separate database connection and runs before the import commits.
    """

    def on_progress(rows: int, percent: int) -> None:
        with role("default"):
            observe(rows, percent)

    with role("api"):
        return import_file(tenant.id, io.BytesIO(content.encode()), created_by="user:ann", on_progress=on_progress)


def test_merge_preserves_data_that_is_not_in_the_file(tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, external_id="1", email="old@example.org", city="Bonn")
    ContactFactory.create(tenant=tenant, external_id="3")
    other = ContactFactory.create(external_id="1", email="other@example.org")

    assert "1 added, 1 changed, 0 unchanged, 0 deleted" in import_text(tenant, make_csv("12"))

    assert read_values(tenant, "city") == {"1": "Bonn", "2": None, "3": None}
    assert read_values(tenant, "email")["1"] == "1@example.org"
    assert read_values(other.tenant, "email") == {"1": "other@example.org"}
    assert ContactStore.objects.get(tenant=tenant).imported_at is not None


def test_statement_of_an_import_may_take_longer_than_one_of_a_request(
    tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    def wait(*_: int) -> None:
        execute("SELECT pg_sleep(1.2)")

    monkeypatch.setattr(sessions, "RESPONSE_MARGIN_SECONDS", 0.1)
    with role("api"), closing(connection):
        monkeypatch.setitem(connection.settings_dict["OPTIONS"], "options", "-c statement_timeout=1s")
        connection.close()
        record = import_file(tenant.id, io.BytesIO(make_csv("1").encode()), created_by="user:ann", on_progress=wait)
        assert record.added == 1
        execute("SET statement_timeout = 0", prepare=False)
        with pytest.raises(OperationalError):  # The client's own limit applies again.
            execute("SELECT pg_sleep(30)")


def test_import_parses_only_changed_rows(tenant: Tenant) -> None:
    import_text(tenant, make_csv("123"))
    ContactFactory.create(tenant=tenant, external_id="2", email="edited@example.org")

    with patch("exports.contacts.normalization.normalize_email", return_value="parsed") as normalize:
        assert "0 added, 1 changed, 2 unchanged" in import_text(tenant, make_csv("123"))
        assert normalize.call_count == 1
        with patch("exports.contacts.changes.PARSER_VERSION", "next"):
            assert "0 added, 2 changed, 1 unchanged" in import_text(tenant, make_csv("123"))


def test_change_in_an_ignored_column_is_not_parsed(tenant: Tenant) -> None:
    import_text(tenant, "id,exported,email\n1,Monday,a@example.org\n2,Monday,b@example.org\n")

    with patch("exports.contacts.normalization.normalize_email", return_value="parsed"):
        output = import_text(tenant, "id,exported,email\n1,Tuesday,a@example.org\n2,Tuesday,c@example.org\n")

    assert "1 changed, 1 unchanged" in output


def test_same_row_under_another_header_is_not_taken_for_unchanged(tenant: Tenant) -> None:
    import_text(tenant, "id,city,notes\n1,Bonn,Ulm\n")

    import_text(tenant, "id,notes,city\n1,Bonn,Ulm\n")

    assert read_values(tenant, "city") == {"1": "Ulm"}


def test_small_merge_loads_only_the_hashes_of_its_own_contacts(tenant: Tenant) -> None:
    import_text(tenant, make_csv("12345"))

    with patch.object(RowHashes, "match", autospec=True, side_effect=RowHashes.match) as match:
        assert "1 added, 0 changed, 1 unchanged" in import_text(tenant, make_csv("56"))

    stored = match.call_args.args[0]
    assert (len(stored.numbers), stored.total) == (1, 5)


def test_import_reuses_the_previous_settings(tenant: Tenant) -> None:
    content = "Nr,Born\n1,05.06.2007\n"
    assert "Born -> birthday: 1 invalid (line 2)" in import_text(
        tenant, content, "--map=nr=external_id", "--map=Born=birthday"
    )
    assert read_values(tenant, "birthday") == {"1": "05.06.2007"}

    assert "1 changed" in import_text(tenant, content, "--date-order=dmy")
    import_text(tenant, make_csv("1"))
    import_text(tenant, "Nr,Born\n2,06.05.2007\n")

    assert read_values(tenant, "birthday", normalized=True) == {"1": "2007-06-05", "2": "2007-05-06"}


def test_phone_number_is_parsed_again_when_the_country_changes(tenant: Tenant) -> None:
    content = "id,phone,country\n1,030 1234567,Germany\n2,(202) 555-0102,\n3,(202) 555-0102,Atlantis\n"
    import_text(tenant, content, "--default-country=US")
    assert read_values(tenant, "phone", normalized=True) == {"1": "+49301234567", "2": "+12025550102", "3": None}

    import_text(tenant, "id,country\n1,AT\n2,\n3,United States\n", "--default-country=")

    expected = {"1": "+43301234567", "2": "+12025550102", "3": "+12025550102"}
    assert read_values(tenant, "phone", normalized=True) == expected


def test_invalid_values_are_counted_on_every_import(tenant: Tenant) -> None:
    content = "id,email\n" + "".join(f"{number},n/a\n" for number in range(2_100))
    for _ in range(2):
        import_text(tenant, content)
        (column,) = get_latest().columns
        assert (get_latest().invalid, column.invalid, column.invalid_lines) == (2_100, 2_100, [*range(2, 102)])


def test_deleted_contact_keeps_its_internal_id_when_it_is_imported_again(tenant: Tenant, settings: Any) -> None:
    other = ContactFactory.create()
    import_text(tenant, make_csv("12345"))
    contact = ContactFactory.create(tenant=tenant, external_id="5", email="moved@example.org", city="Bonn")

    assert "4 unchanged, 1 deleted" in import_text(tenant, make_csv("1234"), "--full")

    keys = (new_key(), *settings.EXPORTS.credential_keys)
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=keys)
    call_command("reencrypt_credentials", stdout=io.StringIO())
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=keys[:1])
    former_addresses = get_hasher(tenant.id).hash_emails("5@example.org")
    tombstone = Contact.all_objects.values().get(former_email_hashes=former_addresses)
    assert "example" not in str(tombstone)
    assert "1 added" in import_text(tenant, make_csv("5"))
    assert Contact.objects.get(id=contact.id, external_id="5").values["city"] == ""
    assert Contact.objects.filter(id=other.id).exists()


@pytest.mark.soak_except("*20%-123")
@pytest.mark.parametrize(
    ("before", "content", "reason", "after"),
    [
        ("1234", make_csv("123"), "delete 1 of 4 contacts, more than 20%", "123"),
        ("1234", make_csv(""), "delete 4 of 4 contacts", ""),
        ("123456", make_csv("12345") + "6", "unreadable rows", "12345"),
    ],
)
def test_import_with_risky_deletions_requires_confirmation(
    tenant: Tenant, before: str, content: str, reason: str, after: str
) -> None:
    import_text(tenant, make_csv(before))

    with pytest.raises(CommandError, match="--confirm") as waiting:
        import_text(tenant, content, "--full")

    assert (waiting.value.returncode, get_ids(tenant)) == (3, before)
    (message,) = summarize_topics(list_topics([FeedEvent.objects.get(kind="import.Waiting")]), None)
    assert reason in message.headline
    confirm_latest()
    assert get_ids(tenant) == after
    assert (get_latest().sample, ContactImportChunk.objects.count()) == ([], 0)


def test_new_import_supersedes_an_unconfirmed_import(tenant: Tenant) -> None:
    import_text(tenant, make_csv("12"))
    with pytest.raises(CommandError):
        import_text(tenant, make_csv("1"), "--full")

    import_text(tenant, make_csv("2"), "--full", "--allow-deletions")

    assert get_ids(tenant) == "2"
    assert not ContactImport.objects.filter(finished_at=None).exists()


def test_import_detects_a_stale_preview_even_if_the_counts_are_unchanged(tenant: Tenant) -> None:
    import_text(tenant, make_csv("12"))
    queue(tenant, make_csv("1"), mode="full")
    run_imports()
    first_preview = get_latest()
    delete(tenant, "2")
    ContactFactory.create(tenant=tenant, external_id="3")

    confirm_latest()

    assert (get_latest().status, get_ids(tenant)) == ("Waiting", "13")
    assert not confirm_import(first_preview, first_preview.preview_digest, "user:ann")
    confirm_latest()
    assert get_ids(tenant) == "1"


def test_import_fails_if_a_mapped_column_is_missing(tenant: Tenant) -> None:
    import_text(tenant, "id,Opt Out\n1,no\n", "--full", "--map=Opt Out=opt_out:boolean")

    with pytest.raises(CommandError, match="previous import are missing: Opt Out"):
        import_text(tenant, "id,Opted Out\n1,yes\n", "--full")
    with pytest.raises(CommandError, match="column “Other” is missing"):
        import_text(tenant, "id\n1\n", "--map=Other=notes")
    with pytest.raises(CommandError, match="Cannot map a column to “shoe”"):
        import_text(tenant, "id,x\n1,2\n", "--map=x=shoe")

    assert FeedEvent.objects.filter(kind="import.Failed").count() == 3
    assert "Ignored columns: Other" in import_text(tenant, "id,Other\n1,x\n", "--full", "--map=Opt Out=")


def test_import_command_saves_nothing_in_check_mode(tenant: Tenant) -> None:
    output = import_text(tenant, "id,Consent\n1,yes\n", "--check", "--add-fields", "--answer=opt_out:Consent=none")

    assert output.startswith("Preview: 1 added")
    assert "Consent -> consent (boolean)" in output
    assert (Contact.all_objects.count(), ContactImport.objects.count()) == (0, 0)
    assert "consent" not in get_fields(tenant.id)


def test_running_import_can_be_canceled_before_it_commits(tenant: Tenant) -> None:
    visible = []

    def cancel(rows: int, percent: int) -> None:
        if percent < 100:  # not all rows are written yet
            return
        wait_until(lambda: get_latest().rows_read == rows)
        visible.append(get_ids(tenant))
        cancel_import(get_latest(), "user:bob")

    record = import_observed(tenant, "id\n" + "".join(f"{number}\n" for number in range(store.BATCH_SIZE + 1)), cancel)

    assert (record.status, visible, get_ids(tenant)) == ("Canceled", [""], "")


def test_import_cannot_commit_after_losing_its_lease(tenant: Tenant) -> None:
    def take_over(_rows: int, _percent: int) -> None:
        ContactImport.objects.update(attempt_id=tenant.id)

    assert import_observed(tenant, make_csv("1"), take_over).status == "Running"
    assert get_ids(tenant) == ""


def test_second_import_keeps_waiting_after_a_lock_timeout(tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, external_id="2")
    checkpoints: list[int] = []

    with ThreadPoolExecutor(1) as pool, store.changing_contacts(tenant.id):
        ContactFactory.create(tenant=tenant, external_id="1", email="first@example.org")
        second = pool.submit(import_observed, tenant, make_csv("1"), lambda rows, _: checkpoints.append(rows))
        pool.submit(connections.close_all)
        wait_until(lambda: len(checkpoints) > 1)  # one for the scan, one after a lock timeout

    assert (second.result().added, second.result().changed) == (0, 1)


def test_erasing_a_contact_makes_a_running_import_fail(tenant: Tenant) -> None:
    import_text(tenant, make_csv("12"))
    is_saving = threading.Event()

    def save_until_stopped(pipeline: Pipeline, _writer: object, _newer: object) -> None:
        is_saving.set()
        for _ in range(300):
            pipeline.report_progress()
            time.sleep(0.1)

    with ThreadPoolExecutor(1) as pool, patch.object(Pipeline, "_delete_missing", save_until_stopped):
        running = pool.submit(import_observed, tenant, make_csv("123"), lambda *_: None)
        pool.submit(connections.close_all)
        assert is_saving.wait(30)
        erase(tenant, external_id="1")

    assert running.result().status == "Failed"
    assert "was erased" in running.result().detail
    assert get_ids(tenant) == "2"


@pytest.mark.parametrize("rows", [("old", "new"), ("new", "old")])
def test_unchanged_row_does_not_hide_a_duplicate_id(tenant: Tenant, rows: tuple[str, str]) -> None:
    import_text(tenant, "id,notes\n1,old\n")
    message = f"Line {2 + rows.index('new')} repeats the ID"

    with patch("exports.imports.applying.pipeline.BATCH_SIZE", 1), pytest.raises(CommandError, match=message):
        import_text(tenant, "id,notes\n1,{}\n1,{}\n".format(*rows))

    assert read_values(tenant, "notes") == {"1": "old"}


@pytest.mark.parametrize("count", [10, MAX_LISTED_LINES + 1])
def test_lines_of_repeated_ids_are_listed_up_to_a_limit(tenant: Tenant, count: int) -> None:
    rows = "".join(f"{number},first\n{number},second\n" for number in range(count))
    lines = [str(3 + 2 * number) for number in range(count)]
    listed = ", ".join(lines[:MAX_LISTED_LINES])

    with pytest.raises(CommandError, match=rf"{count} rows repeat the ID .* lines {listed}\. Remove them"):
        import_text(tenant, f"id,notes\n{rows}")


def test_repeated_id_is_judged_by_the_file_even_if_its_contact_changes_after_the_scan(tenant: Tenant) -> None:
    import_text(tenant, "id,notes\n1,old\n")
    scan = Pipeline.scan

    def scan_and_change(pipeline: Pipeline, spool: IO[bytes]) -> None:
        scan(pipeline, spool)
        store.save_contacts(tenant.id, {"1": {"notes": "new"}})

    with patch.object(Pipeline, "scan", scan_and_change):
        with pytest.raises(CommandError, match="Line 3 repeats the ID"):
            import_text(tenant, "id,notes\n1,old\n1,other\n")
        assert "exact duplicate" in import_text(tenant, "id,notes\n1,old\n1,old\n")

    assert read_values(tenant, "notes") == {"1": "new"}


def test_rows_that_differ_only_in_an_ignored_column_are_reported_as_such(tenant: Tenant) -> None:
    report = import_text(tenant, "id,notes,Shoe size\n1,a,41\n1,a,42\n")

    assert "duplicate of an earlier row in the imported columns" in report


KILLED_WORKER = """
import os, signal, sys, django
django.setup()
from django.db import connection
from exports.imports import background
from exports.imports import runner
connection.settings_dict["NAME"] = sys.argv[1]
runner._complete = lambda *_, **__: os.kill(os.getpid(), signal.SIGKILL)
background.run_queued_imports()
"""


def test_interrupted_import_is_retried_before_later_imports(tenant: Tenant) -> None:
    import_text(tenant, make_csv("12345"))
    queue(tenant, make_csv("12346"), mode="full")

    command = [sys.executable, "-c", KILLED_WORKER, connection.settings_dict["NAME"]]
    assert subprocess.run(command, check=False, timeout=120).returncode == -signal.SIGKILL

    queue(tenant, make_csv("7"))
    run_imports()
    assert get_ids(tenant) == "12345"
    ContactImport.objects.update(lease_expires_at=timezone.now())
    run_imports()
    assert get_ids(tenant) == "123467"


def test_stalled_imports_are_marked_as_failed(tenant: Tenant) -> None:
    queue(tenant, make_csv("1"), status="Waiting", created_at=timezone.now() - timedelta(days=8))
    queue(tenant, make_csv("2"), status="Running", lease_expires_at=timezone.now(), interruptions=2)

    run_imports()

    assert [record.status for record in ContactImport.objects.all()] == ["Failed", "Failed"]
    assert (get_ids(tenant), ContactImportChunk.objects.count()) == ("", 0)


def test_import_fails_if_a_chunk_of_its_stored_file_is_missing(tenant: Tenant) -> None:
    content = "id,notes\n" + "".join(f"{number},{'é' * 200_000}\n" for number in range(6))
    damaged = queue(tenant, content)
    ContactImportChunk.objects.filter(contact_import=damaged, index=2).delete()
    queue(tenant, content)

    run_imports()

    damaged.refresh_from_db()
    assert (damaged.status, get_latest().added) == ("Failed", 6)
    assert set(read_values(tenant, "notes").values()) == {"é" * 200_000}


def test_import_command_shows_a_progress_bar_only_on_a_terminal(
    tenant: Tenant, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    import_text(tenant, make_csv("12"))
    assert "%|" not in capsys.readouterr().err

    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    monkeypatch.setattr(import_command, "tqdm", partial(tqdm, mininterval=0, miniters=1))  # draws every update
    import_text(tenant, make_csv("345"))
    assert "3 rows: 100%|" in capsys.readouterr().err


def test_phone_number_is_parsed_again_even_if_the_new_country_is_the_default(
    tenant: Tenant,
) -> None:
    import_text(tenant, "id,phone\n1,030 1234567\n", "--default-country=DE")

    import_text(tenant, "id,country\n1,AT\n", "--default-country=AT")

    assert read_values(tenant, "phone", normalized=True) == {"1": "+43301234567"}


NATIONAL_PHONES = "id,phone,country\n" + "".join(f"{number},0171 234567{number},Germany\n" for number in range(8))


@pytest.mark.parametrize(("country", "invalid"), [("Austria", 0), ("France", 8)])
def test_import_waits_if_new_countries_change_many_phone_numbers(tenant: Tenant, country: str, invalid: int) -> None:
    import_text(tenant, NATIONAL_PHONES)

    with pytest.raises(CommandError, match="Confirm the import"):
        import_text(tenant, "id,country\n" + "".join(f"{number},{country}\n" for number in range(8)))

    assert "“Phone” would" in get_latest().detail
    counts = [(each.field, each.changed, each.invalid) for each in get_latest().columns]
    assert counts == [("country", 8, 0), ("phone", 8, invalid)]


def test_phone_number_stays_as_it_was_read_if_its_country_is_cleared(tenant: Tenant) -> None:
    import_text(tenant, NATIONAL_PHONES)

    import_text(tenant, "id,country\n1,\n")

    assert read_values(tenant, "phone", normalized=True)["1"] == "+491712345671"
    assert [each.field for each in get_latest().columns] == ["country"]


def test_first_invalid_lines_include_changed_rows(tenant: Tenant) -> None:
    unchanged = "".join(f"{number},n/a\n" for number in range(1, 101))
    import_text(tenant, f"id,email\n0,ann@example.org\n{unchanged}")

    import_text(tenant, f"id,email\n0,broken\n{unchanged}")

    assert get_latest().columns[0].invalid_lines == [*range(2, 102)]


def test_deletion_gets_a_new_preview_if_its_contact_has_changed(tenant: Tenant) -> None:
    import_text(tenant, "id,notes\n1,a\n2,b\n")
    queue(tenant, "id,notes\n1,a\n", mode="full")
    run_imports()
    store.save_contacts(tenant.id, {"2": {"notes": "still a customer"}})

    for expected in (("Waiting", "12"), ("Completed", "1")):
        confirm_latest()
        assert (get_latest().status, get_ids(tenant)) == expected
