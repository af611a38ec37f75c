"""Every console URL declares its access rules, and none reveals another tenant's records."""

import re
import uuid
from typing import Any

import pytest
from django.contrib import admin
from django.core.exceptions import ImproperlyConfigured
from django.http import HttpResponse
from django.urls import path, resolve, reverse

from exports.actions import team
from exports.admin.base import navigation
from exports.admin.base.checks import check_urls, flatten_urls
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Page, build_urls
from exports.admin.contacts.lists import LIST, NewListView
from exports.admin.exports.bulk import BulkActionType
from exports.models import ClientToken, ExportJob, PrivacyNotice
from tests.support.console.crawler import list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import sign_in_with_all_roles
from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClientFactory, ContactFactory, TenantFactory, UserFactory
from tests.support.privacy import suppress

DISABLED_PAGES = re.compile(r"exports_\w+_(history|delete)|app_list")
"""Django's own pages, which show no record to anyone; see test_access.py."""


@pytest.mark.parametrize(
    ("route", "attributes", "problem"),
    [
        ("x/", {"parent": navigation.LISTS}, "declare `parent` and `permission`"),
        ("x/", {"permission": "view_contact"}, "declare `parent` and `permission`"),
        ("x/", {"parent": navigation.LISTS, "permission": "view_contacts"}, "unknown permission view_contacts"),
        ("<uuid:pk>/", {"parent": navigation.LISTS, "permission": "view_contact"}, "tenant path"),
        ("<uuid:list_id>/", {"parent": LIST, "permission": "view_contact"}, "`pk`"),
    ],
)
def test_incomplete_page_fails_at_start_up(route: str, attributes: dict[str, Any], problem: str) -> None:
    with pytest.raises(ImproperlyConfigured, match=problem):
        check_urls(build_urls([(route, type("NewView", (Page,), attributes), "new")]))


@pytest.mark.parametrize(
    ("base", "attributes", "problem"),
    [
        (FormPage, {}, "declare `stale_guard`"),
        (Page, {"post": Page.get}, "declare `stale_guard`"),
        (NewListView, {}, "not inherit"),
        (FormPage, {"stale_guard": StaleGuard.STATE}, "read_state"),
    ],
)
def test_form_without_an_answer_about_old_tabs_fails_at_start_up(
    base: type, attributes: dict[str, Any], problem: str
) -> None:
    page = type("NewView", (base,), {"parent": navigation.LISTS, "permission": "view_contact", **attributes})

    with pytest.raises(ImproperlyConfigured, match=problem):
        check_urls(build_urls([("x/", page, "new")]))


@pytest.mark.parametrize(
    ("declared", "error"), [({}, TypeError), ({"stale_guard": StaleGuard.STATE}, ImproperlyConfigured)]
)
def test_bulk_action_without_an_answer_about_old_tabs_fails_at_start_up(
    declared: dict[str, Any], error: type[Exception]
) -> None:
    with pytest.raises(error, match=r"stale_guard|read_state"):
        BulkActionType("Archive", "Archive exports", lambda _request, _page: HttpResponse(), **declared)


def test_site_with_a_plain_view_fails_at_start_up(monkeypatch: pytest.MonkeyPatch) -> None:
    plain = path("x/", admin.site.admin_view(lambda _request: HttpResponse()))
    monkeypatch.setattr("exports.admin.site.build_urls", lambda _routes: [plain])

    with pytest.raises(ImproperlyConfigured, match="“x/” must be a Page"):
        admin.site.get_urls()


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_no_console_url_accepts_the_ids_of_another_tenant() -> None:
    theirs = PageData()
    theirs.grow(1, adds_tenants=False)
    tenant = TenantFactory.create()
    member, stranger = (
        sign_in_with_all_roles(each, "change_user", "change_tenant") for each in (theirs.tenant, tenant)
    )
    invitation = team.invite(
        UserFactory.create(is_superuser=True, tenants=[theirs.tenant]),
        "eve@example.com",
        team.Access([], [theirs.tenant], is_owner=False),
    )
    urls = [resolve_url(member, page) for page in list_pages(theirs.tenant) if not page.name.startswith("list ")]
    by_name = {str(resolve(url.partition("?")[0]).url_name): url for url in urls}
    by_name["team_invitation"] = reverse("admin:team_invitation", args=[invitation.id])
    with_ids = {
        str(each.name) for each in flatten_urls(admin.site.get_urls()) if each.pattern.regex.groups and each.name
    }
    with_ids = {name for name in with_ids if not DISABLED_PAGES.fullmatch(name)}

    # The stranger's own record must not open the way to a second ID.
    job = ExportJob.objects.filter(tenant=theirs.tenant).latest("created_at")
    request = suppress(tenant, external_id=uuid.uuid4().hex)
    second_ids: dict[str, list[Any]] = {
        "privacy_dismiss_notice": [request.id, PrivacyNotice.objects.filter(request__tenant=theirs.tenant)[0].id],
        "privacy_dismiss_removal": [request.id, theirs.destination.id],
        "opt_out_end": [ContactFactory.create(tenant=tenant).id, theirs.tenant.contact_fields.get(type="boolean").id],
        "exports_client_revoke": [
            ApiTestClientFactory.create(tenants=[tenant]).client.id,
            ClientToken.objects.filter(client=theirs.api_client.client)[0].prefix,
        ],
    }
    refused = [
        *(by_name[name] for name in with_ids),
        *(reverse(f"admin:{name}", args=args) for name, args in second_ids.items()),
        reverse("admin:exports_hold_pause", query={"tenant": str(theirs.tenant.id)}),
        reverse("admin:exports_hold_pause", query={"destination": str(theirs.destination.id)}),
        reverse("admin:exports_exportjob_start", query={"again": str(job.id)}),
    ]

    assert {url: status for url in refused if (status := stranger.get(url).status_code) != 404} == {}
    assert {url: status for url in refused if (status := stranger.post(url).status_code) not in {404, 405}} == {}
    their_ids = set(re.findall(r"[0-9a-f-]{36}", " ".join(urls))) - {str(theirs.destination.id)}
    traces = {theirs.tenant.name, theirs.api_client.name, invitation.email, *their_ids}
    for name, url in by_name.items():
        if name in with_ids:  # The control: the same IDs exist for a member of that tenant.
            # OPTIONS renders no page, but loads only the first record.
            has_second_id = len(resolve(url.partition("?")[0]).kwargs) > 1
            assert member.generic("GET" if has_second_id else "OPTIONS", url).status_code != 404, name
        else:
            page = stranger.get(url.partition("?")[0], {"destination": str(theirs.destination.id)}).getvalue().decode()
            assert not re.search(rf">\s*{re.escape(theirs.destination.name)}", page), name
            assert [trace for trace in traces if trace in page] == [], name
