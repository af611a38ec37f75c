"""Tests for freezing all exports.

No delivery can be authorized during a freeze (invariants I4 and I5). A freeze takes effect as soon as
its transaction commits.
"""

from datetime import UTC, datetime

import pytest

from exports.models import ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import Authorization
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.database.sessions import BackgroundCall, run_statement, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory, HoldFactory
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def unfreeze(hold: Hold) -> None:
    Hold.objects.using("api").filter(id=hold.id).update(ended_at=ClockTimestamp(), ended_by="user:ada")


def test_delivery_authorization_is_refused_while_exports_are_frozen() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    hold = run_as("api", HoldFactory.create, frozen=True)
    assert transitions.authorize(job, destination) is Authorization.FROZEN
    unfreeze(hold)
    assert transitions.authorize(job, destination) is Authorization.AUTHORIZED


def test_delivery_can_be_authorized_after_a_freeze_expires() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    HoldFactory.create(frozen=True, reason="over", created_by="user:ada", until=datetime(2020, 1, 1, tzinfo=UTC))
    assert transitions.authorize(job, destination) is Authorization.AUTHORIZED


def test_pausing_a_destination_does_not_stop_a_running_export() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    HoldFactory.create(destination=destination, tenant=destination.tenant, reason="pause", created_by="user:ada")
    assert transitions.authorize(job, destination) is Authorization.AUTHORIZED


def test_freeze_blocks_a_delivery_already_waiting_for_a_lock() -> None:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, running=True)
    with session("api") as holder:
        holder.execute("BEGIN")
        run_statement(holder, "lock_for_cancellation", tenant_id=job.tenant_id, job_id=job.id)
        waiting = BackgroundCall(lambda: transitions.authorize(job, destination))
        wait_until_blocked_by(holder)
        run_as("api", HoldFactory.create, frozen=True)
        holder.execute("ROLLBACK")
    assert waiting.result() is Authorization.FROZEN
    assert ExportJob.objects.get(id=job.id).status == "Running"
