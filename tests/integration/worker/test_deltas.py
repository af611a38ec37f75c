"""Tests that delta files keep a partner's contact list correct (invariants I11, I12 and I13).

After applying all deltas in order, the partner must have exactly the contacts that are currently selected.
"""

import csv
import hashlib
import random
from datetime import timedelta
from typing import Any
from uuid import UUID

import psycopg
import pytest
from django.db import connection
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.choices import BaselineChoice
from exports.files.baseline import resend_all
from exports.models import AuthorizedFile, Contact, DeltaFile, DeltaRow, Destination, ExportJob, Hold
from exports.operations.pruning import remove_expired
from exports.states import Status
from reconciliation.actions import DecisionResult
from reconciliation.polling import poll_due_destinations
from tests.support import decisions, transitions
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.export_series import ExportSeries
from tests.support.factories import ContactFactory, ExportFactory
from tests.support.privacy import suppress
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.scale import SCALE, SEED
from tests.support.transitions import cancel
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"])

MARKER = {"value": "new/changed/gone", "header": "What", "format": "change"}
TERMS: dict[str, Any] = {
    "only_changes": True,
    "key_column": "external_id",
    "columns": ("external_id", "email", MARKER),
    "header": False,
    "send_empty": True,
    "check_size_change": False,
    "max_removed_percent": 100,
}
ZERO = "000000"
ONE = "000001"
TWO = "000002"


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    """Return an `ExportSeries` for a partner that receives delta files.

    The first file has already been delivered. It contains two contacts.
    """
    series = ExportSeries(partner, local_worker, **TERMS)
    assert export(series) == ["000000,person0@example.org,new", "000001,person1@example.org,new"]
    return series


def export(series: ExportSeries) -> list[str]:
    return series.path(series.deliver()).read_text().splitlines()


def save(series: ExportSeries, external_id: str, **values: str) -> None:
    ContactFactory.create(tenant=series.recipient.tenant, external_id=external_id, **values)


def last_job() -> ExportJob:
    job: ExportJob = ExportJob.objects.latest("created_at")
    return job


def respond(series: ExportSeries, job: ExportJob, suffix: str) -> None:
    series.path(job, suffix).touch()
    series.poll()


def erase_keys(number: int, *dismissed: UUID) -> list[UUID]:
    with connection.cursor() as cursor:
        cursor.execute("SELECT exports_erase_delta_keys(%s::bigint[], %s::uuid[])", [[number], list(dismissed)])
        return [destination_id for (destination_id,) in cursor.fetchall()]


def test_delta_includes_contacts_that_were_removed_changed_or_added(series: ExportSeries) -> None:
    assert export(series) == []
    save(series, ZERO, email="new@example.org")
    delete(series.recipient.tenant, ONE)
    save(series, TWO, email="two@example.org")

    assert export(series) == ["000001,,gone", "000000,new@example.org,changed", "000002,two@example.org,new"]
    assert export(series) == []
    assert find_violations() == []


def test_suppressed_contact_is_sent_once_as_a_removal_row(series: ExportSeries) -> None:
    suppress(series.recipient.tenant, external_id=ONE)

    assert export(series) == ["000001,,gone"]
    assert export(series) == []


def test_delta_identifies_a_removed_contact_only_by_its_key(series: ExportSeries) -> None:
    columns = (
        {"value": "acme", "header": "Source", "format": "constant"},
        {"field": "email", "format": "sha256"},
        {"field": "phone", "format": "e164"},
        MARKER | {"value": "+%/~/-%"},
    )
    series.change_contract(columns=columns, key_column="phone", quote_all=True, line_end="crlf", header_record="{rows}")
    save(series, ONE, phone="030 1234567", country="DE")
    export(series)
    series.change_contract(filters=[{"field": "country", "operator": "empty"}])

    assert series.path(series.deliver()).read_bytes() == b'1\r\n"acme","","+49301234567","-%"\r\n'


def test_delta_omits_removals_if_the_contract_says_so(series: ExportSeries) -> None:
    series.change_contract(columns=("external_id", "email"), omit_removals=True)
    delete(series.recipient.tenant, ONE)

    assert export(series) == ["000000,person0@example.org"]


def test_delta_resolves_duplicate_keys_by_lowest_contact_number(
    series: ExportSeries,
) -> None:
    series.change_contract(key_column="email")
    save(series, ONE, email="person0@example.org")
    save(series, TWO, email="")
    assert export(series) == ["000000,person0@example.org,new"]
    counts = AuthorizedFile.objects.get(job=last_job()).counts
    assert (counts["selected"], counts["duplicate_keys"], counts["empty_keys"]) == (3, 1, 1)

    delete(series.recipient.tenant, ZERO)

    assert export(series) == ["000001,person0@example.org,changed"]


def test_delta_is_held_if_it_would_remove_all_contacts(series: ExportSeries) -> None:
    series.change_contract(send_empty=False, max_removed_percent=20)
    assert export(series) == []
    delete(series.recipient.tenant)

    held = series.run()

    assert recover().returned == 1
    findings = [(each["check"], each["value"], each["reference"]) for each in Hold.objects.get(job_id=held.id).findings]
    assert findings == [("no_contacts", 0, 0), ("many_removals", 2, 2)]
    cancel(held)
    save(series, ZERO, email="person0@example.org")
    save(series, ONE, email="person1@example.org")
    assert export(series) == []


def test_delta_rows_are_sent_again_after_an_unknown_outcome(series: ExportSeries) -> None:
    save(series, ONE, email="new@example.org")
    save(series, TWO, email="two@example.org")
    series.run_and_lose_file()
    assert export(series) == ["000001,new@example.org,changed", "000002,two@example.org,new"]

    save(series, ONE, email="brief@example.org")
    save(series, "brief")
    series.run_and_lose_file()
    save(series, ONE, email="new@example.org")
    delete(series.recipient.tenant, "brief")

    assert export(series) == ["brief,,gone", "000001,new@example.org,changed"]


@pytest.mark.parametrize("cause", ["rejection", "correction"])
def test_rows_of_an_unsuccessful_delta_are_sent_again(series: ExportSeries, cause: str) -> None:
    series.change_contract(rejection_name="{name}.nak")
    save(series, ZERO, email="new@example.org")
    delete(series.recipient.tenant, ONE)
    lines = export(series)
    disputed = last_job()
    assert export(series) == []

    if cause == "rejection":
        respond(series, disputed, ".nak")
    else:
        assert decisions.correct(disputed) is DecisionResult.RECORDED

    assert export(series) == lines
    assert export(series) == []


def test_correcting_a_failed_delta_to_completed_updates_the_baseline(series: ExportSeries) -> None:
    save(series, TWO)
    failed = series.run_and_lose_file()
    assert decisions.reconcile(failed, Status.FAILED) is DecisionResult.RECORDED
    delete(series.recipient.tenant, TWO)
    assert export(series) == []

    transitions.append_evidence(failed, decisions.build_partner_statement(failed))
    assert decisions.correct(reload(failed), Status.COMPLETED) is DecisionResult.RECORDED

    assert export(series) == ["000002,,gone"]


def test_delta_is_rebuilt_if_its_key_format_changes_during_the_build(series: ExportSeries) -> None:
    series.change_contract(columns=("email", MARKER), key_column="email")
    export(series)
    delete(series.recipient.tenant, ONE)
    with paused_at("authorize.before") as pause:
        worker = series.local_worker.start(job := ExportFactory.create(destination=series.recipient.destination))
        pause.wait()
        series.change_contract(columns=({"field": "email", "format": "sha256"}, MARKER))
    assert worker.result(60)
    assert recover().returned == 1

    content = series.path(series.deliver(job)).read_text()

    assert content == f"{hashlib.sha256(b'person0@example.org').hexdigest()},new\n"
    assert find_violations() == []


@pytest.mark.parametrize(
    ("choice", "expected"),
    [
        (BaselineChoice.SAME_LIST, "000001,,gone\n000000,person0@example.org,changed\n"),
        (BaselineChoice.NEW_LIST, "000000,person0@example.org,new\n"),
    ],
)
def test_delta_contains_all_contacts_after_the_folder_is_changed(
    series: ExportSeries, choice: BaselineChoice, expected: str
) -> None:
    (live := series.recipient.inbox / "live").mkdir()
    series.change_contract(baseline=choice, folder="/live")
    delete(series.recipient.tenant, ONE)

    series.deliver()

    assert [file.read_text() for file in live.iterdir()] == [expected]


def test_full_resend_is_repeated_after_a_failure(series: ExportSeries) -> None:
    run_as("api", resend_all, series.recipient.destination.id)
    assert decisions.reconcile(series.run_and_lose_file(), Status.FAILED) is DecisionResult.RECORDED

    assert len(export(series)) == 2
    assert export(series) == []


def test_delta_contains_all_contacts_after_a_column_header_is_changed(series: ExportSeries) -> None:
    series.change_contract(columns=({"field": "external_id", "header": "ID"}, "email", MARKER), key_column="ID")

    assert export(series) == ["000000,person0@example.org,changed", "000001,person1@example.org,changed"]


def test_late_commit_is_included_in_the_next_delta(series: ExportSeries) -> None:
    with psycopg.connect(**connection.get_connection_params()) as late:
        late.execute("UPDATE contacts SET originals[1] = 'late@example.org' WHERE external_id = '000000'")
        save(series, ONE, email="soon@example.org")
        assert export(series) == ["000001,soon@example.org,changed"]
    assert export(series) == ["000000,late@example.org,changed"]


def test_retention_deletes_unneeded_rows_from_the_delta_baseline(series: ExportSeries) -> None:
    for number in range(4):
        save(series, ONE, email=f"{number}@example.org")
        export(series)
    export(series)
    run_as("retention", remove_expired)
    assert (DeltaRow.objects.count(), DeltaFile.objects.count()) == (2, 2)

    series.change_contract(only_changes=False, key_column="", columns=["email"])
    run_as("retention", remove_expired)

    assert (DeltaRow.objects.count(), DeltaFile.objects.count()) == (0, 0)


def test_baseline_keeps_an_erased_contact_until_the_partner_acknowledges_removal(
    series: ExportSeries,
) -> None:
    series.change_contract(acknowledgment_name="{name}.ack", rejection_name="{name}.nak")
    number = Contact.objects.get(external_id=ONE).id
    pending = [series.recipient.destination.id]
    delete(series.recipient.tenant, ONE)
    series.run_and_lose_file()
    for response in (".nak", ".ack"):
        assert erase_keys(number) == pending
        assert export(series) == ["000001,,gone"]
        assert erase_keys(number) == pending
        respond(series, last_job(), response)

    assert erase_keys(number) == []
    assert [row.key for row in DeltaRow.objects.all()] == [ZERO]
    assert export(series) == []


def test_erasure_can_skip_waiting_for_a_delta_acknowledgment(
    series: ExportSeries,
) -> None:
    number = Contact.objects.get(external_id=ONE).id
    delete(series.recipient.tenant, ONE)

    assert erase_keys(number, series.recipient.destination.id) == []
    assert [row.key for row in DeltaRow.objects.all()] == [ZERO]


@pytest.mark.parametrize("steps", [15, pytest.param(40 * SCALE, marks=pytest.mark.soak)])
def test_deltas_keep_the_partner_in_sync_despite_random_failures(series: ExportSeries, steps: int) -> None:
    """The partner's contact list must stay correct even if some delta files do not arrive.

    At random, each delivery either completes or has an unknown outcome, which may be reconciled later.
    """
    rng = random.Random(SEED)  # noqa: S311 - reproducible test data
    at_partner = {ZERO: "person0@example.org", ONE: "person1@example.org"}
    unknown: list[tuple[ExportJob, bool]] = []
    for step in range(steps):
        for number in rng.sample(range(8), 3):
            if rng.random() < 0.3:
                delete(series.recipient.tenant, f"{number:06}")
            else:
                save(series, f"{number:06}", email=f"{rng.randrange(3)}@example.org")
        lines = export(series)
        job = last_job()
        has_arrived = rng.random() < 0.6
        is_known = rng.random() < 0.5
        if has_arrived:
            at_partner |= {key: "" if marker == "gone" else email for key, email, marker in csv.reader(lines)}
        if has_arrived and is_known:
            expected = {contact.external_id: contact.values["email"] for contact in Contact.objects.all()}
            assert {key: email for key, email in at_partner.items() if email} == expected, step
        else:
            ExportJob.objects.filter(id=job.id).update(status=Status.OUTCOME_UNKNOWN)
            unknown.append((job, has_arrived))
        if unknown and rng.random() < 0.5:
            job, has_arrived = unknown.pop(rng.randrange(len(unknown)))
            status = Status.COMPLETED if has_arrived else Status.FAILED
            assert decisions.reconcile(reload(job), status) is DecisionResult.RECORDED


def test_delta_is_resent_if_its_rejection_is_discovered_late(
    series: ExportSeries,
) -> None:
    series.change_contract(rejection_name="{name}.nak", acknowledgment_hours=24)
    save(series, TWO)
    lines = export(series)
    series.path(last_job(), ".nak").touch()
    ExportJob.objects.update(delivery_authorized_at=F("delivery_authorized_at") - timedelta(hours=48))
    Destination.objects.update(polled_at=last_job().delivery_authorized_at)  # as after a pause of two days

    run_as("acknowledger", poll_due_destinations)

    assert export(series) == lines
