"""The examples of the guides, run as they stand there."""

from __future__ import annotations

import subprocess
import sys
from dataclasses import replace
from datetime import UTC, datetime
from types import ModuleType
from typing import TYPE_CHECKING, Any

import pytest

from config.dev.processes import PROJECT
from exports.actions.change_contract import ApprovalResult
from exports.conf import get_settings
from exports.models import DestinationContract
from exports.queue.policy import Allow, PolicyHold
from exports.queue.policy import Reject as Refused
from exports.states import Status
from reconciliation.polling import poll_destination
from tests.support.contracts import ANN, BOB, confirm
from tests.support.docs.pages import block_with
from tests.support.factories import DestinationFactory, ExportFactory, Recipient
from tests.support.processes import worker_environment
from tests.support.queries import evaluate_policy, reload
from tests.support.routing import run_as
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from config.dev.stack import Stack


pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker", "api", "acknowledger"])

OLD_AGENCY = "00000000-0000-0000-0000-0000000000a9"


@pytest.fixture
def acme(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    """Return the module of a company's own classes."""
    module = ModuleType("acme")
    monkeypatch.setitem(sys.modules, "acme", module)
    return module


def _use(module: ModuleType, words: str, settings: Any, **which: Any) -> None:
    exec(block_with("integrating.md", words), module.__dict__)  # noqa: S102 - the guide's own example
    settings.EXPORTS = replace(get_settings(), **which)


def test_a_policy_of_the_guide_allows_holds_and_refuses(acme: ModuleType, recipient: Recipient, settings: Any) -> None:
    _use(acme, "class OfficeHours", settings, policy="acme.OfficeHours")
    refused = ExportFactory.create(
        destination=DestinationFactory.create(id=OLD_AGENCY, tenant=recipient.tenant, name="old")
    )
    hours: Any = acme.OfficeHours

    hours.now = staticmethod(lambda: datetime(2030, 1, 4, 12, tzinfo=UTC))
    assert isinstance(evaluate_policy(ExportFactory.create(destination=recipient.destination)), Allow)
    assert evaluate_policy(refused) == Refused(("We no longer work with this agency.",))
    hours.now = staticmethod(lambda: datetime(2030, 1, 6, 12, tzinfo=UTC))
    assert evaluate_policy(ExportFactory.create(destination=recipient.destination)) == PolicyHold(
        "Nothing goes out on a Sunday.", until=datetime(2030, 1, 7, tzinfo=UTC)
    )


@pytest.mark.processes
def test_a_destination_proposed_as_the_guide_does_receives_an_export_once_another_person_confirms_it(
    stack: Stack, spool: Path, recipient: Recipient, local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    terms = {name: value for name, value in recipient.contract.terms.items() if name != "credential_id"}
    printed = in_the_shell(
        worker_environment(stack.broker.url(), spool, "api"),
        f"""{block_with("integrating.md", "def propose")}
tenant, secret = Tenant.objects.get(id="{recipient.tenant.id}"), Secret(password={partner.password!r})
print(propose(tenant, "agency", secret, "{ANN}", **{terms!r}).id)""",
    )
    proposed = DestinationContract.objects.get(id=printed)
    job = ExportFactory.create(destination=proposed.destination)

    run_as("acknowledger", poll_destination, proposed.destination_id)
    assert confirm(proposed, ANN) is ApprovalResult.SAME_PERSON
    assert confirm(proposed, BOB) is ApprovalResult.RECORDED
    local_worker.run(job)

    assert reload(job).status == Status.COMPLETED


def in_the_shell(environment: dict[str, str], code: str) -> str:
    """Run code where the guide says, as a process of its own under its own login; return the last line it printed."""
    command = [sys.executable, "manage.py", "shell", "-c", code]
    done = subprocess.run(
        command, cwd=PROJECT, env=environment, capture_output=True, text=True, check=False, timeout=60
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()[-1]
