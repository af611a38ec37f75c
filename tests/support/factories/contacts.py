"""Factories for contacts, custom fields, imports and database syncs."""

from datetime import timedelta
from io import BytesIO
from typing import Any

import factory
from django.utils import timezone
from factory.django import DjangoModelFactory
from pyroaring import BitMap64

from exports.choices import FieldType, ListKind
from exports.contacts.fields import add_field, get_fields, mark_opt_out
from exports.contacts.lists import create_list
from exports.contacts.reports import save_contacts_of
from exports.contacts.store import save_contacts
from exports.import_settings import ImportSettings
from exports.imports.mapping.refusals import ask_about_columns
from exports.imports.runner import import_file
from exports.models import (
    Contact,
    ContactField,
    ContactImport,
    Feed,
    IdentifierList,
    ImportTarget,
    OptOutReport,
    PrivacyNotice,
    Sync,
)
from exports.models.feeds import COMMAND_LINE
from exports.models.imports import StallCause
from exports.purposes import MARKETING
from tests.support.factories.accounts import TenantFactory


class ContactFieldFactory(DjangoModelFactory[ContactField]):
    class Meta:
        model = ContactField

    tenant = factory.SubFactory(TenantFactory)
    key = factory.Sequence(lambda number: f"generated_field_{number}")
    label = factory.LazyAttribute(lambda row: row.key.replace("_", " ").capitalize())
    type = FieldType.TEXT

    @classmethod
    def _create(cls, *_: Any, **values: Any) -> ContactField:
        field = add_field(values["tenant"].id, values["key"], values["label"], values["type"])
        if "opt_out_value" in values:
            mark_opt_out(field, values["opt_out_value"], values.get("opt_out_purposes", MARKETING))
        return field


class ContactFactory(DjangoModelFactory[Contact]):
    """Adds or updates a contact. Extra keyword arguments set the contact's field values."""

    class Meta:
        model = Contact

    tenant = factory.SubFactory(TenantFactory)
    external_id = factory.Sequence(lambda number: f"generated-{number:04}")
    email = factory.LazyAttribute(lambda row: f"{row.external_id.lower()}@example.org")

    @classmethod
    def _create(cls, *_: Any, **values: Any) -> Contact:
        tenant = values.pop("tenant")
        external_id = values.pop("external_id")
        save_contacts(tenant.id, {external_id: values})
        return Contact.objects.get(tenant=tenant, external_id=external_id)


class FeedFactory(DjangoModelFactory[Feed]):
    """Creates a script's feed with an open question. With `reported`, it has reported that contact's opt-out."""

    class Meta:
        model = Feed
        skip_postgeneration_save = True

    tenant = factory.SubFactory(TenantFactory)
    name = factory.Sequence("Nightly file {}".format)
    senders = factory.LazyFunction(lambda: [COMMAND_LINE])
    header = factory.LazyFunction(lambda: ["ID", "Mail", "DNC"])
    settings = ImportSettings(id_column="ID", columns={"Mail": "email", "DNC": ""})
    open_questions = factory.LazyFunction(lambda: ask_about_columns(["DNC"], [], ["DNC"]))

    @factory.post_generation
    def reported(self, _create: bool, contact: Contact | None) -> None:  # noqa: FBT001 - factory_boy's signature
        if contact is None:
            return
        field = get_fields(self.tenant_id).get("moved_abroad") or ContactFieldFactory.create(
            tenant=self.tenant, key="moved_abroad", type="boolean", opt_out_value="true"
        )
        save_contacts(self.tenant_id, {contact.external_id: {field.key: "yes"}})
        save_contacts_of(OptOutReport(field=field, feed=self), BitMap64([contact.id]))


class ImportFactory(DjangoModelFactory[ContactImport]):
    """Creates a contact import that is waiting for confirmation. The import has no file, so it cannot run.

    With `stalled=True`, creates the last import of a source that has brought no changes for too long.
    """

    class Meta:
        model = ContactImport

    class Params:
        stalled = factory.Trait(
            status="Completed",
            finished_at=factory.LazyFunction(lambda: timezone.now() - timedelta(hours=100)),
            stall_cause=StallCause.NO_CHANGE,
            stalls_at=factory.LazyFunction(lambda: timezone.now() - timedelta(hours=1)),
        )

    tenant = factory.SubFactory(TenantFactory)
    source = "api"
    status = "Waiting"
    sample = factory.LazyFunction(lambda: [["id", "email"], ["1", "zoe@example.org"]])
    created_by = "client:crm"


class ListFactory(DjangoModelFactory[IdentifierList]):
    """Creates a list. If `content` is given, the list is filled from a file with that text."""

    class Meta:
        model = IdentifierList

    tenant = factory.SubFactory(TenantFactory)
    name = factory.Sequence(lambda number: f"Generated list {number}")
    kind = ListKind.PHONE
    max_age_days = None
    content = None

    @classmethod
    def _create(cls, *_: Any, **values: Any) -> IdentifierList:
        tenant_id = values["tenant"].id
        target = create_list(tenant_id, values["name"], ListKind(values["kind"]), "user:carl", values["max_age_days"])
        if values["content"]:
            file = BytesIO(values["content"].encode())
            record = import_file(tenant_id, file, created_by="user:carl", target=ImportTarget.LIST, target_list=target)
            assert record.status == "Completed", record.detail
            target.refresh_from_db()
        return target


class SyncFactory(DjangoModelFactory[Sync]):
    """Creates the configuration for syncing contacts from an external database.

    The configuration points to a server that does not exist.
    """

    class Meta:
        model = Sync

    tenant = factory.SubFactory(TenantFactory)
    name = factory.Sequence(lambda number: f"Generated sync {number}")
    engine = "postgresql"
    host = "crm.example"
    port = 5432
    database = "crm"
    username = "reader"
    ciphertext = b"unusable"
    tls_mode = "verify"
    query = "SELECT id, email FROM people"
    mode = "full"
    time_zone = "UTC"


class PrivacyNoticeFactory(DjangoModelFactory[PrivacyNotice]):
    """An unsent notice that covers no export. Pass its `request` and `destination`."""

    class Meta:
        model = PrivacyNotice

    export_ids = factory.LazyFunction(list)
