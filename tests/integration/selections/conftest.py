"""Exports are requested through the web process's role, and delivered by the real worker."""

import pytest

from config.dev.partner import PartnerAccount
from tests.support.console.pages import one_of
from tests.support.plugins.fixtures import spool, waking
from tests.support.plugins.web import web_process
from tests.support.routing import RoleClient
from tests.support.terms import GermanList
from tests.support.worker import Waking

__all__ = ["spool", "waking", "web_process"]


@pytest.fixture
def german(partner: PartnerAccount, waking: Waking) -> GermanList:
    return GermanList(partner, waking)


@pytest.fixture
def operator(german: GermanList) -> RoleClient:
    return one_of("Export operators", german.tenant, username="olga")
