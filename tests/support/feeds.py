"""Sends files of contacts through each entrance, and returns their imports."""

import json
from contextlib import suppress
from importlib import import_module
from urllib.parse import urlencode

from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from xxhash import xxh3_64_intdigest

from exports.contacts.matching.identifiers import get_hasher
from exports.models import ContactImport, Feed, ImportStatus, OptOutReport
from tests.support.console.pages import submit_form, text_of
from tests.support.contacts import import_text, run_imports
from tests.support.letter_shop import LetterShop, run_queued_exports
from tests.support.roles import RoleClient


def lines(*rows: str) -> str:
    return "\n".join([*rows, ""])


def run_latest() -> ContactImport:
    run_imports()
    return ContactImport.objects.latest("created_at")


def run_command(shop: LetterShop, text: str | bytes, *arguments: str, **options: str) -> ContactImport:
    with suppress(CommandError):
        import_text(shop.tenant, text, *arguments, **options)
    return ContactImport.objects.latest("created_at")


def post(shop: LetterShop, text: str, media_type: str = "text/csv", **query: str) -> ContactImport:
    response = RoleClient().post(f"/api/v1/imports/?{urlencode(query)}", text, media_type, headers=shop.crm.headers)
    assert response.status_code == 201, response.content
    return run_latest()


def write(shop: LetterShop, method: str, contact: str, **values: str | None) -> None:
    send = getattr(RoleClient(), method)
    response = send(f"/api/v1/contacts/{contact}/", {"values": values}, "application/json", headers=shop.crm.headers)
    assert response.status_code in {200, 201}, response.content


def upload(user: RoleClient, text: str, name: str = "crm.csv", feed: str = "", **mapping: str) -> ContactImport:
    """Upload a merge, and submit its mapping."""
    choices = {"feed": feed} if feed else {}
    submit_form(user, "/admin/imports/new/", file=SimpleUploadedFile(name, text.encode()), mode="merge", **choices)
    return change_mapping(user, run_latest(), **mapping)


def change_mapping(user: RoleClient, record: ContactImport, **mapping: str) -> ContactImport:
    assert submit_form(user, f"/admin/imports/{record.id}/mapping/", **mapping).status_code == 302
    run_imports()
    record.refresh_from_db()
    return record


def confirm(user: RoleClient, record: ContactImport) -> ContactImport:
    assert record.status == ImportStatus.WAITING, record.detail
    submit_form(user, f"/admin/imports/{record.id}/", action="confirm")
    run_imports()
    record.refresh_from_db()
    assert record.status == ImportStatus.COMPLETED, record.detail
    return record


def read_page(user: RoleClient, record: ContactImport) -> str:
    return text_of(user.get(f"/admin/imports/{record.id}/"))


def list_kinds(record: ContactImport) -> list[str]:
    """Return the kinds of the warnings for which an import waits. A completed one has none."""
    assert record.status in {ImportStatus.WAITING, ImportStatus.COMPLETED}, record.detail
    return [risk.kind for risk in record.risks] if record.status == ImportStatus.WAITING else []


def receive(shop: LetterShop) -> set[str] | None:
    """Return the IDs in the partner's next file, whose only column they must be, or None if the export is held."""
    before = shop.read_files()
    shop.start_export()
    run_queued_exports(shop.worker)
    contents = [content for name, content in shop.read_files().items() if name not in before]
    return set(contents[0].decode().split()[1:]) if contents else None


def store_old_answer(question: str, answer: str, *omitted: str) -> None:
    """Give the only import an answer as version 3.0 stored it, with a digest of what it left out, and upgrade."""
    record = ContactImport.objects.get()
    seed = get_hasher(record.tenant_id).hash_id("omissions") % 2**64
    digest = sum(xxh3_64_intdigest(text.encode(), seed) for text in omitted) % 2**63
    stored = {"schema_version": 5, "answers": {question: answer}, "omissions": {question: digest}}
    with connection.cursor() as cursor:
        cursor.execute("UPDATE contact_imports SET settings = settings || %s::jsonb", [json.dumps(stored)])
    rebuild_feeds()


def rebuild_feeds() -> None:
    """Replace all feeds with those that the upgrade builds from their imports."""
    OptOutReport.objects.all().delete()
    Feed.objects.all().delete()
    apps = MigrationLoader(None).project_state().apps
    import_module("exports.migrations.0049_feeds_from_history").build_feeds(apps, None)
