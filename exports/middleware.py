"""Middleware for the Content Security Policy, the monitoring endpoints and data of a newer release."""

from collections.abc import Callable
from typing import Final

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import Resolver404, resolve
from django.utils.deprecation import MiddlewareMixin

from exports.errors import NewerDataError

GetResponse = Callable[[HttpRequest], HttpResponse]

POLICY: Final = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; "
    "connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'"
)
"""The Content Security Policy, which forbids inline code, eval, third-party resources and framing."""

MONITORING_PATHS: Final = ("/healthz/", "/metrics")


def content_security_policy(get_response: GetResponse) -> GetResponse:
    """Add the Content-Security-Policy header to every response. Views cannot override it."""

    def middleware(request: HttpRequest) -> HttpResponse:
        response = get_response(request)
        response["Content-Security-Policy"] = POLICY
        return response

    return middleware


def serve_monitoring_early(get_response: GetResponse) -> GetResponse:
    """Serve health checks and metrics before host validation, sessions and authentication.

    Prometheus and load balancers connect to each process by its IP address. The ALLOWED_HOSTS check would
    reject these requests.
    """

    def middleware(request: HttpRequest) -> HttpResponse:
        if not request.path_info.startswith(MONITORING_PATHS):
            return get_response(request)
        try:
            view, args, kwargs = resolve(request.path_info)
        except Resolver404:
            return get_response(request)
        response: HttpResponse = view(request, *args, **kwargs)
        return response

    return middleware


class ExplainNewerData(MiddlewareMixin):
    """Answers with an explanation, instead of a server error, if a page needs data of a newer release."""

    def process_exception(self, request: HttpRequest, exception: Exception) -> HttpResponse | None:
        if isinstance(exception, NewerDataError):
            return render(request, "newer_data.html", {"problem": exception}, status=409)
        return None
