"""The review on the "New export" page shows the rows that the partner then receives."""

import csv
import io
from typing import Any

import pytest
from django.contrib.auth.models import Group, User

from exports.contacts.store import save_contacts
from exports.models import DeltaFile, ExportJob
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.roles import RoleClient
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
DELTAS: dict[str, Any] = {
    "only_changes": True,
    "key_column": "email",
    "columns": ["email", "city"],
    "max_removed_percent": 100,
}


@pytest.fixture
def reviewer(operator: RoleClient) -> RoleClient:
    User.objects.get(username="olga").groups.add(Group.objects.get(name="Contact managers"))
    return operator


def read_rows(partner: GermanPartner, job: ExportJob) -> list[list[str]]:
    return list(csv.reader(io.StringIO(partner.path(job).read_text(encoding="utf-8-sig"))))[1:]


def test_pages_of_the_review_add_up_to_the_delivered_file(german_partner: GermanPartner, reviewer: RoleClient) -> None:
    people = {f"p{number:02}": {"country": "DE", "city": f"=Town {number % 30}"} for number in range(60)}
    save_contacts(german_partner.tenant.id, people)
    columns = ["external_id", "city", {"format": "per_export", "header": "Code"}]
    german_partner.change_contract(columns=columns, spreadsheet_safe=True, console_cancellation_seconds=0)
    fields = fields_of(reviewer.get(START)) | {"value-Code": "A1", "merge_by": "city"} | EVERYONE

    pages = [reviewer.post(START, fields | {"page": number}) for number in (1, 2)]
    assert reviewer.post(START, fields | {"page": "0"}).status_code == 400
    reviewer.post(START, fields | {"confirmed": "yes"})

    assert "rows 1\N{EN DASH}25 of 32 · Next" in text_of(pages[0])
    assert "rows 26\N{EN DASH}32 of 32 · Previous external_id" in text_of(pages[1])
    delivered = read_rows(german_partner, german_partner.deliver(ExportJob.objects.get()))
    assert [row for page in pages for row in page.context["review"].rows] == delivered


def test_review_of_a_delta_shows_the_real_changes(german_partner: GermanPartner, reviewer: RoleClient) -> None:
    german_partner.change_contract(**DELTAS)
    german_partner.deliver()
    assert "There are no changes to send." in text_of(reviewer.get(START))
    changes = {
        "ann": {"country": "FR"},
        "bob": {"city": "Ulm"},
        "dee": {"country": "DE"},
        "no-key": {"country": "DE"},
        "same-key": {"country": "DE", "email": "cy@example.org"},
    }
    save_contacts(german_partner.tenant.id, changes)
    expected = [
        ["ann@example.org", "", "removed"],
        ["bob@example.org", "Ulm", "changed"],
        ["dee@example.org", "Berlin", "added"],
    ]

    page = reviewer.get(START)

    assert [[cell or "" for cell in row] for row in page.context["review"].rows] == expected
    assert "1 added, 1 changed, 1 removed" in text_of(page)
    assert DeltaFile.objects.count() == 1
    job = german_partner.deliver()
    assert read_rows(german_partner, job) == expected
    waterfall = german_partner.api_client.get(f"{job.id}/").json()["waterfall"]
    assert [(line["step"], line["remaining"]) for line in waterfall[2:]] == [
        ("privacy_requests", 5),
        ("empty_key", 4),
        ("duplicate_key", 3),
        ("unchanged", 2),
        ("removals", 3),
        ("rows", 3),
    ]
    for external_id, step in {"no-key": "empty_key", "same-key": "duplicate_key", "cy": None}.items():
        (answer,) = german_partner.explain(external_id)
        assert answer["step"] == step


def test_delta_without_removals_counts_those_whom_the_partner_keeps(
    german_partner: GermanPartner, reviewer: RoleClient
) -> None:
    german_partner.change_contract(**DELTAS, omit_removals=True)
    german_partner.deliver()
    save_contacts(german_partner.tenant.id, {"ann": {"country": "FR"}})
    untold = "The partner is not told about 1 contact that left the selection"

    assert untold in text_of(reviewer.get(START))
    job = german_partner.deliver()

    assert read_rows(german_partner, job) == []
    shown = text_of(reviewer.get(f"{EXPORTS}{job.id}/change/"))
    assert untold in shown
    assert "0 removed" not in shown


@pytest.mark.usefixtures("german_partner")
def test_review_names_an_unfinished_condition_instead_of_ignoring_it(reviewer: RoleClient) -> None:
    page = submit_form(
        reviewer, START, **{"filters-TOTAL_FORMS": "1", "filters-0-field": "city", "filters-0-operator": "is"}
    )

    assert "Condition 1: Enter a value to compare with." in text_of(page)
    assert "review" not in page.context
