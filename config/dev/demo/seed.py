"""Creates the sample tenants, contacts, users, API clients and destinations listed in a JSON plan.

Loading the same plan again does not duplicate these records, but it replaces the API tokens and webhook
secrets. `manage.py seed_demo --help` describes the format of the plan.
"""

import codecs
import csv
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import timedelta
from itertools import chain, islice
from typing import Any
from uuid import UUID, uuid4, uuid5

from django.contrib.auth.hashers import PBKDF2PasswordHasher
from django.contrib.auth.models import Group, User
from django.core.management import CommandError
from django.db import transaction
from django.utils import timezone

from config.dev.demo.contacts import CONSENT_FIELDS, make_contacts
from config.dev.demo.partners import EXPORT_NAMES, MAILING_HOUSE
from exports.actions.change_contract import ApprovalResult, decide_contract, propose_contract, store_credential
from exports.choices import Approval, FieldType, ListKind, OptOutValue, TransportKind
from exports.contacts.fields import add_field, get_fields, mark_opt_out
from exports.contacts.lists import create_list
from exports.contracts.contract import Contract
from exports.contracts.versions import load_versions, read_contract
from exports.imports.mapping.opt_out_labels import suggest_purposes
from exports.imports.runner import import_file
from exports.models import (
    Channel,
    Client,
    ClientScope,
    ClientToken,
    Contact,
    ContactImport,
    Destination,
    IdentifierList,
    ImportTarget,
    Membership,
    PrivacyRequest,
    RequestKind,
    Schedule,
    Subscription,
    Tenant,
)
from exports.models.base import ClockTimestamp
from exports.notifications.subscribe import issue_secret, subscribe
from exports.privacy.requests import record_request
from exports.privacy.subjects import Subject
from exports.purposes import Purpose, read_purposes
from exports.states import TERMINAL
from exports.support.credentials import Credential, Secret
from exports.transports.remote.transport import get_remote_class

ACTOR = "user:demo"
_REASON = "Set up for the demo."
_LISTED_INTERVAL = 30
_TOKEN_LIFETIME = timedelta(days=365)  # Later starts of the demo use the tokens of the first.

SAMPLE_COLUMNS = ("external_id", "email", "given_name", "family_name", "phone", "company", "country", "notes")
"""The default columns for a sample destination. The JSON plan passed to `seed()` can override them."""


def seed(plan: Mapping[str, Any]) -> dict[str, Any]:
    """Create any missing sample records that `plan` lists, and return the resulting IDs, tokens and secrets.

    `manage.py seed_demo --help` describes the formats of the plan and the result.
    """
    with transaction.atomic():
        tenants = {}
        for slug, name in plan["tenants"].items():
            tenant, _ = Tenant.objects.get_or_create(slug=slug, defaults={"name": name})
            tenants[slug] = tenant
        for spec in plan["people"]:
            seed_user(spec, tenants.values())
    for tenant in tenants.values():
        seed_contacts(tenant, plan["contacts_per_tenant"])
    for spec in plan.get("lists", ()):
        seed_list(spec, tenants[spec["tenant"]], plan["contacts_per_tenant"])
    for spec in plan.get("objections", ()):
        seed_objection(spec, tenants[spec["tenant"]])

    # Proposing and approving a contract manage their own transactions.
    destinations = {}
    for spec in plan["destinations"]:
        destinations[spec["name"]] = seed_destination(spec, tenants[spec["tenant"]])
    tokens = {}
    for spec in plan["clients"]:
        tokens[spec["name"]] = seed_client(spec["name"], tenants[spec["tenant"]])
    secrets = {}
    for spec in plan.get("subscriptions", ()):
        secrets[spec["to"]] = seed_subscription(spec["to"], tenants[spec["tenant"]])
    scheduled = {name: seed_schedule(destinations[name]) for name in plan.get("schedules", ())}
    return {"destinations": destinations, "tokens": tokens, "secrets": secrets, "scheduled": scheduled}


def seed_objection(spec: Mapping[str, Any], tenant: Tenant) -> None:
    request = PrivacyRequest(
        id=uuid5(tenant.id, spec["external_id"]),
        tenant=tenant,
        kind=RequestKind.OBJECTION,
        purposes=read_purposes(spec["purposes"]),
        reference=spec["reference"],
        created_by=ACTOR,
    )
    record_request(request, Subject(external_id=spec["external_id"]))


def seed_schedule(destination_id: str) -> str:
    """Create a daily schedule that is due now. Return the ID that the first scheduled export will have."""
    if Destination.objects.get(id=destination_id).traits.needs_user:
        raise CommandError("A partner that takes downloads cannot have a schedule.")
    now = timezone.now()
    times = {"cron_line": f"{now.minute} {now.hour} * * *", "time_zone": "UTC", "next_run_at": now}
    schedule, _ = Schedule.objects.update_or_create(
        id=uuid5(UUID(destination_id), "demo"),
        defaults=times,
        create_defaults=times | {"destination_id": UUID(destination_id), "name": EXPORT_NAMES[MAILING_HOUSE]},
    )
    return str(schedule.export_id(now))


def seed_contacts(tenant: Tenant, count: int) -> None:
    """Add any missing `CONSENT_FIELDS` to a tenant, and import `count` contacts if it has no contacts yet."""
    for key, label in CONSENT_FIELDS.items():
        if key not in get_fields(tenant.id):
            field = add_field(tenant.id, key, label, FieldType.BOOLEAN)
            mark_opt_out(field, OptOutValue.NO, suggest_purposes(label))
    if count == 0 or Contact.objects.filter(tenant=tenant).exists():
        return
    result = _import_rows(tenant, make_contacts(tenant.slug, count), name="crm-contacts.csv")
    assert result.added == count, result.status  # noqa: S101


def seed_list(spec: Mapping[str, Any], tenant: Tenant, count: int) -> None:
    if not IdentifierList.objects.filter(tenant=tenant, name=spec["name"]).exists():
        target = create_list(tenant.id, spec["name"], ListKind(spec["kind"]), ACTOR)
        rows = islice(make_contacts(tenant.slug, count), 0, None, _LISTED_INTERVAL)
        result = _import_rows(tenant, rows, name=f"{spec['name']}.csv", target=ImportTarget.LIST, target_list=target)
        assert result.added, result.status  # noqa: S101


def _import_rows(tenant: Tenant, rows: Iterator[dict[str, str]], **options: Any) -> ContactImport:
    with tempfile.TemporaryFile() as file:
        first = next(rows)
        writer = csv.DictWriter(codecs.getwriter("utf-8")(file), list(first))
        writer.writeheader()
        writer.writerows(chain([first], rows))
        file.seek(0)
        return import_file(tenant.id, file, created_by=ACTOR, **options)


def seed_user(spec: Mapping[str, Any], tenants: Iterable[Tenant]) -> None:
    """Create a user in the given group and tenants, or a superuser if the group is None."""
    user, is_new = User.objects.get_or_create(
        username=spec["username"],
        defaults={
            "is_staff": True,
            "is_superuser": spec["group"] is None,
            "email": f"{spec['username']}@example.org",
        },
    )
    if is_new:
        # A full-strength hash takes a second or two per user. Django upgrades this one at the first sign-in.
        hasher = PBKDF2PasswordHasher()
        user.password = hasher.encode(spec["password"], hasher.salt(), iterations=20_000)
        user.save(update_fields=["password"])
    if spec["group"] is not None:
        user.groups.add(Group.objects.get(name=spec["group"]))
    for tenant in tenants:
        Membership.objects.get_or_create(user=user, tenant=tenant)


def seed_client(name: str, tenant: Tenant) -> str:
    """Create an API client for a tenant, revoke its earlier tokens and return a new token."""
    client, _ = Client.objects.get_or_create(name=name, defaults={"scopes": ClientScope.values})
    client.tenants.add(tenant)
    client.tokens.all().delete()
    token = ClientToken.issue(client, _TOKEN_LIFETIME, uuid4())
    assert token is not None, "the request is new"  # noqa: S101
    return token


def seed_subscription(to: str, tenant: Tenant) -> str | None:
    """Create a subscription that sends a notification whenever an export finishes.

    The `to` argument is a username or a webhook URL. Return the signing secret for a webhook, or None
    for a user.
    """
    user = User.objects.filter(username=to).first()
    if user:
        channel = Channel.MAIL
        url = ""
    else:
        channel = Channel.WEBHOOK
        url = to

    subscription = Subscription.objects.filter(tenant=tenant, channel=channel).first()
    if subscription is None:
        kinds = [f"export.{status}" for status in sorted(TERMINAL)]
        subscription = Subscription(tenant=tenant, channel=channel.value, user=user, url=url, kinds=kinds)
        subscribe(subscription)
    # An earlier plan may have had another address.
    Subscription.objects.filter(id=subscription.id).update(url=url, due_at=ClockTimestamp())
    if user:
        return None
    return issue_secret(subscription)


def seed_destination(spec: Mapping[str, Any], tenant: Tenant) -> str:
    """Create or update a sample destination as described by `spec`, and return its ID.

    If the destination already has a contract, the contract is updated only if `spec["is_agreed"]` is true.
    """
    destination, _ = Destination.objects.get_or_create(
        tenant=tenant, name=spec["name"], defaults={"is_enabled": spec["is_enabled"], "kind": spec.get("kind", "sftp")}
    )
    versions = load_versions(destination)
    active = read_contract(destination.active_contract_id)
    has_changed = active is None or active != make_contract(spec, active.connection.credential)
    if has_changed and (spec["is_agreed"] or not versions.latest_number):
        store_contract(destination, spec, versions.latest_number)
    return str(destination.id)


def store_contract(destination: Destination, spec: Mapping[str, Any], latest_number: int) -> None:
    """Store a demo partner's credential and propose a contract version. Approve the version if `spec["is_agreed"]`."""
    # The proposal's connection test runs in a worker, and the approval does not wait for it.
    credential_id = None
    if destination.traits.has_server:
        credential_id = store_credential(destination, _choose_secret(spec), ACTOR).id
    _propose(destination, make_contract(spec, credential_id), latest_number, approve=spec["is_agreed"])


def change_columns(destination: Destination, columns: Sequence[str]) -> None:
    destination.refresh_from_db()
    versions = load_versions(destination)
    assert versions.active is not None, "the contract was seeded"  # noqa: S101
    contract = Contract.from_flat(versions.active.terms | {"columns": columns})
    _propose(destination, contract, versions.latest_number, approve=True)


def _propose(destination: Destination, contract: Contract, latest_number: int, *, approve: bool) -> None:
    version = propose_contract(destination, contract, expected_version=latest_number, reason=_REASON, proposed_by=ACTOR)
    assert version is not None, "there are no concurrent changes"  # noqa: S101
    if not approve:
        return
    result = decide_contract(
        version, Approval.CONFIRMED, decided_by=ACTOR, reason=_REASON, allow_same_user=True, allow_untested=True
    )
    assert result is ApprovalResult.RECORDED, result  # noqa: S101


def _choose_secret(spec: Mapping[str, Any]) -> Credential:
    """Return `spec["credential"]`, or else the password, the private key or both, depending on `spec["method"]`."""
    if "credential" in spec:
        return get_remote_class(spec["kind"]).credential_class(**spec["credential"])
    if spec["method"] == "key":
        return Secret(private_key=spec["private_key"])
    if spec["method"] == "password":
        return Secret(password=spec["password"])
    return Secret(password=spec["password"], private_key=spec["private_key"])


def make_contract(spec: Mapping[str, Any], credential_id: UUID | None) -> Contract:
    shared = {"purposes": [Purpose.SERVICE], "columns": spec["columns"] or SAMPLE_COLUMNS, "max_running": 2}
    shared |= spec.get("contract", {})
    if spec.get("kind") in {TransportKind.DOWNLOAD, TransportKind.LINK}:
        return Contract.from_flat({"kind": spec["kind"]} | shared)
    if "credential" in spec:
        return Contract.from_flat({"kind": spec["kind"], "credential_id": credential_id} | shared)
    server = {
        "host": spec["host"],
        "port": spec["port"],
        "user": spec["user"],
        "credential_id": credential_id,
        "host_keys": (spec["host_key"],),
        "folder": "/",
        "may_read": True,
    }
    return Contract.from_flat(server | shared)
