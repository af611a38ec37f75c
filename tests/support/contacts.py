"""Helpers for importing, reading and deleting contacts."""

from io import BytesIO, StringIO
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command

from exports.contacts.fields import get_fields
from exports.contacts.store import delete_contacts
from exports.imports import background
from exports.imports.state.lifecycle import submit_import
from exports.models import Contact, ContactImport, Tenant
from tests.support.console.pages import fields_of, submit_form
from tests.support.roles import RoleClient, role


def delete(tenant: Tenant, *external_ids: str) -> None:
    """Delete the given contacts, or all of the tenant's contacts if none are given."""
    contacts = Contact.objects.filter(tenant=tenant)
    if external_ids:
        contacts = contacts.filter(external_id__in=external_ids)
    delete_contacts(tenant.id, list(contacts.values_list("id", flat=True)))


def read_values(tenant: Tenant, key: str, *, normalized: bool = False) -> dict[str, str | None]:
    """Return each contact's value for one field, keyed by the contact's external ID."""
    field = get_fields(tenant.id)[key]
    read = Contact.get_normalized if normalized else Contact.get_original
    return {str(contact): read(contact, field) for contact in Contact.objects.filter(tenant=tenant)}


def queue(tenant: Tenant, content: str, **values: Any) -> ContactImport:
    """Submit an import as the REST API does."""
    record = ContactImport(tenant=tenant, source="api", created_by="client:crm", **values)
    submit_import(record, BytesIO(content.encode()))
    return record


def run_imports() -> None:
    """Run the periodic import tasks once, using the same database role as in production."""
    with role("api"):
        background.schedule_imports()
        background.run_queued_imports()


def import_text(
    tenant: Tenant, content: str | bytes, *arguments: str, name: str = "contacts.csv", command: str = "import_contacts"
) -> str:
    """Run an import command on a file with the given content, and return its output."""
    output = StringIO()
    with TemporaryDirectory() as directory, role("api"):
        path = Path(directory, name)
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        call_command(command, path, "--tenant", tenant.slug, *arguments, stdout=output)
    return output.getvalue()


def upload_text(web_client: RoleClient, content: str, name: str = "crm.csv") -> str:
    """Upload a file of contacts in the console, to be merged, and return the address of its import."""
    file = SimpleUploadedFile(name, content.encode())
    response = submit_form(web_client, "/admin/imports/new/", file=file, mode="merge")
    return str(response["Location"]).removesuffix("mapping/")


def submit_answer(web_client: RoleClient, import_url: str, **values: str) -> Any:
    """Submit the form that answers an import's question. Redirects are not followed."""
    return web_client.post(import_url, fields_of(web_client.get(import_url), "answer-form") | values)


def preview_and_confirm(web_client: RoleClient, import_url: str, **mapping: str) -> None:
    """Submit an import's column mapping in the console, confirm the preview, and run the import."""
    assert submit_form(web_client, f"{import_url}mapping/", **mapping).status_code == 302
    run_imports()
    assert submit_form(web_client, import_url, action="confirm").status_code == 302
    run_imports()
