"""Tests that the number of queries for a page about people does not grow with the partners or requests on it."""

import pytest
from django.urls import reverse

from exports.admin.base.lists import CURSOR_VAR
from exports.admin.privacy import decisions
from exports.contacts.store import save_contacts
from exports.contracts.versions import forget_contracts
from exports.models import AuditEntry, Contact, PrivacyRequest
from exports.privacy.requests import record_request
from exports.privacy.subjects import Subject
from tests.support.console.pages import sign_in_as, text_of
from tests.support.console.query_plans import capture_queries
from tests.support.factories import (
    ContractFactory,
    DestinationFactory,
    ExportedContactsFactory,
    ExportFactory,
    ListFactory,
    TenantFactory,
)
from tests.support.lists import not_on
from tests.support.privacy import OFFICER
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")


def count_queries(reader, url):
    reader.get(url)  # A session's first request also records the session.
    forget_contracts()
    with capture_queries("api") as queries:
        page = reader.get(url)
    return len(queries), text_of(page)


def add_partners(contact, branch):
    """Add a partner for each kind of answer. All have had the contact, and have a condition of their own."""
    own = {"field": "notes", "operator": "is_not", "values": [branch], "include_empty": True}
    for terms in (
        {"filters": [own]},
        {"filters": [own | {"operator": "is", "include_empty": False}]},
        {"filters": [own, not_on("Register")]},
        {"filters": [own], "one_row_per": {"field": "email"}},
        {"filters": [own], "columns": ["email"], "only_changes": True, "key_column": "email", "omit_removals": True},
    ):
        partner = DestinationFactory.create(tenant=contact.tenant)
        ContractFactory.create(destination=partner, active=True, terms=terms)
        ExportedContactsFactory.create(
            job=ExportFactory.create(destination=partner, completed=True), contact_id=contact.id
        )


def test_queries_of_a_contacts_page_do_not_grow_with_the_partners():
    tenant = TenantFactory.create()
    save_contacts(tenant.id, {"ann": {"email": "ann@example.org", "notes": "West"}})
    ListFactory.create(tenant=tenant, name="Register")
    contact = Contact.objects.get()
    officer, url = sign_in_as("Privacy officers", tenant), f"/admin/contacts/{contact.id}/"
    add_partners(contact, "North")
    with_five, _page = count_queries(officer, url)
    add_partners(contact, "South")
    add_partners(contact, "East")

    with_fifteen, page = count_queries(officer, url)

    assert (page.count(" Yes"), page.count("Notes is “West”"), page.count("Started by")) == (12, 3, 15)
    assert with_fifteen == with_five


def add_possible_match(tenant, family_name):
    home = {"street": "12 Mill Road", "postal_code": "06457"}
    save_contacts(tenant.id, {family_name: {"given_name": "Ann", "family_name": family_name, **home}})
    request = PrivacyRequest(tenant=tenant, kind="Objection", created_by=OFFICER)
    run_as("api", record_request, request, Subject(name=f"A {family_name}", **home))


def test_queries_of_the_possible_matches_do_not_grow_with_the_requests():
    tenant = TenantFactory.create()
    officer, url = sign_in_as("Privacy officers", tenant), reverse("admin:privacy_decisions")
    add_possible_match(tenant, "Adler")
    with_one, _page = count_queries(officer, url)
    for name in ("Baker", "Clark", "Dunne"):
        add_possible_match(tenant, name)

    with_four, page = count_queries(officer, url)

    assert page.count("Decide later") == 4
    assert with_four == with_one
    for request in PrivacyRequest.objects.all():
        assert AuditEntry.objects.about(request)[0].detail == f"Contact numbers: {request.links.get().contact_id}"


@pytest.mark.parametrize(("limit", "expected"), [(0, [1, 1, 1, 1, 1]), (3, [2, 3]), (5, [5])])
def test_page_of_possible_matches_has_fewer_requests_if_they_have_many_matches(monkeypatch, limit, expected):
    monkeypatch.setattr(decisions, "MAX_PAGE_MATCHES", limit)
    tenant = TenantFactory.create()
    officer, url = sign_in_as("Privacy officers", tenant), reverse("admin:privacy_decisions")
    for name in ("Adler", "Baker", "Clark", "Dunne", "Evans"):
        add_possible_match(tenant, name)

    pages = [officer.get(url).context["page"]]
    while cursor := pages[-1].next_cursor:
        pages.append(officer.get(url, {CURSOR_VAR: cursor}).context["page"])

    assert [len(page.rows) for page in pages] == expected
    assert {request for page in pages for request in page.rows} == set(PrivacyRequest.objects.all())
