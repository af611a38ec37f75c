"""Middleware for the query string, the proxy's headers, monitoring, and errors that any request can meet."""

import logging
from collections.abc import Callable
from typing import Final

from django.conf import settings
from django.http import HttpRequest, HttpResponse, JsonResponse, QueryDict
from django.shortcuts import render
from django.urls import Resolver404, resolve
from django.utils.deprecation import MiddlewareMixin

from exports.conf import get_settings
from exports.errors import NewerDataError, NoSpaceError

logger = logging.getLogger(__name__)

GetResponse = Callable[[HttpRequest], HttpResponse]

MONITORING_PATHS: Final = ("/healthz/", "/metrics")
BODY_ERROR: Final = "exports.body_error"
"""The key in `request.META` under which the server passes the NoSpaceError that kept it from storing the body."""
PROXY_ADVICE: Final = (
    "The reverse proxy did not say that this request came over HTTPS. It must send the header "
    "X-Forwarded-Proto: https, and pass on the Host header. The installation guide has an example."
)


def read_query_as_utf_8(get_response: GetResponse) -> GetResponse:
    """Keep the body's charset away from the query string, to which Django would apply it too."""

    def middleware(request: HttpRequest) -> HttpResponse:
        if request.encoding:
            request.GET = QueryDict(request.META.get("QUERY_STRING", "").encode("latin-1"))  # WSGI's form of bytes
        return get_response(request)

    return middleware


def explain_proxy_headers(get_response: GetResponse) -> GetResponse:
    """Answer with advice instead of a redirect to HTTPS that would lead to the same redirect again."""

    def middleware(request: HttpRequest) -> HttpResponse:
        if not settings.SECURE_SSL_REDIRECT or request.is_secure() or request.path_info.startswith(MONITORING_PATHS):
            return get_response(request)
        if not _is_scheme_hidden(request):
            return get_response(request)
        request.get_host()  # Whoever opens the address in WEB_BIND uses no proxy, and needs the page of this error.
        logger.warning("proxy_header_missing", extra={"detail": PROXY_ADVICE})
        return HttpResponse(PROXY_ADVICE, "text/plain; charset=utf-8", status=400)

    return middleware


def _is_scheme_hidden(request: HttpRequest) -> bool:
    """Return whether a request that seems to be plain HTTP came through a proxy that may have received HTTPS."""
    if "Sec-Fetch-Mode" in request.headers:  # Browsers send this only over HTTPS, and to loopback.
        return True
    if "X-Forwarded-Proto" in request.headers:
        return False
    return get_settings().proxy_count > 0 or "X-Forwarded-For" in request.headers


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


class ExplainNoSpace(MiddlewareMixin):
    """Refuses a request whose body could not be stored: with 429 if a retry can succeed, and otherwise with 413."""

    def process_request(self, request: HttpRequest) -> HttpResponse | None:
        return self.process_exception(request, request.META.get(BODY_ERROR))

    def process_exception(self, request: HttpRequest, exception: Exception | None) -> HttpResponse | None:
        if not isinstance(exception, NoSpaceError):
            return None

        if exception.is_permanent:
            status, code = 413, "TooLarge"
            headers = {}
        else:
            status, code = 429, "Throttled"
            headers = {"Retry-After": "60"}

        if request.path_info.startswith("/api/"):
            return JsonResponse({"code": code, "detail": str(exception)}, status=status, headers=headers)
        return HttpResponse(str(exception), "text/plain; charset=utf-8", status=status, headers=headers)
