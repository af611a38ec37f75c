"""Rules for the text of every console page."""

import re
from collections.abc import Callable
from typing import Any

import pytest
from django.contrib.auth.models import Permission

from exports.admin.exports.bulk import BULK_ACTION_TYPES
from exports.admin.exports.urls import export_url
from exports.models import Destination, ExportJob, Tenant
from tests.support.console.crawler import list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import (
    EXPORTS,
    REPLACEMENT_ANSWERS,
    expire_reauthentication,
    fields_of,
    get_choices,
    run_bulk_actions,
    sign_in_with_all_roles,
    signed_in,
)
from tests.support.console.text_rules import RULES, find_protocol_terms
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory, UserFactory
from tests.support.roles import RoleClient
from tests.support.valid_histories import HISTORIES, delivering

EXEMPT = {
    # The organization's own pages, and the receipt, which outsiders read.
    "tenant's name": {"all of tenant", "tenant change", "tenant edit", "receipt: Completed"},
    # These offer the formats and markers of files.
    "date format": {"destination contract_selection", "import_mapping", "feed_edit"},
    "brackets": {"import_mapping", "feed_edit"},
}
CLERKS_PAGES = ("change", "cancel", "replace", "reconcile", "correct", "answer", "dismiss")
"""The pages about one export that use none of the protocol's words. The receipt may."""


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_every_page_follows_the_rules_for_text() -> None:
    data = PageData()
    data.grow(1, adds_tenants=False)
    ExportFactory.create(destination=data.destination, reconciled_to_failed=True)
    web_client = signed_in(UserFactory.create(is_superuser=True, tenants=[data.tenant]))
    expire_reauthentication(web_client)
    pages = [page for page in list_pages(data.tenant) if not page.name.startswith("list ")]

    responses = {page.name: web_client.get(resolve_url(web_client, page)) for page in pages}

    prompts = [name for name, response in responses.items() if "reauthenticate" in response.get("Location", "")]
    assert not prompts, "Reading a page must not ask for the password."
    violations = [
        f"{name}: {rule}: {found}"
        for name, response in responses.items()
        for rule, check in RULES.items()
        if "html" in response["Content-Type"] and name not in EXEMPT.get(rule, ())
        for found in check(response.content.decode())
    ]
    assert not violations, "\n".join(violations)


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_console_with_several_organizations_never_says_tenant() -> None:
    data = PageData()
    data.grow(1)
    web_client = signed_in(UserFactory.create(is_superuser=True, tenants=[data.tenant]))
    pages = [page for page in list_pages(data.tenant) if not page.name.startswith("list ")]

    responses = {page.name: web_client.get(resolve_url(web_client, page)) for page in pages}

    html = {name: each.content.decode() for name, each in responses.items() if "html" in each["Content-Type"]}
    names = re.compile("|".join(Tenant.objects.values_list("name", flat=True)))
    assert {name: found for name, text in html.items() if (found := RULES["tenant"](names.sub("", text)))} == {}


def read_clerks_pages(web_client: RoleClient, job: ExportJob) -> dict[str, Any]:
    """Return the list, and the pages about an export and its original, also with each answer entered."""
    pages = {EXPORTS: web_client.get(EXPORTS)}
    for url in {export_url(job_id, page) for job_id in (job.id, job.original_id) for page in CLERKS_PAGES}:
        pages[url] = web_client.get(url)
        for answer in get_choices(pages[url], "statement"):
            entered = fields_of(pages[url]) | {"statement": answer, "size": "1", "preview": "yes"}
            pages[f"{url} with {answer}"] = web_client.post(url, entered)
    return pages


def read_bulk_pages(web_client: RoleClient, job: ExportJob, kind: str) -> dict[str, Any]:
    """Go through a bulk action, and return each of its pages."""
    url = web_client.post(f"{EXPORTS}many/?kind={kind}", {"job": job.id})["Location"]
    pages = {f"{kind}: plan": web_client.get(url)}
    if kind == "reconcile":
        reply = {"never_received": job.expected_file_name or "", "evidence_ref": "Pia by phone"}
        pages[f"{kind}: preview"] = web_client.post(url, reply, follow=True)
    web_client.post(url, fields_of(web_client.get(url)) | REPLACEMENT_ANSWERS)
    run_bulk_actions()
    return pages | {f"{kind}: results": web_client.get(url)}


def find_terms(pages: dict[str, Any]) -> dict[str, list[str]]:
    return {name: found for name, page in pages.items() if (found := find_protocol_terms(page.content.decode()))}


@pytest.mark.soak_except("unknown", "replaced")
@pytest.mark.django_db(transaction=True, databases=ALIASES)
@pytest.mark.parametrize("create", HISTORIES)
def test_pages_about_an_export_use_none_of_the_protocols_words(
    create: Callable[[Destination], ExportJob], approved_destination: Destination
) -> None:
    tenant = approved_destination.tenant
    job = create(approved_destination)
    clerk = sign_in_with_all_roles(tenant)
    # Without the permission to correct, "Record their answer" takes the place of "Correct".
    assistant = UserFactory.create(tenants=[tenant], role="Export viewers")
    assistant.user_permissions.add(Permission.objects.get(codename="reconcile_exportjob"))

    pages = read_clerks_pages(clerk, job)
    assert {page.status_code for page in pages.values()} == {200}
    assert find_terms(pages) == {}
    assert find_terms(read_clerks_pages(signed_in(assistant), job)) == {}

    for kind in BULK_ACTION_TYPES:
        other = create(DestinationFactory.create(tenant=tenant, approved=True))
        assert find_terms(read_bulk_pages(clerk, other, kind)) == {}
    cancel = export_url(job.id, "cancel")
    assert find_terms({"outcome": clerk.post(cancel, fields_of(pages[cancel]), follow=True)}) == {}


@pytest.mark.django_db(transaction=True, databases=ALIASES)
def test_protocols_words_are_found_in_a_banner_and_not_under_technical_details(
    approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.exports.banner.story.TOO_LATE_NOW", "It was released for sending.")
    job = delivering(approved_destination)

    pages = read_clerks_pages(sign_in_with_all_roles(job.tenant), job)

    found = find_terms(pages)
    assert found.keys() == {export_url(job.id, page) for page in CLERKS_PAGES}
    assert "Lease expires" in pages[export_url(job.id)].text
    assert len(found[export_url(job.id)]) == 1


@pytest.mark.parametrize(
    ("rule", "html"),
    [
        ("date format", "<p>Since 2027-01-31</p>"),
        ("date format", "<p>Jan. 31, 2027</p>"),
        ("spelling", "<p>It was canceled.</p>"),
        ("tenant", "<th>Tenant</th>"),
        ("status name", "<th>Last completed</th>"),
        ("joined fields", "<p>Delivered. ticket 7; confirmed</p>"),
        ("brackets", "<p>Delivered. call; confirmed [No proof.]</p>"),
        ("repeated sentence", "<p>Cancelled. Nothing was sent.</p><p>It had not started. Nothing was sent.</p>"),
        ("buttons", "<main>" + '<a class="button" href="#">A</a><button>B</button>' * 2),
    ],
)
def test_rule_detects_a_violation(rule: str, html: str) -> None:
    assert RULES[rule](html)
