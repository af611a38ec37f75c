"""Creates, changes and deletes lists. Each change is recorded in the audit log.

Imports fill a list; see `exports.imports.targets.lists`. Conditions test it; see `exports.files.list_conditions`.
"""

from array import array
from collections.abc import Callable, Collection, Iterable
from typing import Final, NamedTuple
from uuid import UUID

from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import Exists, F, OuterRef, Q

from exports.choices import ListKind
from exports.contacts.batches import format_numbers
from exports.contacts.conditions import Stored, find_list_conditions, read_stored
from exports.contacts.fields import ContactDataError
from exports.contacts.list_matches import find_near_matches, find_released, match_all_contacts, match_contacts
from exports.contacts.locks import lock_names, share_store
from exports.contacts.matching.identifiers import HashedEntry
from exports.contacts.naming import find_same_name
from exports.models import (
    AuditEntry,
    CreationRequest,
    DestinationContract,
    ExportJob,
    IdentifierList,
    ImportStatus,
    ListEntry,
    ListMatch,
    ListRelease,
    Schedule,
    Selection,
)
from exports.models.imports import Resolution
from exports.sql import Row, execute
from exports.states import UNFINISHED

MAX_AGE_DAYS: Final = 3_650

# Entries are handled in 64 ranges of hashes, so that memory use and statements stay small even for a huge list.
_RANGE_BITS: Final = 58
_RANGES: Final = range(-32, 32)
_READ_ENTRIES: Final = """
SELECT array_agg(hash), array_agg(hash) FILTER (WHERE digits_hash IS NULL AND %(has_digits)s) FROM list_entries
WHERE list_id = %(list)s AND hash BETWEEN %(first)s AND %(last)s AND NOT is_variant
"""
_READ_VARIANTS: Final = """
SELECT hash, entry_hashes FROM list_entries
WHERE list_id = %(list)s AND hash BETWEEN %(first)s AND %(last)s AND is_variant
"""
_INSERT_ENTRIES: Final = """
INSERT INTO list_entries (list_id, hash) SELECT %(list)s, unnest(%(hashes)s::bigint[])
"""
_INSERT_ENTRIES_WITH_LINES: Final = """
INSERT INTO list_entries (list_id, hash, import_id, line)
SELECT %(list)s, hash, %(import)s, nullif(line, 0)
FROM unnest(%(hashes)s::bigint[], %(lines)s::int[]) given (hash, line)
"""
_INSERT_ENTRIES_WITH_DIGITS: Final = """
INSERT INTO list_entries (list_id, hash, digits_hash)
SELECT %(list)s, * FROM unnest(%(hashes)s::bigint[], %(digits)s::bigint[])
"""
_INSERT_VARIANTS: Final = """
INSERT INTO list_entries (list_id, hash, is_variant, entry_hashes)
SELECT %(list)s, hash, true, array_agg(entry_hash)
FROM unnest(%(hashes)s::bigint[], %(entry_hashes)s::bigint[]) given (hash, entry_hash)
GROUP BY hash ORDER BY hash
"""
_DELETE: Final = "DELETE FROM list_entries WHERE list_id = %(list)s AND hash = ANY (%(hashes)s::bigint[])"


def check_name(name: str) -> None:
    """Raise ValidationError unless `name` can be written in a condition."""
    if not name.isprintable():
        raise ValidationError("Use only printable characters.")


def create_list(
    tenant_id: UUID, name: str, kind: ListKind, actor: str, max_age_days: int | None = None
) -> IdentifierList:
    """Create an empty list. Raise ContactDataError if the name is taken, in any case."""
    with transaction.atomic():
        lock_names(tenant_id)
        names = IdentifierList.objects.filter(tenant_id=tenant_id).values_list("name", flat=True)
        if taken := find_same_name(name, names):
            raise ContactDataError(f"The list “{taken}” already exists.")
        created = IdentifierList.objects.create(tenant_id=tenant_id, name=name, kind=kind, max_age_days=max_age_days)
        AuditEntry.objects.record(actor, "Created list", created, f"{kind.label}. {_describe_age(max_age_days)}")
    return created


def set_max_age(target: IdentifierList, days: int | None, actor: str) -> None:
    with transaction.atomic():
        if days != target.max_age_days and IdentifierList.objects.filter(id=target.id).update(max_age_days=days):
            AuditEntry.objects.record(actor, "Changed list", target, _describe_age(days))
    target.max_age_days = days


def _describe_age(days: int | None) -> str:
    if days is None:
        return "No maximum age."
    return f"Maximum age in days: {days}."


def find_contracts(lists: Collection[IdentifierList]) -> dict[UUID, list[DestinationContract]]:
    """Return the active and proposed contracts that use each list, by the list's ID."""
    tenant_ids = {target.tenant_id for target in lists}
    versions = DestinationContract.objects.filter(destination__tenant_id__in=tenant_ids)
    later = versions.filter(destination_id=OuterRef("destination_id"), version__gt=OuterRef("version"))
    is_active = Q(destination__active_contract_id=F("id"))
    is_proposed = Q(decision=None) & ~Exists(later)
    current = (
        versions.filter(is_active | is_proposed, destination__archived_at=None)
        .select_related("destination")
        .order_by("destination__name", "version")
    )

    contracts: dict[UUID, list[DestinationContract]] = {}
    for target in lists:
        contracts[target.id] = []
        for version in current:
            # Conditions name a list, and another tenant may have one with the same name.
            has_same_tenant = version.destination.tenant_id == target.tenant_id
            if has_same_tenant and _is_tested(target, version.terms.get("filters", [])):
                contracts[target.id].append(version)
    return contracts


def find_schedules(target: IdentifierList) -> list[Schedule]:
    schedules = Schedule.objects.filter(
        selection__tenant_id=target.tenant_id, destination__archived_at=None
    ).select_related("selection", "destination")
    return [
        schedule for schedule in schedules if schedule.selection and _is_tested(target, schedule.selection.conditions)
    ]


def _is_tested(target: IdentifierList, stored: Stored) -> bool:
    conditions = find_list_conditions(read_stored(stored))
    return any(target.name in condition.values for condition in conditions)


def _require_unused(target: IdentifierList) -> None:
    if contracts := find_contracts([target])[target.id]:
        partners = ", ".join(dict.fromkeys(contract.destination.name for contract in contracts))
        raise ContactDataError(f"The list is used by contracts with: {partners}. Change them first.")
    if find_schedules(target):
        raise ContactDataError("The list is used by a schedule. Change its conditions first.")
    if sync := target.syncs.first():
        raise ContactDataError(f"The list is filled by the sync “{sync}”. Delete that first, under Imports.")

    unfinished = ExportJob.objects.filter(tenant_id=target.tenant_id, status__in=UNFINISHED)
    requests = CreationRequest.objects.filter(job_id__in=unfinished.values("id"), selection__isnull=False)
    selections = Selection.objects.filter(id__in=requests.values("selection_id")).defer("numbers")
    if any(_is_tested(target, selection.conditions) for selection in selections):
        raise ContactDataError("The list is used by an unfinished export. Wait for it or cancel it.")


def delete_list(target: IdentifierList, actor: str) -> None:
    """Delete a list and cancel its imports. An export that starts to use it meanwhile fails without sending.

    Raises:
        ContactDataError: The list is in use.
        OperationalError: A running import kept the list or the contacts locked.
    """
    with transaction.atomic():
        locked = IdentifierList.objects.select_for_update().filter(id=target.id).first()
        if locked is None:
            return
        _require_unused(locked)
        locked.imports.all().finish(ImportStatus.CANCELED, detail="The list was deleted.")
        locked.imports.all().resolve_failures(Resolution.SKIPPED)
        if ListKind(locked.kind).has_near_matches:
            share_store(locked.tenant_id)  # A writer of contacts would add matches.
            ListMatch.objects.filter(list=locked).delete()
            ListRelease.objects.filter(list=locked).delete()
        for number in _RANGES:
            ListEntry.objects.filter(list=locked, hash__range=_get_bounds(number)).delete()
        AuditEntry.objects.record(actor, "Deleted list", locked, f"Entries: {locked.size:,}.")
        locked.delete()


def release_contact(target: IdentifierList, number: int, actor: str) -> None:
    """Record that a near match is someone else, so that it is exported again. Repeating this changes nothing.

    Raises:
        ContactDataError: The contact is not a near match of the list.
        OperationalError: A running import kept the list or the contacts locked.
    """
    with transaction.atomic():
        locked = _lock_matches(target)
        if find_released(locked).filter(contact_id=number).exists():
            return
        match = find_near_matches(locked).filter(contact_id=number).first()
        if match is None:
            raise ContactDataError("This contact is no longer a near match of the list. Nothing was changed.")
        ListRelease.objects.filter(list=locked, contact_id=number).delete()  # one that has ceased to apply
        ListRelease.objects.create(
            list=locked, contact_id=number, hashes=match.hashes, full_name_hash=match.contact.full_name_hash
        )
        match_contacts(locked, [number])
        AuditEntry.objects.record(actor, "Released near match", locked, f"Contact number {number}")


def withdraw_release(target: IdentifierList, number: int, actor: str) -> None:
    """Undo `release_contact()`, if the contact was released. Raise ContactDataError if the list was deleted."""
    with transaction.atomic():
        locked = _lock_matches(target)
        deleted, _ = ListRelease.objects.filter(list=locked, contact_id=number).delete()
        if deleted:
            match_contacts(locked, [number])
            # A file that was built with the contact is then built again.
            IdentifierList.objects.filter(id=locked.id).update(version=F("version") + 1)
            AuditEntry.objects.record(actor, "Left out near match again", locked, f"Contact number {number}")


def _lock_matches(target: IdentifierList) -> IdentifierList:
    """Keep both the list and the contacts from changing, and return the list as it is now."""
    locked = IdentifierList.objects.select_for_update(no_key=True).filter(id=target.id).first()
    if locked is None:
        raise ContactDataError("The list was deleted.")
    share_store(locked.tenant_id)
    return locked


class ListDifference(NamedTuple):
    added: int
    unchanged: int
    deleted: int


class _Range:
    """The collected hashes of one range. Arrays need only eight bytes for each.

    Attributes:
        lines: The line of the file for each of `hashes`, if the list is postal.
        digits: The `ListEntry.digits_hash` for each of `hashes`, if they are phone numbers from a file.
        widened: For each of `variants`, the hash of the entry that it widens.
    """

    def __init__(self, number: int) -> None:
        self.first, self.last = _get_bounds(number)
        self.hashes = array("q")
        self.lines = array("I")
        self.digits = array("q")
        self.variants = array("q")
        self.widened = array("q")


class NewEntries:
    """Collects the hashes that an import puts on a list. The transaction must have locked the list's row.

    Attributes:
        has_changes: Whether `save()` has written anything, if only a variant.
    """

    def __init__(self, target: IdentifierList, import_id: UUID) -> None:
        self._list = target
        self._import_id = import_id
        self._is_postal = ListKind(target.kind).is_postal
        self._ranges = {number: _Range(number) for number in _RANGES}
        self._removed: set[int] = set()
        self.has_changes = False

    def add(self, entry: HashedEntry, line: int = 0) -> None:
        """Add an entry. `line` is 0 unless it comes from a file."""
        for value in entry.hashes:
            part = self._ranges[value >> _RANGE_BITS]
            part.hashes.append(value)
            if self._is_postal:  # Only a near match is ever compared with its line.
                part.lines.append(line)
            self._removed.discard(value)

        for value, digits in zip(entry.hashes, entry.digits, strict=False):
            self._ranges[value >> _RANGE_BITS].digits.append(digits)

        for variant in entry.variants:
            part = self._ranges[variant >> _RANGE_BITS]
            part.variants.append(variant)
            part.widened.append(entry.hashes[0])

    def remove(self, hashes: Iterable[int]) -> None:
        """Take entries off the list, unless they are added again later."""
        self._removed.update(hashes)

    def save(self, *, replaces: bool, checkpoint: Callable[[], None]) -> ListDifference:
        """Write only what differs from the stored entries."""
        added = unchanged = deleted = 0
        for part in self._ranges.values():
            ((hashes, without_digits),) = self._read(_READ_ENTRIES, part)
            stored = set(hashes or ())
            imported = set(part.hashes) - self._removed
            wanted = imported if replaces else (stored | imported) - self._removed
            added += len(imported - stored)
            unchanged += len(imported & stored)
            deleted += len(stored - wanted)

            stored_whole = stored - imported.intersection(without_digits or ())  # The others are written again.
            self._write(_DELETE, sorted(stored - (wanted & stored_whole)))
            if self._is_postal:
                self._save_variants(part, replaces=replaces)
            self._insert_entries(part, sorted(wanted - stored_whole))
            checkpoint()

        if self.has_changes and ListKind(self._list.kind).has_near_matches:
            match_all_contacts(self._list, checkpoint)
        return ListDifference(added, unchanged, deleted)

    def _insert_entries(self, part: _Range, hashes: list[int]) -> None:
        if self._is_postal:
            lines = dict(zip(part.hashes, part.lines, strict=True))
            self._write(_INSERT_ENTRIES_WITH_LINES, hashes, lines=[lines[value] for value in hashes])
        elif part.digits:
            digits = dict(zip(part.hashes, part.digits, strict=True))
            self._write(_INSERT_ENTRIES_WITH_DIGITS, hashes, digits=[digits[value] for value in hashes])
        else:
            self._write(_INSERT_ENTRIES, hashes)

    def _save_variants(self, part: _Range, *, replaces: bool) -> None:
        """Write the variants that are new or widen other entries than before, and delete the unwanted ones."""
        rows = self._read(_READ_VARIANTS, part)
        stored = {(variant, entry_hash) for variant, entry_hashes in rows for entry_hash in entry_hashes}
        wanted = set(zip(part.variants, part.widened, strict=True))
        if not replaces:
            wanted |= stored

        if stored:  # A variant is one row, so it is written again with all the entries that it widens.
            changed = {variant for variant, _ in stored ^ wanted}
            self._write(_DELETE, sorted(variant for variant, _ in rows if variant in changed))
            wanted = {pair for pair in wanted if pair[0] in changed}
        self._write(_INSERT_VARIANTS, [pair[0] for pair in wanted], entry_hashes=[pair[1] for pair in wanted])

    def _read(self, statement: str, part: _Range) -> list[Row]:
        bounds = {"first": part.first, "last": part.last}
        return execute(statement, {"list": self._list.id, "has_digits": bool(part.digits), **bounds})

    def _write(self, statement: str, hashes: list[int], **other_arrays: list[int]) -> None:
        if not hashes:
            return
        # psycopg adapts a list element by element, which is several times slower than an array literal.
        parameters = {"list": self._list.id, "import": self._import_id, "hashes": format_numbers(hashes)}
        for name, numbers in other_arrays.items():
            parameters[name] = format_numbers(numbers)
        execute(statement, parameters, prepare=False)
        self.has_changes = True


def _get_bounds(range_number: int) -> tuple[int, int]:
    """Return the first and the last hash of a range."""
    return range_number << _RANGE_BITS, ((range_number + 1) << _RANGE_BITS) - 1
