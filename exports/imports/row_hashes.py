"""Recognizes unchanged rows by their hashes, without parsing them and without a query per batch."""

from collections.abc import Callable, Iterable
from itertools import repeat
from struct import Struct
from typing import Final
from uuid import UUID

from pyroaring import BitMap64

from exports.sql import execute

HASH_BYTES: Final = 12
_ENTRY: Final = Struct(f">{HASH_BYTES}sq")
"""A row's hash, followed by its contact's number."""
_PAGE_SIZE: Final = 20_000

# The unique index includes these columns, so this is an index-only scan.
_READ_PAGE: Final = """
SELECT max(external_id), string_agg(row_hash || int8send(id), ''), json_agg(id), json_agg(id) FILTER (WHERE has_invalid)
FROM (SELECT external_id, id, row_hash, has_invalid FROM contacts
      WHERE tenant_id = %(tenant_id)s AND external_id > %(after)s ORDER BY external_id LIMIT %(limit)s) AS page
"""


class RowHashes:
    """The hashes of the rows that a tenant's contacts were imported from.

    They take about 120 bytes of memory per contact, but only until the file has been scanned.

    Attributes:
        numbers: All live contacts, with or without a hash.
        invalid: The contacts that have an invalid value.
    """

    def __init__(self, tenant_id: UUID, on_page: Callable[[], None]) -> None:
        self.numbers = BitMap64()
        self.invalid = BitMap64()
        self._numbers_by_hash: dict[bytes, int] = {}
        after = ""
        while True:
            page = execute(_READ_PAGE, {"tenant_id": tenant_id, "after": after, "limit": _PAGE_SIZE}, prepare=False)
            ((after, entries, numbers, invalid),) = page
            self.numbers.update(numbers or [])
            self.invalid.update(invalid or [])
            self._numbers_by_hash.update(_ENTRY.iter_unpack(entries or b""))
            if len(numbers or []) < _PAGE_SIZE:
                return
            on_page()

    def find(self, row_hashes: Iterable[bytes]) -> list[int]:
        """Return the number of the contact that was imported from each row, or 0."""
        return list(map(self._numbers_by_hash.get, row_hashes, repeat(0)))
