"""Tests for partners whose files must arrive in order (invariants I8, I12).

The tests cover reused file names, fencing, and how evidence is matched to the correct delivery.
"""

from datetime import timedelta
from typing import Any

import pytest
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.actions.create_replacement import ReplacementRefused
from exports.choices import HoldCause
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.feed_kinds import FeedKind
from exports.models import ExportJob, FeedEvent, Hold
from exports.queries.delivery_case import load_case
from exports.queue.holds import run_once
from exports.queue.replacements import SEQUENTIAL
from exports.states import Status
from exports.support import failpoints
from exports.transports.remote import file_checks
from reconciliation import remote_file_checks
from reconciliation.actions import DecisionResult
from tests.support import decisions, transitions
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.export_series import ExportSeries
from tests.support.factories import ContactFactory, ExportFactory
from tests.support.queries import get_file_hash, get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.transitions import cancel
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

OVERWRITE: dict[str, Any] = {"if_name_taken": "overwrite", "overwrite_agreement": "Pat, ticket 7"}
DELTAS: dict[str, Any] = {"file_name": "d_{n}.csv", "only_changes": True, "key_column": "external_id"}
MARKER: dict[str, Any] = {"control_files": [{"suffix": ".ready"}]}
ACKNOWLEDGED: dict[str, Any] = {"acknowledgment_name": "{name}.ack", "acknowledgment_completes": True}


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    return ExportSeries(partner, local_worker, file_name="people.csv")


def conclude(job: ExportJob) -> Conclusion:
    case = load_case(reload(job))
    assert case is not None
    return evaluate(case, Evaluator.USER).conclusion


def list_waiting() -> list[Any]:
    holds = Hold.objects.filter(cause=HoldCause.UNCOLLECTED, ended_at=None)
    return list(holds.order_by("created_at").values_list("job_id", flat=True))


def test_export_waits_until_its_file_name_is_free(series: ExportSeries) -> None:
    file = series.path(series.deliver())
    waiting = []
    for _ in range(3):
        waiting.append(series.run())
        assert recover().returned == 1
    cancelled, first, second = waiting
    cancel(cancelled)
    series.poll()
    assert list_waiting() == [first.id, second.id]
    assert (series.run(first).status, series.recipient.list_files()) == (Status.QUEUED, ["people.csv"])

    file.unlink()
    ContactFactory.create(tenant=series.recipient.tenant, email="late@example.org")
    series.poll()

    assert list_waiting() == [second.id]
    assert run_as("worker", run_once).woken == 1
    assert "late@example.org" in series.path(series.deliver(first)).read_text()
    assert find_violations() == []


def test_export_is_held_if_a_conflicting_file_appears_before_delivery(series: ExportSeries) -> None:
    with paused_at("build.after") as pause:
        worker = series.local_worker.start(job := ExportFactory.create(destination=series.recipient.destination))
        pause.wait()
        (series.recipient.inbox / "people.csv").write_text("earlier")
    assert worker.result(60)

    assert (list_waiting(), series.recipient.list_files()) == ([job.id], ["people.csv"])


def test_file_name_conflict_does_not_block_exports_with_other_names(series: ExportSeries) -> None:
    series.change_contract(file_name="c_{yyyy}{mm}{dd}.csv")
    first = ExportFactory.create(destination=series.recipient.destination)
    second = ExportFactory.create(destination=series.recipient.destination)
    ExportJob.objects.update(created_at=first.created_at - timedelta(days=1))
    series.deliver(first)
    series.run(second)
    recover()

    series.deliver()

    assert (list_waiting(), len(series.recipient.list_files())) == ([second.id], 2)


def test_agreed_overwrite_replaces_the_previous_file(series: ExportSeries) -> None:
    series.change_contract(**OVERWRITE)
    series.deliver()
    identical = series.deliver()
    ContactFactory.create(tenant=series.recipient.tenant, email="late@example.org")

    assert "late@example.org" in series.path(series.deliver()).read_text()
    assert (identical.overwrite_agreement_ref, series.recipient.list_files()) == (None, ["people.csv"])


def test_stalled_worker_cannot_publish_after_a_contract_change(series: ExportSeries) -> None:
    with series.freeze():
        series.change_contract(file_name="contacts-{key}.csv")
        later = series.deliver()

    assert series.recipient.list_files() == [later.expected_file_name]
    assert find_violations() == []


def test_non_sequential_destination_allows_two_concurrent_exports(series: ExportSeries) -> None:
    series.change_contract(file_name="contacts-{key}.csv")
    with series.freeze() as frozen:
        series.deliver()

    assert series.path(frozen).exists()


def test_sequence_numbers_follow_delivery_order_without_gaps(series: ExportSeries) -> None:
    series.change_contract(**DELTAS)
    stopped, *jobs = (ExportFactory.create(destination=series.recipient.destination) for _ in range(9))
    with paused_at("authorize.before") as pause:
        worker = series.local_worker.start(stopped)
        pause.wait()
        assert series.run(jobs[0]).status == Status.QUEUED
        cancel(stopped)
    assert worker.result(60)

    names = [series.deliver(job).expected_file_name for job in reversed(jobs)]

    assert names == [f"d_{number}.csv" for number in range(1, 9)]


def test_concurrent_deltas_are_published_in_numerical_order(series: ExportSeries) -> None:
    series.change_contract(**DELTAS)
    jobs = [ExportFactory.create(destination=series.recipient.destination) for _ in range(8)]
    published: list[list[str]] = []
    failpoints.arm(
        "delivery.after_publish",
        lambda: published.append(sorted(path.name for path in series.recipient.inbox.glob("d_*"))),
    )

    for _ in jobs:
        workers = [series.local_worker.start(job) for job in jobs if reload(job).status == Status.QUEUED]
        assert all(worker.result(60) for worker in workers)

    assert published == [[f"d_{number}.csv" for number in range(1, last + 1)] for last in range(1, 9)]
    assert find_violations() == []


def test_delta_file_names_sort_in_delivery_order(series: ExportSeries) -> None:
    terms: dict[str, Any] = DELTAS | {"file_name": "d_{yyyy}{mm}{dd}_{n}.csv"}
    series.change_contract(**terms)
    overtaken = ExportFactory.create(destination=series.recipient.destination)
    ExportJob.objects.update(created_at=F("created_at") - timedelta(days=1))

    names = [series.deliver(job).expected_file_name for job in (None, overtaken)]

    assert names == series.recipient.list_files()


@pytest.mark.soak_except("wait-False", "deltas-True")
@pytest.mark.parametrize("is_reconciled", [False, True])
@pytest.mark.parametrize("terms", [{"immediate_pickup": True}, OVERWRITE, DELTAS], ids=["wait", "overwrite", "deltas"])
def test_fencing_stops_a_suspended_worker_from_renaming_its_file(
    series: ExportSeries, terms: dict[str, Any], *, is_reconciled: bool
) -> None:
    series.change_contract(**terms)
    with series.freeze() as frozen:
        if is_reconciled:
            assert decisions.reconcile(frozen, Status.FAILED) is DecisionResult.RECORDED
        series.path(series.deliver()).unlink()

    assert series.recipient.list_files() == []
    assert conclude(frozen) is Conclusion.OUTCOME_UNKNOWN
    assert find_violations() == []


@pytest.mark.parametrize("next_name", ["people.csv", "contacts-{key}.csv"])
def test_suspended_worker_would_deliver_out_of_order_without_fencing(
    series: ExportSeries, next_name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Show why fencing is needed by disabling it (a negative control).

    A suspended worker resumes after a newer export has been delivered, and publishes its outdated file.
    The audit must report that the files were published out of order.
    """
    monkeypatch.setattr("exports.transports.sftp.delivery.begin_fencing", lambda _: [])
    with series.freeze() as frozen:
        series.change_contract(file_name=next_name)
        series.path(later := series.deliver()).unlink()

    assert series.recipient.list_files() == ["people.csv"]
    assert find_violations() == [f"I12 sequence_out_of_order: {later.id} did not fence {frozen.id}"]


def test_fencing_works_after_the_delivery_folder_changes(series: ExportSeries) -> None:
    (series.recipient.inbox / "new").mkdir()
    with series.freeze():
        series.change_contract(folder="/new")
        series.deliver()

    assert series.recipient.list_files() == ["new"]


@pytest.mark.soak_except("no removal")
@pytest.mark.parametrize("terms", [{"may_remove": False}, {"publishing": "direct"}], ids=["no removal", "direct"])
def test_export_waits_if_an_earlier_attempt_cannot_be_fenced(series: ExportSeries, terms: dict[str, Any]) -> None:
    series.change_contract(**DELTAS, **terms)
    with series.freeze() as frozen:
        worker = series.local_worker.start(waiting := ExportFactory.create(destination=series.recipient.destination))
        with pytest.raises(TimeoutError):
            worker.result(1)
        cancel(waiting)
        assert worker.result(60)
        assert "DeliveryAuthorized" not in get_transitions(waiting)

        ExportJob.objects.filter(id=frozen.id).update(delivery_authorized_at=frozen.created_at - timedelta(hours=2))
        series.deliver()


def test_identical_file_from_another_export_does_not_prove_delivery(
    series: ExportSeries,
) -> None:
    with series.freeze() as frozen:
        later = series.deliver()
    run_as("worker", remote_file_checks.check_remote_files, [frozen], "test")
    transitions.append_evidence(frozen, decisions.build_partner_statement(frozen))

    assert get_file_hash(frozen) == get_file_hash(later)
    assert conclude(frozen) is Conclusion.OUTCOME_UNKNOWN


def test_fenced_attempt_never_publishes_its_marker_file(series: ExportSeries, monkeypatch: pytest.MonkeyPatch) -> None:
    series.change_contract(**DELTAS, **MARKER)
    with series.freeze("delivery.after_publish") as frozen:
        series.deliver()
    transitions.append_evidence(
        frozen, decisions.build_partner_statement(frozen).model_copy(update={"lacks_control_files": True})
    )
    series.poll()
    # A poll that read the evidence just before the fence was recorded must not publish either.
    monkeypatch.setattr(file_checks, "are_control_files_missing", lambda _: True)
    run_as("acknowledger", remote_file_checks.check_remote_files, [frozen], "test")

    assert sorted(file.name for file in series.recipient.inbox.glob("d_*")) == ["d_1.csv", "d_2.csv", "d_2.csv.ready"]


def test_delta_export_cannot_be_replaced_even_after_switching_to_full_files(
    series: ExportSeries,
) -> None:
    series.change_contract(**DELTAS)
    lost = series.run_and_lose_file()
    assert decisions.request_replacement(lost) == ReplacementRefused(SEQUENTIAL)
    series.change_contract(only_changes=False, key_column="")
    assert decisions.request_replacement(lost) == ReplacementRefused(SEQUENTIAL)


def test_preexisting_acknowledgment_must_contain_the_file_hash(series: ExportSeries) -> None:
    series.change_contract(file_name="c_{n}.csv", **ACKNOWLEDGED)
    acknowledgment = series.recipient.inbox / "c_1.csv.ack"
    acknowledgment.write_text("received")
    job = series.run_and_lose_file()
    series.poll()
    assert reload(job).status == Status.OUTCOME_UNKNOWN

    acknowledgment.write_text(get_file_hash(job))
    series.poll()

    assert reload(job).status == Status.COMPLETED


@pytest.mark.parametrize(("has_hash", "status"), [(False, Status.OUTCOME_UNKNOWN), (True, Status.COMPLETED)])
def test_acknowledgment_must_contain_the_hash_if_exports_share_a_file_name(
    series: ExportSeries, status: Status, *, has_hash: bool
) -> None:
    series.change_contract(**ACKNOWLEDGED)
    first = series.run_and_lose_file()
    ContactFactory.create(tenant=series.recipient.tenant)
    second = series.run_and_lose_file()

    series.path(second, ".ack").write_text(get_file_hash(second) if has_hash else "received")
    series.poll()

    assert (reload(first).status, reload(second).status) == (Status.OUTCOME_UNKNOWN, status)


def test_acknowledgment_completes_an_export_that_overwrote_an_existing_file(series: ExportSeries) -> None:
    series.change_contract(may_read=False, **OVERWRITE, **ACKNOWLEDGED)
    for status in (Status.COMPLETED, Status.OUTCOME_UNKNOWN, Status.OUTCOME_UNKNOWN):
        job = series.run()
        series.path(job, ".ack").touch()
        series.poll()
        series.path(job, ".ack").unlink()
        assert (job.status, reload(job).status) == (status, Status.COMPLETED)


def test_acknowledgment_is_ignored_if_it_is_in_another_folder(series: ExportSeries) -> None:
    series.change_contract(**ACKNOWLEDGED)
    job = series.run_and_lose_file()
    (series.recipient.inbox / "new").mkdir()
    (series.recipient.inbox / "new/people.csv.ack").touch()
    series.change_contract(folder="/new")

    series.poll()

    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_rejection_of_an_acknowledged_export_is_reported_once(series: ExportSeries) -> None:
    series.change_contract(rejection_name="{name}.nak", **ACKNOWLEDGED)
    series.path(series.deliver()).unlink()
    job = series.deliver()
    for suffix in (".ack", ".nak", ".nak"):
        series.path(job, suffix).touch()
        series.poll()

    assert FeedEvent.objects.get(kind=FeedKind.REJECTED_BY_PARTNER).job_id == job.id
    assert find_violations() == []
