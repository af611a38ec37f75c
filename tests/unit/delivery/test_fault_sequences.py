"""No sequence of faults doubles a file, or proves something false. See tests/support/README.md."""

from collections import Counter
from collections.abc import Iterable

import pytest

from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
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


def run_with(explorer: Explorer, *faults: tuple[str, Fault]) -> Delivery:
    """Inject each fault at the next step whose name starts with the given text."""
    delivery = explorer.run({})
    for start, fault in faults:
        script = delivery.script
        later = range(max(script.faults, default=-1) + 1, len(script.steps))
        number = next(number for number in later if script.steps[number].name.startswith(start))
        delivery = explorer.run(script.faults | {number: fault})
    return delivery


@pytest.mark.parametrize(
    ("scenario", "step", "fault"),
    [
        ("rename-control-pickup-collects", "rename people.csv.fin", Fault.LOST_REQUEST),
        ("rename-control-ok-collects", "rename people.csv", Fault.LOST_RESPONSE),
        ("direct-controls-keeps", "create people.csv.sha256", Fault.LOST_REQUEST),
        ("s3-control-keeps", "complete_multipart_upload people.csv.fin", Fault.LOST_REQUEST),
        ("s3-control-ok-collects", "complete_multipart_upload people.csv", Fault.LOST_RESPONSE),
    ],
)
def test_repair_completes_the_delivery(scenario: str, step: str, fault: Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    """The guarantees would also hold if no repair sent anything."""
    delivery = run_with(Explorer(scenario, monkeypatch), (step, fault))

    assert delivery.needs_person
    assert [arrival.name for arrival in delivery.partner.arrivals] == delivery.partner.final_names
    assert evaluate(delivery.case, Evaluator.USER).conclusion is Conclusion.COMPLETED


@pytest.mark.parametrize(
    ("scenario", "step"),
    [
        ("direct-ok-later", "close"),
        ("rename-overwrite-removal-later", "rename"),
        ("rename-control-ok-collects", "rename people.csv.fin"),
    ],
)
def test_acknowledgment_makes_up_for_a_lost_response(scenario: str, step: str, monkeypatch: pytest.MonkeyPatch) -> None:
    delivery = run_with(Explorer(scenario, monkeypatch), (step, Fault.LOST_RESPONSE))

    assert not delivery.needs_person


FOUND_SEQUENCES = {
    "gap": ("direct-ok-later", [("write", Fault.REFUSED)]),
    "hidden refusal": ("direct-ok-later", [("write", Fault.REFUSED), ("write", Fault.LOST_RESPONSE)]),
    "unrecorded gap": ("direct-ok-later", [("write", Fault.REFUSED), ("before store published", Fault.CRASH)]),
    "deleted overwrite": (
        "rename-overwrite-removal-later",
        [("rename", Fault.LOST_REQUEST), ("upload", Fault.DELETED)],
    ),
    "unchecked damage": (
        "rename-keeps",
        [("rename", Fault.REFUSED), ("upload", Fault.SHORTENED), ("stat", Fault.REFUSED)],
    ),
    "damage that only reading shows": (
        "rename-read-pickup-collects",
        [("stat", Fault.REFUSED_FOR_GOOD), ("rename", Fault.REFUSED), ("upload", Fault.SHORTENED)],
    ),
    "damaged repair": (
        "rename-controls-pickup-collects",
        [("rename people.csv.sha256", Fault.LOST_REQUEST), ("rename", Fault.REFUSED), ("upload", Fault.SHORTENED)],
    ),
}


@pytest.mark.parametrize("name", FOUND_SEQUENCES)
def test_guarantees_survive_a_sequence_that_a_sample_could_miss(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    scenario, faults = FOUND_SEQUENCES[name]

    check([run_with(Explorer(scenario, monkeypatch), *faults)])


def test_checks_without_sizes_do_not_show_that_nothing_changed(monkeypatch: pytest.MonkeyPatch) -> None:
    """The server denies every stat, and one reading of the old file. A create then empties that file, and fails."""
    faults = {0: Fault.REFUSED_FOR_GOOD, 4: Fault.REFUSED, 8: Fault.ERROR_DESPITE_EFFECT}

    delivery = Explorer("direct-read-overwrite-keeps", monkeypatch).run(faults)

    check([delivery])
    assert [arrival.content for arrival in delivery.partner.arrivals] == [b""]
