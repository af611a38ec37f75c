"""Rules for the text of every console page."""

import re

import pytest

from exports.models import Tenant
from tests.support.console.crawler import list_pages, resolve_url
from tests.support.console.page_data import PageData
from tests.support.console.pages import expire_reauthentication, signed_in
from tests.support.console.text_rules import RULES
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, UserFactory

EXEMPT = {
    # The organization's own pages, and the receipt, which outsiders read.
    "tenant's name": {"all of tenant", "tenant change", "tenant edit", "receipt: Completed"},
    # These offer the formats and markers of files.
    "date format": {"destination contract_selection", "import_mapping"},
    "brackets": {"import_mapping"},
}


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
