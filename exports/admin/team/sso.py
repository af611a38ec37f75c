"""Single sign-on through OpenID Connect."""

import logging
from typing import NoReturn

from allauth.core.exceptions import ImmediateHttpResponse
from allauth.socialaccount.adapter import DefaultSocialAccountAdapter
from allauth.socialaccount.models import SocialAccount, SocialLogin
from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpRequest
from django.shortcuts import render

from exports.access import actor_name
from exports.actions.team import lock_team
from exports.models import AuditEntry

logger = logging.getLogger(__name__)


class SingleSignOnAdapter(DefaultSocialAccountAdapter):
    """Links each user to at most one OpenID Connect identity (subject).

    When an identity first signs in, it is linked to the user with the same email address. The provider must have
    verified the address, unless it says nothing about that and the domain is in `OIDC_TRUSTED_DOMAINS`.

    django-allauth's SOCIALACCOUNT_EMAIL_AUTHENTICATION setting is not used, for two reasons. It would let any later
    identity with the same address take over the account. It would also remove the user's password, which the user
    needs when the provider is down.
    """

    def pre_social_login(self, request: HttpRequest, sociallogin: SocialLogin) -> None:
        if sociallogin.is_existing:
            return
        email = _find_trusted_email(sociallogin)
        if not email:
            reason = "Your identity provider did not send a verified email address."
            _reject(request, f"{reason} If it never does, whoever runs this console can set OIDC_TRUSTED_DOMAINS.")
        with lock_team():
            users = list(User.objects.filter(email__iexact=email, is_active=True))
            # PostgreSQL's case folding also matches look-alike letters, such as a dotless i.
            if len(users) != 1 or users[0].email.lower() != email.lower():
                _reject(request, "No account matches your email address. Accept an invitation first.")
            (user,) = users
            if SocialAccount.objects.filter(user=user).exists():
                _reject(request, "This address is linked to a different company account. Ask an owner to unlink it.")
            sociallogin.connect(request, user)
            AuditEntry.objects.record(actor_name(user), "Linked single sign-on", user)


def _find_trusted_email(sociallogin: SocialLogin) -> str | None:
    trusted_domains = {domain.lower() for domain in settings.OIDC_TRUSTED_DOMAINS}
    for address in sociallogin.email_addresses:
        email = str(address.email)
        if address.verified:
            return email

        domain = email.rpartition("@")[2].lower()
        if domain in trusted_domains and not _denies_verification(sociallogin):
            return email
    return None


def _denies_verification(sociallogin: SocialLogin) -> bool:
    """Return whether the provider says that the address is unverified, rather than saying nothing."""
    for source in ("id_token", "userinfo"):
        claims = sociallogin.account.extra_data.get(source, {})
        # xms_edov is Entra's optional claim that the domain's owner is verified.
        for name in ("email_verified", "xms_edov"):
            # Some providers send booleans as text.
            if name in claims and str(claims[name]).lower() != "true":
                return True
    return False


def _reject(request: HttpRequest, reason: str) -> NoReturn:
    logger.warning("sign_in_failed", extra={"reason": reason})
    raise ImmediateHttpResponse(render(request, "account/sso_rejected.html", {"reason": reason}, status=403))
