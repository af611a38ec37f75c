"""What a contract can ask of a bucket. No test here injects a fault, so all of them can run against your own."""

import hashlib
import json
import os
from contextlib import closing
from datetime import timedelta

import pytest
from django.utils import timezone

from exports.choices import HoldCause
from exports.contacts.store import save_contacts
from exports.delivery.evidence import Acknowledged, Binding
from exports.errors import PartnerUnavailableError
from exports.models import ExportJob, Hold
from exports.queries.delivery_case import load_evidence
from exports.states import FailureReason, Status
from exports.transports.remote.transport import get_remote_class
from exports.transports.s3 import publishing, session
from tests.support.privacy import process_requests, suppress
from tests.support.queries import get_file_hash
from tests.support.recovery import recover
from tests.support.roles import role, run_as
from tests.support.s3.partner import FILE, MakePartner
from tests.support.worker import armed

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]


def list_responses(job: ExportJob) -> list[tuple[Binding, bool]]:
    return [(each.binding, each.accepted) for each in load_evidence(job) if isinstance(each, Acknowledged)]


@pytest.mark.soak_except("moto-False", "minio-True")
@pytest.mark.parametrize("is_write_only", [False, True])
def test_file_arrives_with_its_control_files(make_bucket_partner: MakePartner, *, is_write_only: bool) -> None:
    controls = [{"suffix": ".sha256", "content": "checksum"}, {"suffix": ".done"}]
    partner = make_bucket_partner(file_name="c_{nnn}.csv", control_files=controls, is_write_only=is_write_only)

    job = partner.run()

    checksum = f"{hashlib.sha256(FILE).hexdigest()}  c_001.csv\n".encode()
    assert partner.read_files() == {"c_001.csv": FILE, "c_001.csv.sha256": checksum, "c_001.csv.done": b""}
    assert (job.status, partner.list_upload_sizes()) == (Status.COMPLETED, [])


@pytest.mark.soak_except("moto")
def test_large_file_arrives_in_several_parts(make_bucket_partner: MakePartner, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(publishing, "MIN_PART_BYTES", 5 * 1024 * 1024)
    constants = [{"format": "constant", "header": f"c{each}", "value": f"{each}" * 200} for each in range(10)]
    partner = make_bucket_partner(columns=["external_id", *constants], header=False, file_name="c_{n}.csv")
    save_contacts(partner.destination.tenant_id, {f"id{number}": {} for number in range(5_500)})

    job = partner.run()

    rest = "".join(f",{each['value']}" for each in constants)
    expected = {f"{name}{rest}".encode() for name in ("ann", "bob", *(f"id{number}" for number in range(5_500)))}
    content = partner.read_files()["c_1.csv"]
    assert (set(content.splitlines()), hashlib.sha256(content).hexdigest()) == (expected, get_file_hash(job))
    etag = partner.client.head_object(Bucket=partner.bucket, Key=f"{partner.prefix}/c_1.csv")["ETag"]
    assert etag.endswith('-3"')


@pytest.mark.soak_except("moto")
def test_taken_name_is_left_alone(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner()
    taken, free = partner.create_export(), partner.create_export()
    partner.put(f"contacts-{taken.delivery_key}.csv", b"theirs")
    partner.put(f"contacts-{free.delivery_key}.csv.old", b"only its start is the same")

    assert partner.run(taken).failure_reason == FailureReason.FINAL_NAME_OCCUPIED
    assert partner.run(free).status == Status.COMPLETED
    assert (partner.read_files()[f"contacts-{taken.delivery_key}.csv"], partner.list_upload_sizes()) == (b"theirs", [])


@pytest.mark.soak_except("moto-False", "minio-True")
@pytest.mark.parametrize("is_write_only", [False, True])
def test_foreign_object_of_the_same_size_is_neither_overwritten_nor_proof(
    make_bucket_partner: MakePartner, *, is_write_only: bool
) -> None:
    partner = make_bucket_partner(file_name="c_{n}.csv", is_write_only=is_write_only)
    foreign = FILE.upper()

    with armed("delivery.after_intent", lambda: partner.put("c_1.csv", foreign)):
        job = partner.run()

    assert (job.status, partner.read_files()) == (Status.OUTCOME_UNKNOWN, {"c_1.csv": foreign})


@pytest.mark.soak_except("moto")
def test_reusable_name_waits_until_the_partner_has_collected(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(file_name="contacts.csv")
    partner.run()
    waiting = partner.run()
    assert Hold.objects.get(job_id=waiting.id, ended_at=None).cause == HoldCause.UNCOLLECTED
    recover()

    partner.collect()
    partner.poll()

    assert (partner.run(waiting).status, partner.read_files()) == (Status.COMPLETED, {"contacts.csv": FILE})


def test_file_is_overwritten_by_agreement(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(file_name="contacts.csv", if_name_taken="overwrite", overwrite_agreement="Pia")
    partner.put("contacts.csv", b"old")

    changed, identical = partner.run(), partner.run()

    assert ({changed.status, identical.status}, partner.read_files()) == ({Status.COMPLETED}, {"contacts.csv": FILE})


def test_deltas_arrive_in_order(make_bucket_partner: MakePartner) -> None:
    marker = {"value": "added/changed/removed", "header": "STATUS", "format": "change"}
    terms = {"only_changes": True, "key_column": "external_id", "columns": ["external_id", marker]}
    partner = make_bucket_partner(file_name="d_{n}.csv", is_write_only=True, **terms)
    partner.run()
    save_contacts(partner.destination.tenant_id, {"cy": {}})

    partner.run()

    assert partner.read_files() == {
        "d_1.csv": b"external_id,STATUS\nann,added\nbob,added\n",
        "d_2.csv": b"external_id,STATUS\ncy,added\n",
    }


@pytest.mark.soak_except("moto")
def test_poll_reads_new_responses_but_not_a_stale_one(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(file_name="c_{n}.csv", acknowledgment_name="done/{name}", rejection_name="{name}.bad")
    partner.put("done/c_3.csv", b"left over")
    partner.put("done/c_4.csv", b"left over")
    jobs = [partner.run() for _ in range(4)]
    partner.put("done/c_1.csv", b"")
    partner.put("c_2.csv.bad", b"wrong columns")
    partner.put("done/c_4.csv", get_file_hash(jobs[3]).encode())

    partner.poll()

    assert list(map(list_responses, jobs)) == [
        [(Binding.ATTEMPT, True)],
        [(Binding.ATTEMPT, False)],
        [],
        [(Binding.ATTEMPT, True)],
    ]


def test_privacy_notice_is_put_once(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(is_write_only=True)
    partner.change_contract(notices_to=f"/{partner.prefix}/privacy")
    partner.run()
    partner.collect()
    suppress(partner.destination.tenant, external_id="ann")

    process_requests()

    ((name, content),) = partner.read_files().items()
    assert json.loads(content)["data"]["identifiers"] == [{"external_id": "ann"}]
    with role("acknowledger"), partner.transport.open_notice_folder() as put:
        put(name.removeprefix("privacy/"), b"repeated")
    assert partner.read_files() == {name: content}


def test_scan_of_a_write_only_bucket_is_incomplete(make_bucket_partner: MakePartner) -> None:
    partner = make_bucket_partner(is_write_only=True)

    assert "write-only" in run_as("acknowledger", partner.transport.scan, [])[1]


@pytest.mark.soak_except("moto-False", "minio-True")
@pytest.mark.parametrize("is_write_only", [False, True])
def test_connection_test_passes_and_leaves_nothing(make_bucket_partner: MakePartner, *, is_write_only: bool) -> None:
    partner = make_bucket_partner(is_write_only=is_write_only)

    report = run_as("acknowledger", partner.transport.test_connection, lambda _: None)

    assert (report.problem, report.refuses_taken_names) == ("", True)
    # moto answers a part of an aborted upload with an internal error.
    assert [step.name for step in report.steps if not step.passed] == ["abort"] * (partner.server.name == "moto")
    assert (partner.read_files(), partner.list_upload_sizes()) == ({}, [])


def test_folder_is_listed_and_streamed(make_bucket_partner: MakePartner, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "READ_BYTES", 1_000)
    partner = make_bucket_partner()
    content = os.urandom(2_500)
    for name, each in {"märz+april.csv": content, "empty.csv": b"", "archive/old.csv": b"old"}.items():
        partner.put(name, each)
    terms = partner.transport.contract.connection

    with closing(get_remote_class("s3").open_folder(terms, partner.key, partner.destination.tenant_id)) as folder:
        files = folder.list_files()
        assert [(each.name, each.size) for each in files] == [("empty.csv", 0), ("märz+april.csv", 2_500)]
        assert all(each.modified_at and abs(timezone.now() - each.modified_at) < timedelta(hours=1) for each in files)
        assert (b"".join(folder.stream("märz+april.csv")), list(folder.stream("empty.csv"))) == (content, [])
        blocks = folder.stream("märz+april.csv")
        next(blocks)
        partner.put("märz+april.csv", content[::-1])
        with pytest.raises(PartnerUnavailableError, match="PreconditionFailed"):
            next(blocks)
