"""The report of a connection test, including suggested changes to the contract."""

from typing import Any, Final

from pydantic import BaseModel

from exports.contracts.connection import ConnectionTerms

MAX_TEST_SECONDS: Final = 60.0
"""The time limit for a whole connection test. Testing a nearby server takes less than three seconds."""


class ConnectionTestStep(BaseModel, frozen=True):
    name: str
    passed: bool
    text: str
    seconds: float


class ConnectionReport(BaseModel, frozen=True):
    """The result of a connection test. A transport may add to it in a subclass.

    Attributes:
        problem: The error that ended the test early, and advice on fixing it.
        problem_step: The step at which `problem` occurred, if any.
    """

    steps: tuple[ConnectionTestStep, ...] = ()
    problem: str = ""
    problem_step: str | None = None

    @property
    def other_steps(self) -> list[ConnectionTestStep]:
        """The steps of the connection test, excluding any failed step that is already described in `problem`."""
        return [step for step in self.steps if step.passed or step.name != self.problem_step]

    @property
    def refuses_taken_names(self) -> bool | None:
        """Whether the server refuses to publish a file under a name that is taken. None if that was not tested."""
        return None

    def suggest_changes(self, terms: ConnectionTerms) -> dict[str, Any]:  # noqa: ARG002
        """Return the terms that should change to suit the server, mapped to their suggested values."""
        return {}
