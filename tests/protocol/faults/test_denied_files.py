"""The partner's no and blocked access prove nothing about a file that their server accepted, or that we saw (I8)."""

from collections.abc import Callable

import pytest

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import ExportJob
from exports.states import Status
from tests.support.console.banners import give_answer, read_banner
from tests.support.console.pages import REPLACEMENT_ANSWERS, fields_of, sign_in_as, submit_form
from tests.support.constants import ALIASES
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.sftp.scripted import ScriptedServer, allow, hang_up
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

DENIAL = {"statement": "missing", "is_revoked": "on", "evidence_ref": "Pia by phone"}


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer) -> None:
    server.collects_at_once = False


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


def deny_and_decide_otherwise(staff: RoleClient, job: ExportJob) -> None:
    url = export_url(job.id, "reconcile")
    give_answer(staff, url, **DENIAL)
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    submit_form(staff, url, resolution="Failed", reason="They are sure")
    assert reload(job).status == Status.FAILED


def send_replacements(operator: RoleClient, worker: LocalWorker, job: ExportJob) -> None:
    for replacement in ExportJob.objects.filter(replaces_job_id=job.id):
        operator.post(export_url(replacement.id, "send_now"))
        worker.run(replacement)


@pytest.mark.parametrize(
    "prepare", [lose_the_answer_to_the_close, collect_before_our_check, lose_the_control_file, shorten_the_file]
)
def test_operator_cannot_send_a_second_copy_of_a_file_that_was_seen_or_accepted(
    server: ScriptedServer,
    local_worker: LocalWorker,
    staff: RoleClient,
    operator: RoleClient,
    prepare: Callable[[ScriptedServer], ExportJob],
) -> None:
    job = prepare(server)
    local_worker.run(job)
    server.collect()
    deny_and_decide_otherwise(staff, job)
    url = export_url(job.id, "replace")

    response = operator.post(url, fields_of(operator.get(url)) | {"reason": "They never got it"})

    send_replacements(operator, local_worker, job)
    server.collect()
    assert len(server.data) == 1
    assert response.status_code == 403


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

    send_replacements(operator, local_worker, job)
    server.collect()
    assert len(server.data) == 1


def test_operator_can_send_the_file_again_if_we_saw_only_an_empty_one(
    server: ScriptedServer, local_worker: LocalWorker, staff: RoleClient, operator: RoleClient
) -> None:
    server.before["write"] = [hang_up]
    job = server.add_export(publishing="direct")
    local_worker.run(job)
    (server.root / "c1.csv").unlink()
    give_answer(staff, export_url(job.id, "reconcile"), **DENIAL)

    submit_form(operator, export_url(job.id, "replace"), reason="They never got it")

    send_replacements(operator, local_worker, job)
    server.collect()
    assert len(server.data) == 1
