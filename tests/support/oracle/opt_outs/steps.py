"""The steps of a history: everything that reaches the application, as plain data."""

from dataclasses import dataclass
from enum import StrEnum, auto
from typing import NamedTuple

MAIL = "do_not_mail"
CALL = "do_not_call"
"""No tenant has this field at first. The CRM's file may gain a column for it."""
CONSENT = "consent"
OPT_OUT = {CONSENT: "no", MAIL: "yes", CALL: "yes"}
OPT_IN = {CONSENT: "yes", MAIL: "no", CALL: "no"}

CALL_LABELS = ("Do not call", "No phone calls", "npsp__Do_Not_Call__c")
"""Labels that are plainly a refusal."""
CALL_HINTS = ("DNC", "No llamar")
"""Labels that only hint at one."""


class Source(StrEnum):
    CRM = auto()
    WEB_FORM = auto()
    BUREAU = auto()
    """A script sends its changes."""
    REGISTER = auto()
    """A sync fetches its running list."""


class Entrance(StrEnum):
    COMMAND = auto()
    NAMED_FEED = auto()
    """The command, with the names of its feed and of its opt-out column."""
    REST = auto()
    SYNC = auto()


class Row(NamedTuple):
    """What a source says about one contact.

    Attributes:
        name: The given and the family name, from which the email address follows. Not every source has it.
        cells: The texts by field. A field that is not here has no cell in this row, not even an empty one.
    """

    id: str
    name: str
    cells: dict[str, str]

    def __repr__(self) -> str:
        return " ".join(filter(None, [self.id, self.name, *(f"{key}={text}" for key, text in self.cells.items())]))


@dataclass(frozen=True)
class File:
    """A file of contacts.

    Attributes:
        labels: The headers of the columns after those of the ID and the name, by field.
        letter_case: The name of the method of `str` that spells the header.
    """

    source: Source
    entrance: Entrance
    labels: dict[str, str]
    rows: list[Row]
    is_full: bool = False
    is_json_lines: bool = False
    letter_case: str = ""


@dataclass(frozen=True)
class Write:
    """A single write of the web form: a `PUT` if the row has a name, and otherwise a `PATCH`."""

    row: Row


@dataclass(frozen=True)
class Delete:
    id: str


@dataclass(frozen=True)
class EndOptOut:
    id: str
    field: str


@dataclass(frozen=True)
class ForgetReports:
    source: Source


@dataclass(frozen=True)
class DeleteSync:
    pass


@dataclass(frozen=True)
class Erase:
    id: str


@dataclass(frozen=True)
class LiftErasure:
    id: str


@dataclass(frozen=True)
class Export:
    pass


type Step = File | Write | Delete | EndOptOut | ForgetReports | DeleteSync | Erase | LiftErasure | Export
