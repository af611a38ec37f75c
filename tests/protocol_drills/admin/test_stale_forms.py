"""A form that is submitted twice, or from an old tab, sends nothing twice and undoes no colleague's decision."""

from datetime import timedelta
from typing import Any
from unittest.mock import patch

import pytest
from django.contrib import admin
from django.db import OperationalError
from django.urls import resolve, reverse
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.actions import run_schedules
from exports.actions.partner_files import apply_partner_file, export_partner
from exports.actions.partner_format import PartnerFile
from exports.admin.base.checks import flatten_urls
from exports.admin.base.stale_forms import STALE_FORM, StaleGuard
from exports.admin.exports.remedies import repeat_url
from exports.admin.exports.urls import export_url
from exports.admin.partners.base import destination_url, version_url
from exports.models import (
    Client,
    ContactField,
    ContractDraft,
    Destination,
    ExportJob,
    Hold,
    Schedule,
    Subscription,
    Sync,
    Tenant,
)
from exports.states import Status
from tests.support import decisions, transitions
from tests.support import valid_histories as histories
from tests.support.console.bulk_reconciliation import list_names, preview, tick
from tests.support.console.crawler import list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    SOME,
    fields_of,
    find_suggested,
    run_bulk_actions,
    sign_in_as,
    sign_in_with_all_roles,
    signed_in,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.contracts import finish_test
from tests.support.export_series import ExportSeries
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFieldFactory,
    ExportFactory,
    ListFactory,
    Recipient,
    SubscriptionFactory,
    UserFactory,
)
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADD_SCHEDULE = "/admin/exports/schedule/add/"
WEEKLY = {"days": "* * 1", "at": "06:30", "time_zone": "Europe/Berlin", **EVERYONE}
ONLY_ULM = {
    "filters-TOTAL_FORMS": "1",
    "filters-0-field": "city",
    "filters-0-operator": "is",
    "filters-0-value": "Ulm",
    **SOME,
}
CONFIRMED = {"confirmed": "yes"}


@pytest.fixture
def ann(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant)


def count_queued() -> int:
    return ExportJob.objects.filter(status=Status.QUEUED).count()


def plan_bulk_action(user: RoleClient, kind: str, *jobs: ExportJob) -> str:
    return str(user.post(f"{EXPORTS}many/?kind={kind}", {"job": [job.id for job in jobs]})["Location"])


def assert_refused(user: RoleClient, url: str, form: dict[str, Any]) -> None:
    assert STALE_FORM in text_of(user.post(url, form, follow=True))


def test_schedule_that_is_submitted_twice_sends_one_file(recipient: Recipient, local_worker: LocalWorker) -> None:
    user = sign_in_with_all_roles(recipient.tenant)
    first, second = (submit_form(user, ADD_SCHEDULE, **WEEKLY) for _ in range(2))
    assert f'<a href="{first["Location"]}">Open the other schedule' in second.content.decode()

    Schedule.objects.update(next_run_at=timezone.now() - timedelta(minutes=1))
    run_as("api", run_schedules.run)
    for job in ExportJob.objects.all():
        local_worker.run(job)
    assert len(recipient.list_files()) == 1


@pytest.mark.usefixtures("approved_destination")
def test_schedules_must_differ_in_their_times_or_contacts_while_enabled(ann: RoleClient) -> None:
    for difference in ({}, ONLY_ULM, {"at": "18:00"}):
        assert submit_form(ann, ADD_SCHEDULE, **WEEKLY | difference).status_code == 302
        assert submit_form(ann, ADD_SCHEDULE, **WEEKLY | difference, name="Retyped").status_code == 400

    disabled = submit_form(ann, ADD_SCHEDULE, **WEEKLY, is_on="")["Location"]
    assert submit_form(ann, disabled, is_on="on").status_code == 400
    assert Schedule.objects.exclude(next_run_at=None).count() == 3


@pytest.mark.soak_except("change0")
@pytest.mark.usefixtures("approved_destination")
@pytest.mark.parametrize("change", [{"is_on": ""}, ONLY_ULM])
def test_old_tab_keeps_a_colleagues_change_to_a_schedule(ann: RoleClient, change: dict[str, str]) -> None:
    url = submit_form(ann, ADD_SCHEDULE, **WEEKLY)["Location"]
    old_tab = fields_of(ann.get(url))
    submit_form(ann, url, **change)
    changed = Schedule.objects.values().get()

    old_tab = fields_of(ann.post(url, old_tab | {"preview": ""}))  # This renders the old input again.
    assert_refused(ann, url, old_tab | {"name": "Weekly"})

    assert Schedule.objects.values().get() == changed


@pytest.mark.usefixtures("approved_destination")
def test_run_of_a_schedule_does_not_make_its_form_stale(ann: RoleClient) -> None:
    url = submit_form(ann, ADD_SCHEDULE, **WEEKLY)["Location"]
    form = fields_of(ann.get(url))
    Schedule.objects.update(next_run_at=timezone.now() + timedelta(days=7))

    ann.post(url, form | {"name": "Weekly"})

    assert Schedule.objects.get().name == "Weekly"


def test_old_tab_overwrites_no_settings(tenant: Tenant, destination: Destination, partner: PartnerAccount) -> None:
    owner = signed_in(UserFactory.create(tenants=[tenant], is_superuser=True))
    member = UserFactory.create(tenants=[tenant], role="Export operators")
    field = ContactFieldFactory.create(tenant=tenant, key="score")
    ApiTestClientFactory.create(tenants=[tenant], scopes=["view"])
    server = {"host": partner.host, "port": partner.port, "host_keys": partner.host_key, "folder": "/"}
    sync = {"name": "CRM", "user": partner.username, "password": partner.password, "pattern": "*.csv", "mode": "merge"}
    submit_form(owner, "/admin/imports/files/new/?engine=sftp", **server, **sync, cron_line="0 3 * * *")
    changes = {
        reverse("admin:team_member", args=[member.id]): {"is_active": ""},
        reverse("admin:exports_client_change", args=[Client.objects.get().id]): {"is_active": ""},
        reverse("admin:team_email", args=[member.id]): {"email": "new@example.com"},
        reverse("admin:list_settings", args=[ListFactory.create(tenant=tenant).id]): {"max_age_days": "7"},
        reverse("admin:field_edit", args=[field.id]): {"label": "Points"},
        reverse("admin:file_sync_edit", args=[Sync.objects.get().id]): {"pattern": "crm*.csv"},
        reverse("admin:exports_destination_settings", args=[destination.id]): {"name": "New", "reason": "Renamed"},
        reverse("admin:tenant_edit", args=[tenant.id]): {"is_active": ""},
    }

    for url, change in changes.items():
        old_tab = fields_of(owner.get(url))
        owner.post(url, old_tab | {"reason": "No change"})
        assert fields_of(owner.get(url))["shown_state"] == old_tab["shown_state"], f"False alarm: {url}"

        assert submit_form(owner, url, **change).status_code == 302, url
        changed = fields_of(owner.get(url))

        assert_refused(owner, url, old_tab)
        assert fields_of(owner.get(url)) == changed


def test_every_guarded_form_carries_a_digest_that_other_work_leaves_alone() -> None:
    """A form without a digest passes, so a template that omits it would turn the guard off."""
    data = PageData()
    data.grow(1, adds_tenants=False)
    owner = signed_in(UserFactory.create(is_superuser=True, tenants=[data.tenant]))
    views = {each.name: getattr(each.callback, "view_class", None) for each in flatten_urls(admin.site.get_urls())}
    guarded = {name for name, view in views.items() if getattr(view, "stale_guard", None) is StaleGuard.STATE}
    urls = [resolve_url(owner, page) for page in list_pages(data.tenant) if not page.name.startswith("list ")]
    names = {url: resolve(url.partition("?")[0]).url_name for url in urls}

    def read_digests() -> dict[str, str | None]:
        return {url: fields_of(owner.get(url)).get("shown_state") for url in urls if names[url] in guarded}

    digests = read_digests()
    ExportFactory.create(destination=data.destination)
    Sync.objects.update(listed_at=timezone.now())

    assert {names[url] for url, digest in digests.items() if digest} == guarded
    assert read_digests() == digests


@pytest.mark.parametrize(("kind", "change"), [("text", {"role": "street"}), ("number", {"currency": "EUR"})])
def test_old_tab_keeps_a_fields_role_and_currency(tenant: Tenant, kind: str, change: dict[str, str]) -> None:
    user = sign_in_with_all_roles(tenant)
    ContactField.objects.update(role="")  # Only one field can have each role.
    field = ContactFieldFactory.create(tenant=tenant, key="extra", type=kind)
    url = reverse("admin:field_edit", args=[field.id])
    old_tab = fields_of(user.get(url))
    ContactField.objects.filter(id=field.id).update(**change)

    assert_refused(user, url, old_tab)


def test_reloading_a_signing_secret_does_not_replace_it(tenant: Tenant) -> None:
    owner = signed_in(UserFactory.create(tenants=[tenant], is_superuser=True))
    webhook = SubscriptionFactory.create(tenant=tenant, url="https://example.com/")
    url = reverse("admin:exports_subscription_secret", args=[webhook.id])
    form = fields_of(owner.get(url))
    assert "whsec_" in text_of(owner.post(url, form))

    assert_refused(owner, url, form)
    assert "whsec_" in text_of(submit_form(owner, url))


def test_order_of_ticks_does_not_make_a_form_stale(tenant: Tenant) -> None:
    owner = signed_in(UserFactory.create(tenants=[tenant], is_superuser=True))
    client = ApiTestClientFactory.create(tenants=[tenant]).client
    subscription = SubscriptionFactory.create(tenant=tenant, url="https://example.com/")
    urls = (
        reverse("admin:exports_client_change", args=[client.id]),
        reverse("admin:exports_subscription_change", args=[subscription.id]),
    )
    digests = [fields_of(owner.get(url))["shown_state"] for url in urls]

    Client.objects.update(scopes=client.scopes[::-1])
    Subscription.objects.update(kinds=subscription.kinds[::-1])

    assert [fields_of(owner.get(url))["shown_state"] for url in urls] == digests


def test_form_of_an_ended_hold_does_not_claim_to_stop_exports(tenant: Tenant) -> None:
    user = sign_in_with_all_roles(tenant)
    url = "/admin/exports/hold/freeze/"
    old_tab = fields_of(user.get(url))
    submit_form(user, url, reason="Wrong prices")
    submit_form(user, f"/admin/exports/hold/{Hold.objects.get().id}/end/", reason="Corrected")

    assert "Nothing was put on hold." in text_of(user.post(url, old_tab | {"reason": "Wrong addresses"}))

    submit_form(user, url, reason="Wrong addresses")
    assert Hold.objects.get(ended_at=None).reason == "Wrong addresses"


@pytest.mark.parametrize("in_bulk", [False, True])
def test_dismissal_does_not_hide_proof_that_came_after_its_page_was_opened(
    operator: RoleClient, staff: RoleClient, approved_destination: Destination, *, in_bulk: bool
) -> None:
    job = histories.reconciled(approved_destination)
    url = plan_bulk_action(operator, "dismiss", job) if in_bulk else export_url(job.id, "dismiss")
    old_tab = fields_of(operator.get(url))
    transitions.append_evidence(job, decisions.build_partner_statement(job))

    operator.post(url, old_tab | {"reason": "Not needed"})
    run_bulk_actions()

    assert list(find_suggested(staff.get("/admin/attention/"))) == ["Correct the record"]


def test_export_that_a_colleague_has_run_again_with_other_contacts_is_not_sent_too(
    operator: RoleClient, tenant: Tenant, approved_destination: Destination
) -> None:
    job = histories.build_failed(approved_destination)
    urls = (repeat_url(job), export_url(job.id, "replace"), plan_bulk_action(operator, "replace", job))
    old_tabs = {url: fields_of(operator.get(url)) for url in urls}
    submit_form(sign_in_as("Export operators", tenant), repeat_url(job), **ONLY_ULM, **CONFIRMED)

    for url, old_tab in old_tabs.items():
        assert operator.post(url, old_tab | CONFIRMED | {"reason": "Outage"}).status_code == 302
        run_bulk_actions()
        assert count_queued() == 1, url


def test_resubmitted_run_again_finishes_what_its_first_try_began(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = histories.canceled(approved_destination)
    form = fields_of(operator.get(repeat_url(job))) | ONLY_ULM | CONFIRMED
    with patch("exports.admin.exports.start.dismiss_export", side_effect=OperationalError):
        assert operator.post(repeat_url(job), form).status_code == 503

    locations = {operator.post(repeat_url(job), form)["Location"] for _ in range(2)}

    assert locations == {export_url(ExportJob.objects.get(status=Status.QUEUED).id)}
    assert find_suggested(operator.get(export_url(job.id))) == {}


def test_bulk_reconciliation_records_only_the_preview_that_was_shown(
    staff: RoleClient, approved_destination: Destination
) -> None:
    listed, unlisted = ExportFactory.create_batch(2, destination=approved_destination, unknown=True)
    url = plan_bulk_action(staff, "reconcile", listed, unlisted)
    preview(staff, url, received=list_names(listed))
    old_tab = fields_of(staff.get(url))
    preview(staff, url, received="", **tick("missing", listed, unlisted))

    assert_refused(staff, url, old_tab)

    run_bulk_actions()
    assert reload(listed).status == Status.OUTCOME_UNKNOWN


def test_denial_of_several_does_not_override_a_saved_yes(staff: RoleClient, approved_destination: Destination) -> None:
    answered, listed, unlisted = ExportFactory.create_batch(3, destination=approved_destination, unknown=True)
    submit_form(staff, export_url(answered.id, "reconcile"), statement="received", evidence_ref="Call", save="yes")
    url = plan_bulk_action(staff, "reconcile", answered, listed, unlisted)
    preview(staff, url, received=list_names(listed), never_received=list_names(answered, unlisted))

    submit_form(staff, url)
    run_bulk_actions()

    assert (reload(answered).status, reload(unlisted).status) == (Status.OUTCOME_UNKNOWN, Status.FAILED)


def test_narrower_selection_is_not_sent_after_a_colleague_has_run_the_export_again(
    operator: RoleClient, tenant: Tenant, approved_destination: Destination
) -> None:
    url = repeat_url(histories.canceled(approved_destination))
    old_tab = fields_of(operator.get(url)) | CONFIRMED
    submit_form(sign_in_as("Export operators", tenant), url, **CONFIRMED)

    assert_refused(operator, url, old_tab | ONLY_ULM)
    assert "is already in progress" in text_of(operator.post(url, old_tab))
    assert count_queued() == 1


@pytest.mark.soak_except("True")
@pytest.mark.parametrize("declines", [False, True])
def test_approval_overwrites_only_the_schedules_that_its_page_showed(recipient: Recipient, *, declines: bool) -> None:
    user = sign_in_with_all_roles(recipient.tenant)
    schedule_url = submit_form(user, ADD_SCHEDULE, **WEEKLY, name="Weekly")["Location"]
    file = PartnerFile.parse(export_partner(Destination.objects.get()).replace("30 6 ", "30 7 "))
    version = run_as("api", apply_partner_file, recipient.tenant, file, author="user:zed", reason="Later").version
    assert version is not None
    finish_test(version)
    approval = {"do": "approve", "reason": "Agreed"}
    old_tab = fields_of(user.get(version_url(version)))
    submit_form(user, schedule_url, is_on="")

    assert_refused(user, version_url(version), old_tab | approval)
    assert Schedule.objects.get().next_run_at is None

    if declines:
        decline = old_tab | {"do": "decline", "reason": "Too late"}
        assert "was declined" in text_of(user.post(version_url(version), decline, follow=True))
    else:
        submit_form(user, version_url(version), **approval)
        assert Schedule.objects.get().cron_line == "30 7 * * 1"


def test_old_step_of_the_editor_does_not_remove_a_colleagues_condition(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker, columns=["external_id"])
    user = sign_in_with_all_roles(series.recipient.tenant)
    url = destination_url(series.recipient.destination, "contract_selection")
    old_tab = fields_of(user.get(url))
    series.change_contract(filters=[{"field": "city", "values": ["Ulm"]}])

    assert_refused(user, url, old_tab)

    assert not ContractDraft.objects.exists()
