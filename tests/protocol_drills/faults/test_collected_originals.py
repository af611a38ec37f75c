"""A replacement heeds what our records show of an earlier file, even if the partner has collected it since (I8)."""

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from itertools import count
from typing import Any

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.admin.exports.urls import export_url
from exports.delivery.evidence import FoundByReplacement, NameTaken
from exports.models import Destination, ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_evidence, load_evidence_since_approval
from exports.queries.evidence_text import failure_detail
from exports.states import FailureReason, Status
from reconciliation.actions import DecisionResult
from tests.support import decisions, transitions
from tests.support.console.banners import give_answer
from tests.support.console.pages import find_suggested, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClient, ExportFactory
from tests.support.faults.originals import arrive_unseen, deny, die_at, get_lost, publish_late, replace
from tests.support.faults.scenarios import AFTER_AUTHORIZATION, BEFORE_AUTHORIZATION
from tests.support.privacy import expire_retention_period
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.s3.partner import BucketPartner
from tests.support.sftp.scripted import ScriptedServer, allow, die, hang_up, in_turn, poll
from tests.support.situations import save_cannot_tell, save_no
from tests.support.worker import LocalWorker, armed

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"]),
    pytest.mark.usefixtures("check_invariants"),
]

DONE = "done/{name}"
READS_BACK: dict[str, Any] = {"may_read": True}
ACKNOWLEDGES: dict[str, Any] = {"acknowledgment_name": DONE}
STEPS = (*BEFORE_AUTHORIZATION, *AFTER_AUTHORIZATION, "failed.before", "failed.after")


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer) -> None:
    server.collects_at_once = False


def requeue(job: ExportJob) -> None:
    transitions.expire_lease(job)
    assert recover().requeued == 1


def replace_while_stalled(worker: LocalWorker, job: ExportJob) -> ExportJob:
    """Return a replacement that was approved just before the stalled `job` published its file, and stored that."""
    publish_late(worker, job, meanwhile=lambda: replace(deny(job)))
    return ExportJob.objects.get(replaces_job_id=job.original_id, status=Status.QUEUED)


def count_copies(server: ScriptedServer) -> int:
    server.collect()
    return len(server.data)


def count_records(job: ExportJob, kind: type) -> int:
    return sum(isinstance(record, kind) for record in load_evidence(reload(job)))


# Every step after a record


@dataclass(frozen=True)
class Partner:
    """What the table below needs of an SFTP server or a bucket.

    Attributes:
        collect: Takes all files, and returns the name of each one that it has ever taken.
        acknowledge: Writes an export's acknowledgment, lets a poll read it, and removes it again.
    """

    destination: Destination
    collect: Callable[[], list[str]]
    acknowledge: Callable[[ExportJob], None]


def use_server(request: pytest.FixtureRequest, terms: dict[str, Any]) -> Partner:
    server: ScriptedServer = request.getfixturevalue("server")

    def collect() -> list[str]:
        server.collect()
        return server.collected

    def acknowledge(job: ExportJob) -> None:
        name = DONE.format(name=job.expected_file_name)
        server.respond(name)
        poll(job)
        (server.root / name).unlink()

    return Partner(server.add_partner(**terms), collect, acknowledge)


def use_bucket(request: pytest.FixtureRequest, terms: dict[str, Any]) -> Partner:
    request.getfixturevalue("instead_of_waiting")
    bucket = BucketPartner(request.getfixturevalue("moto"), request.getfixturevalue("local_worker"), None, terms)

    def collect() -> list[str]:
        bucket.collect()
        return [name for name, _content in bucket.collected]

    def acknowledge(job: ExportJob) -> None:
        bucket.put(DONE.format(name=job.expected_file_name), b"")
        bucket.poll()
        bucket.collect()

    return Partner(bucket.destination, collect, acknowledge)


@dataclass(frozen=True)
class Waiting:
    """A queued replacement, and what happens elsewhere between its first check of the name and its authorization."""

    job: ExportJob
    meanwhile: Callable[[], None] | None = None


def see_the_file(_partner: Partner, worker: LocalWorker, original: ExportJob) -> Waiting:
    return Waiting(replace(arrive_unseen(worker, original)))


def accept_late(partner: Partner, worker: LocalWorker, original: ExportJob) -> Waiting:
    job = replace_while_stalled(worker, original)
    partner.collect()
    return Waiting(job)


def acknowledge_meanwhile(partner: Partner, worker: LocalWorker, original: ExportJob) -> Waiting:
    job = replace(arrive_unseen(worker, original))
    partner.collect()
    return Waiting(job, meanwhile=partial(partner.acknowledge, reload(original)))


def acknowledge_either_file(partner: Partner, worker: LocalWorker, original: ExportJob) -> Waiting:
    first = arrive_unseen(worker, replace(get_lost(worker, original)))
    job = replace(deny(first))
    partner.collect()
    partner.acknowledge(reload(original))
    return Waiting(job)


@contextmanager
def dying_after_record(waiting: Waiting, kind: str, steps_to_survive: int) -> Iterator[list[str]]:
    """Kill the worker some steps after a record of `kind` is stored. Yield the steps that it reaches from then on."""
    records = ExportAttemptEvent.objects.filter(recorded_at__gt=waiting.job.created_at, detail__contains=f'"{kind}"')
    reached: list[str] = []

    def take_step(point: str) -> None:
        if point == "authorize.before" and waiting.meanwhile:
            waiting.meanwhile()
        if len(reached) <= steps_to_survive and records.exists():
            reached.append(point)
            if len(reached) > steps_to_survive:
                die()

    with ExitStack() as stack, suppress(SystemExit):
        for point in STEPS:
            stack.enter_context(armed(point, partial(take_step, point)))
        yield reached


@pytest.mark.soak_except("bucket, accepted late")
@pytest.mark.parametrize(
    ("use", "terms", "arrange", "kind"),
    [
        pytest.param(use_server, {}, see_the_file, "name_taken", id="default contract, seen"),
        pytest.param(use_server, {}, accept_late, "published", id="default contract, accepted late"),
        pytest.param(use_server, READS_BACK, see_the_file, "found_by_replacement", id="read back, seen"),
        pytest.param(use_server, READS_BACK, accept_late, "published", id="read back, accepted late"),
        pytest.param(use_server, ACKNOWLEDGES, acknowledge_meanwhile, "acknowledged", id="acknowledged meanwhile"),
        pytest.param(use_server, ACKNOWLEDGES, acknowledge_either_file, "acknowledged", id="acknowledged by key"),
        pytest.param(use_bucket, {}, see_the_file, "found_by_replacement", id="bucket, seen"),
        pytest.param(use_bucket, {}, accept_late, "published", id="bucket, accepted late"),
        pytest.param(use_bucket, ACKNOWLEDGES, acknowledge_meanwhile, "acknowledged", id="bucket, acknowledged"),
    ],
)
def test_partner_gets_one_copy_wherever_a_replacement_is_interrupted_after_a_record_of_the_first(
    request: pytest.FixtureRequest,
    local_worker: LocalWorker,
    *,
    use: Callable[[pytest.FixtureRequest, dict[str, Any]], Partner],
    terms: dict[str, Any],
    arrange: Callable[[Partner, LocalWorker, ExportJob], Waiting],
    kind: str,
) -> None:
    partner = use(request, terms)

    for steps_to_survive in count():
        original = ExportFactory.create(destination=partner.destination)
        waiting = arrange(partner, local_worker, original)
        with dying_after_record(waiting, kind, steps_to_survive) as reached:
            local_worker.run(waiting.job)
        partner.collect()
        if reload(waiting.job).lease_expires_at:
            transitions.expire_lease(waiting.job)
            recover()
        local_worker.run(waiting.job)

        assert reached, f"Nothing has stored {kind}."
        assert partner.collect().count(str(reload(original).expected_file_name)) == 1, reached
        assert reload(waiting.job).status == Status.FAILED, reached
        if len(reached) <= steps_to_survive:  # This run was not interrupted, so no step is left.
            break


# What a replacement stores, and how it ends


@pytest.mark.parametrize(
    ("size_identifies", "reason", "findings"),
    [(False, FailureReason.FINAL_NAME_OCCUPIED, 0), (True, FailureReason.ORIGINAL_DELIVERED, 1)],
)
def test_replacement_that_reconnects_ends_as_if_the_file_were_still_there(
    server: ScriptedServer, local_worker: LocalWorker, reason: FailureReason, findings: int, *, size_identifies: bool
) -> None:
    original = arrive_unseen(local_worker, server.add_export(size_identifies=size_identifies, **READS_BACK))
    job = replace(original)
    server.before["open"] += [allow, hang_up]  # The first creates the temporary file, and the second reads.

    with armed("connect.before", in_turn(None, server.collect)):
        local_worker.run(job)

    assert server.collected == ["c1.csv"]  # So it has reconnected.
    assert (count_copies(server), reload(job).failure_reason) == (1, reason)
    assert count_records(original, FoundByReplacement) == findings


def test_replacement_heeds_a_late_proof_by_immediate_pickup(server: ScriptedServer, local_worker: LocalWorker) -> None:
    server.collects_at_once = True
    server.after["rename"] = [hang_up]
    job = replace_while_stalled(local_worker, server.add_export(immediate_pickup=True))

    local_worker.run(job)

    assert (count_copies(server), reload(job).failure_reason) == (1, FailureReason.FINAL_NAME_OCCUPIED)


def test_requeued_replacement_still_says_what_it_saw(server: ScriptedServer, local_worker: LocalWorker) -> None:
    original = get_lost(local_worker, server.add_export())
    (server.root / "c1.csv").write_bytes(b"12345")
    job = replace(original)
    die_at("failed.before", local_worker, job)
    server.collect()
    requeue(job)

    local_worker.run(job)

    assert f"but 5 bytes instead of {original.expected_file_bytes}" in failure_detail(reload(job))


def test_replacement_of_an_export_without_a_recorded_delivery_heeds_what_it_saw(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    """A restore can have lost the record of the original's delivery."""
    job = replace(ExportFactory.create(destination=server.add_partner(), failed=True))
    (server.root / "c1.csv").write_bytes(b"the original's file")
    die_at("failed.before", local_worker, job)
    server.collect()
    requeue(job)

    local_worker.run(job)

    assert (count_copies(server), reload(job).failure_reason) == (1, FailureReason.FINAL_NAME_OCCUPIED)


def test_file_that_was_seen_before_the_approval_is_the_approvers_decision(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    original = server.add_export()
    local_worker.run(replace_while_stalled(local_worker, original))
    (server.root / "c1.csv").unlink()  # The partner loses it.
    job = replace(save_no(reload(original)))

    local_worker.run(job)

    assert (reload(job).status, count_copies(server)) == (Status.COMPLETED, 1)


def test_export_that_is_no_replacement_makes_no_query_for_newer_records(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, unknown=True)

    with CaptureQueriesContext(connections["default"]) as queries:
        evidence = load_evidence_since_approval(job)

    assert (evidence, len(queries)) == ((), 0)


def test_replacement_that_has_only_a_report_claims_no_sighting_and_leads_to_a_true_record(
    server: ScriptedServer, local_worker: LocalWorker, api_client: ApiTestClient
) -> None:
    server.collects_at_once = True  # So every check finds an empty folder.
    original = server.add_export()
    job = replace_while_stalled(local_worker, original)

    local_worker.run(job)

    user = sign_in_with_all_roles(job.tenant)
    pages = [user.get(url) for url in (export_url(job.id), export_url(original.id), export_url(original.id, "replace"))]
    texts = [*map(text_of, pages), api_client.get(f"{job.id}/").text, api_client.get(f"{job.id}/events/").text]
    for text in texts:
        assert "file of this name had already reached the partner." in text
        assert not re.search("already had a file|While that file is there", text)
    assert (count_records(job, NameTaken), count_records(original, FoundByReplacement)) == (0, 0)

    (url,) = find_suggested(pages[0]).values()
    give_answer(user, url, statement="received", evidence_ref="Pia by phone")
    assert (reload(original).status, count_copies(server)) == (Status.COMPLETED, 1)


# A finding, and the partner's answers


def find_and_cancel(server: ScriptedServer, worker: LocalWorker, **terms: Any) -> ExportJob:
    """Return an original whose file is gone, after a replacement has found it, died and been cancelled."""
    original = deny(arrive_unseen(worker, server.add_export(**READS_BACK, **terms)))
    first = replace(original)
    die_at("failed.before", worker, first)
    requeue(first)
    transitions.cancel(first)
    (server.root / "c1.csv").unlink()
    return original


@pytest.mark.parametrize(
    ("answers", "copies"),
    [([], 0), (["missing"], 1), (["missing", "unsure"], 0), (["missing", "received"], 0), (["unsure", "missing"], 1)],
    ids=str,
)
def test_finding_stops_a_later_replacement_unless_the_partner_has_denied_the_file_since(
    server: ScriptedServer, local_worker: LocalWorker, answers: list[str], copies: int
) -> None:
    original = find_and_cancel(server, local_worker)
    user = sign_in_with_all_roles(original.tenant)
    for answer in answers:
        submit_form(user, export_url(original.id, "correct"), statement=answer, evidence_ref=answer, save="yes")

    local_worker.run(replace(original))

    assert (count_copies(server), count_records(original, FoundByReplacement)) == (copies, 1)


def test_acknowledgment_that_was_found_and_denied_is_not_recorded_as_found_again(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    original = arrive_unseen(local_worker, server.add_export(**ACKNOWLEDGES))
    job = replace(original)
    server.collect(DONE)
    die_at("failed.before", local_worker, job)
    requeue(job)
    save_no(original)

    local_worker.run(job)

    assert (count_copies(server), count_records(original, FoundByReplacement)) == (1, 1)


def test_denial_that_was_taken_back_stays_so_after_retention(server: ScriptedServer, local_worker: LocalWorker) -> None:
    original = save_cannot_tell(save_no(find_and_cancel(server, local_worker, keep_days=30)))
    expire_retention_period()

    local_worker.run(replace(original))

    assert count_copies(server) == 0


@pytest.mark.parametrize("is_acknowledged", [False, True], ids=["its file", "its acknowledgment"])
def test_denial_does_not_weaken_a_replacements_own_finding(
    server: ScriptedServer, local_worker: LocalWorker, *, is_acknowledged: bool
) -> None:
    """The first replacement has arrived. The second may overwrite, so a report alone would not stop it."""
    original = get_lost(local_worker, server.add_export(**READS_BACK, **ACKNOWLEDGES))
    job = replace(deny(arrive_unseen(local_worker, replace(original))), overwrites=True)
    if is_acknowledged:
        server.collect(DONE)
    die_at("failed.before", local_worker, job)
    server.collect()
    (server.root / "done" / "c1.csv").unlink(missing_ok=True)
    requeue(job)
    save_no(original)

    local_worker.run(job)

    assert (count_copies(server), reload(job).failure_reason) == (1, FailureReason.ORIGINAL_DELIVERED)


def test_late_acceptance_of_the_first_replacement_stops_the_second_and_can_be_recorded(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    first = replace(deny(get_lost(local_worker, server.add_export())))
    second = replace_while_stalled(local_worker, first)
    server.collect()

    local_worker.run(second)

    assert (count_copies(server), decisions.correct_to_delivered(reload(first))) == (1, DecisionResult.RECORDED)
