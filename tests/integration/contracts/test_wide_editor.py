"""The contract editor with as many columns as a contract can have."""

import pytest

from exports.admin.partners.base import destination_url
from exports.contracts.selection import MAX_COLUMNS
from exports.models import ContractDraft, Tenant
from tests.support.console.pages import fields_of, get_choices, sign_in_with_all_roles, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFieldFactory, DestinationFactory

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_widest_contract_lists_the_fields_once_and_accepts_any_of_them(tenant: Tenant) -> None:
    other, *_ = ContactFieldFactory.create_batch(10, tenant=tenant)
    joined = {"field": "given_name", "joined_with": ["family_name", "street", "postal_code", "city"]}
    columns = [joined | {"header": f"Line {number}"} for number in range(MAX_COLUMNS)]
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms={"columns": columns})
    web_client = sign_in_with_all_roles(tenant)
    url = destination_url(partner, "contract_selection")

    page = web_client.get(url)
    saved = web_client.post(url, fields_of(page) | {"columns-7-field": other.key})

    assert get_choices(page, "columns-7-field") == ["", "given_name"]
    assert get_choices(page, "columns-7-joined_3") == ["", "city"]
    assert saved.status_code == 302, text_of(saved)
    fields = [column["field"] for column in ContractDraft.objects.get().changes["columns"]]
    assert fields == ["given_name"] * 7 + [other.key] + ["given_name"] * (MAX_COLUMNS - 8)
