"""What an import did or would do. A saved report has counts and line numbers, but no values (invariant I13)."""

import json
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from heapq import nsmallest
from operator import attrgetter
from typing import Any, Final, NamedTuple

from pyroaring import BitMap64
from xxhash import xxh3_128_intdigest

from exports.choices import DateOrder
from exports.contacts.matching.identifiers import Hasher
from exports.import_settings import ImportSettings
from exports.imports.reading.tables import Table
from exports.imports.reporting.row_fingerprints import fingerprint_row
from exports.models.import_fields import ColumnSummary, Effect, ProblemKind, Risk, RowProblem

COUNTS: Final = ("added", "changed", "unchanged", "deleted", "invalid", "skipped", "unreadable")
MAX_LISTED_LINES: Final = 100
"""How many lines are listed for each kind of problem, and for the invalid values of each column."""
MAX_PROBLEM_ROWS: Final = 10_000
"""How many problem rows, and how many contacts to delete, are in the download of a preview."""
MAX_EXAMPLE_LENGTH: Final = 80

SKIPPED: Final = "Skipped: "

_MOST_HARMFUL_FIRST: Final[tuple[Effect, ...]] = ("invalid", "emptied", "changed")
_DATE_ORDERS: Final = {DateOrder.DMY: "day/month/year", DateOrder.MDY: "month/day/year"}


class Example(NamedTuple):
    """One cell of the file, and the number of the contact whose value it replaces."""

    effect: Effect
    line: int
    text: str
    number: int


@dataclass(slots=True)
class ColumnReport:
    """The effect of the column, or of the alternative columns, that fill one field.

    `changed` and `emptied` count existing contacts, and `overwritten` those of them that had a value. `invalid` counts
    all rows, whether or not they changed.
    """

    headers: list[str]
    counts: Counter[Effect] = field(default_factory=Counter)
    overwritten: int = 0
    invalid_lines: list[int] = field(default_factory=list)
    examples: dict[Effect, Example] = field(default_factory=dict)

    def count(self, effect: Effect, line: int, text: str, number: int) -> None:
        """Count one cell. The lines may come in any order."""
        self.counts[effect] += 1
        if effect == "invalid":
            self.invalid_lines.append(line)
        if effect not in self.examples or line < self.examples[effect].line:
            self.examples[effect] = Example(effect, line, text[:MAX_EXAMPLE_LENGTH], number)

    def summarize(self, key: str) -> ColumnSummary:
        return ColumnSummary(
            headers=self.headers,
            field=key,
            changed=self.counts["changed"],
            emptied=self.counts["emptied"],
            invalid=self.counts["invalid"],
            invalid_lines=nsmallest(MAX_LISTED_LINES, self.invalid_lines),
        )


@dataclass(slots=True)
class Report:
    settings: ImportSettings
    counts: Counter[str] = field(default_factory=Counter)
    columns: dict[str, ColumnReport] = field(default_factory=dict)
    problems: list[RowProblem] = field(default_factory=list)
    risks: list[Risk] = field(default_factory=list)
    further_risks: list[Risk] = field(default_factory=list)
    """The runner adds these to `risks` after its check for unusual deletions, which any other risk suppresses."""
    joined_columns: set[str] = field(default_factory=set)
    """The columns that are read as a part of another or by a filter, and so are not ignored even without a field."""
    deleted_numbers: list[int] = field(default_factory=list)
    kept_numbers: list[int] = field(default_factory=list)
    late_opt_outs: BitMap64 = field(default_factory=BitMap64)
    """The numbers of the contacts for which an opt-out has replaced a newer value."""
    kept_opt_outs: BitMap64 = field(default_factory=BitMap64)
    """The numbers of the contacts that keep an opt-out which the file lacks."""
    first_unreadable: tuple[int, str] | None = None
    """The line and the message of the first row that was rejected."""
    lost_rows: dict[int, int] = field(default_factory=dict)
    """The fingerprints of the rows that were passed to `lose()`, by their lines."""
    _lines: defaultdict[tuple[ProblemKind, str], list[int]] = field(default_factory=lambda: defaultdict(list))
    _replaced: int = 0

    @property
    def imported(self) -> int:
        """The number of rows that were neither skipped nor unreadable."""
        return self.counts["added"] + self.counts["changed"] + self.counts["unchanged"]

    @property
    def has_changes(self) -> bool:
        return bool(self.counts["added"] or self.counts["changed"] or self.counts["deleted"])

    def keep_newer(self, number: int | None) -> None:
        """Record a contact that differs from the file because of newer data. A deleted one has no number."""
        self.counts["kept_newer"] += 1
        if number and len(self.kept_numbers) < MAX_LISTED_LINES:
            self.kept_numbers.append(number)

    def skip(self, line: int, reason: str) -> None:
        """Record a row that is skipped on purpose, such as a footer or an exact duplicate."""
        self.counts["skipped"] += 1
        self._add(line, "skipped", f"{SKIPPED}{reason}.")

    def reject(self, line: int, reason: str, cells: Sequence[str], *, lacks_country: bool = False) -> None:
        """Record a row that is skipped because it is unreadable. A full import may then delete its contact.

        Give no `cells` if nobody can be exported for lack of this row.
        """
        if cells:
            self.lose(line, cells)
        self.counts.update(("skipped", "unreadable"))
        message = f"Unreadable: {reason}."
        self.first_unreadable = min(self.first_unreadable or (line, message), (line, message))
        self._add(line, "unreadable", message, lacks_country=lacks_country)

    def lose(self, line: int, cells: Sequence[str]) -> None:
        """Record that someone may be exported because these cells are not imported."""
        self.lost_rows[line] = fingerprint_row(cells)

    def remark(self, line: int, message: str, *, lacks_country: bool = False) -> None:
        self._add(line, "remark", message, lacks_country=lacks_country)

    def _add(self, line: int, kind: ProblemKind, message: str, *, lacks_country: bool = False) -> None:
        lines = self._lines[kind, message]
        lines.append(line)
        if len(lines) <= MAX_LISTED_LINES:
            self.problems.append(RowProblem(line, kind, message, lacks_country))

    def list_problem_lines(self) -> dict[int, list[str]]:
        """Return the problems of the first rows that have any. A row that is skipped on purpose has none."""
        lines_by_message = {text: lines for (kind, text), lines in self._lines.items() if kind != "skipped"}
        for column in self.columns.values():
            lines_by_message[f"Invalid in {', '.join(column.headers)}."] = column.invalid_lines

        problems = defaultdict(list)
        for message, lines in lines_by_message.items():
            for line in nsmallest(MAX_PROBLEM_ROWS, lines):
                problems[line].append(message)
        return dict(sorted(problems.items())[:MAX_PROBLEM_ROWS])

    def record_replaced(self, data: object) -> None:
        """Include stored data that the import overwrites or deletes in the preview's digest.

        A confirmation then applies only while that data is as it was in the preview. The digest is a sum, because
        the order in which rows are saved can differ between the two runs.
        """
        self._replaced += xxh3_128_intdigest(repr(data).encode())

    def choose_examples(self) -> dict[str, Example]:
        """Return the most telling example for each field. Unlike the rest of the report, examples contain values."""
        chosen = {}
        for key, column in self.columns.items():
            # An effect that makes the import wait comes first, and then the most harmful one.
            flagged = [risk.effect for risk in self.risks if risk.field == key and risk.effect]
            for effect in [*flagged, *_MOST_HARMFUL_FIRST]:
                if effect in column.examples:
                    chosen[key] = column.examples[effect]
                    break
        return chosen

    def as_fields(self, table: Table, hasher: Hasher) -> dict[str, Any]:
        """Return the values to save on the `ContactImport`. The digest is keyed, so it reveals no replaced value."""
        counts = {name: self.counts[name] for name in COUNTS}
        settings = self.settings.replace(answers=table.answers.used, omissions=table.answers.omissions)
        flagged = [(risk.field, risk.effect) for risk in self.risks if risk.field]
        previewed = json.dumps([settings.as_json(), counts, flagged, self._replaced], sort_keys=True)

        layout = list(table.layout)
        if settings.date_order in _DATE_ORDERS:
            layout.append(_DATE_ORDERS[settings.date_order])

        used = settings.imported_columns | self.joined_columns
        ignored = [name for name in table.header if name not in used and name != settings.id_column]
        return {
            **counts,
            "kept_newer": self.counts["kept_newer"],
            "kept_numbers": self.kept_numbers,
            "late_opt_outs": len(self.late_opt_outs),
            "late_opt_out_numbers": nsmallest(MAX_LISTED_LINES, self.late_opt_outs),
            "kept_opt_outs": len(self.kept_opt_outs),
            "kept_opt_out_numbers": list(self.kept_opt_outs[:MAX_LISTED_LINES]),
            "settings": settings,
            "layout": ", ".join(layout),
            "notes": table.notes,
            "columns": [column.summarize(key) for key, column in self.columns.items()],
            "ignored_columns": ignored,
            "problems": sorted(self.problems, key=attrgetter("line")),
            "risks": self.risks,
            "preview_digest": hasher.hash_id(previewed).to_bytes(8, signed=True).hex(),
        }


def format_lines(numbers: Sequence[int], max_runs: int | None = None) -> str:
    """Return sorted line numbers as a phrase such as "lines 2-4, 9", with at most `max_runs` items."""
    runs: list[list[int]] = []
    for number in numbers:
        if runs and runs[-1][-1] == number - 1:
            runs[-1].append(number)
        else:
            runs.append([number])
    ranges = ", ".join(map(_format_run, runs[:max_runs]))

    if max_runs and len(runs) > max_runs:
        return f"lines {ranges} and more"
    if len(numbers) == MAX_LISTED_LINES:  # The report lists no more than these, so there may be others.
        if max_runs:
            return f"from line {numbers[0]:,}"
        return f"the first {MAX_LISTED_LINES} are on lines {ranges}"
    if len(numbers) == 1:
        return f"line {ranges}"
    return f"lines {ranges}"


def _format_run(run: Sequence[int]) -> str:
    if len(run) == 1:
        return f"{run[0]:,}"
    return f"{run[0]:,}\N{EN DASH}{run[-1]:,}"
