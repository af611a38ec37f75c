"""Tests for the approval of contract versions.

A version becomes active when a second user approves it. Approval requires a successful connection test.
"""

import json
from typing import Any
from uuid import uuid4

import pytest
from django.db import IntegrityError, connections, transaction
from django.utils import timezone

from exports.actions.change_contract import ApprovalResult
from exports.choices import Approval
from exports.contracts.columns import derive_columns
from exports.contracts.versions import load_versions, prefetch_contracts, read_contract
from exports.errors import NewerDataError
from exports.models import (
    ConnectionTest,
    ContractDecision,
    Destination,
    DestinationContract,
    ExportJob,
    Hold,
    OutboxMessage,
    Tenant,
)
from exports.queue.holds import run_once
from exports.queue.policy import Allow
from tests.support import transitions
from tests.support.console.pages import fields_of, sign_in_as, submit_form
from tests.support.contracts import (
    ANN,
    BOB,
    CID,
    approve,
    decline,
    finish_test,
    get_active_version_id,
    make_contract,
    propose,
    try_to_propose,
)
from tests.support.database.sessions import BackgroundCall, session, wait_until_blocked_by
from tests.support.factories import (
    ConnectionTestFactory,
    ContractFactory,
    DestinationFactory,
    DestinationSecretFactory,
    ExportFactory,
)
from tests.support.queries import evaluate_policy, find_hold
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def get_applied_version_id(job: ExportJob) -> object:
    decision = evaluate_policy(job)
    return decision.contract_id if isinstance(decision, Allow) else None


def test_contract_becomes_active_when_a_second_user_approves_it(destination: Destination) -> None:
    first = propose(destination)
    assert get_active_version_id(destination) is None
    assert load_versions(destination).proposed == first

    assert approve(first) is ApprovalResult.RECORDED

    assert get_active_version_id(destination) == first.id
    decision = ContractDecision.objects.get()
    assert (decision.decision, decision.proposed_by, decision.decided_by) == (Approval.CONFIRMED, ANN, BOB)
    assert (decision.is_self_approved, decision.reason) == (False, "as in the letter")
    assert load_versions(destination).proposed is None


def test_unapproved_contract_version_does_not_affect_exports(destination: Destination) -> None:
    first = propose(destination)
    approve(first)
    second = propose(destination)

    assert get_applied_version_id(ExportFactory.create(destination=destination)) == first.id
    approve(second)
    assert get_applied_version_id(ExportFactory.create(destination=destination)) == second.id
    decline(propose(destination))
    assert get_applied_version_id(ExportFactory.create(destination=destination)) == second.id


def test_approving_the_first_contract_enqueues_waiting_exports(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    transitions.backdate_wake_up(job, seconds=60)

    approve(propose(destination))

    assert not Hold.objects.exists()
    assert find_hold(job) is None
    run_as("worker", run_once)
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2
    approve(propose(destination))
    assert Destination.objects.get(id=destination.id).wake_requested_at is None


def test_user_cannot_approve_while_their_own_version_is_pending(
    destination: Destination,
) -> None:
    first = propose(destination, ANN)
    assert approve(first, ANN) is ApprovalResult.SAME_USER
    second = propose(destination, BOB)

    assert load_versions(destination).authors == (BOB, ANN)
    assert approve(second, ANN) is ApprovalResult.SAME_USER
    assert approve(second, BOB) is ApprovalResult.SAME_USER
    assert not ContractDecision.objects.exists()
    assert approve(second, CID) is ApprovalResult.RECORDED


@pytest.mark.parametrize("decide", [approve, decline])
def test_user_can_approve_contracts_once_their_proposal_is_no_longer_pending(
    destination: Destination, decide: Any
) -> None:
    decide(propose(destination, ANN), CID)

    assert approve(propose(destination, BOB), ANN) is ApprovalResult.RECORDED


def test_self_approval_of_a_contract_is_recorded(destination: Destination) -> None:
    propose(destination, ANN)
    second = propose(destination, BOB)

    assert approve(second, ANN, allow_same_user=True) is ApprovalResult.RECORDED
    assert ContractDecision.objects.get().is_self_approved
    third = propose(destination, ANN)
    assert approve(third, BOB, allow_same_user=True) is ApprovalResult.RECORDED
    assert not ContractDecision.objects.get(contract=third).is_self_approved


def test_approval_requires_successful_connection_test(destination: Destination) -> None:
    version = propose(destination, is_tested=False)
    assert approve(version) is ApprovalResult.NOT_TESTED
    finish_test(version, "The folder is not there.")
    assert approve(version) is ApprovalResult.NOT_TESTED
    assert get_active_version_id(destination) is None

    ConnectionTestFactory.create(contract=version, requested_by=ANN)
    assert approve(version) is ApprovalResult.NOT_TESTED
    finish_test(version)
    assert approve(version) is ApprovalResult.RECORDED


def test_author_can_decline_an_untested_contract_version(destination: Destination) -> None:
    assert decline(propose(destination, ANN, is_tested=False), ANN) is ApprovalResult.RECORDED


@pytest.mark.parametrize("decide", [approve, decline])
def test_superseded_contract_version_cannot_be_approved_or_declined(destination: Destination, decide: Any) -> None:
    first = propose(destination)
    second = propose(destination)

    assert decide(first) is ApprovalResult.SUPERSEDED
    assert get_active_version_id(destination) is None
    assert decide(second) is ApprovalResult.RECORDED


@pytest.mark.parametrize("decide", [approve, decline])
@pytest.mark.parametrize("again", [approve, decline])
def test_approval_decision_is_final_and_idempotent(destination: Destination, decide: Any, again: Any) -> None:
    version = propose(destination)

    assert decide(version, BOB) is ApprovalResult.RECORDED
    assert again(version, BOB) is (ApprovalResult.RECORDED if again is decide else ApprovalResult.ALREADY_DECIDED)
    assert again(version, CID) is ApprovalResult.ALREADY_DECIDED
    assert ContractDecision.objects.get().decided_by == BOB


def test_new_draft_is_not_based_on_a_declined_proposal(
    destination: Destination,
) -> None:
    first = propose(destination)
    approve(first)
    decline(propose(destination))
    destination.refresh_from_db()

    versions = load_versions(destination)

    assert (versions.proposed, versions.base) == (None, first)
    assert propose(destination).version == 3


def test_cannot_propose_a_contract_from_the_wrong_base_version(destination: Destination) -> None:
    propose(destination)

    for number in (0, 2):
        assert try_to_propose(destination, expected_version=number) is None
    assert DestinationContract.objects.count() == 1


def test_proposing_the_same_contract_twice_creates_one_version(destination: Destination) -> None:
    contract = make_contract()

    results = [try_to_propose(destination, contract=contract, expected_version=0) for _ in range(2)]

    assert results[0] == results[1] == DestinationContract.objects.get()
    assert ConnectionTest.objects.count() == 1


def test_proposed_contract_cannot_use_the_credential_of_another_destination(destination: Destination) -> None:
    other = DestinationSecretFactory.create()

    with pytest.raises(AssertionError):
        try_to_propose(destination, contract=make_contract(credential_id=other.id))


def test_contract_lookup_returns_only_valid_versions(destination: Destination) -> None:
    version = propose(destination)
    unknown, damaged = ContractFactory.create_batch(2, destination=destination)
    DestinationContract.objects.filter(id=unknown.id).update(terms={"host": ""})
    DestinationContract.objects.filter(id=damaged.id).update(terms={})

    found = run_as("worker", read_contract, version.id)

    assert found == make_contract(folder="/in/0")
    with connections["worker"].execute_wrapper(lambda *_: pytest.fail("the contract was not cached")):
        assert run_as("worker", read_contract, version.id) is found
    with pytest.raises(NewerDataError):
        run_as("worker", read_contract, unknown.id)
    assert run_as("worker", read_contract, damaged.id) is None
    assert run_as("worker", read_contract, None) is None


def test_prefetch_caches_all_readable_versions(destination: Destination, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.contracts.versions.MAX_CACHED_CONTRACTS", 1)
    version = propose(destination)
    newer, damaged = ContractFactory.create_batch(2, destination=destination)
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE destination_contracts SET terms = %s WHERE id = %s", ['{"schema_version": 99}', newer.id]
        )
    DestinationContract.objects.filter(id=damaged.id).update(terms={})
    read_contract(version.id)  # fills the cache

    run_as("api", prefetch_contracts, [version.id, newer.id, damaged.id, None])

    with connections["default"].execute_wrapper(lambda *_: pytest.fail("the contract was not cached")):
        assert read_contract(version.id) == make_contract(folder="/in/0")
        assert read_contract(damaged.id) is None
    with pytest.raises(NewerDataError):
        read_contract(newer.id)


# Concurrency


@pytest.mark.parametrize("first", [Approval.CONFIRMED, Approval.DECLINED])
@pytest.mark.parametrize("second", [approve, decline])
def test_concurrent_contract_decisions_cannot_both_succeed(
    destination: Destination, first: Approval, second: Any
) -> None:
    version = propose(destination)
    with session("api") as connection:
        connection.autocommit = False
        connection.execute("SELECT 1 FROM destinations WHERE id = %s FOR NO KEY UPDATE", [destination.id])
        waiting = BackgroundCall(lambda: second(version, CID))
        wait_until_blocked_by(connection)
        connection.execute(
            "INSERT INTO contract_decisions (contract_id, decision, proposed_by, decided_by, is_self_approved, reason)"
            " VALUES (%s, %s, %s, %s, false, 'x')",
            [version.id, first.value, ANN, BOB],
        )
        connection.commit()

        assert waiting.result() is ApprovalResult.ALREADY_DECIDED
    assert ContractDecision.objects.get().decided_by == BOB


def test_concurrent_contract_proposals_cannot_both_succeed(destination: Destination) -> None:
    with session("api") as connection:
        connection.autocommit = False
        connection.execute("SELECT 1 FROM destinations WHERE id = %s FOR NO KEY UPDATE", [destination.id])
        waiting = BackgroundCall(lambda: try_to_propose(destination, BOB, expected_version=0))
        wait_until_blocked_by(connection)
        row = derive_columns(make_contract()) | {"id": uuid4(), "destination_id": destination.id, "version": 1}
        row |= {"reason": "quicker", "created_by": ANN, "created_at": timezone.now()}
        connection.execute(
            "INSERT INTO destination_contracts SELECT * FROM json_populate_record(NULL::destination_contracts, %s)",
            [json.dumps(row, default=str)],
        )
        connection.commit()

        assert waiting.result() is None
    assert DestinationContract.objects.get().created_by == ANN


def test_export_can_be_created_while_a_contract_is_being_approved(destination: Destination) -> None:
    with session("api") as connection:
        connection.autocommit = False
        connection.execute("SELECT 1 FROM destinations WHERE id = %s FOR NO KEY UPDATE", [destination.id])

        assert ExportFactory.create(destination=destination).destination_id == destination.id


# Database constraints


@pytest.mark.parametrize(
    "overrides",
    [{"proposed_by": ANN}, {"proposed_by": BOB}, {"proposed_by": ANN, "decision": "Perhaps", "decided_by": BOB}],
    ids=["self-approval", "wrong author", "invalid decision"],
)
def test_database_rejects_an_invalid_contract_decision(destination: Destination, overrides: Any) -> None:
    self_approval = {"decision": "Confirmed", "decided_by": ANN, "is_self_approved": False, "reason": "x"}

    with pytest.raises(IntegrityError), transaction.atomic():
        ContractDecision.objects.create(contract=propose(destination, ANN), **self_approval | overrides)


def test_contract_version_must_be_newer_and_approved_to_become_active(destination: Destination) -> None:
    elsewhere = propose(DestinationFactory.create(tenant=destination.tenant))
    approve(elsewhere)
    first = propose(destination)
    second = propose(destination)
    approve(second)
    third = propose(destination)
    fourth = propose(destination)
    approve(fourth)

    for version in (None, first, second, third, elsewhere):
        with pytest.raises(Exception, match="only a later, approved contract version"):
            Destination.objects.using("api").filter(id=destination.id).update(active_contract=version)
    assert get_active_version_id(destination) == fourth.id


def test_only_the_author_approves_without_a_reason(destination: Destination) -> None:
    Tenant.objects.update(allows_self_approval=True)
    author = sign_in_as("Export administrators", destination.tenant, username="ada")
    colleague = sign_in_as("Export administrators", destination.tenant)
    version = propose(destination, "user:ada")
    url = f"/admin/exports/destinationcontract/{version.id}/change/"

    assert submit_form(colleague, url, do="approve").status_code == 400
    assert "reason" not in fields_of(author.get(url))
    submit_form(author, url, do="approve")

    assert get_active_version_id(destination) == version.id
    assert ContractDecision.objects.get().is_self_approved
