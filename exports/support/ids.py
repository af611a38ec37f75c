"""Deterministic IDs for records that the application creates, such as scheduled exports.

API clients choose the IDs of their own requests. A client could therefore predict a deterministic ID
and use it first. To prevent this, deterministic IDs come from a range that clients may not use.
"""

from typing import Final
from uuid import UUID, uuid5

from django.core.exceptions import ValidationError

# The range is part of UUID version 8, which RFC 9562 leaves to applications.
_RESERVED_MASK: Final = UUID("00000000-0000-ffff-ffff-000000000000").int
_RESERVED_BITS: Final = UUID("00000000-0000-8000-8000-000000000000").int


def derive_id(namespace: UUID, name: str) -> UUID:
    """Derive a deterministic ID from `namespace` and `name`.

    The ID is in a reserved range. API clients cannot choose IDs from that range.
    """
    return UUID(int=(uuid5(namespace, name).int & ~_RESERVED_MASK) | _RESERVED_BITS)


def validate_request_id(value: UUID) -> None:
    """Raise ValidationError if a client chose an ID from the range that is reserved for the application."""
    if value.int & _RESERVED_MASK == _RESERVED_BITS:
        raise ValidationError("This ID is reserved. Use a random UUID.")
