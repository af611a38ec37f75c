"""The callback of single sign-on, which checks what the provider says as OpenID Connect Core requires.

django-allauth's own callback needs no ID token, and does not compare its subject with UserInfo's. It can verify a
signature, but then refuses a token without a key ID, one that is signed with the client secret, and one from a
provider whose clock is a second ahead.
"""

from typing import Annotated, Any, Final

import jwt
from allauth.socialaccount.adapter import get_adapter
from allauth.socialaccount.models import SocialApp, SocialLogin, SocialToken
from allauth.socialaccount.providers.oauth2.views import OAuth2CallbackView
from allauth.socialaccount.providers.openid_connect.views import OpenIDConnectOAuth2Adapter
from django.contrib.auth.decorators import login_not_required
from django.http import Http404, HttpRequest, HttpResponse
from pydantic import BaseModel, ConfigDict, Field, ValidationError

from exports.admin.team.sso_failures import UNUSABLE_RESPONSE, ProviderError

MAX_CLOCK_SKEW_SECONDS: Final = 60
MAX_SUBJECT_LENGTH: Final = 191  # That of django-allauth's column.

_SECRET_ALGORITHMS: Final = ("HS256", "HS384", "HS512")
_PUBLIC_KEY_ALGORITHMS: Final = (
    *("RS256", "RS384", "RS512"),
    *("PS256", "PS384", "PS512"),
    *("ES256", "ES384", "ES512"),
    "EdDSA",
)

Text = Annotated[str, Field(pattern=r"^[^\x00]*$")]  # PostgreSQL cannot store NUL.


class Claims(BaseModel):
    """What we keep of an ID token, or of UserInfo."""

    model_config = ConfigDict(coerce_numbers_to_str=True)

    sub: Text = Field(min_length=1, max_length=MAX_SUBJECT_LENGTH)
    iss: Text = ""
    sid: Text | None = None
    """The provider's session, which its request to sign out names."""
    email: Text | None = None
    email_verified: bool | None = None
    xms_edov: bool | None = None
    """Entra's optional claim that the owner of the address's domain is verified."""
    hd: Text | None = None
    """The domain of the Google Workspace that manages the account."""


class _Tokens(BaseModel):
    access_token: str = Field(pattern=r"^[ -~]+$")
    id_token: str


class _KeySet(BaseModel):
    keys: list[dict[str, Any]]


class _CheckingAdapter(OpenIDConnectOAuth2Adapter):
    def parse_token(self, data: dict[str, Any]) -> SocialToken:
        """Ignore the token's expiry, because it is used at once and not stored."""
        return SocialToken(token=_parse(_Tokens, data, "The token response").access_token)

    def complete_login(self, request: HttpRequest, app: SocialApp, token: SocialToken, **kwargs: Any) -> SocialLogin:
        id_token = kwargs["response"]["id_token"]
        claims = _parse(Claims, self._verify(id_token, app), "The ID token")
        authorization = {"Authorization": f"Bearer {token.token}"}
        userinfo = _parse(Claims, _fetch(self.profile_url, authorization), "UserInfo")
        if userinfo.sub != claims.sub:
            raise ProviderError(UNUSABLE_RESPONSE, "UserInfo and the ID token are about different subjects")

        data = {"id_token": claims.model_dump(exclude_none=True), "userinfo": userinfo.model_dump(exclude_none=True)}
        provider = self.get_provider()  # type: ignore[no-untyped-call]
        login: SocialLogin = provider.sociallogin_from_response(request, data)
        login.state["id_token"] = id_token
        return login

    def _verify(self, id_token: str, app: SocialApp) -> dict[str, Any]:
        """Return the claims of an ID token whose signature, issuer, audience and times are right."""
        try:
            header = jwt.get_unverified_header(id_token)
            return jwt.decode(
                id_token,
                self._find_key(header, app),
                algorithms=[header["alg"]],
                issuer=self.openid_config["issuer"],
                audience=app.client_id,
                leeway=MAX_CLOCK_SKEW_SECONDS,
                options={"require": ["exp"], "verify_sub": False},  # Some providers send the subject as a number.
            )
        except jwt.PyJWTError as error:
            raise ProviderError(UNUSABLE_RESPONSE, f"The ID token is not valid: {error}") from error

    def _find_key(self, header: dict[str, Any], app: SocialApp) -> jwt.PyJWK | jwt.Key:
        algorithm = header.get("alg")
        if algorithm in _SECRET_ALGORITHMS:
            return jwt.Key.load(app.secret, algorithm)
        if algorithm not in _PUBLIC_KEY_ALGORITHMS:
            raise jwt.InvalidAlgorithmError(f"its algorithm is {algorithm}")

        published = _parse(_KeySet, _fetch(self.openid_config["jwks_uri"], {}), "The key set")
        for key in published.keys:
            # A provider with only one signing key need not name it.
            if key.get("use", "sig") == "sig" and header.get("kid") in (None, key.get("kid")):
                return jwt.PyJWK(key, algorithm)
        raise jwt.InvalidKeyError("the provider does not publish its key")


def _fetch(url: str, headers: dict[str, str]) -> object:
    with get_adapter().get_requests_session() as session:  # type: ignore[no-untyped-call]
        return session.get(url, headers=headers).json()


def _parse[Document: BaseModel](model: type[Document], data: object, source: str) -> Document:
    try:
        return model.model_validate(data)
    except ValidationError as error:
        # The error's own message quotes the input, which may hold a token.
        problems = [f"{'.'.join(map(str, problem['loc']))}: {problem['msg']}" for problem in error.errors()]
        raise ProviderError(UNUSABLE_RESPONSE, f"{source} cannot be used. {'; '.join(problems)}") from None


@login_not_required
def callback_view(request: HttpRequest, provider_id: str) -> HttpResponse:
    adapter = _CheckingAdapter(request, provider_id)
    try:
        adapter.get_provider()  # type: ignore[no-untyped-call]
    except SocialApp.DoesNotExist:
        raise Http404 from None
    response: HttpResponse = OAuth2CallbackView.adapter_view(adapter)(request)  # type: ignore[no-untyped-call]
    return response
