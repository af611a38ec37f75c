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
    """The randomized test's model of an export: its content, actual outcome and recorded status."""

    id: UUID
    delivery_key: str
    terms: Terms = field(repr=False)
    status: str
    rows: dict[str, Row] = field(default_factory=dict)
    """The data rows of the sent file, keyed by contact ID."""
    removed: set[str] = field(default_factory=set)
    """The row keys of the contacts that the delta file marks as removed."""
    only: set[str] | None = None
    """The contact IDs that the export is limited to, or None if the export has no such limit."""
    has_arrived: bool = False
    is_corrected: bool = False
    is_expired: bool = False

    @property
    def keys(self) -> set[str]:
        """The row keys of all contacts in the exported file, including contacts marked as removed."""
        return self.removed | {row[self.terms.key] for row in self.rows.values()}

    @property
    def counts_as_received(self) -> bool:
        """Whether the partner is assumed to have the file. True for `Completed` and `OutcomeUnknown`."""
        return self.status in ("Completed", "OutcomeUnknown")

    @property
    def is_unknown(self) -> bool:
        """Whether the export's status is `OutcomeUnknown`."""
        return self.status == "OutcomeUnknown"

    @property
    def is_replaceable(self) -> bool:
        """Whether the test may request a replacement for this export. True for every status except `Completed`."""
        return self.status != "Completed"

    @property
    def is_misrecorded(self) -> bool:
        """Whether the recorded status contradicts the actual outcome of the delivery."""
        return self.status == ("Failed" if self.has_arrived else "Completed")

    @property
    def is_correctable(self) -> bool:
        """Whether the test should try to correct this export's status.

        True if the recorded status is wrong and no correction has been tried yet.
        """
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
    """A simulated partner that keeps a contact list and applies each received file to it, in order.

    Under some contracts, every delivery has a unique file name. The partner then ignores any file whose name it
    has already seen.
    """

    def __init__(self, terms: Terms) -> None:
        self.terms = terms
        self.exports: list[ExportModel] = []
        self.held: dict[str, tuple[str, Row]] = {}
        """The simulated partner's contact list, as a dict of `(person, row)` pairs.

        The dict is keyed by row identifier if the partner receives delta files, and by person otherwise.
        """
        self.notified: set[tuple[str, str]] = set()
        """The contact identifiers that the partner has received in privacy notices, as (column header, value) pairs."""
        self.excused: set[str] = set()
        """The IDs of erased contacts that may remain in the simulated partner's contact list.

        A delta file normally removes an erased contact from the list. The contact may remain in two cases:

        - The contract did not allow removal rows.
        - An export was recorded as failed although its file arrived, or as completed although it did not.

        In both cases, only a privacy notice can remove the contact.
        """
        self._delivery_keys: dict[str, str] = {}

    def change_terms(self, terms: Terms, *, is_new_list: bool) -> None:
        """Give the simulated partner new contract terms.

        If the new terms specify delta files, the partner's contact list is cleared in each of these cases:

        - The old terms specified full files.
        - The identifier column has changed.
        - `is_new_list` is true.
        """
        if terms.is_delta and (is_new_list or not self.terms.is_delta or terms.key != self.terms.key):
            self.held = {}
        self.terms = terms

    def check_name(self, export: ExportModel, name: str) -> bool:
        """Check the name of a received file, and return whether the file was delivered before.

        A repeated delivery must reuse the original file name, so that the partner can recognize the duplicate
        (invariant I8).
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

        Returns:
            A pair. The first item maps each contact ID to its data row. The second item is the set of row keys that
            the file marks as removed.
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

        A full file replaces the list. If the file is a delta or covers only certain contacts, it is merged
        into the list.
        """
        if not self.terms.is_delta and export.only is None:
            self.held = {}
        self.held = {key: entry for key, entry in self.held.items() if key not in export.removed}
        for person, row in export.rows.items():
            self.held[row[self.terms.key] if self.terms.is_delta else person] = person, row

    def check_convergence(self, selection: dict[str, Row]) -> None:
        """Assert that the partner now has the contacts in `selection` (invariant I12).

        Call this after the partner has accepted a file.
        """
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

        Every person in the notice must have made a privacy request. Every value in the notice must be one that
        the partner has already received.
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
        """Check that the recorded disclosures match the files that the partner received (invariant I14).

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
        """Return the IDs of contacts whose row in any export to this partner matches `cells`."""
        return {who for each in self.exports for who, row in each.rows.items() if cells.items() <= row.items()}
