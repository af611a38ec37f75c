"""Run the Python examples in docs/reference/api.md."""

import sys
from dataclasses import replace
from datetime import UTC, datetime
from types import ModuleType
from typing import TYPE_CHECKING, Any

import pytest
from pysequoia import Tsk

from exports.conf import get_settings
from exports.queries.holds import find_hold
from exports.queue.policy import Allow, BuiltInPolicy, PolicyHold, Reject
from tests.support.docs.pages import get_example
from tests.support.factories import DestinationFactory, ExportFactory, Recipient
from tests.support.queries import evaluate_policy

if TYPE_CHECKING:
    pass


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
    exec(get_example("reference/api.md", "class OfficeHours"), acme.__dict__)  # noqa: S102 - runs the documented example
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


def test_console_does_not_miss_the_signing_key_under_a_custom_policy(acme: ModuleType, settings: Any) -> None:
    vars(acme)["Policy"] = type("Policy", (BuiltInPolicy,), {})
    settings.EXPORTS = replace(get_settings(), policy="acme.Policy", signing_key="")
    terms = {"pgp_keys": str(Tsk.generate("files@partner.example").extract_certificate()), "signed": True}
    job = ExportFactory.create(destination=DestinationFactory.create(approved=True, terms=terms))

    assert isinstance(evaluate_policy(job), PolicyHold)
    assert find_hold(job) == (None, ())
