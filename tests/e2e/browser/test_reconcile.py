"""Tests the comparison of a partner's answer in a browser."""

from collections.abc import Callable

import pytest

from exports.models import Destination
from exports.states import Status
from tests.support.browser.tab import BrowserTab
from tests.support.console.pages import EXPORTS
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import ExportFactory, UserFactory
from tests.support.queries import reload

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_answer_is_compared_while_it_is_typed_and_withdraws_the_chosen_outcome(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    rita = open_tab(UserFactory.create(tenants=[job.tenant], role="Reconciliation staff"))
    page = rita.open(f"{EXPORTS}{job.id}/reconcile/")
    page.get_by_label("They have the file").check()
    page.get_by_label("It arrived").check()

    page.get_by_label("SHA-256").fill(SHA256.hex())
    page.get_by_label("Size in bytes").fill("40,000")

    page.locator("#compared-size", has_text="Differs").wait_for()
    assert page.get_by_label("Go by the evidence").is_checked()
    assert page.get_by_role("button", name="Save the answer", exact=True).is_visible()
    rita.check_accessibility("reconcile-difference")

    page.get_by_label("Size in bytes").fill(str(job.expected_file_bytes))
    page.get_by_text("The records prove that it arrived.").wait_for()
    page.get_by_label("Note").fill("Ticket 4711")
    page.get_by_role("button", name="Reconcile", exact=True).click()
    page.wait_for_url("**/change/")
    assert reload(job).status == Status.COMPLETED


def test_primary_button_of_a_correction_follows_the_answer(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    rita = open_tab(UserFactory.create(tenants=[job.tenant], role="Reconciliation staff"))
    page = rita.open(f"{EXPORTS}{job.id}/correct/")
    primary = page.locator("#buttons button:not(.secondary)")

    page.get_by_label("They never received it").check()
    primary.filter(has_text="Save the answer").wait_for()

    page.get_by_label("They have the file").check()
    page.get_by_label("SHA-256").fill(SHA256.hex())
    page.get_by_label("Note").fill("Ticket 4712")
    primary.filter(has_text="Mark as delivered").click()
    page.wait_for_url("**/change/")
    assert reload(job).status == Status.COMPLETED
