"""Work that has been due for a given time, and the processes that it needs."""

from collections.abc import Callable
from datetime import datetime, timedelta

from django.utils import timezone

from exports.actions import bulk_action
from exports.models import BulkAction, Destination, PrivacyRequest, Subscription
from exports.notifications.feed import number_events
from tests.support import transitions
from tests.support.factories import (
    ConnectionTestFactory,
    ContactFactory,
    ExportFactory,
    FeedEventFactory,
    ImportFactory,
    ScheduleFactory,
    StoredFileFactory,
    SubscriptionFactory,
    SyncFactory,
    UserFactory,
)
from tests.support.privacy import suppress


def ago(seconds: float) -> datetime:
    return timezone.now() - timedelta(seconds=seconds)


def _create_bulk_action(partner: Destination, seconds: float) -> None:
    job = ExportFactory.create(destination=partner, completed=True)
    action = bulk_action.plan("cancel", UserFactory.create(), [job.id], requested_by="user:olga", chosen_by=None)
    BulkAction.objects.filter(id=action.id).update(confirmed_at=ago(seconds))


def _create_privacy_request(partner: Destination, seconds: float) -> None:
    request = suppress(partner.tenant, external_id=str(ContactFactory.create(tenant=partner.tenant).external_id))
    PrivacyRequest.objects.filter(id=request.id).update(process_at=ago(seconds))


def _create_notification(partner: Destination, seconds: float) -> None:
    subscription = SubscriptionFactory.create(tenant=partner.tenant, by_email=True)
    Subscription.objects.filter(id=subscription.id).update(due_at=ago(86_400))
    FeedEventFactory.create(tenant=partner.tenant, recorded_at=ago(seconds))
    number_events()


CREATE_WORK: dict[str, Callable[[Destination, float], object]] = {
    "exports": lambda partner, seconds: transitions.backdate_creation(
        ExportFactory.create(destination=partner), seconds
    ),
    "recovery": lambda partner, seconds: transitions.expire_lease(
        ExportFactory.create(destination=partner, running=True), seconds=seconds
    ),
    "schedules": lambda partner, seconds: ScheduleFactory.create(destination=partner, next_run_at=ago(seconds)),
    "bulk_actions": _create_bulk_action,
    "connection_tests": lambda partner, seconds: ConnectionTestFactory.create(
        contract=partner.active_contract, requested_at=ago(seconds)
    ),
    "imports": lambda partner, seconds: ImportFactory.create(
        tenant=partner.tenant, status="Queued", queued_at=ago(seconds)
    ),
    "import_restarts": lambda partner, seconds: ImportFactory.create(
        tenant=partner.tenant, status="Running", lease_expires_at=ago(seconds)
    ),
    "syncs": lambda partner, seconds: SyncFactory.create(tenant=partner.tenant, next_run_at=ago(seconds)),
    "privacy_requests": _create_privacy_request,
    "expired_files": lambda partner, seconds: StoredFileFactory.create(
        job__destination=partner, expires_at=ago(seconds)
    ),
    "notifications": _create_notification,
}
"""Maps the metric's label for a kind of work to a function that creates such work, due some seconds ago."""

STOPPED_PROCESSES = {
    "worker": ("exports", "exports", "No export worker is running"),
    "dispatcher": ("dispatcher", "exports", "The dispatcher is not running"),
    "maintenance": ("maintenance", "recovery", "No maintenance worker is running"),
    "partners": ("acknowledgments", "connection_tests", "The partners process is not running"),
    "bulk": ("bulk", "schedules", "No bulk worker is running"),
    "imports": ("imports", "imports", "No import worker is running"),
    "beat": ("beat", "recovery", "The scheduler is not running"),
}
"""Maps each process to the component that is down without it, work that stalls, and the overview's reason."""
