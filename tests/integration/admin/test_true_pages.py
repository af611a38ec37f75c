"""The console's pages say what is so, offer only what can work, and name who can act."""

import pytest

from exports.admin.exports.urls import export_url
from exports.choices import HoldCause
from exports.models import ExportJob
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    find_link,
    get_choices,
    list_export_ids,
    sign_in_as,
    signed_in,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.factories import (
    ClientFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    ScheduleFactory,
    StoredFileFactory,
    UserFactory,
)

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADMINISTRATORS = "Export administrators"
ALL_CLEAR = "Nothing needs your attention"
ADD_SCHEDULE = "/admin/exports/schedule/add/"


@pytest.fixture
def administrator(tenant):
    return sign_in_as(ADMINISTRATORS, tenant, username="ada")


@pytest.fixture
def print_shop(tenant):
    return DestinationFactory.create(tenant=tenant, name="Print shop", kind="download", approved=True)


@pytest.mark.parametrize("path", ["/admin/", "/admin/attention/"])
@pytest.mark.usefixtures("healthy_processes")
def test_changed_host_key_needs_attention_although_no_export_waits(administrator, approved_destination, path):
    ExportFactory.create(destination=approved_destination, completed=True)
    HoldFactory.create(destination=approved_destination, cause=HoldCause.UNREACHABLE, has_new_identity=True)

    text = text_of(administrator.get(path))

    assert ALL_CLEAR not in text
    assert "No export can be sent to them." in text
    assert "Review new host key" in text


@pytest.mark.usefixtures("healthy_processes")
def test_all_clear_does_not_stand_above_a_pause(administrator, approved_destination):
    assert ALL_CLEAR in text_of(administrator.get("/admin/attention/"))
    HoldFactory.create(destination=approved_destination)

    assert ALL_CLEAR not in text_of(administrator.get("/admin/attention/"))


@pytest.mark.parametrize("scope", ["partner", "organization", "everything"])
def test_download_that_a_pause_prevents_says_why(administrator, tenant, print_shop, scope):
    dora = sign_in_as("Downloaders", tenant, username="dora")
    job = ExportFactory.create(destination=print_shop, created_by="user:dora", completed=True)
    StoredFileFactory.create(job=job)
    assert find_link(dora.get(export_url(job.id)), "Download")
    pages = {"partner": f"pause/?destination={print_shop.id}", "organization": f"pause/?tenant={tenant.id}"}

    submit_form(administrator, f"/admin/exports/hold/{pages.get(scope, 'freeze/')}", reason="Wrong addresses.")

    text = text_of(dora.get(export_url(job.id)))
    assert "It cannot be downloaded while exports are paused: “Wrong addresses”." in text


def test_recipient_of_a_download_is_not_told_to_ask_herself(tenant, print_shop):
    owen = signed_in(UserFactory.create(tenants=[tenant], is_superuser=True, username="owen"))
    job = ExportFactory.create(destination=print_shop, created_by="user:owen", unknown=True)

    assert "Check your own downloads" in text_of(owen.get(export_url(job.id, "reconcile")))


def test_dismissal_of_nothing_has_no_button(operator, approved_destination):
    job = ExportFactory.create(destination=approved_destination, completed=True)

    page = operator.post(f"{EXPORTS}many/?kind=dismiss", {"job": job.id}, follow=True)

    assert "Nothing here can be dismissed" in text_of(page)
    assert 'id="action-form"' not in page.text


def test_schedule_is_offered_no_download_partner(administrator, approved_destination, print_shop):
    assert str(print_shop.id) not in get_choices(administrator.get(ADD_SCHEDULE), "destination")

    daily = {"days": "* * *", "at": "06:00", **EVERYONE}
    assert submit_form(administrator, ADD_SCHEDULE, destination=print_shop.id, **daily).status_code == 400
    assert submit_form(administrator, ADD_SCHEDULE, destination=approved_destination.id, **daily).status_code == 302


@pytest.mark.usefixtures("print_shop")
def test_schedule_form_is_not_shown_without_a_partner_for_it(administrator):
    assert "There is no partner to schedule exports for." in text_of(administrator.get(ADD_SCHEDULE))


def test_new_export_offers_a_download_partner_only_to_downloaders(operator, tenant, approved_destination, print_shop):
    dora = sign_in_as("Downloaders", tenant, username="dora")
    page = operator.get(f"{EXPORTS}start/")

    assert get_choices(page, "destination") == ["", str(approved_destination.id)]
    assert "Ask dora to export to Print shop." in text_of(page)
    assert str(print_shop.id) in get_choices(dora.get(f"{EXPORTS}start/"), "destination")


@pytest.mark.parametrize(
    ("path", "advice"),
    [
        (ADD_SCHEDULE, "It needs the role “Export administrators”. Ask ada or owen."),
        ("/admin/exports/client/", "“Export auditors” or “Export administrators”. Ask ada or owen."),
        ("/admin/exports/tenant/new/", "Only an owner can do this. Ask owen."),
        (EXPORTS + "{job}/cancel/", "“Export operators” or “Downloaders”. Ask owen."),
    ],
)
@pytest.mark.usefixtures("administrator")
def test_refusal_names_the_role_and_who_has_it(viewer, approved_destination, path, advice):
    UserFactory.create(username="owen", is_superuser=True)
    sign_in_as(ADMINISTRATORS, DestinationFactory.create().tenant, username="abe")
    job = ExportFactory.create(destination=approved_destination)

    page = viewer.get(path.format(job=job.id))

    assert (page.status_code, advice in text_of(page)) == (403, True)


def test_owner_without_an_organization_is_not_sent_to_an_owner():
    page = signed_in(UserFactory.create(is_superuser=True)).get("/admin/imports/new/")

    assert find_link(page, "Add one") == "/admin/exports/tenant/new/"


@pytest.mark.parametrize("value", ["not allowed!", "taken"])
@pytest.mark.parametrize(("path", "field"), [("tenant/new/", "slug"), ("client/add/", "name")])
def test_no_error_says_slug(tenant, path, field, value):
    tenant.slug = "taken"
    tenant.save()
    ClientFactory.create(tenants=[tenant], name="taken")
    owner = signed_in(UserFactory.create(is_superuser=True))

    page = submit_form(owner, f"/admin/exports/{path}", **{"name": "Acme", "scopes": "view", field: value})

    assert page.status_code == 400
    assert "slug" not in text_of(page).lower()


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("JÖRG", "user"),
        ("jörg", "user"),
        ("crm", "client"),
        ("CRM (API client)", "client"),
        ("A schedule", "schedule"),
        ("schedule newsletter", "schedule"),
        ("jö", None),
    ],
)
def test_actor_filters_take_a_name_as_it_is_shown_in_any_case(tenant, approved_destination, typed, expected):
    auditor = sign_in_as("Export auditors", tenant)
    UserFactory.create(tenants=[tenant], username="Jörg")
    ClientFactory.create(tenants=[tenant], name="Crm")
    schedule = ScheduleFactory.create(destination=approved_destination, name="Newsletter")
    actors = {"user": "user:Jörg", "client": "client:Crm", "schedule": schedule.actor}
    for actor in actors.values():
        ExportFactory.create(destination=approved_destination, created_by=actor)
    expected_ids = [str(job.id) for job in ExportJob.objects.filter(created_by=actors.get(expected, ""))]

    assert list_export_ids(auditor, created_by=typed) == expected_ids
    assert list_export_ids(auditor, "/admin/audit-log/", actor=typed) == expected_ids


def test_audit_filter_finds_other_actions_in_any_case(administrator, tenant, approved_destination):
    submit_form(administrator, f"/admin/exports/hold/pause/?destination={approved_destination.id}", reason="Holidays")

    assert "Holidays" in text_of(sign_in_as("Export auditors", tenant).get("/admin/audit-log/", {"actor": "ADA"}))
