"""Tests that replacing several exports follows the rules and the advice for one (invariant I8)."""

import re
from collections.abc import Callable
from typing import Any
from uuid import UUID

import pytest

from exports.access import APPROVERS
from exports.actions.bulk_action import RECORDS_CHANGED
from exports.actions.dismiss_export import dismiss_export
from exports.admin.base.stale_forms import STALE_FORM
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import CleanedUp
from exports.models import BulkAction, BulkActionItem, Destination, ExportJob, Tenant
from exports.states import Status
from tests.support import decisions, transitions
from tests.support.console.pages import EXPORTS, fields_of, run_bulk_actions, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, HoldFactory, Recipient
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient
from tests.support.situations import corrected_against_proof, save_no, save_rejection
from tests.support.valid_histories import correct
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def approver(tenant: Tenant) -> RoleClient:
    return sign_in_as(APPROVERS, tenant, username="tom")


def plan(user: RoleClient, *jobs: ExportJob) -> str:
    return str(user.post(f"{EXPORTS}many/?kind=replace", {"job": [job.id for job in jobs]})["Location"])


def deny(job: ExportJob) -> ExportJob:
    transitions.append_evidence(job, decisions.build_denial(job))
    decisions.reconcile(job, Status.FAILED)
    return job


def create_denied(partner: Destination) -> ExportJob:
    return deny(ExportFactory.create(destination=partner, own_contact=True, unknown=True))


def tick(page: Any, **answers: str) -> dict[str, str]:
    """Return the page's form with a reason, and with its first group ticked and answered."""
    prefix = re.findall(r'name="([^"]+)-send"', page.content.decode())[0]
    entered = {f"{prefix}-{name}": value for name, value in ({"send": "on"} | answers).items()}
    return fields_of(page) | entered | {"reason": "Outage"}


def list_questions(page: Any) -> set[str]:
    return set(re.findall(r'type="radio" name="[^"]+-(\w+)"', page.content.decode()))


def run_and_list_replaced() -> set[UUID | None]:
    run_bulk_actions()
    return {job.replaces_job_id for job in ExportJob.objects.filter(replacement_reason__startswith="Outage")}


def test_partner_gets_only_the_files_that_the_button_counts(recipient: Recipient, local_worker: LocalWorker) -> None:
    partner = recipient.destination
    unsent = ExportFactory.create_batch(2, destination=partner, own_contact=True, failed=True)
    others = [
        ExportFactory.create(destination=partner, own_contact=True, **{state: True})
        for state in ("unknown", "reconciled_to_failed", "completed")
    ]
    approver = sign_in_as(APPROVERS, recipient.tenant)
    url = plan(approver, *unsent, create_denied(partner), *others)

    text = text_of(approver.get(url))
    assert "To be sent again (2): they were not delivered" in text
    assert f"{partner.name} says that this one never arrived" in text
    assert "“Send this again too” is not ticked above, so that export is not sent." in text
    assert text.partition("Left out (3)")[2].count("It may have arrived. First ask") == 2
    assert "Send 2 replacements and any that you ticked" in text
    submit_form(approver, url, reason="Outage")
    run_bulk_actions()
    operator = sign_in_as("Export operators", recipient.tenant)
    for replacement in ExportJob.objects.filter(status=Status.QUEUED):
        operator.post(export_url(replacement.id, "send_now"))
        local_worker.run(replacement)

    assert recipient.list_files() == sorted(recipient.file_path(job).name for job in unsent)
    assert "1 Skipped, because you did not tick it" in text_of(approver.get(url))


def test_ticked_group_needs_only_the_answers_that_the_records_lack(
    approver: RoleClient, approved_destination: Destination
) -> None:
    denied = create_denied(approved_destination)
    url = plan(approver, denied)
    page = approver.get(url)

    assert list_questions(page) == {"deduplicates"}
    assert "Tick the exports that should be sent again." in text_of(submit_form(approver, url, reason="Outage"))
    assert "correct this: Answer the question “Do they ignore" in text_of(approver.post(url, tick(page)))
    assert run_and_list_replaced() == set()
    approver.post(url, tick(page, deduplicates="no"))
    assert run_and_list_replaced() == {denied.id}


def test_answer_is_recorded_only_for_the_exports_that_needed_it(
    approver: RoleClient, approved_destination: Destination
) -> None:
    unsent = ExportFactory.create(destination=approved_destination, failed=True)
    ended = create_denied(approved_destination)
    tried_twice = create_denied(approved_destination)
    deny(ExportFactory.create(original=tried_twice, unknown=True))
    url = plan(approver, unsent, ended, tried_twice)

    approver.post(url, tick(approver.get(url), may_still_upload="yes", was_tried="yes", deduplicates="no"))
    run_bulk_actions()

    reasons = {job.replaces_job_id: str(job.replacement_reason) for job in ExportJob.objects.filter(status="Queued")}
    assert reasons[unsent.id] == "Outage\nThe records prove that nothing was delivered."
    assert "The first file is no longer on its way" in reasons[ended.id]
    assert "The first file may still be on its way" in reasons[tried_twice.id]


def test_tick_covers_one_partner(approver: RoleClient, tenant: Tenant) -> None:
    older, newer = map(create_denied, DestinationFactory.create_batch(2, tenant=tenant, approved=True))
    url = plan(approver, older, newer)

    approver.post(url, tick(approver.get(url), deduplicates="yes"))

    assert run_and_list_replaced() == {newer.id}


def test_operator_is_sent_to_an_approver_for_a_denied_export(
    operator: RoleClient, approver: RoleClient, approved_destination: Destination
) -> None:
    unsent = ExportFactory.create(destination=approved_destination, failed=True)
    denied = create_denied(approved_destination)
    forged = tick(approver.get(plan(approver, denied)), deduplicates="yes")
    url = plan(operator, unsent, denied)

    page = operator.get(url)
    operator.post(url, forged | fields_of(page) | {"reason": "Outage"})

    assert "They say that it never arrived. Ask tom to replace it." in text_of(page)
    assert run_and_list_replaced() == {unsent.id}


def test_original_and_its_failed_replacement_count_once(
    operator: RoleClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, failed=True)
    url = plan(operator, original, ExportFactory.create(original=original, failed=True))

    assert "Send 1 replacement Back" in text_of(operator.get(url))


@pytest.mark.parametrize("is_ticked", [False, True])
def test_second_mailing_for_the_same_people_needs_a_tick(
    operator: RoleClient, approved_destination: Destination, *, is_ticked: bool
) -> None:
    raffle = ExportFactory.create(destination=approved_destination, name="Raffle", failed=True)
    magazine = ExportFactory.create(destination=approved_destination, name="Magazine", failed=True)
    url = plan(operator, raffle, magazine)
    page = operator.get(url)

    operator.post(url, tick(page, send="on" if is_ticked else ""))

    assert "Same selection as “Magazine”." in text_of(page)
    assert run_and_list_replaced() == ({raffle.id, magazine.id} if is_ticked else {magazine.id})


@pytest.mark.parametrize("has_colleague_sent_it", [False, True])
def test_tick_covers_no_export_that_is_started_later(
    operator: RoleClient, approved_destination: Destination, *, has_colleague_sent_it: bool
) -> None:
    ExportFactory.create(destination=approved_destination, name="Magazine", completed=True)
    ExportFactory.create(destination=approved_destination, name="Raffle", completed=True)
    raffle = ExportFactory.create(destination=approved_destination, name="Raffle", failed=True)
    url = plan(operator, raffle)
    operator.post(url, tick(operator.get(url)))

    if has_colleague_sent_it:
        ExportFactory.create(destination=approved_destination, name="Raffle, second try")

    assert run_and_list_replaced() == (set() if has_colleague_sent_it else {raffle.id})


def test_tick_covers_no_export_of_the_same_mailing_that_the_form_missed(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.queries.mailings.MAX_COMPARISONS", 1)
    url = plan(operator, ExportFactory.create(destination=approved_destination, name="Raffle", failed=True))
    for name in ("Raffle", "Magazine"):
        ExportFactory.create(destination=approved_destination, name=name, completed=True)

    operator.post(url, tick(operator.get(url)))

    assert run_and_list_replaced() == set()
    assert "1 Skipped, because another export has the same selection" in text_of(operator.get(url))


def test_tick_covers_no_export_that_joined_its_group_later(
    approver: RoleClient, approved_destination: Destination
) -> None:
    unknown = ExportFactory.create(destination=approved_destination, unknown=True)
    url = plan(approver, create_denied(approved_destination), unknown)
    form = tick(approver.get(url), deduplicates="no")
    deny(unknown)

    assert STALE_FORM in text_of(approver.post(url, form, follow=True))
    assert run_and_list_replaced() == set()


def test_row_shows_our_records_beside_the_partners_no(approver: RoleClient, approved_destination: Destination) -> None:
    original = save_no(save_rejection(corrected_against_proof(approved_destination)))
    save_rejection(deny(ExportFactory.create(original=original, unknown=True)))

    text = text_of(approver.get(plan(approver, original)))

    acceptance = f"Their server accepted contacts-{original.delivery_key[:8]}….csv."
    rejection = f"{approved_destination.name} rejected the file: “Bad header”."
    assert f"recorded by rosa). From our own records: {acceptance} {rejection}" in text
    assert text.count(rejection) == 1


def test_rows_with_our_records_come_first_and_are_counted(
    approver: RoleClient, approved_destination: Destination
) -> None:
    delivered = ExportFactory.create_batch(2, destination=approved_destination, own_contact=True, completed=True)
    accepted = [save_no(correct(job, Status.FAILED)) for job in delivered]
    newest = create_denied(approved_destination)

    page = approver.get(plan(approver, *accepted, newest))

    above_newest, _, _ = page.text.partition(export_url(newest.id))
    assert all(export_url(job.id) in above_newest for job in accepted)
    assert "read our own records in the first 2 rows" in text_of(page)
    assert "our own records" not in text_of(approver.get(plan(approver, newest)))


def test_tick_covers_no_row_that_is_hidden(
    approver: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.bulk_replace.PAGE_SIZE", 1)
    older = save_no(corrected_against_proof(approved_destination))

    text = text_of(approver.get(plan(approver, older, create_denied(approved_destination))))

    assert "says that these 2 never arrived" in text
    assert f"From our own records: Their server accepted contacts-{older.delivery_key[:8]}….csv." in text
    assert "Only the newest" not in text


def test_rejection_while_the_form_is_open_refuses_it_once(
    approver: RoleClient, approved_destination: Destination
) -> None:
    job = create_denied(approved_destination)
    url = plan(approver, job)
    form = tick(approver.get(url), deduplicates="no")
    save_rejection(job)

    refusal = approver.post(url, form, follow=True)

    assert STALE_FORM in text_of(refusal)
    assert "rejected the file" in text_of(refusal)
    assert run_and_list_replaced() == set()

    approver.post(url, tick(refusal, deduplicates="no"))
    assert run_and_list_replaced() == {job.id}


NEWS: dict[str, Callable[[ExportJob], object]] = {
    "yes": lambda job: transitions.append_evidence(job, decisions.build_partner_statement(job)),
    "late result": lambda job: transitions.append_evidence(job, transitions.published(job)),
    "dismissal": lambda job: dismiss_export(job.id, recorded_by="user:olga", reason="Not needed"),
    "cancellation": transitions.cancel,
    "replacement in doubt": lambda job: ExportFactory.create(original=job, reconciled_to_failed=True),
    "restore": lambda _job: rewind_database(),
}


@pytest.mark.parametrize("news", NEWS)
def test_news_after_the_confirmation_prevents_the_replacement(
    approver: RoleClient, approved_destination: Destination, news: str
) -> None:
    job = create_denied(approved_destination)
    url = plan(approver, job)
    approver.post(url, tick(approver.get(url), deduplicates="no"))

    NEWS[news](job)

    assert run_and_list_replaced() == set()
    assert BulkActionItem.objects.get().outcome == RECORDS_CHANGED


def test_routine_record_does_not_prevent_the_replacement(
    approver: RoleClient, approved_destination: Destination
) -> None:
    job = create_denied(approved_destination)
    url = plan(approver, job)
    approver.post(url, tick(approver.get(url), deduplicates="no"))

    transitions.append_evidence(job, CleanedUp())

    assert run_and_list_replaced() == {job.id}


def test_resumed_action_reports_its_replacement(operator: RoleClient, approved_destination: Destination) -> None:
    url = plan(operator, ExportFactory.create(destination=approved_destination, failed=True))
    submit_form(operator, url, reason="Outage")
    run_bulk_actions()
    BulkActionItem.objects.update(outcome=None)  # simulates a crash before the outcome was saved
    BulkAction.objects.update(finished_at=None)

    run_bulk_actions()

    assert ExportJob.objects.exclude(replaces_job_id=None).get().created_by == "user:olga"
    assert "1 Replacement created" in text_of(operator.get(url))


def test_form_says_that_the_partner_is_paused(operator: RoleClient, approved_destination: Destination) -> None:
    url = plan(operator, ExportFactory.create(destination=approved_destination, failed=True))
    HoldFactory.create(destination=approved_destination, reason="Shop closed", created_by="user:alice")

    assert "are on hold. Paused by alice: “Shop closed”." in text_of(operator.get(url))
