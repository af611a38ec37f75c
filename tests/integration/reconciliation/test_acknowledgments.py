"""What partners leave, move or take away to say that they have a file; and whose file it is (I6, I8)."""

import hashlib
from typing import Any

import pytest
from django.db import connections

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports import failpoints
from exports.contracts.delivery import AcknowledgedBy, ControlFile, ExistenceCheck
from exports.delivery.verdicts.evidence import Acknowledged, Binding, Found, Reply, StatResult
from exports.models import Destination, ExportAttemptEvent, ExportJob, Hold
from exports.queries.delivery_case import load_evidence
from exports.states import Authorization, EventKind, Status
from reconciliation.polling import poll_destination
from tests.integration.reconciliation.conftest import MakePlace
from tests.support.constants import ALIASES, CONTENT
from tests.support.factories import ContractFactory, ExportFactory
from tests.support.queries import get_file_hash, reload
from tests.support.routing import run_as
from tests.support.transitions import (
    INCONCLUSIVE_EVIDENCE,
    about_to_publish,
    append_evidence,
    authorize,
    claim,
    finish,
    published,
)

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

TAKEN = {"acknowledged_by": AcknowledgedBy.DISAPPEARS, "control_files": (ControlFile(suffix=".ready"),)}
REBUILT = hashlib.sha256(CONTENT + b"2,b@example.org\n")


class Partner:
    """A partner that acknowledges, with its folder."""

    def __init__(self, account: PartnerAccount, make_destination: MakePlace) -> None:
        self.folder = account.directory
        self._make_place = make_destination

    def place(self, **contract: Any) -> Destination:
        """Return a destination there; by default `NAME.ack` says yes, `NAME.nak` says no, and yes completes."""
        agreed = {"acknowledgment_name": "{name}.ack", "rejection_name": "{name}.nak", "acknowledgment_completes": True}
        return self._make_place(**{"may_read": True} | agreed | contract)

    def write(self, name: str, content: bytes = b"") -> None:
        (self.folder / name).write_bytes(content)


@pytest.fixture
def there(partner: PartnerAccount, make_destination: MakePlace) -> Partner:
    return Partner(partner, make_destination)


def unknown(destination: Destination, **file: Any) -> ExportJob:
    """Return an export that was renamed and never heard what came of it."""
    return without_answer(ExportFactory.create(destination=destination, delivering=True, **file))


def without_answer(job: ExportJob) -> ExportJob:
    append_evidence(job, about_to_publish(job), published(job, Reply.NO_RESPONSE, StatResult(found=Found.NO_RESPONSE)))
    return finish(job, Status.OUTCOME_UNKNOWN)


def completed(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination, delivering=True)
    append_evidence(job, about_to_publish(job), published(job))
    return finish(job)


def visit(*jobs: ExportJob) -> list[str]:
    """Visit the partner and return what these exports are then."""
    Destination.objects.update(polled_at=None)
    run_as("acknowledger", poll_destination, jobs[0].destination_id)
    return [reload(job).status for job in jobs]


def acknowledgments_of(job: ExportJob) -> list[tuple[Binding, bool]]:
    records = load_evidence(job)
    return [(each.binding, each.accepted) for each in records if isinstance(each, Acknowledged)]


# How a partner says it


@pytest.mark.parametrize("contract", [{}, {"may_read": False}, {"existence_check": ExistenceCheck.LIST}])
def test_a_file_that_appears_completes_an_unknown_outcome(there: Partner, contract: dict[str, Any]) -> None:
    job = unknown(there.place(**contract))
    assert visit(job) == [Status.OUTCOME_UNKNOWN]
    there.write(f"{job.expected_file_name}.ack", b"received 2 rows")

    assert visit(job) == [Status.COMPLETED]
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.RECONCILED)
    assert event.observed_by == "rule:acknowledgment"
    assert f"acknowledgment {job.expected_file_name}.ack" in str(event.detail)


def test_a_file_moved_to_another_folder_is_an_acknowledgment(there: Partner) -> None:
    job = unknown(there.place(acknowledgment_name="done/{name}"))
    (there.folder / "done").mkdir()
    there.write(f"done/{job.expected_file_name}", CONTENT)

    assert visit(job) == [Status.COMPLETED]
    detail = ExportAttemptEvent.objects.filter(job_id=job.id, detail__contains="acknowledged").values_list("detail")
    assert "example.org" not in str(list(detail))  # nothing of a contact is kept


def test_a_control_file_that_disappears_is_an_acknowledgment_only_where_it_was_published(there: Partner) -> None:
    destination = there.place(acknowledgment_name="{name}.ready", **TAKEN)
    job = ExportFactory.create(destination=destination, delivering=True)
    ready = published(job).files[0].model_copy(update={"final": f"{job.expected_file_name}.ready"})
    append_evidence(
        job, about_to_publish(job), published(job, Reply.NO_RESPONSE).model_copy(update={"files": (ready,)})
    )
    placed, never_placed = finish(job, Status.OUTCOME_UNKNOWN), unknown(destination)
    there.write(f"{placed.expected_file_name}.ready")
    assert visit(placed, never_placed) == [Status.OUTCOME_UNKNOWN] * 2
    (there.folder / f"{placed.expected_file_name}.ready").unlink()

    assert visit(placed, never_placed) == [Status.COMPLETED, Status.OUTCOME_UNKNOWN]


def test_a_file_that_is_gone_after_the_agreed_time_acknowledges_nothing(there: Partner) -> None:
    job = ExportFactory.create(
        destination=there.place(acknowledgment_name="{name}", acknowledged_by=AcknowledgedBy.DISAPPEARS),
        delivering=True,
    )
    append_evidence(job, about_to_publish(job), published(job, Reply.NO_RESPONSE))
    job = finish(job, Status.OUTCOME_UNKNOWN)
    authorize_earlier(job, hours=25)

    visit(job)
    assert acknowledgments_of(job) == []


def authorize_earlier(job: ExportJob, hours: int) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET delivery_authorized_at = clock_timestamp() - make_interval(hours => %s)"
            " WHERE id = %s",
            [hours, job.id],
        )


def test_a_missing_folder_makes_no_file_disappear(there: Partner) -> None:
    job = ExportFactory.create(
        destination=there.place(acknowledgment_name="{name}", acknowledged_by=AcknowledgedBy.DISAPPEARS),
        delivering=True,
    )
    append_evidence(job, about_to_publish(job), published(job, Reply.NO_RESPONSE))
    job = finish(job, Status.OUTCOME_UNKNOWN)
    there.folder.rename(there.folder.with_suffix(".elsewhere"))

    visit(job)
    assert acknowledgments_of(job) == []


def test_a_rejection_is_kept_and_leaves_the_outcome_to_people_also_beside_an_acknowledgment(there: Partner) -> None:
    destination = there.place()
    rejected, both = unknown(destination), unknown(destination)
    for job in (rejected, both):
        there.write(f"{job.expected_file_name}.nak", b"row 2: no such country")
    there.write(f"{both.expected_file_name}.ack")

    assert visit(rejected, both) == [Status.OUTCOME_UNKNOWN] * 2
    assert acknowledgments_of(rejected) == [(Binding.ATTEMPT, False)]
    assert len(acknowledgments_of(both)) == 2


def test_a_contract_that_does_not_let_it_complete_gets_the_evidence_and_nothing_else(there: Partner) -> None:
    job = unknown(there.place(acknowledgment_completes=False))
    there.write(f"{job.expected_file_name}.ack")

    assert visit(job) == [Status.OUTCOME_UNKNOWN]
    assert acknowledgments_of(job) == [(Binding.ATTEMPT, True)]


def test_a_delivered_file_is_looked_for_until_the_partner_has_answered_or_its_time_is_over(there: Partner) -> None:
    destination = there.place()
    fresh, late, rejected = completed(destination), completed(destination), completed(destination)
    authorize_earlier(late, hours=25)
    there.write(f"{fresh.expected_file_name}.ack")
    there.write(f"{late.expected_file_name}.ack")
    there.write(f"{rejected.expected_file_name}.nak")

    assert visit(fresh, late, rejected) == [Status.COMPLETED] * 3
    assert visit(fresh, late, rejected) == [Status.COMPLETED] * 3
    assert [len(acknowledgments_of(job)) for job in (fresh, late, rejected)] == [1, 0, 1]


def test_a_folder_of_that_name_acknowledges_nothing(there: Partner) -> None:
    job = unknown(there.place())
    (there.folder / f"{job.expected_file_name}.ack").mkdir()

    assert visit(job) == [Status.OUTCOME_UNKNOWN]
    assert acknowledgments_of(job) == []


# Whose file it is: an original and its replacement share a name


def replaced(original: ExportJob, destination: Destination, sha256: bytes = REBUILT.digest()) -> ExportJob:
    job = ExportFactory.create(original=original)
    claim(job, destination)
    assert authorize(reload(job), destination, sha256=sha256, size=99) is Authorization.AUTHORIZED
    return without_answer(reload(job))


def test_an_acknowledgment_that_names_no_content_settles_neither(there: Partner) -> None:
    destination = there.place()
    original = unknown(destination)
    again = replaced(original, destination)
    there.write(f"{original.expected_file_name}.ack", b"ok")

    assert visit(original, again) == [Status.OUTCOME_UNKNOWN] * 2
    assert [acknowledgments_of(job) for job in (original, again)] == [[(Binding.KEY, True)]] * 2


@pytest.mark.parametrize("is_the_originals", [True, False])
def test_an_acknowledgment_that_names_a_hash_settles_the_delivery_of_that_content(
    there: Partner, *, is_the_originals: bool
) -> None:
    destination = there.place()
    original = unknown(destination)
    again = replaced(original, destination)
    named = get_file_hash(original if is_the_originals else again)
    there.write(f"{original.expected_file_name}.ack", f"sha256={named.upper()}".encode())

    statuses = visit(original, again)

    settled, other = (original, again) if is_the_originals else (again, original)
    assert statuses == [Status.COMPLETED if job is settled else Status.OUTCOME_UNKNOWN for job in (original, again)]
    assert acknowledgments_of(settled) == [(Binding.ATTEMPT, True)]
    assert acknowledgments_of(other) == [(Binding.ORIGINAL if is_the_originals else Binding.KEY, True)]


def test_an_acknowledgment_of_another_content_completes_nothing(there: Partner) -> None:
    job = unknown(there.place())
    there.write(f"{job.expected_file_name}.ack", b"sha256=" + b"0" * 64)

    assert visit(job) == [Status.OUTCOME_UNKNOWN]
    assert acknowledgments_of(job) == [(Binding.KEY, True)]


def test_evidence_that_comes_while_it_decides_leaves_the_decision_to_the_next_visit(there: Partner) -> None:
    job = unknown(there.place())
    there.write(f"{job.expected_file_name}.ack")
    failpoints.arm("acknowledgment.complete.before", lambda: append_evidence(job, INCONCLUSIVE_EVIDENCE))
    assert visit(job) == [Status.OUTCOME_UNKNOWN]
    failpoints.disarm()

    assert visit(job) == [Status.COMPLETED]
    assert len(acknowledgments_of(job)) == 1


# Contract changes


def test_responses_are_collected_from_the_former_account(there: Partner, stack: Stack, partner: PartnerAccount) -> None:
    destination = there.place(acknowledgment_hours=48)
    acknowledged = unknown(destination)
    unacknowledged = unknown(destination)
    rejected = completed(destination)
    authorize_earlier(rejected, hours=30)
    new_account = stack.partner.add_account(f"{partner.username}-new")
    ContractFactory.create(destination=destination, account=new_account, active=True)
    there.write(f"{acknowledged.expected_file_name}.ack")
    there.write(f"{rejected.expected_file_name}.nak")
    (new_account.directory / f"{unacknowledged.expected_file_name}.ack").touch()

    assert visit(acknowledged, unacknowledged) == [Status.COMPLETED, Status.OUTCOME_UNKNOWN]
    assert acknowledgments_of(rejected) == [(Binding.ATTEMPT, False)]


def test_closed_former_account_does_not_affect_the_active_account(there: Partner, partner: PartnerAccount) -> None:
    destination = there.place(user="closed")
    former = unknown(destination)
    terms = {"acknowledgment_name": "{name}.ack", "acknowledgment_completes": True}
    ContractFactory.create(destination=destination, account=partner, active=True, terms=terms)
    current = unknown(destination)
    there.write(f"{current.expected_file_name}.ack")

    assert visit(former, current) == [Status.OUTCOME_UNKNOWN, Status.COMPLETED]
    assert not Hold.objects.exists()
