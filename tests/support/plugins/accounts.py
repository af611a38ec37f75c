"""Users and a mail server for the tests of accounts, in `tests/features` and `tests/integration`."""

from collections.abc import Iterator
from typing import Any

import pytest
from django.contrib.auth.models import User

from config.dev.demo.receivers import MailServer
from config.service_urls import mailer_options
from exports.models import Tenant
from tests.support.factories import UserFactory


@pytest.fixture
def owner(tenant: Tenant) -> User:
    return UserFactory.create(tenants=[tenant], is_superuser=True, username="owen", email="owen@example.com")


@pytest.fixture
def administrator(tenant: Tenant) -> User:
    return UserFactory.create(tenants=[tenant], role="Export administrators", username="ada", email="ada@example.com")


@pytest.fixture
def mail_server(settings: Any) -> Iterator[MailServer]:
    settings.HAS_MAIL_SERVER = True
    with MailServer() as server:
        settings.MAILERS = {"default": mailer_options(server.url)}
        yield server
