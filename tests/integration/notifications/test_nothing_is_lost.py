"""Exports end by the hundred while every process is killed again and again: each subscriber hears of each end."""

# ruff: noqa: S311 - chance decides when they die; its seed is printed

from __future__ import annotations

import math
import random
import re
import time
import uuid
from collections import Counter
from typing import TYPE_CHECKING, Any

import pytest
from django.db import connections
from django.db.models import F, Q

from config.dev.demo.receivers import MailServer, WebhookReceiver, _WebhookHandler
from config.service_urls import mail_options
from exports.models import ExportJob, FeedEvent, RefusedEvent, Subscription
from exports.notifications.messages import TEXTS
from exports.notifications.subscribe import issue_secret
from exports.states import TERMINAL, FeedKind
from tests.support.audit import run_audit
from tests.support.constants import ALIASES
from tests.support.factories import (
    Caller,
    CallerFactory,
    ContractFactory,
    DestinationFactory,
    RecipientFactory,
    SubscriptionFactory,
)
from tests.support.faults.steps import start
from tests.support.lifecycles import begin, points_of, tell, work
from tests.support.routing import RoleClient, run_as

if TYPE_CHECKING:
    from collections.abc import Callable
    from multiprocessing.context import ForkServerProcess

    from config.dev.partner import PartnerAccount

    Role = Callable[..., None]


pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)
ENDS = [FeedKind(f"export.{status}") for status in TERMINAL]
REFUSED = 0.02
"""The part of events that the receiver answers with an error at first."""


class Moody(_WebhookHandler):
    def do_POST(self) -> None:  # noqa: N802 - the library's name
        if random.random() < REFUSED:
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_error(503)
        else:
            super().do_POST()


class Deployment:
    """Runs each role in a process of its own, and starts it again when it has died.

    So many times each dies at a random failpoint or moment; then it may live.
    """

    def __init__(self, roles: dict[Role, tuple[Any, ...]], times: int) -> None:
        self.roles, self.times = roles, times
        self.running: dict[Role, tuple[ForkServerProcess, float]] = {}
        self.deaths: Counter[str] = Counter()

    def go_on(self) -> None:
        """Start whatever does not run; kill whose time is over."""
        for role, arguments in self.roles.items():
            process, dies_at = self.running.get(role, (None, 0.0))
            if process is not None and process.exitcode is None and time.monotonic() > dies_at:
                process.kill()
                process.join()
            if process is None or process.exitcode:
                self.deaths[role.__name__] += process is not None
                dies = self.deaths[role.__name__] < self.times
                point = f"{random.choice(points_of(role))}=kill:{random.randint(1, 10)}" if dies else ""
                dies_at = time.monotonic() + random.uniform(0.3, 3) if dies else math.inf
                self.running[role] = start(point, role, *arguments), dies_at

    def end(self) -> None:
        """End them all."""
        for process, _ in self.running.values():
            process.kill()
            process.join()


def read_on(caller: Caller, seen: list[dict[str, Any]]) -> None:
    """Read the feed from the last event on, as a client system does."""
    after = {"after": seen[-1]["id"]} if seen else {}
    seen += RoleClient().get("/api/v1/events/", after, headers=caller.headers).json()["results"]


def name_ends(events: list[dict[str, Any]]) -> list[tuple[str, str]]:
    """Return which exports ended, and how, as these events tell it."""
    return sorted((event["data"]["job_id"], event["type"]) for event in events if event["type"] in ENDS)


def is_over(count: int) -> bool:
    """Whether every export has ended and nothing is left to be sent."""
    waiting = Subscription.objects.filter(Q(newest__gt=F("cursor")) | Q(refused__isnull=False))
    RefusedEvent.objects.update(due_at=F("since"))  # the gaps between tries have a test of their own
    Subscription.objects.exclude(failing_since=None).update(due_at=F("failing_since"))
    ended = ExportJob.objects.filter(status__in=TERMINAL).count()
    return ended == count and not FeedEvent.objects.filter(number=None).exists() and not waiting.exists()


@pytest.mark.usefixtures("short_leases")
@pytest.mark.parametrize("count", [40, pytest.param(10_000, marks=pytest.mark.soak)])
def test_each_subscriber_hears_of_every_end_and_of_none_that_was_not(count: int, partner: PartnerAccount) -> None:
    seed = random.randrange(1_000_000)
    print(f"seed {seed}")  # noqa: T201 - the same
    random.seed(seed)
    recipient = RecipientFactory.create(account=partner)
    closed, broken = (
        DestinationFactory.create(tenant=recipient.tenant, is_enabled=False),
        DestinationFactory.create(tenant=recipient.tenant),
    )
    ContractFactory.create(destination=broken, account=partner, active=True, terms={"columns": ("no such",)})
    places = [place.id for place in (recipient.destination, closed, broken, closed)]
    caller, seen = CallerFactory.create(tenants=[recipient.tenant]), []  # type: ignore[var-annotated]
    with MailServer() as mails, WebhookReceiver(Moody) as receiver:
        receiver.secret = run_as(
            "api", issue_secret, SubscriptionFactory.create(tenant=recipient.tenant, url=receiver.url, kinds=ENDS)
        )
        SubscriptionFactory.create(tenant=recipient.tenant, by_email=True, kinds=ENDS, interval_seconds=0)
        ids = [uuid.uuid4() for _ in range(count)]
        deployment = Deployment({begin: (ids, places), work: (), tell: (mail_options(mails.url),)}, 3 + count // 50)
        give_up_at = time.monotonic() + 60 + count / 2
        try:
            while len(+deployment.deaths) < len(deployment.roles) or not is_over(count):
                assert time.monotonic() < give_up_at, deployment.deaths
                deployment.go_on()
                read_on(caller, seen)
                time.sleep(0.05)
        finally:
            deployment.end()
        while len(name_ends(seen)) < count:
            read_on(caller, seen)

    ended = sorted(
        (str(job_id), f"export.{status}") for job_id, status in ExportJob.objects.values_list("id", "status")
    )
    print(dict(deployment.deaths), Counter(kind for _, kind in ended))  # noqa: T201 - what was met
    assert sorted(set(name_ends(receiver.events))) == ended
    assert name_ends(seen) == ended, "the feed has each once"
    mailed = count_mailed(mails)
    assert {kind: mailed[kind] >= number for kind, number in Counter(kind for _, kind in ended).items()} == {
        kind: True for _, kind in ended
    }
    assert set(mailed) == {kind for _, kind in ended}
    connections["auditor"].close()
    assert [str(finding) for finding in run_audit() if finding.rule.is_violation] == []


def count_mailed(server: MailServer) -> Counter[str]:
    """Return how many exports mails named, by kind."""
    kinds = {str(title): kind.value for kind, (title, _meaning) in TEXTS.items()}
    text = "\n".join(mail.get_content() for mail in server.mails)
    found: Counter[str] = Counter()
    for title, number in re.findall(r"^(.+): ([\d,]+) exports? to ", text, re.MULTILINE):
        found[kinds[title]] += int(number.replace(",", ""))
    return found
