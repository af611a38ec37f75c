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
from tests.support.oracle.likeness import is_near, looks_alike, may_be_namesakes
from tests.support.oracle.spelling import Name


@dataclass(eq=False)
class Request:
    """A privacy request that is in force.

    Attributes:
        entered: The email address or phone number that the person gave, if any.
        letter: The name and postal address that the person gave, if any.
        traced: The letter, and the versions of the person's records that the request must have learned from.
        promised: The IDs of the person's records that invariant I15 covers.
        settled: The IDs of the person's records that the client or the privacy officer has had a chance to confirm.
        rejected: The IDs and names of the records that the officer said are someone else's.
        reopened: Those of `rejected` that have since gained an email address which may be the person's.
    """

    person: Person
    is_erasure: bool
    entered: str = ""
    letter: Record | None = None
    id: UUID = field(default_factory=uuid4, repr=False)
    promised: set[str] = field(default_factory=set)
    traced: set[Record] = field(default_factory=set, repr=False)
    settled: set[str] = field(default_factory=set)
    rejected: set[tuple[str, Name | None]] = field(default_factory=set)
    reopened: set[tuple[str, Name | None]] = field(default_factory=set)
    is_escalated: bool = False

    def escalate(self) -> Request:
        """Return an erasure that promises all that this objection does. Every match must be confirmed again."""
        self.is_escalated = True
        sets: dict[str, Any] = {name: set(value) for name, value in vars(self).items() if isinstance(value, set)}
        sets["settled"] = set()
        return replace(self, is_erasure=True, **sets)

    def confirm(self, record: Record) -> None:
        self.promised.add(record.id)
        self.traced.add(record)

    def follow(self, records: Iterable[Record], new_ids: Collection[str]) -> None:
        """Extend the promise to the person's records that keep two of a traced one's ID, name and contact details.

        If there is no name to keep, a record must keep its ID, or be new and keep an email address.
        """
        unexplained = [each for each in records if each.person is self.person]
        while traced := [each for each in unexplained if self._continues(each, is_new=each.id in new_ids)]:
            for record in traced:
                self.confirm(record)
                unexplained.remove(record)

    def _continues(self, record: Record, *, is_new: bool) -> bool:
        has_id = record.id in self.promised
        if not record.name:
            return has_id or (is_new and self._has_email(record))
        has_name = any(record.name == each.name for each in self.traced)
        return has_id + has_name + any(record.details & each.details for each in self.traced) >= 2

    def _has_email(self, record: Record) -> bool:
        return any(record.emails & each.emails for each in self.traced)

    def covers(self, record: Record) -> bool:
        """Return whether no file may contain this record any more, be it linked or only a possible match."""
        if record.person is not self.person:
            return False
        is_near_one = any(is_near(record, each) for each in self.traced)
        return record.id in self.promised or self._has_email(record) or is_near_one

    def reconsider(self, before: Record, after: Record, history: Collection[Record]) -> None:
        """Note that a rejected record may be judged again, if it has gained a suspect's email address."""
        key = (after.id, after.name)
        gained = after.emails - before.emails
        if key in self.rejected and any(gained & suspect.emails for suspect in self._list_suspects(history)):
            self.reopened.add(key)

    def _is_released(self, record: Record) -> bool:
        key = (record.id, record.name)
        return key in self.rejected and key not in self.reopened

    def may_link(self, stranger: Record, history: Collection[Record]) -> bool:
        """Return whether a careful reader of all past versions could take a stranger's record for the person.

        Sharing a home, a landline, a name or a placeholder is not enough, and neither is a similar name.
        """
        is_rejected = self._is_released(stranger)
        return not is_rejected and any(stranger.person is each.person for each in self._list_suspects(history))

    def may_leave_out(self, stranger: Record, history: Collection[Record]) -> bool:
        """Return whether a stranger's record has a suspect's ID or email address, or looks like a suspect.

        So may one that has the letter's name, or once had what was entered.
        """
        if self._is_released(stranger):
            return False
        if self.letter and may_be_namesakes(stranger, self.letter):
            return True
        if any(each.id == stranger.id and self._has_entered(each) for each in history):
            return True
        return any(
            stranger.person is each.person
            or stranger.id == each.id
            or stranger.emails & each.emails
            or looks_alike(stranger, each)
            for each in self._list_suspects(history)
        )

    def _has_entered(self, record: Record) -> bool:
        if self.letter:
            return may_be_namesakes(record, self.letter) and looks_alike(record, self.letter)
        return self.entered in record.details

    def _list_suspects(self, history: Collection[Record]) -> list[Record]:
        """Return all records of the person, and of those who could be linked. Nothing is learned from a lookalike."""
        suspects = {self.person}
        while True:
            known = [each for each in (*history, self.letter) if each and each.person in suspects]
            others = [each for each in history if each.person not in suspects and not self._is_released(each)]
            if not (found := {each.person for each in others if self._resembles(each, known)}):
                return known
            suspects |= found

    def _resembles(self, record: Record, known: Collection[Record]) -> bool:
        """Return whether two of a record's name, ID and contact details fit the known records."""
        if self.entered in record.details:
            return True
        has_email = any(record.emails & each.emails for each in known)
        has_home = any(record.postal and each.postal and record.postal.may_be(each.postal) for each in known)
        fits = [
            any(record.name and record.name == each.name for each in known),
            any(record.id == each.id for each in known),
            has_home or any(record.details & each.details for each in known),
        ]
        return sum(fits) >= 2 or (has_email and not (record.name and all(each.name for each in known)))
