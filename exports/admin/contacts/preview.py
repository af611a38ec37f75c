"""Presents an import's report: one line per column, and the problem rows grouped by their reason."""

from collections import defaultdict
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from django.utils.text import capfirst

from exports.choices import FieldType
from exports.contacts.fields import get_fields
from exports.contacts.phones import looks_like_several, looks_national
from exports.imports.mapping.headers import make_label
from exports.imports.mapping.refusals import find_purposes
from exports.imports.reporting.report import MAX_EXAMPLE_LENGTH, SKIPPED, Example, format_lines
from exports.imports.state.uploads import DELETED, find_problem_rows, read_excerpt
from exports.imports.targets.identifier_rows import label_part
from exports.models import Contact, ContactImport
from exports.models.import_fields import ColumnSummary, Effect

_EXPECTED: Final[dict[str, str]] = {
    FieldType.EMAIL: "an email address",
    FieldType.PHONE: "a phone number",
    FieldType.COUNTRY: "a known country",
    FieldType.DATE: "a date in the import’s format",  # noqa: RUF001
    FieldType.NUMBER: "a number",
    FieldType.BOOLEAN: "yes or no",
}
_MAX_SHOWN_RUNS: Final = 5


class Fix(NamedTuple):
    """A link to the input of the mapping page that can make invalid values valid."""

    input_name: str
    label: str


_FIXES: Final[dict[str, Fix]] = {
    FieldType.PHONE: Fix("default_country", "Choose a default country"),
    FieldType.DATE: Fix("date_order", "Change the date format"),
    FieldType.NUMBER: Fix("decimal_separator", "Change the number format"),
}


class CountCell(NamedTuple):
    """A count in the table of columns. `anchor` is that of the `LineGroup` which lists the rows, if there is one."""

    rows: int
    is_flagged: bool
    anchor: str


@dataclass(slots=True)
class ColumnLine:
    """One line of the table of columns. `flagged` is the count that makes the import wait, if any."""

    header: str
    key: str
    label: str
    is_new: bool
    counts: dict[Effect, int]
    flagged: str
    opt_out_mark: str = ""
    example_line: int = 0
    example: str = ""

    @property
    def invalid_anchor(self) -> str:
        return f"invalid-{self.key}"

    @property
    def cells(self) -> list[CountCell]:
        cells = []
        for effect, rows in self.counts.items():
            anchor = self.invalid_anchor if effect == "invalid" and rows else ""
            cells.append(CountCell(rows, effect == self.flagged, anchor))
        return cells


class LineGroup(NamedTuple):
    reason: str
    lines: str
    anchor: str = ""
    fix: Fix | None = None


class Preview:
    """The report of a waiting or completed import.

    Args:
        shows_file: Whether the user may view contacts. Without that, the page has no examples, and no headers either:
            if a missing header went undetected, the column names are a contact's values.
    """

    def __init__(self, record: ContactImport, *, shows_file: bool) -> None:
        self._record = record
        self._fields = get_fields(record.tenant_id)
        self._types = record.settings.field_types
        self.shows_file = shows_file

        self._examples: dict[str, Any] = {}
        self.has_download = False
        self.ignored: list[str] = []
        self.parts: dict[str, str] = {}
        if shows_file:
            self._examples = read_excerpt(record.id)
            self.has_download = find_problem_rows(record.id).exists()
            self.ignored = record.ignored_columns
            if not record.columns:  # A list, or a file of objections, fills no fields.
                columns = sorted(record.settings.columns.items())
                self.parts = {name: label_part(part) for name, part in columns if part}

        self.deleted = self._list_contacts(self._examples.pop(DELETED, []))
        self.kept = self._list_contacts(record.kept_numbers)
        self.late_opt_outs = self._list_contacts(record.late_opt_out_numbers)
        self.kept_opt_outs = self._list_contacts(record.kept_opt_out_numbers)
        self.has_examples = bool(self._examples)
        # Without the download, the page is the only place that lists the lines.
        self._max_runs = _MAX_SHOWN_RUNS if self.has_download else None

        self.notable: list[ColumnLine] = []
        self.unchanged: list[str] = []
        self.skipped: list[LineGroup] = []
        self.doubtful: list[LineGroup] = []
        self.doubtful_note = "an invalid value is stored, but matches no condition" if record.columns else ""
        for column in record.columns:
            self._add_column(column)
        self.notable.sort(key=lambda line: not line.flagged)
        self._group_problems()

    def _list_contacts(self, numbers: list[int]) -> list[Contact]:
        if not self.shows_file:
            return []
        return list(Contact.objects.filter(tenant_id=self._record.tenant_id, id__in=numbers).order_by("external_id"))

    def _add_column(self, column: ColumnSummary) -> None:
        key = column.field
        field = self._fields.get(key)
        header = ", ".join(column.headers)
        if field:
            label = field.label
        elif self.shows_file:
            label = make_label(column.headers[0], key)
        else:
            label = make_label(key, key)

        line = ColumnLine(
            header=header,
            key=key,
            label=label,
            is_new=field is None and key in self._types,
            counts=column.counts,
            flagged=next((risk.effect for risk in self._record.risks if risk.field == key), ""),
        )
        if line.is_new and (value := self._record.settings.opt_out_values.get(key)):
            line.opt_out_mark = value.describe(find_purposes(self._record.settings, column.headers[0]))
        if key in self._examples:
            example = Example(*self._examples[key])
            line.example_line = example.line
            line.example = self._describe(example, key)

        if line.is_new or any(line.counts.values()):
            self.notable.append(line)
        elif self.shows_file and header != label:
            self.unchanged.append(f"{header} → {label}")
        else:
            self.unchanged.append(label)

        if column.invalid:
            lines = format_lines(column.invalid_lines, self._max_runs)
            group = LineGroup(f"Invalid in {label}", lines, line.invalid_anchor, self._find_fix(key))
            self.doubtful.append(group)

    def _get_type(self, key: str) -> str:
        """Return the type that a field has after the import, or an empty string if it no longer exists."""
        if key in self._types:
            return self._types[key]
        if key in self._fields:
            return self._fields[key].type
        return ""

    def _find_fix(self, key: str) -> Fix | None:
        field_type = self._get_type(key)
        if field_type == FieldType.PHONE and self._record.settings.default_country:
            return None
        return _FIXES.get(field_type)

    def _describe(self, example: Example, key: str) -> str:
        """Return why an example is invalid, or else its old and its new value."""
        if example.effect == "invalid":
            return f"“{example.text}” {self._explain_invalid(example.text, key)}"

        field = self._fields.get(key)
        contact = Contact.objects.filter(tenant_id=self._record.tenant_id, id=example.number).first()
        old = ""
        if contact and field and (original := contact.get_original(field)):
            old = original[:MAX_EXAMPLE_LENGTH]
        if old and old == example.text:
            return f"“{example.text}” is read differently now"
        return f"{old or 'empty'} → {example.text or 'empty'}"

    def _explain_invalid(self, text: str, key: str) -> str:
        field_type = self._get_type(key)
        if field_type == FieldType.PHONE and (problem := self._explain_phone(text)):
            return problem
        field = self._fields.get(key)
        if field and field.currency:
            return f"is not an amount in {field.currency}"
        return f"is not {_EXPECTED.get(field_type, 'valid')}"

    def _explain_phone(self, text: str) -> str:
        """Return why text that may well contain a real phone number is invalid, if the reason is known."""
        country = self._record.settings.default_country or ""
        if looks_like_several(text):
            return "has several phone numbers"
        if not country and looks_national(text):
            return "needs a country code, or a default country in the mapping"
        return ""

    def _group_problems(self) -> None:
        lines = defaultdict(list)
        for problem in self._record.problems:
            lines[problem.kind, problem.message, problem.lacks_country].append(problem.line)
        for (kind, message, lacks_country), numbers in lines.items():
            reason = message.removeprefix(SKIPPED).removesuffix(".")
            fix = _FIXES[FieldType.PHONE] if lacks_country else None
            group = LineGroup(capfirst(reason), format_lines(numbers, self._max_runs), fix=fix)
            if kind == "remark":
                self.doubtful.append(group)
            else:
                self.skipped.append(group)
