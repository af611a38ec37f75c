"""Keyed hashes of contact IDs and email addresses.

A hash makes it possible to recognize a value after the value itself has been deleted.
"""

import secrets
from hashlib import blake2b
from typing import Final
from uuid import UUID

from exports.conf import get_settings
from exports.credentials import Secret, decrypt, encrypt
from exports.models import ContactStore

HASH_BYTES: Final = 16


class Hasher:
    """Computes hashes of contact IDs and email addresses, using one tenant's secret key.

    An ID and an email address get different hashes, even if their text is identical.
    """

    def __init__(self, key: bytes) -> None:
        self._key = key

    def hash_id(self, external_id: str) -> bytes:
        """Return the hash of an external ID."""
        return blake2b(external_id.encode(), key=self._key, person=b"id", digest_size=HASH_BYTES).digest()

    def hash_email(self, address: str) -> bytes:
        """Return the hash of a normalized email address."""
        return blake2b(address.encode(), key=self._key, person=b"email", digest_size=HASH_BYTES).digest()


def get_store(tenant_id: UUID) -> ContactStore:
    """Return a tenant's `ContactStore`, creating it with a random hashing key on first use."""
    store, _ = ContactStore.objects.get_or_create(tenant_id=tenant_id, defaults={"ciphertext": _new_key})
    return store


def get_hasher(tenant_id: UUID) -> Hasher:
    """Return a tenant's hasher.

    Raises:
        SecretError: The tenant's hash key cannot be decrypted with any key in CREDENTIAL_KEYS.
    """
    secret = decrypt(bytes(get_store(tenant_id).ciphertext), get_settings().credential_keys)
    return Hasher(bytes.fromhex(secret.password))


def _new_key() -> bytes:
    return encrypt(Secret(password=secrets.token_hex(32)), get_settings().credential_keys)
