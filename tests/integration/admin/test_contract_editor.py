"""Tests for the contract editor's drafts, form rows, previews and credential protection.

These tests do not run JavaScript.
"""

import base64
import re
from typing import Any

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from django.contrib.auth.models import Permission, User
from pysequoia import Tsk

from config.dev.partner import PartnerAccount
from exports.actions.change_contract import store_credential
from exports.conf import get_settings
from exports.contracts.contract import Contract
from exports.models import (
    ConnectionTest,
    Contact,
    ContractDraft,
    Destination,
    DestinationContract,
    DestinationSecret,
    Tenant,
)
from exports.support.credentials import Secret, decrypt
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure
from exports.transports.sftp.client.keys import KeyType, generate_private_key, get_public_key
from tests.support.console.pages import fields_of, sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import UNUSED_HOST_KEY
from tests.support.contracts import (
    CID,
    approve,
    change_terms,
    decline,
    finish_test,
    get_active_version_id,
    make_contract,
    propose,
)
from tests.support.docs.banner_situations import WRITE_ONLY
from tests.support.factories import ContactFactory, ContactFieldFactory, DestinationFactory, UserFactory
from tests.support.gnupg import run_gnupg
from tests.support.roles import RoleClient
from tests.support.waiting import lock_contacts

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

ADD = "/admin/exports/destination/add-partner/"
OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJDbUOXyb0lPTjZBnsfRXL9B6nFLKIbKUzLhUmRGQ1p2"
GERMAN = [{"field": "country", "values": ["DE"]}]


@pytest.fixture(autouse=True)
def _host_keys(monkeypatch: pytest.MonkeyPatch) -> None:
    def fetch(host: str, _port: int, _seconds: float) -> str:
        if host == "away.example":
            raise ConnectError(ConnectFailure.NO_RESPONSE, "away.example did not respond.")
        return UNUSED_HOST_KEY

    monkeypatch.setattr("exports.admin.transports.sftp.fetch_host_key", fetch)


@pytest.fixture
def ann(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant, username="ann")


@pytest.fixture
def bob(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant, username="bob")


def allow_counting(username: str) -> None:
    User.objects.get(username=username).user_permissions.add(Permission.objects.get(codename="view_contact"))


def url(destination: Destination, step: str = "") -> str:
    return f"/admin/exports/destination/{destination.id}/contract/{step}{'/' if step else ''}"


def version_url(version: DestinationContract) -> str:
    return f"/admin/exports/destinationcontract/{version.id}/change/"


def activate(destination: Destination, **terms: Any) -> Contract:
    credential = store_credential(destination, Secret(password="stored"), CID)
    contract = make_contract(credential_id=credential.id, **terms)
    approve(propose(destination, CID, contract=contract))
    return contract


def rows(prefix: str, *inputs: dict[str, str]) -> dict[str, str]:
    data = {f"{prefix}-{index}-{name}": value for index, row in enumerate(inputs) for name, value in row.items()}
    return data | {f"{prefix}-TOTAL_FORMS": str(len(inputs)), f"{prefix}-INITIAL_FORMS": "0"}


def columns(*keys: str) -> dict[str, str]:
    return rows("columns", *({"field": key, "format": "as_stored"} for key in keys))


def list_linked_contacts(page: Any) -> list[str]:
    numbers = re.findall(r'href="/admin/contacts/(\d+)/"', page.content.decode())
    return [str(Contact.objects.get(id=number).external_id) for number in numbers]


def submit(web_client: RoleClient, destination: Destination) -> DestinationContract:
    response = submit_form(web_client, url(destination, "review"), reason="As agreed.")
    assert response.status_code == 302, text_of(response)
    return destination.contracts.latest("version")


@pytest.mark.parametrize("kind", ["sftp", "s3"])
def test_adding_a_partner_asks_for_the_contact_there(kind: str, ann: RoleClient, partner: PartnerAccount) -> None:
    url = submit_form(ann, ADD, name="Post", kind=kind, host=partner.host, port=partner.port)["Location"]

    in_view = re.sub(r"<details.*?</details>", "", ann.get(url).content.decode(), flags=re.DOTALL)
    assert re.search(r"Contact at the partner\s*<span[^>]*>\(optional\)", in_view)
    assert "such as “Pia, 0113 496 0000”" in in_view

    submit_form(ann, url, contact="Sam, 0113 496 0001", goto="change")

    assert fields_of(ann.get(url))["contact"] == "Sam, 0113 496 0001"


def test_submitting_the_partner_form_twice_adds_one_partner(ann: RoleClient) -> None:
    data = fields_of(ann.get(ADD)) | {"name": "Post", "host": "sftp.example", "port": "2222"}

    assert [ann.post(ADD, data).status_code for _ in range(2)] == [302, 302]

    page = ann.get(url(Destination.objects.get()))
    assert "SHA256:" in text_of(page)
    assert (fields_of(page)["port"], fields_of(page).get("host_keys")) == ("2222", None)
    assert "Another partner already has this name" in text_of(submit_form(ann, ADD, name="Post", host="b.example"))


def test_new_partner_cannot_reuse_the_id_of_an_existing_partner(ann: RoleClient, destination: Destination) -> None:
    other = DestinationFactory.create(name="Post")

    for target in (other, destination):
        assert submit_form(ann, ADD, destination_id=str(target.id), name="Post", host="evil.example").status_code == 400
    assert submit_form(ann, ADD, _tenant=str(other.tenant_id), name="New", host="evil.example").status_code == 404
    assert (Destination.objects.count(), ContractDraft.objects.count()) == (2, 0)


def test_user_can_paste_a_host_key_if_the_server_is_unreachable(ann: RoleClient) -> None:
    submit_form(ann, ADD, name="Post", host="away.example")
    destination = Destination.objects.get()
    assert "away.example did not respond." in text_of(ann.get(url(destination)))

    scanned = f"# away.example:22 SSH-2.0\r\naway.example {OTHER_KEY}\r\n"
    submit_form(ann, url(destination), user="us", password="x", folder="/Import/", pasted_host_keys=scanned)
    submit_form(ann, url(destination, "selection"), purposes=["service"], **columns("email"))

    assert submit(ann, destination).terms["connection"]["host_keys"] == [OTHER_KEY]


def test_invalid_contract_draft_is_saved_but_cannot_be_submitted(ann: RoleClient, destination: Destination) -> None:
    response = submit_form(ann, url(destination), folder="../x", port="many", password="hunter2")

    assert response.status_code == 400
    for message in ("Folder: Enter a path without", "Port: Enter a whole number.", "Select the server's host key"):
        assert message in text_of(response)
    assert "Your draft is saved." in text_of(response)
    assert b"hunter2" not in response.content
    assert (
        decrypt(bytes(DestinationSecret.objects.get().ciphertext), get_settings().credential_keys).password == "hunter2"
    )
    assert fields_of(ann.get(url(destination)))["folder"] == "../x"
    assert submit_form(ann, url(destination, "review"), reason="x").status_code == 400
    assert not DestinationContract.objects.exists()


def test_editor_validates_filters_and_columns_against_field_types(ann: RoleClient, destination: Destination) -> None:
    data = rows(
        "filters", {"field": "country", "operator": "is", "value": "Atlantis"}, {"operator": "is", "value": "x"}
    )
    data |= rows("columns", {"field": "email", "format": "e164"}, {"field": "shoe_size", "format": "as_stored"})

    text = text_of(submit_form(ann, url(destination, "selection"), **data))

    for message in (
        "enter a valid country",
        "Choose a field, or remove this condition",
        "cannot be written as e164",
        "no field shoe_size",
    ):
        assert message in text
    assert ann.post(url(destination, "selection"), {"goto": "change"}).status_code == 400


@pytest.mark.parametrize("choice", [":constant", ":per_export", ":change"])
def test_column_without_a_field_asks_only_for_its_header(
    ann: RoleClient, destination: Destination, choice: str
) -> None:
    data = rows("columns", {"field": choice})

    text = text_of(submit_form(ann, url(destination, "selection"), **data))

    assert "Enter a header, which names this column in the file." in text


def test_contract_editor_preserves_unedited_terms(ann: RoleClient, destination: Destination) -> None:
    ContactFieldFactory.create(tenant=destination.tenant, key="consent", type="boolean")
    contract = activate(
        destination,
        columns=(
            "email",
            {"field": "consent", "format": "boolean", "value": "J/N"},
            {"header": "Source", "format": "constant", "value": "crm"},
            {"field": "city", "joined_with": ["region", "notes"], "separator": " / ", "max_length": 30},
            {"field": "street", "line": 1},
            {"header": "Change", "format": "change", "value": "A/C/D"},
        ),
        filters=(
            {"field": "company", "operator": "one_of", "values": ['Comma, "Inc."', "b"], "include_empty": True},
            {"any_of": [{"field": "email", "operator": "not_empty"}, {"field": "city", "values": ["Ulm"]}]},
            {"any_of": [{"field": "phone", "operator": "empty"}]},
        ),
        one_row_per={"field": "postal-address", "prefer": "birthday"},
        only_changes=True,
        key_column="email",
        control_files=({"suffix": ".sha256", "content": "checksum"}, {"suffix": ".fin", "replaces_extension": True}),
        delimiter="\t",
        header=False,
        max_contacts=5,
        max_invalid_percent=0,
        time_zone="Europe/Berlin",
    )

    html = ""
    for step in ("", "selection", "file"):
        html += ann.get(url(destination, step)).content.decode()
        response = submit_form(ann, url(destination, step), keep_days="70")
        assert response.status_code == 302, text_of(response)

    html = html.replace("merge_by", "one_row_per")
    # Only conditions that select opt-outs have the question about a stop file.
    assert [name for name in contract.shown_terms if f'name="{name}' not in html] == ["credential_id", "is_stop_file"]
    assert ContractDraft.objects.get().changes == {"keep_days": 70}
    version = submit(ann, destination)
    assert Contract.model_validate(version.terms) == contract.model_copy(update={"keep_days": 70})
    assert (version.created_by, version.connection_tests.count(), ContractDraft.objects.count()) == ("user:ann", 1, 0)


def test_contract_editor_can_move_add_and_remove_columns(ann: RoleClient, destination: Destination) -> None:
    activate(destination, columns=("email", "city", "phone"))
    page = ann.get(url(destination, "selection"))

    for command in ("2-up", "0-down", "add", "2-remove", "9-remove"):
        page = ann.post(url(destination, "selection"), fields_of(page) | {"edit": f"columns-{command}"})
    ann.post(url(destination, "selection"), fields_of(page))

    assert [column["field"] for column in submit(ann, destination).terms["columns"]] == ["phone", "email"]


def test_preview_counts_contacts_excluded_for_invalid_values(ann: RoleClient, destination: Destination) -> None:
    activate(destination, filters=GERMAN)
    for country in ("DE", "FR", "Atlantis"):
        ContactFactory.create(tenant=destination.tenant, country=country)

    assert "1 contact is left out because" in text_of(ann.get(url(destination, "selection")))


def test_preview_shows_which_contacts_are_excluded_because_of_invalid_values(
    ann: RoleClient, destination: Destination
) -> None:
    activate(destination, filters=GERMAN)
    ContactFactory.create(tenant=destination.tenant, external_id="misspelled", country="Germny")
    ContactFactory.create(tenant=destination.tenant, country="DE", email="n/a")
    ContactFactory.create(tenant=destination.tenant, country="FR", email="n/a")
    ContactFactory.create(country="Germny")
    owner = signed_in(UserFactory.create(is_superuser=True))

    assert list_linked_contacts(owner.get(url(destination, "selection"))) == ["misspelled"]
    assert "misspelled" not in ann.get(url(destination, "selection")).content.decode()


@pytest.mark.soak_except("latin-1-expected0")
@pytest.mark.parametrize(
    ("encoding", "expected"), [("latin-1", ["euro", "turkish"]), ("windows-1252", ["turkish"]), ("utf-8", [])]
)
def test_preview_lists_contacts_with_unencodable_values(
    ann: RoleClient, destination: Destination, encoding: str, expected: list[str]
) -> None:
    activate(destination, filters=GERMAN, columns=("given_name", "email"), encoding=encoding)
    for external_id, name, country in (
        ("german", "Jürgen\n[ÿ]", "DE"),
        ("euro", "5 €", "DE"),
        ("turkish", "Ayşe", "DE"),
        ("unselected", "Łukasz", "PL"),
    ):
        ContactFactory.create(
            tenant=destination.tenant, external_id=external_id, given_name=name, country=country, city="Łódź"
        )
    owner = signed_in(UserFactory.create(is_superuser=True))

    for page in (
        owner.get(url(destination, "file")),
        submit_form(owner, "/admin/exports/exportjob/start/", destination=str(destination.id)),
    ):
        assert list_linked_contacts(page) == expected
        assert ("An export that includes them fails." in text_of(page)) == bool(expected)
    restricted = ann.get(url(destination, "file"))
    assert ("An export that includes them fails." in text_of(restricted)) == bool(expected)
    assert "turkish" not in restricted.content.decode()


def test_contract_editor_prefills_columns_from_a_header_row_or_preset(
    ann: RoleClient, destination: Destination
) -> None:
    activate(destination, filters=GERMAN)

    submit_form(ann, url(destination, "selection"), header_row='"EMAIL";PLZ;Shoe;Customer ID')
    shown = fields_of(ann.get(url(destination, "selection")))
    assert [shown[f"columns-{index}-field"] for index in range(4)] == ["email", "postal_code", "", "external_id"]
    assert fields_of(ann.get(url(destination, "file")))["delimiter"] == ";"

    submit_form(ann, url(destination, "selection"), preset="google-customer-match")
    contract = Contract.model_validate(submit(ann, destination).terms)
    assert (contract.columns[0].format, contract.delimiter, len(contract.filters)) == ("sha256_gmail", ",", 1)


def test_pasted_header_row_of_a_mailing_needs_no_further_input(destination: Destination) -> None:
    activate(destination)
    ContactFactory.create(
        tenant=destination.tenant, external_id="7", given_name="Ada", family_name="Marsh", street="Flat 2\n9 High St"
    )
    owner = signed_in(UserFactory.create(is_superuser=True))

    submit_form(owner, url(destination, "selection"), header_row="URN,Full name,Address 1,Address 2,Campaign")

    page = owner.get(url(destination, "selection"))
    assert "7,Ada Marsh,Flat 2,9 High St," in text_of(page)
    assert fields_of(page)["columns-4-field"] == ":per_export"


def test_sending_only_changes_adds_a_change_marker_unless_removals_are_omitted(
    ann: RoleClient, destination: Destination
) -> None:
    activate(destination, columns=["email"])
    step = url(destination, "selection")

    submit_form(ann, step, only_changes="on", key_column="email")
    assert fields_of(ann.get(step))["columns-1-field"] == ":change"
    assert "Remove that column first." in text_of(submit_form(ann, step, omit_removals="on"))

    submit_form(ann, step, **columns("email"))
    assert "The partner is not told about removals" in ann.get(url(destination, "review")).context["effect"]


def test_previewing_real_contacts_requires_permission(destination: Destination) -> None:
    user = UserFactory.create(tenants=[destination.tenant], role="Export viewers")
    user.user_permissions.add(Permission.objects.get(codename="add_destinationcontract"))
    for name, country in (("anna", "Germany"), ("marie", "FR")):
        ContactFactory.create(tenant=destination.tenant, email=f"{name}@example.org", country=country)
    german = rows("filters", {"field": "country", "operator": "one_of", "value": "DE, AT"})

    def preview(*keys: str) -> str:
        return text_of(
            submit_form(signed_in(user), url(destination, "selection"), preview="yes", **german, **columns(*keys))
        )

    assert "Counting needs the permission to view contacts" in preview()
    assert "email zoe@example.org This contact is fictitious" in preview("email")
    user.user_permissions.add(Permission.objects.get(codename="view_contact"))
    assert "1 of 2 match" in preview()
    assert "email anna@example.org Update preview" in preview("email")
    assert not ContractDraft.objects.exists()


def test_empty_preview_explains_how_filters_treat_empty_values(ann: RoleClient, destination: Destination) -> None:
    allow_counting("ann")
    ContactFactory.create(tenant=destination.tenant, country="")
    condition = {"field": "country", "operator": "is_not", "value": "FR"}

    def preview(**changes: str) -> str:
        filters = rows("filters", condition | changes)
        return text_of(submit_form(ann, url(destination, "selection"), preview="yes", **filters))

    assert "0 of 1 match" in preview()
    assert "Empty values" not in preview(include_empty="on")


def test_contract_draft_is_private_and_can_be_discarded(
    ann: RoleClient, bob: RoleClient, destination: Destination
) -> None:
    contract = activate(destination, filters=GERMAN)
    submit_form(ann, url(destination, "selection"), **rows("filters"))

    bob.post(url(destination, "discard"))
    submit_form(bob, url(destination), folder="/bob")

    assert Contract.model_validate(submit(bob, destination).terms) == change_terms(contract, folder="/bob")
    assert "filters-0-field" not in fields_of(ann.get(url(destination, "selection")))
    ann.post(url(destination, "discard"))
    assert "filters-0-field" in fields_of(ann.get(url(destination, "selection")))


def test_draft_needs_another_review_after_another_user_proposes_a_version(
    ann: RoleClient, bob: RoleClient, destination: Destination
) -> None:
    activate(destination)
    submit_form(ann, url(destination, "file"), delimiter=";")
    reviewed = fields_of(ann.get(url(destination, "review"))) | {"reason": "Mine."}
    submit_form(bob, url(destination), folder="/bob")
    submit(bob, destination)

    conflict = ann.post(url(destination, "review"), reviewed)

    assert conflict.status_code == 409
    assert "includes version 2 by bob" in text_of(conflict)
    assert [ann.post(url(destination, "review"), fields_of(conflict)).status_code for _ in range(2)] == [302, 302]
    version = destination.contracts.latest("version")
    assert (version.version, version.terms["connection"]["folder"], version.terms["delimiter"]) == (3, "/bob", ";")
    finish_test(version)
    assert bob.post(version_url(version), {"do": "approve", "reason": "x"}).status_code == 409


@pytest.mark.soak_except("{'host': 'evil.example'}", "{'pasted_host*")
@pytest.mark.parametrize(
    "change", [{"host": "evil.example"}, {"port": "2222"}, {"user": "root"}, {"pasted_host_keys": OTHER_KEY}], ids=str
)
def test_stored_credential_is_not_sent_to_an_unapproved_server(
    ann: RoleClient, bob: RoleClient, destination: Destination, change: dict[str, str]
) -> None:
    activate(destination)
    open_tests = ConnectionTest.objects.filter(finished_at=None)
    submit_form(ann, url(destination), **change)
    first = submit(ann, destination)
    submit_form(ann, url(destination), folder="/second-try")
    second = submit(ann, destination)

    for version in (first, second):
        assert ann.post(version_url(version), {"do": "test"}).status_code == 409
        ann.post(version_url(version), {"do": "adapt"})
    assert not open_tests.exists()

    assert "Approval sends the stored credential to a changed server" in text_of(bob.get(version_url(second)))
    submit_form(bob, version_url(second), do="approve", reason="Confirmed by phone.")
    assert get_active_version_id(destination) == open_tests.get().contract_id == second.id


def test_new_credential_is_sent_only_to_its_intended_server(
    ann: RoleClient, bob: RoleClient, destination: Destination
) -> None:
    contract = activate(destination)
    submit_form(ann, url(destination), password="ann's")
    submit_form(bob, url(destination), host="bob.example", password="bob's")
    assert submit(bob, destination).connection_tests.exists()

    assert submit(ann, destination).terms["connection"]["host"] == contract.flat_terms["host"]
    submit_form(bob, url(destination), host="bob.example")
    assert not submit(bob, destination).connection_tests.exists()


def test_generated_ssh_key_becomes_active_only_after_approval(ann: RoleClient, destination: Destination) -> None:
    contract = activate(destination)
    assert "This is a public key" in text_of(submit_form(ann, url(destination), private_key=OTHER_KEY))

    submit_form(ann, url(destination), generate_key="ed25519")

    stored = DestinationSecret.objects.exclude(id=str(contract.connection.credential)).get()
    public_key = get_public_key(decrypt(bytes(stored.ciphertext), get_settings().credential_keys))
    assert public_key in text_of(ann.get(url(destination, "review")))
    version = submit(ann, destination)
    partner_page = f"/admin/exports/destination/{destination.id}/change/"
    assert public_key not in text_of(ann.get(partner_page))
    finish_test(version)
    approve(version)
    assert public_key in text_of(ann.get(partner_page))


def test_putty_key_is_rejected_with_conversion_instructions(ann: RoleClient, destination: Destination) -> None:
    response = submit_form(
        ann, url(destination), private_key="PuTTY-User-Key-File-3: ssh-ed25519\r\nEncryption: none\r\n"
    )

    assert "This is a PuTTY key. Convert it with “puttygen key.ppk" in text_of(response)
    assert not DestinationSecret.objects.exists()


def test_ssh_com_key_is_rejected_with_conversion_instructions(ann: RoleClient, destination: Destination) -> None:
    response = submit_form(ann, url(destination), private_key="---- BEGIN SSH2 ENCRYPTED PRIVATE KEY ----\r\nP2/56w")

    assert "ssh.com (Tectia) format. Convert it with “ssh-keygen -i -f key" in text_of(response)


def test_host_key_can_be_pasted_in_the_rfc_4716_format(ann: RoleClient, destination: Destination) -> None:
    activate(destination)
    body = OTHER_KEY.split()[1]
    lines = ['Comment: "converted \\', 'from OpenSSH"', body[:40], body[40:]]
    pasted = "\r\n".join(["---- BEGIN SSH2 PUBLIC KEY ----", *lines, "---- END SSH2 PUBLIC KEY ----"])

    assert submit_form(ann, url(destination), pasted_host_keys=pasted).status_code == 302

    assert OTHER_KEY in fields_of(ann.get(url(destination)))["host_keys"]


def test_file_name_follows_compression_and_encryption(ann: RoleClient, destination: Destination) -> None:
    activate(destination)
    key = str(Tsk.generate("files@partner.example").extract_certificate())
    step = url(destination, "file")

    for changes, expected in (
        ({"pgp_keys": key}, "contacts-{key}.csv.pgp"),
        ({"compression": "gzip"}, "contacts-{key}.csv.gz.pgp"),
        ({"file_name": "A{nn}.CSV.GZ.GPG"}, "A{nn}.CSV.GZ.GPG"),
        ({"compression": "zip", "pgp_keys": ""}, "A{nn}.CSV.zip"),
        ({"file_name": "FEED{nn}.DAT"}, "FEED{nn}.DAT"),
    ):
        assert submit_form(ann, step, **changes).status_code == 302
        assert fields_of(ann.get(step))["file_name"] == expected


@pytest.mark.soak_except("calls*.pgp")
@pytest.mark.parametrize(
    ("name", "compression", "refusal"),
    [
        ("calls_{nnn}.csv.pgp", "none", "not encrypted, although it is named .pgp"),
        ("calls_{nnn}.csv.gz", "none", "not compressed as .gz"),
        ("calls_{nnn}.csv.zip", "gzip", "not compressed as .zip"),
    ],
)
def test_extension_without_its_option_is_refused(
    ann: RoleClient, destination: Destination, name: str, compression: str, refusal: str
) -> None:
    activate(destination)

    refused = submit_form(ann, url(destination, "file"), file_name=name, compression=compression)
    repeated = ann.post(url(destination, "file"), fields_of(refused))

    for response in (refused, repeated, ann.get(url(destination, "review"))):
        assert refusal in response.text


def test_extension_goes_with_its_option_although_another_input_is_invalid(
    ann: RoleClient, destination: Destination
) -> None:
    activate(destination, file_name="c_{nnn}.csv.gz", compression="gzip")

    refused = submit_form(ann, url(destination, "file"), compression="none", notices_to="Pia")

    assert fields_of(refused)["file_name"] == "c_{nnn}.csv"
    assert ann.post(url(destination, "file"), fields_of(refused) | {"notices_to": ""}).status_code == 302


@pytest.fixture(scope="module")
def private_key() -> str:
    with run_gnupg() as gnupg:
        gnupg.make_key("partner")
        return gnupg.run("--armor", "--export-secret-keys", "partner").decode()


def reveals(key: str, response: Any) -> bool:
    """Return whether the page or any draft has a line from the middle of the key."""
    line = key.splitlines()[3]
    return line in response.text or ContractDraft.objects.filter(changes__icontains=line).exists()


@pytest.mark.soak_except("button2", "button3")
@pytest.mark.parametrize("button", [{}, {"goto": "contract_review"}, {"edit": "control_files-add"}, {"preview": "yes"}])
def test_private_pgp_key_is_neither_stored_nor_shown(
    ann: RoleClient, destination: Destination, private_key: str, button: dict[str, str]
) -> None:
    public_key = str(Tsk.generate("files@partner.example").extract_certificate())
    activate(destination, pgp_keys=public_key, file_name="c_{nnn}.csv.pgp")
    step = url(destination, "file")

    refused = submit_form(ann, step, pgp_keys=private_key, file_name="d_{nnn}.csv", delimiter=";", **button)

    assert "This is a private key." in text_of(refused)
    assert not reveals(private_key, refused)
    assert ann.post(step, fields_of(refused)).status_code == 302
    assert ContractDraft.objects.get().changes == {"delimiter": ";"}


def test_private_pgp_key_without_its_armor_is_not_stored(
    ann: RoleClient, destination: Destination, private_key: str
) -> None:
    activate(destination)

    refused = submit_form(ann, url(destination, "file"), pgp_keys="\n".join(private_key.splitlines()[2:-3]))

    assert "Paste the whole key" in text_of(refused)
    assert not reveals(private_key, refused)


def test_private_key_pasted_as_a_host_key_is_neither_stored_nor_shown(
    ann: RoleClient, destination: Destination
) -> None:
    activate(destination)
    key = generate_private_key(KeyType.ED25519)
    without_markers = "\n".join(key.splitlines()[1:-1])

    for pasted in (key, without_markers):
        refused = submit_form(ann, url(destination), pasted_host_keys=pasted, goto="change")

        assert "is not a usable public key, and is not saved" in text_of(refused)
        assert not reveals(key, refused)


def test_help_says_what_signing_and_acknowledgments_need(ann: RoleClient, destination: Destination) -> None:
    page = text_of(ann.get(url(destination, "file")))

    assert "has set PGP_SIGNING_KEY" in page
    assert "It is not read if we may neither check for files nor read them." in page


@pytest.mark.parametrize("term", [{"rejection_name": "{name}.bad"}, {"acknowledgment_completes": "on"}])
def test_response_that_would_never_be_read_is_refused_until_a_check_is_allowed(
    ann: RoleClient, destination: Destination, term: dict[str, str]
) -> None:
    activate(destination, acknowledgment_name="{name}.ok", **WRITE_ONLY)

    refused = submit_form(ann, url(destination, "file"), **term)

    assert "We would never see the partner's response. Allow checking for files" in text_of(refused)
    assert submit_form(ann, url(destination, "file"), existence_check="stat").status_code == 302


def test_option_is_hidden_and_reset_when_it_does_not_apply(ann: RoleClient, destination: Destination) -> None:
    activate(destination, acknowledgment_name="{name}.ok", acknowledgment_completes=True, acknowledgment_hours=48)
    step = url(destination, "file")
    assert not ann.get(step).context["form"].inapplicable & {"acknowledgment_completes", "acknowledgment_hours"}
    assert re.findall(r"(\w+) · (\d+) changed", text_of(ann.get(step))) == [("acknowledgments", "3")]

    assert submit_form(ann, step, acknowledgment_name="", signed="on", overwrite_agreement="x").status_code == 302

    assert re.search(r'hidden>\s*<label for="id_acknowledgment_hours"', ann.get(step).text)
    assert ContractDraft.objects.get().changes == {
        "acknowledgment_name": "",
        "acknowledgment_completes": False,
        "acknowledgment_hours": 24,
    }


def test_download_partner_is_not_offered_changes_or_schedules(ann: RoleClient, tenant: Tenant) -> None:
    submit_form(ann, "/admin/exports/destination/add-partner/", name="Print shop", kind="download")

    form = ann.get(url(Destination.objects.get(tenant=tenant), "selection")).context["form"]

    assert form.inapplicable >= {"only_changes", "key_column", "cancellation_seconds"}


def test_only_a_first_contract_takes_the_time_zone_of_its_author(ann: RoleClient, destination: Destination) -> None:
    ann.cookies["timezone"] = "Europe/London"
    assert fields_of(ann.get(url(destination, "file")))["time_zone"] == "Europe/London"
    submit_form(ann, url(destination, "file"), time_zone="UTC")
    assert fields_of(ann.get(url(destination, "file")))["time_zone"] == "UTC"

    ann.post(url(destination, "discard"))
    activate(destination)
    assert fields_of(ann.get(url(destination, "file")))["time_zone"] == "UTC"


def test_revoked_pgp_key_is_rejected_with_the_reason(ann: RoleClient, destination: Destination) -> None:
    activate(destination)
    with run_gnupg() as gnupg:
        gnupg.make_key("partner")
        gnupg.run("--command-fd", "0", "--edit-key", "partner", stdin=b"revkey\ny\n0\n\ny\nsave\n")
        key = gnupg.run("--armor", "--export", "partner").decode()

    response = submit_form(ann, url(destination, "file"), pgp_keys=key)

    assert response.status_code == 400
    assert "has been revoked. Ask the partner for its current encryption key." in text_of(response)


def test_expired_pgp_key_is_rejected_with_the_reason(ann: RoleClient, destination: Destination) -> None:
    activate(destination)
    with run_gnupg() as gnupg:
        key = gnupg.make_key("partner", "1d", "--faked-system-time", "20200101T000000")

    response = submit_form(ann, url(destination, "file"), pgp_keys=key)

    assert response.status_code == 400
    assert "The PGP key has expired. Ask the partner for its current encryption key." in text_of(response)


def test_ssh_key_is_rejected_if_decryption_takes_too_long(ann: RoleClient, destination: Destination) -> None:
    encryption = serialization.BestAvailableEncryption(b"secret")
    key = (
        Ed25519PrivateKey.generate()
        .private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, encryption)
        .decode()
    )
    begin, *lines, end = key.splitlines()
    blob = bytearray(base64.b64decode("".join(lines)))
    rounds_at = blob.index(b"bcrypt") + 30  # after the name, two lengths and the salt
    blob[rounds_at : rounds_at + 4] = b"\x7f\xff\xff\xff"
    endless = f"{begin}\n{base64.b64encode(blob).decode()}\n{end}\n"

    assert "takes too long to load" in text_of(
        submit_form(ann, url(destination), private_key=endless, passphrase="secret")
    )
    assert not DestinationSecret.objects.exists()

    submit_form(ann, url(destination), private_key=key, passphrase="secret")
    assert DestinationSecret.objects.get().public_key.startswith("ssh-ed25519 ")


def test_privacy_notice_url_cannot_contain_a_password(ann: RoleClient, destination: Destination) -> None:
    activate(destination)

    rejected = submit_form(ann, url(destination, "file"), notices_to="https://us:secret@partner.example/notices")

    assert "Remove the user name and password" in text_of(rejected)
    assert submit_form(ann, url(destination, "file"), notices_to="https://partner.example/to/dpo@us").status_code == 302


def test_approval_page_summarizes_contact_and_column_changes(bob: RoleClient, destination: Destination) -> None:
    allow_counting("bob")
    for country in ("DE", "FR", "AT"):
        ContactFactory.create(tenant=destination.tenant, country=country)
    activate(destination, filters=GERMAN, columns=[{"field": "email", "format": "sha256"}, "city"])

    version = propose(destination, contract=make_contract(columns=["email", "street", "birthday"]))

    text = text_of(bob.get(version_url(version)))
    assert "1 → 3 contacts (2 new). Adds Street, Birthday. Removes City. Email: SHA-256 → As imported" in text
    assert "Conditions Country is DE None: only objections, and any opt-out fields that apply, leave" in text


def test_approval_page_opens_even_if_contacts_cannot_be_counted(bob: RoleClient, destination: Destination) -> None:
    allow_counting("bob")
    version = propose(destination)

    with lock_contacts():
        assert "could not be counted in time. Sends ID, Email" in text_of(bob.get(version_url(version)))


def test_contract_editor_shows_an_error_if_filters_use_a_renamed_field(
    ann: RoleClient, destination: Destination
) -> None:
    activate(destination)
    submit_form(ann, url(destination, "selection"), **rows("filters", {"field": "city", "operator": "not_empty"}))
    destination.tenant.contact_fields.filter(key="city").update(key="town")

    for step in ("selection", "review"):
        assert "no field city" in text_of(submit_form(ann, url(destination, step), reason="x"))


def test_editor_prefills_a_declined_first_contract_only_for_its_author(
    ann: RoleClient, bob: RoleClient, destination: Destination
) -> None:
    decline(propose(destination, contract=make_contract(folder="/typo")))

    assert [fields_of(web_client.get(url(destination)))["folder"] for web_client in (ann, bob)] == ["/typo", ""]


def test_editor_explains_that_a_reusable_name_forbids_selections(ann: RoleClient, destination: Destination) -> None:
    activate(destination)

    def preview(name: str) -> str:
        return text_of(submit_form(ann, url(destination, "file"), preview="yes", file_name=name))

    assert "add a number: c_{yyyy}.{mm}.{dd}_{nnn}.csv" in preview("c_{yyyy}.{mm}.{dd}.csv")
    assert "cannot choose their contacts" not in preview("c_{yyyy}.{mm}.{dd}_{nnn}.csv")
