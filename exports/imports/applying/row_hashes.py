"""Recognizes unchanged rows by their hashes, without parsing them and without a query per batch."""

from array import array
from collections.abc import Callable, Iterable, Iterator, Sequence
from struct import unpack
from typing import Final, NamedTuple
from uuid import UUID

from pyroaring import BitMap64
from xxhash import xxh3_64_digest, xxh3_64_intdigest

from exports.models import Contact
from exports.sql import execute

HASH_BYTES: Final = 8
_PAGE_SIZE: Final = 20_000
_END: Final = -1
"""The index that ends a bucket's chain."""

# The unique index includes these columns, so this is an index-only scan.
_READ_PAGE: Final = """
SELECT max(external_id), count(*), string_agg(coalesce(row_hash, int8send(0)), ''), string_agg(int8send(id), ''),
       string_agg(int8send(id), '') FILTER (WHERE has_invalid)
FROM (SELECT external_id, id, row_hash, has_invalid FROM contacts
      WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s
        AND (%(ids)s::text[] IS NULL OR external_id = ANY (%(ids)s::text[]))
      ORDER BY external_id LIMIT %(limit)s) AS page
"""


class _Page(NamedTuple):
    hashes: tuple[int, ...]
    numbers: tuple[int, ...]
    invalid_numbers: tuple[int, ...]


def hash_rows(records: Iterable[str], seed: int) -> list[int]:
    """Return an unsigned 64-bit hash of each record. `seed` must be secret, because XXH3 is not cryptographic."""
    return [xxh3_64_intdigest(record.encode("utf-8", "surrogatepass"), seed) for record in records]


def hash_row(record: str, seed: int) -> bytes:
    """Return one hash of `hash_rows()`, as it is stored."""
    return xxh3_64_digest(record.encode("utf-8", "surrogatepass"), seed)


class RowHashes:
    """The hashes of the rows that a tenant's contacts were imported from, or only the contacts with `external_ids`.

    This is a hash table with chaining, in packed arrays. It takes about 30 bytes per contact, and a dictionary 110.

    Attributes:
        numbers: The live contacts that were loaded.
        hashes: The hash of each of them, or 0 if it has none.
        with_invalid: Those that have an invalid value.
        total: The number of all live contacts.
    """

    def __init__(self, tenant_id: UUID, external_ids: list[str] | None, on_page: Callable[[], None]) -> None:
        self.numbers = array("Q")
        self.hashes = array("Q")
        self.with_invalid = BitMap64()
        for page in _read_pages(tenant_id, external_ids):
            self.numbers += array("Q", page.numbers)
            self.hashes += array("Q", page.hashes)
            self.with_invalid.update(page.invalid_numbers)
            on_page()

        self.total = len(self.numbers)
        if external_ids is not None:
            self.total = Contact.objects.filter(tenant_id=tenant_id).count()
        self._first_in_bucket, self._next_in_bucket = _make_chains(self.hashes)
        self._is_matched = bytearray(len(self.numbers))

    def match(self, row_hashes: Iterable[int]) -> list[int | None]:
        """Return the number of the contact that was imported from each row, or None. A contact is matched only once."""
        buckets = len(self._first_in_bucket)
        matches: list[int | None] = []
        for row_hash in row_hashes:
            index = self._first_in_bucket[row_hash % buckets]
            while index != _END and self.hashes[index] != row_hash:
                index = self._next_in_bucket[index]
            if index == _END or self._is_matched[index]:
                matches.append(None)
            else:
                self._is_matched[index] = True
                matches.append(self.numbers[index])
        return matches


def _make_chains(hashes: Sequence[int]) -> tuple[Sequence[int], Sequence[int]]:
    """Return the index of each bucket's first hash, and for each hash the index of the next one in its bucket."""
    buckets = 2 * len(hashes) + 1
    first_in_bucket = array("i", [_END]) * buckets
    next_in_bucket = array("i", [_END]) * len(hashes)
    for index, row_hash in enumerate(hashes):
        if row_hash:
            bucket = row_hash % buckets
            next_in_bucket[index] = first_in_bucket[bucket]
            first_in_bucket[bucket] = index
    return first_in_bucket, next_in_bucket


def _read_pages(tenant_id: UUID, external_ids: list[str] | None) -> Iterator[_Page]:
    last_id = ""
    while True:
        parameters = {"tenant_id": tenant_id, "ids": external_ids, "after": last_id, "limit": _PAGE_SIZE}
        ((last_id, count, hashes, numbers, invalid_numbers),) = execute(_READ_PAGE, parameters, prepare=False)
        yield _Page(_unpack(hashes), _unpack(numbers), _unpack(invalid_numbers))
        if count < _PAGE_SIZE:
            return


def _unpack(packed: bytes | None) -> tuple[int, ...]:
    if packed is None:
        return ()
    return unpack(f">{len(packed) // HASH_BYTES}Q", packed)
