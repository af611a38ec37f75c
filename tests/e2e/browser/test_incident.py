"""Follows a team through twenty unknown outcomes, at a partner whose system collects its files."""

import io
import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest
from django.core.management import call_command
from playwright.sync_api import expect

from exports.access import APPROVERS
from exports.models import Destination, ExportJob, Tenant
from exports.states import Status
from tests.support import decisions, transitions
from tests.support.browser.clerk import look, press
from tests.support.browser.tab import BrowserTab, run_in_thread
from tests.support.console.bulk_reconciliation import list_folder
from tests.support.console.pages import EXPORTS, run_bulk_actions
from tests.support.factories import ExportFactory, UserFactory
from tests.support.queries import reload
from tests.support.sftp.troubles import TroubledServer, run_troubled_server
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases="__all__"),
    pytest.mark.usefixtures("healthy_processes"),
]

TOTAL = 20
LOST = 7
MAX_ACTIONS_BY_EMAIL = 8
MAX_ACTIONS_BY_PHONE = 14
MAX_ACTIONS_TO_REPLACE = 7
ATTENTION = "/admin/attention/"
OpenTab = Callable[..., BrowserTab]


@dataclass
class Colleague:
    """A user who counts each page opened, each click and each field filled in as one action."""

    tab: BrowserTab
    actions: int = 0

    def open(self, path: str) -> None:
        self.actions += 1
        self.tab.open(path)

    def press(self, button: str) -> None:
        self.actions += 1
        press(self.tab, button)

    def click(self, text: str) -> None:
        self.actions += 1
        self.tab.page.get_by_text(text).click()

    def tick(self, export: str, answer: str) -> None:
        self.actions += 1
        self.tab.page.get_by_role("group", name=export).get_by_label(answer, exact=True).check()

    def check(self, label: str) -> None:
        self.actions += 1
        self.tab.page.get_by_label(re.compile(rf"^\s*{label}")).check()

    def fill(self, label: str, text: str) -> None:
        self.actions += 1
        self.tab.page.get_by_role("textbox", name=re.compile(rf"^{re.escape(label)}")).fill(text)


@pytest.fixture
def clerk(open_tab: OpenTab, tenant: Tenant) -> Colleague:
    return Colleague(open_tab(UserFactory.create(tenants=[tenant], role="Reconciliation staff", username="rosa")))


@pytest.fixture
def approver(open_tab: OpenTab, tenant: Tenant) -> Colleague:
    return Colleague(open_tab(UserFactory.create(tenants=[tenant], role=APPROVERS, username="tom")))


@pytest.fixture
def server(tmp_path: Path) -> Iterator[TroubledServer]:
    with run_troubled_server(tmp_path / "in") as troubled:
        yield troubled


@pytest.fixture
def printer(server: TroubledServer, tenant: Tenant) -> Destination:
    return server.add_partner(tenant, "Minster Print", contact="Pia, 0113 496 0000", console_cancellation_seconds=0)


def run_background_work(worker: LocalWorker) -> None:
    run_in_thread(run_bulk_actions)
    for job in ExportJob.objects.filter(status=Status.QUEUED):
        assert worker.start(job).result(timeout=60)


def open_reconciliation(clerk: Colleague) -> None:
    clerk.actions = 0
    clerk.open(ATTENTION)
    clerk.press(f"Reconcile {TOTAL} exports")


def paste_reply(clerk: Colleague, received: str, never_received: str) -> None:
    open_reconciliation(clerk)
    clerk.click("Paste the names")
    clerk.fill("Received", received)
    clerk.fill("Never received", never_received)
    clerk.fill("Who told you?", "Pia by email")
    clerk.press("Preview")


def select_all_to_replace(approver: Colleague) -> None:
    approver.open(EXPORTS)
    approver.tab.page.locator("[data-select-all]").check()
    approver.press("Replace")


def count_received(server: TroubledServer) -> Counter[str]:
    return Counter(name for name, _content in server.list_received())


@pytest.mark.soak
def test_partner_gets_each_of_twenty_files_once(
    clerk: Colleague, approver: Colleague, server: TroubledServer, printer: Destination, local_worker: LocalWorker
) -> None:
    server.breaks_at_rename = True
    for number in range(TOTAL):
        server.loses_files = number < LOST
        name = f"Branch {number + 1:02} overdue"
        ExportFactory.create(destination=printer, name=name, own_contact=True, created_by="user:omar")
        run_background_work(local_worker)
    server.breaks_at_rename = False
    names = [str(job.expected_file_name) for job in ExportJob.objects.order_by("created_at")]

    # The folder is empty, which says nothing. Not even an approver who selects everything can send a file again.
    paste_reply(clerk, list_folder(server.server.root), "")
    look(clerk.tab, "several-unanswered", "This answer settles nothing", f"They didn't say: these {TOTAL} stay unknown")
    select_all_to_replace(approver)
    look(approver.tab, "several-none-to-replace", f"Left out ({TOTAL})", "It may have arrived.")
    expect(approver.tab.page.locator("#action-form").get_by_role("button")).to_have_count(0)
    assert count_received(server) == Counter(names[LOST:])

    approver.actions = 0
    paste_reply(clerk, "\n".join(count_received(server)), "\n".join(names[:LOST]))
    look(clerk.tab, "several-preview", "Next, tom decides whether to send them again.")
    clerk.press(f"Mark {TOTAL - LOST} as delivered and {LOST} as not delivered")
    run_background_work(local_worker)
    approver.open(ATTENTION)
    approver.press(f"Replace {LOST} exports")
    look(approver.tab, "several-unticked", "Send the ticked replacements", "“Send these again” is not ticked above")
    approver.check("Send these again")
    approver.check("No, or not known")
    approver.fill("Reason", "Not in their log")
    look(approver.tab, "several-denied", f"Minster Print says that these {LOST} never arrived")
    approver.press(f"Send {LOST} replacements")
    run_background_work(local_worker)

    assert clerk.actions <= MAX_ACTIONS_BY_EMAIL
    assert approver.actions <= MAX_ACTIONS_TO_REPLACE
    assert count_received(server) == Counter(names)
    assert ExportJob.objects.exclude(replaces_job_id=None).count() == LOST
    clerk.open(ATTENTION)
    assert printer.name not in clerk.tab.text()
    report = io.StringIO()
    run_in_thread(lambda: call_command("audit_exports", stdout=report))
    assert report.getvalue() == "violations: 0\n"


def test_clerk_enters_twenty_answers_during_a_call(clerk: Colleague, printer: Destination) -> None:
    names = [f"Branch {number + 1:02} overdue" for number in range(TOTAL)]
    jobs = [ExportFactory.create(destination=printer, name=name, unknown=True) for name in names]

    open_reconciliation(clerk)
    look(clerk.tab, "several-reconcile", "What did they say about each file?", "An empty folder is not Never received.")
    clerk.click("They said that all the others arrived")
    for name in names[:LOST]:
        clerk.tick(name, "Never received")
    clerk.fill("Who told you?", "Pia by phone")
    clerk.press("Preview")
    clerk.press(f"Mark {TOTAL - LOST} as delivered and {LOST} as not delivered")
    run_in_thread(run_bulk_actions)

    assert clerk.actions <= MAX_ACTIONS_BY_PHONE
    assert [reload(job).status for job in jobs] == [Status.FAILED] * LOST + [Status.COMPLETED] * (TOTAL - LOST)


def test_tick_unfolds_its_questions_and_changes_the_count(
    clerk: Colleague, approver: Colleague, server: TroubledServer, printer: Destination
) -> None:
    create = partial(ExportFactory.create, destination=printer, own_contact=True, created_by="user:omar")
    agency = server.add_partner(printer.tenant, "Ring Ring Agency")
    for name in ("Autumn calls", "Weekly calls", "Harrogate night"):
        create(destination=agency, name=name, failed=True)
    for name in ("Branch 03 overdue", "Branch 04 overdue"):
        denied = create(name=name, unknown=True)
        transitions.append_evidence(denied, decisions.build_denial(denied))
        decisions.reconcile(denied, Status.FAILED)
    for name in ("Gala invite", "Hull offer", "Spring appeal"):
        create(name=name, unknown=True)
    create(name="Winter offer", completed=True)
    clerk.tab.open(ATTENTION).get_by_text("Show the 3 exports").last.click()
    look(clerk.tab, "several-attention", "Reconcile 3 exports", "Gala invite", "Ask tom to replace them.")
    approver.open("/admin/")
    look(approver.tab, "several-overview", "Replace 3 exports", "Ask rosa to record the answer.")

    select_all_to_replace(approver)
    button = approver.tab.page.locator("#action-form").get_by_role("button")
    question = approver.tab.page.get_by_text("Do they ignore a second copy?")
    missing_tick = approver.tab.page.get_by_text("“Send these again too” is not ticked above, so those 2 are not sent.")
    look(approver.tab, "several-replace", "To be sent again (3)", "says that these 2 never arrived", "Left out (4)")
    expect(button).to_have_text("Send 3 replacements")
    expect(question).to_be_hidden()
    expect(missing_tick).to_be_visible()

    approver.check("Send these again too")

    expect(button).to_have_text("Send 5 replacements")
    expect(question).to_be_visible()
    expect(missing_tick).to_be_hidden()
