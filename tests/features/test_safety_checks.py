"""A safety check holds a suspicious file, until an operator releases it or its cause ends."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from exports.choices import HoldCause
from exports.models import Hold
from tests.support.background import run_job
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, run_imports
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


def test_held_file_is_sent_once_the_crm_has_repaired_its_data(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    without_bonn = [{"field": "city", "operator": "is_not", "values": ["Bonn"]}]
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"], filters=without_bonn)

    def import_contacts(bonn: str) -> None:
        rows = "".join(f"{number},{bonn}\n" for number in range(30))
        import_text(shop.tenant, f"id,city\nann,Ulm\n{rows}", "--confirm")

    import_contacts(bonn="Bonn")
    shop.export()
    import_contacts(bonn="Bonn (Rhein)")  # The contract's condition no longer leaves them out.
    shop.export()
    run_job("reconciliation.recover")
    run_job("exports.recheck_holds")
    run_queued_exports(local_worker)
    assert shop.read_files() == {"contacts-1.csv": b"external_id\nann\n"}

    import_contacts(bonn="Bonn")
    Hold.objects.update(retry_at=None)  # The next check is due.
    run_job("exports.recheck_holds")
    run_queued_exports(local_worker)

    assert shop.read_files() == {"contacts-1.csv": b"external_id\nann\n", "contacts-2.csv": b"external_id\nann\n"}


def test_hold_for_national_phone_numbers_names_a_remedy_that_works(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    shop = LetterShop(partner, local_worker, {}, columns=[{"field": "phone", "format": "normalized"}])
    manager = shop.sign_in_as("Contact managers")

    def upload(**mapping: str) -> None:
        file = SimpleUploadedFile("crm.csv", b"id,phone\nann,030 1234567\n")
        url = submit_form(manager, "/admin/imports/new/", file=file).url
        run_imports()
        preview_and_confirm(manager, url.removesuffix("mapping/"), **mapping)

    upload()
    job = shop.export()
    run_job("reconciliation.recover")
    shown = text_of(shop.sign_in_as("Export operators").get(export_url(job.id)))
    assert "phone is invalid for 1 of 1 contact. The numbers have no country code" in shown
    assert "import them again, with their “Default country” in the mapping" in shown

    upload(default_country="DE")
    run_job("exports.recheck_holds")
    run_queued_exports(local_worker)

    assert shop.read_files() == {"contacts-1.csv": b"phone\n+49301234567\n"}


@pytest.mark.parametrize("values", [{"phone": "ask Bob"}, {"phone": "030 1234567", "country": "Atlantis"}])
def test_hold_suggests_no_default_country_that_would_not_help(
    partner: PartnerAccount, local_worker: LocalWorker, values: dict[str, str]
) -> None:
    LetterShop(partner, local_worker, {"ann": values}, columns=["phone"]).export()

    assert Hold.objects.get(cause=HoldCause.GUARD).reason == "The field phone is invalid for 1 of 1 contact."
