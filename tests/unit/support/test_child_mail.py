"""No child process of a test can reach the machine's own mail server."""

import subprocess
import sys

import pytest

from exports.support.program import BASE_DIR

SEND = """
import smtplib
from urllib.parse import urlsplit
from config.env import Environment

url = urlsplit(Environment().mail_url)
assert url.port != 25
with smtplib.SMTP(url.hostname, url.port, timeout=30) as server:
    server.sendmail("ann@example.org", "bob@example.org", "Subject: From a child\\n\\n")
"""


@pytest.mark.parametrize("environment", [None, {}], ids=["inherited", "empty"])
def test_child_sends_its_mail_to_the_tests_own_server(child_mail_server, environment):
    child_mail_server.mails.clear()

    subprocess.run([sys.executable, "-c", SEND], cwd=BASE_DIR, env=environment, check=True, timeout=60)

    assert [mail["Subject"] for mail in child_mail_server.mails] == ["From a child"]
