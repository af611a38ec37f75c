"""A large incident delays no cancellation and hides nothing. These tests lower the limits; `make bench` does not."""

from collections.abc import Callable
from datetime import timedelta

import pytest

from exports.actions import bulk_action
from exports.admin.base.stale_forms import STALE_FORM
from exports.admin.exports.urls import export_url
from exports.models import BulkActionItem, Destination, Dismissal, ExportJob
from exports.queries.mailings import Mailing, find_other_exports
from exports.states import Status
from tests.support import situations, transitions
from tests.support import valid_histories as histories
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.console.query_plans import capture_queries, count_rows_handled
from tests.support.constants import ALIASES
from tests.support.deltas import DELTA_TERMS
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"


def plan(user: RoleClient, kind: str, *jobs: ExportJob) -> str:
    return str(user.post(f"{EXPORTS}many/?kind={kind}", {"job": [job.id for job in jobs]})["Location"])


def create_other_partner(partner: Destination) -> Destination:
    return DestinationFactory.create(tenant=partner.tenant, approved=True)


def test_cancellation_goes_before_the_rest_of_an_earlier_bulk_action(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(bulk_action, "BATCH_SIZE", 1)
    failed = ExportFactory.create_batch(3, destination=approved_destination, failed=True)
    submit_form(operator, plan(operator, "dismiss", *failed), reason="Outage")
    run_as("api", bulk_action.run_batch)
    queued = ExportFactory.create()
    neighbour = sign_in_as("Export operators", queued.tenant, username="nina")
    submit_form(neighbour, plan(neighbour, "cancel", queued))

    run_as("api", bulk_action.run_batch)

    assert (reload(queued).status, Dismissal.objects.count()) == (Status.CANCELED, 1)
    run_bulk_actions()
    assert Dismissal.objects.count() == 3


LATER_PROBLEMS: dict[str, Callable[[Destination], ExportJob]] = {
    "dispute": lambda partner: situations.save_no(situations.delivered(partner)),
    "disputed failure": lambda partner: situations.save_yes(situations.denied(partner)),
    "held file": lambda partner: situations.guard(histories.queued(partner)),
    "late cancellation": lambda partner: situations.report_mistake(situations.delivered(partner)),
    "sent twice": lambda partner: situations.deliver_replacement(situations.save_yes(situations.unknown(partner))),
    "unknown outcome": situations.unknown,
    "another partner's unknown outcome": lambda partner: situations.unknown(create_other_partner(partner)),
    "another partner's failure": lambda partner: histories.build_failed(create_other_partner(partner)),
}


@pytest.mark.parametrize("problem", LATER_PROBLEMS)
def test_later_problem_is_among_the_exports_that_need_attention(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch, problem: str
) -> None:
    monkeypatch.setattr("exports.admin.attention.MAX_UNDECIDED", 3)
    failed = ExportFactory.create_batch(4, destination=approved_destination, failed=True)
    later = LATER_PROBLEMS[problem](approved_destination)

    listed = set(list_export_ids(operator, ATTENTION))

    assert listed >= {str(failed[0].id), str(failed[1].id), str(later.id)}
    assert str(failed[2].id) not in listed


def test_dispute_stays_listed_after_many_reconciliations(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    for limit in ("MAX_RECENT_EVIDENCE", "MAX_RECENT_DECISIONS"):
        monkeypatch.setattr(f"exports.queries.attention.{limit}", 1)
    published_late = situations.denied(approved_destination)
    transitions.append_evidence(published_late, transitions.published(published_late))
    denied_later = situations.save_no(situations.delivered(approved_destination))

    situations.denied(DestinationFactory.create(approved=True))

    disputed = [item.subject_url for item in operator.get(ATTENTION).context["items"] if item.label == "Disputed"]
    assert disputed == [export_url(published_late.id), export_url(denied_later.id)]


def test_later_problems_get_rows_beside_failed_files_of_changes(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.attention.MAX_EXPORT_ROWS", 4)
    delivered = situations.delivered(approved_destination)
    ContractFactory.create(destination=approved_destination, terms=DELTA_TERMS, active=True)
    failed = ExportFactory.create_batch(5, destination=approved_destination, failed=True)
    other_partner = create_other_partner(approved_destination)
    later = [histories.build_failed(other_partner), situations.unknown(other_partner)]
    situations.save_no(delivered)

    page = operator.get(ATTENTION)

    rows = [item.subject_url for item in page.context["items"] if item.subject_url]
    assert rows == [export_url(job.id) for job in (delivered, failed[0], *later)]
    assert "The export list has 4 more." in text_of(page)


@pytest.mark.parametrize("problem", ["dispute", "held file", "late cancellation", "sent twice", "unknown outcome"])
def test_partners_take_turns_within_a_kind(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch, problem: str
) -> None:
    monkeypatch.setattr("exports.admin.attention.MAX_UNDECIDED", 2)
    create = LATER_PROBLEMS[problem]
    first, *_others = (create(approved_destination) for _ in range(3))
    later = create(create_other_partner(approved_destination))

    rows = [item.subject_url for item in operator.get(ATTENTION).context["items"] if item.subject_url]

    assert rows == [export_url(first.id), export_url(later.id)]


def test_form_for_several_passes_over_a_partners_failures_once(
    operator: RoleClient, approved_destination: Destination
) -> None:
    denied = [situations.denied(approved_destination) for _ in range(12)]

    def count_rows(*jobs: ExportJob) -> int:
        path = plan(operator, "replace", *jobs)
        with capture_queries("api") as queries:
            operator.get(path)
        (search,) = [query for query in queries if "is_same_mailing" in query.text]
        return count_rows_handled([search])

    # Each further export adds fewer rows than the partner has failures.
    assert count_rows(*denied) - count_rows(denied[0]) < (len(denied) - 1) * len(denied)


def test_mailings_that_are_searched_together_keep_their_own_partner_and_period(
    approved_destination: Destination,
) -> None:
    partner, other_partner = approved_destination, create_other_partner(approved_destination)
    old, recent, elsewhere = map(situations.delivered, (partner, partner, other_partner))
    transitions.backdate_authorization(old, timedelta(days=2).total_seconds())
    mailings = [
        Mailing(partner, None, {}),
        Mailing(other_partner, None, {}),
        Mailing(partner, None, {}, requested_at=old.created_at - timedelta(days=3)),
    ]

    found = run_as("api", find_other_exports, mailings)

    assert [[repeat.job for repeat in repeats] for repeats in found] == [[recent], [elsewhere], [recent, old]]


def test_export_that_ends_unknown_before_the_click_is_not_dismissed(
    operator: RoleClient, approved_destination: Destination
) -> None:
    sending = histories.delivering(approved_destination)
    path = plan(operator, "dismiss", histories.build_failed(approved_destination), sending)
    page = operator.get(path)
    assert "Dismiss 1 export Back" in text_of(page)
    transitions.finish(sending, Status.OUTCOME_UNKNOWN)

    shown = text_of(operator.post(path, fields_of(page) | {"reason": "Not needed"}, follow=True))
    run_bulk_actions()

    assert STALE_FORM in shown
    assert "Dismiss 2 exports Back" in shown
    assert not Dismissal.objects.exists()


@pytest.mark.parametrize("in_bulk", [False, True])
def test_yes_that_is_saved_before_the_click_is_not_dismissed(
    operator: RoleClient, approved_destination: Destination, *, in_bulk: bool
) -> None:
    job = situations.unknown(approved_destination)
    path = plan(operator, "dismiss", job) if in_bulk else export_url(job.id, "dismiss")
    old_tab = fields_of(operator.get(path))
    situations.save_yes(job)

    shown = text_of(operator.post(path, old_tab | {"reason": "Not needed"}, follow=True))
    run_bulk_actions()

    assert STALE_FORM in shown
    assert not Dismissal.objects.exists()


@pytest.mark.parametrize(
    ("create", "news"),
    [
        (situations.denied, situations.save_yes),
        (situations.denied, situations.save_acknowledgment),
        (situations.unknown, situations.save_yes),
        (situations.unknown, situations.mark_as_not_delivered),
    ],
)
def test_news_that_comes_while_a_dismissal_waits_is_not_dismissed(
    operator: RoleClient,
    approved_destination: Destination,
    create: Callable[[Destination], ExportJob],
    news: Callable[[ExportJob], ExportJob],
) -> None:
    unchanged, changed = histories.build_failed(approved_destination), create(approved_destination)
    submit_form(operator, plan(operator, "dismiss", unchanged, changed), reason="Not needed")
    news(changed)

    run_bulk_actions()

    assert BulkActionItem.objects.get(job=changed).outcome == bulk_action.RECORDS_CHANGED
    assert list_export_ids(operator, attention="yes") == [str(changed.id)]
