"""The exports that a release up to 2.5 may have sent twice, or misjudged."""

import json
from uuid import uuid4

import pytest
from django.db import connection

from exports.delivery.evidence import (
    Evidence,
    FileToPublish,
    Found,
    Interrupted,
    LaterCheck,
    Published,
    Reply,
    StatResult,
    encode,
)
from exports.models import Destination
from tests.support.console.pages import text_of
from tests.support.constants import ALIASES
from tests.support.docs.pages import find_upgrade_queries
from tests.support.factories import ExportFactory
from tests.support.recovery import recover
from tests.support.roles import RoleClient
from tests.support.transitions import about_to_publish, append_evidence, expire_lease, published

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def encode_as_version_5(record: Evidence) -> str:
    return json.dumps(json.loads(encode(record)) | {"schema_version": 5})


@pytest.mark.parametrize(
    ("history", "is_listed"),
    [
        ("intent accepted", False),
        ("intent no_response check unreadable", False),
        ("intent accepted control_intent", False),
        ("current_intent current_intent", False),
        ("intent no_response intent", True),
        ("intent not_sent intent refused intent accepted", True),
        ("intent refused", True),  # The second intent may have been lost.
        ("intent not_sent", True),
    ],
)
def test_query_in_the_upgrade_notes_lists_the_exports_that_may_have_been_tried_again(
    destination: Destination, history: str, *, is_listed: bool
) -> None:
    job = ExportFactory.create(destination=destination, delivering=True)
    absent = StatResult(found=Found.ABSENT)
    intent = about_to_publish(job)
    control_file = FileToPublish(temporary="", final="a.fin", before=absent)
    records = {reply.value: encode_as_version_5(published(job, reply)) for reply in Reply} | {
        "intent": encode_as_version_5(intent),
        "control_intent": encode_as_version_5(intent.model_copy(update={"files": (control_file,)})),
        "current_intent": encode(intent.model_copy(update={"try_id": uuid4()})),
        "check": encode_as_version_5(LaterCheck(files={"a.csv": absent})),
        "unreadable": "not JSON",
    }
    append_evidence(job, *(records[name] for name in history.split()))
    query = find_upgrade_queries("2.6.0")[0]

    with connection.cursor() as cursor:
        cursor.execute(query)
        rows = cursor.fetchall()

    assert rows == ([(job.id, job.expected_file_name)] if is_listed else [])


@pytest.mark.usefixtures("check_invariants")
def test_refusal_before_a_crash_is_neither_proof_nor_cause(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, delivering=True)
    absent = StatResult(found=Found.ABSENT)
    (refused,) = published(job, Reply.REFUSED, absent).files
    result = Published(files=(refused.model_copy(update={"temporary": StatResult(found=Found.PRESENT)}),))
    retry = Interrupted(step="publish", text="The server refuses to give files their final name.")
    records: list[Evidence] = [about_to_publish(job), result, retry, LaterCheck(files={refused.final: absent})]
    append_evidence(job, *map(encode_as_version_5, records))
    expire_lease(job)

    recover()

    page = text_of(staff.get(f"/admin/exports/exportjob/{job.id}/reconcile/"))
    assert "We cannot tell from our side: our system was interrupted while sending." in page
