"""Adjusts django-allauth's forms for setting up a second factor, and its prompts for one."""

from typing import Any, Final

from allauth.account.adapter import get_adapter
from allauth.mfa.base import forms
from allauth.mfa.totp.forms import ActivateTOTPForm
from allauth.mfa.webauthn import forms as webauthn
from django.forms import HiddenInput, JSONField, ValidationError

RECOVERY_HINT: Final = "If you do not have your authenticator app or security key, enter one of your recovery codes."
SHOWN_SECRET: Final = "shown_totp_secret"  # noqa: S105 - a name, not a secret
"""The session key of the secret that the user has been shown, until they activate a second factor."""


class ActivateAppForm(ActivateTOTPForm):
    """Keeps its secret if the page is reloaded. With a new one, the app that scanned the first gives wrong codes."""

    secret: str

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.secret = get_adapter().request.session.setdefault(SHOWN_SECRET, self.secret)


class AuthenticateForm(forms.AuthenticateForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["code"].help_text = RECOVERY_HINT


class ReauthenticateForm(forms.ReauthenticateForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["code"].help_text = RECOVERY_HINT


class _CredentialField(JSONField):
    """Django lets a number of thousands of digits, or deep nesting, cause a server error."""

    widget = HiddenInput

    def to_python(self, value: Any) -> Any:
        try:
            return super().to_python(value)
        except ValueError, RecursionError:
            raise ValidationError(self.error_messages["invalid"], code="invalid") from None

    def bound_data(self, data: Any, initial: Any) -> None:  # noqa: ARG002 - the browser makes a new one each time
        return None


class AddKeyForm(webauthn.AddWebAuthnForm):
    credential = _CredentialField()


class AuthenticateKeyForm(webauthn.AuthenticateWebAuthnForm):
    credential = _CredentialField()


class LoginKeyForm(webauthn.LoginWebAuthnForm):
    credential = _CredentialField()


class ReauthenticateKeyForm(webauthn.ReauthenticateWebAuthnForm):
    credential = _CredentialField()
