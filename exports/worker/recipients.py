"""Writes disclosure records: the bitmap of the contacts in a file (I14)."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from exports.files.contact_set import ContactSet
from exports.sql import execute

MOST_PARTS: Final = 100
"""In one statement. Each has 8 KiB."""
# The commit of cutoff 2, which follows, has this one on the disk too. Nothing leaves before.
_RECORD: Final = """
WITH stored AS (
    -- Written again after a lost answer, it finds what is there.
    INSERT INTO exported_contacts (attempt_id, part, members)
    SELECT %(attempt_id)s::uuid, part, substring(%(members)s::bytea FROM 8192 * (place - 1)::int + 1 FOR 8192)
    FROM unnest(%(parts)s::int[]) WITH ORDINALITY AS held (part, place)
    ON CONFLICT DO NOTHING)
SELECT exports_contains_suppressed(%(tenant_id)s::uuid, %(revision)s::bigint, %(parts)s::int[], %(members)s::bytea),
       set_config('synchronous_commit', 'off', true)
"""


@dataclass(frozen=True, slots=True)
class Recipients:
    """Some of the contacts in a file: the numbers of their parts, and the bits of all parts one after the other."""

    parts: list[int]
    members: bytes


def split(contacts: ContactSet) -> Iterator[Recipients]:
    """Yield a file's contacts in pieces for one statement each, the last of them for cutoff 2."""
    held = list(contacts)
    for first in range(0, max(1, len(held)), MOST_PARTS):
        piece = held[first : first + MOST_PARTS]
        yield Recipients([part for part, _ in piece], b"".join(members for _, members in piece))


def record_recipients(tenant_id: UUID, attempt_id: UUID, revision: int, piece: Recipients) -> bool:
    """Store a piece before authorization, and return whether one of its contacts was suppressed during the build.

    Database errors pass through; a repeat is harmless.
    """
    values = {"tenant_id": tenant_id, "attempt_id": attempt_id, "parts": piece.parts, "members": piece.members}
    return bool(execute(_RECORD, values | {"revision": revision})[0][0])
