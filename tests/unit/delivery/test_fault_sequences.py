"""No sequence of faults doubles a file, or proves something false. See tests/support/README.md."""

from collections import Counter
from collections.abc import Iterable

import pytest

from exports.states import Status
from tests.support.fault_sequences.delivery import Delivery
from tests.support.fault_sequences.explorer import Explorer
from tests.support.fault_sequences.scenarios import NAMES
from tests.support.fault_sequences.script import Fault, count_faults
from tests.support.scale import SCALE

every_scenario = pytest.mark.parametrize("scenario", NAMES)


def check(deliveries: Iterable[Delivery]) -> Counter[int]:
    """Return the number of sequences of each length."""
    lengths: Counter[int] = Counter()
    for delivery in deliveries:
        assert not delivery.violations, f"{sorted(delivery.violations)}, after:\n{delivery.script.describe()}"
        lengths[count_faults(delivery.script.faults)] += 1
    return lengths


@every_scenario
def test_delivery_without_a_fault_completes(scenario: str, monkeypatch: pytest.MonkeyPatch) -> None:
    delivery = Explorer(scenario, monkeypatch).run({})

    assert [arrival.name for arrival in delivery.partner.arrivals] == delivery.partner.final_names
    assert delivery.database.status is Status.COMPLETED


@every_scenario
def test_guarantees_survive_any_fault(scenario: str, monkeypatch: pytest.MonkeyPatch) -> None:
    lengths = check(Explorer(scenario, monkeypatch).explore(max_faults=1, share_of_longer=0.007))

    assert set(lengths) == {0, 1, 2}


@pytest.mark.soak
@every_scenario
def test_guarantees_survive_any_two_faults(scenario: str, monkeypatch: pytest.MonkeyPatch) -> None:
    lengths = check(Explorer(scenario, monkeypatch).explore(max_faults=2, share_of_longer=0.004 * SCALE))

    print(f"\n{scenario}: {lengths[1]:,} single faults, {lengths[2]:,} pairs, {lengths[3]:,} triples")  # noqa: T201
    assert set(lengths) == {0, 1, 2, 3}


@pytest.mark.parametrize(
    ("scenario", "passing_faults"),
    [
        ("rename-keeps", {"rename": {Fault.REFUSED, Fault.LOST_REQUEST, Fault.LOST_RESPONSE}}),
        ("rename-control-pickup-collects", {"rename": {Fault.REFUSED}, "write": {Fault.REFUSED, Fault.LOST_REQUEST}}),
        ("direct-response-collects", {"create": {Fault.REFUSED, Fault.REFUSED_FOR_A_TRY}}),
        ("s3-keeps", {"complete_multipart_upload": {Fault.LOST_RESPONSE, Fault.ERROR_DESPITE_EFFECT}}),
    ],
)
def test_passing_fault_needs_nobody(
    scenario: str, passing_faults: dict[str, set[Fault]], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The guarantees would also hold if every fault made the outcome unknown."""
    lost_writes = {Fault.LOST_REQUEST, Fault.LOST_RESPONSE, Fault.DELAYED}
    passing_faults = passing_faults | {"store": lost_writes, "finish": lost_writes}
    explorer = Explorer(scenario, monkeypatch)
    actions = [step.name.split()[0] for step in explorer.run({}).script.steps]
    assert set(passing_faults) <= set(actions)

    for number, action in enumerate(actions):
        for fault in passing_faults.get(action, ()):
            delivery = explorer.run({number: fault})
            assert not delivery.needs_person, delivery.script.describe()
