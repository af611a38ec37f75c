"""Middleware that limits the size of request bodies.

The limit is needed because a request body may be parsed before the view has authenticated the sender.
"""

from collections.abc import Callable
from http import HTTPStatus
from typing import Final

from django.http import HttpRequest, HttpResponse

from exports.contacts.values import MAX_FILE_BYTES

MAX_ACCOUNT_BYTES: Final = 16 * 1024
"""The maximum size of a request to the sign-in and account pages.

These pages use libraries that parse submitted URLs, such as `next` and a passkey's origin. The parser takes
quadratic time on a host name made of Unicode combining marks, and holds the GIL throughout.
"""
MAX_ANONYMOUS_BYTES: Final = 64 * 1024
"""The maximum size of a body that is received from a sender who has not been authenticated."""
MAX_FORM_BYTES: Final = 32 * 1024 * 1024
"""The maximum request size for a form with file uploads, unless the user may import contacts."""


def get_max_bytes(*, may_import: bool) -> int:
    """Return the size limit for a sender's request, which also applies to all their unfinished requests together."""
    if may_import:
        return MAX_FORM_BYTES + MAX_FILE_BYTES
    return MAX_FORM_BYTES


def limit_request_size(get_response: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Return middleware that rejects an oversized request without reading its body."""

    def middleware(request: HttpRequest) -> HttpResponse:
        if _is_too_large(request):
            message = "Nothing was done. The request is too large, or your session has ended."
            return HttpResponse(message, "text/plain; charset=utf-8", status=HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
        return get_response(request)

    return middleware


def _is_too_large(request: HttpRequest) -> bool:
    try:
        size = int(request.headers.get("Content-Length", ""))
    except ValueError:
        return False  # Django treats the body as empty.
    if request.path_info.startswith("/admin/account/"):
        return size > MAX_ACCOUNT_BYTES
    if size <= MAX_ANONYMOUS_BYTES or request.path_info.startswith("/api/"):
        return False  # The API authenticates its clients before it reads a body.
    if not request.user.is_authenticated:
        return True
    if request.content_type != "multipart/form-data" or size <= MAX_FORM_BYTES:
        return False
    return size > get_max_bytes(may_import=request.user.has_perm("exports.add_contactimport"))
