"""Explains why single sign-on has failed: on the sign-in page, and with the provider's reason in the log.

Anyone can reach these pages, so they name no colleague, and they do not quote what the provider tells only the console.
"""

import logging
from http import HTTPStatus
from typing import Any, Final, NamedTuple
from urllib.parse import parse_qs

import requests
from allauth.account.forms import LoginForm
from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.deprecation import MiddlewareMixin
from django.utils.html import format_html

from exports.support.printable import make_printable, mask

logger = logging.getLogger(__name__)

MAX_QUOTE_LENGTH: Final = 300
ENDPOINTS: Final = ("authorization_endpoint", "token_endpoint", "userinfo_endpoint", "jwks_uri")
REQUIRED_METADATA: Final = ("issuer", *ENDPOINTS)
"""The keys of the discovery document that django-allauth reads without a check."""


class Failure(NamedTuple):
    """What happened, and who can mend it. `quote` has the provider's own words, if the visitor may see them."""

    sentence: str
    advice: str
    status: HTTPStatus = HTTPStatus.FORBIDDEN
    quote: str = ""


UNREACHABLE: Final = Failure(
    "Your identity provider cannot be reached.",
    "Try again in a few minutes. If this continues, ask whoever runs this console to check OIDC_URL and the log.",
    HTTPStatus.SERVICE_UNAVAILABLE,
)
CLIENT_REFUSED: Final = Failure(
    "Your identity provider does not accept this console's credentials.",
    "Ask whoever runs this console to check OIDC_CLIENT_SECRET, which may have expired. Otherwise, OIDC_CLIENT_ID may"
    " be wrong, or the client may not be registered for client_secret_post. The log has the provider's reason.",
    HTTPStatus.SERVICE_UNAVAILABLE,
)
UNUSABLE_RESPONSE: Final = Failure(
    "The console could not complete the sign-in with your identity provider.",
    "Try again. If this continues, ask whoever runs this console to check OIDC_URL and the log, which has the reason.",
    HTTPStatus.SERVICE_UNAVAILABLE,
)
UNENCRYPTED: Final = Failure(
    "Your identity provider asks for an unencrypted connection.",
    "Ask whoever manages the identity provider to publish only https:// addresses. The log names the others.",
    HTTPStatus.SERVICE_UNAVAILABLE,
)
UNKNOWN_STATE: Final = Failure(
    "This sign-in has expired, or was not started in this browser.", "Start again below.", HTTPStatus.BAD_REQUEST
)


class ProviderError(requests.RequestException):
    """The provider's response is an error, or cannot be used. The message holds none of the request's secrets."""

    def __init__(self, failure: Failure, message: str) -> None:
        super().__init__(message)
        self.failure = failure


def check_response(response: requests.Response, **_: Any) -> None:
    """Raise ProviderError unless a response of the provider can be used. This is a response hook of Requests.

    django-allauth's own errors drop the body, or quote it together with any token in it.
    """
    if response.is_redirect:
        return
    document = _read_json_object(response)
    source = f"{response.url} answered {response.status_code}"

    # Some providers report an error with status 200.
    if not response.ok or document.get("error"):
        if "error" in document:
            words = f"{document['error']}: {document.get('error_description', '')}"
        else:
            words = response.headers.get("WWW-Authenticate") or response.text
        message = f"{source}: {mask(words, _list_secrets(response.request))}"
        raise ProviderError(_classify(response, document.get("error")), message)

    if "/.well-known/openid-configuration" in response.url:
        _check_metadata(document, source)
    if not document:
        raise ProviderError(UNUSABLE_RESPONSE, f"{source}, without a JSON object")
    response.headers["Content-Type"] = "application/json"  # django-allauth fails if this header is missing.


def _check_metadata(document: dict[str, Any], source: str) -> None:
    missing = [key for key in REQUIRED_METADATA if not isinstance(document.get(key), str)]
    if missing:
        raise ProviderError(UNUSABLE_RESPONSE, f"{source}, without {', '.join(missing)}")
    if not isinstance(document.get("token_endpoint_auth_methods_supported", []), list):
        raise ProviderError(UNUSABLE_RESPONSE, f"{source}, without a list of authentication methods")
    unencrypted = [f"{key} {document[key]}" for key in ENDPOINTS if not _is_https(document[key])]
    if unencrypted and requires_https():
        raise ProviderError(UNENCRYPTED, f"{source}, with {', '.join(unencrypted)}")


def requires_https() -> bool:
    """Return whether OIDC_URL uses HTTPS, as it must unless the console is only for this machine."""
    return any(_is_https(app["settings"]["server_url"]) for app in _list_apps())


def _is_https(url: str) -> bool:
    return url.lower().startswith("https://")


def _list_apps() -> list[dict[str, Any]]:
    return list(settings.SOCIALACCOUNT_PROVIDERS["openid_connect"]["APPS"])


def _read_json_object(response: requests.Response) -> dict[str, Any]:
    try:
        document = response.json()
    except ValueError:
        return {}
    return document if isinstance(document, dict) else {}


def _list_secrets(request: requests.PreparedRequest) -> list[str]:
    """Return the credentials of a request, which a provider may quote in its error."""
    form = parse_qs(str(request.body or ""))
    _scheme, _, credentials = str(request.headers.get("Authorization", "")).partition(" ")
    client_secrets = [app["secret"] for app in _list_apps()]
    return [*client_secrets, credentials, *form.get("code", ()), *form.get("code_verifier", ())]


def _classify(response: requests.Response, error_code: object) -> Failure:
    if response.status_code >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return UNREACHABLE
    # Only the request for a token is a POST. Providers name its 401 differently, such as `access_denied`.
    is_unauthorized = response.request.method == "POST" and response.status_code == HTTPStatus.UNAUTHORIZED
    if is_unauthorized or error_code in ("invalid_client", "unauthorized_client"):
        return CLIENT_REFUSED
    return UNUSABLE_RESPONSE


def explain_exception(request: HttpRequest, error: Exception) -> HttpResponse:
    """Respond to a failed request from the console to the provider."""
    if isinstance(error, ProviderError):
        return show_failure(request, error.failure, str(error))
    if isinstance(error, requests.ConnectionError | requests.Timeout):
        return show_failure(request, UNREACHABLE, str(error))
    if isinstance(error, requests.RequestException):
        return show_failure(request, UNUSABLE_RESPONSE, f"{type(error).__name__}: {error}")
    # The error's own message can quote a response with tokens.
    return show_failure(request, UNUSABLE_RESPONSE, f"{type(error).__name__}: the response lacks an access token")


def explain_refusal(request: HttpRequest) -> HttpResponse:
    """Respond to a callback without a code. Its `state` must be valid, because anyone can write such a link."""
    words = filter(None, (request.GET.get("error"), request.GET.get("error_description")))
    answer = " ".join(": ".join(words).split())
    failure = Failure(
        "Your identity provider did not sign you in.",
        "Unless you cancelled there yourself, ask whoever manages the identity provider.",
        quote=make_printable(answer, MAX_QUOTE_LENGTH),
    )
    return show_failure(request, failure, answer)


def show_failure(request: HttpRequest, failure: Failure, detail: str = "") -> HttpResponse:
    """Log a failure, and return the sign-in page with its explanation. `detail` goes only to the log."""
    logger.warning("sign_in_failed", extra={"reason": failure.sentence, "detail": make_printable(detail)})
    context = {"failure": failure, "form": LoginForm(request=request)}
    if next_url := request.GET.get("next"):  # The view that receives the form checks it.
        context["redirect_field"] = format_html('<input type="hidden" name="next" value="{}">', next_url)
    return render(request, "account/login.html", context, status=failure.status)


class ExplainProviderErrors(MiddlewareMixin):
    """Explains a failure to fetch the provider's discovery document, which django-allauth handles only at sign-in."""

    def process_exception(self, request: HttpRequest, exception: Exception) -> HttpResponse | None:
        if isinstance(exception, requests.RequestException) and request.path_info.startswith("/admin/account/oidc/"):
            return explain_exception(request, exception)
        return None
