"""Fixtures that drive the console with Chromium."""

from typing import TYPE_CHECKING, Any

import pytest
from django.contrib.auth.models import User
from django.db import connections
from playwright.sync_api import expect, sync_playwright

from config.embedded.directory import StackDirectory
from tests.support.browser.chromium import find_chromium
from tests.support.browser.tab import BrowserTab
from tests.support.dependencies import skip_or_fail
from tests.support.factories import UserFactory

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from pathlib import Path

    from playwright.sync_api import Browser

    from exports.models import Tenant


def _require_chromium() -> str:
    return find_chromium() or skip_or_fail("Chromium is not installed")


@pytest.fixture(scope="module")
def chromium(django_db_setup: None) -> Iterator[Browser]:  # noqa: ARG001 - order
    """Start a browser for one test module.

    Playwright's event loop runs in the main thread until the browser closes.
    """
    program = _require_chromium()
    expect.set_options(timeout=30_000)  # It ignores a page's timeout, and would wait only five seconds.
    connections.close_all()  # Django keeps separate connections while an event loop runs.
    with pytest.MonkeyPatch.context() as patch, sync_playwright() as playwright:
        # Django otherwise refuses queries in a thread with a running event loop.
        patch.setenv("DJANGO_ALLOW_ASYNC_UNSAFE", "true")
        browser = playwright.chromium.launch(
            executable_path=program, args=["--headless", "--no-sandbox", "--disable-gpu"]
        )
        yield browser
        connections.close_all()
        browser.close()


@pytest.fixture
def open_tab(chromium: Browser, live_server_url: str) -> Iterator[Callable[..., BrowserTab]]:
    """Return a function that opens a browser tab for a user, or for an anonymous visitor if given None.

    Teardown fails the test if any tab recorded an error or an accessibility violation.
    """
    tabs: list[BrowserTab] = []

    def enter(user: User | None, **context: Any) -> BrowserTab:
        context.setdefault("viewport", {"width": 1280, "height": 900})
        has_scripts = context.get("java_script_enabled", True)
        tab = BrowserTab(chromium.new_context(base_url=live_server_url, **context), has_scripts=has_scripts)
        tabs.append(tab)
        if user is not None:
            tab.sign_in(user)
        return tab

    yield enter
    for tab in tabs:
        tab.context.close()
    assert [tab.errors for tab in tabs if tab.errors] == []
    assert [tab.violations for tab in tabs if tab.violations] == []


@pytest.fixture
def operator(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> BrowserTab:
    """Return a browser tab that is signed in as the export operator `olga`."""
    return open_tab(UserFactory.create(tenants=[tenant], role="Export operators", username="olga"))


@pytest.fixture
def directory(tmp_path: Path) -> Iterator[Path]:
    """Return the directory for `make_run()`, and remove it afterwards."""
    path = tmp_path / "run data"
    yield path
    StackDirectory(path).remove()
