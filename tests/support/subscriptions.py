"""Subscriptions, and what the worker's sender does for them."""

import ssl
from pathlib import Path
from typing import Any

from config.dev.demo.receivers import WebhookReceiver
from exports.models import Channel, Interval, Subscription, Tenant
from exports.notifications.feed import number_events
from exports.notifications.sending import send_next
from exports.notifications.subscribe import subscribe
from exports.states import FeedKind
from tests.support.factories import UserFactory
from tests.support.routing import role, run_as
from tests.support.servers.tls import make_certificate

USING = "worker"


def a_subscription(tenant: Tenant, channel: Channel = Channel.WEBHOOK, **values: Any) -> Subscription:
    """Subscribe to everything of a tenant: a viewer by mail, or a webhook."""
    if channel is Channel.MAIL:
        values.setdefault("user", UserFactory.create(tenants=[tenant], role="Export viewers", email="vera@example.org"))
    values = {"kinds": [kind.value for kind in FeedKind], "interval_seconds": Interval.HOUR.value, **values}
    made = Subscription(tenant=tenant, channel=channel.value, **values)
    with role("api"):
        subscribe(made)
    return made


def make_due(subscription: Subscription, **values: Any) -> None:
    """Let the pause be over."""
    Subscription.objects.filter(id=subscription.id).update(due_at=subscription.due_at, **values)


def send_all() -> int:
    """Send until nothing is due; return how many messages were tried."""
    run_as(USING, number_events)
    count = 0
    while run_as(USING, send_next):
        count += 1
    return count


def secure(receiver: WebhookReceiver, folder: Path) -> str:
    """Let a receiver speak TLS; return the file with the certificate that its clients have to trust."""
    certificate = make_certificate(folder)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    receiver.socket = context.wrap_socket(receiver.socket, server_side=True)
    receiver.url = receiver.url.replace("http:", "https:")
    return str(certificate)
