"""Tests for console actions when a partner must receive its files in order."""

from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.admin.partners.base import destination_url, version_url
from exports.choices import BaselineChoice
from exports.contracts.contract import Contract
from exports.models import AuditEntry
from exports.states import Status
from tests.support import decisions
from tests.support.console.pages import EXPORTS, get_choices, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import get_active_version_id, propose
from tests.support.export_series import ExportSeries
from tests.support.factories import TenantFactory
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

COLUMNS = ("external_id", "email", {"header": "What", "format": "change", "value": "new/changed/gone"})
APPROVE = {"do": "approve", "reason": "As agreed."}


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    series = ExportSeries(
        partner, local_worker, only_changes=True, key_column="external_id", columns=COLUMNS, header=False
    )
    series.deliver()
    return series


def propose_change(series: ExportSeries, **changes: Any) -> str:
    contract = Contract.from_flat(series.recipient.contract.terms | changes)
    return version_url(propose(series.recipient.destination, contract=contract))


@pytest.mark.parametrize(
    ("choice", "marker"), [(BaselineChoice.SAME_LIST, ",changed"), (BaselineChoice.NEW_LIST, ",new")]
)
def test_changing_the_folder_requires_choosing_a_delta_baseline(
    series: ExportSeries, choice: BaselineChoice, marker: str
) -> None:
    (live := series.recipient.inbox / "live").mkdir()
    approver = sign_in_as("Export administrators", series.recipient.tenant)
    url = propose_change(series, folder="/live")
    assert approver.post(url, APPROVE).status_code == 400
    assert get_active_version_id(series.recipient.destination) == series.recipient.contract.id

    assert approver.post(url, APPROVE | {"baseline": choice}).status_code == 302
    series.deliver()

    assert [file.read_text().count(marker) for file in live.iterdir()] == [2]


def test_changing_the_key_column_requires_a_new_delta_baseline(series: ExportSeries) -> None:
    approver = sign_in_as("Export administrators", series.recipient.tenant)
    url = propose_change(series, key_column="email")

    assert get_choices(approver.get(url), "baseline") == [BaselineChoice.NEW_LIST]
    assert approver.post(url, APPROVE | {"baseline": BaselineChoice.SAME_LIST}).status_code == 400
    assert approver.post(url, APPROVE | {"do": "decline"}).status_code == 302
    assert series.path(series.deliver()).read_text() == ""


def test_approval_page_warns_if_delivery_order_is_not_guaranteed(series: ExportSeries) -> None:
    approver = sign_in_as("Export administrators", series.recipient.tenant)
    warning = "order of files is not guaranteed"

    assert warning not in text_of(approver.get(propose_change(series, header=True)))
    assert warning in text_of(approver.get(propose_change(series, may_remove=False)))
    assert warning in text_of(approver.get(propose_change(series, publishing="direct")))


def test_operator_can_resend_all_contacts_instead_of_a_delta(series: ExportSeries) -> None:
    tenant = series.recipient.tenant
    destination = series.recipient.destination
    operator = sign_in_as("Export operators", tenant)
    url = destination_url(destination, "resend")
    data = {"reason": "The partner lost its list."}
    assert sign_in_as("Export viewers", tenant).post(url, data).status_code == 403
    assert sign_in_as("Export operators", TenantFactory.create()).post(url, data).status_code == 404
    assert url in operator.get(destination_url(destination)).text

    assert operator.post(url, data).status_code == 302

    assert series.path(series.deliver()).read_text().count(",changed") == 2
    assert AuditEntry.objects.filter(detail=data["reason"]).exists()


def test_sequential_exports_can_be_rerun_but_not_replaced(series: ExportSeries) -> None:
    user = sign_in_as("Export operators", series.recipient.tenant, is_superuser=True)
    job = series.run_and_lose_file()
    assert "Run again" not in text_of(user.get(f"{EXPORTS}{job.id}/change/"))
    decisions.reconcile(reload(job), Status.FAILED)

    page = user.get(f"{EXPORTS}{job.id}/change/")

    assert "Run again" in text_of(page)
    assert f"{job.id}/replace/" not in page.text
    assert "cannot be replaced" in text_of(user.get(f"{EXPORTS}{job.id}/replace/"))


def test_export_page_shows_that_the_previous_file_awaits_pickup(series: ExportSeries) -> None:
    series.change_contract(file_name="people.csv")
    series.deliver()
    job = series.run()
    recover()

    page = sign_in_as("Export viewers", series.recipient.tenant).get(f"{EXPORTS}{job.id}/change/")

    assert "The partner has not collected the previous people.csv" in text_of(page)
