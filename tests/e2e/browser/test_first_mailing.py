"""A car dealer's first household mailing, from the setup link to an OpenSSH server, with every action counted."""

import csv
import io
import random
import re
from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page

from config.embedded.directory import find_free_port
from tests.support.browser.installation import ActionCounter, approve_own_contract, create_first_user, send_now
from tests.support.browser.steps import choose_everyone, press, send_rows
from tests.support.browser.tab import BrowserTab
from tests.support.installation import make_run, manage
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import run_openssh

pytestmark = [pytest.mark.processes, pytest.mark.soak]

MAX_ACTIONS = 45
Customer = dict[str, str]


def make_customers() -> list[Customer]:
    """Return a dealer management system's customer file. Its flags are mostly empty, and households repeat."""
    choose = random.Random(1).choice  # noqa: S311 - test data
    towns = [("Springfield", "MA", "01103"), ("Dayton", "OH", "45402"), ("Plano", "TX", "75074")]
    buildings = [(f"{100 + number} Maple Ave", *choose(towns)) for number in range(100)]
    customers = []
    for number in range(600):
        street, city, state, code = choose(buildings)
        day = f"{choose(range(1, 13)):02}/{choose(range(1, 29)):02}"
        customers.append(
            {
                "CustNo": f"{100_000 + number}",
                "FirstName": choose(["Maria", "James", "Wei", "Aisha"]),
                "MiddleInitial": choose(["", "A", "J"]),
                "LastName": choose(["Garcia", "O'Neil", "Nguyen", "Smith"]),
                "Address1": choose([street] * 19 + [""]),
                "Address2": choose(["", "Apt 2", "Apt 3"]),
                "City": city,
                "State": state,
                "Zip": code,
                "County": choose(["Hampden", "Montgomery", "Collin"]),
                "HomePhone": choose(["", f"(937) 228-{number:04}"]),
                "CellPhone": f"214-748-{number:04}",
                "WorkPhone": "",
                "Email": choose(["", f"customer{number}@example.com"]),
                "BirthDate": f"{day}/1975",
                "BlockMail": choose(["", "", "", "N", "Y"]),
                "BlockEmail": choose(["", "N", "Y"]),
                "BlockPhone": choose(["", "N", "Y"]),
                "OptOutShare": choose(["", "N", "Y"]),
                "StoreNo": choose(["01", "02"]),
                "Salesperson": choose(["T. Brandt", "L. Ortiz"]),
                "VIN": f"1HGCM82633A{number:06}",
                "Year": choose(["2019", "2023"]),
                "Make": "Honda",
                "Model": choose(["Civic", "CR-V"]),
                "Mileage": str(choose(range(90_000))),
                "DealType": choose(["Lease", "Retail"]),
                "SaleDate": f"{day}/2023",
                "LeaseEndDate": choose(["", f"{day}/2027"]),
                "LastServiceDate": f"{day}/2025",
            }
        )
    return customers


def import_customers(page: Page, customers: list[Customer]) -> None:
    file = io.StringIO()
    csv.writer(file).writerows([customers[0].keys(), *(each.values() for each in customers)])
    page.get_by_role("link", name="Overview").click()
    page.get_by_role("link", name="Import contacts").click()
    page.get_by_label("File", exact=True).set_input_files(
        {"name": "customers.csv", "mimeType": "text/csv", "buffer": file.getvalue().encode()}
    )
    press(page, "Continue")
    if page.get_by_label("Default country").input_value() != "US":
        page.get_by_label("Default country").select_option("US")
    press(page, "Preview")
    press(page, "Confirm import")
    page.get_by_role("link", name="View contacts").wait_for()


def add_mailing_house(tab: BrowserTab, partner: TestPartner) -> None:
    page = tab.page
    page.get_by_role("link", name="Overview").click()
    page.get_by_role("link", name="Add a partner").click()
    page.get_by_label("Name", exact=True).fill("Mailing house")
    page.get_by_label("Host").fill(partner.terms.host)
    page.get_by_label("Port").fill(str(partner.terms.port))
    press(page, "Continue")
    page.get_by_label("User", exact=True).fill(partner.terms.user)
    page.get_by_label("Folder", exact=True).fill(str(partner.root))
    page.get_by_text("Authenticate with a key").click()
    page.get_by_label("Private key").fill(partner.secret.private_key or "")
    page.get_by_label("SHA256:").check()
    press(page, "Continue")
    press(page, "Start with a postal mailing")
    page.get_by_text("This is a suggestion.").wait_for()
    tab.check_accessibility("suggested mailing")
    press(page, "Continue")
    page.get_by_label("File name").wait_for()
    press(page, "Continue")
    press(page, "Submit and test the connection")
    approve_own_contract(page)


def test_first_household_mailing_takes_at_most_45_actions(
    chromium: Browser, directory: Path, tmp_path: Path, record_property: Callable[[str, object], None]
) -> None:
    port = find_free_port()
    customers = make_customers()
    households: dict[tuple[str, ...], Customer] = {}
    for each in customers:
        if each["Address1"] and "Y" not in {each["BlockMail"], each["OptOutShare"]}:
            households.setdefault((each["Address1"], each["Address2"], each["LastName"]), each)
    with (
        run_openssh(tmp_path / "sshd") as partner,
        make_run(directory, port, tmp_path / "run.log") as service,
        chromium.new_context(base_url=f"http://localhost:{port}") as context,
    ):
        tab = BrowserTab(context)
        actions = ActionCounter(tab.page)
        page = tab.open(re.findall(r"http://\S+/setup/\S+", service.read_output())[0])
        with actions.counting("account"):
            create_first_user(page)
        with actions.counting("import"):
            import_customers(page, customers)
        with actions.counting("partner"):
            add_mailing_house(tab, partner)
        with actions.counting("export"):
            page.get_by_role("link", name="New export").click()
            choose_everyone(page)
            send_rows(page)
            content = send_now(page, partner)
        assert manage({"RUN_DIR": str(directory)}, "audit_exports") == "violations: 0\n"

    record_property("actions", actions.counts)
    columns = ("CustNo", "FirstName", "LastName", "Address1", "Address2", "Zip", "City", "State")
    _header, *received = csv.reader(io.StringIO(content.decode()))
    assert len(customers[0]) == 30
    assert received == sorted([each[name] for name in columns] for each in households.values())
    assert sum(actions.counts.values()) <= MAX_ACTIONS, actions.counts
    assert (tab.errors, tab.violations) == ([], [])
