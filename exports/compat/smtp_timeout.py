"""Makes Django's SMTP backend use the clients in `exports.support.smtp`.

That takes the backend's undocumented `connection_class` property. The property could change, so Django is pinned to
one feature release.

`test_email_is_retried_after_server_failure` in tests/integration/notifications/test_mail.py checks that
the property still works.
"""

import smtplib

from django.core.mail.backends.smtp import EmailBackend

from exports.support.smtp import Client, TLSClient


class TimeoutEmailBackend(EmailBackend):
    @property
    def connection_class(self) -> type[smtplib.SMTP]:
        return TLSClient if self.use_ssl else Client
