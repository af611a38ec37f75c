"""A choice that was meant for one file stops no later opt-out unnoticed, and healthy feeds ask nobody."""

import json
from contextlib import suppress
from urllib.parse import urlencode

import pytest
from django.core import mail
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.import_settings import ImportSettings
from exports.imports import earlier_mappings
from exports.models import ContactField, ContactImport, ImportStatus
from tests.support.console.pages import submit_form, text_of
from tests.support.console.query_plans import capture_queries
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, read_values, run_imports
from tests.support.factories import ContractFactory, ImportFactory, SubscriptionFactory
from tests.support.letter_shop import LetterShop
from tests.support.roles import RoleClient
from tests.support.subscriptions import send_all
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HEADER = "external_id,company,Do not mail,birthday"
ONE_ROW = f"{HEADER}\n9,Corrected,No,03/04/1991\n"
WEB_SHOP = "external_id,Orders,Do not mail\n5,7,No\n"
NARROW_SHOP = "external_id,company,Do not mail\n5,Firm,No\n"
"""The CRM's file has all of these columns too."""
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


def upload(user: RoleClient, text: str, mode: str = "merge", name: str = "crm.csv", **mapping: str) -> ContactImport:
    submit_form(user, "/admin/imports/new/", file=SimpleUploadedFile(name, text.encode()), mode=mode)
    return change_mapping(user, run_latest(), **mapping)


def change_mapping(user: RoleClient, record: ContactImport, **mapping: str) -> ContactImport:
    assert submit_form(user, f"/admin/imports/{record.id}/mapping/", **mapping).status_code == 302
    return run_latest()


def confirm(user: RoleClient, record: ContactImport) -> None:
    assert record.status == ImportStatus.WAITING
    submit_form(user, f"/admin/imports/{record.id}/", action="confirm")
    run_imports()
    record.refresh_from_db()
    assert record.status == ImportStatus.COMPLETED


def post(shop: LetterShop, text: str, **query: str) -> ContactImport:
    RoleClient().post(f"/api/v1/imports/?{urlencode(query)}", text, "text/csv", headers=shop.crm.headers)
    return run_latest()


def run_command(shop: LetterShop, text: str, *arguments: str) -> ContactImport:
    with suppress(CommandError):
        import_text(shop.tenant, text, *arguments)
    return run_latest()


def add_runs_of_busy_feed(shop: LetterShop, count: int) -> None:
    settings = ImportSettings(id_column="external_id", columns={"Town": "city"})
    values = {"tenant": shop.tenant, "status": "Completed", "finished_at": timezone.now(), "settings": settings}
    ContactImport.objects.bulk_create(ImportFactory.build_batch(count, **values))


def read_page(user: RoleClient, record: ContactImport) -> str:
    return text_of(user.get(f"/admin/imports/{record.id}/"))


def find_left_out(shop: LetterShop) -> set[int]:
    shop.export()
    (content,) = shop.read_files().values()
    return set(range(PEOPLE)) - set(map(int, content.split()[1:]))


def test_upload_warns_of_what_later_imports_would_inherit(shop: LetterShop, colleague: RoleClient) -> None:
    post(shop, write_crm_file())
    preview = upload(colleague, ONE_ROW)
    assert not preview.risks

    change_mapping(colleague, preview, column_2="", date_order="mdy")

    page = read_page(colleague, preview)
    assert "This mapping changes where “Do not mail” goes and the date format." in page
    assert "contract depends on “Do not mail”" in page


def test_inherited_mapping_holds_exports_until_opt_outs_arrive(shop: LetterShop, colleague: RoleClient) -> None:
    ContactField.objects.update(opt_out_value="", opt_out_purposes=[])  # The contract's condition is enough.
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
    confirm(colleague, post(shop, "external_id,Do not mail\n4,Yes\n"))
    confirm(colleague, post(shop, WEB_SHOP))

    for number in (5, 6):
        post(shop, f"external_id,Do not mail\n{number},Yes\n")
        post(shop, WEB_SHOP)

    assert not ContactImport.objects.exclude(status=ImportStatus.COMPLETED).exists()
    assert find_left_out(shop) == {0, 4, 5, 6}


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

    confirm(colleague, run_command(shop, "external_id,Orders,Do not mail,Voucher\n5,8,No,a\n"))
    again = run_command(shop, "external_id,Orders,Do not mail,Gift\n5,9,No,a\n")

    assert again.status == ImportStatus.COMPLETED
    assert find_left_out(shop) == {0, 5}


def test_unknown_column_is_not_taken_for_a_renamed_opt_out(shop: LetterShop) -> None:
    run_command(shop, "external_id,Do not mail\n5,Yes\n")

    assert run_command(shop, "external_id,Score\n6,10\n").status == ImportStatus.COMPLETED


def test_upload_repairs_the_date_format_of_a_script_unasked(shop: LetterShop, colleague: RoleClient) -> None:
    post(shop, write_crm_file())
    confirm(colleague, upload(colleague, ONE_ROW, date_order="mdy"))

    night = post(shop, f"{HEADER}\n30,New,No,12/31/1990\n")

    assert night.status == ImportStatus.COMPLETED
    assert read_values(shop.tenant, "birthday", normalized=True)["30"] == "1990-12-31"


def test_changed_mapping_does_not_hide_that_a_file_is_cut_short(shop: LetterShop, colleague: RoleClient) -> None:
    import_text(shop.tenant, write_crm_file(people=100), "--full", "--confirm")
    confirm(colleague, upload(colleague, write_crm_file(people=100), mode="full", column_2=""))

    with pytest.raises(CommandError):
        import_text(shop.tenant, write_crm_file(people=85), "--full")

    detail = run_latest().detail
    assert "Is the file complete?" in detail
    assert "“Do not mail” would not be updated" in detail


def test_shop_keeps_its_mapping_after_the_crms_next_import(shop: LetterShop, colleague: RoleClient) -> None:
    confirm(colleague, upload(colleague, NARROW_SHOP, name="shop.csv", column_2=""))
    confirm(colleague, run_command(shop, NARROW_SHOP))
    post(shop, write_crm_file(5))

    assert run_command(shop, NARROW_SHOP).status == ImportStatus.COMPLETED
    assert find_left_out(shop) == {0, 5}


def test_script_is_asked_although_an_upload_has_set_it_up(shop: LetterShop, colleague: RoleClient) -> None:
    confirm(colleague, upload(colleague, NARROW_SHOP, name="shop.csv", column_2=""))
    crm = post(shop, write_crm_file(5))

    page = read_page(colleague, run_command(shop, NARROW_SHOP))

    uploader = ContactImport.objects.get(name="shop.csv").created_by.removeprefix("user:")
    assert f"comes from the upload “shop.csv” by {uploader} on" in page
    assert f"Another kind of file updated it: {crm} by crm (API client) on {crm.created_at:%-d %b %Y %H:%M} UTC" in page
    assert "no longer" not in page


def test_question_names_the_last_such_file_that_filled_the_field(shop: LetterShop, colleague: RoleClient) -> None:
    crm = post(shop, write_crm_file())
    run_command(shop, "external_id,Do not mail\n5,Yes\n")
    run_command(shop, ONE_ROW, "--map=Do not mail=")

    page = read_page(colleague, post(shop, write_crm_file(5)))

    assert "comes from the import “contacts.csv” by the command line" in page
    assert f"used to update the field, last in {crm} by crm (API client)" in page


def test_email_about_the_question_has_one_sentence_as_its_subject(shop: LetterShop) -> None:
    ContactField.objects.filter(key="do_not_mail").update(label="No adv. mail")
    run_command(shop, ONE_ROW, "--map=Do not mail=")
    SubscriptionFactory.create(tenant=shop.tenant, by_email=True)

    post(shop, write_crm_file(5))
    send_all()

    (message,) = mail.outbox
    assert message.subject == "Import needs confirmation: “No adv. mail” would not be updated from this file."


def test_rare_feed_keeps_its_mapping_beside_a_busy_one(shop: LetterShop) -> None:
    run_command(shop, "external_id,Opt out\n5,Yes\n", "--map=Opt out=do_not_mail")
    add_runs_of_busy_feed(shop, 96)

    run_command(shop, "external_id,Opt out\n6,Yes\n")

    assert find_left_out(shop) == {0, 5, 6}


def test_history_is_limited_but_keeps_what_a_person_has_decided(
    shop: LetterShop, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(earlier_mappings, "MAX_SHARED_IMPORTS", 3)
    run_command(shop, "external_id,Custom 7\n5,a\n", "--map=Custom 7=notes")
    add_runs_of_busy_feed(shop, 3)

    assert run_command(shop, "external_id,Custom 7\n5,b\n").ignored_columns == ["Custom 7"]
    run_command(shop, f"{HEADER}\n30,New,No,01/02/1990\n")
    assert read_values(shop.tenant, "birthday", normalized=True)["30"] == "1990-02-01"


def test_history_is_read_once_for_each_run_or_page(colleague: RoleClient) -> None:
    with capture_queries(*ALIASES) as queries:
        confirm(colleague, upload(colleague, ONE_ROW))

    # The upload, the mapping page and its submission, two previews, and the import itself.
    assert len([query for query in queries if "UNION" in query.text and "ignored_columns" in query.text]) == 6


def test_file_of_only_a_stale_column_waits_once(shop: LetterShop, colleague: RoleClient) -> None:
    stale = "external_id,Do not mail\n5,No\n"
    run_command(shop, WEB_SHOP, "--map=Do not mail=")
    crm = post(shop, write_crm_file(5))

    with pytest.raises(CommandError, match="would wait"):
        import_text(shop.tenant, stale, "--check")
    first = run_command(shop, stale)
    assert "change the mapping of that column to “No field”" in read_page(colleague, first)
    assert f"That mapping comes from {crm}" in first.detail
    confirm(colleague, change_mapping(colleague, first, column_1=""))
    post(shop, write_crm_file(5, 6))
    import_text(shop.tenant, stale, "--check")
    import_text(shop.tenant, stale)

    assert find_left_out(shop) == {0, 5, 6}


def test_narrower_feed_keeps_its_date_format(shop: LetterShop) -> None:
    run_command(shop, "external_id,birthday\n30,12/31/1990\n", "--date-order=mdy")
    post(shop, write_crm_file())

    run_command(shop, "birthday,external_id\n01/02/1990,31\n")

    assert read_values(shop.tenant, "birthday", normalized=True)["31"] == "1990-01-02"


def test_narrower_weekly_upload_warns_only_the_first_time(shop: LetterShop, colleague: RoleClient) -> None:
    first = upload(colleague, "external_id,company\n5,Moved\n")
    assert "are missing" in first.detail
    confirm(colleague, first)
    post(shop, write_crm_file())

    assert not upload(colleague, "external_id,company\n6,Moved\n").risks


def test_older_narrow_header_does_not_hide_a_renamed_opt_out(shop: LetterShop, colleague: RoleClient) -> None:
    import_text(shop.tenant, "external_id,company\n5,Firm\n")
    import_text(shop.tenant, "external_id,company,Do not mail\n5,Firm,No\n")

    assert "are missing: Do not mail" in upload(colleague, "external_id,company,Mail block\n5,Firm,Yes\n").detail


def test_question_names_both_fields_of_a_shared_heading(shop: LetterShop) -> None:
    newsletter = "external_id,Issue,Do not mail\n5,7,No\n"
    import_text(shop.tenant, newsletter, "--map=Do not mail=no_email:boolean")
    ContactField.objects.filter(key="no_email").update(label="No email")

    assert "belongs in “No email”, import anyway" in run_command(shop, newsletter).detail


def test_header_with_a_dial_code_keeps_its_format(shop: LetterShop, colleague: RoleClient) -> None:
    header = "external_id,birthday,Dial code,phone"
    import_text(shop.tenant, f"{header}\n30,12/31/1990,+49,30 1234567\n", "--date-order=mdy")
    import_text(shop.tenant, f"{header},Batch\n31,31/12/1990,+49,30 1234568,a\n", "--date-order=dmy")

    text = f"{header}\n32,01/02/1990,+49,30 1234569\n"
    import_text(shop.tenant, text)

    assert read_values(shop.tenant, "birthday", normalized=True)["32"] == "1990-01-02"
    assert read_values(shop.tenant, "phone", normalized=True)["32"] == "+49301234569"
    assert "changes the date format" in upload(colleague, text, date_order="dmy").detail


def test_confirmation_of_one_file_is_no_answer_for_later_ones(shop: LetterShop) -> None:
    import_text(shop.tenant, ONE_ROW, "--map=Do not mail=", "--confirm")

    assert run_command(shop, write_crm_file(5)).status == ImportStatus.WAITING


def test_upload_repairs_a_script_that_ran_during_its_preview(shop: LetterShop, colleague: RoleClient) -> None:
    preview = upload(colleague, "external_id,Blocked\n5,No\n", column_1="do_not_mail")
    import_text(shop.tenant, "external_id,Blocked\n5,No\n")
    confirm(colleague, preview)

    import_text(shop.tenant, "external_id,Blocked\n5,Yes\n")

    assert find_left_out(shop) == {0, 5}


def test_marked_opt_out_is_asked_about_even_without_a_condition(shop: LetterShop) -> None:
    terms = {"columns": ["external_id"]}
    ContractFactory.create(destination=shop.destination, account=shop.account, active=True, terms=terms)
    import_text(shop.tenant, ONE_ROW, "--map=Do not mail=")

    assert post(shop, write_crm_file(5)).status == ImportStatus.WAITING
    ContactField.objects.update(opt_out_value="", opt_out_purposes=[])
    assert post(shop, write_crm_file(5)).status == ImportStatus.COMPLETED


def test_old_answer_does_not_cover_a_second_freeze(shop: LetterShop, colleague: RoleClient) -> None:
    import_text(shop.tenant, ONE_ROW, "--map=Do not mail=")
    confirm(colleague, post(shop, write_crm_file(5)))
    import_text(shop.tenant, ONE_ROW, "--map=Do not mail=do_not_mail")
    assert post(shop, write_crm_file(5)).status == ImportStatus.COMPLETED

    import_text(shop.tenant, ONE_ROW, "--map=Do not mail=")

    assert post(shop, write_crm_file(5, 6)).status == ImportStatus.WAITING
