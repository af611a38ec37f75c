"""Partner files in the console and over REST. `tests/e2e/dev/test_partner_files.py` moves one between installations."""

import tomllib
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Any, get_args

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connections
from django.utils import timezone

from exports.actions.change_contract import ApprovalResult
from exports.admin.partners.base import version_url
from exports.choices import TransportKind
from exports.conf import get_settings
from exports.contracts.contract import list_groups
from exports.contracts.versions import read_contract
from exports.files.selections import build_selection, save_selection
from exports.models import (
    AuditEntry,
    Destination,
    DestinationContract,
    DestinationSecret,
    Membership,
    Schedule,
    Selection,
    Tenant,
)
from exports.support.credentials import decrypt_as, new_key
from exports.transports.s3.credentials import AccessKey
from tests.support.console.pages import fields_of, sign_in_as, signed_in, submit_form, text_of
from tests.support.contracts import approve, decline, finish_test, propose
from tests.support.docs.pages import get_example
from tests.support.factories import (
    ApiTestClientFactory,
    ClientFactory,
    ContactFactory,
    DestinationFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import erase, process_requests
from tests.support.roles import RoleClient
from tests.support.transports import COUNTERPARTS

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

FILE = get_example("reference/partner-files.md", "[contract]", "toml")
NARROWED = FILE + 'conditions = [{ field = "email", operator = "is_not", values = ["zoe@example.org"] }]\n'
PARTNERS = "/admin/exports/destination/"
APPLY = f"{PARTNERS}apply-file/"
API = "/api/v1/partner-files/"
RENAMED = FILE.replace("Print shop", "Minster Print")
SAME_FOLDER = "the same delivery folder"
PASSWORD = {"password": "the-sftp-password"}


class Api:
    """An API client whose token ann has issued in the console."""

    def __init__(self, ann: User, tenant: Tenant) -> None:
        client = ClientFactory.create(tenants=[tenant], scopes=["partners"])
        issued = submit_form(signed_in(ann), f"/admin/exports/client/{client.id}/tokens/issue/")
        self.headers = {"Authorization": f"Token {issued.context['secret']}"}

    def apply(self, file: str, **body: object) -> Any:
        return RoleClient().post(API, {"file": file, **body}, "application/json", headers=self.headers)

    def read(self, destination: Destination) -> Any:
        return RoleClient().get(f"{API}{destination.id}/", headers=self.headers)


@pytest.fixture
def ann(tenant: Tenant, settings: Any) -> User:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(*settings.EXPORTS.credential_keys, new_key()))
    return UserFactory.create(tenants=[tenant], role="Export administrators", username="ann")


@pytest.fixture
def api(ann: User, tenant: Tenant) -> Api:
    return Api(ann, tenant)


def get_latest() -> DestinationContract:
    return DestinationContract.objects.latest("created_at")


def approve_latest() -> Destination:
    version = get_latest()
    finish_test(version)
    assert approve(version) is ApprovalResult.RECORDED
    return Destination.objects.get(id=version.destination_id)


def count_rows() -> list[int]:
    models = (Destination, DestinationContract, DestinationSecret, Schedule, Selection, AuditEntry)
    return [model.objects.count() for model in models]


def list_schedules() -> set[tuple[str, str, bool]]:
    return {(each.name, each.cron_line, each.next_run_at is not None) for each in Schedule.objects.all()}


def upload(web_client: RoleClient, file: str) -> Any:
    return submit_form(web_client, APPLY, file=SimpleUploadedFile("partner.toml", file.encode("utf-8-sig")))


def test_file_only_proposes_and_the_issuer_of_the_token_cannot_approve(api: Api) -> None:
    response = api.apply(FILE, credential=PASSWORD)

    assert (response.status_code, response.json()["version"]) == (201, 1)
    assert '+host = "sftp.printshop.example"' in response.json()["difference"]
    assert (Destination.objects.get().active_contract, list_schedules()) == (None, set())
    assert approve(get_latest(), "user:ann") is ApprovalResult.SAME_USER
    partner = approve_latest()
    assert list_schedules() == {("Weekly", "0 6 * * 1", True)}
    exported = api.read(partner).json()["file"]
    assert PASSWORD["password"] not in exported
    assert "credential_id" not in exported


def read_approval_page() -> str:
    """Return the latest version's page, as an administrator of all tenants sees it."""
    version = get_latest()
    finish_test(version)
    return text_of(sign_in_as("Export administrators", *Tenant.objects.all()).get(version_url(version)))


def test_only_the_first_approval_names_a_partner_with_the_same_folder(api: Api, tenant: Tenant) -> None:
    api.apply(FILE, credential=PASSWORD)
    approve_latest()
    api.apply(RENAMED, credential=PASSWORD)

    text = read_approval_page()
    assert f"Another partner has {SAME_FOLDER}: Print shop" in text
    assert "A partner is renamed in its settings." in text

    submit_form(sign_in_as("Export administrators", tenant), version_url(get_latest()), do="approve", reason="Both")
    assert not Destination.objects.filter(active_contract=None).exists()

    api.apply(RENAMED.replace('["DE"]', '["AT"]'))
    assert SAME_FOLDER not in read_approval_page()

    api.apply(FILE, name="Third", credential=PASSWORD)
    assert f"Other partners have {SAME_FOLDER}: Minster Print" in read_approval_page()


@pytest.mark.parametrize(
    ("old", "new"), [("/inbox", "/letters"), ('"acme"', '"other"'), ('"acme"', '"acme"\nport = 2222')]
)
def test_approval_names_no_partner_with_another_account_or_folder(api: Api, old: str, new: str) -> None:
    api.apply(FILE, credential=PASSWORD)
    approve_latest()

    assert api.apply(RENAMED.replace(old, new), credential=PASSWORD).status_code == 201

    assert SAME_FOLDER not in read_approval_page()


def test_approval_names_no_archived_partner(api: Api) -> None:
    api.apply(FILE, credential=PASSWORD)
    Destination.objects.filter(id=approve_latest().id).update(is_enabled=False, archived_at=timezone.now())

    assert api.apply(RENAMED, credential=PASSWORD).status_code == 201

    assert SAME_FOLDER not in read_approval_page()


def test_approval_names_no_partner_of_another_tenant(api: Api) -> None:
    api.apply(FILE, credential=PASSWORD)
    approve_latest()
    other = TenantFactory.create()
    other_api = Api(UserFactory.create(tenants=[other], role="Export administrators"), other)

    assert other_api.apply(RENAMED, credential=PASSWORD).status_code == 201

    assert "Print shop" not in read_approval_page()


def test_approval_of_a_download_names_no_other_download(api: Api, tenant: Tenant) -> None:
    file = FILE.partition("[contract.connection]")[0] + 'connection = { kind = "download" }'
    api.apply(file)
    assert approve(get_latest()) is ApprovalResult.RECORDED

    assert api.apply(file, name="Minster Print").status_code == 201

    assert SAME_FOLDER not in text_of(sign_in_as("Export administrators", tenant).get(version_url(get_latest())))


def test_check_and_repetition_change_nothing(api: Api) -> None:
    empty = count_rows()
    checked = api.apply(NARROWED, credential=PASSWORD, check=True)
    assert (checked.status_code, checked.json()["version"], count_rows()) == (200, None, empty)
    assert api.apply(NARROWED, credential=PASSWORD).json()["difference"] == checked.json()["difference"]

    for advance in (Destination.objects.get, approve_latest):
        partner = advance()
        rows = count_rows()
        for file in (NARROWED, api.read(partner).json()["file"]):
            repeated = api.apply(file, credential=PASSWORD)
            assert (repeated.status_code, repeated.json()["difference"], count_rows()) == (200, "", rows)


def test_concurrent_requests_propose_one_version(api: Api) -> None:
    def apply(_: int) -> int:
        try:
            return int(api.apply(FILE).status_code)
        finally:
            connections.close_all()

    with ThreadPoolExecutor(2) as threads:
        assert sorted(threads.map(apply, range(2))) == [200, 201]
    assert get_latest().version == 1


def test_file_with_a_mistake_leaves_nothing_behind(api: Api) -> None:
    rows = count_rows()

    for old, new, message in (
        ("delimiter", "delimter", "contract.delimter: Unknown field."),
        ('"email"', '"emial"', "emial"),
        ("purposes =", "# purposes =", 'write a line such as purposes = ["marketing_post"]'),
        ("user =", "usr =", "usr: Unknown field."),
        ('"Print shop"', "Print shop", "not a valid TOML file"),
        ("0 6 * * 1", "0 6 31 2 *", "schedules.0.cron: This never runs."),
        ("[contract]", '[fields]\nemail = "text"\n[contract]', "expects the type text"),
        ("[contract]", "[contract]\nschema_version = 999", "A newer release"),
        ("user =", 'credential_id = "00000000-0000-0000-0000-000000000001"\nuser =', "cannot choose a stored"),
        ("cron =", 'column_values = { Code = "A1" }\ncron =', "takes no value"),
        ("cron =", 'conditions = [{ field = "nope", values = ["x"] }]\ncron =', "schedules.0:"),
        ("Print shop", "Print\\u0000shop", "name:"),
        ("delimiter", "a." * 2_000 + "a", "too long"),
    ):
        response = api.apply(FILE.replace(old, new), credential=PASSWORD)

        assert (response.status_code, count_rows()) == (400, rows), message
        assert message in " ".join(response.json()["fields"]["file"])


def test_approval_changes_adds_and_disables_schedules_but_leaves_those_with_listed_contacts(api: Api) -> None:
    api.apply(FILE, credential=PASSWORD)
    partner = approve_latest()
    weekly = Schedule.objects.get()
    contact = ContactFactory.create(tenant=partner.tenant)
    listed = build_selection(partner.tenant_id, weekly.id, (), [str(contact.external_id)]).selection
    save_selection(listed)
    ScheduleFactory.create(destination=partner, name="Listed", selection=listed)
    ScheduleFactory.create(destination=partner, name="Old")
    assert [each["name"] for each in tomllib.loads(api.read(partner).json()["file"])["schedules"]] == ["Old", "Weekly"]
    before = list_schedules()
    changed = FILE.replace("0 6", "30 7") + '[[schedules]]\nname = "New"\ncron = "0 0 1 * *"\ntime_zone = "UTC"\n'

    assert api.apply(FILE.partition("[[schedules]]")[0]).status_code == 200
    api.apply(changed)
    decline(get_latest())
    api.apply(changed)
    assert list_schedules() == before
    page = text_of(
        sign_in_as("Export viewers", partner.tenant).get(f"{PARTNERS[:-1]}contract/{get_latest().id}/change/")
    )
    assert all(f"Schedule “{name}”" in page for name in ("Weekly", "New", "Old"))
    approve_latest()

    assert list_schedules() == {
        ("Weekly", "30 7 * * 1", True),
        ("New", "0 0 1 * *", True),
        ("Old", "0 0 1 1 *", False),
        ("Listed", "0 0 1 1 *", True),
    }
    assert Schedule.objects.get(name="Weekly").id == weekly.id
    audit_log = text_of(sign_in_as("Export auditors", partner.tenant).get("/admin/audit-log/"))
    assert f"Times: {weekly} → {Schedule.objects.get(id=weekly.id)}." in audit_log
    assert api.apply(changed).status_code == 200


def test_erasure_reaches_the_conditions_of_a_proposed_schedule(api: Api, tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, email="zoe@example.org")
    api.apply(NARROWED, credential=PASSWORD)

    erase(tenant, email="zoe@example.org")
    process_requests()

    assert "a file cannot replace it" in str(api.apply(NARROWED).json())
    assert "zoe@" not in str([*Selection.objects.values(), *DestinationContract.objects.values()])
    assert "zoe@" not in api.read(approve_latest()).json()["file"]


def test_schedule_that_an_erasure_changed_is_not_added_a_second_time(api: Api, tenant: Tenant) -> None:
    ContactFactory.create(tenant=tenant, email="zoe@example.org")
    api.apply(NARROWED, credential=PASSWORD)
    approve_latest()
    api.apply(NARROWED.replace("0 6", "30 7"))
    finish_test(get_latest())
    erase(tenant, email="zoe@example.org")
    process_requests()

    assert approve(get_latest()) is ApprovalResult.SCHEDULE_NAME_TAKEN
    decline(get_latest())
    assert "a file cannot replace it" in str(api.apply(NARROWED).json())

    assert list_schedules() == {("Weekly", "0 6 * * 1", True)}
    assert "zoe@" not in str(list(Selection.objects.values()))


def test_stored_credential_reaches_another_server_only_after_approval(api: Api) -> None:
    api.apply(FILE, credential=PASSWORD)
    first = approve_latest().active_contract
    assert first is not None

    api.apply(FILE.replace("printshop.example", "evil.example"))
    assert (get_latest().credential_id, get_latest().connection_tests.count()) == (first.credential_id, 0)

    api.apply(FILE.replace("printshop.example", "new.example"), credential=PASSWORD)
    assert get_latest().credential_id != first.credential_id


def test_other_tenants_scopes_kinds_and_archived_partners_are_refused(api: Api, tenant: Tenant) -> None:
    assert api.read(DestinationFactory.create(approved=True, name="Print shop")).status_code == 404
    assert api.read(DestinationFactory.create(tenant=tenant)).status_code == 409
    DestinationFactory.create(tenant=tenant, name="By hand", kind=TransportKind.DOWNLOAD)
    assert "cannot change" in str(api.apply(FILE, name="By hand").json())
    DestinationFactory.create(tenant=tenant, name="Gone", is_enabled=False, archived_at="2020-01-01T00:00Z")
    assert "archived" in str(api.apply(FILE, name="Gone").json())

    for scope in ("view", "partners"):  # The second token has no known issuer.
        api.headers = ApiTestClientFactory.create(tenants=[tenant], scopes=[scope]).headers
        assert api.apply(FILE).status_code == 403
    assert sign_in_as("Export operators", tenant).get(APPLY).status_code == 403


def test_console_shows_the_changes_and_the_schedules_survive_entering_the_password(ann: User) -> None:
    web_client = signed_in(ann)

    check = upload(web_client, FILE)
    assert all(text in text_of(check) for text in ("adds the partner Print shop", "MAIL: Email", "Schedule “Weekly”"))
    assert not Destination.objects.exists()
    proposed = web_client.post(APPLY, fields_of(check) | {"confirmed": "yes"})

    partner = Destination.objects.get()
    assert proposed["Location"] == f"{PARTNERS}{partner.id}/contract/"
    assert submit_form(web_client, proposed["Location"], **PASSWORD).status_code == 302
    submit_form(web_client, f"{PARTNERS}{partner.id}/contract/review/", reason="With the password.")
    approve_latest()
    assert list_schedules() == {("Weekly", "0 6 * * 1", True)}
    downloaded = web_client.get(f"{PARTNERS}{partner.id}/file/").content.decode()
    assert "changes nothing" in text_of(upload(web_client, downloaded))


def test_console_refuses_changes_that_the_user_has_not_seen(ann: User, api: Api) -> None:
    api.apply(NARROWED, credential=PASSWORD)
    partner = approve_latest()
    web_client = signed_in(ann)
    check = upload(web_client, FILE)
    assert "proposes changes to Print shop" in text_of(check)
    propose(partner, "user:cid")

    refused = web_client.post(APPLY, fields_of(check) | {"confirmed": "yes"})

    assert "has changed since the file was checked" in text_of(refused)
    assert get_latest().created_by == "user:cid"


@pytest.fixture(params=list(TransportKind))
def original(request: pytest.FixtureRequest) -> Destination:
    terms = {"columns": ["email", {"header": "NO", "format": "constant", "value": '0"7\\'}], "delimiter": "\t"}
    return COUNTERPARTS[request.param](request, terms).destination


def test_copy_has_every_term_except_the_credential(original: Destination) -> None:
    web_client = sign_in_as("Export administrators", original.tenant)
    url = f"{PARTNERS}{original.id}/copy/"

    assert submit_form(web_client, url, name="Copy").status_code == 302
    assert "already has this name" in text_of(submit_form(web_client, url, name="Copy"))

    first, copy = (read_contract(each.id) for each in DestinationContract.objects.order_by("created_at"))
    assert first is not None
    assert copy is not None
    assert copy.connection.credential is None
    assert copy.flat_terms | {"credential_id": None} == first.flat_terms | {"credential_id": None}


@pytest.mark.parametrize("kind", TransportKind)
def test_no_term_needs_a_null_which_toml_lacks(kind: TransportKind) -> None:
    terms = {name: info for group in list_groups(kind) for name, info in group.list_terms().items()}
    assert [name for name, info in terms.items() if type(None) in get_args(info.annotation) and info.default] == []


def test_each_transport_takes_its_own_credential_and_a_role_needs_none(api: Api) -> None:
    bucket = FILE.partition("kind =")[0] + 'kind = "s3"\nbucket = "acme-inbox"\nbucket_owner = "123456789012"\n'
    key = {"access_key_id": "AKIAEXAMPLE", "secret_access_key": "the-secret"}

    assert "access_key_id, secret_access_key" in str(api.apply(bucket, credential=PASSWORD).json())
    assert api.apply(bucket, credential=key).status_code == 201
    stored = bytes(DestinationSecret.objects.get().ciphertext)
    assert decrypt_as(AccessKey, stored, get_settings().credential_keys) == AccessKey(**key)

    with_role = api.apply(bucket + 'role_arn = "arn:aws:iam::123456789012:role/inbox"\n')
    assert (with_role.status_code, with_role.json()["notes"], get_latest().credential_id) == (201, [], None)


@pytest.mark.parametrize("lost", ["account", "role", "tenant"])
def test_token_proposes_nothing_once_its_issuer_may_not(api: Api, ann: User, lost: str) -> None:
    if lost == "account":
        User.objects.filter(id=ann.id).update(is_active=False)
    elif lost == "role":
        ann.groups.clear()
    else:
        Membership.objects.filter(user=ann).delete()

    response = api.apply(FILE)

    assert response.status_code == 403
    assert not Destination.objects.exists()


def test_joined_value_is_refused_unless_the_partner_has_it_already(api: Api, ann: User, tenant: Tenant) -> None:
    file = FILE + 'conditions = [{ field = "city", operator = "none_of", values = ["Bonn,Kiel"] }]\n'
    assert api.apply(file, credential=PASSWORD).status_code == 201
    for city in ("Bonn", "Kiel"):
        ContactFactory.create(tenant=tenant, city=city)
    changed = file.replace("Bonn,Kiel", "Kiel,Bonn")

    assert api.apply(file).status_code == 200
    assert "City: one value looks like several" in api.apply(changed).text
    assert "City: one value looks like several" in text_of(upload(signed_in(ann), changed))
    assert get_latest().version == 1


def test_name_that_differs_only_by_case_adds_no_partner(api: Api) -> None:
    api.apply(FILE, credential=PASSWORD)
    name = Destination.objects.get().name

    refused = api.apply(FILE.replace(name, name.upper()), credential=PASSWORD)

    assert f"A partner is already named “{name}”." in str(refused.json())
    assert Destination.objects.count() == 1
