"""Each problem is reported once, to each tenant and for each partner that it concerns."""

import uuid
from collections import Counter
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

import pytest
from django.core import mail
from django.utils import timezone

from exports.actions.holds import PauseRequest, open_hold
from exports.choices import HoldCause
from exports.feed_kinds import FeedKind
from exports.files.safety import Check, Finding
from exports.models import Destination, DestinationContract, FeedEvent, Tenant
from exports.queue.holds import hold_destination, hold_for_review
from tests.support import situations
from tests.support.background import run_job
from tests.support.factories import (
    BackgroundJobFactory,
    ContactFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    ImportFactory,
    PrivacyNoticeFactory,
    SubscriptionFactory,
    TenantFactory,
)
from tests.support.privacy import suppress
from tests.support.rewinds import rewind_database
from tests.support.roles import run_as
from tests.support.stalls import ago
from tests.support.subscriptions import send_all
from tests.support.transitions import backdate_wake_up

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

HOUR = 3_600


def count_reports(kind: FeedKind, column: str) -> Counter[object]:
    for _ in range(2):
        run_job("exports.report_late")
    return Counter(FeedEvent.objects.filter(kind=kind).values_list(column, flat=True))


def test_problems_of_the_installation_go_to_every_active_tenant(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=7)
    tenants = TenantFactory.create_batch(2)
    TenantFactory.create(is_active=False)
    BackgroundJobFactory.create(name="backup", seconds_ago=28 * HOUR)
    rewind_database()

    for kind in (FeedKind.REWOUND, FeedKind.BACKUP_OVERDUE):
        assert count_reports(kind, "tenant") == {tenant.id: 1 for tenant in tenants}


def test_email_says_once_since_when_the_backup_is_overdue(tenant: Tenant, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, daily_backups=7)
    SubscriptionFactory.create(tenant=tenant, by_email=True)
    BackgroundJobFactory.create(name="backup", seconds_ago=28 * HOUR)

    run_job("exports.report_late")
    send_all()

    assert mail.outbox[0].body.count("Overdue since") == 1


def test_each_stalled_source_is_reported(tenant: Tenant) -> None:
    for target in ("contacts", "objections"):
        ImportFactory.create(tenant=tenant, target=target, stalled=True)

    assert count_reports(FeedKind.SOURCE_STALLED, "tenant") == {tenant.id: 2}


def test_expiring_key_is_reported_for_each_enabled_partner(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    partners = DestinationFactory.create_batch(2, tenant=tenant, approved=True)
    DestinationFactory.create(tenant=tenant, approved=True, is_enabled=False)
    DestinationContract.objects.update(is_encrypted=True)
    monkeypatch.setattr("exports.queries.attention.find_expiry", lambda _: datetime(2031, 5, 4, tzinfo=UTC))

    assert count_reports(FeedKind.KEY_EXPIRING, "destination") == {partner.id: 1 for partner in partners}


def test_notice_is_reported_once_it_has_failed_for_hours(tenant: Tenant) -> None:
    def add_notice(partner: Destination, **values: object) -> None:
        request = suppress(tenant, external_id=ContactFactory.create(tenant=tenant).external_id)
        defaults = {"problem": "Refused.", "created_at": ago(3 * HOUR)}
        PrivacyNoticeFactory.create(request=request, destination=partner, **defaults | values)

    failing, other = DestinationFactory.create_batch(2, tenant=tenant)
    add_notice(failing, created_at=ago(50 * HOUR))
    add_notice(other, problem="")
    add_notice(other, created_at=ago(HOUR))
    add_notice(other, closed_at=timezone.now())
    assert count_reports(FeedKind.NOTICE_UNSENT, "destination") == {failing.id: 1}

    add_notice(failing)
    assert count_reports(FeedKind.NOTICE_UNSENT, "destination") == {failing.id: 2}


def test_export_is_late_only_if_no_hold_explains_its_wait(tenant: Tenant) -> None:
    late, paused, resumed, guarded = (
        ExportFactory.create(destination=partner) for partner in DestinationFactory.create_batch(4, tenant=tenant)
    )
    for job in (late, paused, resumed, guarded):
        backdate_wake_up(job, seconds=660)
    backdate_wake_up(ExportFactory.create(destination=late.destination), seconds=300)
    HoldFactory.create(destination=late.destination, cause=HoldCause.FULL, ended=True)
    HoldFactory.create(tenant=TenantFactory.create(), ended=True)
    HoldFactory.create(destination=paused.destination)
    HoldFactory.create(destination=resumed.destination, ended=True)
    situations.guard(guarded)

    assert count_reports(FeedKind.WAITING, "job_id") == {late.id: 1}


def test_reported_dispute_does_not_hide_a_later_duplicate(approved_destination: Destination) -> None:
    job = situations.save_yes(situations.denied(approved_destination))
    assert count_reports(FeedKind.DISPUTED, "job_id") == {job.id: 1}

    situations.deliver_replacement(job)

    assert count_reports(FeedKind.SENT_TWICE, "job_id") == {job.id: 1}


def test_new_problems_and_proposals_emit_events_but_routine_holds_do_not(destination: Destination) -> None:
    job = ExportFactory.create(destination=destination)
    for reason in ("no route to host", "no route to host, still"):
        run_as("worker", hold_destination, destination.id, HoldCause.UNREACHABLE, reason, "worker:1")
    run_as("worker", hold_destination, destination.id, HoldCause.FULL, "full", "worker:1")
    run_as("worker", hold_for_review, job, [Finding(check=Check.NO_CONTACTS)], "worker:1")
    run_as(
        "api",
        open_hold,
        PauseRequest(id=uuid.uuid4(), created_by="user:ann", reason="lunch", destination_id=destination.id),
    )
    ContractFactory.create(destination=destination, reason="first")

    found = FeedEvent.objects.order_by("id").values_list("kind", "destination_id", "detail")
    assert list(found) == [
        (FeedKind.UNREACHABLE, destination.id, "no route to host"),
        (FeedKind.GUARDED, destination.id, "No contacts are selected."),
        (FeedKind.PROPOSED, destination.id, "first"),
    ]
    assert set(FeedEvent.objects.values_list("tenant_id", flat=True)) == {destination.tenant_id}
