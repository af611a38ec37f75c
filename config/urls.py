"""The URLs of the web process: the console, the REST API and the health checks."""

import sys
from typing import Any

from allauth.account import views as account
from django.contrib import admin
from django.core.exceptions import DisallowedHost
from django.db import InterfaceError, OperationalError
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.urls import URLPattern, URLResolver, include, path
from django.views import defaults
from django.views.generic import RedirectView

from exports.admin.notifications.pages import unsubscribe_view
from exports.admin.team.sso_callback import callback_view
from exports.admin.team.urls import public_urls
from exports.admin.transports.link.pages import CollectionView
from exports.api import errors
from exports.conf import get_settings
from exports.operations import probes, prometheus

account_pages: list[URLPattern | URLResolver] = [
    path("login/", account.login, name="account_login"),
    path("logout/", account.logout, name="account_logout"),
    path("inactive/", account.account_inactive, name="account_inactive"),
    path("reauthenticate/", account.reauthenticate, name="account_reauthenticate"),
    path("password/", account.password_change, name="account_change_password"),
    *public_urls,
    path("second-factor/", include("allauth.mfa.urls")),
    path("sessions/", include("allauth.usersessions.urls")),
    path("oidc/<provider_id>/login/callback/", callback_view),  # Takes the place of the one that is included next.
    path("", include("allauth.socialaccount.providers.openid_connect.urls")),
]
"""The django-allauth URLs that the console uses.

There are no URLs for signing up, or for changing one's own email address or single sign-on link.
"""

urlpatterns = [
    path("", RedirectView.as_view(pattern_name="admin:index")),
    path("admin/account/", include(account_pages)),
    path("admin/", admin.site.urls),
    path("api/v1/", include("exports.api.urls")),
    path("collect/<uuid:key>/", CollectionView.as_view()),
    path("unsubscribe/<uuid:key>/", unsubscribe_view),
    path("healthz/live", probes.live),
    path("healthz/ready", probes.ready),
    path("healthz/web", probes.web),
    path("metrics", prometheus.gauges_view),
]


def _is_json_endpoint(request: HttpRequest) -> bool:
    return request.path.startswith(("/api/", "/healthz/"))


def _render_error(status: int, template: str = "", **context: str) -> HttpResponse:
    # Rendered without the request, because its context processors may have raised the error, and would do so again:
    # on an account page, `console_header()` raises Http404 for an unknown tenant.
    return HttpResponse(render_to_string(template or f"{status}.html", context), status=status)


def handler400(_request: HttpRequest, exception: Exception) -> HttpResponse:
    if isinstance(exception, DisallowedHost):
        return _render_error(400, "wrong_address.html", public_url=get_settings().public_url)
    return _render_error(400)


def handler403(*_: Any, **__: Any) -> HttpResponse:
    return _render_error(403)


def handler404(request: HttpRequest, *_: Any, **__: Any) -> HttpResponse:
    """Return a 404 response: JSON for the API and health checks, otherwise HTML."""
    if _is_json_endpoint(request):
        return errors.not_found(request)
    return _render_error(404)


def handler500(request: HttpRequest, **_: Any) -> HttpResponse:
    """Return a server error response. The details appear only in the log.

    If the database is down, a request for an HTML page gets status 503.
    """
    if _is_json_endpoint(request):
        return errors.server_error(request)
    if isinstance(sys.exception(), (OperationalError, InterfaceError)):
        # Rendered without the request, because loading its user would query the database.
        retry_after = {"Retry-After": str(errors.RETRY_AFTER_SECONDS)}
        return HttpResponse(render_to_string("503.html"), status=503, headers=retry_after)
    return defaults.server_error(request)
