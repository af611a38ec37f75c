"""Addresses, certificates, credentials, roles and encryption, and the servers that the connection test must catch."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs

import pytest

from exports.choices import HoldCause
from exports.contracts.connection_report import ConnectionReport
from exports.models import FeedEvent, Hold
from exports.models.base import ClockTimestamp
from exports.states import Status
from exports.support import http_client
from exports.support.network import OutboundConnection
from exports.support.program import BASE_DIR
from exports.transports.s3 import bucket
from exports.transports.s3.credentials import AccessKey
from tests.support.factories import ContractFactory
from tests.support.polls import pass_time, poll_for, poll_once
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.s3.gateway import Call, Fault, GatewayResponse, make_error
from tests.support.s3.partner import FILE, BucketPartner, MakePartner

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]

OWNER = "123456789012"
ROLE = f"arn:aws:iam::{OWNER}:role/inbox"
OWN_KEY_ID = "AKIAOWNINSTALLATION1"
ONLY_MOTO = pytest.mark.parametrize("s3_server", ["moto"], indirect=True)


@pytest.fixture(autouse=True)
def _own_credentials(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", OWN_KEY_ID)
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "the installation's own")


@pytest.fixture
def amazon(make_bucket_partner: MakePartner, settings: Any, monkeypatch: pytest.MonkeyPatch) -> BucketPartner:
    """Return a partner on Amazon S3 with a role. Its requests keep their addresses, but reach the gateway."""
    partner = make_bucket_partner(has_gateway=True, endpoint="", bucket_owner=OWNER, role_arn=ROLE)
    settings.EXPORTS = replace(settings.EXPORTS, aws_role_arn="arn:aws:iam::999999999999:role/exports")
    connect = OutboundConnection.connect
    monkeypatch.setattr(http_client, "resolve", lambda *_: ["127.0.0.1"])
    monkeypatch.setattr(
        OutboundConnection, "connect", lambda self, hosts, *_, **__: connect(self, hosts, partner.gateway.server_port)
    )
    return partner


def require_external_id(external_id: object) -> Fault:
    def check(call: Call) -> GatewayResponse:
        if call.operation == "post" and parse_qs(call.body.decode())["ExternalId"] != [str(external_id)]:
            return GatewayResponse(403, b"<ErrorResponse>%s</ErrorResponse>" % make_error(403, "AccessDenied").body)
        return call.forward()

    return check


def run_test(partner: BucketPartner) -> ConnectionReport:
    return run_as("acknowledger", partner.transport.test_connection, lambda _: None)


def read_hold(partner: BucketPartner) -> str:
    """Run an export that must not be sent, and return why the partner is held."""
    assert partner.run().delivery_authorized_at is None
    recover()
    assert (partner.read_files(), partner.list_upload_sizes()) == ({}, [])
    return Hold.objects.get(cause=HoldCause.UNREACHABLE, ended_at=None).reason


@pytest.mark.soak
def test_botocore_is_imported_only_when_a_bucket_is_used() -> None:
    code = (
        "import sys, django; django.setup(); import config.urls, exports.transports.s3.transport; "
        "sys.exit('botocore' in sys.modules)"
    )

    assert subprocess.run([sys.executable, "-c", code], cwd=BASE_DIR, check=False, timeout=60).returncode == 0


@ONLY_MOTO
def test_role_signs_every_request_to_the_bucket(amazon: BucketPartner, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bucket, "ROLE_RENEWAL_SECONDS", 0)
    amazon.gateway.default = require_external_id(amazon.destination.tenant_id)

    assert (amazon.run().status, list(amazon.read_files().values())) == (Status.COMPLETED, [FILE])

    calls = [call.headers for call in amazon.gateway.calls if call.operation != "post"]
    assert {(each["host"], each["x-amz-expected-bucket-owner"]) for each in calls} == {
        (f"{amazon.bucket}.s3.amazonaws.com", OWNER)
    }
    assert not any(OWN_KEY_ID in each["authorization"] for each in calls)
    assert len({each["x-amz-security-token"] for each in calls}) == len(calls), "expired keys are renewed"


@ONLY_MOTO
@pytest.mark.parametrize(
    ("fault", "message"),
    [(require_external_id("another tenant"), "does not trust us"), (lambda call: call.forward(), "any external ID")],
)
def test_role_that_is_not_bound_to_the_tenant_is_not_used(amazon: BucketPartner, fault: Fault, message: str) -> None:
    amazon.gateway.default = fault

    assert message in read_hold(amazon)
    assert {call.operation for call in amazon.gateway.calls} == {"post"}


@ONLY_MOTO
def test_role_is_not_assumed_unless_an_administrator_has_enabled_roles(amazon: BucketPartner, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, aws_role_arn="")

    assert ("EXPORT_AWS_ROLE_ARN" in read_hold(amazon), amazon.gateway.calls) == (True, [])


@ONLY_MOTO
@pytest.mark.parametrize("secret", [None, AccessKey()])
def test_own_credentials_never_replace_a_missing_key(
    make_bucket_partner: MakePartner, secret: AccessKey | None
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    ContractFactory.create(destination=partner.destination, terms=partner.terms, secret=secret, active=True)

    assert ("key is stored" in read_hold(partner), partner.gateway.calls) == (True, [])


@ONLY_MOTO
def test_private_address_is_refused(make_bucket_partner: MakePartner, settings: Any) -> None:
    partner = make_bucket_partner(has_gateway=True)
    settings.EXPORTS = replace(settings.EXPORTS, allowed_networks=())

    assert ("EXPORT_ALLOWED_NETWORKS" in read_hold(partner), partner.gateway.calls) == (True, [])


@ONLY_MOTO
def test_public_endpoint_needs_tls(make_bucket_partner: MakePartner) -> None:
    assert "must start with https://" in read_hold(make_bucket_partner(endpoint="http://93.184.216.34"))


def test_certificate_is_verified_and_the_hold_ends_once_it_is_valid(
    make_bucket_partner: MakePartner, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    certificate = partner.gateway.enable_tls(tmp_path)
    partner.change_contract(endpoint=partner.gateway.endpoint)
    assert "certificate" in read_hold(partner)
    Hold.objects.update(retry_at=ClockTimestamp())
    partner.poll()
    assert (Hold.objects.filter(ended_at=None).exists(), partner.gateway.calls) == (True, [])

    monkeypatch.setenv("SSL_CERT_FILE", certificate)
    Hold.objects.update(retry_at=ClockTimestamp())
    partner.poll()

    assert (partner.run().status, list(partner.read_files().values())) == (Status.COMPLETED, [FILE])


@ONLY_MOTO
def test_redirect_is_explained_and_not_followed(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    moved = GatewayResponse(301, make_error(301, "PermanentRedirect").body, {"x-amz-bucket-region": "eu-west-1"})
    partner.gateway.default = lambda _: moved

    assert ("Set the region to eu-west-1" in read_hold(partner), len(partner.gateway.calls)) == (True, 1)


@pytest.mark.parametrize("s3_server", ["minio"], indirect=True)
def test_wrong_secret_and_a_write_only_policy_are_explained(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(is_write_only=True)
    terms = partner.terms | {"is_write_only": False}
    ContractFactory.create(destination=partner.destination, terms=terms, secret=partner.key, active=True)
    assert run_test(partner).suggest_changes(partner.transport.contract.connection) == {"is_write_only": True}

    wrong = replace(partner.key, secret_access_key="wrong")
    ContractFactory.create(destination=partner.destination, terms=terms, secret=wrong, active=True)

    assert "Enter the secret access key again" in read_hold(partner)


@ONLY_MOTO
def test_nothing_is_sent_unless_the_server_confirms_kms_encryption(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True, kms_key="partner-key")

    def omit_confirmation(call: Call) -> GatewayResponse:  # MinIO does.
        return replace(call.forward(), headers={})

    partner.gateway.inject("create", omit_confirmation)
    assert "did not confirm KMS" in read_hold(partner)
    Hold.objects.update(retry_at=ClockTimestamp())
    partner.poll()

    job = partner.run()

    head = partner.client.head_object(Bucket=partner.bucket, Key=f"{partner.prefix}/{job.expected_file_name}")
    assert (job.status, head["ServerSideEncryption"]) == (Status.COMPLETED, "aws:kms")


def ignore_condition(call: Call) -> GatewayResponse:
    call.headers.pop("if-none-match", None)
    return call.forward()


@ONLY_MOTO
def test_connection_test_catches_a_server_that_ignores_conditions(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.default = ignore_condition

    report = run_test(partner)
    assert (report.problem, report.refuses_taken_names) == ("", False)
    partner.change_contract(is_write_only=True)
    assert "published twice" in run_test(partner).problem


@ONLY_MOTO
@pytest.mark.parametrize("status", [501, 400])
def test_server_that_rejects_conditions_works_with_the_suggested_term(
    make_bucket_partner: MakePartner, status: int
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    partner.gateway.default = lambda call: (
        make_error(status, "NotImplemented") if "if-none-match" in call.headers else call.forward()
    )

    partner.change_contract(**run_test(partner).suggest_changes(partner.transport.contract.connection))

    report = run_test(partner)
    assert (report.problem, report.refuses_taken_names) == ("", False)
    assert (partner.run().status, list(partner.read_files().values())) == (Status.COMPLETED, [FILE])


@ONLY_MOTO
def test_connection_test_catches_a_server_that_does_not_abort(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(has_gateway=True, test_writes_files=False)
    partner.gateway.inject("abort", lambda _: GatewayResponse(204))

    assert "accepts data for an aborted upload" in run_test(partner).problem
    assert (run_test(partner).problem, partner.gateway.count("complete")) == ("", 0)


KMS_DENIAL = (
    f"User: arn:aws:sts::{OWNER}:assumed-role/inbox/contact-exports-0b0e7c1c-5d0e-4a55-9d3c-7f6f1f0a2b3c is not "
    f"authorized to perform: kms:Decrypt on resource: arn:aws:kms:eu-west-2:{OWNER}:key/1f2e3d4c-0000-4000-8000-5b6a "
    "because no identity-based policy allows the kms:Decrypt action"
)


@ONLY_MOTO
@pytest.mark.parametrize(
    ("operation", "message", "permission"),
    [
        ("part", KMS_DENIAL, "kms:Decrypt"),
        ("create", "Access Denied", "s3:PutObject"),
        ("abort", "Access Denied", "s3:AbortMultipartUpload"),
        ("head", "", "s3:GetObject"),
    ],
    ids=["kms", "put", "abort", "get"],
)
def test_connection_test_names_the_missing_permission(
    make_bucket_partner: MakePartner, operation: str, message: str, permission: str
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    body = f"<Error><Code>AccessDenied</Code><Message>{message}</Message></Error>"
    partner.gateway.inject(operation, lambda _: GatewayResponse(403, body.encode()))

    problem = run_test(partner).problem

    assert f"Ask the partner to allow {permission}." in problem
    assert message in problem


@pytest.mark.parametrize("s3_server", ["moto"], indirect=True)
@pytest.mark.parametrize(
    ("status", "code", "is_held"),
    [
        (403, "InvalidAccessKeyId", True),
        (403, "SignatureDoesNotMatch", True),
        (401, "Unauthorized", True),
        (403, "AccessDenied", True),
        (503, "SlowDown", False),
    ],
)
def test_key_that_is_refused_while_a_response_is_awaited_holds_the_partner(
    make_bucket_partner: MakePartner, status: int, code: str, *, is_held: bool
) -> None:
    partner = make_bucket_partner(has_gateway=True, rejection_name="{name}.rej")
    job = partner.run()
    partner.put(f"{job.expected_file_name}.rej", b"")
    partner.gateway.calls.clear()
    partner.gateway.default = lambda _call: make_error(status, code)

    poll_for(partner.destination, seconds=155)

    assert Hold.objects.filter(cause=HoldCause.UNREACHABLE, ended_at=None).exists() is is_held
    assert len(partner.gateway.calls) == 3

    partner.gateway.default = lambda call: call.forward()
    pass_time(partner.destination, minutes=15)
    poll_once(partner.destination)

    assert not Hold.objects.filter(ended_at=None).exists()
    assert FeedEvent.objects.filter(kind="export.RejectedByPartner").exists()


@pytest.mark.parametrize("s3_server", ["moto"], indirect=True)
@pytest.mark.parametrize("tests_uploads", [True, False])
def test_polls_hold_needs_an_upload_only_if_test_uploads_are_on(
    make_bucket_partner: MakePartner, *, tests_uploads: bool
) -> None:
    partner = make_bucket_partner(has_gateway=True, rejection_name="{name}.rej", test_writes_files=tests_uploads)
    partner.run()
    partner.gateway.default = lambda _call: make_error(403, "InvalidAccessKeyId")
    poll_once(partner.destination)
    partner.gateway.default = lambda call: call.forward()
    partner.gateway.inject("create", lambda _call: make_error(403, "AccessDenied"))

    poll_once(partner.destination)

    assert (Hold.objects.get(cause=HoldCause.UNREACHABLE).ended_at is None) is tests_uploads
