"""Tests for approving a contract under which files could be overwritten or mistaken (invariant I8)."""

from threading import Event
from typing import Any

import pytest

from exports.actions import change_contract
from exports.actions.change_contract import OVERWRITE_RISK_ACCEPTED, ApprovalResult
from exports.models import ConnectionTest, ContractDecision, Destination, DestinationContract
from tests.support import decisions
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve, get_active_version_id, make_contract, propose
from tests.support.database.sessions import BackgroundCall, session
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until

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
    decisions.reconcile(unknown)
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
