"""Notices a form that was filled in for a state of the records that no longer holds.

A page renders a digest of that state with components/shown_state.html, and the form posts it back. This prevents
accidents, such as an old tab that enables a schedule again. It takes no lock, and a form without a digest passes.
"""

from enum import Enum, auto
from typing import Final

from django.contrib import messages
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect

from exports.admin.base.keyed_hashes import make_keyed_hash

STALE_FORM: Final = (
    "The form was not applied, because the records have changed since you opened it. This page shows them as they are "
    "now. If you submitted the form twice, your change may already be there."
)


class StaleGuard(Enum):
    """What keeps a page's form from acting on records that have changed since it was opened."""

    STATE = auto()
    """`FormPage` or `BulkView` refuses the form if the result of `read_state()` has changed."""
    CUSTOM = auto()
    """The page or its action has a check of its own, which a comment names."""
    NONE = auto()
    """The form means the same however old it is: for example, it adds a record or removes the one that it names."""


def get_shown_digest(request: HttpRequest, state: object) -> str:
    """Return the digest for a page's form. A form that comes back, as with an error, keeps the one that it had.

    `state` must have the same `repr()` in every process, so it cannot contain a set.
    """
    return request.POST.get("shown_state") or make_digest(state)


def is_stale(request: HttpRequest, state: object) -> bool:
    return get_shown_digest(request, state) != make_digest(state)


def refuse_stale_form(request: HttpRequest, url: str) -> HttpResponse:
    """Send the user to `url`, which must show what has changed."""
    messages.warning(request, STALE_FORM)
    return HttpResponseRedirect(url)


def make_digest(state: object) -> str:
    return make_keyed_hash(__name__, repr(state)).hex()
