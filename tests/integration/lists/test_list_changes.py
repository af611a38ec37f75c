"""Creating, filling and deleting lists through the API, the command and the console."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from exports.admin.partners.mailing import describe_suggestion
from exports.choices import FieldRole
from exports.contacts.conditions import Condition
from exports.contacts.fields import get_fields
from exports.files.selections import build_selection, save_selection
from exports.imports.runner import import_file
from exports.imports.targets.field_changes import request_role
from exports.models import (
    AuditEntry,
    ContactImport,
    ContactImportChunk,
    IdentifierList,
    ImportTarget,
    ListEntry,
    Tenant,
)
from tests.support.console.pages import get_choices, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, run_imports
from tests.support.factories import ContractFactory, ListFactory, ScheduleFactory
from tests.support.lists import CallCentre, not_on
from tests.support.transitions import cancel
from tests.support.workbooks import make_workbook, text_row

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def numbers(count: int) -> str:
    return "".join(f"+49305550{number:03}\n" for number in range(count))


def test_replacement_that_lacks_over_a_tenth_waits_and_every_change_is_audited(centre: CallCentre) -> None:
    path = centre.add_list("Register", "phone", numbers(100))
    assert centre.run_import(f"{path}imports/?mode=full", numbers(90))["status"] == "Completed"

    waiting = centre.run_import(f"{path}imports/?mode=full", numbers(80))
    assert (waiting["status"], waiting["deleted"], centre.call("get", path).json()["size"]) == ("Waiting", 10, 90)
    centre.call("post", f"imports/{waiting['id']}/confirmation/", {"preview_digest": waiting["preview_digest"]})
    run_imports()
    centre.call("patch", path, {"max_age_days": 28})

    shown = centre.call("get", path).json()
    assert (shown["size"], shown["version"], shown["max_age_days"], ListEntry.objects.count()) == (80, 3, 28, 80)
    assert [each["deleted"] for each in centre.call("get", f"{path}imports/").json()["results"]] == [10, 10, 0]
    actions = AuditEntry.objects.about(IdentifierList.objects.get()).values_list("action", flat=True)
    assert list(actions) == ["Changed list", "Replaced list", "Replaced list", "Added to list", "Created list"]
    assert "5550" not in str(list(ContactImport.objects.values("settings", "sample", "problems", "ignored_columns")))
    assert not ContactImportChunk.objects.exists()


def test_command_reports_unusable_rows_and_never_guesses_a_country_without_evidence(tenant: Tenant) -> None:
    target = ListFactory.create(tenant=tenant, name="Register")

    def run(content: str, *options: str) -> str:
        return import_text(tenant, content, "--list", "Register", *options, command="import_list")

    with pytest.raises(CommandError, match="no default country"):
        run("020 7946 0958\n")
    with pytest.raises(CommandError, match="Confirm the import"):
        run("+442079460958\n020 7946 0959\n")
    with pytest.raises(CommandError, match="No column with phone numbers"):
        run("name,city\nAnn,Bonn\n")
    assert "1 added" in run("020 7946 0958\n", "--default-country", "GB", "--check")
    assert not ListEntry.objects.exists()
    run("020 7946 0958\n", "--default-country", "GB")
    assert "1 added, 0 changed, 1 unchanged" in run(
        "Fax,Line\n1,020 7946 0958\n2,020 7946 0959\n", "--map", "Line=phone"
    )
    target.refresh_from_db()
    assert target.size == 2


def test_only_a_number_without_a_country_leads_to_the_default_country(tenant: Tenant) -> None:
    target = ListFactory.create(tenant=tenant)
    manager = sign_in_as("Contact managers", tenant)
    file = SimpleUploadedFile("register.csv", b"phone\n+442079460958\n020 7946 0959\n+44 1\n")
    submit_form(manager, f"/admin/lists/{target.id}/upload/", file=file, mode="full")
    run_imports()

    page = text_of(manager.get(f"/admin/imports/{target.imports.get().id}/"))

    assert "Skipped rows Unreadable: the phone number has no country code" in page
    assert "Choose a default country · line 3 Unreadable: the phone number is not valid line 4" in page


def test_file_without_a_header_keeps_its_first_line_after_confirmation(centre: CallCentre) -> None:
    path = centre.add_list("Staff", "id", "external_id\nann\n")
    waiting = centre.run_import(f"{path}imports/?mode=full", "bob\nzed\n")

    centre.call("post", f"imports/{waiting['id']}/confirmation/", {"preview_digest": waiting["preview_digest"]})
    run_imports()

    assert centre.receive_where(not_on("Staff", "id")) == ["ann", "cy"]
    assert "bob" not in str(list(ContactImport.objects.values()))


def test_every_column_of_phone_numbers_is_listed(centre: CallCentre) -> None:
    centre.add_list("Register", "phone", "Phone,Cell\n+49 30 1111111,+49 30 2222222\n")
    assert centre.receive_where(not_on("Register")) == ["cy"]


def test_workbook_with_hidden_entries_waits(centre: CallCentre) -> None:
    centre.add_list("Register", "phone")
    hidden = text_row("+49 30 1111111").replace("<row>", '<row hidden="1">')
    file = SimpleUploadedFile("register.xlsx", make_workbook(text_row("phone") + hidden + text_row("+49 30 9999999")))
    target = IdentifierList.objects.get()

    record = import_file(centre.tenant.id, file, created_by="cron", target=ImportTarget.LIST, target_list=target)

    assert record.status == "Waiting"
    assert record.detail == (
        "Hidden or filtered rows: 1, first on line 2. Do the people in them belong to this import?"
        " If not, they can still be exported."
    )


def test_preview_of_a_role_change_says_who_would_leave_a_list(centre: CallCentre) -> None:
    centre.add_list("Gone away", "name_postal", "name,street,postal_code\nBob Öst,Ring 2,10115\n")
    record = request_role(get_fields(centre.tenant.id)["street"], None, "user:mia")
    run_imports()

    page = text_of(sign_in_as("Contact managers", centre.tenant).get(f"/admin/imports/{record.id}/"))

    assert "Contacts that would no longer be on the list “Gone away”: 1." in page


def test_contact_that_would_join_a_list_does_not_hide_one_that_would_leave(centre: CallCentre) -> None:
    import_text(centre.tenant, "id,office\nann,Pier 9\nbob,Ring 2\ncy,Weg 8\n", "--confirm", "--add-fields")
    centre.add_list("Gone away", "postal", "street,postal_code\nKai 3,20457\nPier 9,10115\n")
    record = request_role(get_fields(centre.tenant.id)["office"], FieldRole.STREET, "user:mia")
    run_imports()

    page = text_of(sign_in_as("Contact managers", centre.tenant).get(f"/admin/imports/{record.id}/"))

    assert "Contacts that would no longer be on the list “Gone away”: 1." in page


def test_list_warns_of_unusable_rows_until_it_is_replaced(centre: CallCentre) -> None:
    path = centre.add_list("Register", "phone", numbers(100) + "\nunknown\n")
    manager = sign_in_as("Contact managers", centre.tenant)

    for mode, is_warned in (("merge", True), ("full", False)):
        assert centre.run_import(f"{path}imports/?mode={mode}", numbers(101))["status"] == "Completed"
        assert ("could not be used: 1." in text_of(manager.get(f"/admin/{path}"))) == is_warned


def test_suggested_mailing_names_the_postal_lists_that_it_does_not_use(centre: CallCentre) -> None:
    centre.add_list("Gone away", "name_postal")
    centre.add_list("Register", "phone")

    assert describe_suggestion(get_fields(centre.tenant.id)).endswith("postal lists: Gone away.")


def test_list_in_use_cannot_be_deleted(centre: CallCentre) -> None:
    paths = {name: centre.add_list(name, "phone", numbers(3)) for name in ("Active", "Proposed", "Weekly", "Once")}
    centre.change_contract(filters=[not_on("Active")])
    ContractFactory.create(destination=centre.destination, terms={"filters": [not_on("Proposed")]})
    selection, _ = build_selection(centre.tenant.id, centre.tenant.id, [Condition(**not_on("Weekly"))], None)
    save_selection(selection)
    ScheduleFactory.create(destination=centre.destination, selection=selection)
    job = centre.create(selection={"conditions": [not_on("Once")]})

    assert {centre.call("delete", path).json()["code"] for path in paths.values()} == {"InUse"}
    assert [each["name"] for each in centre.call("get", paths["Active"]).json()["contracts"]] == [
        centre.destination.name
    ]
    cancel(job)
    queued = centre.call("post", f"{paths['Once']}imports/", numbers(5)).json()
    assert centre.call("delete", paths["Once"]).status_code == 204
    run_imports()

    assert centre.call("get", f"imports/{queued['id']}/").json()["status"] == "Canceled"
    assert ListEntry.objects.count() == 9


def test_lists_of_other_tenants_do_not_exist(centre: CallCentre) -> None:
    path = f"lists/{ListFactory.create().id}/"
    calls = [
        ("get", "", None),
        ("patch", "", {"max_age_days": 1}),
        ("delete", "", None),
        ("post", "imports/", numbers(1)),
    ]

    assert {centre.call(method, path + end, body).status_code for method, end, body in calls} == {404}
    assert centre.call("get", "lists/").json()["results"] == []
    assert sign_in_as("Contact managers", centre.tenant).get(f"/admin/{path}").status_code == 404


def test_contact_manager_fills_and_deletes_a_list_in_the_console(centre: CallCentre) -> None:
    centre.deliver()
    manager, operator = (sign_in_as(role, centre.tenant) for role in ("Contact managers", "Export operators"))
    page = submit_form(manager, "/admin/lists/new/", kind="phone", name="Called")["Location"]
    assert "already exists" in text_of(submit_form(manager, "/admin/lists/new/", kind="id", name="Called"))
    export = get_choices(manager.get(f"{page}recipients/"), "export")[-1]
    submit_form(manager, f"{page}recipients/", export=export, mode="merge")
    run_imports()
    submit_form(manager, f"{page}upload/", file=SimpleUploadedFile("short.csv", b"030 1111111\n"), mode="full")
    run_imports()

    assert "This would remove 2 of the list" in text_of(operator.get(page))
    review = f"/admin/imports/{ContactImport.objects.get(name='short.csv').id}/"
    assert operator.post(review, {"action": "cancel"}).status_code == operator.get(f"{page}upload/").status_code == 403
    submit_form(manager, review, action="confirm")
    run_imports()
    assert centre.receive_where(not_on("Called")) == ["bob", "cy"]
    assert submit_form(manager, f"{page}delete/").status_code == 302
    assert not IdentifierList.objects.exists()
    assert manager.get(review).status_code == 200
