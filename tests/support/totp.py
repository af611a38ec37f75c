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
    return _generate(secret, time.time())


def generate_wrong_totp_code() -> str:
    """Return a code that the default secret does not produce within two minutes of now."""
    valid = {_generate(TOTP_SECRET, time.time() + seconds) for seconds in range(-120, 121, 30)}
    return min({digit * 6 for digit in "0123456789"} - valid)


def _generate(secret: str, moment: float) -> str:
    totp = TOTP(b32decode(secret), length=6, algorithm=SHA1(), time_step=30)  # noqa: S303 - authenticator apps use SHA-1
    return totp.generate(moment).decode()
