"""A worker process is killed between the data file and its marker file."""

import signal
from datetime import UTC, datetime

import pytest

from config.dev.partner import PartnerAccount
from exports.delivery.evidence import PartnerStatement
from exports.models import Destination
from reconciliation.actions import DecisionResult
from reconciliation.polling import poll_destination
from tests.support.constants import ALIASES
from tests.support.decisions import reconcile
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.faults.child_processes import run_in_child
from tests.support.queries import get_evidence, get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.transitions import append_evidence, expire_lease

pytestmark = [
    pytest.mark.usefixtures("check_invariants"),
    pytest.mark.django_db(transaction=True, databases=ALIASES),
]


MARKER_MISSING = PartnerStatement(
    received=True,
    lacks_control_files=True,
    reference="ticket 1",
    observed_by="user:ann",
    observed_at=datetime(2026, 5, 3, tzinfo=UTC),
)


@pytest.mark.parametrize(("publishing", "content"), [("rename", "checksum"), ("direct", "empty")])
def test_polling_uploads_a_missing_marker_file_exactly_once(
    partner: PartnerAccount, publishing: str, content: str
) -> None:
    recipient = RecipientFactory.create(
        account=partner, terms={"control_files": [{"suffix": ".done", "content": content}], "publishing": publishing}
    )
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, "delivery.before_publish=kill:2") as worker:
        assert worker.wait() == -signal.SIGKILL
    expire_lease(job)

    assert recover().outcome_unknown == 1

    assert recover().outcome_unknown == 0
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "ResolvedByRecovery"]
    assert recipient.has_authorized_file(job)
    marker = recipient.file_path(job).with_name(f"{recipient.file_path(job).name}.done")
    sent = recipient.file_path(job).stat()
    run_as("acknowledger", poll_destination, job.destination_id)
    assert not marker.exists()

    for _ in range(2):  # Repeating the statement must not deliver a second marker.
        append_evidence(reload(job), MARKER_MISSING)
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, job.destination_id)
        assert marker.read_text().endswith(f"  {recipient.file_path(job).name}\n" if content == "checksum" else "")
        assert (marker.stat().st_size > 0) is (content == "checksum")
    assert (recipient.file_path(job).stat(), "".join(get_evidence(job)).count('"kind":"published"')) == (sent, 1)
    assert reconcile(reload(job), justification="") is DecisionResult.RECORDED
