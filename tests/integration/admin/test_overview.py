"""Tests for the console's overview page: items that need attention, statistics and the setup checklist."""

import re
from datetime import timedelta
from typing import Any
from uuid import UUID

import pytest
from django.db import connections
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from exports.choices import HoldCause
from exports.models import Destination, ExportJob, ProcessHeartbeat, Tenant
from tests.support.console.pages import list_export_ids, sign_in_as, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve, propose
from tests.support.factories import (
    AttemptProgressFactory,
    ContactFactory,
    ContractFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    UnconfirmedAccountFactory,
    UserFactory,
)
from tests.support.gnupg import run_gnupg
from tests.support.roles import RoleClient
from tests.support.transitions import backdate_creation, cancel

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("healthy_processes"),
]

ALL_CLEAR = "Nothing needs your attention."
NOT_STARTED = "No process has been able to start it. Whoever runs this installation should check the logs."


def overview(web_client: RoleClient) -> str:
    return text_of(web_client.get("/admin/")).partition("Times in UTC")[2]


def test_overview_reports_failed_exports_but_not_healthy_ones(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    ExportFactory.create(destination=approved_destination, completed=True)
    ExportFactory.create(destination=approved_destination, delivering=True)
    ExportFactory.create(destination=approved_destination)
    assert ALL_CLEAR in overview(viewer)

    ExportFactory.create(destination=approved_destination, failed=True)

    assert ALL_CLEAR not in overview(viewer)
    assert f"Failed {approved_destination.name} The file could not be built." in overview(viewer)


@pytest.mark.parametrize(
    ("held", "message"),
    [
        ({"reason": "The partner moves."}, "The partner moves. 2 h ago Open partner"),
        ({"cause": HoldCause.UNREACHABLE, "reason": "No route to host."}, "No route to host. 2 h ago Open partner"),
        ({"cause": HoldCause.FULL, "reason": "Full."}, "The partner's limit of concurrent exports is reached."),
        (None, f"{NOT_STARTED} 2 h ago Check health"),
    ],
)
def test_overview_shows_why_exports_to_a_partner_are_delayed(
    held: dict[str, Any] | None, message: str, viewer: RoleClient, approved_destination: Destination
) -> None:
    if held:
        HoldFactory.create(destination=approved_destination, **held)
    for seconds in (600, 7_200):
        backdate_creation(ExportFactory.create(destination=approved_destination), seconds=seconds)

    text = overview(viewer)

    assert f"{approved_destination.name} 2 exports are waiting. {message}" in text
    assert ALL_CLEAR not in text


def test_attention_page_does_not_deny_the_hold_that_it_lists(viewer: RoleClient, destination: Destination) -> None:
    backdate_creation(ExportFactory.create(destination=destination), seconds=60)

    text = text_of(viewer.get("/admin/attention/"))

    assert f"On hold {destination.name} 1 export is waiting." in text
    assert text.lower().count("on hold") == 1
    assert "All holds, including ended ones" in text


def test_overview_warns_about_exports_that_have_no_approved_contract(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    without = DestinationFactory.create(tenant=approved_destination.tenant)
    backdate_creation(ExportFactory.create(destination=without), seconds=60)

    page = viewer.get("/admin/")

    assert f"{without.name} 1 export is waiting." in text_of(page)
    assert "The contract is not approved yet" in text_of(page)
    assert f'href="/admin/exports/destination/{without.id}/change/"' in page.content.decode()


@pytest.mark.parametrize(
    ("missing", "message"),
    [
        (["worker"], "No worker is running. Exports do not start."),
        (["dispatcher"], "The dispatcher is not running. Exports do not start."),
        (["beat", "exports", "maintenance"], "The scheduler is not running. Recovery and the sweeper do not run."),
        (["exports"], "No export worker is running, or it receives no messages."),
    ],
)
def test_component_outage_is_shown_with_its_impact(missing: list[str], message: str, viewer: RoleClient) -> None:
    ProcessHeartbeat.objects.filter(process_id__in=missing).delete()

    text = overview(viewer)

    assert message in text
    assert text.count("Check health") == 1
    assert message in text_of(viewer.get("/admin/health/"))


def test_overview_links_to_the_items_that_outages_push_off_it(viewer: RoleClient, tenant: Tenant) -> None:
    ProcessHeartbeat.objects.filter(process_id__in=["worker", "dispatcher"]).delete()
    for partner in DestinationFactory.create_batch(5, approved=True, tenant=tenant):
        ExportFactory.create(destination=partner, failed=True)
    outages = overview(viewer).count("Check health")

    assert outages > 1
    assert f"Show all {outages + 5}" in overview(viewer)


def test_overview_counts_match_the_lists_they_link_to(viewer: RoleClient, approved_destination: Destination) -> None:
    for destination in (approved_destination, DestinationFactory.create()):
        ExportFactory.create(destination=destination)
        ExportFactory.create(destination=destination)
        ExportFactory.create(destination=destination, running=True)
        ExportFactory.create(destination=destination, completed=True)
        cancel(ExportFactory.create(destination=destination))

    page = viewer.get("/admin/").content.decode()
    numbers = re.findall(r'class="card stat" href="([^"]+)">.*?<strong>(\d+)', page, flags=re.DOTALL)

    assert [count for _url, count in numbers] == ["1", "3"]
    for url, count in numbers:
        assert len(list_export_ids(viewer, url.replace("&amp;", "&"))) == int(count)
    assert 'aria-label="Waiting: 2, Cancelled: 1, Delivered: 1, Preparing: 1"' in page


def test_overview_shows_the_setup_checklist_until_the_first_delivery(viewer: RoleClient, tenant: Tenant) -> None:
    assert overview(viewer).count("To do") == 5
    ContactFactory.create(tenant=tenant)
    destination = DestinationFactory.create(approved=True, tenant=tenant)
    assert overview(viewer).count("To do") == 1
    assert "Contacts 1 Data as of" in overview(viewer)

    ExportFactory.create(destination=destination, completed=True)

    assert "Get started" not in overview(viewer)


def test_checklist_asks_for_a_second_administrator_until_one_can_approve(tenant: Tenant) -> None:
    owner = UserFactory.create(tenants=[tenant], is_superuser=True)
    web_client = signed_in(owner)
    UserFactory.create(tenants=[tenant], role="Export operators")
    assert "To do Invite a second administrator" in overview(web_client)
    assert "Invite a colleague</a>" in web_client.get("/admin/").text

    colleague = UserFactory.create(tenants=[tenant], role="Export administrators")
    unconfirmed = UnconfirmedAccountFactory.create(user=colleague, invited_by=owner)
    assert "To do Invite a second administrator" in overview(web_client)

    unconfirmed.delete()
    assert "Done Invite a second administrator" in overview(web_client)


def test_checklist_needs_no_second_administrator_with_self_approval(viewer: RoleClient) -> None:
    Tenant.objects.update(allows_self_approval=True)

    assert overview(viewer).count("To do") == 4


def test_proposed_contract_is_listed_until_it_is_approved(destination: Destination) -> None:
    administrator = sign_in_as("Export administrators", destination.tenant)
    version = propose(destination)
    backdate_creation(ExportFactory.create(destination=destination), seconds=60)
    assert "Contract version 1 needs approval. 1 export is waiting." in overview(administrator)

    approve(version)

    assert "needs approval" not in overview(administrator)


@pytest.mark.soak_except("last_author-False-Open", "co_author-True-Review")
@pytest.mark.parametrize(
    ("username", "allows_self_approval", "action"),
    [
        ("last_author", False, "Open"),
        ("co_author", False, "Open"),
        ("invited", False, "Open"),
        ("earlier_author", False, "Review"),
        ("co_author", True, "Review"),
    ],
)
def test_review_is_offered_only_to_those_who_may_approve(
    username: str, action: str, destination: Destination, *, allows_self_approval: bool
) -> None:
    Tenant.objects.update(allows_self_approval=allows_self_approval)
    users = {
        name: UserFactory.create(username=name, tenants=[destination.tenant], role="Export administrators")
        for name in ("earlier_author", "co_author", "last_author", "invited")
    }
    UnconfirmedAccountFactory.create(user=users["invited"], invited_by=users["co_author"])
    approve(propose(destination, "user:earlier_author"))
    ContractFactory.create(destination=destination, created_by="user:co_author")
    ContractFactory.create(destination=destination, created_by="user:last_author")
    user = signed_in(users[username])

    [item] = user.get("/admin/attention/").context["items"]

    assert item.action == action
    assert ("Withdraw this version" in text_of(user.get(item.url))) == (action == "Open")


def test_overview_flags_an_upload_that_makes_no_progress(viewer: RoleClient, approved_destination: Destination) -> None:
    attempt = ExportFactory.create(destination=approved_destination, delivering=True)
    ExportJob.objects.update(delivery_authorized_at=timezone.now() - timedelta(minutes=10))
    assert "Upload stuck" in overview(viewer)

    AttemptProgressFactory.create(job=attempt, bytes_done=64, bytes_total=100)

    assert "Upload stuck" not in overview(viewer)
    assert "64% of 100 bytes" in text_of(viewer.get("/admin/exports/exportjob/"))


def test_overview_shows_a_warning_30_days_before_a_pgp_key_expires(
    viewer: RoleClient, approved_destination: Destination
) -> None:
    administrator = sign_in_as("Export administrators", approved_destination.tenant)
    with run_gnupg() as partner:
        keys = [partner.make_key(f"{lifetime}@partner.example", lifetime) for lifetime in ("31d", "29d")]
    for key, is_announced in zip(keys, (False, True), strict=True):
        ContractFactory.create(destination=approved_destination, terms={"pgp_keys": key}, active=True)
        assert ("Ask the partner for a new key. Open partner" in overview(administrator)) is is_announced
    assert "PGP key" not in overview(viewer)


def test_viewer_sees_a_banner_while_exports_are_frozen(viewer: RoleClient) -> None:
    HoldFactory.create(frozen=True, reason="an incident", created_by="user:otto")

    for path in ("/admin/", "/admin/exports/exportjob/"):
        assert "an incident" in text_of(viewer.get(path)), path


def test_overview_explains_that_the_user_has_no_role(destination: Destination) -> None:
    text = text_of(signed_in(UserFactory.create(tenants=[destination.tenant])).get("/admin/"))

    assert "You have no role yet." in text


def test_overview_uses_constant_number_of_queries(viewer: RoleClient, approved_destination: Destination) -> None:
    counts = []
    ExportFactory.create_batch(3, destination=approved_destination, failed=True)
    viewer.get("/admin/")  # fills the cache of contracts
    for more in (1, 4):
        for _ in range(more):
            other_destination = DestinationFactory.create(tenant=approved_destination.tenant)
            HoldFactory.create(destination=other_destination)
            backdate_creation(ExportFactory.create(destination=other_destination), seconds=600)
            ExportFactory.create(destination=approved_destination, failed=True)
        with CaptureQueriesContext(connections["api"]) as queries:
            viewer.get("/admin/")
        counts.append(len(queries))

    assert counts[0] == counts[1]


def test_held_export_needs_attention_however_many_are_held_for_other_tenants(
    viewer: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.admin.attention.MAX_UNDECIDED", 2)
    # The lowest possible ID puts this tenant's holds first in the index.
    other_destination = DestinationFactory.create(approved=True, tenant__id=UUID(int=1))
    others = ExportFactory.create_batch(2, destination=other_destination)
    own = ExportFactory.create(destination=approved_destination)
    for job in (*others, own):
        HoldFactory.create(cause=HoldCause.GUARD, tenant=job.tenant, job_id=job.id, version=job.version)

    assert str(own.id) in viewer.get("/admin/").text
