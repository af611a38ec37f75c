"""Setting up a bucket in the console, and what its pages say."""

import html
import json
import re
from dataclasses import replace
from typing import Any

import pytest

from exports.models import Destination, DestinationSecret, Tenant
from exports.states import Status
from reconciliation.polling import poll_destination
from tests.support.console.pages import sign_in_as, sign_in_with_all_roles, submit_form, text_of
from tests.support.roles import run_as
from tests.support.s3.gateway import FAULTS
from tests.support.s3.partner import MakePartner

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ROOT = "/admin/exports"
AMAZON = {"bucket": "acme-inbox", "prefix": "/in/", "region": "eu-west-1", "bucket_owner": "123456789012"}
ROLE = "arn:aws:iam::123456789012:role/inbox"


def add_partner(tenant: Tenant) -> tuple[Any, str]:
    ann = sign_in_as("Export administrators", tenant)
    submit_form(ann, f"{ROOT}/destination/add-partner/", name="Acme", kind="s3")
    return ann, f"{ROOT}/destination/{Destination.objects.get(name='Acme').id}/contract/"


def test_access_key_is_required_stored_and_never_shown(tenant: Tenant) -> None:
    ann, step = add_partner(tenant)
    assert "Enter both parts of the access key" in text_of(submit_form(ann, step, **AMAZON, access_key_id="AKIA1"))
    assert "Enter an access key" in text_of(ann.get(f"{step}review/"))

    invalid = submit_form(ann, step, bucket="s3://acme", access_key_id="AKIA1", secret_access_key="hush-hush")

    assert "without s3://" in text_of(invalid)
    assert b"hush-hush" not in invalid.content + bytes(DestinationSecret.objects.get().ciphertext)
    assert submit_form(ann, step, bucket="acme-inbox").status_code == 302


def test_role_needs_the_administrators_setting_and_comes_with_its_trust_policy(tenant: Tenant, settings: Any) -> None:
    ann, step = add_partner(tenant)
    assert "Roles are not enabled" in text_of(submit_form(ann, step, **AMAZON, role_arn=ROLE))
    settings.EXPORTS = replace(settings.EXPORTS, aws_role_arn="arn:aws:iam::999999999999:role/exports")
    assert submit_form(ann, step).status_code == 302
    row = {"columns-TOTAL_FORMS": "1", "columns-0-field": "email", "columns-0-format": "as_stored"}
    submit_form(ann, f"{step}selection/", purposes=["service"], **row)

    page = ann.get(f"{step}review/").content.decode()

    bucket, lifecycle, trust = (
        json.loads(html.unescape(each)) for each in re.findall(r'data-copy="(\{.*?)"', page, re.DOTALL)
    )
    assert bucket["Statement"][0]["Principal"] == {"AWS": [ROLE]}
    assert "arn:aws:s3:::acme-inbox/in/*" in bucket["Statement"][0]["Resource"]
    assert lifecycle["Rules"][0]["Filter"] == {"Prefix": "in/"}
    assert trust["Statement"][0]["Condition"] == {"StringEquals": {"sts:ExternalId": str(tenant.id)}}


@pytest.mark.soak
@pytest.mark.parametrize("s3_server", ["moto"], indirect=True)
def test_no_page_about_a_bucket_uses_the_words_of_sftp(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    destination = partner.destination
    delivered = partner.run()
    partner.gateway.inject("complete", FAULTS["lost_request"])
    unknown = partner.run()
    assert (delivered.status, unknown.status) == (Status.COMPLETED, Status.OUTCOME_UNKNOWN)
    user = sign_in_with_all_roles(destination.tenant)
    version = f"destinationcontract/{destination.active_contract_id}/change"
    user.post(f"{ROOT}/{version}/", {"do": "test"})
    run_as("acknowledger", poll_destination, destination.id)
    paths = [
        version,
        *(f"destination/{destination.id}/{each}" for each in ("change", "contract", "contract/file", "archive")),
        *(f"exportjob/{delivered.id}/{each}" for each in ("change", "receipt", "correct")),
        *(f"exportjob/{unknown.id}/{each}" for each in ("change", "receipt", "reconcile", "replace")),
    ]

    pages = {path: user.get(f"{ROOT}/{path}/") for path in paths}

    assert {page.status_code for page in pages.values()} == {200}
    words = r"[^.]*(?:SFTP|host key|renam|temporary (?:file|name))[^.]*"
    assert {
        path: found for path, page in pages.items() if (found := re.findall(words, text_of(page), re.IGNORECASE))
    } == {}
    target = f"s3://{partner.bucket}/{partner.prefix}/"
    assert f"uploading {unknown.expected_file_name} to {target}." in pages[f"exportjob/{unknown.id}/reconcile"].text
    assert f"Bucket {target}" in text_of(pages[f"exportjob/{delivered.id}/receipt"])
    assert "never replaces another file" in text_of(pages[version])
    assert "s3:ObjectCreated:CompleteMultipartUpload" in text_of(pages[f"destination/{destination.id}/change"])
    assert "Bucket policy for the partner" in text_of(pages[f"destination/{destination.id}/change"])
