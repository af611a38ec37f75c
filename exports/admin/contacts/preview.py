"""Presents an import's report: one line per column, and the problem rows grouped by their reason."""

from collections import defaultdict
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from exports.choices import FieldType
from exports.contacts.fields import get_fields
from exports.contacts.phones import MIN_NATIONAL_DIGITS, find_phones
from exports.imports.identifier_rows import label_part
from exports.imports.mapping import make_label
from exports.imports.report import EFFECTS, MAX_EXAMPLE_LENGTH, SKIPPED, UNREADABLE, Example, format_lines
from exports.imports.uploads import DELETED, find_problem_rows, read_excerpt
from exports.models import Contact, ContactField, ContactImport

_EXPECTED: Final[dict[str, str]] = {
    FieldType.EMAIL: "an email address",
    FieldType.PHONE: "a phone number",
    FieldType.COUNTRY: "a known country",
    FieldType.DATE: "a date in the import’s format",  # noqa: RUF001
    FieldType.NUMBER: "a number",
    FieldType.BOOLEAN: "yes or no",
}
_FIXES: Final[dict[str, tuple[str, str]]] = {
    FieldType.PHONE: ("default_country", "Choose a default country"),
    FieldType.DATE: ("date_order", "Change the date format"),
    FieldType.NUMBER: ("decimal_separator", "Change the number format"),
}
"""The input of the mapping page that can make invalid values valid, and the text of the link to it."""
_MAX_SHOWN_RUNS: Final = 5


@dataclass(slots=True)
class ColumnLine:
    """One line of the table of columns. `flagged` is the count that makes the import wait, if any."""

    header: str
    key: str
    label: str
    is_new: bool
    counts: dict[str, int]
    flagged: str
    example_line: int = 0
    example: str = ""


class LineGroup(NamedTuple):
    reason: str
    lines: str
    anchor: str = ""
    fix: tuple[str, str] | None = None


class Preview:
    """The report of a waiting or completed import.

    Args:
        shows_file: Whether the user may view contacts. Without that, the page has no examples, and no headers either:
            if a missing header went undetected, the column names are a contact's values.
    """

    def __init__(self, record: ContactImport, *, shows_file: bool) -> None:
        self._record = record
        self._fields = get_fields(record.tenant_id)
        self._types = record.settings.get("field_types", {})
        self._examples = read_excerpt(record.id) if shows_file else {}
        numbers = self._examples.pop(DELETED, [])
        self.deleted = list(Contact.objects.filter(tenant_id=record.tenant_id, id__in=numbers).order_by("external_id"))
        self.has_download = shows_file and find_problem_rows(record.id).exists()
        self._max_runs = _MAX_SHOWN_RUNS if self.has_download else None
        self.shows_file = shows_file
        self.has_examples = bool(self._examples)
        self.ignored = record.ignored_columns if shows_file else []
        columns = record.settings.get("columns", {}) if shows_file and not record.columns else {}
        self.parts = {name: label_part(part) for name, part in sorted(columns.items()) if part}
        self.notable: list[ColumnLine] = []
        self.unchanged: list[str] = []
        self.skipped: list[LineGroup] = []
        self.doubtful: list[LineGroup] = []
        self.doubtful_note = "an invalid value is stored, but matches no condition" if record.columns else ""
        for column in record.columns:
            self._add_column(column)
        self.notable.sort(key=lambda line: not line.flagged)
        self._group_problems()

    def _add_column(self, column: dict[str, Any]) -> None:
        key = column["field"]
        field = self._fields.get(key)
        header = ", ".join(column["headers"])
        line = ColumnLine(
            header=header,
            key=key,
            label=field.label if field else make_label(column["headers"][0] if self.shows_file else key, key),
            is_new=field is None and key in self._types,
            counts={effect: column[effect] for effect in EFFECTS},
            flagged=next((risk["effect"] for risk in self._record.risks if risk["field"] == key), ""),
        )
        if key in self._examples:
            example = Example(*self._examples[key])
            line.example_line, line.example = example.line, self._describe(example, key, field)
        if line.is_new or any(line.counts.values()):
            self.notable.append(line)
        else:
            self.unchanged.append(
                f"{header} → {line.label}" if self.shows_file and header != line.label else line.label
            )
        if column["invalid"]:
            lines = format_lines(column["invalid_lines"], self._max_runs)
            field_type = self._types.get(key) or (field.type if field else "")
            has_country = field_type == FieldType.PHONE and self._record.settings.get("default_country")
            fix = None if has_country else _FIXES.get(field_type)
            self.doubtful.append(LineGroup(f"Invalid in {line.label}", lines, f"invalid-{key}", fix))

    def _describe(self, example: Example, key: str, field: ContactField | None) -> str:
        if example.effect == "invalid":
            field_type = self._types.get(key) or (field.type if field else "")
            if field_type == FieldType.PHONE and (problem := self._explain_phone(example.text)):
                return f"“{example.text}” {problem}"
            expected = _EXPECTED.get(field_type, "valid")
            return (
                f"“{example.text}” is not {f'an amount in {field.currency}' if field and field.currency else expected}"
            )
        contact = Contact.objects.filter(tenant_id=self._record.tenant_id, id=example.number).first()
        old = (contact.get_original(field) if contact and field else None) or ""
        if old and old[:MAX_EXAMPLE_LENGTH] == example.text:
            return f"“{example.text}” is read differently now"
        return f"{old[:MAX_EXAMPLE_LENGTH] or 'empty'} → {example.text or 'empty'}"

    def _explain_phone(self, text: str) -> str:
        """Return why text that may well contain a real phone number is invalid, if the reason is known."""
        country = self._record.settings.get("default_country") or ""
        if len(find_phones(text, country)) > 1:
            return "has several phone numbers"
        if not country and "+" not in text and sum(map(str.isdigit, text)) >= MIN_NATIONAL_DIGITS:
            return "needs a country code, or a default country in the mapping"
        return ""

    def _group_problems(self) -> None:
        lines = defaultdict(list)
        for problem in self._record.problems:
            lines[problem["message"]].append(problem["line"])
        for message, numbers in lines.items():
            reason = message.removeprefix(SKIPPED).removesuffix(".")
            group = LineGroup(reason[0].upper() + reason[1:], format_lines(numbers, self._max_runs))
            if "no default country" in reason:
                group = group._replace(fix=_FIXES[FieldType.PHONE])
            (self.skipped if message.startswith((SKIPPED, UNREADABLE)) else self.doubtful).append(group)
