"""Every address of the console, by each group, for its own and another tenant: what is foreign looks missing."""

import uuid
from dataclasses import dataclass
from typing import Any

import pytest
from django.contrib import admin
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
from tests.support.console.pages import one_of, signed_in
from tests.support.constants import ALIASES
from tests.support.factories import (
    CallerFactory,
    DestinationFactory,
    ExportFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.routing import RoleClient, run_as
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

OPERATORS, APPROVERS = "Export operators", "Export replacement approvers"
STAFF, ADMINISTRATORS = "Reconciliation staff", "Export administrators"
OF_AN_EXPORT = {
    "cancel": OPERATORS,
    "cancel_outcome": OPERATORS,
    "terms": OPERATORS,
    "dismiss": OPERATORS,
    "again": OPERATORS,
    "send_now": OPERATORS,
    "replace": APPROVERS,
    "replace_agreement": APPROVERS,
    "reconcile": STAFF,
    "correct": STAFF,
    "evidence": STAFF,
}
"""The pages of one export's verbs, and the one group that may use each."""
BULK_ACTION_TYPES = {"cancel": OPERATORS, "dismiss": OPERATORS, "replace": APPROVERS, "reconcile": STAFF}
OF_MANY, OF_HOLDS = {"start", "many", "bulk", "bulk_table", "download"}, {"pause", "freeze", "end"}
ADMINISTERED = {"client"}
"""Lists that only administrators have. Every role has the others."""
OF_PERSONS = {"subscription"}
"""What belongs to single persons of any group: tests/integration/notifications."""
WRONG = {"reason": "x", "confirmed": "yes"}
"""What every form refuses for want of its hidden parts: sent by whoever may, it does nothing."""


@dataclass(frozen=True)
class TenantPages:
    """One of each thing that an address can name, in one tenant."""

    tenant: Tenant
    job: ExportJob
    request_id: uuid.UUID
    pause: Hold
    guard: Hold

    def verb(self, name: str) -> str:
        more = [self.request_id] if name == "cancel_outcome" else []
        address = reverse(f"admin:exports_exportjob_{name}", args=[self.job.id, *more])
        return f"{address}?kind=document" if name == "evidence" else address

    def records(self) -> dict[str, object]:
        """Return the key of one object of each page."""
        return {
            "exportjob": self.job.id,
            "exportattemptevent": ExportAttemptEvent.objects.filter(job_id=self.job.id).latest("id").id,
            "outboxmessage": OutboxMessage.objects.get(job_id=self.job.id).message_id,
            "destination": self.job.destination_id,
            "destinationcontract": self.job.destination.active_contract_id,
            "hold": self.pause.id,
            "schedule": ScheduleFactory.create(destination=self.job.destination).id,
            "tenant": self.tenant.id,
            "client": CallerFactory.create(tenants=[self.tenant]).client.id,
        }


def a_world(tenant: Tenant | None = None) -> TenantPages:
    destination = DestinationFactory.create(approved=True, tenant=tenant or TenantFactory.create())
    job, waiting = (
        ExportFactory.create(destination=destination, unknown=True),
        ExportFactory.create(destination=destination),
    )
    run_as("worker", hold_for_review, waiting, [Finding(check=Check.NO_CONTACTS)], "worker-1")
    pause = Hold.objects.create(destination=destination, reason="A pause.", created_by="user:ann")
    return TenantPages(destination.tenant, job, cancel(job).id, pause, Hold.objects.get(job_id=waiting.id))


def page_of(name: str, key: object) -> str:
    return f"/admin/exports/{name}/{key}/change/"


def written() -> tuple[int, ...]:
    """Count what the verbs write."""
    tables: tuple[Any, ...] = (CancellationRequest, ExportAttemptEvent, ExportJob, OverwriteAgreement, Dismissal)
    return (*(table.objects.count() for table in tables), Hold.objects.filter(ended_at=None).count())


def names_of(model: str) -> set[str]:
    """Return the names of every address that the console has for a table, beyond the framework's own."""
    prefix, framework = f"exports_{model}_", {"changelist", "change", "add", "history", "delete"}
    patterns: Any = [each for group in admin.site.urls[0] for each in getattr(group, "url_patterns", [])]
    names = {str(each.name).removeprefix(prefix) for each in patterns if str(each.name).startswith(prefix)}
    return names - framework


def test_no_address_is_left_out() -> None:
    assert names_of("exportjob") == OF_AN_EXPORT.keys() | OF_MANY | {"receipt", "contacts"}  # see test_receipt
    assert names_of("hold") == OF_HOLDS


@pytest.mark.parametrize("group", GROUPS)
def test_each_group_opens_its_records_for_its_own_tenant_and_finds_nothing_of_another(group: str) -> None:
    mine = a_world()
    own, foreign = mine.records(), a_world().records()
    browser = one_of(group, mine.tenant)
    assert set(own) | OF_PERSONS == {str(model._meta.model_name) for model in MODEL_ADMINS}

    for name, key in own.items():
        may = group == ADMINISTRATORS or name not in ADMINISTERED
        listed = browser.get(reverse(f"admin:exports_{name}_changelist"), {"q": str(own["exportjob"])})
        assert listed.status_code == (200 if may else 403), name
        assert page_of(name, foreign[name]) not in listed.content.decode(), name
        assert browser.get(page_of(name, key)).status_code == (200 if may else 403), name
        missing = 2_000_000_000 if isinstance(key, int) else uuid.uuid4()
        answers = [browser.get(page_of(name, other)) for other in (foreign[name], missing, "x")]
        assert [answer.status_code for answer in answers] == [404 if may else 403] * 3, name
        assert len({answer.content for answer in answers}) == 1, name


@pytest.mark.parametrize("group", GROUPS)
def test_each_verb_opens_to_its_group_for_its_own_tenant_alone(group: str) -> None:
    own, foreign = a_world(), a_world()
    browser, before = one_of(group, own.tenant), written()

    for name, allowed in OF_AN_EXPORT.items():
        may = group == allowed
        opened = 405 if name == "send_now" else 200
        assert browser.get(own.verb(name)).status_code == (opened if may else 403), name
        refused = {"cancel_outcome": 405, "again": 405, "send_now": 302, "correct": 409}.get(name, 400)
        body = {} if name == "dismiss" else WRONG
        assert browser.post(own.verb(name), body).status_code == (refused if may else 403), name
        missing = [own.verb(name).replace(str(own.job.id), other) for other in (str(uuid.uuid4()), "x")]
        for method in (browser.get, browser.post):
            answers = [method(address) for address in (foreign.verb(name), *missing)]
            assert [answer.status_code for answer in answers] == [404] * 3, name
            assert len({answer.content for answer in answers}) == 1, name
    crossed = reverse("admin:exports_exportjob_cancel_outcome", args=[own.job.id, foreign.request_id])
    assert browser.get(crossed).status_code == (404 if group == OPERATORS else 403)
    assert written() == before


@pytest.mark.parametrize("group", GROUPS)
def test_acting_on_many_is_for_who_may_act_on_one_and_each_action_its_makers(group: str) -> None:
    own, acts = a_world(), group in BULK_ACTION_TYPES.values()
    maker, browser = one_of(OPERATORS, own.tenant), one_of(group, own.tenant)
    many = f"{reverse('admin:exports_exportjob_many')}?matching=yes&kind="
    plan, before = str(maker.post(f"{many}cancel")["Location"]), written()

    assert browser.get(f"{many}cancel").status_code == 405
    for verb, allowed in BULK_ACTION_TYPES.items():
        assert browser.post(f"{many}{verb}").status_code == (302 if group == allowed else 403)
    assert browser.post(f"{many}destroy").status_code == 404
    for address in (plan, f"{plan}table/"):
        assert browser.get(address).status_code == (404 if acts else 403)
        assert maker.get(address).status_code == 200
    assert browser.post(plan, {"reason": "x"}).status_code == (404 if acts else 403)
    assert not BulkAction.objects.exclude(confirmed_at=None).exists()
    assert written() == before


@pytest.mark.parametrize("group", GROUPS)
def test_holds_are_opened_and_ended_by_their_group_for_their_own_tenant_alone(group: str) -> None:
    own, foreign, may = a_world(), a_world(), group == ADMINISTRATORS
    browser, before = one_of(group, own.tenant), written()
    pause, freeze = reverse("admin:exports_hold_pause"), reverse("admin:exports_hold_freeze")

    for world, opened, refused in ((own, 200, 400), (foreign, 404, 404)):
        for scope in (f"destination={world.job.destination_id}", f"tenant={world.tenant.id}"):
            assert browser.get(f"{pause}?{scope}").status_code == (opened if may else 403)
            assert browser.post(f"{pause}?{scope}", WRONG).status_code == (refused if may else 403)
    for method in (browser.get, browser.post):
        assert method(freeze).status_code == 403  # it would hold the other tenant's exports too
    for hold, ends in ((own.pause, ADMINISTRATORS), (own.guard, OPERATORS)):
        end = reverse("admin:exports_hold_end", args=[hold.id])
        assert browser.get(end).status_code == (200 if group == ends else 403)
        assert browser.post(end, {}).status_code == (400 if group == ends else 403)
    for hold_id in (foreign.pause.id, foreign.guard.id, uuid.uuid4()):
        assert browser.post(reverse("admin:exports_hold_end", args=[hold_id]), {"reason": "x"}).status_code == 404
    assert written() == before


@pytest.mark.parametrize("group", GROUPS)
def test_stopping_everything_is_for_administrators_of_every_tenant(group: str) -> None:
    browser, freeze = (
        one_of(group, TenantFactory.create(), TenantFactory.create()),
        reverse("admin:exports_hold_freeze"),
    )

    assert browser.get(freeze).status_code == (200 if group == ADMINISTRATORS else 403)


def everything_of(world: TenantPages) -> list[str]:
    plain = ["admin:index", "admin:health", "admin:exports_exportjob_many", "admin:exports_hold_freeze"]
    plain += [f"admin:exports_{name}_changelist" for name in ("exportjob", "cancellationrequest", "delivery", "hold")]
    named = [
        page_of("exportjob", world.job.id),
        reverse("admin:exports_exportjob_bulk", args=[uuid.uuid4()]),
        reverse("admin:exports_exportjob_bulk_table", args=[uuid.uuid4()]),
        reverse("admin:exports_hold_end", args=[world.pause.id]),
        f"{reverse('admin:exports_hold_pause')}?tenant={world.tenant.id}",
    ]
    return [*map(world.verb, OF_AN_EXPORT), *map(reverse, plain), *named]


def test_without_sign_in_every_address_leads_to_it_and_does_nothing(browser: RoleClient) -> None:
    world = a_world()
    before = written()

    for address in everything_of(world):
        for method in (browser.get, browser.post):
            answer = method(address)
            assert answer.status_code == 302, address
            assert answer["Location"].startswith("/admin/login/?next="), address
    assert written() == before


def test_a_member_of_no_group_opens_nothing_but_the_empty_overview() -> None:
    world = a_world()
    browser = signed_in(UserFactory.create(tenants=[world.tenant]))

    for address in everything_of(world)[1:]:
        if address != "/admin/":
            assert browser.get(address).status_code in {403, 404, 405}, address
    assert "You have no role yet." in browser.get("/admin/").content.decode()


def test_who_leaves_a_group_keeps_no_page_open() -> None:
    world = a_world()
    person = UserFactory.create(tenants=[world.tenant], role=STAFF)
    browser = signed_in(person)
    assert browser.get(world.verb("reconcile")).status_code == 200

    person.groups.remove(Group.objects.get(name=STAFF))

    assert browser.get(world.verb("reconcile")).status_code == 403


def test_no_form_is_taken_from_another_site() -> None:
    world = a_world()
    browser, before = signed_in(UserFactory.create(is_superuser=True)), written()
    browser.handler.enforce_csrf_checks = True
    addresses = [world.verb(name) for name in OF_AN_EXPORT.keys() - {"cancel_outcome"}]

    for address in (*addresses, f"{reverse('admin:exports_exportjob_many')}?kind=cancel&matching=yes"):
        assert browser.post(address, WRONG).status_code == 403, address
    assert written() == before


def test_nobody_adds_changes_or_deletes_a_record_by_djangos_own_forms() -> None:
    keys = a_world().records()
    browser = signed_in(UserFactory.create(is_superuser=True))

    for model in MODEL_ADMINS.keys() - {Client, Schedule, Subscription}:
        name, rows = str(model._meta.model_name), list(model._default_manager.order_by("pk").values())
        listed = reverse(f"admin:exports_{name}_changelist")
        assert browser.post(f"{listed}add/", {"name": "new"}).status_code in {403, 404}, name
        assert browser.post(f"{listed}{keys[name]}/delete/", {"post": "yes"}).status_code in {403, 404}, name
        browser.post(page_of(name, keys[name]), {"name": "changed", "reason": "changed"})
        assert list(model._default_manager.order_by("pk").values()) == rows, name


def test_nothing_of_another_tenant_is_found_by_djangos_side_doors_or_by_other_columns() -> None:
    mine, foreign = TenantFactory.create(), a_world().records()
    person: User = UserFactory.create(tenants=[mine], role=ADMINISTRATORS)
    person.user_permissions.add(Permission.objects.get(codename="view_contact"))
    browser = signed_in(person)
    doors = [f"/admin/exports/{name}/{key}/{page}/" for name, key in foreign.items() for page in ("history", "delete")]
    doors += [f"/admin/r/{kind.id}/{uuid.uuid4()}/" for kind in ContentType.objects.filter(model="destinationsecret")]
    field = "app_label=exports&model_name=exportattemptevent&field_name=job"
    doors.append(f"/admin/autocomplete/?{field}&term={foreign['exportjob']}")

    for door in doors:
        assert browser.get(door).status_code in {403, 404}, door
    for column in ("claimed_by", "tenant__name__startswith", "destination__contracts__terms__host"):
        assert browser.get("/admin/exports/exportjob/", {column: "a"}).status_code == 400


def test_not_even_a_superuser_deletes_a_person_or_edits_a_group() -> None:
    person = UserFactory.create(tenants=[TenantFactory.create()], role="Export viewers")
    group, browser = person.groups.get(), signed_in(UserFactory.create(is_superuser=True))
    doors = [f"/admin/auth/user/{person.id}/delete/", "/admin/auth/group/add/"]
    doors += [f"/admin/auth/group/{group.id}/{verb}/" for verb in ("change", "delete")]

    for door in doors:
        assert browser.post(door, {"post": "yes", "name": "others"}).status_code == 404, door
