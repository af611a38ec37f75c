"""Nobody sends a mailing a second time from the console without being asked, and no other mailing is dropped."""

import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from typing import Any

import pytest
from django.db import connection, connections
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.access import APPROVERS
from exports.admin.base.forms import CHANGE
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Acknowledged, Binding, PartnerStatement
from exports.files.safety import Check, Finding
from exports.files.selections import build_selection, save_selection
from exports.models import Destination, ExportJob, Hold, RewindScan, Tenant
from exports.queries.mailings import MAX_REPEATS
from exports.queue.holds import hold_for_review
from exports.states import Status
from tests.support import transitions
from tests.support import valid_histories as histories
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    REPLACEMENT_ANSWERS,
    fields_of,
    find_suggested,
    get_choices,
    markup_of,
    run_bulk_actions,
    sign_in_as,
    sign_in_with_all_roles,
    start_export,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.database.sessions import session
from tests.support.factories import (
    ContactFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    Recipient,
    RecipientFactory,
)
from tests.support.queries import reload
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient, run_as
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
CONFIRMED = {"confirmed": "yes"} | EVERYONE
TICKED = CONFIRMED | {"send_again": "on"}


def send_queued(operator: RoleClient, local_worker: LocalWorker) -> None:
    for job in ExportJob.objects.filter(status=Status.QUEUED):
        operator.post(export_url(job.id, "send_now"))
        local_worker.run(job)


@pytest.mark.usefixtures("check_invariants")
def test_failure_that_was_started_anew_is_not_sent_again(recipient: Recipient, local_worker: LocalWorker) -> None:
    omar = sign_in_as("Export operators", recipient.tenant, username="omar")
    ruth = sign_in_as(APPROVERS, recipient.tenant)
    failed = ExportFactory.create(destination=recipient.destination, failed=True, name="Winter magazine")
    stale_tab = fields_of(ruth.get(export_url(failed.id, "replace")))
    later_url = submit_form(omar, START, name="winter  Magazine", **CONFIRMED)["Location"]
    send_queued(omar, local_worker)

    refused = ruth.post(export_url(failed.id, "replace"), stale_tab | {"reason": "fixed"})
    send_queued(omar, local_worker)

    assert len(recipient.list_files()) == 1
    assert (refused.status_code, fields_of(refused)["reason"]) == (409, "fixed")
    assert "already has this mailing" in text_of(refused)
    for page in (refused, omar.get("/admin/attention/")):
        assert find_suggested(page) == {"Open omar's export": later_url}
    omar.post(export_url(failed.id, "dismiss"), fields_of(omar.get(export_url(failed.id)), "dismiss-form"))
    assert find_suggested(omar.get("/admin/attention/")) == {}

    ruth.post(export_url(failed.id, "replace"), fields_of(refused) | TICKED)  # She has not seen the dismissal.
    send_queued(omar, local_worker)
    assert len(recipient.list_files()) == 1

    submit_form(ruth, export_url(failed.id, "replace"), reason="fixed", **TICKED)
    send_queued(omar, local_worker)
    assert len(recipient.list_files()) == 2


@pytest.mark.usefixtures("check_invariants")
def test_failed_campaign_is_replaced_although_another_went_to_the_same_people(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    omar = sign_in_as("Export operators", recipient.tenant)
    magazine = ExportFactory.create(destination=recipient.destination, failed=True, name="Winter magazine")
    start_export(omar, name="Raffle tickets")
    send_queued(omar, local_worker)
    url = export_url(magazine.id, "replace")

    page = omar.get(export_url(magazine.id))
    assert find_suggested(page) == find_suggested(omar.get("/admin/attention/")) == {"Replace": url}
    refused = submit_form(omar, url, reason="fixed")
    assert (refused.status_code, find_suggested(refused)) == (409, {})
    for text in (text_of(page), text_of(refused)):
        assert "“Raffle tickets” has the same selection as “Winter magazine”." in text
        assert "this mailing" not in text.lower()

    omar.post(url, fields_of(refused) | TICKED)
    send_queued(omar, local_worker)
    assert len(recipient.list_files()) == 2


@pytest.mark.soak_except("name", "code")
@pytest.mark.parametrize(
    "difference",
    [
        pytest.param({"name": "Raffle", "completed": True}, id="name"),
        pytest.param({"name": ""}, id="blank"),
        pytest.param({"name": "Raffle", "unknown": True}, id="unknown"),
        pytest.param({"column_values": {"Campaign": "May"}}, id="code"),
    ],
)
def test_only_the_same_mailing_makes_up_for_a_failure(
    difference: dict[str, Any], operator: RoleClient, tenant: Tenant
) -> None:
    terms = {"columns": ["email", {"header": "Campaign", "format": "per_export"}]}
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms=terms)
    magazine = {"destination": partner, "name": "Magazine", "column_values": {"Campaign": "April"}}
    failed = ExportFactory.create(**magazine, failed=True)
    ExportFactory.create(**magazine | difference)

    page = operator.get(export_url(failed.id))
    assert list(find_suggested(page)) == ["Replace"]
    assert b"dismiss-form" not in page.content

    again = ExportFactory.create(**magazine)
    assert list(find_suggested(operator.get(export_url(failed.id))).values()) == [export_url(again.id)]


def test_other_campaigns_do_not_hide_the_same_mailing(operator: RoleClient, approved_destination: Destination) -> None:
    ExportFactory.create(destination=approved_destination, completed=True, name="Magazine")
    ExportFactory.create_batch(MAX_REPEATS, destination=approved_destination, name="Raffle")

    assert "already has this mailing" in text_of(submit_form(operator, START, name="Magazine", **CONFIRMED))


def test_export_that_is_run_again_under_another_name_is_settled(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, name="Magzine")
    transitions.cancel(job)
    url = operator.get(export_url(job.id, "again"))["Location"]
    page = operator.get(url)
    assert "takes the place of the export that was not delivered, even under a new name" in text_of(page)
    stale_tab = fields_of(page)

    submit_form(operator, url, name="Magazine", **CONFIRMED)

    assert find_suggested(operator.get(export_url(job.id))) == {}
    assert operator.post(url, stale_tab | CONFIRMED)["Location"] == export_url(job.id)


def test_new_export_asks_on_submission_and_keeps_the_input(
    operator: RoleClient, approved_destination: Destination
) -> None:
    ExportFactory.create(destination=approved_destination, completed=True, name="Magazine")
    page = operator.get(START)
    assert "Start the export" in text_of(page)
    assert b"notice amber" not in page.content
    entered = fields_of(page) | {"name": "Raffle"} | EVERYONE

    question = operator.post(START, entered | CONFIRMED)
    assert "“Magazine” has the same selection as “Raffle”." in text_of(question)
    assert fields_of(operator.post(START, fields_of(question) | {CHANGE: "yes"})) == entered
    assert ExportJob.objects.count() == 1

    started = operator.post(START, fields_of(question) | {"send_again": "on"})
    assert operator.get(started["Location"]).context["history"].name == "Raffle"


def count_waiting_sessions() -> int:
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM pg_locks WHERE NOT granted")
        return int(cursor.fetchone()[0])


@pytest.mark.parametrize("second_page", ["start", "replace"])
def test_simultaneous_submissions_create_one_export(second_page: str, approved_destination: Destination) -> None:
    failed = histories.build_failed(approved_destination)
    urls = [START, START if second_page == "start" else export_url(failed.id, "replace")]
    operators = [sign_in_as("Export operators", failed.tenant) for _ in urls]

    def submit(operator: RoleClient, url: str) -> int:
        try:
            with connections["api"].cursor() as cursor:
                cursor.execute("SET lock_timeout = 0")  # The first must wait for the second, however slow that is.
            return int(submit_form(operator, url, reason="fixed", **CONFIRMED).status_code)
        finally:
            connections.close_all()

    with ThreadPoolExecutor() as pool, session("default") as gate:
        # Without a lock of their own, both would pass the check, and then wait here to write.
        gate.execute("BEGIN; LOCK outbox IN SHARE MODE")
        statuses = pool.map(submit, operators, urls)
        wait_until(lambda: count_waiting_sessions() == 2)
        gate.execute("ROLLBACK")

        assert sorted(statuses) == [302, 409]
    assert ExportJob.objects.filter(status=Status.QUEUED).count() == 1


def test_form_finds_a_repeat_beyond_the_exports_that_a_list_compares(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.queries.mailings.MAX_COMPARISONS", 1)
    failed = histories.build_failed(approved_destination)
    histories.completed(approved_destination)
    selection = build_selection(failed.tenant_id, uuid.uuid4(), [], ["a"]).selection
    save_selection(selection)
    ExportFactory.create(destination=approved_destination, completed=True, selection_id=selection.id)

    url = find_suggested(operator.get(EXPORTS))["Replace"]

    assert submit_form(operator, url, reason="fixed").status_code == 409


def test_delta_repeats_nothing(operator: RoleClient, tenant: Tenant) -> None:
    partner = DestinationFactory.create(
        tenant=tenant, approved=True, terms={"only_changes": True, "key_column": "external_id"}
    )
    failed = histories.build_failed(partner)

    assert [submit_form(operator, START, name=name, **CONFIRMED).status_code for name in ("Monday", "Tuesday")] == [
        302,
        302,
    ]
    assert list(find_suggested(operator.get(export_url(failed.id)))) == ["Open olga's export"]


@pytest.mark.parametrize(
    ("terms", "campaign", "expected"),
    [
        ({}, "May", "It has another value for “Campaign”"),
        (
            {"filters": [{"field": "birthday", "operator": "within_days", "values": ["7"]}]},
            "April",
            "depends on the date",
        ),
    ],
)
def test_failure_says_when_a_later_file_does_not_make_up_for_it(
    terms: dict[str, Any], campaign: str, expected: str, operator: RoleClient, tenant: Tenant
) -> None:
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms=terms)
    failed = ExportFactory.create(destination=partner, failed=True, column_values={"Campaign": "April"})
    ExportFactory.create(destination=partner, completed=True, column_values={"Campaign": campaign})

    text = text_of(operator.get(export_url(failed.id)))

    assert expected in text
    assert "already has" not in text


def test_changing_the_partner_checks_the_new_partner(operator: RoleClient, approved_destination: Destination) -> None:
    terms = {"filters": [{"field": "city", "operator": "is", "values": ["Ulm"]}]}
    other = DestinationFactory.create(tenant=approved_destination.tenant, approved=True, terms=terms)
    job = histories.queued(approved_destination)
    url = export_url(job.id, "terms")
    review = submit_form(operator, url, destination=other.id, reason="wrong partner")
    assert f"selected. Only in the contract with {other.name}: City is Ulm." in text_of(review)
    edited = operator.post(url, fields_of(review) | {CHANGE: "yes"})
    assert get_choices(edited, "destination") == ["", str(other.id)]
    histories.queued(other)

    refused = operator.post(url, fields_of(review) | CONFIRMED)
    assert (refused.status_code, reload(job).version) == (409, 1)

    operator.post(url, fields_of(refused) | TICKED)
    assert reload(job).destination_id == other.id


def test_releasing_a_hold_checks_the_mailing(operator: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination, name="Weekly mailing")
    run_as("worker", hold_for_review, job, [Finding(check=Check.UNFILLED_LIST, field="Robinson")], "worker-1")
    url = find_suggested(operator.get("/admin/attention/"))["Review"]
    review = operator.get(url)
    assert review.context["title"] == f"Release “Weekly mailing” to {approved_destination.name}"
    assert b'href="/admin/lists/">Check the lists' in review.content
    histories.completed(approved_destination)

    refused = operator.post(url, fields_of(review) | {"reason": "expected"})
    assert (refused.status_code, Hold.objects.get().ended_at) == (409, None)

    operator.post(url, fields_of(refused) | TICKED)
    assert Hold.objects.get().ended_by == "user:olga"


def test_bulk_replacement_sends_a_mailing_once(operator: RoleClient, approved_destination: Destination) -> None:
    ExportFactory.create_batch(3, destination=approved_destination, failed=True)
    plan = operator.post(f"{EXPORTS}many/?kind=replace&matching=yes")["Location"]
    expected = "2 Skipped, because another export has the same selection"
    assert "Send 1 replacement Back" in text_of(operator.get(plan))

    submit_form(operator, plan, reason="fixed")
    run_bulk_actions()

    assert expected in text_of(operator.get(plan))
    assert ExportJob.objects.filter(status=Status.QUEUED).count() == 1


def test_new_export_previews_the_name_and_rows_that_are_sent(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    terms = {"file_name": "list_{nnn}.csv", "one_row_per": {"field": "city"}, "columns": ["external_id"]}
    recipient = RecipientFactory.create(account=partner, terms=terms)
    ContactFactory.create_batch(3, tenant=recipient.tenant, city="Ulm")
    local_worker.run(histories.queued(recipient.destination))
    operator = sign_in_as("Export operators", recipient.tenant)
    page = submit_form(operator, START, **EVERYONE)

    start_export(operator)
    send_queued(operator, local_worker)

    _header, *rows = (recipient.inbox / "list_002.csv").read_text().splitlines()
    assert "Preview · list_002.csv" in text_of(page)
    assert f"Send {len(rows)} row" in text_of(page)


def test_failed_export_is_a_repeat_while_the_partner_reports_its_file(
    operator: RoleClient, approved_destination: Destination
) -> None:
    disputed = histories.reconciled(approved_destination)

    transitions.append_evidence(
        disputed, PartnerStatement(received=True, reference="T-1", observed_by="user:rita", observed_at=timezone.now())
    )
    refused = submit_form(operator, START, **CONFIRMED)
    assert refused.status_code == 409
    assert "may already have this mailing" in text_of(refused)

    transitions.append_evidence(
        disputed, PartnerStatement(received=False, reference="T-2", observed_by="user:rita", observed_at=timezone.now())
    )
    question = text_of(submit_form(operator, START, **CONFIRMED))
    assert "may already have this mailing" not in question
    assert "was marked as not delivered" in question


@pytest.mark.soak_except("start")
@pytest.mark.parametrize("page", ["start", "replace"])
def test_late_acknowledgment_stops_a_stale_tab(page: str, approved_destination: Destination) -> None:
    job = histories.reconciled(approved_destination)
    user = sign_in_as("Export operators" if page == "start" else APPROVERS, job.tenant)
    url = START if page == "start" else export_url(job.id, page)
    stale_tab = fields_of(user.get(url))
    transitions.append_evidence(job, Acknowledged(binding=Binding.ATTEMPT, name="file.ack"))

    refused = user.post(url, stale_tab | REPLACEMENT_ANSWERS | CONFIRMED)

    assert (refused.status_code, ExportJob.objects.count()) == (409, 1)
    assert find_suggested(refused) == {"Open the disputed export": export_url(job.id)}
    assert user.post(url, fields_of(refused) | TICKED).status_code == 302


def test_warning_claims_no_more_than_is_known(operator: RoleClient, approved_destination: Destination) -> None:
    submit_form(operator, START, not_before=f"{timezone.now() + timedelta(days=30):%Y-%m-%dT%H:%M}", **CONFIRMED)
    assert "is planned for" in text_of(submit_form(operator, START, **CONFIRMED))

    job = ExportFactory.create(destination=approved_destination, completed=True)
    ContractFactory.create(destination=approved_destination, active=True, terms={"max_running": 7})
    assert "already has this mailing" in text_of(submit_form(operator, START, **CONFIRMED))

    transitions.append_evidence(job, Acknowledged(binding=Binding.ATTEMPT, name="file.err", accepted=False))
    assert "may already have this mailing" in text_of(submit_form(operator, START, **CONFIRMED))

    ContractFactory.create(destination=approved_destination, active=True, terms={"columns": ["email"]})
    assert "The contract has changed since" in text_of(submit_form(operator, START, **CONFIRMED))


def test_new_export_warns_about_empty_rows_first(tenant: Tenant) -> None:
    DestinationFactory.create(tenant=tenant, approved=True, terms={"columns": ["email"]})
    ContactFactory.create(tenant=tenant)
    ContactFactory.create(tenant=tenant, email="")

    text = text_of(sign_in_with_all_roles(tenant).get(START))

    assert text.count("would be empty") == 1
    assert text.index("would be empty") < text.index("From contacts to rows")


LOST_FILES = "may have files that are missing from our records"


def test_new_export_names_the_files_whose_exports_a_restore_has_lost(operator: RoleClient, tenant: Tenant) -> None:
    keeps_files, collects_files = DestinationFactory.create_batch(2, tenant=tenant, approved=True)
    rewind = rewind_database()
    RewindScan.objects.update_or_create(rewind=rewind, destination=keeps_files, defaults={"files": ["lost.csv"]})
    added_later = DestinationFactory.create(tenant=tenant, approved=True)

    page = operator.get(f"{START}?destination={keeps_files.id}")
    assert "Found at the partner: lost.csv" in text_of(page)
    assert 'class="secondary dangerous" name="confirmed"' in markup_of(page)

    text = text_of(operator.get(f"{START}?destination={collects_files.id}"))
    assert LOST_FILES in text
    assert "lost.csv" not in text
    assert LOST_FILES not in text_of(operator.get(f"{START}?destination={added_later.id}"))


def test_warning_about_a_restore_lasts_a_day_and_until_the_next_delivery(
    operator: RoleClient, tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    served, idle = DestinationFactory.create_batch(2, tenant=tenant, approved=True)
    rewind = rewind_database()
    Hold.objects.filter(id=rewind.hold_id).update(ended_at=timezone.now(), ended_by="user:ada")
    ExportFactory.create(destination=served, completed=True)
    assert LOST_FILES in text_of(operator.get(f"{START}?destination={served.id}"))

    monkeypatch.setattr("exports.queries.rewinds.RECENT", timedelta(0))

    assert LOST_FILES not in text_of(operator.get(f"{START}?destination={served.id}"))
    assert LOST_FILES in text_of(operator.get(f"{START}?destination={idle.id}"))
