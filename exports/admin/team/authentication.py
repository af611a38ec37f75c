"""How people sign in to the console: what this project asks of django-allauth beyond its settings."""

import logging
import time
from collections.abc import Callable
from typing import Any, Final

from allauth.account.adapter import DefaultAccountAdapter
from allauth.core.internal.ratelimit import get_ip
from allauth.mfa.models import Authenticator
from allauth.mfa.utils import is_mfa_enabled
from django.conf import settings
from django.contrib import admin
from django.contrib.auth import SESSION_KEY, logout
from django.http import HttpRequest, HttpResponse

from exports.admin.views import REFRESH_HEADER
from exports.conf import get_settings

logger = logging.getLogger(__name__)

SIGNED_IN_AT: Final = "signed_in_at"
USED_AT: Final = "used_at"
"""Keys of a session, in seconds since 1970."""
USE_NOTED_EVERY_SECONDS: Final = 60
"""Every note is a write of the session, so one request a minute makes it."""


def has_second_factor(user: Any) -> bool:
    """Tell whether this person has an authenticator app or a passkey, or needs none.

    Nobody who has one signs in without it, so a session of such a person has given it.
    """
    if not get_settings().second_factor:
        return True
    return bool(is_mfa_enabled(user, [Authenticator.Type.TOTP, Authenticator.Type.WEBAUTHN]))


class AccountAdapter(DefaultAccountAdapter):
    """Administrators create people; wrong passwords never lock out anybody but the one who sends them."""

    def is_open_for_signup(self, request: HttpRequest) -> bool:  # noqa: ARG002 - the library's signature
        """Refuse: people are created by administrators."""
        return False

    def _get_login_attempts_cache_key(self, request: HttpRequest, **credentials: Any) -> str:
        """Count wrong passwords by name and address; counted by name alone, anybody could lock others out."""
        return f"{super()._get_login_attempts_cache_key(request, **credentials)}:{get_ip(request)}"

    def authentication_failed(self, request: HttpRequest, **credentials: Any) -> None:  # noqa: ARG002 - the library's signature
        """Log that a password was wrong; without the name, which may be a password typed into the wrong field."""
        logger.warning("sign_in_failed", extra={"address": self.get_client_ip(request)})

    def get_reauthentication_methods(self, user: Any) -> list[dict[str, Any]]:
        """Ask for the second factor where there is one: a browser may fill in the password by itself."""
        methods = super().get_reauthentication_methods(user)
        return [method for method in methods if method["id"] != "reauthenticate"] or methods


def limit_sessions(get_response: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """End a session EXPORT_SESSION_SECONDS after the sign-in (middleware).

    It also ends EXPORT_IDLE_SECONDS after it was saved last, which is Django's own rule (SESSION_COOKIE_AGE). So use is
    noted here; what a page asks for to stay fresh is no use.
    """

    def middleware(request: HttpRequest) -> HttpResponse:
        session, now = request.session, int(time.time())
        if SESSION_KEY in session:
            if now - session.setdefault(SIGNED_IN_AT, now) > get_settings().session_seconds:
                logout(request)
            elif REFRESH_HEADER not in request.headers and now - session.get(USED_AT, 0) >= USE_NOTED_EVERY_SECONDS:
                session[USED_AT] = now
        return get_response(request)

    return middleware


def console_header(request: HttpRequest) -> dict[str, Any]:
    """Give the library's pages the header and navigation of the console (context processor)."""
    if not request.path_info.startswith("/admin/account/"):
        return {}
    return {
        **admin.site.each_context(request),
        "has_permission": request.user.is_authenticated,
        "has_second_factor": has_second_factor(request.user),
        "has_provider": bool(settings.SOCIALACCOUNT_PROVIDERS["openid_connect"]["APPS"]),
    }
