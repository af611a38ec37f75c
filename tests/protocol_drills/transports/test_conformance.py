"""What every transport must do. Each test runs for each `TransportKind`, with a real worker and a real partner."""

import hashlib
import pkgutil
import signal
from collections import Counter
from pathlib import Path

import pytest
from django.db import ProgrammingError
from django.utils import timezone

from exports import transports
from exports.choices import HoldCause, TransportKind
from exports.contacts.store import save_contacts
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import Contract, flatten, list_groups
from exports.delivery.evidence import AboutToPublish
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import Destination, ExportJob
from exports.models.base import ClockTimestamp
from exports.privacy.disclosures import find_confirmed_disclosures
from exports.queries.delivery_case import load_case
from exports.states import FailureReason, Status
from exports.transports.base import get_transport
from exports.transports.remote import clean_up
from exports.transports.remote.terms import RemoteTerms
from reconciliation.polling import poll_destination
from tests.support.console.pages import sign_in_as
from tests.support.factories import HoldFactory
from tests.support.faults.child_processes import run_in_child
from tests.support.privacy import suppress
from tests.support.queries import get_terms, get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.transitions import cancel, expire_lease
from tests.support.transports import COUNTERPARTS, MINIO, Counterpart
from tests.support.worker import LocalWorker, armed, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

TERMS = {"columns": ["external_id"], "filters": [{"field": "notes", "values": ["chosen"]}], "line_end": "lf"}
FILE = b"external_id\nann\nbob\n"


@pytest.fixture(params=[*TransportKind, MINIO])
def counterpart(request: pytest.FixtureRequest, spool: Path, check_invariants: None) -> Counterpart:  # noqa: ARG001
    created = COUNTERPARTS[request.param](request, TERMS)
    save_contacts(created.destination.tenant_id, {"ann": {"notes": "chosen"}, "bob": {"notes": "chosen"}})
    return created


@pytest.fixture
def job(counterpart: Counterpart) -> ExportJob:
    return counterpart.create_export()


def test_every_transport_package_is_registered() -> None:
    packages = {each.name for each in pkgutil.iter_modules(transports.__path__) if each.ispkg}

    assert packages == {*TransportKind, "remote", "stored"}


def test_no_two_terms_share_a_name() -> None:
    """Forms, drafts and labels find a term by its name alone."""
    own = [get_terms_class(kind).model_fields.keys() - RemoteTerms.model_fields.keys() for kind in TransportKind]
    names = Counter(name for each in (Contract.model_fields, RemoteTerms.model_fields, *own) for name in each)

    assert [name for name, count in names.items() if count > 1] == []


def test_terms_survive_storage_and_the_editor(counterpart: Counterpart) -> None:
    kind = counterpart.destination.kind
    contract = get_terms(counterpart.destination)
    stored = contract.model_dump(mode="json")

    assert (stored["connection"]["kind"], type(contract.connection)) == (kind, get_terms_class(kind))
    assert Contract.model_validate(stored) == Contract.from_flat(flatten(stored)) == contract
    assert contract.connection.method
    assert [
        name for group in list_groups(kind) for name, info in group.list_terms().items() if not info.description
    ] == []


def test_partner_never_changes_its_kind(counterpart: Counterpart) -> None:
    with pytest.raises(ProgrammingError, match="permission denied"):
        Destination.objects.using("api").filter(id=counterpart.destination.id).update(kind="other")


def test_console_shows_the_partner_its_contract_and_a_delivery(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker
) -> None:
    destination = counterpart.destination
    local_worker.run(job)
    administrator = sign_in_as("Export administrators", destination.tenant)
    steps = ("change", "contract", "contract/selection", "contract/file", "contract/review")
    pages = [
        "destination/",
        *(f"destination/{destination.id}/{step}/" for step in steps),
        f"destinationcontract/{destination.active_contract_id}/change/",
        f"exportjob/{job.id}/change/",
        f"exportjob/{job.id}/receipt/",
    ]

    assert {page: administrator.get(f"/admin/exports/{page}").status_code for page in pages} == dict.fromkeys(
        pages, 200
    )


def test_partner_gets_the_authorized_file_once(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker, spool: Path
) -> None:
    local_worker.run(job)
    local_worker.run(job)

    job = reload(job)
    assert counterpart.receive() == [FILE]
    assert (job.status, get_transitions(job)) == (Status.COMPLETED, ["Claimed", "DeliveryAuthorized", "Finished"])
    assert bytes(job.expected_file_sha256 or b"") == hashlib.sha256(FILE).digest()
    assert list(spool.iterdir()) == []


def test_recorded_evidence_proves_the_delivery(job: ExportJob, local_worker: LocalWorker) -> None:
    local_worker.run(job)

    case = load_case(reload(job))
    assert case is not None
    assert any(isinstance(record, AboutToPublish) for record in case.evidence)
    assert evaluate(case, Evaluator.USER).conclusion is Conclusion.COMPLETED


def test_nothing_is_sent_before_authorization_or_after_a_cancellation(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker, spool: Path
) -> None:
    with paused_at("authorize.before") as pause:
        running = local_worker.start(job)
        pause.wait()
        assert not any(counterpart.receive())
        cancel(job)
    running.result()

    assert (reload(job).status, counterpart.receive(), list(spool.iterdir())) == (Status.STOPPED, [], [])


def test_objection_after_authorization_stops_the_delivery(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker
) -> None:
    with armed("authorize.after", lambda: suppress(counterpart.destination.tenant, external_id="ann")):
        local_worker.run(job)

    assert (reload(job).failure_reason, counterpart.receive()) == (FailureReason.NOT_DELIVERED, [])


def test_attempt_that_was_taken_over_publishes_nothing(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker
) -> None:
    with paused_at("authorize.after") as pause:
        running = local_worker.start(job)
        pause.wait()
        expire_lease(job)
        assert recover().not_delivered == 1
    running.result()

    assert (reload(job).failure_reason, counterpart.receive()) == (FailureReason.NOT_DELIVERED, [])


def test_background_work_changes_nothing_at_the_partner(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker
) -> None:
    local_worker.run(job)
    job = reload(job)
    destination = counterpart.destination
    transport = get_transport(get_terms(destination), destination)

    assert run_as("acknowledger", transport.test_connection, lambda _: None).problem == ""
    assert run_as("acknowledger", transport.poll, None, timezone.now()) == []
    run_as("acknowledger", transport.scan, [])
    assert run_as("api", transport.find_overlap, has_access=True) is None
    run_as("worker", transport.check_files, [job], "a test")
    assert counterpart.receive() == [FILE]


def test_poll_ends_an_outage(counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker) -> None:
    destination = counterpart.destination
    HoldFactory.create(
        tenant=destination.tenant, destination=destination, cause=HoldCause.UNREACHABLE, retry_at=ClockTimestamp()
    )
    local_worker.run(job)
    assert reload(job).status == Status.QUEUED

    run_as("acknowledger", poll_destination, destination.id)

    assert counterpart.receive() == []
    local_worker.run(job)
    assert counterpart.receive() == [FILE]


def test_scan_finds_the_file_or_says_that_it_cannot(
    counterpart: Counterpart, job: ExportJob, local_worker: LocalWorker
) -> None:
    local_worker.run(job)
    contract = get_terms(counterpart.destination)

    names, problem = run_as("acknowledger", get_transport(contract, counterpart.destination).scan, [])

    if isinstance(contract.connection, RemoteTerms):
        assert (names, problem) == ({reload(job).expected_file_name}, "")
    else:
        assert problem


def test_crash_leaves_no_contact_data_behind_after_a_poll(
    counterpart: Counterpart, job: ExportJob, monkeypatch: pytest.MonkeyPatch
) -> None:
    destination = counterpart.destination
    with run_in_child("deliver", job.id, f"{counterpart.before_publishing}=kill") as child:
        assert child.wait() == -signal.SIGKILL
    expire_lease(job)
    assert recover().not_delivered == 1
    has_server = isinstance(get_terms(destination).connection, RemoteTerms)
    assert [len(each) for each in counterpart.receive()] == [len(FILE)] * has_server
    monkeypatch.setattr(clean_up, "GRACE_SECONDS", -get_terms(destination).connection.deadline_seconds)

    run_as("acknowledger", poll_destination, destination.id)

    assert counterpart.receive() == []
    request = suppress(destination.tenant, external_id="ann")
    assert not any(each.may_have_arrived for each in find_confirmed_disclosures(request))
