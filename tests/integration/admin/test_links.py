"""Every link of the console, followed as each group: none leads to where one may not go."""

import re
from html import unescape
from urllib.parse import parse_qs, urldefrag, urljoin, urlsplit

import pytest

from exports.access import GROUPS
from exports.models import Hold, Tenant
from tests.support.console.pages import signed_in
from tests.support.constants import ALIASES
from tests.support.factories import CallerFactory, DestinationFactory, ExportFactory, UserFactory
from tests.support.routing import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LINK = re.compile(r'<a\b[^>]*?\bhref="([^"#][^"]*)"')
IDS = re.compile(r"[0-9a-f]{8}-[0-9a-f-]{27}|\d+")
EXPORT = "/admin/exports/exportjob/*/change/"


def furnish(tenant: Tenant) -> None:
    """Let a tenant have something in every state."""
    there = DestinationFactory.create(approved=True, tenant=tenant)
    (
        ExportFactory.create(destination=there, publish_timed_out=True),
        ExportFactory.create(destination=there, rejected=True, rejection_reason="no"),
        ExportFactory.create(destination=there, running=True),
        ExportFactory.create(destination=there),
        DestinationFactory.create(tenant=tenant),
        CallerFactory.create(tenants=[tenant]),
    )
    ExportFactory.create(destination=there, failed=True)
    cancel(ExportFactory.create(destination=there, completed=True))
    Hold.objects.create(destination=there, reason="A pause.", created_by="user:ann")


def kinds_of(address: str) -> set[tuple[str, str]]:
    """Return what is new about an address to whoever has not seen it: its page, with each parameter by itself.

    Every export is a page of its own, because it has other links in each status.
    """
    parts = urlsplit(address)
    page = IDS.sub("*", parts.path)
    return {(parts.path if page == EXPORT else page, name) for name in ("", *parse_qs(parts.query))}


def follow_all(browser: RoleClient) -> dict[str, tuple[int, str]]:
    """Open a page of every kind that links lead to, from the overview on; return the wrong answers with where from."""
    left, seen, failed = [("/admin/", "")], set[tuple[str, str]](), dict[str, tuple[int, str]]()
    while left:
        address, found_on = left.pop()
        answer = browser.get(address, follow=True)
        if answer.status_code != 200:
            failed[address] = answer.status_code, found_on
        elif "text/html" in answer["Content-Type"]:
            for link in LINK.findall(answer.content.decode()):
                found = urldefrag(urljoin(address, unescape(link))).url
                if found.startswith("/admin/") and (kinds := kinds_of(found)) - seen:
                    seen |= kinds
                    left.append((found, address))
    return failed


@pytest.mark.parametrize("group", [*GROUPS, "superuser"])
def test_no_link_leads_to_where_one_may_not_go(group: str, tenant: Tenant) -> None:
    furnish(tenant)
    person = (
        UserFactory.create(is_superuser=True)
        if group == "superuser"
        else UserFactory.create(tenants=[tenant], role=group)
    )

    assert follow_all(signed_in(person)) == {}
