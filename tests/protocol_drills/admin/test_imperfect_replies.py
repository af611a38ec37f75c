"""An obedient clerk enters replies that are old, cut off or in another notation. Each file must arrive once."""

from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest

from exports.access import APPROVERS
from exports.models import ExportJob, Tenant
from exports.states import Status
from tests.support.console.bulk_reconciliation import confirm, enter, open_form, preview, tick
from tests.support.console.pages import (
    EXPORTS,
    REPLACEMENT_ANSWERS,
    fields_of,
    run_bulk_actions,
    sign_in_as,
    text_of,
)
from tests.support.factories import ExportFactory
from tests.support.obedient_users.screen import Screen
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.sftp.troubles import TroubledServer, run_troubled_server
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases="__all__"),
    pytest.mark.usefixtures("check_invariants"),
]


class Reply(NamedTuple):
    """Each file is one letter. `yes` and `no` have those that a person reads as received and as never received."""

    text: str
    yes: str = ""
    no: str = ""
    sent: str = "abc"
    lost: str = "b"


REPLIES = {
    "three more were sent since": Reply("{a}\n{b}\n{c}", yes="abc", sent="abcdef", lost=""),
    "without its start": Reply("{c}", yes="c"),
    "without its middle": Reply("{a}\n{c}", yes="ac", lost=""),
    "without its end": Reply("{a}", yes="a"),
    "an old none": Reply("We received none."),
    "an old all": Reply("We received all.", lost="bc"),
    "an empty cell": Reply("File,Received at\n{a},2026-12-30 06:01\n{b},", yes="a"),
    "ticks and crosses": Reply("{a},✓\n{b},✗", yes="a", no="b"),
    "ones and zeros": Reply("File,Received\n{a},1\n{b},0", yes="a", no="b"),
    "a dash": Reply("{a}\t2026-12-30 06:01\n{b}\t-", yes="a"),
    "not applicable": Reply("{a};06:01\n{b};n/a", yes="a"),
    "another heading": Reply("{a}\nNot received since 06:00\n{b}", yes="a", no="b"),
}


@pytest.fixture
def server(tmp_path: Path) -> Iterator[TroubledServer]:
    with run_troubled_server(tmp_path / "in") as troubled:
        yield troubled


def count_received(server: TroubledServer) -> Counter[str]:
    return Counter(name for name, _content in server.list_received())


def replace_all_that_is_offered(approver: RoleClient, worker: LocalWorker) -> None:
    job_ids = list(ExportJob.objects.values_list("id", flat=True))
    path = approver.post(f"{EXPORTS}many/?kind=replace", {"job": job_ids})["Location"]
    page = approver.get(path)
    answers = {name: REPLACEMENT_ANSWERS.get(name.rpartition("-")[2], "on") for name in Screen(path, page).choices}
    approver.post(path, fields_of(page) | answers | {"reason": "They never got it"})
    run_bulk_actions()
    for job in ExportJob.objects.filter(status=Status.QUEUED):
        worker.run(job)


@pytest.mark.soak_except("without its middle")
@pytest.mark.parametrize(
    "case",
    REPLIES,
)
def test_imperfect_reply_leads_to_each_file_once(
    server: TroubledServer, tenant: Tenant, staff: RoleClient, local_worker: LocalWorker, case: str
) -> None:
    reply = REPLIES[case]
    approver = sign_in_as(APPROVERS, tenant)
    printer = server.add_partner(tenant, "Minster Print", console_cancellation_seconds=0)
    server.breaks_at_rename = True
    jobs = {letter: ExportFactory.create(destination=printer, name=letter, own_contact=True) for letter in reply.sent}
    for letter, job in jobs.items():
        server.loses_files = letter in reply.lost
        local_worker.run(job)
        job.refresh_from_db()
    server.breaks_at_rename = False
    names = {letter: str(job.expected_file_name) for letter, job in jobs.items()}

    path = open_form(staff, *jobs.values())
    if "tick the rows" in text_of(enter(staff, path, received=reply.text.format_map(names))):
        yeses = tick("received", *(jobs[letter] for letter in reply.yes))
        preview(staff, path, **yeses, **tick("missing", *(jobs[letter] for letter in reply.no)))
    confirm(staff, path)
    replace_all_that_is_offered(approver, local_worker)

    # The result has an email about the files that the reply did not name, and the partner answers that.
    asked = [name for name in names.values() if name in Screen(path, staff.get(path)).email]
    arrived = count_received(server)
    path = open_form(staff, *jobs.values())
    preview(
        staff,
        path,
        received="\n".join(name for name in asked if name in arrived),
        never_received="\n".join(name for name in asked if name not in arrived),
    )
    confirm(staff, path)
    replace_all_that_is_offered(approver, local_worker)

    assert count_received(server) == Counter(names.values())
    for letter, job in jobs.items():
        assert reload(job).status == (Status.FAILED if letter in reply.lost else Status.COMPLETED)
