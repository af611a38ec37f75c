"""Tests for approving a contract under which files could be overwritten or mistaken (invariant I8)."""

from threading import Event
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.actions import change_contract
from exports.actions.change_contract import OVERWRITE_RISK_ACCEPTED, ApprovalResult
from exports.contracts.contract import flatten
from exports.delivery.evidence import Acknowledged, Binding
from exports.models import ConnectionTest, ContractDecision, Destination, DestinationContract, Hold
from exports.states import Status
from tests.support import decisions
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve, finish_test, get_active_version_id, make_contract, propose
from tests.support.database.sessions import BackgroundCall, session
from tests.support.export_series import ExportSeries
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory, TenantFactory
from tests.support.transitions import append_evidence
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADMINISTRATORS = "Export administrators"
SHARED_RESPONSES = {"file_name": "c_{nnn}.csv", "acknowledgment_name": "/done/{name}"}
ONE_PATH = {
    "folder": "/in",
    "file_name": "people.csv",
    "if_name_taken": "overwrite",
    "overwrite_agreement": "ticket 7",
    "may_read": True,
}


def get_url(version: DestinationContract) -> str:
    return f"/admin/exports/destinationcontract/{version.id}/change/"


def propose_terms(destination: Destination, terms: dict[str, Any]) -> DestinationContract:
    return propose(destination, contract=make_contract(**{"folder": f"/{destination.id}"} | terms))


@pytest.mark.parametrize(("terms", "is_same_tenant"), [(SHARED_RESPONSES, True), (ONE_PATH, False)])
def test_overlapping_contract_is_refused_and_names_only_partners_of_its_own_tenant(
    destination: Destination, terms: dict[str, Any], *, is_same_tenant: bool
) -> None:
    other = DestinationFactory.create(name="Druckhaus", **({"tenant": destination.tenant} if is_same_tenant else {}))
    assert approve(propose_terms(other, terms)) is ApprovalResult.RECORDED
    version = propose_terms(destination, terms)
    approver = sign_in_as(ADMINISTRATORS, destination.tenant)

    response = submit_form(approver, get_url(version), do="approve", reason="Agreed.")

    assert (response.status_code, get_active_version_id(destination)) == (409, None)
    assert "uses the same account and the same file names" in text_of(response)
    assert ("Druckhaus" in text_of(response)) is is_same_tenant
    assert approve(propose_terms(other, terms | {"max_running": 1})) is ApprovalResult.RECORDED


def test_former_version_counts_until_its_exports_are_resolved(destination: Destination) -> None:
    terms = {"file_name": "c.csv", "acknowledgment_name": "/done/{name}", "host": "sftp.example.org", "user": "us"}
    other = DestinationFactory.create(approved=True, terms=terms | {"port": 22})
    unknown = ExportFactory.create(destination=other, unknown=True)
    assert approve(propose_terms(other, {})) is ApprovalResult.RECORDED
    version = propose_terms(destination, terms)

    assert approve(version) is ApprovalResult.OVERLAPS
    decisions.reconcile(unknown, Status.FAILED)
    assert approve(version) is ApprovalResult.RECORDED


def test_only_one_of_two_racing_approvals_succeeds(monkeypatch: pytest.MonkeyPatch) -> None:
    first, second = (propose_terms(DestinationFactory.create(), ONE_PATH) for _ in range(2))
    has_checked, may_commit = Event(), Event()

    def pause_first(version: DestinationContract) -> bool:
        if version == first:
            has_checked.set()
            may_commit.wait(WAIT_TIMEOUT_SECONDS)
        return False

    monkeypatch.setattr(change_contract, "has_overwrite_risk", pause_first)
    earlier = BackgroundCall(lambda: approve(first))
    assert has_checked.wait(WAIT_TIMEOUT_SECONDS)
    later = BackgroundCall(lambda: approve(second))
    with session("default") as observer:
        waiting = "SELECT 1 FROM pg_locks WHERE NOT granted"
        wait_until(lambda: not later.is_running or observer.execute(waiting).rowcount > 0)
    may_commit.set()

    assert (earlier.result(), later.result()) == (ApprovalResult.RECORDED, ApprovalResult.OVERLAPS)


def report_server(*, refuses_taken_names: bool) -> None:
    step = {"name": "replace", "passed": refuses_taken_names, "text": "Renaming was tested.", "seconds": 0}
    ConnectionTest.objects.update(report={"problem": "", "steps": [step]})


def test_approver_must_accept_a_server_that_overwrites_files(destination: Destination) -> None:
    version = propose(destination)
    approver = sign_in_as(ADMINISTRATORS, destination.tenant)
    url = get_url(version)
    assert "It was not tested whether this server protects existing files." in text_of(approver.get(url))
    report_server(refuses_taken_names=True)
    assert "existing files" not in text_of(approver.get(url))
    report_server(refuses_taken_names=False)
    assert "This server does not protect existing files." in text_of(approver.get(url))

    assert approve(version) is ApprovalResult.OVERWRITE_RISK_NOT_ACCEPTED
    assert approver.post(url, {"do": "approve", "reason": "Agreed."}).status_code == 400
    assert submit_form(approver, url, do="approve", reason="Agreed.", accepts_overwrite_risk="on").status_code == 302
    assert ContractDecision.objects.get().reason == f"Agreed.\n{OVERWRITE_RISK_ACCEPTED}"


def test_former_version_counts_while_a_completed_export_awaits_its_acknowledgment(destination: Destination) -> None:
    terms = {"file_name": "c.csv", "acknowledgment_name": "/done/{name}", "host": "sftp.example.org", "user": "us"}
    other = DestinationFactory.create(approved=True, terms=terms | {"port": 22})
    completed = ExportFactory.create(destination=other, completed=True)
    assert approve(propose_terms(other, {})) is ApprovalResult.RECORDED
    version = propose_terms(destination, terms)

    assert approve(version) is ApprovalResult.OVERLAPS
    append_evidence(completed, Acknowledged(binding=Binding.ATTEMPT))
    assert approve(version) is ApprovalResult.RECORDED


def redirect_credential(terms: dict[str, Any], password: str = "guessed") -> DestinationContract:
    """Approve, in a new tenant's console, a version that points a stored credential at another account."""
    destination = DestinationFactory.create(tenant=TenantFactory.create(contacts=2))
    first = ContractFactory.create(destination=destination, password=password, active=True)
    contract = make_contract(**flatten(terms) | {"credential_id": flatten(first.terms)["credential_id"]})
    version = propose(destination, contract=contract, is_tested=False)
    approver = sign_in_as(ADMINISTRATORS, destination.tenant)
    assert "same account" not in text_of(approver.get(get_url(version)))
    assert submit_form(approver, get_url(version), do="approve", reason="Agreed.").status_code == 302
    return version


def test_tenant_without_access_to_an_account_neither_blocks_nor_detects_its_contracts(destination: Destination) -> None:
    intruder = redirect_credential(ONE_PATH)
    finish_test(intruder, "The password was rejected.")

    assert approve(propose_terms(destination, ONE_PATH)) is ApprovalResult.RECORDED
    redirect_credential(ONE_PATH)


def test_untested_version_blocks_other_tenants_once_its_test_has_passed(destination: Destination) -> None:
    finish_test(redirect_credential(ONE_PATH))

    assert approve(propose_terms(destination, ONE_PATH)) is ApprovalResult.OVERLAPS


def test_untested_version_does_not_overwrite_another_tenants_file(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker, **ONE_PATH | {"folder": "/"})
    path = series.path(series.deliver())
    path.write_text("the first tenant's file")
    newcomer = redirect_credential(series.recipient.contract.terms, partner.password).destination

    job = series.run(ExportFactory.create(destination=newcomer))

    assert (job.delivery_authorized_at, path.read_text()) == (None, "the first tenant's file")
    assert "Another contract uses the same account" in Hold.objects.get(destination=newcomer).reason
    series.deliver()


def test_tenant_without_access_to_an_account_takes_none_of_its_sequence_numbers(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker, file_name="c_{nnn}.csv")
    intruder = redirect_credential(series.recipient.contract.terms).destination

    series.run(ExportFactory.create(destination=intruder))

    assert series.path(series.deliver()).name == "c_001.csv"
