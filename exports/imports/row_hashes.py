"""Recognizes unchanged rows by their hashes, without parsing them and without a query per batch."""

from array import array
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import compress, repeat
from struct import unpack
from typing import Final
from uuid import UUID

from pyroaring import BitMap64
from xxhash import xxh3_64_intdigest

from exports.models import Contact
from exports.sql import execute

HASH_BYTES: Final = 8
_PAGE_SIZE: Final = 20_000
_FEW_HASHES: Final = 100_000

# The unique index includes these columns, so this is an index-only scan.
_READ_PAGE: Final = """
SELECT max(external_id), count(*), string_agg(coalesce(row_hash, int8send(0)), ''), string_agg(int8send(id), ''),
       string_agg(row_hash || int8send(id), '') FILTER (WHERE has_invalid)
FROM (SELECT external_id, id, row_hash, has_invalid FROM contacts
      WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s
        AND (%(ids)s::text[] IS NULL OR external_id = ANY (%(ids)s::text[]))
      ORDER BY external_id LIMIT %(limit)s) AS page
"""

_Page = list[bytes]
"""Packed integers: hashes, contact numbers, and a (hash, number) pair for each contact with an invalid value."""


def hash_rows(records: Iterable[str], seed: int) -> list[int]:
    """Return an unsigned 60-bit hash of each record. `seed` must be secret, because XXH3 is not cryptographic."""
    # CPython stores an integer of up to 60 bits in 32 bytes instead of 48.
    return [xxh3_64_intdigest(record.encode("utf-8", "surrogatepass"), seed) >> 4 for record in records]


class RowHashes:
    """The hashes of the rows that a tenant's contacts were imported from, or only the contacts with `external_ids`.

    They take about 110 bytes of memory per contact, of which `hashes` takes 8.

    Attributes:
        numbers: The live contacts that were loaded.
        hashes: The hash of each of them, or 0 if it has none.
        total: The number of all live contacts.
    """

    def __init__(self, tenant_id: UUID, external_ids: list[str] | None, on_page: Callable[[], None]) -> None:
        self.numbers = array("Q")
        self.hashes = array("Q")
        self._unmatched: dict[int, int] = {}
        # A thread adds each page while PostgreSQL reads the next one.
        with ThreadPoolExecutor(1, "import-hashes") as pool:
            tasks = [pool.submit(self._add, page) for page in _read_pages(tenant_id, external_ids, on_page)]
        for task in tasks:
            task.result()
        self.total = len(self.numbers) if external_ids is None else Contact.objects.filter(tenant_id=tenant_id).count()

    def match(self, row_hashes: Iterable[int]) -> list[int | None]:
        """Look up the contact that was imported from each row. A contact is matched only once.

        Returns:
            For each row, None if no contact matches, the contact's number if it has an invalid value, and otherwise 0.
        """
        return list(map(self._unmatched.pop, row_hashes, repeat(None)))

    def find_matched(self) -> BitMap64:
        # A dictionary does not shrink. A copy of the few keys that are left fits in the processor's cache.
        left = set(self._unmatched) if len(self._unmatched) < _FEW_HASHES else self._unmatched
        unmatched = compress(self.numbers, map(left.__contains__, self.hashes))
        return BitMap64(self.numbers) - BitMap64(unmatched)

    def _add(self, page: _Page) -> None:
        hashes, numbers, invalid = (unpack(f">{len(packed) // HASH_BYTES}Q", packed) for packed in page)
        self.hashes.extend(hashes)
        self.numbers.extend(numbers)
        self._unmatched.update(zip(hashes, repeat(0)))
        self._unmatched.update(zip(invalid[::2], invalid[1::2], strict=True))


def _read_pages(tenant_id: UUID, external_ids: list[str] | None, on_page: Callable[[], None]) -> Iterator[_Page]:
    parameters = {"tenant_id": tenant_id, "ids": external_ids, "limit": _PAGE_SIZE}
    after, count = "", _PAGE_SIZE
    while count == _PAGE_SIZE:
        ((after, count, *page),) = execute(_READ_PAGE, {**parameters, "after": after}, prepare=False)
        yield [packed or b"" for packed in page]
        on_page()
