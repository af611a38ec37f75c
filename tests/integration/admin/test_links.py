"""For every role, the console shows only links that a user with that role can open."""

import re
from html import unescape
from urllib.parse import parse_qs, urldefrag, urljoin, urlsplit

import pytest

from exports.access import GROUPS
from tests.support.console.page_data import PageData
from tests.support.console.pages import signed_in
from tests.support.constants import ALIASES
from tests.support.factories import UserFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LINK = re.compile(r'<a\b[^>]*?\bhref="([^"#][^"]*)"')
IDS = re.compile(r"[0-9a-f]{8}-[0-9a-f-]{27}|\d+")
EXPORT = "/admin/exports/exportjob/*/change/"


def classify_url(url: str) -> set[tuple[str, str]]:
    """Return keys that identify the kind of page at `url`, so that the crawler can skip similar URLs.

    Each key is a `(path, query parameter name)` pair. IDs in the path are replaced by `*`. An export's
    page keeps its ID, because its links depend on the export's status.
    """
    parts = urlsplit(url)
    page = IDS.sub("*", parts.path)
    return {(parts.path if page == EXPORT else page, name) for name in ("", *parse_qs(parts.query))}


def follow_all(web_client: RoleClient) -> dict[str, tuple[int, str]]:
    """Crawl the console from its overview page, and return the broken links.

    The result maps each broken URL to its HTTP status code and the page that links to it.
    """
    pending = [("/admin/", "")]
    seen = set[tuple[str, str]]()
    failed = dict[str, tuple[int, str]]()
    while pending:
        url, found_on = pending.pop()
        response = web_client.get(url, follow=True)
        if response.status_code != 200:
            failed[url] = response.status_code, found_on
        elif "text/html" in response["Content-Type"]:
            for link in LINK.findall(response.content.decode()):
                found = urldefrag(urljoin(url, unescape(link))).url
                if found.startswith("/admin/") and (kinds := classify_url(found)) - seen:
                    seen |= kinds
                    pending.append((found, url))
    return failed


@pytest.mark.soak_except("superuser")
@pytest.mark.parametrize("group", [*GROUPS, "superuser"])
def test_users_in_each_role_can_open_every_link_they_see(group: str) -> None:
    data = PageData()
    data.grow(1)
    user = (
        UserFactory.create(is_superuser=True)
        if group == "superuser"
        else UserFactory.create(tenants=[data.tenant], role=group)
    )

    assert follow_all(signed_in(user)) == {}
