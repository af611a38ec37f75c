"""django-allauth's prompts for the second factor, which take a recovery code but do not say so."""

from typing import Any, Final

from allauth.mfa.base import forms

RECOVERY_HINT: Final = "If you do not have your authenticator app or security key, enter one of your recovery codes."


class AuthenticateForm(forms.AuthenticateForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["code"].help_text = RECOVERY_HINT


class ReauthenticateForm(forms.ReauthenticateForm):
    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["code"].help_text = RECOVERY_HINT
