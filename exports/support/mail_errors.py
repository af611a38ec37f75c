"""Says why an email was not sent, without the secrets in it."""

import logging
import re
from collections.abc import Callable, Sequence
from smtplib import SMTPAuthenticationError, SMTPRecipientsRefused, SMTPResponseException, SMTPSenderRefused
from typing import Final

from django.conf import settings

from exports.support.printable import get_reason, make_printable, mask
from exports.support.smtp import AddressError

logger = logging.getLogger(__name__)

_TOKEN_PART: Final = re.compile(r"[\w:-]{6,}")


def log_mail_failure(event: str, error: OSError, secrets: Sequence[str] = ()) -> str:
    """Log an error of smtplib or of the network as `event`, and return the reason as it was logged.

    Args:
        secrets: The parts of the email that neither the log nor the user may see. A spam filter can quote them.
    """
    detail = _get_detail(error, secrets)
    logger.warning(event, extra={"error": type(error).__name__, "detail": detail})
    return detail


def explain_mail_failure(
    error: OSError, secrets: Sequence[str] = (), ask_owner: Callable[[str], str] = "An owner should {}.".format
) -> str:
    """Return sentences that say why an email failed and who can mend it. `ask_owner` words a step for an owner."""
    detail = _get_detail(error, secrets)
    match error:
        case AddressError():
            return detail
        case SMTPRecipientsRefused():
            # Postfix reports most refusals at this step, even those that are not about the recipient.
            advice = "Check the address. If it is right, ask whoever runs the mail server."
        case SMTPSenderRefused():
            advice = ask_owner("check MAIL_FROM and MAIL_URL")
        case SMTPResponseException() if not isinstance(error, SMTPAuthenticationError):
            advice = "Ask whoever runs the mail server."
        case _:
            advice = ask_owner("check MAIL_URL")

    if _get_reply(error):
        return f"The mail server answered: “{detail}” {advice}"
    return f"The connection to the mail server failed ({detail}). {advice}"


def _get_detail(error: OSError, secrets: Sequence[str]) -> str:
    password = settings.MAILERS["default"].get("OPTIONS", {}).get("password", "")
    text = mask(_get_reply(error) or get_reason(error), [password, *secrets])
    # The email's encoding breaks long lines, so a quotation may have only a part of a token.
    parts = [part for part in _TOKEN_PART.findall(text) if any(part in secret for secret in secrets)]
    return make_printable(mask(text, parts))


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
