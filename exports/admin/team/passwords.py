"""The password reset pages, built on Django's views.

A reset never signs the user in, so it cannot be used to bypass two-factor authentication.
"""

import logging
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from django.conf import settings
from django.contrib import messages
from django.contrib.auth import views
from django.contrib.auth.forms import PasswordResetForm, SetPasswordForm
from django.contrib.auth.models import User
from django.contrib.auth.tokens import default_token_generator
from django.core.mail import send_mail
from django.db import connection
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import reverse, reverse_lazy
from django.utils.decorators import method_decorator
from django.utils.encoding import force_bytes
from django.utils.http import urlsafe_base64_encode

from exports.actions import team
from exports.admin.base.access import public_url
from exports.compat.allauth import rate_limit
from exports.support.mail_errors import log_mail_failure

logger = logging.getLogger(__name__)

# Not a Celery task, because only the web process has the key that signs the links.
_mail_threads = ThreadPoolExecutor(max_workers=2, thread_name_prefix="password-reset")


def make_reset_link(request: HttpRequest, user: User) -> str:
    """Return a single-use password reset link that expires after `PASSWORD_RESET_TIMEOUT`."""
    args = [urlsafe_base64_encode(force_bytes(user.pk)), default_token_generator.make_token(user)]
    return public_url(request, reverse("password_reset_confirm", args=args))


class RequestResetForm(PasswordResetForm):
    def send_mail(  # noqa: PLR0917 - the framework's signature
        self,
        subject_template_name: str,
        email_template_name: str,
        context: dict[str, Any],
        from_email: str | None,
        to_email: str,
        html_email_template_name: str | None = None,  # noqa: ARG002 - the framework's signature
    ) -> None:
        """Django would log the mail server's whole refusal, which can quote the link."""
        subject = render_to_string(subject_template_name, context).strip()
        try:
            send_mail(subject, render_to_string(email_template_name, context), from_email, [to_email])
        except OSError as error:
            log_mail_failure("password_reset_not_sent", error, secrets=[context["token"]])


@method_decorator(rate_limit(action="request_password_reset"), name="post")  # type: ignore[no-untyped-call]
class RequestResetView(views.PasswordResetView):
    """Emails a reset link. Neither the response nor its timing reveals whether the address has an account."""

    form_class = RequestResetForm
    template_name = "account/request_reset.html"

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if not settings.HAS_MAIL_SERVER:
            return render(request, "account/reset_without_email.html", status=409 if request.method == "POST" else 200)
        return super().dispatch(request, *args, **kwargs)

    def form_valid(self, form: PasswordResetForm) -> HttpResponse:
        """Look up the address and send the link in the background."""
        _mail_threads.submit(_send_reset_link, form, public_url(self.request, ""))
        messages.info(self.request, "If this address has an account, a reset link is on its way.")
        return redirect("account_login")


def _send_reset_link(form: PasswordResetForm, base_url: str) -> None:
    try:
        form.save(
            domain_override="Contact exports",  # the subject's site name; the link uses `base_url`
            email_template_name="account/email/password_reset.txt",
            extra_email_context={"base_url": base_url},
        )
    except Exception:
        logger.exception("password_reset_not_sent")
    finally:
        connection.close()


class NewPasswordForm(SetPasswordForm):  # type: ignore[type-arg] # generic to the type checker only
    def save(self, commit: bool = True) -> User:  # noqa: ARG002, FBT001, FBT002 - the framework's signature
        """Save only the password. Django saves the whole user, which would undo a concurrent deactivation."""
        user: User = self.user
        team.set_password(user, self.cleaned_data["new_password1"], action="Reset password")
        return user


class SetPasswordView(views.PasswordResetConfirmView):
    form_class = NewPasswordForm
    template_name = "account/set_password.html"
    success_url = reverse_lazy("account_login")

    def form_valid(self, form: SetPasswordForm[User]) -> HttpResponse:
        response = super().form_valid(form)
        messages.success(self.request, f"Your password has been changed. Sign in as {form.user}.")
        return response
