"""Simulates a user's authenticator app."""

import secrets
import time
from base64 import b32decode, b32encode

from allauth.mfa.adapter import get_adapter
from allauth.mfa.models import Authenticator
from cryptography.hazmat.primitives.hashes import SHA1
from cryptography.hazmat.primitives.twofactor.totp import TOTP
from django.contrib.auth.models import User


def enable_totp(user: User) -> str:
    """Register an authenticator app for a user, and return the shared secret."""
    secret = b32encode(secrets.token_bytes(20)).decode()
    Authenticator.objects.create(
        user=user, type=Authenticator.Type.TOTP, data={"secret": get_adapter().encrypt(secret)}
    )
    return secret


def generate_totp_code(secret: str) -> str:
    """Return the current one-time code for a shared secret."""
    totp = TOTP(b32decode(secret), length=6, algorithm=SHA1(), time_step=30)  # noqa: S303 - authenticator apps use SHA-1
    return totp.generate(time.time()).decode()
