"""A choice that was meant for one file stops no later opt-out unnoticed, and healthy feeds ask nobody."""

import json
from contextlib import suppress
from urllib.parse import urlencode

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from config.dev.partner import PartnerAccount
from exports.models import ContactField, ContactImport, ImportStatus
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, read_values, run_imports
from tests.support.letter_shop import LetterShop
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HEADER = "external_id,company,Do not mail,birthday"
ONE_ROW = f"{HEADER}\n9,Corrected,No,03/04/1991\n"
WEB_SHOP = "external_id,Orders,Do not mail\n5,7,No\n"
PEOPLE = 20


def write_crm_file(*opted_out: int, people: int = PEOPLE) -> str:
    rows = [f"{number},Firm,{'Yes' if number in {0, *opted_out} else 'No'},03/04/1991" for number in range(people)]
    return "\n".join([HEADER, *rows, ""])


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    condition = {"field": "do_not_mail", "values": ["no"]}
    return LetterShop(partner, local_worker, {}, columns=["external_id"], filters=[condition])


@pytest.fixture(autouse=True)
def colleague(shop: LetterShop) -> RoleClient:
    """Return a contact manager who has set up the CRM's mapping with an upload."""
    user = shop.sign_in_as("Contact managers")
    confirm(user, upload(user, write_crm_file(), date_order="dmy"))
    return user


def run_latest() -> ContactImport:
    run_imports()
    return ContactImport.objects.latest("created_at")


def upload(user: RoleClient, text: str, mode: str = "merge", **mapping: str) -> ContactImport:
    submit_form(user, "/admin/imports/new/", file=SimpleUploadedFile("crm.csv", text.encode()), mode=mode)
    return change_mapping(user, run_latest(), **mapping)


def change_mapping(user: RoleClient, record: ContactImport, **mapping: str) -> ContactImport:
    assert submit_form(user, f"/admin/imports/{record.id}/mapping/", **mapping).status_code == 302
    return run_latest()


def confirm(user: RoleClient, record: ContactImport) -> None:
    submit_form(user, f"/admin/imports/{record.id}/", action="confirm")
    assert run_latest().status == ImportStatus.COMPLETED


def post(shop: LetterShop, text: str, **query: str) -> ContactImport:
    RoleClient().post(f"/api/v1/imports/?{urlencode(query)}", text, "text/csv", headers=shop.crm.headers)
    return run_latest()


def run_command(shop: LetterShop, text: str) -> ContactImport:
    with suppress(CommandError):
        import_text(shop.tenant, text)
    return run_latest()


def find_left_out(shop: LetterShop) -> set[int]:
    shop.export()
    (content,) = shop.read_files().values()
    return set(range(PEOPLE)) - set(map(int, content.split()[1:]))


def test_upload_warns_of_what_later_imports_would_inherit(shop: LetterShop, colleague: RoleClient) -> None:
    post(shop, write_crm_file())
    preview = upload(colleague, ONE_ROW)
    assert not preview.risks

    change_mapping(colleague, preview, column_2="", date_order="mdy")

    page = text_of(colleague.get(f"/admin/imports/{preview.id}/"))
    assert "This mapping changes where “Do not mail” goes and the date format." in page
    assert "contract depends on “Do not mail”" in page


def test_inherited_mapping_holds_exports_until_opt_outs_arrive(shop: LetterShop, colleague: RoleClient) -> None:
    ContactField.objects.update(opt_out_value="")  # The contract's condition is enough.
    confirm(colleague, upload(colleague, ONE_ROW, column_2=""))

    night = post(shop, write_crm_file(5))
    shop.export()
    assert (night.status, shop.read_files()) == (ImportStatus.WAITING, {})
    assert "If this file has the current values, change the mapping" in night.detail

    confirm(colleague, change_mapping(colleague, night, column_2="do_not_mail"))
    post(shop, write_crm_file(5, 6))
    assert find_left_out(shop) == {0, 5, 6}


def test_each_sender_is_asked_once_about_a_dropped_opt_out(shop: LetterShop, colleague: RoleClient) -> None:
    confirm(colleague, upload(colleague, ONE_ROW, column_2=""))

    for send in (post, run_command):
        first = send(shop, write_crm_file(5))
        assert first.status == ImportStatus.WAITING
        confirm(colleague, first)
        assert send(shop, write_crm_file(6)).status == ImportStatus.COMPLETED


def test_script_that_names_its_column_is_not_asked(shop: LetterShop) -> None:
    post(shop, write_crm_file(5), columns=json.dumps({"Do not mail": ""}))
    post(shop, write_crm_file(6), columns=json.dumps({"Do not mail": "do_not_mail"}))

    assert not ContactImport.objects.exclude(status=ImportStatus.COMPLETED).exists()
    assert find_left_out(shop) == {0, 6}


def test_feed_of_opt_outs_works_beside_one_that_ignores_them(shop: LetterShop, colleague: RoleClient) -> None:
    confirm(colleague, upload(colleague, WEB_SHOP, column_2=""))

    for number in (5, 6):
        post(shop, f"external_id,Do not mail\n{number},Yes\n")
        post(shop, WEB_SHOP)

    assert not ContactImport.objects.exclude(status=ImportStatus.COMPLETED).exists()
    assert find_left_out(shop) == {0, 5, 6}


def test_feed_that_already_imports_nothing_waits(shop: LetterShop) -> None:
    post(shop, "external_id,Do not mail\n5,Yes\n", columns=json.dumps({"Do not mail": ""}))

    assert post(shop, "external_id,Do not mail\n6,Yes\n").status == ImportStatus.WAITING


def test_full_import_does_not_call_an_ignored_column_missing(shop: LetterShop) -> None:
    post(shop, write_crm_file(), mode="full")
    import_text(shop.tenant, ONE_ROW, "--map=Do not mail=")

    night = post(shop, write_crm_file(5), mode="full")

    assert night.holds_exports
    assert "no longer mapped as in the previous full import: Do not mail" in night.detail
    assert "Unless another source fills these fields" in night.detail


def test_stale_column_stays_ignored_when_its_feed_gains_a_column(shop: LetterShop, colleague: RoleClient) -> None:
    confirm(colleague, upload(colleague, WEB_SHOP, column_2=""))
    post(shop, write_crm_file(5))

    run_command(shop, "external_id,Orders,Do not mail,Voucher\n5,8,No,a\n")

    assert find_left_out(shop) == {0, 5}


def test_unknown_column_is_not_taken_for_a_renamed_opt_out(shop: LetterShop) -> None:
    run_command(shop, "external_id,Do not mail\n5,Yes\n")

    assert run_command(shop, "external_id,Score\n6,10\n").status == ImportStatus.COMPLETED


def test_upload_repairs_the_date_format_of_a_script(shop: LetterShop, colleague: RoleClient) -> None:
    post(shop, write_crm_file())
    confirm(colleague, upload(colleague, ONE_ROW, date_order="mdy"))

    post(shop, f"{HEADER}\n30,New,No,12/31/1990\n")

    assert read_values(shop.tenant, "birthday", normalized=True)["30"] == "1990-12-31"


def test_changed_mapping_does_not_hide_that_a_file_is_cut_short(shop: LetterShop, colleague: RoleClient) -> None:
    import_text(shop.tenant, write_crm_file(people=100), "--full", "--confirm")
    confirm(colleague, upload(colleague, write_crm_file(people=100), mode="full", column_2=""))

    with pytest.raises(CommandError):
        import_text(shop.tenant, write_crm_file(people=85), "--full")

    detail = run_latest().detail
    assert "Is the file complete?" in detail
    assert "“Do not mail” would not be updated" in detail
