"""Tests that an account gets one email for all its due notices, and what that email says."""

import json
from datetime import timedelta

import pytest
from django.core import mail
from django.db.models import F
from pysequoia import Tsk, decrypt

from exports.background.backlogs import get_time_until_due
from exports.contacts.store import save_contacts
from exports.models import PrivacyNotice
from exports.privacy import messages, processing, sending
from exports.privacy.notices import NOTICES
from exports.purposes import ALL_PURPOSES
from tests.support.factories import RecipientFactory
from tests.support.privacy import (
    deliver,
    erase,
    list_attachments,
    process_requests,
    read_mail,
    read_table,
    suppress,
)
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

KEY = Tsk.generate("files@partner.example")
EVERYTHING = " ".join(ALL_PURPOSES)
PEOPLE = {name: {"email": f"{name}@example.org"} for name in ("ann", "bob", "cem", "dan", "eva")}


@pytest.fixture
def supply(partner, local_worker):
    """Return a function that sends people to a new partner, whose notices go by email."""

    def supply(people=PEOPLE, **terms):
        terms = {
            "columns": ["external_id", "email"],
            "file_name": "list-{n}.csv",
            "notices_to": "a@shop.example",
        } | terms
        recipient = RecipientFactory.create(account=partner, contacts=0, terms=terms)
        save_contacts(recipient.tenant.id, people)
        deliver(recipient, local_worker)
        return recipient.tenant

    return supply


def test_each_account_gets_one_email_with_only_its_own_cells(supply, partner, local_worker):
    tenant = supply(purposes=["marketing_post"])
    terms = {
        "columns": ["email"],
        "file_name": "cover-{n}.csv",
        "notices_to": "b@cover.example",
        "purposes": ["service"],
    }
    cover = RecipientFactory.create(account=partner, tenant=tenant, contacts=0, destination__name="Cover", terms=terms)
    deliver(cover, local_worker)
    requests = [
        suppress(tenant, external_id="ann"),
        suppress(tenant, external_id="bob", purposes=["marketing_post"]),
        erase(tenant, external_id="cem"),
    ]

    process_requests()

    shop, insurer = sorted(mail.outbox, key=lambda each: each.to)
    assert (shop.to, insurer.to) == (["a@shop.example"], ["b@cover.example"])
    assert sorted(list(row.values())[1:] for row in read_table(shop)) == [
        ["Erasure", "delete", EVERYTHING, "list-1.csv", "", "cem", "cem@example.org"],
        ["Objection", "delete", EVERYTHING, "list-1.csv", "", "ann", "ann@example.org"],
        ["Objection", "stop using", "marketing_post", "list-1.csv", "", "bob", "bob@example.org"],
    ]
    assert sorted(list(row.values())[6:] for row in read_table(insurer)) == [["ann@example.org"], ["cem@example.org"]]
    assert shop.subject == "Please act on the privacy requests of 3 people"
    assert insurer.subject == "Please delete the data of 2 people"
    sent_to = [sorted(request.notices.values_list("sent_to", flat=True)) for request in requests]
    assert sent_to == [shop.to + insurer.to, shop.to, shop.to + insurer.to]


@pytest.mark.parametrize(("names", "data"), [(["ann"], "a person's data"), (["ann", "bob"], "the data of 2 people")])
def test_narrow_objections_ask_for_no_deletion(supply, names, data):
    tenant = supply(purposes=["marketing_post"])
    for name in names:
        suppress(tenant, external_id=name, purposes=["marketing"])

    process_requests()

    (email,) = mail.outbox
    assert email.subject == f"Please stop using {data} for all marketing"
    assert "Please stop using it for that" in email.body
    assert "delete" not in f"{email.body} {read_table(email)}"
    assert ("email: ann@example.org" in email.body) == (len(names) == 1)


def test_table_has_no_formula_and_loses_no_character(supply):
    people = {"=1+1": {"phone": "+49 30 1234567"}, "'quoted": {}, 'Zoë, "Z"': {}}
    tenant = supply(people, columns=["external_id", {"field": "phone", "format": "e164"}], spreadsheet_safe=False)
    for key in people:
        suppress(tenant, external_id=key)

    process_requests()

    (email,) = mail.outbox
    assert {row["external_id"] for row in read_table(email)} == {"'=1+1", "'quoted", 'Zoë, "Z"'}
    received = [json.loads(notice)["data"]["identifiers"][0] for notice in read_mail(email)]
    assert {row["external_id"]: row.get("phone") for row in received} == dict.fromkeys(people) | {
        "=1+1": "+49301234567"
    }


def test_encrypted_emails_have_an_attachment_for_each_notice(supply, monkeypatch):
    monkeypatch.setattr(messages, "MAX_ATTACHMENTS", 3)
    tenant = supply(pgp_keys=str(KEY.extract_certificate()), file_name="list-{n}.csv.pgp")
    expected = {suppress(tenant, external_id=name).id: name for name in PEOPLE}

    process_requests()

    assert [len(list_attachments(email)) for email in mail.outbox] == [3, 2]
    assert not any("@example.org" in email.message().as_string() for email in mail.outbox)
    attachments = list_attachments(mail.outbox[0]) | list_attachments(mail.outbox[1])
    for notice in PrivacyNotice.objects.all():
        event = json.loads(decrypt(attachments[f"person-{notice.id}.json.pgp"], decryptor=KEY.decryptor()).bytes)
        name = expected[notice.request_id]
        assert (event["type"], event["data"]["purposes"]) == ("person.Objection", list(ALL_PURPOSES))
        assert event["data"]["identifiers"] == [{"external_id": name, **PEOPLE[name]}]


def test_email_that_would_be_too_large_is_split(supply, monkeypatch):
    monkeypatch.setattr(messages, "MAX_EMAIL_BYTES", 700)
    tenant = supply()
    for name in PEOPLE:
        suppress(tenant, external_id=name)

    process_requests()

    assert [len(read_table(email)) for email in mail.outbox] == [2, 2, 1]
    assert {row["external_id"] for email in mail.outbox for row in read_table(email)} == set(PEOPLE)


def test_single_request_waits_less_than_a_minute_and_takes_later_ones_along(supply):
    tenant = supply()
    suppress(tenant, external_id="ann")
    run_as("worker", processing.run)
    assert mail.outbox == []
    wait = get_time_until_due([NOTICES])
    assert timedelta(0) < wait < timedelta(minutes=1)

    PrivacyNotice.objects.update(due_at=F("due_at") - wait)
    suppress(tenant, external_id="bob")
    run_as("worker", processing.run)

    (email,) = mail.outbox
    assert [row["external_id"] for row in read_table(email)] == ["ann", "bob"]


def test_many_requests_share_an_email_at_once_even_if_they_fill_several_batches(supply, monkeypatch):
    monkeypatch.setattr(sending, "MIN_UNDELAYED", 2)
    for module in (processing, sending):
        monkeypatch.setattr(module, "BATCH_SIZE", 2)
    tenant = supply()
    for name in PEOPLE:
        suppress(tenant, external_id=name)

    run_as("worker", processing.run)

    (email,) = mail.outbox
    assert {row["external_id"] for row in read_table(email)} == set(PEOPLE)
