"""Random contracts, and the rows that they allow according to ground truth. This module imports no application code."""

import operator
from calendar import monthrange
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from hashlib import sha256
from random import Random
from typing import Any, NamedTuple

from tests.support.oracle.crm import CROWD, Cell, Record, as_text, list_attributes
from tests.support.oracle.lists import COLUMNS, Lists
from tests.support.oracle.spelling import ADDRESS_KEYS, NAME_KEYS

Row = dict[str, str]
"""One row of a file, by column header."""


def _age(day: date) -> int:
    return (datetime.now(UTC).date() - day).days


def _anniversaries(day: date) -> list[date]:
    years = range(day.year + 1, datetime.now(UTC).year + 3)
    return [date(year, day.month, min(day.day, monthrange(year, day.month)[1])) for year in years]


def _months_ahead(day: date) -> int:
    today = datetime.now(UTC)
    return 12 * (day.year - today.year) + day.month - today.month


COMPARISONS: dict[str, Callable[[Any, list[Any]], bool]] = {
    "is": lambda value, operands: value == operands[0],
    "is_not": lambda value, operands: value != operands[0],
    "one_of": lambda value, operands: value in operands,
    "none_of": lambda value, operands: value not in operands,
    "contains": lambda value, operands: operands[0] in value,
    "not_contains": lambda value, operands: operands[0] not in value,
    "before": lambda value, operands: value < operands[0],
    "after": lambda value, operands: value > operands[0],
    "less": lambda value, operands: value < operands[0],
    "greater": lambda value, operands: value > operands[0],
    "within_days": lambda value, operands: 0 <= _age(value) <= operands[0],
    "older_than_days": lambda value, operands: _age(value) > operands[0],
    "within_next_days": lambda value, operands: 0 <= -_age(value) <= operands[0],
    "later_than_days": lambda value, operands: -_age(value) > operands[0],
    "anniversary_within_days": lambda value, operands: (
        any(0 <= -_age(day) <= operands[0] for day in _anniversaries(value)) and _age(value) > 0
    ),
    "anniversary_this_month": lambda value, _operands: 0 in map(_months_ahead, _anniversaries(value)),
    "anniversary_next_month": lambda value, _operands: 1 in map(_months_ahead, _anniversaries(value)),
    "has_any": lambda value, operands: bool(value & set(operands)),
    "has_all": lambda value, operands: value >= set(operands),
    "has_none": lambda value, operands: not value & set(operands),
    "not_empty": lambda _value, _operands: True,
    "empty": lambda _value, _operands: False,
}
"""What each comparison says about a valid value."""
_EQUALITY = ("is", "is_not", "one_of", "none_of")
OPERATORS = {
    "market": _EQUALITY,
    "consent": ("is", "is", "is_not"),
    "amount": (*_EQUALITY, *("less", "greater") * 2),
    "last_gift": (
        "is",
        "none_of",
        *("before", "after", "within_days", "older_than_days") * 2,
        "within_next_days",
        "later_than_days",
        "anniversary_within_days",
    ),
    "tags": ("has_any", "has_all", "has_none"),
    "notes": (*_EQUALITY, "contains", "not_contains"),
}


class Condition(NamedTuple):
    field: str
    operator: str
    operands: tuple[Cell, ...]
    include_empty: bool

    @classmethod
    def of_list(cls, kind: str, name: str = "not_on_list") -> Condition:
        return cls(f":{kind}", name, (Cell(kind),), include_empty=False)

    @property
    def list_kind(self) -> str:
        return self.field[1:] if self.field.startswith(":") else ""

    def holds(self, record: Record, lists: Lists) -> bool:
        if kind := self.list_kind:
            return lists[kind].includes(record) if self.operator == "on_list" else not lists[kind].excludes(record)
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


def draw_list_group(rng: Random) -> Group:
    """Return a condition on a list, perhaps in a group, which only an export may have."""
    condition = Condition.of_list(rng.choice(list(COLUMNS)), rng.choice(("on_list", "not_on_list")))
    return rng.choice(((condition,), (draw_condition(rng), condition)))


def find_lists(groups: Iterable[Group]) -> list[str]:
    return [condition.list_kind for group in groups for condition in group if condition.list_kind]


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
    joined_with: tuple[str, ...] = ()
    line: int | None = None
    max_length: int | None = None

    @property
    def header(self) -> str:
        return " ".join(str(part) for part in (*self.fields, self.format, self.line, self.max_length) if part)

    @property
    def fields(self) -> tuple[str, ...]:
        return self.field, *self.joined_with

    def write(self, record: Record, terms: Terms) -> str:
        """Return the cell's text before it is cut."""
        cell = record.get(self.field)
        if self.line:
            lines = cell.text.split("\n")[self.line - 1 :]
            has_next = any((each.field, each.line) == (self.field, self.line + 1) for each in terms.columns)
            text = ", ".join(lines[:1] if has_next else lines)
        elif self.format == "as_stored":
            text = SEPARATOR.join(record.get(key).text for key in self.fields if record.get(key).text)
        else:
            text = "" if cell.meaning is None else FORMATS[self.format](cell.meaning)
        text = text.replace("\n", {"keep": "\n", "space": " ", "comma": ", "}[terms.line_breaks])
        if terms.is_upper_case(self):
            text = text.upper()
        if isinstance(cell.meaning, Decimal) and not self.joined_with:
            return text  # A number is no formula.
        return terms.escape(text if terms.layout == "csv" else text.replace("\n", " "))


SEPARATOR = " / "
ID = Column("external_id")
KEYS = (ID, Column("email"), Column("email", "sha256"), Column("phone", "e164"), Column("phone", "e164_digits"))
POSTAL_LAYOUTS = (
    tuple(map(Column, (*NAME_KEYS, *ADDRESS_KEYS))),
    (
        Column("given_name", joined_with=("family_name", "full_name"), max_length=12),
        Column("street", line=1),
        Column("street", line=2),
    ),
    (
        Column("family_name", max_length=6),
        Column("full_name"),
        Column("street", joined_with=(*ADDRESS_KEYS[1:], "country")),
    ),
)
CONTACT_DETAILS = (
    *KEYS,
    Column("email", "normalized"),
    *(Column("phone", name) for name in ("as_stored", "sha256_digits")),
)
ATTRIBUTES = (
    *(Column(key, name) for key in OPERATORS if key != "tags" for name in ("as_stored", "normalized")),
    *(Column("last_gift", name) for name in FORMATS if "yyyy" in name),
    Column("consent", "boolean"),
    Column("tags"),
    Column("notes", max_length=6),
    Column("notes", joined_with=("amount", "tags")),
)
NOTE_LINES = (Column("notes", line=1), Column("notes", line=2))
ONE_ROW_RULES = [
    (key, prefer)
    for key in ("postal", "household", "email", "phone", "notes")
    for prefer in ("", "amount", "last_gift")
]
"""Pairs of what the rows must not share, and the field whose highest value wins."""


@dataclass(frozen=True)
class Terms:
    """A contract. Most attributes have the name and meaning of the application's term.

    Attributes:
        key: The column that identifies a row in a delta. Every file has it, unless it has a `postal_layout`.
        postal_layout: If set, a full file identifies people only by these columns.
        not_on_list: The kind of list that the contract excludes, if any.
        takes_code: Whether a full file has the column `code`, whose text is entered for each export.
        preferred_layout: The layout, unless it cannot be encrypted.
        shouts: Whether the notes are in upper case.
        is_sorted: Whether a full file that has the amount is sorted by it, from the highest.
    """

    is_download: bool
    is_delta: bool
    key: Column
    postal_layout: tuple[Column, ...]
    other_columns: tuple[Column, ...]
    filters: tuple[Group, ...]
    not_on_list: str
    one_row_per: tuple[str, str] | None
    brand: str
    takes_code: bool
    too_long: str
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
    preferred_layout: str
    shouts: bool
    is_sorted: bool

    @property
    def layout(self) -> str:
        return "csv" if (self.preferred_layout, self.packaging) == ("workbook", "pgp") else self.preferred_layout

    @property
    def widths(self) -> list[int]:
        """The bytes of each of `headers` in a fixed-width file."""
        limits = {each.header: each.max_length for each in self.columns}
        return [limits.get(header) or 200 for header in self.headers]

    @property
    def sorts_by_amount(self) -> bool:
        return self.is_sorted and not self.is_delta and any("amount" in each.fields for each in self.columns)

    @property
    def columns(self) -> list[Column]:
        """The columns with contact data. The file also has the constant `brand`, and perhaps the marker `change`."""
        if self.postal_layout and not self.is_delta:
            return [*self.postal_layout, *(each for each in self.other_columns if each in (*ATTRIBUTES, *NOTE_LINES))]
        return list(dict.fromkeys([self.key, *self.other_columns]))

    @property
    def groups(self) -> tuple[Group, ...]:
        return (*self.filters, (Condition.of_list(self.not_on_list),)) if self.not_on_list else self.filters

    @property
    def has_code(self) -> bool:
        return self.takes_code and not self.is_delta

    @property
    def headers(self) -> list[str]:
        marker = ["change"] * (self.is_delta and self.has_removals)
        return [*(each.header for each in self.columns), "brand", *["code"] * self.has_code, *marker]

    @property
    def has_unique_names(self) -> bool:
        return "{key}" in self.file_name or "{n" in self.file_name

    @property
    def takes_selections(self) -> bool:
        return not self.is_delta and (self.has_unique_names or self.is_download)

    @property
    def may_reject(self) -> bool:
        return self.reports_rejections and self.has_unique_names

    def escape(self, text: str) -> str:
        is_formula = self.layout == "csv" and text.startswith(tuple("=+-@"))
        return "'" + text if self.spreadsheet_safe and is_formula else text

    def is_upper_case(self, column: Column) -> bool:
        return self.shouts and column.fields == ("notes",)

    def cut(self, text: str, limit: int | None) -> str:
        if self.layout != "fixed_width":
            return text[:limit]
        return text.encode(self.encoding)[:limit].decode(self.encoding, errors="ignore")

    def write_row(self, record: Record, code: str) -> Row:
        """Return a record's row, without the change marker."""
        row = {column.header: self.cut(column.write(record, self), column.max_length) for column in self.columns}
        if self.layout == "fixed_width":
            row = {header: cell.rstrip(" ") for header, cell in row.items()}
        return row | {"brand": self.brand} | ({"code": code} if self.has_code else {})

    def count_cut_values(self, records: Iterable[Record]) -> Counter[str]:
        cells = [(each, each.write(record, self)) for record in records for each in self.columns if each.max_length]
        return Counter(column.header for column, text in cells if self.cut(text, column.max_length) != text)

    def identifies(self, record: Record) -> bool:
        """Return whether a partner could find the person by their row: by ID, a contact detail, or name and street."""
        cells = [record.get(column.field) for column in self.columns if column in CONTACT_DETAILS]
        keys = {key for column in self.columns for key in column.fields}
        has_postal_row = {"family_name", "street"} <= keys and bool(record.name and record.postal)
        return ID in self.columns or has_postal_row or any(cell.detail and cell.meaning for cell in cells)


CHOICES: dict[str, tuple[Any, ...]] = {
    "is_delta": (True, False),
    "key": (*KEYS, ID, KEYS[1]),
    "postal_layout": (*[()] * 6, *POSTAL_LAYOUTS),
    "one_row_per": (*[None] * 40, *ONE_ROW_RULES),
    "not_on_list": (*[""] * 12, *COLUMNS),
    "takes_code": (False, False, True),
    "too_long": ("hold", "cut", "cut"),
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
LASTING_CHOICES: dict[str, tuple[Any, ...]] = {
    "preferred_layout": ("csv", "csv", "workbook", "fixed_width"),
    "shouts": (False, True),
    "is_sorted": (False, True),
}
"""The terms that a partner never changes."""
DOWNLOAD_TERMS: dict[str, Any] = {"is_download": True, "is_delta": False, "reports_rejections": False, "account": 0}
"""The terms that every contract of a download partner has."""
DELTA_TERMS = ("is_delta", "key", "account", "folder", "other_columns", "other_columns", "filters", "filters")
"""The terms that change most often, because they affect what a partner holds."""


def draw_term(rng: Random, name: str) -> Any:
    if name == "filters":
        return draw_groups(rng, rng.choice((0, 0, 1)))
    if name == "other_columns":
        details = rng.sample(CONTACT_DETAILS, rng.choice((0, 1, 2)))
        return (
            *details,
            *rng.choice((*[()] * 5, *POSTAL_LAYOUTS, NOTE_LINES)),
            *rng.sample(ATTRIBUTES, rng.choice((0, 2, 4))),
        )
    return rng.choice(CHOICES[name])


def draw_terms(rng: Random, **fixed: Any) -> Terms:
    """Draw the terms of an SFTP partner, unless `fixed` says otherwise."""
    names = [name for name in Terms.__annotations__ if name not in ("is_download", *LASTING_CHOICES)]
    drawn = {name: draw_term(rng, name) for name in names}
    # These change no step of a history, so they leave its random numbers alone, and the planted faults' seeds valid.
    apart = Random(str(rng.getstate()))  # noqa: S311 - test data
    drawn |= {name: apart.choice(choices) for name, choices in LASTING_CHOICES.items()}
    drawn["is_download"] = False
    return Terms(**drawn | fixed)


def _reformat(rng: Random, column: Column, choices: Iterable[Column]) -> Column:
    return rng.choice([each for each in choices if each.field == column.field and each != column] or [column])


def change_terms(rng: Random, terms: Terms) -> Terms:
    """Draw a few terms again, or change only formats: an edit that is easily mistaken for no change."""
    if rng.random() < 0.3:
        key = _reformat(rng, terms.key, KEYS)
        if key != terms.key and rng.random() < 0.7:
            return replace(terms, key=key)
        formats = [each for each in (*CONTACT_DETAILS, *ATTRIBUTES) if each == Column(each.field, each.format)]
        columns = (_reformat(rng, each, formats) if each in formats else each for each in terms.other_columns)
        return replace(terms, other_columns=tuple(dict.fromkeys(columns)))
    names = [rng.choice(rng.choice((DELTA_TERMS, tuple(CHOICES)))) for _ in range(rng.choice((1, 2, 3)))]
    return replace(terms, **{name: draw_term(rng, name) for name in names})


@dataclass(frozen=True)
class Mailing:
    """An export's own terms: its selection inside the contract's, and its campaign code."""

    groups: tuple[Group, ...] = ()
    ids: frozenset[str] | None = None
    one_row_per: tuple[str, str] | None = None
    code: str = ""

    @property
    def is_narrowed(self) -> bool:
        return bool(self.groups or self.one_row_per) or self.ids is not None


class Selected(NamedTuple):
    record: Record
    row: Row


@dataclass
class Selection:
    """What a file must say at one moment.

    Attributes:
        rows: What the partner should hold, by delta key, or by contact ID for a full file.
        matching: The records that no step leaves out. For a delta, some may have an empty or repeated key.
        contract_size: The number of records that the contract allows, before "one row per".
        waterfall: The name of each step that leaves records out, with their number.
    """

    rows: dict[str, Selected]
    matching: list[Record]
    contract_size: int
    waterfall: list[tuple[str, int]]

    @property
    def largest_step(self) -> int:
        """The most records that one step leaves out."""
        return max((count for _, count in self.waterfall), default=0)


def select(records: Iterable[Record], excluded: set[str], lists: Lists, terms: Terms, mailing: Mailing) -> Selection:
    """Apply a contract to records, which are ordered from the oldest contact to the newest."""
    everyone = list(records)
    remaining = everyone.copy()
    waterfall = []

    def keep(step: str, kept: list[Record]) -> None:
        if len(kept) < len(remaining):
            waterfall.append((step, len(remaining) - len(kept)))
        remaining[:] = kept

    for group in terms.groups:
        keep("contract_condition", _meeting(group, remaining, lists))
    contract_size = sum(each.id not in excluded for each in remaining)
    for group in mailing.groups:
        keep("export_condition", _meeting(group, remaining, lists))
    keep("listed_ids", [each for each in remaining if mailing.ids is None or each.id in mailing.ids])
    keep("privacy_requests", [each for each in remaining if each.id not in excluded])
    if rule := terms.one_row_per or mailing.one_row_per:
        keep("one_row_per", [each for each in remaining if _wins(each, remaining, everyone, *rule)])
    rows: dict[str, Selected] = {}
    for record in remaining:
        row = terms.write_row(record, mailing.code)
        if key := row[terms.key.header] if terms.is_delta else record.id:
            rows.setdefault(key, Selected(record, row))
    return Selection(rows, remaining, contract_size, waterfall)


def _meeting(group: Group, records: list[Record], lists: Lists) -> list[Record]:
    return [each for each in records if any(condition.holds(each, lists) for condition in group)]


def get_shared_value(record: Record, key: str) -> object:
    """Return the address, household or value that two rows must not share. It is false if the record has none."""
    if key == "household":
        return record.postal and record.name and (record.postal, record.name.as_read.family)
    return record.postal if key == "postal" else record.get(key).meaning


def find_group(record: Record, everyone: Iterable[Record], key: str) -> object:
    """Return the value that a record shares with its group, or None if it has none or only a placeholder."""
    value = get_shared_value(record, key)
    families = {
        each.name.as_read.family if each.name else each for each in everyone if get_shared_value(each, key) == value
    }
    is_placeholder = key not in ("postal", "household") and len(families) >= CROWD
    return None if is_placeholder or not value else value


def _wins(record: Record, records: list[Record], everyone: list[Record], key: str, prefer: str) -> bool:
    """Return whether a record is the one that represents all those with its address or value."""
    group = find_group(record, everyone, key)
    if group is None:
        return True
    rivals = [each for each in records if get_shared_value(each, key) == group]
    rated = [each for each in rivals if prefer and each.get(prefer).meaning is not None]
    return record is max(rated, key=lambda each: each.get(prefer).meaning, default=rivals[0])
