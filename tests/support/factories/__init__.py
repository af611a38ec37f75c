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
    ConnectionTestFactory,
    ContractFactory,
    DestinationFactory,
    OverwriteAgreementFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
)
from tests.support.factories.exports import ExportFactory
from tests.support.factories.holds import HoldFactory
from tests.support.factories.subscriptions import SubscriptionFactory

__all__ = [
    "BatchState",
    "Caller",
    "CallerFactory",
    "ClientFactory",
    "ConnectionTestFactory",
    "ContactFactory",
    "ContactFieldFactory",
    "ContractFactory",
    "DestinationFactory",
    "ExportBatchFactory",
    "ExportFactory",
    "HoldFactory",
    "ImportFactory",
    "OverwriteAgreementFactory",
    "Recipient",
    "RecipientFactory",
    "ScheduleFactory",
    "SubscriptionFactory",
    "SyncFactory",
    "TenantFactory",
    "UserFactory",
    "issue_token",
]
