"""Tests for the list of exports under "Needs attention"."""

import json
import re
from typing import get_args

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext

from exports.admin.exports.urls import export_url
from exports.choices import HoldCause
from exports.delivery import evidence as seen
from exports.files.safety import Check, Finding
from exports.models import Destination, Dismissal, ExportJob, Hold, Tenant
from exports.queue.holds import hold_for_review
from exports.states import Status
from reconciliation.actions import add_evidence
from tests.support import decisions, situations, transitions
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory, HoldFactory
from tests.support.queries import get_attempt_id
from tests.support.roles import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = f"{EXPORTS}?attention=yes"
REFUSED = seen.Acknowledged(binding=seen.Binding.ATTEMPT, accepted=False)


def create_held_export(destination: Destination) -> ExportJob:
    job = ExportFactory.create(destination=destination)
    run_as("worker", hold_for_review, job, [Finding(check=Check.NO_CONTACTS)], "worker-1")
    return job


@pytest.mark.usefixtures("healthy_processes")
def test_attention_list_shows_the_oldest_export_first(operator: RoleClient, approved_destination: Destination) -> None:
    destination = approved_destination
    other_destination = DestinationFactory.create(approved=True)
    waiting = [
        ExportFactory.create(destination=destination, publish_timed_out=True),
        ExportFactory.create(destination=approved_destination, failed=True),
        create_held_export(approved_destination),
    ]
    ExportFactory.create(destination=destination)
    ExportFactory.create(destination=destination, running=True)
    ExportFactory.create(destination=destination, completed=True)
    ExportFactory.create(destination=other_destination, failed=True)
    create_held_export(other_destination)
    ExportFactory.create(destination=other_destination, publish_timed_out=True)

    assert list_export_ids(operator, ATTENTION) == [str(job.id) for job in waiting]
    assert list(dict.fromkeys(list_export_ids(operator, "/admin/attention/"))) == [str(job.id) for job in waiting]
    assert "Needs attention 3 Exports" in text_of(operator.get("/admin/exports/hold/"))
    submit_form(operator, f"{EXPORTS}{waiting[1].id}/dismiss/", reason="Not needed.")
    assert "Needs attention 2 Exports" in text_of(operator.get("/admin/"))


def test_attention_list_omits_dismissed_and_replaced_exports(
    operator: RoleClient, approved_destination: Destination
) -> None:
    replaced = ExportFactory.create(destination=approved_destination, failed=True)
    dismissed = ExportFactory.create(destination=approved_destination, failed=True)
    replacement = ExportFactory.create(original=replaced)
    page = f"{EXPORTS}{dismissed.id}/dismiss/"

    assert submit_form(operator, page, reason="The partner needs it no longer.").status_code == 302
    assert list_export_ids(operator, ATTENTION) == []
    assert "Dismissed by olga: “The partner needs it no longer”" in text_of(
        operator.get(f"{EXPORTS}{dismissed.id}/change/")
    )

    assert submit_form(operator, page, reason="They need it after all.", undo="yes").status_code == 302
    response = submit_form(operator, f"{EXPORTS}{replacement.id}/cancel/")
    assert response.status_code == 302
    assert set(list_export_ids(operator, ATTENTION)) == {str(replaced.id), str(dismissed.id)}


def test_attention_list_hides_actions_if_the_user_lacks_permission(
    staff: RoleClient, operator: RoleClient, viewer: RoleClient, approved_destination: Destination
) -> None:
    unknown = ExportFactory.create(destination=approved_destination, publish_timed_out=True)
    held = create_held_export(approved_destination)
    hold = Hold.objects.get(job_id=held.id)
    allowed_roles = {
        f"{EXPORTS}{unknown.id}/reconcile/": {"staff"},
        f"/admin/exports/hold/{hold.id}/end/": {"operator"},
    }
    pages = {
        name: web_client.get("/admin/attention/").content.decode()
        for name, web_client in {"staff": staff, "operator": operator, "viewer": viewer}.items()
    }

    for url, roles in allowed_roles.items():
        assert {name for name, page in pages.items() if url in page} == roles, url


def test_export_needs_attention_if_evidence_contradicts_its_outcome(
    staff: RoleClient, approved_destination: Destination
) -> None:
    lost = ExportFactory.create(destination=approved_destination, publish_timed_out=True)
    arrived = ExportFactory.create(destination=approved_destination, completed=True)
    decisions.reconcile(lost, Status.COMPLETED)
    assert list_export_ids(staff, ATTENTION) == []

    transitions.append_evidence(lost, REFUSED)
    statement = seen.PartnerStatement(
        received=False, reference="mail", observed_by="user:rita", observed_at=arrived.created_at
    )
    add_evidence(arrived.tenant_id, arrived.id, get_attempt_id(arrived), statement)

    assert set(list_export_ids(staff, ATTENTION)) == {str(lost.id), str(arrived.id)}
    decisions.correct(arrived)
    assert str(arrived.id) in list_export_ids(staff, ATTENTION)  # now listed as a failure


def test_completed_export_needs_no_attention_after_an_acknowledgment(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, completed=True)

    transitions.append_evidence(
        job,
        seen.LaterCheck(files={str(job.expected_file_name): seen.StatResult(found=seen.Found.ABSENT)}),
        seen.Acknowledged(binding=seen.Binding.ATTEMPT),
    )

    assert list_export_ids(staff, ATTENTION) == []


def test_held_export_needs_no_attention_after_its_destination_changes(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = create_held_export(approved_destination)
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=DestinationFactory.create(tenant=approved_destination.tenant).id,
        expected_version=1,
        changed_by="user:ann",
        reason=None,
    )

    assert list_export_ids(staff, ATTENTION) == []


def is_routine(detail: str) -> bool:
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT exports_is_routine_evidence(%s)", [detail])
        return bool(cursor.fetchone()[0])


def test_evidence_of_a_normal_delivery_is_classified_as_routine() -> None:
    kinds = {each.model_fields["kind"].default for each in get_args(seen.Evidence)}
    routine = {kind for kind in kinds if is_routine(json.dumps({"text": "", "kind": kind}))}

    assert routine == {"about_to_publish", "published", "not_published", "interrupted"}
    assert is_routine(seen.encode(seen.Acknowledged(binding=seen.Binding.KEY)))
    assert not is_routine(seen.encode(REFUSED))
    assert not is_routine("not JSON")
    assert not is_routine("[" * 100_000)


def test_attention_list_uses_constant_number_of_queries(staff: RoleClient, approved_destination: Destination) -> None:
    counts = []
    ExportFactory.create(destination=approved_destination, failed=True)
    staff.get(ATTENTION)  # fills the cache of contracts
    for more in (1, 4):
        for _ in range(more):
            ExportFactory.create(destination=approved_destination, publish_timed_out=True)
            ExportFactory.create(destination=approved_destination, failed=True)
            create_held_export(approved_destination)
            transitions.append_evidence(ExportFactory.create(destination=approved_destination, completed=True), REFUSED)
        with CaptureQueriesContext(connections["api"]) as queries:
            staff.get(ATTENTION)
        counts.append(len(queries))

    assert counts[0] == counts[1]


def test_export_reconciled_as_delivered_needs_attention_if_publishing_was_refused(
    staff: RoleClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, unknown=True)
    decisions.reconcile(job, Status.COMPLETED)

    transitions.append_evidence(job, transitions.published(job, seen.Reply.REFUSED))

    assert list_export_ids(staff, ATTENTION) == [str(job.id)]


def test_attention_page_lists_a_pause_even_if_no_export_waits(destination: Destination) -> None:
    hold = HoldFactory.create(destination=destination, reason="Server move")
    HoldFactory.create(destination=DestinationFactory.create(), reason="Not ours")

    response = sign_in_as("Export administrators", destination.tenant).get("/admin/attention/")

    assert f"On hold Paused {destination.name} Server move" in text_of(response)
    assert "Not ours" not in text_of(response)
    assert f'/hold/{hold.id}/end/">Resume<' in response.content.decode()


@pytest.mark.usefixtures("healthy_processes")
def test_proposal_is_offered_only_to_an_approver_who_did_not_write_it(
    viewer: RoleClient, destination: Destination
) -> None:
    author, second = (sign_in_as("Export administrators", destination.tenant, username=name) for name in ("al", "bea"))
    ContractFactory.create(destination=destination, created_by="user:al")

    pages = [user.get("/admin/attention/") for user in (author, second, viewer)]

    assert [[item.action for item in page.context["items"]] for page in pages] == [["Open"], ["Review"], []]


def test_one_click_dismissal_needs_its_later_export(operator: RoleClient, approved_destination: Destination) -> None:
    failed = ExportFactory.create(destination=approved_destination, failed=True)
    later = ExportFactory.create(destination=approved_destination)
    click = fields_of(operator.get(export_url(failed.id)), "dismiss-form")
    transitions.cancel(later)

    assert operator.post(export_url(failed.id, "dismiss"), click).status_code == 302
    assert not Dismissal.objects.exists()


@pytest.mark.usefixtures("healthy_processes")
def test_waiting_exports_lead_to_what_holds_them(tenant: Tenant) -> None:
    stuck, paused, refused, down, planned = DestinationFactory.create_batch(5, tenant=tenant, approved=True)
    for job in (
        ExportFactory.create(destination=stuck),
        situations.held(paused, HoldCause.PAUSED, "Shop closed"),
        situations.held(refused, HoldCause.UNREACHABLE, "The password was refused."),
        situations.held(down, HoldCause.UNREACHABLE, "The connection was refused.", is_outage=True),
        situations.delayed(planned),
    ):
        transitions.backdate_creation(job, seconds=600)

    items = sign_in_as("Export administrators", tenant).get("/admin/attention/").context["items"]

    assert {item.subject: item.action for item in items} == {
        stuck.name: "Check health",
        paused.name: "Open partner",
        refused.name: "Check connection details",
        down.name: "Open partner",
    }


@pytest.mark.parametrize("is_for_several", [False, True])
def test_dismissal_reason_with_line_breaks_may_fill_its_box(
    operator: RoleClient, destination: Destination, *, is_for_several: bool
) -> None:
    job = ExportFactory.create(destination=destination, failed=True)
    url = f"{EXPORTS}{job.id}/dismiss/"
    if is_for_several:
        url = operator.post(f"{EXPORTS}many/?kind=dismiss", {"job": job.id})["Location"]
    (limit,) = re.findall(r'<textarea[^>]* maxlength="(\d+)"', operator.get(url).text)
    typed = ("Wrong people\n" * 20).ljust(int(limit), "!")
    posted = typed.replace("\n", "\r\n")

    assert submit_form(operator, url, reason=f"{posted}!").status_code == 400
    assert submit_form(operator, url, reason=posted).status_code == 302
    run_bulk_actions()

    assert Dismissal.objects.get().reason == typed
