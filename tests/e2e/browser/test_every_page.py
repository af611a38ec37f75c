"""Tests that console pages pass the axe accessibility checks, fit the viewport and print correctly.

The long-running (soak) tests also save screenshots for review.
"""

import re
from collections.abc import Callable

import pytest
from django.contrib.auth.models import User
from django.urls import reverse
from django.utils.text import slugify

from exports.actions import bulk_action
from exports.models import BulkAction, Destination
from exports.support.program import BASE_DIR
from tests.support.browser.tab import SCHEMES, BrowserTab
from tests.support.console.crawler import Page, list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import EXPORTS, run_bulk_actions, signed_in
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import ExportFactory, ImportFactory, UserFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

SCREENSHOTS = BASE_DIR / "test-artifacts" / "screens"
WIDTHS = (1280, 320)
A4_CONTENT_WIDTH = 680
FIND_SCROLLING_LISTS = """
[...document.querySelectorAll("main table:not(.waterfall, .file-rows)")]
    .filter((table) => table.querySelector("tbody tr"))
    .filter((table) => getComputedStyle(table.querySelector("tbody tr")).display === "table-row"
        || table.scrollWidth > table.parentElement.clientWidth)
    .map((table) => table.rows[0].innerText)
"""
SHARDS = 6
MAIN_PAGES = (
    "index",
    "all of exportjob",
    "change: OutcomeUnknown",
    "replace: OutcomeUnknown",
    "reconcile: OutcomeUnknown",
    "receipt: Completed",
    "destination change",
    "audit_log",
    "all of hold",
)


@pytest.fixture
def owner() -> User:
    return UserFactory.create(is_superuser=True)


@pytest.fixture
def urls(owner: User) -> dict[str, str]:
    """Return the URLs of the console pages, keyed by page name. Filtered export lists are omitted."""
    data = PageData()
    data.grow(1)
    client = signed_in(owner)
    finished = Page("finished bulk action", f"{EXPORTS}many/?kind=dismiss&matching=yes", {"status": "Queued"})
    urls = {finished.name: resolve_url(client, finished), "not found": "/admin/missing/", "API docs": "/api/v1/docs/"}
    bulk_action.confirm(BulkAction.objects.get(), "Not needed.")
    run_bulk_actions()
    pages = [page for page in list_pages(data.tenant) if not page.path.startswith(f"{EXPORTS}?")]
    return urls | {page.name: resolve_url(client, page) for page in pages}


def get_overflow(tab: BrowserTab) -> int:
    """Return the number of pixels by which the page is wider than the viewport."""
    return int(tab.page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth"))


def find_scrolling_lists(tab: BrowserTab) -> list[str]:
    """Return the headings of the tables that are not shown as cards, or are wider than their card."""
    return list(tab.page.evaluate(FIND_SCROLLING_LISTS))


@pytest.mark.soak
def test_main_pages_pass_accessibility_checks_on_a_phone(
    open_tab: Callable[..., BrowserTab], owner: User, urls: dict[str, str]
) -> None:
    tab = open_tab(owner, viewport={"width": min(WIDTHS), "height": 800})

    for name in MAIN_PAGES:
        tab.open(urls[name])
        for scheme in SCHEMES:
            tab.check_accessibility(name, scheme)
        assert (get_overflow(tab), find_scrolling_lists(tab)) == (0, []), name


@pytest.mark.soak
def test_every_list_becomes_cards_on_a_phone(
    open_tab: Callable[..., BrowserTab], owner: User, urls: dict[str, str]
) -> None:
    tab = open_tab(owner, viewport={"width": 390, "height": 800})
    tab.open(reverse("admin:fields")).locator("main").get_by_role("button", name=PageData.TENANT_NAME).click()
    with_tables = {name: url for name, url in urls.items() if "<table" in tab.context.request.get(url).text()}
    del with_tables["API docs"]  # reference tables, with their own layout

    for name, url in with_tables.items():
        tab.open(url)
        assert (get_overflow(tab), find_scrolling_lists(tab)) == (0, []), name


def test_cell_that_spans_columns_shifts_no_label_on_a_phone(open_tab: Callable[..., BrowserTab], owner: User) -> None:
    ImportFactory.create(status="Mapping", detail="No row could be read.")
    page = open_tab(owner, viewport={"width": 390, "height": 800}).open(reverse("admin:imports"))

    labels = [cell.get_attribute("data-label") for cell in page.locator("#history td").all()]

    assert labels == ["Status", "Source", None, "Started"]


@pytest.mark.soak
@pytest.mark.parametrize("shard", range(SHARDS))
def test_every_page_passes_accessibility_checks(
    open_tab: Callable[..., BrowserTab], owner: User, urls: dict[str, str], shard: int
) -> None:
    tab = open_tab(owner)
    tab.open(reverse("admin:fields")).locator("main").get_by_role("button", name=PageData.TENANT_NAME).click()

    for name, url in sorted(urls.items())[shard::SHARDS]:
        if "<html" not in tab.context.request.get(url).text():
            continue
        page = tab.open(url)
        for width in WIDTHS:
            page.set_viewport_size({"width": width, "height": 800})
            for scheme in SCHEMES:
                tab.check_accessibility(f"{name} at {width} px", scheme)
                page.screenshot(path=SCREENSHOTS / f"{width}-{scheme}" / f"{slugify(name)}.png", full_page=True)
            if overflow := get_overflow(tab):
                tab.violations.append(f"{name} at {width} px: {overflow} px too wide")


def test_receipt_prints_on_one_page_without_controls(operator: BrowserTab, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, completed=True)
    page = operator.open(f"{EXPORTS}{job.id}/receipt/")
    page.set_viewport_size({"width": A4_CONTENT_WIDTH, "height": 1_000})

    page.emulate_media(media="print", color_scheme="dark")

    assert SHA256.hex() in operator.text()
    assert page.locator("nav:visible, button:visible, .button:visible").count() == 0
    assert operator.style(".card", "backgroundColor") == "rgb(255, 255, 255)"
    assert get_overflow(operator) == 0
    assert len(re.findall(rb"/Type /Page\b", page.pdf(format="A4"))) == 1


def test_sidebar_shows_how_many_items_need_attention(operator: BrowserTab) -> None:
    operator.open(EXPORTS).get_by_role("link", name=re.compile(r"Needs attention \d")).wait_for()


def test_browser_helper_detects_accessibility_and_csp_violations(operator: BrowserTab) -> None:
    page = operator.open(EXPORTS)
    page.locator("main").evaluate("main => main.insertAdjacentHTML('beforeend', '<input><img src=/x.png>')")
    page.evaluate("document.body.append(Object.assign(document.createElement('script'), { text: '1' }))")
    page.evaluate("document.body.append(Object.assign(new Image(), { src: 'https://elsewhere.example/x.png' }))")

    operator.check_accessibility("broken")

    assert {violation.split(": ")[1] for violation in operator.violations} >= {"label", "image-alt"}
    assert any("script-src" in error for error in operator.errors)
    assert any("img-src" in error for error in operator.errors)
    operator.errors.clear()
    operator.violations.clear()
