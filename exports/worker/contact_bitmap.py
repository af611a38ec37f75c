"""Writes disclosure records: the bitmap of the contacts in a file (invariant I14)."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from exports.files.contact_set import ContactSet
from exports.sql import execute

MAX_PARTS: Final = 100
"""The maximum number of 8 KiB parts of a contact bitmap that one SQL statement stores."""
# An asynchronous commit is safe: the authorization's commit flushes it before any data is sent.
_RECORD: Final = """
WITH stored AS (
    -- Conflicts occur on a retry after a lost response.
    INSERT INTO exported_contacts (attempt_id, part, members)
    SELECT %(attempt_id)s::uuid, part, substring(%(members)s::bytea FROM 8192 * (ordinal - 1)::int + 1 FOR 8192)
    FROM unnest(%(parts)s::int[]) WITH ORDINALITY AS piece (part, ordinal)
    ON CONFLICT DO NOTHING)
SELECT exports_contains_suppressed(%(tenant_id)s::uuid, %(revision)s::bigint, %(parts)s::int[], %(members)s::bytea),
       set_config('synchronous_commit', 'off', true)
"""


@dataclass(frozen=True, slots=True)
class BitmapPiece:
    """A piece of the bitmap that records which contacts a file contains.

    The bitmap is divided into numbered parts, and a piece is a group of parts that are saved together. `parts` lists
    the part numbers, and `members` contains the concatenated bits of those parts.
    """

    parts: list[int]
    members: bytes


def split_bitmap(contacts: ContactSet) -> Iterator[BitmapPiece]:
    """Split the bitmap of a file's contacts into pieces that are small enough for one SQL statement each.

    There is always at least one piece.
    """
    parts = list(contacts)
    for first in range(0, max(1, len(parts)), MAX_PARTS):
        piece = parts[first : first + MAX_PARTS]
        yield BitmapPiece([part for part, _ in piece], b"".join(members for _, members in piece))


def record_piece(tenant_id: UUID, attempt_id: UUID, revision: int, piece: BitmapPiece) -> bool:
    """Store a piece of the bitmap that records which contacts a file contains. This function is idempotent.

    Return whether any contact in the piece was suppressed after the given revision of the contact store.
    """
    values = {"tenant_id": tenant_id, "attempt_id": attempt_id, "parts": piece.parts, "members": piece.members}
    return bool(execute(_RECORD, values | {"revision": revision})[0][0])
