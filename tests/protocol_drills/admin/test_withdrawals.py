"""A request to cancel that finds nothing left to stop withdraws the mailing, so no page suggests sending it."""

import re
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

import pytest

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.models import ExportJob, Recall
from exports.states import Status
from reconciliation.actions import DecisionResult
from tests.support import decisions, situations
from tests.support.console.banners import fetch_banner, give_answer
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    find_link,
    find_suggested,
    list_export_ids,
    run_bulk_actions,
    submit_form,
    text_of,
)
from tests.support.downloads import PrintShop
from tests.support.factories import ExportFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.situations import its_replacement
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]

ATTENTION = "/admin/attention/"


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, ANN_AND_BOB, file_name="contacts-{key}.csv")


@pytest.fixture
def operator(shop: LetterShop) -> RoleClient:
    return shop.sign_in_as("Export operators")


@pytest.fixture
def failure(shop: LetterShop) -> ExportJob:
    return ExportFactory.create(destination=shop.destination, failed=True)


def cancel_by_api(shop: LetterShop, job_id: UUID) -> Any:
    body = {"request_id": str(uuid4()), "reason": "Campaign withdrawn"}
    return shop.crm.post(body, f"{job_id}/cancellation-requests/").json()["outcome"]


def report_mistake(user: RoleClient, job: ExportJob, state: str) -> None:
    submit_form(user, export_url(job.id, "cancel"), reason="Wrong people")
    close_recall(user, job, state)


def close_recall(user: RoleClient, job: ExportJob, state: str) -> None:
    assert user.post(export_url(job.id, "cancel_recall"), {"state": state}).status_code == 302


def record_answer(shop: LetterShop, job: ExportJob, page: str, statement: str) -> None:
    clerk = shop.sign_in_as("Reconciliation staff")
    response = give_answer(clerk, export_url(job.id, page), statement=statement, evidence_ref="Pia by phone")
    assert response.status_code == 302, text_of(response)


def test_page_names_the_request_and_suggests_dismissing(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    assert cancel_by_api(shop, failure.id) == "AlreadyEnded"

    assert "crm (API client) tried to cancel it at 03:00: “Campaign withdrawn”." in fetch_banner(operator, failure)
    submit_form(operator, find_suggested(operator.get(ATTENTION))["Dismiss"], reason="Withdrawn")
    assert list_export_ids(operator, ATTENTION) == []


def test_page_names_the_latest_request(shop: LetterShop, operator: RoleClient, failure: ExportJob) -> None:
    cancel_by_api(shop, failure.id)

    submit_form(operator, export_url(failure.id, "cancel"), reason="Wrong people")

    assert "“Wrong people”" in fetch_banner(operator, failure)
    assert "“Campaign withdrawn”" not in fetch_banner(operator, failure)


def test_form_that_was_opened_before_the_request_sends_nothing(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    url = export_url(failure.id, "replace")
    old_tab = operator.get(url)
    cancel_by_api(shop, failure.id)

    operator.post(url, fields_of(old_tab) | {"reason": "Outage"})

    assert list(ExportJob.objects.all()) == [failure]


def test_both_pages_say_to_cancel_a_waiting_replacement(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    replacement = ExportFactory.create(original=failure)
    cancel_by_api(shop, failure.id)

    url = export_url(replacement.id, "cancel")
    for job in (failure, replacement):
        assert "“Campaign withdrawn”" in fetch_banner(operator, job)
        assert find_suggested(operator.get(export_url(job.id))) == {"Cancel the replacement": url}
    submit_form(operator, url)
    run_queued_exports(shop.worker)

    assert shop.read_files() == {}
    assert list(find_suggested(operator.get(ATTENTION))) == ["Dismiss"]


@pytest.mark.parametrize("follows_the_guide", [True, False])
def test_client_must_cancel_the_replacement_too(
    shop: LetterShop, failure: ExportJob, *, follows_the_guide: bool
) -> None:
    ExportFactory.create(original=failure)

    assert cancel_by_api(shop, failure.id) == "AlreadyEnded"
    if follows_the_guide:
        cancel_by_api(shop, shop.crm.get(f"{failure.id}/").json()["replacement_id"])
    run_queued_exports(shop.worker)

    assert list(shop.read_files()) == ([] if follows_the_guide else [f"contacts-{failure.delivery_key}.csv"])


def test_failure_that_was_cancelled_with_others_stays_listed_and_can_be_replaced(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    path = operator.post(f"{EXPORTS}many/?kind=cancel", {"job": failure.id})["Location"]
    assert "will count as withdrawn" in text_of(operator.get(path))
    submit_form(operator, path)
    run_bulk_actions()
    assert find_suggested(operator.get(ATTENTION)) == {"Dismiss": export_url(failure.id, "dismiss")}

    submit_form(operator, export_url(failure.id, "replace"), reason="Ticked by accident")
    operator.post(export_url(its_replacement(failure).id, "send_now"))
    run_queued_exports(shop.worker)

    assert list(shop.read_files()) == [f"contacts-{failure.delivery_key}.csv"]


@pytest.mark.parametrize("is_replacement_selected", [True, False])
def test_cancelling_several_tags_a_replacement_and_announces_the_withdrawal(
    operator: RoleClient, failure: ExportJob, *, is_replacement_selected: bool
) -> None:
    replacement = ExportFactory.create(original=failure)
    selected = [failure.id, replacement.id] if is_replacement_selected else [failure.id]
    path = operator.post(f"{EXPORTS}many/?kind=cancel", {"job": selected})["Location"]

    plan = operator.get(path)
    submit_form(operator, path)
    run_bulk_actions()

    for page in (plan, operator.get(path)):
        assert text_of(page).count("will count as withdrawn") == 1
        assert len(re.findall(r"\bReplacement\b", text_of(page))) == is_replacement_selected


def test_request_counts_again_after_a_replacement(operator: RoleClient, failure: ExportJob) -> None:
    submit_form(operator, export_url(failure.id, "cancel"))
    ExportFactory.create(original=failure, failed=True)

    submit_form(operator, export_url(failure.id, "cancel"))

    assert list(find_suggested(operator.get(ATTENTION))) == ["Dismiss"]


def test_withdrawn_download_cannot_be_fetched(local_worker: LocalWorker) -> None:
    printer = PrintShop.create()
    job = printer.store(local_worker)

    report_mistake(printer.client, job, "Asked")

    page = printer.client.get(export_url(job.id))
    assert "This mailing was withdrawn." in text_of(page)
    assert "“Wrong people”" in text_of(page)
    assert "pass it on" not in text_of(page)
    assert find_suggested(page) == {}
    assert export_url(job.id, "file") not in page.text
    assert printer.download(job) is None


def test_running_a_withdrawn_delivery_again_still_asks(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    delivered = shop.export()
    report_mistake(operator, delivered, "Asked")

    question = submit_form(operator, operator.get(export_url(delivered.id, "again"))["Location"], confirmed="yes")

    assert "This mailing was withdrawn, but Letter shop may still have it." in text_of(question)
    assert ExportJob.objects.count() == 2
    for job in (delivered, failure):
        assert "This mailing was withdrawn" in fetch_banner(operator, job)
        assert "“Wrong people”" in fetch_banner(operator, job)


@pytest.mark.parametrize(("state", "is_listed"), [({}, True), ({"running": True}, True), ({"delivering": True}, False)])
def test_replacement_needs_attention_while_it_can_be_cancelled(
    shop: LetterShop, operator: RoleClient, failure: ExportJob, state: dict[str, bool], *, is_listed: bool
) -> None:
    replacement = ExportFactory.create(original=failure, **state)
    assert list_export_ids(operator, ATTENTION) == []

    cancel_by_api(shop, failure.id)

    step = {"Cancel the replacement": export_url(replacement.id, "cancel")}
    assert find_suggested(operator.get(ATTENTION)) == (step if is_listed else {})


def test_denial_leads_to_replace_once_they_may_use_the_file(shop: LetterShop, operator: RoleClient) -> None:
    job = situations.unknown(shop.destination)
    report_mistake(operator, job, "NotNeeded")

    record_answer(shop, job, "reconcile", "missing")

    assert list(find_suggested(shop.sign_in_as(APPROVERS).get(export_url(job.id)))) == ["Replace"]


def test_letting_them_use_a_file_ends_no_other_request(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    replacement = ExportFactory.create(original=failure, publish_timed_out=True)
    cancel_by_api(shop, failure.id)
    report_mistake(operator, replacement, "NotNeeded")

    record_answer(shop, replacement, "reconcile", "missing")

    assert list(find_suggested(operator.get(ATTENTION))) == ["Dismiss"]


@pytest.mark.parametrize("cancels_replacement", [False, True])
def test_partner_is_asked_to_delete_a_withdrawn_failure_that_turns_up(
    shop: LetterShop, operator: RoleClient, *, cancels_replacement: bool
) -> None:
    job = situations.denied(shop.destination)
    cancelled = ExportFactory.create(original=job, failed=True) if cancels_replacement else job
    for _ in range(2):
        assert cancel_by_api(shop, cancelled.id) == "AlreadyEnded"

    record_answer(shop, job, "correct", "received")

    assert set(list_export_ids(operator, ATTENTION)) == {str(job.id)}
    assert "“Campaign withdrawn”. | Ask Letter shop to delete" in fetch_banner(operator, job)

    close_recall(operator, job, "NotNeeded")

    assert "withdrawn" not in fetch_banner(operator, job)
    assert list_export_ids(operator, ATTENTION) == []


def test_correction_asks_nobody_who_was_asked_before(shop: LetterShop, operator: RoleClient) -> None:
    job = situations.unknown(shop.destination)
    report_mistake(operator, job, "Asked")
    record_answer(shop, job, "reconcile", "missing")

    record_answer(shop, job, "correct", "received")

    assert reload(job).status == Status.COMPLETED
    assert list_export_ids(operator, ATTENTION) == []


def test_correction_that_is_overtaken_opens_no_recall(shop: LetterShop) -> None:
    job = situations.save_yes(situations.denied(shop.destination))
    cancel_by_api(shop, job.id)

    assert decisions.correct(job, Status.COMPLETED, evidence_count=0) is DecisionResult.NEW_EVIDENCE
    assert not Recall.objects.exists()


def assert_only_names_the_withdrawal(operator: RoleClient, job: ExportJob) -> None:
    page = operator.get(export_url(job.id))
    assert reload(job).status == Status.COMPLETED
    assert "This mailing was withdrawn." in text_of(page)
    assert find_link(page, "It was a mistake") == export_url(job.id, "cancel")
    assert "to delete" not in fetch_banner(operator, job)
    assert list_export_ids(operator, ATTENTION) == []


def test_replacement_that_is_reconciled_as_delivered_only_names_the_withdrawal(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    replacement = ExportFactory.create(original=failure, publish_timed_out=True)
    cancel_by_api(shop, failure.id)

    record_answer(shop, replacement, "reconcile", "received")

    assert_only_names_the_withdrawal(operator, replacement)


def test_correction_to_not_delivered_opens_no_recall(shop: LetterShop, failure: ExportJob) -> None:
    replacement = ExportFactory.create(original=failure, publish_timed_out=True)
    cancel_by_api(shop, failure.id)

    assert decisions.correct(situations.mark_as_delivered(replacement), Status.FAILED) is DecisionResult.RECORDED
    assert not Recall.objects.exists()


def test_correction_that_opened_no_recall_only_names_the_withdrawal(shop: LetterShop, operator: RoleClient) -> None:
    job = situations.denied(shop.destination)
    cancel_by_api(shop, job.id)

    with patch("reconciliation.actions.recall_if_withdrawn"):  # as after a crash between the two transactions
        record_answer(shop, job, "correct", "received")

    assert_only_names_the_withdrawal(operator, job)
