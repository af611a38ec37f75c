"""Tests for the retention command.

The command deletes rows that are no longer needed. It keeps rows that are still in use, and all export history
except expired delivery evidence and disclosure lists.
"""

from datetime import datetime, timedelta

import pytest
from django.db import DatabaseError
from django.db.models import Model
from django.utils import timezone

from exports.choices import HoldCause
from exports.contracts.drafts import Draft
from exports.contracts.versions import load_versions
from exports.models import (
    DestinationContract,
    DestinationSecret,
    ExportAttemptEvent,
    ExportJob,
    FeedEvent,
    OutboxMessage,
    Subscription,
)
from exports.notifications.feed import number_events
from exports.operations.pruning import prune
from exports.states import EventKind
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.factories import (
    ConnectionTestFactory,
    ContractDecisionFactory,
    ContractFactory,
    DestinationFactory,
    DestinationSecretFactory,
    ExportFactory,
    HoldFactory,
    RefusedEventFactory,
    SessionFactory,
    SubscriptionFactory,
    SubscriptionSecretFactory,
    UserSessionFactory,
)
from tests.support.services import Services

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

Expectations = dict[Model, bool]
"""Maps each model instance to whether it should still exist after pruning."""


def days_ago(days: int) -> datetime:
    return timezone.now() - timedelta(days=days)


def add_exports() -> Expectations:
    destination = DestinationFactory.create(approved=True)
    old, unsent, retried, abandoned = (
        ExportFactory.create(destination=destination, completed_without_proof=True) for _ in range(4)
    )
    queued = ExportFactory.create(destination=destination)
    ExportJob.objects.update(created_at=days_ago(91))
    OutboxMessage.objects.exclude(job_id=unsent.id).update(published_at=days_ago(8))
    FeedEvent.objects.update(recorded_at=days_ago(91))
    recent = ExportFactory.create(destination=destination, completed_without_proof=True)
    OutboxMessage.objects.filter(job_id=recent.id).update(published_at=days_ago(6))
    number_events()
    events = {event.job_id: event for event in FeedEvent.objects.all()}
    messages = {message.job_id: message for message in OutboxMessage.objects.all()}
    webhook = SubscriptionFactory.create(tenant=destination.tenant, url="https://crm.example/hook", kinds=[])
    Subscription.objects.update(cursor=events[old.id].number, newest=events[unsent.id].number)
    RefusedEventFactory.create(subscription=webhook, event=events[retried.id], since=days_ago(91), due_at=days_ago(0))
    RefusedEventFactory.create(subscription=webhook, event=events[abandoned.id], since=days_ago(91))
    return {
        messages[old.id]: False,
        **{messages[job.id]: True for job in (unsent, queued, recent)},
        **{events[job.id]: False for job in (old, abandoned)},
        **{events[job.id]: True for job in (unsent, retried, recent)},
        SubscriptionSecretFactory.create(subscription=webhook, ends_at=days_ago(1)): False,
        SubscriptionSecretFactory.create(subscription=webhook, ends_at=days_ago(-1)): True,
        SubscriptionSecretFactory.create(subscription=webhook): True,
        HoldFactory.create(cause=HoldCause.FULL, ended_at=days_ago(8), released_at=days_ago(8)): False,
        HoldFactory.create(ended_at=days_ago(8), released_at=days_ago(8)): True,
        **dict.fromkeys(ExportAttemptEvent.objects.all(), True),
    }


def add_sessions() -> Expectations:
    rows: Expectations = {}
    for key, days in (("expired", 1), ("current", -1)):
        rows[SessionFactory.create(session_key=key, expire_date=days_ago(days))] = key == "current"
        rows[UserSessionFactory.create(session_key=key)] = key == "current"
    return rows


def add_contracts() -> Expectations:
    destination = DestinationFactory.create()

    def approve(days: int) -> tuple[DestinationContract, DestinationSecret]:
        secret = DestinationSecretFactory.create(destination=destination, created_at=days_ago(days))
        terms = {"credential_id": str(secret.id)}
        contract = ContractFactory.create(destination=destination, terms=terms, created_at=days_ago(days))
        ContractDecisionFactory.create(contract=contract, decided_at=days_ago(days))
        return contract, secret

    contract, of_unknown_export = approve(300)
    unknown = ExportFactory.create(unknown=True)
    ExportAttemptEvent.objects.filter(job_id=unknown.id, kind=EventKind.CLAIMED).update(contract=contract)
    of_draft = DestinationSecretFactory.create(destination=destination, created_at=days_ago(250))
    Draft(destination, "user:ann", load_versions(destination)).save({"credential_id": str(of_draft.id)})
    return {
        of_unknown_export: True,
        of_draft: True,
        approve(200)[1]: False,
        approve(100)[1]: True,  # superseded only yesterday
        approve(1)[1]: True,
        ConnectionTestFactory.create(contract=contract, finished_at=days_ago(50)): False,
        ConnectionTestFactory.create(contract=contract, finished_at=days_ago(40)): True,
    }


@pytest.mark.processes
def test_retention_command_prunes_only_unneeded_rows(services: Services) -> None:
    expected = add_exports() | add_sessions() | add_contracts()

    status, output = services.manage("retention", "remove_expired", "--once")

    assert status == 0, output
    assert {row: type(row)._base_manager.filter(pk=row.pk).exists() for row in expected} == expected
    assert find_violations() == []


def test_pruning_requires_the_retention_role() -> None:
    with pytest.raises(DatabaseError, match="may not prune"):
        prune()
