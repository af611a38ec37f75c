"""Imports a file of objections, which records one privacy request for each row."""

import json
from collections import defaultdict
from collections.abc import Sequence
from typing import Final, NamedTuple
from uuid import UUID

from pyroaring import BitMap64

from exports.choices import LinkState
from exports.contacts.fields import MappingError
from exports.contacts.locks import MAX_LOCK_WAIT_SECONDS, lock_links, wait_for_lock
from exports.contacts.matching.details import ADDRESS_PARTS
from exports.contacts.matching.emails import find_emails
from exports.contacts.matching.identifiers import Hasher, get_hasher
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import Report
from exports.imports.state.lease import Progress
from exports.imports.targets.identifier_rows import (
    IDENTIFYING_PARTS,
    ROW_PARTS,
    IdentifierImporter,
    describe_invalid_phone,
    list_identifying_cells,
    list_phones,
    phone_lacks_country,
)
from exports.imports.targets.row_purposes import PURPOSES, map_purposes, read_cell, warn_of_unknown
from exports.models import AuditEntry, Contact, ContactImport, PrivacyLink, PrivacyRequest, RequestKind
from exports.models.import_fields import Risk, RiskKind
from exports.privacy.requests import record_objections
from exports.privacy.scopes import widen_each
from exports.privacy.subjects import SharedValueError, Subject
from exports.purposes import ALL_PURPOSES, describe_purposes, list_all_purposes, read_purposes
from exports.sql import execute
from exports.support.ids import derive_id

MAX_EXCLUDED_PERCENT: Final = 10
MIN_CHECKED_EXCLUSIONS: Final = 20
"""Up to this many newly excluded contacts never need confirmation, however few contacts there are."""

# The requests that the file widens count as if they were widened already.
_FIND_EXCLUDED: Final = """
SELECT purpose, ARRAY(
    SELECT id FROM contacts
    WHERE external_id IS NOT NULL AND id IN (
        SELECT exports_suppressed_contacts(%(tenant)s, ARRAY[purpose])
        UNION ALL
        SELECT contact_id
        FROM unnest(%(widened_ids)s::uuid[], %(added)s::text[]) widened (request_id, added)
        JOIN privacy_links USING (request_id)
        WHERE added = purpose AND excluded_at IS NOT NULL))
FROM unnest(%(purposes)s::text[]) purpose
"""


class _Objection(NamedTuple):
    line: int
    written: Subject
    subject: Subject
    """The usable values of `written`."""
    purposes: list[str] | None
    """None if the row names an unknown one."""


class ObjectionImporter(IdentifierImporter):
    """Counts a row as unchanged if the same row has already recorded a request that is still in force.

    It counts as changed if it widens that request.
    """

    deletion_effect = "They would not be recorded."

    def __init__(self, record: ContactImport, checkpoint: Progress) -> None:
        super().__init__(record, checkpoint)
        self._purposes = read_purposes(self.settings.purposes or ALL_PURPOSES)
        self._widened: defaultdict[UUID, set[str]] = defaultdict(set)  # The purposes that each request gains.
        self._unknown_lines: list[int] = []

    def apply(self, table: Table) -> Report:
        report = self.map_columns(table, ROW_PARTS)
        if IDENTIFYING_PARTS.isdisjoint(report.settings.columns.values()):
            raise MappingError(
                "No column identifies a person. Use the headers external_id, email, phone, "
                "or name, street and postal_code."
            )
        self._ignore_doubtful_id(table, report)

        report.settings = report.settings.replace(
            columns=map_purposes(table, report.settings.columns, self._match.feed)
        )
        has_purposes = PURPOSES in report.settings.columns.values()

        possible = list_all_purposes() if has_purposes else self._purposes
        before = self._find_excluded(possible)
        hasher = get_hasher(self.record.tenant_id)
        for batch in self.read_rows(table, report):
            objections = [
                _Objection(line, row, _read_subject(line, row, report, hasher), self._read_purposes(line))
                for line, row in batch
            ]
            self._record(objections, report)
        self.check_rows(report)
        if self._unknown_lines:
            report.risks.append(warn_of_unknown(self._unknown_lines))

        after = self._find_excluded(possible)
        excluded = len(BitMap64().union(*(after[purpose] - before[purpose] for purpose in possible)))
        total = Contact.objects.filter(tenant_id=self.record.tenant_id).count()
        subject = "Each row has its own purposes. Those with an empty cell" if has_purposes else "These objections"
        table.notes.append(f"{subject} cover {describe_purposes(self._purposes)}.")
        table.notes.append(f"Contacts that these objections newly leave out: {excluded:,} of {total:,}.")
        if count := report.counts["unmatched"]:
            table.notes.append(f"New objections for which we found no contact: {count:,}. They apply to later imports.")
        if count := report.counts["undecided"]:
            table.notes.append(f"New objections with a possible match to decide under Privacy requests: {count:,}.")

        # Notices to partners cannot be taken back, and requests are lifted one by one.
        if excluded > MIN_CHECKED_EXCLUSIONS and 100 * excluded > MAX_EXCLUDED_PERCENT * total:
            summary = f"This would leave out {excluded:,} of {total:,} contacts, and notify their partners."
            report.risks.append(Risk(RiskKind.ADDITIONS, summary, "Has each of them objected?"))
        return report

    def on_completed(self, report: Report) -> None:
        record = self.record
        # With this lock, a concurrent download of an export either sees these objections, or is recorded first.
        wait_for_lock(lock_links, record.tenant_id, MAX_LOCK_WAIT_SECONDS)
        # Only now, because a decision locks its request after that lock, and would deadlock with a longer hold.
        widen_each(record.tenant_id, self._widened, record.created_by)
        detail = f"New requests: {report.counts['added']:,}."
        AuditEntry.objects.record(record.created_by, "Imported objections", record, detail)

    def delete_row(self, line: int, _row: Subject, report: Report) -> None:
        report.skip(line, "the row is marked as a deletion; to withdraw an objection, lift its request")

    def _ignore_doubtful_id(self, table: Table, report: Report) -> None:
        """Beside other identifiers, "ID" may number the objections, and would then name strangers to partners."""
        columns = report.settings.columns
        if len(IDENTIFYING_PARTS.intersection(columns.values())) > 1:
            for name in list(filter(self.is_doubtful_id, columns)):
                columns[name] = ""
                table.notes.append(f"The column “{name}” was ignored. If it has contact IDs, name it external_id.")

    def _read_purposes(self, line: int) -> list[str] | None:
        named = read_cell(self.purpose_cells.get(line, ""))
        return self._purposes if named == [] else named

    def _record(self, rows: Sequence[_Objection], report: Report) -> None:
        """Record a request for each row that has none yet. Its ID is derived from the row, so repetitions find it."""
        tenant_id = self.record.tenant_id
        hasher = get_hasher(tenant_id)
        new: dict[UUID, _Objection] = {}
        groups = defaultdict(list)  # Equal rows, by the line of the first, which stands for them.
        for row in rows:
            row_hash = hasher.hash_id(_serialize(row.subject))
            first = new.setdefault(derive_id(tenant_id, str(row_hash)), row)
            groups[first.line].append(row)
        new = dict(reversed(new.items()))
        already_widened = len(self._widened)
        for request_id, (line, covered) in _drop_active_and_renew_lifted(new).items():
            if added := set(_join_purposes(groups[line])) - covered:
                self._widened[request_id] |= added
                self._note_unknown(groups[line], report)
        widened = len(self._widened) - already_widened
        report.counts["changed"] += widened

        rejected = 0
        added_lines: dict[UUID, int] = {}
        while new:
            requests = [
                (self._make_request(request_id, groups[row.line]), row.subject) for request_id, row in new.items()
            ]
            errors = record_objections(tenant_id, requests)
            for request_id, error in zip(list(new), errors, strict=True):
                line, written, subject, purposes = new.pop(request_id)
                if isinstance(error, SharedValueError):
                    # The rest of the row may still identify the person, so it gets another round.
                    report.remark(line, f"Ignored a value: {error.reason}.")
                    new[request_id] = _Objection(line, written, _drop_value(subject, error.value, hasher), purposes)
                elif error:
                    # Rows that differ only in their invalid values are equal, but may be different people.
                    for row in groups[line]:
                        report.reject(row.line, str(error).removesuffix("."), list_identifying_cells(row.written))
                    rejected += len(groups[line])
                else:
                    added_lines[request_id] = line
                    self._note_unknown(groups[line], report)

        report.counts["added"] += len(added_lines)
        report.counts["unchanged"] += len(rows) - len(added_lines) - widened - rejected
        _report_doubts(added_lines, report)

    def _note_unknown(self, rows: Sequence[_Objection], report: Report) -> None:
        """Call this only for rows that change something, so that a growing file does not wait for them every week."""
        for row in rows:
            if row.purposes is None:
                report.remark(row.line, "A purpose is unknown, so the objection covers all.")
                self._unknown_lines.append(row.line)

    def _make_request(self, request_id: UUID, rows: Sequence[_Objection]) -> PrivacyRequest:
        line = rows[0].line
        return PrivacyRequest(
            id=request_id,
            tenant_id=self.record.tenant_id,
            kind=RequestKind.OBJECTION,
            purposes=_join_purposes(rows),
            reference=f"{self.record}, line {line}",
            import_id=self.record.id,
            line=line,
            created_by=self.record.created_by,
        )

    def _find_excluded(self, purposes: Sequence[str]) -> dict[str, BitMap64]:
        """Return the numbers of the contacts that are left out, by purpose."""
        pairs = [(request_id, purpose) for request_id, added in self._widened.items() for purpose in added]
        parameters = {
            "tenant": self.record.tenant_id,
            "purposes": list(purposes),
            "widened_ids": [request_id for request_id, _ in pairs],
            "added": [purpose for _, purpose in pairs],
        }
        return {purpose: BitMap64(numbers) for purpose, numbers in execute(_FIND_EXCLUDED, parameters)}


def _join_purposes(rows: Sequence[_Objection]) -> list[str]:
    """Return what equal rows cover together. An unknown purpose could be any."""
    return read_purposes(purpose for row in rows for purpose in row.purposes or ALL_PURPOSES)


def _drop_value(subject: Subject, value: int, hasher: Hasher) -> Subject:
    """Return a row's subject without the email address or phone number that has the hash `value`."""
    emails = [email for email in subject.email.split() if value not in hasher.hash_emails(email)]
    phones = [phone for phone in subject.phone.split("; ") if value not in hasher.hash_phones(phone)]
    return subject._replace(email=" ".join(emails), phone="; ".join(phones))


def _serialize(subject: Subject) -> str:
    """Return what makes a row the same objection as in an earlier file."""
    whole = "" if subject.given_name and subject.family_name else subject.name
    name = " ".join(filter(None, (subject.given_name, whole, subject.family_name)))
    # The IDs of stored requests depend on this layout, including the two constants at its end.
    parts = [subject.external_id, subject.email, subject.phone, name, subject.street, subject.postal_code, "", False]
    later_parts = (subject.house_number, subject.address_line_2, subject.address_line_3)
    parts += filter(None, later_parts)
    return json.dumps(parts)


def _report_doubts(lines: dict[UUID, int], report: Report) -> None:
    """List the new requests that match nobody, or not for certain. `lines` has the line of each request."""
    unmatched = set(lines)
    undecided = set()
    links = PrivacyLink.objects.filter(request_id__in=lines)
    for request_id, state in links.values_list("request_id", "state"):
        if LinkState(state).is_match:
            unmatched.discard(request_id)
        if LinkState(state).is_undecided:
            undecided.add(request_id)

    report.counts.update(unmatched=len(unmatched), undecided=len(undecided))
    for line in sorted(lines[request_id] for request_id in unmatched):
        report.remark(line, "No contact was found.")
    for line in sorted(lines[request_id] for request_id in undecided):
        report.remark(line, "A contact may be this person, and needs a decision.")


def _drop_active_and_renew_lifted(rows: dict[UUID, _Objection]) -> dict[UUID, tuple[int, set[str]]]:
    """Remove the rows whose request is in force from `rows`, whose keys are request IDs.

    Return the line of each, and what its request covers.
    A row whose request was lifted is a new objection, so it gets a new ID, which is derived from the lifted one.
    """
    active = {}
    while recorded := list(PrivacyRequest.objects.filter(id__in=rows).values_list("id", "lifted_at", "purposes")):
        for request_id, lifted_at, purposes in recorded:
            row = rows.pop(request_id)
            if lifted_at:
                rows[derive_id(request_id, "again")] = row
            else:
                active[request_id] = row.line, set(purposes)
    return active


def _read_subject(line: int, row: Subject, report: Report, hasher: Hasher) -> Subject:
    """Return a row's usable values. One mistyped value must not void an objection that the others identify."""
    emails = find_emails(row.email)
    phones = list_phones(row)
    if row.email and not emails:
        report.remark(line, "Ignored a value: the email address is not valid.")
    if row.phone and not phones:
        report.remark(line, f"Ignored a value: {describe_invalid_phone(row)}.", lacks_country=phone_lacks_country(row))
    subject = row._replace(email=" ".join(emails), phone="; ".join(phones))
    if row.country == report.settings.default_country:
        subject = subject._replace(guesses=tuple(hasher.mark_guesses(row.phone, phones)))
    has_address = any(getattr(row, part) for part in ADDRESS_PARTS)
    if has_address and not hasher.identify(row.details).has_usable_address:
        report.remark(line, "Ignored a value: the address lacks the street or the postal code.")
        return subject._replace(street="", house_number="", address_line_2="", address_line_3="", postal_code="")
    return subject
