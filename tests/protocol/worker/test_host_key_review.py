"""After a host key changes, exports wait until one user has verified the new key and another has approved it."""

from datetime import timedelta

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause
from exports.models import Hold
from exports.queue.holds import hold_destination
from exports.states import Status
from tests.support.console.pages import sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.export_series import ExportSeries
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.sftp.servers import make_key, public_line
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    return ExportSeries(partner, local_worker, host_keys=[public_line(make_key())])


def test_export_is_delivered_after_the_new_host_key_is_approved(
    series: ExportSeries, partner: PartnerAccount, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.queries.attention.MIN_WAIT", timedelta(0))
    job = series.run()
    recover()
    author, approver = (sign_in_as("Export administrators", series.recipient.tenant) for _ in range(2))
    url = f"/admin/exports/destination/{job.destination_id}/host-key/"
    set_heartbeats(*ALL_COMPONENTS)  # Outages would fill the overview.
    for page in ("", f"exports/exportjob/{job.id}/change/", f"exports/destination/{job.destination_id}/change/"):
        assert url in author.get(f"/admin/{page}").content.decode(), page
    assert "Confirm the current key's fingerprint" in text_of(author.get(url))

    assert author.post(url, {"host_key": public_line(make_key()), "reason": "By phone"}).status_code == 400
    version_url = author.post(url, {"host_key": partner.host_key, "reason": "By phone"})["Location"]
    assert series.run(job).status == Status.QUEUED
    assert list(partner.directory.iterdir()) == []

    assert approver.post(version_url, {"do": "approve", "reason": "Checked"}).status_code == 302
    assert b"person0@example.org" in series.path(series.deliver(job)).read_bytes()


def test_polling_records_a_new_host_key_on_the_existing_hold(series: ExportSeries) -> None:
    run_as(
        "worker",
        hold_destination,
        series.recipient.destination.id,
        HoldCause.UNREACHABLE,
        "Connection refused.",
        "worker:1",
    )
    Hold.objects.update(retry_at=timezone.now())

    series.poll()

    hold = Hold.objects.get()
    assert hold.has_new_identity
    assert "host key" in hold.reason
