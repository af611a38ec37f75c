"""Stores a bitmap of the contacts that each exported file contained (invariant I14)."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from exports.files.contact_set import ContactSet
from exports.sql import execute

MAX_PARTS: Final = 100
"""The maximum number of bitmap parts, of 8 KiB each, that are saved in one SQL statement."""
# An asynchronous commit is safe: the authorization's commit flushes it before any data is sent.
_RECORD: Final = """
WITH stored AS (
    -- Conflicts occur on a retry after a lost response.
    INSERT INTO exported_contacts (attempt_id, part, members)
    SELECT %(attempt_id)s::uuid, part, substring(%(members)s::bytea FROM 8192 * (ordinal - 1)::int + 1 FOR 8192)
    FROM unnest(%(parts)s::int[]) WITH ORDINALITY AS piece (part, ordinal)
    ON CONFLICT DO NOTHING)
SELECT set_config('synchronous_commit', 'off', true)
"""


@dataclass(frozen=True, slots=True)
class BitmapPiece:
    """A batch of contact bitmap parts, small enough to save in one SQL statement.

    Attributes:
        parts: The numbers of the parts in this batch.
        members: The bits of those parts, concatenated.
    """

    parts: list[int]
    members: bytes


def split_bitmap(contacts: ContactSet) -> Iterator[BitmapPiece]:
    """Split a file's contact bitmap into pieces that each fit in one SQL statement.

    There is always at least one piece.
    """
    parts = list(contacts)
    for first in range(0, max(1, len(parts)), MAX_PARTS):
        piece = parts[first : first + MAX_PARTS]
        yield BitmapPiece([part for part, _ in piece], b"".join(members for _, members in piece))


def record_piece(attempt_id: UUID, piece: BitmapPiece) -> None:
    """Store one piece of a file's contact bitmap. Idempotent."""
    execute(_RECORD, {"attempt_id": attempt_id, "parts": piece.parts, "members": piece.members})
