"""Explains why a page could not send an email."""

from collections.abc import Sequence
from smtplib import SMTPAuthenticationError, SMTPRecipientsRefused, SMTPResponseException, SMTPSenderRefused

from django.http import HttpRequest

from exports.admin.base.colleagues import OWNER, advise
from exports.support.mail_errors import get_reply, log_mail_failure
from exports.support.smtp import AddressError


def report_mail_failure(request: HttpRequest, event: str, error: OSError, secrets: Sequence[str] = ()) -> str:
    """Call `log_mail_failure()`, and return sentences that say why the email failed and who can mend it."""
    detail = log_mail_failure(event, error, secrets)

    match error:
        case AddressError():
            return detail
        case SMTPRecipientsRefused():
            # Postfix reports most refusals at this step, even those that are not about the recipient.
            advice = "Check the address. If it is right, ask whoever runs the mail server."
        case SMTPSenderRefused():
            advice = advise(request, None, OWNER, "check MAIL_FROM and MAIL_URL")
        case SMTPResponseException() if not isinstance(error, SMTPAuthenticationError):
            advice = "Ask whoever runs the mail server."
        case _:
            advice = advise(request, None, OWNER, "check MAIL_URL")

    if get_reply(error):
        return f"The mail server answered: “{detail}” {advice}"
    return f"The connection to the mail server failed ({detail}). {advice}"
