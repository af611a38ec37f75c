"""The export pages in a browser: live updates, keyboard use, and operation without JavaScript."""

import re
from collections.abc import Callable
from contextlib import nullcontext

import pytest
from django.contrib.sessions.models import Session
from playwright.sync_api import Page, expect

from exports.models import CancellationRequest, Destination, ExportJob, Tenant
from exports.states import Status
from tests.support import situations, transitions
from tests.support.browser.steps import choose_everyone, send_rows, wait_for_banner
from tests.support.browser.tab import BrowserTab
from tests.support.console.pages import run_bulk_actions
from tests.support.constants import ALIASES
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    Recipient,
    TenantFactory,
    UserFactory,
)
from tests.support.transitions import cancel, claim
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"
PAGES_OF_MANY_EXPORTS = ("/admin/", "/admin/attention/", LIST)
OUTCOME_URL = re.compile(r"/change/\?cancellation=")


def get_url(job: ExportJob, action: str = "change") -> str:
    return f"{LIST}{job.id}/{action}/"


def expect_cancelled(page: Page) -> None:
    wait_for_banner(page, "Cancelled before sending began")
    expect(page.locator("#state")).to_contain_text("Nothing was sent.")


@pytest.mark.soak
def test_cancellation_is_recorded_once_even_if_the_form_is_resubmitted(
    operator: BrowserTab, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination)
    page = operator.open(get_url(job, "cancel"))
    page.get_by_role("button", name="Cancel the export").dblclick()
    page.wait_for_url(OUTCOME_URL)
    outcome_url = page.url
    expect_cancelled(page)

    page.go_back()
    page.locator("#action-form button[type=submit]").click()

    page.wait_for_url(OUTCOME_URL)
    assert page.url == outcome_url
    assert CancellationRequest.objects.count() == 1


def test_export_can_be_canceled_with_keyboard_only(operator: BrowserTab, destination: Destination) -> None:
    page = operator.open(get_url(ExportFactory.create(destination=destination)))

    for text, next_url in (("Cancel", re.compile(r"/cancel/$")), ("Cancel the export", OUTCOME_URL)):
        for _ in range(60):
            page.keyboard.press("Tab")
            if page.evaluate("document.activeElement.textContent.trim()") == text:
                break
        assert operator.style(":focus", "outlineStyle") != "none"
        page.keyboard.press("Enter")
        page.wait_for_url(next_url)

    expect_cancelled(page)


def test_enter_in_the_reason_cancels(operator: BrowserTab, destination: Destination) -> None:
    page = operator.open(get_url(ExportFactory.create(destination=destination), "cancel"))

    page.get_by_label("Reason").fill("Wrong list")
    page.keyboard.press("Enter")

    expect_cancelled(page)
    assert CancellationRequest.objects.get().reason == "Wrong list"


def test_enter_in_the_reason_cancels_several(operator: BrowserTab, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    page = operator.open(LIST)
    page.get_by_label(f"Select {job.id}").check()
    page.get_by_role("button", name="Cancel").first.click()
    page.wait_for_load_state()

    page.get_by_label("Reason").fill("Wrong list")
    page.keyboard.press("Enter")

    page.get_by_text("1 of 1 exports remaining.").wait_for()
    run_bulk_actions()
    assert CancellationRequest.objects.get().reason == "Wrong list"


def test_error_summary_receives_focus_if_the_form_is_invalid(operator: BrowserTab, destination: Destination) -> None:
    page = operator.open(get_url(ExportFactory.create(destination=destination), "cancel"))
    page.locator("#id_reason").evaluate("each => each.removeAttribute('maxlength')")
    page.locator("#id_reason").fill("x" * 2_001)
    page.get_by_role("button", name="Cancel the export").click()

    page.get_by_role("alert").wait_for()
    page.wait_for_load_state()
    assert "error-summary" in page.evaluate("document.activeElement.className")
    page.get_by_role("alert").get_by_role("link").click()
    assert page.evaluate("document.activeElement.id") == "id_reason"


@pytest.mark.soak
def test_live_update_preserves_text_selection(operator: BrowserTab, destination: Destination) -> None:
    export = ExportFactory.create(destination=destination, running=True)
    page = operator.open(get_url(export))
    page.get_by_text("Technical details").click()
    page.locator("dl.facts .id").last.click()  # one click selects the whole ID
    selected_text = page.evaluate("document.getSelection().toString()")
    assert len(selected_text) > 20

    transitions.cancel(export)

    wait_for_banner(page, "Stopping")
    page.locator("#timeline", has_text="ann cancelled it").wait_for()
    assert page.evaluate("document.getSelection().toString()") == selected_text


def test_export_list_is_not_refreshed_while_rows_are_selected(operator: BrowserTab, destination: Destination) -> None:
    selected = ExportFactory.create(destination=destination)
    page = operator.open(f"{LIST}?status=Queued")
    box = page.get_by_label(f"Select {selected.id}")
    box.check()

    arrived = ExportFactory.create(destination=destination)
    ContractFactory.create(destination=destination)
    claim(selected, destination)
    page.get_by_role("link", name="In progress 2").wait_for()

    assert box.is_checked()
    box.uncheck()
    page.mouse.move(0, 0)
    page.evaluate("document.activeElement.blur()")
    page.get_by_label(f"Select {arrived.id}").wait_for()
    assert box.count() == 0


def test_back_moves_no_tick_to_another_export(operator: BrowserTab, destination: Destination) -> None:
    own = ExportFactory.create(destination=destination)
    page = operator.open(LIST)
    page.get_by_label(f"Select {own.id}").check()
    page.get_by_role("row").filter(has_text=destination.name).get_by_role("link", name="Export", exact=True).click()
    page.wait_for_url(f"**{get_url(own)}")
    colleagues = ExportFactory.create(destination=destination)

    page.go_back(wait_until="networkidle")  # Chromium restores inputs after the load event.

    assert not page.get_by_label(f"Select {colleagues.id}").is_checked()


def open_with_paused_clock(tab: BrowserTab, path: str) -> None:
    """Open a page, and count its further requests in the script's variable `sent`."""
    tab.page.clock.install(time=0)
    tab.page.clock.pause_at(3_600)
    tab.open(path)
    tab.page.evaluate("() => { const send = fetch; window.sent = 0; fetch = (...args) => (sent++, send(...args)); }")


@pytest.mark.soak_except("/admin/")
@pytest.mark.parametrize("path", PAGES_OF_MANY_EXPORTS)
def test_page_refreshes_rarely_until_an_export_is_in_progress(
    operator: BrowserTab, destination: Destination, path: str
) -> None:
    page = operator.page
    open_with_paused_clock(operator, path)
    ExportFactory.create(destination=destination)

    page.clock.run_for(29_000)
    assert page.evaluate("sent") == 0
    page.clock.run_for(1_000)
    expect(page.locator("[data-interval]")).to_have_count(0)
    if path == "/admin/":
        expect(page.locator("#numbers")).to_contain_text(re.compile(r"In progress\s*1"))

    page.clock.run_for(5_000)
    assert page.evaluate("sent") == 2


def test_list_becomes_live_although_its_rows_are_in_use(operator: BrowserTab, destination: Destination) -> None:
    page = operator.page
    delivered = ExportFactory.create(destination=destination, completed=True)
    open_with_paused_clock(operator, LIST)
    page.get_by_label(f"Select {delivered.id}").check()
    ExportFactory.create(destination=destination)

    page.clock.run_for(30_000)
    expect(page.locator("#tabs")).to_contain_text("In progress 1")

    page.clock.run_for(5_000)
    assert page.evaluate("sent") == 2


@pytest.mark.soak_except("/admin/exports/exportjob/")
@pytest.mark.parametrize("path", PAGES_OF_MANY_EXPORTS)
def test_hidden_tab_refreshes_only_when_it_is_shown_again(operator: BrowserTab, path: str) -> None:
    page = operator.page
    open_with_paused_clock(operator, path)
    # A headless browser hides no tab.
    set_hidden = """value => {
        Object.defineProperty(document, "hidden", { value, configurable: true });
        document.dispatchEvent(new Event("visibilitychange"));
    }"""

    page.evaluate(set_hidden, arg=True)
    page.clock.run_for(40_000)
    assert page.evaluate("sent") == 0

    page.evaluate(set_hidden, arg=False)
    page.clock.run_for(1)
    assert page.evaluate("sent") == 1


def test_count_whose_response_breaks_off_stays_empty(operator: BrowserTab) -> None:
    body = "new ReadableStream({ pull: (stream) => { stream.error(new Error('cut')); window.isCut = true; } })"
    operator.page.add_init_script(f"fetch = async () => new Response({body})")

    page = operator.open(LIST)

    assert page.evaluate("isCut")
    expect(page.locator("[data-load]")).to_be_empty()
    assert operator.errors == []


def test_list_shows_fourteen_exports_without_scrolling(operator: BrowserTab, destination: Destination) -> None:
    for _ in range(14):
        ExportFactory.create(destination=destination)
    operator.page.set_viewport_size({"width": 1280, "height": 800})

    last_row = operator.open(LIST).locator("tbody tr").nth(13)

    assert last_row.evaluate("row => row.getBoundingClientRect().bottom") <= 800


@pytest.mark.soak
def test_export_list_shows_a_message_when_the_session_expires(operator: BrowserTab, destination: Destination) -> None:
    ExportFactory.create(destination=destination)
    page = operator.open(LIST)

    Session.objects.all().delete()

    page.get_by_text("Signed out: reload the page").wait_for()


def test_filtering_and_canceling_work_without_javascript(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, destination: Destination
) -> None:
    olga = open_tab(UserFactory.create(tenants=[tenant], role="Export operators"), java_script_enabled=False)
    job = ExportFactory.create(destination=destination)
    page = olga.open(LIST)
    page.get_by_role("link", name="In progress").click()
    page.get_by_label("Partner", exact=True).select_option(destination.name)
    page.get_by_role("button", name="Filter").click()
    page.wait_for_load_state()  # The style sheet hides the button.
    assert page.get_by_role("button", name="Cancel").count() == 0
    page.get_by_label(f"Select {job.id}").check()
    page.get_by_role("button", name="Cancel").first.click()
    page.locator("#id_reason").fill("The wrong list.")
    page.locator("#action-form button[type=submit]").click()
    assert "1 of 1 exports remaining." in olga.text()

    page = olga.open(get_url(job, "cancel"))
    page.get_by_role("button", name="Cancel the export").click()

    expect_cancelled(page)


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("has_scripts", [True, False])
def test_user_can_start_an_export_and_run_it_again(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, *, has_scripts: bool
) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    olga = open_tab(UserFactory.create(tenants=[tenant], role="Export operators"), java_script_enabled=has_scripts)
    page = olga.open(LIST)
    page.get_by_role("link", name="New export").click()
    page.get_by_role("button", name="Add condition").click()
    page.get_by_label("Field").select_option("City")
    page.get_by_label("Value").fill("Berlin")
    olga.check_accessibility("new-export")
    with page.expect_navigation():
        page.get_by_label("Value").press("Enter")
    assert not ExportJob.objects.exists()
    page.reload()
    page.get_by_role("button", name="Send fewer than 10 rows").dblclick()
    seconds = page.get_by_role("timer").inner_text()
    if has_scripts:
        page.get_by_role("button", name="Live").click()  # paused, so that only the countdown changes the page
        expect(page.get_by_role("timer")).not_to_have_text(seconds)
    olga.check_accessibility("countdown")
    page.get_by_role("button", name="Send now").click()
    page.get_by_text("It cannot start while a part of our system is down.").wait_for()
    job = ExportJob.objects.get()

    cancel(job)
    olga.open(get_url(job)).get_by_role("link", name="Run again").click()

    expect(page.get_by_label("Partner", exact=True)).to_have_value(str(destination.id))
    expect(page.get_by_label("Value")).to_have_value("Berlin")


@pytest.mark.soak
@pytest.mark.parametrize("has_scripts", [True, False])
def test_new_schedule_shows_next_runs(
    open_tab: Callable[..., BrowserTab], destination: Destination, tenant: Tenant, *, has_scripts: bool
) -> None:
    ann = open_tab(UserFactory.create(tenants=[tenant], role="Export administrators"), java_script_enabled=has_scripts)
    page = ann.open(LIST)
    page.get_by_role("link", name="Schedules").click()
    page.get_by_role("link", name="Add a schedule").click()
    page.wait_for_load_state()
    with page.expect_navigation() if has_scripts else nullcontext():  # A script reloads the form for the partner.
        page.get_by_label("Partner", exact=True).select_option(str(destination.id))
    page.get_by_label("Days").select_option("Monday to Friday")
    page.get_by_label("Time", exact=True).fill("06:30")
    page.get_by_label("Time zone").select_option("Europe/Berlin")
    choose_everyone(page)
    ann.check_accessibility("schedule-add")
    page.get_by_role("button", name="Save", exact=True).click()

    page.get_by_text("Enabled. At 06:30 on Monday through Friday (Europe/Berlin).").wait_for()
    page.wait_for_load_state()
    assert page.get_by_text("06:30 C").count() == 5
    ann.check_accessibility("schedule")


@pytest.mark.soak
def test_new_export_asks_about_the_same_mailing_on_submission(
    operator: BrowserTab, approved_destination: Destination
) -> None:
    ExportFactory.create(destination=approved_destination, unknown=True)
    page = operator.open(f"{LIST}start/")
    expect(page.locator("#same-mailing")).to_have_count(0)

    choose_everyone(page)
    send_rows(page)
    page.get_by_label("Why can this not wait").fill("The printer needs it today")
    operator.check_accessibility("same-mailing")
    page.get_by_role("button", name="Send a second file").click()

    page.get_by_text("Sending the same people again was confirmed by olga").wait_for()


def submit_cancellation(tab: BrowserTab, job: ExportJob) -> str:
    """Submit an export's cancel form, and return the text of the export's page."""
    page = tab.open(get_url(job, "cancel"))
    page.locator("#action-form button[type=submit]").click()
    page.wait_for_url(OUTCOME_URL)
    return tab.text()


@pytest.mark.soak_except("build.before-*")
@pytest.mark.parametrize(
    ("point", "outcome", "end", "status"),
    [
        ("build.before", "You cancelled it in time.", "Cancelled before sending began", Status.STOPPED),
        (
            "authorize.after",
            "Too late to cancel: the file may arrive",
            "Too late to cancel: the file was delivered",
            Status.COMPLETED,
        ),
    ],
)
def test_cancellation_page_refreshes_to_show_the_final_status(  # noqa: PLR0917 - fixtures and parameters
    open_tab: Callable[..., BrowserTab],
    recipient: Recipient,
    local_worker: LocalWorker,
    point: str,
    outcome: str,
    end: str,
    status: Status,
) -> None:
    olga = open_tab(UserFactory.create(tenants=[recipient.tenant], role="Export operators", username="olga"))
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at(point) as standing:
        worker = local_worker.start(job)
        standing.wait()
        assert outcome in submit_cancellation(olga, job)
        standing.resume()
        worker.result()

    wait_for_banner(olga.page, end)
    assert ExportJob.objects.get(id=job.id).status == status
    assert bool(recipient.list_files()) is (status == Status.COMPLETED)


@pytest.mark.soak_except("*other export")
@pytest.mark.parametrize(
    ("colleague", "label"),
    [
        ("user:maximiliane.woerth", "Open maximiliane.woerth's export"),
        ("user:maximiliane.woerth@westmoreland.example", "Open the other export"),
    ],
)
def test_list_shows_each_action_in_full_despite_long_names(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, colleague: str, label: str
) -> None:
    other = TenantFactory.create(name="Westmoreland Wholesale and Mail Order")
    partner = DestinationFactory.create(approved=True, tenant=other, name="Wolverhampton Mailing and Fulfilment")
    name = "Winter catalogue for members and former members"
    situations.add_replacement(ExportFactory.create(destination=partner, name=name, publish_timed_out=True))
    ExportFactory.create(destination=partner, name=name, canceled=True)
    ExportFactory.create(destination=partner, name=name, created_by=colleague)
    user = UserFactory.create(tenants=[tenant, other], role="Export operators")

    page = open_tab(user, viewport={"width": 1280, "height": 900}).open(LIST)

    expect(page.locator("#rows")).to_contain_text(label)
    assert page.locator("#rows .card-body").evaluate("card => card.scrollWidth <= card.clientWidth")
    for action in page.locator(".row-actions a").all():
        expect(action).to_be_in_viewport(ratio=1)
