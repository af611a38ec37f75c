"""API and console responses stay consistent while random faults are injected.

Each response must agree with the database, the delivered files and all other responses.
"""

from collections import Counter
from functools import partial
from pathlib import Path

import pytest
from django.contrib.auth.models import Group
from django.db import connections

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.models import ClientScope
from tests.support.audit import find_violations
from tests.support.clients.checker import NO_RESPONSE, find_contradictions
from tests.support.clients.deployment import run_deployment
from tests.support.clients.http import CONSOLE_USER, Client, Endpoint, call_api, call_console
from tests.support.clients.workload import make_plan, run_plan, take_snapshot
from tests.support.factories import (
    ApiTestClientFactory,
    ContractFactory,
    DestinationFactory,
    Recipient,
    RecipientFactory,
    UserFactory,
)
from tests.support.machines.client import is_idle
from tests.support.roles import RoleClient
from tests.support.scale import SCALE, SEED
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher", "auditor"]),
]


def make_clients(recipient: Recipient, port: int) -> tuple[Client, Client]:
    """Return an API client and a console client that have permission for every operation in the test."""
    user = UserFactory.create(tenants=[recipient.tenant], role="Export replacement approvers", username=CONSOLE_USER)
    user.groups.add(Group.objects.get(name="Export operators"))
    api_client = ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=list(ClientScope), approver=user)
    web_client = RoleClient()
    token = "t" * 32
    web_client.force_login(user)
    cookies = f"csrftoken={token}; sessionid={web_client.cookies['sessionid'].value}"
    form = {"Cookie": cookies, "X-CSRFToken": token, "Content-Type": "application/x-www-form-urlencoded"}
    api = api_client.headers | {"Content-Type": "application/json"}
    return partial(call_api, Endpoint(port, api)), partial(call_console, Endpoint(port, form))


@pytest.mark.soak
@pytest.mark.parametrize(("seed", "count"), [(SEED, 200 * SCALE)])
def test_http_responses_stay_consistent_under_random_faults(
    seed: int, count: int, stack: Stack, partner: PartnerAccount, tmp_path: Path
) -> None:
    with run_deployment(stack, tmp_path, seed) as deployment:
        port = deployment.relays["partner"].port
        recipient = RecipientFactory.create(account=partner, terms={"port": port, "console_cancellation_seconds": 0})
        account = stack.partner.add_account(f"{partner.username}-2")
        another = DestinationFactory.create(tenant=recipient.tenant)
        broken = DestinationFactory.create(tenant=recipient.tenant)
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
        clients = make_clients(recipient, deployment.relays["web"].port)
        responses = run_plan(make_plan(seed, count, [*inboxes, str(broken.id)]), clients, deployment)
        wait_until(lambda: deployment.restart_processes() and is_idle(), 60 + count / 5)
        snapshot = take_snapshot(inboxes)

    print(Counter(f"{response.action}: {response.result}" for response in responses))  # noqa: T201 - shown on failure
    print(Counter(min(row.observed.states) for row in snapshot.exports.values()))  # noqa: T201 - shown on failure
    assert find_contradictions(responses, snapshot) == []
    assert sum(response.result != NO_RESPONSE for response in responses) > count
    connections["auditor"].close()
    assert find_violations() == []
