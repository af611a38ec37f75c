"""Finds out who sent a request, before the request takes a thread or temporary space.

This decides only how the request is served. Django still authenticates and authorizes it.
"""

from wsgiref.types import WSGIEnvironment

from django.conf import settings
from django.contrib.auth import SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.backends.db import SessionStore
from django.db import Error, close_old_connections
from django.http import parse_cookie

from config.buffering import Sender
from exports.admin.base.request_sizes import get_max_bytes
from exports.models import ClientScope, ClientToken


def identify_sender(environ: WSGIEnvironment) -> Sender | None:
    """Return None unless the request has a valid token or session. Forged ones cost one query."""
    close_old_connections()
    try:
        if environ["PATH_INFO"].startswith("/api/"):
            _scheme, _, key = environ.get("HTTP_AUTHORIZATION", "").rpartition(" ")
            return _identify_client(key)
        cookies = parse_cookie(environ.get("HTTP_COOKIE", ""))
        return _identify_user(cookies.get(settings.SESSION_COOKIE_NAME, ""))
    except Error:
        return None  # The application reports the outage.


def _identify_client(key: str) -> Sender | None:
    token = ClientToken.objects.select_related("client").filter(digest=ClientToken.digest_of(key)).first()
    if token is None or token.has_expired or not token.client.is_active:
        return None
    # The privacy scope uploads files of objections.
    scopes = token.client.scopes
    may_import = ClientScope.IMPORT in scopes or ClientScope.PRIVACY in scopes
    return Sender(f"client:{token.client_id}", get_max_bytes(may_import=may_import))


def _identify_user(session_key: str) -> Sender | None:
    user_id = SessionStore(session_key).get(SESSION_KEY)
    if not user_id:
        return None
    user = User.objects.filter(id=user_id, is_active=True).first()
    if user is None:
        return None
    may_import = user.has_perm("exports.add_contactimport")
    return Sender(f"user:{user_id}", get_max_bytes(may_import=may_import))
