"""Back and reload after each form that starts something, and pages that are left open."""

import re
from collections.abc import Callable

import pytest
from django.urls import reverse
from playwright.sync_api import Page, expect

from exports.admin.exports.remedies import repeat_url
from exports.admin.exports.urls import export_url
from exports.models import BulkAction, CancellationRequest, Destination, ExportJob, Schedule, Tenant
from tests.support.browser.steps import choose_everyone, press, send_rows, wait_for_banner
from tests.support.browser.tab import BrowserTab, run_in_thread
from tests.support.console.pages import EXPORTS, run_bulk_actions
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, DestinationFactory, ExportFactory, Recipient, UserFactory
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
USED = "You have already used this form"
REFRESH_MS = 5_000
WINDOW_MS = 60_000


@pytest.fixture
def printer(tenant: Tenant) -> Destination:
    """Return a partner whose contract selects four contacts: C-0 to C-2 in Berlin, and C-3 in Ulm."""
    for number, city in enumerate(("Berlin", "Berlin", "Berlin", "Ulm")):
        ContactFactory.create(tenant=tenant, external_id=f"C-{number}", city=city)
    return DestinationFactory.create(tenant=tenant, approved=True)


@pytest.fixture
def owner(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> BrowserTab:
    return open_tab(UserFactory.create(tenants=[tenant], is_superuser=True))


def add_condition(page: Page, number: int, field: str, value: str) -> None:
    with page.expect_navigation():
        press(page, "Add condition")
    row = page.get_by_role("group", name=f"Condition {number}")
    row.get_by_label("Field").select_option(label=field)
    row.get_by_label("Value").fill(value)


def list_ids(page: Page, *ids: str) -> None:
    page.get_by_text("List contacts by ID").click()
    page.get_by_label("Contact IDs").fill("\n".join(ids))


def expect_values(page: Page, *values: str) -> None:
    inputs = page.locator("[data-row=condition]").get_by_label("Value")
    expect(inputs).to_have_count(len(values))
    for number, value in enumerate(values):
        expect(inputs.nth(number)).to_have_value(value)


def expect_used_form(page: Page) -> None:
    """Go back from a new export's page, and then reload."""
    page.get_by_role("timer").wait_for()
    for move in (page.go_back, page.reload):
        move()
        page.get_by_text(USED).wait_for()


@pytest.mark.soak
@pytest.mark.parametrize("is_download", [False, True])
def test_back_after_a_start_names_the_export_and_offers_a_new_form(
    owner: BrowserTab, printer: Destination, *, is_download: bool
) -> None:
    if is_download:
        printer = DestinationFactory.create(tenant=printer.tenant, kind="download", approved=True)
    page = owner.open(f"{START}?destination={printer.id}")
    choose_everyone(page)
    list_ids(page, "C-0", "C-3")
    press(page, "Send 2 rows")
    count = f"When it was requested, we counted 2 rows for {printer.name}."
    expect(page.locator("#state")).to_contain_text(count)

    expect_used_form(page)

    expect(page.get_by_role("link", name=f"Open “Export to {printer.name}”")).to_have_attribute(
        "href", export_url(ExportJob.objects.get().id)
    )
    owner.check_accessibility("used-form")
    page.get_by_role("link", name="Start another export").click()
    page.get_by_label("Partner", exact=True).wait_for()


def test_back_without_javascript_gives_a_form_that_sends_nobody(
    open_tab: Callable[..., BrowserTab], printer: Destination
) -> None:
    user = UserFactory.create(tenants=[printer.tenant], role="Export operators")
    page = open_tab(user, java_script_enabled=False).open(START)
    list_ids(page, "C-0", "C-3")
    press(page, "Start the export")
    expect(page.locator("noscript p")).to_be_visible()

    page.go_back()
    press(page, "Start the export")

    expect(page.get_by_role("alert")).to_contain_text("Choose who receives it")
    assert ExportJob.objects.count() == 1


@pytest.mark.soak
def test_back_and_reload_keep_the_conditions_of_a_new_export(owner: BrowserTab, printer: Destination) -> None:
    page = owner.open(START)
    add_condition(page, 1, "City", "Berlin")
    add_condition(page, 2, "ID", "C-1")

    page.reload()
    expect_values(page, "Berlin", "C-1")
    page.go_back()
    expect_values(page, "Berlin")
    expect(page.locator("#start")).to_have_text("Send 3 rows")
    page.go_forward()
    expect_values(page, "Berlin", "C-1")

    press(page, "Add condition")
    expect_values(page, "Berlin", "C-1", "")
    press(page, "Start the export")
    expect(page.get_by_role("alert")).to_be_visible()
    page.reload()
    page.get_by_role("group", name="Condition 3").get_by_role("button", name="Remove").click()
    press(page, "Send 1 row")

    expect_used_form(page)
    assert ExportJob.objects.get().destination == printer


@pytest.mark.usefixtures("printer")
def test_signing_out_discards_the_remembered_input(owner: BrowserTab) -> None:
    page = owner.open(START)
    list_ids(page, "C-0")
    owner.open(EXPORTS)
    assert "C-0" in page.evaluate("JSON.stringify(sessionStorage)")

    press(page, "Sign out")

    page.get_by_label("Username").wait_for()
    page.wait_for_load_state()
    assert page.evaluate("sessionStorage.length") == 0


@pytest.mark.usefixtures("printer")
def test_button_drops_its_number_when_the_selection_changes(owner: BrowserTab) -> None:
    page = owner.open(START)
    list_ids(page, "C-0")
    expect(page.locator("#start")).to_have_text("Send 1 row")
    page.route("**/start/**", lambda route: route.abort())

    page.get_by_label("Contact IDs").fill("C-0\nC-1")

    expect(page.locator("#counts")).to_have_text("The preview could not be updated.")
    expect(page.locator("#start")).to_have_text("Start the export")


@pytest.mark.usefixtures("printer")
def test_slow_preview_is_awaited_and_not_joined_by_more(owner: BrowserTab) -> None:
    page = owner.open(START)
    page.clock.install()
    held = []
    page.route("**/start/**", lambda route: held.append(route))  # noqa: PLW0108 - Playwright marks its handler
    with page.expect_request("**/start/**"):
        list_ids(page, "C-0")

    for ids in ("C-0\nC-1", "C-0\nC-1\nC-2"):
        page.get_by_label("Contact IDs").fill(ids)
        page.clock.run_for(REFRESH_MS)
    expect(page.locator("#counts")).to_have_attribute("aria-busy", "true")
    assert len(held) == 1

    with page.expect_request("**/start/**"):
        held[0].continue_()
    page.clock.run_for(WINDOW_MS)
    held[1].continue_()

    expect(page.locator("#start")).to_have_text("Send 3 rows")
    expect(page.locator("[aria-busy]")).to_have_count(0)


@pytest.mark.soak
def test_back_after_a_second_file_starts_no_third(owner: BrowserTab, printer: Destination) -> None:
    page = owner.open(repeat_url(ExportFactory.create(destination=printer, completed=True)))
    send_rows(page)
    page.get_by_role("button", name="Send a second file").wait_for()
    page.wait_for_load_state()
    page.reload()
    press(page, "Send 4 rows")
    press(page, "Send a second file")

    expect_used_form(page)
    page.go_back()

    page.get_by_text(USED).wait_for()
    assert ExportJob.objects.count() == 2


@pytest.mark.soak
def test_back_after_saving_a_schedule_adds_no_other(owner: BrowserTab, printer: Destination) -> None:
    page = owner.open(reverse("admin:exports_schedule_add"))
    page.get_by_label("Days").select_option("Monday")
    page.get_by_label("Time", exact=True).fill("06:00")
    add_condition(page, 1, "City", "Berlin")
    press(page, "Save")
    page.get_by_text("Saved the schedule.").wait_for()

    for move in (page.go_back, page.reload):
        move()
        expect(page.get_by_text("You have already used this form.")).to_be_visible()
    page.get_by_role("link", name="Open the schedule to change it").click()
    page.get_by_label("Value").fill("Ulm")
    press(page, "Save")
    page.get_by_text("Saved the schedule.").wait_for()
    Schedule.objects.update(name="Renamed by a colleague")
    page.reload(wait_until="networkidle")

    expect(page.locator("#id_name")).to_have_value("Renamed by a colleague")
    expect_values(page, "Ulm")
    assert Schedule.objects.get().destination == printer


@pytest.mark.soak
def test_back_and_reload_keep_the_conditions_of_a_contract_and_of_a_search(
    owner: BrowserTab, printer: Destination
) -> None:
    page = owner.open(reverse("admin:exports_destination_contract_selection", args=[printer.id]))
    add_condition(page, 1, "City", "Berlin")
    add_condition(page, 2, "ID", "C-1")
    for move in (page.go_back, page.reload):
        move()
        expect_values(page, "Berlin")
        expect(page.locator("#match-count")).to_have_text("3 of 4 match")
    page.get_by_label("Comparison").select_option(label="is empty")
    expect(page.locator("[data-row=condition]").get_by_label("Value")).to_be_hidden()

    owner.open(reverse("admin:exports_contact_changelist"))
    with page.expect_navigation():
        press(page, "Filter")
    page.get_by_label("Field").select_option(label="City")
    page.get_by_label("Value").fill("Ulm")
    with page.expect_navigation():
        press(page, "Add condition")
    page.go_back()
    page.get_by_text("1 of 4 match").wait_for()


def test_back_after_a_replacement_offers_no_second_one(owner: BrowserTab, printer: Destination) -> None:
    failed = ExportFactory.create(destination=printer, failed=True)
    page = owner.open(export_url(failed.id, "replace"))
    page.get_by_label("Reason").fill("The build failed")
    page.locator("#action-form button[type=submit]").click()
    press(page, "Send now")
    expect(page.get_by_role("timer")).to_have_count(0)

    page.reload()
    while "/replace/" not in page.url:
        page.go_back()
    page.reload()

    expect(page.locator("#action-form")).to_have_count(0)
    assert ExportJob.objects.count() == 2


def plan_cancellation(page: Page, job: ExportJob) -> None:
    page.goto(EXPORTS)
    page.get_by_label(f"Select {job.id}").check()
    page.get_by_role("button", name="Cancel").first.click()
    page.get_by_role("heading", name="Cancel 1 export?").wait_for()
    page.wait_for_load_state()


def test_back_after_a_bulk_cancellation_shows_its_results(owner: BrowserTab, printer: Destination) -> None:
    page = owner.page
    plan_cancellation(page, ExportFactory.create(destination=printer))
    press(page, "Cancel 1 export")
    page.get_by_text("1 of 1 exports remaining.").wait_for()
    run_in_thread(run_bulk_actions)

    for move in (page.reload, page.go_back):
        move()
        page.get_by_text("Processed 1 export").wait_for()

    assert (BulkAction.objects.count(), CancellationRequest.objects.count()) == (1, 1)


def start_waiting_export(tab: BrowserTab, recipient: Recipient) -> ExportJob:
    """Start an export that waits for a cancellation, and stop the browser's clock."""
    ContactFactory.create(tenant=recipient.tenant)
    page = tab.open(f"{START}?destination={recipient.destination.id}")
    choose_everyone(page)
    send_rows(page)
    page.get_by_role("timer").wait_for()
    page.clock.install(time=0)
    page.clock.pause_at(3_600)
    return ExportJob.objects.get()


def deliver_now(tab: BrowserTab, job: ExportJob, worker: LocalWorker) -> None:
    other_page = tab.context.new_page()
    other_page.goto(export_url(job.id))
    with other_page.expect_navigation():
        press(other_page, "Send now")
    other_page.close()
    run_in_thread(lambda: worker.run(job))


@pytest.mark.soak_except("cancel")
@pytest.mark.parametrize("name", ["change", "cancel", "terms", "again"])
def test_countdown_that_is_left_open_gives_way_to_the_delivery(
    owner: BrowserTab, recipient: Recipient, local_worker: LocalWorker, name: str
) -> None:
    job = start_waiting_export(owner, recipient)
    DestinationFactory.create(tenant=recipient.tenant, approved=True)
    page = owner.open(export_url(job.id, name))
    seconds = int(page.get_by_role("timer").inner_text())
    page.clock.run_for(REFRESH_MS // 2)
    expect(page.get_by_role("timer")).to_have_text(str(seconds - 2))

    deliver_now(owner, job, local_worker)
    page.clock.run_for(REFRESH_MS)
    wait_for_banner(page, "Delivered")
    page.clock.run_for(WINDOW_MS)

    assert len(recipient.list_files()) == 1
    assert not re.search(r"starts in|Nothing has been sent|nothing is sent|will not be sent", owner.text())
    expect(page.get_by_role("button", name="Cancel the export")).to_have_count(0)


def test_countdown_claims_nothing_past_its_end_if_the_server_is_unreachable(
    owner: BrowserTab, recipient: Recipient
) -> None:
    page = owner.open(export_url(start_waiting_export(owner, recipient).id, "cancel"))
    page.get_by_label("Reason").fill("Wrong list")
    expect(page.get_by_text("Page as of")).to_be_hidden()
    page.route("**/cancel/", lambda route: route.abort())

    page.clock.run_for(WINDOW_MS + REFRESH_MS)

    banner = "It may have started by now. Cancel before sending begins, and nothing is sent."
    expect(page.locator("#state")).to_have_text(banner)
    expect(page.get_by_text("Page as of")).to_be_visible()
    expect(page.get_by_label("Reason")).to_have_value("Wrong list")


@pytest.mark.soak
def test_plan_of_a_bulk_cancellation_follows_its_exports(
    owner: BrowserTab, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = start_waiting_export(owner, recipient)
    page = owner.page
    plan_cancellation(page, job)
    expect(page.locator("#groups h2")).to_have_text("Can be cancelled until sending begins")

    deliver_now(owner, job, local_worker)
    page.clock.run_for(REFRESH_MS)

    expect(page.locator("#groups h2")).to_have_text("Too late to cancel")
    expect(page.locator("#groups li")).to_contain_text("Delivered")
    expect(page.locator("#buttons button")).to_have_text("Record my request")


def test_page_without_updates_says_how_old_it_is(owner: BrowserTab, printer: Destination) -> None:
    owner.page.clock.install()
    page = owner.open(reverse("admin:exports_destination_change", args=[printer.id]))
    expect(page.get_by_text("Page as of")).to_be_hidden()

    page.clock.run_for(WINDOW_MS)

    expect(page.get_by_text("Page as of")).to_be_visible()
    owner.check_accessibility("dated-page")


@pytest.mark.soak_except("/admin/exports/exportjob/-False")
@pytest.mark.parametrize(("path", "shows_all"), [(EXPORTS, False), ("/admin/attention/", True)])
def test_open_list_keeps_its_organization_after_a_link_about_another(
    owner: BrowserTab, printer: Destination, path: str, *, shows_all: bool
) -> None:
    other = ExportFactory.create(unknown=True, name="Raffle")
    owner.page.clock.install()
    page = owner.open(path if shows_all else f"{path}?_tenant={printer.tenant_id}")
    owner.context.request.get(f"/admin/attention/?_tenant={other.tenant_id}")
    ExportFactory.create(destination=printer, unknown=True, name="Spring appeal")

    page.clock.fast_forward(WINDOW_MS)

    expect(page.locator("main")).to_contain_text("Spring appeal")
    assert ("Raffle" in owner.text()) is shows_all


def test_restored_search_keeps_its_organization_in_the_sidebar(owner: BrowserTab, printer: Destination) -> None:
    other = DestinationFactory.create().tenant
    page = owner.open(reverse("admin:exports_contact_changelist", query={"_tenant": str(printer.tenant_id)}))
    page.get_by_label("Search contacts").fill("C-3")
    with page.expect_navigation():
        press(page, "Search")
    owner.context.request.get(f"/admin/attention/?_tenant={other.id}")

    page.reload()

    expect(page.locator("main")).to_contain_text("Ulm")
    expect(page.locator(".switcher summary")).to_contain_text(printer.tenant.name)
