"""Reads a file whose rows only identify people: the entries of a list, or objections."""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from itertools import chain, filterfalse
from typing import IO, Any, Final, NamedTuple
from uuid import UUID

import phonenumbers
from pyroaring import BitMap

from exports.choices import DateOrder, FieldType
from exports.contacts.fields import ContactDataError, get_fields
from exports.contacts.matching.emails import find_emails
from exports.contacts.normalization import normalize_country, normalize_date
from exports.contacts.phones import (
    PhoneLength,
    find_phones,
    has_phone_length,
    keep_digits,
    list_national_numbers,
)
from exports.contacts.spreadsheets import ROUNDED_ID, is_rounded, may_be_wrapped, unwrap_cells
from exports.contacts.values import NO_RESULT, describe_unreadable, is_readable
from exports.import_settings import FALSE_MARKERS
from exports.imports.checking.lost_rows import check_lost_rows
from exports.imports.feeds.filters import choose_filter
from exports.imports.feeds.matching import FeedMatch
from exports.imports.reading.aliases import MAIN_HEADERS, count_known_headers, simplify
from exports.imports.reading.clues import Clue, Identity, drop_dates, find_clue
from exports.imports.reading.headers import recognize_headers
from exports.imports.reading.phone_columns import (
    AREA_CODE,
    CALLING_CODE,
    find_code_columns,
    find_split_phones,
    join_split_phones,
)
from exports.imports.reading.readers import ABSENT, SEPARATOR, Batch
from exports.imports.reading.tables import Table, is_unnamed
from exports.imports.reading.workbook_reader import ZERO_RESULT
from exports.imports.reporting.report import Report
from exports.imports.reporting.row_fingerprints import mask_times
from exports.imports.targets.chosen_rows import ChosenRows, find_filter_column
from exports.imports.targets.importer import Importer
from exports.imports.targets.row_purposes import PURPOSES
from exports.models import Contact, ContactImport, ImportStatus, ImportTarget
from exports.models.import_fields import Risk, RiskKind
from exports.privacy.subjects import Subject

MAX_UNREADABLE_PERCENT: Final = 10
MIN_COUNTRY_SHARE: Final = 0.9
"""The share of contacts' phone numbers that one country must have to become the default for national numbers."""

CHANGE: Final = "change"
"""The column of a change list that says whether a row adds or deletes its entry."""

_ADDITIONS: Final = frozenset({"", "a", "add", "added", "addition", "i", "insert", "new", "+"})
_DELETIONS: Final = frozenset({"d", "del", "delete", "deleted", "deletion", "r", "remove", "removed", "removal", "-"})
_NOT_LITERAL: Final = {
    "external_id": re.compile(r"\*|\dE\+\d"),
    "email": re.compile(r"\*|%@|(?:^|[\s;,])@"),
    "phone": re.compile(r"\d[ -]?(?:[*%?…]|[Xx]{2})|\*[ -]?\d|\d ?(?:\.\.|to|bis) ?[+\d]\d\d"),
}
"""What marks a wildcard, a range, a whole domain or a masked value, by part."""
_DIGEST: Final = re.compile(r"[0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{64}|[0-9a-f]{128}", re.IGNORECASE)
_COMPACT_TIME: Final = re.compile(r"1[2-9]\d{8}(\d{3})?|(19|20)\d\d[01]\d[0-3]\d([0-2]\d[0-5]\d[0-5]\d)?")
"""A Unix time, or a date without separators. Some phone numbers look the same."""
_NUMBERED: Final = re.compile(r"(^|\s)\d")
"""A house number or a postal code, unlike a header such as `Address1`."""
_LIKE_EMAIL: Final = re.compile(r"@|\w(\.| dot )[^\W\d]{2}")
_SAMPLED_CONTACTS: Final = 1_000
_CELL_SEPARATOR: Final = "; "

ROW_PARTS: Final = Subject._fields[: Subject._fields.index("country") + 1]
"""The parts of a `Subject` that a file can have columns for."""
IDENTIFYING_PARTS: Final = frozenset({"external_id", "email", "phone", "street"})
_POSTAL_PARTS: Final = frozenset({"name", "given_name", "family_name", "street", "house_number", "postal_code"})
_REPEATABLE: Final = ("email", "phone")


class _Reading(NamedTuple):
    """The parts that a file had columns for, and the headers that nobody mapped."""

    parts: Collection[str] = ()
    ignored: Collection[str] = ()


class IdentifierImporter(Importer):
    """The base of the importers that read subjects. Columns are found by their header, or else by their values."""

    rows_read = 0
    deletion_effect: str
    """What the importer does with the rows that a change list marks as deletions, as a sentence."""
    purpose_cells: Mapping[int, str] = {}
    """For the rows that `read_rows()` has just yielded, the text in the column of purposes, by line."""
    _match: FeedMatch
    _partly_unusable = 0
    _without_country = 0

    def open(self, file: IO[bytes] | None) -> AbstractContextManager[Table]:
        if file is None:
            raise ContactDataError("The uploaded file no longer exists.")
        return self.open_file(file)

    def map_columns(self, table: Table, parts: Collection[str]) -> Report:
        """Return an empty report, whose settings map the table's columns to those of `parts` that it has."""
        settings = self.settings
        # A list of IDs, email addresses or phone numbers needs one column, whatever its header says.
        only_part = "" if "street" in parts else next(iter(parts))
        has_mapped_header = not settings.columns.keys().isdisjoint(table.header)
        is_header_certain = has_mapped_header or settings.header_line or settings.is_json_lines
        if not is_header_certain and _may_be_data(table.header, only_part):
            _read_header_as_data(table)
        _check_mapping(settings.columns, table, list_mappable(parts, self.record.target))
        self._match = self.find_feed(table)
        # The record gets the filter too, which decides whose holds this import ends.
        self.record.settings = settings = settings.replace(only=choose_filter(self.record, self._match.feed))

        columns = self._find_part_columns(table, parts, only_part)
        phones = [name for name, part in columns.items() if part == "phone"]
        for name, kind in find_code_columns(table, phones).items():
            if name not in settings.columns:
                columns[name] = kind
        # An outcome such as "Remove" deletes no entry.
        taken = [*columns, find_filter_column(table.header, settings.only)]
        if CHANGE not in columns.values() and (change_column := _find_change_column(table, taken)):
            columns[change_column] = CHANGE
        settings = settings.replace(columns=columns)

        if phones:
            country = settings.default_country or self._suggest_country()
            settings = settings.replace(default_country=country)
            if country:
                table.notes.append(f"Phone numbers without a country code were read as numbers of {country}.")
        self.suggested_settings = settings
        return Report(settings)

    def _find_part_columns(self, table: Table, parts: Collection[str], only_part: str) -> dict[str, str]:
        """Return the part that each column holds: as the user chose, by its header, or else by its values."""
        columns = dict(self.settings.columns)
        earlier = self._find_earlier_reading(table)
        for part in parts:
            if part in columns.values():
                continue
            names = _find_named(table, part, {*columns, *earlier.ignored})
            if not names and part in earlier.parts:  # Its column was ignored only because a user chose another.
                names = _find_named(table, part, columns)
            columns |= dict.fromkeys(names, part)

        # A surplus entry on a list does little harm, but a guessed column of objections could name strangers.
        certain = {part for name, part in columns.items() if not self.is_doubtful_id(name)}
        if only_part or IDENTIFYING_PARTS.isdisjoint(certain):
            columns |= _guess_columns(table, parts, columns) | self.settings.columns
        _refuse_digests(table, columns, only_part)

        if len(table.header) == 1 and not columns and only_part:
            return {table.header[0]: only_part}
        return columns

    def _find_earlier_reading(self, table: Table) -> _Reading:
        """Return how the feed's last file was read if it had these headers, unless a user reviews this one.

        More headers may be known by now. The rows would then be new objections, or match other people.
        """
        feed = self._match.feed
        if self.record.needs_review or set(feed.header) != set(table.header):
            return _Reading()
        mapped = feed.settings.columns
        return _Reading(parts=mapped.values(), ignored=set(feed.header) - mapped.keys())

    def is_doubtful_id(self, header: str) -> bool:
        """Return whether a column may merely number the rows."""
        return simplify(header) == "id" and header not in self.settings.columns

    def read_rows(self, table: Table, report: Report) -> Iterator[list[tuple[int, Subject]]]:
        """Yield batches of (line, row). A row's `country` is an ISO alpha-2 code, or empty if it is unknown.

        A row that a change list marks as a deletion is passed to `delete_row()` instead, in the order of the file.
        """
        settings = report.settings
        indexes_by_part: defaultdict[str, list[int]] = defaultdict(list)
        for index, name in enumerate(table.header):
            indexes_by_part[settings.columns.get(name, "")].append(index)
        phones = [name for name, part in settings.columns.items() if part == "phone"]
        split_phones = find_split_phones(table, phones, settings.columns)
        is_list = self.record.target == ImportTarget.LIST
        keys = {index: part for part in IDENTIFYING_PARTS | _POSTAL_PARTS for index in indexes_by_part[part]}
        table.identity = Identity(keys, _list_clues(table, keys, is_list=is_list))

        for read in self._read_chosen(table, report):
            table.inspect(read.lines, read.records, report)
            rows = list(map(_split_record, read.records))
            join_split_phones(rows, split_phones)

            # A register can have millions of rows, so each step works on whole columns.
            *columns, countries = [_join_cells(rows, indexes_by_part[part]) for part in ROW_PARTS]
            country_codes = _read_countries(countries, settings.default_country or "")
            subjects = map(Subject, *columns, country_codes, strict=True)
            batch = list(zip(read.lines, subjects, strict=True))
            if not is_readable("".join(chain(*columns))):
                batch = [(line, row) for line, row in batch if _accept_text(line, row, report)]
            if zeros := [(part, lines) for index, part in keys.items() if (lines := table.zero_results.get(index))]:
                batch = _keep_calculated(batch, zeros, report)
            batch = _keep_literal(batch, report, is_list=is_list)
            if len(indexes_by_part["phone"]) > 1:
                self._check_each_phone(batch, report)
            if phones and "" in country_codes:
                self._check_countries(batch, report)

            if indexes_by_part[PURPOSES]:
                self.purpose_cells = dict(zip(read.lines, _join_cells(rows, indexes_by_part[PURPOSES]), strict=True))
            if indexes_by_part[CHANGE]:
                words = _join_cells(rows, indexes_by_part[CHANGE][:1])
                changes = dict(zip(read.lines, words, strict=True))
                yield from self._follow_changes(batch, changes, report)
            else:
                yield batch

    def _read_chosen(self, table: Table, report: Report) -> Iterator[Batch]:
        """Yield the rows that the import's filter takes. Nothing else in the other rows is looked at."""
        only = report.settings.only
        chosen = ChosenRows(only, self._match, table, report) if only else None
        for read in table.read(report.settings, report):
            batch = chosen.select(read) if chosen else read
            if batch.lines:
                yield batch
            self.rows_read += len(read.lines)
            self.checkpoint(self.rows_read, table.get_percent())
        if chosen:
            chosen.finish()

    def delete_row(self, line: int, row: Subject, report: Report) -> None:
        raise NotImplementedError

    def _follow_changes(
        self, batch: list[tuple[int, Subject]], changes: Mapping[int, str], report: Report
    ) -> Iterator[list[tuple[int, Subject]]]:
        """Yield the rows to add, and delete the others. `changes` has a word such as "add" for each line."""
        additions = []
        for line, row in batch:
            if changes[line].lower() not in _DELETIONS:
                additions.append((line, row))
                continue
            if additions:  # They come first, because this row may delete one of them.
                yield additions
                additions = []
            report.counts["marked"] += 1
            self.delete_row(line, row, report)
        if additions:
            yield additions

    def _check_each_phone(self, batch: list[tuple[int, Subject]], report: Report) -> None:
        """Report an invalid number beside a valid one, which may come from a column that was guessed wrongly."""
        for line, row in batch:
            cells = [cell for cell in row.phone.split(_CELL_SEPARATOR) if keep_digits(cell).strip("0")]
            if len(cells) <= 1:
                continue
            found = [find_phones(cell, row.country) for cell in cells]
            if any(found) and not all(found):
                report.remark(line, "Ignored a value: one of the phone numbers is not valid.")
                self._partly_unusable += 1

    def _check_countries(self, batch: list[tuple[int, Subject]], report: Report) -> None:
        for line, row in batch:
            if phone_lacks_country(row):
                self._without_country += 1
                if list_phones(row):  # The importer itself reports a row without any usable number.
                    report.remark(line, f"Ignored a value: {describe_invalid_phone(row)}.", lacks_country=True)

    def check_rows(self, report: Report) -> None:
        """Ask for confirmation if rows may have been left out wrongly, because those people would still be exported."""
        # "Remove" can also be a person's wish, and "D" a country.
        if (marked := report.counts["marked"]) and CHANGE not in self.settings.columns.values():
            name = next(name for name, part in report.settings.columns.items() if part == CHANGE)
            summary = f"Rows that “{name}” seems to mark as deletions: {marked:,}."
            report.risks.append(
                Risk(
                    RiskKind.GUESSED_COLUMN,
                    summary,
                    f"{self.deletion_effect} If it means something else, ignore the column.",
                )
            )
        chosen = self.rows_read - report.counts["not_chosen"]
        if 100 * self._partly_unusable > MAX_UNREADABLE_PERCENT * chosen:
            summary = f"{self._partly_unusable:,} of {chosen:,} rows have a phone number that cannot be used."
            report.risks.append(Risk(RiskKind.UNUSABLE_VALUES, summary, "Are these the right columns?"))
        if self._without_country:
            summary = f"Phone numbers without a country code: {self._without_country:,}."
            advice = "Choose a default country, or add a column of countries."
            if report.settings.default_country:  # It does not apply to a row that names an unknown country.
                advice = "Correct their countries, which are not recognized."
            report.risks.append(Risk(RiskKind.UNUSABLE_VALUES, summary, f"They find nobody. {advice}"))
        count = report.counts["unreadable"]
        total = max(chosen, count)
        if 100 * count > MAX_UNREADABLE_PERCENT * total:
            report.risks.append(
                Risk(
                    RiskKind.UNUSABLE_VALUES,
                    f"{count:,} of {total:,} rows cannot be used.",
                    "They would not be imported.",
                )
            )
        else:
            report.further_risks += check_lost_rows(self._match, report, "Exports would not leave their people out.")

    def _suggest_country(self) -> str:
        """Return the country of the last import that had the same target, or else the one that contacts are in."""
        record = self.record
        earlier = ContactImport.objects.with_same_target(record).filter(status=ImportStatus.COMPLETED)
        latest = earlier.order_by("-created_at").only("settings").first()
        if latest and (country := latest.settings.default_country):
            return country
        return _find_usual_country(record.tenant_id)


def _find_usual_country(tenant_id: UUID) -> str:
    """Return the country of nearly all of a tenant's phone numbers, or an empty string."""
    fields = [field for field in get_fields(tenant_id).values() if field.type == FieldType.PHONE]
    contacts = Contact.objects.filter(tenant_id=tenant_id).exclude(phone_hashes=[])
    calling_codes: Counter[int] = Counter()
    for contact in contacts[:_SAMPLED_CONTACTS]:
        for field in fields:
            if number := contact.get_normalized(field):
                calling_codes[phonenumbers.parse(number).country_code or 0] += 1

    for code, count in calling_codes.items():
        if count >= MIN_COUNTRY_SHARE * calling_codes.total():
            return phonenumbers.region_code_for_country_code(code)
    return ""


def list_mappable(parts: Collection[str], target: str) -> list[str]:
    """Return what a column can be mapped to in a file whose rows have `parts`."""
    codes = [CALLING_CODE, AREA_CODE] if "phone" in parts else []
    purposes = [PURPOSES] if target == ImportTarget.OBJECTIONS else []
    return [*parts, *codes, CHANGE, *purposes]


def label_part(part: str) -> str:
    if part == "external_id":
        return "Contact ID"
    if part == CHANGE:
        return "Add or delete"
    return part.replace("_", " ").capitalize()


def list_phones(row: Subject) -> list[str]:
    """Return a row's numbers in E.164. Each cell is read alone, so that its notation cannot spoil the others."""
    numbers: list[str] = []
    for cell in row.phone.split(_CELL_SEPARATOR):
        numbers += find_phones(cell, row.country)
    return list(dict.fromkeys(numbers))


def phone_lacks_country(row: Subject) -> bool:
    return not row.country and any(map(list_national_numbers, row.phone.split(_CELL_SEPARATOR)))


def list_identifying_cells(row: Subject) -> list[str]:
    """Return a row's cells for `Report.reject()`, or none if they are about nobody, like "unknown" or a date."""
    digits = keep_digits(mask_times(row.phone)).lstrip("0")
    # A number that only lacks its country is a risk of its own.
    has_number = has_phone_length(digits, PhoneLength.IDENTIFYING) and not phone_lacks_country(row)
    has_phone = is_rounded(row.phone) or has_number
    if has_phone or _LIKE_EMAIL.search(row.email) or row.external_id or any(row.details):
        return [row.external_id, row.email, row.phone, *row.details]
    return []


def describe_invalid_phone(row: Subject) -> str:
    if phone_lacks_country(row):
        return "the phone number has no country code, and no default country applies"
    return "the phone number is not valid"


def _check_mapping(columns: Mapping[str, str], table: Table, parts: Collection[str]) -> None:
    for name, part in columns.items():
        if name not in table.header:
            raise ContactDataError(f"The mapped column “{name}” is missing.")
        if part and part not in parts:
            raise ContactDataError(f"Cannot map a column to “{part}”. Choose from: {', '.join(parts)}.")


def _find_named(table: Table, part: str, taken: Collection[str]) -> list[str]:
    """Return the free columns whose header is known to mean `part`, best first."""
    recognized = recognize_headers(table.header)["full_name" if part == "name" else part]
    named = [name for name in recognized if name not in taken]
    if part in _REPEATABLE:
        return named
    return named[:1]


def _guess_columns(table: Table, parts: Collection[str], mapped: Mapping[str, str]) -> dict[str, str]:
    """Map the columns without a main header that hold email addresses or phone numbers."""
    guessed = {}
    possible_times = set()
    for name in table.header:
        if simplify(name) in MAIN_HEADERS:  # A fallback, such as "Contact person", says less than the values do.
            continue
        cells = _list_cells(table, name)
        if "phone" in parts and _is_mostly(_is_phone, cells):
            guessed[name] = "phone"
            if all(map(_COMPACT_TIME.fullmatch, cells)):
                possible_times.add(name)
        elif "email" in parts and _is_mostly(find_emails, cells):
            guessed[name] = "email"

    # What may be a timestamp is taken for a phone number only if no other column has one.
    phones = {name for name, part in {**guessed, **mapped}.items() if part == "phone"}
    if phones - possible_times:
        for name in possible_times:
            del guessed[name]
    return guessed


def _find_change_column(table: Table, taken: Collection[str]) -> str | None:
    """Return the first column that says "add" or "delete" in every sample row. The first deletion may come later."""
    for name in table.header:
        words = set(map(str.lower, _list_cells(table, name)))
        is_empty = words <= {"-"}  # A dash also stands for a missing value.
        if name not in taken and not is_empty and words <= _ADDITIONS | _DELETIONS:
            return name
    return None


def _refuse_digests(table: Table, columns: Mapping[str, str], only_part: str) -> None:
    """Raise ContactDataError for a file that has hashes of email addresses or phone numbers in their place."""
    if only_part == "external_id" or "external_id" in columns.values():
        return  # An ID may well look like a hash.

    hashed = set()
    for name in table.header:
        cells = _list_cells(table, name)
        if cells and all(map(_DIGEST.fullmatch, cells)):
            hashed.add(name)
    usable = {name for name, part in columns.items() if part} - hashed
    if hashed and not usable:
        raise ContactDataError(
            "The file holds hashes, such as MD5 or SHA-256, which cannot be compared with contacts. "
            "Ask its sender for the plain values. Or send them a hashed column, and let them return the IDs that match."
        )


def _list_cells(table: Table, name: str) -> list[str]:
    index = table.header.index(name)
    return [row[index] for row in table.sample if row[index]]


def _is_mostly(predicate: Callable[[str], object], cells: Sequence[str]) -> bool:
    matching = list(filter(predicate, cells))
    return len(matching) > len(cells) / 2


def _is_phone(text: str) -> bool:
    is_date = ":" in text or any(normalize_date(text, order) for order in DateOrder)
    return has_phone_length(text, PhoneLength.IDENTIFYING) and not is_date and not any(map(str.isalpha, text))


def _may_be_data(header: Sequence[str], only_part: str) -> bool:
    """Return whether the row that was taken for the header could identify someone, and so must not be lost."""
    if count_known_headers(header):
        return any(find_emails(name) or _is_phone(name) for name in header)
    if only_part == "external_id" and len(header) == 1:
        return header != ["Column 1"]  # an ID can look like anything, and a surplus entry does no harm
    if not only_part and any(_NUMBERED.search(name) for name in header if not is_unnamed(name)):
        return True
    return any(find_emails(name) or has_phone_length(name, PhoneLength.IDENTIFYING) for name in header)


def _read_header_as_data(table: Table) -> None:
    table.notes.append("The file has no known header, so its first line was read as data.")
    table.batches = chain([Batch([1], [SEPARATOR.join(table.header)])], table.batches)
    table.sample = [table.header, *table.sample]
    table.header = [f"Column {number}" for number in range(1, len(table.header) + 1)]


def _split_record(record: str) -> list[str]:
    cells = record.split(SEPARATOR)
    if may_be_wrapped(record):
        return unwrap_cells(cells)
    return cells


def _read_countries(cells: Sequence[str], default: str) -> list[str]:
    """Return the ISO code for each cell: `default` if it is empty, and an empty string if its country is unknown."""
    codes = {"": default}
    for text in set(cells) - {""}:
        codes[text] = normalize_country(text) or ""
    return [codes[text] for text in cells]


def _join_cells(rows: Sequence[list[str]], indexes: Sequence[int]) -> list[str]:
    """Return one text for each row, made of its non-empty cells in the columns `indexes`."""
    if not indexes:
        return [""] * len(rows)
    columns = [_read_column(rows, index) for index in indexes]
    if len(columns) == 1:
        return columns[0]
    return [_CELL_SEPARATOR.join(filter(None, cells)) for cells in zip(*columns, strict=True)]


def _read_column(rows: Sequence[list[str]], index: int) -> list[str]:
    texts = [cells[index].replace(ABSENT, "").strip() for cells in rows]
    return ["" if text in FALSE_MARKERS else text for text in texts]  # No part of a person's details is yes or no.


def _list_clues(table: Table, parts: Mapping[int, str], *, is_list: bool) -> set[Clue]:
    """Return the looks of the cells that could identify someone for a file that has `parts`, by their columns."""
    clues = {Clue.EMAIL} if is_list and "email" in parts.values() else {Clue.EMAIL, Clue.PHONE}
    if not is_list or "street" in parts.values():  # Someone can object by other details than the file has.
        clues |= {Clue.CODE, Clue.NAME_OR_STREET}
    for index, part in parts.items():
        if part == "external_id":
            clues |= {
                Clue.CODE,
                Clue.NUMBER,
                *filter(None, (find_clue(drop_dates(row[index])) for row in table.sample)),
            }
    return clues


def _keep_calculated(
    batch: list[tuple[int, Subject]], zeros: Sequence[tuple[str, BitMap]], report: Report
) -> list[tuple[int, Subject]]:
    """Reject the rows that depend on a formula with the result 0, which a program saves if it does not calculate.

    `zeros` has the part and the lines of each such column. A lookup of an empty cell gives 0 too, so a row is kept
    if the rest of it finds its person.
    """
    kept = []
    for line, row in batch:
        parts = {part for part, lines in zeros if line in lines}
        if not parts or _identifies_without(row, parts):
            # Unlike the other parts, an ID of 0 is valid, and may be a stranger's.
            kept.append((line, row._replace(external_id="") if "external_id" in parts else row))
        else:
            report.reject(line, ZERO_RESULT, [NO_RESULT])
    return kept


def _identifies_without(row: Subject, parts: Collection[str]) -> bool:
    has_id = row.external_id and "external_id" not in parts
    has_address = row.street and row.postal_code and _POSTAL_PARTS.isdisjoint(parts)
    return bool(has_id or has_address or find_emails(row.email) or list_phones(row))


def _keep_literal(batch: list[tuple[int, Subject]], report: Report, *, is_list: bool) -> list[tuple[int, Subject]]:
    """Report and remove the values that stand for many people, or for someone who cannot be told.

    The rest of an objection's row can still find its person. On a list, each value is an entry of its own.
    """
    rows = dict(batch)
    for part, pattern in _NOT_LITERAL.items():
        texts = {line: getattr(row, part) for line, row in rows.items()}
        if not pattern.search("\n".join(texts.values())):  # One search clears nearly every batch.
            continue
        for line, text in texts.items():
            if not pattern.search(text):
                continue
            reason = ROUNDED_ID if is_rounded(text) else "wildcards, ranges and whole domains are not supported"
            kept = _CELL_SEPARATOR.join(filterfalse(pattern.search, text.split(_CELL_SEPARATOR)))
            change: dict[str, Any] = {part: kept}
            rows[line] = rows[line]._replace(**change)
            cells = [text, *rows[line].details]
            if any(getattr(rows[line], other) for other in IDENTIFYING_PARTS):
                report.remark(line, f"Ignored a value: {reason}.")
                if is_list or not list_identifying_cells(rows[line]):
                    report.lose(line, cells)
            else:
                report.reject(line, reason, cells)
                del rows[line]
    return list(rows.items())


def _accept_text(line: int, row: Subject, report: Report) -> bool:
    cells = [getattr(row, part) for part in ROW_PARTS]
    is_text = is_readable("".join(cells))
    if not is_text:
        report.reject(line, describe_unreadable(cells), cells)
    return is_text
