"""Asks a user to confirm their identity before a sensitive change, and keeps what they have entered.

django-allauth can repeat an interrupted request, but it keeps only one per session, in plain text.
Confirming in one tab would then submit another tab's form. So each form is saved here, under the
unique URL to which its own prompt redirects.
"""

import json
from base64 import urlsafe_b64encode
from collections.abc import Callable
from typing import Final, NamedTuple
from uuid import uuid4

from allauth.account.decorators import reauthentication_required
from allauth.core.exceptions import ImmediateHttpResponse
from cryptography.fernet import Fernet, InvalidToken
from django.contrib import messages
from django.contrib.auth.views import redirect_to_login
from django.http import HttpRequest, HttpResponse, QueryDict

from exports.admin.base.keyed_hashes import make_keyed_hash
from exports.compat.allauth import ReauthenticationRequired

SAVED_FORMS: Final = "saved_forms"
"""The session key of the encrypted forms, oldest first."""
MAX_SAVED_FORMS: Final = 20
FRAGMENT_PREFIX: Final = "#saved-form-"

Handler = Callable[[HttpRequest], HttpResponse]


class SavedForm(NamedTuple):
    path: str
    path_info: str
    query: str
    fields: str


def has_reauthenticated(request: HttpRequest) -> bool:
    """Return whether the user has confirmed their identity in the last five minutes."""
    try:
        # The decorator is allauth's only public way to ask.
        reauthentication_required(lambda _request: None)(request)
    except ReauthenticationRequired:
        return False
    return True


def require_reauthentication(request: HttpRequest, *, keep_form: bool = True) -> None:
    """Interrupt a request unless the user has just confirmed their identity.

    Call it before the first write, because the whole request is repeated. Uploaded files are not kept.
    Without `keep_form`, the user only returns to the page.
    """
    if has_reauthenticated(request):
        return

    next_url = request.get_full_path()
    if keep_form and request.method == "POST":
        next_url += f"{FRAGMENT_PREFIX}{uuid4().hex}"
        _save_form(request, next_url)
    # This page passes a user who has a second factor on to the prompt for it.
    raise ImmediateHttpResponse(redirect_to_login(next_url, "account_reauthenticate"))


def submit_saved_forms(get_response: Handler) -> Handler:
    """Return middleware that submits a saved form when its prompt has been answered.

    It must be the last middleware, because whatever follows it handles the request twice.
    """

    def middleware(request: HttpRequest) -> HttpResponse:
        response = get_response(request)
        next_url = response.headers.get("Location", "")
        if request.method != "POST" or FRAGMENT_PREFIX not in next_url:
            return response

        form = _take_form(request, next_url)
        if form is None:
            messages.warning(request, "Nothing was done now. The form was already submitted, or is no longer kept.")
            return response

        # The form's page checks the user's permissions and identity again.
        request.path = form.path
        request.path_info = form.path_info
        request.META["QUERY_STRING"] = form.query
        request.GET = QueryDict(form.query)
        request.POST = QueryDict(form.fields)
        return get_response(request)

    return middleware


def _save_form(request: HttpRequest, next_url: str) -> None:
    form = SavedForm(request.path, request.path_info, request.GET.urlencode(), request.POST.urlencode())
    forms = request.session.get(SAVED_FORMS, {})
    # Sessions are not encrypted, and a form may hold a credential.
    forms[next_url] = _get_cipher(request).encrypt(json.dumps(form).encode()).decode()

    if len(forms) > MAX_SAVED_FORMS:
        oldest = next(iter(forms))
        del forms[oldest]
    request.session[SAVED_FORMS] = forms


def _take_form(request: HttpRequest, next_url: str) -> SavedForm | None:
    """Remove a form from the session and return it, or None if it is missing or unreadable."""
    forms = request.session.get(SAVED_FORMS, {})
    if next_url not in forms:
        return None
    encrypted = forms.pop(next_url)
    request.session[SAVED_FORMS] = forms

    try:
        decrypted = _get_cipher(request).decrypt(encrypted)
    except InvalidToken:  # The secret key was rotated.
        return None
    return SavedForm(*json.loads(decrypted))


def _get_cipher(request: HttpRequest) -> Fernet:
    key = make_keyed_hash("saved form", str(request.user.pk))
    return Fernet(urlsafe_b64encode(key))
