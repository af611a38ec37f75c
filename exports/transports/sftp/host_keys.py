"""Parses and describes the public keys that identify an SSH server."""

import base64
import binascii
import hashlib
import re
from collections.abc import Iterable
from itertools import takewhile
from typing import Final

HOST_KEY_TYPES: Final = ("ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa")
"""The accepted host key types. RSA keys must use SHA-2 signatures."""
RSA_SIGNATURES: Final = ("rsa-sha2-512", "rsa-sha2-256")
"""The algorithms for a key of the type ssh-rsa. Azure publishes its keys under these names."""

_RFC_4716_BEGIN: Final = re.compile(r"-+ ?BEGIN SSH2 PUBLIC KEY ?-+")
_MAX_KEY_LENGTH: Final = 16_384  # a 16 kbit RSA key has 2.7 KB of base64


def split_host_keys(texts: object) -> object:
    """Return one line per SSH host key in a list of texts, without the comment lines that ssh-keyscan prints.

    A key in the RFC 4716 format, which spans several lines, is converted to the OpenSSH format.
    """
    if not isinstance(texts, list | tuple) or not all(isinstance(text, str) for text in texts):
        return texts
    all_lines: list[str] = []
    for text in texts:
        all_lines += text.splitlines() or [""]  # An empty text is kept, so that validation rejects it.

    keys = []
    lines = (line.strip() for line in all_lines)
    for line in lines:
        if _RFC_4716_BEGIN.fullmatch(line):
            # This consumes the key's lines and its end marker, so the loop continues after them.
            key_lines = takewhile(lambda key_line: not key_line.startswith("----"), lines)
            keys.append(_convert_rfc_4716(key_lines))
        elif not line.startswith("#"):
            keys.append(line)
    return keys


def _convert_rfc_4716(lines: Iterable[str]) -> str:
    """Convert the lines between a key's markers. Headers contain a colon, and a backslash continues them."""
    unfolded = "\n".join(lines).replace("\\\n", "")
    body = "".join(line for line in unfolded.split("\n") if ":" not in line)
    try:
        blob = base64.b64decode(body, validate=True)
    except ValueError:
        raise ValueError("The key is damaged. Paste it whole, from BEGIN SSH2 PUBLIC KEY to END.") from None
    # A key starts with the name of its type, preceded by that name's length in four bytes.
    name_length = int.from_bytes(blob[:4], "big")
    key_type = blob[4 : 4 + name_length].decode(errors="replace")
    return f"{key_type} {body}"


def check_host_key(value: str) -> str:
    """Validate an OpenSSH public key, and return only its type and Base64 text.

    The key type must be in HOST_KEY_TYPES. Any host name or comment in `value` is dropped.
    """
    parts = value.split()
    if len(parts) > 1 and parts[1].startswith(("ssh-", "ecdsa-", "rsa-")):
        del parts[0]  # ssh-keyscan and known_hosts put the host name first.
    if len(value) > _MAX_KEY_LENGTH or len(parts) < 2:  # noqa: PLR2004 - a type and a key
        raise ValueError("Paste the server's public key: its type, a space, and its base64 text.")
    key_type, encoded_key, *_comment = parts
    if key_type in RSA_SIGNATURES:
        key_type = "ssh-rsa"
    if key_type not in HOST_KEY_TYPES:
        raise ValueError(f"The key must be of type {', '.join(HOST_KEY_TYPES)}.")

    name = key_type.encode()
    try:
        blob = decode_host_key(" ".join(parts))
    except binascii.Error:
        blob = b""
    # An encoded key starts with the length and the name of its type (RFC 4253, section 6.6).
    if not blob.startswith(len(name).to_bytes(4, "big") + name):
        raise ValueError("The base64 text does not hold a key of the type it names. Copy the whole line.")
    return f"{key_type} {encoded_key}"


def decode_host_key(value: str) -> bytes:
    return base64.b64decode(value.split()[1], validate=True)


def fingerprint(blob: bytes) -> str:
    return "SHA256:" + base64.b64encode(hashlib.sha256(blob).digest()).decode().rstrip("=")


def describe_host_key(key: str) -> str:
    """Return a host key's type and fingerprint. If `key` cannot be parsed, return it unchanged."""
    try:
        return f"{key.split(maxsplit=1)[0]} {fingerprint(decode_host_key(key))}"
    except ValueError, IndexError:
        return key
