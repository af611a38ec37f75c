"""The sequences of faults that doubled a file or proved something false up to 2.5, on a real SFTP server."""

import shutil
import signal
from contextlib import suppress
from typing import Any

import pytest
from django.db import OperationalError

from exports.models import ExportAttemptEvent, ExportJob
from exports.states import Status
from exports.transports.base import get_transport
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory
from tests.support.faults.child_processes import run_in_child
from tests.support.faults.wire_proxy import Fault, WireProxy
from tests.support.queries import get_evidence, get_terms, reload
from tests.support.sftp.flaky_server import FlakyFiles
from tests.support.sftp.scripted import (
    Hook,
    ScriptedServer,
    allow,
    die,
    fail,
    hang_up,
    in_turn,
    poll,
    refuse,
    take_over,
)
from tests.support.situations import save_acknowledgment, save_yes
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, Pause, armed, paused_at

pytestmark = [
    pytest.mark.usefixtures("check_invariants"),
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"]),
]

DATA = "c1.csv"
CONTROL = "c1.csv.fin"
WITH_CONTROL: dict[str, Any] = {"control_files": [{"suffix": ".fin"}]}
UNORDERED: dict[str, Any] = {"file_name": "c{key}.csv", "immediate_pickup": True}
PROOF = "Our records prove"


def lose_connection() -> None:
    raise OperationalError


def die_after_second_rename(worker: LocalWorker, job: ExportJob, using: str = "worker") -> None:
    with armed("delivery.after_publish", in_turn(None, die)), suppress(SystemExit):
        worker.run(job, using)
    take_over(job)


def report_missing_control_file(job: ExportJob) -> None:
    save_yes(reload(job), lacks_control_files=True)
    poll(job)


def read_page(job: ExportJob, page: str = "reconcile") -> str:
    response = sign_in_as("Reconciliation staff", job.tenant).get(f"/admin/exports/exportjob/{job.id}/{page}/")
    assert response.status_code == 200
    return text_of(response)


def test_direct_write_whose_close_failed_is_not_repeated(server: ScriptedServer, local_worker: LocalWorker) -> None:
    job = server.add_export(publishing="direct", accepted_is_delivered=True)
    server.before["open"] = [refuse, refuse]  # One try has two forms of the request.
    server.after["close"] = [fail]

    local_worker.run(job)

    assert (server.collected, reload(job).status) == ([DATA], Status.OUTCOME_UNKNOWN)
    assert PROOF not in read_page(job)


def test_refusal_of_every_try_is_a_proof(server: ScriptedServer, local_worker: LocalWorker) -> None:
    job = server.add_export()
    server.before["rename"] = [refuse, refuse]

    # Each try stores its intent, its result and its interruption.
    with armed("evidence.after", in_turn(*[None] * 5, die)), suppress(SystemExit):
        local_worker.run(job)
    take_over(job)

    assert (server.before["rename"], server.collected) == ([], [])
    assert f"{PROOF} that it did not arrive" in read_page(job)


def test_each_refusal_is_recorded_although_it_repeats_the_last(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export()
    server.before["rename"] = [refuse, refuse]

    local_worker.run(job)

    assert sum('"interrupted"' in record for record in get_evidence(job)) == 2
    assert server.collected == [DATA]


def test_first_intent_is_not_taken_for_a_lost_second_one(
    server: ScriptedServer, local_worker: LocalWorker, proxy: WireProxy, proxied_worker: str
) -> None:
    job = server.add_export()
    server.before["rename"] = [refuse]
    lost = proxy.inject("record_publishing", Fault.DROP_REQUEST, nth=2)

    die_after_second_rename(local_worker, job, proxied_worker)

    lost.wait()
    assert server.collected == [DATA]
    assert PROOF not in read_page(job)


def test_refusal_that_is_stored_twice_does_not_answer_the_next_try(
    server: ScriptedServer, local_worker: LocalWorker, proxy: WireProxy, proxied_worker: str
) -> None:
    def commit_late() -> None:
        ExportAttemptEvent.objects.append_evidence(
            job_id=job.id, attempt_id=reload(job).get_attempt_id(), observed_by="late", detail=get_evidence(job)[-1]
        )

    job = server.add_export()
    server.before["rename"] = [refuse]
    lost = proxy.inject("append_evidence", Fault.CUT_REPLY, then=commit_late)

    die_after_second_rename(local_worker, job, proxied_worker)

    lost.wait()
    assert server.collected == [DATA]
    assert PROOF not in read_page(job)


def test_check_between_two_tries_does_not_answer_the_second(server: ScriptedServer, local_worker: LocalWorker) -> None:
    def deny_stat_of_final_name() -> None:
        server.before["lstat"] = [allow, refuse]

    job = server.add_export()
    server.before["rename"] = [refuse]

    with armed("evidence.after", in_turn(None, deny_stat_of_final_name)):
        die_after_second_rename(local_worker, job)

    assert server.collected == [DATA]
    assert PROOF not in read_page(job)


def test_earlier_refusal_is_not_named_as_the_cause_after_a_crash(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export()
    server.before["rename"] = [refuse]

    die_after_second_rename(local_worker, job)

    assert "Our system was interrupted while sending." in read_page(job, "change")


def test_earlier_check_does_not_show_that_a_later_rename_had_no_effect(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    async def copy_and_fail(files: FlakyFiles) -> None:
        shutil.copy(next(server.root.glob(".*.part")), server.root / DATA)
        server.before["lstat"] = [allow, allow, fail]  # The last is the check of the final name.
        await fail(files)

    job = server.add_export()
    server.before["rename"] = [refuse, copy_and_fail]

    with armed("evidence.after", server.collect):
        local_worker.run(job)

    assert (server.collected, reload(job).status) == ([DATA], Status.OUTCOME_UNKNOWN)


def test_later_check_does_not_show_that_a_failed_create_had_no_effect(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(publishing="direct")
    server.after["open"] = [fail]
    with armed("finished.before", die), suppress(SystemExit):
        local_worker.run(job)
    server.collect()

    take_over(job)

    assert server.collected == [DATA]
    assert PROOF not in read_page(job)


@pytest.fixture
def incomplete(server: ScriptedServer, local_worker: LocalWorker) -> ExportJob:
    """Return an export whose control file's rename was lost."""
    job = server.add_export(immediate_pickup=True, **WITH_CONTROL)
    server.before["rename"] = [allow, hang_up]
    local_worker.run(job)
    assert (server.collected, reload(job).status) == ([DATA], Status.OUTCOME_UNKNOWN)
    return reload(job)


def test_refused_upload_of_a_repair_is_no_pickup(server: ScriptedServer, incomplete: ExportJob) -> None:
    server.before["open"] = [refuse, refuse]

    report_missing_control_file(incomplete)

    assert server.collected == [DATA]
    assert PROOF not in read_page(incomplete)

    report_missing_control_file(incomplete)

    assert server.collected == [DATA, CONTROL]
    assert f"{PROOF} that it arrived" in read_page(incomplete)
    assert "We have delivered it since" in read_page(incomplete, "change")


def test_quarantined_upload_of_a_repair_is_no_pickup(server: ScriptedServer, incomplete: ExportJob) -> None:
    async def quarantine(_files: FlakyFiles) -> None:
        next(server.root.glob(".*.part")).unlink()

    server.before["rename"] = [quarantine]

    report_missing_control_file(incomplete)

    assert server.collected == [DATA]
    assert PROOF not in read_page(incomplete)


def test_repair_whose_result_was_lost_is_not_repeated(server: ScriptedServer, incomplete: ExportJob) -> None:
    with armed("recover.evidence.before", in_turn(None, lose_connection)):
        report_missing_control_file(incomplete)
    poll(incomplete)

    assert server.collected == [DATA, CONTROL]


def test_slow_repair_does_not_repeat_that_of_another_process(server: ScriptedServer, incomplete: ExportJob) -> None:
    def repair() -> None:
        save_yes(incomplete, lacks_control_files=True)
        transport = get_transport(get_terms(incomplete.destination), incomplete.destination)
        transport.check_files([incomplete], "poll")

    with armed("recover.evidence.before", in_turn(repair)):
        repair()

    assert server.collected == [DATA, CONTROL]
    assert f"{PROOF} that it arrived" in read_page(incomplete)


def test_resumed_worker_does_not_repeat_a_repaired_control_file(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(**WITH_CONTROL)
    server.collects_at_once = False
    pause = Pause("the control file's rename")

    with armed("delivery.before_publish", in_turn(None, pause)):
        attempt = local_worker.start(job)
        pause.wait()
        take_over(job)
        report_missing_control_file(job)
        server.collect()
        pause.resume()
        attempt.result(WAIT_TIMEOUT_SECONDS)
    server.collect()

    assert server.collected == [DATA, CONTROL]


def test_repair_sends_no_control_file_after_one_that_is_incomplete(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    control_files = [{"suffix": ".sha256", "content": "checksum"}, {"suffix": ".fin"}]
    job = server.add_export(publishing="direct", control_files=control_files)
    server.collects_at_once = False
    server.before["open"] = [allow, hang_up]
    local_worker.run(job)
    server.before["write"] = [refuse]

    for _ in range(2):  # The first repair leaves an empty file, and the second finds it.
        report_missing_control_file(job)

    server.collect()
    assert server.collected == [DATA, f"{DATA}.sha256"]


def test_incomplete_control_file_is_not_described_as_delivered_or_as_the_data_file(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(publishing="direct", control_files=[{"suffix": ".sha256", "content": "checksum"}])
    server.collects_at_once = False
    server.before["open"] = [allow, hang_up]
    local_worker.run(job)
    server.before["write"] = [refuse]

    report_missing_control_file(job)

    page = read_page(job, "change")
    assert (server.root / f"{DATA}.sha256").read_bytes() == b""
    assert "We have delivered it since" not in page
    assert "with 0 bytes instead of" not in page
    assert f"Their server did not confirm {DATA}.sha256" in page


def test_acknowledgment_does_not_show_that_we_delivered_the_control_file(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(immediate_pickup=True, acknowledgment_name="{name}.ack", **WITH_CONTROL)
    server.before["rename"] = [allow, hang_up, hang_up]
    local_worker.run(job)
    report_missing_control_file(job)

    save_acknowledgment(reload(job))

    assert "We have delivered it since" not in read_page(job, "change")


def test_repair_that_was_interrupted_before_its_intent_is_repeated(
    server: ScriptedServer, incomplete: ExportJob
) -> None:
    with armed("recover.evidence.before", lose_connection):
        report_missing_control_file(incomplete)
    poll(incomplete)

    assert server.collected == [DATA, CONTROL]


@pytest.mark.parametrize(("refusals", "is_removed_by_partner"), [(1, False), (100, True)])
def test_repair_goes_ahead_once_the_earlier_upload_is_gone(
    server: ScriptedServer, refusals: int, *, is_removed_by_partner: bool
) -> None:
    job = server.add_export(**WITH_CONTROL)
    server.collects_at_once = False
    with run_in_child("deliver", job.id, "delivery.before_publish=kill:2") as worker:
        assert worker.wait() == -signal.SIGKILL
    take_over(job)
    server.before["remove"] = [refuse] * refusals
    if is_removed_by_partner:
        next(server.root.glob(".*.part")).unlink()

    report_missing_control_file(job)

    assert sorted(path.name for path in server.root.iterdir()) == [DATA, CONTROL]


def test_control_file_is_not_repaired_after_a_replacement(server: ScriptedServer, local_worker: LocalWorker) -> None:
    job = server.add_export(**UNORDERED, **WITH_CONTROL)
    server.before["rename"] = [allow, hang_up]
    local_worker.run(job)
    save_yes(reload(job), lacks_control_files=True)

    local_worker.run(ExportFactory.create(original=job))
    poll(job)

    assert server.collected.count(f"{reload(job).expected_file_name}.fin") == 1


def test_removal_by_a_replacement_is_no_pickup(server: ScriptedServer, local_worker: LocalWorker) -> None:
    job = server.add_export(**UNORDERED)
    server.before["rename"] = [hang_up]

    with paused_at("delivery.after_publish") as pause:
        attempt = local_worker.start(job)
        pause.wait()
        take_over(job)
        server.before["open"] = [refuse]
        local_worker.run(ExportFactory.create(original=job))
    attempt.result(WAIT_TIMEOUT_SECONDS)

    assert server.collected == []
    assert PROOF not in read_page(job)


@pytest.mark.parametrize(
    ("request_name", "fault", "status"),
    [
        ("write", fail, Status.OUTCOME_UNKNOWN),
        ("write", hang_up, Status.OUTCOME_UNKNOWN),
        ("close", hang_up, Status.COMPLETED),
    ],
)
def test_collection_acknowledges_only_a_whole_file(
    server: ScriptedServer, local_worker: LocalWorker, request_name: str, fault: Hook, status: Status
) -> None:
    acknowledges = {"acknowledgment_name": "{name}", "acknowledged_by": "disappears", "acknowledgment_completes": True}
    job = server.add_export(publishing="direct", **acknowledges)
    server.collects_at_once = False
    server.before[request_name] = [fault]
    local_worker.run(job)
    server.collect()

    poll(job)

    assert (server.collected, reload(job).status) == ([DATA], status)
