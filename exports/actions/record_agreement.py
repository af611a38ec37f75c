"""The action that records a partner's permission to overwrite a remote file (invariant I8)."""

from dataclasses import asdict, dataclass
from datetime import datetime
from uuid import UUID

from django.db import IntegrityError, transaction
from psycopg.errors import UniqueViolation

from exports.models import OverwriteAgreement
from exports.support.failpoints import failpoint


@dataclass(frozen=True, slots=True, kw_only=True)
class Agreement:
    """A record that a partner allows a file on its server to be overwritten.

    Replacement exports refer to the agreement by its `ref`. `agreed_by` is the partner's representative
    who gave permission. `recorded_by` is the console user who recorded the agreement.
    """

    ref: str
    tenant_id: UUID
    destination_id: UUID
    agreed_by: str
    agreed_at: datetime
    under_contract: str
    recorded_by: str


@dataclass(frozen=True, slots=True)
class AgreementRecorded:
    """Returned when the agreement has been saved.

    Calling `record_agreement()` again with the same agreement returns the same result.
    """

    ref: str


@dataclass(frozen=True, slots=True)
class ReferenceReused:
    """Returned when a different agreement already uses this `ref`. Nothing was saved."""


def record_agreement(agreement: Agreement) -> AgreementRecorded | ReferenceReused:
    """Save a partner's consent to overwriting a file. Idempotent.

    The caller must check the user's permission and access to the destination's tenant.
    """
    try:
        with transaction.atomic(durable=True):
            OverwriteAgreement.objects.create(**asdict(agreement))
        failpoint("agreement.after")
    except IntegrityError as error:
        if not isinstance(error.__cause__, UniqueViolation):
            raise
        if not OverwriteAgreement.objects.filter(**asdict(agreement)).exists():
            return ReferenceReused()
    return AgreementRecorded(agreement.ref)
