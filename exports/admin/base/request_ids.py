"""Idempotency keys for console forms (invariant I9)."""

from uuid import UUID

from django.http import HttpRequest

from exports.admin.base.keyed_hashes import make_keyed_hash

REQUEST_NUMBER = "request"
"""The name of the query parameter that holds a console page's request number.

Submissions with the same number count as one request. A different number starts a new request.
"""
MAX_REQUEST_NUMBER_DIGITS = 3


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
