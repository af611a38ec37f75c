"""Imports random nightly files with and without the shortcut for changed cells, and compares the results."""

import csv
import io
import json
import random
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import Any
from unittest.mock import MagicMock, patch

from django.forms import model_to_dict
from django.utils import timezone

from exports.choices import FieldType
from exports.contacts.matching.identifiers import get_store
from exports.contacts.parsing import ValueParser
from exports.import_settings import ImportSettings
from exports.imports.applying.changed_cells import CellComparer
from exports.imports.applying.pipeline import Pipeline
from exports.imports.reporting.report import Example
from exports.imports.state.lifecycle import cancel_import, confirm_import
from exports.imports.state.uploads import DELETED, find_problem_rows, read_excerpt
from exports.models import Contact, ContactChange, ContactImport, ContactStore, ImportMode, ImportStatus, Tenant
from tests.support.audit import find_violations
from tests.support.contacts import queue, run_imports
from tests.support.factories import ContactFieldFactory, TenantFactory

FIELDS = {
    "score": FieldType.NUMBER,
    "tags": FieldType.TAGS,
    "blocked": FieldType.BOOLEAN,
    "area_code": FieldType.TEXT,
    "customer": FieldType.TEXT,
}
# For each header: its usual cells, and its awkward ones.
IDENTIFYING = {
    "email": (["ann@example.org", "Bo@Example.org"], ["ann@example.org ::: ann@work.example", "nobody"]),
    "email 2": ([""], ["ann@home.example"]),
    "family_name": (["Adler", "Müller", "Berg"], ["O'Neil"]),
    "Area code": (["030", "040"], ["'089"]),
    "Phone": (["1234567", "7654321"], ["+1 202 555 0102"]),
    "country": (["DE", "Austria"], ["Atlantis"]),
    "postal_code": (["10115", "'02134"], ['="01067"']),
}
OTHERS = {
    "score": (["7", "1,5", "1.000", "12"], ["'7", "7 ", "many", "#DIV/0!"]),
    "birthday": (["05/06/2007", "2007-06-05", "1999-01-31"], ["31/02/2007"]),
    "notes": (["Flat 4", "called", "Größe"], ["a\x1fb", "\x1e", 'a "b", \\c', "two\nlines", "{NULL}", '="\'12"']),
    "tags": (["donor; volunteer", "member"], ["[]", ";"]),
    "blocked": (["yes", "no"], ["perhaps"]),
    "exported_at": (["Monday", "Tuesday"], ["never"]),
}
CELLS = IDENTIFYING | OTHERS
BLANKS = ["", " ", "NULL"]
KEYS = {"email 2": "email", "Area code": "area_code", "Phone": "phone", "id": "customer"}
CONTACTS = 40


class NightlyCrm:
    """Makes up a file for each night, in which one or two columns have changed in most rows, and others in a few."""

    def __init__(self, seed: int, *, is_json_lines: bool, ignores_column: bool) -> None:
        self.random = random.Random(seed)  # noqa: S311 - test data
        self.rows = [{"id": f"C-{n}"} | {header: self.make_cell(header) for header in CELLS} for n in range(CONTACTS)]
        columns = {header: KEYS.get(header, header) for header in ["id", *CELLS]}
        columns["exported_at"] = ""
        self.header = list(columns) if ignores_column else list(columns)[:-1]
        self.settings = ImportSettings(
            is_json_lines=is_json_lines,
            id_column="id",
            columns={header: columns[header] for header in self.header},
            null_marker="NULL",
            date_order="dmy",
            decimal_separator=",",
            tag_separator=";",
            default_country="DE",
        )

    def make_cell(self, header: str) -> str:
        usual, awkward = CELLS[header]
        return self.random.choice(usual if self.random.random() < 0.93 else awkward + BLANKS)

    def make_file(self, count: int = CONTACTS - 1) -> str:
        """Return the next night's file, with `count` contacts. Three of its rows are repeated."""
        recomputed = self.random.sample(list(OTHERS), self.random.randint(1, 2))
        for row in self.rows:
            edited = [header for header in CELLS if self.random.random() < 0.02]
            row.update({header: self.make_cell(header) for header in recomputed + edited})
        chosen = self.random.sample(self.rows, count)
        rows = [{header: row[header] for header in self.header} for row in chosen + self.random.sample(chosen, 3)]

        file = io.StringIO()
        if self.settings.is_json_lines:
            # The keys' order follows the first object. If it changed every night, no row could take the shortcut.
            whole = rows[0] if count == CONTACTS - 1 else None  # Its repetition must have the same keys.
            for row in rows:  # Many serializers omit what is null.
                written = {header: cell for header, cell in row.items() if cell != "NULL" or row == whole}
                print(json.dumps(written), file=file)
        else:
            writer = csv.DictWriter(file, self.header)
            writer.writeheader()
            writer.writerows(rows)
        return file.getvalue()


@contextmanager
def parsing_whole_rows() -> Iterator[None]:
    with patch.object(CellComparer, "find_changes", return_value=None):
        yield


@contextmanager
def spy_on_merge() -> Iterator[MagicMock]:
    """Spy on `ValueParser.merge()`, which is called for each row that is parsed in full."""
    with patch.object(ValueParser, "merge", autospec=True, side_effect=ValueParser.merge) as merge:
        yield merge


def preview(tenant: Tenant, content: str, **values: Any) -> ContactImport:
    record = queue(tenant, content, needs_review=True, **values)
    run_imports()
    record.refresh_from_db()
    assert record.status == ImportStatus.WAITING, record.detail
    return record


def describe(record: ContactImport) -> dict[str, object]:
    """Return all that a preview shows and offers to download."""
    report = {name: value for name, value in model_to_dict(record).items() if not isinstance(value, datetime)}
    # Progress is saved once a second, so it depends on the speed of the machine.
    for name in ("id", "attempt_id", "waited", "rows_read", "percent"):
        report.pop(name, None)
    problem_rows = [bytes(chunk.data) for chunk in find_problem_rows(record.id)]
    examples = read_excerpt(record.id)
    report["deleted_numbers"] = examples.pop(DELETED)
    # A contact that a preview adds gets another number each time.
    examples = {key: Example(*example)._replace(number=0) for key, example in examples.items()}
    return {**report, "examples": examples, "problem_rows": problem_rows}


def complete(record: ContactImport) -> None:
    assert confirm_import(record, record.preview_digest, "user:ann")
    run_imports()
    record.refresh_from_db()
    assert record.status == ImportStatus.COMPLETED, record.detail


def read_contacts(tenant: Tenant) -> dict[str, dict[str, object]]:
    """Return all that is stored about each live contact, and the revisions in which it was logged as changed."""
    changes = list(ContactChange.objects.filter(tenant=tenant).order_by("last_revision"))
    contacts = {}
    for contact in Contact.objects.filter(tenant=tenant).select_related("lookup"):
        state = model_to_dict(contact, exclude=["id", "tenant", "updated_at"])
        state["row_hash"] = contact.row_hash and bytes(contact.row_hash)
        state["lookup"] = (contact.lookup.hashes, contact.lookup.search_terms)
        state["changed_in"] = [change.last_revision for change in changes if contact.id in change.contact_ids]
        contacts[str(contact)] = state
    return contacts


def _seed_without_feed(pipeline: Pipeline, _feed_id: object, make_seed: Any = Pipeline._make_seed) -> int:
    """Let the twins' row hashes be equal, although their feeds have different IDs."""
    return make_seed(pipeline, None)


@patch.object(Pipeline, "_make_seed", _seed_without_feed)
def compare_random_nights(tenant: Tenant, crm: NightlyCrm, mode: ImportMode, nights: int = 6) -> None:
    twin = TenantFactory.create()
    get_store(twin.id)
    ContactStore.objects.filter(tenant=twin).update(ciphertext=get_store(tenant.id).ciphertext)
    for owner in (tenant, twin):
        for key, field_type in FIELDS.items():
            mark = {"opt_out_value": "true"} if field_type == FieldType.BOOLEAN else {}
            ContactFieldFactory.create(tenant=owner, key=key, type=field_type, **mark)
    parsed_rows = parsed_rows_without_shortcut = 0

    for night in range(nights):
        content = crm.make_file()
        values = {"mode": mode, "settings": crm.settings, "as_of": timezone.now()}
        if night % 3 == 2:  # A newer file overtakes this one.
            newer = crm.make_file(count=CONTACTS - 1 if mode == ImportMode.FULL else 10)
            for owner in (tenant, twin):
                complete(preview(owner, newer, mode=mode, settings=crm.settings))

        with patch("exports.imports.applying.pipeline.BATCH_SIZE", 16), spy_on_merge() as merge_spy:
            with parsing_whole_rows():
                complete(preview(twin, content, **values))
                merge_spy.reset_mock()
                record = preview(tenant, content, **values)
            expected = describe(record)
            cancel_import(record, "user:ann")
            parsed_rows_without_shortcut += merge_spy.call_count

            merge_spy.reset_mock()
            record = preview(tenant, content, **values)
            parsed_rows += merge_spy.call_count
            assert describe(record) == expected
            complete(record)
        assert read_contacts(tenant) == read_contacts(twin)

    assert parsed_rows < parsed_rows_without_shortcut
    assert not find_violations()
