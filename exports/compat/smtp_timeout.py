"""Adds a total timeout to Django's SMTP backend.

`EMAIL_TIMEOUT` applies to each socket operation separately, so a server that responds slowly could
block a worker forever. This module adds the total timeout through the backend's undocumented
`connection_class` property. The property could change, so Django is pinned to one feature release.

`test_email_is_retried_after_server_failure` in tests/integration/notifications/test_mail.py checks that
the property still works.
"""

import smtplib
import socket
import threading
from typing import Any, Final

from django.core.mail.backends.smtp import EmailBackend

from exports.support.network import shut_down

TIMEOUT_SECONDS: Final = 15.0
"""The total timeout of one SMTP connection."""


class _TimeoutMixin:
    sock: socket.socket | None = None

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        self._timer = threading.Timer(TIMEOUT_SECONDS, lambda: shut_down(self.sock))
        self._timer.daemon = True
        self._timer.start()
        super().__init__(*args, **kwargs)

    def close(self) -> None:
        self._timer.cancel()
        super().close()  # type: ignore[misc] # defined by the smtplib class


class _SMTP(_TimeoutMixin, smtplib.SMTP):
    pass


class _SMTPOverTLS(_TimeoutMixin, smtplib.SMTP_SSL):
    pass


class TimeoutEmailBackend(EmailBackend):
    @property
    def connection_class(self) -> type[smtplib.SMTP]:
        return _SMTPOverTLS if self.use_ssl else _SMTP
