"""An import writes a list's entries only after it has read the whole file, which can take minutes."""

import time
from functools import partial
from io import BytesIO

import pytest

from exports.imports import runner
from exports.imports.targets import importer
from exports.models import ImportMode, ImportStatus, ImportTarget, Tenant
from tests.support.constants import ALIASES
from tests.support.factories import ListFactory
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_list_import_can_read_for_longer_than_a_transaction_may_be_idle(
    tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    timeout = "SELECT set_config('idle_in_transaction_session_timeout', '6s', true)"
    monkeypatch.setattr(runner, "_CONFIGURE", timeout)
    monkeypatch.setattr(importer, "PING_SECONDS", 0)
    count = 16_000
    file = BytesIO("".join(f"+49 30 {20_000_000 + number}\n" for number in range(count)).encode())

    def read_slowly(rows_read: int, _percent: int) -> None:
        if 0 < rows_read < count:
            time.sleep(1.2)

    run = partial(
        runner.import_file,
        target=ImportTarget.LIST,
        target_list=ListFactory.create(tenant=tenant),
        mode=ImportMode.FULL,
        created_by="test",
        on_progress=read_slowly,
    )
    record = run_as("api", run, tenant.id, file)

    assert (record.status, record.added) == (ImportStatus.COMPLETED, count), record.detail
