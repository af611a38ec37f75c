"""Presses the button for each answer. forms.txt has what each one records."""

from collections.abc import Callable

import pytest

from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Found, NameTaken, StatResult
from exports.models import Destination, ExportJob
from exports.states import FailureReason, Status
from tests.support import decisions, transitions
from tests.support.console import bulk_reconciliation
from tests.support.console.banners import read_banner, read_choice
from tests.support.console.pages import fields_of, find_suggested, submit_form
from tests.support.factories import ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.situations import unknown_after_we_saw_it, unknown_but_proved

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


DELIVERED = "Mark as delivered"
NOT_DELIVERED = "Mark as not delivered"
SAVE = "Save the answer"
RESULTS = {DELIVERED: Status.COMPLETED, NOT_DELIVERED: Status.FAILED}
SOURCE = {"evidence_ref": "Pia by phone"}
Make = Callable[[Destination], ExportJob]


def having(trait: str) -> Make:
    return lambda partner: ExportFactory.create(destination=partner, **{trait: True})


def unknown_after_a_yes(partner: Destination) -> ExportJob:
    job = ExportFactory.create(destination=partner, unknown=True)
    yes = decisions.build_denial(job).model_copy(update={"received": True})
    transitions.append_evidence(job, yes, decisions.build_denial(job))
    return job


def unknown_after_a_replacement_saw_it(partner: Destination) -> ExportJob:
    job = ExportFactory.create(destination=partner, unknown=True)
    replacement = ExportFactory.create(original=job, running=True)
    seen = StatResult(found=Found.PRESENT, size=job.expected_file_bytes)
    transitions.append_evidence(replacement, NameTaken(files={str(job.expected_file_name): seen}))
    transitions.fail(replacement, FailureReason.FINAL_NAME_OCCUPIED)
    return job


ANSWERS = ("received", "missing", "unsure")
# The button for each of those answers.
CASES: dict[str, tuple[Make, str, tuple[str, str, str]]] = {
    "unknown": (having("unknown"), "reconcile", (DELIVERED, NOT_DELIVERED, SAVE)),
    "unknown, but proved": (unknown_but_proved, "reconcile", (DELIVERED, SAVE, DELIVERED)),
    "unknown, after a yes": (unknown_after_a_yes, "reconcile", (DELIVERED, SAVE, SAVE)),
    "unknown, after we saw it": (unknown_after_we_saw_it, "reconcile", (DELIVERED, SAVE, SAVE)),
    "unknown, after a replacement saw it": (unknown_after_a_replacement_saw_it, "reconcile", (DELIVERED, SAVE, SAVE)),
    "not delivered": (having("reconciled_to_failed"), "correct", (DELIVERED, SAVE, SAVE)),
    "delivered, proved": (having("completed"), "correct", (SAVE, SAVE, SAVE)),
    "delivered, not proved": (having("completed_without_proof"), "correct", (SAVE, SAVE, SAVE)),
}


@pytest.mark.soak_except("unknown", "unknown, after we saw it", "delivered, not proved")
@pytest.mark.parametrize("case", CASES)
def test_button_records_what_it_names(staff: RoleClient, approved_destination: Destination, case: str) -> None:
    make, page, buttons = CASES[case]
    for answer, button in zip(ANSWERS, buttons, strict=True):
        job = make(approved_destination)
        url = export_url(job.id, page)
        opened = staff.get(url)
        assert read_choice(opened, answer).button == button, answer

        assert staff.post(url, {**fields_of(opened), "statement": answer, **SOURCE}).status_code == 302

        assert reload(job).status == RESULTS.get(button, job.status), answer


@pytest.mark.soak_except("received")
@pytest.mark.parametrize("answer", ["received", "missing"])
def test_form_for_several_decides_no_more_than_the_button_for_one(
    staff: RoleClient, approved_destination: Destination, answer: str
) -> None:
    jobs = {case: make(approved_destination) for case, (make, _page, _buttons) in CASES.items()}
    path = bulk_reconciliation.open_form(staff, *jobs.values())

    bulk_reconciliation.preview(staff, path, **bulk_reconciliation.tick(answer, *jobs.values()))
    bulk_reconciliation.confirm(staff, path)

    for case, (_make, page, buttons) in CASES.items():
        button = buttons[ANSWERS.index(answer)] if page == "reconcile" else SAVE
        assert reload(jobs[case]).status == RESULTS.get(button, jobs[case].status), case


@pytest.mark.soak_except("False")
@pytest.mark.parametrize("is_about_a_replacement", [False, True])
def test_yes_that_is_only_saved_makes_every_page_stop_the_waiting_replacement(
    staff: RoleClient, operator: RoleClient, approved_destination: Destination, *, is_about_a_replacement: bool
) -> None:
    original = ExportFactory.create(destination=approved_destination, failed=True) if is_about_a_replacement else None
    job = ExportFactory.create(destination=approved_destination, original=original, unknown=True)
    submit_form(staff, export_url(job.id, "reconcile"), statement="missing", **SOURCE)
    waiting = ExportFactory.create(original=original or job)
    url = export_url(job.id, "answer")
    assert read_banner(staff.get(url)).endswith("Cancel the replacement while they check.")
    assert "This does not stop the replacement." in read_choice(staff.get(url), "received").consequence

    submit_form(staff, url, statement="received", **SOURCE)

    for path in (url, export_url(job.id), export_url(waiting.id)):
        assert f'{export_url(waiting.id, "cancel")}">Cancel the replacement' in staff.get(path).text, path
    for path in (export_url(job.id), export_url(waiting.id), "/admin/attention/"):
        assert find_suggested(operator.get(path)) == {"Cancel the replacement": export_url(waiting.id, "cancel")}
