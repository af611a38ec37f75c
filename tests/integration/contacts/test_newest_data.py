"""However late or often data arrives, the contacts end up as if it had come in the order of its time."""

import json
import random
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Literal
from urllib.parse import urlencode

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db import IntegrityError
from django.db.models import F
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.models import ContactImport, ContactWrite, Tenant
from tests.support.audit import find_violations
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text, queue, read_values, run_imports
from tests.support.export_series import ExportSeries
from tests.support.factories import ApiTestClientFactory, ImportFactory, ListFactory
from tests.support.roles import RoleClient
from tests.support.scale import SCALE, SEED
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

KEYS = ("notes", "city", "company")
Rows = dict[str, dict[str, str]]


@dataclass(eq=False)
class Write:
    """Data as of the moment when this object is created."""

    kind: Literal["full", "merge", "put", "delete"]
    rows: Rows
    is_json_lines: bool = False
    time: datetime = field(default_factory=timezone.now)

    def format(self) -> str:
        rows = [{"external_id": person, **values} for person, values in self.rows.items()]
        if self.is_json_lines:
            return "".join(f"{json.dumps(row)}\n" for row in rows)
        lines = [",".join(rows[0]), *(",".join(row.values()) for row in rows)]
        return "".join(f"{line}\n" for line in lines)


class Crm:
    """Sends writes over REST. Its files are so small that the checks of content object, so it confirms them."""

    def __init__(self, tenant: Tenant) -> None:
        self.tenant = tenant
        headers = ApiTestClientFactory.create(tenants=[tenant], scopes=["import", "write_contacts"]).headers
        self.client = RoleClient()
        self.client.defaults["HTTP_AUTHORIZATION"] = headers["authorization"]

    def send(self, *writes: Write) -> None:
        for write in writes:
            if write.kind in {"full", "merge"}:
                self.post_file(write)
                continue
            [(person, values)] = write.rows.items()
            url = f"/api/v1/contacts/{person}/"
            if write.kind == "put":
                response = self.client.put(url, {"values": values}, "application/json")
            else:
                response = self.client.delete(url)
            assert response.status_code in {200, 201, 204, 404}

    def post_file(self, write: Write) -> Any:
        client = self.client
        query = urlencode({"mode": write.kind, "as_of": write.time.isoformat()})
        media_type = "application/jsonl" if write.is_json_lines else "text/csv"
        url = client.post(f"/api/v1/imports/?{query}", write.format(), media_type)["Location"]
        run_imports()
        result = client.get(url).json()
        if result["status"] == "Waiting":
            assert "could undo" not in result["detail"]
            client.post(f"{url}confirmation/", {"preview_digest": result["preview_digest"]}, "application/json")
            run_imports()
            result = client.get(url).json()
        assert result["status"] == "Completed", result["detail"]
        return result

    def read(self) -> Rows:
        contacts: Rows = {}
        for key in KEYS:
            for person, value in read_values(self.tenant, key).items():
                contacts.setdefault(person, {}).update({key: value} if value else {})
        return contacts


@pytest.fixture
def crm(tenant: Tenant) -> Crm:
    return Crm(tenant)


def apply_in_order(contacts: Rows, write: Write) -> Rows:
    if write.kind == "delete":
        return {person: values for person, values in contacts.items() if person not in write.rows}
    updated = {} if write.kind == "full" else dict(contacts)
    for person, values in write.rows.items():
        merged = contacts.get(person, {}) | values
        updated[person] = {key: value for key, value in merged.items() if value}
    return updated


def draw_write(chance: random.Random, people: list[str], contacts: Rows) -> Write:
    """Return a write that meets neither exception: a PUT gives all keys, and whom a full file drops leaves `people`."""

    def draw_values(keys: Any) -> dict[str, str]:
        return {key: chance.choice(["yes", "yes", "no", ""]) for key in keys}

    def draw_keys() -> list[str]:
        return chance.sample(KEYS, chance.randint(1, len(KEYS)))

    kind = chance.choice(["full", "merge", "merge", "lines", "lines", "put", "delete"])
    if kind == "put":
        return Write("put", {chance.choice(people): draw_values(KEYS)})
    if kind == "delete":
        return Write("delete", {chance.choice(people): {}})
    if kind == "lines":
        rows = {person: draw_values(draw_keys()) for person in chance.sample(people, 3)}
        return Write("merge", rows, is_json_lines=True)
    if kind == "merge":
        keys = draw_keys()
        return Write("merge", {person: draw_values(keys) for person in chance.sample(people, 3)})

    people.remove(chance.choice(people))
    rows = {person: dict.fromkeys(KEYS, "") | contacts.get(person, {}) for person in people}
    rows[chance.choice(people)] = draw_values(KEYS)
    people.append(f"new{chance.getrandbits(32)}x")
    return Write("full", rows | {"loyal": dict.fromkeys(KEYS, "yes")}, is_json_lines=chance.random() < 0.5)


@pytest.mark.parametrize(
    "number",
    [number if number < 4 else pytest.param(number, marks=pytest.mark.soak) for number in range(24 * SCALE)],
)
def test_delayed_and_repeated_writes_give_the_result_of_their_order_in_time(
    number: int, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(
        partner, local_worker, columns=["external_id"], filters=[{"field": "notes", "values": ["yes"]}]
    )
    crm = Crm(series.recipient.tenant)
    delete(crm.tenant)
    chance = random.Random(f"{SEED} {number}")  # noqa: S311 - sample data
    people = list("abcde")
    expected = {"loyal": dict.fromkeys(KEYS, "yes")}
    crm.send(Write("put", expected))

    sent: list[Write] = []
    for _ in range(3):
        on_the_way = []
        for _ in range(7):
            write = draw_write(chance, people, expected)
            expected = apply_in_order(expected, write)
            if write.kind in {"put", "delete"}:
                crm.send(write)
            else:
                on_the_way.append(write)
                sent.append(write)
            if on_the_way and chance.random() < 0.3:
                crm.send(on_the_way.pop(chance.randrange(len(on_the_way))))
        on_the_way += chance.sample(sent, min(2, len(sent)))
        crm.send(*chance.sample(on_the_way, len(on_the_way)))
        assert crm.read() == expected, f"EXPORT_TEST_SEED={SEED}"

    exported = series.path(series.deliver()).read_text(encoding="utf-8-sig").split()[1:]
    assert sorted(exported) == sorted(person for person, values in expected.items() if values.get("notes") == "yes")
    assert find_violations() == []


def notes(**by_person: str) -> Rows:
    return {person: {"notes": text} for person, text in by_person.items()}


def test_newer_row_counts_even_if_it_changed_nothing(crm: Crm) -> None:
    first, second, third = (Write("merge", notes(a=text)) for text in ("no", "yes", "no"))
    crm.send(first, third)

    assert (crm.post_file(second)["kept_newer"], crm.read()) == (1, notes(a="no"))


@pytest.mark.parametrize("newer", ["PUT", "CSV", "JSON Lines", "unchanged JSON Lines"])
def test_newer_write_does_not_hide_an_opt_out_in_a_field_that_it_lacks(newer: str, crm: Crm) -> None:
    rows = {"a": {"city": "Ulm"}}
    is_json_lines = "JSON" in newer
    if is_json_lines:
        rows |= notes(b="yes")
    if "unchanged" in newer:
        crm.send(Write("merge", rows, is_json_lines))
    opt_out = Write("merge", {"a": {"notes": "no", "city": "Bonn"}})

    crm.send(Write("put" if newer == "PUT" else "merge", rows, is_json_lines), opt_out)

    assert crm.read()["a"] == {"notes": "no", "city": "Ulm"}


def test_older_row_does_not_add_whom_a_newer_full_import_lacked(crm: Crm) -> None:
    crm.send(Write("full", notes(a="yes", b="yes")))
    late = Write("merge", notes(b="yes", c="yes"))

    crm.send(Write("full", notes(a="yes")), late)

    assert crm.read() == notes(a="yes")


def test_deletion_counts_before_its_contact_has_arrived(crm: Crm) -> None:
    late = Write("full", notes(a="yes", b="yes"))
    crm.send(Write("delete", {"b": {}}), late)
    assert crm.read() == notes(a="yes")


def test_unreadable_row_covers_only_existence(crm: Crm) -> None:
    crm.send(Write("full", notes(a="yes", b="yes")))
    opt_out = Write("full", notes(a="yes", b="no"))
    nested: Any = {"an": "object"}

    assert crm.post_file(Write("full", notes(a="yes", b=nested), is_json_lines=True))["unreadable"] == 1
    crm.send(opt_out)

    assert crm.read() == notes(a="yes", b="no")


def test_row_that_was_overruled_counts_in_the_next_file(crm: Crm) -> None:
    tonight = Write("full", notes(a="no"))
    crm.send(Write("put", notes(a="yes")), tonight)
    crm.send(Write("full", notes(a="no")))
    assert crm.read() == notes(a="no")


def test_older_deletion_beats_an_update_but_not_an_addition(crm: Crm) -> None:
    crm.send(Write("full", notes(a="yes", b="yes")))
    deletion = Write("full", notes(a="yes"))
    move = Write("merge", {"b": {"city": "Ulm"}})

    crm.send(Write("merge", notes(b="no", c="yes")), deletion, move)

    assert crm.read() == notes(a="yes", c="yes"), "b must not return without its opt-out."


def test_later_arrival_wins_between_equal_times(crm: Crm) -> None:
    first = Write("merge", notes(a="yes"))
    crm.send(first, Write("merge", notes(a="no"), time=first.time))
    assert crm.read() == notes(a="no")


def test_data_from_before_a_pruned_write_waits(crm: Crm, tenant: Tenant) -> None:
    crm.send(Write("put", notes(a="no")))
    age = timedelta(days=31)
    ContactWrite.objects.update(data_time=F("data_time") - age, arrived_at=F("arrived_at") - age)
    crm.send(Write("put", notes(b="no")))

    def import_as_of(days_ago: int, row: str) -> str:
        as_of = timezone.now() - timedelta(days=days_ago)
        return import_text(tenant, f"id,notes\n{row}\n", "--map=notes=notes", f"--as-of={as_of.isoformat()}")

    with pytest.raises(CommandError, match="Nothing was changed"):
        import_as_of(32, "a,yes")
    assert "Contacts that keep newer data: 1" in import_as_of(30, "b,yes\nc,yes")
    assert crm.read() == notes(a="no", b="no", c="yes")


def test_older_list_waits_only_if_something_is_or_was_deleted(tenant: Tenant) -> None:
    path = f"/api/v1/lists/{ListFactory.create(tenant=tenant, kind='id').id}/imports/"
    client = Crm(tenant).client
    statuses = []
    for mode, day, size in (("full", 5, 20), ("merge", 2, 21), ("full", 4, 20), ("full", 6, 20), ("merge", 3, 21)):
        text = "external_id\n" + "".join(f"p{number}\n" for number in range(size))
        url = client.post(f"{path}?mode={mode}&as_of=2025-03-0{day}T02:00:00Z", text, "text/csv")["Location"]
        run_imports()
        statuses.append(client.get(url).json()["status"])

    assert statuses == ["Completed", "Completed", "Waiting", "Completed", "Waiting"]


@pytest.mark.parametrize(("actions", "expected"), [(["overwrite", "confirm"], "good"), (["confirm"], "bad")])
def test_upload_of_yesterdays_file_keeps_newer_values_unless_the_user_overwrites_them(
    actions: list[str], expected: str, crm: Crm, manager: RoleClient
) -> None:
    crm.send(Write("merge", notes(ann="bad")))
    file = SimpleUploadedFile("crm.csv", b"external_id,notes\nann,good\n")
    yesterday = timezone.now() - timedelta(days=1)
    mapping = submit_form(manager, "/admin/imports/new/", file=file, modified_at=yesterday.isoformat())
    url = submit_form(manager, mapping.url).url
    run_imports()
    assert "For 1 contact, we have newer data that differs from it. ann" in text_of(manager.get(url))

    for action in actions:
        is_overwriting = "overwrite" in actions and action == "confirm"
        assert ("This file will overwrite newer data" in text_of(manager.get(url))) == is_overwriting
        submit_form(manager, url, action=action)
        run_imports()

    assert (ContactImport.objects.latest("created_at").status, crm.read()) == ("Completed", notes(ann=expected))


def test_confirmation_is_asked_again_if_the_import_would_now_do_more(crm: Crm, manager: RoleClient) -> None:
    crm.send(Write("full", notes(a="yes", b="yes")))
    late = Write("merge", notes(c="yes"))
    waiting = queue(crm.tenant, "external_id,notes\na,yes\n", mode="full")
    run_imports()
    crm.send(late)

    submit_form(manager, f"/admin/imports/{waiting.id}/", action="confirm")
    run_imports()

    assert "changed after the preview" in text_of(manager.get(f"/admin/imports/{waiting.id}/"))
    assert crm.read().keys() == {"a", "b", "c"}


def test_database_refuses_impossible_states_of_an_import() -> None:
    ImportFactory.create()
    now = timezone.now()
    changes: list[dict[str, object]] = [
        {"mode": "running"},
        {"status": "Completed"},
        {"status": "Running"},
        {"status": "Unchanged", "finished_at": now},
        {"finished_at": now},
        {"stalls_at": now},
        {"resolution": "skipped"},
        {"resolution": "seen"},
        {"resolution": "seen", "status": "Failed", "finished_at": now},
        {"resolution": "made_up_for", "status": "Completed", "finished_at": now},
    ]
    for change in changes:
        with pytest.raises(IntegrityError, match="ck_contact_imports"):
            ContactImport.objects.update(**change)
