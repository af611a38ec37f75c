"""The page of one export: one sentence for its state, what happens next, and its whole life in order."""

import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import UTC, datetime
from html import unescape
from typing import Any

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext
from django.utils.html import strip_tags

from exports.admin.status_text import HOLD_CAUSES
from exports.delivery.verdicts import evidence as seen
from exports.models import Destination, ExportJob, Hold
from exports.queries.evidence_text import failure_detail
from exports.queue import policy
from exports.states import FailureReason, HoldCause, Status
from tests.support import transitions
from tests.support.constants import ALIASES, SHA256
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.routing import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"
IMAGE = "<img src=x onerror=alert(1)>\\u202e"


def page(browser: RoleClient, job: ExportJob) -> str:
    answer = browser.get(f"{LIST}{job.id}/change/")
    assert answer.status_code == 200
    return str(answer.content.decode())


def state(browser: RoleClient, job: ExportJob) -> str:
    """Return the sentences on top of the page: the state, and what happens next."""
    notice = page(browser, job).partition('id="state"')[2].partition("<p>")[2].partition("</p>")[0]
    return re.sub(r"\d\d:\d\d", "03:00", unescape(strip_tags(notice)).strip())


def titles(browser: RoleClient, job: ExportJob) -> list[str]:
    """Return the timeline's titles, oldest first."""
    timeline = page(browser, job).split('id="timeline"')[1]
    return [unescape(each) for each in re.findall(r"<div><p>(.*?)(?: <span.*?)?</p>", timeline)][::-1]


def _held(there: Destination) -> ExportJob:
    Hold.objects.create(destination=there, reason="The partner moves.", created_by="user:ann")
    return ExportFactory.create(destination=there)


def _stopping(there: Destination) -> ExportJob:
    export = ExportFactory.create(destination=there, running=True)
    transitions.cancel(export, "user:ann")
    return export


def _stopped(there: Destination) -> ExportJob:
    export = ExportFactory.create(destination=there, running=True)
    transitions.cancel(export)
    return transitions.stop(export)


def _canceled(there: Destination) -> ExportJob:
    job = ExportFactory.create(destination=there)
    cancel(job)
    return job


def _refused(there: Destination) -> ExportJob:
    export = ExportFactory.create(destination=there, delivering=True)
    text = "The server does not let us write to /in: Permission denied. Ask the partner to allow it."
    transitions.append_evidence(export, seen.NotPublished(reason=seen.NotPublishedReason.SERVER_REFUSED, text=text))
    return transitions.finish(export, Status.FAILED, FailureReason.NOT_DELIVERED, evidence=[])


WHO = "Ask the partner to allow it. The partner did not get the file. It will not be resent automatically."
ASK = "Ask the partner whether contacts-{}.csv arrived. It will not be resent automatically."
SAYS: Mapping[str, tuple[Callable[[Destination], ExportJob], str]] = {
    "Queued": (
        lambda destination: ExportFactory.create(destination=destination),
        "Waiting. Nothing has been sent. It starts as soon as a worker is free.",
    ),
    "on hold": (
        _held,
        "On hold since 03:00: The partner moves. Nothing has been sent. It starts when the hold ends.",
    ),
    "Running": (
        lambda destination: ExportFactory.create(destination=destination, running=True),
        "Preparing the file. Nothing has been sent.",
    ),
    "asked to stop": (
        _stopping,
        "Stopping, requested by ann at 03:00. Nothing will be sent.",
    ),
    "Delivering": (
        lambda destination: ExportFactory.create(destination=destination, delivering=True),
        "Sending. It can no longer be stopped. If our worker fails, the upload is not resumed.",
    ),
    "Completed": (
        lambda destination: ExportFactory.create(destination=destination, completed=True),
        "Delivered. The file is in the partner's folder with the right content.",
    ),
    "Canceled": (_canceled, "Cancelled before it started. Nothing was sent."),
    "Stopped": (_stopped, "Stopped before delivery. Nothing was sent."),
    "Rejected": (
        lambda there: ExportFactory.create(
            destination=there, rejected=True, rejection_reason="The partner is disabled."
        ),
        "Not allowed: The partner is disabled. Nothing was sent.",
    ),
    "Failed": (
        _refused,
        "Failed. The server does not let us write to /in: Permission denied. {who}",
    ),
    "OutcomeUnknown": (
        lambda destination: ExportFactory.create(destination=destination, publish_timed_out=True),
        "We don't know whether it arrived. The partner's server did not respond when the file was published. {ask}",
    ),
}


@pytest.mark.parametrize("status", SAYS)
def test_a_state_is_one_sentence_that_says_whether_anything_was_sent(
    status: str, viewer: RoleClient, approved_destination: Destination
) -> None:
    bring, says = SAYS[status]
    job = bring(approved_destination)

    assert state(viewer, job).startswith(says.format(who=WHO, ask=ASK.format(job.delivery_key)))


@pytest.mark.parametrize(
    ("reason", "says"),
    [
        (FailureReason.BUILD_FAILED, "The file could not be built. Nothing was sent."),
        (FailureReason.ATTEMPTS_EXHAUSTED, "Our worker was lost once while preparing the file. Nothing was sent."),
        (FailureReason.FINAL_NAME_OCCUPIED, "The partner already has another file of this name. Nothing was sent."),
        (FailureReason.ORIGINAL_DELIVERED, "The original export had arrived after all, so nothing was sent again."),
    ],
)
def test_a_failure_says_its_cause_first(reason: FailureReason, says: str, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, running=True)
    job.status, job.failure_reason, job.attempt_count = Status.FAILED, reason, 1

    assert failure_detail(job).startswith(says)


def test_what_came_later_and_says_otherwise_is_added(viewer: RoleClient, destination: Destination) -> None:
    export = ExportFactory.create(destination=destination, completed=True)

    transitions.append_evidence(
        export, seen.Acknowledged(binding=seen.Binding.ATTEMPT, accepted=False, text="wrong columns")
    )

    assert "But later: The partner rejected the file: “wrong columns”." in state(viewer, export)


def test_a_life_is_told_from_its_creation_to_its_end(viewer: RoleClient, approved_destination: Destination) -> None:
    job, elsewhere = (
        ExportFactory.create(
            destination=DestinationFactory.create(tenant=approved_destination.tenant, name="the old one")
        ),
        approved_destination,
    )
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=elsewhere.id,
        expected_version=1,
        changed_by="user:ann",
        reason="another partner",
    )
    job = reload(job)
    transitions.authorize(job, approved_destination, attempt_id=transitions.claim(job, approved_destination, version=2))
    export = reload(job)
    transitions.append_evidence(export, transitions.about_to_publish(reload(job)))
    transitions.cancel(export)

    assert titles(viewer, export) == [
        "Created",
        f"Partner changed from the old one to {elsewhere.name}",
        "Attempt 1 started",
        "Delivery authorized",
        f"The upload is complete. Publishing {export.expected_file_name!s}.",
        "Cancellation request: Too late to stop; it had been released for sending",
    ]


def test_what_engineers_ask_for_is_under_details(viewer: RoleClient, destination: Destination) -> None:
    export = ExportFactory.create(destination=destination, completed=True)

    known, details = page(viewer, export).split("<details", 1)

    assert str(export.expected_file_name) in known
    assert SHA256.hex() not in known
    assert SHA256.hex() in details
    assert "export_attempt_events" in details


def test_what_strangers_wrote_is_shown_as_text_with_its_tricks_visible(
    viewer: RoleClient, destination: Destination
) -> None:
    export = ExportFactory.create(destination=destination, delivering=True)
    transitions.append_evidence(export, "<script>alert(1)</script>\x1b[31m\u202egnp.exe")
    transitions.append_evidence(export, '{"v": 99, "kind": "hologram", "angle": 7}')
    transitions.append_evidence(export, f'{{"kind": "interrupted", "step": "write", "text": "{IMAGE}"}}')
    transitions.cancel(export, reason="<script>alert(2)</script>")

    text = page(viewer, export)

    assert not [trick for trick in ("<script>alert", "<img src=x", "\x1b", "\u202e") if trick in text]
    assert "hologram" in text


def test_a_long_life_asks_the_database_no_more_questions_and_is_cut_with_a_word(
    viewer: RoleClient, destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    for module in ("queries.history", "admin.exports.detail"):
        monkeypatch.setattr(f"exports.{module}.MAX_HISTORY_ROWS", 20)
    export, counts = ExportFactory.create(destination=destination, delivering=True), []
    page(viewer, export)
    for more in (1, 20):
        for _ in range(more):
            transitions.append_evidence(export, seen.Interrupted(step="write"))
        transitions.cancel(export)
        with CaptureQueriesContext(connections["api"]) as asked:
            text = page(viewer, export)
        counts.append(len(asked))

    assert counts[1] <= counts[0]
    assert "Only the newest 20 events are shown." in text


class OnSundays(policy.BuiltInPolicy):
    """A company's own."""

    def evaluate(self, job: ExportJob) -> policy.Decision:  # noqa: ARG002 - what it is like
        return policy.PolicyHold("Nothing goes out on a Sunday.", datetime(2999, 1, 7, tzinfo=UTC))


class Unable(policy.BuiltInPolicy):
    """A company's own that needs something only its workers have."""

    def evaluate(self, job: ExportJob) -> policy.Decision:
        raise KeyError(job.id)


@pytest.mark.parametrize(
    ("own", "says"),
    [(OnSundays, "On hold: Nothing goes out on a Sunday. Nothing has been sent."), (Unable, "Waiting.")],
)
def test_what_a_policy_of_ones_own_holds_is_told(
    own: type[policy.Policy], says: str, viewer: RoleClient, approved_destination: Destination, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, policy=f"{__name__}.{own.__name__}")

    assert state(viewer, ExportFactory.create(destination=approved_destination)).startswith(says)


def test_what_waits_says_for_what(viewer: RoleClient, approved_destination: Destination) -> None:
    job, without = (
        ExportFactory.create(destination=approved_destination),
        ExportFactory.create(destination=DestinationFactory.create(tenant=approved_destination.tenant)),
    )
    assert state(viewer, without).startswith("On hold: The contract is not approved yet. Nothing has been sent.")

    Hold.objects.create(destination=approved_destination, cause=HoldCause.FULL, reason="Full.", created_by="worker-1")
    assert state(viewer, job).startswith("Waiting for its turn. The partner's limit of concurrent exports is reached.")

    Destination.objects.filter(id=approved_destination.id).update(is_enabled=False)
    assert state(viewer, job).endswith("It will not be allowed: The partner is disabled.")


def test_every_hold_cause_has_a_label() -> None:
    assert HOLD_CAUSES.keys() == set(HoldCause)


def test_stages_show_where_an_export_ended(viewer: RoleClient, destination: Destination) -> None:
    expected = {
        _canceled(destination): ["Cancelled"],
        _stopped(destination): ["Queued", "Stopped"],
        _refused(destination): ["Queued", "Prepared", "Failed"],
        ExportFactory.create(destination=destination, publish_timed_out=True): [
            "Queued",
            "Prepared",
            "Sent",
            "Outcome unknown",
        ],
    }

    for job, reached in expected.items():
        shown = viewer.get(f"{LIST}{job.id}/change/").context["stages"]
        assert [stage.label for stage in shown if stage.tone] == reached


def test_lost_worker_is_not_reported_as_a_connection_problem(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, delivering=True)
    transitions.append_evidence(
        job, seen.Interrupted(step="write", text="Connection reset"), transitions.about_to_publish(job)
    )
    transitions.expire_lease(job, seconds=86_400)

    recover()

    assert state(viewer, job).startswith("We don't know whether it arrived. Our worker was lost during the delivery.")
