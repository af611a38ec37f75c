"""An export has its own selection: IDs that an operator pastes, or the people whose birthday a schedule awaits."""

from datetime import timedelta

import pytest
from django.utils import timezone

from exports.models import ExportJob
from tests.support import anniversaries
from tests.support.background import run_job
from tests.support.console.pages import EXPORTS, SOME, start_export
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_only_the_pasted_ids_are_sent(partner, local_worker):
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    operator = shop.sign_in_as("Export operators")

    start_export(operator, destination=shop.destination.id, external_ids="bob", **SOME)
    operator.post(f"{EXPORTS}{ExportJob.objects.get().id}/send_now/")
    run_queued_exports(local_worker)

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\nbob,bob@example.org\n"}


def test_scheduled_file_has_the_birthdays_of_its_day(partner, local_worker):
    now = timezone.now()
    people = anniversaries.born_on(ann=now.date(), bob=now.date() + timedelta(days=2))
    shop = LetterShop(partner, local_worker, people, **anniversaries.TERMS)
    anniversaries.add_schedule(
        shop,
        anniversaries.ON_THE_DAY,
        cron_line="0 0 * * *",
        next_run_at=now.replace(hour=0, minute=0, second=0, microsecond=0),
    )

    run_job("exports.start_scheduled")

    assert list(anniversaries.receive(shop).values()) == [["ann"]]
