"""The faults, and the script that injects a sequence of them into one run."""

from collections.abc import Callable, Iterator, Sequence
from enum import Enum
from typing import NamedTuple


class Fault(Enum):
    REFUSED = "is refused"
    REFUSED_FOR_A_TRY = "is refused for the rest of the try"
    REFUSED_FOR_GOOD = "is refused until the process gives up"
    ERROR_DESPITE_EFFECT = "takes effect, but reports an error"
    COPIED = "copies the file, and then reports an error"
    QUARANTINED = "is refused, because a virus scanner has removed the file"
    SHORTENED = "loses its second half"
    DELETED = "is deleted"
    LOST_REQUEST = "is lost before its effect"
    LOST_RESPONSE = "is lost after its effect"
    OUTAGE = "meets an outage that outlasts its retries"
    DELAYED = "gets no response, and commits later"
    DELAY_ENDS = "the delayed write commits"
    """Not a further fault, but the choice of when `DELAYED` ends."""
    TAKEOVER = "recovery takes over"
    FREEZE = "the process freezes while another repairs the control files"
    SHUTDOWN = "the worker is asked to shut down"
    CRASH = "the process dies"


Faults = dict[int, Fault]
"""A sequence of faults, by the number of the step at which each occurs."""


class Step(NamedTuple):
    name: str
    possible_faults: Sequence[Fault]


def count_faults(faults: Faults) -> int:
    return sum(fault is not Fault.DELAY_ENDS for fault in faults.values())


class Script:
    """A run is deterministic, so the steps that it takes after its last fault show where another can occur."""

    def __init__(self, faults: Faults, between_steps: Callable[[str], None]) -> None:
        self.faults = faults
        self.between_steps = between_steps
        self.steps: list[Step] = []

    def choose(self, step: str, possible_faults: Sequence[Fault]) -> Fault | None:
        fault = self.faults.get(len(self.steps))
        assert fault is None or fault in possible_faults, "The run is not deterministic."
        self.steps.append(Step(step, possible_faults))
        return fault

    @property
    def has_faults_left(self) -> bool:
        return len(self.steps) <= max(self.faults, default=-1)

    def list_extensions(self) -> Iterator[Faults]:
        """Yield every sequence that continues this one with one more fault."""
        for number in range(max(self.faults, default=-1) + 1, len(self.steps)):
            for fault in self.steps[number].possible_faults:
                yield self.faults | {number: fault}

    def describe(self) -> str:
        lines = []
        for number, step in enumerate(self.steps):
            if number in self.faults:
                lines.append(f"{number:4} {step.name}: {self.faults[number].value.upper()}")
            elif not step.name.startswith("before "):
                lines.append(f"{number:4} {step.name}")
        return "\n".join(lines)


class Clock:
    """Stands in for the `time` module, so that waiting takes no time."""

    def __init__(self) -> None:
        self._now = 1_000.0

    def monotonic(self) -> float:
        self._now += 0.001
        return self._now

    def sleep(self, seconds: float) -> None:
        self._now += seconds
