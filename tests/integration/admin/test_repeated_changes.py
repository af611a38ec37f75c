"""A partner that gets only changes loses no removal: not to a recalled file, a failed one or a restore (I12)."""

import re
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from exports.database.rewinds import check_for_rewind
from exports.models import ExportJob, Recall, RecallState
from exports.states import Status
from reconciliation.actions import DecisionResult
from reconciliation.polling import poll_due_destinations
from tests.support import decisions
from tests.support.console.banners import read_banner
from tests.support.console.pages import find_suggested, list_export_ids, sign_in_with_all_roles, submit_form, text_of
from tests.support.contacts import delete, import_text
from tests.support.deltas import DELTA_TERMS, PEOPLE, build_list, read_changes
from tests.support.factories import ContractFactory, ExportFactory
from tests.support.letter_shop import LetterShop, send_from_console
from tests.support.privacy import erase, expire_retention_period, process_requests, suppress
from tests.support.rewinds import finish_review, rewind_database
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ATTENTION = "/admin/attention/"


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, PEOPLE, **DELTA_TERMS)


@pytest.fixture
def operator(shop: LetterShop) -> RoleClient:
    return shop.sign_in_as("Export operators")


def cancel_too_late(operator: RoleClient, job: ExportJob) -> Any:
    submit_form(operator, export_url(job.id, "cancel"), reason="Wrong people")
    return operator.get(export_url(job.id))


def press(operator: RoleClient, page: Any, label: str) -> Any:
    ((url, name, value),) = re.findall(rf'formaction="([^"]*)"\s+name="(\w+)" value="(\w+)">{label}<', page.text)
    return operator.post(url, {name: value}, follow=True)


def expire_keys() -> None:
    run_as("worker", check_for_rewind)
    expire_retention_period()


def test_recalled_file_is_repeated_once_even_after_later_files(shop: LetterShop, operator: RoleClient) -> None:
    first = shop.export()
    suppress(shop.tenant, external_id="ann")
    delete(shop.tenant, "bob")
    mistake = shop.export()
    import_text(shop.tenant, "id\nbob\n")
    later = [shop.export(), shop.export()]

    page = cancel_too_late(operator, mistake)
    press(operator, page, "I have done both")
    repeat = shop.export()

    assert read_banner(page).startswith("This file was a mistake, and Letter shop has it")
    assert "next run" not in read_banner(page)
    assert read_changes(shop, repeat) == {"ann": "gone"}
    assert build_list(shop, first, *later, repeat) == PEOPLE.keys() - {"ann"}
    assert read_changes(shop, shop.export()) == {}


def test_list_is_put_right_whether_or_not_the_partner_used_the_mistake(shop: LetterShop, operator: RoleClient) -> None:
    first = shop.export()
    suppress(shop.tenant, external_id="ann")
    import_text(shop.tenant, "id\ntest\n")
    mistake = shop.export()
    page = cancel_too_late(operator, mistake)

    delete(shop.tenant, "test")
    press(operator, page, "I have done both")
    repeat = shop.export()

    assert "puts their list right, even if they have used this one" in read_banner(page)
    assert build_list(shop, first, mistake, repeat) == build_list(shop, first, repeat) == PEOPLE.keys() - {"ann"}


def test_file_that_the_partner_may_use_is_not_repeated(shop: LetterShop, operator: RoleClient) -> None:
    page = cancel_too_late(operator, shop.export())

    press(operator, page, "I have not asked them: let them use the file")

    assert read_changes(shop, shop.export()) == {}


def test_recalled_removal_outlasts_retention_and_erasure(shop: LetterShop, operator: RoleClient) -> None:
    first = shop.export()
    erase(shop.tenant, external_id="ann")
    press(operator, cancel_too_late(operator, shop.export()), "I have done both")

    process_requests()
    expire_keys()

    assert build_list(shop, first, shop.export()) == PEOPLE.keys() - {"ann"}


@pytest.mark.parametrize("cause", ["erasure", "retention", "contract"])
def test_list_is_replaced_if_a_removal_cannot_be_repeated(shop: LetterShop, operator: RoleClient, cause: str) -> None:
    shop.export()
    if cause == "erasure":
        erase(shop.tenant, external_id="ann")
    else:
        delete(shop.tenant, "ann")
    mistake = shop.export()
    match cause:
        case "erasure":
            process_requests()
        case "retention":
            expire_keys()
        case "contract":
            terms = DELTA_TERMS | {"omit_removals": True, "columns": ["external_id"]}
            ContractFactory.create(destination=shop.destination, account=shop.account, active=True, terms=terms)
    shop.export()  # A build deletes the files that have no rows left.

    page = cancel_too_late(operator, mistake)
    press(operator, page, "I have done both")

    assert "so also ask them to replace their list" in read_banner(page)
    assert "Please replace your list" in page.text
    assert build_list(shop, shop.export()) == PEOPLE.keys() - {"ann"}


def test_recall_stays_open_if_a_removal_was_erased_since_its_banner(shop: LetterShop, operator: RoleClient) -> None:
    shop.export()
    erase(shop.tenant, external_id="ann")
    old_tab = cancel_too_late(operator, shop.export())
    process_requests()

    page = press(operator, old_tab, "I have done both")

    assert "Nothing was recorded" in text_of(page)
    assert "replace their list" in read_banner(page)
    assert Recall.objects.get().state == RecallState.OPEN


def follow_advice_on_lost_file(shop: LetterShop, lost: ExportJob) -> tuple[str, ExportJob]:
    """Return the text of "Correct", and the export that follows its advice."""
    user = sign_in_with_all_roles(shop.tenant)
    page = user.get(export_url(lost.id, "correct"))
    (url,) = re.findall(r'href="([^"]*)">Resend all contacts<', page.text)
    submit_form(user, url, reason="They lost a file")
    return text_of(page), send_from_console(user, shop.destination, shop.worker)


def test_advice_on_a_lost_file_repeats_its_removals(shop: LetterShop) -> None:
    first = shop.export()
    suppress(shop.tenant, external_id="ann")

    advice, repeat = follow_advice_on_lost_file(shop, shop.export())

    assert "Run this export again" not in advice
    assert "replace their list" not in advice
    assert build_list(shop, first, repeat) == PEOPLE.keys() - {"ann"}


def test_list_is_replaced_if_a_lost_file_removed_an_erased_person(shop: LetterShop) -> None:
    first = shop.export()
    erase(shop.tenant, external_id="ann")
    lost = shop.export()
    process_requests()

    advice, repeat = follow_advice_on_lost_file(shop, lost)

    assert "ann" in build_list(shop, first, repeat)
    assert "ask Letter shop to replace their list with the first file after that resend" in advice
    assert build_list(shop, repeat) == PEOPLE.keys() - {"ann"}


def test_advice_on_a_lost_file_names_who_may_resend(shop: LetterShop) -> None:
    shop.sign_in_as("Export operators", username="olga")

    page = shop.sign_in_as("Reconciliation staff").get(export_url(shop.export().id, "correct"))

    assert "Ask olga to use “Resend all contacts”, and then start an export" in text_of(page)
    assert "/resend/" not in page.text


@pytest.mark.parametrize(("username", "page"), [("rosa", "answer"), ("rudi", "correct")])
def test_advice_on_a_lost_file_needs_no_proof_of_its_delivery(shop: LetterShop, username: str, page: str) -> None:
    job = ExportFactory.create(destination=shop.destination, publish_timed_out=True)
    decisions.reconcile(job, decided_by="user:rosa")

    form = shop.sign_in_as("Reconciliation staff", username=username).get(export_url(job.id, page))

    assert "use “Resend all contacts”" in text_of(form)


def test_first_file_after_a_restore_removes_the_objectors(shop: LetterShop) -> None:
    first = shop.export()
    suppress(shop.tenant, external_id="ann")
    rewind_database()
    run_as("acknowledger", poll_due_destinations)
    suppress(shop.tenant, external_id="bob")

    finish_review(shop.sign_in_as("Export administrators"))
    after = shop.export()

    assert build_list(shop, first, after) == build_list(shop, after) == PEOPLE.keys() - {"ann", "bob"}


def test_failed_file_needs_attention_until_a_later_one_has_its_changes(shop: LetterShop, operator: RoleClient) -> None:
    first = shop.export()
    suppress(shop.tenant, external_id="ann")
    failed = ExportFactory.create(destination=shop.destination, failed=True)
    later = shop.start_export()
    assert "The next file repeats its changes." in read_banner(operator.get(export_url(failed.id)))
    assert list_export_ids(operator, ATTENTION) == [str(failed.id)]

    shop.worker.run(later)

    page = operator.get(export_url(failed.id))
    assert read_banner(page).endswith("A later file has repeated its changes, and was delivered.")
    assert find_suggested(page) == {"Open the later export": export_url(later.id)}
    assert list_export_ids(operator, ATTENTION) == []
    assert build_list(shop, first, later) == PEOPLE.keys() - {"ann"}


def test_file_from_before_a_correction_has_not_repeated_the_changes(shop: LetterShop, operator: RoleClient) -> None:
    lost = ExportFactory.create(destination=shop.destination, completed_without_proof=True)
    shop.export()

    assert decisions.correct(lost) is DecisionResult.RECORDED

    banner = read_banner(operator.get(export_url(lost.id)))
    assert banner.endswith("The next file repeats its changes. | To send the changes now, run it again.")
    assert list_export_ids(operator, ATTENTION) == [str(lost.id)]


def test_file_from_before_a_reconciliation_has_repeated_the_changes(shop: LetterShop, operator: RoleClient) -> None:
    lost = ExportFactory.create(destination=shop.destination, unknown=True)
    shop.export()
    assert str(lost.id) in list_export_ids(operator, ATTENTION)

    decisions.reconcile(lost, Status.FAILED)

    assert list_export_ids(operator, ATTENTION) == []
