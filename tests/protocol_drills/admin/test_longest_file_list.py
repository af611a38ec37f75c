"""Reconciling several exports with more pasted names than the form has rows."""

import pytest

from exports.models import Destination, ExportJob
from exports.sql import execute
from exports.states import Status
from reconciliation.admin import reply_form
from tests.support.console.bulk_reconciliation import confirm, preview
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import BatchState, ExportBatchFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"


@pytest.mark.parametrize("count", [50, pytest.param(5_000, marks=pytest.mark.soak)])
def test_bulk_reconciliation_takes_pasted_names_of_files_without_a_row(
    staff: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch, count: int
) -> None:
    monkeypatch.setattr(reply_form, "MAX_ROWS", count // 25)
    names = [
        name
        for _, name in ExportBatchFactory.create(
            destination=approved_destination, state=BatchState.ABOUT_TO_PUBLISH, count=count
        )
    ]
    ExportJob.objects.update(status=Status.OUTCOME_UNKNOWN, lease_expires_at=None)
    execute("ANALYZE export_jobs")  # as autovacuum would have done by the time there are thousands
    path = str(staff.post(f"{LIST}many/?kind=reconcile&matching=yes", {"status": "OutcomeUnknown"})["Location"])
    lines = [f"{SHA256.hex()}  /srv/sftp/crm/inbox/{name}" for name in names]
    assert f"Only the first {count // 25} files have a row." in staff.get(path).text

    assert f"Mark {count:,} files as delivered?" in preview(staff, path, received="\r\n".join(lines))
    confirm(staff, path)

    assert ExportJob.objects.filter(status=Status.COMPLETED).count() == count
