"""However late or often data arrives, the contacts end up as if it had come in the order of its time."""

import json
import random
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import reduce
from operator import attrgetter
from typing import Any, Literal
from unittest.mock import patch
from urllib.parse import urlencode

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db import IntegrityError, connections
from django.db.models import F
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.choices import Operator
from exports.import_settings import ImportSettings
from exports.models import ContactImport, ContactWrite, Tenant
from tests.support.audit import find_violations
from tests.support.clock import Clock, control_clock
from tests.support.console.pages import submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text, queue, read_values, run_imports
from tests.support.export_series import ExportSeries
from tests.support.factories import ApiTestClientFactory, ContactFieldFactory, ImportFactory, ListFactory
from tests.support.privacy import erase
from tests.support.roles import RoleClient
from tests.support.scale import SCALE, SEED
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

KEYS = ("notes", "city", "company")
Rows = dict[str, dict[str, str]]


@dataclass(eq=False)
class Write:
    """Data as of the moment when this object is created."""

    kind: Literal["full", "merge", "put", "patch", "delete"]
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
            elif write.kind == "patch":
                response = self.client.patch(url, {"values": values}, "application/json")
            else:
                response = self.client.delete(url)
            assert response.status_code in {200, 201, 204, 404}

    def post_file(self, write: Write) -> Any:
        client = self.client
        query = urlencode({"mode": write.kind, "as_of": write.time.isoformat(), "feed": "CRM"})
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


@pytest.mark.soak_except("0")
@pytest.mark.parametrize("number", range(24 * SCALE))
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


@pytest.fixture
def clock(stack: Stack) -> Iterator[Clock]:
    with control_clock(stack) as controlled, patch("django.utils.timezone.now", controlled.now):
        yield controlled


def draw_unreliable_write(chance: random.Random, stale: Rows, now: datetime) -> Write:
    """Return a write that may only repeat `stale` values. The clock of a file's source may be hours wrong."""
    kind: Any = chance.choice(["full", "merge", "merge", "put", "patch"])
    people = chance.sample(sorted(stale), {"full": len(stale), "merge": 8}.get(kind, 1))
    keys = [*KEYS, "flag"]
    if kind in {"merge", "patch"}:
        keys = chance.sample(keys, chance.randint(2, len(keys)))

    if chance.random() < 0.4:
        rows = {person: {key: stale[person].get(key, "") for key in keys} for person in people}
    else:
        rows = {person: {key: chance.choice(["yes", "no", ""]) for key in keys} for person in people}
    if kind in {"put", "patch"}:
        return Write(kind, rows, time=now)
    clock_error = timedelta(hours=chance.choice([-7.4, -2.2, 0, 3.3]))
    return Write(kind, rows, is_json_lines=chance.random() < 0.5, time=now + clock_error)


def expect_flags(arrived: list[Write], opt_out: str) -> dict[str, str]:
    """Return each person's last flag to arrive that was either an imported opt-out or the newest so far.

    A file changes no flag that only single writes have reported.
    """
    flags: dict[str, str] = {}
    newest: dict[str, datetime] = {}
    reporters: defaultdict[str, set[str]] = defaultdict(set)
    for write in arrived:
        reporter = "client" if write.kind in {"put", "patch"} else "feed"
        for person, values in write.rows.items():
            if "flag" not in values:
                continue
            flag, before = values["flag"], flags.get(person)
            newest[person] = max(write.time, newest.get(person, write.time))
            if write.time < newest[person] and flag != opt_out:
                continue
            if flag == opt_out:
                if opt_out == "yes" or before == "yes" or reporters[person]:
                    reporters[person].add(reporter)
            elif reporter == "feed" and reporters[person] == {"client"}:
                continue
            elif flag or opt_out == "yes":
                reporters[person].clear()
            flags[person] = flag
    return flags


@pytest.mark.soak_except("0")
@pytest.mark.parametrize("number", range(12 * SCALE))
def test_opt_out_outlasts_wrong_clocks_and_stale_writers(
    number: int, clock: Clock, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    opt_out, mark = [("no", "false"), ("yes", "true")][number % 2]
    condition = {"field": "flag", "operator": Operator.IS_NOT, "values": [opt_out], "include_empty": True}
    series = ExportSeries(partner, local_worker, columns=["external_id"], filters=[condition])
    crm = Crm(series.recipient.tenant)
    delete(crm.tenant)
    ContactFieldFactory.create(tenant=crm.tenant, key="flag", type="boolean", opt_out_value=mark)
    chance = random.Random(f"{SEED} {number}")  # noqa: S311 - sample data
    start = clock.now()
    first_rows = {person: dict.fromkeys([*KEYS, "flag"], "") for person in "abcdefghijkl"}
    arrived = [Write("full", first_rows, time=start - timedelta(days=1))]
    crm.send(*arrived)

    states = [first_rows]
    on_the_way: list[Write] = []
    for hour in range(1, 24):  # The client's token lasts for a day.
        now = start + timedelta(hours=hour)
        clock.set(now)
        on_the_way.append(draw_unreliable_write(chance, chance.choice(states[-4:]), now))
        for write in chance.sample(on_the_way, len(on_the_way)):
            if write.kind in {"full", "merge"} and (write.time > now or chance.random() < 0.5):
                continue
            on_the_way.remove(write)
            arrived.append(write)
            crm.send(write)

            in_order: Rows = reduce(apply_in_order, sorted(arrived, key=attrgetter("time")), {})
            states.append(in_order)
            others = {person: {key: row[key] for key in KEYS if key in row} for person, row in in_order.items()}
            flags = {person: value or "" for person, value in read_values(crm.tenant, "flag").items()}
            assert (crm.read(), flags) == (others, expect_flags(arrived, opt_out)), f"EXPORT_TEST_SEED={SEED}"

    crm.send(Write("put", {"loyal": {}}))
    allowed = {person for person, flag in expect_flags(arrived, opt_out).items() if flag != opt_out}
    assert set(series.path(series.deliver()).read_text(encoding="utf-8-sig").split()[1:]) == {"loyal", *allowed}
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


@pytest.mark.soak_except("actions0-good")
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

    assert "The preview was out of date" in text_of(manager.get(f"/admin/imports/{waiting.id}/"))
    assert crm.read().keys() == {"a", "b", "c"}


@pytest.fixture
def marked_crm(crm: Crm) -> Crm:
    ContactFieldFactory.create(tenant=crm.tenant, key="consent", type="boolean", opt_out_value="false")
    return crm


def consents(**by_person: str) -> Rows:
    return {person: {"consent": text} for person, text in by_person.items()}


def test_late_import_lists_only_the_contacts_whose_opt_out_it_brings(marked_crm: Crm, manager: RoleClient) -> None:
    late = Write("merge", consents(ann=" Nein", bob="no", cy="yes", di="", ed="never", flo="no"))
    marked_crm.send(Write("merge", consents(ann="yes", bob="no", cy="no", di="yes", ed="yes")))

    result = marked_crm.post_file(late)

    stored = read_values(marked_crm.tenant, "consent")
    assert stored == {"ann": " Nein", "bob": "no", "cy": "no", "di": "yes", "ed": "yes", "flo": "no"}
    assert (result["late_opt_outs"], result["kept_newer"]) == (1, 3)
    url = f"/admin/imports/{result['id']}/"
    assert "must be sent again. ann Newer data is kept" in text_of(manager.get(url))
    erase(marked_crm.tenant, external_id="ann")
    assert "must be sent again. Newer data is kept" in text_of(manager.get(url))


@pytest.mark.parametrize(("kind", "expected"), [("put", "no"), ("patch", "yes"), ("merge", "yes")])
def test_put_that_omits_a_marked_field_counts_against_an_older_opt_in(
    kind: Any, expected: str, marked_crm: Crm
) -> None:
    marked_crm.send(Write("put", consents(a="no")))
    opt_in = Write("merge", consents(a="yes"))

    marked_crm.send(Write(kind, notes(a="Called")), opt_in)

    assert read_values(marked_crm.tenant, "consent") == {"a": expected}


def test_late_opt_out_revives_nobody_but_reaches_a_contact_that_was_added_again(marked_crm: Crm) -> None:
    marked_crm.send(Write("full", consents(a="yes", b="yes")))
    late = Write("merge", consents(a="no", b="no"))

    marked_crm.send(Write("delete", {"a": {}}), Write("delete", {"b": {}}), Write("put", consents(b="yes")), late)

    assert read_values(marked_crm.tenant, "consent") == {"b": "no"}


def test_mark_costs_an_import_few_statements(marked_crm: Crm) -> None:
    def count_statements() -> int:
        marked_crm.send(Write("full", consents(a="yes", b="yes")))
        queue(marked_crm.tenant, "external_id,consent\na,no\nb,yes\n", settings=ImportSettings(feed_name="CRM"))
        with CaptureQueriesContext(connections["api"]) as statements:
            run_imports()
        assert read_values(marked_crm.tenant, "consent")["a"] == "no"
        return len(statements)

    with_mark = count_statements()
    marked_crm.tenant.contact_fields.update(opt_out_value="", opt_out_purposes=[])

    assert 0 < with_mark <= count_statements() + 3  # It reads and writes the reports, and parses the whole row.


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


def test_patch_that_repeats_an_email_address_counts_as_a_newer_write(crm: Crm) -> None:
    crm.send(Write("merge", {"a": {"email": "ann@example.org ::: ann@work.example"}}))
    older = Write("merge", {"a": {"email": "old@example.org"}})

    crm.send(Write("patch", {"a": {"email": "ann@example.org"}}), older)

    assert read_values(crm.tenant, "email") == {"a": "ann@example.org"}
