"""What a release up to 2.9.2 may have got wrong about a file that we saw, and that the partner has denied."""

from typing import Any
from unittest.mock import patch

import pytest
from django.db import connections

from exports.delivery.evidence import Found, StatResult
from exports.models import Destination, ExportJob
from tests.support import decisions
from tests.support.constants import ALIASES
from tests.support.docs.pages import find_upgrade_queries
from tests.support.factories import ContactFactory, ExportedContactsFactory, ExportFactory
from tests.support.privacy import process_requests, suppress
from tests.support.situations import mark_as_not_delivered, save_blocked_access, save_no, unknown_after_we_saw_it
from tests.support.transitions import append_evidence, published

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REPLACEMENTS, REQUESTS = range(2)
SIZES = pytest.mark.parametrize(("size", "is_listed"), [(None, True), (0, False)], ids=["whole", "empty"])


def run_query(index: int) -> list[tuple[Any, ...]]:
    with connections["auditor"].cursor() as cursor:
        cursor.execute(find_upgrade_queries("2.9.3")[index])
        return list(cursor.fetchall())


@SIZES
def test_upgrade_notes_query_lists_the_replacements_on_the_old_proof(
    approved_destination: Destination, size: int | None, *, is_listed: bool
) -> None:
    job = mark_as_not_delivered(save_blocked_access(save_no(unknown_after_we_saw_it(approved_destination, size))))
    with patch("exports.queries.replacements._proves_unsent", return_value=True):
        decisions.request_replacement(job, is_approver=False, answers=None)
    replacement = ExportJob.objects.get(replaces_job_id=job.id)

    assert run_query(REPLACEMENTS) == ([(replacement.id, "Queued", job.expected_file_name)] if is_listed else [])


def test_upgrade_notes_query_lists_the_replacement_of_an_accepted_file_that_we_never_saw(
    approved_destination: Destination,
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    append_evidence(job, published(job, after=StatResult(found=Found.HIDDEN)))
    job = mark_as_not_delivered(save_blocked_access(save_no(job)))
    with patch("exports.queries.replacements._proves_unsent", return_value=True):
        decisions.request_replacement(job, is_approver=False, answers=None)

    assert [name for _id, _status, name in run_query(REPLACEMENTS)] == [job.expected_file_name]


@SIZES
def test_upgrade_notes_query_lists_the_requests_without_a_notice(
    approved_destination: Destination, size: int | None, *, is_listed: bool
) -> None:
    tenant = approved_destination.tenant
    sent, unsent = ContactFactory.create_batch(2, tenant=tenant)
    job = mark_as_not_delivered(unknown_after_we_saw_it(approved_destination, size))
    ExportedContactsFactory.create(job=job, contact_id=sent.id)
    request = suppress(tenant, external_id=sent.external_id)
    suppress(tenant, external_id=unsent.external_id)
    # Earlier releases found no disclosure, and so had nothing to wait for.
    with patch("exports.privacy.processing.find_uncovered_disclosures", return_value=[]):
        process_requests()

    row = (request.id, approved_destination.name, job.expected_file_name)
    assert run_query(REQUESTS) == ([row] if is_listed else [])
