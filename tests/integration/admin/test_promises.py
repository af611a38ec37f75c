"""What a confirmation or a waiting export's page says still holds when the export's turn comes."""

import html
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from exports.admin.partners.base import destination_url
from exports.choices import HoldCause
from exports.models import ExportJob, Hold, Tenant
from exports.states import Status
from tests.support import safety_checks
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    find_link,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    start_export,
    submit_and_confirm,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.deltas import DELTA_TERMS
from tests.support.export_series import ExportSeries
from tests.support.factories import (
    ContactFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    TenantFactory,
)
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

REASON = {"reason": "As agreed"}
ONE_WAITS = "1 export is still waiting."


@pytest.fixture
def series(partner: PartnerAccount, local_worker: LocalWorker) -> ExportSeries:
    return ExportSeries(partner, local_worker, columns=["external_id"])


@pytest.fixture
def tenant(series: ExportSeries) -> Tenant:
    return series.recipient.tenant


@pytest.fixture
def administrator(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant)


@pytest.fixture
def settings_url(series: ExportSeries) -> str:
    return destination_url(series.recipient.destination, "settings")


def start_for_tomorrow(operator: RoleClient, series: ExportSeries) -> ExportJob:
    tomorrow = timezone.localtime() + timedelta(days=1)
    start_export(operator, destination=series.recipient.destination.id, not_before=f"{tomorrow:%Y-%m-%dT%H:%M}")
    return ExportJob.objects.latest("created_at")


def reach_start_time() -> None:
    Hold.objects.filter(cause=HoldCause.DELAYED).update(until=timezone.now())


def end_url(cause: HoldCause) -> str:
    return reverse("admin:exports_hold_end", args=[Hold.objects.get(cause=cause).id])


def read_and_submit(web_client: RoleClient, url: str, **values: str) -> str:
    """Submit a form with a reason, and return the text that the user saw before."""
    page = web_client.get(url)
    assert web_client.post(url, fields_of(page) | REASON | values).status_code == 302
    return text_of(page)


def count_received_rows(series: ExportSeries, job: ExportJob) -> int:
    _header, *rows = series.path(job).read_text().splitlines()
    return len(rows)


# Disabling and enabling


def test_send_now_does_not_end_the_wait_of_an_export_that_would_be_rejected(
    series: ExportSeries, operator: RoleClient, administrator: RoleClient, settings_url: str
) -> None:
    job = start_for_tomorrow(operator, series)
    submit_and_confirm(administrator, settings_url, state="disabled", **REASON)
    assert "Send now" not in text_of(operator.get(export_url(job.id)))

    page = operator.post(export_url(job.id, "send_now"), follow=True)

    assert "it would be rejected now" in text_of(page)
    assert Hold.objects.get(cause=HoldCause.DELAYED).ended_at is None


def test_export_for_tomorrow_is_sent_if_its_partner_is_enabled_again(
    series: ExportSeries, operator: RoleClient, administrator: RoleClient, settings_url: str
) -> None:
    job = start_for_tomorrow(operator, series)

    disabling = text_of(submit_form(administrator, settings_url, state="disabled", **REASON))
    submit_and_confirm(administrator, settings_url, state="disabled", **REASON)
    series.run(job)
    meanwhile = text_of(operator.get(export_url(job.id)))
    enabling = read_and_submit(administrator, settings_url, state="enabled")
    reach_start_time()

    assert count_received_rows(series, series.deliver(job)) == 2
    assert "may be rejected, but can still be sent if the partner is enabled again" in disabling
    assert "The partner is disabled. If that changes, it may still be sent." in meanwhile
    assert f"If you enable this partner, its waiting exports can be sent. {ONE_WAITS}" in enabling


def test_disabling_links_to_the_waiting_exports_so_that_they_can_be_cancelled(
    series: ExportSeries, tenant: Tenant, operator: RoleClient, administrator: RoleClient, settings_url: str
) -> None:
    destination = series.recipient.destination
    ExportFactory.create(destination=destination, failed=True)
    ExportFactory.create(destination__tenant=tenant)
    HoldFactory.create(destination=destination)
    job = ExportFactory.create(destination=destination)

    page = submit_form(administrator, settings_url, state="disabled", **REASON)
    assert "Ask olga to cancel any that should not be sent." in text_of(page)
    listed = list_export_ids(administrator, find_link(page, ONE_WAITS))
    assert listed == [str(job.id)]
    administrator.post(settings_url, fields_of(page) | {"confirmed": "yes"})
    read_and_submit(operator, operator.post(f"{EXPORTS}many/?kind=cancel", {"job": listed})["Location"])
    run_bulk_actions()

    assert "still waiting" not in read_and_submit(administrator, settings_url, state="enabled")
    read_and_submit(administrator, end_url(HoldCause.PAUSED))
    assert series.run(job).status == Status.CANCELED
    assert series.recipient.list_files() == []


def test_export_for_tomorrow_is_sent_if_its_organization_is_activated_again(
    series: ExportSeries, tenant: Tenant, operator: RoleClient
) -> None:
    job = start_for_tomorrow(operator, series)
    owner = sign_in_as("Export administrators", tenant, is_superuser=True)
    url = reverse("admin:tenant_edit", args=[tenant.id])

    assert "can still be sent if you turn it on again" in read_and_submit(owner, url, is_active="")
    series.run(job)
    assert list_export_ids(owner, find_link(owner.get(url), ONE_WAITS)) == [str(job.id)]
    read_and_submit(owner, url, is_active="on")
    reach_start_time()

    assert count_received_rows(series, series.deliver(job)) == 2


# The count of rows


def test_count_is_dated_because_the_file_can_grow(series: ExportSeries, tenant: Tenant, operator: RoleClient) -> None:
    job = start_for_tomorrow(operator, series)
    ContactFactory.create(tenant=tenant)

    assert "When it was requested, we counted 2 rows" in text_of(operator.get(export_url(job.id)))
    reach_start_time()
    assert count_received_rows(series, series.deliver(job)) == 3


def test_count_gives_way_to_that_of_a_safety_check(series: ExportSeries, tenant: Tenant, operator: RoleClient) -> None:
    job = start_for_tomorrow(operator, series)
    ContactFactory.create(tenant=tenant)
    series.change_contract(max_contacts=1)
    reach_start_time()
    safety_checks.run(series.local_worker, job)

    shown = text_of(operator.get(export_url(job.id)))
    read_and_submit(operator, end_url(HoldCause.GUARD))

    assert "The file has 3 contacts" in shown
    assert "2 rows" not in shown
    assert count_received_rows(series, series.deliver(job)) == 3


def test_count_stays_beside_a_safety_check_that_has_none(series: ExportSeries, operator: RoleClient) -> None:
    job = start_for_tomorrow(operator, series)
    series.change_contract(max_import_age_hours=1)
    reach_start_time()

    assert safety_checks.run(series.local_worker, job)
    assert "we counted 2 rows" in text_of(operator.get(export_url(job.id)))


# Resending all contacts


def test_waiting_export_resends_all_contacts(series: ExportSeries, operator: RoleClient) -> None:
    series.change_contract(**DELTA_TERMS)
    series.deliver()
    job = start_for_tomorrow(operator, series)

    shown = read_and_submit(operator, destination_url(series.recipient.destination, "resend"))
    reach_start_time()

    assert count_received_rows(series, series.deliver(job)) == 2
    assert "an export that is already waiting counts as the next one" in shown


def test_started_export_leaves_resending_to_the_next(series: ExportSeries, operator: RoleClient) -> None:
    series.change_contract(**DELTA_TERMS)
    series.deliver()
    job = ExportFactory.create(destination=series.recipient.destination)

    with paused_at("authorize.before") as pause:
        attempt = series.local_worker.start(job)
        pause.wait()
        shown = read_and_submit(operator, destination_url(series.recipient.destination, "resend"))
    attempt.result(WAIT_TIMEOUT_SECONDS)

    assert count_received_rows(series, job) == 0
    assert count_received_rows(series, series.deliver()) == 2
    assert "An export that has already started may still send only changes." in shown


# Holds


def test_resuming_keeps_a_later_start_time(
    series: ExportSeries, operator: RoleClient, administrator: RoleClient
) -> None:
    job = start_for_tomorrow(operator, series)
    HoldFactory.create(destination=job.destination)

    shown = read_and_submit(administrator, end_url(HoldCause.PAUSED))

    assert series.run(job).status == Status.QUEUED
    assert "unless it has a later start time" in shown
    assert "rejected" not in shown


def test_resuming_a_disabled_partner_rejects_its_export(
    series: ExportSeries, administrator: RoleClient, settings_url: str
) -> None:
    HoldFactory.create(destination=series.recipient.destination)
    job = series.run()
    submit_and_confirm(administrator, settings_url, state="disabled", **REASON)

    shown = read_and_submit(administrator, end_url(HoldCause.PAUSED))

    assert series.run(job).status == Status.REJECTED
    assert "An export is rejected instead if its partner is still disabled." in shown


def test_released_export_still_waits_for_a_pause(series: ExportSeries, operator: RoleClient) -> None:
    series.change_contract(max_contacts=1)
    job = ExportFactory.create(destination=series.recipient.destination)
    safety_checks.run(series.local_worker, job)
    HoldFactory.create(destination=job.destination)

    shown = read_and_submit(operator, end_url(HoldCause.GUARD))

    assert series.run(job).status == Status.QUEUED
    assert "once no other hold applies" in shown


def test_export_that_outlasts_a_short_stop_is_sent(series: ExportSeries, administrator: RoleClient) -> None:
    job = ExportFactory.create(destination=series.recipient.destination)

    with paused_at("authorize.before") as pause:
        attempt = series.local_worker.start(job)
        pause.wait()
        shown = read_and_submit(administrator, reverse("admin:exports_hold_freeze"))
        read_and_submit(administrator, end_url(HoldCause.FROZEN))
    attempt.result(WAIT_TIMEOUT_SECONDS)

    assert count_received_rows(series, job) == 2
    assert "Being prepared now: 1. They are not sent until exports are resumed." in shown


def test_moved_export_keeps_its_start_time_and_leaves_the_pause(
    series: ExportSeries, tenant: Tenant, operator: RoleClient
) -> None:
    job = start_for_tomorrow(operator, series)
    HoldFactory.create(destination=job.destination)
    other = DestinationFactory.create(tenant=tenant)
    ContractFactory.create(destination=other, account=series.account, active=True)
    url = export_url(job.id, "terms")

    page = submit_form(operator, url, destination=other.id, **REASON)
    operator.post(url, fields_of(page) | {"confirmed": "yes"})

    assert Hold.objects.filter(job_id=job.id, ended_at=None, until__gt=timezone.now() + timedelta(hours=12)).exists()
    reach_start_time()
    assert series.deliver(reload(job)).destination == other
    assert "A later start time still applies, but a pause" in text_of(page)


# Dismissing


def test_dismissal_leaves_a_waiting_replacement_to_be_sent(series: ExportSeries, operator: RoleClient) -> None:
    failed = ExportFactory.create(destination=series.recipient.destination, failed=True)
    replacement = ExportFactory.create(original=failed)

    shown = read_and_submit(operator, export_url(failed.id, "dismiss"))

    assert count_received_rows(series, series.deliver(replacement)) == 2
    assert "cancels no replacement" in shown


def test_undone_dismissal_does_not_bring_back_a_replaced_export(series: ExportSeries, operator: RoleClient) -> None:
    failed = ExportFactory.create(destination=series.recipient.destination, failed=True)
    read_and_submit(operator, export_url(failed.id, "dismiss"))
    ExportFactory.create(original=failed)

    shown = read_and_submit(operator, export_url(failed.id, "dismiss"), undo="yes")

    assert list_export_ids(operator, attention="yes") == []
    assert "unless another export has taken its place" in shown


def test_bulk_dismissal_says_that_a_late_cancellation_stays(series: ExportSeries, operator: RoleClient) -> None:
    job = ExportFactory.create(destination=series.recipient.destination, unknown=True)
    submit_form(operator, export_url(job.id, "cancel"), **REASON)

    shown = read_and_submit(operator, operator.post(f"{EXPORTS}many/?kind=dismiss", {"job": job.id})["Location"])
    run_bulk_actions()

    assert list_export_ids(operator, attention="yes") == [str(job.id)]
    assert "cancelled too late or sent twice stays there" in shown


# A privacy request in several organizations


@pytest.mark.soak_except("Objection")
@pytest.mark.parametrize("kind", ["Objection", "Erasure"])
def test_request_opens_in_the_organization_that_knows_the_person(
    series: ExportSeries, tenant: Tenant, kind: str
) -> None:
    series.deliver()
    selected = TenantFactory.create(name="Arts & <Crafts>")
    officer = sign_in_as("Privacy officers", selected, tenant)
    url = reverse("admin:privacy_search")
    search = {"_tenant": selected.id, "email": "person0@example.org"}
    found = officer.post(url, search)
    answers = {"contacts": found.context["checked"], "tenants": [tenant.id], "kind": kind, "confirms_erasure": "on"}

    for _ in range(2):  # a double click
        opened = officer.post(url, fields_of(found, "confirmation") | search | answers, follow=True)
        assert "We found 1 contact for this person" in text_of(opened)

    assert series.recipient.destination.name in text_of(opened)
    assert find_link(opened, tenant.name) == opened.request["PATH_INFO"]
    empty = officer.get(find_link(opened, selected.name))
    assert f"We found no contact with these details in {html.escape(selected.name)}." in empty.text
    assert series.path(series.deliver()).read_text().split() == ["external_id", "000001"]
