"""Reads the credential that a contract names."""

import time

from django.db import DatabaseError, InterfaceError

from exports.conf import get_settings
from exports.database.lost_response import retry_idempotent
from exports.models import DestinationSecret
from exports.support.credentials import Credential, SecretError, decrypt_as
from exports.transports.remote.terms import AccountTerms


def read_credential[AnyCredential: Credential](kind: type[AnyCredential], terms: AccountTerms) -> AnyCredential:
    """Return the decrypted credential, or raise SecretError."""
    stored = DestinationSecret.objects.filter(id__in=[terms.credential_id] if terms.credential_id else [])
    try:
        row = retry_idempotent(stored.first, deadline=time.monotonic() + terms.timeout_seconds)
    except (DatabaseError, InterfaceError) as error:
        raise SecretError("The stored credential could not be read from the database.") from error
    if row is None:
        raise SecretError("No password or key is stored for this destination.")
    return decrypt_as(kind, bytes(row.ciphertext), get_settings().credential_keys)
