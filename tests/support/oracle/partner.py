"""A simulated partner for randomized tests.

The partner sees only the names and contents of files. This module imports no application code.
"""

import csv
import gzip
import io
import json
import zipfile
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID

from pysequoia import Tsk, decrypt

from tests.support.oracle.model import IDENTIFIERS, Row, Terms

PRIVATE_KEY = Tsk.generate("files@partner.example")
PUBLIC_KEY = str(PRIVATE_KEY.extract_certificate())


@dataclass(eq=False)
class ExportModel:
    """The model's record of one export: its content, its actual outcome and its recorded status."""

    id: UUID
    delivery_key: str
    terms: Terms = field(repr=False)
    status: str
    rows: dict[str, Row] = field(default_factory=dict)
    """The data rows of the sent file, keyed by contact ID."""
    removed: set[str] = field(default_factory=set)
    """The keys of the contacts that the delta file marks as removed."""
    only: set[str] | None = None
    """The contact IDs that the export is limited to, or None if the export has no such limit."""
    has_arrived: bool = False
    is_corrected: bool = False
    is_expired: bool = False

    @property
    def keys(self) -> set[str]:
        """The values in the exported file's identifier column, including those in rows that remove a contact."""
        return self.removed | {row[self.terms.key] for row in self.rows.values()}

    @property
    def counts_as_received(self) -> bool:
        """Whether the export's status means that the partner must be assumed to have the file."""
        return self.status in ("Completed", "OutcomeUnknown")

    @property
    def is_unknown(self) -> bool:
        """Whether the export's status is `OutcomeUnknown`."""
        return self.status == "OutcomeUnknown"

    @property
    def is_replaceable(self) -> bool:
        """Whether the test may request a replacement for this export. Only `Completed` exports are excluded."""
        return self.status != "Completed"

    @property
    def is_misrecorded(self) -> bool:
        """Whether the recorded status contradicts the actual outcome of the delivery."""
        return self.status == ("Failed" if self.has_arrived else "Completed")

    @property
    def is_correctable(self) -> bool:
        """Whether the export's recorded status is wrong and the test has not yet tried to correct it."""
        return self.is_misrecorded and not self.is_corrected


def unpack(content: bytes, packaging: str) -> bytes:
    """Decompress or decrypt a file."""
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
    """Parse an exported file into rows, using the format that the contract specifies."""
    text = unpack(content, terms.packaging).decode(terms.encoding)
    lines = list(csv.reader(io.StringIO(text, newline=""), delimiter=terms.delimiter, strict=True))
    if terms.has_header:
        assert lines.pop(0) == terms.columns, "I11: the header is not the approved one"
    assert all(len(line) == len(terms.columns) for line in lines), f"I11: unapproved columns in {lines}"
    return [dict(zip(terms.columns, line, strict=True)) for line in lines]


class Partner:
    """A simulated partner that updates its contact list from each received file, in order.

    If the contract gives every delivery a unique file name, the partner ignores a file whose name it has seen before.
    """

    def __init__(self, terms: Terms) -> None:
        self.terms = terms
        self.exports: list[ExportModel] = []
        self.held: dict[str, tuple[str, Row]] = {}
        """The partner's contact list, as (person, row) pairs.

        The dictionary is keyed by the delta key, or by person if the partner receives full files.
        """
        self.notified: set[tuple[str, str]] = set()
        """The contact identifiers that the partner has received in privacy notices, as (column header, value) pairs."""
        self.excused: set[str] = set()
        """The IDs of erased contacts that are allowed to remain on the partner's list.

        A delta file need not remove an erased contact if the contract had no removal rows or an export's status was
        wrong. Only a privacy notice can then remove the contact.
        """
        self._delivery_keys: dict[str, str] = {}

    def change_terms(self, terms: Terms, *, is_new_list: bool) -> None:
        """Give the simulated partner new contract terms.

        If the new terms specify delta files, the partner's contact list is cleared in three cases: the old terms
        specified full files, the identifier column has changed, or `is_new_list` is true.
        """
        if terms.is_delta and (is_new_list or not self.terms.is_delta or terms.key != self.terms.key):
            self.held = {}
        self.terms = terms

    def check_name(self, export: ExportModel, name: str) -> bool:
        """Check a received file's name, and return whether the file repeats an earlier delivery.

        The partner must be able to recognize a repeated delivery by its file name (invariant I8).
        """
        names = {known for known, key in self._delivery_keys.items() if key == export.delivery_key}
        assert names <= {name}, f"I8: {names} was delivered again as {name}"
        is_repeat = any(each.has_arrived and each.delivery_key == export.delivery_key for each in self.exports)
        assert names or not is_repeat, f"I8: {name} is a repeat that the partner cannot recognize"
        if export.terms.has_unique_names:
            key = self._delivery_keys.setdefault(name, export.delivery_key)
            assert key == export.delivery_key, f"I8: two deliveries are named {name}"
        return is_repeat

    def check_content(self, content: bytes, selection: dict[str, Row]) -> tuple[dict[str, Row], set[str]]:
        """Check that a sent file contains only approved data (invariant I11).

        Return the file's data rows by contact ID, and the identifiers of the contacts that the file marks as removed.
        """
        rows: dict[str, Row] = {}
        removed: set[str] = set()
        for row in parse(content, self.terms):
            if row.pop("change", "") == "removed":
                key = row[self.terms.key]
                bare = dict.fromkeys(row, "") | {self.terms.key: key, "brand": self.terms.brand}
                assert row == bare, f"I11: the removal row {row} has more than the key and constants"
                assert self._was_sent({self.terms.key: key}), f"I11: the removal row {row} reveals a new value"
                removed.add(key)
            else:
                people = [person for person, allowed in selection.items() if allowed == row and person not in rows]
                assert people, f"I11: {row} is not in the approved selection {selection}"
                rows[people[0]] = row
        assert not removed & {row[self.terms.key] for row in selection.values()}, "I12: a selected key was removed"
        return rows, removed

    def apply(self, export: ExportModel) -> None:
        """Update the simulated partner's contact list from a received file.

        A full file replaces the list. A delta, or a file limited to certain contacts, is merged into the list.
        """
        if not self.terms.is_delta and export.only is None:
            self.held = {}
        self.held = {key: entry for key, entry in self.held.items() if key not in export.removed}
        for person, row in export.rows.items():
            self.held[row[self.terms.key] if self.terms.is_delta else person] = person, row

    def check_convergence(self, selection: dict[str, Row]) -> None:
        """Check that the partner's contact list matches `selection` once a file has been accepted (invariant I12)."""
        if not self.terms.is_delta:
            assert self.held.keys() >= selection.keys(), f"I12: the partner lacks some of {selection}"
            return
        # The keys of a file with a wrong status cannot converge until that status is corrected.
        exempt = {key for each in self.exports if each.is_misrecorded for key in each.keys}
        rows = [row for _, row in self.held.values()]
        missing = [row for row in selection.values() if row not in rows and row[self.terms.key] not in exempt]
        assert not missing, f"I12: the partner lacks {missing} and holds {rows}"
        if self.terms.has_removals:
            surplus = {key for key, (_, row) in self.held.items() if row not in selection.values()} - exempt
            stale = [key for key in surplus if not self._was_sent({self.terms.key: key}) & self.excused]
            assert not stale, f"I12: the partner still holds {stale}"

    def read_notice(self, content: bytes, requesters: set[str]) -> None:
        """Check that a privacy notice discloses no unapproved data (invariant I11).

        The notice may name only people who made a privacy request, and may contain only values that the partner has
        already received.
        """
        if self.terms.packaging == "pgp":
            assert not content.startswith(b"{"), "I11: files are encrypted, but a notice is not"
            content = unpack(content, "pgp")
        data: dict[str, Any] = json.loads(content)["data"]
        assert data.keys() == {"identifiers", "files"}, f"I11: a notice has unapproved content: {data}"
        assert data["identifiers"], "I11: a notice names nobody"
        for cells in data["identifiers"]:
            assert cells.keys() <= set(IDENTIFIERS), f"I11: a notice has more than identifiers: {cells}"
            assert not {"n/a", "-", ""} & set(cells.values()), f"I11: a notice names a placeholder: {cells}"
            assert self._was_sent(cells) & requesters, f"I11: a notice reveals {cells}"
            self.notified |= cells.items()

    def check_disclosures(self, records: dict[tuple[str, UUID], list[str]]) -> None:
        """Check that the application's disclosure records match the files that the partner received (invariant I14).

        A record may be missing only if its retention period has ended.
        """
        sent = {(who, each.id): each for each in self.exports if each.counts_as_received for who in each.rows}
        assert records.keys() <= sent.keys(), f"I14: recorded but never sent: {records.keys() - sent.keys()}"
        for entry, export in sent.items():
            if entry in records or not export.is_expired:
                columns = [header for header in export.terms.columns if header not in ("brand", "change")]
                assert records.get(entry) == columns, f"I14: {entry} had {columns}, not {records.get(entry)}"
        if not any(each.is_misrecorded for each in self.exports):
            forgotten = {who for who, _ in self.held.values()} - {who for who, _ in records}
            assert not forgotten, f"I14: no record shows that the partner holds {forgotten}"

    def _was_sent(self, cells: Row) -> set[str]:
        """Return the IDs of the contacts whose row in any file sent to this partner had all the given values."""
        return {who for each in self.exports for who, row in each.rows.items() if cells.items() <= row.items()}
