"""Tests that the privacy job stays linear after a file of objections that the statistics do not know yet."""

from dataclasses import replace

import pytest
from django.utils import timezone

from exports.models import PrivacyNotice, PrivacyRequest, RequestKind
from exports.privacy import processing
from exports.sql import execute
from tests.support.console.query_plans import capture_queries, count_rows_handled
from tests.support.factories import DestinationFactory, PrivacyNoticeFactory
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

REQUESTS = 300


def add_notified_requests(partner, *, closed_at):
    values = {"tenant": partner.tenant, "kind": RequestKind.OBJECTION, "planned_at": timezone.now(), "process_at": None}
    requests = PrivacyRequest.objects.bulk_create(PrivacyRequest(**values) for _ in range(REQUESTS))
    notice = {"destination": partner, "closed_at": closed_at, "due_at": timezone.now().replace(year=2200)}
    PrivacyNotice.objects.bulk_create(PrivacyNoticeFactory.build(request=each, **notice) for each in requests)


def test_open_notices_are_not_read_again_for_each_request(tenant):
    partner = DestinationFactory.create(tenant=tenant)
    add_notified_requests(partner, closed_at=timezone.now())
    run_as("worker", processing.run)
    execute("ANALYZE privacy_requests, privacy_notices, privacy_links")
    add_notified_requests(partner, closed_at=None)

    with capture_queries("worker") as queries:
        run_as("worker", processing.run)

    (finishing,) = [query for query in queries if "finished_at" in query.text and "UPDATE" in query.text]
    as_select = replace(finishing, text=f"WITH changed AS ({finishing.text}) SELECT")
    assert count_rows_handled([as_select]) < 10 * REQUESTS
    assert PrivacyRequest.objects.filter(finished_at=None).count() == REQUESTS
