"""Encrypts stored credentials with a keyring: a list of Fernet keys, newest first.

The first key encrypts, and any key can decrypt. A credential never appears in a repr, a log or an error message.
"""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field, fields
from typing import Final, Self

from cryptography.fernet import Fernet, InvalidToken, MultiFernet

from exports.errors import ExportError

_MAX_SECRET_LENGTH: Final = 65_536  # In characters of JSON. The largest real keys have fewer than 20,000.


class SecretError(ExportError):
    """A credential could not be encrypted or decrypted. The message contains no part of the credential."""


@dataclass(frozen=True)
class Credential:
    """The base of each kind of credential. A subclass declares text fields, each with a default and `repr=False`."""

    @classmethod
    def from_text(cls, text: str) -> Self:
        """Parse a credential from JSON, or raise SecretError."""
        try:
            plain = json.loads(text)
        except ValueError:
            plain = None
        if not isinstance(plain, dict):
            raise SecretError("The stored credential has an unknown format.")
        known = {declared.name for declared in fields(cls)}
        if not set(plain) <= known or not all(isinstance(value, str) for value in plain.values()):
            raise SecretError("The stored credential has unknown fields.")
        return cls(**plain)

    def to_text(self) -> str:
        """Return the credential's non-empty fields as unencrypted JSON. Never log or store the result."""
        return json.dumps({name: value for name, value in asdict(self).items() if value})


@dataclass(frozen=True)
class Secret(Credential):
    """A password, a private key, or both. Keys and certificates are OpenSSH or PEM text."""

    password: str = field(default="", repr=False)
    private_key: str = field(default="", repr=False)
    passphrase: str = field(default="", repr=False)
    certificate: str = field(default="", repr=False)


def encrypt(secret: Credential, keys: Sequence[str]) -> bytes:
    text = secret.to_text()
    if len(text) > _MAX_SECRET_LENGTH:
        raise SecretError("The credential is too long.")
    return _load_keyring(keys).encrypt(text.encode())


def decrypt(token: bytes, keys: Sequence[str]) -> Secret:
    return decrypt_as(Secret, token, keys)


def decrypt_as[AnyCredential: Credential](
    kind: type[AnyCredential], token: bytes, keys: Sequence[str]
) -> AnyCredential:
    """Decrypt a stored credential. Raise SecretError if none of the encryption keys can decrypt it."""
    try:
        text = _load_keyring(keys).decrypt(token)
    except InvalidToken:
        # `from None`: the token is in the library's frames, and tracebacks are logged.
        raise SecretError("No key in CREDENTIAL_KEYS decrypts the stored credential.") from None
    return kind.from_text(text.decode())


def rotate(token: bytes, keys: Sequence[str]) -> bytes:
    """Re-encrypt a stored credential with the newest encryption key. Raise SecretError if no key can decrypt it."""
    try:
        return _load_keyring(keys).rotate(token)
    except InvalidToken:
        raise SecretError("No key in CREDENTIAL_KEYS decrypts the stored credential.") from None


def new_key() -> str:
    return Fernet.generate_key().decode()


def _load_keyring(keys: Sequence[str]) -> MultiFernet:
    if not keys:
        raise SecretError("CREDENTIAL_KEYS is not set.")
    try:
        return MultiFernet([Fernet(key) for key in keys])
    except ValueError:
        raise SecretError("CREDENTIAL_KEYS contains an invalid Fernet key.") from None
