"""Hashes that are keyed with `SECRET_KEY`, so that users can neither predict nor reverse them."""

import hmac

from django.conf import settings
from django.utils.encoding import force_bytes


def make_keyed_hash(purpose: str, text: str) -> bytes:
    """Return the HMAC-SHA256 of `text`. A different key is used for each `purpose`."""
    key = hmac.digest(force_bytes(settings.SECRET_KEY), purpose.encode(), "sha256")
    return hmac.digest(key, text.encode(), "sha256")
