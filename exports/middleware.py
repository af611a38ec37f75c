"""What every answer of the web process carries, and who is answered before anything else is asked."""

from collections.abc import Callable
from typing import Final

from django.http import HttpRequest, HttpResponse
from django.urls import Resolver404, resolve

GetResponse = Callable[[HttpRequest], HttpResponse]

POLICY: Final = (
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; "
    "connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'"
)
"""Nothing inline, nothing evaluated, nothing from elsewhere, in no frame (SECURITY: a click-happy page)."""

MONITORING: Final = ("/healthz/", "/metrics")


def content_security_policy(get_response: GetResponse) -> GetResponse:
    """Send the policy with every answer, errors and redirects included; no view can relax it."""

    def middleware(request: HttpRequest) -> HttpResponse:
        response = get_response(request)
        response["Content-Security-Policy"] = POLICY
        return response

    return middleware


def serve_monitoring_early(get_response: GetResponse) -> GetResponse:
    """Answer scrapes and probes before anything asks for their host, session or user.

    Prometheus and load balancers ask each process by its address, which is no host of ours: Django would answer 400.
    """

    def middleware(request: HttpRequest) -> HttpResponse:
        if not request.path_info.startswith(MONITORING):
            return get_response(request)
        try:
            view, args, kwargs = resolve(request.path_info)
        except Resolver404:
            return get_response(request)
        answer: HttpResponse = view(request, *args, **kwargs)
        return answer

    return middleware
