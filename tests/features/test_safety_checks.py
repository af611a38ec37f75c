"""A safety check holds a file with many invalid values, until an operator releases it."""

import pytest

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause
from exports.models import Hold
from tests.support.background import run_job
from tests.support.console.pages import submit_form
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_suspicious_file_is_sent_only_after_its_release(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB | {"cy": {"email": "ask Bob"}})
    operator = shop.sign_in_as("Export operators")

    shop.export()
    run_job("reconciliation.recover")  # It returns the held export to the queue.
    run_queued_exports(local_worker)
    assert shop.read_files() == {}

    hold = Hold.objects.get(cause=HoldCause.GUARD)
    submit_form(operator, f"/admin/exports/hold/{hold.id}/end/", reason="The partner ignores such rows.")
    run_queued_exports(local_worker)

    assert shop.read_files() == {
        "contacts-1.csv": b"external_id,email\nann,ann@example.org\nbob,bob@example.org\ncy,ask Bob\n"
    }
