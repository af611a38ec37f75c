"""Banners that depend on what a partner's server does, on holds, and on other exports."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from exports.access import APPROVERS
from exports.admin.exports.urls import export_url
from exports.delivery.evidence import Interrupted
from exports.models import Destination, ExportJob, FeedEvent, Tenant
from exports.notifications.messages import summarize_topics
from exports.notifications.topics import list_topics
from exports.queries.delivery_case import load_evidence
from exports.states import FailureReason, Status
from tests.support import decisions, transitions
from tests.support.console.banners import read_banner
from tests.support.console.pages import EXPORTS, fields_of, list_export_ids, sign_in_as, submit_form, text_of
from tests.support.factories import ApiTestClient, ContactFactory, ExportFactory, HoldFactory
from tests.support.queries import reload
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient
from tests.support.sftp.troubles import TroubledServer, run_troubled_server
from tests.support.waiting import wait_until
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ATTENTION = "/admin/attention/"


@pytest.fixture
def server(tmp_path: Path) -> Iterator[TroubledServer]:
    with run_troubled_server(tmp_path / "in") as troubled:
        yield troubled


def test_full_disk_has_advice_an_end_time_and_one_row(
    operator: RoleClient, tenant: Tenant, server: TroubledServer, local_worker: LocalWorker
) -> None:
    ContactFactory.create(tenant=tenant)
    partner = server.add_partner(tenant, "Ring Ring Agency", contact="Sam, 0113 496 0001")
    job = ExportFactory.create(destination=partner)
    neighbour = ExportFactory.create(destination=partner, delivering=True)
    server.is_full = True
    running = local_worker.start(job)
    wait_until(lambda: len(load_evidence(reload(job))) > 2)

    assert read_banner(operator.get(export_url(job.id))) == (
        "Their server refuses the file | It says “Quota exceeded”, so its disk may be full. "
        "We keep trying until 03:00 at the latest. The export can no longer be cancelled. | "
        "Ask Ring Ring Agency (Sam, 0113 496 0001) to free some space."
    )
    assert read_banner(operator.get(export_url(neighbour.id))).startswith("We are sending the file")
    transitions.cancel(job)
    assert read_banner(operator.get(export_url(job.id))).startswith("Too late to cancel: the file may arrive")

    server.is_full = False
    running.result(timeout=30)
    refusals = [record for record in load_evidence(reload(job)) if isinstance(record, Interrupted)]
    timeline = text_of(operator.get(export_url(job.id))).partition("Technical details")[0]
    assert f"Refused {len(refusals)} times since" in timeline
    assert timeline.count("Quota exceeded") == 1
    assert len(server.list_received()) == 1


def test_replacement_for_a_paused_partner_promises_no_start(
    operator: RoleClient, api_client: ApiTestClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, failed=True)
    HoldFactory.create(destination=approved_destination, reason="Shop closed", created_by="user:alice")
    pause = "Paused by alice: “Shop closed”"
    assert pause in text_of(operator.get(export_url(job.id, "replace")))

    replacement = operator.get(submit_form(operator, export_url(job.id, "replace"), reason="Fixed")["Location"])

    assert read_banner(replacement).startswith(f"On hold | {pause}.")
    assert pause in text_of(operator.get(EXPORTS))
    assert "Starts" not in text_of(operator.get(EXPORTS))
    held = api_client.get(f"{ExportJob.objects.get(replaces_job_id=job.id).id}/").json()["held"]
    assert held["scope"] == "export", "The API still names the narrowest hold."


def test_form_for_an_unsent_export_is_refused_once_a_restore_makes_it_risky(
    tenant: Tenant, approved_destination: Destination
) -> None:
    url = export_url(ExportFactory.create(destination=approved_destination, failed=True).id, "replace")
    approver = sign_in_as(APPROVERS, tenant)
    form = fields_of(approver.get(url)) | {"reason": "Fixed"}
    rewind_database()

    refused = approver.post(url, form)

    assert refused.context["form"].errors.keys() == {"may_still_upload", "was_tried", "deduplicates"}
    assert "may already have this file" in read_banner(refused)
    assert ExportJob.objects.count() == 1


@pytest.mark.parametrize(("trait", "has_name"), [("failed", False), ("unknown", True)])
def test_replace_mentions_the_name_and_overwriting_only_if_a_name_was_used(
    tenant: Tenant, approved_destination: Destination, trait: str, *, has_name: bool
) -> None:
    job = ExportFactory.create(destination=approved_destination, **{trait: True})

    shown = text_of(sign_in_as(APPROVERS, tenant).get(export_url(job.id, "replace")))

    assert ("the same file name" in shown, "Overwrite" in shown) == (has_name, has_name)


def test_needless_replacement_is_no_failure_while_its_original_is_delivered(
    viewer: RoleClient, api_client: ApiTestClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, unknown=True)
    replacement = ExportFactory.create(original=original, running=True)
    decisions.reconcile(original)
    transitions.fail(replacement, FailureReason.ORIGINAL_DELIVERED)

    page = viewer.get(export_url(replacement.id))
    assert (page.context["badge"].label, page.context["badge"].tone) == ("Not needed", "grey")
    assert (
        read_banner(page) == "No second copy was sent | The first file was marked as delivered. There is nothing to do."
    )
    assert list_export_ids(viewer, status="failed") == list_export_ids(viewer, ATTENTION) == []
    assert "Failed 1" not in text_of(viewer.get(EXPORTS))
    assert "Failed: 1" not in viewer.get("/admin/").text
    (email,) = summarize_topics(list_topics(list(FeedEvent.objects.filter(job_id=replacement.id))), None)
    assert email.headline.startswith("No second copy was sent")
    assert api_client.get(f"{replacement.id}/").json()["status"] == Status.FAILED

    decisions.correct(reload(original))

    assert viewer.get(export_url(replacement.id)).context["badge"].tone == "amber"
    assert set(list_export_ids(viewer, ATTENTION)) == {str(replacement.id)}


def test_correct_keeps_its_warning_about_the_replacement_current(
    staff: RoleClient, approved_destination: Destination
) -> None:
    original = ExportFactory.create(destination=approved_destination, reconciled_to_failed=True)
    replacement = ExportFactory.create(original=original)
    url = export_url(original.id, "correct")
    opened = staff.get(url)
    assert read_banner(opened).startswith("A replacement is waiting")
    assert "will not be sent" not in text_of(opened)

    attempt_id = transitions.claim(replacement, approved_destination)
    transitions.authorize(replacement, approved_destination, attempt_id=attempt_id, sha256=bytes(32))

    assert read_banner(staff.get(url)).startswith("A replacement is being sent | It can no longer be stopped.")
