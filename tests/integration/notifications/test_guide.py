"""Tests that the integration guide's examples for webhooks and the event feed work without changes."""

import os
import subprocess
from collections.abc import Callable
from itertools import permutations
from typing import Any

import pytest
from standardwebhooks import WebhookVerificationError

from config.dev.demo.receivers import WebhookReceiver
from exports.models import Destination, ExportJob, Tenant
from exports.notifications import sending
from exports.notifications.feed import number_events
from exports.notifications.subscribe import issue_secret
from exports.support.program import BASE_DIR
from tests.support import situations
from tests.support.constants import ALIASES
from tests.support.docs.pages import find_code_blocks, get_example
from tests.support.factories import ApiTestClientFactory, ExportFactory, SubscriptionFactory
from tests.support.roles import run_as
from tests.support.subscriptions import send_all
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
SECRET = "whsec_c2VjcmV0IHdpdGggYSBudWxsIABieXRl"
SEND_TEST, READ_FEED = find_code_blocks(BASE_DIR / "docs/guides/call-the-api.md", "bash")


def run(script: str, **variables: str) -> str:
    environment = {"PATH": os.defpath, "no_proxy": "127.0.0.1", **variables}
    done = subprocess.run(
        ["/bin/sh", "-ec", script], env=environment, capture_output=True, text=True, check=False, timeout=60
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.fixture
def guide() -> dict[str, Any]:
    names: dict[str, Any] = {}
    exec(get_example("guides/call-the-api.md", "def read_webhook"), names)  # noqa: S102 - the guide's own example
    return names


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch) -> list[tuple[dict[str, str], bytes]]:
    """Collect the headers and the body of each webhook that is posted."""
    requests: list[tuple[dict[str, str], bytes]] = []
    monkeypatch.setattr(sending, "post", lambda _url, body, headers: requests.append((headers, body)))
    return requests


def correct_to_delivered(destination: Destination) -> ExportJob:
    return situations.correct_to_delivered(situations.denied(destination))


def fail_after_replacement(destination: Destination) -> ExportJob:
    return situations.mark_as_not_delivered(situations.deliver_replacement(situations.unknown(destination)))


@pytest.mark.parametrize(
    ("create", "is_sent"),
    [(situations.corrected_against_proof, False), (correct_to_delivered, True), (fail_after_replacement, True)],
)
def test_python_example_ends_with_the_recorded_outcome_in_any_order(
    guide: dict[str, Any],
    sent: list[tuple[dict[str, str], bytes]],
    destination: Destination,
    create: Callable[[Destination], ExportJob],
    *,
    is_sent: bool,
) -> None:
    webhook = SubscriptionFactory.create(tenant=destination.tenant, url="https://crm.example.org/")
    secret = run_as("api", issue_secret, webhook)
    job = create(destination)
    send_all()
    events = [guide["read_webhook"](secret, headers, body) for headers, body in sent]
    assert {"export.Completed", "export.Failed"} <= {event["type"] for event in events}

    for order in permutations(events):
        outcomes: dict[str, Any] = {}
        for event in order:
            guide["save_outcome"](outcomes, event)
        assert guide["is_sent"](outcomes, str(job.id)) is is_sent


def test_python_example_refuses_a_wrong_signature(
    guide: dict[str, Any], sent: list[tuple[dict[str, str], bytes]], destination: Destination
) -> None:
    run_as("api", issue_secret, SubscriptionFactory.create(tenant=destination.tenant, url="https://crm.example.org/"))
    ExportFactory.create(destination=destination, completed=True)
    send_all()

    headers, body = sent[-1]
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
