"""No file contains a suppressed person (I11)."""

import csv
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any

import pytest
from django.core.management import call_command
from django.db.models import F

from exports.contacts.store import save_contacts
from exports.credentials import new_key
from exports.models import Contact, PrivacyRequest, Tenant
from exports.privacy.requests import lift_request, record_request
from exports.privacy.suppressions import MAX_MATCHES, Subject, SubjectError, find_suppressing_requests
from reconciliation.recovery import recover
from tests.support.factories import TenantFactory
from tests.support.privacy import (
    ALIASES,
    OFFICER,
    deliver,
    erase,
    suppress,
)
from tests.support.routing import run_as
from tests.support.worker import Waking, standing_at
from tests.support.world import World, now

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID, ADDRESS = "000003", "person3@example.org"


def get_left_out(world: World, waking: Waking) -> set[str]:
    """Deliver a file and return the IDs that it lacks, which must be those that the console shows as suppressed."""
    sent = {row["external_id"] for row in csv.DictReader(world.final(deliver(world, waking)).read_text().splitlines())}
    contacts = Contact.objects.filter(tenant=world.tenant)
    left_out = {str(each) for each in contacts} - sent
    assert left_out == {str(each) for each in contacts if find_suppressing_requests(each)}
    return left_out


def test_suppression_keeps_its_address_and_follows_the_contact(world: World, waking: Waking) -> None:
    request = suppress(world.tenant, external_id=ID)
    moved = {"email": "moved@example.org"}
    save_contacts(world.tenant.id, {ID: moved, "old": {"email": ADDRESS.upper()}, "new": moved, "none": {}})
    assert get_left_out(world, waking) == {ID, "old", "new"}
    save_contacts(world.tenant.id, {ID: {"email": ""}})
    assert get_left_out(world, waking) == {ID, "old"}
    lift_request(request, OFFICER, "Consented again")
    assert get_left_out(world, waking) == set()


def test_suppression_applies_to_later_contacts_after_secret_rotation(
    world: World, waking: Waking, settings: Any
) -> None:
    suppress(world.tenant, email="info@müller.de")
    suppress(world.tenant, external_id="later")
    suppress(TenantFactory.create(), email=ADDRESS, external_id=ID)
    key = new_key()
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(key, *settings.EXPORTS.credential_keys))
    call_command("reencrypt_credentials")
    settings.EXPORTS, settings.SECRET_KEY = replace(settings.EXPORTS, credential_keys=(key,)), "rotated"
    save_contacts(world.tenant.id, {"later": {}, "upper": {"email": "INFO@MÜLLER.DE"}})
    assert get_left_out(world, waking) == {"later", "upper"}


@pytest.mark.parametrize(("placeholder", "count"), [("n/a", 2), ("none@example.org", MAX_MATCHES + 1)])
def test_placeholder_address_matches_nobody(world: World, waking: Waking, placeholder: str, count: int) -> None:
    save_contacts(world.tenant.id, {f"P{number}": {"email": placeholder} for number in range(count)})
    suppress(world.tenant, external_id="P0")
    with pytest.raises(SubjectError):
        suppress(world.tenant, email=placeholder)
    assert get_left_out(world, waking) == {"P0"}


def gain_suppressed_address(tenant: Tenant) -> None:
    save_contacts(tenant.id, {ID: {"email": "suppressed@example.org"}})


def lose_address_before_it_is_suppressed(tenant: Tenant) -> None:
    save_contacts(tenant.id, {ID: {"email": "moved@example.org"}})
    record_request(PrivacyRequest(tenant=tenant, kind="Objection"), Subject(email=ADDRESS), confirmed=())


@pytest.mark.parametrize(
    "change",
    [
        partial(suppress, email=ADDRESS),
        partial(erase, external_id=ID),
        gain_suppressed_address,
        lose_address_before_it_is_suppressed,
    ],
)
def test_suppression_during_build_refuses_authorization(
    world: World, waking: Waking, change: Callable[[Tenant], object]
) -> None:
    suppress(world.tenant, email="suppressed@example.org")
    PrivacyRequest.objects.update(created_at=F("created_at") - timedelta(days=30))
    job = world.queued()
    with standing_at("build.after") as stand:
        attempt = waking.start(job)
        stand.wait()
        change(world.tenant)
        stand.let_go()
        attempt.result()
    assert now(job).delivery_authorized_at is None
    assert run_as("worker", recover)["returned"] == 1
    assert waking.run(job)
    assert ADDRESS not in world.final(job).read_text()
