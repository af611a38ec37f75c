"""Starts a new installation with `make run`, and operates it in a browser."""

from collections.abc import Iterator
from contextlib import contextmanager

from playwright.sync_api import Page

from tests.support.browser.steps import navigate, press, wait_for_banner
from tests.support.constants import PASSWORD
from tests.support.sftp.partner import TestPartner
from tests.support.totp import generate_totp_code

_COUNT_ACTIONS = """
const count = () => sessionStorage.actions = Number(sessionStorage.actions ?? 0) + 1;
let previous; // Text with several lines arrives as several events.
document.addEventListener("input", ({ target }) => target !== previous && count() && (previous = target), true);
document.addEventListener("click", ({ target }) => target.closest("a, button, summary") && count(), true);
"""


class ActionCounter:
    """Counts a user's actions in a page: each link or button that is clicked, and each input that is filled in."""

    def __init__(self, page: Page) -> None:
        self.counts: dict[str, int] = {}
        self._page = page
        page.add_init_script(_COUNT_ACTIONS)

    @contextmanager
    def counting(self, task: str) -> Iterator[None]:
        self._page.evaluate("sessionStorage.actions = 0")
        yield
        self.counts[task] = self._page.evaluate("Number(sessionStorage.actions)")


def create_first_user(page: Page) -> str:
    """Fill in the setup page, add an authenticator, and return its secret."""
    page.get_by_label("Organization").fill("Acme")
    page.get_by_label("Username").fill("ann")
    page.get_by_label("Email address").fill("ann@example.org")
    page.get_by_label("Password", exact=True).fill(PASSWORD)
    page.get_by_label("Password confirmation").fill(PASSWORD)
    page.get_by_label("Allow self-approval").check()
    press(page, "Create account")

    page.get_by_role("link", name="Activate").click()
    page.wait_for_load_state()
    secret = page.locator("code.id").inner_text()
    page.get_by_role("textbox", name="Code").fill(generate_totp_code(secret))
    press(page, "Add authenticator")
    page.get_by_role("heading", name="Recovery codes").wait_for()
    return secret


def confirm_identity_if_asked(page: Page, secret: str) -> None:
    """Enter a code if more than five minutes have passed since the authenticator was added, as on a slow machine."""
    page.wait_for_load_state()
    if "reauthenticate" in page.url:
        page.get_by_role("textbox", name="Code").fill(generate_totp_code(secret))
        press(page, "Confirm")


def import_contacts(page: Page, content: str, id_column: str = "") -> None:
    navigate(page, "Imports", "Import contacts")
    page.locator("input[type=file]").set_input_files(
        {"name": "crm.csv", "mimeType": "text/csv", "buffer": content.encode()}
    )
    page.get_by_label("Add, update, and delete missing contacts").check()
    press(page, "Continue")
    page.wait_for_url(lambda url: "/imports/new/" not in url)
    if id_column:
        page.get_by_label("ID column").select_option(id_column)
    if page.url.endswith("/mapping/"):  # A repeated upload skips that page.
        press(page, "Preview")
    press(page, "Confirm import")
    page.get_by_text("Completed", exact=True).first.wait_for()


def approve_own_contract(page: Page) -> None:
    press(page, "Approve")
    page.get_by_text("is in force").wait_for()


def send_now(page: Page, partner: TestPartner) -> bytes:
    """End the cancellation window of the export on the page, and return the file that arrives at the partner."""
    before = set(partner.root.iterdir())
    press(page, "Send now")
    wait_for_banner(page, "Delivered")
    (file,) = set(partner.root.iterdir()) - before
    return file.read_bytes()
