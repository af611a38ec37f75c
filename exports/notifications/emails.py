"""The email that a subscription sends, with the headers that mail programs act on."""

from email.message import EmailMessage as MIMEMessage
from email.policy import EmailPolicy, default
from typing import Any

from django.core.mail import EmailMessage


class SubscriptionEmail(EmailMessage):
    def __init__(self, subject: str, text: str, *, to: str, unsubscribe_url: str) -> None:
        headers = {
            # No out-of-office replies (RFC 3834). Our other emails omit this, because a help desk may discard them.
            "Auto-Submitted": "auto-generated",
            # One-click unsubscribe (RFC 8058).
            "List-Unsubscribe-Post": "List-Unsubscribe=One-Click",
        }
        super().__init__(subject, f"{text}\n\n-- \nUnsubscribe: {unsubscribe_url}\n", to=[to], headers=headers)
        self._unsubscribe_url = unsubscribe_url

    def message(self, *, policy: EmailPolicy[Any] = default) -> MIMEMessage:  # type: ignore[override] # Django's stubs allow more policies than it does
        # Python would split a long URL into encoded words (RFC 2047), in which mail programs find no link.
        message = super().message(policy=policy.clone(refold_source="none"))
        message.set_raw("List-Unsubscribe", f"<{self._unsubscribe_url}>")
        return message
