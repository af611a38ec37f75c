"""Asks a user to confirm their identity before a sensitive change, and keeps what they have entered.

django-allauth stores the interrupted request in the session, and repeats it after the confirmation.
"""

from base64 import urlsafe_b64encode
from typing import Final

from allauth.account.decorators import reauthentication_required
from cryptography.fernet import Fernet, InvalidToken
from django.core.exceptions import BadRequest
from django.http import HttpRequest, QueryDict
from django.utils.http import urlencode

from exports.admin.base.keyed_hashes import make_keyed_hash
from exports.compat.allauth import ReauthenticationRequired

SEALED_FORM: Final = "_sealed_form"
CSRF_TOKEN: Final = "csrfmiddlewaretoken"  # noqa: S105 - a field's name


def has_reauthenticated(request: HttpRequest) -> bool:
    """Return whether the user has confirmed their identity in the last five minutes."""
    try:
        # The decorator is allauth's only public way to ask.
        reauthentication_required(lambda _request: None)(request)
    except ReauthenticationRequired:
        return False
    return True


def require_reauthentication(request: HttpRequest) -> None:
    """Interrupt a request to a `Page` unless the user has just confirmed their identity.

    Call it before the first write, because the whole request is repeated. Uploaded files are not kept.
    """
    if has_reauthenticated(request):
        return

    if request.method == "POST":
        # Sessions are not encrypted, and a form may hold a credential.
        sealed = _get_cipher(request).encrypt(request.POST.urlencode().encode()).decode()
        request.POST = QueryDict(urlencode({SEALED_FORM: sealed, CSRF_TOKEN: request.POST.get(CSRF_TOKEN, "")}))
        # allauth drops the form if its URL has a query. It stores `request.GET` separately.
        request.META["QUERY_STRING"] = ""
    raise ReauthenticationRequired


def restore_form(request: HttpRequest) -> None:
    """Undo what `require_reauthentication()` did to a request that is now being repeated."""
    if SEALED_FORM not in request.POST:
        return

    try:
        request.POST = QueryDict(_get_cipher(request).decrypt(request.POST[SEALED_FORM].encode()))
    except InvalidToken:
        raise BadRequest("The saved form cannot be read. Fill it in again.") from None
    request.META["QUERY_STRING"] = request.GET.urlencode()


def _get_cipher(request: HttpRequest) -> Fernet:
    key = make_keyed_hash("sealed form", f"{request.user.pk} {request.path}")
    return Fernet(urlsafe_b64encode(key))
