"""Fills a database with what a plan names: tenants, contacts, people, client systems and destinations.

A second run with the same plan changes only the tokens. `manage.py seed_demo` describes the plan.
"""

import codecs
import csv
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from datetime import timedelta
from itertools import chain
from typing import Any
from uuid import UUID, uuid4, uuid5

from django.contrib.auth.hashers import PBKDF2PasswordHasher
from django.contrib.auth.models import Group, User
from django.db import transaction
from django.utils import timezone

from config.dev.demo.contacts import CONSENT_FIELDS, make_contacts
from exports.actions.change_contract import ContractAnswer, decide_contract, propose_contract
from exports.conf import get_settings
from exports.contacts.fields import add_field, get_fields
from exports.contacts.imports import import_file
from exports.contracts.contract import Contract
from exports.contracts.versions import find_contract, load_versions
from exports.credentials import Secret, encrypt
from exports.models import (
    Channel,
    Client,
    ClientToken,
    ClientVerb,
    Contact,
    Destination,
    DestinationSecret,
    Membership,
    Schedule,
    Subscription,
    Tenant,
)
from exports.models.base import ClockTimestamp
from exports.notifications.subscribe import issue_secret, subscribe
from exports.states import TERMINAL, Approval, FieldType

_BY, _REASON = "user:demo", "Set up for the demo."
_TOKEN_LIFE = timedelta(days=1)  # each start of the demo makes new ones

SAMPLE_COLUMNS = ("external_id", "email", "given_name", "family_name", "phone", "company", "country", "notes")
"""The columns of a seeded contract whose plan lists none."""


def seed(plan: Mapping[str, Any]) -> dict[str, Any]:
    """Create what is missing; return destinations' ids by name, new tokens by client, and ids of scheduled exports."""
    with transaction.atomic():
        tenants = {
            slug: Tenant.objects.get_or_create(slug=slug, defaults={"name": name})[0]
            for slug, name in plan["tenants"].items()
        }
        for person in plan["people"]:
            seed_person(person, tenants.values())
    for tenant in tenants.values():
        seed_contacts(tenant, plan["contacts_per_tenant"])
    # The actions that people use to propose and confirm a contract have transactions of their own.
    destinations = {each["name"]: seed_destination(each, tenants[each["tenant"]]) for each in plan["destinations"]}
    tokens = {each["name"]: seed_client(each["name"], tenants[each["tenant"]]) for each in plan["clients"]}
    subscriptions = [(each["to"], tenants[each["tenant"]]) for each in plan.get("subscriptions", ())]
    secrets = {to: seed_subscription(to, tenant) for to, tenant in subscriptions}
    scheduled = {name: seed_schedule(destinations[name]) for name in plan.get("schedules", ())}
    return {"destinations": destinations, "tokens": tokens, "secrets": secrets, "scheduled": scheduled}


def seed_schedule(destination_id: str) -> str:
    """Have an export start every day at this time, and now; return the id of that of now."""
    now = timezone.now()
    times = {"cron_line": f"{now.minute} {now.hour} * * *", "time_zone": "UTC", "next_run_at": now}
    schedule, _ = Schedule.objects.update_or_create(
        id=uuid5(UUID(destination_id), "demo"),
        defaults=times,
        create_defaults=times | {"destination_id": UUID(destination_id)},
    )
    return str(schedule.export_id(now))


def seed_contacts(tenant: Tenant, count: int) -> None:
    """Add the consent fields, and import `count` contacts unless the tenant already has some."""
    for key, label in CONSENT_FIELDS.items():
        if key not in get_fields(tenant.id):
            add_field(tenant.id, key, label, FieldType.BOOLEAN)
    if count == 0 or Contact.objects.filter(tenant=tenant).exists():
        return
    with tempfile.TemporaryFile() as file:
        rows = make_contacts(tenant.slug, count)
        first = next(rows)
        writer = csv.DictWriter(codecs.getwriter("utf-8")(file), list(first))
        writer.writeheader()
        writer.writerows(chain([first], rows))
        file.seek(0)
        result = import_file(tenant.id, file, created_by=_BY, name="crm-contacts.csv")
    assert result.added == count, result.status  # noqa: S101 - a bug


def seed_person(person: Mapping[str, Any], tenants: Iterable[Tenant]) -> None:
    """Create a member of all tenants in a group, or a superuser if `group` is null."""
    user, is_new = User.objects.get_or_create(
        username=person["username"],
        defaults={
            "is_staff": True,
            "is_superuser": person["group"] is None,
            "email": f"{person['username']}@example.org",
        },
    )
    if is_new:
        # A full-strength hash takes a second or two per user. Django upgrades this one at the first sign-in.
        hasher = PBKDF2PasswordHasher()
        user.password = hasher.encode(person["password"], hasher.salt(), iterations=20_000)
        user.save(update_fields=["password"])
    if person["group"] is not None:
        user.groups.add(Group.objects.get(name=person["group"]))
    for tenant in tenants:
        Membership.objects.get_or_create(user=user, tenant=tenant)


def seed_client(name: str, tenant: Tenant) -> str:
    """Create a client system of one tenant; return a new token and revoke the earlier ones."""
    client, _ = Client.objects.get_or_create(name=name, defaults={"verbs": ClientVerb.values})
    client.tenants.add(tenant)
    client.tokens.all().delete()
    token = ClientToken.issue(client, _TOKEN_LIFE, uuid4())
    assert token is not None, "the request is new"  # noqa: S101 - a bug
    return token


def seed_subscription(to: str, tenant: Tenant) -> str | None:
    """Tell a person by mail, or an address by webhooks, of every end of an export; return the webhooks' secret."""
    person = User.objects.filter(username=to).first()
    channel, url = (Channel.MAIL, "") if person else (Channel.WEBHOOK, to)
    subscription = Subscription.objects.filter(tenant=tenant, channel=channel).first()
    if subscription is None:
        kinds = [f"export.{status}" for status in sorted(TERMINAL)]
        subscription = Subscription(tenant=tenant, channel=channel.value, user=person, url=url, kinds=kinds)
        subscribe(subscription)
    # The receiver of an earlier run listened somewhere else.
    Subscription.objects.filter(id=subscription.id).update(url=url, due_at=ClockTimestamp())
    return None if person else issue_secret(subscription)


def seed_destination(asked: Mapping[str, Any], tenant: Tenant) -> str:
    """Create a destination; give it a contract in force if it should have one and that has changed. Return its id."""
    destination, _ = Destination.objects.get_or_create(
        tenant=tenant, name=asked["name"], defaults={"is_enabled": asked["is_enabled"]}
    )
    versions = load_versions(destination)
    active = find_contract(destination.active_contract_id)
    has_changed = active is None or active != make_contract(asked, active.credential_id)
    if has_changed and (asked["is_agreed"] or not versions.latest_number):
        store_contract(destination, asked, versions.latest_number)
    return str(destination.id)


def store_contract(destination: Destination, asked: Mapping[str, Any], latest_number: int) -> None:
    """Store the credential, propose the next version of the contract, and put it in force if it is agreed."""
    # No worker runs yet that could test the connection. The test that a proposal requests runs with the first one.
    credential = DestinationSecret.objects.create(
        destination=destination,
        ciphertext=encrypt(_choose_secret(asked), get_settings().credential_keys),
        created_by=_BY,
    )
    _propose(destination, make_contract(asked, credential.id), latest_number, approve=asked["is_agreed"])


def change_columns(destination: Destination, columns: Sequence[str]) -> None:
    """Put a version of the active contract with other columns in force."""
    destination.refresh_from_db()
    versions = load_versions(destination)
    assert versions.active is not None, "the contract was seeded"  # noqa: S101 - a bug
    contract = Contract.model_validate(versions.active.terms | {"columns": columns})
    _propose(destination, contract, versions.latest_number, approve=True)


def _propose(destination: Destination, contract: Contract, latest_number: int, *, approve: bool) -> None:
    version = propose_contract(destination, contract, expected_version=latest_number, reason=_REASON, proposed_by=_BY)
    assert version is not None, "nobody else changes a demo's destinations"  # noqa: S101 - a bug
    if not approve:
        return
    answer = decide_contract(
        version, Approval.CONFIRMED, decided_by=_BY, reason=_REASON, allow_same_person=True, allow_untested=True
    )
    assert answer is ContractAnswer.RECORDED, answer  # noqa: S101 - the same


def _choose_secret(asked: Mapping[str, Any]) -> Secret:
    """Return what the plan's `method` signs in with: "password", "key", or both for any other."""
    return Secret(
        password="" if asked["method"] == "key" else asked["password"],
        private_key="" if asked["method"] == "password" else asked["private_key"],
    )


def make_contract(asked: Mapping[str, Any], credential_id: UUID | None) -> Contract:
    """Return the contract of a destination in the plan."""
    terms = {
        "host": asked["host"],
        "port": asked["port"],
        "user": asked["user"],
        "credential_id": credential_id,
        "host_keys": (asked["host_key"],),
        "folder": "/",
        "may_read": True,
        "columns": asked["columns"] or SAMPLE_COLUMNS,
        "max_running": 2,
    }
    return Contract.model_validate(terms | asked.get("contract", {}))
