"""An administrator schedules a weekly export. The partner gets one file when it is due, and none before."""

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.models import Schedule
from tests.support.background import run_job
from tests.support.console.pages import EVERYONE, submit_form
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_schedule_sends_one_file_when_it_is_due(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    administrator = shop.sign_in_as("Export administrators")
    weekly = {"days": "* * 1", "at": "06:30", "time_zone": "Europe/Berlin"}

    submit_form(administrator, "/admin/exports/schedule/add/", destination=shop.destination.id, **weekly, **EVERYONE)
    run_job("exports.start_scheduled")
    run_queued_exports(local_worker)
    assert shop.read_files() == {}

    Schedule.objects.update(next_run_at=timezone.now())
    for _ in range(2):
        run_job("exports.start_scheduled")
        run_queued_exports(local_worker)

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\nann,ann@example.org\nbob,bob@example.org\n"}
