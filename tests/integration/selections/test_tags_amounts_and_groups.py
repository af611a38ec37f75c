"""Tags, amounts with a currency, and groups of conditions: from the imported file to the partner's file."""

from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.core.management import call_command

from exports.contacts.fields import ContactDataError
from exports.imports.targets.field_changes import rename_field
from exports.models import Contact, ContactField, Selection
from tests.support.constants import ALIASES
from tests.support.privacy import erase
from tests.support.selections import GermanPartner
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def where(field: str, operator: str, *values: str) -> dict[str, Any]:
    return {"field": field, "operator": operator, "values": list(values)}


def import_text(partner: GermanPartner, path: Path, text: str, *options: str) -> None:
    path.write_text(text, encoding="utf-8")
    call_command("import_contacts", path, "--tenant", partner.tenant.slug, "--add-fields", *options)


def test_conditions_on_imported_tags_amounts_and_dates_select_the_expected_contacts(
    german_partner: GermanPartner, tmp_path: Path
) -> None:
    today = datetime.now(UTC).date()
    text = f"""external_id,country,Tags,Total,Last gift
ann,DE,Major; volunteer,"£1,250.00",{today - timedelta(days=31)}
bob,DE,major prospect,25 GBP,{today - timedelta(days=30)}
cy,DE,,€900,
eve,DE,"volunteer; gala, 2026",-£5,
fay,DE,;,7,
"""
    import_text(german_partner, tmp_path / "crm.csv", text, "--tag-separator", ";")
    major_or_recent = {"any_of": [where("tags", "has_any", "major"), where("last_gift", "within_days", "30")]}
    cases = [
        ([where("tags", "has_any", "MAJOR", "gala, 2026")], "ann eve"),
        ([where("tags", "has_all", "volunteer", "major")], "ann"),
        ([where("tags", "has_none", "major")], "bob cy eve"),
        ([where("total", "greater", "£20")], "ann bob"),
        ([where("total", "none_of", "25", "7")], "ann eve"),
        ([where("last_gift", "older_than_days", "30")], "ann"),
        ([major_or_recent], "ann bob"),
        ([major_or_recent, where("city", "is", "Bonn")], "bob"),
        ([{"any_of": [where("city", "is", "Bonn"), where("country", "is", "US")]}], "bob"),
    ]

    for conditions, expected in cases:
        assert german_partner.receive(german_partner.create(selection={"conditions": conditions})) == expected.split()
    assert german_partner.post(selection={"conditions": [where("total", "greater", "€20")]}).status_code == 400
    assert german_partner.post(selection={"conditions": [{"any_of": [major_or_recent]}]}).status_code == 400


def test_field_keeps_its_currency_in_later_imports(german_partner: GermanPartner, tmp_path: Path) -> None:
    import_text(german_partner, tmp_path / "first.csv", "external_id,Total\nann,$5\nbob,CAD 6\n")
    import_text(german_partner, tmp_path / "second.csv", "external_id,Total\ncy,USD 7\ndee,USD 8\n")

    field = ContactField.objects.get(tenant=german_partner.tenant, key="total")
    contacts = Contact.objects.filter(external_id__in=("ann", "bob", "cy", "dee")).order_by("external_id")
    assert field.currency == "CAD"
    assert [each.get_normalized(field) for each in contacts] == ["5", "6", None, None]


def test_renaming_and_erasure_reach_conditions_in_groups(german_partner: GermanPartner) -> None:
    group = {"any_of": [where("phone", "one_of", "+49 30 1234567", "+49 40 7654321"), where("city", "is", "Bonn")]}
    job = german_partner.create(
        selection={"conditions": [group, where("email", "none_of", "cy@example.org", "a@b.de")]}
    )
    phone = ContactField.objects.get(tenant=german_partner.tenant, key="phone")
    with pytest.raises(ContactDataError, match="unfinished export"):
        rename_field(phone, "mobile")
    cancel(job)

    rename_field(phone, "mobile")
    erase(german_partner.tenant, external_id="cy")

    stored_group, exclusion = Selection.objects.get().conditions
    assert [(each["field"], each["values"]) for each in stored_group["any_of"]] == [
        ("mobile", ["+49 40 7654321"]),
        ("city", ["Bonn"]),
    ]
    assert exclusion["values"] == []
