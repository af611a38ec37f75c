"""A worker has returned its lease, and recovery has not run yet. Nothing calls that a crash, or settled."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from typing import Any
from unittest.mock import patch

import pytest
from django.core import mail
from django.db.models import F
from django.test import override_settings

from config.dev.partner import PartnerAccount
from exports.admin.exports.urls import export_url
from exports.conf import get_settings
from exports.contacts.store import save_contacts
from exports.errors import BuildInterruptedError, NewerDataError
from exports.models import BackgroundJob, ExportAttemptEvent, ExportJob, FileName, Hold
from exports.notifications.subscribe import update_defaults
from exports.states import Status
from exports.worker import rechecks
from tests.support.background import run_job
from tests.support.console.banners import fetch_banner
from tests.support.console.pages import find_suggested, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text
from tests.support.factories import ContractFactory, HoldFactory, RecipientFactory, UserFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.lists import not_on
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.privacy import suppress
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.subscriptions import send_all
from tests.support.transitions import backdate_wake_up, cancel
from tests.support.waiting import lock_contacts, lock_export_row, wait_until
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"
RECOVERY = "reconciliation.recover"
OPERATORS = "Export operators"
HOUR = timedelta(hours=1)
WAITING = "Waiting to start"

Cause = Callable[[LetterShop], ExportJob]


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker, settings: Any) -> LetterShop:
    settings.HAS_MAIL_SERVER = True
    settings.EXPORTS = replace(settings.EXPORTS, metrics_token="prometheus")
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, filters=[{"field": "email", "operator": "not_empty"}])
    send_all()
    UserFactory.create(tenants=[shop.tenant], role=OPERATORS, email="olga@example.org")
    UserFactory.create(tenants=[shop.tenant], role="Export administrators", email="alice@example.org")
    run_as("worker", update_defaults)
    run_job(RECOVERY)
    return shop


def change_contract(shop: LetterShop, **terms: Any) -> None:
    ContractFactory.create(destination=shop.destination, account=shop.account, active=True, terms=terms)


def fail_a_safety_check(shop: LetterShop) -> ExportJob:
    delete(shop.tenant, "ann", "bob")
    return shop.export()


def find_the_server_down(shop: LetterShop) -> ExportJob:
    change_contract(shop, port=9)
    return shop.export()


def find_the_last_file_uncollected(shop: LetterShop) -> ExportJob:
    change_contract(shop, file_name="c.csv")
    (shop.account.directory / "c.csv").touch()
    return shop.export()


def after_the_build(change: Callable[[LetterShop], object]) -> Cause:
    def export(shop: LetterShop) -> ExportJob:
        job = shop.start_export()
        with paused_at("build.after") as pause:
            attempt = shop.worker.start(job)
            pause.wait()
            change(shop)
        attempt.result(timeout=30)
        return job

    return export


def change_a_list(shop: LetterShop) -> ExportJob:
    def add_entry(address: str) -> None:
        import_text(shop.tenant, f"email\n{address}\n", "--list=Bounces", "--confirm", command="import_list")

    RoleClient().post(
        "/api/v1/lists/", {"name": "Bounces", "kind": "email"}, "application/json", headers=shop.crm.headers
    )
    add_entry("cy@example.org")
    change_contract(shop, filters=[not_on("Bounces", "email")])
    return after_the_build(lambda _shop: add_entry("ann@example.org"))(shop)


def find_an_overlap(shop: LetterShop) -> ExportJob:
    terms = {"file_name": "c.csv", "if_name_taken": "overwrite", "overwrite_agreement": "T-1", "may_read": True}
    change_contract(shop, **terms)
    RecipientFactory.create(account=shop.account, tenant=shop.tenant, terms=terms)
    with patch("exports.transports.remote.readiness.was_approved_untested", return_value=True):
        return shop.export()


def shut_down(shop: LetterShop) -> ExportJob:
    job = shop.start_export()
    with override_settings(EXPORTS=replace(get_settings(), drain_seconds=0.3)), lock_contacts():
        attempt = shop.worker.start(job)
        wait_until(lambda: reload(job).status == Status.RUNNING)
        shop.worker.drain.begin()
        attempt.result(timeout=30)
    return job


def interrupt_the_build(error: Exception) -> Cause:
    def export(shop: LetterShop) -> ExportJob:
        with patch("exports.worker.preparing.build", side_effect=error):
            return shop.export()

    return export


CAUSES = {
    "unreachable": (find_the_server_down, "On hold: we cannot connect to their server"),
    "uncollected": (find_the_last_file_uncollected, "On hold"),
    "frozen": (after_the_build(lambda _shop: HoldFactory.create(frozen=True)), "On hold"),
    "new contract": (after_the_build(lambda shop: change_contract(shop, file_name="c.csv")), WAITING),
    "overlapping contract": (find_an_overlap, "On hold"),
    "changed list": (change_a_list, WAITING),
    "shutdown": (shut_down, WAITING),
    "lost reservation": (after_the_build(lambda _shop: FileName.objects.all().delete()), WAITING),
    "objection": (after_the_build(lambda shop: suppress(shop.tenant, external_id="ann")), WAITING),
    "deleted contact": (after_the_build(lambda shop: delete(shop.tenant, "ann")), WAITING),
    "changed contact": (after_the_build(lambda shop: save_contacts(shop.tenant.id, {"ann": {"email": ""}})), WAITING),
    "busy database": (interrupt_the_build(BuildInterruptedError()), WAITING),
    "newer data": (interrupt_the_build(NewerDataError("selection")), WAITING),
    "safety check": (fail_a_safety_check, "Held by a safety check"),
}


def backdate_attempt(job: ExportJob) -> None:
    backdate_wake_up(job, seconds=2 * HOUR.total_seconds())
    ExportAttemptEvent.objects.update(recorded_at=F("recorded_at") - HOUR)


def read_emails() -> dict[str, str]:
    send_all()
    return {message.to[0].partition("@")[0]: str(message.body) for message in mail.outbox}


@pytest.mark.parametrize(("cause", "heading"), CAUSES.values(), ids=CAUSES)
def test_returned_lease_raises_no_alarm_even_after_a_long_build(shop: LetterShop, cause: Cause, heading: str) -> None:
    job = cause(shop)
    backdate_attempt(job)
    set_heartbeats(*ALL_COMPONENTS)

    operator = shop.sign_in_as(OPERATORS)
    metrics = RoleClient().get("/metrics", headers={"Authorization": "Bearer prometheus"}).text
    assert reload(job).status == Status.RUNNING
    assert fetch_banner(operator, job).partition(" | ")[0] == heading
    assert "Not recovered" not in text_of(operator.get(ATTENTION))
    assert "exports_expired_leases 0.0" in metrics
    assert 'work="recovery"' not in metrics
    send_all()
    assert not [message for message in mail.outbox if "no longer needs attention" in message.body]


def test_operator_is_asked_to_review_a_hold_at_once(shop: LetterShop) -> None:
    job = fail_a_safety_check(shop)

    emails = read_emails()

    operator = shop.sign_in_as(OPERATORS)
    assert "Review the check" in emails["olga"]
    assert "No contacts are selected" in emails["alice"]
    for page in (export_url(job.id), ATTENTION):
        assert list(find_suggested(operator.get(page))) == ["Review"]


def test_email_counts_an_export_once_although_its_hold_has_changed(shop: LetterShop) -> None:
    change_contract(shop, max_contacts=1)
    fail_a_safety_check(shop)
    save_contacts(shop.tenant.id, ANN_AND_BOB)
    run_as("worker", rechecks.run)

    assert Hold.objects.count() == 2
    assert "1 export to Letter shop" in read_emails()["olga"]


def test_operator_is_not_asked_about_a_held_export_that_was_cancelled(shop: LetterShop) -> None:
    cancel(reload(fail_a_safety_check(shop)))

    assert list(read_emails()) == ["alice"]


def test_health_page_does_not_call_a_held_export_interrupted(shop: LetterShop) -> None:
    fail_a_safety_check(shop)

    run_job(RECOVERY)

    assert "Took over" not in text_of(shop.sign_in_as("Export administrators").get("/admin/health/"))


@pytest.mark.parametrize("cause", [fail_a_safety_check, find_the_server_down])
def test_returned_lease_is_reported_if_recovery_has_stopped(shop: LetterShop, cause: Cause) -> None:
    backdate_attempt(cause(shop))
    Hold.objects.update(created_at=F("created_at") - HOUR)
    BackgroundJob.objects.update(succeeded_at=F("succeeded_at") - HOUR)

    assert "Not recovered" in text_of(shop.sign_in_as(OPERATORS).get(ATTENTION))


def test_returned_lease_is_reported_if_recovery_passes_it_over(shop: LetterShop) -> None:
    job = find_the_server_down(shop)
    backdate_attempt(job)

    with lock_export_row(job):
        run_job(RECOVERY)

    assert "Not recovered" in text_of(shop.sign_in_as(OPERATORS).get(ATTENTION))
