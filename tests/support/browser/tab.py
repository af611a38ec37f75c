"""A browser tab that records script errors, CSP violations and accessibility violations."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Literal

import axe_playwright_python
from django.contrib.auth.models import User
from django.db import connections

from tests.support.console.pages import signed_in
from tests.support.constants import PASSWORD

if TYPE_CHECKING:
    from playwright.sync_api import BrowserContext, ConsoleMessage, Page

AXE = Path(axe_playwright_python.__file__).with_name("axe.min.js")
"""The bundled script of the axe accessibility checker. Bundling lets the tests run offline."""
RULES = {
    "light": {
        "type": "tag",
        "values": ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice"],
    },
    "dark": {"type": "rule", "values": ["color-contrast", "link-in-text-block"]},
}
"""The axe accessibility rules for each color scheme.

All rules apply in light mode. Only the color rules apply in dark mode.
"""
Scheme = Literal["dark", "light"]
SCHEMES: tuple[Scheme, ...] = ("dark", "light")
RUN_AXE = """
async (rules) => {
    await Promise.allSettled(document.getAnimations().map((each) => each.finished));
    const { violations } = await axe.run(document, { runOnly: rules, resultTypes: ["violations"] });
    return violations.flatMap((each) => each.nodes.map((node) => `${each.id}: ${node.target}`));
}
"""
REPORT_CSP_VIOLATIONS = """
document.addEventListener("securitypolicyviolation", (each) =>
    console.error(`Content Security Policy: ${each.violatedDirective} ${each.blockedURI} at ${location.pathname}`));
"""


@cache
def _read_axe() -> str:
    return AXE.read_text(encoding="utf-8")


class BrowserTab:
    """A user's browser tab.

    Attributes:
        errors: Uncaught script errors and Content Security Policy violations.
        violations: The accessibility violations that `check_accessibility()` found.
    """

    def __init__(self, context: BrowserContext, *, has_scripts: bool = True) -> None:
        self.context = context
        self.has_scripts = has_scripts
        self.errors: list[str] = []
        self.violations: list[str] = []
        context.set_default_timeout(30_000)
        context.add_init_script(REPORT_CSP_VIOLATIONS)
        self.page = context.new_page()
        self.page.on("console", self._record_csp_violation)
        self.page.on("pageerror", lambda error: self.errors.append(str(error)))

    def _record_csp_violation(self, message: ConsoleMessage) -> None:
        if "Content Security Policy" in message.text:
            self.errors.append(message.text)

    def sign_in(self, user: User) -> None:
        """Sign `user` in by setting a session cookie, without using the sign-in form.

        The user counts as recently authenticated.
        """
        session_key = signed_in(user).cookies["sessionid"].value
        self.context.add_cookies([{"name": "sessionid", "value": session_key, "domain": "localhost", "path": "/"}])

    def submit_password(self, username: str) -> None:
        """Submit the sign-in form. A successful sign-in redirects to the export list."""
        self.page.goto("/admin/login/?next=/admin/exports/exportjob/")
        self.page.get_by_label("Username").fill(username)
        self.page.get_by_label("Password").fill(PASSWORD)
        self.page.get_by_role("button", name="Sign in", exact=True).click()

    def open(self, path: str) -> Page:
        """Navigate to a path, and return the page."""
        self.page.goto(path)
        return self.page

    def check_accessibility(self, name: str, scheme: Scheme = "light") -> None:
        """Switch the page to the given color scheme, and run the axe accessibility checker on it.

        Each finding is prefixed with `name` and added to `violations`.
        """
        if not self.has_scripts:
            return
        self.page.wait_for_load_state()
        self.page.emulate_media(color_scheme=scheme)
        if not self.page.evaluate("'axe' in window"):
            self.page.evaluate(_read_axe())
        earlier_errors = list(self.errors)
        self.violations += [f"{name} ({scheme}): {found}" for found in self.page.evaluate(RUN_AXE, RULES[scheme])]
        # Axe injects styles that the CSP blocks. Discard the reports about those once they have arrived.
        self.page.wait_for_timeout(100)
        self.errors[:] = earlier_errors

    def text(self) -> str:
        """Return the text of the page's main content with normalized whitespace."""
        self.page.wait_for_load_state()
        return " ".join(self.page.locator("main").inner_text().split())

    def style(self, selector: str, name: str) -> str:
        """Return a computed CSS property of the first element that matches `selector`."""
        return str(self.page.locator(selector).first.evaluate(f"element => getComputedStyle(element).{name}"))


def run_in_thread(task: Callable[[], object]) -> None:
    """Run a background task in another thread, because Playwright's event loop occupies the current thread."""

    def run() -> None:
        try:
            task()
        finally:
            connections.close_all()

    with ThreadPoolExecutor(1) as process:
        process.submit(run).result(timeout=60)
