"""Explains why a page could not send an email."""

from collections.abc import Sequence
from functools import partial

from django.http import HttpRequest

from exports.admin.base.colleagues import OWNER, advise
from exports.support.mail_errors import explain_mail_failure, log_mail_failure


def report_mail_failure(request: HttpRequest, event: str, error: OSError, secrets: Sequence[str] = ()) -> str:
    """Call `log_mail_failure()`, and return sentences that say why the email failed and who can mend it."""
    log_mail_failure(event, error, secrets)
    return explain_mail_failure(error, secrets, partial(advise, request, None, OWNER))
