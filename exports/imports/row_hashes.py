"""Recognizes unchanged rows by their hashes, without parsing them and without a query per batch."""

from collections.abc import Callable, Iterable
from itertools import repeat
from struct import unpack
from typing import Final
from uuid import UUID

from pyroaring import BitMap64
from xxhash import xxh3_64_intdigest

from exports.models import Contact
from exports.sql import execute

HASH_BYTES: Final = 8
_PAGE_SIZE: Final = 20_000

# The unique index includes these columns, so this is an index-only scan.
_READ_PAGE: Final = """
SELECT max(external_id), count(*), string_agg(coalesce(row_hash, int8send(0)) || int8send(id), ''),
       json_agg(id) FILTER (WHERE has_invalid)
FROM (SELECT external_id, id, row_hash, has_invalid FROM contacts
      WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s
        AND (%(ids)s::text[] IS NULL OR external_id = ANY (%(ids)s::text[]))
      ORDER BY external_id LIMIT %(limit)s) AS page
"""


def hash_rows(records: Iterable[str], seed: int) -> list[int]:
    """Return an unsigned 60-bit hash of each record. `seed` must be secret, because XXH3 is not cryptographic."""
    # CPython stores an integer of up to 60 bits in 32 bytes instead of 48.
    return [xxh3_64_intdigest(record.encode("utf-8", "surrogatepass"), seed) >> 4 for record in records]


class RowHashes:
    """The hashes of the rows that a tenant's contacts were imported from, or only the contacts with `external_ids`.

    They take about 105 bytes of memory per contact, but only until the file has been scanned.

    Attributes:
        numbers: The live contacts that were loaded, with or without a hash.
        invalid: Those of them that have an invalid value.
        total: The number of all live contacts.
    """

    def __init__(self, tenant_id: UUID, external_ids: list[str] | None, on_page: Callable[[], None]) -> None:
        self.numbers = BitMap64()
        self.invalid = BitMap64()
        self._numbers_by_hash: dict[int, int] = {}
        parameters = {"tenant_id": tenant_id, "ids": external_ids, "limit": _PAGE_SIZE}
        after = ""
        while True:
            ((after, count, packed, invalid),) = execute(_READ_PAGE, {**parameters, "after": after}, prepare=False)
            values = unpack(f">{2 * count}Q", packed or b"")
            hashes, numbers = values[::2], values[1::2]
            self.numbers.update(numbers)
            self.invalid.update(invalid or [])
            self._numbers_by_hash.update(zip(hashes, numbers, strict=True))
            if count < _PAGE_SIZE:
                break
            on_page()
        self.total = len(self.numbers) if external_ids is None else Contact.objects.filter(tenant_id=tenant_id).count()

    def find(self, row_hashes: Iterable[int]) -> list[int]:
        """Return the number of the contact that was imported from each row, or 0."""
        return list(map(self._numbers_by_hash.get, row_hashes, repeat(0)))
