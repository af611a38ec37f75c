"""Says why an email was not sent, without the secrets in it."""

import logging
import re
from collections.abc import Sequence
from smtplib import SMTPRecipientsRefused, SMTPResponseException
from typing import Final

from django.conf import settings

from exports.support.printable import make_printable, mask

logger = logging.getLogger(__name__)

_TOKEN_PART: Final = re.compile(r"[\w:-]{6,}")


def log_mail_failure(event: str, error: OSError, secrets: Sequence[str] = ()) -> str:
    """Log an error of smtplib or of the network as `event`, and return the reason as it was logged.

    Args:
        secrets: The parts of the email that neither the log nor the user may see. A spam filter can quote them.
    """
    password = settings.MAILERS["default"]["OPTIONS"]["password"]
    text = mask(get_reply(error) or str(error), [password, *secrets])
    # The email's encoding breaks long lines, so a quotation may have only a part of a token.
    parts = [part for part in _TOKEN_PART.findall(text) if any(part in secret for secret in secrets)]
    detail = make_printable(mask(text, parts))
    logger.warning(event, extra={"error": type(error).__name__, "detail": detail})
    return detail


def get_reply(error: OSError) -> str:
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
