"""Tests that the number of the console's queries does not grow with the organizations or partners."""

import re
from collections.abc import Callable
from datetime import timedelta
from typing import Any, NamedTuple

import pytest
from django.core.cache import cache
from django.urls import reverse
from django.utils import timezone
from pysequoia import Tsk

from exports.choices import HoldCause, ListKind, Operator
from exports.contacts import search
from exports.contracts.versions import forget_contracts
from exports.delivery.evidence import Acknowledged, Binding
from exports.files.safety import Check, Finding
from exports.models import Destination, ExportJob, Hold, PrivacyRequest, RequestKind, RunOutcome, Tenant
from exports.models.imports import StallCause
from exports.privacy.requests import record_request
from exports.privacy.subjects import Subject
from exports.queue.holds import hold_for_review, hold_for_sources, hold_uncollected
from exports.queue.problems import record_export_problem
from exports.states import FailureReason
from tests.support import situations, transitions
from tests.support.console.pages import sign_in_as, signed_in, text_of
from tests.support.console.query_plans import capture_queries
from tests.support.factories import (
    BackgroundJobFactory,
    ClientTokenFactory,
    ContactFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    ImportFactory,
    ListFactory,
    PrivacyNoticeFactory,
    ScheduleFactory,
    ScheduleRunFactory,
    SyncFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.privacy import OFFICER, suppress
from tests.support.roles import RoleClient, run_as
from tests.support.stalls import CREATE_WORK, ago

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

MANY = 3
"""More privacy requests than this would be shown as one item."""
LATE_SECONDS = 3_600
EXPIRING_KEY = str(Tsk.generate("files@partner.example", validity_seconds=86_400).extract_certificate())
PAGES = (
    "index",
    "attention",
    "attention_count",
    "health",
    "exports_exportjob_changelist",
    "exports_destination_changelist",
    "exports_schedule_changelist",
    "exports_hold_changelist",
    "exports_tenant_changelist",
    "exports_subscription_changelist",
    "imports",
    "audit_log",
)
OWNER = "a superuser"
ADMINISTRATOR = "an administrator"


def add_waiting_export(partner: Destination) -> ExportJob:
    job = ExportFactory.create(destination=partner)
    transitions.backdate_creation(job, LATE_SECONDS)
    return job


def add_paused_export(partner: Destination) -> None:
    HoldFactory.create(destination=partner, reason="Their server is moving.")
    add_waiting_export(partner)


def add_export_that_raises(partner: Destination) -> None:
    record_export_problem(add_waiting_export(partner), KeyError())


def add_takeover_that_raises(partner: Destination) -> None:
    job = ExportFactory.create(destination=partner, running=True)
    transitions.expire_lease(job, seconds=LATE_SECONDS)
    record_export_problem(job, IndexError())


def add_stuck_upload(partner: Destination) -> None:
    ExportFactory.create(destination=partner, delivering=True, lease_seconds=LATE_SECONDS)
    HoldFactory.create(destination=partner, cause=HoldCause.REFUSED, reason="Their disk is full.")


def add_guarded_export(partner: Destination) -> None:
    hold_for_review(ExportFactory.create(destination=partner), [Finding(check=Check.NO_CONTACTS)], "worker-1")


def add_uncollected_file(partner: Destination) -> None:
    job = ExportFactory.create(destination=partner)
    hold_uncollected(job, "contacts.csv", "worker-1")
    Hold.objects.filter(job_id=job.id).update(created_at=ago(LATE_SECONDS))


def add_wait_for_sources(partner: Destination) -> None:
    job = ExportFactory.create(destination=partner)
    hold_for_sources(job, "The CRM is being read.", "worker-1")
    Hold.objects.filter(job_id=job.id).update(created_at=ago(LATE_SECONDS))


def add_failure_with_list(partner: Destination) -> None:
    register = ListFactory.create(tenant=partner.tenant)
    condition = {"field": f":{ListKind.PHONE}", "operator": Operator.NOT_ON_LIST, "values": [register.name]}
    ContractFactory.create(destination=partner, active=True, terms={"filters": [condition]})
    ExportFactory.create(destination=partner, failed=True)


def add_failure_under_earlier_contract(partner: Destination) -> None:
    ExportFactory.create(destination=partner, failed=True, failure_reason=FailureReason.NOT_DELIVERED)
    ContractFactory.create(destination=partner, active=True)


def add_late_cancellation(partner: Destination) -> None:
    job = ExportFactory.create(destination=partner, completed=True)
    transitions.cancel(job)


def add_withdrawn_replacement(partner: Destination) -> None:
    failure = ExportFactory.create(destination=partner, failed=True)
    situations.delay(ExportFactory.create(original=failure))  # Otherwise, it would become late during the test.
    situations.cancel(failure)


def add_disputed_delivery(partner: Destination) -> None:
    job = ExportFactory.create(destination=partner, completed=True)
    transitions.append_evidence(job, Acknowledged(binding=Binding.ATTEMPT, accepted=False))


def add_missed_run(partner: Destination) -> None:
    schedule = ScheduleFactory.create(destination=partner, next_run_at=ago(-LATE_SECONDS))
    ScheduleRunFactory.create(schedule=schedule, outcome=RunOutcome.MISSED)


def add_import_behind_another(partner: Destination) -> None:
    ImportFactory.create(tenant=partner.tenant, status="Running", lease_expires_at=ago(-LATE_SECONDS))
    CREATE_WORK["imports"](partner, LATE_SECONDS)


def add_late_sync(partner: Destination) -> None:
    SyncFactory.create(tenant=partner.tenant, name="Late sync", next_run_at=ago(LATE_SECONDS))


def add_failed_sync(partner: Destination) -> None:
    sync = SyncFactory.create(tenant=partner.tenant)
    failure = {"source": "sync", "status": "Failed", "detail": "No route to host.", "finished_at": timezone.now()}
    ImportFactory.create(tenant=partner.tenant, sync=sync, name=sync.name, **failure)


def add_stalled_source(partner: Destination) -> None:
    stall = {"stalls_at": ago(LATE_SECONDS), "stall_cause": StallCause.NO_CHANGE}
    ImportFactory.create(tenant=partner.tenant, status="Completed", finished_at=ago(LATE_SECONDS), **stall)


def add_possible_match(partner: Destination, days_ago: int = 0) -> None:
    address: dict[str, Any] = {"street": "12 Mill Road", "postal_code": "06457"}
    family_name = "Baker" if days_ago else "Adler"
    ContactFactory.create(tenant=partner.tenant, given_name="Ann", family_name=family_name, **address)
    received_on = timezone.localdate() - timedelta(days=days_ago)
    request = PrivacyRequest(
        tenant=partner.tenant, kind=RequestKind.OBJECTION, received_on=received_on, created_by=OFFICER
    )
    run_as("api", record_request, request, Subject(name=f"A {family_name}", **address))


def add_notice(partner: Destination, problem: str = "") -> None:
    request = suppress(partner.tenant, external_id=str(ContactFactory.create(tenant=partner.tenant).external_id))
    account = partner.contracts.get().account
    PrivacyNoticeFactory.create(
        request=request, destination=partner, account=account, problem=problem, created_at=ago(LATE_SECONDS)
    )


class State(NamedTuple):
    """A function that puts a partner or its organization into a state, and what "Needs attention" then says."""

    create: Callable[[Destination], object]
    text: str
    reader: str = OWNER


def late(work: str) -> Callable[[Destination], object]:
    return lambda partner: CREATE_WORK[work](partner, LATE_SECONDS)


STATES = (
    State(lambda partner: ContractFactory.create(destination=partner), "needs approval"),
    State(
        lambda partner: ContractFactory.create(destination=partner, active=True, terms={"pgp_keys": EXPIRING_KEY}),
        "Ask the partner for a new key",
    ),
    State(lambda partner: ClientTokenFactory.create(client__tenants=[partner.tenant]), "Issue a new token"),
    State(add_waiting_export, "busy with other exports"),
    State(add_paused_export, "waiting. Their server is moving"),
    State(add_export_that_raises, "(KeyError)"),
    State(add_takeover_that_raises, "(IndexError)"),
    State(add_stuck_upload, "Upload stuck"),
    State(add_uncollected_file, "has not collected the previous file"),
    State(add_wait_for_sources, "The CRM is being read"),
    State(add_guarded_export, "No contacts"),
    State(lambda partner: ExportFactory.create(destination=partner, publish_timed_out=True), "connection broke"),
    State(add_failure_with_list, "The file could not be built"),
    State(add_failure_under_earlier_contract, "Sending ended before its result was recorded"),
    State(
        lambda partner: ExportFactory.create(destination=partner, reconciled_to_failed=True), "Marked as not delivered"
    ),
    State(lambda partner: situations.refuse_replacement(situations.unknown(partner)), "Reconcile the original"),
    State(add_late_cancellation, "Too late to cancel"),
    State(add_withdrawn_replacement, "This replacement can still send it"),
    State(add_disputed_delivery, "rejected the file"),
    State(late("schedules"), "Schedule late Partner No process"),
    State(add_missed_run, "to start an export to catch up", ADMINISTRATOR),
    State(late("bulk_actions"), "Bulk action late"),
    State(late("connection_tests"), "Test late"),
    State(add_import_behind_another, "An earlier import must finish first"),
    State(add_late_sync, "Not synced Late sync"),
    State(add_failed_sync, "No route to host"),
    State(add_stalled_source, "Source stalled"),
    State(lambda partner: ImportFactory.create(tenant=partner.tenant), "Import waiting"),
    State(late("privacy_requests"), "Request late"),
    State(add_possible_match, "Same person?"),
    State(lambda partner: add_possible_match(partner, days_ago=40), "and is not finished"),
    State(add_notice, "Notice not sent Partner No process"),
    State(lambda partner: add_notice(partner, "It has no address."), "Add an address", ADMINISTRATOR),
    State(late("expired_files"), "File not deleted"),
    State(late("notifications"), "Notification not sent"),
    State(
        lambda partner: BackgroundJobFactory.create(name=f"poll:{partner.id}", problem="OSError", succeeded_at=None),
        "(OSError)",
    ),
)


def add_organization() -> None:
    """Add an organization with a healthy partner, and one in each of STATES."""
    tenant = TenantFactory.create(contacts=1)
    UserFactory.create(tenants=[tenant], role="Export operators")
    # The overview saves a query if one of the first partners by name has had a delivery, and other names are random.
    healthy = DestinationFactory.create(tenant=tenant, name=f"Active partner of {tenant.name}", approved=True)
    ExportFactory.create(destination=healthy, completed=True)
    for state in STATES:
        state.create(DestinationFactory.create(tenant=tenant, approved=True))


def sign_in() -> dict[str, RoleClient]:
    set_heartbeats(*ALL_COMPONENTS)
    return {
        OWNER: signed_in(UserFactory.create(is_superuser=True)),
        ADMINISTRATOR: sign_in_as("Export administrators", *Tenant.objects.all()),
    }


def count_queries() -> dict[tuple[str, str, str], int]:
    """Return the number of queries by page, reader and state of the caches."""
    counts = {}
    for reader, web_client in sign_in().items():
        web_client.get(reverse("admin:health"))  # A session's first request also records the session.
        for page in PAGES:
            forget_contracts()
            search._counts.clear()
            cache.clear()
            for caches in ("cold", "warm"):
                with capture_queries("api", "reconciliation") as queries:
                    assert web_client.get(reverse(f"admin:{page}")).status_code == 200
                counts[page, reader, caches] = len(queries)
    return counts


def read_attention(web_client: RoleClient) -> str:
    """Return the text of "Needs attention", with "Partner" for the name of every partner."""
    names = "|".join(Destination.objects.values_list("name", flat=True))
    return re.sub(names, "Partner", text_of(web_client.get(reverse("admin:attention"))))


def test_queries_do_not_grow_with_organizations_or_partners(monkeypatch: pytest.MonkeyPatch) -> None:
    # Otherwise, the overview would advise on other kinds of export once the organizations take turns.
    monkeypatch.setattr("exports.admin.overview.MAX_ITEMS", MANY * len(STATES))
    monkeypatch.setattr("exports.admin.attention.MAX_EXPORT_ROWS", MANY * len(STATES))
    add_organization()
    with_one = count_queries()
    for _ in range(MANY - 1):
        add_organization()

    with_many = count_queries()

    pages = {reader: read_attention(web_client) for reader, web_client in sign_in().items()}
    for state in STATES:
        assert pages[state.reader].count(state.text) == MANY, state.text
    assert with_many == with_one
