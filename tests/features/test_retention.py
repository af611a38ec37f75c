"""The record of who was in a file is deleted after the retention period, unless it is the partner's latest."""

from datetime import timedelta

import pytest
from django.core.management import call_command
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.database.rewinds import check_for_rewind
from exports.models import ExportAttemptEvent
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.privacy import download_disclosures
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=[*ALIASES, "retention"])


def test_old_disclosure_is_deleted_and_the_latest_is_kept(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, keep_days=30)
    officer = shop.sign_in_as("Privacy officers")
    disclosure = ("Letter shop", "Delivered", "ID, Email")
    shop.export()
    shop.export()
    assert download_disclosures(officer, "bob") == [disclosure, disclosure]

    ExportAttemptEvent.objects.filter(kind="Claimed").update(recorded_at=F("recorded_at") - timedelta(days=31))
    run_as("worker", check_for_rewind)  # Retention does not touch a database that may have been restored.
    run_as("retention", call_command, "remove_expired", "--once")

    assert download_disclosures(officer, "bob") == [disclosure]
