"""Setting up a partner in a browser, from an empty console to the first delivery."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from django.contrib.auth.models import Group
from playwright.sync_api import expect
from pysequoia import Tsk

from config.dev.partner import PartnerAccount
from exports.admin.partners.base import destination_url
from exports.models import ContractDraft, Destination, ExportJob, Tenant
from exports.support.credentials import new_key
from exports.worker.process import WorkerProcess
from exports.worker.runner import run_wake_up
from reconciliation.polling import poll_destination
from tests.support.browser.contract_editor import set_up_partner
from tests.support.browser.steps import choose_everyone, send_rows, wait_for_banner
from tests.support.browser.tab import BrowserTab, run_in_thread
from tests.support.constants import ALIASES
from tests.support.factories import ContactFactory, ContactFieldFactory, DestinationFactory, UserFactory
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

PARTNERS = "/admin/exports/destination/"
ADMINISTRATORS = "Export administrators"


@pytest.fixture(autouse=True)
def _set_up(settings: Any, tmp_path: Path) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(new_key(),), spool_dir=tmp_path / "spool")


@pytest.mark.soak
def test_new_partner_receives_an_export_after_setup_and_approval(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, partner: PartnerAccount
) -> None:
    ContactFieldFactory.create(tenant=tenant, key="consent", label="Postal consent", type="boolean")
    for name, country, consent in (("Müller", "Germany", "yes"), ("Weiß", "DE", "no"), ("Roux", "FR", "yes")):
        ContactFactory.create(tenant=tenant, family_name=name, postal_code="01067", country=country, consent=consent)
    author = UserFactory.create(tenants=[tenant], role=ADMINISTRATORS, username="ann")
    author.groups.add(Group.objects.get(name="Contact managers"))  # may see the count
    ann = open_tab(author)
    page = ann.open(PARTNERS)
    page.set_viewport_size({"width": 1280, "height": 800})

    def check_step(step: str) -> None:
        if step == "selection":
            page.get_by_text("1 of 3 match").wait_for()
            assert page.locator("#columns-0 option[value=e164]").is_disabled()
        assert page.evaluate("document.documentElement.scrollHeight") <= 2 * 800
        ann.check_accessibility(f"partner-{step}")

    set_up_partner(
        page,
        name="The mailing house",
        host=partner.host,
        port=partner.port,
        user=partner.username,
        password=partner.password,
        folder="/",
        conditions=[("Country", "is one of", "DE, AT"), ("Postal consent", "is", "Yes")],
        columns=["Family name", "Postal code"],
        on_step=check_step,
    )
    page.get_by_text("The connection is being tested.").wait_for()
    destination = Destination.objects.get()
    run_in_thread(partial(run_as, "acknowledger", poll_destination, destination.id))
    page.get_by_text("Nobody else can approve this version.").wait_for()
    ann.check_accessibility("partner-tested")

    user = UserFactory.create(tenants=[tenant], role=ADMINISTRATORS, username="bob")
    user.groups.add(Group.objects.get(name="Export operators"))
    bob = open_tab(user)
    page = bob.open(f"{PARTNERS}{destination.id}/change/")
    page.get_by_role("link", name="Review version 1").click()
    bob.check_accessibility("partner-approve")
    page.get_by_label("Reason").fill("compared with their letter")
    page.get_by_role("button", name="Approve").click()
    page.get_by_text("Version 1 is in force").wait_for()
    bob.check_accessibility("partner")

    page = bob.open("/admin/exports/exportjob/")
    page.get_by_role("link", name="New export").click()
    page.get_by_role("heading", name=f"New export to {destination.name}").wait_for()
    bob.check_accessibility("export-start")
    page.locator("#id_name").fill("Spring appeal")
    choose_everyone(page)
    send_rows(page)
    page.get_by_role("button", name="Send now").click()
    page.get_by_text("It cannot start while a part of our system is down.").wait_for()
    job = ExportJob.objects.get()
    run_in_thread(lambda: run_as("worker", run_wake_up, job.id, lambda: None, WorkerProcess()))
    wait_for_banner(page, "Delivered")
    (file,) = partner.directory.iterdir()
    assert file.name == f"spring-appeal-{job.delivery_key}.csv"
    assert file.read_text() == "family_name,postal_code\nMüller,01067\n"


def test_key_column_appears_with_changes_and_follows_the_headers(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    ann = open_tab(UserFactory.create(tenants=[approved_destination.tenant], role=ADMINISTRATORS))
    page = ann.open(f"{PARTNERS}{approved_destination.id}/contract/selection/")
    assert page.get_by_label("Key column").is_hidden()

    page.locator("#columns-0").get_by_label("Header in the file").fill("URN")
    page.get_by_label("Send only changes").check()
    page.get_by_label("Key column").select_option("URN")
    with page.expect_navigation():
        page.get_by_role("button", name="Continue").click()

    changes = ContractDraft.objects.get().changes
    assert (changes["key_column"], changes["columns"][-1]["format"]) == ("URN", "change")


def test_file_step_shows_options_while_they_apply_and_drops_the_others(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    ann = open_tab(UserFactory.create(tenants=[approved_destination.tenant], role=ADMINISTRATORS))
    page = ann.open(f"{PARTNERS}{approved_destination.id}/contract/file/")
    page.get_by_text("Publishing and acknowledgments").click()
    agreement = page.get_by_label("Overwrite agreement")
    expect(page.get_by_label("Sign with our key")).to_be_hidden()

    page.get_by_label("File name").fill("people.csv")
    expect(agreement).to_be_hidden()
    page.get_by_label("If a reusable name is taken").select_option("overwrite")
    agreement.fill("Ticket 7")
    page.get_by_label("File name").fill("people_{nnn}.csv")
    expect(agreement).to_be_hidden()
    page.get_by_label("PGP keys").fill(str(Tsk.generate("files@partner.example").extract_certificate()))
    expect(page.get_by_label("Sign with our key")).to_be_visible()
    expect(page.locator("#preview")).to_contain_text("people_001.csv.pgp")
    ann.check_accessibility("contract-file")
    with page.expect_navigation():
        page.get_by_role("button", name="Continue").click()

    assert set(ContractDraft.objects.get().changes) == {"file_name", "pgp_keys"}


@pytest.mark.parametrize("has_scripts", [True, False])
def test_abridged_pickers_offer_every_field_to_the_keyboard(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, monkeypatch: pytest.MonkeyPatch, *, has_scripts: bool
) -> None:
    monkeypatch.setattr("exports.admin.partners.editor.MAX_FIELD_OPTIONS", 0)
    columns = ["external_id", {"field": "given_name", "joined_with": ["family_name"]}]
    destination = DestinationFactory.create(tenant=tenant, approved=True, terms={"columns": columns})
    ann = open_tab(UserFactory.create(tenants=[tenant], role=ADMINISTRATORS), java_script_enabled=has_scripts)
    page = ann.open(destination_url(destination, "contract_selection"))
    picker, joined = page.locator("[name=columns-0-field]"), page.locator("[name=columns-1-joined_0]")
    ann.check_accessibility("abridged")
    assert picker.locator("option").count() == 2

    if not has_scripts:
        with page.expect_navigation():
            page.get_by_role("button", name="Offer all fields").click()
    joined.focus()
    picker.focus()
    page.keyboard.type("Postal")
    if has_scripts:  # Typing has opened the search.
        page.keyboard.press("Enter")

    assert (picker.input_value(), joined.input_value()) == ("postal_code", "family_name")
    assert [each.locator("option[value=':constant']").count() for each in (picker, joined)] == [1, 0]
    with page.expect_navigation():
        page.get_by_role("button", name="Continue").click()
    first, second = ContractDraft.objects.get().changes["columns"]
    assert (first["field"], second["joined_with"]) == ("postal_code", ["family_name"])


def test_layout_decides_whether_widths_and_encryption_are_offered(
    open_tab: Callable[..., BrowserTab], approved_destination: Destination
) -> None:
    ann = open_tab(UserFactory.create(tenants=[approved_destination.tenant], role=ADMINISTRATORS))
    page = ann.open(destination_url(approved_destination, "contract_file"))
    layout, keys = page.get_by_label("Layout"), page.get_by_label("PGP keys")

    layout.select_option("workbook")
    expect(keys).to_be_hidden()
    expect(page.locator("#widths")).to_be_hidden()

    layout.select_option("fixed_width")
    expect(page.locator("#widths")).to_be_visible()
    keys.fill("a key")
    layout.focus()
    layout.select_option("workbook")
    expect(keys).to_be_visible()
