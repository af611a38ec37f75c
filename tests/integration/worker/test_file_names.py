"""Tests for file name patterns and sequence numbers.

An export and its replacements share one delivery key, and must also share one file name (invariant I8).
"""

import secrets
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
from django.db import IntegrityError

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.actions import run_schedules
from exports.actions.change_terms import Changed, TermsEdit, change_terms
from exports.actions.create_export import Created
from exports.actions.create_replacement import ReplacementRefused
from exports.contracts.contract import Contract
from exports.files.names import advance_sequence, reserve_name
from exports.models import ExportJob, ExportRejection, FileName, RewindScan
from exports.queue import replacements
from exports.states import Status, derive_delivery_key
from reconciliation.polling import poll_due_destinations
from tests.support import decisions
from tests.support.audit import find_violations
from tests.support.console.pages import signed_in
from tests.support.constants import ALIASES
from tests.support.export_series import ExportSeries
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory, ScheduleFactory, UserFactory
from tests.support.queries import get_attempt_id, reload
from tests.support.recovery import recover
from tests.support.rewinds import finish_review, rewind_database
from tests.support.roles import run_as
from tests.support.selections import GermanPartner
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

DAILY = "c_{yyyy}{mm}{dd}_{nnn}.csv"
CREATED_AT = datetime(2026, 1, 31, 23, 30, 5, tzinfo=UTC)


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    return ExportSeries(partner, local_worker, file_name="c_{nn}.csv")


@pytest.fixture
def other_account(stack: Stack) -> PartnerAccount:
    return stack.partner.add_account(f"other-{secrets.token_hex(4)}")


def deliver_created_at(series: ExportSeries, created_at: datetime = CREATED_AT) -> str:
    job = ExportFactory.create(destination=series.recipient.destination)
    ExportJob.objects.filter(id=job.id).update(created_at=created_at)
    path = series.path(series.deliver(job))
    assert path.exists()
    return path.name


def replace_export(job: ExportJob) -> ExportJob:
    result = decisions.request_replacement(reload(job))
    assert isinstance(result, Created), result
    return result.job


def test_file_name_uses_the_configured_pattern_and_time_zone(series: ExportSeries) -> None:
    names = {
        "people.csv": "people.csv",
        "c_{yyyy}-{mm}-{dd}.csv": "c_2026-02-01.csv",
        "c_{yy}{mm}{dd}_{hh}{mi}{ss}.csv": "c_260201_003005.csv",
        "c_{unix}.csv": "c_1769902205.csv",
        DAILY: "c_20260201_001.csv",
    }
    for pattern, name in names.items():
        series.change_contract(file_name=pattern, time_zone="Europe/Berlin")
        assert deliver_created_at(series) == name
    assert find_violations() == []


def test_numbering_restarts_daily_if_file_names_include_the_date(series: ExportSeries) -> None:
    tomorrow = CREATED_AT + timedelta(days=1)
    assert [deliver_created_at(series, at) for at in (CREATED_AT, tomorrow)] == ["c_01.csv", "c_02.csv"]

    series.change_contract(file_name=DAILY)

    names = [deliver_created_at(series, at) for at in (CREATED_AT, tomorrow, CREATED_AT)]
    assert names == ["c_20260131_001.csv", "c_20260201_001.csv", "c_20260131_002.csv"]


def test_contract_change_does_not_restart_file_numbering(series: ExportSeries, other_account: PartnerAccount) -> None:
    series.change_contract(file_name=DAILY)
    assert deliver_created_at(series) == "c_20260131_001.csv"
    series.change_contract(other_account)
    assert deliver_created_at(series) == "c_20260131_002.csv"
    series.change_contract(file_name=f"new_{DAILY}")
    assert deliver_created_at(series) == "new_c_20260131_003.csv"


def test_old_acknowledgment_is_ignored_after_the_sftp_account_changes(
    series: ExportSeries, other_account: PartnerAccount
) -> None:
    series.change_contract(file_name=DAILY, acknowledgment_name="{name}.ack", acknowledgment_completes=True)
    collected = series.deliver()
    series.path(collected).rename(series.path(collected, ".ack"))
    series.poll()
    series.change_contract(other_account)
    series.path(collected, ".ack").touch()  # as if both users had the same folder

    lost = series.run_and_lose_file()
    series.poll()

    assert lost.expected_file_name != collected.expected_file_name
    assert reload(lost).status == Status.OUTCOME_UNKNOWN


def test_scheduled_export_uses_its_due_time_in_the_file_name(series: ExportSeries) -> None:
    series.change_contract(file_name="c_{unix}.csv")
    due_at = datetime.now(UTC) - timedelta(minutes=30)
    ScheduleFactory.create(
        destination=series.recipient.destination, cron_line="0 0 29 2 *", time_zone="UTC", next_run_at=due_at
    )
    run_as("api", run_schedules.run)

    series.deliver(ExportJob.objects.get())

    assert series.recipient.list_files() == [f"c_{int(due_at.timestamp())}.csv"]


def test_concurrent_exports_get_consecutive_sequence_numbers(series: ExportSeries) -> None:
    jobs = [ExportFactory.create(destination=series.recipient.destination) for _ in range(4)]
    workers = [series.local_worker.start(job) for job in jobs]

    assert all(worker.result(60) for worker in workers)
    assert series.recipient.list_files() == ["c_01.csv", "c_02.csv", "c_03.csv", "c_04.csv"]


@pytest.mark.parametrize("pattern", ["c_{nn}.csv", "c_0{n}.csv"])
def test_destinations_use_distinct_file_names_in_a_shared_folder(series: ExportSeries, pattern: str) -> None:
    other = DestinationFactory.create(tenant=series.recipient.tenant)
    ContractFactory.create(destination=other, account=series.account, active=True, terms={"file_name": pattern})
    series.path(series.deliver()).unlink()

    series.deliver(ExportFactory.create(destination=other))

    assert series.recipient.list_files() == ["c_02.csv"]


def test_name_of_a_delivered_file_stays_reserved(series: ExportSeries) -> None:
    series.deliver()
    names = FileName.objects.using("worker")
    assert (names.update(is_consumed=False), names.all().delete()[0]) == (0, 0)
    taken = FileName.objects.values().get() | {"id": None, "job_id": None, "number": 9}
    for change in ({"location": "elsewhere"}, {"destination_id": DestinationFactory.create().id}):
        with pytest.raises(IntegrityError):
            FileName.objects.create(**taken | change)


def test_export_keeps_its_reserved_sequence_number_after_a_takeover(series: ExportSeries) -> None:
    job = ExportFactory.create(destination=series.recipient.destination, running=True)
    contract = Contract.model_validate(series.recipient.contract.terms)
    assert run_as("worker", reserve_name, job, get_attempt_id(job), contract, job.created_at) == "c_01.csv"
    expire_lease(job)
    assert recover().requeued == 1

    assert series.deliver().expected_file_name == "c_02.csv"
    assert series.deliver(job).expected_file_name == "c_01.csv"


def test_queued_export_gets_its_file_name_from_the_current_contract(series: ExportSeries) -> None:
    stays = ExportFactory.create(destination=series.recipient.destination)
    moves = ExportFactory.create(destination=series.recipient.destination)
    series.change_contract(file_name="new_{n}.csv")
    other = DestinationFactory.create(tenant=series.recipient.tenant)
    ContractFactory.create(destination=other, account=series.account, active=True, terms={"file_name": "other_{n}.csv"})
    edit = TermsEdit(
        tenant_id=moves.tenant_id, job_id=moves.id, destination_id=other.id, expected_version=1, changed_by="user:ann"
    )
    assert run_as("api", change_terms, edit) == Changed(2)

    series.deliver(stays)
    series.deliver(moves)

    assert series.recipient.list_files() == ["new_1.csv", "other_1.csv"]


def test_sequence_number_never_decreases(series: ExportSeries) -> None:
    contract = Contract.model_validate(series.recipient.contract.terms)
    for next_number in (8, 8, 3):
        advance_sequence(series.recipient.destination.id, contract, date(2026, 1, 31), next_number)

    assert series.deliver().expected_file_name == "c_08.csv"


def test_replacement_keeps_the_file_name_even_if_the_sftp_account_changes(
    series: ExportSeries, other_account: PartnerAccount
) -> None:
    with series.freeze() as original:
        series.change_contract(other_account, file_name="new_{nnn}.csv")
        series.deliver(replace_export(original))

    assert [file.name for file in other_account.directory.iterdir()] == ["c_01.csv"]
    assert series.recipient.list_files() == []
    assert find_violations() == []


@pytest.mark.soak_except("change2-The*", "change3-The*")
@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"host": "localhost"}, replacements.MOVED),
        ({"folder": "/new"}, replacements.MOVED),
        ({"compression": "gzip"}, replacements.REPACKAGED),
        ({"layout": "workbook", "file_name": "c_{nn}.xlsx"}, replacements.LAYOUT_CHANGED),
        ({"file_name": "people.csv"}, replacements.SEQUENTIAL),
    ],
)
def test_replacement_is_refused_after_an_incompatible_contract_change(
    series: ExportSeries, change: dict[str, Any], reason: str
) -> None:
    original = series.run_and_lose_file()
    replacement = replace_export(original)
    with paused_at("authorize.before") as pause:
        worker = series.local_worker.start(replacement)
        pause.wait()
        series.change_contract(**change)
    assert worker.result(60)
    assert recover().returned == 1

    assert series.run(replacement).status == Status.REJECTED
    assert ExportRejection.objects.get().reasons == [reason]
    assert decisions.request_replacement(reload(original)) == ReplacementRefused(reason)
    assert series.recipient.list_files() == []


@pytest.mark.soak_except("{export}-{key}.csv")
@pytest.mark.parametrize("pattern", ["{export}-{key}.csv", "{export}_{n}.csv"])
def test_file_is_named_after_its_export_and_so_is_its_replacement(
    partner: PartnerAccount, local_worker: LocalWorker, pattern: str
) -> None:
    german = GermanPartner(partner, local_worker)
    german.change_contract(file_name=pattern)

    with german.freeze(job=german.create(name="Spring appeal")) as original:
        german.deliver(replace_export(original))
    second = german.deliver(german.create(name="Spring appeal"))

    assert set(german.recipient.list_files()) == {
        pattern.format(export="spring-appeal", key=original.delivery_key, n=1),
        pattern.format(export="spring-appeal", key=second.delivery_key, n=2),
    }
    assert find_violations() == []


def test_named_file_is_found_after_a_restore(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    german = GermanPartner(partner, local_worker)
    german.change_contract(file_name="{export}-{key}.csv", acknowledgment_name="ok-{name}")
    recorded = german.deliver(german.create(name="Test"))
    (partner.directory / f"ok-{recorded.expected_file_name}").touch()
    lost = f"cafe-2027-{german.create(name='Café 2027').delivery_key}.csv"
    (partner.directory / lost).touch()

    rewind_database()
    run_as("acknowledger", poll_due_destinations)

    assert RewindScan.objects.get().files == [lost]


@pytest.mark.parametrize("lost_name", ["spring", "easter"])
def test_lost_export_is_not_sent_again_under_another_name(
    partner: PartnerAccount, local_worker: LocalWorker, lost_name: str
) -> None:
    german = GermanPartner(partner, local_worker)
    german.change_contract(file_name="{export}-{key}.csv")
    job_id = uuid4()
    lost = f"{lost_name}-{derive_delivery_key(job_id)}.csv"
    (partner.directory / lost).write_text("external_id\nann\n")
    rewind_database()
    run_as("acknowledger", poll_due_destinations)
    assert finish_review(signed_in(UserFactory.create(is_superuser=True))).status_code == 302

    german.run(german.create(id=str(job_id), name="Spring"))

    assert german.recipient.list_files() == [lost]
