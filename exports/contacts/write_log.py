"""Makes the contacts end up as if all data had arrived in the order of its time: last-writer-wins for each field.

Each write logs its time and what it covered, and an import leaves alone what newer writes have covered. Read and write
the log only under the store lock. Erasures, field conversions and rehashing are not writes.

A write's time is not always that of its knowledge: clocks are wrong, and clients write back what they have read. So an
import applies an opt-out in a marked field even if it is covered; see `ContactField.opt_out_value`.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Final, NamedTuple, Self
from uuid import UUID

from pyroaring import BitMap64

from exports.contacts.changes import Stored
from exports.contacts.fields import get_fields
from exports.contacts.matching.identifiers import get_hasher
from exports.models import ContactWrite, WriteKind
from exports.sql import execute

MAX_LOG_AGE: Final = timedelta(days=30)

_PRUNE: Final = """
WITH pruned AS (
    DELETE FROM contact_writes
    WHERE tenant_id = %(tenant_id)s AND data_time < now() - %(age)s AND arrived_at < now() - %(age)s
    RETURNING data_time)
UPDATE contact_stores SET logged_since = greatest(logged_since, (SELECT max(data_time) FROM pruned))
WHERE tenant_id = %(tenant_id)s AND EXISTS (SELECT FROM pruned)
"""


class WriteTime(NamedTuple):
    """A write's place among the others. The greater one wins."""

    data_time: datetime
    arrived_at: datetime

    @classmethod
    def now(cls) -> Self:
        ((now,),) = execute("SELECT clock_timestamp()")
        return cls(now, now)


@dataclass
class Coverage:
    """What one write says about which contacts. The bitmaps hold contact numbers.

    Attributes:
        values: For each field key, the contacts whose value the write gave, even if it was unchanged.
        added: The contacts that it created, or brought back.
        everyone: For a full import, all contacts that it named, even in unreadable rows.
    """

    values: Mapping[str, BitMap64]
    added: BitMap64 = field(default_factory=BitMap64)
    everyone: BitMap64 | None = None


def log_write(tenant_id: UUID, time: WriteTime, coverage: Coverage) -> None:
    fields = get_fields(tenant_id)
    # Usually all fields have the same contacts, and so share one row.
    field_ids_by_contacts = defaultdict(list)
    for key, numbers in coverage.values.items():
        if numbers:
            field_ids_by_contacts[_pack(numbers)].append(fields[key].id)

    rows = []
    for contacts, field_ids in field_ids_by_contacts.items():
        rows.append(ContactWrite(kind=WriteKind.VALUES, contacts=contacts, field_ids=field_ids))
    if coverage.added:
        rows.append(ContactWrite(kind=WriteKind.ADDITION, contacts=_pack(coverage.added)))
    if coverage.everyone is not None:
        rows.append(ContactWrite(kind=WriteKind.FULL, contacts=_pack(coverage.everyone)))
    _append(tenant_id, time, rows)


def log_deletion(tenant_id: UUID, external_id: str) -> None:
    """Log that a contact is deleted now. It may have no number yet, if the file that adds it is still on its way."""
    row = ContactWrite(kind=WriteKind.DELETION, id_hash=get_hasher(tenant_id).hash_id(external_id))
    _append(tenant_id, WriteTime.now(), [row])


def _append(tenant_id: UUID, time: WriteTime, rows: list[ContactWrite]) -> None:
    for row in rows:
        row.tenant_id = tenant_id
        row.data_time, row.arrived_at = time
    ContactWrite.objects.bulk_create(rows)
    execute(_PRUNE, {"tenant_id": tenant_id, "age": MAX_LOG_AGE})


def _pack(numbers: BitMap64) -> bytes:
    numbers.run_optimize()
    return numbers.serialize()


class NewerWrites:
    """What the writes after some time have covered, taken together."""

    def __init__(self, tenant_id: UUID, rows: Iterable[ContactWrite]) -> None:
        self._hasher = get_hasher(tenant_id)
        self._fields = get_fields(tenant_id)
        self._by_field_id: defaultdict[int, BitMap64] = defaultdict(BitMap64)
        self._with_values = BitMap64()
        self._added = BitMap64()
        self._in_every_full_import: BitMap64 | None = None
        self._deleted_id_hashes: set[int | None] = set()
        for row in rows:
            self._add(row)

    @classmethod
    def load(cls, tenant_id: UUID, time: WriteTime) -> Self | None:
        """Return None if no write is newer than `time`, which is usual."""
        rows = ContactWrite.objects.filter(tenant_id=tenant_id, data_time__gte=time.data_time)
        rows = rows.exclude(data_time=time.data_time, arrived_at__lte=time.arrived_at)
        if not rows.exists():
            return None
        return cls(tenant_id, rows.iterator(chunk_size=200))

    def _add(self, row: ContactWrite) -> None:
        if row.kind == WriteKind.DELETION:
            self._deleted_id_hashes.add(row.id_hash)
            return

        numbers = BitMap64.deserialize(bytes(row.contacts))
        if row.kind == WriteKind.VALUES:
            self._with_values |= numbers
            for field_id in row.field_ids:
                self._by_field_id[field_id] |= numbers
        elif row.kind == WriteKind.ADDITION:
            self._added |= numbers
        elif self._in_every_full_import is None:
            self._in_every_full_import = numbers
        else:
            self._in_every_full_import &= numbers

    def covers_contact(self, external_id: str, contact: Stored | None) -> bool:
        """Return whether an older row must neither add nor change a contact. `contact` is None if it never existed."""
        if self._is_deleted(external_id):
            return True
        if contact is None:
            return self._in_every_full_import is not None
        if self._is_missing_from_full(contact.number):
            return True
        # The newer values went with the contact, and may have been an opt-out. It must not return without them.
        return not contact.is_live and contact.number in self._with_values

    def covers_contact_or_values(self, external_id: str, number: int) -> bool:
        """Return whether newer writes cover a live contact, or any of its values."""
        return self._is_deleted(external_id) or self._is_missing_from_full(number) or number in self._with_values

    def _is_deleted(self, external_id: str) -> bool:
        return bool(self._deleted_id_hashes) and self._hasher.hash_id(external_id) in self._deleted_id_hashes

    def _is_missing_from_full(self, number: int) -> bool:
        return self._in_every_full_import is not None and number not in self._in_every_full_import

    def list_covered_keys(self, number: int, keys: Iterable[str]) -> Iterator[str]:
        if number in self._with_values:
            for key in keys:
                if number in self._by_field_id[self._fields[key].id]:
                    yield key

    def find_undeletable(self, numbers: BitMap64) -> BitMap64:
        """Return those of some live contacts that an older full import must not delete.

        A newer merge does not save a contact that it only updated: its sender may not have known of the deletion.
        """
        if self._in_every_full_import is not None:
            return numbers.copy()
        return numbers & self._added
