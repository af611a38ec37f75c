"""Tests that a completed erasure removes a person's data from the database.

Contract versions are immutable, so values in their filters remain.
"""

import io
import subprocess
import uuid
from datetime import timedelta
from hashlib import sha256
from typing import Any

import pytest
from django.db import DatabaseError, connection, connections
from django.db.models import F
from psycopg import sql
from psycopg.conninfo import make_conninfo

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.actions.create_export import create_export
from exports.contacts.store import save_contacts
from exports.files.deltas import compose_comparison
from exports.imports.runner import import_file
from exports.imports.state.lifecycle import submit_import
from exports.models import (
    ContactImport,
    ContactImportChunk,
    ContractDraft,
    ImportMode,
    ImportSource,
    PrivacyRequest,
    Selection,
)
from exports.privacy.requests import decide_match, dismiss_removal
from reconciliation.recovery import recover
from tests.support.console.pages import search_and_submit, signed_in, text_of
from tests.support.database.sessions import session, wait_until_blocked_by
from tests.support.factories import (
    ContractDraftFactory,
    ContractFactory,
    ExportFactory,
    Recipient,
    RecipientFactory,
    UserFactory,
)
from tests.support.privacy import (
    ALIASES,
    OFFICER,
    collect_notices,
    deliver,
    erase,
    process_requests,
    suppress,
)
from tests.support.roles import role, run_as
from tests.support.servers.postgres import find_postgres_programs
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID = "000003"
PERSON = {
    "external_id": "ZX-4711",
    "email": "Zelda.Quist@example.org",
    "family_name": "Quistorp",
    "phone": "+49 30 7654321",
    "street": "Ulmenhof 17",
    "birthday": "the 31st of Never",
    "notes": "prefers marzipan",
}
FORMER_ADDRESS = "zq@former.example"
DIGEST = sha256(PERSON["email"].lower().encode()).hexdigest()
VALUES = {*PERSON.values(), FORMER_ADDRESS, DIGEST, "+49307654321"}
DELTAS: dict[str, Any] = {
    "only_changes": True,
    "key_column": "email",
    "columns": [{"field": "email", "format": "sha256"}, {"format": "change", "header": "op", "value": "a/c/r"}],
    "notices_to": "/privacy",
}


def make_csv(**changes: str) -> io.BytesIO:
    return io.BytesIO(f"{','.join(PERSON)}\n{','.join((PERSON | changes).values())}\n".encode())


def import_person(recipient: Recipient, **changes: str) -> ContactImport:
    with role("api"):
        return import_file(recipient.tenant.id, make_csv(**changes), mode=ImportMode.MERGE, created_by=OFFICER)


def find_in_dump(stack: Stack) -> set[str]:
    """Return the items of `VALUES` that appear in a dump of the database.

    The search ignores case and also finds values that are hex-encoded in bytea columns.
    """
    url = make_conninfo(stack.postgres.url(), dbname=connection.settings_dict["NAME"])
    dump = (
        subprocess.check_output([find_postgres_programs() / "pg_dump", "--data-only", url], timeout=60).decode().lower()
    )
    return {value for value in VALUES if value.lower() in dump or value.encode().hex() in dump}


@pytest.mark.usefixtures("check_invariants")
def test_database_dump_contains_no_personal_data_after_erasure(
    stack: Stack, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    full = RecipientFactory.create(
        account=partner, terms={"columns": list(PERSON), "notices_to": "/privacy", "max_invalid_percent": 100}
    )
    account = stack.partner.add_account(f"{partner.username}-delta")
    deltas = RecipientFactory.create(tenant=full.tenant, account=account, terms=DELTAS)
    (deltas.inbox / "privacy").mkdir()
    for address in (FORMER_ADDRESS, PERSON["email"]):
        import_person(full, email=address)
        deliver(full, local_worker)
    deliver(deltas, local_worker)
    condition = {"field": "phone", "operator": "is", "values": [PERSON["phone"]]}
    run_as(
        "api",
        create_export,
        full.destination,
        OFFICER,
        selection=Selection(
            id=uuid.uuid4(), tenant=full.tenant, rules={"conditions": [condition], "one_row_per": None}, unknown_count=0
        ),
    )
    submit_import(
        ContactImport(source=ImportSource.CONSOLE, tenant=full.tenant, mode=ImportMode.MERGE, created_by=OFFICER),
        make_csv(),
    )
    assert find_in_dump(stack) == VALUES

    officer = signed_in(UserFactory.create(tenants=[full.tenant], role="Privacy officers"))
    details = {"email": FORMER_ADDRESS, "external_id": PERSON["external_id"]}
    page = search_and_submit(officer, details, kind="Erasure", confirms_erasure="on")["Location"]
    assert not ContactImportChunk.objects.exists()
    assert not find_in_dump(stack) & {PERSON[key] for key in ("notes", "birthday", "street", "family_name")}
    (notice,) = collect_notices(full)
    assert {each["email"] for each in notice["identifiers"]} == {FORMER_ADDRESS, PERSON["email"]}
    assert find_in_dump(stack) == {DIGEST}
    assert "key is kept until" in text_of(officer.get(page))

    assert deltas.file_path(deliver(deltas, local_worker)).read_text() == f"email,op\n{DIGEST},r\n"
    assert import_person(full).skipped == import_person(full, external_id="other").skipped == 1
    process_requests()
    assert find_in_dump(stack) == set()
    assert PrivacyRequest.objects.get().status == "Completed"


def test_erasure_forgets_the_persons_key_even_if_a_stranger_gets_their_id(
    stack: Stack, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=DELTAS | {"send_empty": True})
    import_person(recipient)
    deliver(recipient, local_worker)
    request = erase(recipient.tenant, email=PERSON["email"])
    collect_notices(recipient)
    stranger = {"family_name": "Roe", "email": "sam@example.org"}
    (saved,) = save_contacts(recipient.tenant.id, {PERSON["external_id"]: stranger})
    decide_match(request, saved.number or 0, "user:dora", is_same_person=False)
    process_requests()

    changes = recipient.file_path(deliver(recipient, local_worker)).read_text().splitlines()
    process_requests()

    assert set(changes) == {"email,op", f"{DIGEST},r", f"{sha256(b'sam@example.org').hexdigest()},a"}
    assert find_in_dump(stack) == {PERSON["external_id"]}
    assert recipient.file_path(deliver(recipient, local_worker)).read_text() == "email,op\n"


@pytest.mark.parametrize("point", ["build.after", "delivery.after_close"])
def test_erasure_forgets_the_key_in_an_undelivered_delta_even_if_a_stranger_gets_the_id(
    stack: Stack, partner: PartnerAccount, local_worker: LocalWorker, point: str
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=DELTAS)
    import_person(recipient)
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at(point) as pause:
        attempt = local_worker.start(job)
        pause.wait()
        request = erase(recipient.tenant, email=PERSON["email"])
        stranger = {"family_name": "Roe", "email": "sam@example.org"}
        (saved,) = save_contacts(recipient.tenant.id, {PERSON["external_id"]: stranger})
        decide_match(request, saved.number or 0, "user:dora", is_same_person=False)
    attempt.result(WAIT_TIMEOUT_SECONDS)
    run_as("worker", recover)
    assert not recipient.file_path(job).exists()

    collect_notices(recipient)

    assert (PrivacyRequest.objects.get().status, find_in_dump(stack)) == ("Completed", {PERSON["external_id"]})


def test_erasure_completes_once_the_pending_removal_is_dismissed(
    stack: Stack, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=DELTAS)
    import_person(recipient)
    deliver(recipient, local_worker)
    request = erase(recipient.tenant, email=PERSON["email"])
    collect_notices(recipient)
    assert PrivacyRequest.objects.get().status == "InProgress"
    officer = signed_in(UserFactory.create(tenants=[recipient.tenant], role="Privacy officers"))
    officer.post(
        f"/admin/privacy-requests/{request.id}/partners/{recipient.destination.id}/dismiss-removal/",
        {"reason": "Contract ended"},
    )
    process_requests()
    assert find_in_dump(stack) == set()


def test_erasure_removes_personal_values_from_contract_drafts(recipient: Recipient, partner: PartnerAccount) -> None:
    import_person(recipient)
    phones = {"field": "phone", "operator": "one_of", "values": [PERSON["phone"], "+49 30 1234567"]}
    ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms={"filters": [phones]})
    ContractDraftFactory.create(destination=recipient.destination, base_version=2, changes={"filters": [phones]})
    officer = signed_in(UserFactory.create(tenants=[recipient.tenant], role="Privacy officers"))

    erasure = search_and_submit(officer, {"external_id": PERSON["external_id"]}, kind="Erasure", confirms_erasure="on")

    page = text_of(officer.get(erasure.url))
    assert ContractDraft.objects.get().changes == {"filters": [phones | {"values": ["+49 30 1234567"]}]}
    assert f"{recipient.destination}, version 2 Active" in page
    assert "version 1" not in page


def test_erasure_waits_for_a_running_build(stack: Stack, partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, terms=DELTAS)
    import_person(recipient)
    with paused_at("build.after") as stand:
        attempt = local_worker.start(ExportFactory.create(destination=recipient.destination))
        stand.wait()
        erase(recipient.tenant, email=PERSON["email"])
        process_requests()
        assert PrivacyRequest.objects.get().erased_at is None
    attempt.result()
    run_as("worker", recover)
    assert collect_notices(recipient) == []
    assert find_in_dump(stack) == set()


@pytest.mark.parametrize("alias", ["api", "worker"])
def test_database_refuses_to_erase_a_merely_suppressed_contact(recipient: Recipient, alias: str) -> None:
    objection = suppress(recipient.tenant, external_id=ID)
    process_requests()
    with pytest.raises(DatabaseError, match=r"may not erase|no rows"), connections[alias].cursor() as cursor:
        cursor.execute("SELECT exports_erase(%s)", [objection.id])


def test_delta_export_built_during_an_erasure_retains_no_erased_data(
    stack: Stack, partner: PartnerAccount, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=DELTAS)
    import_person(recipient)
    deliver(recipient, local_worker)
    request = erase(recipient.tenant, email=PERSON["email"])
    collect_notices(recipient)
    PrivacyRequest.objects.update(created_at=F("created_at") - timedelta(days=1))
    wait = sql.SQL("SELECT pg_advisory_xact_lock(1);")
    monkeypatch.setattr("exports.files.deltas.compose_comparison", lambda *args: compose_comparison(*args) + wait)

    with session("default") as holder:
        holder.execute("SELECT pg_advisory_lock(1)")
        attempt = local_worker.start(ExportFactory.create(destination=recipient.destination))
        wait_until_blocked_by(holder)
        run_as("api", dismiss_removal, request, recipient.destination, OFFICER, "Removed by hand")
        process_requests()
    assert attempt.result(WAIT_TIMEOUT_SECONDS)
    process_requests()

    assert PrivacyRequest.objects.get().status == "Completed"
    assert find_in_dump(stack) == set()
