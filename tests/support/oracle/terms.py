"""Random contracts, and the rows that they allow according to ground truth. This module imports no application code."""

import operator
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from hashlib import sha256
from random import Random
from typing import Any, NamedTuple

from tests.support.oracle.crm import Cell, Record, as_text, list_attributes

Row = dict[str, str]
"""One row of a file, by column header."""


def _age(day: date) -> int:
    return (datetime.now(UTC).date() - day).days


COMPARISONS: dict[str, Callable[[Any, list[Any]], bool]] = {
    "is": lambda value, operands: value == operands[0],
    "is_not": lambda value, operands: value != operands[0],
    "one_of": lambda value, operands: value in operands,
    "none_of": lambda value, operands: value not in operands,
    "contains": lambda value, operands: operands[0] in value,
    "before": lambda value, operands: value < operands[0],
    "after": lambda value, operands: value > operands[0],
    "less": lambda value, operands: value < operands[0],
    "greater": lambda value, operands: value > operands[0],
    "within_days": lambda value, operands: 0 <= _age(value) <= operands[0],
    "older_than_days": lambda value, operands: _age(value) > operands[0],
    "has_any": lambda value, operands: bool(value & set(operands)),
    "has_all": lambda value, operands: value >= set(operands),
    "has_none": lambda value, operands: not value & set(operands),
    "not_empty": lambda _value, _operands: True,
    "empty": lambda _value, _operands: False,
}
"""What each comparison says about a valid value."""
_EQUALITY = ("is", "is_not", "one_of", "none_of")
OPERATORS = {
    "country": _EQUALITY,
    "consent": ("is", "is", "is_not"),
    "amount": (*_EQUALITY, *("less", "greater") * 2),
    "last_gift": ("is", "none_of", *("before", "after", "within_days", "older_than_days") * 2),
    "tags": ("has_any", "has_all", "has_none"),
    "notes": (*_EQUALITY, "contains", "contains"),
}


class Condition(NamedTuple):
    field: str
    operator: str
    operands: tuple[Cell, ...]
    include_empty: bool

    def holds(self, record: Record) -> bool:
        cell = record.get(self.field)
        if not cell.text:
            return self.include_empty or self.operator in ("empty", "has_none")
        return not cell.is_invalid and COMPARISONS[self.operator](
            cell.meaning, [each.meaning for each in self.operands]
        )


Group = tuple[Condition, ...]
"""Conditions of which any must hold."""


def draw_condition(rng: Random) -> Condition:
    key = rng.choice(list(OPERATORS))
    if rng.random() < 0.12:
        return Condition(
            rng.choice((key, key, "email", "phone")), rng.choice(("empty", "not_empty")), (), include_empty=False
        )
    name = rng.choice(OPERATORS[key])
    if name.endswith("_days"):
        choices = [Cell(str(days), days) for days in (0, 30, 30)]
    elif key in ("tags", "notes"):
        choices = [as_text(text) for text in {"tags": ("Donor", "volunteer", "press"), "notes": ("CALLED", "d")}[key]]
    else:
        choices = [cell for cell in list_attributes()[key] if cell.meaning is not None]
    operands = rng.sample(choices, 2 if name.endswith("_of") or name.startswith("has_") else 1)
    return Condition(key, name, tuple(operands), include_empty=name != "has_none" and rng.random() < 0.3)


def draw_groups(rng: Random, how_many: int) -> tuple[Group, ...]:
    return tuple(tuple(draw_condition(rng) for _ in range(rng.choice((1, 1, 2, 3)))) for _ in range(how_many))


def _write_plainly(meaning: object) -> str:
    return (
        f"{meaning:f}"
        if isinstance(meaning, Decimal)
        else str(meaning).lower()
        if meaning in (True, False)
        else str(meaning)
    )


FORMATS: dict[str, Callable[[Any], str]] = {
    "normalized": _write_plainly,
    "sha256": lambda meaning: sha256(_write_plainly(meaning).encode()).hexdigest(),
    "sha256_digits": lambda number: sha256(number.lstrip("+").encode()).hexdigest(),
    "e164": str,
    "e164_digits": operator.methodcaller("lstrip", "+"),
    "boolean": lambda is_true: "Y" if is_true else "N",
    "yyyy-mm-dd": "{:%Y-%m-%d}".format,
    "yyyymmdd": "{:%Y%m%d}".format,
    "dd.mm.yyyy": "{:%d.%m.%Y}".format,
    "dd/mm/yyyy": "{:%d/%m/%Y}".format,
    "mm/dd/yyyy": "{:%m/%d/%Y}".format,
}
"""How each format writes the meaning of a valid value."""


class Column(NamedTuple):
    field: str
    format: str = "as_stored"

    @property
    def header(self) -> str:
        return self.field if self.format == "as_stored" else f"{self.field} {self.format}"

    @property
    def fields(self) -> tuple[str, ...]:
        return (self.field,)

    def write(self, record: Record, terms: "Terms") -> str:
        cell = record.get(self.field)
        if self.format == "as_stored":
            text = cell.text
        else:
            text = "" if cell.meaning is None else FORMATS[self.format](cell.meaning)
        return re.sub("\n", {"keep": "\n", "space": " ", "comma": ", "}[terms.line_breaks], text)


ID = Column("external_id")
KEYS = (ID, Column("email"), Column("email", "sha256"), Column("phone", "e164"))
POSTAL = tuple(map(Column, ("given_name", "family_name", "street", "postal_code")))
CONTACT_DETAILS = (
    *KEYS,
    Column("email", "normalized"),
    *(Column("phone", name) for name in ("as_stored", "e164_digits", "sha256_digits")),
)
ATTRIBUTES = (
    *(Column(key, name) for key in OPERATORS if key != "tags" for name in ("as_stored", "normalized")),
    *(Column("last_gift", name) for name in FORMATS if "yyyy" in name),
    Column("consent", "boolean"),
    Column("tags"),
)


@dataclass(frozen=True)
class Terms:
    """A contract. Most attributes have the name and meaning of the application's term.

    Attributes:
        key: The column that identifies a row in a delta. Every file has it, unless `is_postal` is set.
        is_postal: Whether a full file identifies people only by name and postal address.
    """

    is_delta: bool
    key: Column
    is_postal: bool
    other_columns: tuple[Column, ...]
    filters: tuple[Group, ...]
    brand: str
    has_removals: bool
    reports_rejections: bool
    account: int
    folder: str
    file_name: str
    delimiter: str
    encoding: str
    line_end: str
    line_breaks: str
    header: bool
    quote_all: bool
    spreadsheet_safe: bool
    has_trailer: bool
    packaging: str
    send_empty: bool
    check_size_change: bool
    max_contacts: int | None
    max_removed_percent: int
    max_invalid_percent: int

    @property
    def columns(self) -> list[Column]:
        """The columns with contact data. The file also has the constant `brand`, and perhaps the marker `change`."""
        if self.is_postal and not self.is_delta:
            return [*POSTAL, *(each for each in self.other_columns if each not in (*CONTACT_DETAILS, *POSTAL))]
        return list(dict.fromkeys([self.key, *self.other_columns]))

    @property
    def headers(self) -> list[str]:
        return [*(each.header for each in self.columns), "brand", *["change"] * (self.is_delta and self.has_removals)]

    @property
    def has_unique_names(self) -> bool:
        return "{key}" in self.file_name or "{n" in self.file_name

    @property
    def may_reject(self) -> bool:
        return self.reports_rejections and self.has_unique_names

    def write_row(self, record: Record) -> Row:
        """Return a record's row, without the change marker."""
        row = {column.header: column.write(record, self) for column in self.columns} | {"brand": self.brand}
        if self.spreadsheet_safe:
            return {header: "'" + text if text.startswith(tuple("=+-@")) else text for header, text in row.items()}
        return row

    def identifies(self, record: Record) -> bool:
        """Return whether a partner could find the person by their row: by ID, a contact detail, or name and street."""
        cells = [record.get(column.field) for column in self.columns if column in CONTACT_DETAILS]
        has_postal_row = set(POSTAL) <= set(self.columns) and bool(record.name and record.postal)
        return ID in self.columns or has_postal_row or any(cell.detail and cell.meaning for cell in cells)


CHOICES: dict[str, tuple[Any, ...]] = {
    "is_delta": (True, False),
    "key": (*KEYS, ID, KEYS[1]),
    "is_postal": (False, False, True),
    "brand": ("acme", "100% acme"),
    "has_removals": (True, True, True, False),
    "reports_rejections": (True, True, True, False),
    "account": (0, 1),
    "folder": ("in", "live"),
    "file_name": ("c_{yyyy}{mm}{dd}_{nnn}.csv", "people-{key}.csv", "list_{yyyy}{mm}{dd}_{nnn}.csv", "people.csv"),
    "delimiter": (",", ";"),
    "encoding": ("utf-8", "windows-1252"),
    "line_end": ("lf", "crlf"),
    "line_breaks": ("keep", "keep", "space", "comma"),
    "header": (True, False),
    "quote_all": (False, True),
    "spreadsheet_safe": (False, False, False, True),
    "has_trailer": (False, True),
    "packaging": (*["none"] * 9, "gzip", "zip", "pgp"),
    "send_empty": (False, False, True),
    "check_size_change": (False, True),
    "max_contacts": (*[None] * 8, 8, 12),
    "max_removed_percent": (100, 100, 20, 10),
    "max_invalid_percent": (100, 100, 100, 20),
}
"""The possible values of the simple terms. The likelier ones are repeated."""
DELTA_TERMS = ("is_delta", "key", "account", "folder", "other_columns", "other_columns", "filters", "filters")
"""The terms that change most often, because they affect what a partner holds."""


def draw_term(rng: Random, name: str) -> Any:
    if name == "filters":
        return draw_groups(rng, rng.choice((0, 0, 1)))
    if name == "other_columns":
        details = rng.sample(CONTACT_DETAILS, rng.choice((0, 1, 2)))
        return (*details, *rng.choice(((), (), POSTAL)), *rng.sample(ATTRIBUTES, rng.choice((0, 2, 4))))
    return rng.choice(CHOICES[name])


def draw_terms(rng: Random, **fixed: Any) -> Terms:
    return Terms(**{name: draw_term(rng, name) for name in Terms.__annotations__} | fixed)


def change_terms(rng: Random, terms: Terms) -> Terms:
    names = [rng.choice(rng.choice((DELTA_TERMS, tuple(CHOICES)))) for _ in range(rng.choice((1, 2, 3)))]
    return replace(terms, **{name: draw_term(rng, name) for name in names})


@dataclass(frozen=True)
class Narrowing:
    """An export's own selection, inside its contract's."""

    groups: tuple[Group, ...] = ()
    ids: frozenset[str] | None = None

    def __bool__(self) -> bool:
        return bool(self.groups) or self.ids is not None


class Selected(NamedTuple):
    record: Record
    row: Row


@dataclass
class Selection:
    """What a file must say at one moment.

    Attributes:
        rows: What the partner should hold, by delta key, or by contact ID for a full file.
        matching: The records that meet all conditions and are not left out because of a privacy request.
        contract_size: The same number, without the export's own selection.
        suppressed: The number of records that meet all conditions, but are left out because of a privacy request.
    """

    rows: dict[str, Selected]
    matching: list[Record]
    contract_size: int
    suppressed: int


def select(records: Iterable[Record], excluded: set[str], terms: Terms, narrowing: Narrowing) -> Selection:
    """Apply a contract to records, which are ordered from the oldest contact to the newest."""
    covered = [each for each in records if _meets(each, terms.filters)]
    chosen = [each for each in covered if _meets(each, narrowing.groups)]
    if narrowing.ids is not None:
        chosen = [each for each in chosen if each.id in narrowing.ids]
    matching = [each for each in chosen if each.id not in excluded]
    rows: dict[str, Selected] = {}
    for record in matching:
        row = terms.write_row(record)
        if key := row[terms.key.header] if terms.is_delta else record.id:
            rows.setdefault(key, Selected(record, row))
    return Selection(rows, matching, sum(each.id not in excluded for each in covered), len(chosen) - len(matching))


def _meets(record: Record, groups: Iterable[Group]) -> bool:
    return all(any(condition.holds(record) for condition in group) for group in groups)
