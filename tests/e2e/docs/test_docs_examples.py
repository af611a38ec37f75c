"""Run the Python examples in docs/integrating.md."""

from __future__ import annotations

import subprocess
import sys
from dataclasses import replace
from datetime import UTC, datetime
from types import ModuleType
from typing import TYPE_CHECKING, Any

import pytest

from config.embedded.processes import PROJECT
from exports.actions.change_contract import ApprovalResult
from exports.conf import get_settings
from exports.contracts.contract import flatten
from exports.models import DestinationContract
from exports.queue.policy import Allow, PolicyHold, Reject
from exports.states import Status
from reconciliation.polling import poll_destination
from tests.support.contracts import ANN, BOB, approve
from tests.support.docs.pages import get_example
from tests.support.factories import DestinationFactory, ExportFactory, Recipient
from tests.support.processes import worker_environment
from tests.support.queries import evaluate_policy, reload
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from config.dev.stack import Stack


pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "worker", "api", "acknowledger"])

OLD_AGENCY = "00000000-0000-0000-0000-0000000000a9"


@pytest.fixture
def acme(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    """Return an empty, importable module named `acme` for the example policy in the documentation."""
    module = ModuleType("acme")
    monkeypatch.setitem(sys.modules, "acme", module)
    return module


def test_example_policy_can_return_allow_hold_and_reject_decisions(
    acme: ModuleType, recipient: Recipient, settings: Any
) -> None:
    exec(get_example("integrating.md", "class OfficeHours"), acme.__dict__)  # noqa: S102 - runs the documented example
    settings.EXPORTS = replace(get_settings(), policy="acme.OfficeHours")
    rejected = ExportFactory.create(
        destination=DestinationFactory.create(id=OLD_AGENCY, tenant=recipient.tenant, name="old")
    )
    policy: Any = acme.OfficeHours

    policy.now = staticmethod(lambda: datetime(2030, 1, 4, 12, tzinfo=UTC))
    assert isinstance(evaluate_policy(ExportFactory.create(destination=recipient.destination)), Allow)
    assert evaluate_policy(rejected) == Reject(("We no longer work with this agency.",))
    policy.now = staticmethod(lambda: datetime(2030, 1, 6, 12, tzinfo=UTC))
    assert evaluate_policy(ExportFactory.create(destination=recipient.destination)) == PolicyHold(
        "Exports are not sent on Sundays.", until=datetime(2030, 1, 7, tzinfo=UTC)
    )


@pytest.mark.exhaustive
@pytest.mark.processes
def test_example_script_creates_a_partner_that_can_receive_exports(
    stack: Stack, spool: Path, recipient: Recipient, local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    terms = {name: value for name, value in flatten(recipient.contract.terms).items() if name != "credential_id"}
    contract_id = run_in_shell(
        worker_environment(stack.broker.url(), spool, "api"),
        f"""{get_example("integrating.md", "def propose")}
tenant, secret = Tenant.objects.get(id="{recipient.tenant.id}"), Secret(password={partner.password!r})
print(propose(tenant, "agency", secret, "{ANN}", **{terms!r}).id)""",
    )
    proposed = DestinationContract.objects.get(id=contract_id)
    job = ExportFactory.create(destination=proposed.destination)

    run_as("acknowledger", poll_destination, proposed.destination_id)
    assert approve(proposed, ANN) is ApprovalResult.SAME_USER
    assert approve(proposed, BOB) is ApprovalResult.RECORDED
    local_worker.run(job)

    assert reload(job).status == Status.COMPLETED


def run_in_shell(environment: dict[str, str], code: str) -> str:
    """Run code with `manage.py shell`, and return the last line of its output."""
    command = [sys.executable, "manage.py", "shell", "-c", code]
    result = subprocess.run(
        command, cwd=PROJECT, env=environment, capture_output=True, text=True, check=False, timeout=60
    )
    assert result.returncode == 0, result.stderr
    return result.stdout.splitlines()[-1]
