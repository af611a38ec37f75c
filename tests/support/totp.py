"""A person's authenticator app, and the codes that it shows."""

import time

from allauth.mfa.totp.internal import auth
from django.contrib.auth.models import User


def an_app(person: User) -> str:
    """Give a person an authenticator app; return its key."""
    key = auth.generate_totp_secret()
    auth.TOTP.activate(person, key)
    return key


def code_of(key: str) -> str:
    """Return the code that the app shows now."""
    return auth.format_hotp_value(auth.hotp_value(key, int(time.time()) // 30))
