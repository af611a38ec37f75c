"""Explains why a page could not send an email."""

import logging
import re
from collections.abc import Sequence
from smtplib import SMTPAuthenticationError, SMTPRecipientsRefused, SMTPResponseException, SMTPSenderRefused
from typing import Final

from django.conf import settings
from django.http import HttpRequest

from exports.admin.base.colleagues import OWNER, advise
from exports.support.printable import make_printable, mask
from exports.support.smtp import AddressError

logger = logging.getLogger(__name__)

_TOKEN_PART: Final = re.compile(r"[\w:-]{6,}")


def log_mail_failure(event: str, error: OSError, secrets: Sequence[str] = ()) -> str:
    """Log an error of smtplib or of the network as `event`, and return the reason as it was logged.

    Args:
        secrets: The parts of the email that neither the log nor the user may see. A spam filter can quote them.
    """
    password = settings.MAILERS["default"]["OPTIONS"]["password"]
    text = mask(_get_reply(error) or str(error), [password, *secrets])
    # The email's encoding breaks long lines, so a quotation may have only a part of a token.
    parts = [part for part in _TOKEN_PART.findall(text) if any(part in secret for secret in secrets)]
    detail = make_printable(mask(text, parts))
    logger.warning(event, extra={"error": type(error).__name__, "detail": detail})
    return detail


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

    if _get_reply(error):
        return f"The mail server answered: “{detail}” {advice}"
    return f"The connection to the mail server failed ({detail}). {advice}"


def _get_reply(error: OSError) -> str:
    """Return the server's reply on one line, such as "550 5.1.1 User unknown". It is empty if there was none."""
    text: bytes | str
    if isinstance(error, SMTPRecipientsRefused):
        code, text = next(iter(error.recipients.values()))
    elif isinstance(error, SMTPResponseException):
        code, text = error.smtp_code, error.smtp_error
    else:
        return ""
    words = text.decode(errors="replace") if isinstance(text, bytes) else text
    return " ".join([str(code), *words.split()])
