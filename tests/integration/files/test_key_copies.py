"""A partner sends its PGP key again with a subkey revoked, and the new copy is pasted beside the old one."""

import json
import re
from collections.abc import Iterator
from typing import NamedTuple

import pytest
from django.db import connection

from exports.admin.partners.base import destination_url
from exports.contracts.pgp import check_keys
from exports.contracts.versions import forget_contracts
from exports.models import ContractDraft
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.gnupg import GnuPG, run_gnupg
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


class Copies(NamedTuple):
    gnupg: GnuPG
    old: str
    new: str
    revoked_id: bytes


@pytest.fixture(scope="module", params=[("ed25519", "cv25519"), ("brainpoolP256r1", "brainpoolP256r1")])
def copies(request: pytest.FixtureRequest) -> Iterator[Copies]:
    signing, encrypting = request.param
    with run_gnupg() as gnupg:
        gnupg.run("--quick-gen-key", "Harbour", signing, "default", "1y")
        (fingerprint,) = re.findall(r"fpr:+(\w+)", gnupg.run("--with-colons", "--list-keys").decode())
        gnupg.run("--quick-add-key", fingerprint, encrypting, "encr", "1y")
        old = gnupg.run("--armor", "--export").decode()
        gnupg.run("--command-fd", "0", "--edit-key", fingerprint, stdin=b"key 1\nrevkey\ny\n1\n\ny\nsave\n")
        gnupg.run("--quick-add-key", fingerprint, encrypting, "encr", "1y")
        (revoked,) = re.findall(r"sub:r:\d+:\d+:(\w+)", gnupg.run("--with-colons", "--list-keys").decode())
        yield Copies(gnupg, old, gnupg.run("--armor", "--export").decode(), bytes.fromhex(revoked))


@pytest.mark.soak_except("copies0")
def test_editor_refuses_two_copies_and_takes_one(german_partner: GermanPartner, copies: Copies) -> None:
    author = sign_in_as("Export administrators", german_partner.tenant)
    url = destination_url(german_partner.destination, "contract_file")

    refused = submit_form(author, url, pgp_keys=f"{copies.old}\n{copies.new}")

    assert "is here twice. Keep only the copy that the partner sent last." in text_of(refused)
    assert "pgp_keys" not in ContractDraft.objects.get().changes
    assert submit_form(author, url, pgp_keys=copies.new).status_code == 302


@pytest.mark.soak_except("copies0-False", "copies1-True")
@pytest.mark.parametrize("is_new_first", [False, True])
def test_stored_copies_do_not_encrypt_to_the_revoked_subkey(
    german_partner: GermanPartner, copies: Copies, *, is_new_first: bool
) -> None:
    german_partner.change_contract(pgp_keys=copies.old, file_name="c_{key}.csv.pgp")
    assert copies.revoked_id in german_partner.path(german_partner.deliver()).read_bytes()
    both = (copies.new, copies.old) if is_new_first else (copies.old, copies.new)
    with connection.cursor() as cursor:
        terms = json.dumps({"pgp_keys": "".join(map(check_keys, both))})
        cursor.execute("UPDATE destination_contracts SET terms = terms || %s::jsonb WHERE is_encrypted", [terms])
    forget_contracts()

    content = german_partner.path(german_partner.deliver()).read_bytes()

    assert copies.revoked_id not in content
    assert copies.gnupg.decrypt(content) == b"external_id\nann\nbob\ncy\n"
