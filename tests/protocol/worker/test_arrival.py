"""Tests that the delivered file matches the stored contacts byte for byte."""

import csv
import hashlib
import io
from typing import TYPE_CHECKING

import pytest

from exports.states import Status
from tests.support.constants import COLUMNS
from tests.support.factories import ExportFactory, RecipientFactory
from tests.support.queries import reload
from tests.support.samples import csv_file, edge_case_rows, load
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount


pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@pytest.mark.parametrize("row_count", [10_000, pytest.param(100_000, marks=pytest.mark.soak)])
@pytest.mark.usefixtures("spool")
def test_special_characters_arrive_unchanged(
    local_worker: LocalWorker, partner: PartnerAccount, row_count: int
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0)
    rows = list(edge_case_rows(row_count))
    load(recipient.tenant, rows)
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    done = reload(job)
    content = recipient.file_path(job).read_bytes()
    assert done.status == Status.COMPLETED
    assert recipient.list_files() == [recipient.file_path(job).name]
    assert hashlib.sha256(content).digest() == bytes(done.expected_file_sha256 or b"")
    assert content == csv_file(rows).encode()
    assert list(csv.reader(io.StringIO(content.decode(), newline="")))[1:] == [list(row) for row in rows]
    assert len(rows[0]) == len(COLUMNS)
