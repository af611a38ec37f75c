"""Tests for reading partners' acknowledgment and rejection files.

Each file must be attributed to the right delivery (invariants I6 and I8).
"""

import hashlib
from datetime import timedelta
from typing import Any
from unittest.mock import patch

import pytest
from django.db import connections
from django.utils import timezone

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.contracts.delivery import ControlFile
from exports.delivery.evidence import Acknowledged, Binding, Reply
from exports.models import Destination, ExportAttemptEvent, ExportJob, Hold
from exports.queries.delivery_case import load_evidence
from exports.states import EventKind, Status
from exports.support import failpoints
from exports.transports.remote.terms import AcknowledgedBy
from exports.transports.sftp.terms import ExistenceCheck
from reconciliation.polling import poll_destination
from tests.support import decisions
from tests.support.constants import ALIASES, CONTENT
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.queries import get_file_hash, reload
from tests.support.roles import run_as
from tests.support.transitions import (
    INCONCLUSIVE_EVIDENCE,
    about_to_publish,
    append_evidence,
    finish,
    published,
)

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

MARKER_REMOVAL_TERMS = {"acknowledged_by": AcknowledgedBy.DISAPPEARS, "control_files": (ControlFile(suffix=".ready"),)}
REBUILT = hashlib.sha256(CONTENT + b"2,b@example.org\n")


class AcknowledgingServer:
    """An SFTP folder in which tests simulate a partner's acknowledgments and rejections."""

    def __init__(self, account: PartnerAccount) -> None:
        self.folder = account.directory
        self._account = account

    def create_destination(self, **contract: Any) -> Destination:
        """Create a destination whose partner writes a response file for each delivery.

        By default, the partner writes `<name>.ack` to complete the export, or `<name>.nak` to reject it.
        """
        defaults = {
            "acknowledgment_name": "{name}.ack",
            "rejection_name": "{name}.nak",
            "acknowledgment_completes": True,
        }
        return DestinationFactory.create(approved=True, contract__account=self._account, terms=defaults | contract)

    def write(self, name: str, content: bytes = b"") -> None:
        (self.folder / name).write_bytes(content)


@pytest.fixture
def server(partner: PartnerAccount) -> AcknowledgingServer:
    return AcknowledgingServer(partner)


def poll(*jobs: ExportJob) -> list[str]:
    """Check the partner's server for acknowledgments, then return the status of each export."""
    Destination.objects.update(polled_at=None)
    run_as("acknowledger", poll_destination, jobs[0].destination_id)
    return [reload(job).status for job in jobs]


def get_responses(job: ExportJob) -> list[tuple[Binding, bool]]:
    records = load_evidence(job)
    return [(each.binding, each.accepted) for each in records if isinstance(each, Acknowledged)]


# Kinds of response


@pytest.mark.parametrize("contract", [{}, {"may_read": False}, {"existence_check": ExistenceCheck.LIST}])
def test_acknowledgment_file_resolves_an_unknown_outcome(server: AcknowledgingServer, contract: dict[str, Any]) -> None:
    job = ExportFactory.create(destination=server.create_destination(**contract), publish_timed_out=True)
    assert poll(job) == [Status.OUTCOME_UNKNOWN]
    server.write(f"{job.expected_file_name}.ack", b"received 2 rows")

    assert poll(job) == [Status.COMPLETED]
    event = ExportAttemptEvent.objects.get(job_id=job.id, kind=EventKind.RECONCILED)
    assert event.observed_by == "rule:acknowledgment"
    assert f"acknowledgment {job.expected_file_name}.ack" in str(event.detail)


def test_partner_can_acknowledge_a_file_by_moving_it(server: AcknowledgingServer) -> None:
    job = ExportFactory.create(
        destination=server.create_destination(acknowledgment_name="done/{name}"), publish_timed_out=True
    )
    (server.folder / "done").mkdir()
    server.write(f"done/{job.expected_file_name}", CONTENT)

    assert poll(job) == [Status.COMPLETED]
    detail = ExportAttemptEvent.objects.filter(job_id=job.id, detail__contains="acknowledged").values_list("detail")
    assert "example.org" not in str(list(detail))  # No contact data is stored.


def test_removal_of_a_published_marker_counts_as_acknowledgment(
    server: AcknowledgingServer,
) -> None:
    destination = server.create_destination(acknowledgment_name="{name}.ready", **MARKER_REMOVAL_TERMS)
    job = ExportFactory.create(destination=destination, delivering=True)
    ready = published(job).files[0].model_copy(update={"final": f"{job.expected_file_name}.ready"})
    append_evidence(
        job, about_to_publish(job), published(job, Reply.NO_RESPONSE).model_copy(update={"files": (ready,)})
    )
    with_marker = finish(job, Status.OUTCOME_UNKNOWN)
    without_marker = ExportFactory.create(destination=destination, publish_timed_out=True)
    server.write(f"{with_marker.expected_file_name}.ready")
    assert poll(with_marker, without_marker) == [Status.OUTCOME_UNKNOWN] * 2
    (server.folder / f"{with_marker.expected_file_name}.ready").unlink()

    assert poll(with_marker, without_marker) == [Status.COMPLETED, Status.OUTCOME_UNKNOWN]


def test_file_is_not_acknowledged_if_it_disappears_after_the_deadline(
    server: AcknowledgingServer,
) -> None:
    job = ExportFactory.create(
        destination=server.create_destination(acknowledgment_name="{name}", acknowledged_by=AcknowledgedBy.DISAPPEARS),
        delivering=True,
    )
    append_evidence(job, about_to_publish(job), published(job, Reply.NO_RESPONSE))
    job = finish(job, Status.OUTCOME_UNKNOWN)
    backdate_authorization(job, hours=25)

    poll(job)
    assert get_responses(job) == []


def backdate_authorization(job: ExportJob, hours: int) -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "UPDATE export_jobs SET delivery_authorized_at = clock_timestamp() - make_interval(hours => %s)"
            " WHERE id = %s",
            [hours, job.id],
        )


def test_missing_remote_folder_does_not_count_as_an_acknowledgment(server: AcknowledgingServer) -> None:
    job = ExportFactory.create(
        destination=server.create_destination(acknowledgment_name="{name}", acknowledged_by=AcknowledgedBy.DISAPPEARS),
        delivering=True,
    )
    append_evidence(job, about_to_publish(job), published(job, Reply.NO_RESPONSE))
    job = finish(job, Status.OUTCOME_UNKNOWN)
    server.folder.rename(server.folder.with_suffix(".elsewhere"))

    poll(job)
    assert get_responses(job) == []


def test_rejection_file_leaves_the_outcome_unknown(
    server: AcknowledgingServer,
) -> None:
    destination = server.create_destination()
    rejected = ExportFactory.create(destination=destination, publish_timed_out=True)
    both = ExportFactory.create(destination=destination, publish_timed_out=True)
    for job in (rejected, both):
        server.write(f"{job.expected_file_name}.nak", b"row 2: no such country")
    server.write(f"{both.expected_file_name}.ack")

    assert poll(rejected, both) == [Status.OUTCOME_UNKNOWN] * 2
    assert get_responses(rejected) == [(Binding.ATTEMPT, False)]
    assert len(get_responses(both)) == 2


def test_completion_by_acknowledgment_can_be_disabled(server: AcknowledgingServer) -> None:
    job = ExportFactory.create(
        destination=server.create_destination(acknowledgment_completes=False), publish_timed_out=True
    )
    server.write(f"{job.expected_file_name}.ack")

    assert poll(job) == [Status.OUTCOME_UNKNOWN]
    assert get_responses(job) == [(Binding.ATTEMPT, True)]


def test_polling_ignores_acknowledgment_files_after_the_deadline(
    server: AcknowledgingServer,
) -> None:
    destination = server.create_destination()
    fresh = ExportFactory.create(destination=destination, completed=True)
    late = ExportFactory.create(destination=destination, completed=True)
    rejected = ExportFactory.create(destination=destination, completed=True)
    backdate_authorization(late, hours=25)
    server.write(f"{fresh.expected_file_name}.ack")
    server.write(f"{late.expected_file_name}.ack")
    server.write(f"{rejected.expected_file_name}.nak")

    assert poll(fresh, late, rejected) == [Status.COMPLETED] * 3
    assert poll(fresh, late, rejected) == [Status.COMPLETED] * 3
    assert [len(get_responses(job)) for job in (fresh, late, rejected)] == [1, 0, 1]


def test_rejection_is_found_even_if_its_deadline_passed_during_an_outage(server: AcknowledgingServer) -> None:
    job = ExportFactory.create(destination=server.create_destination(), completed=True)
    server.write(f"{job.expected_file_name}.nak")
    backdate_authorization(job, hours=25)
    Destination.objects.update(polled_at=timezone.now() - timedelta(hours=2))
    with patch("socket.socket.connect", side_effect=ConnectionRefusedError):
        run_as("acknowledger", poll_destination, job.destination_id)
    assert get_responses(job) == []

    poll(job)

    assert get_responses(job) == [(Binding.ATTEMPT, False)]
    poll(job)
    assert Destination.objects.get().responses_unread_since is None


def test_directory_does_not_count_as_an_acknowledgment_file(server: AcknowledgingServer) -> None:
    job = ExportFactory.create(destination=server.create_destination(), publish_timed_out=True)
    (server.folder / f"{job.expected_file_name}.ack").mkdir()

    assert poll(job) == [Status.OUTCOME_UNKNOWN]
    assert get_responses(job) == []


# An original and its replacement, which share a file name


def test_ambiguous_acknowledgment_does_not_complete_any_export(
    server: AcknowledgingServer,
) -> None:
    destination = server.create_destination()
    original = ExportFactory.create(destination=destination, publish_timed_out=True)
    replacement = ExportFactory.create(original=original, publish_timed_out=True, sha256=REBUILT.digest(), size=99)
    server.write(f"{original.expected_file_name}.ack", b"ok")

    assert poll(original, replacement) == [Status.OUTCOME_UNKNOWN] * 2
    assert [get_responses(job) for job in (original, replacement)] == [[(Binding.KEY, True)]] * 2


@pytest.mark.parametrize("matches_original", [True, False])
def test_acknowledgment_is_matched_to_its_export_by_hash(
    server: AcknowledgingServer, *, matches_original: bool
) -> None:
    destination = server.create_destination()
    original = ExportFactory.create(destination=destination, publish_timed_out=True)
    replacement = ExportFactory.create(original=original, publish_timed_out=True, sha256=REBUILT.digest(), size=99)
    digest = get_file_hash(original if matches_original else replacement)
    server.write(f"{original.expected_file_name}.ack", f"sha256={digest.upper()}".encode())

    statuses = poll(original, replacement)

    completed, other = (original, replacement) if matches_original else (replacement, original)
    assert statuses == [
        Status.COMPLETED if job is completed else Status.OUTCOME_UNKNOWN for job in (original, replacement)
    ]
    assert get_responses(completed) == [(Binding.ATTEMPT, True)]
    assert get_responses(other) == [(Binding.ORIGINAL if matches_original else Binding.KEY, True)]


def test_acknowledgment_of_a_failed_original_becomes_its_evidence(server: AcknowledgingServer) -> None:
    original = ExportFactory.create(destination=server.create_destination(), publish_timed_out=True)
    decisions.reconcile(original, Status.FAILED)
    replacement = ExportFactory.create(original=original, publish_timed_out=True, sha256=REBUILT.digest(), size=99)
    server.write(f"{original.expected_file_name}.ack", get_file_hash(original).encode())

    assert poll(original, replacement) == [Status.FAILED, Status.OUTCOME_UNKNOWN]
    decisions.correct(reload(original), Status.COMPLETED)
    assert reload(original).status == Status.COMPLETED


def test_export_is_not_completed_if_the_acknowledgment_hash_is_wrong(server: AcknowledgingServer) -> None:
    job = ExportFactory.create(destination=server.create_destination(), publish_timed_out=True)
    server.write(f"{job.expected_file_name}.ack", b"sha256=" + b"0" * 64)

    assert poll(job) == [Status.OUTCOME_UNKNOWN]
    assert get_responses(job) == [(Binding.KEY, True)]


def test_next_poll_completes_the_export_if_evidence_arrives_during_polling(
    server: AcknowledgingServer,
) -> None:
    job = ExportFactory.create(destination=server.create_destination(), publish_timed_out=True)
    server.write(f"{job.expected_file_name}.ack")
    failpoints.arm("acknowledgment.complete.before", lambda: append_evidence(job, INCONCLUSIVE_EVIDENCE))
    assert poll(job) == [Status.OUTCOME_UNKNOWN]
    failpoints.disarm()

    assert poll(job) == [Status.COMPLETED]
    assert len(get_responses(job)) == 1


# Contract changes


def test_acknowledgments_are_still_read_from_the_previous_sftp_account(
    server: AcknowledgingServer, stack: Stack, partner: PartnerAccount
) -> None:
    destination = server.create_destination(acknowledgment_hours=48)
    acknowledged = ExportFactory.create(destination=destination, publish_timed_out=True)
    unacknowledged = ExportFactory.create(destination=destination, publish_timed_out=True)
    rejected = ExportFactory.create(destination=destination, completed=True)
    backdate_authorization(rejected, hours=30)
    new_account = stack.partner.add_account(f"{partner.username}-new")
    ContractFactory.create(destination=destination, account=new_account, active=True)
    server.write(f"{acknowledged.expected_file_name}.ack")
    server.write(f"{rejected.expected_file_name}.nak")
    (new_account.directory / f"{unacknowledged.expected_file_name}.ack").touch()

    assert poll(acknowledged, unacknowledged) == [Status.COMPLETED, Status.OUTCOME_UNKNOWN]
    assert get_responses(rejected) == [(Binding.ATTEMPT, False)]


def test_polling_continues_after_the_old_sftp_account_is_closed(
    server: AcknowledgingServer, partner: PartnerAccount
) -> None:
    destination = server.create_destination(user="closed")
    former = ExportFactory.create(destination=destination, publish_timed_out=True)
    terms = {"acknowledgment_name": "{name}.ack", "acknowledgment_completes": True}
    ContractFactory.create(destination=destination, account=partner, active=True, terms=terms)
    current = ExportFactory.create(destination=destination, publish_timed_out=True)
    server.write(f"{current.expected_file_name}.ack")

    assert poll(former, current) == [Status.OUTCOME_UNKNOWN, Status.COMPLETED]
    assert not Hold.objects.exists()
