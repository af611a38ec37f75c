"""Tests for how the worker handles a wake-up message, and when it acknowledges the message."""

import time
import uuid
from dataclasses import replace
from typing import TYPE_CHECKING, Any
from unittest.mock import patch

import pytest
from django.db import DatabaseError, OperationalError
from prometheus_client import REGISTRY

from exports.choices import HoldCause
from exports.conf import get_settings
from exports.models import Destination, ExportJob, ExportRejection, Hold
from exports.models.for_policy import ExportForPolicy
from exports.queue.policy import evaluate_contract
from exports.states import Status
from exports.support import failpoints
from tests.support import transitions
from tests.support.constants import ACTOR
from tests.support.contacts import queue
from tests.support.factories import ExportFactory, HoldFactory, Recipient, RecipientFactory
from tests.support.faults.relay import AcceptMode
from tests.support.faults.scenarios import BY_NAME
from tests.support.faults.wire_proxy import Fault, containing
from tests.support.queries import get_transitions, reload
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount
    from exports.queue.policy import Decision
    from tests.support.faults.wire_proxy import WireProxy

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "proxied_worker"])


def test_queued_export_is_claimed_and_delivered(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    assert local_worker.run(job)
    assert local_worker.message.acknowledged == 1
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]
    assert recipient.has_authorized_file(job)


def test_message_is_acknowledged_between_claiming_and_building(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("claim.after") as claimed:
        running = local_worker.start(job)
        claimed.wait()
        assert local_worker.message.acknowledged == 0
        claimed.resume()
        running.result()

    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.before") as building:
        running = local_worker.start(job)
        building.wait()
        assert local_worker.message.acknowledged == 2
        building.resume()
        running.result()


def test_lease_starts_when_the_worker_sends_the_claim(
    proxy: WireProxy, proxied_worker: str, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    injected = proxy.inject("claim", Fault.HOLD_REPLY)
    with paused_at("build.before") as building:
        running = local_worker.start(job, proxied_worker)
        injected.wait()
        applied_at = time.monotonic()  # The claim is committed, and the proxy holds its response.
        injected.release()
        building.wait()
        (lease,) = local_worker.worker(proxied_worker).renewer._leases
        assert lease.current_until < applied_at + get_settings().lease_seconds
        building.resume()
        running.result()


@pytest.mark.parametrize("status", [status for status in Status if status is not Status.QUEUED])
def test_worker_discards_the_message_if_the_export_is_not_queued(
    status: Status, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    reason = "BuildFailed" if status is Status.FAILED else None
    ExportJob.objects.filter(id=job.id).update(status=status, failure_reason=reason)

    assert local_worker.run(job)

    assert local_worker.message.acknowledged == 1
    assert get_transitions(job) == []
    assert reload(job).status == status


def test_message_for_an_ended_export_does_not_make_it_wait_for_an_import(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    queue(recipient.tenant, "external_id\nann\n")
    ended = ExportFactory.create(destination=recipient.destination, canceled=True)
    queued = ExportFactory.create(destination=recipient.destination)

    local_worker.run(ended)
    local_worker.run(queued)

    assert list(Hold.objects.values_list("job_id", "cause")) == [(queued.id, HoldCause.SOURCES)]


def test_worker_acknowledges_the_message_if_the_export_is_missing(
    recipient: Recipient, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    job.id = uuid.uuid4()
    assert local_worker.run(job)
    assert local_worker.message.acknowledged == 1
    assert "wake_up_for_unknown_export" in caplog.messages  # The documented sign of a shared broker.


def test_policy_rejection_is_recorded_with_its_reasons(recipient: Recipient, local_worker: LocalWorker) -> None:
    queue(recipient.tenant, "external_id\nann\n")  # Only an export that may start waits for an import.
    job = ExportFactory.create(destination=recipient.destination)
    Destination.objects.filter(id=recipient.destination.id).update(is_enabled=False)

    assert local_worker.run(job)

    assert reload(job).status == Status.REJECTED
    assert ExportRejection.objects.get(job_id=job.id).reasons == ["The partner is disabled."]
    assert local_worker.message.acknowledged == 1


def test_worker_does_not_reject_an_export_that_was_just_canceled(
    recipient: Recipient, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    Destination.objects.filter(id=recipient.destination.id).update(is_enabled=False)
    labels = {"reason": "destination_disabled"}
    count_before = REGISTRY.get_sample_value("exports_rejections_total", labels)
    caplog.set_level("INFO", "exports.worker.runner")
    failpoints.arm("reject.before", lambda: transitions.cancel(job))

    assert local_worker.run(job)

    assert reload(job).status == Status.CANCELED
    assert REGISTRY.get_sample_value("exports_rejections_total", labels) == count_before
    assert "export_rejected" not in caplog.messages


def test_worker_acknowledges_the_message_if_the_export_is_on_hold(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    HoldFactory.create(destination=recipient.destination, created_by=ACTOR)

    assert local_worker.run(job)

    assert reload(job).status == Status.QUEUED
    assert local_worker.message.acknowledged == 1


def test_cancellation_succeeds_just_before_a_worker_claims_the_export(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("claim.before") as reading:
        running = local_worker.start(job)
        reading.wait()
        transitions.cancel(job)
        reading.resume()
        assert running.result()

    assert reload(job).status == Status.CANCELED
    assert get_transitions(job) == []
    assert recipient.list_files() == []


def test_claim_fails_if_the_export_is_edited_concurrently(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("claim.before") as reading:
        running = local_worker.start(job)
        reading.wait()
        BY_NAME["edit"].act(job.id, "api")
        reading.resume()
        assert running.result()

    # The claim fails, because the policy evaluated the old terms.
    assert reload(job).status == Status.QUEUED
    assert get_transitions(job) == []
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_export_runs_once_if_two_workers_receive_it_concurrently(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("claim.before") as first:
        one = local_worker.start(job)
        first.wait()
        other = local_worker.start(job).result()
        first.resume()
        assert (one.result(), other) == (True, True)

    assert reload(job).attempt_count == 1
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]


def test_message_is_not_acknowledged_during_a_database_outage(
    proxy: WireProxy,
    proxied_worker: str,
    recipient: Recipient,
    local_worker: LocalWorker,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("exports.worker.runner.CLAIM_TIMEOUT_SECONDS", 0.3)
    job = ExportFactory.create(destination=recipient.destination)
    proxy.set_accept_mode(AcceptMode.CLOSED)
    with pytest.raises(DatabaseError):  # The task then returns the message to the broker.
        local_worker.run(job, proxied_worker)
    assert local_worker.message.acknowledged == 0
    assert reload(job).status == Status.QUEUED


def test_export_is_held_if_it_has_no_contacts(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0)
    job = ExportFactory.create(destination=recipient.destination)

    assert local_worker.run(job)

    assert get_transitions(job) == ["Claimed"]
    assert Hold.objects.get(job_id=job.id).reason == "No contacts are selected."
    assert recipient.list_files() == []


def test_safety_hold_is_not_duplicated_if_commit_response_is_lost(
    proxy: WireProxy, proxied_worker: str, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=RecipientFactory.create(account=partner, contacts=0).destination)
    with paused_at("build.after") as built:
        running = local_worker.start(job, proxied_worker)
        built.wait()
        injected = proxy.inject(containing("COMMIT"), Fault.CUT_REPLY)
    injected.wait()

    assert running.result(60)
    assert Hold.objects.filter(job_id=job.id).count() == 1


class PolicyWithoutHolds:
    """An export policy that checks only the contract."""

    def evaluate(self, export: ExportForPolicy) -> Decision:
        return evaluate_contract(export.contract_id)


def test_custom_policy_cannot_start_an_export_during_its_cancellation_window(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.PolicyWithoutHolds")
    job = ExportFactory.create(destination=recipient.destination, window_seconds=3600)

    assert local_worker.run(job)

    assert (reload(job).status, get_transitions(job)) == (Status.QUEUED, [])
    assert recipient.list_files() == []


class BrokenPolicy:
    """An export policy that always raises `ZeroDivisionError`."""

    def evaluate(self, export: ExportForPolicy) -> Decision:
        del export
        raise ZeroDivisionError


def test_crash_in_the_export_policy_frees_the_queue_and_leaves_the_export_to_the_sweeper(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.BrokenPolicy")
    job = ExportFactory.create(destination=recipient.destination)
    assert local_worker.run(job)
    assert reload(job).status == Status.QUEUED


def test_database_outage_in_the_export_policy_leaves_the_message_unacknowledged(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with patch("exports.worker.runner.decide", side_effect=OperationalError), pytest.raises(OperationalError):
        local_worker.run(job)
    assert local_worker.message.acknowledged == 0
