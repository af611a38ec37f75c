"""The password reset pages, built on Django's views.

A reset never signs the user in, so it cannot be used to bypass two-factor authentication.
"""

from django.contrib import messages
from django.contrib.auth import views
from django.contrib.auth.forms import PasswordResetForm, SetPasswordForm
from django.contrib.auth.models import User
from django.contrib.auth.tokens import default_token_generator
from django.http import HttpRequest, HttpResponse
from django.urls import reverse, reverse_lazy
from django.utils.decorators import method_decorator
from django.utils.encoding import force_bytes
from django.utils.http import urlsafe_base64_encode
from django.utils.translation import gettext as _

from exports.access import actor_name
from exports.admin.access import public_url
from exports.compat.allauth import rate_limit
from exports.models import AuditEntry


def make_reset_link(request: HttpRequest, user: User) -> str:
    """Return a single-use password reset link that expires after `PASSWORD_RESET_TIMEOUT`."""
    args = [urlsafe_base64_encode(force_bytes(user.pk)), default_token_generator.make_token(user)]
    return public_url(request, reverse("password_reset_confirm", args=args))


@method_decorator(rate_limit(action="request_password_reset"), name="post")  # type: ignore[no-untyped-call]
class RequestResetView(views.PasswordResetView):
    """Emails a reset link. The response is the same whether or not the address has an account."""

    template_name = "account/request_reset.html"
    email_template_name = "account/email/password_reset.txt"
    success_url = reverse_lazy("account_login")

    def form_valid(self, form: PasswordResetForm) -> HttpResponse:
        """Email the password reset link."""
        self.extra_email_context = {"base_url": public_url(self.request, ""), "site_name": "Contact exports"}
        messages.info(self.request, _("If this address has an account, a reset link is on its way."))
        return super().form_valid(form)


class SetPasswordView(views.PasswordResetConfirmView):
    """Sets a new password. Changing the password ends the user's sessions."""

    template_name = "account/set_password.html"
    success_url = reverse_lazy("account_login")

    def form_valid(self, form: "SetPasswordForm[User]") -> HttpResponse:
        """Save the password."""
        response = super().form_valid(form)
        AuditEntry.objects.record(actor_name(form.user), "Reset password", form.user)
        messages.success(self.request, _("Your password has been changed. Sign in as {}.").format(form.user))
        return response
