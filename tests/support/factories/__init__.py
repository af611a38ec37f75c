"""Factories for test data. See tests/support/README.md for examples."""

from tests.support.factories.accounts import (
    ApiTestClient,
    ApiTestClientFactory,
    AuthenticatorFactory,
    ClientFactory,
    MembershipFactory,
    SessionFactory,
    TenantFactory,
    UnconfirmedAccountFactory,
    UserFactory,
    UserSessionFactory,
    issue_token,
)
from tests.support.factories.batches import BatchState, ExportBatchFactory
from tests.support.factories.contacts import (
    ContactFactory,
    ContactFieldFactory,
    ImportFactory,
    ListFactory,
    PrivacyNoticeFactory,
    SyncFactory,
)
from tests.support.factories.destinations import (
    ConnectionTestFactory,
    ContractDecisionFactory,
    ContractDraftFactory,
    ContractFactory,
    DestinationFactory,
    DestinationSecretFactory,
    OverwriteAgreementFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
)
from tests.support.factories.exports import (
    AttemptProgressFactory,
    ExportedContactsFactory,
    ExportFactory,
    StoredFileFactory,
)
from tests.support.factories.heartbeats import BackgroundJobFactory, HeartbeatFactory
from tests.support.factories.holds import HoldFactory
from tests.support.factories.notifications import (
    FeedEventFactory,
    RefusedEventFactory,
    SubscriptionFactory,
    SubscriptionSecretFactory,
)

__all__ = [
    "ApiTestClient",
    "ApiTestClientFactory",
    "AttemptProgressFactory",
    "AuthenticatorFactory",
    "BackgroundJobFactory",
    "BatchState",
    "ClientFactory",
    "ConnectionTestFactory",
    "ContactFactory",
    "ContactFieldFactory",
    "ContractDecisionFactory",
    "ContractDraftFactory",
    "ContractFactory",
    "DestinationFactory",
    "DestinationSecretFactory",
    "ExportBatchFactory",
    "ExportFactory",
    "ExportedContactsFactory",
    "FeedEventFactory",
    "HeartbeatFactory",
    "HoldFactory",
    "ImportFactory",
    "ListFactory",
    "MembershipFactory",
    "OverwriteAgreementFactory",
    "PrivacyNoticeFactory",
    "Recipient",
    "RecipientFactory",
    "RefusedEventFactory",
    "ScheduleFactory",
    "SessionFactory",
    "StoredFileFactory",
    "SubscriptionFactory",
    "SubscriptionSecretFactory",
    "SyncFactory",
    "TenantFactory",
    "UnconfirmedAccountFactory",
    "UserFactory",
    "UserSessionFactory",
    "issue_token",
]
