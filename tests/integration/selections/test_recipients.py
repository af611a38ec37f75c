"""Who is listed as an export's recipient, which exports have none, and who may read the list."""

import pytest
from django.db import connection, connections

from config.dev.partner import PartnerAccount
from exports.actions.create_export import Created
from exports.actions.recalls import close_recalls
from exports.api import recipients as recipients_api
from exports.contacts.store import save_contacts
from exports.database.rewinds import check_for_rewind
from exports.delivery.evidence import Acknowledged, Binding
from exports.files.contact_set import PART_SIZE
from exports.models import AuditEntry, ClientScope, Contact, ExportedContacts, ExportJob, RecallState
from exports.queries import recipients
from exports.queries.recipients import RecipientsUnknownError, Tally, stream_recipients_csv
from exports.states import Status
from tests.support import decisions, transitions
from tests.support.console.banners import fetch_page
from tests.support.console.pages import sign_in_as, sign_in_with_all_roles, text_of
from tests.support.console.query_plans import capture_queries
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.downloads import PrintShop
from tests.support.factories import ApiTestClientFactory, DownloadFactory, ExportFactory, Recipient, TenantFactory
from tests.support.letter_shop import LetterShop
from tests.support.privacy import deliver_unknown, erase, expire_retention_period, suppress
from tests.support.queries import reload
from tests.support.recipients import download_recipients, fetch_recipient_pages, recipients_url
from tests.support.roles import role, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"])

MANAGERS = "Contact managers"
PEOPLE = {
    name: {"given_name": name.title(), "family_name": "Lee", "email": f"{name}@example.org"}
    for name in ("ann", "bob", "cat", "dan", "eve")
}
STRANGER = {"given_name": "Omar", "family_name": "Aziz", "email": "omar@example.org"}


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, PEOPLE, keep_days=30)


def read(job: ExportJob, column: str = "external_id") -> list[str]:
    """Return one column of the recipients, on which the CSV file and the REST list must agree."""
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["view", "read_contacts"])
    values = [row[column] for row in download_recipients(sign_in_as(MANAGERS, job.tenant), job)]
    assert [row[column] for page in fetch_recipient_pages(crm, job) for row in page["results"]] == values
    return values


def assert_refused(job: ExportJob, code: str, reason: str) -> None:
    manager = sign_in_as(MANAGERS, job.tenant)
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["view", "read_contacts"])

    page, download = (manager.get(recipients_url(job), query) for query in ({}, {"format": "csv"}))
    listed = crm.get(f"{job.id}/recipients/")

    assert (page.status_code, download.status_code, listed.status_code) == (200, 409, 409)
    assert listed.json()["code"] == code
    assert all(reason in text for text in (text_of(page), text_of(download), listed.json()["detail"]))
    assert "Download CSV" not in text_of(page)
    assert not AuditEntry.objects.filter(action__contains="recipients").exists()


def test_deleted_erased_and_reassigned_contacts_are_omitted_and_counted(shop: LetterShop) -> None:
    job = shop.export()
    delete(shop.tenant, "ann")
    erase(shop.tenant, external_id="bob")
    save_contacts(shop.tenant.id, {"cat": STRANGER, "new": {"email": "new@example.org"}})

    [page] = fetch_recipient_pages(shop.crm, job)
    shown = text_of(shop.sign_in_as(MANAGERS).get(recipients_url(job)))

    assert read(job) == ["dan", "eve"]
    assert (page["omitted_deleted"], page["omitted_reassigned"]) == (2, 1)
    assert "Listed 2 Deleted since 2 left out ID reassigned 1 left out" in shown


def test_new_holder_of_an_id_is_listed_for_their_own_files(shop: LetterShop) -> None:
    save_contacts(shop.tenant.id, {"cat": STRANGER})

    assert read(shop.export()) == list(PEOPLE)


def test_objection_new_name_and_return_after_deletion_leave_a_recipient_listed(shop: LetterShop) -> None:
    job = shop.export()
    suppress(shop.tenant, external_id="ann")
    delete(shop.tenant, "cat")
    save_contacts(shop.tenant.id, {"bob": PEOPLE["bob"] | {"family_name": "Ray"}, "cat": PEOPLE["cat"]})

    assert read(job) == list(PEOPLE)


def test_record_that_survives_a_merge_does_not_inherit_the_mailing(shop: LetterShop) -> None:
    job = shop.export(selection={"external_ids": ["ann", "bob"]})
    delete(shop.tenant, "ann")
    save_contacts(shop.tenant.id, {"ann-2": PEOPLE["ann"]})

    assert read(job) == ["bob"]


def test_empty_file_has_an_empty_list(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, PEOPLE, send_empty=True)
    delete(shop.tenant)
    job = shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\n"}
    assert read(job) == []


@pytest.mark.parametrize(
    ("trait", "reason"),
    [
        ("delivering", "it has not finished"),
        ("canceled", "it sent nothing"),
        ("failed", "it sent nothing"),
        ("reconciled_to_failed", "it is recorded as not delivered"),
    ],
)
def test_export_that_delivered_nothing_has_no_recipients(trait: str, reason: str) -> None:
    job = ExportFactory.create(**{trait: True})

    assert_refused(job, "NoRecipients", reason)
    assert "Recipients" not in fetch_page(sign_in_as(MANAGERS, job.tenant), job)


def test_download_has_recipients_only_once_it_was_fetched(local_worker: LocalWorker) -> None:
    shop = PrintShop.create()
    job = shop.store(local_worker)
    assert_refused(job, "NoRecipients", "nobody has downloaded its file")

    assert shop.download(job)

    assert read(job) == ["000000", "000001", "000002"]
    assert set(read(job, "status")) == {"Completed"}


def test_download_that_a_restore_may_have_forgotten_has_an_unknown_outcome(local_worker: LocalWorker) -> None:
    job = PrintShop.create().store(local_worker)
    DownloadFactory.create(file=job.stored_file, is_presumed=True)

    assert set(read(job, "status")) == {"OutcomeUnknown"}


def test_delta_is_refused(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    columns = ["external_id", {"header": "change", "format": "change", "value": "new/changed/gone"}]
    shop = LetterShop(partner, local_worker, PEOPLE, only_changes=True, key_column="external_id", columns=columns)

    assert_refused(shop.export(), "RecipientsUnknown", "sent only changes")


def test_expired_record_is_refused(shop: LetterShop) -> None:
    old, latest = shop.export(), shop.export()
    run_as("worker", check_for_rewind)
    expire_retention_period()

    assert_refused(old, "RecipientsUnknown", "deleted after its retention period")
    assert read(latest) == list(PEOPLE)


def test_record_that_expires_during_a_download_fails_it(shop: LetterShop) -> None:
    job = reload(shop.export())
    with role("api"):
        pieces = stream_recipients_csv(job, "user:ann")
    ExportedContacts.objects.all().delete()

    with role("api"), pytest.raises(RecipientsUnknownError):
        list(pieces)


def test_status_follows_reconciliation_and_correction(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = deliver_unknown(recipient, local_worker)
    assert set(read(job, "status")) == {"OutcomeUnknown"}
    assert "We do not know whether" in text_of(sign_in_as(MANAGERS, job.tenant).get(recipients_url(job)))

    decisions.reconcile(job, Status.COMPLETED)
    assert set(read(job, "status")) == {"Completed"}

    decisions.correct(reload(job), Status.FAILED)
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=ClientScope.values)
    assert crm.get(f"{job.id}/recipients/").json()["code"] == "NoRecipients"


def test_replacement_has_its_own_recipients(recipient: Recipient, local_worker: LocalWorker) -> None:
    original = ExportFactory.create(destination=recipient.destination, failed=True)
    result = decisions.request_replacement(original)
    assert isinstance(result, Created)
    local_worker.run(result.job)

    assert_refused(original, "NoRecipients", "it sent nothing")
    assert set(read(result.job, "export_id")) == {str(result.job.id)}


@pytest.mark.parametrize("objection", ["rejection", "denial"])
def test_file_that_the_partner_rejects_or_denies_is_disputed(shop: LetterShop, objection: str) -> None:
    job = reload(shop.export())
    rejection = Acknowledged(binding=Binding.ATTEMPT, accepted=False)
    transitions.append_evidence(job, rejection if objection == "rejection" else decisions.build_denial(job))

    assert set(read(job, "status")) == {"Disputed"}
    page = text_of(sign_in_with_all_roles(job.tenant).get(recipients_url(job)))
    assert ("has rejected this file" in page) == (objection == "rejection")
    assert ("is disputed" in page) == (objection == "denial")


def test_rejected_file_with_an_unknown_outcome_is_disputed(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = deliver_unknown(recipient, local_worker)
    transitions.append_evidence(job, Acknowledged(binding=Binding.ATTEMPT, accepted=False))

    assert set(read(job, "status")) == {"Disputed"}


@pytest.mark.parametrize(("state", "status"), [(RecallState.ASKED, "Recalled"), (RecallState.NOT_NEEDED, "Completed")])
def test_file_is_recalled_unless_that_was_not_needed(shop: LetterShop, state: RecallState, status: str) -> None:
    job = reload(shop.export())
    transitions.cancel(job)
    assert set(read(job, "status")) == {"Recalled"}

    assert run_as("api", close_recalls, job.id, state, closed_by="user:ann")

    assert set(read(job, "status")) == {status}


def test_text_stays_text_in_a_spreadsheet(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    columns = ["external_id", {"format": "per_export", "header": "status"}]
    shop = LetterShop(partner, local_worker, {"@SUM(A1)": {"email": "ann@example.org"}}, columns=columns)
    job = shop.export(name='=1+1, "Frühling"', column_values={"status": "gold"})

    [row] = download_recipients(shop.sign_in_as(MANAGERS), job)
    [listed] = shop.crm.get(f"{job.id}/recipients/").json()["results"]

    assert (row["external_id"], row["export_name"]) == ("'@SUM(A1)", '\'=1+1, "Frühling"')
    assert (row["status"], row["column_values.status"]) == ("Completed", "gold")
    assert (listed["external_id"], listed["export_name"]) == ("@SUM(A1)", '=1+1, "Frühling"')


@pytest.mark.parametrize("query", [{}, {"format": "csv"}])
def test_console_needs_the_permission_and_the_tenant(shop: LetterShop, query: dict[str, str]) -> None:
    url = recipients_url(shop.export())

    assert shop.sign_in_as("Export operators").get(url, query).status_code == 403
    assert sign_in_as(MANAGERS, TenantFactory.create()).get(url, query).status_code == 404


@pytest.mark.parametrize("scope", ["view", "read_contacts"])
def test_one_scope_is_not_enough(shop: LetterShop, scope: str) -> None:
    crm = ApiTestClientFactory.create(tenants=[shop.tenant], scopes=[scope])

    assert crm.get(f"{shop.export().id}/recipients/").status_code == 403


def test_client_needs_the_tenant(shop: LetterShop) -> None:
    stranger = ApiTestClientFactory.create(tenants=[TenantFactory.create()], scopes=ClientScope.values)

    assert stranger.get(f"{shop.export().id}/recipients/").status_code == 404


def test_each_access_is_audited_without_ids(shop: LetterShop) -> None:
    job = shop.export()

    shop.sign_in_as(MANAGERS, username="mia").get(recipients_url(job), {"format": "csv"})
    shop.crm.get(f"{job.id}/recipients/")

    assert list(AuditEntry.objects.about(job).values_list("tenant_id", "actor", "action", "detail")) == [
        (shop.tenant.id, "client:crm", "Listed the recipients of an export", "IDs: 5"),
        (shop.tenant.id, "user:mia", "Downloaded the recipients of an export", ""),
    ]


@pytest.mark.parametrize("cursor", ["", "-1", "x", "٣", "9" * 15])
def test_invalid_cursor_is_refused(cursor: str) -> None:
    job = ExportFactory.create(completed=True)
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=ClientScope.values)

    assert list(crm.get(f"{job.id}/recipients/", cursor=cursor).json()["fields"]) == ["cursor"]


def add_contact_in_a_later_part(shop: LetterShop) -> None:
    last = Contact.objects.latest("id").id
    with connection.cursor() as cursor:
        cursor.execute("SELECT setval(pg_get_serial_sequence('contacts', 'id'), %s)", [last + 2 * PART_SIZE])
    save_contacts(shop.tenant.id, {"omar": STRANGER})


def test_download_survives_a_change_of_connection(shop: LetterShop) -> None:
    """The web server produces each block of a long response in whichever thread is free."""
    add_contact_in_a_later_part(shop)
    response = shop.sign_in_as(MANAGERS).get(recipients_url(shop.export()), {"format": "csv"})

    lines = []
    with role("api"):
        for piece in response.streaming_content:
            lines += piece.splitlines()
            connections["api"].close()

    assert [line.partition(b",")[0].decode() for line in lines[1:]] == [*PEOPLE, "omar"]


def test_pages_and_batches_cross_the_parts_of_a_bitmap(shop: LetterShop, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recipients, "BATCH_SIZE", 2)
    monkeypatch.setattr(recipients_api, "PAGE_SIZE", 2)
    add_contact_in_a_later_part(shop)
    job = shop.export()
    delete(shop.tenant, "cat", "dan")

    pages = fetch_recipient_pages(shop.crm, job)

    assert [(len(page["results"]), page["omitted_deleted"]) for page in pages] == [(2, 0), (0, 2), (2, 0)]
    assert read(job) == ["ann", "bob", "eve", "omar"]


def test_each_piece_of_the_file_takes_one_query_for_its_contacts(
    shop: LetterShop, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(recipients, "BATCH_SIZE", 2)
    job, tally = reload(shop.export()), Tally()
    delete(shop.tenant, "eve")

    with role("api"):
        pieces = stream_recipients_csv(job, "user:ann", tally)
        next(pieces)
        next(pieces)
        with capture_queries("api") as queries:
            second_batch = next(pieces)
        list(pieces)

    assert (len(queries), len(second_batch.splitlines())) == (1, 2)
    assert tally == Tally(listed=4, deleted=1)
