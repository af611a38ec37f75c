"""Limits the size of uploads. Django writes any number of bytes to disk before a view can check who sent them."""

from collections.abc import Callable
from http import HTTPStatus
from typing import Final

from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from exports.contacts.values import MAX_FILE_BYTES

MAX_FORM_BYTES: Final = 32 * 1024 * 1024
"""The size limit of a form with files. A user who may import contacts can send a contact file in addition."""


def limit_uploads(get_response: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Return middleware that rejects an oversized multipart request without reading its body."""

    def middleware(request: HttpRequest) -> HttpResponse:
        if request.content_type == "multipart/form-data" and _is_too_large(request):
            message = _("The upload is too large, or your session has ended.")
            return HttpResponse(message, "text/plain; charset=utf-8", status=HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
        return get_response(request)

    return middleware


def _is_too_large(request: HttpRequest) -> bool:
    try:
        excess = int(request.headers.get("Content-Length", "")) - MAX_FORM_BYTES
    except ValueError:
        return False  # Django treats the body as empty.
    return excess > 0 and (excess > MAX_FILE_BYTES or not request.user.has_perm("exports.add_contactimport"))
