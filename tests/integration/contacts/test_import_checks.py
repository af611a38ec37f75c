"""An unattended import of a wrong file waits and holds exports, and plausible daily files pass."""

import csv
import io
import random
from collections.abc import Callable, Iterable
from contextlib import suppress
from datetime import date, timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
from django.contrib.auth.models import Permission
from django.core.management import CommandError, call_command
from django.utils import timezone
from faker import Faker

from config.dev.partner import PartnerAccount
from exports.choices import HoldCause, Operator
from exports.contacts.conditions import Condition
from exports.files.selections import build_selection, save_selection
from exports.models import (
    AuditEntry,
    ClientScope,
    ContactImport,
    ContactImportChunk,
    ContactStore,
    Destination,
    ExportJob,
    Hold,
    Tenant,
)
from tests.support.console.pages import sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, read_values, run_imports
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFactory,
    ContactFieldFactory,
    DestinationFactory,
    ExportFactory,
    Recipient,
    RecipientFactory,
    ScheduleFactory,
    UserFactory,
)
from tests.support.roles import RoleClient, role
from tests.support.safety_checks import release, run
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

Person = dict[str, str]
FIELDS = {"opt_out": "boolean", "consent": "boolean", "modified": "date", "score": "number"}
CONDITIONS = [
    {"field": "opt_out", "operator": "is_not", "values": ["yes"], "include_empty": True},
    {"field": "consent", "operator": "is", "values": ["yes"]},
    {
        "any_of": [
            {"field": "modified", "operator": "within_days", "values": ["300"]},
            {"field": "score", "operator": "greater", "values": ["20"]},
        ]
    },
]


class Crm:
    """A company's contacts, and the changes of an ordinary day."""

    def __init__(self, size: int, seed: int = 0) -> None:
        self.random = random.Random(seed)  # noqa: S311 - test data
        self.fake = Faker("en_GB")
        self.fake.seed_instance(seed)
        self.today = date.today() - timedelta(days=365)  # noqa: DTZ011
        self.people: list[Person] = []
        self._last_id = 0
        for _ in range(size):
            self.add()

    def add(self) -> None:
        self._last_id += 1
        self.people.append(
            {
                "id": str(self._last_id),
                "First Name": self.fake.first_name(),
                "Last Name": self.fake.last_name(),
                "Email": self.fake.unique.email(),
                "Phone": self.fake.numerify("+44 20 7946 ####"),
                "Street": self.fake.street_name(),
                "City": self.fake.city(),
                "Notes": "call back" if self._last_id % 5 == 0 else "",
                "Opt out": "Yes" if self._last_id % 10 in {1, 2, 3} else "",
                "Consent": "no" if self._last_id % 10 in {7, 8, 9} else "yes",
                "Modified": self.today.isoformat(),
                "Score": str(self._last_id * 37 % 100),
            }
        )

    def pass_day(self) -> None:
        """Edit 5% of the contacts, recompute all scores, and now and then add, delete or touch many."""
        self.today += timedelta(days=1)
        edits: list[Callable[[Person], Person]] = [
            lambda _: {"Email": self.fake.unique.email()},
            lambda _: {"Last Name": self.fake.last_name(), "Email": self.fake.unique.email()},
            lambda _: {"Phone": self.fake.numerify("+44 20 7946 ####")},
            lambda _: {"Street": self.fake.street_name(), "Phone": self.fake.numerify("+44 20 7946 ####")},
            lambda _: {"City": self.random.choice(["", self.fake.city()])},
            lambda person: {"Notes": "" if person["Notes"] else "call back"},
            lambda person: {"Opt out": "" if person["Opt out"] else "Yes"},
            lambda person: {"Consent": "no" if person["Consent"] == "yes" else "yes"},
        ]
        is_bulk_edit = self.random.random() < 0.05
        for person in self.people:
            person["Score"] = str(int(person["Score"]) + self.random.randint(-1, 1))
            is_edited = self.random.random() < 0.05
            if is_edited:
                person.update(self.random.choice(edits)(person))
            if is_edited or is_bulk_edit:
                person["Modified"] = self.today.isoformat()
        if self.random.random() < 0.1:
            count = 1 + len(self.people) // 25
            del self.people[:count]
            for _ in range(count):
                self.add()


def to_csv(people: Iterable[Person]) -> str:
    text = io.StringIO()
    writer = csv.DictWriter(text, list(Crm(1).people[0]))
    writer.writeheader()
    writer.writerows(people)
    return text.getvalue()


def get_latest() -> ContactImport:
    return ContactImport.objects.latest("created_at")


def import_waiting(tenant: Tenant, content: str, *arguments: str) -> str:
    """Import a file that must wait, and return the reason."""
    with pytest.raises(CommandError) as stopped:
        import_text(tenant, content, *arguments)
    assert (stopped.value.returncode, get_latest().status) == (3, "Waiting")
    return get_latest().detail


def export(recipient: Recipient, local_worker: LocalWorker) -> tuple[ExportJob, list[str]]:
    """Run an export, and return it with the safety checks that it failed."""
    job = ExportFactory.create(destination=recipient.destination)
    return job, [check for check, _, _ in run(local_worker, job)]


@pytest.fixture
def recipient(partner: PartnerAccount) -> Recipient:
    terms = {"columns": ["external_id"], "filters": CONDITIONS}
    recipient: Recipient = RecipientFactory.create(account=partner, contacts=0, terms=terms)
    for key, field_type in FIELDS.items():
        ContactFieldFactory.create(tenant=recipient.tenant, key=key, type=field_type)
    return recipient


def set_column(header: str, text: str) -> Callable[[list[Person]], list[Person]]:
    return lambda people: [person | {header: text} for person in people]


def shift_column(header: str) -> Callable[[list[Person]], list[Person]]:
    return lambda people: [person | {header: people[index - 1][header]} for index, person in enumerate(people)]


WRONG_FILES: dict[str, tuple[Callable[[list[Person]], list[Person]], str]] = {
    "another company": (lambda people: Crm(len(people), seed=1).people, "known IDs in this file would become other"),
    "one column sorted": (shift_column("Email"), "“Email” would change for all {size} contacts"),
    "phones sorted": (shift_column("Phone"), "“Phone” would change for all {size} contacts"),
    "streets sorted": (shift_column("Street"), "“Street” would change for all {size} contacts"),
    "blank opt-outs": (set_column("Opt out", ""), "“Opt out” would be emptied for all {three_tenths} contacts"),
    "reworded opt-outs": (set_column("Opt out", "see note"), "“Opt out” would become invalid for all {three_tenths}"),
    "opt-outs reset": (set_column("Opt out", "no"), "{three_tenths} people would no longer be marked “Opt out”. They"),
    "consent for all": (set_column("Consent", "yes"), "{three_tenths} people would now be marked “Consent”. They"),
    "consent for none": (set_column("Consent", "no"), "people could now be left out because of “Consent”"),
    "blank cities": (set_column("City", ""), "“City” would be emptied for all {size} contacts"),
    "many more": (lambda people: Crm(len(people) * 7).people, "would add"),
}


@pytest.mark.parametrize("size", [10, pytest.param(200, marks=pytest.mark.soak)])
def test_wrong_files_wait_for_confirmation(recipient: Recipient, size: int) -> None:
    people = Crm(size).people
    import_text(recipient.tenant, to_csv(people), "--full")

    for name, (spoil, reason) in WRONG_FILES.items():
        detail = import_waiting(recipient.tenant, to_csv(spoil(people)), "--full", "--allow-deletions")
        assert reason.format(size=size, three_tenths=size * 3 // 10) in detail, name

    assert f"0 added, 0 changed, {size} unchanged" in import_text(recipient.tenant, to_csv(people), "--full")


def test_wrong_merge_waits_although_it_is_small_beside_the_tenant(recipient: Recipient) -> None:
    people = Crm(500).people
    import_text(recipient.tenant, to_csv(people))

    reason = import_waiting(recipient.tenant, to_csv(Crm(20, seed=1).people))
    assert "become other people. If this is a new CRM, cancel this import first. Then give the new IDs" in reason
    blank = to_csv(set_column("Opt out", "")(people[:20]))
    assert "emptied for all 6 contacts in this file" in import_waiting(recipient.tenant, blank)
    corrections = "id,Email\n" + "".join(f"{number},new{number}@example.org\n" for number in range(1, 21))
    assert "20 changed" in import_text(recipient.tenant, corrections)
    assert "6 changed" in import_text(recipient.tenant, "id,Opt out\n" + "1,\n2,\n3,\n11,\n12,\n13,\n", "--confirm")


@pytest.mark.parametrize(
    ("moved", "step", "reason"),
    [
        (range(1, 200), -1, "“Postal code” would change for 199 of the 200 contacts"),
        (range(190, 200), -1, "9 contacts would get the “Postal code” that a nearby row had"),
        (range(50, 60), 1, "9 contacts would get the “Postal code” that a nearby row had"),
    ],
)
def test_postal_codes_that_slipped_by_one_row_are_noticed(tenant: Tenant, moved: range, step: int, reason: str) -> None:
    def write(step: int) -> str:
        return "id,zip\n" + "".join(f"{n},{10_000 + n + step * (n in moved)}\n" for n in range(200))

    import_text(tenant, write(0))

    assert reason in import_waiting(tenant, write(step))


def test_renamed_tag_that_only_a_schedule_tests_is_noticed(destination: Destination) -> None:
    def write(tag: str) -> str:
        return "id,tags\n" + "".join(f"c{n},{tag if n < 5 else 'moved' if n < 50 else 'donor'}\n" for n in range(100))

    tenant = destination.tenant
    import_text(tenant, write("do not mail"), "--add-fields", "--confirm")
    assert "5 changed" in import_text(tenant, write("no mail"), "--check")
    condition = Condition(field="tags", operator=Operator.HAS_NONE, values=("moved", "do not mail"))
    selection, _ = build_selection(tenant.id, tenant.id, [condition], None)
    save_selection(selection)
    ScheduleFactory.create(destination=destination, selection=selection)

    warning = f"5 people would no longer have “do not mail” in “Tags”. They could then be sent to {destination.name}."
    assert warning in import_waiting(tenant, write("no mail"))


@pytest.mark.parametrize(
    ("key", "old", "new", "change"),
    [
        ("deceased", "yes", "no", "no longer be marked “Deceased”"),
        ("deceased", "yes", "", "no longer be marked “Deceased”"),
        ("segment", "lapsed", "active", "no longer be left out because of “Segment”"),
    ],
)
def test_page_command_and_api_say_who_could_get_the_people_that_a_field_kept_out(
    tenant: Tenant, tmp_path: Path, *, key: str, old: str, new: str, change: str
) -> None:
    def write(value: str) -> str:
        return f"id,{key}\n" + "".join(f"c{n},{value if n < 6 else ''}\n" for n in range(20))

    ContactFieldFactory.create(tenant=tenant, key="deceased", label="Deceased", type="boolean")
    ContactFieldFactory.create(tenant=tenant, key="segment", label="Segment", type="text")
    import_text(tenant, write(old), "--confirm")
    for name, operator in (("Print shop", "is_not"), ("Agency", "is_not"), ("Screening", "is")):
        filters = [{"field": key, "operator": operator, "values": [old], "include_empty": True}]
        DestinationFactory.create(tenant=tenant, name=name, approved=True, terms={"filters": filters})
    headers = ApiTestClientFactory.create(tenants=[tenant], scopes=[ClientScope.IMPORT]).headers

    (file := tmp_path / "crm.csv").write_text(write(new))
    with pytest.raises(CommandError), role("api"):
        call_command("import_contacts", file, "--tenant", tenant.slug, stdout=(output := io.StringIO()))
    url = RoleClient().post("/api/v1/imports/", write(new), "text/csv", headers=headers)["Location"]
    run_imports()

    warning = f"6 people would {change}. They could then be sent to Agency and Print shop."
    assert warning in output.getvalue()
    assert warning in RoleClient().get(url, headers=headers).json()["detail"]
    assert warning in text_of(sign_in_as("Contact managers", tenant).get(f"/admin/imports/{get_latest().id}/"))


def test_id_that_lost_its_zeros_is_noticed(tenant: Tenant) -> None:
    import_text(tenant, "id,city\n00123,Bonn\n7,Rome\n007,Oslo\n")

    assert "1 added" in import_text(tenant, "id,city\n124,Bonn\n")
    assert "such as leading zeros" in import_waiting(tenant, "id,city\n123,Bonn\n")


def test_reshuffled_ids_of_nameless_contacts_are_noticed(tenant: Tenant) -> None:
    import_text(tenant, "id,email\n" + "".join(f"{n},p{n}@example.org\n" for n in range(40)))

    reshuffled = "id,email\n" + "".join(f"{n},p{n + (n > 29)}@example.org\n" for n in range(40))

    assert "“Email” would change for 10 of the 40 contacts" in import_waiting(tenant, reshuffled, "--full")


@pytest.mark.parametrize(
    ("size", "days", "is_full"),
    [
        (10, 30, True),
        pytest.param(10, 365, True, marks=pytest.mark.soak),
        pytest.param(60, 365, True, marks=pytest.mark.soak),
        pytest.param(1_000, 365, False, marks=pytest.mark.soak),
    ],
)
def test_plausible_daily_files_need_no_confirmation(
    recipient: Recipient, size: int, days: int, *, is_full: bool
) -> None:
    crm = Crm(size)
    for _ in range(days):
        people = [person for person in crm.people if is_full or person["Modified"] == crm.today.isoformat()]
        import_text(recipient.tenant, to_csv(people), *(["--full"] if is_full else []))
        crm.pass_day()

    assert set(ContactImport.objects.values_list("status", flat=True)) == {"Completed"}
    assert ContactImport.objects.filter(changed__gt=0).count() > days * 0.9


def test_preferred_address_does_not_depend_on_the_order_of_columns(tenant: Tenant) -> None:
    import_text(tenant, "id,email_work,email_home\n1,work@example.org,private@example.org\n")

    output = import_text(tenant, "email_home,email_work,id\nprivate@example.org,work@example.org,1\n")

    assert "0 changed, 1 unchanged" in output
    import_text(tenant, "email_home,email_work,id\nprivate2@example.org,work2@example.org,2\n")
    assert read_values(tenant, "email") == {"1": "work@example.org", "2": "work2@example.org"}


@pytest.mark.soak_except("Record*u201d")
@pytest.mark.parametrize(
    ("content", "reason"),
    [
        ("id,city,Description\n1,Bonn,long text\n", "“Description” would be imported into “Notes”"),
        ("id,city,notes\n1,Bonn,long text\n", "“notes” would be imported into “Notes”"),
        ("Record ID,city\n7,Bonn\n", "“Record ID” would be imported into “ID”"),
    ],
)
def test_unattended_import_does_not_change_the_mapping(tenant: Tenant, content: str, reason: str) -> None:
    ContactFactory.create(tenant=tenant, external_id="1", notes="mine")
    import_text(tenant, "id,city\n1,Bonn\n")

    assert reason in import_waiting(tenant, content)
    assert read_values(tenant, "notes") == {"1": "mine"}

    import_text(tenant, content, "--confirm")
    assert "Imported" in import_text(tenant, content)


def test_confirming_an_old_preview_does_not_undo_a_withdrawal(recipient: Recipient, local_worker: LocalWorker) -> None:
    tenant = recipient.tenant
    people = Crm(10).people
    import_text(tenant, to_csv(people))
    import_waiting(tenant, to_csv(set_column("City", "")(people)))
    url = f"/admin/imports/{get_latest().id}/"
    manager = sign_in_as("Contact managers", tenant)
    import_text(tenant, "id,Consent\n4,no\n", "--confirm")

    submit_form(manager, url, action="confirm")
    run_imports()

    page = text_of(manager.get(url))
    assert "Completed" in page
    assert "For 1 contact, we have newer data" in page
    job, findings = export(recipient, local_worker)
    assert (findings, recipient.file_path(job).read_text().split()[1:]) == ([], ["10", "5", "6"])


def test_exports_are_held_until_a_waiting_import_is_settled(recipient: Recipient, local_worker: LocalWorker) -> None:
    people = Crm(10).people
    import_text(recipient.tenant, to_csv(people))
    api_client = ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=[ClientScope.IMPORT])
    body = to_csv(set_column("Opt out", "")(people))
    url = RoleClient().post("/api/v1/imports/", body, "text/csv", headers=api_client.headers)["Location"]
    run_imports()

    job, findings = export(recipient, local_worker)
    assert (findings, recipient.list_files()) == (["import_waiting"], [])
    release(job)
    assert run(local_worker, job) == []
    assert recipient.file_path(job).read_text().split()[1:] == ["10", "4", "5", "6"]

    waiting = RoleClient().get(url, headers=api_client.headers).json()
    assert [(each["field"], each["emptied"]) for each in waiting["columns"] if each["emptied"]] == [("opt_out", 3)]
    confirmation = {"preview_digest": waiting["preview_digest"]}
    RoleClient().post(f"{url}confirmation/", confirmation, "application/json", headers=api_client.headers)
    early, _ = export(recipient, local_worker)
    assert Hold.objects.get(job_id=early.id, ended_at=None).cause == HoldCause.SOURCES, "confirmed, but not applied yet"
    assert not recipient.file_path(early).exists()
    run_imports()
    assert export(recipient, local_worker)[1] == []


def test_failed_import_holds_only_its_tenants_exports_until_it_is_made_up_for(
    recipient: Recipient, local_worker: LocalWorker, tenant: Tenant
) -> None:
    content = to_csv(Crm(10).people)
    import_text(recipient.tenant, content, "--full")
    with pytest.raises(CommandError, match="is empty"):
        import_text(tenant, "\n", "--full")
    assert export(recipient, local_worker)[1] == []

    with pytest.raises(CommandError, match="is empty"):
        import_text(recipient.tenant, "\n", "--full")
    import_text(recipient.tenant, "id,City\n1,Bonn\n")

    assert export(recipient, local_worker)[1] == ["import_failed"]
    assert "An unattended import failed" in Hold.objects.get(ended_at=None).reason
    import_text(recipient.tenant, content, "--full")
    assert export(recipient, local_worker)[1] == []


@pytest.mark.parametrize("is_command", [False, True])
def test_failed_merge_holds_exports_until_the_same_one_is_repeated(
    recipient: Recipient, local_worker: LocalWorker, *, is_command: bool
) -> None:
    headers = ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=[ClientScope.IMPORT]).headers

    def merge(content: str) -> None:
        if is_command:
            with suppress(CommandError):
                import_text(recipient.tenant, content, "--feed=contacts")
        else:
            RoleClient().post("/api/v1/imports/?feed=contacts", content, "text/csv", headers=headers)
            run_imports()

    import_text(recipient.tenant, to_csv(Crm(10).people), "--full")
    withdrawal = "id,Consent\n4,no\n"
    with patch("exports.imports.applying.pipeline.Pipeline.scan", side_effect=OSError):
        merge(withdrawal)

    merge("id,Consent\n5,no\n")
    assert export(recipient, local_worker)[1] == ["import_failed"]
    merge(withdrawal)
    job, findings = export(recipient, local_worker)
    assert (findings, recipient.file_path(job).read_text().split()[1:]) == ([], ["10", "6"])


def test_waiting_merge_is_superseded_only_by_its_repetition(tenant: Tenant) -> None:
    import_text(tenant, "id,city\n1,Bonn\n2,Ulm\n3,Kiel\n")
    emptying = "id,city\n1,\n2,\n3,\n"
    import_waiting(tenant, emptying)
    first = ContactImport.objects.filter(id=get_latest().id)

    import_text(tenant, "id,city\n1,Jena\n")
    import_waiting(tenant, "id,city\n1,Jena\n", "--full")
    assert first.get().status == "Waiting"

    import_text(tenant, emptying, "--confirm")
    assert first.get().status == "Canceled"


def test_merge_of_no_rows_does_not_make_the_contacts_recent(tenant: Tenant) -> None:
    import_text(tenant, "id,city\n1,Bonn\n")
    long_ago = timezone.now() - timedelta(days=9)
    ContactStore.objects.update(imported_at=long_ago)

    import_text(tenant, "id,city\n")

    assert ContactStore.objects.get(tenant=tenant).imported_at == long_ago


def test_check_gives_the_result_that_the_import_would_have(tenant: Tenant) -> None:
    import_text(tenant, "id,city\n1,Bonn\n2,Ulm\n3,Kiel\n")

    for content, status in [("id,city\n1,\n2,\n3,\n", 3), ("id,city\n,Bonn\n", 1)]:
        with pytest.raises(CommandError) as stopped:
            import_text(tenant, content, "--check")
        assert stopped.value.returncode == status
    assert ContactImport.objects.count() == 1


def test_preview_has_a_line_per_column_and_examples_only_for_contact_viewers(recipient: Recipient) -> None:
    tenant = recipient.tenant
    rows = "".join(f"{n};Yes;4 Elm Row;+49301234567;Bonn;x\n" for n in range(200))
    header = "id;Opt out;Mailing Street;Mobile;City;Owner Alias\n"
    import_text(tenant, header + rows)
    rows = rows.replace("Yes", "").replace("150;;4 Elm Row;+49301234567", "150;;19 Canal Side;ask at desk")
    import_waiting(tenant, header + rows + rows.splitlines()[0] + "\nTotal: 201\nGenerated by: Ann\n")
    url = f"/admin/imports/{get_latest().id}/"
    manager = sign_in_as("Contact managers", tenant)

    page = text_of(manager.get(url)).replace("\N{EN DASH}", "-")

    for text in (
        "Import anyway Change mapping Cancel import",
        "“Opt out” would be emptied for all 200 contacts that have a value.",
        f"200 people would no longer be marked “Opt out”. They could then be sent to {recipient.destination.name}.",
        "UTF-8, semicolon",
        "Opt out Opt out - 200 - line 2: Yes → empty",
        "Mailing Street Street 1 - - line 152: 4 Elm Row → 19 Canal Side",
        "Mobile Phone 1 - 1 line 152: “ask at desk” is not a phone number",
        "Owner Alias Ignored 1 column without changes",
        "Exact duplicate of an earlier row in the imported columns line 202 Below the last contact lines 203-204",
    ):
        assert text in page
    assert AuditEntry.objects.filter(action="Previewed contacts").count() == 1
    assert "Canal" not in str(ContactImport.objects.values().get(status="Waiting"))
    viewer = UserFactory.create(tenants=[tenant])
    viewer.user_permissions.add(Permission.objects.get(codename="view_contactimport"))
    restricted = text_of(signed_in(viewer).get(url))
    assert "Street 1" in restricted
    assert not any(text in restricted for text in ("Canal", "Elm", "ask at desk", "Owner Alias"))

    submit_form(manager, url, action="confirm")
    run_imports()
    assert "Canal" not in text_of(manager.get(url))
    assert (read_values(tenant, "street")["150"], ContactImportChunk.objects.count()) == ("19 Canal Side", 0)
