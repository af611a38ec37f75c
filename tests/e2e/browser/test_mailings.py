"""A charity's jobs in the browser, from an empty installation: an appeal, a question, a delta, and an archiving.

The expected rows are computed from the CRM's file, without the application's code, and compared with the files on an
OpenSSH server.
"""

import csv
import io
import random
import re
from collections.abc import Callable, Iterable, Sequence
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from config.embedded.directory import find_free_port
from tests.support.browser.contract_editor import set_up_partner
from tests.support.browser.installation import (
    ActionCounter,
    approve_own_contract,
    create_first_user,
    import_contacts,
    send_now,
)
from tests.support.browser.steps import navigate, press, run_again, send_rows, send_second_file
from tests.support.browser.tab import BrowserTab
from tests.support.installation import make_run, manage
from tests.support.sftp.partner import TestPartner
from tests.support.sftp.servers import run_openssh

pytestmark = [pytest.mark.processes, pytest.mark.soak]

Donor = dict[str, str]

DONORS = 2_000
LEAVERS = 17
TODAY = datetime.now(UTC).date()
APPEAL_HEADER = ["URN", "Full name", "Address 1", "Address 2", "Postcode", "Campaign"]
MAY_BE_MAILED = [("Do not mail", "is", "No"), ("Deceased", "is", "No")]


def make_donors() -> list[Donor]:
    generator = random.Random(1)  # noqa: S311 - test data
    choose = generator.choice
    premises = ("", "", "Flat 2\n", "The Old Coach House at Wetherington Magna\n", "Flat 9\nMill House\n")
    homes = [(f"{choose(premises)}{number} High Street", f"SE{number % 28} 8BN") for number in range(1, DONORS)]
    donors = []
    for number in range(DONORS):
        address, postcode = choose(homes)
        days = choose([generator.randrange(700), 760 + generator.randrange(3_000)])
        donors.append(
            {
                "URN": f"C-{number:04}",
                "First name": choose(["Ada", "Tom", "Zoë", "Ravi", ""]),
                "Last name": choose(["Marsh", "Okafor", "Lindqvist", "Nair"]),
                "Address": choose([address, address, address.upper()]),
                "Postcode": choose([postcode, postcode.replace(" ", "")]),
                "Last gift": str(TODAY - timedelta(days)),
                "Total given": f"£{generator.randrange(500, 300_000) / 100:,.2f}",
                "Tags": choose(["", "", "volunteer", "major prospect", "major; volunteer", "Major"]),
                "Do not mail": choose(["No"] * 9 + ["Yes"]),
                "Deceased": choose(["No"] * 30 + ["Yes"]),
            }
        )
    seed = {"URN": "SEED-1", "Address": "1 Office Row", "Last gift": "", "Total given": "", "Tags": "seed"}
    return [*donors, donors[0] | seed | {"Do not mail": "No", "Deceased": "No"}]


def write_csv(rows: Iterable[Iterable[str]]) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(rows)
    return text.getvalue()


def write_crm_file(donors: Sequence[Donor]) -> str:
    return write_csv([donors[0].keys(), *(donor.values() for donor in donors)])


def may_be_mailed(donor: Donor) -> bool:
    return donor["Do not mail"] == donor["Deceased"] == "No"


def is_in_appeal(donor: Donor) -> bool:
    is_recent = bool(donor["Last gift"]) and (TODAY - date.fromisoformat(donor["Last gift"])).days <= 730
    return may_be_mailed(donor) and (is_recent or bool({"major", "seed"} & set(donor["Tags"].lower().split("; "))))


def list_households(donors: Sequence[Donor]) -> list[list[Donor]]:
    """Return the appeal's donors by household, with the most generous first."""
    households: dict[str, list[Donor]] = {}
    for donor in sorted(
        filter(is_in_appeal, donors), key=lambda each: -Decimal(re.sub("[£,]", "", each["Total given"]) or 0)
    ):
        households.setdefault(donor["Address"].lower(), []).append(donor)
    return list(households.values())


def write_appeal(donors: Sequence[Donor], campaign: str) -> bytes:
    rows = []
    for donor, *_ in list_households(donors):
        first, *rest = donor["Address"].split("\n")
        name = f"{donor['First name']} {donor['Last name']}".strip()
        rows.append([donor["URN"], name, first[:35], ", ".join(rest)[:35], donor["Postcode"], campaign])
    return write_csv([APPEAL_HEADER, *sorted(rows)]).encode()


def add_partner(
    page: Page, partner: TestPartner, name: str, columns: Sequence[str], finish_selection: Callable[[], None]
) -> None:
    set_up_partner(
        page,
        name=name,
        host=partner.terms.host,
        port=partner.terms.port,
        user=partner.terms.user,
        private_key=partner.secret.private_key or "",
        folder=str(partner.root),
        conditions=MAY_BE_MAILED,
        columns=columns,
        on_step=lambda step: finish_selection() if step == "selection" else None,
    )
    approve_own_contract(page)


def add_print_shop(tab: BrowserTab, partner: TestPartner) -> None:
    page = tab.page

    def shape_columns() -> None:
        page.get_by_text("Paste the partner's header row").click()
        page.get_by_label("The partner's header row").fill(",".join(APPEAL_HEADER))
        press(page, "Replace columns")
        for header in ("Address 1", "Address 2"):
            page.locator(f"#columns-{APPEAL_HEADER.index(header)}").get_by_label("Maximum length").fill("35")
        page.get_by_label("If values exceed a maximum length").select_option(label="Cut them")
        expect(page.locator("#preview")).to_contain_text(",".join(APPEAL_HEADER))
        expect(page.locator("#preview")).to_contain_text(re.compile("Marsh|Okafor|Lindqvist|Nair"))
        tab.check_accessibility("contract-columns")

    add_partner(page, partner, "Postkontor", [], shape_columns)


def select_appeal(page: Page) -> None:
    navigate(page, "Exports", "New export")
    page.get_by_label("Name", exact=True).fill("Spring appeal")
    page.get_by_label("Campaign").fill("SPR27")
    press(page, "Add group")
    alternatives = [("Last gift", "is within the last … days", "730"), ("Tags", "has any of", "major, seed")]
    for number, (field, comparison, value) in enumerate(alternatives, start=1):
        row = page.get_by_role("group", name=f"Condition {number}")
        row.get_by_label("Field").select_option(label=field)
        row.get_by_label("Comparison").select_option(label=comparison)
        row.get_by_label("Value").fill(value)
    page.get_by_label("One row per").select_option(label="Postal address, which can be a whole building")
    page.get_by_label("preferring").select_option(label="the highest Total given")


def read_waterfall(page: Page) -> list[int]:
    return [int(text.replace(",", "")) for text in page.locator(".waterfall td:last-child").all_inner_texts()]


def read_review(page: Page) -> list[list[str]]:
    return [row.locator("td").all_text_contents() for row in page.locator(".file-rows tbody tr").all()]


def ask_why(page: Page, donor: Donor) -> str:
    page.get_by_role("navigation", name="Console").get_by_role("link", name="Contacts", exact=True).click()
    page.get_by_label("Search contacts").fill(donor["URN"])
    press(page, "Search")
    page.get_by_role("row").filter(has_text=donor["URN"]).get_by_role("link").first.click()
    page.wait_for_load_state()
    return " ".join(page.locator("#answers").inner_text().split())


def send_appeals(tab: BrowserTab, actions: ActionCounter, partner: TestPartner, donors: list[Donor]) -> None:
    page = tab.page
    expected = write_appeal(donors, "SPR27")
    rows = list(csv.reader(io.StringIO(expected.decode())))[1:]
    mailable = [donor for donor in donors if donor["Do not mail"] == "No"]
    selected = sum(map(is_in_appeal, donors))
    waterfall = [len(donors), len(mailable), sum(map(may_be_mailed, donors)), selected, selected, len(rows), len(rows)]
    assert len(rows) < selected
    assert rows[-1][0] == "SEED-1"

    with actions.counting("the print shop's contract"):
        add_print_shop(tab, partner)
    with actions.counting("the first appeal"):
        select_appeal(page)
        expect(page.locator("#file")).to_contain_text(f"of {len(rows):,}")
        press(page, "Next")
        expect(page.locator("#file")).to_contain_text("rows 26")
        assert (read_waterfall(page), read_review(page)) == (waterfall, rows[25:50])
        tab.check_accessibility("new-export")
        send_rows(page)
    assert send_now(page, partner) == expected
    page.reload()
    assert read_waterfall(page) == waterfall
    tab.check_accessibility("export")

    with actions.counting("the next appeal"):
        navigate(page, "Exports", "Spring appeal")
        run_again(page)
        page.get_by_label("Name", exact=True).fill("Summer appeal")
        page.get_by_label("Campaign").fill("SUM27")
        send_second_file(page)
    assert send_now(page, partner) == write_appeal(donors, "SUM27")


def explain_appeal(tab: BrowserTab, actions: ActionCounter, donors: list[Donor]) -> None:
    page = tab.page
    winner, spouse, *_ = next(members for members in list_households(donors) if len(members) > 1)
    prospect = next(
        each for each in donors if may_be_mailed(each) and not is_in_appeal(each) and "major" in each["Tags"]
    )
    deceased = next(each for each in donors if (each["Do not mail"], each["Deceased"]) == ("No", "Yes"))

    with actions.counting("why didn't she get it"):
        answer = ask_why(page, spouse)
    assert "Summer appeal No Same postal address." in answer
    assert page.locator("#answers").get_by_role("link").last.inner_text() in {
        winner["URN"],
        f"{winner['First name']} {winner['Last name']}".strip(),
    }
    assert ask_why(page, winner).endswith("Summer appeal Yes")
    assert "No The contract requires “Deceased is No”. Deceased is “Yes”." in ask_why(page, deceased)
    assert ask_why(page, prospect).endswith("Tags is “major prospect”.")
    tab.check_accessibility("contact")


def send_deltas(tab: BrowserTab, actions: ActionCounter, partner: TestPartner, donors: list[Donor]) -> None:
    page = tab.page

    def send_only_changes() -> None:
        page.get_by_label("Send only changes").check()
        page.get_by_label("Key column").select_option("external_id")

    def open_review() -> None:
        navigate(page, "Exports", "New export")
        with page.expect_navigation():
            page.get_by_label("Partner", exact=True).select_option(label="Adline")

    with actions.counting("the delta's contract and schedule"):
        add_partner(page, partner, "Adline", ["ID", "Family name"], send_only_changes)
        navigate(page, "Schedules", "Add a schedule")
        with page.expect_navigation():
            page.get_by_label("Partner", exact=True).select_option(label="Adline")
        page.get_by_label("Name").fill("Nightly changes")
        page.get_by_label("Days").select_option("Every day")
        page.get_by_label("Time", exact=True).fill(f"{datetime.now(UTC) + timedelta(hours=12):%H:%M}")
        press(page, "Save")
        page.get_by_role("heading", name="Nightly changes").wait_for()
    header = ["external_id", "family_name", "change"]
    known = list(filter(may_be_mailed, donors))
    open_review()
    send_rows(page)
    assert (
        send_now(page, partner)
        == write_csv([header, *([each["URN"], each["Last name"], "added"] for each in known)]).encode()
    )
    open_review()
    assert "There are no changes to send." in tab.text()

    *leavers, renamed = known[: LEAVERS + 1]
    for donor in leavers:
        donor["Do not mail"] = "Yes"
    renamed["Last name"] = "Married"
    import_contacts(page, write_crm_file(donors))
    changes = [*([each["URN"], "", "removed"] for each in leavers), [renamed["URN"], "Married", "changed"]]
    open_review()
    assert read_review(page) == changes
    tab.check_accessibility("delta-review")
    send_rows(page)
    assert send_now(page, partner) == write_csv([header, *changes]).encode()
    page.reload()
    assert f"0 added, 1 changed, {LEAVERS} removed" in tab.text()


def end_partnership(tab: BrowserTab, actions: ActionCounter, partner: TestPartner, donors: list[Donor]) -> None:
    page = tab.page
    received = set(partner.root.iterdir())
    navigate(page, "Partners", "Adline")
    expect(page.locator(".partner-summary")).to_contain_text(f"changes to {sum(map(may_be_mailed, donors)):,} contacts")
    page.get_by_role("link", name="New export").click()
    send_rows(page)
    page.get_by_role("button", name="Send now").wait_for()
    queued = page.url

    with actions.counting("ending a partnership"):
        navigate(page, "Partners", "Adline")
        page.get_by_text("More", exact=True).click()
        tab.check_accessibility("partner")
        page.get_by_role("link", name="Archive").click()
        expect(page.locator("main")).to_contain_text("Stops 1 schedule. Cancels 1 export.", use_inner_text=True)
        page.get_by_label("Reason").fill("The agreement has ended")
        tab.check_accessibility("archive")
        press(page, "Archive permanently")
        page.context.grant_permissions(["clipboard-read", "clipboard-write"])
        press(page, "Copy")
    page.get_by_role("button", name="Copied").wait_for()
    assert "Please delete all personal data" in page.evaluate("navigator.clipboard.readText()")
    tab.check_accessibility("deletion-request")
    page.get_by_role("link", name="Back").click()
    assert "Nightly changes Stopped" in tab.text()
    assert tab.text().count("Delivered") == 2
    tab.open(queued)
    expect(page.locator("#badge")).to_contain_text("Cancelled")

    # Both partners have the same folder, so a later file to the other one shows that the first got nothing.
    navigate(page, "Exports", "Summer appeal")
    run_again(page)
    page.get_by_label("Campaign").fill("AUT27")
    send_second_file(page)
    assert send_now(page, partner) == write_appeal(donors, "AUT27")
    assert len(set(partner.root.iterdir()) - received) == 1


def test_charity_sends_appeals_and_deltas_without_a_spreadsheet(
    chromium: Browser, directory: Path, tmp_path: Path, record_property: Callable[[str, object], None]
) -> None:
    port = find_free_port()
    donors = make_donors()
    with (
        run_openssh(tmp_path / "sshd") as partner,
        make_run(directory, port, tmp_path / "run.log") as service,
        chromium.new_context(base_url=f"http://localhost:{port}", viewport={"width": 1280, "height": 800}) as context,
    ):
        tab = BrowserTab(context)
        actions = ActionCounter(tab.page)
        tab.open(re.findall(r"http://\S+/setup/\S+", service.read_output())[0])
        create_first_user(tab.page)
        tab.open("/")
        with actions.counting("the first import"):
            import_contacts(tab.page, write_crm_file(donors), id_column="URN")

        send_appeals(tab, actions, partner, donors)
        explain_appeal(tab, actions, donors)
        send_deltas(tab, actions, partner, donors)
        end_partnership(tab, actions, partner, donors)

        assert manage({"RUN_DIR": str(directory)}, "audit_exports") == "violations: 0\n"
    record_property("actions", actions.counts)
    assert actions.counts["the next appeal"] <= 8  # with the tick, because it follows within 24 hours
    assert (tab.errors, tab.violations) == ([], [])
