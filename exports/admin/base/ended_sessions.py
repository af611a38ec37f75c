"""Tells a user that a form did nothing, because it was submitted after the session had ended.

The form is not kept for later: its sender is unknown, and someone else may sign in next.
"""

from collections.abc import Callable
from typing import Final

from django.contrib import messages
from django.contrib.auth.views import redirect_to_login
from django.http import HttpRequest, HttpResponse

from exports.admin.base.views import Page

PENDING_WARNING: Final = "ended_session_warning"
"""The session key of the warning to repeat after sign-in, because few people read a sign-in page."""


def report_ended_session(get_response: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Return middleware that warns on the sign-in page, and again on the form's page, to which it leads back."""

    def middleware(request: HttpRequest) -> HttpResponse:
        response = get_response(request)

        if _is_lost_form(request, response):
            warning = f"{_describe_loss(request)}, because your session had ended."
            messages.warning(request, warning)
            request.session[PENDING_WARNING] = f"{warning} Try again now."
            return redirect_to_login(_find_form_url(request), "admin:login")

        if PENDING_WARNING in request.session and request.user.is_authenticated:
            messages.warning(request, request.session.pop(PENDING_WARNING))
        return response

    return middleware


def _is_lost_form(request: HttpRequest, response: HttpResponse) -> bool:
    """Return whether a console or account page has answered a submission by asking the user to sign in."""
    if request.method != "POST" or "Location" not in response:
        return False
    prompts = [redirect_to_login(request.get_full_path(), name).url for name in ("admin:login", "account_login")]
    if response["Location"] not in prompts or request.user.is_authenticated:
        return False
    return "preview" not in request.POST  # A preview is posted while the user types.


def _describe_loss(request: HttpRequest) -> str:
    view = request.resolver_match.func if request.resolver_match else None
    page = getattr(view, "view_class", Page)
    return getattr(page, "nothing_done", Page.nothing_done)


def _find_form_url(request: HttpRequest) -> str:
    """Return the page that showed the form. A button such as "Send now" posts to a URL that has no page."""
    root = request.build_absolute_uri("/")
    referrer = request.headers.get("Referer", "")
    if referrer.startswith(root):
        return "/" + referrer.removeprefix(root)
    return request.get_full_path()
