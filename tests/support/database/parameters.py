"""The parameters with which tests run the protocol's statements. A new parameter needs only a value in `DEFAULTS`."""

import uuid
from typing import Any

from exports.actions.request_cancellation import CancellationInput
from exports.models import Destination, ExportJob
from exports.sql import STATEMENTS
from exports.states import CancellationOutcome
from tests.support.constants import ACTOR, CONTENT, LEASE_SECONDS, SHA256, WORKER_ID
from tests.support.queries import get_attempt_id, get_contract_version, get_terms

_HIGHEST_ID = uuid.UUID(int=2**128 - 1)

DEFAULTS: dict[str, Any] = {
    # Creating and changing
    "created_by": ACTOR,
    "name": "",
    "selection_id": None,
    "column_values": "{}",
    "counted_rows": None,
    "not_before": None,
    "window_seconds": 0,
    "partner_deduplicates": False,
    "web_request_id": None,
    "reason": "because",
    "replacement_reason": "because",
    "overwrite_agreement_ref": None,
    # Waking and holding
    "batch": 1,
    "after_tenant": _HIGHEST_ID,  # so that the dispatcher starts again at the first tenant
    "after_destinations": "{}",
    "cause": "Full",
    "for_seconds": None,
    "has_new_identity": False,
    "is_outage": False,
    # Running
    "reasons": '["because"]',
    "worker_id": WORKER_ID,
    "lease_seconds": LEASE_SECONDS,
    "max_running": 1_000,
    "stop_point": "before delivery",
    # Delivering a file without contacts
    "file_rows": 1,
    "file_bytes": len(CONTENT),
    "file_sha256": SHA256,
    "parts": [],
    "members": b"",
    "counts": "{}",
    "revision": 0,
    "observed_by": WORKER_ID,
    "deadline_seconds": 3_600,
    "sends_contacts": True,
    "evidence": None,
    # Reconciling and correcting
    "failure_reason": None,
    "evidence_conclusion": None,
    "justification": None,
    "allow_same_user": False,
    "is_self_approved": False,
}
"""What a statement gets unless a test says otherwise. Parameters that identify a row or an outcome have no default."""


def make_parameters(statement: str, /, **given: Any) -> dict[str, Any]:
    """Return all parameters of a statement: those that are given, and the defaults of the others."""
    names = STATEMENTS[statement].parameters
    values = DEFAULTS | given
    assert given.keys() <= names, f"{statement} does not take {given.keys() - names}."
    assert names <= values.keys(), f"Pass {names - values.keys()} to {statement}, or extend DEFAULTS in {__name__}."
    return {name: values[name] for name in names}


def claim_parameters(
    job: ExportJob, destination: Destination, *, version: int | None = None, **given: Any
) -> dict[str, Any]:
    """Return the parameters of `claim`, with a new attempt ID and the contract of `destination`."""
    return make_parameters(
        "claim",
        job_id=job.id,
        checked_version=version or job.version,
        attempt_id=uuid.uuid4(),
        contract_id=get_contract_version(destination).id,
        destination_id=job.destination_id,
        **given,
    )


def authorization_parameters(
    job: ExportJob, destination: Destination, *, attempt_id: uuid.UUID | None = None, **given: Any
) -> dict[str, Any]:
    """Return the parameters of `authorize_delivery`, by default for the export's current attempt."""
    return make_parameters(
        "authorize_delivery",
        job_id=job.id,
        attempt_id=attempt_id or get_attempt_id(job),
        final_name=get_terms(destination).final_name(job.delivery_key),
        **given,
    )


def cancellation_parameters(
    cancellation: CancellationInput, outcome: CancellationOutcome, found: ExportJob
) -> dict[str, Any]:
    """Return the parameters of `record_cancellation`, for a request that found the export as in `found`."""
    return make_parameters(
        "record_cancellation",
        tenant_id=cancellation.tenant_id,
        request_id=cancellation.request_id,
        job_id=cancellation.job_id,
        requested_by=cancellation.requested_by,
        reason=cancellation.reason,
        outcome=outcome.value,
        found_status=found.status,
        found_attempt_id=found.attempt_id,
        found_attempt_count=found.attempt_count,
        found_delivery_authorized_at=found.delivery_authorized_at,
    )
