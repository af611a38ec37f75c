"""Reconciling several exports with a partner's list of 100,000 lines."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.models import Destination, ExportJob
from exports.sql import execute
from exports.states import Status
from tests.support.console.bulk_reconciliation import SOURCE, confirm
from tests.support.console.pages import text_of
from tests.support.constants import ALIASES, CONTENT, SHA256
from tests.support.factories import BatchState, ExportBatchFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"


@pytest.mark.parametrize("count", [50, pytest.param(5_000, marks=pytest.mark.soak)])
def test_bulk_reconciliation_accepts_the_longest_allowed_file_list(
    staff: RoleClient, approved_destination: Destination, count: int
) -> None:
    names = [
        name
        for _, name in ExportBatchFactory.create(
            destination=approved_destination, state=BatchState.ABOUT_TO_PUBLISH, count=count
        )
    ]
    ExportJob.objects.update(status=Status.OUTCOME_UNKNOWN, lease_expires_at=None)
    execute("ANALYZE export_jobs")  # as autovacuum would have done by the time there are thousands
    path = str(staff.post(f"{LIST}many/?kind=reconcile&matching=yes", {"status": "OutcomeUnknown"})["Location"])
    size = len(CONTENT)
    sha256 = SHA256.hex()
    others = [f"Müller-{number}.csv;1;" for number in range(99_999 - count)]
    lines = ["Name;Größe;SHA256", *others, *(f"{name};{size};{sha256}" for name in names)]
    file = SimpleUploadedFile("list.csv", "\n".join(lines).encode("latin-1"))

    assert staff.post(path, {"file": file, "statement": "list", "source": "folder", **SOURCE}).status_code == 302
    assert f"Mark {count:,} files as delivered?" in text_of(staff.get(path))
    confirm(staff, path)

    assert ExportJob.objects.filter(status=Status.COMPLETED).count() == count
