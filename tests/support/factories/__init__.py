"""Factories for test data. See tests/support/README.md for examples."""

from tests.support.factories.accounts import (
    Caller,
    CallerFactory,
    ClientFactory,
    TenantFactory,
    UserFactory,
    issue_token,
)
from tests.support.factories.batches import BatchState, ExportBatchFactory
from tests.support.factories.contacts import ContactFactory, ContactFieldFactory, ImportFactory, SyncFactory
from tests.support.factories.destinations import (
    ContractFactory,
    DestinationFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
)
from tests.support.factories.exports import ExportFactory
from tests.support.factories.subscriptions import SubscriptionFactory

__all__ = [
    "BatchState",
    "Caller",
    "CallerFactory",
    "ClientFactory",
    "ContactFactory",
    "ContactFieldFactory",
    "ContractFactory",
    "DestinationFactory",
    "ExportBatchFactory",
    "ExportFactory",
    "ImportFactory",
    "Recipient",
    "RecipientFactory",
    "ScheduleFactory",
    "SubscriptionFactory",
    "SyncFactory",
    "TenantFactory",
    "UserFactory",
    "issue_token",
]
