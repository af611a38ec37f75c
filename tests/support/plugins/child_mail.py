"""Gives every child process a mail server of the tests' own.

Without MAIL_URL, the application sends to localhost:25, which on a developer's machine may deliver for real. Tests
build their children's environments in many ways, so the variable is added where a child is started.
"""

import os
import subprocess
from collections.abc import Iterator

import pytest

from config.dev.demo.receivers import MailServer


@pytest.fixture(scope="session", autouse=True)
def child_mail_server() -> Iterator[MailServer]:
    """Return the server of each child whose test names no other."""
    start = subprocess.Popen.__init__

    def start_with_mail_url(popen, *arguments, env=None, **options) -> None:
        environment = dict(os.environ if env is None else env)
        if "MAIL_URL_FILE" not in environment:
            environment.setdefault("MAIL_URL", server.url)
        start(popen, *arguments, env=environment, **options)

    with MailServer() as server, pytest.MonkeyPatch.context() as patch:
        patch.setenv("MAIL_URL", server.url)  # `multiprocessing` does not use Popen.
        patch.setattr(subprocess.Popen, "__init__", start_with_mail_url)
        yield server
