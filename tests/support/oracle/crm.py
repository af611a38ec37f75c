"""Simulated people, and a careless CRM that keeps records of them. This module imports no application code.

Everything here is ground truth. A value starts as its meaning and is then spelled, so nothing is ever parsed, and
each record knows which person it describes.
"""

import unicodedata
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from itertools import count
from random import Random
from typing import Any, NamedTuple

PLACEHOLDER_EMAIL = "noemail@example.com"
SWITCHBOARD = "+49309990000"
CROWD = 10
"""The number of names that makes an email address or phone number shared, according to docs/privacy.md."""
GIVEN_NAMES = ("Ann", "Bob", "Zoë", "René", "Kim", "Ole", "Mia", "Jo")
FAMILY_NAMES = ("Müller", "O'Neil", "Berg", "Van Dyk", "Smith")


class Cell(NamedTuple):
    """A value in a record.

    Attributes:
        text: The value as the CRM spells it.
        meaning: What it stands for, or None if it is empty or not valid.
        detail: The email address or phone number that a reader would recognize in it, unless that is a placeholder.
    """

    text: str = ""
    meaning: Any = None
    detail: str = ""

    @property
    def is_invalid(self) -> bool:
        return bool(self.text) and self.meaning is None


def as_text(text: str) -> Cell:
    return Cell(text, text.lower() or None)


def _spell(meaning: object, *spellings: str) -> list[Cell]:
    return [Cell(text, meaning) for text in spellings]


def list_attributes() -> dict[str, list[Cell]]:
    """Return the possible values of the fields that identify nobody. They lie on both sides of every boundary."""
    today = datetime.now(UTC).date()
    days = [today - timedelta(days=ago) for ago in (-1, 0, 29, 30, 31, 400)]
    attributes = {
        "country": [*_spell("DE", "DE", "Germany", "deu"), *_spell("FR", "FR", "France"), *_spell("GB", "UK")],
        "consent": [*_spell(True, "yes", "Y", "1", "TRUE", "ja"), *_spell(False, "no", "N", "0", "false")],  # noqa: FBT003
        "amount": [
            *_spell(Decimal(9), "9", "9.00"),
            *_spell(Decimal(10), "10", "+10"),
            *_spell(Decimal("10.5"), "10.50"),
            *_spell(Decimal("1200.25"), "1,200.25"),
            *_spell(Decimal(-3), "-3"),
            *_spell(Decimal(0), "0"),
        ],
        "last_gift": [cell for day in days for cell in _spell(day, f"{day}", f"{day}T08:30:00")],
        "tags": [
            Cell(text, frozenset(text.lower().replace(" ,", ",").split(", ")))
            for text in ("donor", "Donor, volunteer", "major donor", "volunteer , press", "press, donor, volunteer")
        ],
    }
    with_gaps = {key: [*cells, Cell(), Cell()] for key, cells in attributes.items()}
    for key, nonsense in {"country": "Atlantis", "consent": "maybe", "amount": "lots", "last_gift": "soon"}.items():
        with_gaps[key].append(Cell(nonsense))
    notes = ("", "Called twice", "called", "=1+1", 'said "Grüße"; left, then\nreturned', "first\nsecond\nthird")
    return with_gaps | {"notes": [as_text(text) for text in notes]}


@dataclass(eq=False)
class Home:
    """A household. Its members share its postal address, its landline, and sometimes its email address."""

    street: str
    postal_code: str
    email: str
    phone: str


@dataclass(eq=False)
class Person:
    number: int
    given_name: str
    family_name: str = field(repr=False)
    home: Home = field(repr=False)
    email: str = field(repr=False)
    phone: str = field(repr=False)


@dataclass(frozen=True, eq=False)
class Record:
    """One version of a CRM record.

    Attributes:
        cells: The values by field. `email_other` is a second column for the email field, so it is never stored.
        name: The true name that the cells spell, or an empty string.
        postal: The true postal address that the cells spell, or an empty string.
    """

    id: str
    person: Person
    cells: dict[str, Cell] = field(repr=False)
    name: str = ""
    postal: str = ""

    @property
    def emails(self) -> set[str]:
        return {self.cells["email"].detail, self.cells["email_other"].detail} - {""}

    @property
    def details(self) -> set[str]:
        """The email addresses, phone number and postal address, without placeholders."""
        return (self.emails | {self.cells["phone"].detail, self.postal}) - {""}

    @property
    def texts(self) -> dict[str, str]:
        return {key: cell.text for key, cell in self.cells.items()}

    def get(self, key: str) -> Cell:
        return Cell(self.id, self.id) if key == "external_id" else self.cells[key]


@dataclass(frozen=True)
class Habits:
    """What kind of data a CRM has. Each history has different habits."""

    nameless_share: float
    has_placeholders: bool
    has_invisible_characters: bool


Changes = dict[str, Record | None]
"""New versions by contact ID. None stands for a deletion."""


class Crm:
    """A CRM that duplicates, merges, renumbers, mistypes and corrects its records."""

    def __init__(self, rng: Random, habits: Habits) -> None:
        self.rng = rng
        self.habits = habits
        self.records: dict[str, Record] = {}
        self.deleted: dict[str, Record] = {}
        self.crowd: set[Person] = set()
        """The people who keep the placeholders shared. Their records never change."""
        self._numbers = count(1)
        self._attributes = list_attributes()
        self.people = [self._make_person(home) for home in [self._make_home() for _ in range(6)] for _ in range(2)]
        self.people[1].given_name = self.people[0].given_name  # a parent and child with one name and address
        records = [self._describe(person) for person in (*self.people, *self.people[:5:2])]
        for number in range(CROWD * habits.has_placeholders):
            person = replace(self._make_person(self._make_home()), given_name=f"Clerk {number}")
            placeholders = {
                "email": Cell(PLACEHOLDER_EMAIL, PLACEHOLDER_EMAIL),
                "phone": Cell(SWITCHBOARD, SWITCHBOARD),
            }
            records.append(_with(self._describe(person), email_other=Cell(), **placeholders))
            self.crowd.add(person)
        self.records = {record.id: record for record in records}

    def list_events(self) -> list[Callable[[Record], Changes]]:
        """Return what can happen to a record. The likelier events are repeated."""
        return [
            *[self.edit, self.merge, self.change_email] * 3,
            *[self.delete, self.duplicate] * 2,
            *(self.renumber, self.move, self.marry, self.mistype, self.correct, self.restore, self.reuse_id),
            self.add_relative,
        ]

    def change(self, events: Iterable[Callable[[Record], Changes]], favorites: Iterable[Person]) -> tuple[Changes, str]:
        """Let each event happen to a different person, preferably a favorite. Return the changes and a summary."""
        changes: Changes = {}
        summary = []
        untouched = [each for each in self.records.values() if each.person not in self.crowd]
        preferred = set(favorites)
        for event in events:
            if not untouched:
                break
            (record,) = self.rng.choices(untouched, [5 if each.person in preferred else 1 for each in untouched])
            result = event(record)
            if result.keys() & changes.keys():
                continue
            for contact_id, new in result.items():
                if new is None:
                    self.deleted[contact_id] = self.records.pop(contact_id)
                else:
                    self.records[contact_id] = new
                    self.deleted.pop(contact_id, None)
            touched = {record.person, *(each.person for each in result.values() if each)}
            untouched = [each for each in untouched if each.person not in touched]
            changes |= result
            summary.append(f"{event.__name__} {[new or f'delete {key}' for key, new in result.items()]}")
        return changes, "; ".join(summary)

    # Events

    def edit(self, record: Record) -> Changes:
        key = self.rng.choice(list(self._attributes))
        return {record.id: _with(record, **{key: self.rng.choice(self._attributes[key])})}

    def change_email(self, record: Record) -> Changes:
        record.person.email = self._make_email()
        return {record.id: _with(record, email=self._spell_email(record.person.email))}

    def move(self, record: Record) -> Changes:
        record.person.home = self._make_home()
        return {record.id: self._with_postal(record)}

    def marry(self, record: Record) -> Changes:
        # Without any contact detail, nobody could tell a new name from a reused ID.
        if not (record.name and record.details):
            return {}
        record.person.family_name = self.rng.choice(FAMILY_NAMES)
        return {record.id: self._with_name(record)}

    def mistype(self, record: Record) -> Changes:
        """Replace the email address with someone else's."""
        return {record.id: _with(record, email=self._spell_email(self.rng.choice(self.people).email))}

    def correct(self, record: Record) -> Changes:
        person = record.person
        return {record.id: _with(record, email=self._spell_email(person.email), phone=self._spell_phone(person.phone))}

    def duplicate(self, record: Record) -> Changes:
        new = self._describe(record.person)
        return {new.id: new}

    def merge(self, record: Record) -> Changes:
        """Replace a record with a fresh one, which keeps only one of its contact details."""
        new = self._describe(record.person)
        key = self.rng.choice(("email", "email", "phone"))
        return {record.id: None, new.id: _with(new, **{key: record.cells[key]}, email_other=Cell())}

    def renumber(self, record: Record) -> Changes:
        new = replace(record, id=self._make_id())
        return {record.id: None, new.id: new}

    def delete(self, record: Record) -> Changes:
        return {record.id: None}

    def restore(self, _record: Record) -> Changes:
        return {each.id: each for each in list(self.deleted.values())[-1:]}

    def reuse_id(self, record: Record) -> Changes:
        """Give the ID of this record, or of a deleted one, to a newcomer with another name."""
        old = self.rng.choice([record, *list(self.deleted.values())[-1:]])
        person = replace(self._make_person(self._make_home()), given_name=f"Newcomer {next(self._numbers)}")
        self.people.append(person)
        return {old.id: self._with_name(replace(self._describe(person), id=old.id))} if old.name else {}

    def add_relative(self, record: Record) -> Changes:
        self.people.append(self._make_person(record.person.home))
        new = self._describe(self.people[-1])
        return {new.id: new}

    # Truth. Every generated value is unique, and none is part of another.

    def _make_id(self) -> str:
        return f"K{next(self._numbers):04}x"

    def _make_email(self) -> str:
        return f"p{next(self._numbers):04}@example.org"

    def _make_phone(self) -> str:
        return f"+4930555{next(self._numbers):04}"

    def _make_home(self) -> Home:
        street = f"Grüner Weg {next(self._numbers)}a" + self.rng.choice(("", "\nRear building"))
        return Home(street, self.rng.choice(("01067", "10115")), self._make_email(), self._make_phone())

    def _make_person(self, home: Home) -> Person:
        family_name = FAMILY_NAMES[int(home.phone) % len(FAMILY_NAMES)]
        email = home.email if self.rng.random() < 0.3 else self._make_email()
        phone = home.phone if self.rng.random() < 0.5 else self._make_phone()
        return Person(next(self._numbers), self.rng.choice(GIVEN_NAMES), family_name, home, email, phone)

    # Spelling

    def _describe(self, person: Person) -> Record:
        """Return a new record of what is true of a person now, with gaps."""
        rng = self.rng
        cells = {key: rng.choice(choices) for key, choices in self._attributes.items()}
        cells |= dict.fromkeys(("given_name", "family_name", "street", "postal_code", "email_other"), Cell())
        cells["email"] = self._spell_email(person.email) if rng.random() < 0.8 else self._make_gap(PLACEHOLDER_EMAIL)
        cells["phone"] = self._spell_phone(person.phone) if rng.random() < 0.6 else self._make_gap(SWITCHBOARD)
        if cells["email"].meaning and rng.random() < 0.1:
            second = self._make_email()
            cells["email_other"] = Cell(second, second, second)
        record = Record(self._make_id(), person, cells)
        if rng.random() < self.habits.nameless_share:
            return record
        return self._with_name(self._with_postal(record) if rng.random() < 0.8 else record)

    def _make_gap(self, placeholder: str) -> Cell:
        return self.rng.choice(
            [Cell(), Cell("n/a"), *[Cell(placeholder, placeholder)] * 3 * self.habits.has_placeholders]
        )

    def _spell_email(self, address: str) -> Cell:
        if self.rng.random() < 0.8:
            return Cell(self.rng.choice((address, address, address.upper())), address, address)
        garbled = [f'"{address}"', f"Home <{address}>", f"mailto:{address}"]
        return Cell(
            self.rng.choice(garbled + [f"{address}\u200b"] * self.habits.has_invisible_characters), None, address
        )

    def _spell_phone(self, number: str) -> Cell:
        return Cell(self.rng.choice((number, f"+49 30 {number[5:]}", f"+49 (30) 555-{number[8:]}")), number, number)

    def _respell(self, text: str) -> Cell:
        plain = unicodedata.normalize("NFD", text).encode("ascii", "ignore").decode().replace("'", "")
        return as_text(self.rng.choice((text, text, text.upper(), plain)))

    def _with_name(self, record: Record) -> Record:
        given, family = record.person.given_name, record.person.family_name
        named = _with(record, given_name=self._respell(given), family_name=self._respell(family))
        return replace(named, name=f"{given} {family}")

    def _with_postal(self, record: Record) -> Record:
        home = record.person.home
        moved = _with(record, street=self._respell(home.street), postal_code=as_text(home.postal_code))
        return replace(moved, postal=f"{home.postal_code} {home.street}")


def _with(record: Record, **cells: Cell) -> Record:
    return replace(record, cells=record.cells | cells)
