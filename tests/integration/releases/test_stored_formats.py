"""Stored JSON of an older release is upgraded, and a stale process decides nothing from that of a newer one."""

import json
import re
from collections.abc import Callable
from io import BytesIO
from typing import Any
from uuid import uuid4

import pytest
from django.db import connection
from django.db.models import Model
from django.urls import reverse

from config.dev.partner import PartnerAccount
from exports import stored_formats
from exports.contacts.store import save_contacts
from exports.contracts.versions import forget_contracts
from exports.delivery.evidence import encode
from exports.errors import NewerDataError
from exports.imports.runner import import_file
from exports.imports.targets.field_changes import rename_field
from exports.models import (
    ContactField,
    ContactImport,
    ContractDraft,
    DestinationContract,
    ExportJob,
    ImportMode,
    ImportStatus,
    PrivacyRequest,
    Selection,
)
from exports.models.base import ClockTimestamp
from exports.privacy import processing
from exports.queries.rewinds import find_open_rewind
from exports.states import Status
from exports.stored_formats import Document, Format
from reconciliation.polling import poll_due_destinations
from tests.support import transitions
from tests.support.audit import find_violations
from tests.support.console.crawler import list_pages
from tests.support.console.page_data import PageData
from tests.support.console.pages import fields_of, sign_in_with_all_roles, text_of
from tests.support.constants import ALIASES
from tests.support.export_series import ExportSeries
from tests.support.factories import ContractDraftFactory, ExportFactory, ImportFactory, RecipientFactory
from tests.support.privacy import collect_notices, deliver, suppress
from tests.support.queries import get_evidence, reload
from tests.support.recovery import recover
from tests.support.rewinds import REVIEW_URL, finish_review, rewind_database
from tests.support.roles import RoleClient, role, run_as
from tests.support.selections import GermanPartner
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADVICE = "was saved by a newer release of the application. Upgrade and restart every process"
NEWER: Document = {"schema_version": 99}
IN_BERLIN = {"conditions": [{"field": "city", "operator": "is", "values": ["Berlin"]}]}


@pytest.fixture
def german(partner: PartnerAccount, local_worker: LocalWorker) -> GermanPartner:
    return GermanPartner(partner, local_worker)


def merge(model: type[Model], column: str, changes: Document) -> None:
    """Overwrite keys of a JSON column in all rows, as another release would have written them."""
    with connection.cursor() as cursor:
        cursor.execute(f"UPDATE {model._meta.db_table} SET {column} = {column} || %s::jsonb", [json.dumps(changes)])
    forget_contracts()


def add_versions(
    monkeypatch: pytest.MonkeyPatch, stored_format: Format, *upgrades: Callable[[Document], Document]
) -> None:
    """Give a format one more version for each of the upgrades, as a later release would."""
    added = dict(enumerate(upgrades, start=stored_format.version + 1))
    monkeypatch.setattr(stored_format, "upgrades", {**stored_format.upgrades, **added})
    monkeypatch.setattr(stored_format, "version", max(added))


def partner_page(client: RoleClient, german: GermanPartner, page: str = "change") -> Any:
    return client.get(reverse(f"admin:exports_destination_{page}", args=[german.destination.id]))


def export_page(client: RoleClient, job: ExportJob) -> str:
    return text_of(client.get(reverse("admin:exports_exportjob_change", args=[job.id])))


# Older data


def test_stored_contract_with_a_named_date_format_keeps_its_bytes_and_its_baseline(german: GermanPartner) -> None:
    birthdays = {"ann": "1980-07-03", "bob": "1981-01-02", "cy": "1982-12-31"}
    save_contacts(german.tenant.id, {name: {"birthday": day} for name, day in birthdays.items()})
    columns = [{"field": "birthday", "format": "dd.mm.yyyy"}, {"field": "city"}]
    pattern = {"field": "birthday", "format": "date", "value": "dd.mm.yyyy"}
    german.change_contract(columns=[pattern, "city"], only_changes=True, key_column="birthday", omit_removals=True)
    merge(DestinationContract, "terms", {"schema_version": 2, "columns": columns})
    DestinationContract.objects.exclude(key_format=None).update(key_format="dd.mm.yyyy")
    assert "03.07.1980,Berlin" in german.path(german.deliver()).read_text()

    german.change_contract(columns=[pattern, "city"], encoding="ascii")
    save_contacts(german.tenant.id, {"bob": {"city": "Köln"}})

    assert german.path(german.deliver()).read_text() == "birthday,city\n02.01.1981,Koln\n"
    assert find_violations() == []


def test_every_document_is_stored_with_its_version(german: GermanPartner) -> None:
    job = german.deliver(german.create(selection=IN_BERLIN))
    ContractDraftFactory.create(destination=german.destination)
    ImportFactory.create(tenant=german.tenant)
    columns = {
        "destination_contracts": "terms",
        "contract_drafts": "changes",
        "selections": "rules",
        "contact_imports": "settings",
    }

    with connection.cursor() as cursor:
        cursor.execute(" UNION ALL ".join(f"SELECT {column}::text FROM {table}" for table, column in columns.items()))
        stored = [text for (text,) in cursor.fetchall()] + get_evidence(job)

    assert ["schema_version" in json.loads(text) for text in stored] == [True] * 6


def test_later_release_applies_its_upgrades_in_order(german: GermanPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    job = german.create(selection=IN_BERLIN)

    def to_draft_name(terms: Document) -> Document:
        return {"cells": [*terms.pop("columns"), {"field": "city"}], **terms}

    def to_final_name(terms: Document) -> Document:
        return {"columns": terms.pop("cells"), **terms}

    def to_bonn(rules: Document) -> Document:
        return rules | {"conditions": [each | {"values": ["Bonn"]} for each in rules["conditions"]]}

    add_versions(monkeypatch, stored_formats.CONTRACT, to_draft_name, to_final_name)
    add_versions(monkeypatch, stored_formats.SELECTION, to_bonn)
    forget_contracts()

    assert german.path(german.deliver(job)).read_text() == "external_id,city\nbob,Bonn\n"
    assert german.receive(german.create(selection=IN_BERLIN)) == ["ann", "cy"]  # saved in the new version


def test_recovery_reads_older_evidence(german: GermanPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    job = ExportFactory.create(destination=german.destination, delivering=True)
    for record in (transitions.about_to_publish(job), transitions.published(job)):
        transitions.append_evidence(job, encode(record).replace('"files"', '"uploads"'))
    transitions.expire_lease(job)
    add_versions(monkeypatch, stored_formats.EVIDENCE, lambda record: {"files": record.pop("uploads"), **record})

    assert recover().completed == 1


def test_contract_that_breaks_todays_rules_still_delivers_and_can_be_corrected(german: GermanPartner) -> None:
    header = "h" * 300
    columns = [{"field": "external_id", "header": header}]
    merge(DestinationContract, "terms", {"keep_days": 7, "columns": columns, "omit_removals": True})

    job = german.deliver(german.create())

    assert german.path(job).read_text().split() == [header, "ann", "bob", "cy"]
    client = sign_in_with_all_roles(german.tenant)
    assert "Delivered" in export_page(client, job)
    assert "Retention (days): Enter 30 or more." in text_of(partner_page(client, german, "contract_review"))


# Newer data


@pytest.mark.soak_except("version", "choice")
@pytest.mark.parametrize(
    "changes",
    [NEWER, {"watermark": True}, {"compression": "zstd"}, {"columns": [{"field": "email", "mask": "*"}]}],
    ids=["version", "option", "choice", "nested option"],
)
def test_newer_contract_is_left_to_the_newer_release(german: GermanPartner, changes: Document) -> None:
    terms = DestinationContract.objects.get().terms
    interrupted = ExportFactory.create(destination=german.destination, delivering=True)
    transitions.append_evidence(
        interrupted, transitions.about_to_publish(interrupted), transitions.published(interrupted)
    )
    transitions.expire_lease(interrupted)
    job = german.create()
    merge(DestinationContract, "terms", changes)
    client = sign_in_with_all_roles(german.tenant)

    german.run(job)
    assert ADVICE in export_page(client, job)
    assert ADVICE in text_of(partner_page(client, german))
    editor = partner_page(client, german, "contract_selection")
    assert (editor.status_code, ADVICE in text_of(editor)) == (409, True)
    recover()
    assert (reload(job).status, reload(interrupted).status) == (Status.QUEUED, Status.DELIVERING)
    assert german.recipient.list_files() == []

    DestinationContract.objects.update(terms=terms)
    assert recover().completed == 1
    assert german.receive(job) == ["ann", "bob", "cy"]


def test_newer_evidence_is_left_to_the_newer_release(german: GermanPartner) -> None:
    job = ExportFactory.create(destination=german.destination, delivering=True)
    transitions.append_evidence(job, transitions.about_to_publish(job), json.dumps({"kind": "published", **NEWER}))
    transitions.expire_lease(job, seconds=86_400)

    recover()
    recover()

    assert reload(job).status == Status.DELIVERING
    assert f"This delivery evidence {ADVICE}" in export_page(sign_in_with_all_roles(german.tenant), job)


def test_next_file_of_a_sequence_waits_for_an_attempt_that_it_cannot_fence(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(partner, local_worker, only_changes=True, key_column="external_id")
    transitions.append_evidence(series.run_and_lose_file(), json.dumps({"kind": "about_to_publish", **NEWER}))

    job = series.run()
    recover()

    assert (reload(job).status, series.recipient.list_files()) == (Status.QUEUED, [])


@pytest.mark.parametrize(
    "changes", [NEWER, {"conditions": [{"field": "city", "operator": "near", "values": ["Bonn"]}]}]
)
def test_newer_selection_is_neither_rejected_nor_ignored(german: GermanPartner, changes: Document) -> None:
    job = german.create(selection=IN_BERLIN)
    rules = Selection.objects.get().rules
    merge(Selection, "rules", changes)

    assert german.run(job).status == Status.QUEUED
    assert f"This selection {ADVICE}" in export_page(sign_in_with_all_roles(german.tenant), job)

    Selection.objects.update(rules=rules)
    assert german.receive(job) == ["ann", "cy"]


@pytest.mark.parametrize("changes", [NEWER, {"watermark": True}])
def test_editor_does_not_overwrite_a_newer_draft(german: GermanPartner, changes: Document) -> None:
    client = sign_in_with_all_roles(german.tenant)
    url = reverse("admin:exports_destination_contract_file", args=[german.destination.id])
    form = fields_of(client.get(url)) | {"goto": "change"}
    client.post(url, form | {"file_name": "{key}.txt"})
    merge(ContractDraft, "changes", changes)

    response = client.post(url, form)

    assert (response.status_code, f"This draft {ADVICE}" in text_of(response)) == (409, True)


def test_api_explains_a_newer_selection_and_still_cancels(german: GermanPartner) -> None:
    job = german.create(selection=IN_BERLIN)
    merge(Selection, "rules", NEWER)

    response = german.api_client.get(f"{job.id}/")
    german.api_client.post({"request_id": str(uuid4())}, f"{job.id}/cancellation-requests/")

    assert (response.status_code, response.json()["code"]) == (409, "NewerData")
    assert reload(job).status == Status.CANCELED


def test_field_is_not_renamed_while_a_selection_cannot_be_read(german: GermanPartner) -> None:
    german.deliver(german.create(selection=IN_BERLIN))
    merge(Selection, "rules", NEWER)

    with pytest.raises(NewerDataError):
        run_as("api", rename_field, ContactField.objects.get(tenant=german.tenant, key="city"), "town")


def test_notice_waits_for_a_newer_contract(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"notices_to": "/privacy"})
    deliver(recipient, local_worker)
    terms = DestinationContract.objects.get().terms
    merge(DestinationContract, "terms", NEWER)
    request = suppress(recipient.tenant, external_id="000003")
    run_as("worker", processing.run)
    request.refresh_from_db()
    assert ADVICE in request.problem

    DestinationContract.objects.update(terms=terms)
    PrivacyRequest.objects.update(process_at=ClockTimestamp())

    assert len(collect_notices(recipient)) == 1


def test_import_is_not_checked_without_a_newer_contract(german: GermanPartner) -> None:
    merge(DestinationContract, "terms", NEWER)
    file = BytesIO(b"external_id,country\ndee,DE\n")

    with role("api"):
        record = import_file(german.tenant.id, file, name="crm.csv", mode=ImportMode.MERGE, created_by="user:ann")

    assert (record.status, "newer release" in record.detail) == (ImportStatus.FAILED, True)


def test_review_does_not_skip_the_baseline_of_a_newer_contract(german: GermanPartner) -> None:
    rewind = rewind_database()
    run_as("acknowledger", poll_due_destinations)
    client = sign_in_with_all_roles(german.tenant)
    form = fields_of(client.get(REVIEW_URL), "finish-form")
    merge(DestinationContract, "terms", NEWER)

    response = finish_review(client, **form | {"reason": "Failover drill"})

    assert (response.status_code, ADVICE in text_of(response)) == (409, True)
    assert find_open_rewind() == rewind


def test_no_page_fails_on_newer_data() -> None:
    data = PageData()
    data.grow(1)
    pages = [page for page in list_pages(data.tenant) if re.search(r"[0-9a-f-]{36}/|/contacts/|/privacy", page.path)]
    for job in ExportJob.objects.exclude(delivery_authorized_at=None):
        transitions.append_evidence(job, json.dumps({"kind": "published", **NEWER}))
    merge(DestinationContract, "terms", NEWER)
    merge(ContactImport, "settings", NEWER)
    client = sign_in_with_all_roles(data.tenant)

    statuses = {page.name: client.get(page.path).status_code for page in pages}

    assert max(statuses.values()) == 409
