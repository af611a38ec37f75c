"""Idempotency keys for console forms (I9)."""

import uuid
from uuid import UUID

from django.http import HttpRequest
from django.utils.crypto import salted_hmac

REQUEST_NUMBER = "click"
"""The parameter that says which of several deliberate requests a page is for."""
MAX_REQUEST_NUMBER = 1_000
"""Deliberate requests of one person about one thing in one sign-in; nobody means more."""


def request_id_for(request: HttpRequest, verb: str, subject: object) -> UUID:
    """Return the id of this person's request to do something, the same however often its page is opened (I9).

    Two tabs, the back button, a double click and a retry after a lost answer all carry it, and get the one recorded
    answer. Made from their sign-in, so that nobody else can guess it.
    """
    meant = ":".join((str(request.session.session_key), verb, str(subject), str(_request_number(request))))
    digest = salted_hmac("exports.admin.requests", meant, algorithm="sha256").digest()
    return uuid.UUID(bytes=digest[:16], version=4)


def next_request_query(request: HttpRequest) -> str:
    """Return the query string of the same page for a person who means to ask once more."""
    return f"?{REQUEST_NUMBER}={_request_number(request) + 1}"


def _request_number(request: HttpRequest) -> int:
    number = request.GET.get(REQUEST_NUMBER, "")
    return int(number) if number.isascii() and number.isdigit() and len(number) < len(str(MAX_REQUEST_NUMBER)) else 1
