"""A partner's denial is never proof, even with blocked access. So only an approver can send the file again (I8)."""

from collections.abc import Callable

import pytest

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import Status
from tests.support.console import bulk_reconciliation as bulk
from tests.support.console.banners import give_answer, read_banner
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    REPLACEMENT_ANSWERS,
    fields_of,
    find_suggested,
    run_bulk_actions,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.faults.originals import die_at, get_lost
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient
from tests.support.sftp.flaky_server import FlakyFiles
from tests.support.sftp.scripted import ScriptedServer, allow, hang_up
from tests.support.situations import save_blocked_access, save_no
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

DENIAL = {"statement": "missing", "is_revoked": "on", "evidence_ref": "Pia by phone"}
START = f"{EXPORTS}start/"
REASON = {"reason": "They never got it"}

Prepare = Callable[[ScriptedServer], ExportJob]


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer, monkeypatch: pytest.MonkeyPatch) -> None:
    server.collects_at_once = False
    monkeypatch.setattr("exports.transports.sftp.new_files.MAX_VISIBILITY_DELAY_SECONDS", 0)


def lose_the_answer_to_the_rename(server: ScriptedServer) -> ExportJob:
    server.after["rename"] = [server.collect_and_hang_up()]
    return server.add_export()


def collect_before_the_control_file(server: ScriptedServer) -> ExportJob:
    server.after["rename"] = [server.collect_and_hang_up()]
    server.before["rename"] = [allow, hang_up]
    return server.add_export(control_files=[{"suffix": ".fin"}], immediate_pickup=True)


def take_the_temporary_file(server: ScriptedServer) -> ExportJob:
    async def take(_files: FlakyFiles) -> None:
        for path in server.root.glob(".*.part"):
            content = path.read_bytes()
            if content.startswith(b"external_id"):  # The other file is our probe for such a partner.
                server.data.append(content)
            path.unlink()

    server.after["close"] = [take, take]
    return server.add_export()


def lose_the_answer_to_the_close(server: ScriptedServer) -> ExportJob:
    server.after["close"] = [hang_up]
    return server.add_export(publishing="direct")


def collect_before_our_check(server: ScriptedServer) -> ExportJob:
    server.collects_at_once = True
    return server.add_export(publishing="direct")


def lose_the_control_file(server: ScriptedServer) -> ExportJob:
    server.before["rename"] = [allow, hang_up]
    return server.add_export(control_files=[{"suffix": ".fin"}], immediate_pickup=True)


def shorten_the_file(server: ScriptedServer) -> ExportJob:
    server.after["rename"] = [server.shorten_first_file]
    return server.add_export()


def leave_an_empty_file(server: ScriptedServer) -> ExportJob:
    server.before["write"] = [hang_up]
    return server.add_export(publishing="direct")


def deliver(server: ScriptedServer, worker: LocalWorker, prepare: Prepare) -> ExportJob:
    """Leave an export's outcome unknown, although the partner's system has taken its file."""
    job = prepare(server)
    worker.run(job)
    server.collect()
    # The partner has mended its server, so nothing but the rule keeps a second copy back.
    server.before.clear()
    server.after.clear()
    Hold.objects.filter(ended_at=None).update(ended_at=ClockTimestamp(), ended_by="user:alice")
    assert (reload(job).status, len(server.data)) == (Status.OUTCOME_UNKNOWN, 1)
    return reload(job)


def deny(staff: RoleClient, job: ExportJob) -> None:
    give_answer(staff, export_url(job.id, "reconcile"), **DENIAL)
    assert reload(job).status == Status.FAILED


def deny_and_decide_otherwise(staff: RoleClient, job: ExportJob) -> None:
    url = export_url(job.id, "reconcile")
    give_answer(staff, url, **DENIAL)
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    submit_form(staff, url, resolution="Failed", reason="They are sure")
    assert reload(job).status == Status.FAILED


def count_copies(server: ScriptedServer, operator: RoleClient, worker: LocalWorker) -> int:
    """Send any waiting exports, and return how many data files the partner has then got in all."""
    for job in ExportJob.objects.filter(status=Status.QUEUED):
        operator.post(export_url(job.id, "send_now"))
        worker.run(job)
    server.collect()
    return len(server.data)


@pytest.mark.soak_except("lose*deny", "take_the_temporary_file-deny", "leave_an_empty*")
@pytest.mark.parametrize(
    ("prepare", "mark_as_not_delivered"),
    [
        (lose_the_answer_to_the_rename, deny),
        (collect_before_the_control_file, deny),
        (take_the_temporary_file, deny),
        (lose_the_answer_to_the_close, deny_and_decide_otherwise),
        (collect_before_our_check, deny_and_decide_otherwise),
        (lose_the_control_file, deny_and_decide_otherwise),
        (shorten_the_file, deny_and_decide_otherwise),
        (leave_an_empty_file, deny_and_decide_otherwise),
    ],
)
def test_operator_cannot_send_a_second_copy_of_a_denied_file(
    server: ScriptedServer,
    local_worker: LocalWorker,
    staff: RoleClient,
    operator: RoleClient,
    *,
    prepare: Prepare,
    mark_as_not_delivered: Callable[[RoleClient, ExportJob], None],
) -> None:
    job = deliver(server, local_worker, prepare)
    mark_as_not_delivered(staff, job)
    url = export_url(job.id, "replace")

    response = operator.post(url, fields_of(operator.get(url)) | REASON)

    assert count_copies(server, operator, local_worker) == 1
    assert response.status_code == 403


def test_operator_cannot_send_a_second_copy_through_the_forms_for_several(
    server: ScriptedServer, local_worker: LocalWorker, staff: RoleClient, operator: RoleClient
) -> None:
    job = save_blocked_access(deliver(server, local_worker, lose_the_answer_to_the_rename))
    reconciliation = bulk.open_form(staff, job)
    bulk.preview(staff, reconciliation, **bulk.tick("missing", job))
    bulk.confirm(staff, reconciliation)
    assert reload(job).status == Status.FAILED
    url = operator.post(f"{EXPORTS}many/?kind=replace", {"job": job.id})["Location"]
    form = operator.get(url)

    operator.post(url, fields_of(form) | REASON)
    run_bulk_actions()

    assert count_copies(server, operator, local_worker) == 1
    assert "No replacement can be sent from here" in text_of(form)


@pytest.mark.parametrize(
    ("prepare", "mark_as_not_delivered"),
    [(lose_the_answer_to_the_rename, deny), (leave_an_empty_file, deny_and_decide_otherwise)],
)
def test_new_export_asks_before_it_sends_a_second_copy_of_a_denied_file(
    server: ScriptedServer,
    local_worker: LocalWorker,
    staff: RoleClient,
    operator: RoleClient,
    *,
    prepare: Prepare,
    mark_as_not_delivered: Callable[[RoleClient, ExportJob], None],
) -> None:
    job = deliver(server, local_worker, prepare)
    mark_as_not_delivered(staff, job)

    question = submit_form(operator, START, confirmed="yes", **EVERYONE)

    assert count_copies(server, operator, local_worker) == 1
    assert "A file with the same selection was marked as not delivered" in text_of(question)
    assert find_suggested(question) == {"Open the earlier export": export_url(job.id)}


def test_operator_can_agree_to_a_new_export_of_a_file_that_was_really_lost(
    server: ScriptedServer, local_worker: LocalWorker, staff: RoleClient, operator: RoleClient
) -> None:
    deny(staff, get_lost(local_worker, server.add_export()))
    question = submit_form(operator, START, confirmed="yes", **EVERYONE)
    assert count_copies(server, operator, local_worker) == 0

    operator.post(START, fields_of(question) | {"send_again": "on"})

    assert count_copies(server, operator, local_worker) == 1


def test_approver_can_send_a_file_again_that_was_really_lost(
    server: ScriptedServer, local_worker: LocalWorker, staff: RoleClient, operator: RoleClient
) -> None:
    job = get_lost(local_worker, server.add_export())
    deny(staff, job)

    submit_form(sign_in_as(APPROVERS, job.tenant), export_url(job.id, "replace"), **REPLACEMENT_ANSWERS)

    assert count_copies(server, operator, local_worker) == 1


def test_approver_reads_of_the_sighting_and_can_still_send_the_file_again(
    server: ScriptedServer, local_worker: LocalWorker, staff: RoleClient, operator: RoleClient
) -> None:
    job = lose_the_answer_to_the_close(server)
    local_worker.run(job)
    (server.root / "c1.csv").unlink()
    deny_and_decide_otherwise(staff, job)
    approver = sign_in_as(APPROVERS, job.tenant)
    url = export_url(job.id, "replace")
    assert "From our own records: We saw a file named c1.csv in their folder." in read_banner(approver.get(url))

    submit_form(approver, url, **REPLACEMENT_ANSWERS)

    assert count_copies(server, operator, local_worker) == 1


def test_operator_can_send_a_denied_file_again_if_our_own_records_prove_the_failure(
    server: ScriptedServer, local_worker: LocalWorker, operator: RoleClient
) -> None:
    job = server.add_export()
    die_at("authorize.after", local_worker, job)
    expire_lease(job)
    assert recover().not_delivered == 1
    save_blocked_access(save_no(reload(job)))

    submit_form(operator, export_url(job.id, "replace"), **REASON)

    assert count_copies(server, operator, local_worker) == 1
