"""The list of exports says when it is not current, and shows its details on a laptop's screen."""

import pytest
from playwright.sync_api import expect

from tests.support import situations
from tests.support.console.pages import EXPORTS
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.soak
def test_list_under_the_pointer_does_not_claim_to_be_live(operator, approved_destination):
    ExportFactory.create(destination=approved_destination)
    page = operator.open(EXPORTS)
    page.locator("td.summary").hover()

    ExportFactory.create(destination=approved_destination, name="Raffle")

    expect(page.locator("button.live")).to_have_text("Paused while in use")
    page.mouse.move(0, 0)
    expect(page.locator("button.live")).to_have_text("Live")
    assert "Raffle" in operator.text()


def test_details_are_shown_whole_at_1280_pixels(operator, approved_destination):
    situations.unknown(approved_destination)
    ExportFactory.create(destination=approved_destination, name="Spring appeal to lapsed donors", completed=True)

    cells = operator.open(EXPORTS).locator("td.summary").all()

    is_whole = "cell => cell.scrollWidth <= cell.clientWidth && cell.scrollHeight <= cell.clientHeight"
    assert [cell.evaluate(is_whole) for cell in cells] == [True, True]
