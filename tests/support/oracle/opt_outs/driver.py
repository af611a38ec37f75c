"""Takes each step of a history through the application's own entrance for it: the command, REST or the console."""

import json
import os
import time
from contextlib import suppress
from functools import cached_property
from typing import Any, NamedTuple
from uuid import uuid4

from django.core.management import CommandError

from config.dev.partner import PartnerAccount
from exports.contacts.fields import get_fields
from exports.models import ClientScope, Contact, ContactField, ContactImport, ImportStatus, Sync
from exports.states import Status
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.contacts import import_text, preview_and_confirm, run_imports, submit_answer
from tests.support.factories import ApiTestClientFactory, ContactFieldFactory
from tests.support.letter_shop import LetterShop
from tests.support.oracle.driver import Result, Servers, run_to_end
from tests.support.oracle.opt_outs.steps import CALL, CONSENT, MAIL, Entrance, File, Row, Source
from tests.support.roles import RoleClient

MAX_WAITS = 3
"""One file may wait for an answer, and then for a confirmation."""
_PURPOSES = ["marketing_post", "marketing_phone"]
_REASON = "She wrote to us"


class Imported(NamedTuple):
    """The result of an import.

    Attributes:
        waits: For each time that it waited, the kinds of its warnings.
        kept: The contacts that it lists because they keep an opt-out.
    """

    waits: list[set[str]]
    kept: set[str]


class Office:
    """A tenant with one partner, and a user who confirms every warning and answers every question truthfully."""

    def __init__(self, servers: Servers) -> None:
        partner_account, self._register_account = servers.accounts
        self._inbox = partner_account.directory / "in"
        self._inbox.mkdir()
        terms = {"folder": "/in", "file_name": "people-{key}.csv", "columns": ["external_id"]}
        self._shop = LetterShop(partner_account, servers.worker, {}, purposes=_PURPOSES, **terms)
        self.tenant = self._shop.tenant
        ContactFieldFactory.create(tenant=self.tenant, key=CONSENT, type="boolean", opt_out_value="false")
        ContactFieldFactory.create(tenant=self.tenant, key=MAIL, type="boolean", opt_out_value="true")
        self._tokens = {
            source: ApiTestClientFactory.create(
                name=f"{source}_client", tenants=[self.tenant], scopes=ClientScope.values
            ).headers
            for source in (Source.CRM, Source.WEB_FORM, Source.BUREAU)
        }
        self._last_imports: dict[Source, ContactImport] = {}
        self._erasures: dict[str, str] = {}
        self._register_files = 0

    @cached_property
    def _manager(self) -> RoleClient:
        return sign_in_as("Contact managers", self.tenant)

    @cached_property
    def _officer(self) -> RoleClient:
        return sign_in_as("Privacy officers", self.tenant)

    def _call(self, source: Source, method: str, path: str, body: Any = "", media_type: str = "") -> Any:
        send = getattr(RoleClient(), method)
        response = send(f"/api/v1/{path}", body, media_type or "application/json", headers=self._tokens[source])
        assert response.status_code < 300, (method, path, response.status_code, response.content)
        return response.json() if response.content else None

    # Files

    def import_file(self, file: File) -> Imported:
        self._send(file)
        waits = []
        for _ in range(MAX_WAITS):
            run_imports()
            record = ContactImport.objects.latest("created_at")
            if record.status != ImportStatus.WAITING:
                break
            waits.append(self._let_pass(record))
        assert record.status == ImportStatus.COMPLETED, f"An import is {record.status}: {record.detail}"
        self._last_imports[file.source] = record
        kept = Contact.objects.filter(id__in=record.kept_opt_out_numbers).values_list("external_id", flat=True)
        assert len(kept) == record.kept_opt_outs, "An import lists other contacts than it counts."
        return Imported(waits, set(kept))

    def _send(self, file: File) -> None:
        text = _write_file(file)
        if file.entrance is Entrance.SYNC:
            self._fetch(text)
        elif file.entrance is Entrance.REST:
            path = f"imports/?mode={'full' if file.is_full else 'merge'}&unknown_columns=ignore"
            self._call(file.source, "post", path, text, "application/x-ndjson" if file.is_json_lines else "text/csv")
        else:
            options = ["--full"] if file.is_full else []
            if file.entrance is Entrance.NAMED_FEED:
                options += [f"--feed={file.source}", f"--map={file.labels[MAIL]}={MAIL}"]
            name = f"{file.source}.{'jsonl' if file.is_json_lines else 'csv'}"
            with suppress(CommandError):  # The import's record tells whether it waits or has failed.
                import_text(self.tenant, text, *options, name=name)

    def _let_pass(self, record: ContactImport) -> set[str]:
        """Answer or confirm a waiting import, and return why it waited."""
        url = f"/admin/imports/{record.id}/"
        if record.question:
            response = submit_answer(self._manager, url, answer_0="yes", purposes_0="marketing_phone")
        else:
            response = submit_form(self._manager, url, action="confirm")
        assert response.status_code == 302, text_of(response)
        return {str(risk.kind) for risk in record.risks}

    def _fetch(self, text: str) -> None:
        self._register_files += 1
        path = self._register_account.directory / "register" / f"list-{self._register_files}.csv"
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        # A sync would wait for a younger file. SFTP has whole seconds, and each file must be newer than the last.
        written_at = time.time() - 100 + self._register_files
        os.utime(path, (written_at, written_at))
        if sync := Sync.objects.first():
            assert self._manager.post(f"/admin/imports/syncs/{sync.id}/run/").status_code == 302
        else:
            self._add_sync(self._register_account)

    def _add_sync(self, account: PartnerAccount) -> None:
        server = {"host": account.host, "port": account.port, "host_keys": account.host_key}
        login = {"user": account.username, "password": account.password}
        files = {"folder": "/register", "pattern": "list-*.csv", "mode": "running"}
        url = "/admin/imports/files/new/?engine=sftp"
        response = submit_form(self._manager, url, name="Register", cron_line="", **server, **login, **files)
        assert response.status_code == 302, text_of(response)
        run_imports()
        preview_and_confirm(self._manager, response.url)

    def delete_sync(self) -> None:
        assert submit_form(self._manager, f"/admin/imports/syncs/{Sync.objects.get().id}/delete/").status_code == 302

    # Single contacts

    def write(self, row: Row) -> None:
        values = dict(zip(("given_name", "family_name", "email"), _spell_name(row), strict=False)) | row.cells
        self._call(Source.WEB_FORM, "put" if row.name else "patch", f"contacts/{row.id}/", {"values": values})

    def delete(self, contact_id: str) -> None:
        self._call(Source.CRM, "delete", f"contacts/{contact_id}/")

    # The privacy officer

    def read_reporters(self, contact_id: str) -> set[Source]:
        """Return the sources that a contact's page names as reporters."""
        contact = Contact.objects.get(external_id=contact_id)
        page = self._officer.get(f"/admin/contacts/{contact.id}/").content.decode()
        table = page.partition('id="opt-outs"')[2].partition("</table>")[0]
        mentions = {source: str(record.feed_id) for source, record in self._last_imports.items()}
        mentions[Source.WEB_FORM] = f"{Source.WEB_FORM}_client"
        return {source for source, mention in mentions.items() if mention in table}

    def end_opt_out(self, contact_id: str, key: str) -> None:
        contact = Contact.objects.get(external_id=contact_id)
        if field := self._find_field(key):
            self._submit_if_offered(f"/admin/contacts/{contact.id}/opt-outs/{field.id}/end/")

    def _find_field(self, key: str) -> ContactField | None:
        fields = get_fields(self.tenant.id)
        if key != CALL:
            return fields[key]
        # The import has derived its key from the column's label.
        return next((each for each in fields.values() if each.opt_out_value and each.key not in {CONSENT, MAIL}), None)

    def forget_reports(self, source: Source) -> None:
        if record := self._last_imports.get(source):
            self._submit_if_offered(f"/admin/imports/feeds/{record.feed_id}/forget/")

    def _submit_if_offered(self, url: str) -> None:
        """Submit a page with a reason, unless it redirects because there is nothing to do."""
        if self._officer.get(url).status_code != 302:
            assert submit_form(self._officer, url, reason=_REASON).status_code == 302

    def erase(self, contact_id: str) -> None:
        number = Contact.objects.get(external_id=contact_id).id
        body = {"id": uuid4(), "kind": "Erasure", "external_id": contact_id, "contacts": [number]}
        self._erasures[contact_id] = self._call(Source.CRM, "post", "privacy-requests/", body)["id"]

    def lift_erasure(self, contact_id: str) -> None:
        url = f"/admin/privacy-requests/{self._erasures.pop(contact_id)}/lift/"
        assert submit_form(self._officer, url, reason=_REASON).status_code == 302

    # The partner

    def export(self) -> set[str]:
        """Return the IDs in the partner's next file. So few people often trip a safety check, which is released."""
        job = run_to_end(self._shop.worker, self._shop.start_export(), Result())
        assert job.status == Status.COMPLETED, f"An export is {job.status}: {job.failure_reason}"
        (path,) = self._inbox.iterdir()
        contact_ids = path.read_text().split()[1:]
        path.unlink()
        return set(contact_ids)


def _spell_name(row: Row) -> list[str]:
    """Return the given name, the family name and the email address, if the row has a name."""
    return [*row.name.split(), f"{row.name.replace(' ', '.').lower()}@example.org"] if row.name else []


def _write_file(file: File) -> str:
    identity = ["ID", "First name", "Last name", "Email"] if file.rows[0].name else ["ID"]
    spell = getattr(str, file.letter_case) if file.letter_case else str
    records = []
    for row in file.rows:
        cells = dict(zip(identity, [row.id, *_spell_name(row)], strict=True))
        cells |= {file.labels[key]: text for key, text in row.cells.items()}
        records.append({spell(label): text for label, text in cells.items()})

    if file.is_json_lines:
        lines = map(json.dumps, records)
    else:
        header = map(spell, [*identity, *file.labels.values()])
        lines = map(",".join, [header, *(record.values() for record in records)])
    return "".join(f"{line}\n" for line in lines)
