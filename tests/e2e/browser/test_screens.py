"""Follows clerks through cancelling, reconciling, correcting and replacing, with real faults.

Each page is saved in test-artifacts/clerk, at the widths of a desktop and of a phone, for a person to read.
"""

from collections.abc import Callable, Iterator
from concurrent.futures import Future
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import DatabaseRewind, Destination, ExportJob, RewindSignal, Tenant
from exports.queries.delivery_case import load_evidence
from exports.states import Status, derive_delivery_key
from reconciliation.polling import poll_due_destinations
from tests.support import transitions
from tests.support.browser.clerk import look, press
from tests.support.browser.tab import BrowserTab, run_in_thread
from tests.support.console.pages import EXPORTS
from tests.support.deltas import DELTA_TERMS
from tests.support.downloads import PrintShop
from tests.support.factories import (
    ExportFactory,
    HoldFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.queries import reload
from tests.support.rewinds import REVIEW_URL, rewind_database
from tests.support.roles import run_as
from tests.support.s3.gateway import FAULTS, make_error
from tests.support.s3.partner import MakePartner
from tests.support.sftp.troubles import TroubledServer, run_troubled_server
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases="__all__"),
    pytest.mark.usefixtures("healthy_processes"),
]

ROLES = {"omar": "Export operators", "rosa": "Reconciliation staff", "alice": "Reconciliation staff", "tom": APPROVERS}
PIA = "Pia, 0113 496 0000"
SAM = "Sam, 0113 496 0001"
OpenTab = Callable[..., BrowserTab]


@dataclass
class Team:
    """The colleagues of `ROLES`, each with a tab."""

    tabs: dict[str, BrowserTab]

    @classmethod
    def create(cls, open_tab: OpenTab, tenant: Tenant) -> Team:
        users = [UserFactory.create(tenants=[tenant], role=role, username=name) for name, role in ROLES.items()]
        return cls({user.username: open_tab(user) for user in users})

    def visit(self, name: str, job: ExportJob, page: str = "change") -> BrowserTab:
        self.tabs[name].open(export_url(job.id, page))
        return self.tabs[name]


def answer(tab: BrowserTab, label: str, source: str) -> None:
    tab.page.get_by_label(label).check()
    tab.page.get_by_label("Who told you?").fill(source)


def start(partner: Destination, name: str, **values: object) -> ExportJob:
    return ExportFactory.create(destination=partner, name=name, created_by="user:omar", **values)


def finish(running: Future[bool], job: ExportJob) -> ExportJob:
    assert running.result(timeout=60)
    return reload(job)


def short_name(job: ExportJob) -> str:
    return str(job.expected_file_name).replace(job.delivery_key, f"{job.delivery_key[:8]}…")


@pytest.fixture
def tenant() -> Tenant:
    return TenantFactory.create(contacts=396)


@pytest.fixture
def team(open_tab: OpenTab, tenant: Tenant) -> Team:
    return Team.create(open_tab, tenant)


@pytest.fixture
def server(tmp_path: Path) -> Iterator[TroubledServer]:
    with run_troubled_server(tmp_path / "in") as troubled:
        yield troubled


@pytest.fixture
def send(local_worker: LocalWorker) -> Callable[[ExportJob], ExportJob]:
    return lambda job: finish(local_worker.start(job), job)


def replace_despite_the_risk(tab: BrowserTab, reason: str) -> ExportJob:
    for radio in tab.page.get_by_role("radio", name="No").all():
        if radio.get_attribute("value") == "no":
            radio.check()
    tab.page.get_by_label("Why send it").fill(reason)
    press(tab, "Send a replacement")
    return ExportJob.objects.exclude(replaces_job_id=None).latest("created_at")


@pytest.mark.soak
def test_cancelling_in_time_and_too_late(
    team: Team, tenant: Tenant, server: TroubledServer, send: Callable[[ExportJob], ExportJob]
) -> None:
    printer = server.add_partner(tenant, "Minster Print", contact=PIA)
    agency = server.add_partner(tenant, "Ring Ring Agency", contact=SAM)
    waiting = start(printer, "Spring season", window_seconds=60, counted_rows=396)
    omar = team.visit("omar", waiting, "cancel")
    look(omar, "1-cancel", "It starts in", "we counted 396 rows for Minster Print. Nothing has been sent yet.")
    press(omar, "Cancel the export")
    look(omar, "1b-cancelled", "Cancelled before sending began", "Nothing was sent.")

    delivered = send(start(printer, "Winter offer"))
    look(team.visit("omar", delivered), "17-delivered", f"Sent by mistake? Ask Minster Print ({PIA}) not to use it.")
    with omar.page.expect_navigation():
        omar.page.get_by_role("link", name="It was a mistake").click()
    look(omar, "17b-mistake", "Was “Winter offer” to Minster Print a mistake?")
    omar.page.get_by_label("Reason").fill("Wrong segment")
    press(omar, "Record the mistake")
    advice = f"Ask Minster Print ({PIA}) to delete {short_name(delivered)} without using it."
    look(team.visit("omar", delivered), "3-too-late", "Too late to cancel: the file was delivered", advice)
    press(omar, "I have asked them")
    look(omar, "3b-asked", "omar asked Minster Print to delete the file")

    several = [send(start(printer, "Autumn letters")), send(start(agency, "Weekly calls"))]
    several.append(start(agency, "Autumn calls", window_seconds=600))
    omar.open(EXPORTS)
    for job in several:
        omar.page.get_by_label(f"Select {job.id}").check()
    press(omar, "Cancel")
    look(omar, "2-cancel-several", "Cancel 1 of 3 exports?", f"{PIA} · {short_name(several[0])}", "Cancel 1 export")


@pytest.mark.soak
def test_partner_that_has_both_files_is_told(
    team: Team, tenant: Tenant, server: TroubledServer, send: Callable[[ExportJob], ExportJob]
) -> None:
    server.breaks_at_rename = True
    job = send(start(server.add_partner(tenant, "Minster Print", contact=PIA), "Spring appeal"))
    server.breaks_at_rename = False
    send(ExportFactory.create(original=job))
    rosa = team.visit("rosa", job, "reconcile")
    answer(rosa, "They received it", "Pia by phone")
    press(rosa, "Mark as delivered")
    assert len(server.list_received()) == 2

    HoldFactory.create(tenant=tenant, reason="Checking what went out")
    UserFactory.create(tenants=[tenant], role="Export administrators", username="ada")
    rosa.open("/admin/")
    look(rosa, "18b-overview", "Ask them to use only one of the two files", "To stop all exports, ask ada.")
    look(team.visit("rosa", job), "18-twice", "Minster Print may have this twice", f"Tell Minster Print ({PIA})")
    press(rosa, "I have asked them")
    look(rosa, "18c-asked", "rosa asked Minster Print to use only one file")


@pytest.mark.soak
def test_full_disk_is_explained_while_it_lasts_and_afterwards(
    team: Team, tenant: Tenant, server: TroubledServer, local_worker: LocalWorker
) -> None:
    job = start(server.add_partner(tenant, "Ring Ring Agency", contact=SAM, deadline_seconds=20), "Harrogate night")
    server.is_full = True
    running = local_worker.start(job)
    wait_until(lambda: len(load_evidence(reload(job))) > 2)

    omar = team.visit("omar", job)
    advice = f"Ask Ring Ring Agency ({SAM}) to free some space"
    look(omar, "4-refused", "It says “Quota exceeded”, so its disk may be full. We keep trying until", advice)

    finish(running, job)
    expect(omar.page.locator("#state h2")).to_have_text("Their disk may be full")
    look(team.visit("omar", job), "4b-failed", f"{advice}. Then replace the export.")
    look(team.visit("omar", job, "replace"), "8-replace-unsent", "No file of this export was delivered.", advice)


def test_unknown_outcome_is_reconciled_and_stops_its_replacement(
    team: Team, tenant: Tenant, server: TroubledServer, send: Callable[[ExportJob], ExportJob]
) -> None:
    printer = server.add_partner(tenant, "Minster Print", contact=PIA, console_cancellation_seconds=0)
    server.breaks_at_rename = True
    job = send(start(printer, "Gala invite"))

    question = f"Ask Minster Print ({PIA}) whether they received {short_name(job)}."
    look(team.visit("omar", job), "5-unknown", "The connection broke just as we finished.", question)
    tom = team.visit("tom", job, "replace")
    look(tom, "9-replace-risky", "Minster Print may already have this file", "No answer from them is recorded.")
    replacement = replace_despite_the_risk(tom, "Needed today")

    rosa = team.visit("rosa", job, "reconcile")
    answer(rosa, "They received it", "Pia by phone")
    press(rosa, "Mark as delivered")
    send(replacement)

    look(team.visit("omar", replacement), "10-not-needed", "Not needed", "No second copy was sent")
    assert len(server.list_received()) == 1


@pytest.mark.soak
def test_denial_is_corrected_while_a_replacement_waits(
    team: Team, tenant: Tenant, server: TroubledServer, send: Callable[[ExportJob], ExportJob]
) -> None:
    printer = server.add_partner(tenant, "Minster Print", contact=PIA)
    server.breaks_at_rename = True
    job = send(start(printer, "Spring appeal"))
    rosa = team.visit("rosa", job, "reconcile")
    look(rosa, "6a-reconcile-empty", "We cannot tell from our side: the connection broke just as we finished.")
    answer(rosa, "They received it", "Pia by phone")
    look(rosa, "6-reconcile", "Mark as delivered")
    answer(rosa, "never received it", "Joe by phone")
    press(rosa, "Mark as not delivered")

    alice = team.visit("alice", job)
    look(alice, "11-failed-by-decision", "Our own records cannot confirm this.", "ask tom to replace it.")
    tom = team.visit("tom", job, "replace")
    look(tom, "9b-replace-denied", "Minster Print says that it never arrived")
    replacement = replace_despite_the_risk(tom, "They never got it")

    answer(team.visit("alice", job, "correct"), "They received it", "Pia by phone")
    look(alice, "7-correct", "A replacement starts in", "That stops the replacement, if its sending has not begun.")

    # The page stays open while the partner checks.
    server.breaks_at_rename = False
    team.tabs["omar"].open(export_url(replacement.id))
    press(team.tabs["omar"], "Send now")
    send(replacement)
    expect(alice.page.locator("#state")).to_contain_text("It has a replacement, which was delivered.")


@pytest.mark.soak
def test_list_and_needs_attention_use_the_banners_words(
    team: Team, tenant: Tenant, server: TroubledServer, send: Callable[[ExportJob], ExportJob]
) -> None:
    printer = server.add_partner(tenant, "Minster Print", contact=PIA)
    agency = server.add_partner(tenant, "Ring Ring Agency", contact=SAM)
    delivered = send(start(printer, "Spring season"))
    transitions.cancel(send(start(printer, "Winter offer")), "user:omar")
    server.breaks_at_rename = True
    unknown, arrived, lost = (send(start(printer, name)) for name in ("Gala invite", "Hull offer", "Lost leaflet"))
    needless = ExportFactory.create(original=arrived)
    rosa = team.visit("rosa", arrived, "reconcile")
    answer(rosa, "They received it", "Pia by phone")
    press(rosa, "Mark as delivered")
    send(needless)
    HoldFactory.create(destination=printer, reason="Shop closed", created_by="user:alice")
    ExportFactory.create(original=lost, window_seconds=60)
    start(agency, "Autumn calls", window_seconds=600)

    rosa.open(EXPORTS)
    details = ("The connection broke just as we finished", "Too late to cancel: ask them to delete it")
    look(rosa, "12-list", "Paused by alice: “Shop closed”", "Not needed", short_name(delivered), *details)
    rosa.open("/admin/attention/")
    look(rosa, "12b-attention", *details)
    look(team.visit("tom", unknown, "replace"), "9c-replace-paused", "Paused by alice: “Shop closed”")


def test_button_names_the_result_without_a_script(open_tab: OpenTab, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    user = UserFactory.create(tenants=[job.tenant], role="Reconciliation staff")
    tab = open_tab(user, java_script_enabled=False)
    button = tab.open(export_url(job.id, "reconcile")).locator("#buttons button")
    assert button.inner_text().strip() == "Save the answer"

    for label, result in (
        ("They received it", "Mark as delivered"),
        ("not in their folder", "Save the answer"),
        ("never received it", "Mark as not delivered"),
    ):
        answer(tab, label, "Pia by phone")
        assert button.inner_text().strip() == result
    press(tab, "Mark as not delivered")

    assert reload(job).status == Status.FAILED


@pytest.mark.soak
def test_download_that_is_cancelled_too_late(open_tab: OpenTab, send: Callable[[ExportJob], ExportJob]) -> None:
    shop = PrintShop.create()
    shop.user.username = "maria"
    shop.user.save()
    job = send(shop.start())
    own = open_tab(shop.user)
    own.open(export_url(job.id))
    look(own, "download-ready", "Ready to download")

    omar = Team.create(open_tab, job.tenant).visit("omar", job, "cancel")
    press(omar, "Record the mistake")
    look(omar, "download-too-late", "Recalled, never downloaded")


@pytest.mark.soak
def test_file_of_changes_that_is_cancelled_too_late(
    team: Team, tenant: Tenant, server: TroubledServer, send: Callable[[ExportJob], ExportJob]
) -> None:
    columns = ["external_id", "email", {"header": "change", "format": "change", "value": "new/changed/gone"}]
    terms = {"only_changes": True, "key_column": "external_id", "columns": columns, "file_name": "changes-{n}.csv"}
    job = send(start(server.add_partner(tenant, "Ring Ring Agency", contact=SAM, **terms), "Nightly changes"))

    ScheduleFactory.create(destination=job.destination, next_run_at=timezone.now() + timedelta(hours=17))
    UserFactory.create(tenants=[tenant], role="Export administrators", username="ada")

    omar = team.visit("omar", job, "cancel")
    omar.page.get_by_label("Reason").fill("Built from a test import")
    press(omar, "Record the mistake")

    look(omar, "20-mistaken-changes", "not to use changes-1.csv", "Ask ada to fix", "before the next run")
    press(omar, "I have done both")
    look(omar, "20b-done", "omar asked Ring Ring Agency to delete the file")


@pytest.mark.parametrize("s3_server", ["moto"], indirect=True)
@pytest.mark.soak
def test_bucket_that_refuses_and_then_loses_its_response(
    open_tab: OpenTab, make_bucket_partner: MakePartner, local_worker: LocalWorker
) -> None:
    partner = make_bucket_partner(has_gateway=True, contact=PIA, is_write_only=True)
    team = Team.create(open_tab, partner.destination.tenant)
    Destination.objects.update(name="Acme Analytics")
    job = start(partner.destination, "Analytics feed")
    faults = {"part": lambda _: make_error(403, "AccessDenied"), "complete": FAULTS["lost_response"]}
    partner.gateway.default = lambda call: faults[call.operation](call) if call.operation in faults else call.forward()
    running = local_worker.start(job)
    wait_until(lambda: len(load_evidence(reload(job))) > 1)

    look(team.visit("omar", job), "bucket-refused", "Their server refuses the file", "AccessDenied")

    del faults["part"]
    partner.gateway.after_publishing = lambda: faults.update(complete=lambda _: make_error(404, "NoSuchUpload"))
    assert finish(running, job).status == Status.OUTCOME_UNKNOWN
    look(team.visit("omar", job), "bucket-unknown", "We don't know whether it arrived")
    look(team.visit("rosa", job, "reconcile"), "bucket-reconcile", "Did you receive")
    look(team.visit("tom", job, "replace"), "bucket-replace", "may already have this file")


def test_review_after_a_restore_sends_only_what_was_chosen(
    open_tab: OpenTab, tenant: Tenant, server: TroubledServer, tmp_path: Path, send: Callable[[ExportJob], ExportJob]
) -> None:
    printer = server.add_partner(tenant, "Minster Print", contact=PIA, file_name="{export}-{key}.csv")
    texter = server.add_partner(tenant, "TextReach", contact=SAM, **DELTA_TERMS | {"file_name": "changes-{n}.csv"})
    found, cancelled, wanted = (start(printer, name) for name in ("Van timetable", "Easter events", "Book sale"))
    failed = start(texter, "Monday's changes", failed=True)
    start(printer, "Summer raffle", delivering=True)
    ScheduleFactory.create(destination=texter, name="Daily changes")
    lost_key = derive_delivery_key(uuid4())
    folder = tmp_path / "in"
    files = {folder / f"van-timetable-{found.delivery_key}.csv", folder / f"welcome-{lost_key}.csv"}
    for file in files:
        file.touch()
    rewind_database()
    DatabaseRewind.objects.update(signals=[RewindSignal.TABLE_OID])
    run_in_thread(lambda: run_as("acknowledger", poll_due_destinations))

    ada = open_tab(UserFactory.create(tenants=[tenant], role="Export administrators", username="ada"))
    page = ada.open(REVIEW_URL)
    look(
        ada,
        "restore-review",
        f"Minster Print ({PIA}) We found van-timetable-{found.delivery_key[:8]}….csv on their server.",
        f"welcome-{lost_key[:8]}….csv, of which we have no record",
        f"Look for {wanted.delivery_key[:8]} in their answer.",
        f"TextReach ({SAM}) We found no new file in their folder. Our next file to them has everyone. Ask them to",
    )
    page.get_by_role("group", name="Book sale").get_by_label("Send", exact=True).check()
    page.get_by_label("For all remaining rows").select_option(label="Do not send")
    press(ada, "Save the decisions")
    for box in page.get_by_role("checkbox").all():
        box.check()
    page.get_by_label("Why was it restored?").fill("The disk failed.")
    press(ada, "Finish, and resume exports")

    assert reload(found).status == reload(cancelled).status == Status.CANCELED
    files.add(folder / str(send(wanted).expected_file_name))
    assert set(folder.iterdir()) == files
    omar = open_tab(UserFactory.create(tenants=[tenant], role="Export operators", username="omar"))
    omar.open(export_url(found.id))
    look(omar, "restore-found", "We found its file at Minster Print")
    omar.open(export_url(failed.id))
    look(omar, "changes-failed", "The next file repeats its changes.")


@pytest.mark.soak
def test_restore_withdraws_the_claim_that_nothing_was_sent(team: Team, tenant: Tenant, server: TroubledServer) -> None:
    printer = server.add_partner(tenant, "Minster Print", contact=PIA)
    waiting = start(printer, "Spring season")
    failed = start(printer, "Summer raffle", failed=True)
    rewind_database()

    omar = team.visit("omar", waiting, "cancel")
    look(omar, "restore-cancel", "This export may have been sent without a record", "and nothing more is sent.")
    press(omar, "Cancel the export")
    look(omar, "restore-cancelled", "This export may have been sent without a record")
    assert "Nothing" not in omar.page.locator("#state").inner_text()
    look(team.visit("tom", failed), "restore-failed", f"Ask Minster Print ({PIA}) whether they received")
    look(team.visit("tom", failed, "replace"), "restore-replace", "may already have this file")
