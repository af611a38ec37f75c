"""Browser tests for the notification, bulk reconciliation and upload forms, with and without JavaScript."""

import os
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path

import pytest
from playwright.sync_api import Locator, expect

from exports.actions import bulk_action
from exports.admin.exports.urls import export_url
from exports.models import ContactImport, Destination, ExportJob, Subscription, Tenant
from exports.states import Status
from tests.support import samples
from tests.support.browser.tab import BrowserTab
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.factories import ContactFactory, ContactFieldFactory, DestinationFactory, ExportFactory, UserFactory
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def click_translated(button: Locator) -> None:
    """Wrap a button's text as Chrome's translation does, and click that text."""
    button.evaluate("button => button.innerHTML = `<font><font>${button.innerHTML}</font></font>`")
    button.locator("font font").click()


@pytest.mark.soak_except("False")
@pytest.mark.parametrize("has_scripts", [True, False])
def test_user_can_subscribe_to_notifications_and_unsubscribe(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, destination: Destination, settings, *, has_scripts: bool
) -> None:
    settings.HAS_MAIL_SERVER = True
    vera = open_tab(
        UserFactory.create(tenants=[tenant], role="Export viewers", email="vera@example.org"),
        java_script_enabled=has_scripts,
    )
    page = vera.open("/admin/exports/subscription/")
    page.get_by_role("link", name="Add a notification").click()
    page.get_by_role("combobox", name="Partner").select_option(str(destination.id))
    page.get_by_label("Delivered", exact=True).check()
    vera.check_accessibility("subscribe")
    page.get_by_role("button", name="Save", exact=True).click()
    page.get_by_role("link", name="Mail", exact=True).last.wait_for()
    created = Subscription.objects.get()
    assert "export.Completed" in created.kinds

    vera.open(f"/unsubscribe/{created.unsubscribe_key}/")
    vera.check_accessibility("unsubscribe")
    page.get_by_role("button", name="Unsubscribe").click()
    page.get_by_text("You are unsubscribed.").wait_for()

    assert "Disabled" in vera.open("/admin/exports/subscription/").locator("main").inner_text()


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("has_scripts", [True, False])
def test_user_can_reconcile_exports_by_tick_and_by_pasted_name(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, *, has_scripts: bool
) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    jobs = [ExportFactory.create(destination=destination, unknown=True) for _ in range(3)]
    rita = open_tab(UserFactory.create(tenants=[tenant], role="Reconciliation staff"), java_script_enabled=has_scripts)
    page = rita.open("/admin/exports/exportjob/?status=OutcomeUnknown")
    page.get_by_label(f"Select {jobs[0].id}").check()
    page.get_by_role("button", name="Reconcile").last.click()
    page.get_by_role("radio", name="Received", exact=True).first.check()
    page.get_by_text("Paste the names").click()
    page.get_by_role("textbox", name="Received", exact=True).fill(str(jobs[1].expected_file_name))
    page.get_by_label("Who told you?").fill("Pia by email")
    rita.check_accessibility("bulk-reconciliation")
    page.get_by_role("button", name="Preview").click()
    page.get_by_text("They didn't say: this one stays unknown").wait_for()
    rita.check_accessibility("bulk-reconciliation-proved")
    page.get_by_role("button", name="Mark 2 as delivered").click()
    page.get_by_text("3 of 3 exports remaining.").wait_for()
    while run_as("api", bulk_action.run_batch):
        pass

    page.reload()
    page.get_by_text("we marked these 2 as delivered").wait_for()
    rita.check_accessibility("bulk-reconciliation-result")
    assert ExportJob.objects.filter(status=Status.COMPLETED).count() == 2


def test_uploaded_workbook_can_be_mapped_once_a_worker_has_read_it(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, tmp_path: Path
) -> None:
    (path := tmp_path / "crm.xlsx").write_bytes(samples.xlsx_file([["ID", "Street"], [1, "NULL"]]))
    mia = open_tab(UserFactory.create(tenants=[tenant], role="Contact managers"))
    page = mia.open("/admin/imports/new/")
    page.locator("input[type=file]").set_input_files(path)
    page.get_by_role("button", name="Continue").click()
    page.get_by_role("button", name="Cancel import").wait_for()

    run_imports()

    page.get_by_role("link", name="Map columns").click()
    expect(page.get_by_label("Read as empty")).to_have_value("NULL")
    mia.check_accessibility("mapping")


def test_upload_reports_the_modification_time_of_its_file(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, tmp_path: Path
) -> None:
    modified_at = datetime(2025, 3, 1, 2, 30, tzinfo=UTC)
    (path := tmp_path / "crm.csv").write_text("id,notes\nann,old\n")
    os.utime(path, (0, modified_at.timestamp()))
    mia = open_tab(UserFactory.create(tenants=[tenant], role="Contact managers"), timezone_id="Asia/Tokyo")
    page = mia.open("/admin/imports/new/")

    page.locator("input[type=file]").set_input_files(path)
    page.get_by_role("button", name="Continue").click()

    page.wait_for_url("**/mapping/")
    assert ContactImport.objects.get().data_time == modified_at


def test_long_select_box_is_searched_by_any_part_of_a_name(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> None:
    for key in ("LeaseEndDate", "SaleDate", "BlockMail"):
        ContactFieldFactory.create(
            tenant=tenant, key=key.lower(), label=key, type="date" if "Date" in key else "boolean"
        )
    tab = open_tab(UserFactory.create(tenants=[tenant], role="Contact managers"))
    page = tab.open("/admin/contacts/")
    page.get_by_role("button", name="Filter").click()
    page.wait_for_load_state()
    field = page.get_by_label("Field", exact=True)

    field.click()
    page.keyboard.type("date")
    assert page.get_by_label("Matching choices").locator("option").all_inner_texts() == ["LeaseEndDate", "SaleDate"]
    tab.check_accessibility("search")
    page.get_by_role("dialog").get_by_role("option", name="SaleDate").click()
    assert field.input_value() == "saledate"

    page.keyboard.type("kmail\n")  # The focus is back on the select box.
    assert field.input_value() == "blockmail"
    assert page.get_by_label("Value").locator("option").all_inner_texts() == ["Yes", "No"]


def test_editor_and_new_export_are_usable_on_a_phone(open_tab: Callable[..., BrowserTab], tenant: Tenant) -> None:
    columns = ["external_id", "given_name", "family_name", "street", "postal_code", "city"]
    destination = DestinationFactory.create(tenant=tenant, approved=True, terms={"columns": columns})
    ContactFactory.create_batch(25, tenant=tenant)
    tab = open_tab(UserFactory.create(is_superuser=True), viewport={"width": 390, "height": 800})

    page = tab.open(f"/admin/exports/destination/{destination.id}/contract/selection/")
    box = page.locator("#columns-0").get_by_text("Header in the file").bounding_box()
    assert box is not None
    assert box["width"] > 50
    assert page.evaluate("document.documentElement.scrollWidth") == 390

    tab.open("/admin/exports/exportjob/start/")
    assert page.locator(".file-rows tbody tr").count() == 25
    assert page.evaluate("document.documentElement.scrollHeight") < 3 * 800
    assert page.evaluate("document.documentElement.scrollWidth") == 390


def test_buttons_work_when_a_translation_has_wrapped_their_text(
    open_tab: Callable[..., BrowserTab], tenant: Tenant
) -> None:
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    job, _ = (ExportFactory.create(destination=destination, unknown=True) for _ in range(2))
    rita = open_tab(UserFactory.create(tenants=[tenant], role="Reconciliation staff"))
    rita.context.grant_permissions(["clipboard-read", "clipboard-write"])

    page = rita.open(export_url(job.id, "reconcile"))
    click_translated(page.get_by_role("button", name="Copy an email for them"))
    page.get_by_role("button", name="Copied").wait_for()
    assert str(job.expected_file_name) in page.evaluate("navigator.clipboard.readText()")

    rita.open(export_url(job.id, "receipt"))
    page.evaluate("() => { window.print = () => window.hasPrinted = true; }")
    click_translated(page.get_by_role("button", name="Print"))
    assert page.evaluate("window.hasPrinted")

    rita.open("/admin/exports/exportjob/?status=OutcomeUnknown")
    page.get_by_label(f"Select {job.id}").check()
    page.get_by_role("button", name="Reconcile").last.click()
    page.get_by_text("Paste the names").wait_for()
    page.wait_for_load_state()
    click_translated(page.locator("[data-tick-others]"))
    expect(page.get_by_role("radio", name="Received", exact=True, checked=True)).to_have_count(2)
