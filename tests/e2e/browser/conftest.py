"""Fixtures that drive the console with Chromium."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from django.contrib.auth.models import User
from playwright.sync_api import sync_playwright

from tests.support.browser.chromium import find_chromium
from tests.support.browser.visitor import Visitor
from tests.support.dependencies import skip_or_fail
from tests.support.factories import UserFactory

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from playwright.sync_api import Browser

    from exports.models import Tenant


def _require_chromium() -> str:
    return find_chromium() or skip_or_fail("no Chromium is installed here")


@pytest.fixture(scope="module")
def chromium(django_db_setup: None) -> Iterator[Browser]:  # noqa: ARG001 - order
    """Start a browser for one test module.

    Playwright's event loop runs in the main thread until the browser closes.
    """
    program = _require_chromium()
    with pytest.MonkeyPatch.context() as patch, sync_playwright() as playwright:
        # Django otherwise refuses queries in a thread with a running event loop.
        patch.setenv("DJANGO_ALLOW_ASYNC_UNSAFE", "true")
        browser = playwright.chromium.launch(
            executable_path=program, args=["--headless", "--no-sandbox", "--disable-gpu"]
        )
        yield browser
        browser.close()


@pytest.fixture
def visit(chromium: Browser, address: str) -> Iterator[Callable[..., Visitor]]:
    """Return a function that opens a browser tab for a user, or for an anonymous visitor if given None.

    Teardown fails the test if any tab recorded an error or an accessibility violation.
    """
    visitors: list[Visitor] = []

    def enter(user: User | None, **context: Any) -> Visitor:
        context.setdefault("viewport", {"width": 1280, "height": 900})
        has_scripts = context.get("java_script_enabled", True)
        visitor = Visitor(chromium.new_context(base_url=address, **context), has_scripts=has_scripts)
        visitors.append(visitor)
        if user is not None:
            visitor.sign_in(user)
        return visitor

    yield enter
    for visitor in visitors:
        visitor.context.close()
    assert [visitor.errors for visitor in visitors if visitor.errors] == []
    assert [visitor.violations for visitor in visitors if visitor.violations] == []


@pytest.fixture
def operator(visit: Callable[..., Visitor], tenant: Tenant) -> Visitor:
    """Return a browser tab that is signed in as the export operator `olga`."""
    return visit(UserFactory.create(tenants=[tenant], role="Export operators", username="olga"))
