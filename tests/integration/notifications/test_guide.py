"""Tests that the integration guide's examples for webhooks and the event feed work without changes."""

from __future__ import annotations

import os
import subprocess
from typing import Any

import pytest
from standardwebhooks import WebhookVerificationError

from config.dev.demo.receivers import WebhookReceiver
from config.embedded.processes import PROJECT
from exports.models import Destination, Tenant
from exports.notifications import sending
from exports.notifications.feed import number_events
from exports.notifications.subscribe import issue_secret
from tests.support.docs.pages import find_code_blocks, get_example
from tests.support.factories import ApiTestClientFactory, ExportFactory, SubscriptionFactory
from tests.support.roles import run_as
from tests.support.subscriptions import send_all
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])
SECRET = "whsec_c2VjcmV0IHdpdGggYSBudWxsIABieXRl"
SEND_TEST, READ_FEED = find_code_blocks(PROJECT / "docs/guides/receive-events.md", "bash")


def run(script: str, **variables: str) -> str:
    environment = {"PATH": os.defpath, "no_proxy": "127.0.0.1", **variables}
    done = subprocess.run(
        ["/bin/sh", "-ec", script], env=environment, capture_output=True, text=True, check=False, timeout=60
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_python_example_verifies_signatures_and_follows_a_replacement(
    tenant: Tenant, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    guide: dict[str, Any] = {}
    exec(get_example("guides/receive-events.md", "def read_webhook"), guide)  # noqa: S102 - the guide's own example
    sent: list[Any] = []
    monkeypatch.setattr(sending, "post", lambda _url, body, headers: sent.append((headers, body)))
    original = ExportFactory.create(destination=destination, failed=True)
    send_all()
    secret = run_as("api", issue_secret, SubscriptionFactory.create(tenant=tenant, url="https://crm.example.org/"))
    ExportFactory.create(original=original, completed=True)
    send_all()

    ((headers, body),) = sent
    event = guide["read_webhook"](secret, headers, body)
    assert guide["find_delivered_export"](event) == str(original.id)
    with pytest.raises(WebhookVerificationError):
        guide["read_webhook"](SECRET, headers, body)


def test_curl_example_sends_valid_webhook() -> None:
    with WebhookReceiver() as receiver:
        receiver.secret = SECRET
        run(SEND_TEST, SECRET=SECRET, RECEIVER=receiver.url)
        assert [event["type"] for event in receiver.events] == ["export.Completed"]


def test_curl_example_reads_the_event_feed(live_server_url: str, tenant: Tenant, destination: Destination) -> None:
    job = cancel(ExportFactory.create(destination=destination)).job_id
    run_as("worker", number_events)
    assert str(job) in run(
        READ_FEED, ADDRESS=live_server_url, TOKEN=ApiTestClientFactory.create(tenants=[tenant]).token, LAST_ID="0"
    )
