"""Tests the forms for a partner's answer in a browser."""

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from exports.models import Destination
from exports.states import Status
from tests.support.browser.steps import enter_answer, press
from tests.support.browser.tab import BrowserTab
from tests.support.console.bulk_reconciliation import open_form
from tests.support.console.pages import EXPORTS, signed_in
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import ExportFactory, UserFactory
from tests.support.queries import reload

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_answer_is_compared_while_it_is_typed_and_a_difference_withdraws_the_outcome(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    rita = open_tab(UserFactory.create(tenants=[job.tenant], role="Reconciliation staff"))
    page = rita.open(f"{EXPORTS}{job.id}/reconcile/")
    button = page.locator("#buttons button")
    enter_answer(page, "They received it", "Ticket 4711")
    expect(button).to_have_text("Mark as delivered", use_inner_text=True)

    page.get_by_text("Compare its size or checksum").click()
    page.get_by_label("SHA-256").fill(SHA256.hex())
    page.get_by_label("Size in bytes").fill("40,000")

    page.locator("#compared-size", has_text="Differs").wait_for()
    expect(page.locator("#warnings")).to_contain_text("This is not the file that we sent.", use_inner_text=True)
    expect(button).to_have_text("Save the answer", use_inner_text=True)
    rita.check_accessibility("reconcile-difference")

    page.get_by_label("Size in bytes").fill(str(job.expected_file_bytes))
    page.get_by_text("With this answer, our records prove that it arrived.").wait_for()
    press(page, "Mark as delivered")
    page.wait_for_url("**/change/")
    assert reload(job).status == Status.COMPLETED


def test_primary_button_of_a_correction_follows_the_answer(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    rita = open_tab(UserFactory.create(tenants=[job.tenant], role="Reconciliation staff"))
    page = rita.open(f"{EXPORTS}{job.id}/correct/")
    button = page.locator("#buttons button")

    enter_answer(page, "never received it", "Ticket 4712")
    expect(button).to_have_text("Save the answer", use_inner_text=True)

    enter_answer(page, "They received it", "Ticket 4712")
    expect(button).to_have_text("Mark as delivered", use_inner_text=True)
    button.click()
    page.wait_for_url("**/change/")
    assert reload(job).status == Status.COMPLETED


@pytest.fixture
def reply_page(open_tab: Callable[..., BrowserTab], approved_destination: Destination) -> Page:
    """Open the form for several, with three files whose names differ in length."""
    towns = ("Looe", "Launceston", "Saltash, Callington, Gunnislake and the rest of the Tamar Valley")
    jobs = [
        ExportFactory.create(destination=approved_destination, unknown=True, name=f"Booster reminders {town}")
        for town in towns
    ]
    clerk = UserFactory.create(tenants=[approved_destination.tenant], role="Reconciliation staff")
    return open_tab(clerk).open(open_form(signed_in(clerk), *jobs))


def test_button_for_all_the_others_keeps_a_denial(reply_page: Page) -> None:
    reply_page.get_by_role("radio", name="Never received").first.check()

    reply_page.locator(".answer-rows ~ p").get_by_role("button").click()

    ticked = reply_page.locator(".answer-rows label:has(:checked)")
    expect(ticked).to_have_text(["Never received", "Received", "Received"])


def test_answers_keep_their_columns_whatever_the_length_of_a_name(reply_page: Page) -> None:
    radios = reply_page.get_by_role("radio", name="Never received")
    for width in (1280, 700, 360):
        reply_page.set_viewport_size({"width": width, "height": 900})

        positions = radios.evaluate_all("radios => radios.map(radio => radio.getBoundingClientRect().x)")

        assert positions == [positions[0]] * 3, width
        assert reply_page.evaluate("document.documentElement.scrollWidth") <= width
