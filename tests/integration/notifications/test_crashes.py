"""Every subscriber is notified of every finished export, even if all processes are repeatedly killed."""

# ruff: noqa: S311 - crash times need no cryptographic randomness

import math
import random
import re
import time
import uuid
from collections import Counter
from dataclasses import replace
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections
from django.db.models import F, Q

from config.dev.demo.receivers import MailServer, WebhookReceiver, _WebhookHandler
from config.service_urls import mailer_options
from exports.feed_kinds import FeedKind
from exports.models import ExportJob, FeedEvent, RefusedEvent, Subscription
from exports.notifications.subscribe import issue_secret
from exports.states import TERMINAL
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ContractFactory,
    DestinationFactory,
    RecipientFactory,
    SubscriptionFactory,
)
from tests.support.faults.child_processes import start
from tests.support.faults.simulated_processes import list_failpoints, run_sender, run_web, run_worker
from tests.support.roles import RoleClient, run_as
from tests.support.scale import SCALE, SEED

if TYPE_CHECKING:
    from collections.abc import Callable
    from multiprocessing.context import ForkServerProcess

    from config.dev.partner import PartnerAccount

    Role = Callable[..., None]


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
TERMINAL_KINDS = [FeedKind(f"export.{status}") for status in TERMINAL]
ERROR_RATE = 0.02
"""The fraction of webhook requests that the receiver rejects."""
SOAK_COUNT = 200 * SCALE


class FlakyHandler(_WebhookHandler):
    def do_POST(self) -> None:  # noqa: N802 - the library's name
        if random.random() < ERROR_RATE:
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_error(503)
        else:
            super().do_POST()


class Deployment:
    """Runs one process for each application role, and kills the processes at random times.

    Each process is killed and restarted up to `crash_count` times.
    """

    def __init__(self, roles: dict[Role, tuple[Any, ...]], crash_count: int) -> None:
        self.roles = roles
        self.crash_count = crash_count
        self.running: dict[Role, tuple[ForkServerProcess, float]] = {}
        self.crashes: Counter[str] = Counter()

    def supervise(self) -> None:
        """Kill each process after a random delay, and restart any process that has died."""
        for role, arguments in self.roles.items():
            process, dies_at = self.running.get(role, (None, 0.0))
            if process is not None and process.exitcode is None and time.monotonic() > dies_at:
                process.kill()
                process.join(timeout=30)
            if process is None or process.exitcode:
                self.crashes[role.__name__] += process is not None
                dies = self.crashes[role.__name__] < self.crash_count
                point = f"{random.choice(list_failpoints(role))}=kill:{random.randint(1, 10)}" if dies else ""
                dies_at = time.monotonic() + random.uniform(0.3, 3) if dies else math.inf
                self.running[role] = start(point, role, *arguments), dies_at

    def stop(self) -> None:
        """Kill all supervised processes."""
        for process, _ in self.running.values():
            process.kill()
            process.join(timeout=30)


def read_new_events(api_client: ApiTestClient, seen: list[dict[str, Any]]) -> None:
    """Fetch the next page of the event feed, and append its events to the list `seen`."""
    after = {"after": seen[-1]["id"]} if seen else {}
    seen += RoleClient().get("/api/v1/events/", after, headers=api_client.headers).json()["results"]


def list_outcomes(events: list[dict[str, Any]]) -> list[tuple[str, str]]:
    """Return (export ID, event type) for each event that marks the end of an export."""
    return sorted((event["data"]["job_id"], event["type"]) for event in events if event["type"] in TERMINAL_KINDS)


def is_finished(count: int) -> bool:
    """Return whether all `count` exports have ended and all their notifications have been sent."""
    waiting = Subscription.objects.filter(Q(newest__gt=F("cursor")) | Q(refused__isnull=False))
    RefusedEvent.objects.update(due_at=F("since"))  # skip the backoff, which is tested separately
    Subscription.objects.exclude(failing_since=None).update(due_at=F("failing_since"))
    ended = ExportJob.objects.filter(status__in=TERMINAL).count()
    return ended == count and not FeedEvent.objects.filter(number=None).exists() and not waiting.exists()


@pytest.mark.soak
@pytest.mark.parametrize("count", [40, pytest.param(SOAK_COUNT, marks=pytest.mark.soak)])
def test_subscribers_receive_all_outcomes_despite_crashes(count: int, partner: PartnerAccount, settings: Any) -> None:
    # A lease that expires only because the machine is busy is one more fault, and any outcome must be reported.
    settings.EXPORTS = replace(settings.EXPORTS, lease_seconds=1.5, renew_seconds=0.5, stop_poll_seconds=0.1)
    print(f"seed {SEED}")  # noqa: T201 - helps to diagnose a failure
    random.seed(SEED)
    recipient = RecipientFactory.create(account=partner)
    closed = DestinationFactory.create(tenant=recipient.tenant, is_enabled=False)
    broken = DestinationFactory.create(tenant=recipient.tenant)
    ContractFactory.create(destination=broken, account=partner, active=True, terms={"columns": ("no such",)})
    destination_ids = [destination.id for destination in (recipient.destination, closed, broken, closed)]
    api_client = ApiTestClientFactory.create(tenants=[recipient.tenant])
    seen: list[dict[str, Any]] = []
    with MailServer() as mails, WebhookReceiver(FlakyHandler) as receiver:
        receiver.secret = run_as(
            "api",
            issue_secret,
            SubscriptionFactory.create(tenant=recipient.tenant, url=receiver.url, kinds=TERMINAL_KINDS),
        )
        SubscriptionFactory.create(tenant=recipient.tenant, by_email=True, kinds=TERMINAL_KINDS, interval_seconds=0)
        ids = [uuid.uuid4() for _ in range(count)]
        deployment = Deployment(
            {run_web: (ids, destination_ids), run_worker: (), run_sender: (mailer_options(mails.url),)}, 3 + count // 50
        )
        deadline = time.monotonic() + 60 + count / 2
        try:
            while len(+deployment.crashes) < len(deployment.roles) or not is_finished(count):
                assert time.monotonic() < deadline, deployment.crashes
                deployment.supervise()
                read_new_events(api_client, seen)
                time.sleep(0.05)
        finally:
            deployment.stop()
        while len(list_outcomes(seen)) < count:
            assert time.monotonic() < deadline, "the feed is missing events"
            read_new_events(api_client, seen)

    ended = sorted(
        (str(job_id), f"export.{status}") for job_id, status in ExportJob.objects.values_list("id", "status")
    )
    print(dict(deployment.crashes), Counter(kind for _, kind in ended))  # noqa: T201 - helps to diagnose a failure
    assert sorted(set(list_outcomes(receiver.events))) == ended
    assert list_outcomes(seen) == ended, "the feed has each once"
    mailed = count_mailed(mails)
    assert {kind: mailed[kind] >= number for kind, number in Counter(kind for _, kind in ended).items()} == {
        kind: True for _, kind in ended
    }
    assert set(mailed) == {kind for _, kind in ended}
    connections["auditor"].close()
    assert find_violations() == []


def count_mailed(server: MailServer) -> Counter[str]:
    """Count the exports that are reported in the emails on `server`, grouped by event kind."""
    kinds = {kind.label: kind.value for kind in FeedKind}
    text = "\n".join(mail.get_content() for mail in server.mails)
    found: Counter[str] = Counter()
    for title, number in re.findall(r"^(.+): ([\d,]+) exports? to ", text, re.MULTILINE):
        found[kinds[title]] += int(number.replace(",", ""))
    return found
