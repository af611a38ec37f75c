"""Order, letter case and layouts, from the editor to the approval, and in partner files."""

import re
import tomllib
from typing import Any

import pytest

from config.dev.demo.plan import make_ad_platform_terms
from exports.actions.partner_format import PartnerFile, format_file
from exports.admin.partners.base import destination_url
from exports.contacts.fields import get_fields
from exports.contacts.store import save_contacts
from exports.contracts.versions import read_contract
from exports.models import ContractDraft, Destination, DestinationContract, Tenant
from exports.transports.download.terms import DownloadTerms
from tests.support.console.pages import fields_of, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import make_contract
from tests.support.downloads import PrintShop
from tests.support.layouts import FIXED_WIDTH

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

WIDTHS = {"widths-0-width": "12", "widths-1-width": "14", "widths-1-align": "right", "widths-1-pad": "*"}
FIXED = {"layout": "fixed_width", "encoding": "latin-1"}


class Editor:
    def __init__(self) -> None:
        terms = {"columns": ["external_id", "family_name"], "file_name": "letters.csv"}
        self.partner: Destination = PrintShop.create(**DownloadTerms.suggested_terms, **terms).destination
        save_contacts(self.partner.tenant_id, {"z": {"family_name": "AALMÜLLER"}})
        self.approval = ""
        self.user = sign_in_with_all_roles(self.partner.tenant)

    def get_url(self, step: str) -> str:
        return destination_url(self.partner, f"contract_{step}")

    def submit(self, step: str, status: int = 302, **values: str) -> Any:
        response = submit_form(self.user, self.get_url(step), **values)
        assert response.status_code == status, text_of(response)
        return response

    def read_inputs(self, step: str) -> dict[str, str]:
        return fields_of(self.user.get(self.get_url(step)))

    def propose(self) -> Any:
        self.approval = text_of(self.user.get(self.submit("review", reason="As agreed.")["Location"]))
        return read_contract(DestinationContract.objects.latest("created_at").id)


@pytest.fixture
def editor() -> Editor:
    return Editor()


def test_sorted_workbook_is_previewed_and_shown_to_the_approver(editor: Editor) -> None:
    added = fields_of(editor.submit("selection", 200, edit="order-add"))
    editor.submit("selection", **added | {"order-0-field": "family_name", "columns-1-letter_case": "repair"})

    preview = editor.submit("file", 200, layout="workbook", preview="yes").context["live"]["preview"]
    assert (preview.file_name, preview.sheet[:2]) == (
        "letters.xlsx",
        [["external_id", "family_name"], ["z", "Aalmüller"]],
    )

    editor.submit("file", layout="workbook")
    contract = editor.propose()
    assert (contract.file_name, contract.spreadsheet_safe, contract.encoding) == ("letters.xlsx", False, "utf-8")
    for text in ("Excel workbook", "Family name, ascending", "Family name (Repair capitals)"):
        assert text in editor.approval
    assert "Safe for spreadsheets" not in editor.approval  # Its reset would read as a loss of safety.


def test_trailer_in_a_workbook_is_refused(editor: Editor) -> None:
    assert "A workbook has only its header row" in text_of(
        editor.submit("file", 400, layout="workbook", trailer_record="E")
    )


def test_download_that_returns_to_csv_is_safe_for_spreadsheets_again(editor: Editor) -> None:
    editor.submit("file", layout="workbook")
    editor.submit("file", layout="csv")

    assert ContractDraft.objects.get().changes == {}


def test_widths_are_asked_for_and_move_with_their_columns(editor: Editor) -> None:
    assert "needs a width for “external_id”" in text_of(editor.submit("file", 400, **FIXED))
    assert "one ASCII character" in text_of(editor.submit("file", 400, **WIDTHS | {"widths-1-pad": "ü"}))
    editor.submit("file", **WIDTHS)

    moved = editor.submit("selection", 200, edit="columns-1-up")
    assert moved.context["live"]["preview"].text.startswith("   family_nameexternal_id ")
    editor.submit("selection", **fields_of(moved))

    contract = editor.propose()
    assert [(each.field, each.width, each.pad) for each in contract.columns] == [
        ("family_name", 14, "*"),
        ("external_id", 12, " "),
    ]
    assert contract.file_name == "letters.txt"
    assert "Family name (14 bytes wide, aligned right, padded with “*”)" in editor.approval


def test_widths_from_a_stale_tab_are_not_given_to_other_columns(editor: Editor) -> None:
    stale = editor.read_inputs("file")
    editor.submit("selection", **fields_of(editor.submit("selection", 200, edit="columns-1-up")))

    assert "needs a width" in text_of(editor.submit("file", 400, **stale | FIXED | WIDTHS))


def test_contract_in_another_layout_has_no_widths(editor: Editor) -> None:
    editor.submit("file", **FIXED, **WIDTHS)
    editor.submit("file", layout="workbook")

    assert [column.width for column in editor.propose().columns] == [None, None]


@pytest.mark.parametrize(
    ("terms", "other"),
    [
        (FIXED | WIDTHS, "csv"),
        (FIXED | WIDTHS | {"header": ""}, "workbook"),
        ({"layout": "csv", "delimiter": ";", "encoding": "ascii"}, "workbook"),
    ],
)
def test_terms_of_a_layout_return_with_it(editor: Editor, terms: dict[str, str], other: str) -> None:
    editor.submit("file", **terms)
    before = ContractDraft.objects.get().changes

    editor.submit("file", layout=other)
    editor.submit("selection")
    editor.submit("file", layout=terms["layout"])

    assert ContractDraft.objects.get().changes == before


def test_widths_that_wait_for_their_layout_are_no_change(editor: Editor) -> None:
    editor.submit("file", layout="fixed_width", status=400, **WIDTHS)
    editor.submit("file", layout="csv")

    assert "You have not changed anything." in text_of(editor.user.get(editor.get_url("review")))
    assert editor.read_inputs("file")["widths-1-width"] == "14"


@pytest.mark.parametrize(
    ("entered", "problems"),
    [
        ({"widths-0-width": "", "widths-1-width": ""}, ["a width for “external_id”", "a width for “family_name”"]),
        ({"widths-0-pad": "0", "widths-1-width": "3"}, ["Pad “external_id” with spaces", "“family_name” is wider"]),
        ({"widths-0-width": "0", "widths-1-pad": "ü"}, ["greater than or equal to 1", "one ASCII character"]),
    ],
)
def test_errors_of_widths_come_together_at_their_columns(
    editor: Editor, entered: dict[str, str], problems: list[str]
) -> None:
    page = editor.submit("file", 400, **FIXED | WIDTHS | entered).text

    summary = re.findall(r'<a href="#id_widths-(\d)-\w+">([^<]+)', page)
    assert summary == re.findall(r'class="field-error" id="id_widths-(\d)-\w+_error">([^<]+)', page)
    assert [number for number, _ in summary] == ["0", "1"]
    assert all(problem in message for problem, (_, message) in zip(problems, summary, strict=True))
    assert "Layout:" not in page


def test_workbook_offers_no_pgp_but_never_drops_a_key(editor: Editor) -> None:
    hidden = re.compile(r'id="encryption"\s+hidden')
    assert not hidden.search(editor.user.get(editor.get_url("file")).text)
    assert hidden.search(editor.submit("file", 200, layout="workbook", preview="yes").text)

    refused = editor.submit("file", 400, layout="workbook", pgp_keys=make_ad_platform_terms()["pgp_keys"])

    assert "For PGP, choose another layout." in text_of(refused)
    assert not hidden.search(refused.text)


@pytest.mark.parametrize(
    ("preset", "layout", "name"),
    [("postal-mailing", "workbook", "letters.xlsx"), ("meta-customer-list", "csv", "letters.csv")],
)
def test_preset_leaves_a_valid_layout(editor: Editor, preset: str, layout: str, name: str) -> None:
    editor.submit("file", layout="workbook")
    editor.submit("selection", preset=preset, goto="contract_selection")

    inputs = editor.read_inputs("file")
    assert (inputs["layout"], inputs["file_name"]) == (layout, name)
    assert "no meaning" not in text_of(editor.user.get(editor.get_url("review")))


def test_terms_survive_a_partner_file(tenant: Tenant) -> None:
    column = {"field": "notes", "letter_case": "upper", "width": 9, "align": "right", "pad": "0"}
    order = [{"field": "notes", "descending": True}]
    contract = make_contract(columns=[column], order=order, **FIXED_WIDTH)

    text = format_file("Insurer", contract, [], get_fields(tenant.id))

    written = tomllib.loads(text)["contract"]
    assert (written["layout"], written["columns"], written["order"]) == ("fixed_width", [column], order)
    assert PartnerFile.parse(text).contract == contract
