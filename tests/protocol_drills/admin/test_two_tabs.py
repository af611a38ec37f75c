"""What a page posts, refreshes or downloads is about its sidebar's organization, whatever another tab has selected."""

import re
from html import unescape
from typing import Any
from unittest.mock import patch

import pytest
from django.core.exceptions import BadRequest, PermissionDenied
from django.urls import reverse

from exports.admin.exports.urls import export_url
from exports.models import ContactField, Dismissal, ExportJob, Membership, Tenant
from exports.states import Status
from tests.support import transitions
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    run_bulk_actions,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, MembershipFactory, TenantFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"
ALL = "All organizations"
each_choice = pytest.mark.parametrize(("choice", "expected"), [("Alder", {"Alder"}), (ALL, {"Alder", "Birch"})])


@pytest.fixture
def member() -> RoleClient:
    web_client = sign_in_with_all_roles(TenantFactory.create(name="Alder"))
    MembershipFactory.create(user=Membership.objects.get().user, tenant=TenantFactory.create(name="Birch"))
    return web_client


def create_export_in_each(**state: bool) -> list[ExportJob]:
    return [ExportFactory.create(destination__tenant=tenant, **state) for tenant in Tenant.objects.order_by("name")]


def open_old_tab(member: RoleClient, path: str, choice: str) -> Any:
    """Open a page under `choice`, and then follow an email's link about Birch in another tab."""
    member.post("/admin/tenant/", {"_tenant": "" if choice == ALL else Tenant.objects.get(name=choice).id})
    page = member.get(path)
    assert read_sidebar(page) == choice
    member.get(ATTENTION, {"_tenant": str(Tenant.objects.get(name="Birch").id)}, follow=True)
    return page


def read_sidebar(page: Any) -> str:
    return str(re.findall(r"Organization: </span>(.*)", page.text)[0])


def fetch_in_background(member: RoleClient, page: Any, path: str) -> Any:
    (choice,) = re.findall(r'data-tenant="(.*?)"', page.text)
    return member.get(path, headers={"X-Refresh": "yes", "X-Tenant": choice})


def download(member: RoleClient, page: Any) -> Any:
    (url,) = re.findall(r'href="([^"]*)">Download CSV', page.text)
    return member.get(unescape(url), follow=True)


def act_on_all_that_match(member: RoleClient, page: Any, kind: str) -> Any:
    return member.post(f"{EXPORTS}many/?kind={kind}&matching=yes", fields_of(page, "filters"))


def find_tenants_of_exports(response: Any) -> set[str]:
    content = response.getvalue().decode()
    return {job.tenant.name for job in ExportJob.objects.all() if str(job.id) in content}


@each_choice
def test_cancelling_all_that_match_acts_on_the_shown_list(member: RoleClient, choice: str, expected: set[str]) -> None:
    create_export_in_each()
    page = open_old_tab(member, EXPORTS, choice)

    submit_form(member, act_on_all_that_match(member, page, "cancel")["Location"])
    run_bulk_actions()

    assert {job.tenant.name for job in ExportJob.objects.filter(status=Status.CANCELED)} == expected


@each_choice
def test_dismissing_all_that_match_acts_on_the_shown_list(member: RoleClient, choice: str, expected: set[str]) -> None:
    jobs = create_export_in_each(failed=True)
    page = open_old_tab(member, EXPORTS, choice)

    submit_form(member, act_on_all_that_match(member, page, "dismiss")["Location"], reason="Sent by post")
    run_bulk_actions()

    assert {job.tenant.name for job in jobs if Dismissal.objects.filter(job_id=job.id)} == expected


@pytest.mark.soak_except("/admin/exports/exportjob/-Alder*", "/admin/attention/-All*")
@each_choice
@pytest.mark.parametrize("path", [EXPORTS, ATTENTION])
def test_refresh_keeps_its_rows_and_selects_nothing(
    member: RoleClient, path: str, choice: str, expected: set[str]
) -> None:
    create_export_in_each(unknown=True)
    page = open_old_tab(member, path, choice)

    assert find_tenants_of_exports(fetch_in_background(member, page, path)) == expected
    assert read_sidebar(member.get(path)) == "Birch"


@each_choice
@pytest.mark.parametrize("path", [EXPORTS, "/admin/audit-log/"])
def test_download_has_the_shown_rows_and_selects_nothing(
    member: RoleClient, path: str, choice: str, expected: set[str]
) -> None:
    for job in create_export_in_each():
        transitions.cancel(job)
    page = open_old_tab(member, path, choice)

    assert find_tenants_of_exports(download(member, page)) == expected
    assert read_sidebar(member.get(path)) == "Birch"


@pytest.mark.parametrize("choice", ["Alder", ALL])
@pytest.mark.parametrize("path", [EXPORTS, "/admin/audit-log/", "/admin/exports/hold/"])
def test_filter_narrows_the_shown_list(member: RoleClient, path: str, choice: str) -> None:
    page = open_old_tab(member, path, choice)

    assert read_sidebar(member.get(path, fields_of(page, "filters"), follow=True)) == choice


@pytest.mark.usefixtures("healthy_processes")
def test_count_of_one_tab_is_not_shown_in_another(member: RoleClient) -> None:
    create_export_in_each(unknown=True)
    page = open_old_tab(member, EXPORTS, ALL)

    assert fetch_in_background(member, page, f"{ATTENTION}count/").text == "2"
    assert "Needs attention 2" not in text_of(member.get(EXPORTS))


def test_form_adds_its_record_to_the_shown_organization(member: RoleClient) -> None:
    path = reverse("admin:field_new")
    page = open_old_tab(member, path, "Alder")

    member.post(path, fields_of(page) | {"key": "pet", "label": "Pet", "type": "text"})

    assert ContactField.objects.get(key="pet").tenant.name == "Alder"


@pytest.mark.parametrize("path", [f"{EXPORTS}start/", "/admin/exports/schedule/add/"])
def test_form_comes_back_under_the_shown_organization(member: RoleClient, path: str) -> None:
    DestinationFactory.create(tenant=Tenant.objects.get(name="Alder"), approved=True)
    page = open_old_tab(member, path, "Alder")

    assert read_sidebar(member.post(path, fields_of(page) | {"edit": "restore"})) == "Alder"


def test_page_about_one_export_acts_on_it_under_any_choice(member: RoleClient) -> None:
    _of_alder, of_birch = create_export_in_each(failed=True)
    path = export_url(of_birch.id, "replace")
    page = open_old_tab(member, path, "Alder")

    member.post(path, fields_of(page) | {"reason": "Outage"})

    assert ExportJob.objects.get(status=Status.QUEUED).replaces_job_id == of_birch.id


@pytest.mark.parametrize("is_former_member", [False, True])
def test_choice_of_a_page_grants_no_access(member: RoleClient, *, is_former_member: bool) -> None:
    of_alder, of_birch = create_export_in_each()
    page = open_old_tab(member, EXPORTS, "Alder")
    Membership.objects.filter(tenant=of_alder.tenant).delete()
    outsider = member if is_former_member else sign_in_with_all_roles(of_birch.tenant)

    assert fetch_in_background(outsider, page, EXPORTS).status_code == 404
    assert fetch_in_background(outsider, page, f"{ATTENTION}count/").status_code == 404
    assert download(outsider, page).status_code == 404
    assert act_on_all_that_match(outsider, page, "cancel").status_code == 404


def test_all_organizations_are_only_those_of_today(member: RoleClient) -> None:
    of_alder, _of_birch = create_export_in_each()
    page = open_old_tab(member, EXPORTS, ALL)
    Membership.objects.filter(tenant=of_alder.tenant).delete()

    assert find_tenants_of_exports(fetch_in_background(member, page, EXPORTS)) == {"Birch"}
    assert find_tenants_of_exports(download(member, page)) == {"Birch"}


@pytest.mark.parametrize("page", ["password/", "second-factor/", "sessions/", "logout/", "no-such-page/"])
def test_account_page_is_not_found_for_an_unknown_organization(member: RoleClient, page: str) -> None:
    path = f"/admin/account/{page}"
    foreign_id = str(TenantFactory.create().id)

    for response in (member.get(path, {"_page_tenant": "x"}), member.get(path, headers={"X-Tenant": foreign_id})):
        assert response.status_code == 404
        assert "Page not found" in text_of(response)


def test_account_form_is_not_shown_again_for_an_unknown_organization(member: RoleClient) -> None:
    assert member.post("/admin/account/password/", {"_tenant": "x"}).status_code == 404


@pytest.mark.parametrize(("error", "status"), [(BadRequest, 400), (PermissionDenied, 403)])
def test_unknown_organization_breaks_no_other_error_page(
    member: RoleClient, error: type[Exception], status: int
) -> None:
    with patch("allauth.account.views.PasswordChangeView.get", side_effect=error):
        assert member.get("/admin/account/password/", {"_page_tenant": "x"}).status_code == status
