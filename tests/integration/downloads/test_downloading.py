"""Storing and downloading a file, and what is recorded about it."""

import hashlib
import re
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any

import pytest
from django.core import mail
from django.core.management import call_command
from django.db import ProgrammingError

from exports.background.backlogs import get_time_until_due
from exports.contacts.store import save_contacts
from exports.models import (
    AuditEntry,
    Download,
    ExportedContacts,
    ExportJob,
    FormerIdentifiers,
    StoredFile,
    StoredFileChunk,
)
from exports.privacy import processing
from exports.privacy.requests import decide_match, lift_request
from exports.sql import execute
from exports.states import FailureReason, Status
from exports.support.credentials import new_key
from exports.transports.stored import transport
from tests.support import transitions
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    fields_of,
    sign_in_as,
    sign_in_with_all_roles,
    signed_in,
    submit_form,
    text_of,
)
from tests.support.constants import EXPORTS_URL, PASSWORD
from tests.support.contacts import delete
from tests.support.downloads import CONTENT, PrintShop, expire, file_url, read_body
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFactory,
    HoldFactory,
    ListFactory,
    SubscriptionFactory,
    UserFactory,
)
from tests.support.privacy import OFFICER, erase, expire_retention_period, process_requests, suppress
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient, run_as
from tests.support.subscriptions import send_all
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


def has_content() -> bool:
    return StoredFileChunk.objects.exists() or StoredFile.objects.exclude(ciphertext=None).exists()


def list_notified_files(shop: PrintShop) -> list[list[ExportJob]]:
    """Record an objection, and return the exports of each notice that it causes."""
    request = suppress(shop.destination.tenant, external_id="000001")
    process_requests()
    return [list(ExportJob.objects.filter(id__in=each.export_ids)) for each in request.notices.all()]


@pytest.mark.usefixtures("check_invariants")
def test_downloader_starts_an_export_and_gets_its_file(shop: PrintShop, local_worker: LocalWorker) -> None:
    review = submit_form(shop.client, f"{EXPORTS}start/")
    shop.client.post(f"{EXPORTS}start/", fields_of(review) | {"confirmed": "yes"} | EVERYONE)
    job = ExportJob.objects.get()
    local_worker.run(job)
    assert reload(job).status == Status.QUEUED, "the cancellation window applies"
    shop.client.post(f"{EXPORTS}{job.id}/send_now/")
    local_worker.run(job)

    assert "Ready to download" in shop.read_page(job)
    assert "Download the file" in shop.read_page(job, "file")
    assert not Download.objects.exists()
    assert not any(b"example" in bytes(chunk.data) for chunk in StoredFileChunk.objects.all())

    response = shop.client.post(file_url(job))

    assert read_body(response) == CONTENT
    assert response["Content-Disposition"] == 'attachment; filename="appeal.csv"'
    assert response["Content-Length"] == str(len(CONTENT))
    assert "no-store" in response["Cache-Control"]
    assert AuditEntry.objects.about(job).get().actor == job.created_by
    for page in ("change", "receipt"):
        shown = shop.read_page(job, page)
        assert f"Downloaded by {shop.user.username}" in shown
        assert "Delivered" not in shown
    for path in ("/admin/", EXPORTS, f"/admin/exports/destination/{job.destination_id}/change/"):
        tabs = int(path == EXPORTS)  # The list's tab for this status has that name.
        assert shop.client.get(path).content.decode().lower().count("delivered") == tabs, path
    assert shop.download(job) == CONTENT
    client = ApiTestClientFactory.create(tenants=[job.tenant])
    receipt = RoleClient().get(f"{EXPORTS_URL}{job.id}/receipt/", headers=client.headers).json()
    assert (receipt["server"], receipt["file"]["sha256"]) == (None, hashlib.sha256(CONTENT).hexdigest())
    assert [each["downloaded_by"] for each in receipt["download"]["downloads"]] == [job.created_by] * 2


def test_notification_does_not_call_a_stored_file_delivered(shop: PrintShop, local_worker: LocalWorker) -> None:
    SubscriptionFactory.create(tenant=shop.destination.tenant, by_email=True, kinds=["export.Completed"])
    shop.store(local_worker)

    send_all()

    assert mail.outbox[0].subject.endswith(f"Ready to download: 1 export to {shop.destination.name}")


def test_only_a_downloaded_file_has_recipients_for_a_list(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    path = f"/api/v1/lists/{ListFactory.create(tenant=job.tenant).id}/recipients/"
    headers = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["import", "view"]).headers
    fill = partial(RoleClient().post, path, {"export": job.id, "mode": "merge"}, "application/json", headers=headers)

    assert "was not downloaded" in fill().content.decode()
    shop.download(job)
    assert fill().status_code == 201


def test_download_requires_reauthentication(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    session = shop.client.session
    del session["account_authentication_methods"]
    session.save()

    prompt = shop.client.post(file_url(job))["Location"]
    assert "reauthenticate" in prompt
    assert shop.client.get(file_url(job))["Location"] == prompt

    assert shop.client.post(prompt, {"password": PASSWORD})["Location"] == file_url(job)
    assert not Download.objects.exists()
    assert read_body(shop.client.post(file_url(job))) == CONTENT


def test_only_the_recipient_gets_the_file(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    others = {
        "colleague": sign_in_as("Downloaders", job.tenant),
        "owner": signed_in(UserFactory.create(is_superuser=True)),
        "operator": sign_in_as("Export operators", job.tenant),
        "stranger": PrintShop.create().client,
        "anonymous": RoleClient(),
    }

    statuses = {name: client.post(file_url(job)).status_code for name, client in others.items()}

    assert statuses == {"colleague": 403, "owner": 403, "operator": 403, "stranger": 404, "anonymous": 302}
    assert file_url(job) not in others["colleague"].get(f"{EXPORTS}{job.id}/change/").content.decode()
    assert file_url(job) in shop.client.get(f"{EXPORTS}{job.id}/change/").content.decode()
    assert not Download.objects.exists()


def test_file_with_an_objector_stays_blocked_when_a_stranger_gets_their_id(
    shop: PrintShop, local_worker: LocalWorker
) -> None:
    tenant = shop.destination.tenant
    save_contacts(tenant.id, {"A": {"given_name": "Pat", "family_name": "Lee", "email": "pat@example.org"}})
    earlier = shop.store(local_worker)
    request = suppress(tenant, external_id="A")

    (saved,) = save_contacts(tenant.id, {"A": {"given_name": "Sam", "family_name": "Roe", "email": "sam@example.org"}})
    decide_match(request, saved.number or 0, "user:dora", is_same_person=False)

    assert shop.download(earlier) is None
    assert b"sam@example.org" in (shop.download(shop.store(local_worker)) or b"")


def _update(row: Any, **values: object) -> None:
    type(row).objects.filter(pk=row.pk).update(**values)


def _erase_someone_else(job: ExportJob) -> None:
    save_contacts(job.tenant_id, {"other": {"email": "other@example.org"}})
    erase(job.tenant, email="other@example.org")


OBSTACLES: dict[str, tuple[Callable[[ExportJob], object], str]] = {
    "expiry": (expire, "for one hour only"),
    "objection": (lambda job: suppress(job.tenant, external_id="000002"), "has objected"),
    "erasure of someone else": (_erase_someone_else, "no longer exists"),
    "paused partner": (lambda job: HoldFactory.create(destination=job.destination), "are paused"),
    "paused tenant": (lambda job: HoldFactory.create(tenant=job.tenant), "are paused"),
    "freeze": (lambda _: HoldFactory.create(frozen=True), "are paused"),
    "disabled partner": (lambda job: _update(job.destination, is_enabled=False), "are disabled"),
    "inactive tenant": (lambda job: _update(job.tenant, is_active=False), "are disabled"),
}


@pytest.mark.parametrize("name", OBSTACLES)
def test_refused_download_says_why_and_records_nothing(shop: PrintShop, local_worker: LocalWorker, name: str) -> None:
    job = shop.store(local_worker)
    obstruct, reason = OBSTACLES[name]
    obstruct(job)

    response = shop.client.post(file_url(job))

    assert response.status_code in (409, 410)
    assert reason in text_of(response)
    assert reason in shop.read_page(job, "file")
    assert not Download.objects.exists()


def test_file_with_an_objector_is_not_shown_as_ready(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    suppress(job.tenant, external_id="000002")

    page = shop.read_page(job)

    assert "It cannot be downloaded Someone in this file has objected" in page
    assert "Ready to download" not in page


def test_download_resumes_when_its_obstacles_are_gone(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    ContactFactory.create(tenant=job.tenant, external_id="later")
    suppress(job.tenant, external_id="later")
    run_as("api", lift_request, suppress(job.tenant, external_id="000002"), OFFICER, "Consented again")
    HoldFactory.create(destination=job.destination, ended=True)
    other = PrintShop.create().destination
    HoldFactory.create(destination=other)
    erase(other.tenant, external_id="000002")

    assert shop.download(job) == CONTENT


def test_privacy_job_deletes_a_file_when_it_expires(shop: PrintShop, local_worker: LocalWorker) -> None:
    expired, current = shop.store(local_worker), shop.store(local_worker)
    assert (
        timedelta(minutes=50)
        < (run_as("worker", get_time_until_due, processing.BACKLOGS) or timedelta())
        < timedelta(hours=1)
    )
    expire(expired)

    process_requests()

    assert set(StoredFileChunk.objects.values_list("file_id", flat=True)) == {current.id}
    assert StoredFile.objects.get(ciphertext=None).job == expired
    assert "Expired, never downloaded" in shop.read_page(expired)
    assert shop.download(current) == CONTENT


@pytest.mark.usefixtures("check_invariants")
def test_erasure_deletes_the_stored_files(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)

    erase(job.tenant, external_id="000001")

    assert not has_content()
    assert "Deleted by an erasure, never downloaded" in shop.read_page(job)


@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("address", ["privacy@shop.example", ""])
def test_notice_covers_only_downloaded_files(local_worker: LocalWorker, address: str) -> None:
    shop = PrintShop.create(notices_to=address)
    downloaded, _stored = shop.store(local_worker), shop.store(local_worker)
    shop.download(downloaded)

    assert list_notified_files(shop) == [[downloaded]]

    officer = sign_in_as("Privacy officers", downloaded.tenant)
    is_task = "no address for notices" in text_of(officer.get("/admin/attention/"))
    told = [each.to for each in mail.outbox if "person1@example.org" in each.body]
    assert (told, is_task) == (([[address]], False) if address else ([], True))
    contact = officer.get(f"/admin/contacts/{downloaded.tenant.contacts.get(external_id='000001').id}/")
    assert "Downloaded" in text_of(contact)
    assert "Not downloaded" in text_of(contact)


def test_retention_keeps_download_records_but_no_deleted_values(shop: PrintShop, local_worker: LocalWorker) -> None:
    first, never, last = (shop.store(local_worker) for _ in range(3))
    shop.download(first)
    shop.download(last)
    expire(first, never, last)
    delete(first.tenant, "000001")
    assert "person1@example.org" in str(list(FormerIdentifiers.objects.values()))

    expire_retention_period()

    assert "person1@example.org" not in str(list(FormerIdentifiers.objects.values()))
    assert set(ExportedContacts.objects.values_list("attempt_id", flat=True)) == {first.attempt_id, last.attempt_id}


def test_rewind_deletes_all_files_and_counts_recent_ones_as_downloaded(
    shop: PrintShop, local_worker: LocalWorker
) -> None:
    old, recent = shop.store(local_worker), shop.store(local_worker)
    expire(old, seconds=3_700)  # The rewind loses one hour.
    expire(recent, seconds=3_500)
    request = suppress(old.tenant, external_id="000001")
    _update(request, process_at=None)

    rewind_database()

    assert not has_content()
    assert "Expired, never downloaded" in shop.read_page(old)
    assert "Possibly downloaded" in shop.read_page(recent)
    process_requests()
    assert request.notices.get().export_ids == [recent.id]
    contact = old.tenant.contacts.get(external_id="000001")
    assert "Possibly downloaded" in text_of(shop.client.get(f"/admin/contacts/{contact.id}/"))


def test_storing_that_a_rewind_interrupted_may_have_been_downloaded(shop: PrintShop) -> None:
    job = shop.start(delivering=True)
    rewind_database()
    transitions.expire_lease(job)

    recover()

    assert reload(job).status == Status.OUTCOME_UNKNOWN


@pytest.mark.parametrize("is_downloaded", [False, True])
def test_archiving_ends_downloads(shop: PrintShop, local_worker: LocalWorker, *, is_downloaded: bool) -> None:
    job = shop.store(local_worker)
    if is_downloaded:
        shop.download(job)
    owner = sign_in_with_all_roles(job.tenant)
    url = f"/admin/exports/destination/{job.destination_id}/archive/"
    assert "1 stored file can no longer be downloaded." in text_of(owner.get(url))

    response = owner.post(url, {"reason": "Another printer."})

    assert response["Location"].endswith("/deletion-request/" if is_downloaded else "/change/")
    assert shop.download(job) is None
    page = shop.client.get(f"{EXPORTS}{job.id}/change/")
    assert file_url(job) not in page.content.decode()
    assert "Ready to download" not in text_of(page)
    assert "is kept for" not in text_of(page)
    suppress(job.tenant, external_id="000001")
    process_requests()
    tasks = text_of(owner.get("/admin/attention/"))
    assert ("no address for notices. Contact the partner." in tasks) == is_downloaded


def test_file_over_the_limit_fails_with_advice(
    shop: PrintShop, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(transport, "MAX_FILE_BYTES", len(CONTENT))
    shop.store(local_worker)
    monkeypatch.setattr(transport, "MAX_FILE_BYTES", len(CONTENT) - 1)
    job = shop.start()

    local_worker.run(job)

    assert (reload(job).failure_reason, reload(job).delivery_authorized_at) == (FailureReason.BUILD_FAILED, None)
    assert "Compress it" in shop.read_page(job)


@pytest.mark.usefixtures("check_invariants")
def test_spool_file_that_changed_is_not_stored(shop: PrintShop, local_worker: LocalWorker, spool: Any) -> None:
    job = shop.start()
    with paused_at("authorize.after") as pause:
        attempt = local_worker.start(job)
        pause.wait()
        next(spool.iterdir()).write_bytes(CONTENT.upper())
    attempt.result(timeout=20)

    assert reload(job).failure_reason == FailureReason.NOT_DELIVERED
    assert not StoredFile.objects.exists()
    assert list_notified_files(shop) == []


def test_swapped_chunks_are_not_released(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    StoredFileChunk.objects.filter(index=0).update(data=StoredFileChunk.objects.get(index=1).data)

    assert "cannot be read" in text_of(shop.client.post(file_url(job)))
    assert not Download.objects.exists()


def test_file_survives_a_key_rotation(shop: PrintShop, local_worker: LocalWorker, settings: Any) -> None:
    job = shop.store(local_worker)
    old, key = settings.EXPORTS, new_key()
    settings.EXPORTS = replace(old, credential_keys=(key, *old.credential_keys))
    call_command("reencrypt_credentials")
    settings.EXPORTS = replace(old, credential_keys=(key,))

    assert shop.download(job) == CONTENT


@pytest.mark.parametrize("query", ["SELECT data FROM stored_file_chunks", "SELECT ciphertext FROM stored_files"])
def test_auditor_cannot_read_files(query: str) -> None:
    with pytest.raises(ProgrammingError, match="permission denied"):
        run_as("auditor", execute, query)


def test_partners_number_their_files_separately(local_worker: LocalWorker) -> None:
    first, second = (PrintShop.create(file_name="appeal-{nn}.csv") for _ in range(2))

    names = [shop.store(local_worker).expected_file_name for shop in (first, first, second)]

    assert names == ["appeal-01.csv", "appeal-02.csv", "appeal-01.csv"]


def test_exports_with_one_file_name_run_side_by_side(shop: PrintShop, local_worker: LocalWorker) -> None:
    shop.start(running=True)

    assert shop.download(shop.store(local_worker)) == CONTENT


@pytest.mark.soak
def test_file_of_the_maximum_size_is_stored_and_downloaded(local_worker: LocalWorker) -> None:
    shop = PrintShop.create(columns=["external_id", "notes"])
    note = "x" * 990
    save_contacts(shop.destination.tenant_id, {f"{n:06}": {"notes": note} for n in range(52_000)})
    expected = b"external_id,notes\n" + b"".join(b"%06d,%s\n" % (n, note.encode()) for n in range(52_000))
    assert 0.98 < len(expected) / transport.MAX_FILE_BYTES <= 1

    assert shop.download(shop.store(local_worker)) == expected


@pytest.mark.usefixtures("check_invariants")
def test_erasure_that_finds_nobody_leaves_the_file(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    erase(job.tenant, email="other@example.org")
    assert shop.download(job) == CONTENT


def test_late_cancellation_says_whether_a_copy_can_exist(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    url = f"{EXPORTS}{job.id}/cancel/"
    advice = r"Do not use \S+ or pass it on, and delete any copy\. Recording this deletes the stored file\."
    assert re.search(advice, text_of(shop.client.get(url)))

    expire(job)

    shown = text_of(shop.client.get(url))
    assert "never downloaded Nothing was disclosed." in shown
    assert "There is nothing left to cancel." in shown
    assert not re.search(advice, shown)
