"""What a recovery run concludes from evidence and from looking at partners (I6), and what it does about trouble."""

import json
import time
from collections.abc import Callable, Iterator
from io import StringIO
from typing import Any
from unittest.mock import Mock

import psycopg
import pytest
from django.core.management import call_command
from django.db import connections

from config.dev.partner import PartnerAccount
from exports import failpoints
from exports.contracts.delivery import ExistenceCheck
from exports.delivery.connections import open_session
from exports.delivery.verdicts.evidence import Found, LaterCheck, Reply, StatResult
from exports.models import Destination, DestinationContract, ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_evidence
from exports.states import Authorization, EventKind, Status
from reconciliation import recovery, remote_file_checks
from reconciliation.managers import OutcomeManager
from tests.support.constants import ALIASES, CONTENT
from tests.support.database.sessions import Background, run, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import get_contract_version, get_event_kinds, get_terms, get_wake_up_ids, reload
from tests.support.recovery import recover
from tests.support.sftp.silent_server import SilentPartner
from tests.support.transitions import (
    about_to_publish,
    append_evidence,
    authorize,
    claim,
    expire_lease,
    finish,
    published,
)

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def announced(destination: Destination, **file: Any) -> ExportJob:
    """Return an export whose worker died right after it recorded that it is about to publish."""
    job = ExportFactory.create(destination=destination, delivering=True, **file)
    append_evidence(job, about_to_publish(job))
    return job


def arrives(account: PartnerAccount, job: ExportJob, content: bytes = CONTENT) -> None:
    (account.directory / str(job.expected_file_name)).write_bytes(content)


def looks_at(job: ExportJob) -> list[Found]:
    records = [each for each in load_evidence(job) if isinstance(each, LaterCheck)]
    return [seen.found for record in records for seen in record.files.values()]


# What it concludes


def test_a_file_found_at_the_partner_completes_an_announced_delivery(
    reachable: Destination, partner: PartnerAccount
) -> None:
    job = announced(reachable)
    arrives(partner, job)
    expire_lease(job)

    assert recover().completed == 1
    assert (reload(job).status, looks_at(job)) == (Status.COMPLETED, [Found.PRESENT])
    written = ExportAttemptEvent.objects.filter(job_id=job.id, kind__in=["DeliveryEvidence", "ResolvedByRecovery"])
    observers = list(written.order_by("id").values_list("observed_by", flat=True))
    assert observers[1:] == [observers[1]] * 2
    assert str(observers[1]).startswith("recovery:")


def test_evidence_that_suffices_completes_it_and_nobody_is_asked(destination: Destination) -> None:
    job = announced(destination)
    append_evidence(job, published(job))
    expire_lease(job)

    assert recover().completed == 1
    assert (reload(job).status, looks_at(job)) == (Status.COMPLETED, [])


@pytest.mark.parametrize("content", [None, CONTENT + b"more"])
def test_a_free_name_and_another_file_leave_the_outcome_unknown(
    reachable: Destination, partner: PartnerAccount, content: bytes | None
) -> None:
    job = announced(reachable)
    if content is not None:
        arrives(partner, job, content)
    expire_lease(job)

    assert recover().outcome_unknown == 1
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert looks_at(job) == [Found.PRESENT if content else Found.ABSENT]


def test_a_refused_rename_is_left_to_people(destination: Destination) -> None:
    job = announced(destination)
    append_evidence(job, published(job, Reply.REFUSED, StatResult(found=Found.ABSENT)))
    expire_lease(job, seconds=10_000)

    assert recover().outcome_unknown == 1


def test_a_replacement_is_not_completed_by_a_file_that_may_be_the_originals(
    reachable: Destination, partner: PartnerAccount
) -> None:
    original = finish(announced(reachable), Status.OUTCOME_UNKNOWN)
    job = ExportFactory.create(original=original)
    claim(job, reachable)
    assert authorize(reload(job), reachable) is Authorization.AUTHORIZED
    append_evidence(reload(job), about_to_publish(reload(job), before=Found.PRESENT))
    arrives(partner, original)
    expire_lease(job)

    assert recover().outcome_unknown == 1


def test_a_partner_that_shows_nothing_is_not_asked(reachable: Destination) -> None:
    destination = DestinationFactory.create(
        approved=True,
        tenant=reachable.tenant,
        terms={"existence_check": ExistenceCheck.NOT_ALLOWED, "accepted_is_delivered": True},
    )
    job = announced(destination)
    expire_lease(job)

    assert (recover().outcome_unknown, looks_at(job)) == (1, [])


def test_a_delivery_is_judged_by_the_contract_of_its_claim(reachable: Destination, partner: PartnerAccount) -> None:
    job = announced(reachable)
    arrives(partner, job)
    elsewhere = get_terms(reachable).model_copy(update={"port": 9}).model_dump(mode="json")
    reachable.active_contract = DestinationContract.objects.create(
        destination=reachable, version=2, terms=elsewhere, reason="moved", created_by="user:test"
    )
    reachable.save()
    expire_lease(job)

    assert recover().completed == 1


def test_a_contract_that_cannot_be_read_leaves_the_outcome_unknown_at_once(destination: Destination) -> None:
    DestinationContract.objects.filter(id=get_contract_version(destination).id).update(terms={})
    job = announced(destination)
    expire_lease(job)

    assert recover().outcome_unknown == 1
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.RESOLVED_BY_RECOVERY)
    assert "cannot be read" in str(event.detail)


# Partners that do not answer


def test_without_an_answer_a_delivery_waits_until_its_time_is_over(destination: Destination, settings: Any) -> None:
    waiting, overdue = announced(destination), announced(destination)
    expire_lease(waiting, seconds=settings.EXPORTS.resolve_after_seconds - 30)
    expire_lease(overdue, seconds=settings.EXPORTS.resolve_after_seconds + 1)

    recovered = recover()

    assert (recovered.waiting, recovered.outcome_unknown) == (1, 1)
    assert (reload(waiting).status, reload(overdue).status) == (Status.DELIVERING, Status.OUTCOME_UNKNOWN)


def test_a_file_is_found_also_when_recovery_comes_late(reachable: Destination, partner: PartnerAccount) -> None:
    job = announced(reachable)
    arrives(partner, job)
    expire_lease(job, seconds=10_000)

    assert recover().completed == 1


def test_evidence_appended_while_the_partner_is_looked_at_counts(reachable: Destination) -> None:
    job = announced(reachable)
    expire_lease(job)
    failpoints.arm("recover.stat.after", lambda: append_evidence(job, published(job)))

    assert recover().completed == 1
    assert looks_at(job) == [Found.ABSENT]  # the partner had taken the file by then


@pytest.fixture
def silent() -> Iterator[SilentPartner]:
    with SilentPartner() as partner:
        yield partner
    for thread in remote_file_checks._threads.values():
        thread.join(10)  # The thread uses the database, which is emptied next.


@pytest.fixture
def hanging(silent: SilentPartner, monkeypatch: pytest.MonkeyPatch) -> Destination:
    """Return a destination whose partner never answers, for runs that do not wait long."""
    monkeypatch.setattr(remote_file_checks, "WAIT_SECONDS", 1.0)
    return DestinationFactory.create(
        approved=True, contract__password="unused", terms={"port": silent.port, "timeout_seconds": 300}
    )


def test_a_partner_that_hangs_delays_nobody_and_is_asked_once(
    reachable: Destination, partner: PartnerAccount, hanging: Destination, silent: SilentPartner
) -> None:
    stuck, delivered, built = (
        announced(hanging),
        announced(reachable),
        ExportFactory.create(destination=reachable, running=True),
    )
    arrives(partner, delivered)
    expire_lease(stuck, seconds=60)
    expire_lease(delivered, built)

    began = time.monotonic()
    first, second = recover(), recover()

    assert (first.completed, first.requeued, first.waiting, second.waiting) == (1, 1, 1, 1)
    assert time.monotonic() - began < 10
    assert len(silent.connections) == 1


def test_no_session_waits_in_a_transaction_while_a_partner_is_looked_at(
    hanging: Destination, silent: SilentPartner
) -> None:
    expire_lease(announced(hanging))
    recovering = Background(recover)
    assert silent.called.wait(10)

    with session("default") as owner:
        transactions = owner.execute(
            "SELECT state FROM pg_stat_activity WHERE usename = 'exports_worker' AND xact_start IS NOT NULL"
        ).fetchall()

    assert transactions == []
    assert recovering.result().waiting == 1


def test_all_files_at_a_destination_are_looked_at_over_one_connection(
    reachable: Destination, partner: PartnerAccount, monkeypatch: pytest.MonkeyPatch
) -> None:
    opened = Mock(side_effect=open_session)
    monkeypatch.setattr(remote_file_checks, "open_session", opened)
    jobs = [announced(reachable) for _ in range(8)]
    for job in jobs:
        arrives(partner, job)
    expire_lease(*jobs)

    assert (recover().completed, opened.call_count) == (len(jobs), 1)


# Runs


def test_two_runs_at_once_take_each_attempt_over_once(destination: Destination) -> None:
    jobs = [ExportFactory.create(destination=destination, running=True) for _ in range(60)]
    expire_lease(*jobs)

    recovered = [each.result() for each in [Background(recover) for _ in range(2)]]

    assert sum(each.requeued for each in recovered) == len(jobs)
    assert {tuple(get_event_kinds(job)) for job in jobs} == {("Claimed", "RequeuedByRecovery")}
    assert {len(get_wake_up_ids(job)) for job in jobs} == {2}


def test_rows_that_are_locked_are_left_to_the_next_run_and_delay_nobody(destination: Destination) -> None:
    held, free = (
        [ExportFactory.create(destination=destination, running=True) for _ in range(10)],
        ExportFactory.create(destination=destination, running=True),
    )
    expire_lease(*held, seconds=60)
    expire_lease(free)
    with session("api") as api, api.transaction():
        for job in held:
            run(api, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        recovered = recover()

    assert (recovered.skipped, recovered.requeued) == (len(held), 1)
    assert recover().requeued == len(held)


@pytest.mark.parametrize("refusal", ["statement cancelled", "serialization failure"])
def test_a_refusal_that_passes_skips_that_attempt_alone(
    destination: Destination, refusal: str, admin_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    stuck, free = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, running=True),
    )
    expire_lease(stuck, seconds=60)
    expire_lease(free)
    monkeypatch.setattr(recovery, "LOCK_TIMEOUT_MS", 60_000)
    if refusal == "serialization failure":
        failpoints.arm("recover.requeued.before", _read_repeatably)
    with session("worker") as worker:
        worker.autocommit = False
        run(worker, "renew_lease", job_id=stuck.id, attempt_id=stuck.attempt_id, lease_seconds=60.0)
        recovering = Background(recover)
        waiting = wait_until_blocked_by(worker)
        if refusal == "statement cancelled":
            with psycopg.connect(admin_url, autocommit=True) as admin:
                admin.execute("SELECT pg_cancel_backend(%s)", [waiting])
        else:
            worker.commit()
        recovered = recovering.result()
        worker.rollback()

    assert (recovered.skipped, recovered.requeued, recovered.failed) == (1, 1, 0)


def _read_repeatably() -> None:
    with connections["worker"].cursor() as cursor:
        cursor.execute("SET default_transaction_isolation = 'repeatable read'")


def test_a_refusal_for_good_is_counted_and_stops_nothing_else(
    destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    broken, free = (
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, running=True),
    )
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
def test_a_lost_database_ends_the_run_and_the_next_one_does_the_rest(
    destination: Destination, admin_url: str, point: str
) -> None:
    jobs = [ExportFactory.create(destination=destination, running=True) for _ in range(3)]
    expire_lease(*jobs)
    failpoints.arm(point, end_own_session(admin_url))

    assert recover().unfinished == 1
    failpoints.disarm()
    recover()
    assert {tuple(get_event_kinds(job)) for job in jobs} == {("Claimed", "RequeuedByRecovery")}


def end_own_session(admin_url: str) -> Callable[[], None]:
    def end() -> None:
        pid = connections["worker"].connection.info.backend_pid
        with psycopg.connect(admin_url, autocommit=True) as admin:
            admin.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])

    return end


def test_a_run_without_time_left_says_that_attempts_are_left(
    destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    expire_lease(ExportFactory.create(destination=destination, running=True))
    monkeypatch.setattr(recovery, "RUN_SECONDS", 0.0)

    assert (recover().requeued, recover().unfinished) == (0, 1)


def test_recover_once_prints_its_counts(destination: Destination) -> None:
    expire_lease(
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, delivering=True),
    )
    out = StringIO()

    call_command("recover", "--once", stdout=out)

    counts = json.loads(out.getvalue())
    assert (counts["requeued"], counts["not_delivered"], counts["unfinished"]) == (1, 1, 0)
