"""What a release up to 2.9.3 may have got wrong about a file that the partner has denied."""

from collections.abc import Callable
from typing import Any
from unittest.mock import patch

import pytest
from django.db import connections

from exports.delivery.evidence import Acknowledged, Binding, CleanedUp, Evidence
from exports.models import Destination, ExportJob, PrivacyRequest
from tests.support import decisions
from tests.support.constants import ALIASES
from tests.support.docs.pages import find_upgrade_queries
from tests.support.factories import ContactFactory, ExportedContactsFactory, ExportFactory
from tests.support.privacy import process_requests, suppress
from tests.support.queries import count_replacements
from tests.support.situations import (
    mark_as_not_delivered,
    save_blocked_access,
    save_no,
    unknown,
    unknown_after_we_saw_it,
)
from tests.support.transitions import append_evidence

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REPLACEMENTS, REJECTED_FILES = find_upgrade_queries("2.9.4")
(SEEN_FILES,) = find_upgrade_queries("2.9.3")
REJECTION = Acknowledged(binding=Binding.ATTEMPT, accepted=False)


def run_query(query: str) -> list[tuple[Any, ...]]:
    with connections["auditor"].cursor() as cursor:
        cursor.execute(query)
        return list(cursor.fetchall())


def replace_on_the_old_proof(job: ExportJob) -> ExportJob:
    with patch("exports.queries.replacements._proves_unsent", return_value=True):
        decisions.request_replacement(job, is_approver=False, answers=None)
    return ExportJob.objects.get(replaces_job_id=job.id)


def object_to_file(job: ExportJob) -> PrivacyRequest:
    """Record the objections of a person in the export's file, and of one who is not. Return the first."""
    sent, unsent = ContactFactory.create_batch(2, tenant=job.tenant)
    ExportedContactsFactory.create(job=job, contact_id=sent.id)
    suppress(job.tenant, external_id=unsent.external_id)
    return suppress(job.tenant, external_id=sent.external_id)


def complete_without_notices() -> None:
    """Earlier releases found no disclosure, and so had nothing to wait for."""
    with patch("exports.privacy.processing.find_uncovered_disclosures", return_value=[]):
        process_requests()


@pytest.mark.parametrize("create", [unknown, unknown_after_we_saw_it])
def test_upgrade_notes_query_lists_the_replacements_on_the_old_proof(
    approved_destination: Destination, create: Callable[[Destination], ExportJob]
) -> None:
    job = mark_as_not_delivered(save_blocked_access(save_no(create(approved_destination))))

    replacement = replace_on_the_old_proof(job)

    assert run_query(REPLACEMENTS) == [(replacement.id, "Queued", job.expected_file_name)]


def test_upgrade_notes_query_omits_the_replacements_that_did_not_need_the_old_proof(
    approved_destination: Destination,
) -> None:
    approved = mark_as_not_delivered(save_blocked_access(save_no(unknown(approved_destination))))
    decisions.request_replacement(approved)
    unsent = save_no(ExportFactory.create(destination=approved_destination, failed=True))
    decisions.request_replacement(unsent, is_approver=False, answers=None)
    assert count_replacements() == 2

    assert run_query(REPLACEMENTS) == []


@pytest.mark.parametrize(("size", "is_listed"), [(None, True), (0, False)], ids=["whole", "empty"])
def test_upgrade_notes_query_lists_the_requests_without_a_notice_of_a_seen_file(
    approved_destination: Destination, size: int | None, *, is_listed: bool
) -> None:
    job = mark_as_not_delivered(unknown_after_we_saw_it(approved_destination, size))
    request = object_to_file(job)
    complete_without_notices()

    row = (request.id, approved_destination.name, job.expected_file_name)
    assert run_query(SEEN_FILES) == ([row] if is_listed else [])


@pytest.mark.parametrize(
    ("records", "is_listed"),
    [
        pytest.param([REJECTION, CleanedUp()], True, id="rejected"),
        pytest.param([CleanedUp()], False, id="no response"),
        pytest.param([REJECTION.model_copy(update={"binding": Binding.KEY}), CleanedUp()], False, id="another file's"),
        pytest.param([REJECTION], False, id="no clean-up, as after a direct write"),
    ],
)
def test_upgrade_notes_query_lists_the_requests_without_a_notice_of_a_rejected_file(
    approved_destination: Destination, records: list[Evidence], *, is_listed: bool
) -> None:
    job = mark_as_not_delivered(unknown(approved_destination))
    for record in records:
        append_evidence(job, record)
    request = object_to_file(job)
    complete_without_notices()

    row = (request.id, approved_destination.name, job.expected_file_name)
    assert run_query(REJECTED_FILES) == ([row] if is_listed else [])


def test_upgrade_notes_query_omits_a_request_only_if_its_notice_names_an_export(
    approved_destination: Destination,
) -> None:
    job = mark_as_not_delivered(unknown(approved_destination))
    append_evidence(job, REJECTION)
    append_evidence(job, CleanedUp())
    request = object_to_file(job)

    process_requests()

    request.refresh_from_db()
    assert request.planned_at
    assert request.notices.get().export_ids == [job.id]
    assert run_query(REJECTED_FILES) == []

    # Earlier releases emptied a waiting notice once the export had failed, and advised dismissing it.
    request.notices.update(export_ids=[])
    assert run_query(REJECTED_FILES) == [(request.id, approved_destination.name, job.expected_file_name)]
