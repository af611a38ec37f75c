"""A worker process that is frozen or dies in the middle of an attempt, and what others make of it meanwhile."""

from __future__ import annotations

import signal
from datetime import UTC, datetime
from typing import TYPE_CHECKING

import pytest

from exports.delivery.verdicts.evidence import PartnerStatement
from exports.models import Destination
from exports.states import FailureReason, Status
from reconciliation.actions import DecisionResult
from reconciliation.polling import visit_destination
from tests.support.decisions import reconcile
from tests.support.faults.steps import stepping
from tests.support.people import replacement_of
from tests.support.recovery import recover
from tests.support.routing import run_as
from tests.support.stages import append
from tests.support.world import a_world, evidence, expire, kinds, now

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from tests.support.worker import Waking
    from tests.support.world import World

pytestmark = [
    pytest.mark.usefixtures("audited"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "reconciliation", "acknowledger"]),
]

TAKEN_OVER = ["Claimed", "DeliveryAuthorized", "ResolvedByRecovery"]
ONLY_DATA = PartnerStatement(
    received=True,
    lacks_control_files=True,
    reference="ticket 1",
    observed_by="user:ann",
    observed_at=datetime(2026, 5, 3, tzinfo=UTC),
)


@pytest.mark.parametrize("point", ["acknowledge.after", "build.after", "authorize.before"])
def test_frozen_before_cutoff_2_it_authorizes_nothing_that_recovery_took_over(
    point: str, spool: Path, world: World
) -> None:
    job = world.queued()
    with stepping("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire(job)
        assert recover().requeued == 1
        worker.go_on()

    assert (now(job).status, kinds(job)) == (Status.QUEUED, ["Claimed", "RequeuedByRecovery"])
    assert (evidence(job), world.arrived(), list(spool.iterdir())) == ([], [], [])


@pytest.mark.parametrize("point", ["build.after", "delivery.after_close"])
def test_frozen_past_its_lease_it_renews_and_delivers_when_nobody_took_over(point: str, world: World) -> None:
    job = world.queued()
    with stepping("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire(job)
        worker.go_on()

    assert (now(job).status, kinds(job)) == (Status.COMPLETED, ["Claimed", "DeliveryAuthorized", "Finished"])
    assert world.arrived_as_recorded(job)


@pytest.mark.parametrize("point", ["authorize.after", "delivery.before_write", "delivery.after_close"])
def test_frozen_before_it_announced_its_file_it_publishes_nothing_that_recovery_ended(
    point: str, spool: Path, world: World
) -> None:
    job = world.queued()
    with stepping("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire(job)
        assert recover().not_delivered == 1
        worker.go_on()

    assert (now(job).status, now(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    assert kinds(job) == TAKEN_OVER
    assert '"not_owner"' in evidence(job)[-1]
    assert (world.arrived(), list(spool.iterdir())) == ([], [])


def test_frozen_before_its_rename_it_still_publishes_and_its_evidence_settles_the_unknown_outcome(
    world: World,
) -> None:
    job = world.queued()
    with stepping("deliver", job.id, "delivery.before_publish=stop") as worker:
        worker.wait_until_frozen()
        expire(job)
        assert recover().outcome_unknown == 1
        worker.go_on()

    assert kinds(job) == TAKEN_OVER
    assert world.arrived_as_recorded(job)
    assert reconcile(now(job), why_against="") is DecisionResult.RECORDED  # the evidence proves it


@pytest.mark.parametrize("point", ["delivery.after_publish", "finished.before"])
def test_frozen_after_its_rename_it_is_completed_by_recovery(point: str, world: World) -> None:
    job = world.queued()
    with stepping("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire(job)
        assert recover().completed == 1
        worker.go_on()

    assert (now(job).status, kinds(job)) == (Status.COMPLETED, TAKEN_OVER)
    assert '"published"' in "".join(evidence(job))
    assert world.arrived() == [world.final(job).name]


def test_an_original_frozen_before_its_rename_publishes_nothing_after_its_replacement(
    world: World, waking: Waking
) -> None:
    """The partner has taken the replacement's file by then, so that nothing at the final name would refuse another."""
    original = world.queued()
    with stepping("deliver", original.id, "delivery.before_publish=stop") as worker:
        worker.wait_until_frozen()
        expire(original)
        assert recover().outcome_unknown == 1
        replacement = replacement_of(original)
        waking.run(replacement)
        assert now(replacement).status == Status.COMPLETED
        world.final(replacement).unlink()
        worker.go_on()

    assert world.arrived() == []
    assert now(original).status == Status.OUTCOME_UNKNOWN


@pytest.mark.parametrize(("publishing", "content"), [("rename", "checksum"), ("direct", "empty")])
def test_killed_between_data_file_and_marker_its_outcome_is_unknown_until_somebody_has_the_marker_delivered(
    partner: PartnerAccount, publishing: str, content: str
) -> None:
    world = a_world(partner, control_files=[{"suffix": ".done", "content": content}], publishing=publishing)
    job = world.queued()
    with stepping("deliver", job.id, "delivery.before_publish=kill:2") as worker:
        assert worker.wait() == -signal.SIGKILL
    expire(job)

    assert recover().outcome_unknown == 1

    assert recover().outcome_unknown == 0
    assert kinds(job) == TAKEN_OVER
    assert world.arrived_as_recorded(job)
    marker, sent = world.final(job).with_name(f"{world.final(job).name}.done"), world.final(job).stat()
    run_as("acknowledger", visit_destination, job.destination_id)
    assert not marker.exists()

    for _ in range(2):  # said twice, it is delivered once
        append(now(job), ONLY_DATA)
        Destination.objects.update(visited_at=None)
        run_as("acknowledger", visit_destination, job.destination_id)
        assert marker.read_text().endswith(f"  {world.final(job).name}\n" if content == "checksum" else "")
        assert (marker.stat().st_size > 0) is (content == "checksum")
    assert (world.final(job).stat(), "".join(evidence(job)).count('"kind":"published"')) == (sent, 1)
    assert reconcile(now(job), why_against="") is DecisionResult.RECORDED
