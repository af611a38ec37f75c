"""Follows the examples of the console's guides in a browser, and saves their pictures.

Most examples are one story about a new organization in the demo, so their order matters. Each person in it has only the
roles that the guide names.
"""

import json
import re
from hashlib import sha256
from typing import Any, Final

from playwright.sync_api import Browser, Locator, Page, expect

from config.dev.demo.partners import EXPORT_NAMES, SILENT_PARTNER
from tests.support.browser.camera import find_card, save
from tests.support.browser.contract_editor import set_up_partner
from tests.support.browser.steps import (
    approve_contract,
    choose_everyone,
    enter_answer,
    navigate,
    press,
    send_rows,
    send_second_file,
    wait_for_banner,
)
from tests.support.constants import PASSWORD
from tests.support.demo import Demo
from tests.support.docs.pages import DOCS

ORGANIZATION: Final = "Riverside Trust"
ROLES: Final = {
    "ben": ["Contact managers"],
    "priya": ["Export administrators"],
    "tom": ["Export administrators"],
    "maria": ["Export operators", "Downloaders"],
    "dana": ["Privacy officers"],
}
SUPPORTERS: Final = DOCS / "guides" / "supporters.csv"


def follow_guides(demo: Demo, browser: Browser) -> None:
    ben, priya, tom, maria, dana = invite_team(demo, browser)
    import_supporters(ben)
    add_print_shop(priya, tom)
    send_mailing(maria)
    upload_register(ben)
    add_call_centre(priya, tom, get_account(demo, "newbridge"))
    schedule_calls(priya)
    cancel_export(maria)
    send_calls(maria)
    handle_letter(dana)
    hold_export(ben, maria)


def get_account(demo: Demo, user: str) -> dict[str, Any]:
    """Return how to sign in to one of the demo's SFTP accounts."""
    partners = json.loads((demo.directory / "demo-plan.json").read_text())["destinations"]
    (partner,) = (partner for partner in partners if partner.get("user") == user)
    return {key: partner[key] for key in ("host", "port", "user", "password")}


def confirm_identity(page: Page, password: str = PASSWORD) -> None:
    if "reauthenticate" in page.url:
        fill(page, {"Password": password})
        submit(page, "Confirm")


def follow(page: Page, link: str) -> None:
    with page.expect_navigation():
        page.get_by_role("link", name=link, exact=True).first.click()


def submit(page: Page, button: str) -> None:
    with page.expect_navigation():
        press(page, button)


def fill(page: Page, values: dict[str, str]) -> None:
    for label, value in values.items():
        page.get_by_label(re.compile(rf"^\s*{label}")).and_(page.locator(":not([type=radio])")).fill(value)


def find_top(page: Page) -> Locator:
    return page.get_by_role("navigation", name="Breadcrumbs")


def reload_until(page: Page, *texts: str) -> None:
    for _ in range(60):
        if all(page.get_by_text(text).count() for text in texts):
            return
        page.wait_for_timeout(1_000)
        page.reload()
    raise TimeoutError(texts)


def invite_team(demo: Demo, browser: Browser) -> list[Page]:
    """Add the organization and the people in `ROLES`, and return a page for each of them."""
    owner = demo.sign_in(browser)
    owner.get_by_text("Administration").click()
    navigate(owner, "Organizations", "Add an organization")
    fill(owner, {"Name": ORGANIZATION, "Short name": ORGANIZATION.split()[0].lower()})
    submit(owner, "Save")
    confirm_identity(owner, demo.password)
    pages = []
    for name, roles in ROLES.items():
        navigate(owner, "Team", "Invite a colleague")
        fill(owner, {"Email address": f"{name}@riverside.example"})
        for label in (*roles, ORGANIZATION):
            owner.get_by_label(label).check()
        submit(owner, "Create invitation")
        page = browser.new_page(viewport={"width": 1280, "height": 800}, timezone_id="Europe/London")
        page.goto(owner.locator("main pre").inner_text())
        for label in ("Password", "Password confirmation"):
            page.get_by_label(label, exact=True).fill(PASSWORD)
        submit(page, "Create account")
        pages.append(page)
    return pages


def import_supporters(page: Page) -> None:
    navigate(page, "Imports", "Import contacts")
    page.get_by_label("File", exact=True).set_input_files(SUPPORTERS)
    page.get_by_label("Add, update, and delete missing contacts").check()
    submit(page, "Continue")
    save(page, "import-mapping", find_card(page, "Settings"), find_card(page, "Columns"))
    submit(page, "Preview")
    press(page, "Confirm import")
    page.get_by_role("link", name="View contacts").wait_for()


def add_print_shop(author: Page, approver: Page) -> None:
    navigate(author, "Partners", "Add a partner")
    fill(author, {"Name": "Inkwell Print"})
    author.get_by_label("Download").check()
    submit(author, "Continue")
    submit(author, "Continue")
    submit(author, "Start with a postal mailing")
    author.get_by_label("preferring").select_option(label="the highest Total given")
    submit(author, "Continue")
    fill(author, {"File name": "letters.csv", "Address for privacy notices": "privacy@inkwell.example"})
    submit(author, "Continue")
    submit(author, "Submit")
    approver.goto(author.url)
    approve_contract(approver)


def add_condition(page: Page, field: str, comparison: str, value: str) -> None:
    press(page, "Add condition")
    row = page.get_by_role("group", name="Condition 1")
    row.get_by_label("Field").select_option(label=field)
    row.get_by_label("Comparison").select_option(label=comparison)
    row.get_by_label("Value").fill(value)


def send_mailing(page: Page) -> None:
    navigate(page, "Exports", "New export")
    page.get_by_label("Name", exact=True).fill("Spring appeal")
    add_condition(page, "Tags", "has any of", "donor")
    expect(page.locator("#file")).to_contain_text("of 5")
    save(page, "mailing", find_top(page), page.locator("#file"))
    send_rows(page)
    press(page, "Send now")
    wait_for_banner(page, "Ready to download")
    page.reload()
    follow(page, "Download")
    confirm_identity(page)
    with page.expect_download():
        press(page, "Download the file")


def choose_register(page: Page, count: int) -> None:
    """Choose a file with the numbers of the last `count` supporters, and with 500 numbers of other people."""
    numbers = "".join(f"0113496{number:04}\n" for number in range(13 - count, 513))
    page.get_by_label("File").set_input_files(
        {"name": "register.csv", "mimeType": "text/csv", "buffer": numbers.encode()}
    )


def upload_register(page: Page) -> None:
    navigate(page, "Lists", "New list")
    page.get_by_label("Phone number").check()
    choose_register(page, 2)
    fill(page, {"Name": "Do not call", "Maximum age in days": "28"})
    submit(page, "Create list")
    page.get_by_text("Completed").wait_for()


def add_call_centre(author: Page, approver: Page, account: dict[str, Any]) -> None:
    set_up_partner(
        author,
        name="Callwell",
        folder="/",
        conditions=[("Phone number (lists)", "is not on list", "Do not call")],
        columns=["ID", "Given name", "Family name", "Phone"],
        purpose="Marketing by phone",
        on_step=lambda step: (
            save(author, "contract-editor", find_top(author), author.locator("#preview"))
            if step == "selection"
            else None
        ),
        **account,
    )
    approver.goto(author.url)
    approver.get_by_role("button", name="Approve").wait_for()
    approve_contract(approver)


def choose_call_centre(page: Page) -> None:
    with page.expect_navigation():
        page.get_by_label("Partner", exact=True).select_option(label="Callwell")


def schedule_calls(page: Page) -> None:
    navigate(page, "Schedules", "Add a schedule")
    choose_call_centre(page)
    fill(page, {"Name": "Weekly calls"})
    page.get_by_label("Days").select_option(label="Monday")
    page.get_by_label("Time", exact=True).fill("06:00")
    page.get_by_label("Time zone").select_option("Europe/London")
    choose_everyone(page)
    submit(page, "Save")
    save(page, "schedule", page.locator("#action-form .card").first, find_card(page, "Summary"))


def start_calls(page: Page) -> None:
    navigate(page, "Exports", "New export")
    choose_call_centre(page)
    choose_everyone(page)
    send_rows(page)


def cancel_export(page: Page) -> None:
    start_calls(page)
    save(page, "cancellation-window", find_top(page), page.locator("#stages"))
    follow(page, "Cancel")
    fill(page, {"Reason": "Wrong partner"})
    submit(page, "Cancel the export")
    wait_for_banner(page, "Cancelled before sending began")


def send_calls(page: Page) -> None:
    start_calls(page)
    press(page, "Send now")
    wait_for_banner(page, "Delivered")


def handle_letter(page: Page) -> None:
    navigate(page, "Privacy requests", "Find a person")
    fill(page, {"Name": "Margaret Thornton", "Postal code": "LS8 4DE", "Street": "7 Orchard Lane"})
    submit(page, "Search")
    page.get_by_role("checkbox", name="Margaret Thornton").check()
    save(page, "privacy-search", find_card(page, "Enter what you know"), find_card(page, "Who received the data"))
    fill(page, {"Reference": "Letter 114"})
    submit(page, "Record objection")
    reload_until(page, "This partner has no address for notices.", "privacy@inkwell.example")
    save(page, "privacy-request", find_top(page), find_card(page, "Notices and removal rows"))


def hold_export(manager: Page, operator: Page) -> None:
    navigate(manager, "Lists", "Do not call")
    follow(manager, "Upload a file")
    choose_register(manager, 9)
    manager.get_by_label("Replace the list").check()
    submit(manager, "Upload")
    manager.get_by_text("version 2").wait_for()
    navigate(operator, "Exports", "New export")
    choose_call_centre(operator)
    choose_everyone(operator)
    send_second_file(operator)
    press(operator, "Send now")
    operator.get_by_role("link", name="Review").wait_for()
    save(operator, "held", find_top(operator), operator.locator("#stages"))


def enter_true_answer(page: Page, demo: Demo, reference: str) -> None:
    """Describe the partner's copy of the file that the page asks about."""
    shortened_name = page.locator(".question code").first.inner_text()
    (file,) = demo.directory.glob(f"partner/*/{shortened_name.replace('…', '*')}")
    content = file.read_bytes()
    enter_answer(page, "They received it", reference)
    page.get_by_text("Compare its size or checksum").click()
    fill(page, {"Name": file.name, "Size in bytes": f"{len(content):,}", "SHA-256": sha256(content).hexdigest()})
    page.locator("#compared-sha256", has_text="Same").wait_for()


def save_form(page: Page, name: str) -> None:
    """Save a page about an export, from its title down to its buttons."""
    save(page, name, find_top(page), page.locator("#state"), page.locator("#action-form > .buttons"))


def resolve_problems(demo: Demo, browser: Browser) -> None:
    """Reconcile, correct and replace an export. The demo's scenarios provide the faults."""
    page = demo.sign_in(browser, "rosa")
    follow(page, f"{EXPORT_NAMES[SILENT_PARTNER]} · {SILENT_PARTNER}")
    follow(page, "Reconcile")
    enter_answer(page, "They received it", "Pia by phone")
    save_form(page, "reconcile")

    page.goto(demo.url)
    submit(page, "Correct a record")
    page.reload()  # Removes the demo's hint.
    enter_true_answer(page, demo, "Ticket 4712")
    save_form(page, "correct")

    page = demo.sign_in(browser, "omar")
    submit(page, "Replace a failure")
    page.reload()  # Removes the demo's hint.
    follow(page, "Replace")
    fill(page, {"Reason": "The contract is fixed"})
    save_form(page, "replace")
