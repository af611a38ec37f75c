"""Settling many unknown outcomes with the partner's list: each is judged, decided once, and has its own answer."""

import time

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.actions import bulk_action
from exports.delivery.verdicts.evidence import Document
from exports.models import BulkAction, BulkActionItem, Destination, ExportAttemptEvent, ExportJob
from exports.states import EventKind, Status
from reconciliation import bulk_reconciliation
from reconciliation.partner_list import ListedFile, PartnerListError, read_partner_list
from tests.support import transitions
from tests.support.console.pages import fields_of, text_of
from tests.support.constants import ALIASES, CONTENT, SHA256
from tests.support.factories import BatchState, DestinationFactory, ExportBatchFactory, ExportFactory
from tests.support.queries import reload
from tests.support.routing import RoleClient, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LIST = "/admin/exports/exportjob/"
HASH = "ab" * 32
TICKET = {"reference": "ticket 7"}
WHY = {"reason": "the outage of Monday"}


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (b"a.csv\nother.csv\n", ListedFile()),
        (f"{HASH}  /in/a.csv\n".encode(), ListedFile(sha256=HASH)),
        (b"-rw-r--r-- 1 crm crm 120 Dec 21 10:00 a.csv\r\n", ListedFile(120)),
        (f"File;Size;SHA256\n/in/a.csv;1.200;{HASH.upper()}\n".encode(), ListedFile(1200, HASH)),
        ('"Name","Größe"\n"C:\\in\\a.csv","12"\n'.encode("latin-1"), ListedFile(12)),
        ("name\tbytes\na.csv\t7\n".encode("utf-16"), ListedFile(7)),
        (b"name,size\na.csv\n", ListedFile()),
        (b"\nPath, File-Name, Size (bytes)\n/in, a.csv, 0\n", ListedFile(0)),
        (b"a.csv\na.csv\n", ListedFile()),
    ],
)
def test_a_list_is_read_however_the_partner_wrote_it(content: bytes, expected: ListedFile) -> None:
    assert read_partner_list(content, ["a.csv", "b.csv"]) == {"a.csv": {expected}}


@pytest.mark.parametrize(
    ("start", "lines", "words"),
    [(b"", 100_001, "Cut it into several"), (b'name,"', 99_999, "a quotation mark left open")],
)
def test_a_list_that_cannot_be_read_is_refused_with_what_to_do(start: bytes, lines: int, words: str) -> None:
    with pytest.raises(PartnerListError, match=words):
        read_partner_list(start + b"a.csv\n" * lines, ["a.csv"])


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"name,size\na.csv,1.2 KB", "not a number of bytes"),
        (b"name,size\na.csv," + b"9" * 5_000, "not a number of bytes"),
        (b"name,size (KB)\na.csv,0", "size column was not recognized"),
        (b"name,checksum\na.csv,d41d8cd9", "not a SHA-256 hash"),
        (b"Fichier,Taille\na.csv,0", "may be its size"),
    ],
    ids=["unit", "too long", "unit in header", "other hash", "unknown headers"],
)
def test_list_value_that_cannot_be_compared_is_an_error(content: bytes, message: str) -> None:
    with pytest.raises(PartnerListError, match=message):
        read_partner_list(content, ["a.csv"])


def plan(browser: RoleClient, *jobs: ExportJob) -> str:
    return str(browser.post(f"{LIST}many/?kind=reconcile", {"job": [str(job.id) for job in jobs]})["Location"])


def answer(browser: RoleClient, path: str, lines: str) -> str:
    """Give the partner's list; return what the page then shows."""
    sent = browser.post(path, {"answer": "list", "lines": lines, **TICKET})
    assert (sent.status_code, sent["Location"]) == (302, path)
    return text_of(browser.get(path))


def work() -> None:
    while run_as("api", bulk_action.run_batch):
        pass


def line(job: ExportJob, size: int | None = None) -> str:
    return f"{job.expected_file_name},{size or job.expected_file_bytes},{bytes(job.expected_file_sha256 or b'').hex()}"


def outcomes(*jobs: ExportJob) -> list[str]:
    found = dict(BulkActionItem.objects.values_list("job_id", "outcome"))
    return [str(found[job.id]) for job in jobs]


def test_each_export_is_settled_as_the_partners_list_proves_and_the_others_on_a_persons_word(
    staff: RoleClient, approved_destination: Destination
) -> None:
    listed, named, missing, other = (
        ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(4)
    )
    path = plan(staff, listed, named, missing, other)
    lines = ["name,size,sha256", line(listed), f"{named.expected_file_name},,", line(other, size=9_999_999)]

    shown = answer(staff, path, "\n".join(lines))

    assert "Proved delivered: 1" in shown
    assert "Named by the partner, without proof of the content: 1" in shown
    assert "Not named by the partner: 1" in shown
    assert "Unclear: they stay as they are: 1" in shown
    assert "The partner's file has 9,999,999 bytes" in shown
    assert ExportAttemptEvent.objects.filter(kind=EventKind.RECONCILED).count() == 0
    assert staff.post(path, {**fields_of(staff.get(path)), **WHY, "named": "on"}).status_code == 302
    work()

    assert outcomes(listed, named, missing, other) == ["Completed", "Completed", "Skipped", "Skipped"]
    assert [reload(job).status for job in (listed, named, missing, other)] == [
        *[Status.COMPLETED] * 2,
        *[Status.OUTCOME_UNKNOWN] * 2,
    ]
    details = ExportAttemptEvent.objects.filter(kind=EventKind.RECONCILED).values_list("detail", "observed_by")
    assert all(by == "user:rita" and "ticket 7; the outage of Monday" in str(detail) for detail, by in details)
    assert "Recorded as delivered" in text_of(staff.get(path))


def test_empty_file_in_partner_list_cannot_be_recorded_as_delivered(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = plan(staff, job)

    assert "has 0 bytes" in answer(staff, path, f"File Name,File Size\n{job.expected_file_name},0")
    assert staff.post(path, {**WHY, "named": "on"}).status_code == 400


def test_one_list_cannot_reconcile_two_partners(staff: RoleClient, approved_destination: Destination) -> None:
    destinations = [
        DestinationFactory.create(
            approved=True, tenant=approved_destination.tenant, terms={"user": user, "file_name": "people.csv"}
        )
        for user in ("one", "two")
    ]
    jobs = [ExportFactory.create(destination=each, unknown=True) for each in destinations]
    data = {"answer": "list", "lines": f"name,size,sha256\n{line(jobs[0])}", **TICKET}

    assert "Select the exports of one partner" in text_of(staff.post(plan(staff, *jobs), data, follow=True))
    assert not BulkActionItem.objects.exclude(proposal={}).exists()


def test_list_with_reused_name_proves_only_identified_delivery(
    staff: RoleClient, approved_destination: Destination
) -> None:
    approved_destination = DestinationFactory.create(
        approved=True, tenant=approved_destination.tenant, terms={"file_name": "people.csv"}
    )
    twins = [ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(2)]
    distinct = ExportFactory.create(destination=approved_destination, delivering=True, sha256=bytes(32))
    transitions.append_evidence(distinct, transitions.about_to_publish(distinct))
    path = plan(staff, *twins, transitions.finish(distinct, Status.OUTCOME_UNKNOWN))

    answer(staff, path, f"name,size,sha256\n{line(twins[0])}\n{line(distinct)}")
    staff.post(path, {**WHY, "named": "on"})
    work()

    assert outcomes(*twins, distinct) == ["Skipped", "Skipped", "Completed"]


def test_a_partner_that_received_none_leaves_all_as_not_delivered(
    staff: RoleClient, approved_destination: Destination
) -> None:
    jobs = [ExportFactory.create(destination=approved_destination, unknown=True) for _ in range(2)]
    path = plan(staff, *jobs)
    staff.post(path, {"answer": "none", **TICKET})

    refused = staff.post(path, WHY)
    assert (refused.status_code, "This would reconcile no export." in text_of(refused)) == (400, True)
    staff.post(path, {**WHY, "missing": "on"})
    work()

    assert outcomes(*jobs) == ["Failed", "Failed"]


def test_an_export_that_changed_meanwhile_is_left_alone_and_named(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = plan(staff, job)
    answer(staff, path, f"name,size,sha256\n{line(job)}")
    transitions.append_evidence(job, Document(reference="x", observed_by="user:ann", observed_at=job.created_at))
    staff.post(path, WHY)
    work()
    assert outcomes(job) == ["ChangedMeanwhile"]
    assert reload(job).status == Status.OUTCOME_UNKNOWN


@pytest.mark.parametrize("point", ["user_evidence.after", "decision.after", "bulk.item.after"])
def test_a_worker_that_is_lost_in_between_changes_nothing_about_the_result(
    staff: RoleClient, approved_destination: Destination, monkeypatch: pytest.MonkeyPatch, point: str
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    path = plan(staff, job)
    answer(staff, path, f"name,size,sha256\n{line(job)}")
    staff.post(path, WHY)

    def die(reached: str) -> None:
        if reached == point:
            raise KeyboardInterrupt

    for module in ("exports.actions.bulk_action", "reconciliation.actions"):
        monkeypatch.setattr(f"{module}.failpoint", die)
    with pytest.raises(KeyboardInterrupt):
        work()
    monkeypatch.undo()
    BulkAction.objects.update(lease_expires_at="2020-01-01T00:00Z")
    work()

    assert outcomes(job) == ["Completed"]
    events = ExportAttemptEvent.objects.filter(job_id=job.id, observed_by="user:rita").values_list("kind", flat=True)
    assert sorted(events) == [EventKind.DELIVERY_EVIDENCE, EventKind.RECONCILED]


@pytest.mark.parametrize("count", [50, pytest.param(5_000, marks=pytest.mark.soak)])
def test_five_thousand_are_settled_within_a_minute_by_a_list_of_a_hundred_thousand_lines(
    staff: RoleClient, approved_destination: Destination, count: int
) -> None:
    names = [
        name
        for _, name in ExportBatchFactory.create(
            destination=approved_destination, state=BatchState.ABOUT_TO_PUBLISH, count=count
        )
    ]
    ExportJob.objects.update(status=Status.OUTCOME_UNKNOWN, lease_expires_at=None)
    path = str(staff.post(f"{LIST}many/?kind=reconcile&matching=yes", {"status": "OutcomeUnknown"})["Location"])
    size, sha256 = len(CONTENT), SHA256.hex()
    others = [f"Müller-{number}.csv;1;" for number in range(99_999 - count)]
    lines = ["Name;Größe;SHA256", *others, *(f"{name};{size};{sha256}" for name in names)]
    file = SimpleUploadedFile("list.csv", "\n".join(lines).encode("latin-1"))

    began = time.monotonic()
    assert staff.post(path, {"answer": "list", "file": file, **TICKET}).status_code == 302
    assert f"Proved delivered: {count}" in text_of(staff.get(path))
    staff.post(path, WHY)
    work()
    seconds = time.monotonic() - began

    assert ExportJob.objects.filter(status=Status.COMPLETED).count() == count
    assert seconds < 60, seconds


def test_somebody_elses_list_and_one_too_long_to_paste_decide_nothing(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job, foreign = (
        ExportFactory.create(destination=approved_destination, unknown=True),
        ExportFactory.create(unknown=True),
    )
    path = plan(staff, job)
    for lines, words in (
        (str(foreign.expected_file_name), "The list names none of these exports. Is it the right partner's?"),
        (f"{job.expected_file_name}\n" * 100_000, "Upload a long list as a file."),
    ):
        refused = staff.post(path, {"answer": "list", "lines": lines, **TICKET})
        assert (refused.status_code, words in text_of(refused)) == (400, True)
    assert not BulkActionItem.objects.exclude(proposal={}).exists()


def test_settling_many_is_for_reconciliation_staff_alone(
    operator: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    sent = operator.post(f"{LIST}many/?kind=reconcile", {"job": [str(job.id)]})
    assert (sent.status_code, BulkAction.objects.count()) == (403, 0)


def test_the_groups_that_are_settled_have_a_status() -> None:
    assert set(bulk_reconciliation.STATUS_OF) == set(bulk_reconciliation.Group) - {bulk_reconciliation.Group.UNCLEAR}
