"""The stored format of `detail` in the attempt events that record a delivery's outcome.

    Finished, ResolvedByRecovery    STATUS: EXPLANATION
    Reconciled                      STATUS: REFERENCE; REASON
    Corrected                       OLD_STATUS to STATUS: REFERENCE; REASON

Events are append-only, so the format cannot change. This module is the only Python code that parses the format. The
statements in reconciliation/sql/ also write it, and the audit rules match the leading status.
"""

from dataclasses import dataclass
from typing import Self

from exports.states import Status


@dataclass(frozen=True, slots=True)
class OutcomeDetail:
    """The parsed `detail` field of an attempt event: a delivery's outcome and its explanation.

    `str()` returns the text that is stored in the field.
    """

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
        """Build the event detail for a reconciled outcome, or for a corrected outcome if `corrected_from` is set."""
        outcome = status if corrected_from is None else f"{corrected_from} to {status}"
        return cls(outcome, f"{reference}; {reason}")

    @property
    def statuses(self) -> list[str]:
        """The statuses in `outcome`. For a correction, these are the old and the new status."""
        return self.outcome.split(" to ")

    @property
    def reference(self) -> str:
        """The reference, such as a ticket number, that was cited when the outcome was reconciled or corrected."""
        return self.explanation.partition("; ")[0]

    def __str__(self) -> str:
        return f"{self.outcome}: {self.explanation}"
