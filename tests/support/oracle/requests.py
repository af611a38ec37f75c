"""What a privacy request must and must not do, in terms of people. This module imports no application code.

The application decides which contacts are the person without knowing the truth. The oracle knows the truth, and sets
only two bounds: the person's records that invariant I15 promises to exclude, and the strangers who could be
mistaken for the person. Between them, the application may do as it likes, and the oracle only counts.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field, replace
from typing import Any
from uuid import UUID, uuid4

from tests.support.oracle.crm import Person, Record


@dataclass(eq=False)
class Request:
    """A privacy request that is in force.

    Attributes:
        entered: The email address, phone number or postal address that the person gave, if any.
        promised: The IDs of the person's records that invariant I15 covers.
        settled: The IDs of the person's records that the client or the privacy officer has had a chance to confirm.
        rejected: The IDs and names of the records that the officer said are someone else's.
    """

    person: Person
    is_erasure: bool
    entered: str = ""
    id: UUID = field(default_factory=uuid4, repr=False)
    promised: set[str] = field(default_factory=set)
    settled: set[str] = field(default_factory=set)
    rejected: set[tuple[str, str]] = field(default_factory=set)
    is_escalated: bool = False
    _names: set[str] = field(default_factory=set, repr=False)
    _details: set[str] = field(default_factory=set, repr=False)

    def escalate(self) -> "Request":
        """Return an erasure that promises all that this objection does. Every match must be confirmed again."""
        self.is_escalated = True
        sets: dict[str, Any] = {name: set(value) for name, value in vars(self).items() if isinstance(value, set)}
        return replace(self, is_erasure=True, **sets | {"settled": set()})

    def follow(self, records: Iterable[Record], new_ids: Collection[str]) -> None:
        """Extend the promise to the person's records that keep a promised one's ID, or its name and a contact detail.

        If there is no name to keep, a new record must keep an email address.
        """
        unexplained = [each for each in records if each.person is self.person]
        while traced := [each for each in unexplained if self._continues(each, is_new=each.id in new_ids)]:
            for record in traced:
                self.promised.add(record.id)
                self._names.add(record.name)
                self._details |= record.details
                unexplained.remove(record)

    def _continues(self, record: Record, *, is_new: bool) -> bool:
        if record.id in self.promised:
            return True
        if record.name:
            return record.name in self._names and bool(record.details & self._details)
        return is_new and bool(record.emails & self._details)

    def covers(self, record: Record) -> bool:
        """Return whether no file may contain this record any more."""
        return record.person is self.person and (record.id in self.promised or bool(record.emails & self._details))

    def excuses(self, stranger: Record, history: Collection[Record]) -> bool:
        """Return whether a careful reader of all past versions could suspect that a stranger's record is the person.

        Sharing a home, a landline, a name or a placeholder is no excuse. Sharing an email address is.
        """
        if (stranger.id, stranger.name) in self.rejected:
            return False
        suspects = {self.person}
        while True:
            known = [each for each in history if each.person in suspects]
            others = [
                each for each in history if each.person not in suspects and (each.id, each.name) not in self.rejected
            ]
            if not (lookalikes := {each.person for each in others if self._resembles(each, known)}):
                break
            suspects |= lookalikes
        return stranger.person in suspects or any(stranger.emails & each.emails for each in known)

    def _resembles(self, record: Record, known: Collection[Record]) -> bool:
        """Return whether two of a record's name, ID and contact details fit the known records."""
        if self.entered in record.details and not self.entered[0].isdigit():  # an email address or phone number
            return True
        has_email = any(record.emails & each.emails for each in known)
        fits = [
            any(record.name == each.name != "" for each in known),
            any(record.id == each.id for each in known),
            any(record.details & each.details for each in known),
        ]
        return sum(fits) >= 2 or (has_email and not (record.name and all(each.name for each in known)))
