"""The contract of a partner that collects its files, and what such a partner cannot have."""

import pytest
from pydantic import ValidationError

from exports.actions.change_contract import ApprovalResult
from exports.contracts.contract import Contract
from exports.models import ConnectionTest
from reconciliation.actions import DecisionResult
from reconciliation.connection_tests import run_connection_tests
from tests.support import decisions, transitions
from tests.support.console.pages import EXPORTS, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.links import PIA
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.strict_mail import StrictHandler

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def propose_and_test(shop, addresses):
    editor = f"/admin/exports/destination/{shop.destination.id}/contract/"
    author = shop.sign_in_as("Export administrators")
    assert submit_form(author, editor, addresses=addresses).status_code == 302
    assert submit_form(author, f"{editor}review/", reason="New people").status_code == 302
    run_as("acknowledger", run_connection_tests, shop.destination.id)
    return ConnectionTest.objects.latest("finished_at")


def test_new_addresses_get_a_test_message_and_are_shown_to_the_approver(shop, mail_server):
    test = propose_and_test(shop, f"{PIA.upper()}; kim@other.example")

    assert [mail["To"] for mail in mail_server.mails] == [PIA, "kim@other.example"]
    page = sign_in_with_all_roles(shop.tenant).get(f"/admin/exports/destinationcontract/{test.contract_id}/change/")
    assert f"{PIA}, kim@other.example" in text_of(page)
    assert approve(test.contract) is ApprovalResult.RECORDED


def test_refused_address_fails_the_test(shop, mail_server):
    mail_server.RequestHandlerClass = StrictHandler

    test = propose_and_test(shop, "nobody@print.example")

    assert "User unknown" in test.report["problem"]
    assert approve(test.contract) is not ApprovalResult.RECORDED


def test_installation_without_mail_fails_the_test(shop, settings):
    settings.HAS_MAIL_SERVER = False

    assert "MAIL_URL and PUBLIC_URL" in propose_and_test(shop, PIA).report["problem"]


@pytest.mark.parametrize(
    "terms",
    [
        {"addresses": ""},
        {"addresses": f"Pia <{PIA}>"},
        {"addresses": ",".join(f"{name}@print.example" for name in "abcdef")},
        {"link_days": 0},
        {"only_changes": True, "key_column": "external_id"},
        {"notices_to": "/privacy"},
    ],
)
def test_invalid_terms_are_refused(terms):
    valid = {"kind": "link", "addresses": PIA, "columns": ["external_id"]}
    assert Contract.from_flat(valid)

    with pytest.raises(ValidationError):
        Contract.from_flat(valid | terms)


def test_export_is_neither_moved_nor_replaced_nor_corrected(shop, job):
    user = sign_in_with_all_roles(shop.tenant)
    other = DestinationFactory.create(tenant=shop.tenant, approved=True)
    assert "cannot be moved" in text_of(user.get(f"{EXPORTS}{job.id}/terms/"))
    assert "Print shop" not in text_of(user.get(f"{EXPORTS}{ExportFactory.create(destination=other).id}/terms/"))

    shop.pia.come()
    shop.work(job)
    assert decisions.correct(reload(job)) is DecisionResult.IS_DOWNLOAD

    failed = transitions.fail(ExportFactory.create(destination=shop.destination, running=True))
    assert "cannot be replaced" in str(decisions.request_replacement(failed))
