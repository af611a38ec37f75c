"""Tests for how a failed build is reported."""

from unittest.mock import patch

import pytest

from config.dev.partner import PartnerAccount
from exports.errors import ExportBuildError
from exports.models import ContactField
from tests.support.console.pages import signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient, RecipientFactory, UserFactory
from tests.support.monitoring import CounterSnapshot
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

EXPORTS = "/admin/exports/exportjob/"


def test_export_list_shows_a_build_error_but_not_the_suggested_fix(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    filters = [{"field": "country", "operator": "contains", "values": ["D"]}]
    recipient = RecipientFactory.create(account=partner, terms={"filters": filters})
    ContactField.objects.filter(tenant=recipient.tenant, key="country").update(label="Ctry. of res.")
    job = ExportFactory.create(destination=recipient.destination)
    web_client = signed_in(UserFactory.create(tenants=[recipient.tenant], role="Export administrators"))

    local_worker.run(job)

    cause = "Ctry. of res. has the type country."
    advice = "Choose one of these comparisons"
    listed = text_of(web_client.get(EXPORTS))
    assert cause.removesuffix(".") in listed
    assert advice not in listed
    assert f"{cause} {advice}" in text_of(web_client.get(f"{EXPORTS}{job.id}/change/"))


def test_failed_build_is_counted_for_the_alert(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    counters = CounterSnapshot()

    with patch("exports.worker.preparing.build", side_effect=ExportBuildError("The file is too large.")):
        local_worker.run(job)

    assert counters.increase("terminal_writes_total", status="Failed", reason="BuildFailed", result="Applied") == 1
