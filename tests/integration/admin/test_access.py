"""Tests for role and tenant checks in the console.

They cover the export pages, the hold pages, and each model's list and detail pages. No test may change the
records of `own` or `other`, because all share them.
"""

import uuid
from dataclasses import dataclass
from typing import Any

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.contrib.contenttypes.models import ContentType
from django.urls import reverse

from exports.access import GROUPS
from exports.admin.site import MODEL_ADMINS
from exports.files.safety import Check, Finding
from exports.models import (
    BulkAction,
    CancellationRequest,
    Client,
    Dismissal,
    ExportAttemptEvent,
    ExportJob,
    Hold,
    OutboxMessage,
    OverwriteAgreement,
    Schedule,
    Subscription,
    Tenant,
)
from exports.queue.holds import hold_for_review
from tests.support.console.crawler import list_custom_urls
from tests.support.console.pages import sign_in_as, sign_in_with_all_roles, signed_in
from tests.support.factories import (
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    HoldFactory,
    ScheduleFactory,
    UserFactory,
)
from tests.support.roles import RoleClient, run_as
from tests.support.transitions import cancel

OPERATORS = "Export operators"
APPROVERS = "Export replacement approvers"
STAFF = "Reconciliation staff"
ADMINISTRATORS = "Export administrators"
ACTION_ROLES = {
    "cancel": OPERATORS,
    "cancel_recall": OPERATORS,
    "sent_twice": OPERATORS,
    "terms": OPERATORS,
    "dismiss": OPERATORS,
    "again": OPERATORS,
    "send_now": OPERATORS,
    "replace": APPROVERS,
    "replace_agreement": APPROVERS,
    "reconcile": STAFF,
    "correct": STAFF,
    "answer": STAFF,
}
"""Maps each export action in the console to the user role that is needed to open the action's page."""
SHARED_WITH_DOWNLOADERS = {"cancel", "cancel_recall", "sent_twice", "again", "send_now"}
BULK_ACTION_TYPES = {"cancel": OPERATORS, "dismiss": OPERATORS, "replace": APPROVERS, "reconcile": STAFF}
LIST_PAGES = {"start", "many", "bulk", "bulk_table", "download"}
HOLD_PAGES = {"pause", "freeze", "end"}
ADMINISTRATOR_LISTS = {"client"}
"""The list pages that are restricted to administrators and auditors."""
PER_USER_MODELS = {"subscription"}
"""The models whose console permissions are tested separately, in tests/integration/notifications."""
INVALID_DATA = {"reason": "x", "confirmed": "yes"}
"""Deliberately incomplete form data, so that even an authorized POST request changes nothing."""


@dataclass(frozen=True)
class TenantPages:
    """One tenant's sample objects, used to build console URLs."""

    tenant: Tenant
    job: ExportJob
    pause: Hold
    guard: Hold
    schedule: Schedule
    client: Client

    def action_url(self, name: str) -> str:
        return reverse(f"admin:exports_exportjob_{name}", args=[self.job.id])

    @property
    def records(self) -> dict[str, object]:
        """Map each model name to the primary key of a sample object that belongs to `self.tenant`."""
        return {
            "exportjob": self.job.id,
            "exportattemptevent": ExportAttemptEvent.objects.filter(job_id=self.job.id).latest("id").id,
            "outboxmessage": OutboxMessage.objects.get(job_id=self.job.id).message_id,
            "destination": self.job.destination_id,
            "destinationcontract": self.job.destination.active_contract_id,
            "hold": self.pause.id,
            "schedule": self.schedule.id,
            "tenant": self.tenant.id,
            "client": self.client.id,
        }


def create_tenant_pages() -> TenantPages:
    destination = DestinationFactory.create(approved=True)
    job = ExportFactory.create(destination=destination, unknown=True)
    waiting = ExportFactory.create(destination=destination)
    run_as("worker", hold_for_review, waiting, [Finding(check=Check.NO_CONTACTS)], "worker-1")
    pause = HoldFactory.create(destination=destination)
    cancel(job)
    schedule = ScheduleFactory.create(destination=destination)
    client = ApiTestClientFactory.create(tenants=[destination.tenant]).client
    return TenantPages(destination.tenant, job, pause, Hold.objects.get(job_id=waiting.id), schedule, client)


@pytest.fixture(scope="module")
def own(shared_rows: None) -> TenantPages:  # noqa: ARG001 - commits and cleans up the rows
    return create_tenant_pages()


@pytest.fixture(scope="module")
def other(shared_rows: None) -> TenantPages:  # noqa: ARG001 - commits and cleans up the rows
    return create_tenant_pages()


def get_url(name: str, key: object) -> str:
    return f"/admin/exports/{name}/{key}/change/"


def may_act(group: str, action: str, allowed: str, *, is_bulk: bool = False) -> bool:
    if (group, action) == (OPERATORS, "replace") and is_bulk:
        return True  # The plan skips what may have arrived.
    if (group, action) == (STAFF, "sent_twice"):
        return True
    return group == allowed or (group == "Downloaders" and action in SHARED_WITH_DOWNLOADERS)


def count_rows() -> tuple[int, ...]:
    """Return the row counts that export and hold actions would change."""
    tables: tuple[Any, ...] = (CancellationRequest, ExportAttemptEvent, ExportJob, OverwriteAgreement, Dismissal)
    return (*(table.objects.count() for table in tables), Hold.objects.filter(ended_at=None).count())


def test_all_export_and_hold_urls_have_an_access_test() -> None:
    assert list_custom_urls("exportjob") == ACTION_ROLES.keys() | LIST_PAGES | {
        "receipt",
        "contacts",
        "recipients",
        "file",
    }  # see test_receipt, test_recipients and test_downloading
    assert list_custom_urls("hold") == HOLD_PAGES


# test_roles.py shows that every other role may view the same models as the viewers.
@pytest.mark.parametrize("group", ["Export viewers", "Export auditors", ADMINISTRATORS])
def test_model_pages_enforce_role_and_tenant(own: TenantPages, other: TenantPages, group: str) -> None:
    inaccessible = other.records
    web_client = sign_in_as(group, own.tenant)
    assert set(own.records) | PER_USER_MODELS == {str(model._meta.model_name) for model in MODEL_ADMINS}

    for name, key in own.records.items():
        is_allowed = group in {ADMINISTRATORS, "Export auditors"} or name not in ADMINISTRATOR_LISTS
        listed = web_client.get(reverse(f"admin:exports_{name}_changelist"), {"q": str(own.job.id)})
        assert listed.status_code == (200 if is_allowed else 403), name
        assert get_url(name, inaccessible[name]) not in listed.content.decode(), name
        assert web_client.get(get_url(name, key)).status_code == (200 if is_allowed else 403), name


def test_record_of_another_tenant_looks_like_a_missing_one(own: TenantPages, other: TenantPages) -> None:
    web_client = sign_in_with_all_roles(own.tenant)

    for name, key in other.records.items():
        missing = 2_000_000_000 if isinstance(key, int) else uuid.uuid4()
        responses = [web_client.get(get_url(name, each)) for each in (key, missing, "x")]
        assert [response.status_code for response in responses] == [404] * 3, name
        assert len({response.content for response in responses}) == 1, name


@pytest.mark.parametrize("group", GROUPS)
def test_export_actions_enforce_the_role(own: TenantPages, group: str) -> None:
    web_client = sign_in_as(group, own.tenant)
    before = count_rows()

    for name, allowed in ACTION_ROLES.items():
        is_allowed = may_act(group, name, allowed)
        opened = 405 if name in {"send_now", "cancel_recall", "sent_twice"} else 200
        assert web_client.get(own.action_url(name)).status_code == (opened if is_allowed else 403), name
        refused = {"again": 405, "send_now": 302, "correct": 409, "answer": 409}.get(name, 400)
        body = {} if name == "dismiss" else INVALID_DATA
        assert web_client.post(own.action_url(name), body).status_code == (refused if is_allowed else 403), name
    assert count_rows() == before


@pytest.mark.parametrize(("name", "allowed"), ACTION_ROLES.items())
def test_export_of_another_tenant_looks_like_a_missing_one(
    own: TenantPages, other: TenantPages, name: str, allowed: str
) -> None:
    urls = [reverse(f"admin:exports_exportjob_{name}", args=[key]) for key in (other.job.id, uuid.uuid4(), "x")]

    for group in (allowed, "Export viewers"):
        web_client = sign_in_as(group, own.tenant)
        for method in (web_client.get, web_client.post):
            responses = [method(url) for url in urls]
            assert [response.status_code for response in responses] == [404] * 3, group
            assert len({response.content for response in responses}) == 1, group


@pytest.mark.parametrize("group", GROUPS)
def test_bulk_action_is_accessible_only_to_its_creator(own: TenantPages, group: str) -> None:
    has_bulk_actions = any(may_act(group, *each) for each in BULK_ACTION_TYPES.items())
    author = sign_in_as(OPERATORS, own.tenant)
    web_client = sign_in_as(group, own.tenant)
    many = f"{reverse('admin:exports_exportjob_many')}?matching=yes&kind="
    plan = str(author.post(f"{many}cancel")["Location"])
    before = count_rows()

    assert web_client.get(f"{many}cancel").status_code == 405
    for verb, allowed in BULK_ACTION_TYPES.items():
        assert web_client.post(f"{many}{verb}").status_code == (
            302 if may_act(group, verb, allowed, is_bulk=True) else 403
        )
    assert web_client.post(f"{many}destroy").status_code == 404
    for url in (plan, f"{plan}table/"):
        assert web_client.get(url).status_code == (404 if has_bulk_actions else 403)
        assert author.get(url).status_code == 200
    assert web_client.post(plan, {"reason": "x"}).status_code == (404 if has_bulk_actions else 403)
    assert not BulkAction.objects.exclude(confirmed_at=None).exists()
    assert count_rows() == before


@pytest.mark.parametrize("group", GROUPS)
def test_hold_actions_enforce_role_and_tenant(own: TenantPages, other: TenantPages, group: str) -> None:
    is_allowed = group == ADMINISTRATORS
    web_client = sign_in_as(group, own.tenant)
    before = count_rows()
    pause = reverse("admin:exports_hold_pause")
    freeze = reverse("admin:exports_hold_freeze")

    for records, opened, refused in ((own, 200, 400), (other, 404, 404)):
        for scope in (f"destination={records.job.destination_id}", f"tenant={records.tenant.id}"):
            assert web_client.get(f"{pause}?{scope}").status_code == (opened if is_allowed else 403)
            assert web_client.post(f"{pause}?{scope}", INVALID_DATA).status_code == (refused if is_allowed else 403)
    for method in (web_client.get, web_client.post):
        assert method(freeze).status_code == 403  # it would hold the other tenant's exports too
    for hold, ends in ((own.pause, ADMINISTRATORS), (own.guard, OPERATORS)):
        end = reverse("admin:exports_hold_end", args=[hold.id])
        assert web_client.get(end).status_code == (200 if group == ends else 403)
        assert web_client.post(end, {}).status_code == (400 if group == ends else 403)
    for hold_id in (other.pause.id, other.guard.id, uuid.uuid4()):
        assert web_client.post(reverse("admin:exports_hold_end", args=[hold_id]), {"reason": "x"}).status_code == 404
    assert count_rows() == before


@pytest.mark.parametrize("group", GROUPS)
def test_freezing_all_exports_requires_administrator_role(own: TenantPages, other: TenantPages, group: str) -> None:
    web_client = sign_in_as(group, own.tenant, other.tenant)
    freeze = reverse("admin:exports_hold_freeze")

    assert web_client.get(freeze).status_code == (200 if group == ADMINISTRATORS else 403)


def list_urls(records: TenantPages) -> list[str]:
    plain = ["admin:index", "admin:health", "admin:exports_exportjob_many", "admin:exports_hold_freeze"]
    plain += [f"admin:exports_{name}_changelist" for name in ("exportjob", "cancellationrequest", "delivery", "hold")]
    named = [
        get_url("exportjob", records.job.id),
        reverse("admin:exports_exportjob_bulk", args=[uuid.uuid4()]),
        reverse("admin:exports_exportjob_bulk_table", args=[uuid.uuid4()]),
        reverse("admin:exports_hold_end", args=[records.pause.id]),
        f"{reverse('admin:exports_hold_pause')}?tenant={records.tenant.id}",
    ]
    return [*map(records.action_url, ACTION_ROLES), *map(reverse, plain), *named]


def test_anonymous_requests_redirect_to_sign_in(own: TenantPages) -> None:
    web_client = RoleClient()
    before = count_rows()

    for url in list_urls(own):
        for method in (web_client.get, web_client.post):
            response = method(url)
            assert response.status_code == 302, url
            assert response["Location"].startswith("/admin/login/?next="), url
    assert count_rows() == before


def test_user_without_a_role_sees_only_the_overview(own: TenantPages) -> None:
    web_client = signed_in(UserFactory.create(tenants=[own.tenant]))

    for url in list_urls(own)[1:]:
        if url != "/admin/":
            assert web_client.get(url).status_code in {403, 404, 405}, url
    assert "You have no role yet." in web_client.get("/admin/").content.decode()


def test_removed_user_is_refused_everywhere_whatever_their_roles(own: TenantPages) -> None:
    user = UserFactory.create()
    user.groups.set(Group.objects.all())
    account_pages = map(reverse, ("account_change_password", "mfa_index", "usersessions_list"))
    before = count_rows()

    for url in (*list_urls(own), "/admin/team/", reverse("admin:exports_destination_new"), *account_pages):
        for method in ("get", "post"):
            web_client = signed_in(user)
            response = getattr(web_client, method)(url)
            assert (response.status_code, "You no longer have access" in response.text) == (403, True), url
            assert web_client.get(url).status_code == 302, url
    assert count_rows() == before


def test_removing_a_role_revokes_access_immediately(own: TenantPages) -> None:
    user = UserFactory.create(tenants=[own.tenant], role=STAFF)
    web_client = signed_in(user)
    assert web_client.get(own.action_url("reconcile")).status_code == 200

    user.groups.remove(Group.objects.get(name=STAFF))

    assert web_client.get(own.action_url("reconcile")).status_code == 403


def test_forms_require_csrf_token(own: TenantPages) -> None:
    web_client = signed_in(UserFactory.create(is_superuser=True))
    before = count_rows()
    web_client.handler.enforce_csrf_checks = True
    urls = [own.action_url(name) for name in ACTION_ROLES]

    for url in (*urls, f"{reverse('admin:exports_exportjob_many')}?kind=cancel&matching=yes"):
        assert web_client.post(url, INVALID_DATA).status_code == 403, url
    assert count_rows() == before


def test_builtin_admin_forms_cannot_modify_records(own: TenantPages) -> None:
    keys = own.records
    web_client = signed_in(UserFactory.create(is_superuser=True))

    for model in MODEL_ADMINS.keys() - {Client, Schedule, Subscription}:
        name = str(model._meta.model_name)
        rows = list(model._default_manager.order_by("pk").values())
        listed = reverse(f"admin:exports_{name}_changelist")
        assert web_client.post(f"{listed}add/", {"name": "new"}).status_code in {403, 404}, name
        assert web_client.post(f"{listed}{keys[name]}/delete/", {"post": "yes"}).status_code in {403, 404}, name
        web_client.post(get_url(name, keys[name]), {"name": "changed", "reason": "changed"})
        assert list(model._default_manager.order_by("pk").values()) == rows, name


def test_builtin_admin_views_do_not_expose_other_tenants(own: TenantPages, other: TenantPages) -> None:
    inaccessible = other.records
    user: User = UserFactory.create(tenants=[own.tenant], role=ADMINISTRATORS)
    user.user_permissions.add(Permission.objects.get(codename="view_contact"))
    web_client = signed_in(user)
    urls = [
        f"/admin/exports/{name}/{key}/{page}/" for name, key in inaccessible.items() for page in ("history", "delete")
    ]
    urls += [f"/admin/r/{kind.id}/{uuid.uuid4()}/" for kind in ContentType.objects.filter(model="destinationsecret")]
    field = "app_label=exports&model_name=exportattemptevent&field_name=job"
    urls.append(f"/admin/autocomplete/?{field}&term={inaccessible['exportjob']}")

    for url in urls:
        assert web_client.get(url).status_code in {403, 404}, url
    for column in ("claimed_by", "tenant__name__startswith", "destination__contracts__terms__host"):
        assert web_client.get("/admin/exports/exportjob/", {column: "a"}).status_code == 400


def test_builtin_user_and_group_pages_are_disabled(own: TenantPages) -> None:
    user = UserFactory.create(tenants=[own.tenant], role="Export viewers")
    group = user.groups.get()
    web_client = signed_in(UserFactory.create(is_superuser=True))
    urls = [f"/admin/auth/user/{user.id}/delete/", "/admin/auth/group/add/"]
    urls += [f"/admin/auth/group/{group.id}/{verb}/" for verb in ("change", "delete")]

    for url in urls:
        assert web_client.post(url, {"post": "yes", "name": "others"}).status_code == 404, url
