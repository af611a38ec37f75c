"""Idempotency keys for console forms (invariant I9)."""

from functools import cached_property
from urllib.parse import urlencode
from uuid import UUID, uuid4, uuid5

from django.http import HttpRequest

from exports.access import actor_name
from exports.admin.base.keyed_hashes import make_keyed_hash
from exports.queries.exports import as_uuid

REQUEST_NUMBER = "request"
"""The name of the query parameter that holds a console page's request number.

Submissions with the same number count as one request. A different number starts a new request.
"""
MAX_REQUEST_NUMBER_DIGITS = 3
FORM_PARAMETER = "form"
"""The query parameter with a form's request ID. With it, Back and reload return to that form, and not to a new one."""


class SingleUseFormMixin:
    """For a page whose form adds at most one record, even if it is edited and submitted again.

    The form has the action `form_url`, the attribute `data-address`, and the hidden input `request_id`.
    """

    request: HttpRequest

    @cached_property
    def request_id(self) -> UUID:
        sent = self.request.POST.get("request_id") or self.request.GET.get(FORM_PARAMETER, "")
        return as_uuid(sent) or uuid4()

    @property
    def new_record_id(self) -> UUID:
        """The ID of this form's record. A colleague who is sent the page's URL gets a form of their own."""
        return uuid5(self.request_id, actor_name(self.request.user))

    @property
    def form_url(self) -> str:
        query = self.request.GET.dict() | {FORM_PARAMETER: str(self.request_id)}
        return f"{self.request.path}?{urlencode(query)}"


def request_id_for(request: HttpRequest, action: str, subject: object) -> UUID:
    """Return the idempotency key for a console action (invariant I9).

    A user gets the same key each time they open the action's page. A second tab, a double click and a retry
    therefore count as one request. The key is derived from the session, so other users cannot guess it.

    Args:
        subject: The object that the action applies to. Its string form is part of the key.
    """
    key = f"{request.session.session_key}:{action}:{subject}:{_request_number(request)}"
    digest = make_keyed_hash(__name__, key)
    return UUID(bytes=digest[:16], version=4)


def next_request_query(request: HttpRequest) -> str:
    """Return the query string that opens the same page with a new idempotency key."""
    return f"?{REQUEST_NUMBER}={_request_number(request) + 1}"


def _request_number(request: HttpRequest) -> int:
    number = request.GET.get(REQUEST_NUMBER, "")
    if number.isascii() and number.isdigit() and len(number) <= MAX_REQUEST_NUMBER_DIGITS:
        return int(number)
    return 1
