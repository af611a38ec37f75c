"""Tests for the console pages that import contacts, manage contact fields and find contacts."""

from datetime import date, timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from exports.contacts.fields import get_fields
from exports.models import AuditEntry, Contact, ContactImport, ContactImportChunk, Tenant
from tests.support import samples
from tests.support.console.pages import fields_of, markup_of, sign_in_as, submit_form, text_of
from tests.support.contacts import delete, import_text, preview_and_confirm, queue, read_values, run_imports
from tests.support.contracts import make_contract
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFactory,
    ContractFactory,
    ImportFactory,
    SyncFactory,
    TenantFactory,
)
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

CRM_FILE = """Nr;E-Mail;Land;Geburtstag;Opt Out;Salary
1;zoe@example.org;Deutschland;05.06.2007;FALSE;10
2;n/a;Germany;05.06.07;TRUE;20
"""


def upload(web_client: RoleClient, content: str, mode: str = "merge") -> str:
    """Upload a file and return the URL of its import."""
    file = SimpleUploadedFile("crm.csv", content.encode())
    response = web_client.post("/admin/imports/new/", {"file": file, "mode": mode})
    assert response.status_code == 302, text_of(response)
    return response["Location"].removesuffix("mapping/")


def use_in_contract(tenant: Tenant, key: str) -> None:
    ContractFactory.create(destination__tenant=tenant, terms=make_contract(columns=[key]).model_dump(mode="json"))


def test_import_suggests_a_date_format_for_unambiguous_dates(manager: RoleClient) -> None:
    def suggest(first: str, second: str) -> str:
        url = upload(manager, f"id,birthday\n1,{first}\n2,{second}\n")
        return str(fields_of(manager.get(f"{url}mapping/"))["date_order"])

    assert suggest("17.05.1980", "01.02.1990") == "dmy"
    assert suggest("05/17/1980", "1990-02-01") == "mdy"
    assert suggest("05/06/1980", "01/02/1990") == "ymd"
    assert suggest("17/05/1980", "05/17/1990") == "ymd"


def test_column_mapping_recognizes_abbreviated_german_headers(manager: RoleClient) -> None:
    url = upload(manager, "Kundennr.;Notiz\nK-1;Stammkunde\n")
    suggested = fields_of(manager.get(f"{url}mapping/"))
    assert (suggested["id_column"], suggested["column_1"]) == ("Kundennr.", "notes")


def test_column_mapping_recognizes_british_headers(manager: RoleClient) -> None:
    url = upload(manager, "id,Address 1,Home Tel,Hotel\n1,4 Elm Row,01904 620000,Room 12\n")
    suggested = fields_of(manager.get(f"{url}mapping/"))
    assert [suggested[f"column_{n}"] for n in (1, 2, 3)] == ["street", "new:phone", "new:text"]


def test_column_that_is_chosen_as_the_id_does_not_also_become_a_field(manager: RoleClient, tenant: Tenant) -> None:
    before = get_fields(tenant.id).keys()

    preview_and_confirm(manager, upload(manager, "Client No,Town,Pet\n007,York,Rex\n"), id_column="Client No")

    assert get_fields(tenant.id).keys() - before == {"pet"}
    assert read_values(tenant, "pet") == {"007": "Rex"}


@pytest.mark.parametrize(
    ("text", "country", "problem"),
    [
        ("01904 620000", "", "needs a country code, or a default country in the mapping"),
        ("01904 620000 / 01904 620001", "GB", "has several phone numbers"),
        ("00000 000000", "GB", "is not a phone number"),
    ],
)
def test_preview_says_why_a_phone_number_is_invalid(manager: RoleClient, text: str, country: str, problem: str) -> None:
    url = upload(manager, f"id,phone\n1,{text}\n")
    submit_form(manager, f"{url}mapping/", default_country=country)
    run_imports()

    assert f"“{text}” {problem}" in text_of(manager.get(url))


def test_uploaded_file_is_imported_only_after_confirmation(manager: RoleClient, tenant: Tenant) -> None:
    url = upload(manager, CRM_FILE)
    suggested = fields_of(manager.get(f"{url}mapping/"))
    assert [suggested[f"column_{n}"] for n in range(1, 6)] == [
        "email",
        "country",
        "birthday",
        "new:boolean:true",
        "new:number",
    ]
    assert "Several columns" in text_of(submit_form(manager, f"{url}mapping/", id_column="Nr", column_5="country"))

    submit_form(manager, f"{url}mapping/", id_column="Nr", date_order="dmy", column_0="", column_5="")
    run_imports()

    preview = text_of(manager.get(url))
    assert "line 3: “n/a” is not an email address" in preview
    assert "Salary Ignored" in preview
    assert not Contact.objects.exists()
    assert "opt_out" not in get_fields(tenant.id)

    submit_form(manager, url, action="confirm")
    run_imports()
    assert read_values(tenant, "opt_out", normalized=True) == {"1": "false", "2": "true"}

    second = CRM_FILE.splitlines()[0] + "\n1;zoe@example.org;DE;06.05.2007;yes;10\n"
    url = upload(manager, second, "full")
    run_imports()
    submit_form(manager, url, action="confirm")
    run_imports()
    assert read_values(tenant, "birthday", normalized=True) == {"1": "2007-05-06"}
    assert "salary" not in get_fields(tenant.id)
    assert "crm.csv Completed Upload 0 1 1 0 0" in text_of(manager.get("/admin/imports/"))


def test_own_preview_needs_attention_only_once_it_is_left_for_an_hour(manager: RoleClient, tenant: Tenant) -> None:
    colleague = sign_in_as("Contact managers", tenant)
    url = upload(manager, "id,x\n1,a\n")
    submit_form(manager, f"{url}mapping/", column_1="notes")
    run_imports()
    set_heartbeats(*ALL_COMPONENTS)

    own_page = manager.get("/admin/attention/")
    assert ("Import waiting" in text_of(own_page), own_page.context["attention_count"]) == (False, "")
    assert "Import waiting" in text_of(colleague.get("/admin/attention/"))

    ContactImport.objects.update(created_at=timezone.now() - timedelta(minutes=61))

    assert "Import waiting" in text_of(manager.get("/admin/attention/"))


def test_cannot_confirm_an_import_with_an_outdated_preview(manager: RoleClient) -> None:
    url = upload(manager, "id,x\n1,a\n")
    submit_form(manager, f"{url}mapping/", column_1="notes")
    run_imports()
    stale_page = fields_of(manager.get(url))
    submit_form(manager, f"{url}mapping/", column_1="city")
    run_imports()

    assert "Nothing was done" in text_of(manager.post(url, stale_page | {"action": "confirm"}, follow=True))

    submit_form(manager, url, action="cancel")
    assert (ContactImport.objects.get().status, ContactImportChunk.objects.count()) == ("Canceled", 0)
    shown = text_of(manager.get(url))
    assert "Cancelled Cancelled by " in shown
    assert "user:" not in shown
    assert manager.get(f"{url}mapping/")["Location"] == url


def test_overview_shows_a_failed_import_until_it_is_dismissed(manager: RoleClient, tenant: Tenant) -> None:
    set_heartbeats(*ALL_COMPONENTS)
    record = queue(tenant, "id,notes\n1,a\n1,b\n")
    run_imports()
    assert "Line 3 repeats the ID" in text_of(manager.get("/admin/"))

    submit_form(manager, f"/admin/imports/{record.id}/", action="dismiss")

    assert "Line 3" not in text_of(manager.get("/admin/"))


def test_overview_shows_repeated_ids_until_the_import_is_cancelled(manager: RoleClient, tenant: Tenant) -> None:
    colleague = sign_in_as("Contact managers", tenant)
    set_heartbeats(*ALL_COMPONENTS)
    url = upload(manager, "id,notes\n1,a\n1,b\n")
    submit_form(manager, f"{url}mapping/")
    run_imports()
    assert "Line 3 repeats the ID" in text_of(colleague.get("/admin/"))

    submit_form(manager, url, action="cancel")

    assert "Line 3" not in text_of(colleague.get("/admin/"))


def test_field_can_be_redefined_until_a_contract_uses_it(manager: RoleClient, tenant: Tenant) -> None:
    for key, status in [("joined", 302), ("joined", 400), ("external_id", 400), ("No Key", 400)]:
        assert submit_form(manager, "/admin/fields/new/", label="Joined", key=key).status_code == status
    content = "id,joined\n1,05.06.2007\n2,\n"
    import_text(tenant, content)
    url = f"/admin/fields/{get_fields(tenant.id)['joined'].id}/"

    preview = submit_form(manager, url, key="since", label="Since", type="date", date_order="dmy").url
    run_imports()
    assert get_fields(tenant.id)["since"].type == "text"
    submit_form(manager, preview, action="confirm")
    run_imports()

    assert read_values(tenant, "since", normalized=True) == {"1": "2007-06-05", "2": None}
    assert "joined -> since" in import_text(tenant, content)

    submit_form(manager, url, type="number")
    use_in_contract(tenant, "since")
    run_imports()
    submit_form(manager, url, key="other", type="text", label="Member since")
    field = get_fields(tenant.id)["since"]
    assert (field.type, field.label) == ("date", "Member since")
    assert "is used by contracts" in ContactImport.objects.latest("created_at").detail


def test_deleting_a_field_removes_its_values_permanently(manager: RoleClient, tenant: Tenant) -> None:
    content = "id,city,nickname\n1,Bonn,bunny\n2,Ulm,\n"
    import_text(tenant, content, "--full", "--add-fields")

    preview = submit_form(manager, f"/admin/fields/{get_fields(tenant.id)['nickname'].id}/delete/").url
    run_imports()
    assert read_values(tenant, "nickname") == {"1": "bunny", "2": None}
    submit_form(manager, preview, action="confirm")
    run_imports()

    assert "nickname" not in get_fields(tenant.id)
    assert "bunny" not in str([*Contact.all_objects.values(), *ContactImport.objects.values()])
    assert read_values(tenant, "city") == {"1": "Bonn", "2": "Ulm"}
    assert "Ignored columns: nickname" in import_text(tenant, content, "--full", "--add-fields")


def test_cannot_delete_a_field_that_is_in_use(manager: RoleClient, tenant: Tenant) -> None:
    import_text(tenant, "id,city\n1,Bonn\n")
    url = f"/admin/fields/{get_fields(tenant.id)['city'].id}/delete/"
    preview = submit_form(manager, url).url
    run_imports()

    use_in_contract(tenant, "city")
    submit_form(manager, preview, action="confirm")
    run_imports()

    assert "is used by contracts" in text_of(manager.get(preview))
    assert "is used by contracts" in text_of(submit_form(manager, url))
    assert read_values(tenant, "city") == {"1": "Bonn"}


def test_upload_is_rejected_if_the_file_has_no_header_row(manager: RoleClient) -> None:
    for content in (b"a,zoe@example.org\nb,ann@example.org\n", b"C-9,Zoe,Tann\nC-10,Ann,Lee\n"):
        response = manager.post(
            "/admin/imports/new/", {"file": SimpleUploadedFile("crm.csv", content), "mode": "merge"}
        )
        assert "Line 1 looks like a contact" in text_of(response)

    assert not ContactImport.objects.exists()


def test_contact_search_finds_matches_only_within_the_tenant(manager: RoleClient, tenant: Tenant) -> None:
    def search(text: str) -> list[int]:
        return [contact.id for contact, *_ in manager.post("/admin/contacts/", {"q": text}).context["rows"]]

    values = {"given_name": "Zoë", "family_name": "Müller-Weiß", "phone": "+49301234567", "email": "o'b@müller.de"}
    ContactFactory.create(external_id="C-1", **values)
    ContactFactory.create(tenant=tenant, external_id="C-2", given_name="Zoë")
    contact = ContactFactory.create(tenant=tenant, external_id="C-1", **values)

    for text in ("C-1", "zoe mull", "WEISS", "O'B@MÜLLER.DE", "o'b@m", "+49 (0)30 123"):
        assert search(text) == [contact.id], text
    for text in ("nobody", "!&|", "a\\@'b:*\\"):
        assert search(text) == [], text
    delete(tenant, "C-1")
    assert [search(text) for text in ("weiss", "C-1", "o'b@müller.de")] == [[], [contact.id], [contact.id]]
    assert "This contact was deleted" in text_of(manager.get(f"/admin/contacts/{contact.id}/"))


def test_contact_list_is_paginated(manager: RoleClient, tenant: Tenant) -> None:
    import_text(tenant, "id\n" + "".join(f"ü_/~ {number:02}\n" for number in range(51)))

    cursor = manager.get("/admin/contacts/").context["page"].next_cursor

    assert [str(row[0]) for row in manager.get("/admin/contacts/", {"at": cursor}).context["rows"]] == ["ü_/~ 50"]


def test_viewing_contacts_is_audited_without_their_values(
    manager: RoleClient, tenant: Tenant, caplog: pytest.LogCaptureFixture
) -> None:
    contact = ContactFactory.create(tenant=tenant, email="zoe@example.org", country="Germany", birthday="soon")
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=["read_contacts"])

    with caplog.at_level("INFO"):
        assert "zoe@example.org" in text_of(manager.get("/admin/contacts/"))
        manager.post("/admin/contacts/", {"q": "zoe@example.org"})
        page = text_of(manager.get(f"/admin/contacts/{contact.id}/"))
        RoleClient().get(f"/api/v1/contacts/{contact.external_id}/", headers=crm.headers)

    assert "Germany → DE" in page
    assert "soon Invalid" in page
    assert list(AuditEntry.objects.filter(tenant=tenant).order_by("id").values_list("actor", "action", "detail")) == [
        ("user:ann", "Listed contacts", f"Contact numbers: {contact.id}"),
        ("user:ann", "Searched contacts", f"Contact numbers: {contact.id}"),
        ("user:ann", "Viewed contact", f"Contact number: {contact.id}"),
        (f"client:{crm.name}", "Viewed contact", f"Contact number: {contact.id}"),
    ]
    assert "zoe" not in str(list(AuditEntry.objects.values()))
    assert "zoe" not in str([vars(each) for each in caplog.records])


def test_contacts_are_titled_by_name_and_counted(manager: RoleClient, tenant: Tenant) -> None:
    named = ContactFactory.create(tenant=tenant, external_id="C-1", given_name="Ada", family_name="Marsh")
    assert "Contacts 1 in total" in text_of(manager.get("/admin/contacts/"))
    nameless = ContactFactory.create(tenant=tenant, external_id="C-2")

    listed = manager.get("/admin/contacts/")

    assert "Contacts 2 in total" in text_of(listed)
    for contact, title in ((named, "Ada Marsh"), (nameless, "C-2")):
        assert f'/{contact.id}/">{title}</a>' in listed.content.decode()
        assert f"<h1>{title}</h1>" in markup_of(manager.get(f"/admin/contacts/{contact.id}/"))


def test_contact_pages_reject_unauthorized_users(manager: RoleClient) -> None:
    other = TenantFactory.create()
    administrator = sign_in_as("Export administrators", other)
    record = ImportFactory.create(tenant=other, name="theirs")
    sync = SyncFactory.create(tenant=other, name="theirs")
    contact_url = f"/admin/contacts/{ContactFactory.create(tenant=other).id}/"
    forms = [
        *(f"/admin/fields/{get_fields(other.id)['city'].id}/{page}" for page in ("", "delete/")),
        *(f"/admin/imports/{record.id}/{page}" for page in ("", "mapping/")),
        *(f"/admin/imports/syncs/{sync.id}/{page}" for page in ("", "run/", "delete/")),
    ]

    for url in forms:
        assert [web_client.post(url, {"action": "cancel"}).status_code for web_client in (manager, administrator)] == [
            404,
            403,
        ]
    for url in (contact_url, f"/admin/imports/{record.id}/"):
        assert manager.get(url).status_code == 404
    for url in (
        contact_url,
        "/admin/contacts/",
        "/admin/fields/new/",
        "/admin/imports/new/",
        "/admin/imports/syncs/new/",
    ):
        assert administrator.get(url).status_code == 403
    assert "theirs" not in text_of(manager.get("/admin/imports/")) + text_of(manager.get("/admin/"))
    assert "zoe@" not in text_of(administrator.get(f"/admin/imports/{record.id}/"))


@pytest.mark.soak_except("full-full")
@pytest.mark.parametrize(("first_mode", "mode"), [("full", "full"), ("merge", "full"), ("merge", "merge")])
def test_preview_warns_if_a_previously_imported_column_is_missing(
    manager: RoleClient, tenant: Tenant, first_mode: str, mode: str
) -> None:
    warning = "Columns of the previous import are missing: Consent. Their fields will keep their old values."
    preview_and_confirm(manager, upload(manager, "id,city,Consent\n1,Bonn,yes\n", first_mode))
    url = upload(manager, "id,city,Postal consent\n1,Bonn,no\n", mode)

    submit_form(manager, f"{url}mapping/")
    run_imports()
    assert warning in text_of(manager.get(url))

    submit_form(manager, f"{url}mapping/", column_2="consent")
    run_imports()
    assert "are missing" not in text_of(manager.get(url))
    submit_form(manager, url, action="confirm")
    run_imports()
    assert read_values(tenant, "consent") == {"1": "no"}

    preview_and_confirm(manager, upload(manager, "id,city\n1,Ulm\n", mode))
    assert read_values(tenant, "city") == {"1": "Ulm"}, "the warning does not prevent the import"


def test_uploaded_workbook_is_mapped_previewed_and_imported(manager: RoleClient, tenant: Tenant) -> None:
    content = samples.xlsx_file([["ID", "Birthday", "Score"], [1, date(2007, 6, 5), 1.5]])
    response = manager.post("/admin/imports/new/", {"file": SimpleUploadedFile("crm.xlsx", content), "mode": "merge"})
    run_imports()

    preview_and_confirm(manager, response["Location"], decimal_separator=",")

    assert [read_values(tenant, key, normalized=True)["1"] for key in ("birthday", "score")] == ["2007-06-05", "1.5"]


def test_preview_offers_its_problem_rows_their_fix_and_the_contacts_to_delete(
    manager: RoleClient, tenant: Tenant
) -> None:
    ContactFactory.create(tenant=tenant, external_id="gone")
    rows = "".join(f"{n},{'(202) 555-0101' if n % 2 else ''},no,{n}0\n" for n in range(300))
    url = upload(manager, f"id,phone,OptOutShare,Salary\n{rows},=1+1,no,5\n300,,no,1\n", "full")
    submit_form(manager, f"{url}mapping/", column_3="")
    run_imports()

    page = manager.get(url)
    download = manager.get(f"{url}problem-rows/").content.decode("utf-8-sig").splitlines()

    assert "OptOutShare OptOutShare New" in text_of(page)
    assert "Contacts that would be deleted · they are not in the file gone" in text_of(page)
    assert "Choose a default country · lines 3, 5, 7, 9, 11 and more" in text_of(page)
    assert download == [
        "Line,Problem,id,phone,OptOutShare",
        *(f"{n + 2},Invalid in phone.,{n},(202) 555-0101,no" for n in range(1, 300, 2)),
        "302,Unreadable: the ID is missing or malformed.,,'=1+1,no",
        ',"Not in the file, so the contact would be deleted.",gone,,',
    ]
    assert AuditEntry.objects.filter(action="Downloaded problem rows").count() == 1
    viewer = sign_in_as("Export viewers", tenant)
    assert viewer.get(f"{url}problem-rows/").status_code == 403
    assert "gone" not in text_of(viewer.get(url))
    submit_form(manager, url, action="cancel")
    assert "This import has ended, so its file has been deleted" in text_of(manager.get(f"{url}problem-rows/"))


@pytest.mark.parametrize(
    ("content", "suggested"),
    [
        ("Zip Code,Store No,CustNo\n10115,1,C-7\n20457,1,C-9\n", "CustNo"),
        ("Cell Number,Member No\n2025550101,17\n2025550102,18\n", "Member No"),
        ("Joined,Score\n2026-01-02,1\n2026-01-03,2\n", ""),
    ],
)
def test_id_column_is_suggested_from_unique_values(manager: RoleClient, content: str, suggested: str) -> None:
    assert fields_of(manager.get(f"{upload(manager, content)}mapping/"))["id_column"] == suggested


def test_repeated_ids_are_counted_and_lead_back_to_the_mapping(manager: RoleClient, tenant: Tenant) -> None:
    url = upload(manager, "id,email\n" + "".join(f"{n // 3},p{n}@example.org\n" for n in range(6)))
    submit_form(manager, f"{url}mapping/")
    run_imports()

    assert "Map columns" in text_of(manager.get(url))
    text = text_of(manager.get(f"{url}mapping/"))
    assert "4 rows repeat the ID of another row with different values: lines 3\N{EN DASH}4, 6\N{EN DASH}7." in text
    preview_and_confirm(manager, url, id_column="email", column_0="")

    assert len(read_values(tenant, "email")) == 6
