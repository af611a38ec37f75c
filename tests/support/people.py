"""Brings contacts and privacy requests to a `LetterShop` as users do, and reads whom its partner then gets."""

import csv
from contextlib import suppress

from django.core.management import CommandError

from exports.models import Contact, PrivacyRequest
from tests.support.console.pages import search_and_submit, text_of
from tests.support.contacts import import_text, preview_and_confirm, upload_text
from tests.support.letter_shop import run_queued_exports
from tests.support.roles import RoleClient

SEARCH = "/admin/privacy-requests/search/"
POSTAL = "ID,First name,Last name,Street,Zip"
ANN = "ann,Ann,Adler,12 Mill Road,06457"
BO = "bo,Bo,Berg,3 Elm Street,10001"
LETTER = {"name": "Ann Adler", "street": "12 Mill Road", "postal_code": "06457"}
NEW_ADDRESS = LETTER | {"street": "9 Pine Drive", "postal_code": "94110"}


def upload(shop, *lines, **choices):
    """Import a file in the console, with the suggested mapping."""
    manager = shop.sign_in_as("Contact managers")
    preview_and_confirm(manager, upload_text(manager, "\n".join([*lines, ""])), **choices)


def update(shop, *lines):
    """Import a later file, as a script does."""
    import_text(shop.tenant, "\n".join([*lines, ""]), "--confirm")


def post(shop, path, **body):
    return RoleClient().post(f"/api/v1/{path}", body, "application/json", headers=shop.crm.headers)


def read(shop, request):
    return RoleClient().get(f"/api/v1/privacy-requests/{request.id}/", headers=shop.crm.headers).json()


def record_over_rest(shop, kind="Objection", **details):
    response = post(shop, "privacy-requests/", kind=kind, **details)
    assert response.status_code == 201, response.content
    return PrivacyRequest.objects.get(id=response.json()["id"])


def record_in_console(shop, kind="Objection", *, contacts=(), **details):
    """Record a request for the selected contacts, which are none by default. None accepts the suggested ones."""
    choices = {"kind": kind, "confirms_erasure": "on"} | ({} if contacts is None else {"contacts": contacts})
    response = search_and_submit(shop.sign_in_as("Privacy officers"), details, **choices)
    assert response.status_code == 302, text_of(response)
    return PrivacyRequest.objects.latest("created_at")


def record_by_file(shop, **details):
    import_objections(shop, ",".join(details), ",".join(details.values()))
    return PrivacyRequest.objects.latest("created_at")


def import_objections(shop, *lines):
    with suppress(CommandError):  # It may wait for confirmation, and then holds the exports.
        import_text(shop.tenant, "\n".join([*lines, ""]), command="import_objections")


def decide_all(shop, request, *, is_same_person):
    for match in read(shop, request)["matches"]:
        if match["state"] not in {"Confirmed", "Rejected"}:
            path = f"privacy-requests/{request.id}/decisions/"
            assert post(shop, path, contact=match["number"], is_same_person=is_same_person).status_code == 200


def receive(shop, *conditions):
    """Request an export, and return the first cells of the new file. There are none if it is refused or held."""
    before = shop.read_files()
    body = {"selection": {"conditions": conditions}} if conditions else {}
    shop.crm.post({"destination_id": str(shop.destination.id), **body})
    run_queued_exports(shop.worker)
    ids = set()
    for name, content in shop.read_files().items():
        if name not in before:
            _header, *rows = csv.reader(content.decode("utf-8-sig").splitlines())
            ids |= {row[0] for row in rows}
    return ids


def list_ids(*rows):
    return {row.partition(",")[0] for row in rows}


def list_stored():
    return {str(contact) for contact in Contact.objects.all()}
