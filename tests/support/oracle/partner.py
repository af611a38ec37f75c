"""A simulated partner, which loads files, acts on notices, and judges both by their bytes.

This module imports no application code.
"""

import csv
import gzip
import io
import json
import zipfile
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from typing import Any
from uuid import UUID

from pysequoia import Tsk, decrypt

from tests.support.layouts import read_sheet, slice_records
from tests.support.oracle.crm import Person, Record
from tests.support.oracle.terms import ATTRIBUTES, FORMATS, Mailing, Row, Selection, Terms

PRIVATE_KEY = Tsk.generate("files@partner.example")
PUBLIC_KEY = str(PRIVATE_KEY.extract_certificate())


@dataclass(eq=False)
class Copy:
    """A row in a partner's hands. `is_deleted` is set when a notice matches it."""

    record: Record
    row: Row
    export: Export = field(repr=False)
    is_deleted: bool = False
    is_deleted_by_key: bool = False


@dataclass(eq=False)
class Export:
    """What an export's file said, what really happened to it, and what the application recorded.

    Attributes:
        copies: The rows with contact data, by delta key, or by contact ID for a full file.
        removed: The keys of the removal rows.
        is_left_behind: Whether the file stayed on the server under its temporary name.
        was_confirmed: Whether the partner or its server has confirmed the file. No correction undoes that.
        is_only_stored: Whether the file is a download that nobody has fetched.
    """

    id: UUID
    delivery_key: str
    terms: Terms = field(repr=False)
    mailing: Mailing = field(repr=False)
    status: str
    copies: dict[str, Copy] = field(default_factory=dict, repr=False)
    removed: set[str] = field(default_factory=set)
    contract_size: int = 0
    largest_step: int = 0
    has_arrived: bool = False
    is_left_behind: bool = False
    is_only_stored: bool = False
    was_confirmed: bool = False
    is_corrected: bool = False
    is_expired: bool = False

    @property
    def records(self) -> list[Record]:
        return [each.record for each in self.copies.values()]

    @property
    def counts_as_received(self) -> bool:
        if self.is_left_behind or self.was_confirmed:
            return True
        return self.status in ("Completed", "OutcomeUnknown") and not self.is_only_stored

    @property
    def is_misrecorded(self) -> bool:
        return self.status == ("Failed" if self.has_arrived else "Completed") and not self.is_only_stored


def unpack(content: bytes, packaging: str) -> bytes:
    match packaging:
        case "gzip":
            return gzip.decompress(content)
        case "zip":
            with zipfile.ZipFile(io.BytesIO(content)) as archive:
                return archive.read(archive.namelist()[0])
        case "pgp":
            return bytes(decrypt(content, decryptor=PRIVATE_KEY.decryptor()).bytes or b"")
    return content


def parse(content: bytes, terms: Terms) -> list[Row]:
    """Read a file's rows, and check its layout."""
    content = unpack(content, terms.packaging)
    if terms.layout == "workbook":
        return _parse_workbook(content, terms)
    if terms.layout == "fixed_width":
        return _parse_records(content, terms)
    text = content.decode(terms.encoding)
    assert not text or text.endswith("\r\n") == (terms.line_end == "crlf"), "I11: the line ending is not the agreed one"
    lines = list(csv.reader(io.StringIO(text, newline=""), delimiter=terms.delimiter, strict=True))
    if terms.header:
        assert lines.pop(0) == terms.headers, "I11: the header is not the approved one"
    if terms.has_trailer:
        assert lines.pop() == [f"END {len(lines)}"], "I13: the trailer miscounts the rows"
    assert all(len(line) == len(terms.headers) for line in lines), f"I11: unapproved columns in {lines}"
    return [dict(zip(terms.headers, line, strict=True)) for line in lines]


def _parse_workbook(content: bytes, terms: Terms) -> list[Row]:
    headers, *lines = read_sheet(content)
    assert headers == terms.headers, "I11: the header is not the approved one"
    formats = {column.header: FORMATS.get(column.format) for column in terms.columns}

    def show(header: str, value: object) -> str:
        if value is None or isinstance(value, str):
            return value or ""
        return formats[header](value if isinstance(value, datetime) else Decimal(str(value)))

    return [{header: show(header, value) for header, value in zip(headers, line, strict=True)} for line in lines]


def _parse_records(content: bytes, terms: Terms) -> list[Row]:
    lines = slice_records(content, terms.widths, terms.encoding, b"\r\n" if terms.line_end == "crlf" else b"\n")
    if terms.has_trailer:
        assert "".join(lines.pop()).rstrip() == f"END {len(lines)}", "I13: the trailer miscounts the rows"
    return [{header: cell.rstrip(" ") for header, cell in zip(terms.headers, line, strict=True)} for line in lines]


def check_full_file(rows: list[Row], selection: Selection, terms: Terms) -> None:
    found = Counter(tuple(row.items()) for row in rows)
    expected = Counter(tuple(each.row.items()) for each in selection.rows.values())
    surplus, missing = list(found - expected), list(expected - found)
    assert not surplus, f"I11: the file has the unapproved rows {surplus}, and lacks {missing}"
    assert not missing, f"I13: the file lacks {missing}"
    if terms.sorts_by_amount:
        amounts = {key: each.record.get("amount").meaning for key, each in selection.rows.items()}
        order = sorted(amounts, key=lambda key: (amounts[key] is None, -(amounts[key] or 0), key))
        assert rows == [selection.rows[key].row for key in order], "I11: the order is not the approved one"


class Partner:
    """A partner that keeps a list, applies each file to it in order, and deletes the rows that a notice matches.

    Attributes:
        held: The list, by delta key, or by contact ID for full files. Rows that a notice deleted stay, but are marked.
        doubts: The reasons why the next delta may repeat rows.
        must_repeat: Whether the next delta must contain every selected contact.
        excused: The erased contacts that only a notice can remove from the list, because the contract had no removal
            rows or an outcome was recorded wrongly.
        forgotten: The keys whose removal is older than the retention period.
        unnameable: The rows of deleted contacts whose values retention may have cleared.
    """

    def __init__(self, terms: Terms) -> None:
        self.terms = terms
        self.exports: list[Export] = []
        self.held: dict[str, Copy] = {}
        self.doubts: list[str] = []
        self.must_repeat = False
        self.is_list_certain = True
        self.excused: set[str] = set()
        self.forgotten: set[str] = set()
        self.unnameable: set[Copy] = set()
        self._removed_for_certain: set[str] = set()
        self._delivery_keys: dict[str, str] = {}

    @property
    def has_misrecorded_export(self) -> bool:
        return any(each.is_misrecorded for each in self.exports)

    def change_terms(self, terms: Terms, *, is_new_list: bool) -> None:
        """Agree on new terms. Deltas start from an empty list unless they continue deltas with the same key."""
        if terms.is_delta and (is_new_list or not self.terms.is_delta or terms.key != self.terms.key):
            self.held = {}
            self._removed_for_certain = set()
            self.forgotten = set()
            self.is_list_certain = True
        self.must_repeat |= (terms.account, terms.folder) != (self.terms.account, self.terms.folder)
        self.doubt("a contract change")
        self.terms = terms

    def doubt(self, reason: str) -> None:
        self.doubts.append(reason)
        self._removed_for_certain = set()

    def expire(self, live_ids: Collection[str], *, may_forget: bool) -> None:
        for export in self.exports:
            # No later file supersedes a download.
            export.is_expired = export.status != "OutcomeUnknown" and not (
                self.terms.is_download and export.has_arrived
            )
        # After a narrowed export or a download, no full file may come, so deleted contacts are not kept for one.
        partial = [i for i, each in enumerate(self.exports) if each.mailing.is_narrowed or self.terms.is_download]
        for export in self.exports[: max(partial, default=-1) + 1]:
            self.unnameable.update(copy for copy in export.copies.values() if copy.record.id not in live_ids)
        if may_forget:
            self.forgotten |= self._removed_for_certain

    # Files

    def read(self, export: Export, content: bytes, selection: Selection) -> None:
        """Check that a file has only approved data (invariant I11), and note in `export` whose rows it has."""
        rows = parse(content, export.terms)
        if not self.terms.is_delta:
            check_full_file(rows, selection, export.terms)
            export.copies = {key: Copy(*each, export) for key, each in selection.rows.items()}
            return
        header = self.terms.key.header
        for row in rows:
            key = row[header]
            assert key not in (*export.copies, *export.removed), f"I12: the key {key!r} occurs twice"
            marker = row.pop("change", "")
            if marker == "removed":
                bare = dict.fromkeys(row, "") | {header: key, "brand": self.terms.brand}
                assert row == bare, f"I11: the removal row {row} has more than the key and constants"
                assert self._find_copies({header: key}), f"I11: the removal row {row} reveals a new value"
                assert key not in self.forgotten, f"I11: the removal row {row} outlived the retention period"
                assert key not in selection.rows, f"I12: the selected key {key} was removed"
                assert not export.copies, f"I12: the removal of {key} follows a row that it could undo"
                export.removed.add(key)
            else:
                allowed = selection.rows.get(key)
                assert allowed and allowed.row == row, f"I11: the file has the row {row}, not {allowed}"  # noqa: PT018
                export.copies[key] = Copy(*allowed, export)
                self._check_difference(export.copies[key], key, marker)
        self.forgotten -= export.copies.keys()
        self._removed_for_certain -= export.copies.keys()
        assert not self.must_repeat or export.copies.keys() == selection.rows.keys(), "I12: the partner lacks a resend"

    def _check_difference(self, copy: Copy, key: str, marker: str) -> None:
        """Check that a delta's row is news, and has the right marker, unless the application had reason for doubt."""
        old = self.held.get(key)
        if self.doubts or self.has_misrecorded_export or not marker or (old and old.record.id in self.excused):
            return
        if old is None:
            assert marker == "added", f"I12: the new key {key} is marked as {marker}"
        elif not old.is_deleted:
            assert (old.row, old.record.id) != (copy.row, copy.record.id), f"I12: the unchanged row {key} was repeated"
            assert marker == "changed", f"I12: the known key {key} is marked as {marker}"

    def is_repeat(self, export: Export, name: str) -> bool:
        """Return whether a file's delivery key has arrived before. Its name must show that (invariant I8)."""
        names = {known for known, key in self._delivery_keys.items() if key == export.delivery_key}
        assert names <= {name}, f"I8: {names} was delivered again as {name}"
        is_repeat = any(each.has_arrived and each.delivery_key == export.delivery_key for each in self.exports)
        assert names or not is_repeat, f"I8: {name} is a repeat that the partner cannot recognize"
        if export.terms.has_unique_names:
            key = self._delivery_keys.setdefault(name, export.delivery_key)
            assert key == export.delivery_key, f"I8: two deliveries are named {name}"
        return is_repeat

    def load(self, export: Export, selection: Selection, *, was_notified_since_build: bool) -> None:
        """Apply a file to the list, and check that the list is now the selection (invariant I12)."""
        if not self.terms.is_delta and not export.mailing.is_narrowed:
            self.held = {}
        self.held = {key: copy for key, copy in self.held.items() if key not in export.removed} | export.copies
        if not self.terms.is_delta:
            return
        if export.status == "Completed":
            self._removed_for_certain |= export.removed
        # The keys of a file with a wrong status cannot converge until that status is corrected.
        exempt = {key for each in self.exports if each.is_misrecorded for key in (*each.copies, *each.removed)}
        for key, (record, row) in selection.rows.items():
            copy = self.held.get(key)
            # The application cannot know which row a notice without the key has deleted.
            is_current = copy and (copy.record.id, copy.row) == (record.id, row)
            is_current = is_current and (was_notified_since_build or not self.held[key].is_deleted_by_key)
            assert is_current or key in exempt, f"I12: the partner lacks {row} of {record} and holds {copy}"
        if self.terms.has_removals:
            for key in self.held.keys() - selection.rows.keys() - exempt:
                owners = {copy.record.id for copy in self._find_copies({self.terms.key.header: key})}
                assert owners & self.excused, f"I12: the partner still holds {self.held[key]}"

    # Notices and disclosure records

    def act_on_notice(self, account: int, content: bytes, requesters: Collection[Person]) -> set[Person]:
        """Check a notice (invariants I11 and I16), delete the rows that it matches, and return whose they were."""
        # A former account keeps the terms that it had last.
        if not content.startswith(b"{"):
            content = unpack(content, "pgp")
        else:
            assert (self.terms.account, self.terms.packaging) != (account, "pgp"), "I11: a notice is not encrypted"
        data: dict[str, Any] = json.loads(content)["data"]
        assert data.keys() == {"identifiers", "files", "purposes"}, f"I11: a notice has unapproved content: {data}"
        assert len(set(data["purposes"])) == 5, f"I14: a notice allows some uses: {data}"
        assert data["identifiers"], "I11: a notice names nobody"
        named = set()
        for cells in data["identifiers"]:
            assert not cells.keys() & {"brand", "code", *(each.header for each in ATTRIBUTES)}, (
                f"I11: a notice has {cells}"
            )
            copies = [each for each in self._find_copies(cells) if each.export.terms.account == account]
            received = [each for each in copies if each.export.counts_as_received]
            assert received, f"I11: a notice reveals {cells} to an account that never had it"
            own = [each for each in received if each.record.person in requesters]
            assert own, f"I16: a notice names {received}, who made no request"
            assert any(map(_is_personal, own, [cells] * len(own), strict=True)), (
                f"I16: a notice has only placeholders: {cells}"
            )
            for copy in copies:
                copy.is_deleted = True
                copy.is_deleted_by_key |= copy.export.terms.key.header in cells
            named |= {each.record.person for each in received}
        self.doubts.append("a notice")
        return named

    def find_remaining(self, person: Person, ids: Collection[str]) -> list[Copy]:
        """Return the rows of these records that no notice has deleted, although one could have."""
        held = set(self.held.values()) if not self.has_misrecorded_export else set()
        return [
            copy
            for export in self.exports
            if export.counts_as_received
            for copy in export.copies.values()
            if copy.record.person is person and copy.record.id in ids and not copy.is_deleted
            if export.terms.identifies(copy.record) and (copy in held or not export.is_expired)
            if copy not in self.unnameable
        ]

    def check_disclosures(self, records: dict[tuple[str, UUID], list[str]], ids: Collection[str]) -> None:
        """Check the application's records of the given contacts against the files (invariant I14).

        `records` has the column headers for each pair of contact ID and export. Only expired records may be missing.
        """
        received = [each for each in self.exports if each.counts_as_received]
        sent = {(copy.record.id, each.id): copy for each in received for copy in each.copies.values()}
        assert records.keys() <= sent.keys(), f"I14: recorded but never sent: {records.keys() - sent.keys()}"
        for entry, copy in sent.items():
            if entry[0] in ids and (entry in records or not copy.export.is_expired):
                headers = [column.header for column in copy.export.terms.columns]
                assert records.get(entry) == headers, f"I14: {entry} had {headers}, not {records.get(entry)}"
        if not self.has_misrecorded_export:
            held = {copy.record.id for copy in self.held.values() if not copy.is_deleted}.intersection(ids)
            unrecorded = held - {contact_id for contact_id, _ in records}
            assert not unrecorded, f"I14: no record shows that the partner holds {unrecorded}"

    def _find_copies(self, cells: Row) -> list[Copy]:
        return [copy for each in self.exports for copy in each.copies.values() if cells.items() <= copy.row.items()]


def _is_personal(copy: Copy, cells: Row) -> bool:
    """Return whether some of a row's cells, taken together, point to one person or household."""
    keys = {key for column in copy.export.terms.columns if column.header in cells for key in column.fields}
    has_postal_name = "street" in keys and not keys.isdisjoint({"family_name", "full_name"})
    return "external_id" in keys or has_postal_name or any(copy.record.get(key).detail for key in keys)
