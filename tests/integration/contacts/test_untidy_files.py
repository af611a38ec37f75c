"""An untidy file that has only one reading gives the same contacts as its clean form."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from config.dev.partner import PartnerAccount
from exports.contacts.fields import get_fields
from exports.models import ContactField, ContactImport, PrivacyRequest, Tenant
from tests.support import samples
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, read_values, run_imports, upload_text
from tests.support.factories import ContactFieldFactory, ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HEADER = "Contact ID,Last name,Do not mail\n"
UNTIDY = {
    "header twice": f'{HEADER}1,Adler,No\n{HEADER}2,"Berg, Jr.",Yes\n',
    "joined files": f'\ufeff{HEADER}1,Adler,No\n\ufeff{HEADER}2,"Berg, Jr.",Yes\n',
    "header in capitals": f'{HEADER}1,Adler,No\n{HEADER.upper()}2,"Berg, Jr.",Yes\n',
    "space after comma": 'Contact ID, Last name, Do not mail\n1, Adler, No\n2, "Berg, Jr.", Yes\n',
    "space only in rows": f'{HEADER}1, Adler, No\n2, "Berg, Jr.", Yes\n',
    "space before quotes": '"Contact ID", "Last name", "Do not mail"\n"1", "Adler", "No"\n"2", "Berg, Jr.", "Yes"\n',
    "aligned columns": "Contact ID | Last name | Do not mail\n1          | Adler     | No\n2 | Berg, Jr. | Yes\n",
}


@pytest.mark.soak_except("joined files", "space after comma", "aligned columns")
@pytest.mark.parametrize("name", UNTIDY)
def test_untidy_file_gives_the_values_of_its_clean_form(tenant: Tenant, name: str) -> None:
    import_text(tenant, UNTIDY[name], "--add-fields")

    assert read_values(tenant, "family_name") == {"1": "Adler", "2": "Berg, Jr."}
    assert read_values(tenant, "do_not_mail", normalized=True) == {"1": "false", "2": "true"}


@pytest.mark.parametrize("arguments", [("import_objections",), ("import_list", "--list=Stop")])
def test_repeated_header_is_listed_and_names_nobody(tenant: Tenant, arguments: tuple[str, ...]) -> None:
    ListFactory.create(tenant=tenant, name="Stop", kind="id")
    command, *options = arguments

    output = import_text(tenant, "external_id\nann\nexternal_id\nbo\n", *options, command=command)

    assert "Line 3: Skipped: it repeats the header." in output
    assert ContactImport.objects.get().added == 2


@pytest.mark.parametrize("second", ["id,notes,city\n2,b,Bonn", "City,id,notes\nBonn,2,b"])
def test_second_header_with_other_columns_is_refused(tenant: Tenant, second: str) -> None:
    with pytest.raises(CommandError, match="Line 3 is a second header"):
        import_text(tenant, f"id,city,notes\n1,Ulm,a\n{second}\n")


@pytest.mark.parametrize("command", ["import_contacts", "import_objections"])
def test_rows_in_quotation_marks_are_one_column(tenant: Tenant, command: str) -> None:
    with pytest.raises(CommandError, match="The file has one column"):
        import_text(tenant, '"Contact ID,Name"\n"1,Ann Adler"\n', command=command)


def test_preview_names_garbled_lines(manager: RoleClient) -> None:
    names = ["JÃ¼rgen", "Jürgen", "SÃO JOÃO", "Oâ€™Neill", "Иван", "Иван".encode().decode("cp1252")]
    url = upload_text(manager, "id,first name\n" + "".join(f"{line},{name}\n" for line, name in enumerate(names, 2)))

    submit_form(manager, f"{url}mapping/")
    run_imports()

    assert "Letters were garbled" in text_of(manager.get(url))
    assert [problem.line for problem in ContactImport.objects.get().problems] == [2, 5, 7]


def test_report_of_objections_names_garbled_lines(tenant: Tenant) -> None:
    output = import_text(tenant, "name,street,zip\nJÃ¼rgen Alt,Ring 5,01067\n", command="import_objections")

    assert "Line 2: Letters were garbled" in output


def test_false_is_offered_as_empty_but_stays_in_a_consent(manager: RoleClient, tenant: Tenant) -> None:
    rows = [["ID", "Street2", "Consent", "Credit"], [1, "Flat 2", False, 5], [2, False, False, False]]
    content = samples.xlsx_file(rows)
    preview = import_text(tenant, content, "--check", "--add-fields", "--answer=opt_out:Consent=none")
    assert "Cells that contain false were read as text" in preview
    url = submit_form(manager, "/admin/imports/new/", file=SimpleUploadedFile("odoo.xlsx", content), mode="merge").url
    run_imports()

    assert fields_of(manager.get(f"{url}mapping/"))["null_marker"] == "false"
    preview_and_confirm(manager, url)

    assert read_values(tenant, "street2") == {"1": "Flat 2", "2": None}
    assert read_values(tenant, "consent", normalized=True) == {"1": "false", "2": "false"}
    assert get_fields(tenant.id)["credit"].type == "number"


def test_false_in_a_yes_no_column_is_not_offered_as_empty(manager: RoleClient) -> None:
    url = upload_text(manager, "ID,Consent,Member\n1,false,false\n2,false,true\n")

    assert fields_of(manager.get(f"{url}mapping/"))["null_marker"] == ""


def test_false_is_no_part_of_an_objection(tenant: Tenant) -> None:
    for line_2 in ("", "False"):
        content = f"name,street,street2,zip\nAnn Adler,Ring 5,{line_2},01067\n"
        import_text(tenant, content, command="import_objections")

    assert PrivacyRequest.objects.count() == 1


def test_amount_with_an_exponent_is_a_number(tenant: Tenant) -> None:
    import_text(tenant, "ID;Total;Lot\n1;1.2505E+03;1E5\n2;2,5e-02;2E7\n", "--add-fields")

    assert read_values(tenant, "total", normalized=True) == {"1": "1250.5", "2": "0.025"}
    assert get_fields(tenant.id)["lot"].type == "text"


@pytest.mark.parametrize("entrance", ["console", "command"])
def test_work_and_home_addresses_are_both_stored(manager: RoleClient, tenant: Tenant, entrance: str) -> None:
    content = "ID,Email - Work,Email - Home\n1,ann@example.com,ann@example.org\n"

    if entrance == "console":
        preview_and_confirm(manager, upload_text(manager, content))
    else:
        import_text(tenant, content)
    import_text(tenant, f"{content}2,bo@example.com,bo@example.org\n")

    assert read_values(tenant, "email") == {"1": "ann@example.com", "2": "bo@example.com"}
    assert read_values(tenant, "email_home") == {"1": "ann@example.org", "2": "bo@example.org"}
    assert get_fields(tenant.id)["email_home"].type == "email"


@pytest.mark.parametrize(("header", "suggested"), [("ID,Street,Zip", ["post"]), ("ID,Street,Post", ["street", "post"])])
def test_suggestions_follow_a_moved_role(
    manager: RoleClient, tenant: Tenant, header: str, suggested: list[str]
) -> None:
    import_text(tenant, "ID,Street\n1,Ring 2\n")
    ContactField.objects.filter(tenant=tenant, key="street").update(role="")
    ContactFieldFactory.create(tenant=tenant, key="post")
    ContactField.objects.filter(tenant=tenant, key="post").update(role="street")

    url = upload_text(manager, f"{header}\n2,Kai 3,20457\n")
    form = fields_of(manager.get(f"{url}mapping/"))

    assert [form[f"column_{index}"] for index in range(1, len(suggested) + 1)] == suggested


@pytest.mark.parametrize(("code", "suggested"), [("+44", ""), ("44", ""), ("GB", "country")])
def test_calling_code_is_not_suggested_as_the_country(manager: RoleClient, code: str, suggested: str) -> None:
    url = upload_text(manager, f"ID,Country Code,Phone\n1,{code},113 496 0002\n")

    assert fields_of(manager.get(f"{url}mapping/"))["column_1"] == suggested


@pytest.mark.soak_except("+441134960002 441134960003")
@pytest.mark.parametrize(
    "cell", ["0113 496 0002 / 0113 496 0003", "030 123456 or 654321", "+441134960002 441134960003"]
)
def test_preview_says_that_a_cell_has_several_phone_numbers(manager: RoleClient, cell: str) -> None:
    url = upload_text(manager, f"ID,Phone\n1,{cell}\n")

    submit_form(manager, f"{url}mapping/")
    run_imports()

    assert "has several phone numbers" in text_of(manager.get(url))


def test_command_prints_its_summary_first_and_few_lines(tenant: Tenant) -> None:
    rows = "".join(f"{number},{'none' if number % 2 else ''}\n" for number in range(300))

    summary, *rest = import_text(tenant, f"id,email\n{rows}").splitlines()

    assert summary.startswith("Imported: 300 added")
    assert "email -> email: 150 invalid (lines 3, 5, 7, 9, 11 and more)" in rest


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    """Set up a tenant whose script sends “Do not mail”, which is marked as an opt-out."""
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"])
    manager = shop.sign_in_as("Contact managers")
    preview_and_confirm(manager, upload_text(manager, "ID,City,Do not mail\nann,Ulm,no\n"))
    import_text(shop.tenant, "ID,City,Do not mail\nann,Ulm,no\n")
    return shop


@pytest.mark.parametrize("options", [(), ("--add-fields",)])
def test_renamed_opt_out_waits_until_it_is_mapped(shop: LetterShop, options: tuple[str, ...]) -> None:
    content = "ID,City,Mail opt-out\nann,Ulm,yes\n"

    with pytest.raises(CommandError, match="Confirm the import"):
        import_text(shop.tenant, content, *options)
    assert "has the new column “Mail opt-out”" in ContactImport.objects.get(holds_exports=True).detail
    import_text(shop.tenant, content, "--feed=crm", "--map=Mail opt-out=do_not_mail")
    import_text(shop.tenant, f"{content}bo,Ulm,yes\n")

    assert read_values(shop.tenant, "do_not_mail") == {"ann": "yes", "bo": "yes"}
