"""What the console accepts from an identity provider. The provider is a mock whose every response can be changed."""

import json
import ssl
import time
from contextlib import ExitStack
from functools import cache
from urllib.parse import parse_qs, urlsplit

import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import rsa

from config.dev.demo.receivers import WebhookReceiver
from config.env import Environment
from tests.support.console.pages import text_of
from tests.support.http_mocks import QuietHandler, get_origin
from tests.support.roles import RoleClient
from tests.support.servers.tls import make_private_certificates

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api"]),
    pytest.mark.usefixtures("administrator"),
]

ADA = {"email": "ada@example.com", "email_verified": True}
SECRET = "s" * 32
GOOGLE = "https://accounts.google.com"  # Only a claim. Every request goes to the mock.
UNUSABLE = "could not complete the sign-in"


@cache
def get_key(_name):
    return rsa.generate_private_key(65537, 2048)


class Provider:
    """`url` has TLS if a certificate is given. `plain_url` never has, and serves the same paths."""

    def __init__(self, servers, settings, certificate=None):
        self.metadata = {}
        self.id_token = {"sub": "7", **ADA}
        self.signing = {"key": get_key("published"), "algorithm": "RS256", "headers": {"kid": "1"}}
        self.userinfo = {"sub": "7", **ADA}
        self.tokens = {}
        self.token_headers = {"Content-Type": "application/json"}
        self.secret_receivers = []
        provider = self

        class Handler(QuietHandler):
            def do_GET(self):  # noqa: N802
                documents = {"/userinfo": provider.userinfo, "/keys": provider.keys}
                self.reply(200, json.dumps(documents.get(self.path, provider.describe())).encode())

            def do_POST(self):  # noqa: N802
                assert parse_qs(self.read_body().decode())["client_secret"] == [SECRET]
                provider.secret_receivers.append("https" if isinstance(self.request, ssl.SSLSocket) else "http")
                if self.path == "/moved":
                    self.reply(307, headers={"Location": f"{provider.plain_url}/token"})
                else:
                    self.reply(200, json.dumps(provider.issue()).encode(), provider.token_headers)

        front = WebhookReceiver(Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            front.socket = context.wrap_socket(front.socket, server_side=True)
        self.url = self.issuer = get_origin(servers.enter_context(front), "https" if certificate else "http")
        self.plain_url = get_origin(servers.enter_context(WebhookReceiver(Handler))) if certificate else self.url
        published = jwt.algorithms.RSAAlgorithm.to_jwk(get_key("published").public_key(), as_dict=True)
        self.keys = {"keys": [published | {"kid": "1"}]}
        environment = Environment.model_construct(
            oidc_url=self.url, oidc_client_id="console", oidc_client_secret=SECRET
        )
        settings.SOCIALACCOUNT_PROVIDERS = {"openid_connect": {"APPS": environment.identity_providers}}

    def describe(self):
        return {
            "issuer": self.issuer,
            "authorization_endpoint": f"{self.url}/authorize",
            "token_endpoint": f"{self.url}/token",
            "userinfo_endpoint": f"{self.url}/userinfo",
            "jwks_uri": f"{self.url}/keys",
            **self.metadata,
        }

    def issue(self):
        now = int(time.time())
        claims = {"iss": self.issuer, "aud": "console", "iat": now, "exp": now + 300, **self.id_token}
        key, algorithm, headers = self.signing.values()
        id_token = jwt.encode(claims, key and jwt.Key.load(key, algorithm), algorithm, headers)
        tokens = {"access_token": "a", "expires_in": 300, "id_token": id_token}
        return {name: value for name, value in (tokens | self.tokens).items() if value is not None}

    def sign_in(self):
        client = RoleClient()
        started = client.get("/admin/account/oidc/company/login/")
        if started.status_code != 302:
            return started
        (state,) = parse_qs(urlsplit(started["Location"]).query)["state"]
        return client.get("/admin/account/oidc/company/login/callback/", {"code": "c", "state": state})


@pytest.fixture
def provider(settings):
    with ExitStack() as servers:
        yield Provider(servers, settings)


@pytest.fixture
def https_provider(settings, tmp_path, monkeypatch):
    certificates = make_private_certificates(tmp_path)
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(certificates.authority))
    monkeypatch.setattr(ssl, "VERIFY_X509_STRICT", 0)  # The certificate has no authority key identifier.
    monkeypatch.setattr("urllib3.util.ssl_.VERIFY_X509_STRICT", 0)
    with ExitStack() as servers:
        yield Provider(servers, settings, certificates.server)


def assert_signed_in(response):
    assert "_auth_user_id" in response.client.session, text_of(response)


def assert_refused(response, reason):
    assert "_auth_user_id" not in response.client.session
    assert reason in text_of(response)


def test_https_provider_signs_in(https_provider):
    assert_signed_in(https_provider.sign_in())


@pytest.mark.parametrize("endpoint", ["token_endpoint", "userinfo_endpoint", "authorization_endpoint", "jwks_uri"])
def test_https_provider_cannot_advertise_an_http_endpoint(https_provider, endpoint):
    advertised = https_provider.describe()[endpoint]
    https_provider.metadata[endpoint] = advertised.replace(https_provider.url, https_provider.plain_url)

    assert_refused(https_provider.sign_in(), "asks for an unencrypted connection")
    assert https_provider.secret_receivers == []


def test_secret_does_not_follow_a_redirect_to_http(https_provider):
    https_provider.metadata["token_endpoint"] = f"{https_provider.url}/moved"

    assert_refused(https_provider.sign_in(), UNUSABLE)
    assert https_provider.secret_receivers == ["https"]


def test_address_that_is_only_in_the_id_token_is_used(provider, settings):
    settings.OIDC_TRUSTED_DOMAINS = ("example.com",)
    provider.userinfo = {"sub": "7", "name": "Ada"}

    provider.id_token = {"sub": "7", "email": ADA["email"], "xms_edov": False}
    assert_refused(provider.sign_in(), "did not send a verified email address")

    provider.id_token["xms_edov"] = True
    assert_signed_in(provider.sign_in())


def test_verification_of_one_address_does_not_count_for_another(provider):
    provider.id_token["email"] = "eve@example.com"
    del provider.userinfo["email_verified"]

    assert_refused(provider.sign_in(), "No active account matches")


@pytest.mark.parametrize(
    ("part", "change"),
    [
        ("id_token", {"sub": "8"}),
        ("id_token", {"aud": "another client"}),
        ("id_token", {"exp": 1}),
        ("tokens", {"id_token": None}),
        ("tokens", {"id_token": "a.b.c"}),
        ("tokens", {"id_token": 7}),
        ("tokens", {"access_token": "“a”"}),
        ("userinfo", {"sub": None}),
        ("userinfo", {"email": [ADA["email"]]}),
        ("userinfo", {"email": "ada\0@example.com"}),
        ("keys", {"keys": None}),
        ("keys", {"keys": [{"kid": "1", "kty": "RSA"}]}),
        ("metadata", {"token_endpoint": 7}),
        ("metadata", {"token_endpoint_auth_methods_supported": None}),
        ("signing", {"headers": {"kid": "2"}}),
        ("signing", {"key": None, "algorithm": "none"}),
        ("signing", {"key": "another secret" * 3, "algorithm": "HS256"}),
    ],
    ids=str,
)
def test_unusable_response_is_refused_and_explained(provider, part, change):
    getattr(provider, part).update(change)

    assert_refused(provider.sign_in(), UNUSABLE)


def test_token_that_is_signed_with_another_key_is_refused(provider):
    provider.signing["key"] = get_key("unpublished")

    assert_refused(provider.sign_in(), UNUSABLE)


@pytest.mark.parametrize(
    ("part", "change"),
    [
        ("tokens", {"expires_in": "299.5"}),
        ("userinfo", {"sub": 7, "name": ["Ada"], "email_verified": "true"}),
        ("signing", {"headers": None}),
        ("signing", {"algorithm": "PS256"}),
        ("signing", {"key": SECRET, "algorithm": "HS256"}),
    ],
    ids=str,
)
def test_unusual_response_signs_in(provider, part, change):
    getattr(provider, part).update(change)

    assert_signed_in(provider.sign_in())


def test_token_response_needs_no_content_type(provider):
    provider.token_headers = {}

    assert_signed_in(provider.sign_in())


def test_clock_of_the_provider_may_be_ahead(provider):
    provider.id_token["iat"] = provider.id_token["nbf"] = int(time.time()) + 45

    assert_signed_in(provider.sign_in())


def test_google_account_is_linked_only_if_google_manages_its_address(provider, settings):
    settings.OIDC_TRUSTED_DOMAINS = ("example.com",)
    provider.issuer = GOOGLE
    assert_refused(provider.sign_in(), "Google cannot confirm")

    provider.id_token["hd"] = "example.com"
    assert_signed_in(provider.sign_in())


def test_gmail_account_is_linked(provider, administrator):
    provider.issuer = GOOGLE
    administrator.email = provider.userinfo["email"] = "ada@gmail.com"
    administrator.save()

    assert_signed_in(provider.sign_in())
