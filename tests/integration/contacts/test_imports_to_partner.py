"""Tests for the whole path from a contact import to an export file on a real SFTP server."""

import io
import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.core.management import CommandError
from django.db import connections

from config.dev.partner import PartnerAccount
from exports.imports.runner import import_file
from exports.models import ClientScope, Contact, ContactImport, ContactImportChunk, ImportMode
from exports.privacy.disclosures import find_disclosures
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.factories import ApiTestClientFactory, ContractFactory, Recipient, RecipientFactory
from tests.support.privacy import deliver, erase, suppress
from tests.support.roles import RoleClient, role
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CRM_REPORT = """Weekly contact report

Contact ID,Email,Phone,Country,Birthday,Opt Out
1,a@example.org,030\u20131234567,Germany,05.06.2007,no
2,b@example.org,(202) 555-0102,United States,05.06.07,FALSE
3,c@example.org,\uff0b49 30 1234567,AT,,0
4,INFO@MÜLLER.DE,,DE,,no
5,e@example.org,,DE,,Yes
6,f@example.org,,DE,,1
7,g@example.org,,DE,,unclear
8,h@example.org,,France,,no
Total: 8 records,,,,,
"""


def export(recipient: Recipient, local_worker: LocalWorker) -> list[str]:
    return recipient.file_path(deliver(recipient, local_worker)).read_text().splitlines()[1:]


def test_messy_contacts_are_filtered_and_normalized_on_export(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(
        account=partner,
        contacts=0,
        terms={
            "columns": [
                "external_id",
                {"field": "phone", "format": "e164"},
                {"field": "birthday", "format": "date", "value": "yyyy-mm-dd"},
            ],
            "filters": [
                {"field": "country", "operator": "one_of", "values": ["DE", "US", "AT"]},
                {"field": "opt_out", "operator": "is_not", "values": ["TRUE"]},
            ],
            "max_invalid_percent": 100,
        },
    )
    import_text(recipient.tenant, CRM_REPORT, "--add-fields", "--date-order=dmy")
    suppress(recipient.tenant, email="info@müller.de")
    expected = ["1,+49301234567,2007-06-05", "2,+12025550102,", "3,+49301234567,"]

    assert export(recipient, local_worker) == expected

    import_text(recipient.tenant, "id,Salary\n1,100\n", "--add-fields")
    assert export(recipient, local_worker) == expected
    manager = sign_in_as("Contact managers", recipient.tenant)
    sent, suppressed = (
        text_of(manager.get(f"/admin/contacts/{Contact.objects.get(external_id=each).id}/")) for each in "14"
    )
    assert [recipient.destination.name in page.partition("Last changed")[2] for page in (sent, suppressed)] == [
        True,
        False,
    ]
    assert f"{recipient.destination.name} No A privacy request leaves the contact out." in suppressed
    assert ["Suppressed" in page for page in (sent, suppressed)] == [False, True]


def test_deletion_by_full_import_appears_in_the_delta_file(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    columns = ["external_id", {"header": "change", "format": "change", "value": "new/changed/gone"}]
    recipient = RecipientFactory.create(
        account=partner,
        contacts=0,
        terms={"columns": columns, "only_changes": True, "key_column": "external_id", "max_removed_percent": 100},
    )
    import_text(recipient.tenant, "id\n1\n2\n3\n4\n")
    export(recipient, local_worker)

    import_text(recipient.tenant, "id\n1\n2\n3\n", "--full", "--allow-deletions")

    assert export(recipient, local_worker) == ["4,gone"]


def test_erasure_deletes_uploaded_files_and_blocks_reimport(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0, terms={"columns": ["external_id"]})
    content = "id,email\n1,erased@example.org\n2,b@example.org\n"
    import_text(recipient.tenant, content + "3,c@example.org\n")
    with pytest.raises(CommandError, match="Confirm the import"):
        import_text(recipient.tenant, content, "--full")

    erase(recipient.tenant, external_id="1")

    assert not ContactImportChunk.objects.exists()
    assert "erased@" not in str(list(ContactImport.objects.values()))
    assert "Line 2: Skipped: this person was erased." in import_text(
        recipient.tenant, content + "3,c@example.org\n", "--full"
    )
    assert export(recipient, local_worker) == ["2", "3"]


def test_disclosure_record_omits_fields_added_after_the_export(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0, terms={"columns": ["external_id"]})
    import_text(recipient.tenant, "id\n1\n")
    first = deliver(recipient, local_worker)

    import_text(recipient.tenant, "id,Salary\n1,100\n", "--add-fields")
    terms = {"columns": ["external_id", "salary"]}
    ContractFactory.create(destination=recipient.destination, account=partner, terms=terms, active=True)
    second = deliver(recipient, local_worker)

    records = find_disclosures(recipient.tenant.id, [Contact.objects.get().id])
    disclosed = {record.export.id: [column.title for column in record.columns] for record in records}
    assert disclosed == {first.id: ["external_id"], second.id: ["external_id", "salary"]}
    assert [recipient.file_path(job).read_text().splitlines()[1] for job in (first, second)] == ["1", "1,100"]


def test_export_never_contains_a_partially_applied_import(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0, terms={"columns": ["external_id", "city"]})
    import_text(recipient.tenant, "id,city\n1,Bonn\n2,Bonn\n3,Bonn\n")
    file = io.BytesIO(b"id,city\n1,Ulm\n2,Bonn\n4,Ulm\n")
    during_import: list[list[str]] = []

    def export_once_rows_are_written(_rows: int, percent: int) -> None:
        if percent == 100:
            with role("default"):  # The thread has its own connections, outside the import's transaction.
                # A new export would wait for a command's import, but starts during an upload.
                pool.submit(ContactImport.objects.update, source="console").result(timeout=60)
                during_import.append(pool.submit(export, recipient, local_worker).result(timeout=60))
                pool.submit(connections.close_all)

    with ThreadPoolExecutor(1) as pool, role("api"):
        import_file(
            recipient.tenant.id,
            file,
            created_by="user:ann",
            mode=ImportMode.FULL,
            is_confirmed=True,
            on_progress=export_once_rows_are_written,
        )

    assert during_import == [["1,Bonn", "2,Bonn", "3,Bonn"]] * 2  # after saving the changes, and after the deletion
    assert export(recipient, local_worker) == ["1,Ulm", "2,Bonn", "4,Ulm"]


@pytest.mark.parametrize("action", ["object", "erase", "opt_out", "delete"])
def test_contact_id_is_case_insensitive_if_it_is_an_email_address(
    partner: PartnerAccount, local_worker: LocalWorker, action: str
) -> None:
    consenting = {"field": "notes", "operator": "empty"}
    terms = {"columns": ["email"], "filters": [consenting]}
    recipient = RecipientFactory.create(account=partner, contacts=0, terms=terms)
    import_text(recipient.tenant, "email\nAnn@Example.org\nbob@example.org\n", "--id-column=email")
    headers = ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=ClientScope.values).headers
    method, path, body = {
        "object": ("POST", "privacy-requests/", {"kind": "Objection", "external_id": "Ann@Example.org"}),
        "erase": ("POST", "privacy-requests/", {"kind": "Erasure", "external_id": "Ann@Example.org"}),
        "opt_out": ("PUT", "contacts/Ann@Example.org/", {"values": {"notes": "opted out"}}),
        "delete": ("DELETE", "contacts/Ann@Example.org/", {}),
    }[action]

    RoleClient().generic(method, f"/api/v1/{path}", json.dumps(body), "application/json", headers=headers)

    assert export(recipient, local_worker) == ["bob@example.org"]


def test_filter_ignores_case_in_ids_that_are_email_addresses(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    excluded = {"field": "external_id", "operator": "is_not", "values": ["Ann@Example.org"]}
    terms = {"columns": ["external_id"], "filters": [excluded]}
    recipient = RecipientFactory.create(account=partner, contacts=0, terms=terms)

    import_text(recipient.tenant, "id\nANN@example.org\nBob@Example.org\nCy\n")

    assert export(recipient, local_worker) == ["Cy", "bob@example.org"]
