"""Follow each demo scenario in a browser, starting from the console's overview page."""

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from config.processes import PROCESSES
from tests.support.browser.guide_examples import enter_true_answer
from tests.support.browser.steps import enter_answer, press, wait_for_banner
from tests.support.demo import Demo, running_demo
from tests.support.installation import manage
from tests.support.layouts import read_sheet

pytestmark = pytest.mark.soak


@pytest.fixture(scope="module")
def demo() -> Iterator[Demo]:
    with running_demo() as running:
        yield running


def start(page: Page, demo: Demo, scenario: str, action: str = "") -> None:
    page.goto(demo.url)
    page.get_by_role("button", name=scenario).click()
    if action:
        page.get_by_role("link", name=action, exact=True).click()
        page.wait_for_load_state()


def submit(page: Page, expected: str) -> None:
    page.locator("#action-form button[type=submit]").first.click()
    page.locator(".notice", has_text=expected).first.wait_for(timeout=60_000)


def follow_scenarios(page: Page, demo: Demo) -> None:
    start(page, demo, "Cancel a queued export", "Cancel")
    submit(page, "Cancelled before sending began")

    start(page, demo, "Stop a running export")
    submit(page, "You cancelled it in time.")
    page.locator("#badge", has_text="Stopped").wait_for(timeout=60_000)
    assert not list(demo.directory.glob("partner/snail/*.csv"))

    start(page, demo, "Cancel too late")
    submit(page, "Too late to cancel: the file was delivered")
    press(page, "I have asked them")
    wait_for_banner(page, "Delivered")

    start(page, demo, "Download a file", "Download")
    page.get_by_label("Password").fill(demo.password)
    page.get_by_role("button", name="Confirm").click()
    with page.expect_download() as download:
        page.get_by_role("button", name="Download the file").click()
    assert read_sheet(download.value.path().read_bytes())[0][:2] == ["external_id", "given_name"]

    start(page, demo, "Collect with a link")
    wait_for_banner(page, "Waiting to be collected")
    collect_on_a_phone(page)

    start(page, demo, "Replace a failure", "Replace")
    page.get_by_label("Reason").fill("The contract is fixed.")
    page.locator("#action-form button[type=submit]").first.click()
    page.get_by_role("button", name="Send now").click()
    wait_for_banner(page, "Delivered", timeout_ms=60_000)
    assert len(list(demo.directory.glob("partner/evergreen/*.csv"))) == 1

    start(page, demo, "Reconcile an outcome")
    enter_answer(page, "They received it", "Ticket 7")
    submit(page, "Marked as delivered")
    page.locator("#timeline", has_text="root marked it as delivered: “Ticket 7”").wait_for()

    start(page, demo, "Correct a record")
    enter_true_answer(page, demo, "Ticket 8")
    submit(page, "Marked as delivered")
    page.locator("#state", has_text="“Ticket 8”, recorded by root").wait_for()


def collect_on_a_phone(console: Page) -> None:
    """Act as the partner, in a narrow browser that has no JavaScript and no session."""
    console.get_by_role("link", name="read their email").click()
    link = console.get_by_role("link", name="/collect/").first.inner_text()
    with console.context.browser.new_context(
        java_script_enabled=False, viewport={"width": 360, "height": 640}
    ) as phone:
        page = phone.new_page()
        page.goto(link)
        page.get_by_role("button", name="Send me a code").click()
        page.get_by_label("Code").wait_for()
        console.reload()
        page.get_by_label("Code").fill(re.search(r"Your code is (\d+)", console.inner_text("main"))[1])
        page.get_by_role("button", name="Get the file").click()
        with page.expect_download(timeout=60_000) as download:
            page.get_by_role("button", name="Download the file").click(timeout=60_000)
        assert download.value.path().read_bytes().startswith(b"external_id,given_name")


def test_every_demo_scenario_ends_with_the_expected_outcome(chromium: Browser, demo: Demo) -> None:
    follow_scenarios(demo.sign_in(chromium), demo)


@pytest.mark.parametrize(
    ("scenario", "story", "kills", "action"),
    [
        ("The broker loses its messages", "so our system tried again", 0, "Sent a new wake-up message"),
        ("The worker dies while preparing", "interrupted while preparing the file", 1, "1 queued again"),
        ("The worker dies while sending", "interrupted while sending", 1, "1 found to be delivered"),
    ],
)
def test_demo_recovers_from_a_real_fault_and_sends_one_file(
    chromium: Browser, demo: Demo, *, scenario: str, story: str, kills: int, action: str
) -> None:
    def count_kills() -> int:
        return (demo.directory / "logs/serve.log").read_text().count('"exit_status": -9')

    page = demo.sign_in(chromium)
    files_before = set(demo.directory.glob("partner/maple/*"))
    kills_before = count_kills()

    start(page, demo, scenario)
    page.locator("#badge", has_text="Delivered").wait_for(timeout=60_000)

    (file,) = set(demo.directory.glob("partner/maple/*")) - files_before
    expect(page.locator(f'#file [data-copy="{file.name}"]')).to_be_visible()
    expect(page.locator("#timeline")).to_contain_text(story)
    assert count_kills() == kills_before + kills
    page.goto(f"{demo.url}health/")
    assert action in page.inner_text("#jobs")
    assert set(page.locator("#processes tbody th").all_inner_texts()) == PROCESSES.keys()
    assert "violations: 0" in manage({"DEMO_DIR": str(demo.directory)}, "audit_exports")
