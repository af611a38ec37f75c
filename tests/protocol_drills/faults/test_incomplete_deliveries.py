"""Only a whole delivery counts, whatever the partner acknowledges, and the pages lead from a part to the whole list."""

import asyncio
import csv
import os
import shutil
from collections.abc import Callable
from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from django.core import mail
from django.db.models import F

from exports.admin.exports.urls import export_url
from exports.contacts.store import save_contacts
from exports.delivery.evidence import AboutToPublish, Found
from exports.models import ExportAttemptEvent, ExportJob, Tenant
from exports.queries.delivery_case import load_evidence
from exports.states import FailureReason, Status
from exports.transports.sftp.client import upload
from tests.support.audit import find_violations
from tests.support.console import bulk_reconciliation as bulk
from tests.support.console.banners import fetch_banner, give_answer, read_choice
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, find_suggested, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.deltas import DELTA_TERMS
from tests.support.factories import ExportFactory
from tests.support.privacy import download_disclosures, erase, expire_retention_period, process_requests
from tests.support.privacy import suppress as object_to
from tests.support.queries import get_evidence, reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient
from tests.support.sftp.flaky_server import FlakyFiles
from tests.support.sftp.scripted import (
    ScriptedServer,
    allow,
    die,
    fail,
    hang_up,
    in_turn,
    poll,
    refuse,
    take_over,
)
from tests.support.situations import mark_as_not_delivered, save_no, save_yes
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, armed

pytestmark = [pytest.mark.usefixtures("check_invariants"), pytest.mark.django_db(transaction=True, databases=ALIASES)]

DONE = "done/{name}"
DIRECT: dict[str, Any] = {"publishing": "direct", "columns": ["external_id", "email"]}
ACKNOWLEDGES: dict[str, Any] = {"acknowledgment_name": DONE, "acknowledgment_completes": True}
REMOVES: dict[str, Any] = ACKNOWLEDGES | {"acknowledgment_name": "{name}", "acknowledged_by": "disappears"}
SILENT: dict[str, Any] = {"acknowledgment_name": "", "acknowledgment_completes": False}
OVERWRITES: dict[str, Any] = {"file_name": "c.csv", "if_name_taken": "overwrite", "overwrite_agreement": "T-1"}
NOTICES: dict[str, Any] = {"notices_to": "privacy@example.org"}
WITH_CONTROL: dict[str, Any] = {"control_files": [{"suffix": ".fin"}]}
PEOPLE = {f"p{number}": {"email": f"p{number}@example.org"} for number in range(8)}
BLOCK_BYTES = 64
SOURCE = {"evidence_ref": "Pia by phone"}

SendPart = Callable[..., ExportJob]


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer, tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    server.collects_at_once = False
    (server.root / "done").mkdir()
    save_contacts(tenant.id, PEOPLE)
    monkeypatch.setattr(upload, "WRITE_BYTES", BLOCK_BYTES)


@pytest.fixture
def clerk(tenant: Tenant) -> RoleClient:
    return sign_in_as("Reconciliation staff", tenant)


@pytest.fixture
def send_part(server: ScriptedServer, local_worker: LocalWorker) -> SendPart:
    """Return a function that breaks a direct write after one block. The partner takes and acknowledges that block."""

    def send(*, is_seen: bool = True, is_polled: bool = True, **terms: Any) -> ExportJob:
        job = server.add_export(**DIRECT | ACKNOWLEDGES | terms)
        server.before["write"] = [allow, *[hang_up] * 10]
        with armed("delivery.after_publish", lambda: None if is_seen else server.collect(DONE)):
            local_worker.run(job)
        server.before.clear()
        server.collect(DONE)
        if is_polled:
            poll(job)
        assert [len(content) for content in server.data] == [BLOCK_BYTES]
        return reload(job)

    return send


def keep_only_the_start(server: ScriptedServer) -> None:
    """Let the server confirm every request of the next direct write, but keep only one block."""

    async def shorten(_files: FlakyFiles) -> None:
        (path,) = server.root.glob("c*.csv")
        os.truncate(path, BLOCK_BYTES)

    server.after["close"].append(shorten)


def find_step(user: RoleClient, job: ExportJob, label: str) -> str:
    suggested = find_suggested(user.get(export_url(job.id)))
    assert list(suggested) == [label]
    return suggested[label]


def follow_advice_to_give_up(clerk: RoleClient, job: ExportJob) -> None:
    assert "mark it as not delivered, under “Reconcile → Decide otherwise”" in fetch_banner(clerk, job)
    submit_form(clerk, find_step(clerk, job, "Reconcile"), resolution="Failed", reason="Incomplete", **SOURCE)
    assert reload(job).status == Status.FAILED


def follow_advice_to_run_again(job: ExportJob, worker: LocalWorker) -> None:
    operator = sign_in_as("Export operators", job.tenant)
    url = operator.get(find_step(operator, job, "Run again"))["Location"]
    response = submit_form(operator, url, confirmed="yes", **EVERYONE)
    if response.status_code == 409:
        operator.post(url, fields_of(response) | {"send_again": "on"})
    again = ExportJob.objects.get(status=Status.QUEUED)
    operator.post(export_url(again.id, "send_now"))
    worker.run(again)
    assert "Run again" not in find_suggested(operator.get(export_url(job.id)))


def read_rows(content: bytes) -> dict[str, dict[str, str]]:
    whole_lines = content.decode().split("\n")[:-1]
    return {row["external_id"]: row for row in csv.DictReader(whole_lines) if row["external_id"] in PEOPLE}


# A part of the data file


@pytest.mark.parametrize("is_seen", [True, False])
def test_acknowledged_part_is_unknown_with_a_warning(send_part: SendPart, clerk: RoleClient, *, is_seen: bool) -> None:
    job = send_part(is_seen=is_seen)

    size = job.expected_file_bytes
    sizes = f"we saw 64 of its {size} bytes" if is_seen else f"it should have {size} bytes"
    banner = fetch_banner(clerk, job)
    form = clerk.get(export_url(job.id, "reconcile"))
    assert job.status == Status.OUTCOME_UNKNOWN
    assert f"The file may be incomplete: {sizes}" in banner
    assert "for the size of their copy" in banner
    assert "Ask for the size of their copy" in read_choice(form, "received").warnings
    assert "Our records prove" not in text_of(form)


def test_bare_yes_is_only_saved_if_we_saw_the_file_empty(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient
) -> None:
    job = server.add_export(publishing="direct")
    server.before["write"] = [hang_up] * 10
    local_worker.run(job)
    assert (server.root / str(reload(job).expected_file_name)).read_bytes() == b""

    give_answer(clerk, export_url(job.id, "reconcile"), statement="received", **SOURCE)

    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert SOURCE["evidence_ref"] in fetch_banner(clerk, job)


@pytest.mark.parametrize(("is_seen", "status"), [(True, Status.OUTCOME_UNKNOWN), (False, Status.COMPLETED)])
def test_bare_yes_is_only_saved_if_we_saw_a_part(
    send_part: SendPart, clerk: RoleClient, status: Status, *, is_seen: bool
) -> None:
    job = send_part(is_seen=is_seen)

    give_answer(clerk, export_url(job.id, "reconcile"), statement="received", **SOURCE)

    assert reload(job).status == status
    assert "Pia by phone" in fetch_banner(clerk, job)


@pytest.mark.parametrize("is_acknowledged", [True, False], ids=["run again", "new export after a part that we saw"])
def test_sending_page_asks_before_it_repeats_a_part(send_part: SendPart, *, is_acknowledged: bool) -> None:
    job = mark_as_not_delivered(send_part(is_seen=not is_acknowledged, is_polled=is_acknowledged))
    operator = sign_in_as("Export operators", job.tenant)
    url = f"{EXPORTS}start/?destination={job.destination_id}"
    if is_acknowledged:
        url = operator.get(find_suggested(operator.get("/admin/attention/"))["Run again"])["Location"]

    question = submit_form(operator, url, confirmed="yes", **EVERYONE)

    assert "Print shop may have loaded a part of a file with the same selection" in text_of(question)
    assert ExportJob.objects.count() == 1


def test_new_export_asks_even_if_the_partner_took_days_to_answer(send_part: SendPart) -> None:
    job = send_part(is_seen=False, **SILENT)
    ExportJob.objects.update(delivery_authorized_at=F("delivery_authorized_at") - timedelta(days=3))
    ExportAttemptEvent.objects.update(recorded_at=F("recorded_at") - timedelta(days=3))
    mark_as_not_delivered(save_yes(reload(job)))

    url = f"{EXPORTS}start/?destination={job.destination_id}"
    question = submit_form(sign_in_as("Export operators", job.tenant), url, confirmed="yes", **EVERYONE)

    assert "may have loaded a part" in text_of(question)


def test_replace_asks_nothing_if_a_replacement_would_send_nothing(send_part: SendPart) -> None:
    job = mark_as_not_delivered(send_part())

    page = text_of(sign_in_as("Export replacement approvers", job.tenant).get(export_url(job.id, "replace")))

    assert "A replacement would send nothing" in page
    assert "twice" not in page


def test_delivered_replacement_makes_up_for_a_part(send_part: SendPart, local_worker: LocalWorker) -> None:
    job = mark_as_not_delivered(send_part(**SILENT))

    local_worker.run(ExportFactory.create(original=job))

    page = sign_in_as("Export operators", job.tenant).get(export_url(job.id))
    assert list(find_suggested(page)) == ["Open its replacement"]


def erase_and_read_notices(job: ExportJob) -> tuple[str, list[str]]:
    """Return what p0's disclosures say about the only export, and the addresses that are told of their erasure."""
    ((_partner, delivery, _data),) = download_disclosures(sign_in_as("Privacy officers", job.tenant), "p0")
    erase(job.tenant, external_id="p0")
    process_requests()
    return delivery, [message.to[0] for message in mail.outbox if "p0@example.org" in message.body]


def test_partner_is_told_about_a_person_in_a_part(send_part: SendPart) -> None:
    job = mark_as_not_delivered(send_part(**SILENT, **NOTICES))

    assert erase_and_read_notices(job) == ("May have all or part of the file", ["privacy@example.org"])


def test_partner_is_told_about_a_person_in_a_whole_file_that_it_denies(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    server.after["close"] = [hang_up]
    job = server.add_export(**DIRECT, **NOTICES)
    local_worker.run(job)
    assert (server.root / "c1.csv").stat().st_size == reload(job).expected_file_bytes

    mark_as_not_delivered(save_no(reload(job)))

    assert erase_and_read_notices(job) == ("May have all or part of the file", ["privacy@example.org"])


def test_partner_is_told_about_a_person_in_a_write_whose_name_we_could_not_check_first(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    async def allow_checks_and_hang_up(files: FlakyFiles) -> None:
        server.before.clear()
        await hang_up(files)

    server.before["lstat"] = [refuse] * 10
    server.after["close"] = [allow_checks_and_hang_up]
    job = server.add_export(**DIRECT, **NOTICES, accepted_is_delivered=True)
    local_worker.run(job)
    (intent,) = [record for record in load_evidence(reload(job)) if isinstance(record, AboutToPublish)]
    assert intent.files[0].before.found is Found.HIDDEN

    mark_as_not_delivered(reload(job))

    assert erase_and_read_notices(job) == ("May have all or part of the file", ["privacy@example.org"])


def test_part_that_we_saw_says_nothing_about_another_failed_export(
    send_part: SendPart, server: ScriptedServer, local_worker: LocalWorker
) -> None:
    seen = mark_as_not_delivered(send_part(**SILENT))
    server.before["write"] = [hang_up] * 10
    empty = ExportFactory.create(destination=seen.destination)
    local_worker.run(empty)
    mark_as_not_delivered(reload(empty))

    disclosures = download_disclosures(sign_in_as("Privacy officers", seen.tenant), "p0")

    assert [delivery for _partner, delivery, _data in disclosures] == [
        "Not delivered",
        "May have all or part of the file",
    ]


def test_empty_file_names_nobody(server: ScriptedServer, local_worker: LocalWorker) -> None:
    server.before["write"] = [hang_up] * 10
    job = server.add_export(**DIRECT, **NOTICES)
    local_worker.run(job)
    assert (server.root / "c1.csv").read_text() == ""

    mark_as_not_delivered(reload(job))

    assert erase_and_read_notices(job) == ("Not delivered", [])


def test_request_that_an_earlier_release_completed_admits_the_missing_notice(send_part: SendPart) -> None:
    job = mark_as_not_delivered(send_part(**SILENT, **NOTICES))
    request = object_to(job.tenant, external_id="p0")
    with patch("exports.privacy.disclosures.find_seen_writes", return_value=set()):
        process_requests()

    page = sign_in_as("Privacy officers", job.tenant).get(f"/admin/privacy-requests/{request.id}/")

    assert "No notice was sent, although a partner may have all or part of a file" in text_of(page)


def test_overwrite_that_never_began_names_nobody(server: ScriptedServer, local_worker: LocalWorker) -> None:
    terms = {"publishing": "direct", "may_read": True, "columns": ["external_id", "email"]}
    job = server.add_export(**terms, **OVERWRITES, **NOTICES)
    (server.root / "c.csv").write_text("a shorter file")
    server.before["open"] = [allow, hang_up]  # The first one reads the old file.
    local_worker.run(job)
    assert (server.root / "c.csv").read_text() == "a shorter file"

    mark_as_not_delivered(reload(job))

    assert erase_and_read_notices(job) == ("Not delivered", [])


@pytest.mark.django_db(transaction=True, databases="__all__")
def test_audit_accepts_the_answers_that_retention_keeps(send_part: SendPart) -> None:
    mark_as_not_delivered(save_no(save_yes(send_part(keep_days=30), size=BLOCK_BYTES)))

    expire_retention_period()
    # The audit gives retention three days.
    events = ExportAttemptEvent.objects.filter(kind__in=("Claimed", "DeliveryEvidence"))
    events.update(recorded_at=F("recorded_at") - timedelta(days=5))

    assert find_violations() == []


def test_acknowledgment_of_a_replacement_is_not_claimed_for_its_original(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient
) -> None:
    job = server.add_export(**ACKNOWLEDGES)
    with armed("delivery.before_publish", die), suppress(SystemExit):
        local_worker.run(job)
    take_over(job)
    local_worker.run(ExportFactory.create(original=job))
    server.collect(DONE)

    poll(job)

    assert "acknowledged this file, or another of the same name" in fetch_banner(clerk, job)


def test_answer_for_several_needs_the_size(send_part: SendPart, clerk: RoleClient) -> None:
    job = send_part(is_seen=False)
    path = bulk.open_form(clerk, job)
    assert "The file may be incomplete" in text_of(clerk.get(path))
    assert "we mark this one as delivered" in bulk.preview(clerk, path, received=bulk.format_ls(job))

    assert "The file may be incomplete" in bulk.preview(clerk, path, received="", **bulk.tick("received", job))
    bulk.confirm(clerk, path)

    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert "for the size of their copy" in fetch_banner(clerk, job)


@pytest.mark.soak_except("not replaceable")
@pytest.mark.parametrize("terms", [{}, REMOVES | {"file_name": "c.csv"}], ids=["acknowledged", "not replaceable"])
def test_pages_lead_from_a_part_to_the_whole_list(
    send_part: SendPart, server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient, terms: dict[str, Any]
) -> None:
    job = send_part(**terms)

    give_answer(clerk, find_step(clerk, job, "Reconcile"), statement="received", size=BLOCK_BYTES, **SOURCE)
    follow_advice_to_give_up(clerk, job)
    assert "may have loaded the part that it got. | Agree on a new export" in fetch_banner(clerk, job)
    follow_advice_to_run_again(job, local_worker)

    server.collect()
    _part, whole = server.data
    assert read_rows(whole).keys() == PEOPLE.keys()


def test_next_delta_puts_right_a_list_that_has_a_part(
    send_part: SendPart, server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient
) -> None:
    job = send_part(**DELTA_TERMS)
    assert "p0" in read_rows(server.data[0])

    give_answer(clerk, find_step(clerk, job, "Reconcile"), statement="received", size=BLOCK_BYTES, **SOURCE)
    follow_advice_to_give_up(clerk, job)
    object_to(job.tenant, external_id="p0")
    follow_advice_to_run_again(job, local_worker)

    server.collect()
    part, whole = map(read_rows, server.data)
    assert {key for key, row in (part | whole).items() if row["change"] != "gone"} == PEOPLE.keys() - {"p0"}


@pytest.mark.parametrize("is_polled", [True, False])
def test_replacement_of_a_part_sends_nothing_and_proves_nothing(
    send_part: SendPart, server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient, *, is_polled: bool
) -> None:
    job = mark_as_not_delivered(send_part(is_polled=is_polled))
    if is_polled:
        shutil.rmtree(server.root / "done")  # They tidy up overnight.
    replacement = ExportFactory.create(original=job)

    local_worker.run(replacement)

    server.collect()
    assert len(server.data) == 1
    assert "found_by_replacement" not in "".join(get_evidence(job))
    for export in (job, replacement):
        page = text_of(clerk.get(export_url(export.id)))
        assert "had arrived" not in page
        assert "may have loaded a part" in page
        assert "Agree on a new export" in page
    follow_advice_to_run_again(replacement, local_worker)


def test_second_replacement_of_a_part_proves_nothing_although_the_first_sent_no_part(
    send_part: SendPart, local_worker: LocalWorker
) -> None:
    job = mark_as_not_delivered(send_part(is_polled=False))
    expire_lease(ExportFactory.create(original=job, delivering=True))
    assert recover().not_delivered == 1
    second = ExportFactory.create(original=job)

    local_worker.run(second)

    assert reload(second).failure_reason == FailureReason.ORIGINAL_DELIVERED
    assert "found_by_replacement" not in "".join(get_evidence(job))


def test_collection_does_not_acknowledge_a_file_with_a_gap(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient
) -> None:
    async def fail_after_the_other_blocks_are_sent(files: FlakyFiles) -> None:
        await asyncio.sleep(0.5)
        await fail(files)

    job = server.add_export(publishing="direct", **REMOVES)
    server.before["write"] = [fail_after_the_other_blocks_are_sent]
    local_worker.run(job)
    server.collect()

    poll(job)

    assert (server.data[0][:BLOCK_BYTES], len(server.data[0])) == (bytes(BLOCK_BYTES), reload(job).expected_file_bytes)
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    assert "SHA-256" in fetch_banner(clerk, job)


def test_collection_of_the_old_file_does_not_acknowledge_a_lost_overwrite(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    first = server.add_export(publishing="direct", **OVERWRITES, **REMOVES)
    local_worker.run(first)
    save_contacts(first.tenant_id, {"p0": {"email": "q0@example.org"}})
    second = ExportFactory.create(destination=first.destination)
    server.before["open"] = [hang_up]
    local_worker.run(second)
    server.collect()

    poll(second)

    assert (b"q0" in server.data[0], len(server.data[0])) == (False, reload(second).expected_file_bytes)
    assert reload(second).status == Status.OUTCOME_UNKNOWN


# A part that the server has confirmed as a whole


@pytest.mark.parametrize("terms", [ACKNOWLEDGES, REMOVES], ids=["by a file", "by removal"])
def test_acknowledgment_does_not_complete_a_confirmed_write_that_we_saw_too_short(
    server: ScriptedServer, local_worker: LocalWorker, terms: dict[str, Any]
) -> None:
    job = server.add_export(**DIRECT, **terms)
    keep_only_the_start(server)
    local_worker.run(job)
    server.collect(DONE)

    poll(job)

    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_acknowledgment_completes_a_confirmed_write_if_we_saw_only_the_shorter_file_before_it(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(**DIRECT, **ACKNOWLEDGES, **OVERWRITES)
    (server.root / "c.csv").write_bytes(bytes(BLOCK_BYTES))
    server.before["open"] = [refuse]
    with armed("delivery.after_publish", in_turn(None, lambda: server.collect(DONE))):
        local_worker.run(job)
    assert reload(job).status == Status.OUTCOME_UNKNOWN

    poll(job)

    assert (read_rows(server.data[0]).keys(), reload(job).status) == (PEOPLE.keys(), Status.COMPLETED)


def test_acknowledgment_does_not_complete_an_overwrite_that_is_as_short_as_the_last(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(**DIRECT, **ACKNOWLEDGES, **OVERWRITES)
    (server.root / "c.csv").write_bytes(bytes(BLOCK_BYTES))
    keep_only_the_start(server)
    local_worker.run(job)
    server.collect(DONE)

    poll(job)

    assert ([len(content) for content in server.data], reload(job).status) == ([BLOCK_BYTES], Status.OUTCOME_UNKNOWN)


def test_confirmed_write_that_we_saw_too_short_says_so_and_needs_a_size(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient
) -> None:
    job = server.add_export(**DIRECT)
    keep_only_the_start(server)
    local_worker.run(job)
    banner = fetch_banner(clerk, job)

    give_answer(clerk, export_url(job.id, "reconcile"), statement="received", **SOURCE)

    sizes = f"we saw 64 of its {reload(job).expected_file_bytes} bytes"
    assert f"accepted the file, but we could not confirm that it arrived. The file may be incomplete: {sizes}" in banner
    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_recovery_does_not_take_the_servers_word_for_a_collected_write_that_we_saw_too_short(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(**DIRECT, accepted_is_delivered=True)
    keep_only_the_start(server)
    with armed("finished.before", die), suppress(SystemExit):
        local_worker.run(job)
    server.collect()

    take_over(job)

    assert reload(job).status == Status.OUTCOME_UNKNOWN


# A missing control file


@pytest.mark.parametrize("crashes", [False, True])
def test_acknowledged_file_is_unknown_until_its_control_file_is_repaired(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient, *, crashes: bool
) -> None:
    job = server.add_export(immediate_pickup=True, **ACKNOWLEDGES, **WITH_CONTROL)
    server.before["rename"] = [] if crashes else [allow, hang_up]
    with armed("delivery.after_publish", in_turn(die if crashes else None)), suppress(SystemExit):
        local_worker.run(job)
    server.collect(DONE)
    if crashes:
        take_over(job)
    poll(job)
    assert reload(job).status == Status.OUTCOME_UNKNOWN

    give_answer(clerk, find_step(clerk, job, "Reconcile"), statement="incomplete", **SOURCE)
    poll(job)
    poll(job)

    server.collect()
    assert (server.collected, reload(job).status) == (["c1.csv", "c1.csv.fin"], Status.COMPLETED)


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("may_read", [True, False])
def test_pages_name_a_way_out_once_a_replacement_has_ended_the_repair(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient, *, may_read: bool
) -> None:
    job = server.add_export(immediate_pickup=True, may_read=may_read, **WITH_CONTROL)
    with armed("delivery.after_publish", die), suppress(SystemExit):
        local_worker.run(job)
    take_over(job)
    local_worker.run(ExportFactory.create(original=job))

    give_answer(clerk, find_step(clerk, job, "Reconcile"), statement="incomplete", **SOURCE)
    assert "Ask Print shop to discard c1.csv" in fetch_banner(clerk, job)
    (server.root / "c1.csv").unlink()
    follow_advice_to_give_up(clerk, job)
    follow_advice_to_run_again(job, local_worker)

    server.collect()
    assert server.collected == ["c2.csv", "c2.csv.fin"]


def test_pages_name_a_way_out_if_no_control_file_may_follow_a_possible_part(
    send_part: SendPart, clerk: RoleClient
) -> None:
    job = send_part(**WITH_CONTROL)
    url = find_step(clerk, job, "Reconcile")
    give_answer(clerk, url, statement="incomplete", **SOURCE)
    poll(job)
    assert "Ask Print shop to discard c1.csv" in fetch_banner(clerk, job)

    submit_form(clerk, url, statement="incomplete", resolution="Failed", reason="Discarded", **SOURCE)

    assert "the missing control file. | Agree on a new export" in fetch_banner(clerk, job)


def test_timeline_names_each_file_as_it_is(
    server: ScriptedServer, local_worker: LocalWorker, clerk: RoleClient
) -> None:
    job = server.add_export(immediate_pickup=True, **WITH_CONTROL)
    server.before["rename"] = [allow, hang_up]
    local_worker.run(job)
    server.before["open"] = [refuse, refuse]
    save_yes(reload(job), lacks_control_files=True)

    poll(job)

    page = text_of(clerk.get(export_url(job.id)))
    assert "We could not upload c1.csv.fin" in page
    assert "We saw a file named c1.csv in their folder" in page


# A damaged upload


@pytest.mark.parametrize(
    ("damage", "status"),
    [(lambda path: os.truncate(path, 10), Status.FAILED), (Path.unlink, Status.OUTCOME_UNKNOWN)],
    ids=["shortened", "deleted"],
)
def test_upload_that_is_damaged_between_tries_is_neither_published_nor_repeated(
    server: ScriptedServer, local_worker: LocalWorker, damage: Callable[[Path], None], status: Status
) -> None:
    job = server.add_export(immediate_pickup=True)
    server.before["rename"] = [refuse, allow]

    with armed("evidence.after", in_turn(None, lambda: damage(next(server.root.glob(".*.part"))))):
        local_worker.run(job)

    server.collect()
    assert (server.collected, server.before["rename"], reload(job).status) == ([], [allow], status)


def test_immediate_pickup_is_proved_where_we_may_only_read(server: ScriptedServer, local_worker: LocalWorker) -> None:
    job = server.add_export(immediate_pickup=True, existence_check="not_allowed", may_read=True)
    server.collects_at_once = True
    server.after["rename"] = [hang_up]

    local_worker.run(job)

    assert (server.collected, reload(job).status) == (["c1.csv"], Status.COMPLETED)
