"""Tests for the recovery of attempts whose lease has expired.

The recovery job determines each outcome by reading the recorded evidence and checking the partner's
server (invariant I6). The tests also cover server and database errors.
"""

import json
from collections.abc import Callable, Iterator
from io import StringIO
from typing import Any
from unittest.mock import Mock

import psycopg
import pytest
from django.core.management import call_command
from django.db import connections

from config.dev.partner import PartnerAccount
from exports.delivery.evidence import Found, HistoryLost, LaterCheck, Reply, StatResult
from exports.models import DatabaseRewind, Destination, DestinationContract, ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_evidence
from exports.states import Authorization, EventKind, Status
from exports.support import failpoints
from exports.transports.sftp import transport
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.terms import ExistenceCheck
from reconciliation import recovery, remote_file_checks
from reconciliation.managers import OutcomeManager
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES, CONTENT
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.queries import get_contract_version, get_event_kinds, get_wake_up_ids, reload
from tests.support.recovery import recover
from tests.support.rewinds import rewind_database
from tests.support.sftp.silent_server import SilentServer
from tests.support.transitions import (
    about_to_publish,
    append_evidence,
    authorize,
    claim,
    expire_lease,
    finish,
    published,
)
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, lock_export_row

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def crash_before_publish(destination: Destination, **file: Any) -> ExportJob:
    """Return an export whose worker died just before publishing the file.

    The worker had already recorded the `AboutToPublish` evidence.
    """
    job = ExportFactory.create(destination=destination, delivering=True, **file)
    append_evidence(job, about_to_publish(job))
    return job


def put_file(account: PartnerAccount, job: ExportJob, content: bytes = CONTENT) -> None:
    (account.directory / str(job.expected_file_name)).write_bytes(content)


def get_check_results(job: ExportJob) -> list[Found]:
    records = [each for each in load_evidence(job) if isinstance(each, LaterCheck)]
    return [stat.found for record in records for stat in record.files.values()]


# Verdicts


def test_recovery_completes_an_export_if_the_file_is_on_the_server(
    reachable: Destination, partner: PartnerAccount
) -> None:
    job = crash_before_publish(reachable)
    put_file(partner, job)
    expire_lease(job)

    assert recover().completed == 1
    assert (reload(job).status, get_check_results(job)) == (Status.COMPLETED, [Found.PRESENT])
    written = ExportAttemptEvent.objects.filter(job_id=job.id, kind__in=["DeliveryEvidence", "ResolvedByRecovery"])
    observers = list(written.order_by("id").values_list("observed_by", flat=True))
    assert observers[1:] == [observers[1]] * 2
    assert str(observers[1]).startswith("recovery:")


def test_recovery_skips_the_remote_check_if_delivery_is_already_proven(destination: Destination) -> None:
    job = crash_before_publish(destination)
    append_evidence(job, published(job))
    expire_lease(job)

    assert recover().completed == 1
    assert (reload(job).status, get_check_results(job)) == (Status.COMPLETED, [])


@pytest.mark.parametrize("content", [None, CONTENT + b"more"])
def test_outcome_stays_unknown_if_the_remote_file_is_missing_or_different(
    reachable: Destination, partner: PartnerAccount, content: bytes | None
) -> None:
    job = crash_before_publish(reachable)
    if content is not None:
        put_file(partner, job, content)
    expire_lease(job)

    assert recover().outcome_unknown == 1
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert get_check_results(job) == [Found.PRESENT if content else Found.ABSENT]


def test_recovery_treats_a_refused_rename_as_an_unknown_outcome(
    destination: Destination,
) -> None:
    job = crash_before_publish(destination)
    append_evidence(job, published(job, Reply.REFUSED, StatResult(found=Found.ABSENT)))
    expire_lease(job, seconds=10_000)

    assert recover().outcome_unknown == 1


def test_recovery_does_not_mistake_the_original_file_for_the_replacement_file(
    reachable: Destination, partner: PartnerAccount
) -> None:
    original = finish(crash_before_publish(reachable), Status.OUTCOME_UNKNOWN)
    job = ExportFactory.create(original=original)
    claim(job, reachable)
    assert authorize(reload(job), reachable) is Authorization.AUTHORIZED
    append_evidence(reload(job), about_to_publish(reload(job), before=Found.PRESENT))
    put_file(partner, original)
    expire_lease(job)

    assert recover().outcome_unknown == 1


def test_recovery_skips_existence_checks_if_the_contract_forbids_them(
    reachable: Destination,
) -> None:
    destination = DestinationFactory.create(
        approved=True,
        tenant=reachable.tenant,
        terms={"existence_check": ExistenceCheck.NOT_ALLOWED, "accepted_is_delivered": True},
    )
    job = crash_before_publish(destination)
    expire_lease(job)

    assert (recover().outcome_unknown, get_check_results(job)) == (1, [])


def test_recovery_uses_the_contract_that_was_active_at_claim_time(
    reachable: Destination, partner: PartnerAccount
) -> None:
    job = crash_before_publish(reachable)
    put_file(partner, job)
    ContractFactory.create(destination=reachable, active=True)  # The new server is unreachable.
    expire_lease(job)

    assert recover().completed == 1


def test_recovery_reports_an_unknown_outcome_if_the_contract_is_invalid(destination: Destination) -> None:
    DestinationContract.objects.filter(id=get_contract_version(destination).id).update(terms={})
    job = crash_before_publish(destination)
    expire_lease(job)

    assert recover().outcome_unknown == 1
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.RESOLVED_BY_RECOVERY)
    assert "cannot be read" in str(event.detail)


def test_restore_casts_doubt_only_on_a_delivery_that_was_authorized_before_it(destination: Destination) -> None:
    earlier = ExportFactory.create(destination=destination, delivering=True)
    later = ExportFactory.create(destination=destination, delivering=True)
    # A restore freezes all exports until it is reviewed, so it is moved between the two afterwards.
    rewind_database()
    DatabaseRewind.objects.update(detected_at=later.created_at)
    expire_lease(earlier, later, seconds=10_000)

    recover()

    assert (reload(earlier).status, reload(later).status) == (Status.OUTCOME_UNKNOWN, Status.FAILED)


def test_recovery_records_a_restore_only_once_while_it_waits(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, delivering=True)
    rewind_database()
    expire_lease(job)

    assert (recover().waiting, recover().waiting) == (1, 1)
    assert load_evidence(job) == (HistoryLost(),)


# Unresponsive servers


def test_recovery_waits_a_limited_time_for_an_unreachable_server(destination: Destination, settings: Any) -> None:
    locked = crash_before_publish(destination)  # It stays overdue, which must not shorten the wait of another export.
    waiting = crash_before_publish(destination)
    overdue = crash_before_publish(destination)
    expire_lease(waiting, seconds=settings.EXPORTS.resolve_after_seconds - 30)
    expire_lease(locked, overdue, seconds=settings.EXPORTS.resolve_after_seconds + 1)

    with lock_export_row(locked):
        recovered = recover()

    assert (recovered.waiting, recovered.outcome_unknown) == (1, 1)
    assert (reload(waiting).status, reload(overdue).status) == (Status.DELIVERING, Status.OUTCOME_UNKNOWN)


def test_recovery_checks_the_server_even_if_the_lease_expired_long_ago(
    reachable: Destination, partner: PartnerAccount
) -> None:
    job = crash_before_publish(reachable)
    put_file(partner, job)
    expire_lease(job, seconds=10_000)

    assert recover().completed == 1


def test_recovery_uses_evidence_added_while_it_checks_the_server(reachable: Destination) -> None:
    job = crash_before_publish(reachable)
    expire_lease(job)
    failpoints.arm("recover.stat.after", lambda: append_evidence(job, published(job)))

    assert recover().completed == 1
    assert get_check_results(job) == [Found.ABSENT]  # The partner had already collected the file.


@pytest.fixture
def silent() -> Iterator[SilentServer]:
    with SilentServer() as partner:
        yield partner


@pytest.fixture
def hanging(silent: SilentServer, monkeypatch: pytest.MonkeyPatch) -> Destination:
    """Return a destination whose server never responds.

    Also shorten the time that the recovery job waits for partners' servers.
    """
    monkeypatch.setattr(remote_file_checks, "MAX_WAIT_SECONDS", 1.0)
    return DestinationFactory.create(
        approved=True, contract__password="unused", terms={"port": silent.port, "timeout_seconds": 300}
    )


def test_unresponsive_server_does_not_block_recovery_of_other_exports(
    reachable: Destination,
    partner: PartnerAccount,
    hanging: Destination,
    silent: SilentServer,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def check_remote_files(jobs: list[ExportJob], observed_by: str) -> None:
        remote_file_checks.check_remote_files(jobs, observed_by)
        # The shortened wait is meant only for the server that hangs.
        if thread := remote_file_checks._threads.get(reachable.id):
            thread.join(WAIT_TIMEOUT_SECONDS)
        assert silent.called.wait(WAIT_TIMEOUT_SECONDS)

    monkeypatch.setattr(recovery, "check_remote_files", check_remote_files)
    stuck = crash_before_publish(hanging)
    delivered = crash_before_publish(reachable)
    built = ExportFactory.create(destination=reachable, running=True)
    put_file(partner, delivered)
    expire_lease(stuck, seconds=60)
    expire_lease(delivered, built)

    first = recover()
    second = recover()

    assert (first.completed, first.requeued, first.waiting, second.waiting) == (1, 1, 1, 1)
    assert len(silent.connections) == 1


def test_no_transaction_is_open_while_recovery_checks_the_partner_server(
    hanging: Destination, silent: SilentServer
) -> None:
    expire_lease(crash_before_publish(hanging))
    recovering = BackgroundCall(recover)
    assert silent.called.wait(10)

    with session("default") as owner:
        transactions = owner.execute(
            "SELECT state FROM pg_stat_activity WHERE usename = 'exports_worker' AND xact_start IS NOT NULL"
        ).fetchall()

    assert transactions == []
    assert recovering.result().waiting == 1


def test_recovery_opens_one_connection_per_destination(
    reachable: Destination, partner: PartnerAccount, monkeypatch: pytest.MonkeyPatch
) -> None:
    opened = Mock(side_effect=open_session)
    monkeypatch.setattr(transport, "open_session", opened)
    jobs = [crash_before_publish(reachable) for _ in range(8)]
    for job in jobs:
        put_file(partner, job)
    expire_lease(*jobs)

    assert (recover().completed, opened.call_count) == (len(jobs), 1)


# Concurrency and database errors


def test_concurrent_recovery_jobs_requeue_each_expired_attempt_only_once(destination: Destination) -> None:
    jobs = ExportFactory.create_batch(20, destination=destination, running=True)
    expire_lease(*jobs)

    recovered = [each.result() for each in [BackgroundCall(recover) for _ in range(2)]]

    assert sum(each.requeued for each in recovered) == len(jobs)
    assert {tuple(get_event_kinds(job)) for job in jobs} == {("Claimed", "RequeuedByRecovery")}
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_recovery_skips_exports_while_they_are_locked(destination: Destination) -> None:
    held = ExportFactory.create_batch(3, destination=destination, running=True)
    free = ExportFactory.create(destination=destination, running=True)
    expire_lease(*held, seconds=60)
    expire_lease(free)
    with session("api") as api, api.transaction():
        for job in held:
            run_statement(api, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        recovered = recover()

    assert (recovered.skipped, recovered.requeued) == (len(held), 1)
    assert recover().requeued == len(held)


def test_recovery_continues_with_the_next_export_after_a_transient_error(
    destination: Destination, admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    stuck = ExportFactory.create(destination=destination, running=True)
    free = ExportFactory.create(destination=destination, running=True)
    expire_lease(stuck, seconds=60)
    expire_lease(free)
    monkeypatch.setattr(recovery, "LOCK_TIMEOUT_MS", 60_000)
    with session("worker") as worker:
        worker.autocommit = False
        run_statement(worker, "renew_lease", job_id=stuck.id, attempt_id=stuck.attempt_id, lease_seconds=60.0)
        recovering = BackgroundCall(recover)
        waiting = wait_until_blocked_by(worker)
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_cancel_backend(%s)", [waiting])
        recovered = recovering.result()
        worker.rollback()

    assert (recovered.skipped, recovered.requeued, recovered.failed) == (1, 1, 0)


def test_recovery_continues_with_other_exports_after_a_permanent_error(
    destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    broken = ExportFactory.create(destination=destination, running=True)
    free = ExportFactory.create(destination=destination, running=True)
    expire_lease(broken, seconds=60)
    expire_lease(free)
    requeue = OutcomeManager.requeue

    def refuse_one(self: Any, **params: Any) -> Any:
        params["max_attempts"] = "none" if params["job_id"] == broken.id else params["max_attempts"]
        return requeue(self, **params)

    monkeypatch.setattr(OutcomeManager, "requeue", refuse_one)
    recovered = recover()

    assert (recovered.failed, recovered.requeued, recovered.unfinished) == (1, 1, 0)


@pytest.mark.parametrize("point", ["recover.requeued.before", "recover.requeued.after"])
def test_recovery_resumes_after_a_lost_database_connection(
    destination: Destination, admin_url: str, point: str
) -> None:
    jobs = ExportFactory.create_batch(3, destination=destination, running=True)
    expire_lease(*jobs)
    failpoints.arm(point, end_own_session(admin_url))

    assert recover().unfinished == 1
    failpoints.disarm()
    recover()
    assert {tuple(get_event_kinds(job)) for job in jobs} == {("Claimed", "RequeuedByRecovery")}


def end_own_session(admin_url: str) -> Callable[[], None]:
    def terminate_backend() -> None:
        pid = connections["worker"].connection.info.backend_pid
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])

    return terminate_backend


def test_recovery_counts_an_export_as_unfinished_after_reaching_the_time_limit(
    destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    expire_lease(ExportFactory.create(destination=destination, running=True))
    monkeypatch.setattr(recovery, "MAX_RUN_SECONDS", 0.0)

    assert (recover().requeued, recover().unfinished) == (0, 1)


def test_health_page_reports_a_takeover(destination: Destination) -> None:
    expire_lease(ExportFactory.create(destination=destination, running=True))

    recover()

    page = sign_in_as("Export administrators", destination.tenant).get("/admin/health/")
    assert "Took over interrupted exports: 1 queued again." in text_of(page)


def test_recover_command_prints_result_counts(destination: Destination) -> None:
    expire_lease(
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, delivering=True),
    )
    out = StringIO()

    call_command("recover", "--once", stdout=out)

    counts = json.loads(out.getvalue())
    assert (counts["requeued"], counts["not_delivered"], counts["unfinished"]) == (1, 1, 0)
