"""The exports that a release up to 2.9.0 may have recorded as delivered, although only a part had arrived."""

import pytest
from django.db import connection

from exports.delivery.evidence import Found, LaterCheck, StatResult
from exports.models import Destination
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.docs.pages import find_upgrade_queries
from tests.support.factories import ExportFactory
from tests.support.transitions import about_to_publish, finish, published

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.parametrize(
    ("directly", "first_size", "later_size", "is_listed"),
    [
        pytest.param(True, 5, None, True, id="too short, and then collected"),
        pytest.param(True, None, 5, True, id="too short in a later check"),
        pytest.param(True, 5, 25, False, id="whole in a later check"),
        pytest.param(True, None, None, False, id="never seen"),
        pytest.param(False, 5, None, False, id="renamed"),
    ],
)
def test_upgrade_notes_query_lists_the_direct_writes_that_were_only_seen_too_short(
    destination: Destination, first_size: int | None, later_size: int | None, *, directly: bool, is_listed: bool
) -> None:
    job = ExportFactory.create(destination=destination, delivering=True)
    first, later = (
        StatResult(found=Found.PRESENT if size else Found.ABSENT, size=size) for size in (first_size, later_size)
    )
    intent = about_to_publish(job).model_copy(update={"directly": directly})
    later_check = LaterCheck(files={str(job.expected_file_name): later})
    finish(job, Status.COMPLETED, evidence=[intent, published(job, after=first), later_check])
    query = find_upgrade_queries("2.9.1")[0]

    with connection.cursor() as cursor:
        cursor.execute(query)
        rows = cursor.fetchall()

    assert rows == ([(job.id, job.expected_file_name, 5, 25)] if is_listed else [])
