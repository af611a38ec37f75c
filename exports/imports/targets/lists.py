"""The importers that fill a list: from a file, and from the recipients of an export."""

from abc import abstractmethod
from contextlib import AbstractContextManager, nullcontext
from typing import IO, Final

from exports.choices import ListKind
from exports.contacts.fields import ContactDataError, MappingError
from exports.contacts.list_matches import find_near_matches, find_spared
from exports.contacts.lists import NewEntries
from exports.contacts.matching.details import ADDRESS_PARTS
from exports.contacts.matching.emails import remove_invisible
from exports.contacts.matching.identifiers import HashedEntry, Hasher, Identifiers, get_hasher
from exports.contacts.normalization import normalize_id
from exports.contacts.spreadsheets import IdSpellings
from exports.files.list_conditions import count_on_list
from exports.import_settings import ImportSettings
from exports.imports.checking.age import renew_age
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import Report
from exports.imports.targets.identifier_rows import (
    IdentifierImporter,
    describe_invalid_phone,
    list_identifying_cells,
    list_phones,
    phone_lacks_country,
)
from exports.imports.targets.importer import Importer
from exports.models import (
    AuditEntry,
    AuthorizedFile,
    Contact,
    ContactImport,
    ExportJob,
    IdentifierList,
    ImportMode,
    ImportSource,
    ImportTarget,
    StoredFile,
)
from exports.models.import_fields import Risk, RiskKind
from exports.privacy.subjects import Subject
from exports.queries.exported_contacts import list_contact_numbers
from exports.states import Status

MAX_REMOVED_PERCENT: Final = 10
"""The share of a list's entries that a replacement may lack without confirmation."""
MAX_COUNTED_ADDITIONS: Final = 2_000_000
"""The planner has no statistics on uncommitted entries, so a count could load all of them into memory."""
BATCH_SIZE: Final = 5_000

_OPTIONAL_PARTS: Final = frozenset({"name", "house_number", "address_line_2", "address_line_3", "country"})
PARTS: Final = {
    ListKind.ID: ("external_id",),
    ListKind.EMAIL: ("email",),
    ListKind.PHONE: ("phone", "country"),
    ListKind.POSTAL: ADDRESS_PARTS,
    ListKind.NAME_POSTAL: ("name", "given_name", "family_name", *ADDRESS_PARTS),
}
_MISSING_COLUMNS: Final = {
    ListKind.ID: "No ID column was found. Map it, or name it external_id.",
    ListKind.EMAIL: "No column with email addresses was found. Map it, or name it email.",
    ListKind.PHONE: "No column with phone numbers was found. Map it, or name it phone.",
    ListKind.POSTAL: "The file needs the columns street and postal_code.",
    ListKind.NAME_POSTAL: "The file needs the columns street and postal_code, and name or given_name and family_name.",
}
_UNUSABLE_ROWS: Final = {
    ListKind.ID: "the ID is missing",
    ListKind.EMAIL: "the row has no email address",
    ListKind.PHONE: "the row has no phone number",
    ListKind.POSTAL: "the street or the postal code is missing",
    ListKind.NAME_POSTAL: "the name, the street or the postal code is missing",
}


class ListImporter(Importer):
    rows_read = 0

    @abstractmethod
    def collect(self, table: Table, kind: ListKind, entries: NewEntries) -> Report:
        """Add the hashes to `entries`, and return the report so far."""

    def apply(self, table: Table) -> Report:
        lists = IdentifierList.objects.select_for_update(no_key=True)
        target = lists.filter(id=self.record.target_list_id).first() if self.record.target_list_id else None
        if target is None:
            raise ContactDataError("The list was deleted.")

        self._list = target
        self._entries = entries = NewEntries(target, self.record.id)
        report = self.collect(table, ListKind(target.kind), entries)
        replaces = self.record.mode == ImportMode.FULL
        difference = entries.save(replaces=replaces, checkpoint=lambda: self.checkpoint(self.rows_read, 99))
        report.counts.update(difference._asdict())
        report.record_replaced(target.version)
        table.notes.append(_describe_matches(target, difference.added))

        removed = difference.deleted
        if 100 * removed > MAX_REMOVED_PERCENT * target.size:
            summary = f"This would remove {removed:,} of the list’s {target.size:,} entries."  # noqa: RUF001
            report.risks.append(Risk(RiskKind.DELETIONS, summary, "Is the new list complete?"))
        elif replaces and not (report.imported or target.version):
            report.risks.append(
                Risk(RiskKind.DELETIONS, "The list would count as filled, but has no entries.", "Is it really empty?")
            )
        return report

    def on_completed(self, report: Report) -> None:
        target = self._list
        record = self.record
        if not (report.imported or report.counts["deleted"] or record.mode == ImportMode.FULL):
            renew_age(record, rows=0)
            return

        added = report.counts["added"]
        deleted = report.counts["deleted"]
        if self._entries.has_changes or not target.version:
            target.version += 1
        target.size += added - deleted
        target.save(update_fields=["version", "size"])
        renew_age(record, report.imported + deleted)

        action = "Replaced list" if record.mode == ImportMode.FULL else "Added to list"
        detail = f"Version {target.version}: {added:,} added, {deleted:,} removed. {record}."
        AuditEntry.objects.record(record.created_by, action, target, detail)


def _describe_matches(target: IdentifierList, added: int) -> str:
    if added > MAX_COUNTED_ADDITIONS:
        return "The page of the list says how many of your contacts it matches."
    matched = count_on_list(target)
    spared = find_spared(target).count()
    sentences = [f"With this import, the list matches {matched:,} of your contacts."]
    if near := find_near_matches(target).count():
        sentences.append(f"Near matches among them: {near:,}.")
    if spared:
        sentences.append(f"Contacts not left out, because an entry names their large building but no flat: {spared:,}.")
    if not (matched or spared):
        sentences.append("If you expected some, check the columns and the kind of list.")
    return " ".join(sentences)


class ListFileImporter(IdentifierImporter, ListImporter):
    deletion_effect = "They would be taken off the list."

    def collect(self, table: Table, kind: ListKind, entries: NewEntries) -> Report:
        report = self.map_columns(table, PARTS[kind])
        found = set(report.settings.columns.values())
        if "name" in found:
            found |= {"given_name", "family_name"}
        if set(PARTS[kind]) - _OPTIONAL_PARTS - found:
            raise MappingError(_MISSING_COLUMNS[kind])
        self._hasher = hasher = get_hasher(self.record.tenant_id)
        self._spellings = spellings = IdSpellings(self.record.tenant_id)
        for batch in self.read_rows(table, report):
            for line, row in _respell_ids(batch, spellings, report):
                entry = _hash_row(row, kind, hasher)
                if entry.hashes:
                    entries.add(entry, line)
                elif row.phone:
                    report.reject(
                        line,
                        describe_invalid_phone(row),
                        list_identifying_cells(row),
                        lacks_country=phone_lacks_country(row),
                    )
                else:
                    report.reject(line, _UNUSABLE_ROWS[kind], list_identifying_cells(row))
        self.check_rows(report)
        return report

    def delete_row(self, line: int, row: Subject, report: Report) -> None:
        kind = ListKind(self._list.kind)
        if kind.is_postal:  # several people's entries can have a hash in common
            report.reject(line, "a postal address cannot be deleted by itself; replace the list instead", cells=())
            return

        self._entries.remove(_hash_row(row, kind, self._hasher).hashes)
        if row.external_id:  # It may have been added in a contact's notation.
            for stored_id in self._spellings.respell([row.external_id]).values():
                self._entries.remove(_hash_row(row._replace(external_id=stored_id), kind, self._hasher).hashes)


def _respell_ids(batch: list[tuple[int, Subject]], spellings: IdSpellings, report: Report) -> list[tuple[int, Subject]]:
    """Replace each ID that a contact has in another notation, such as `00123` for `123`, with the contact's."""
    stored = spellings.respell(row.external_id for _, row in batch if row.external_id)
    if not stored:
        return batch
    for index, (line, row) in enumerate(batch):
        if row.external_id in stored:
            batch[index] = line, row._replace(external_id=stored[row.external_id])
            report.remark(line, "The ID was matched to a contact that has it in another notation, such as with zeros.")
    return batch


def _hash_row(row: Subject, kind: ListKind, hasher: Hasher) -> HashedEntry:
    match kind:
        case ListKind.PHONE:
            return hasher.hash_listed_phones(list_phones(row))
        case ListKind.EMAIL:
            return HashedEntry(hasher.hash_emails(row.email))
        case ListKind.ID:
            external_id = remove_invisible(row.external_id).strip()
            if not external_id:
                return HashedEntry()
            return HashedEntry([hasher.hash_id(normalize_id(external_id))])
        case ListKind.POSTAL:
            return hasher.hash_listed_address(row.details)
        case ListKind.NAME_POSTAL:
            return hasher.hash_listed_resident(row.details)


def import_recipients(
    target: IdentifierList, job: ExportJob, mode: ImportMode, source: ImportSource, created_by: str
) -> ContactImport:
    """Queue an import of the contacts in an export of the list's tenant.

    Raises:
        ContactDataError: The export's recipients are not known.
    """
    _get_file(job)
    return ContactImport.objects.create(
        tenant_id=target.tenant_id,
        source=source,
        target=ImportTarget.LIST,
        target_list=target,
        name=f"Recipients of export {job.id.hex[:8]}",
        mode=mode,
        settings=ImportSettings(export_id=job.id),
        created_by=created_by,
    )


def _get_file(job: ExportJob) -> AuthorizedFile:
    """Return the record of an export's file, or raise ContactDataError if it does not name the recipients."""
    if job.status != Status.COMPLETED:
        raise ContactDataError("Only a completed export has recipients.")
    if StoredFile.objects.never_downloaded().filter(job_id=job.id).exists():
        raise ContactDataError("This export has no recipients, because its file was not downloaded.")
    file = AuthorizedFile.objects.get(attempt_id=str(job.attempt_id))
    if file.counts.get("added") is not None:
        raise ContactDataError("That export sent only changes. Choose a full export.")
    if file.rows and not list_contact_numbers(job, start=0, limit=1):
        raise ContactDataError("The export’s list of contacts was deleted after its retention period.")  # noqa: RUF001
    return file


class RecipientImporter(ListImporter):
    """Lists the identifiers that an export's contacts have now, or had when they were deleted."""

    def open(self, _file: IO[bytes] | None) -> AbstractContextManager[Table]:
        return nullcontext(Table([], iter(()), lambda: 0))

    def collect(self, table: Table, kind: ListKind, entries: NewEntries) -> Report:
        job = ExportJob.objects.get(tenant_id=self.record.tenant_id, id=str(self.settings.export_id))
        file = _get_file(job)
        # A later first revision means that the contact's ID has passed to someone else.
        contacts = Contact.all_objects.filter(first_revision__lte=file.revision).values_list(*Identifiers._fields)
        listed = start = 0
        while numbers := list_contact_numbers(job, start=start, limit=BATCH_SIZE):
            for values in contacts.filter(id__in=numbers):
                entry = _make_exact_entry(Identifiers(*values), kind)
                if entry.hashes:
                    entries.add(entry)
                    listed += 1
            start = numbers[-1] + 1
            self.rows_read += len(numbers)
            self.checkpoint(self.rows_read, 99 * self.rows_read // max(file.rows, self.rows_read))
        report = Report(self.settings)
        if missing := max(file.rows - listed, 0):
            report.counts["skipped"] = missing
            table.notes.append(f"Recipients who have no identifier of this kind, or were erased: {missing:,}.")
        return report


def _make_exact_entry(contact: Identifiers, kind: ListKind) -> HashedEntry:
    """Return the entry for one of our own contacts. Its spelling is known, so it needs no near matches."""
    address, name = contact.address_hash, contact.full_name_hash
    match kind:
        case ListKind.ID:
            return HashedEntry([contact.id_hash])
        case ListKind.EMAIL:
            return HashedEntry(contact.email_hashes)
        case ListKind.PHONE:
            return HashedEntry(contact.phone_hashes)
        case ListKind.POSTAL if address is not None:
            return HashedEntry([address])
        case ListKind.NAME_POSTAL if address is not None and name is not None:
            variants = [] if contact.initials_hash is None else [contact.initials_hash ^ address]
            return HashedEntry([name ^ address], variants)
    return HashedEntry()
