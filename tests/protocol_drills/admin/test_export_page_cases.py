"""The export page: status message, next step, stages and timeline."""

import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import timedelta
from html import unescape
from typing import Any

import pytest
from django.db import connections
from django.db.models import F
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.actions import run_schedules
from exports.choices import HoldCause
from exports.delivery import evidence as seen
from exports.models import ContactField, Destination, ExportJob, Hold, Selection
from exports.queries.evidence_text import failure_detail
from exports.queries.history import load_histories
from exports.queue import holds
from exports.states import FailureReason, Status
from tests.support import transitions
from tests.support.console.banners import fetch_banner, fetch_page, fetch_timeline
from tests.support.console.pages import EXPORTS, sign_in_as, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES, SHA256
from tests.support.contacts import import_text
from tests.support.factories import (
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
)
from tests.support.privacy import deliver
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def _held(destination: Destination) -> ExportJob:
    HoldFactory.create(destination=destination, reason="The partner moves.")
    return ExportFactory.create(destination=destination)


def _stopping(destination: Destination) -> ExportJob:
    export = ExportFactory.create(destination=destination, running=True)
    transitions.cancel(export, "user:ann")
    return export


def _stopped(destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=destination, stopped=True)


def _canceled(destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=destination, canceled=True)


def _refused(destination: Destination) -> ExportJob:
    export = ExportFactory.create(destination=destination, delivering=True)
    text = "The server does not let us write to /in: Permission denied. Ask the partner to allow it."
    transitions.append_evidence(export, seen.NotPublished(reason=seen.NotPublishedReason.DEADLINE, text=text))
    return transitions.finish(export, Status.FAILED, FailureReason.NOT_DELIVERED, evidence=[])


RUN_AGAIN = "If it is still needed, ask olga to run it again."
CANCELLED = f"Cancelled before sending began | ann cancelled it at 03:00: “wrong list”. Nothing was sent. | {RUN_AGAIN}"
STATUS_MESSAGES: Mapping[str, tuple[Callable[[Destination], ExportJob], str]] = {
    "Queued": (
        lambda destination: ExportFactory.create(destination=destination),
        "Waiting to start | Nothing has been sent yet.",
    ),
    "on hold": (
        _held,
        "On hold | Paused by ann: “The partner moves”. It waits until the hold ends. Nothing has been sent yet.",
    ),
    "Running": (
        lambda destination: ExportFactory.create(destination=destination, running=True),
        "We are preparing the file | Nothing has been sent yet.",
    ),
    "asked to stop": (_stopping, "Stopping | ann cancelled it at 03:00: “wrong list”. Nothing will be sent."),
    "Delivering": (
        lambda destination: ExportFactory.create(destination=destination, delivering=True),
        "We are sending the file to {partner} | The export can no longer be cancelled.",
    ),
    "Completed": (
        lambda destination: ExportFactory.create(destination=destination, completed=True),
        "Delivered | The file was seen in the partner's folder with the right content.",
    ),
    "Canceled": (_canceled, CANCELLED),
    "Stopped": (_stopped, CANCELLED),
    "Rejected": (
        lambda destination: ExportFactory.create(
            destination=destination, rejected=True, rejection_reason="The partner is disabled."
        ),
        "It was not allowed to start | The partner is disabled. Nothing was sent. | " + RUN_AGAIN,
    ),
    "Failed": (
        _refused,
        (
            "Sending failed | The server does not let us write to /in: Permission denied. Ask the partner to allow it."
            " This export delivered nothing. | To send it again, ask olga to replace it."
        ),
    ),
    "OutcomeUnknown": (
        lambda destination: ExportFactory.create(destination=destination, publish_timed_out=True),
        (
            "We don't know whether it arrived | The connection broke just as we finished. We will not resend this file."
            " | Ask {partner} whether they received contacts-{key}….csv. Then tell rita, who can record the answer."
        ),
    ),
}


@pytest.mark.soak_except("Queued", "Running", "Completed", "OutcomeUnknown")
@pytest.mark.usefixtures("healthy_processes", "operator", "staff")
@pytest.mark.parametrize("status", STATUS_MESSAGES)
def test_banner_says_what_happened_why_and_who_acts(
    status: str, viewer: RoleClient, approved_destination: Destination
) -> None:
    create_export, message = STATUS_MESSAGES[status]
    job = create_export(approved_destination)

    assert fetch_banner(viewer, job) == message.format(partner=approved_destination.name, key=job.delivery_key[:8])


@pytest.mark.parametrize(
    ("reason", "message"),
    [
        (FailureReason.BUILD_FAILED, "The file could not be built. Nothing was sent."),
        (
            FailureReason.ATTEMPTS_EXHAUSTED,
            "Our system was interrupted once while preparing the file. Nothing was sent.",
        ),
        (
            FailureReason.FINAL_NAME_OCCUPIED,
            "Our records suggest that a file of this name had already reached the partner.",
        ),
        (FailureReason.ORIGINAL_DELIVERED, "The original export was recorded as delivered, so nothing was sent again."),
    ],
)
def test_failure_message_starts_with_the_cause(reason: FailureReason, message: str, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    job.status = Status.FAILED
    job.failure_reason = reason
    job.attempt_count = 1

    assert failure_detail(job).startswith(message)


def test_export_page_does_not_report_a_released_lease_as_a_crash(
    viewer: RoleClient, approved_destination: Destination, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, max_attempts=1)
    job = ExportFactory.create(destination=approved_destination)
    for _ in range(10):
        attempt_id = transitions.claim(reload(job), approved_destination)
        ExportJob.objects.db_manager("worker").return_lease(job_id=job.id, attempt_id=attempt_id)
        recover()

    assert "the file 10 times, but never got as far as sending it. Nothing was sent." in fetch_banner(viewer, job)
    assert "was interrupted" not in fetch_page(viewer, job)


def test_status_message_mentions_a_later_rejection_by_the_partner(viewer: RoleClient, destination: Destination) -> None:
    export = ExportFactory.create(destination=destination, completed=True)

    transitions.append_evidence(
        export, seen.Acknowledged(binding=seen.Binding.ATTEMPT, accepted=False, text="wrong columns")
    )

    assert f"But later: {destination.name} rejected the file: “wrong columns”." in fetch_banner(viewer, export)


def test_timeline_of_a_delivery_has_one_line_per_fact(recipient: Recipient, local_worker: LocalWorker) -> None:
    job = deliver(recipient, local_worker)

    assert fetch_timeline(sign_in_as("Export viewers", job.tenant), job) == [
        "Created by crm (API client)",
        "Sending began",
        "Delivered",
    ]


def test_timeline_does_not_show_the_cancellation_window_as_a_hold(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination)
    hold = HoldFactory.create(tenant=job.tenant, job_id=job.id, cause=HoldCause.DELAYED, until=timezone.now())
    Hold.objects.filter(id=hold.id).update(created_at=F("until") - timedelta(seconds=60))
    run_as("worker", holds.run_once)

    assert fetch_timeline(viewer, job) == ["Created by crm (API client)"]


def test_timeline_links_to_the_schedule_by_name(viewer: RoleClient, approved_destination: Destination) -> None:
    schedule = ScheduleFactory.create(destination=approved_destination, name="Weekly mailing")
    run_as("api", run_schedules.run)
    job = ExportJob.objects.get()

    assert fetch_timeline(viewer, job) == ["Created by schedule Weekly mailing"]
    assert f"/admin/exports/schedule/{schedule.id}/change/" in fetch_page(viewer, job)


@pytest.mark.soak_except("False")
@pytest.mark.parametrize("is_scheduled", [False, True])
def test_build_that_fails_on_its_own_selection_does_not_offer_a_replacement(
    partner: PartnerAccount, local_worker: LocalWorker, *, is_scheduled: bool
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"encoding": "latin-1", "columns": ["family_name"]})
    import_text(recipient.tenant, "id,family_name,city\nU-1,Łukasz,Ulm\n")
    user = sign_in_with_all_roles(recipient.tenant)
    condition = {
        "filters-TOTAL_FORMS": 1,
        "filters-0-field": "city",
        "filters-0-operator": "is",
        "filters-0-value": "Ulm",
    }
    submit_form(user, f"{EXPORTS}start/", confirmed="yes", **condition)
    job = ExportJob.objects.get()
    if is_scheduled:
        ScheduleFactory.create(destination=recipient.destination, selection=Selection.objects.get())
    user.post(f"{EXPORTS}{job.id}/send_now/")
    local_worker.run(job)

    def list_offers() -> list[dict[str, str]]:
        pages = (
            user.get(path).content.decode() for path in (f"{EXPORTS}{job.id}/change/", EXPORTS, "/admin/attention/")
        )
        links = r'href="([^"]*)">(Find the contacts|Choose the contacts again|Edit schedule|Edit contract|Replace)</a>'
        return [{label: unescape(url) for url, label in re.findall(links, each)} for each in pages]

    assert [list(each) for each in list_offers()] == [["Find the contacts"]] * 3
    assert ">U-1</a>" in user.get(list_offers()[0]["Find the contacts"]).content.decode()
    import_text(recipient.tenant, "id,family_name,city\nU-1,Lukasz,Ulm\n")
    fields = ContactField.objects.filter(tenant=recipient.tenant)
    fields.filter(key="city").update(key="town")
    label = "Edit schedule" if is_scheduled else "Choose the contacts again"
    assert [list(each) for each in list_offers()] == [[label]] * 3
    assert "city (missing)" in text_of(user.get(list_offers()[0][label]))
    fields.filter(key="town").update(key="city")
    assert [list(each) for each in list_offers()] == [["Replace"]] * 3


def test_replacement_that_found_the_file_offers_to_reconcile_the_original(approved_destination: Destination) -> None:
    original = ExportFactory.create(destination=approved_destination, unknown=True)
    job = ExportFactory.create(original=original, failed=True, failure_reason=FailureReason.ORIGINAL_DELIVERED)

    shown = fetch_page(sign_in_as("Reconciliation staff", job.tenant), job)

    assert f'href="{EXPORTS}{original.id}/reconcile/">Reconcile the original</a>' in shown


def test_export_page_keeps_technical_details_in_a_separate_section(
    viewer: RoleClient, destination: Destination
) -> None:
    export = ExportFactory.create(destination=destination, completed=True)

    known, details = fetch_page(viewer, export).split("Technical details", 1)

    assert "Sending began" in known
    assert SHA256.hex() not in known
    assert SHA256.hex() in details
    assert "export_attempt_events" in details


def test_long_timeline_is_truncated_without_extra_queries(
    viewer: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    for module in ("queries.history", "admin.exports.detail"):
        monkeypatch.setattr(f"exports.{module}.MAX_HISTORY_ROWS", 20)
    export = ExportFactory.create(destination=destination, delivering=True)
    counts = []
    fetch_page(viewer, export)
    for more in (1, 20):
        for _ in range(more):
            transitions.append_evidence(export, seen.Interrupted(step="write"))
        transitions.cancel(export)
        with CaptureQueriesContext(connections["api"]) as queries:
            text = fetch_page(viewer, export)
        counts.append(len(queries))

    assert counts[1] <= counts[0]
    assert "Only the newest 20 events are shown." in text


def test_history_limit_applies_to_each_export_separately(
    destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    jobs = ExportFactory.create_batch(2, destination=destination, unknown=True)
    complete = load_histories(jobs)
    monkeypatch.setattr("exports.queries.history.MAX_HISTORY_ROWS", 2)

    limited = load_histories(jobs)

    for job in jobs:
        assert len(complete[job.id].events) > 2
        assert limited[job.id].events == complete[job.id].events[-2:]


def test_queued_export_shows_why_it_is_waiting(viewer: RoleClient, approved_destination: Destination) -> None:
    job = ExportFactory.create(destination=approved_destination)
    without = ExportFactory.create(destination=DestinationFactory.create(tenant=approved_destination.tenant))
    assert fetch_banner(viewer, without).startswith("On hold | The contract is not approved yet.")

    HoldFactory.create(destination=approved_destination, cause=HoldCause.FULL, reason="Full.", created_by="worker-1")
    assert fetch_banner(viewer, job).startswith("Waiting for its turn | Earlier exports to")

    Destination.objects.filter(id=approved_destination.id).update(is_enabled=False)
    assert fetch_banner(viewer, job).startswith("It is not allowed to start now | The partner is disabled.")


def test_page_shows_the_stages_that_an_export_reached(viewer: RoleClient, destination: Destination) -> None:
    expected = {
        _canceled(destination): ["Cancelled"],
        _stopped(destination): ["Queued", "Stopped"],
        _refused(destination): ["Queued", "Prepared", "Failed"],
        ExportFactory.create(destination=destination, publish_timed_out=True): [
            "Queued",
            "Prepared",
            "Sending began",
            "Outcome unknown",
        ],
    }

    for job, reached in expected.items():
        shown = viewer.get(f"{EXPORTS}{job.id}/change/").context["stages"]
        assert [stage.label for stage in shown if stage.tone] == reached


def test_export_page_shows_the_worker_crash_instead_of_an_earlier_error(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, delivering=True)
    transitions.append_evidence(
        job, seen.Interrupted(step="write", text="Connection reset"), transitions.about_to_publish(job)
    )
    transitions.expire_lease(job, seconds=86_400)

    recover()

    assert fetch_banner(viewer, job).startswith(
        "We don't know whether it arrived | Our system was interrupted while sending."
    )
