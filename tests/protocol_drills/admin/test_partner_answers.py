"""Tests for entering a partner's answer on the pages that reconcile and correct an outcome."""

from hashlib import sha256
from typing import Any

import pytest
from django.urls import reverse

from config.dev.partner import PartnerAccount
from exports.actions.create_export import Created
from exports.delivery.evidence import AccessRevoked, Document, PartnerStatement
from exports.models import Contact, Destination, ExportJob, PrivacyRequest, Tenant
from exports.queries.delivery_case import load_evidence
from exports.states import FailureReason, Status
from tests.support import decisions
from tests.support import valid_histories as histories
from tests.support.console.pages import (
    EXPORTS,
    fields_of,
    get_choices,
    list_export_ids,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.constants import CONTENT, SHA256
from tests.support.factories import ContactFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.obedient_users.screen import Screen
from tests.support.privacy import collect_notices, deliver, deliver_unknown, expire_retention_period, suppress
from tests.support.queries import reload
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ATTENTION = "/admin/attention/"
RIGHT = {"statement": "received", "size": str(len(CONTENT)), "sha256": SHA256.hex(), "evidence_ref": "Ticket 4711"}
DENIAL = {"statement": "missing", "size": "", "sha256": "", "evidence_ref": "Ticket 4712"}
UNPROVED = "Our own records cannot confirm this."


def get_url(job: ExportJob, page: str = "reconcile") -> str:
    return f"{EXPORTS}{job.id}/{page}/"


def list_answers(job: ExportJob) -> list[Any]:
    return [record for record in load_evidence(job) if getattr(record, "observed_by", "") == "user:rita"]


@pytest.fixture
def unknown(approved_destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=approved_destination, unknown=True)


@pytest.fixture
def recipient(partner: PartnerAccount, tenant: Tenant) -> Recipient:
    ContactFactory.create(tenant=tenant, external_id="ann", email="ann@example.org")
    terms = {"keep_days": 30, "columns": ["email"], "notices_to": "/privacy"}
    return RecipientFactory.create(account=partner, tenant=tenant, terms=terms)


def test_matching_answer_and_decision_take_one_submission(staff: RoleClient, unknown: ExportJob) -> None:
    path = f"/in/{unknown.expected_file_name}"

    submit_form(staff, get_url(unknown), **RIGHT, name=path)

    shown = text_of(staff.get(get_url(unknown, "change")))
    grounds = f"{unknown.destination.name} says that it arrived (“Ticket 4711”, recorded by rita)."
    assert f"Marked as delivered {grounds}" in shown
    assert UNPROVED not in shown
    assert [(answer.name, answer.reference) for answer in list_answers(unknown)] == [
        (unknown.expected_file_name, "Ticket 4711")
    ]


@pytest.mark.soak_except("name-a.csv-ours c")
@pytest.mark.parametrize(
    ("field", "theirs", "ours"),
    [("size", "40,000", f"ours has {len(CONTENT):,}"), ("sha256", "5" * 64, SHA256.hex()), ("name", "a.csv", "ours c")],
)
def test_differing_answer_counts_against_delivery_until_a_right_one_follows(
    staff: RoleClient, unknown: ExportJob, field: str, theirs: str, ours: str
) -> None:
    # Without the script, the button still says "Mark as delivered" when it is first pressed.
    refused = submit_form(staff, get_url(unknown), **RIGHT | {field: theirs})
    assert (refused.status_code, list_answers(unknown)) == (400, [])
    staff.post(get_url(unknown), fields_of(refused))

    page = staff.get(get_url(unknown))
    assert "This is not the file that we sent." in text_of(page)
    assert "For delivery None Against delivery The partner described another file" in text_of(page)
    assert reload(unknown).status == Status.OUTCOME_UNKNOWN
    for name in ("reconcile", "change", "receipt"):
        shown = text_of(staff.get(get_url(unknown, name)))
        assert (theirs in shown, ours in shown) == (True, True), name

    updated = submit_form(staff, get_url(unknown), **RIGHT, name="", preview="yes")  # as the page's script does
    staff.post(get_url(unknown), fields_of(updated))
    assert (reload(unknown).status, len(list_answers(unknown))) == (Status.COMPLETED, 2)


def test_outcome_is_not_recorded_before_the_user_has_seen_a_difference(staff: RoleClient, unknown: ExportJob) -> None:
    refused = submit_form(
        staff, get_url(unknown), **RIGHT | {"size": "1"}, resolution="Completed", reason="They say so"
    )

    assert reload(unknown).status == Status.OUTCOME_UNKNOWN
    assert "Their file differs from ours. Read the comparison before you decide." in text_of(refused)
    assert "received:" not in fields_of(refused)["named_outcomes"], "The main button must not decide it."
    informed = fields_of(refused) | {"resolution": "Completed"}
    assert staff.post(get_url(unknown), informed | {"reason": ""}).status_code == 400
    staff.post(get_url(unknown), informed)
    assert reload(unknown).status == Status.COMPLETED
    assert UNPROVED in text_of(staff.get(get_url(unknown, "change")))


def test_preview_and_unusable_answers_save_nothing(staff: RoleClient, unknown: ExportJob) -> None:
    for values, message in (
        (RIGHT | {"preview": "yes"}, "With this answer, our records prove that it arrived."),
        (RIGHT | {"size": "79.6 KB"}, "Enter the exact number of bytes"),
        (RIGHT | {"evidence_ref": ""}, "Say who told you, or where this is written down."),
        (RIGHT | {"statement": "missing"}, "or clear the name, size and SHA-256"),
        ({}, "Select what they said."),
    ):
        assert message in text_of(submit_form(staff, get_url(unknown), **values))
    assert (list_answers(unknown), reload(unknown).status) == ([], Status.OUTCOME_UNKNOWN)


def test_denial_after_a_crash_decides_without_a_reason_only_once_access_is_revoked(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = histories.unknown_by_recovery(approved_destination)
    assert get_choices(staff.get(get_url(job)), "statement") == ["received", "missing", "unsure"]
    assert "Say why the file can no longer arrive." in text_of(submit_form(staff, get_url(job), **DENIAL))

    for values, status in (
        (DENIAL | {"statement": "unsure"}, Status.OUTCOME_UNKNOWN),
        (DENIAL | {"save": "yes"}, Status.OUTCOME_UNKNOWN),
        ({"is_revoked": "on"}, Status.FAILED),
    ):
        submit_form(staff, get_url(job), **values)
        assert reload(job).status == status
    assert list(map(type, list_answers(job))) == [Document, PartnerStatement, AccessRevoked]
    assert UNPROVED in text_of(staff.get(get_url(job, "change")))


@pytest.mark.soak_except("*delivered.")
@pytest.mark.parametrize(
    ("state", "page", "advice"),
    [
        ("unknown", "reconcile", "never received it We mark it as not delivered."),
        ("reconciled_to_failed", "correct", "never received it We save the answer."),
        ("completed_without_proof", "correct", "ask them to look there too"),
    ],
)
def test_denial_is_not_answered_with_how_to_prove_delivery(
    staff: RoleClient, approved_destination: Destination, state: str, page: str, advice: str
) -> None:
    job = ExportFactory.create(destination=approved_destination, **{state: True})
    url = get_url(job, page)

    shown = Screen(url, submit_form(staff, url, **DENIAL, preview="yes")).text

    assert advice in shown
    assert "must confirm" not in shown


def test_correction_needs_a_checksum_if_a_restore_may_have_lost_a_replacement(
    staff: RoleClient, unknown: ExportJob
) -> None:
    decisions.reconcile(unknown, Status.FAILED)
    rewind_database()
    url = get_url(unknown, "correct")
    answer = RIGHT | {"name": str(unknown.expected_file_name), "named_outcomes": f"received:{Status.COMPLETED}"}

    assert submit_form(staff, url, **answer | {"sha256": ""}).status_code == 400
    assert submit_form(staff, url, **answer).status_code == 302
    assert reload(unknown).status == Status.COMPLETED


def test_name_is_not_asked_for_again(staff: RoleClient, unknown: ExportJob) -> None:
    ExportFactory.create(destination=unknown.destination, completed=True)
    answer = RIGHT | {"name": str(unknown.expected_file_name), "sha256": ""}

    shown = text_of(submit_form(staff, get_url(unknown), **answer, preview="yes"))

    assert "Its size alone is not enough." in shown
    assert "confirm the file's name" not in shown


def test_file_that_the_partner_finds_after_denying_it_is_corrected_by_a_colleague(
    staff: RoleClient, unknown: ExportJob
) -> None:
    submit_form(staff, get_url(unknown), **DENIAL)
    offers = staff.get(get_url(unknown, "change")).content.decode()
    assert (get_url(unknown, "answer") in offers, get_url(unknown, "correct") in offers) == (True, False)

    submit_form(staff, get_url(unknown, "answer"), **RIGHT)
    submit_form(sign_in_as("Reconciliation staff", unknown.tenant), get_url(unknown, "correct"))

    assert reload(unknown).status == Status.COMPLETED


def test_answer_is_saved_although_a_colleague_has_corrected_the_record_meanwhile(
    staff: RoleClient, unknown: ExportJob
) -> None:
    submit_form(staff, get_url(unknown), **DENIAL)
    old_tab = fields_of(staff.get(get_url(unknown, "answer")))
    histories.correct(reload(unknown), Status.COMPLETED)

    staff.post(get_url(unknown, "answer"), old_tab | RIGHT)

    assert [answer.received for answer in list_answers(unknown)] == [False, True]


@pytest.mark.soak_except("completed-right0")
@pytest.mark.parametrize(("state", "right"), [("completed", RIGHT), ("reconciled_to_failed", DENIAL)])
def test_right_answer_ends_the_dispute_that_a_mistyped_one_began(
    staff: RoleClient, approved_destination: Destination, state: str, right: dict[str, str]
) -> None:
    job = ExportFactory.create(destination=approved_destination, **{state: True})
    for values, is_disputed in ((RIGHT | {"size": "1"}, True), (right, False)):
        submit_form(staff, get_url(job, "correct"), **values, save="yes")
        assert bool(list_export_ids(staff, ATTENTION)) is (is_disputed or job.status == Status.FAILED)
        assert ("Disputed" in text_of(staff.get(get_url(job, "change")))) is is_disputed


@pytest.mark.usefixtures("check_invariants")
def test_correction_against_proof_takes_a_tick_and_the_partner_still_gets_notices(
    staff: RoleClient, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = deliver(recipient, local_worker)
    url = get_url(job, "correct")
    submit_form(staff, url, **DENIAL)
    decision = {"resolution": Status.FAILED, "reason": "They lost it"}

    refused = submit_form(staff, url, **decision)

    assert reload(job).status == Status.COMPLETED
    assert "the record is right, and the file needs to be sent again" in text_of(refused)
    assert "We mark it as not delivered, which cannot be undone." in text_of(refused)
    assert "they got none of this file, or only a part" in text_of(refused), "half a file needs this tick too"
    assert Screen(url, refused).main_button.label == "Save the answer"
    staff.post(url, fields_of(refused) | decision | {"against_proof": "on"})
    assert reload(job).status == Status.FAILED

    suppress(recipient.tenant, external_id="ann")
    assert [notice["files"] for notice in collect_notices(recipient)] == [[job.expected_file_name]]
    officer = sign_in_as("Privacy officers", recipient.tenant)
    assert "May have the file" in text_of(
        officer.get(reverse("admin:exports_contact_change", args=[Contact.objects.get().id]))
    )


@pytest.mark.soak_except("True")
@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("is_objection_first", [True, False])
def test_partner_that_reports_a_failed_file_gets_notices_without_a_correction(
    staff: RoleClient, recipient: Recipient, local_worker: LocalWorker, *, is_objection_first: bool
) -> None:
    job = deliver_unknown(recipient, local_worker)
    decisions.reconcile(job, Status.FAILED)
    if is_objection_first:
        suppress(recipient.tenant, external_id="ann")
        assert collect_notices(recipient) == []
        PrivacyRequest.objects.update(process_at=None)  # as after COMMIT_MARGIN

    checksum = sha256(recipient.file_path(job).read_bytes()).hexdigest()
    submit_form(staff, get_url(job, "correct"), **RIGHT | {"size": "", "sha256": checksum}, save="yes")
    if not is_objection_first:
        # The second run would delete the disclosure if the first had blanked the answer.
        expire_retention_period()
        expire_retention_period()
        suppress(recipient.tenant, external_id="ann")

    assert reload(job).status == Status.FAILED
    assert [notice["files"] for notice in collect_notices(recipient)] == [[job.expected_file_name]]


@pytest.mark.usefixtures("check_invariants")
def test_proof_against_a_used_correction_is_shown_and_can_be_dismissed(
    staff: RoleClient, operator: RoleClient, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = deliver(recipient, local_worker)
    decisions.correct(job)
    created = decisions.request_replacement(reload(job))
    assert isinstance(created, Created)
    local_worker.run(created.job)
    assert reload(created.job).failure_reason == FailureReason.ORIGINAL_DELIVERED

    page, receipt = (text_of(staff.get(get_url(job, name))) for name in ("change", "receipt"))
    for shown in (page, receipt):
        assert "rudi marked it as not delivered" in shown
        assert "But later: A replacement found" in shown
        assert "correction is final" in shown
    assert "(reference: ticket 7, not proved by the records)" in receipt
    for url in (get_url(job, "change"), get_url(created.job, "change"), ATTENTION):
        assert get_url(job, "correct") not in staff.get(url).content.decode()
    for listed in (job, created.job):
        submit_form(operator, get_url(listed, "dismiss"), reason="The partner has the file")
    assert list_export_ids(staff, ATTENTION) == []


@pytest.mark.usefixtures("check_invariants")
def test_retention_does_not_revive_a_withdrawn_answer(
    staff: RoleClient, recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = deliver_unknown(recipient, local_worker)
    decisions.reconcile(job, Status.FAILED)
    for answer in (RIGHT, DENIAL):
        submit_form(staff, get_url(job, "correct"), **answer, save="yes")

    expire_retention_period()

    assert [answer.received for answer in list_answers(job)] == [True, False]
    assert "Disputed" not in text_of(staff.get(get_url(job, "change")))
