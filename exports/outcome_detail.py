"""The stored format of `detail` in the attempt events that record a delivery's outcome.

    Finished, ResolvedByRecovery    STATUS: EXPLANATION
    Reconciled                      STATUS: REFERENCE; REASON
    Corrected                       OLD_STATUS to STATUS: REFERENCE; REASON

Events are append-only, so the format cannot change. Python code parses it only here. The statements in
reconciliation/sql/ write it too, and the audit rules match its status prefix.
"""

from dataclasses import dataclass
from typing import Self

from exports.states import Status


@dataclass(frozen=True, slots=True)
class OutcomeDetail:
    """The outcome and the explanation in an event's `detail`. `str()` returns the stored form."""

    outcome: str
    explanation: str

    @classmethod
    def parse(cls, detail: str | None) -> Self:
        """Split an event's stored `detail` into its outcome and explanation.

        The parsed `outcome` is meaningful only for event kinds that record an outcome.
        """
        outcome, _, explanation = (detail or "").partition(": ")
        return cls(outcome, explanation)

    @classmethod
    def for_decision(cls, status: Status, reference: str, reason: str, *, corrected_from: Status | None) -> Self:
        """Return the detail of a reconciliation, or of a correction if `corrected_from` is set."""
        outcome = status if corrected_from is None else f"{corrected_from} to {status}"
        return cls(outcome, f"{reference}; {reason}")

    @property
    def reference(self) -> str:
        """The evidence reference of a reconciliation or correction."""
        return self.explanation.partition("; ")[0]

    def __str__(self) -> str:
        return f"{self.outcome}: {self.explanation}"
