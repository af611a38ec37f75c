"""Helpers for sending notifications in tests."""

import ssl
from pathlib import Path
from typing import Any

from config.dev.demo.receivers import WebhookReceiver
from exports.models import Subscription
from exports.notifications.feed import number_events
from exports.notifications.sending import send_next
from tests.support.roles import run_as
from tests.support.servers.tls import make_certificate


def refresh(subscription: Subscription) -> Subscription:
    """Fetch the subscription's current row without modifying the given instance."""
    return Subscription.objects.get(id=subscription.id)


def make_due(subscription: Subscription, **values: Any) -> None:
    """Make a subscription due again by restoring its original `due_at`.

    `values` contains any other fields to update.
    """
    Subscription.objects.filter(id=subscription.id).update(due_at=subscription.due_at, **values)


def send_all() -> int:
    """Send all due notifications, and return how many sends were attempted."""
    run_as("worker", number_events)
    count = 0
    while run_as("worker", send_next):
        count += 1
    return count


def enable_tls(receiver: WebhookReceiver, folder: Path) -> str:
    """Switch a webhook receiver to TLS, and return the path of its self-signed certificate."""
    certificate = make_certificate(folder)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    receiver.socket = context.wrap_socket(receiver.socket, server_side=True)
    receiver.url = receiver.url.replace("http:", "https:")
    return str(certificate)
