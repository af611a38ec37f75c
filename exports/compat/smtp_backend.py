"""Makes Django's SMTP backend use the clients and the errors in `exports.support.smtp`.

That takes the backend's undocumented `connection_class` and `prep_address()`. They could change, so Django is pinned to
one feature release.

Contract tests: `test_email_is_retried_after_server_failure` in tests/integration/notifications/test_mail.py, and
`test_address_that_smtp_cannot_carry_is_named` in tests/integration/accounts/test_invitations.py.
"""

import smtplib
from collections.abc import Sequence
from contextlib import suppress

from django.core.mail import EmailMessage
from django.core.mail.backends.smtp import EmailBackend

from exports.support.domains import encode_domain
from exports.support.smtp import AddressError, Client, TLSClient


class Backend(EmailBackend):
    @property
    def connection_class(self) -> type[smtplib.SMTP]:
        return TLSClient if self.use_ssl else Client

    def send_messages(self, email_messages: Sequence[EmailMessage]) -> int:
        for message in email_messages:
            message.to = list(map(self._encode, message.to))
            message.reply_to = list(map(self._encode, message.reply_to))
        return super().send_messages(email_messages)

    def _encode(self, address: str) -> str:
        local_part, _, domain = address.rpartition("@")
        with suppress(ValueError):
            if local_part.isascii():
                return self.prep_address(f"{local_part}@{encode_domain(domain)}")
        raise AddressError(f"The address {address} has a character that email does not allow.")
