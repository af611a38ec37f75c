"""Middleware for the Content Security Policy and the monitoring endpoints."""

from collections.abc import Callable
from typing import Final

from django.http import HttpRequest, HttpResponse
from django.urls import Resolver404, resolve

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
