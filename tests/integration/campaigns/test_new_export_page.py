"""What "New export" shows and asks for a selection with the campaign terms."""

import re

import pytest

from exports.files import review, source
from exports.models import AuditEntry, ExportJob
from exports.sql import execute
from tests.support.campaigns import Charity
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, sign_in_with_all_roles, submit_form, text_of
from tests.support.console.query_plans import capture_queries
from tests.support.constants import ALIASES
from tests.support.people import post

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

OPERATORS = "Export operators"
MANY = "id,total\n" + "".join(f"S{n:03},{n}\n" for n in range(300))


def submit(charity, user, **values):
    return submit_form(user, f"{EXPORTS}start/?destination={charity.destination.id}", **EVERYONE | values)


def test_preview_shows_the_sample_that_is_sent(partner, local_worker):
    charity = Charity(partner, local_worker, MANY)
    user = sign_in_with_all_roles(charity.tenant)

    preview = submit(charity, user, max_rows=10)
    user.post(preview.context["form_url"], fields_of(preview) | {"confirmed": "yes"})
    job = ExportJob.objects.get()
    user.post(f"{EXPORTS}{job.id}/send_now/")
    local_worker.run(job)

    assert re.findall(r"S\d{3}", text_of(preview)) == charity.receive(job)


@pytest.mark.parametrize(("page", "rankings"), [(1, 2), (2, 2), (3, 3)])
def test_preview_ranks_the_contacts_once_for_its_counts_and_once_for_its_first_rows(
    partner, local_worker, monkeypatch, page, rankings
):
    monkeypatch.setattr(source, "MAX_INSPECTED_ROWS", 60)
    charity = Charity(partner, local_worker, MANY)
    user = sign_in_with_all_roles(charity.tenant)
    opened = submit(charity, user, max_rows=100, limit_by="-total")

    with capture_queries("api") as queries:
        preview = user.post(opened.context["form_url"], fields_of(opened) | {"page": page})

    assert re.findall(r"S\d{3}", text_of(preview)) == [f"S{n:03}" for n in range(25 * (page - 1), 25 * page)]
    assert len([query for query in queries if "WINDOW ranking" in query.text]) == rankings


@pytest.mark.parametrize("entrance", ["preview", "rounded count", "check"])
def test_ranking_may_take_longer_than_another_requests_statement(charity, monkeypatch, entrance):
    limits = set()

    def note_limit(statements):
        limits.update(execute("SHOW statement_timeout"))
        return source.read_statistics(statements)

    monkeypatch.setattr(review, "read_statistics", note_limit)

    if entrance == "check":
        post(charity, "exports/", destination_id=str(charity.destination.id), check=True)
    else:
        user = sign_in_with_all_roles(charity.tenant) if entrance == "preview" else charity.sign_in_as(OPERATORS)
        submit(charity, user, max_rows=2)

    assert limits == {(f"{review.MAX_PREVIEW_SECONDS}s",)}


def test_export_can_start_although_its_preview_takes_too_long(charity, monkeypatch):
    monkeypatch.setattr(review, "MAX_PREVIEW_SECONDS", 0.5)
    monkeypatch.setattr(review, "read_statistics", lambda _: execute("SELECT pg_sleep(10)"))
    user = sign_in_with_all_roles(charity.tenant)

    page = submit(charity, user, max_rows=2)
    user.post(page.context["form_url"], fields_of(page) | {"confirmed": "yes"})

    assert "There is no preview: the contacts could not be read in time." in text_of(page)
    assert ExportJob.objects.count() == 1


def test_check_that_takes_too_long_does_not_ask_for_a_retry(charity, monkeypatch):
    monkeypatch.setattr(review, "MAX_PREVIEW_SECONDS", 0.5)
    monkeypatch.setattr(review, "read_statistics", lambda _: execute("SELECT pg_sleep(10)"))

    response = post(charity, "exports/", destination_id=str(charity.destination.id), check=True)

    assert (response.status_code, list(response.json()["fields"])) == (400, ["check"])


def test_user_who_may_not_view_contacts_gets_an_audited_and_rounded_total(partner, local_worker):
    charity = Charity(partner, local_worker, MANY)
    charity.send(limit={"rows": 77})
    operator = charity.sign_in_as(OPERATORS)

    terms = {"sent_to": charity.destination.id, "sent_days": 30, "max_rows": 500, "limit_by": "-total"}
    page = text_of(submit(charity, operator, **terms))

    assert "Send about 220 rows" in page
    assert "223" not in page
    assert AuditEntry.objects.filter(detail__endswith="by Total, recent files").exists()


@pytest.mark.parametrize(
    ("first", "second", "asks"),
    [
        ({"max_rows": 2}, {"max_rows": 2}, True),
        ({"max_rows": 2}, {"max_rows": 3}, False),
        ({"sent_to": "other", "sent_days": 7}, {"sent_to": "other", "sent_days": 7, "name": "B"}, True),
        ({"sent_to": "other", "sent_days": 7}, {"sent_to": "other", "sent_days": 8}, False),
        ({"sent_to": "own", "sent_days": 7}, {"sent_to": "own", "sent_days": 7}, True),
        ({"sent_to": "own", "sent_days": 7}, {"sent_to": "own", "sent_days": 7, "name": "B"}, False),
    ],
)
def test_equal_terms_are_the_same_people_unless_they_exclude_each_other(charity, first, second, asks):
    operator = charity.sign_in_as(OPERATORS)
    ids = {"own": charity.destination.id, "other": charity.add_partner("Call centre").id}

    for terms in (first, second):
        values = {name: ids.get(value, value) for name, value in terms.items()}
        response = submit(charity, operator, confirmed="yes", **{"name": "A"} | values)

    assert response.status_code == (409 if asks else 302)


def test_run_again_keeps_the_terms(charity):
    job = charity.export(selection=charity.not_sent(days=7) | {"limit": {"rows": 2, "prefer": "total", "lowest": True}})
    operator = charity.sign_in_as(OPERATORS)

    shown = fields_of(operator.get(f"{EXPORTS}{job.id}/again/", follow=True))

    terms = [shown[name] for name in ("sent_to", "sent_days", "max_rows", "limit_by")]
    assert terms == [str(charity.destination.id), "7", "2", "-total"]
