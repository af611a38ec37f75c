"""A bitmap that records which contacts an export file contains, with one bit per contact number.

The bitmap is split into parts of 8 KiB, and each part is stored in its own row. Five million consecutive contact
numbers need 77 parts. Empty parts are not stored, and PostgreSQL compresses sparse parts.
"""

import struct
from binascii import unhexlify
from collections.abc import Iterator
from typing import Final

from psycopg import sql

PART_SIZE: Final = 1 << 16
"""The number of bits in each part of a `ContactSet` bitmap. Each bit represents one contact."""

# The planner takes "= 1" for a rare match, and so always hashes a subquery of these contacts.
IS_MEMBER: Final = sql.SQL("""
coalesce(get_bit({members}, (array_position({parts}::int[], (contact.id >> 16)::int) - 1) * 65536
                            + (contact.id & 65535)), 0) = 1""")
"""Whether `contact` is in a set, given an array with the indexes of its `parts`, and their bitmaps in one string."""


class ContactSet:
    """A set of internal contact IDs (`Contact.id`). Each ID must be less than 2**47."""

    def __init__(self) -> None:
        self._parts: dict[int, bytearray] = {}

    def add(self, numbers: bytes) -> None:
        """Add contacts to the set.

        `numbers` contains the internal number of each contact as 16 hexadecimal digits, with no separators.
        Adding a contact more than once has no further effect.
        """
        decoded = struct.unpack(f">{len(numbers) // 16}Q", unhexlify(numbers))
        if not decoded:
            return
        first = min(decoded)
        last = max(decoded)
        part = first // PART_SIZE
        # Imports assign consecutive numbers, so this fast path is the usual one.
        is_consecutive = last - first + 1 == len(decoded) == len(set(decoded))
        if is_consecutive and part == last // PART_SIZE:
            self._fill(part, first % PART_SIZE, len(decoded))
            return
        bits = self._get_part(part)
        # A number's lowest 3 bits select the bit, the next 13 the byte, and the rest the part.
        for number in decoded:
            if number >> 16 != part:
                part = number >> 16
                bits = self._get_part(part)
            bits[(number & 0xFFFF) >> 3] |= 1 << (number & 7)

    def add_word(self, index: int, word: int) -> None:
        """Add the contact `64 * index + n` for each bit n that is set in `word`, a signed 64-bit number."""
        part, first = divmod(64 * index, PART_SIZE)
        bits = self._get_part(part)
        (old,) = struct.unpack_from("<q", bits, first // 8)
        struct.pack_into("<q", bits, first // 8, old | word)

    def _fill(self, part: int, first: int, count: int) -> None:
        """Set `count` consecutive bits in one part of the bitmap, starting at bit `first`."""
        bits = self._get_part(part)
        begin = first // 8
        end = (first + count + 7) // 8
        old = int.from_bytes(bits[begin:end], "little")
        ones = (1 << count) - 1
        new = old | (ones << (first % 8))
        bits[begin:end] = new.to_bytes(end - begin, "little")

    def _get_part(self, part: int) -> bytearray:
        if part not in self._parts:
            self._parts[part] = bytearray(PART_SIZE // 8)
        return self._parts[part]

    def __iter__(self) -> Iterator[tuple[int, bytes]]:
        """Yield (index, bitmap) for each non-empty 8 KiB part of the set.

        Bits are numbered as in PostgreSQL's get_bit().
        """
        return ((part, bytes(bits)) for part, bits in sorted(self._parts.items()))
