"""The guided scenarios under "Try it". Each brings a real export into a situation, and opens its page with a hint."""

import hashlib
import socket
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final, NamedTuple
from uuid import uuid4

from celery import current_app
from django.conf import settings
from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.views.decorators.http import require_POST
from redis import Redis

from config.dev.demo import partners
from config.dev.demo.apps import get_demo_directory
from config.dev.demo.crashes import Crash, plan_crash
from config.dev.demo.seed import ACTOR, change_columns
from exports.access import actor_name
from exports.actions.create_export import Created, create_export
from exports.admin.base.access import may, require_permission, tenant_scope
from exports.admin.exports.urls import export_url
from exports.background.broker import EXPORTS_QUEUE
from exports.errors import ExportError
from exports.files.campaign_terms import NotSentRecently, RowLimit
from exports.files.selections import build_selection
from exports.models import Destination, ExportJob, Link
from exports.states import FailureReason, Status
from reconciliation.actions import Decision, DecisionResult, count_evidence, reconcile_outcome

TIMEOUT_SECONDS: Final = 20
POLL_SECONDS: Final = 0.1


class ScenarioError(ExportError):
    """A scenario could not be set up."""


class Situation(NamedTuple):
    job: ExportJob
    hint: str
    page: str = "change"


def set_up_cancel(partner: Destination, actor: str) -> Situation:
    job = _start(partner, actor, not_before=timezone.now() + timedelta(minutes=10))
    return Situation(job, "This export is due in ten minutes. Click Cancel.")


def set_up_stop(partner: Destination, actor: str) -> Situation:
    job = _run_until(Status.RUNNING, partner, actor)
    return Situation(job, "This partner's server is slow, so you have about 20 seconds to cancel the export.", "cancel")


def set_up_late_cancel(partner: Destination, actor: str) -> Situation:
    job = _run_until(Status.COMPLETED, partner, actor)
    hint = "This export was faster than you. Click “Record the mistake” to see what is left to do."
    return Situation(job, hint, "cancel")


def set_up_download(partner: Destination, actor: str) -> Situation:
    recently = NotSentRecently(partners=(partner.id,), days=1)
    built = build_selection(partner.tenant_id, uuid4(), (), None, not_sent_recently=recently, limit=RowLimit(rows=25))
    job = _run_until(Status.COMPLETED, partner, actor, selection=built.selection)
    hint = (
        "This print shop has no server. Click Download, as if to pass the file on through its upload form. "
        "If you try this again, the appeal goes to other households."
    )
    return Situation(job, hint)


def set_up_link(partner: Destination, actor: str) -> Situation:
    job = _start(partner, actor)
    mailed = Link.objects.filter(job=job, mailed_at__isnull=False)
    _wait_until(mailed.exists, f"The link to {partner} was not mailed. Open its export to see why.")
    hint = 'No file exists yet, so you can still cancel. Or <a href="{}">read their email</a>, and collect the file.'
    return Situation(job, format_html(hint, reverse("demo_mailbox")))


def set_up_replace(partner: Destination, actor: str) -> Situation:
    change_columns(partner, [*partners.LOYALTY_COLUMNS, partners.MISSING_FIELD])
    try:
        job = _run_until(Status.FAILED, partner, actor)
    finally:
        change_columns(partner, partners.LOYALTY_COLUMNS)
    return Situation(job, "The contract named a field that does not exist, and has been fixed since. Click Replace.")


def set_up_reconcile(partner: Destination, actor: str) -> Situation:
    job = _run_until(Status.OUTCOME_UNKNOWN, partner, actor)
    hint = f"This partner's server hides its files, so you asked. {_ask_partner(job)} Record that here."
    return Situation(job, hint, "reconcile")


def set_up_correct(partner: Destination, actor: str) -> Situation:
    """Deliver a file without proof, and let a colleague record that it did not arrive."""
    job = _run_until(Status.OUTCOME_UNKNOWN, partner, actor)
    mistake = Decision(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=job.get_attempt_id(),
        found_status=Status.OUTCOME_UNKNOWN,
        status=Status.FAILED,
        failure_reason=FailureReason.NOT_DELIVERED,
        evidence_count=count_evidence(job.id, job.attempt_id),
        decided_by=ACTOR,
        evidence_ref="Phone call",
        reason="Their front desk knew of no file.",
    )
    if reconcile_outcome(mistake, "Nobody else could be reached.") is not DecisionResult.RECORDED:
        raise ScenarioError("The export changed while the scenario was being set up. Try again.")
    hint = f"A colleague recorded that this file did not arrive, but it did. {_ask_partner(job)} Record that here."
    return Situation(job, hint, "correct")


def crash_while_preparing(partner: Destination, actor: str) -> Situation:
    job = _start_with_crash(Crash.WHILE_PREPARING, partner, actor)
    hint = (
        "The worker is killed before it sends anything. Watch the timeline: in about 10 seconds its lease expires, "
        "recovery queues the export again, and a new worker delivers it."
    )
    return Situation(job, hint)


def crash_while_sending(partner: Destination, actor: str) -> Situation:
    job = _start_with_crash(Crash.WHILE_SENDING, partner, actor)
    hint = (
        "The worker is killed after the file has arrived, but before it can record that. Watch the timeline: "
        "in about 10 seconds, recovery finds the file at the partner, and does not send it again."
    )
    return Situation(job, hint)


def lose_messages(partner: Destination, actor: str) -> Situation:
    """Empty the broker while it holds the wake-up message of a new export."""
    with Redis.from_url(settings.CELERY_BROKER_URL, socket_timeout=TIMEOUT_SECONDS) as broker, _pause_worker():
        job = _start(partner, actor)
        _wait_until(
            lambda: str(job.id) in str(broker.lrange(EXPORTS_QUEUE, 0, -1)),
            "The export's message did not reach the broker. Try again when no exports are waiting.",
        )
        broker.flushdb()
    hint = (
        "The broker was emptied before a worker could read this export's message. Watch the timeline: "
        "in about 15 seconds, the sweeper finds the export in the database, and sends a new message."
    )
    return Situation(job, hint)


@dataclass(frozen=True)
class Scenario:
    label: str
    permission: str
    partner: str
    set_up: Callable[[Destination, str], Situation]


DECISIONS: Final = {
    "cancel": Scenario("Cancel a queued export", "cancel_exportjob", partners.MAILING_HOUSE, set_up_cancel),
    "stop": Scenario("Stop a running export", "cancel_exportjob", partners.SLOW_PARTNER, set_up_stop),
    "late": Scenario("Cancel too late", "cancel_exportjob", partners.MAILING_HOUSE, set_up_late_cancel),
    "download": Scenario("Download a file", "download_exportjob", partners.PRINT_SHOP, set_up_download),
    "link": Scenario("Collect with a link", "add_exportjob", partners.LINK_PARTNER, set_up_link),
    "replace": Scenario("Replace a failure", "replace_unsent_exportjob", partners.WRONG_COLUMNS, set_up_replace),
    "reconcile": Scenario("Reconcile an outcome", "reconcile_exportjob", partners.SILENT_PARTNER, set_up_reconcile),
    "correct": Scenario("Correct a record", "correct_exportjob", partners.SILENT_PARTNER, set_up_correct),
}
FAULTS: Final = {
    "preparing": Scenario(
        "The worker dies while preparing", "add_exportjob", partners.CATALOGUE, crash_while_preparing
    ),
    "sending": Scenario("The worker dies while sending", "add_exportjob", partners.CATALOGUE, crash_while_sending),
    "broker": Scenario("The broker loses its messages", "add_exportjob", partners.CATALOGUE, lose_messages),
}
SCENARIOS: Final = DECISIONS | FAULTS


def list_scenarios(request: HttpRequest) -> dict[str, Any]:
    """Add the scenarios' buttons to the template context.

    They are lazy because checking permissions queries the database, which error pages must not do.
    """

    def list_buttons() -> Iterator[dict[str, Any]]:
        for heading, scenarios in (("Make a decision", DECISIONS), ("Watch a recovery", FAULTS)):
            for name, scenario in scenarios.items():
                is_allowed = may(request, scenario.permission)
                yield {"heading": heading, "name": name, "label": scenario.label, "is_allowed": is_allowed}

    return {"scenarios": list_buttons}


@require_POST
def start_scenario(request: HttpRequest, name: str) -> HttpResponse:
    scenario = SCENARIOS.get(name)
    if scenario is None:
        raise Http404
    require_permission(request, scenario.permission)
    try:
        partner = _find_partner(request, scenario.partner)
        situation = scenario.set_up(partner, actor_name(request.user))
    except ScenarioError as error:
        messages.warning(request, str(error))
        return redirect("admin:exports_exportjob_changelist")
    messages.info(request, situation.hint)
    return redirect(export_url(situation.job.id, situation.page))


def _find_partner(request: HttpRequest, name: str) -> Destination:
    partner = tenant_scope(request).narrow(Destination.objects.filter(name=name, is_enabled=True)).first()
    if partner is None:
        raise ScenarioError(f"This scenario needs the partner “{name}”. Enable it, or give it that name again.")
    return partner


def _start(partner: Destination, actor: str, **options: Any) -> ExportJob:
    name = partners.EXPORT_NAMES[partner.name]
    created = create_export(partner, actor, name=name, from_console=partner.traits.needs_user, **options)
    if not isinstance(created, Created):
        raise ScenarioError("The database did not confirm the new export. Try again.")
    return created.job


def _start_with_crash(crash: Crash, partner: Destination, actor: str) -> ExportJob:
    job_id = uuid4()
    plan_crash(get_demo_directory(), job_id, crash)
    return _start(partner, actor, job_id=job_id)


def _run_until(status: Status, partner: Destination, actor: str, **options: Any) -> ExportJob:
    job = _start(partner, actor, **options)
    in_status = ExportJob.objects.filter(id=job.id, status=status)
    _wait_until(in_status.exists, f"The export to {partner} did not reach the status {status}. Open it to see why.")
    job.refresh_from_db()
    return job


def _ask_partner(job: ExportJob) -> str:
    """Return the partner's true answer, from the file in its folder."""
    folder = get_demo_directory() / "partner" / partners.get_account_name(job.destination.name)
    file = folder / str(job.expected_file_name)
    if not file.exists():
        raise ScenarioError(f"{file.name} did not arrive in {folder}. Check the partner's contract.")
    content = file.read_bytes()
    checksum = hashlib.sha256(content).hexdigest()
    return f"The partner writes: “We have {file.name}, with {len(content)} bytes and the SHA-256 {checksum}.”"


@contextmanager
def _pause_worker() -> Iterator[None]:
    """Keep the worker from taking messages. Otherwise, none would stay in the broker long enough to be lost."""
    workers = [f"worker@{socket.gethostname()}"]
    control = current_app.control
    try:
        _wait_until(
            lambda: control.cancel_consumer(EXPORTS_QUEUE, destination=workers, reply=True, timeout=3),
            "The worker does not respond. Try again when Health shows that it is running.",
        )
        yield
    finally:
        control.add_consumer(EXPORTS_QUEUE, destination=workers)


def _wait_until(condition: Callable[[], object], problem: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise ScenarioError(problem)
        time.sleep(POLL_SECONDS)
