"""Clients ask while everything breaks: nobody is told what the database, the partner or another answer contradicts."""

from __future__ import annotations

import os
from collections import Counter
from functools import partial
from pathlib import Path

import pytest
from django.contrib.auth.models import Group
from django.db import connections

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.models import ClientScope
from tests.support.audit import run_audit
from tests.support.clients.checker import NO_ANSWER, find_contradictions
from tests.support.clients.deployment import deployed
from tests.support.clients.http import Client, Line, ask_api, ask_console
from tests.support.clients.workload import carry_out, make_plan, take_snapshot
from tests.support.factories import (
    CallerFactory,
    ContractFactory,
    DestinationFactory,
    Recipient,
    RecipientFactory,
    UserFactory,
)
from tests.support.machines.client import at_rest
from tests.support.routing import RoleClient
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher", "auditor"]),
]
BRIEF = 39799
"""Of the short run: the broker is flushed, two lines are cut, a process dies, one freezes, a clock jumps."""
SEED = int(os.environ.get("EXPORT_TEST_SEED", "16"))
COUNT = int(os.environ.get("EXPORT_TEST_EXPORTS", "100000"))
"""Of the long run; EXPORT_TEST_SEED repeats one that failed."""


def make_clients(recipient: Recipient, port: int) -> tuple[Client, Client]:
    """Return a client system and a person, who may do everything in this tenant."""
    person = UserFactory.create(tenants=[recipient.tenant], role="Export replacement approvers")
    person.groups.add(Group.objects.get(name="Export operators"))
    caller = CallerFactory.create(tenants=[recipient.tenant], scopes=list(ClientScope), approver=person)
    browser, token = RoleClient(), "t" * 32
    browser.force_login(person)
    cookies = f"csrftoken={token}; sessionid={browser.cookies['sessionid'].value}"
    form = {"Cookie": cookies, "X-CSRFToken": token, "Content-Type": "application/x-www-form-urlencoded"}
    api = caller.headers | {"Content-Type": "application/json"}
    return partial(ask_api, Line(port, api)), partial(ask_console, Line(port, form))


@pytest.mark.parametrize(("seed", "count"), [(BRIEF, 40), pytest.param(SEED, COUNT, marks=pytest.mark.soak)])
def test_no_answer_contradicts_another_the_database_or_the_partner(
    seed: int, count: int, stack: Stack, partner: PartnerAccount, tmp_path: Path
) -> None:
    print(f"EXPORT_TEST_SEED={seed} EXPORT_TEST_EXPORTS={count}")  # noqa: T201 - so that a failure can be repeated
    with deployed(stack, tmp_path, seed) as running:
        port = running.lines["partner"].port
        recipient, account = (
            RecipientFactory.create(account=partner, terms={"port": port, "console_cancellation_seconds": 0}),
            stack.partner.add_account(f"{partner.username}-2"),
        )
        another, broken = (
            DestinationFactory.create(tenant=recipient.tenant),
            DestinationFactory.create(tenant=recipient.tenant),
        )
        ContractFactory.create(
            destination=another, account=account, active=True, terms={"port": port, "console_cancellation_seconds": 0}
        )
        ContractFactory.create(
            destination=broken,
            account=partner,
            active=True,
            terms={"columns": ("no such",), "console_cancellation_seconds": 0},
        )
        inboxes = {str(recipient.destination.id): partner.directory, str(another.id): account.directory}
        clients = make_clients(recipient, running.lines["web"].port)
        answers = carry_out(make_plan(seed, count, [*inboxes, str(broken.id)]), clients, running)
        wait_until(lambda: running.go_on() and at_rest(), 60 + count / 5)
        snapshot = take_snapshot(inboxes)

    print(Counter(f"{answer.verb}: {answer.said}" for answer in answers))  # noqa: T201 - what was met
    print(Counter(min(row.seen.states) for row in snapshot.exports.values()))  # noqa: T201 - the same
    assert find_contradictions(answers, snapshot) == []
    assert sum(answer.said != NO_ANSWER for answer in answers) > count
    connections["auditor"].close()
    assert [str(finding) for finding in run_audit() if finding.rule.is_violation] == []
