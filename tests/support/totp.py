"""Simulates a user's authenticator app."""

import time
from base64 import b32decode

from cryptography.hazmat.primitives.hashes import SHA1
from cryptography.hazmat.primitives.twofactor.totp import TOTP

from tests.support.constants import TOTP_SECRET


def generate_totp_code(secret: str = TOTP_SECRET) -> str:
    """Return the current one-time code for `secret`.

    The default secret is the one that `AuthenticatorFactory` uses.
    """
    totp = TOTP(b32decode(secret), length=6, algorithm=SHA1(), time_step=30)  # noqa: S303 - authenticator apps use SHA-1
    return totp.generate(time.time()).decode()
