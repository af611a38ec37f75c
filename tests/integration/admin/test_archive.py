"""Archiving a partner in the console, in combination with everything that may be going on at the time."""

from typing import Any

import pytest
from django.db import DatabaseError, IntegrityError

from config.dev.demo.receivers import MailServer
from config.dev.partner import PartnerAccount
from exports.actions import archive_destination, run_schedules
from exports.actions.change_contract import ApprovalResult, store_credential
from exports.actions.request_cancellation import request_cancellation
from exports.contacts.lists import delete_list, find_contracts
from exports.errors import ArchivedError
from exports.models import (
    AuditEntry,
    CancellationRequest,
    ContractDraft,
    Destination,
    DestinationSecret,
    ExportJob,
    Hold,
    PrivacyRequest,
    Schedule,
)
from exports.privacy.erasure import find_pending_removals
from exports.states import Status
from exports.support.credentials import Secret
from reconciliation.polling import find_due_destinations
from tests.support import transitions
from tests.support.console.pages import EXPORTS, fields_of, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve, make_contract, propose
from tests.support.downloads import PrintShop
from tests.support.factories import (
    ApiTestClientFactory,
    ContractDraftFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    ListFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
)
from tests.support.lists import not_on
from tests.support.privacy import deliver, deliver_unknown, erase, process_requests
from tests.support.queries import reload
from tests.support.rewinds import REVIEW_URL, rewind_database
from tests.support.roles import RoleClient, role, run_as
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def get_url(destination: Destination, page: str) -> str:
    return f"/admin/exports/destination/{destination.id}/{page}/"


def archive(destination: Destination) -> Any:
    web_client = sign_in_with_all_roles(destination.tenant)
    response = submit_form(web_client, get_url(destination, "archive"), reason="The agreement ended")
    destination.refresh_from_db()
    return response


@pytest.mark.usefixtures("check_invariants")
def test_archiving_stops_everything_of_that_partner_and_keeps_its_records(
    recipient: Recipient, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    destination = recipient.destination
    delivered = deliver(recipient, local_worker)
    running, queued = (ExportFactory.create(destination=destination) for _ in range(2))
    other = RecipientFactory.create(tenant=recipient.tenant, account=partner, destination__name="Other").destination
    others = ExportFactory.create(destination=other)
    ScheduleFactory.create(destination=destination)
    ContractDraftFactory.create(destination=destination)
    proposed = ContractFactory.create(destination=destination)
    web_client = sign_in_with_all_roles(recipient.tenant)

    with paused_at("authorize.before") as pause:
        attempt = local_worker.start(running)
        pause.wait()
        HoldFactory.create(destination=destination)
        assert "Stops 1 schedule. Cancels 2 exports." in text_of(web_client.get(get_url(destination, "archive")))
        response = archive(destination)
    attempt.result(timeout=20)
    run_as("api", run_schedules.run)
    late = ExportFactory.create(destination=destination)
    local_worker.run(late)

    assert response["Location"] == get_url(destination, "deletion-request")
    assert recipient.list_files() == [delivered.expected_file_name]
    assert dict(ExportJob.objects.values_list("id", "status")) == {
        delivered.id: Status.COMPLETED,
        running.id: Status.STOPPED,
        queued.id: Status.CANCELED,
        late.id: Status.REJECTED,
        others.id: Status.QUEUED,
    }
    assert {each.reason for each in CancellationRequest.objects.all()} == {"Archiving the partner: The agreement ended"}
    assert {each.destination for each in DestinationSecret.objects.all()} == {other}
    assert Schedule.objects.get().next_run_at is None
    assert not ContractDraft.objects.exists()
    assert not Hold.objects.filter(job_id=None, ended_at=None).exists()
    assert destination.id not in run_as("acknowledger", find_due_destinations)
    assert "declined this version" in text_of(
        web_client.get(f"/admin/exports/destinationcontract/{proposed.id}/change/")
    )
    for page in ("receipt", "contacts"):
        assert web_client.get(f"{EXPORTS}{delivered.id}/{page}/").status_code == 200
    headers = ApiTestClientFactory.create(tenants=[recipient.tenant]).headers
    listed = RoleClient().get("/api/v1/destinations/", headers=headers).json()["results"]
    assert [each["id"] for each in listed if each["archived_at"]] == [str(destination.id)]


def test_export_that_is_authorized_during_archiving_keeps_its_credential(
    recipient: Recipient, monkeypatch: pytest.MonkeyPatch
) -> None:
    destination = recipient.destination
    job = ExportFactory.create(destination=destination, running=True)

    def authorize_first(request: Any) -> object:
        transitions.authorize(job, destination)
        return request_cancellation(request)

    monkeypatch.setattr(archive_destination, "request_cancellation", authorize_first)
    response = archive(destination)

    assert (response.status_code, destination.is_enabled, destination.archived_at) == (409, False, None)
    assert "disabled, but not archived yet" in text_of(response)
    assert destination.secrets.exists()
    transitions.finish(reload(job))
    assert archive(destination).status_code == 302
    assert not destination.secrets.exists()


def test_unknown_outcome_can_be_reconciled_but_not_replaced(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = deliver_unknown(recipient, local_worker)
    web_client = sign_in_with_all_roles(recipient.tenant)
    assert "1 export with an unknown outcome" in text_of(web_client.get(get_url(recipient.destination, "archive")))

    archive(recipient.destination)

    assert "The partner is archived" in text_of(web_client.get(f"{EXPORTS}{job.id}/replace/"))
    assert web_client.get(f"{EXPORTS}{job.id}/reconcile/").status_code == 200
    assert "Run again" not in text_of(web_client.get(f"{EXPORTS}{job.id}/change/"))


def test_archived_partner_can_be_renamed_and_nothing_else(recipient: Recipient) -> None:
    destination = recipient.destination
    schedule = ScheduleFactory.create(destination=destination)
    web_client = sign_in_with_all_roles(recipient.tenant)
    schedule_url = f"/admin/exports/schedule/{schedule.id}/change/"
    opened_earlier = fields_of(web_client.get(schedule_url)) | {"window_hours": "12"}
    assert archive(destination)["Location"] == get_url(destination, "change")

    for page in ("contract", "contract/file", "contract/review", "host-key", "resend"):
        assert web_client.post(get_url(destination, page), {"password": "new"}).status_code == 409
    version_url = f"/admin/exports/destinationcontract/{destination.active_contract_id}/change/"
    assert web_client.post(version_url, {"do": "test"}).status_code == 409
    assert web_client.post(schedule_url, opened_earlier).status_code == 302
    submit_form(web_client, get_url(destination, "settings"), name="Former", state="enabled", reason="Free the name")
    web_client.post(get_url(destination, "archive"), {"reason": "A double click"})

    destination.refresh_from_db()
    assert (destination.name, destination.is_enabled, Schedule.objects.get().next_run_at) == ("Former", False, None)
    assert AuditEntry.objects.filter(action="Archived partner").count() == 1
    with role("api"):
        with pytest.raises(ArchivedError):
            store_credential(recipient.destination, Secret(password="from a request in flight"), "user:ann")
        with pytest.raises(IntegrityError):
            Destination.objects.update(is_enabled=True)
        with pytest.raises(DatabaseError, match="archiving is final"):
            Destination.objects.update(archived_at=None)


def test_archived_partner_releases_its_lists_and_file_names(destination: Destination) -> None:
    register = ListFactory.create(tenant=destination.tenant, name="Register")
    contract = make_contract(file_name="c_{nnn}.csv", acknowledgment_name="/done/{name}", filters=[not_on("Register")])
    approve(propose(destination, contract=contract))
    successor = DestinationFactory.create(tenant=destination.tenant)
    version = propose(
        successor, contract=make_contract(file_name="c_{nnn}.csv", acknowledgment_name="/done/{name}", folder="/new")
    )
    assert approve(version) is ApprovalResult.OVERLAPS

    archive(destination)

    assert approve(version) is ApprovalResult.RECORDED
    assert find_contracts([register]) == {register.id: []}


def test_archived_partner_gets_the_deletion_request_and_later_notices_by_email(
    partner: PartnerAccount, local_worker: LocalWorker, mail_server: MailServer
) -> None:
    terms = {"only_changes": True, "key_column": "external_id", "columns": ["external_id"]}
    recipient = RecipientFactory.create(account=partner, terms=terms | {"notices_to": "dpo@example.com"})
    deliver(recipient, local_worker)
    web_client = sign_in_with_all_roles(recipient.tenant)

    submit_form(web_client, archive(recipient.destination)["Location"])
    request = erase(recipient.tenant, external_id="000003")
    process_requests()

    deletion_request, notice = mail_server.mails
    assert deletion_request["To"] == notice["To"] == "dpo@example.com"
    assert "Please delete all personal data in the files that we sent you on" in deletion_request.get_content()
    assert "000003" in notice.get_body().get_content()
    assert find_pending_removals(PrivacyRequest.objects.get(id=request.id)) == []
    assert "Sent deletion request" in text_of(web_client.get(get_url(recipient.destination, "change")))


@pytest.mark.usefixtures("mail_server")
def test_deletion_request_that_cannot_be_emailed_says_why(
    partner: PartnerAccount, local_worker: LocalWorker, settings: Any, caplog: pytest.LogCaptureFixture
) -> None:
    recipient = RecipientFactory.create(account=partner)
    deliver(recipient, local_worker)
    url = archive(recipient.destination)["Location"]
    settings.MAILERS["default"]["OPTIONS"]["port"] = 1

    page = text_of(submit_form(sign_in_with_all_roles(recipient.tenant), url, to="dpo@example.com"))

    (detail,) = (vars(record)["detail"] for record in caplog.records if record.msg == "deletion_request_not_sent")
    assert "Connection refused" in detail
    assert f"so copy the text. The connection to the mail server failed ({detail})." in page
    assert not AuditEntry.objects.filter(action="Sent deletion request").exists()


def test_notice_that_needed_the_credential_becomes_a_task(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"notices_to": "/privacy"})
    deliver(recipient, local_worker)
    archive(recipient.destination)

    request = erase(recipient.tenant, external_id="000003")
    process_requests()

    assert "archived, so the notice cannot be uploaded. Contact the partner." in request.notices.get().problem


@pytest.mark.parametrize("is_downloaded", [True, False])
def test_deletion_request_needs_a_download(local_worker: LocalWorker, *, is_downloaded: bool) -> None:
    shop = PrintShop.create()
    first, waiting = shop.store(local_worker), shop.store(local_worker)
    if is_downloaded:
        shop.download(first)

    response = archive(shop.destination)

    assert response["Location"] == get_url(shop.destination, "deletion-request" if is_downloaded else "change")
    assert shop.download(waiting) is None


def test_rewind_review_asks_for_no_number_of_an_archived_partner(destination: Destination) -> None:
    approve(propose(destination, contract=make_contract(file_name="c_{nnn}.csv")))
    archive(destination)
    rewind_database()

    page = sign_in_with_all_roles(destination.tenant).get(REVIEW_URL)

    assert not any(destination.id.hex in name.replace("-", "") for name in fields_of(page, "finish-form"))


def test_pages_of_an_archived_partner_survive_the_deletion_of_its_list(destination: Destination) -> None:
    register = ListFactory.create(tenant=destination.tenant, name="Register")
    version = propose(destination, contract=make_contract(filters=[not_on("Register")]))
    approve(version)
    schedule = ScheduleFactory.create(destination=destination)
    job = ExportFactory.create(destination=destination)
    archive(destination)
    run_as("api", delete_list, register, "user:ann")
    web_client = sign_in_with_all_roles(destination.tenant)

    for url in (
        get_url(destination, "change"),
        f"/admin/exports/destinationcontract/{version.id}/change/",
        f"/admin/exports/schedule/{schedule.id}/change/",
        f"{EXPORTS}{job.id}/change/",
        "/admin/attention/",
    ):
        assert web_client.get(url).status_code == 200
