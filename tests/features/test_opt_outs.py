"""An import marks a field of opt-outs, and neither an older nor a newer file gets its people to the partner."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.support.program import BASE_DIR
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, run_imports
from tests.support.docs.pages import find_code_blocks
from tests.support.export_series import ExportSeries
from tests.support.feeds import lines, receive, write
from tests.support.letter_shop import LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.usefixtures("check_invariants")
def test_tutorials_consent_field_takes_a_late_opt_out(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    filters = [{"field": "postal_consent", "values": ["yes"]}]
    series = ExportSeries(partner, local_worker, columns=["family_name"], filters=filters)
    tenant = series.recipient.tenant
    manager = sign_in_as("Contact managers", tenant)
    text = find_code_blocks(BASE_DIR / "docs/tutorial.md", "text")[0]
    before_upload = timezone.now()

    mapping_url = submit_form(manager, "/admin/imports/new/", file=SimpleUploadedFile("crm.csv", text.encode())).url
    assert "Check that “No” means opt-out of marketing by post in “Postal consent”." in text_of(
        manager.get(mapping_url)
    )
    import_url = submit_form(manager, mapping_url).url
    run_imports()
    assert "Postal consent New “No” means opt-out of marketing by post" in text_of(manager.get(import_url))
    submit_form(manager, import_url, action="confirm")
    run_imports()

    # In this older file, Schulz has withdrawn, and Becker has not yet.
    output = import_text(
        tenant, "ID;Postal consent\n3;no\n4;yes\n", f"--as-of={before_upload.isoformat()}", "--feed=crm"
    )

    assert "Contacts whose opt-out replaces a newer value: 1." in output
    sent = series.path(series.deliver()).read_text(encoding="utf-8-sig").split()[1:]
    assert sent == ["Özil", "Müller", "Weiß", "Roux"]


def test_nightly_file_does_not_undo_an_opt_out_from_the_website(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"], purposes=["marketing_post"])
    text = lines("ID,Do not mail", "ann,no", "bo,yes", "cy,no")
    import_text(shop.tenant, text, "--full")

    write(shop, "patch", "ann", do_not_mail="yes")
    output = import_text(shop.tenant, text, "--full")

    assert "Contacts that keep an opt-out which this file cannot end: 1." in output
    assert receive(shop) == {"cy"}
