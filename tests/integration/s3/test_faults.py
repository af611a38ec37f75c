"""Lost, repeated and falsified responses, kills and freezes. The partner's own view decides what is true."""

import random
import signal
import time
from collections import Counter
from collections.abc import Callable
from types import SimpleNamespace
from unittest.mock import patch

import pytest

from exports.choices import HoldCause
from exports.delivery.evidence import CleanedUp, Published
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import ExportJob, Hold, PrivacyNotice
from exports.models.base import ClockTimestamp
from exports.queries.delivery_case import load_case, load_evidence
from exports.queries.evidence_text import failure_detail
from exports.queue.replacements import CANNOT_OVERWRITE, find_replacement_conflict
from exports.states import FailureReason, Status
from exports.transports.remote import clean_up
from exports.transports.s3 import channel
from exports.worker.process import Drain
from tests.support import decisions, transitions
from tests.support.faults.child_processes import run_in_child
from tests.support.faults.originals import deny
from tests.support.privacy import process_requests, suppress
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.s3.gateway import FAULTS, Call, GatewayResponse, make_error
from tests.support.s3.partner import FILE, BucketPartner, MakePartner
from tests.support.scale import SCALE, SEED
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until
from tests.support.worker import armed, paused_at

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]

BUCKET_TYPES = pytest.mark.parametrize("is_write_only", [False, True], ids=["readable", "write_only"])
STEPS = (
    "authorize.before",
    "authorize.after",
    "delivery.after_close",
    "delivery.after_intent",
    "delivery.after_publish",
)


def make_collector(make: MakePartner, **terms: object) -> BucketPartner:
    """Return a partner that collects each file before we can see it."""
    partner = make(has_gateway=True, **terms)
    partner.gateway.after_publishing = partner.collect
    return partner


def replace(job: ExportJob) -> ExportJob:
    decisions.request_replacement(reload(job))
    return ExportJob.objects.get(replaces_job_id=job.id)


def finish(partner: BucketPartner, job: ExportJob) -> ExportJob:
    """Run an export again for as long as an outage sends it back to the queue."""
    while (job := partner.run(job)).status in (Status.QUEUED, Status.RUNNING):
        recover()
        Hold.objects.update(retry_at=ClockTimestamp())
        partner.poll()
    return job


def check_outcome(partner: BucketPartner, job: ExportJob) -> None:
    received = [content for name, content in partner.collected if name == job.expected_file_name]
    allowed: dict[Status, list[list[bytes]]] = {
        Status.COMPLETED: [[FILE]],
        Status.FAILED: [[]],
        Status.OUTCOME_UNKNOWN: [[], [FILE]],
    }
    assert received in allowed[Status(job.status)], (job.status, load_evidence(job))


def is_cleaned_up(job: ExportJob) -> bool:
    return CleanedUp() in load_evidence(job)


@pytest.mark.soak_except(
    "moto-complete-readable",
    "minio-complete-write_only",
    "minio-list-readable",
    "moto-create-write_only",
    "minio-part-readable",
)
@BUCKET_TYPES
@pytest.mark.parametrize("operation", ["complete", "list", "create", "part"])
def test_no_faulty_response_causes_a_duplicate_or_a_false_outcome(
    make_bucket_partner: MakePartner, operation: str, *, is_write_only: bool
) -> None:
    partner = make_collector(make_bucket_partner, is_write_only=is_write_only)
    for name, fault in FAULTS.items():
        for nth in (1, 2, 3) if operation == "list" and not is_write_only else (1,):
            completes = partner.gateway.count("complete")
            partner.gateway.inject(operation, fault, nth)

            job = finish(partner, partner.create_export())

            check_outcome(partner, job)
            assert partner.gateway.count("complete") == completes + 1, name
            if name != "repeated":
                assert job.status == (Status.OUTCOME_UNKNOWN if operation == "complete" else Status.COMPLETED), name


@pytest.mark.soak_except("moto-lost_response", "minio-false_412")
@pytest.mark.parametrize("fault", ["lost_response", "false_412"])
def test_metadata_proves_a_delivery_whose_response_is_lost(make_bucket_partner: MakePartner, fault: str) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.inject("complete", FAULTS[fault])

    assert (partner.run().status, list(partner.read_files().values())) == (Status.COMPLETED, [FILE])


def test_empty_response_does_not_show_that_a_name_is_free(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True, file_name="c_{n}.csv", conditional_writes=False)
    partner.put("c_1.csv", b"theirs")
    for nth in (1, 2):
        partner.gateway.inject("list", FAULTS["empty_200"], nth)

    assert partner.run().failure_reason == FailureReason.FINAL_NAME_OCCUPIED
    assert partner.read_files() == {"c_1.csv": b"theirs"}


@pytest.mark.soak_except("moto-kill-readable")
@BUCKET_TYPES
@pytest.mark.parametrize("action", ["kill", "stop"])
@pytest.mark.usefixtures("instead_of_waiting")
def test_interrupted_worker_and_its_replacement_never_both_publish(
    make_bucket_partner: MakePartner, action: str, *, is_write_only: bool
) -> None:
    """The partner is asked, and truthfully says that it has no file, before an export is replaced."""
    partner = make_collector(make_bucket_partner, is_write_only=is_write_only)
    for step in STEPS:
        partner.collected.clear()
        jobs = [partner.create_export()]
        with run_in_child("deliver", jobs[0].id, f"{step}={action}") as child:
            if action == "kill":
                assert child.wait() == -signal.SIGKILL
            else:
                child.wait_until_frozen()
            transitions.expire_lease(jobs[0])
            recover()
            check_outcome(partner, finish(partner, jobs[0]))
            if not partner.collected:
                jobs.append(finish(partner, replace(jobs[0])))
            if action == "stop":
                child.resume_and_wait()

        assert [content for _, content in partner.collected] == [FILE], step
        assert sum(reload(job).status == Status.COMPLETED for job in jobs) <= 1, step


@pytest.mark.soak_except("moto-readable", "minio-write_only")
@BUCKET_TYPES
@pytest.mark.usefixtures("instead_of_waiting")
def test_complete_that_is_delayed_in_the_network_is_fenced(
    make_bucket_partner: MakePartner, *, is_write_only: bool
) -> None:
    partner = make_collector(make_bucket_partner, is_write_only=is_write_only)
    delayed: list[Call] = []
    partner.gateway.inject("complete", delayed.append)
    original = partner.run()
    assert original.status == Status.OUTCOME_UNKNOWN

    replacement = partner.run(replace(original))
    delayed[0].forward()

    assert (replacement.status, [content for _, content in partner.collected]) == (Status.COMPLETED, [FILE])


def test_replacement_waits_for_a_complete_that_the_server_has_begun(
    make_bucket_partner: MakePartner, instead_of_waiting: list[Callable[[], object]]
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    delayed: list[Call] = []
    partner.gateway.inject("complete", delayed.append)
    original = partner.run()
    partner.gateway.inject("abort", lambda _: GatewayResponse(204))
    instead_of_waiting.append(delayed[0].forward)

    replacement = partner.run(replace(original))

    assert (replacement.failure_reason, partner.gateway.count("complete")) == (FailureReason.ORIGINAL_DELIVERED, 1)


@pytest.mark.soak_except("moto")
def test_result_that_is_stored_twice_does_not_end_the_wait_for_a_complete(
    make_bucket_partner: MakePartner, instead_of_waiting: list[Callable[[], object]]
) -> None:
    partner = make_bucket_partner(has_gateway=True, control_files=[{"suffix": ".done"}])
    delayed: list[Call] = []
    partner.gateway.inject("complete", delayed.append, 2)
    original = partner.create_export()
    with run_in_child("deliver", original.id, "delivery.after_publish=kill:2") as worker:
        assert worker.wait() == -signal.SIGKILL
    (result,) = (record for record in load_evidence(reload(original)) if isinstance(record, Published))
    transitions.append_evidence(reload(original), result)
    transitions.expire_lease(original)
    recover()
    partner.gateway.inject("abort", lambda _: GatewayResponse(204), 2)
    instead_of_waiting.append(delayed[0].forward)

    partner.run(replace(original))

    name = reload(original).expected_file_name
    assert partner.read_files() == {name: FILE, f"{name}.done": b""}


@pytest.mark.soak_except("moto")
def test_replacement_sends_nothing_while_it_cannot_fence(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.inject("complete", FAULTS["lost_request"])
    replacement = replace(partner.run())
    partner.gateway.inject("abort", lambda _: make_error(403, "AccessDenied"))

    running = partner.worker.start(replacement)
    wait_until(lambda: partner.gateway.count("abort") == 1)
    transitions.cancel(reload(replacement))
    running.result(WAIT_TIMEOUT_SECONDS)

    assert (reload(replacement).status, partner.gateway.count("create")) == (Status.STOPPED, 1)


@pytest.mark.soak_except("moto")
@pytest.mark.usefixtures("instead_of_waiting")
def test_confirmation_after_a_fence_proves_nothing(make_bucket_partner: MakePartner) -> None:
    partner = make_collector(make_bucket_partner, is_write_only=True)
    original = partner.create_export()
    with paused_at("delivery.after_publish") as pause:
        confirmation = b"<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>"
        partner.gateway.inject("complete", lambda _: GatewayResponse(200, confirmation))
        running = partner.worker.start(original)
        pause.wait()
        transitions.expire_lease(original)
        recover()
        partner.run(replace(original))
    running.result(WAIT_TIMEOUT_SECONDS)

    case = load_case(reload(original))
    assert case is not None
    assert evaluate(case, Evaluator.USER).conclusion is Conclusion.OUTCOME_UNKNOWN


def test_worker_that_wakes_after_its_timeout_sends_no_complete(
    make_bucket_partner: MakePartner, monkeypatch: pytest.MonkeyPatch
) -> None:
    partner = make_bucket_partner(has_gateway=True, timeout_seconds=60)
    later = SimpleNamespace(monotonic=lambda: time.monotonic() + 61)

    with armed("delivery.after_intent", lambda: monkeypatch.setattr(channel, "time", later)):
        job = partner.run()

    assert (job.failure_reason, partner.gateway.count("complete")) == (FailureReason.NOT_DELIVERED, 0)
    assert (partner.list_upload_sizes(), is_cleaned_up(job)) == ([], True)


@pytest.mark.soak_except("moto")
def test_parts_count_as_received_until_the_poll_if_one_went_unanswered(
    make_bucket_partner: MakePartner, monkeypatch: pytest.MonkeyPatch
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.inject("part", FAULTS["lost_response"])
    with armed("delivery.after_close", lambda: suppress(partner.destination.tenant, external_id="ann")):
        job = partner.run()
    partner.poll()
    assert (job.failure_reason, is_cleaned_up(job)) == (FailureReason.NOT_DELIVERED, False)
    monkeypatch.setattr(clean_up, "GRACE_SECONDS", -3_600)

    partner.gateway.inject("abort", FAULTS["empty_200"])
    partner.poll()
    assert not is_cleaned_up(job)
    partner.poll()

    assert is_cleaned_up(job)


@pytest.mark.soak_except("moto")
def test_upload_of_an_unknown_outcome_stays_until_it_is_reconciled(
    make_bucket_partner: MakePartner, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(clean_up, "GRACE_SECONDS", -3_600)
    partner = make_bucket_partner(has_gateway=True, is_write_only=True)
    partner.gateway.inject("complete", FAULTS["lost_request"])
    job = partner.run()
    partner.poll()
    assert partner.list_upload_sizes() == [len(FILE)]
    assert find_replacement_conflict(job, partner.transport.contract, overwrites=True) == CANNOT_OVERWRITE

    decisions.reconcile(job, Status.FAILED)
    partner.poll()

    assert (partner.list_upload_sizes(), is_cleaned_up(job)) == ([], True)


def test_upload_that_someone_aborted_is_not_restarted(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.inject("part", lambda _: make_error(404, "NoSuchUpload"))

    job = partner.run()

    assert (job.failure_reason, partner.gateway.count("create")) == (FailureReason.NOT_DELIVERED, 1)


def test_refused_part_holds_the_partner_until_it_is_accepted(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.inject("part", lambda _: make_error(403, "AccessDenied"))

    assert (partner.run().status, list(partner.read_files().values())) == (Status.COMPLETED, [FILE])
    assert Hold.objects.get(cause=HoldCause.REFUSED).ended_at is not None


@pytest.mark.soak_except("moto-part-Failed", "minio-complete-Completed")
@pytest.mark.parametrize(("operation", "status"), [("part", Status.FAILED), ("complete", Status.COMPLETED)])
def test_shutdown_interrupts_a_part_but_not_a_complete(
    make_bucket_partner: MakePartner, monkeypatch: pytest.MonkeyPatch, operation: str, status: Status
) -> None:
    partner = make_bucket_partner(has_gateway=True, is_write_only=True)
    shutdowns: list[Callable[[], None]] = []

    def on_drain_timeout(_drain: Drain, callback: Callable[[], None]) -> Callable[[], None]:
        shutdowns.append(callback)
        return lambda: None

    def shut_down(call: Call) -> GatewayResponse:
        shutdowns[-1]()
        return call.forward()

    monkeypatch.setattr(Drain, "on_drain_timeout", on_drain_timeout)
    partner.gateway.inject(operation, shut_down)

    assert (partner.run().status, len(partner.read_files())) == (status, int(status is Status.COMPLETED))


def test_refusal_to_publish_pauses_the_partner(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.inject("complete", lambda _: make_error(403, "AccessDenied"))

    first, second = partner.run(), partner.run()

    assert (first.status, second.status) == (Status.OUTCOME_UNKNOWN, Status.QUEUED)
    assert Hold.objects.get(ended_at=None).cause == HoldCause.PAUSED
    assert "AccessDenied" in failure_detail(first)


@pytest.mark.soak_except("minio")
def test_partner_is_told_about_a_person_in_an_object_that_it_rejected(make_bucket_partner: MakePartner) -> None:
    partner = make_collector(make_bucket_partner, rejection_name="rejected/{name}", notices_to="privacy@example.org")
    partner.gateway.inject("complete", FAULTS["lost_response"])
    job = partner.run()
    partner.put(f"rejected/{job.expected_file_name}", b"Bad row 7")
    partner.poll()
    deny(job)
    with patch("exports.transports.s3.abandoned_uploads.has_ended", return_value=True):
        partner.poll()
    assert CleanedUp() in load_evidence(job)

    suppress(job.tenant, external_id="ann")
    process_requests()

    assert [notice.export_ids for notice in PrivacyNotice.objects.all()] == [[job.id]]


@pytest.mark.soak_except("moto")
def test_control_file_follows_only_a_proved_file_and_can_be_sent_later(make_bucket_partner: MakePartner) -> None:
    partner = make_collector(make_bucket_partner, file_name="c_{n}.csv", control_files=[{"suffix": ".done"}])
    partner.gateway.inject("complete", FAULTS["lost_response"])
    partner.gateway.inject("complete", FAULTS["lost_request"], 3)
    unproved, incomplete = partner.run(), partner.run()
    assert {unproved.status, incomplete.status} == {Status.OUTCOME_UNKNOWN}
    assert [name for name, _ in partner.collected] == ["c_1.csv", "c_2.csv"]
    statement = decisions.build_partner_statement(incomplete).model_copy(update={"lacks_control_files": True})
    transitions.append_evidence(incomplete, statement)

    partner.poll()
    wait_until(lambda: len(partner.collected) > 2)

    assert partner.collected[2:] == [("c_2.csv.done", b"")]


@pytest.mark.soak
@BUCKET_TYPES
def test_exports_over_a_breaking_connection_arrive_at_most_once(
    make_bucket_partner: MakePartner, *, is_write_only: bool
) -> None:
    """One request or response in ten is lost."""
    partner = make_collector(make_bucket_partner, is_write_only=is_write_only)
    chance = random.Random(SEED)  # noqa: S311
    faults = [FAULTS["lost_request"], FAULTS["lost_response"], *[partner.gateway.default] * 18]
    partner.gateway.default = lambda call: chance.choice(faults)(call)  # noqa: PLW0108 - one choice for each call

    jobs = [finish(partner, partner.create_export()) for _ in range(100 * SCALE)]

    for job in jobs:
        check_outcome(partner, job)
    assert max(Counter(name for name, _ in partner.collected).values()) == 1
    print(dict(Counter(job.status for job in jobs)), f"{len(partner.collected)} files arrived")  # noqa: T201
