"""Tests for replacement exports, including fencing after the contract has changed.

Fencing prevents the earlier attempt from publishing its file after the later attempt has taken over.
It must use the delivery folder and deadline from the earlier attempt's contract.
"""

import time
from datetime import timedelta
from types import SimpleNamespace
from typing import Any

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.actions.create_export import Created
from exports.contracts.contract import Contract
from exports.states import Status
from exports.transports.sftp.fencing import begin_fencing
from exports.transports.sftp.preflight import EarlierFile, EarlierUpload, UnremovableUpload
from reconciliation.actions import DecisionResult
from tests.support import decisions
from tests.support.constants import ALIASES
from tests.support.export_series import ExportSeries
from tests.support.factories import ContractFactory, ExportFactory, RecipientFactory
from tests.support.queries import get_export
from tests.support.roles import run_as
from tests.support.transitions import about_to_publish, append_evidence
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.parametrize(
    ("changes", "kind"), [({}, EarlierFile), ({"folder": "/new"}, EarlierFile), ({"user": "other"}, UnremovableUpload)]
)
def test_fencing_uses_the_contract_of_the_earlier_attempt(
    partner: PartnerAccount, changes: dict[str, Any], kind: type[EarlierUpload]
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"deadline_seconds": 1_000, "may_remove": False})
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    assert job.replaces_job_id is not None
    original = get_export(job.replaces_job_id)
    append_evidence(original, about_to_publish(original))
    version = ContractFactory.create(
        destination=recipient.destination, account=partner, active=True, terms={"deadline_seconds": 10, **changes}
    )
    attempt: Any = SimpleNamespace(
        job=job, contract_id=version.id, contract=Contract(**version.terms), read=lambda query: run_as("worker", query)
    )

    [upload] = begin_fencing(attempt)

    assert isinstance(upload, kind)
    if isinstance(upload, EarlierFile):
        assert (upload.name, upload.folder) == (about_to_publish(original).files[0].temporary, "/")
    remaining = timedelta(seconds=upload.harmless_at - time.monotonic())
    assert original.delivery_authorized_at is not None
    assert (timezone.now() + remaining - original.delivery_authorized_at).total_seconds() == pytest.approx(
        1_060, abs=20
    )


def test_delivered_replacement_does_not_prove_that_the_original_arrived(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker)
    with series.freeze() as original:
        created = decisions.request_replacement(original)
        assert isinstance(created, Created)
        series.deliver(created.job)

    assert decisions.reconcile(original, Status.COMPLETED, justification="") is DecisionResult.AGAINST_EVIDENCE
