"""Generates and loads the SSH keys that the application uses to authenticate to partners' servers."""

import io
import re
from collections.abc import Iterator
from enum import StrEnum
from typing import IO, Final

import paramiko
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from exports.errors import ExportError
from exports.support.credentials import Secret
from exports.support.isolation import IsolatedError, limit_cpu, run_isolated

RSA_BITS: Final = 3072
"""The size of generated RSA keys, which matches the default of ssh-keygen."""
MAX_LOAD_SECONDS: Final = 5
"""The CPU time limit for loading a private SSH key."""
_PUBLIC_KEY: Final = re.compile(r"(ssh-|ecdsa-sha2-)\S+ AAAA|-+ ?BEGIN [A-Z0-9 ]*PUBLIC KEY")
_KEY_CLASSES: Final = (
    (rsa.RSAPrivateKey, paramiko.RSAKey, PrivateFormat.TraditionalOpenSSL),
    (ed25519.Ed25519PrivateKey, paramiko.Ed25519Key, PrivateFormat.OpenSSH),
    (ec.EllipticCurvePrivateKey, paramiko.ECDSAKey, PrivateFormat.TraditionalOpenSSL),
)
"""The paramiko class for each key type, and the serialization format that the class reads reliably."""


class InvalidCredentialError(ExportError):
    """A credential cannot be used. The message is shown to users and contains no part of the credential."""


class KeyType(StrEnum):
    """The algorithm of a generated key pair. RSA is for servers that do not support Ed25519."""

    ED25519 = "ed25519"
    RSA = "rsa"


def generate_private_key(key_type: KeyType) -> str:
    key = (
        rsa.generate_private_key(65_537, RSA_BITS) if key_type is KeyType.RSA else ed25519.Ed25519PrivateKey.generate()
    )
    return key.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode()


def get_public_key(secret: Secret) -> str:
    """Return the public key of a credential as a line for authorized_keys, or raise InvalidCredentialError."""
    key = load_private_key(secret)
    return f"{key.get_name()} {key.get_base64()}"


def check_private_key(secret: Secret) -> None:
    """Raise InvalidCredentialError if an untrusted private SSH key is invalid or takes too long to load.

    A malicious key can take years to load, because the key file controls the number of key derivation
    rounds and the size of the primes.
    """
    failure = "The private key takes too long to load. Use a smaller key, or save it without a passphrase."
    try:
        list(run_isolated(f"{__name__}.{_load_isolated.__name__}", io.BytesIO(secret.to_text().encode()), failure))
    except IsolatedError as error:
        raise InvalidCredentialError(str(error)) from None


def _load_isolated(source: IO[bytes]) -> Iterator[None]:
    limit_cpu(MAX_LOAD_SECONDS)
    load_private_key(Secret.from_text(source.read().decode()))
    yield


def load_private_key(secret: Secret) -> paramiko.PKey:
    """Load an OpenSSH or PEM private key and its optional certificate, or raise InvalidCredentialError."""
    parsed = _parse_key(secret.private_key.strip(), secret.passphrase)
    for key_class, paramiko_class, key_format in _KEY_CLASSES:
        if isinstance(parsed, key_class):
            text = parsed.private_bytes(Encoding.PEM, key_format, NoEncryption()).decode()
            return _attach_certificate(paramiko_class.from_private_key(io.StringIO(text)), secret.certificate)
    raise InvalidCredentialError("This key type is not supported. Use an Ed25519, RSA or ECDSA key.")


def _parse_key(text: str, passphrase: str) -> object:
    if text.startswith("PuTTY-User-Key-File"):
        raise InvalidCredentialError(
            "This is a PuTTY key. Convert it with “puttygen key.ppk -O private-openssh -o key” "
            "(in PuTTYgen: Conversions, Export OpenSSH key) and paste the result."
        )
    if text.startswith("---- BEGIN SSH2 ENCRYPTED PRIVATE KEY"):
        raise InvalidCredentialError(
            "This key is in the ssh.com (Tectia) format. Convert it with “ssh-keygen -i -f key > key.openssh”, or, if "
            "it has a passphrase, with “puttygen key -O private-openssh -o key.openssh”, and paste the result."
        )
    if text.startswith("-----BEGIN PGP"):
        raise InvalidCredentialError("This is a PGP key. Paste an SSH private key.")
    if _PUBLIC_KEY.match(text):
        raise InvalidCredentialError("This is a public key. Paste the private key, usually the file without .pub.")
    for load in (serialization.load_ssh_private_key, serialization.load_pem_private_key):
        try:
            return load(text.encode(), passphrase.encode() or None)
        except TypeError:
            problem = "has no passphrase. Leave the passphrase empty" if passphrase else "needs its passphrase"
            raise InvalidCredentialError(f"The private key {problem}.") from None
        except ValueError, UnsupportedAlgorithm:
            continue
    raise InvalidCredentialError("The private key is unreadable, or its passphrase is wrong.")


def _attach_certificate(key: paramiko.PKey, certificate: str) -> paramiko.PKey:
    if certificate:
        try:
            key.load_certificate(certificate)
        except ValueError, paramiko.SSHException:
            raise InvalidCredentialError("The certificate does not belong to the private key.") from None
    return key
