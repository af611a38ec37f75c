"""An SFTP contract that allows neither checking for files nor reading them promises nothing that needs either."""

from unittest.mock import patch

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.access import APPROVERS
from exports.actions.partner_files import export_partner
from exports.admin.exports.urls import export_url
from exports.models import ExportJob
from exports.queue.replacements import CANNOT_OVERWRITE
from exports.states import FailureReason
from exports.transports.sftp.terms import PublishingTerms
from tests.support.console.pages import REPLACEMENT_ANSWERS, get_choices, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.docs.banner_situations import WRITE_ONLY
from tests.support.factories import ExportFactory, OverwriteAgreementFactory
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def old_partner(german_partner: GermanPartner) -> GermanPartner:
    """Return a partner with an unreadable rejection file, as release 2.3 allowed."""
    with patch.object(PublishingTerms, "find_conflicts", return_value=()):
        german_partner.change_contract(rejection_name="{name}.bad", **WRITE_ONLY)
    return german_partner


def test_stored_contract_with_an_unreadable_rejection_file_keeps_delivering(old_partner: GermanPartner) -> None:
    assert old_partner.receive(old_partner.create()) == ["ann", "bob", "cy"]


def test_partner_file_with_an_unreadable_rejection_file_is_refused_even_if_in_force(old_partner: GermanPartner) -> None:
    file = SimpleUploadedFile("partner.toml", export_partner(old_partner.destination).encode())
    administrator = sign_in_as("Export administrators", old_partner.tenant)

    refused = submit_form(administrator, "/admin/exports/destination/apply-file/", file=file)

    assert "rejection_name: We would never see the partner's response." in text_of(refused)


@pytest.mark.soak_except("direct")
@pytest.mark.parametrize("publishing", ["rename", "direct"])
def test_agreed_overwrite_is_neither_offered_nor_accepted(german_partner: GermanPartner, publishing: str) -> None:
    german_partner.change_contract(publishing=publishing, **WRITE_ONLY)
    destination = german_partner.destination
    failed = ExportFactory.create(destination=destination, failed=True, failure_reason=FailureReason.NOT_DELIVERED)
    agreement = OverwriteAgreementFactory.create(destination=destination)
    approver = sign_in_as(APPROVERS, german_partner.tenant)
    url = export_url(failed.id, "replace")

    assert agreement.ref not in get_choices(approver.get(url), "agreement")
    refused = submit_form(approver, url, **REPLACEMENT_ANSWERS | {"agreement": agreement.ref})

    assert CANNOT_OVERWRITE in text_of(refused)
    assert ExportJob.objects.get() == failed
