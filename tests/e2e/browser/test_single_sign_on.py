"""Single sign-on in a browser: a link holds only for its issuer, and every failure says why and who can mend it."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from allauth.socialaccount.models import SocialAccount
from django.contrib.auth import SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.backends.db import SessionStore

from config.env import Environment
from exports.models import Tenant
from tests.support.browser.tab import BrowserTab
from tests.support.console.pages import signed_in
from tests.support.constants import ALIASES, PASSWORD
from tests.support.factories import UserFactory
from tests.support.identity_provider import (
    CLIENT_SECRET,
    EXPIRED,
    NOT_ASSIGNED,
    Fault,
    IdentityProvider,
    run_identity_provider,
)

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CALLBACK = "/admin/account/oidc/company/login/callback/"
OpenTab = Callable[..., BrowserTab]


def configure(settings: Any, url: str, client_id: str = "console", secret: str = CLIENT_SECRET) -> None:
    environment = Environment.model_construct(oidc_url=url, oidc_client_id=client_id, oidc_client_secret=secret)
    settings.SOCIALACCOUNT_PROVIDERS = {"openid_connect": {"APPS": environment.identity_providers}}


@pytest.fixture
def ann(tenant: Tenant) -> User:
    return UserFactory.create(tenants=[tenant], role="Export operators", username="ann", email="ann@example.com")


@pytest.fixture
def provider(settings: Any, tmp_path: Path, ann: User) -> Iterator[IdentityProvider]:
    """Run the configured provider, at which Ann has the subject 7."""
    with run_identity_provider(tmp_path / "provider.log") as provider:
        provider.add_user("7", ann.email)
        configure(settings, provider.url)
        yield provider


@pytest.fixture
def other_provider(tmp_path: Path) -> Iterator[IdentityProvider]:
    with run_identity_provider(tmp_path / "other.log") as provider:
        yield provider


def start(tab: BrowserTab, query: str = "") -> BrowserTab:
    # The provider's page loads a style sheet from the internet.
    tab.context.route("https://**", lambda route: route.abort())
    tab.open(f"/admin/account/login/{query}").get_by_role("link", name="Sign in with your company account").click()
    tab.page.wait_for_load_state()
    return tab


def authorize(tab: BrowserTab, subject: str) -> BrowserTab:
    tab.page.locator("input[name=sub]").first.fill(subject)
    tab.page.get_by_role("button", name="Authorize", exact=True).click()
    tab.page.wait_for_url("**/admin/**")
    return tab


def find_signed_in(tab: BrowserTab) -> User | None:
    cookies = {cookie["name"]: cookie["value"] for cookie in tab.context.cookies()}
    user_id = SessionStore(cookies.get("sessionid")).get(SESSION_KEY)
    return User.objects.get(id=user_id) if user_id else None


def read_failure(tab: BrowserTab) -> str:
    text = tab.page.get_by_role("alert").inner_text()
    tab.check_accessibility("single-sign-on-failed")
    assert find_signed_in(tab) is None
    return text


def read_logged_detail(caplog: pytest.LogCaptureFixture) -> str:
    (record,) = (record for record in caplog.records if record.msg == "sign_in_failed")
    return str(vars(record)["detail"])


@pytest.mark.soak
def test_stranger_with_the_same_subject_at_another_issuer_is_rejected(
    open_tab: OpenTab, settings: Any, ann: User, provider: IdentityProvider, other_provider: IdentityProvider
) -> None:
    assert find_signed_in(authorize(start(open_tab(None)), "7")) == ann
    other_provider.add_user("7", "eve@example.net")
    configure(settings, other_provider.url)

    for _attempt in range(2):  # The first must leave nothing that admits the second.
        assert "No active account matches your email address" in read_failure(authorize(start(open_tab(None)), "7"))

    assert "eve@" not in str(SocialAccount.objects.get().extra_data)
    provider.add_user("7", "renamed@example.com")  # Only the link can admit her now.
    configure(settings, provider.url)
    assert find_signed_in(authorize(start(open_tab(None)), "7")) == ann


@pytest.mark.soak
@pytest.mark.usefixtures("provider")
@pytest.mark.parametrize(("anns_subject", "bobs_subject"), [("7", "8"), ("8", "7")])
def test_team_moves_to_another_provider_by_email_address(
    open_tab: OpenTab,
    settings: Any,
    tenant: Tenant,
    ann: User,
    other_provider: IdentityProvider,
    *,
    anns_subject: str,
    bobs_subject: str,
) -> None:
    bob = UserFactory.create(tenants=[tenant], email="bob@example.com", is_superuser=True)
    authorize(start(open_tab(None)), "7")
    other_provider.add_user(anns_subject, ann.email)
    other_provider.add_user(bobs_subject, bob.email)
    other_provider.add_user("9", ann.email)
    configure(settings, other_provider.url)

    assert find_signed_in(authorize(start(open_tab(None)), bobs_subject)) == bob
    assert find_signed_in(authorize(start(open_tab(None)), anns_subject)) == ann

    assert "linked to a different company account" in read_failure(authorize(start(open_tab(None)), "9"))
    assert f"Linked at {other_provider.issuer}" in open_member_page(open_tab(bob), ann)
    assert SocialAccount.objects.count() == 2


def open_member_page(tab: BrowserTab, member: User) -> str:
    tab.open(f"/admin/team/{member.id}/")
    return tab.text()


@pytest.mark.soak_except("expired_secret-*", "refuses_userinfo-*", "other_issuer-*", "maintenance-*", "web_page-*")
@pytest.mark.parametrize(
    ("fault", "shown", "logged"),
    [
        (Fault.EXPIRED_SECRET, "check OIDC_CLIENT_SECRET", f"401: invalid_client: {EXPIRED}"),
        (Fault.ERROR_WITH_STATUS_200, "could not complete the sign-in", "200: bad_client_secret"),
        (Fault.QUOTES_REQUEST, "could not complete the sign-in", "invalid_grant: Not valid: … … …"),
        (Fault.REFUSES_USERINFO, "could not complete the sign-in", 'error="invalid_token", error_description="…"'),
        (Fault.OTHER_ISSUER, "could not complete the sign-in", "Invalid issuer"),
        (Fault.MAINTENANCE, "cannot be reached", "503: Back soon"),
        (Fault.WEB_PAGE, "check OIDC_URL", "200, without issuer"),
    ],
)
def test_failure_after_the_callback_is_explained_and_its_reason_is_logged(
    open_tab: OpenTab,
    provider: IdentityProvider,
    caplog: pytest.LogCaptureFixture,
    *,
    fault: Fault,
    shown: str,
    logged: str,
) -> None:
    tab = start(open_tab(None))
    callback = tab.context.request.post(tab.page.url, form={"sub": "7"}, max_redirects=0).headers["location"]
    provider.set_fault(fault)

    tab.open(callback)

    assert shown in read_failure(tab)
    assert logged in read_logged_detail(caplog)
    assert logged not in tab.text()


def test_refusal_quotes_the_provider_as_short_plain_text(
    open_tab: OpenTab, provider: IdentityProvider, caplog: pytest.LogCaptureFixture
) -> None:
    provider.set_fault(Fault.NOT_ASSIGNED)

    failure = read_failure(start(open_tab(None)))

    assert f"The provider's own words: “access_denied: {NOT_ASSIGNED}" in failure
    assert "…”" in failure
    assert NOT_ASSIGNED in read_logged_detail(caplog)


@pytest.mark.soak_except("&state=forged")
@pytest.mark.usefixtures("provider")
@pytest.mark.parametrize("state", ["", "&state=forged"])
def test_forged_refusal_is_neither_shown_nor_logged(
    open_tab: OpenTab, caplog: pytest.LogCaptureFixture, state: str
) -> None:
    tab = start(open_tab(None))

    tab.open(f"{CALLBACK}?error=access_denied&error_description=Call+555-0100{state}")

    assert "has expired, or was not started in this browser" in read_failure(tab)
    assert "555-0100" not in tab.page.content() + read_logged_detail(caplog)


@pytest.mark.soak_except("False")
@pytest.mark.parametrize("is_required", [False, True])
def test_password_form_is_offered_while_the_provider_is_down(
    open_tab: OpenTab, settings: Any, ann: User, caplog: pytest.LogCaptureFixture, *, is_required: bool
) -> None:
    configure(settings, "http://127.0.0.1:1")
    settings.OIDC_REQUIRED = is_required

    tab = start(open_tab(None), "?next=/admin/exports/exportjob/")

    assert "Your identity provider cannot be reached." in read_failure(tab)
    assert "Connection refused" in read_logged_detail(caplog)
    assert tab.page.get_by_label("Password").is_visible() != is_required
    if not is_required:
        tab.page.get_by_label("Username").fill(ann.username)
        tab.page.get_by_label("Password").fill(PASSWORD)
        tab.page.get_by_role("button", name="Sign in", exact=True).click()
        tab.page.wait_for_url("**/admin/exports/exportjob/")


def test_issuer_url_may_end_with_a_slash(
    open_tab: OpenTab, settings: Any, ann: User, provider: IdentityProvider
) -> None:
    configure(settings, f"{provider.url}/")

    assert find_signed_in(authorize(start(open_tab(None)), "7")) == ann


@pytest.mark.soak
def test_client_must_be_registered_as_the_guide_says(
    open_tab: OpenTab, settings: Any, live_server_url: str, ann: User, provider: IdentityProvider
) -> None:
    def sign_in(method: str) -> BrowserTab:
        client = provider.register_client(f"{live_server_url}{CALLBACK}", method)
        configure(settings, provider.url, client["client_id"], client["client_secret"])
        return authorize(start(open_tab(None)), "7")

    assert "client_secret_post" in read_failure(sign_in("client_secret_basic"))
    assert find_signed_in(sign_in("client_secret_post")) == ann


@pytest.mark.soak
@pytest.mark.usefixtures("provider")
def test_deactivated_user_is_told_so(open_tab: OpenTab, ann: User) -> None:
    authorize(start(open_tab(None)), "7")
    User.objects.filter(id=ann.id).update(is_active=False)

    assert "is deactivated" in read_failure(authorize(start(open_tab(None)), "7"))


@pytest.mark.usefixtures("provider")
def test_used_callback_leads_a_signed_in_user_to_the_overview(ann: User) -> None:
    assert signed_in(ann).get(f"{CALLBACK}?code=used&state=used")["Location"] == "/admin/"
