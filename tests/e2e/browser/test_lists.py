"""A weekly call list that leaves out an uploaded do-not-call register, from the browser to the partner's file."""

from collections.abc import Callable
from functools import partial

import pytest
from django.contrib.auth.models import Group
from django.utils import timezone
from playwright.sync_api import FilePayload

from config.dev.partner import PartnerAccount
from exports.actions import run_schedules
from exports.contacts.store import save_contacts
from exports.models import Destination, ExportJob, Schedule, Tenant
from exports.states import Status
from exports.worker.process import WorkerProcess
from exports.worker.runner import run_wake_up
from reconciliation.polling import poll_destination
from tests.support.browser.contract_editor import set_up_partner
from tests.support.browser.installation import ActionCounter, approve_own_contract
from tests.support.browser.steps import choose_everyone, navigate, press
from tests.support.browser.tab import BrowserTab, run_in_thread
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.factories import UserFactory
from tests.support.roles import run_as

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("spool"),
]

DONORS = {f"D{number:03}": f"+44 20 7946 {number * 37:04}" for number in range(200)}
MEASURE_CUT_OFF = """
(select) => {
    const shown = select.offsetWidth;
    Object.assign(select.style, { width: "max-content", maxWidth: "none" });
    const needed = select.offsetWidth;
    select.removeAttribute("style");
    return needed - shown;
}
"""


def make_register(numbers: range, header: str = "") -> FilePayload:
    text = header + "".join(f"0207946{number:04}\r\n" for number in numbers)
    return {"name": "Do not call.csv", "mimeType": "text/csv", "buffer": text.encode()}


def expect_file(register: range) -> bytes:
    rows = [f"{key},{phone}\n" for key, phone in DONORS.items() if int(phone[-4:]) not in register]
    return "".join(["external_id,phone\n", *rows]).encode()


def run_week(partner: PartnerAccount) -> bytes:
    """Let the schedule come due, and return the file that arrives."""
    Schedule.objects.update(next_run_at=timezone.now())
    run_in_thread(partial(run_as, "api", run_schedules.run))
    job = ExportJob.objects.get(status=Status.QUEUED)
    run_in_thread(lambda: run_as("worker", run_wake_up, job.id, lambda: None, WorkerProcess()))
    (file,) = partner.directory.glob(f"*-{job.delivery_key}.csv")
    return file.read_bytes()


@pytest.mark.soak
def test_weekly_call_list_leaves_out_an_uploaded_register(
    open_tab: Callable[..., BrowserTab], tenant: Tenant, partner: PartnerAccount
) -> None:
    Tenant.objects.update(allows_self_approval=True)
    save_contacts(tenant.id, {key: {"phone": phone} for key, phone in (DONORS | {"typo": "0207 94"}).items()})
    user = UserFactory.create(tenants=[tenant], role="Contact managers")
    user.groups.add(*Group.objects.filter(name__in=("Export administrators", "Export operators")))
    tab = open_tab(user)
    actions = ActionCounter(tab.page)
    page = tab.open("/admin/")
    first, second = range(0, 10_000, 2), range(400, 10_000, 2)

    with actions.counting("upload"):
        navigate(page, "Lists", "New list")
        page.get_by_label("Phone number").check()
        page.get_by_label("File").set_input_files(make_register(first))
        tab.check_accessibility("list-new")
        press(page, "Create list")
        page.get_by_text("Importing Do not call.csv").wait_for()
    run_in_thread(run_imports)
    page.get_by_text("Completed").wait_for()
    assert "Entries 5,000" in tab.text()
    assert actions.counts["upload"] <= 5

    set_up_partner(
        page,
        name="Call centre",
        host=partner.host,
        port=partner.port,
        user=partner.username,
        password=partner.password,
        folder="/",
        conditions=[("Phone number (lists)", "is not on list", "Do not call")],
        columns=["ID", "Phone"],
    )
    run_in_thread(partial(run_as, "acknowledger", poll_destination, Destination.objects.get().id))
    approve_own_contract(page)
    navigate(page, "Schedules", "Add a schedule")
    page.get_by_label("Cron expression").fill("0 6 * * 1")
    choose_everyone(page)
    press(page, "Save")
    page.get_by_text("Saved the schedule.").wait_for()
    assert run_week(partner) == expect_file(first)

    navigate(page, "Lists", "Do not call")
    page.get_by_role("link", name="Upload a file").click()
    page.get_by_label("File").set_input_files(make_register(second, header="Telephone\r\n"))
    page.get_by_label("Replace the list").check()
    press(page, "Upload")
    page.get_by_text("Importing Do not call.csv").wait_for()
    run_in_thread(run_imports)
    page.get_by_text("version 2").wait_for()
    tab.check_accessibility("list")
    assert run_week(partner) == expect_file(second)
    check_where_the_list_appears(tab)


def check_where_the_list_appears(tab: BrowserTab) -> None:
    page = tab.page
    tab.open(f"/admin/exports/exportjob/{ExportJob.objects.latest('created_at').id}/change/")
    assert "Do not call (version 2)" in tab.text()
    tab.check_accessibility("list-export")
    navigate(page, "Lists", "Do not call")
    page.get_by_role("link", name="Do not call.csv").first.click()
    tab.check_accessibility("list-import")
    tab.open("/admin/lists/")
    assert "Call centre" in tab.text()
    tab.check_accessibility("lists")

    navigate(page, "Exports", "New export")
    press(page, "Add condition")
    condition = page.get_by_role("group", name="Condition 1")
    condition.get_by_label("Field").select_option(label="Phone number (lists)")
    condition.get_by_label("Comparison").select_option(label="is on list")
    page.get_by_text("Not on Do not call").wait_for()
    tab.check_accessibility("list-new-export")
    assert condition.get_by_label("Field").evaluate(MEASURE_CUT_OFF) <= 0
