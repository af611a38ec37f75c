"""A request to cancel that finds its export failed withdraws the mailing, so no page suggests sending it."""

from typing import Any
from uuid import UUID, uuid4

import pytest

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from exports.models import ExportJob
from tests.support.console.banners import fetch_banner
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    find_suggested,
    list_export_ids,
    run_bulk_actions,
    submit_form,
    text_of,
)
from tests.support.factories import ExportFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.roles import RoleClient
from tests.support.situations import its_replacement
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]

ATTENTION = "/admin/attention/"


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, ANN_AND_BOB)


@pytest.fixture
def operator(shop: LetterShop) -> RoleClient:
    return shop.sign_in_as("Export operators")


@pytest.fixture
def failure(shop: LetterShop) -> ExportJob:
    return ExportFactory.create(destination=shop.destination, failed=True)


def cancel_by_api(shop: LetterShop, job_id: UUID) -> Any:
    body = {"request_id": str(uuid4()), "reason": "Campaign withdrawn"}
    return shop.crm.post(body, f"{job_id}/cancellation-requests/").json()["outcome"]


def test_page_names_the_request_and_suggests_dismissing(
    shop: LetterShop, operator: RoleClient, failure: ExportJob
) -> None:
    assert cancel_by_api(shop, failure.id) == "AlreadyEnded"

    assert "crm (API client) tried to cancel it at 03:00: “Campaign withdrawn”." in fetch_banner(operator, failure)
    submit_form(operator, find_suggested(operator.get(ATTENTION))["Dismiss"], reason="Withdrawn")
    assert list_export_ids(operator, ATTENTION) == []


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

    assert list(shop.read_files()) == ([] if follows_the_guide else ["contacts-1.csv"])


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

    assert list(shop.read_files()) == ["contacts-1.csv"]


def test_request_counts_again_after_a_replacement(operator: RoleClient, failure: ExportJob) -> None:
    submit_form(operator, export_url(failure.id, "cancel"))
    ExportFactory.create(original=failure, failed=True)

    submit_form(operator, export_url(failure.id, "cancel"))

    assert list(find_suggested(operator.get(ATTENTION))) == ["Dismiss"]
