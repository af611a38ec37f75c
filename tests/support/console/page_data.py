"""Test data that fills every console page."""

import uuid

from django.db import connections
from django.db.models import F

from exports.actions import run_schedules
from exports.files.safety import Check, Finding
from exports.models import ExportJob, FeedEvent, Subscription
from exports.notifications.feed import number_events
from exports.notifications.subscribe import redeliver
from exports.queue.holds import hold_for_review
from exports.states import FailureReason, Status
from tests.support import transitions
from tests.support.contracts import propose
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFactory,
    DestinationFactory,
    ExportFactory,
    FeedFactory,
    HoldFactory,
    ImportFactory,
    ListFactory,
    PrivacyNoticeFactory,
    ScheduleFactory,
    SubscriptionFactory,
    SyncFactory,
    TenantFactory,
    UserFactory,
    issue_token,
)
from tests.support.privacy import suppress
from tests.support.roles import run_as
from tests.support.transitions import backdate_creation, cancel


class PageData:
    """Test data for the console: a tenant with enough records to fill every page."""

    TENANT_NAME = "Nordwind"

    def __init__(self) -> None:
        self.tenant = TenantFactory.create(name=self.TENANT_NAME)
        self.destination = DestinationFactory.create(tenant=self.tenant, name="a partner")
        self.api_client = ApiTestClientFactory.create(tenants=[self.tenant])

    def grow(self, count: int, *, adds_tenants: bool = True) -> None:
        """Add test data so that the console's pages have more rows to show.

        Add `count` partners and `count` batches of exports in various statuses. Then add history events to the
        newest `Completed`, `Failed` and `OutcomeUnknown` exports.
        """
        for number in range(count):
            if adds_tenants:
                TenantFactory.create()
            self._add_partner()
            self._add_exports(number)
        newest = [ExportJob.objects.filter(status=status).order_by("-created_at").first() for status in Status]
        for job in [job for job in newest if job is not None] * count:
            if job.status in {Status.COMPLETED, Status.FAILED, Status.OUTCOME_UNKNOWN}:
                cancel(job)
                transitions.append_evidence(job, transitions.INCONCLUSIVE_EVIDENCE)
        run_as("worker", number_events)
        Subscription.objects.update(cursor=F("newest"))  # only an event that was sent can be redelivered
        for event in FeedEvent.objects.filter(tenant=self.tenant):
            run_as("api", redeliver, Subscription.objects.earliest("id"), event)
        with connections["default"].cursor() as cursor:
            cursor.execute("ANALYZE")

    def _add_partner(self) -> None:
        propose(self.destination)
        HoldFactory.create(destination=DestinationFactory.create(tenant=self.tenant))
        ApiTestClientFactory.create(tenants=[self.tenant])
        issue_token(self.api_client.client)
        UserFactory.create(tenants=[self.tenant])
        ScheduleFactory.create(destination=self.destination)
        run_as("api", run_schedules.run)
        FeedFactory.create(
            tenant=self.tenant, reported=ContactFactory.create(tenant=self.tenant, external_id=uuid.uuid4().hex)
        )
        request = suppress(self.tenant, external_id=uuid.uuid4().hex)
        PrivacyNoticeFactory.create(request=request, destination=self.destination)
        SyncFactory.create(
            tenant=self.tenant, engine="https", location={"url": "https://crm.example/all.csv", "user": ""}
        )
        ImportFactory.create(tenant=self.tenant, source="sync", sync=SyncFactory.create(tenant=self.tenant))
        ImportFactory.create(tenant=self.tenant, target="list", target_list=ListFactory.create(tenant=self.tenant))
        SubscriptionFactory.create(tenant=self.tenant, url="https://127.0.0.1/")

    def _add_exports(self, number: int) -> None:
        destination = self.destination
        ExportFactory.create(destination=destination, running=True)
        ExportFactory.create(destination=destination, completed=True)
        ExportFactory.create(destination=destination, publish_timed_out=True)
        ExportFactory.create(destination=destination, rejected=True, rejection_reason="no")
        ExportFactory.create(
            destination=destination,
            failed=True,
            failure_reason=FailureReason.FINAL_NAME_OCCUPIED if number % 2 else FailureReason.BUILD_FAILED,
        )
        cancel(ExportFactory.create(destination=destination))
        transitions.cancel(ExportFactory.create(destination=destination, running=True))
        run_as(
            "worker",
            hold_for_review,
            ExportFactory.create(destination=destination),
            [Finding(check=Check.NO_CONTACTS)],
            "worker-1",
        )
        backdate_creation(ExportFactory.create(destination=destination), seconds=600)
