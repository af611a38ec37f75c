"""A contract comes into force by a second person, after its connection was tested."""

from typing import Any

import pytest
from django.db import IntegrityError, connections, transaction

from exports.actions.change_contract import ApprovalResult
from exports.contracts.versions import find_contract, load_versions
from exports.models import (
    ConnectionTest,
    ContractDecision,
    Destination,
    DestinationContract,
    DestinationSecret,
    Hold,
    OutboxMessage,
)
from exports.queue.holds import run_once
from exports.queue.policy import Allow
from exports.states import Approval
from tests.support import transitions
from tests.support.contracts import (
    ANN,
    BOB,
    CID,
    confirm,
    decline,
    finish_test,
    in_force,
    make_contract,
    propose,
    try_to_propose,
)
from tests.support.database.sessions import Background, session, wait_until_blocked_by
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import evaluate_policy, find_hold
from tests.support.routing import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


def allowed_under(job: Any) -> Any:
    decision = evaluate_policy(job)
    return decision.contract_id if isinstance(decision, Allow) else None


def test_what_one_person_proposes_and_another_confirms_is_in_force(destination: Destination) -> None:
    first = propose(destination)
    assert in_force(destination) is None
    assert load_versions(destination).proposed == first

    assert confirm(first) is ApprovalResult.RECORDED

    assert in_force(destination) == first.id
    kept = ContractDecision.objects.get()
    assert (kept.decision, kept.proposed_by, kept.decided_by) == (Approval.CONFIRMED, ANN, BOB)
    assert (kept.is_one_person, kept.reason) == (False, "as in the letter")
    assert load_versions(destination).proposed is None


def test_a_proposal_that_is_not_confirmed_changes_nothing_that_runs(destination: Destination) -> None:
    first = propose(destination)
    confirm(first)
    second = propose(destination)

    assert allowed_under(ExportFactory.create(destination=destination)) == first.id
    confirm(second)
    assert allowed_under(ExportFactory.create(destination=destination)) == second.id
    decline(propose(destination))
    assert allowed_under(ExportFactory.create(destination=destination)) == second.id


def test_exports_that_waited_for_the_first_contract_are_woken(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    transitions.backdate_wake_up(job, seconds=60)

    confirm(propose(destination))

    assert not Hold.objects.exists()
    assert find_hold(job) is None
    run_as("worker", run_once)
    assert OutboxMessage.objects.filter(job_id=job.id).count() == 2
    confirm(propose(destination))
    assert Destination.objects.get(id=destination.id).wake_requested_at is None


def test_nobody_confirms_what_they_wrote_or_what_builds_upon_it(destination: Destination) -> None:
    first = propose(destination, ANN)
    assert confirm(first, ANN) is ApprovalResult.SAME_PERSON
    second = propose(destination, BOB)

    assert load_versions(destination).authors == (BOB, ANN)
    assert confirm(second, ANN) is ApprovalResult.SAME_PERSON
    assert confirm(second, BOB) is ApprovalResult.SAME_PERSON
    assert not ContractDecision.objects.exists()
    assert confirm(second, CID) is ApprovalResult.RECORDED


@pytest.mark.parametrize("decide", [confirm, decline])
def test_who_wrote_what_was_decided_before_may_confirm_what_came_after(destination: Destination, decide: Any) -> None:
    decide(propose(destination, ANN), CID)

    assert confirm(propose(destination, BOB), ANN) is ApprovalResult.RECORDED


def test_one_person_alone_needs_the_setting_and_is_on_record(destination: Destination) -> None:
    propose(destination, ANN)
    second = propose(destination, BOB)

    assert confirm(second, ANN, allow_same_person=True) is ApprovalResult.RECORDED
    assert ContractDecision.objects.get().is_one_person
    third = propose(destination, ANN)
    assert confirm(third, BOB, allow_same_person=True) is ApprovalResult.RECORDED
    assert not ContractDecision.objects.get(contract=third).is_one_person


def test_a_version_is_confirmed_only_after_a_successful_connection_test(destination: Destination) -> None:
    version = propose(destination, is_tested=False)
    assert confirm(version) is ApprovalResult.NOT_TESTED
    finish_test(version, "The folder is not there.")
    assert confirm(version) is ApprovalResult.NOT_TESTED
    assert in_force(destination) is None

    ConnectionTest.objects.create(contract=version, requested_by=ANN)
    assert confirm(version) is ApprovalResult.NOT_TESTED
    finish_test(version)
    assert confirm(version) is ApprovalResult.RECORDED


def test_an_untested_version_can_be_declined_by_anybody(destination: Destination) -> None:
    assert decline(propose(destination, ANN, is_tested=False), ANN) is ApprovalResult.RECORDED


@pytest.mark.parametrize("decide", [confirm, decline])
def test_only_the_latest_version_can_be_decided_about(destination: Destination, decide: Any) -> None:
    first = propose(destination)
    second = propose(destination)

    assert decide(first) is ApprovalResult.SUPERSEDED
    assert in_force(destination) is None
    assert decide(second) is ApprovalResult.RECORDED


@pytest.mark.parametrize("decide", [confirm, decline])
@pytest.mark.parametrize("again", [confirm, decline])
def test_a_decision_stands_and_a_repeated_one_gets_the_same_answer(
    destination: Destination, decide: Any, again: Any
) -> None:
    version = propose(destination)

    assert decide(version, BOB) is ApprovalResult.RECORDED
    assert again(version, BOB) is (ApprovalResult.RECORDED if again is decide else ApprovalResult.DECIDED_BEFORE)
    assert again(version, CID) is ApprovalResult.DECIDED_BEFORE
    assert ContractDecision.objects.get().decided_by == BOB


def test_what_follows_a_declined_version_starts_from_what_is_in_force(destination: Destination) -> None:
    first = propose(destination)
    confirm(first)
    decline(propose(destination))
    destination.refresh_from_db()

    versions = load_versions(destination)

    assert (versions.proposed, versions.base) == (None, first)
    assert propose(destination).version == 3


def test_a_version_builds_upon_the_latest_one_or_is_not_written(destination: Destination) -> None:
    propose(destination)

    for number in (0, 2):
        assert try_to_propose(destination, expected_version=number) is None
    assert DestinationContract.objects.count() == 1


def test_a_proposal_sent_twice_is_one(destination: Destination) -> None:
    contract = make_contract()

    answers = [try_to_propose(destination, contract=contract, expected_version=0) for _ in range(2)]

    assert answers[0] == answers[1] == DestinationContract.objects.get()
    assert ConnectionTest.objects.count() == 1


def test_a_version_names_no_credential_of_another_destination(destination: Destination) -> None:
    other = DestinationSecret.objects.create(
        destination=DestinationFactory.create(), ciphertext=b"sealed", created_by=ANN
    )

    with pytest.raises(AssertionError):
        try_to_propose(destination, contract=make_contract(credential_id=other.id))


def test_a_contract_is_read_once_a_process_and_missing_or_outdated_ones_are_none(destination: Destination) -> None:
    version = propose(destination)
    outdated = DestinationContract.objects.create(
        destination=destination, version=2, terms={"host": ""}, reason="old", created_by=ANN
    )

    found = run_as("worker", find_contract, str(version.id))

    assert found == make_contract(folder="/in/0")
    with connections["worker"].execute_wrapper(lambda *_: pytest.fail("it was read before")):
        assert run_as("worker", find_contract, str(version.id)) is found
    assert run_as("worker", find_contract, outdated.id) is None
    assert run_as("worker", find_contract, "returned") is None
    assert run_as("worker", find_contract, None) is None


# Two people at once


@pytest.mark.parametrize("first", [Approval.CONFIRMED, Approval.DECLINED])
@pytest.mark.parametrize("second", [confirm, decline])
def test_of_two_who_decide_at_once_the_second_waits_and_finds_the_first_decision(
    destination: Destination, first: Approval, second: Any
) -> None:
    version = propose(destination)
    with session("api") as connection:
        connection.autocommit = False
        connection.execute("SELECT 1 FROM destinations WHERE id = %s FOR NO KEY UPDATE", [destination.id])
        waiting = Background(lambda: second(version, CID))
        wait_until_blocked_by(connection)
        connection.execute(
            "INSERT INTO contract_decisions (contract_id, decision, proposed_by, decided_by, is_one_person, reason)"
            " VALUES (%s, %s, %s, %s, false, 'x')",
            [version.id, first.value, ANN, BOB],
        )
        connection.commit()

        assert waiting.result() is ApprovalResult.DECIDED_BEFORE
    assert ContractDecision.objects.get().decided_by == BOB


def test_of_two_who_write_the_same_version_the_second_writes_nothing(destination: Destination) -> None:
    with session("api") as connection:
        connection.autocommit = False
        connection.execute("SELECT 1 FROM destinations WHERE id = %s FOR NO KEY UPDATE", [destination.id])
        waiting = Background(lambda: try_to_propose(destination, BOB, expected_version=0))
        wait_until_blocked_by(connection)
        connection.execute(
            "INSERT INTO destination_contracts (id, destination_id, version, terms, reason, created_by)"
            " VALUES (gen_random_uuid(), %s, 1, '{}', 'quicker', %s)",
            [destination.id, ANN],
        )
        connection.commit()

        assert waiting.result() is None
    assert DestinationContract.objects.get().created_by == ANN


def test_exports_are_created_while_somebody_decides(destination: Destination) -> None:
    with session("api") as connection:
        connection.autocommit = False
        connection.execute("SELECT 1 FROM destinations WHERE id = %s FOR NO KEY UPDATE", [destination.id])

        assert ExportFactory.create(destination=destination).destination_id == destination.id


# What the database itself refuses


@pytest.mark.parametrize(
    "lie",
    [{"proposed_by": ANN}, {"proposed_by": BOB}, {"proposed_by": ANN, "decision": "Perhaps", "decided_by": BOB}],
    ids=["by its author", "in another author's name", "undecidedly"],
)
def test_the_database_takes_no_confirmation_by_one_person(destination: Destination, lie: Any) -> None:
    alone = {"decision": "Confirmed", "decided_by": ANN, "is_one_person": False, "reason": "x"}

    with pytest.raises(IntegrityError), transaction.atomic():
        ContractDecision.objects.create(contract=propose(destination, ANN), **alone | lie)


def test_no_process_puts_a_version_in_force_without_a_confirmation_or_goes_back(destination: Destination) -> None:
    elsewhere = propose(DestinationFactory.create(tenant=destination.tenant))
    confirm(elsewhere)
    first, second = propose(destination), propose(destination)
    confirm(second)
    third, fourth = propose(destination), propose(destination)
    confirm(fourth)

    for version in (None, first, second, third, elsewhere):
        with pytest.raises(Exception, match="only once it is confirmed"):
            Destination.objects.using("api").filter(id=destination.id).update(active_contract=version)
    assert in_force(destination) == fourth.id
