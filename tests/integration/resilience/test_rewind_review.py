"""Tests for the page on which an administrator reviews exports after a database rewind.

A rewind is a restore or failover that loses committed data. Several tests check which files the partner
receives after the review.
"""

import re
from datetime import timedelta
from functools import partial
from uuid import uuid4

import pytest
from django.db.models import F
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.actions import run_schedules
from exports.actions.create_export import Created
from exports.actions.create_replacement import JustificationRequired
from exports.admin.exports.urls import export_url
from exports.models import (
    CancellationRequest,
    Contact,
    ContactField,
    DatabaseRewind,
    Destination,
    ExportJob,
    FeedEvent,
    RewindScan,
    RewindSignal,
)
from exports.privacy.requests import lift_request
from exports.queries.rewinds import find_open_rewind
from exports.states import FailureReason, Status, derive_delivery_key
from reconciliation.polling import poll_due_destinations
from tests.support import contracts, decisions
from tests.support.console.banners import read_banner, read_choice
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    fields_of,
    find_suggested,
    sign_in_as,
    signed_in,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES, CONTACT_COUNT
from tests.support.contacts import import_text
from tests.support.contracts import change_terms
from tests.support.factories import (
    ApiTestClientFactory,
    ContractFactory,
    ExportFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import collect_notices, deliver, deliver_unknown, erase, process_requests, suppress
from tests.support.queries import get_terms, reload
from tests.support.rewinds import REVIEW_URL, finish_review, rewind_database, submit_decisions
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def administrator() -> RoleClient:
    return signed_in(UserFactory.create(is_superuser=True))


def rewind_and_scan() -> None:
    rewind_database()
    run_as("acknowledger", poll_due_destinations)


def list_undecided(administrator: RoleClient) -> list[str]:
    fields = fields_of(administrator.get(REVIEW_URL), "decide-form")
    return [name for name in fields if name not in {"rewind", "step", "others"}]


def run_queued(local_worker: LocalWorker) -> None:
    for job in ExportJob.objects.filter(status=Status.QUEUED).order_by("created_at"):
        local_worker.run(job)


def test_database_rewind_holds_unfinished_exports_for_review(
    recipient: Recipient, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    recorded, sent, cancelled, wanted = (ExportFactory.create(destination=recipient.destination) for _ in range(4))
    local_worker.run(recorded)
    recipient.file_path(sent).write_text("sent in the lost period")
    (recipient.inbox / "unrelated.txt").touch()
    rewind_and_scan()
    new = ExportFactory.create(destination=recipient.destination)

    assert RewindScan.objects.get().files == [recipient.file_path(sent).name]
    assert REVIEW_URL in administrator.get("/admin/").content.decode()
    assert "All exports are frozen" in text_of(administrator.get("/admin/attention/"))
    assert list_undecided(administrator) == [str(job.id) for job in (sent, cancelled, wanted)]
    assert "already has this file" in text_of(submit_decisions(administrator, {sent.id: "send"}))
    submit_decisions(administrator, {cancelled.id: "drop"})
    assert "Save a decision for every" in text_of(finish_review(administrator))
    submit_decisions(administrator, {"others": "send"})
    assert finish_review(administrator, privacy_requests="").status_code == 400
    for file in recipient.inbox.iterdir():
        file.unlink()
    run_queued(local_worker)
    assert recipient.list_files() == []

    assert finish_review(administrator).status_code == 302
    run_queued(local_worker)

    assert set(recipient.list_files()) == {recipient.file_path(wanted).name, recipient.file_path(new).name}
    assert "was found at the partner" in str(CancellationRequest.objects.get(job_id=sent.id).reason)
    warnings = {sent: "We found its file at", cancelled: "may have been sent without a record"}
    for job, warning in warnings.items():
        page = text_of(administrator.get(f"/admin/exports/exportjob/{job.id}/change/"))
        assert warning in page
        assert "Nothing was sent" not in page
    assert administrator.get("/healthz/ready").json()["checks"]["database_history"] == "ok"


@pytest.mark.parametrize("predates_rewind", [True, False])
def test_cancellation_warns_if_the_export_predates_a_database_rewind(
    recipient: Recipient, administrator: RoleClient, *, predates_rewind: bool
) -> None:
    older = ExportFactory.create(destination=recipient.destination)
    rewind_database()
    job = older if predates_rewind else ExportFactory.create(destination=recipient.destination)

    response = administrator.post(f"/admin/exports/exportjob/{job.id}/cancel/", {"request_id": uuid4()}, follow=True)

    page = text_of(response).lower()
    assert ("may have been sent without a record" in page) is predates_rewind
    assert ("nothing was sent" in page) is not predates_rewind


def test_administrator_chooses_which_missed_runs_start_after_a_database_rewind(
    recipient: Recipient, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    schedule = ScheduleFactory.create(destination=recipient.destination)
    assert schedule.next_run_at is not None
    due = [schedule.next_run_at.replace(year=schedule.next_run_at.year - years) for years in (2, 1, 0)]
    schedule.next_run_at = due[0]
    schedule.save()
    skipped, wanted, sent = map(schedule.export_id, due)
    file = recipient.inbox / f"contacts-{derive_delivery_key(sent)}.csv"
    file.touch()
    rewind_and_scan()
    file.unlink()

    assert finish_review(administrator).status_code == 400
    submit_decisions(administrator, {skipped: "drop", sent: "drop", "others": "send"})
    assert finish_review(administrator).status_code == 302
    run_as("api", run_schedules.run)
    run_queued(local_worker)

    assert recipient.list_files() == [f"contacts-{derive_delivery_key(wanted)}.csv"]
    page = text_of(administrator.get(f"/admin/exports/schedule/{schedule.id}/change/"))
    assert page.count("Settled in the review after a restore or failover") == 2


def test_run_whose_file_the_review_found_is_not_reported_as_missed(
    recipient: Recipient, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    schedule = ScheduleFactory.create(destination=recipient.destination)
    assert schedule.next_run_at is not None
    sent = schedule.export_id(schedule.next_run_at)
    file = recipient.inbox / f"contacts-{derive_delivery_key(sent)}.csv"
    file.touch()
    rewind_and_scan()

    submit_decisions(administrator, {sent: "drop"})
    assert finish_review(administrator).status_code == 302
    run_as("api", run_schedules.run)
    run_queued(local_worker)

    assert "catch up" not in text_of(administrator.get("/admin/attention/"))
    assert "Missed" not in text_of(administrator.get("/admin/exports/schedule/"))
    assert not FeedEvent.objects.filter(kind="schedule.Missed").exists()
    assert recipient.list_files() == [file.name]


def test_export_recreated_after_a_database_rewind_is_not_delivered_twice(
    recipient: Recipient, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    during_freeze = uuid4()
    after_freeze = uuid4()
    for export_id in (during_freeze, after_freeze):
        (recipient.inbox / f"contacts-{derive_delivery_key(export_id)}.csv").touch()
    rewind_and_scan()
    crm = ApiTestClientFactory.create(tenants=[recipient.tenant])

    crm.post({"id": during_freeze, "destination_id": recipient.destination.id})
    assert finish_review(administrator).status_code == 400
    submit_decisions(administrator, {during_freeze: "drop"})
    assert finish_review(administrator).status_code == 302
    crm.post({"id": after_freeze, "destination_id": recipient.destination.id})
    run_queued(local_worker)

    assert ExportJob.objects.get(id=after_freeze).failure_reason == FailureReason.FINAL_NAME_OCCUPIED
    assert [file.read_bytes() for file in recipient.inbox.iterdir()] == [b"", b""]


def test_export_cannot_be_resent_if_a_scan_found_its_file(recipient: Recipient, administrator: RoleClient) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    rewind_and_scan()
    submit_decisions(administrator, {job.id: "send"})

    for change in (recipient.file_path(job).touch, recipient.file_path(job).unlink):
        change()
        administrator.post(REVIEW_URL, fields_of(administrator.get(REVIEW_URL), "scan-form"))
        run_as("acknowledger", poll_due_destinations)
        assert "We found its file there" in text_of(finish_review(administrator))


def test_delta_export_includes_all_contacts_after_a_database_rewind(
    partner: PartnerAccount, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    delta = {"only_changes": True, "key_column": "external_id", "columns": ["external_id", "email"]}
    recipient = RecipientFactory.create(
        account=partner, contacts=CONTACT_COUNT, terms={"file_name": "delta-{nnn}.csv", **delta}
    )
    local_worker.run(ExportFactory.create(destination=recipient.destination))
    (recipient.inbox / "delta-003.csv").touch()
    job = ExportFactory.create(destination=recipient.destination)
    rewind_and_scan()
    page = administrator.get(REVIEW_URL)
    assert "It may be one of the files above" in text_of(page)
    ((field, suggested),) = [each for each in fields_of(page, "finish-form").items() if each[0].startswith("next-")]
    assert suggested == "4"
    submit_decisions(administrator, {"others": "send"})
    assert list_undecided(administrator) == [str(job.id)]

    submit_decisions(administrator, {job.id: "send"})
    assert finish_review(administrator, **{field: "3"}).status_code == 400
    assert finish_review(administrator, **{field: "5"}).status_code == 302
    local_worker.run(job)

    assert (recipient.inbox / "delta-005.csv").read_text().count("@example.org") == CONTACT_COUNT


def test_reviewer_can_set_the_next_file_number_for_a_past_date(
    partner: PartnerAccount, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"file_name": "{yyyy}-{mm}-{dd}_{nnn}.csv"})
    rewind_and_scan()
    DatabaseRewind.objects.update(lost_from=F("lost_from") - timedelta(days=3))
    lost_time = timezone.now() - timedelta(days=2)
    assert (
        finish_review(administrator, **{f"next-{recipient.destination.id}-{lost_time.date()}": "8"}).status_code == 302
    )
    late = ExportFactory.create(destination=recipient.destination)
    ExportJob.objects.update(created_at=lost_time)

    local_worker.run(late)

    assert recipient.list_files() == [f"{lost_time.date()}_008.csv"]


def test_rewind_scan_infers_deliveries_from_acknowledgments_rejections_and_control_files(
    partner: PartnerAccount,
) -> None:
    terms = {
        "file_name": "people-{nnn}.csv",
        "acknowledgment_name": "done/{stem}.ok",
        "rejection_name": "{name}.nak",
        "control_files": [{"suffix": ".fin"}],
    }
    inbox = RecipientFactory.create(account=partner, terms=terms).inbox
    (inbox / "done").mkdir()
    for path in ("done/people-001.ok", "people-002.csv.nak", "people-003.csv.fin", "people-004.ok"):
        (inbox / path).touch()

    rewind_and_scan()

    scan = RewindScan.objects.get()
    assert scan.files == ["people-001.csv", "people-002.csv", "people-003.csv"]
    assert scan.error == ""


def test_scan_after_a_restore_ignores_old_unused_contracts(recipient: Recipient, partner: PartnerAccount) -> None:
    running = ExportFactory.create(destination=recipient.destination, running=True)
    for name, is_active in (("unused", True), ("active", True), ("proposed", False)):
        terms = {"file_name": f"{name}-{{n}}.csv"}
        ContractFactory.create(destination=recipient.destination, account=partner, active=is_active, terms=terms)
        (recipient.inbox / f"{name}-1.csv").touch()
    recipient.file_path(running).touch()

    rewind_and_scan()

    assert RewindScan.objects.get().files == ["active-1.csv", recipient.file_path(running).name, "proposed-1.csv"]


def test_unapproved_server_is_not_scanned_after_a_database_rewind(
    recipient: Recipient,
) -> None:
    moved = change_terms(get_terms(recipient.destination), host="localhost", file_name="moved-{n}.csv")
    version = contracts.propose(recipient.destination, contract=moved, is_tested=False)
    (recipient.inbox / "moved-1.csv").touch()
    rewind_and_scan()
    assert RewindScan.objects.get().files == []
    assert "only after approval" in RewindScan.objects.get().error

    contracts.approve(version)
    run_as("acknowledger", poll_due_destinations)

    assert RewindScan.objects.get().files == ["moved-1.csv"]


def test_privacy_request_lists_possibly_disclosed_files_after_a_database_rewind(
    recipient: Recipient, administrator: RoleClient
) -> None:
    name = f"contacts-{uuid4()}.csv"
    (recipient.inbox / name).touch()
    rewind_and_scan()
    request = suppress(recipient.tenant, external_id="000003")
    process_requests()
    process_requests()

    assert "may contain the person" in request.notices.get().problem
    url = f"/admin/privacy-requests/{request.id}/"

    assert f"Possibly disclosed {recipient.destination.name}: {name}" in text_of(administrator.get(url))
    assert f"{recipient.destination.name},Possibly disclosed" in administrator.post(url, {"download": "yes"}).text
    for tenant, expected in ((recipient.tenant, [[name]]), (TenantFactory.create(), [])):
        headers = ApiTestClientFactory.create(tenants=[tenant], scopes=["privacy"]).headers
        response = RoleClient().post(
            "/api/v1/privacy-requests/search/", {"external_id": "000003"}, "application/json", headers=headers
        )
        (gap,) = response.json()["disclosure_gaps"]
        assert [each["file_names"] for each in gap["possible_disclosures"]] == expected


def test_scan_after_a_database_rewind_always_reports_files_with_fixed_names(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(
        destination=RecipientFactory.create(account=partner, terms={"file_name": "people.csv"}).destination
    )
    local_worker.run(job)
    rewind_and_scan()
    assert (reload(job).status, RewindScan.objects.get().files) == (Status.COMPLETED, ["people.csv"])


def test_rewind_review_cannot_finish_before_servers_are_checked(
    partner: PartnerAccount, administrator: RoleClient
) -> None:
    RecipientFactory.create(account=partner, terms={"port": 1})
    rewind_database()
    assert "servers have been checked" in text_of(finish_review(administrator))

    run_as("acknowledger", poll_due_destinations)

    assert "We could not check their folder" in text_of(administrator.get(REVIEW_URL))
    assert finish_review(administrator).status_code == 302


def test_rewind_review_cannot_finish_while_exports_are_running(administrator: RoleClient) -> None:
    job = ExportFactory.create(running=True)
    ExportFactory.create(delivering=True)
    rewind_and_scan()
    submit_decisions(administrator, {job.id: "send"})

    page = text_of(finish_review(administrator))
    assert "returned to the queue" in page
    assert "It was being sent. We will not start it again." in page
    assert find_open_rewind() is not None


def test_second_database_rewind_invalidates_earlier_review_decisions(administrator: RoleClient) -> None:
    job = ExportFactory.create()
    first = rewind_database()
    stale_form = fields_of(administrator.get(REVIEW_URL), "decide-form")
    submit_decisions(administrator, {job.id: "send"})

    second = rewind_database()
    administrator.post(REVIEW_URL, stale_form | {str(job.id): "send"})

    assert second.lost_from == first.lost_from
    assert list_undecided(administrator) == [str(job.id)]


def test_rewind_review_requires_an_administrator_of_all_tenants() -> None:
    tenants = TenantFactory.create_batch(2)
    form = {"rewind": rewind_database().pk, "step": "finish"}
    for user in (sign_in_as("Export operators", *tenants), sign_in_as("Export administrators", tenants[0])):
        assert user.get(REVIEW_URL).status_code == 403
        assert user.post(REVIEW_URL, form).status_code == 403
        assert "may have lost recent changes" in text_of(user.get("/admin/"))

    assert finish_review(sign_in_as("Export administrators", *tenants)).status_code == 302
    assert find_open_rewind() is None


def test_rewind_cannot_be_reviewed_without_access_to_inactive_tenants() -> None:
    administrator = sign_in_as("Export administrators", TenantFactory.create())
    TenantFactory.create(is_active=False)
    rewind_database()

    assert administrator.get(REVIEW_URL).status_code == 403


def test_privacy_notices_wait_for_review_if_they_predate_a_database_rewind(
    partner: PartnerAccount, local_worker: LocalWorker, administrator: RoleClient
) -> None:
    def collect_ids() -> list[str]:
        return [each["external_id"] for notice in collect_notices(recipient) for each in notice["identifiers"]]

    recipient = RecipientFactory.create(account=partner, terms={"columns": ["external_id"], "notices_to": "/privacy"})
    deliver(recipient, local_worker)
    suppress(recipient.tenant, external_id="000001")
    lifted = suppress(recipient.tenant, external_id="000002")
    rewind_and_scan()
    suppress(recipient.tenant, external_id="000003")

    assert collect_ids() == ["000003"]

    run_as("api", lift_request, lifted, "user:dora", "Lifted in the lost period.")
    assert finish_review(administrator).status_code == 302
    assert collect_ids() == ["000001"]


def test_console_shows_possible_data_loss_after_a_restore(recipient: Recipient, administrator: RoleClient) -> None:
    name = f"contacts-{uuid4()}.csv"
    (recipient.inbox / name).touch()
    rewind_and_scan()
    rewind = DatabaseRewind.objects.get()
    start, end = (f"{moment:%-d %b %Y %H:%M:%S}" for moment in (rewind.lost_from, rewind.detected_at))

    assert timedelta(hours=1) <= rewind.detected_at - rewind.lost_from < timedelta(hours=2)
    assert read_banner(administrator.get(REVIEW_URL)).startswith("Our records from 03:00 to 03:00 today may be lost")
    assert f"Changes made between {start} and {end} may be lost." in text_of(administrator.get(REVIEW_URL))
    assert finish_review(administrator).status_code == 302
    page = administrator.get(f"/admin/contacts/{recipient.tenant.contacts.earliest('id').id}/")
    assert f"Possibly disclosed {recipient.destination.name}: {name}" in text_of(page)


def test_worker_exports_the_correct_field_after_fields_are_recreated_in_another_order(
    recipient: Recipient, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    terms = {"columns": ["segment"], "credential_id": get_terms(recipient.destination).connection.credential}
    for content in ("id,segment,salary\n1,gold,secret\n", "id,salary,segment\n1,secret,gold\n"):
        ContactField.objects.filter(key__in=("segment", "salary")).delete()
        Contact.objects.all().delete()
        import_text(recipient.tenant, content, "--add-fields")
        ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms=terms)

        assert recipient.file_path(deliver(recipient, local_worker)).read_text() == "segment\ngold\n"


def test_replacement_requires_justification_if_the_original_predates_a_database_rewind(
    recipient: Recipient,
) -> None:
    create_failed = partial(
        ExportFactory.create, destination=recipient.destination, failed=True, failure_reason=FailureReason.BUILD_FAILED
    )
    older = create_failed()
    recipient.file_path(older).write_text("a replacement from the lost period")
    rewind_and_scan()

    assert isinstance(decisions.request_replacement(older, answers=None), JustificationRequired)
    assert isinstance(decisions.request_replacement(create_failed(), answers=None), Created)


def test_erasure_warns_of_a_possible_disclosure_after_a_database_rewind(
    recipient: Recipient,
) -> None:
    (recipient.inbox / f"contacts-{uuid4()}.csv").write_text("imported-in-the-lost-period")
    rewind_and_scan()

    request = erase(recipient.tenant, external_id="imported-in-the-lost-period")
    process_requests()

    assert "may contain the person" in request.notices.get().problem


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("is_found", [True, False])
def test_new_export_warns_if_the_scan_found_the_mailing(
    recipient: Recipient, administrator: RoleClient, *, is_found: bool
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    if is_found:
        recipient.file_path(job).touch()
    rewind_and_scan()
    submit_decisions(administrator, {job.id: "drop"})
    finish_review(administrator)

    response = submit_form(sign_in_as("Export operators", job.tenant), f"{EXPORTS}start/", confirmed="yes", **EVERYONE)

    assert response.status_code == (409 if is_found else 302)
    if is_found:
        assert "Its file was found at the partner" in text_of(response)


@pytest.mark.parametrize("for_all", [False, True])
def test_do_not_send_wins_over_a_colleagues_quicker_decision(
    recipient: Recipient, local_worker: LocalWorker, administrator: RoleClient, *, for_all: bool
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    rewind_and_scan()
    old_tab = fields_of(administrator.get(REVIEW_URL), "decide-form")
    submit_decisions(administrator, {job.id: "send"})

    field = "others" if for_all else str(job.id)
    administrator.post(REVIEW_URL, old_tab | {field: "drop"})
    finish_review(administrator)
    run_queued(local_worker)

    assert ExportJob.objects.get().status == Status.CANCELED
    assert not recipient.list_files()


@pytest.mark.soak_except("pending-Checking their folder")
@pytest.mark.parametrize(
    ("cause", "sentence"),
    [("pending", "Checking their folder"), ("unreachable", "We could not check"), ("inactive", "We do not check")],
)
def test_folder_that_was_not_checked_is_not_taken_for_empty(
    partner: PartnerAccount, administrator: RoleClient, cause: str, sentence: str
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"port": 1} if cause == "unreachable" else {})
    job = ExportFactory.create(destination=recipient.destination)
    Destination.objects.update(is_enabled=cause != "inactive")
    rewind_database()
    if cause != "pending":
        run_as("acknowledger", poll_due_destinations)

    submit_decisions(administrator, {"others": "send"})

    page = text_of(administrator.get(REVIEW_URL))
    assert sentence in page
    assert "no new file" not in page
    assert list_undecided(administrator) == [str(job.id)]


def test_choice_for_the_remaining_rows_covers_only_those_that_were_shown(
    recipient: Recipient, administrator: RoleClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.system.rewinds.MAX_ITEMS", 1)
    _shown, unseen = ExportFactory.create_batch(2, destination=recipient.destination)
    rewind_and_scan()
    page = administrator.get(REVIEW_URL)

    for _ in range(2):
        administrator.post(REVIEW_URL, fields_of(page, "decide-form") | {"others": "send"})

    assert "Save these to see the other 1." in text_of(page)
    assert list_undecided(administrator) == [str(unseen.id)]


@pytest.mark.soak_except("system_identifier", "table_oid")
@pytest.mark.parametrize("signal", RewindSignal)
def test_only_a_loaded_backup_is_called_a_restore(
    recipient: Recipient, administrator: RoleClient, signal: RewindSignal
) -> None:
    waiting, found = ExportFactory.create_batch(2, destination=recipient.destination)
    failed = ExportFactory.create(destination=recipient.destination, failed=True)
    recipient.file_path(found).touch()
    rewind_and_scan()
    DatabaseRewind.objects.update(signals=[signal])
    submit_decisions(administrator, {})

    paths = [REVIEW_URL, "/admin/", "/admin/attention/", EXPORTS, export_url(failed.id, "replace")]
    paths += [export_url(job.id) for job in (waiting, found, failed)]
    claiming = [path for path in paths if re.search(r"restored?\b(?! or fail)", text_of(administrator.get(path)))]

    assert claiming == ([REVIEW_URL] if signal is RewindSignal.TABLE_OID else [])


def test_failure_whose_lost_replacement_was_found_is_to_be_dismissed(
    recipient: Recipient, administrator: RoleClient
) -> None:
    failed = ExportFactory.create(destination=recipient.destination, failed=True)
    recipient.file_path(failed).write_text("a replacement from the lost period")
    rewind_and_scan()
    finish_review(administrator)

    assert list(find_suggested(sign_in_as("Export operators", failed.tenant).get(export_url(failed.id)))) == ["Dismiss"]
    for page in ("change", "replace"):
        banner = read_banner(administrator.get(export_url(failed.id, page)))
        assert banner.startswith("We found its file")
        assert "whether" not in banner


def test_found_file_that_a_failed_upload_may_have_left_is_not_taken_for_complete(
    partner: PartnerAccount, administrator: RoleClient
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"control_files": [{"suffix": ".fin"}]})
    failed = ExportFactory.create(destination=recipient.destination, reconciled_to_failed=True)
    recipient.file_path(failed).touch()
    rewind_and_scan()
    finish_review(administrator)

    page = sign_in_as("Export operators", failed.tenant).get(export_url(failed.id))

    assert read_banner(page).endswith("is complete. Send it again only if it is not, and nobody cancelled it.")


@pytest.mark.parametrize(("file_name", "is_its_own"), [("{key}.csv", True), ("{n}.csv", True), ("people.csv", False)])
def test_unknown_outcome_does_not_ask_whether_a_found_file_arrived(
    partner: PartnerAccount, local_worker: LocalWorker, administrator: RoleClient, file_name: str, *, is_its_own: bool
) -> None:
    job = deliver_unknown(RecipientFactory.create(account=partner, terms={"file_name": file_name}), local_worker)
    rewind_and_scan()
    finish_review(administrator)

    banner = read_banner(sign_in_as("Reconciliation staff", job.tenant).get(export_url(job.id)))

    assert banner.startswith("We found its file") is is_its_own
    assert ("whether they received" in banner) is not is_its_own


@pytest.mark.parametrize(("is_found", "button"), [(True, "Save the answer"), (False, "Mark as not delivered")])
def test_denial_does_not_overrule_a_file_that_the_review_found(
    recipient: Recipient, button: str, *, is_found: bool
) -> None:
    job = ExportFactory.create(destination=recipient.destination, unknown=True)
    if is_found:
        recipient.file_path(job).touch()
    rewind_and_scan()

    page = sign_in_as("Reconciliation staff", job.tenant).get(export_url(job.id, "reconcile"))

    assert read_choice(page, "missing").button == button
