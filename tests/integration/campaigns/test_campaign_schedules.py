"""Schedules with the campaign terms: in the console, in partner files, and once everyone has been sent."""

import io
from datetime import timedelta

import pytest
from django.core.management import CommandError, call_command
from django.utils import timezone

from exports.actions import run_schedules
from exports.actions.change_contract import ApprovalResult
from exports.models import (
    Destination,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    Hold,
    RunOutcome,
    Schedule,
    Selection,
)
from exports.queries.findings import ALL_SENT
from exports.states import Status
from tests.support.campaigns import Charity
from tests.support.console.pages import EVERYONE, fields_of, submit_form, text_of
from tests.support.contracts import approve, finish_test
from tests.support.letter_shop import run_queued_exports
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

SCHEDULES = "/admin/exports/schedule/"
IN_A_FILE = """
[[schedules]]
name = "Calls"
cron = "0 6 * * 1"
time_zone = "UTC"
not_sent_recently = { partners = ["Letter shop"], days = 90 }
limit = { rows = 3, prefer = "total" }
"""


def print_file(charity):
    printed = io.StringIO()
    run_as("api", call_command, "export_partner", "Letter shop", f"--tenant={charity.tenant.slug}", stdout=printed)
    return printed.getvalue()


def apply_file(charity, tmp_path, text, *options):
    file = tmp_path / "partner.toml"
    file.write_text(text)
    run_as("api", call_command, "apply_partner", file, f"--tenant={charity.tenant.slug}", "--author=ada", *options)


def add_schedule(charity, tmp_path):
    """Add the schedule `IN_A_FILE`, and return its administrator's client."""
    administrator = charity.sign_in_as("Export administrators", username="ada")
    apply_file(charity, tmp_path, print_file(charity).replace("schedules = []", "") + IN_A_FILE)
    version = DestinationContract.objects.latest("created_at")
    finish_test(version)
    assert approve(version) is ApprovalResult.RECORDED
    return administrator


def start_run():
    Schedule.objects.update(next_run_at=timezone.now() - timedelta(seconds=1))
    run_as("api", run_schedules.run)
    return Schedule.objects.get().runs.latest("due_at")


def test_schedule_works_through_everyone_and_then_ends_without_a_file(charity, local_worker, tmp_path):
    administrator = add_schedule(charity, tmp_path)

    files = []
    for _week in range(2):
        job = start_run().job
        local_worker.run(job)
        files.append(charity.receive(job))

    assert files == [["ann", "dee", "max"], ["bob", "cy"]]
    assert (start_run().outcome, ExportJob.objects.count()) == (RunOutcome.ALL_SENT, 2)
    page = administrator.get(f"{SCHEDULES}{Schedule.objects.get().id}/change/")
    assert "No file: everyone was sent recently" in text_of(page)


def test_run_that_is_emptied_after_its_start_is_not_held(charity, local_worker, tmp_path):
    add_schedule(charity, tmp_path)
    job = start_run().job
    charity.export()

    run_queued_exports(local_worker)

    assert ExportJob.objects.get(id=job.id).status == Status.FAILED
    assert ExportAttemptEvent.objects.filter(job=job, detail__contains=ALL_SENT).exists()
    assert not Hold.objects.filter(job_id=job.id).exists()


def test_run_that_is_empty_for_another_reason_is_held(partner, local_worker, tmp_path):
    charity = Charity(partner, local_worker, filters=[{"field": "country", "values": ["FR"]}])
    add_schedule(charity, tmp_path)
    job = start_run().job

    local_worker.run(job)

    assert Hold.objects.get(job_id=job.id).reason == "No contacts are selected."


def test_partner_that_expects_empty_files_gets_one(partner, local_worker, tmp_path):
    charity = Charity(partner, local_worker, send_empty=True)
    add_schedule(charity, tmp_path)
    charity.export()
    job = start_run().job

    local_worker.run(job)

    assert charity.receive(job) == []


def test_form_and_file_keep_the_terms(charity, tmp_path):
    administrator = add_schedule(charity, tmp_path)
    printed = print_file(charity)
    rules = Schedule.objects.get().selection.rules
    form = f"{SCHEDULES}{Schedule.objects.get().id}/change/"

    assert submit_form(administrator, form).status_code == 302
    apply_file(charity, tmp_path, printed)

    assert Schedule.objects.get().selection.rules == rules
    assert (print_file(charity), DestinationContract.objects.count()) == (printed, 2)
    assert 'total = "number"' in printed


def test_copy_of_a_partner_leaves_out_whom_the_copy_got(charity, tmp_path):
    add_schedule(charity, tmp_path)
    known = list(Selection.objects.values_list("id", flat=True))

    apply_file(charity, tmp_path, print_file(charity), "--name=Call centre")

    partners = Selection.objects.exclude(id__in=known).get().not_sent_recently["partners"]
    assert partners == [str(Destination.objects.get(name="Call centre").id)]


def test_file_with_an_unknown_partner_changes_nothing(charity, tmp_path):
    add_schedule(charity, tmp_path)
    head, _, schedule = print_file(charity).partition("[[schedules]]")
    text = f"{head}[[schedules]]{schedule.replace('Letter shop', 'Leter shop')}"

    with pytest.raises(CommandError, match="no partner named “Leter shop”"):
        apply_file(charity, tmp_path, text, "--name=Call centre")

    assert Destination.objects.count() == 1


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"sent_days": 30}, "Tick the partners"),
        ({"sent_to": "own"}, "Enter the number of days"),
        ({"limit_by": "total"}, "Enter the most rows"),
    ],
)
def test_half_a_term_is_an_error(charity, values, message):
    administrator = charity.sign_in_as("Export administrators")
    form = f"{SCHEDULES}add/?destination={charity.destination.id}"
    values = {name: charity.destination.id if value == "own" else value for name, value in values.items()}

    response = administrator.post(form, fields_of(administrator.get(form)) | EVERYONE | values)

    assert message in text_of(response)
    assert not Schedule.objects.exists()
