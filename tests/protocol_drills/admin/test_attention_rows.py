"""Tests for the rows of "Needs attention" that stand for several exports."""

import re
from typing import Any

import pytest

from exports.access import APPROVERS
from exports.models import BulkActionItem, Destination, Dismissal, ExportJob, Tenant
from exports.states import Status
from tests.support import decisions, transitions
from tests.support.console.pages import (
    find_suggested,
    list_export_ids,
    run_bulk_actions,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.console.query_plans import capture_queries
from tests.support.constants import ALIASES
from tests.support.factories import DestinationFactory, ExportFactory
from tests.support.roles import RoleClient

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("healthy_processes")]

ATTENTION = "/admin/attention/"
OVERVIEW = "/admin/"


def create_exports(count: int, partner: Destination, **state: Any) -> list[ExportJob]:
    return ExportFactory.create_batch(count, destination=partner, own_contact=True, **state)


def create_denied(partner: Destination) -> None:
    (job,) = create_exports(1, partner, unknown=True)
    transitions.append_evidence(job, decisions.build_denial(job))
    decisions.reconcile(job, Status.FAILED)


def press(user: RoleClient, path: str, label: str) -> str:
    """Press a row's button, and return the URL of the form that it opens."""
    ((url, ids),) = re.findall(rf'formaction="([^"]+)"\s+name="job" value="([^"]+)"[^>]*>{label}<', user.get(path).text)
    return str(user.post(url, {"job": ids})["Location"])


@pytest.mark.parametrize("path", [ATTENTION, OVERVIEW])
def test_row_opens_the_form_for_exactly_its_exports(
    staff: RoleClient, tenant: Tenant, approved_destination: Destination, path: str
) -> None:
    recalled, answered, *alike = create_exports(5, approved_destination, unknown=True)
    transitions.cancel(recalled)
    transitions.append_evidence(answered, decisions.build_partner_statement(answered))
    create_exports(1, approved_destination, failed=True)
    create_exports(2, DestinationFactory.create(tenant=tenant, approved=True), unknown=True)

    press(staff, path, "Reconcile 3 exports")

    assert {item.job_id for item in BulkActionItem.objects.all()} == {job.id for job in alike}
    page = staff.get(path)
    assert [item.count for item in page.context["items"]] == [1, 1, 3, 1, 1, 1]
    assert "Show all" not in text_of(page)


def test_row_has_more_exports_than_the_page_has_rows(
    operator: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.attention.MAX_EXPORT_ROWS", 2)
    failed = create_exports(1, approved_destination, failed=True)
    create_exports(2, approved_destination, unknown=True)
    failed += create_exports(3, approved_destination, failed=True)

    assert "The export list has 1 more." in text_of(operator.get(ATTENTION))
    submit_form(operator, press(operator, ATTENTION, "Replace 4 exports"), reason="Outage")
    run_bulk_actions()

    assert {job.replaces_job_id for job in ExportJob.objects.filter(status="Queued")} == {job.id for job in failed}


@pytest.mark.usefixtures("staff", "operator")
def test_reader_who_may_not_take_the_step_is_told_who_may(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    jobs = create_exports(3, approved_destination, unknown=True) + create_exports(3, approved_destination, failed=True)

    page = viewer.get(ATTENTION)

    assert "which of them their server's log shows. Ask rita to record the answer." in text_of(page)
    assert "None was delivered. Ask olga to replace them." in text_of(page)
    assert find_suggested(page) == {}
    assert list_export_ids(viewer, ATTENTION) == [str(job.id) for job in jobs]


def test_button_counts_the_exports_that_its_reader_may_replace(
    operator: RoleClient, tenant: Tenant, approved_destination: Destination
) -> None:
    approver = sign_in_as(APPROVERS, tenant, username="tom")
    create_exports(2, approved_destination, failed=True)
    create_denied(approved_destination)
    create_exports(1, approved_destination, reconciled_to_failed=True)  # Nobody has asked about this one.

    assert list(find_suggested(approver.get(ATTENTION))) == ["Replace 3 exports", "Replace"]
    assert "Ask tom to replace 1 of them." in text_of(operator.get(ATTENTION))
    assert "Send 2 replacements Back" in text_of(operator.get(press(operator, ATTENTION, "Replace 2 exports")))


def test_failures_that_a_later_export_made_up_for_are_dismissed_together(
    operator: RoleClient, approved_destination: Destination
) -> None:
    failed = ExportFactory.create_batch(3, destination=approved_destination, name="Nightly", failed=True)
    ExportFactory.create(destination=approved_destination, name="Nightly", completed=True)

    submit_form(operator, press(operator, ATTENTION, "Dismiss 3 exports"), reason="Sent since")
    run_bulk_actions()

    assert {dismissal.job_id for dismissal in Dismissal.objects.all()} == {job.id for job in failed}


def test_failures_with_one_remedy_share_its_link(tenant: Tenant, approved_destination: Destination) -> None:
    create_exports(3, approved_destination, failed=True)
    Destination.objects.update(is_enabled=False)

    page = sign_in_as("Export administrators", tenant).get(ATTENTION)

    assert f"3 exports · {approved_destination.name} Nothing can be sent until the partner is" in text_of(page)
    assert list(find_suggested(page)) == ["Open partner settings"]


def test_queries_do_not_grow_with_the_exports_of_a_row(tenant: Tenant, approved_destination: Destination) -> None:
    user = sign_in_with_all_roles(tenant)
    counts = []
    for total in (3, 6):
        create_exports(3, approved_destination, unknown=True)
        for _ in range(3):
            create_denied(approved_destination)
        form = press(user, ATTENTION, f"Replace {total} exports")
        with capture_queries("api", "reconciliation") as queries:
            user.get(ATTENTION)
            user.get(form)
        counts.append(len(queries))

    assert counts[0] == counts[1]
