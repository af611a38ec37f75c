"""Tenants with their destinations, people in groups, and client systems with tokens: the web's cast."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Any
from uuid import uuid4

from django.contrib.auth.models import Group, User
from django.utils import timezone

from exports.actions.create_export import Created, create_export
from exports.models import Client, ClientToken, Destination, ExportJob, Membership, Schedule, Tenant
from exports.queue.policy import Decision, PolicyHold, get_policy
from exports.states import Written
from tests.support.routing import RoleClient, run_as

if TYPE_CHECKING:
    from uuid import UUID

EXPORTS = "/api/v1/exports/"
PASSWORD = "a long password for tests"


@dataclass(frozen=True)
class Caller:
    """A client system and its token."""

    client: Client
    token: str

    @property
    def name(self) -> str:
        return self.client.name

    def get(self, path: str = "", **query: Any) -> Any:
        return RoleClient().get(f"{EXPORTS}{path}", query, headers=self.headers)

    def post(self, body: Any, path: str = "", *, alias: str = "api") -> Any:
        return RoleClient(alias).post(f"{EXPORTS}{path}", body, content_type="application/json", headers=self.headers)

    @property
    def headers(self) -> dict[str, str]:
        return {"authorization": f"Token {self.token}"}


def a_tenant(slug: str = "") -> Tenant:
    slug = slug or f"tenant-{secrets.token_hex(3)}"
    return Tenant.objects.create(slug=slug, name=slug.capitalize())


def a_destination(tenant: Tenant, **values: Any) -> Destination:
    values.setdefault("name", f"partner-{secrets.token_hex(3)}")
    return Destination.objects.create(tenant=tenant, **values)


def a_schedule(destination: Destination, **values: Any) -> Schedule:
    """Return a schedule of every New Year, made up for all of the year, whose run of this year is due."""
    due = datetime(timezone.now().year, 1, 1, tzinfo=UTC)
    values = {"cron_line": "0 0 1 1 *", "time_zone": "UTC", "next_run_at": due, "window_hours": 9_000, **values}
    return Schedule.objects.create(destination=destination, **values)


def a_caller(
    *tenants: Tenant, verbs: Sequence[str] = ("create", "view"), person: User | None = None, **values: Any
) -> Caller:
    client = Client.objects.create(name=f"crm-{secrets.token_hex(3)}", verbs=verbs, **values)
    client.tenants.set(tenants)
    return Caller(client, a_token(client, approver=person))


def a_token(client: Client, life: timedelta = timedelta(days=1), approver: User | None = None) -> str:
    token = ClientToken.issue(client, life, uuid4(), approver)
    assert token is not None
    return token


def a_person(*tenants: Tenant, group: str | None = None, **values: Any) -> User:
    username = values.pop("username", f"person-{secrets.token_hex(3)}")
    user = User.objects.create_user(username, password=PASSWORD, **{"is_staff": True, **values})
    if group is not None:
        user.groups.add(Group.objects.get(name=group))
    Membership.objects.bulk_create([Membership(user=user, tenant=tenant) for tenant in tenants])
    return user


def an_export(destination: Destination, *, job_id: UUID | None = None, created_by: str = "client:crm") -> ExportJob:
    creation = run_as("api", create_export, destination, created_by, job_id)
    assert isinstance(creation, Created)
    return creation.job


def ask_policy(job: ExportJob) -> Decision:
    """Return what a worker that is woken for this export is told."""
    return run_as("worker", get_policy().evaluate, ExportJob.objects.db_manager("worker").woken(job.id))


def find_hold(job: ExportJob) -> str | None:
    """Return why policy lets this export wait; None when it does not."""
    decision = ask_policy(job)
    return decision.reason if isinstance(decision, PolicyHold) else None


def replacement_of(original: ExportJob) -> ExportJob:
    """Return a queued replacement of it; the original must be one that may have one."""
    job_id = uuid4()
    written = ExportJob.objects.db_manager("api").create_replacement(
        job_id=job_id,
        tenant_id=original.tenant_id,
        original_job_id=original.id,
        created_by="user:ann",
        replacement_reason="the partner never saw it",
        overwrite_agreement_ref=None,
    )
    assert written is Written.APPLIED
    replacement: ExportJob = ExportJob.objects.get(pk=job_id)
    return replacement
