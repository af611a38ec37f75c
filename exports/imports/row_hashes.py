"""Recognizes unchanged rows by their hashes, without parsing them and without a query per batch."""

from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import Final
from uuid import UUID

from pyroaring import BitMap64

from exports.sql import execute

HASH_BYTES: Final = 16
_NUMBER_BYTES: Final = 8
_ENTRY_BYTES: Final = HASH_BYTES + _NUMBER_BYTES
_PREFIX_BYTES: Final = 2
_PAGE_SIZE: Final = 20_000

# The unique index includes these columns, so this is an index-only scan.
_READ_PAGE: Final = """
SELECT max(external_id), string_agg(row_hash || int8send(id), ''), json_agg(id), json_agg(id) FILTER (WHERE has_invalid)
FROM (SELECT external_id, id, row_hash, has_invalid FROM contacts
      WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s ORDER BY external_id LIMIT %(limit)s) AS page
"""


class RowHashes:
    """The hashes of the rows that a tenant's contacts were imported from.

    A dictionary would take 130 bytes per contact. This takes 24: each hash and its contact's number are appended to a
    byte string that is chosen by the start of the hash.

    Attributes:
        numbers: All live contacts, with or without a hash.
        invalid: The contacts that have an invalid value.
    """

    def __init__(self, tenant_id: UUID, on_page: Callable[[], None]) -> None:
        self.numbers = BitMap64()
        self.invalid = BitMap64()
        self._buckets: defaultdict[bytes, bytes] = defaultdict(bytes)
        after = ""
        while True:
            page = execute(_READ_PAGE, {"tenant_id": tenant_id, "after": after, "limit": _PAGE_SIZE}, prepare=False)
            ((after, entries, numbers, invalid),) = page
            self.numbers.update(numbers or [])
            self.invalid.update(invalid or [])
            for start in range(0, len(entries or b""), _ENTRY_BYTES):
                self._buckets[entries[start : start + _PREFIX_BYTES]] += entries[start : start + _ENTRY_BYTES]
            if len(numbers or []) < _PAGE_SIZE:
                return
            on_page()

    def find(self, row_hashes: Iterable[bytes]) -> list[int]:
        """Return the number of the contact that was imported from each row, or 0."""
        get_bucket = self._buckets.get
        return [
            int.from_bytes(get_bucket(row_hash[:_PREFIX_BYTES], b"").partition(row_hash)[2][:_NUMBER_BYTES])
            for row_hash in row_hashes
        ]
