"""Every console page uses indexes and a constant number of queries."""

from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest
from django.db import connections
from django.urls import URLResolver, get_resolver, resolve

from tests.support.console.crawler import Page, list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import sign_in_with_all_roles
from tests.support.console.query_plans import CapturedQuery, capture_queries, find_full_scans
from tests.support.constants import ALIASES
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ROWS = 6
MAX_REPEATS = 4
"""The maximum number of identical queries on one page.

The limit is lower than `ROWS`, so that a page that runs one query per row fails the test.
"""
ENDS_THE_SESSION = {"logout"}


def list_url_names() -> Iterator[str]:
    """Yield the name of every console URL."""
    (console,) = (each for each in get_resolver().url_patterns if getattr(each, "namespace", None) == "admin")
    pending: list[Any] = [console]
    while pending:
        each = pending.pop()
        if isinstance(each, URLResolver):
            pending += each.url_patterns
        elif each.name is not None:
            yield str(each.name)


def capture_page_queries(web_client: RoleClient, page: Page) -> list[CapturedQuery]:
    path = resolve_url(web_client, page)
    with capture_queries("api", "reconciliation") as queries:
        response = web_client.get(path)
    assert response.status_code < 500, (page.name, response.status_code)
    return queries


def find_repeated(queries: list[CapturedQuery]) -> list[str]:
    """Return the SQL of queries that ran more than `MAX_REPEATS` times."""
    return [text for text, count in Counter(query.text for query in queries).items() if count > MAX_REPEATS]


def test_every_console_url_has_a_query_count_test() -> None:
    data = PageData()
    data.grow(1)
    web_client = sign_in_with_all_roles(data.tenant)

    paths = [path for page in list_pages(data.tenant) for path in (page.path, resolve_url(web_client, page))]

    assert set(list_url_names()) - {resolve(path.partition("?")[0]).url_name for path in paths} == ENDS_THE_SESSION


def test_console_pages_make_no_inefficient_queries() -> None:
    data = PageData()
    data.grow(ROWS)
    with connections["default"].cursor() as cursor:
        # Earlier tests leave dead rows. In such small tables, a bloated index makes the planner choose another one.
        cursor.execute(f"VACUUM FULL ANALYZE {', '.join(connections['default'].introspection.table_names())}")
    web_client = sign_in_with_all_roles(data.tenant)

    queries = {page.name: capture_page_queries(web_client, page) for page in list_pages(data.tenant)}

    assert {name: found for name, page_queries in queries.items() if (found := find_repeated(page_queries))} == {}
    assert find_full_scans([query for page_queries in queries.values() for query in page_queries]) == set()


@pytest.mark.soak_except("*jobs-True", "SELECT [*] FROM tenants-False")
@pytest.mark.parametrize(
    ("query", "is_found"),
    [
        ("SELECT count(*) FROM export_jobs", True),
        ("SELECT * FROM export_jobs WHERE id IN (SELECT job_id FROM outbox WHERE kind = 'ExportReady')", True),
        ("UPDATE export_jobs SET woken_at = woken_at WHERE claimed_by = 'worker-1'", True),
        ("SELECT * FROM export_jobs ORDER BY created_at DESC, id DESC LIMIT 5", False),
        ("SELECT * FROM tenants", False),
    ],
)
def test_query_plan_check_detects_full_table_scans(query: str, *, is_found: bool) -> None:
    PageData().grow(1)
    with capture_queries("default") as queries, connections["default"].cursor() as cursor:
        cursor.execute(query)

    assert bool(find_full_scans(queries)) is is_found
