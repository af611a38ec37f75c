"""Sending an export again: what the named person is asked, and what they read when it cannot be (I8)."""

from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone

from exports.delivery.verdicts.evidence import encode
from exports.models import Destination, ExportJob, OverwriteAgreement, Tenant
from exports.states import FailureReason, Status
from tests.support import decisions, transitions
from tests.support.console.pages import fields_of, fill, offered, one_of, text_of
from tests.support.constants import ALIASES
from tests.support.database.sessions import session
from tests.support.factories import ExportFactory, TenantFactory
from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ANSWERS = {
    "reason": "the partner lost it",
    "may_still_upload": "no",
    "may_still_upload_source": "its access was revoked, ticket 7",
    "was_tried": "yes",
    "was_tried_source": "ticket 8",
    "deduplicates": "yes",
    "deduplicates_source": "contract, section 4",
}
"""Nothing in them speaks against sending again."""
AGREEMENT = {
    "ref": "letter 12",
    "agreed_by": "Pia, head of imports",
    "agreed_at": "2020-01-31T10:00",
    "under_contract": "framework 3, section 9",
}


@pytest.fixture
def approver(tenant: Tenant) -> RoleClient:
    return one_of("Export replacement approvers", tenant, username="ruth")


@pytest.fixture
def failed(destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=destination, failed=True)


def page_of(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/replace/"


def replacements_of(job: ExportJob) -> list[ExportJob]:
    return list(ExportJob.objects.filter(replaces_job_id=job.id).order_by("created_at"))


def test_unsent_export_is_replaced_once_with_only_a_reason(approver: RoleClient, failed: ExportJob) -> None:
    page = approver.get(page_of(failed))
    assert [field.name for field in page.context["form"].visible_fields()] == ["reason"]

    responses = [approver.post(page_of(failed), fields_of(page) | {"reason": "disk fixed"}) for _ in range(2)]

    (made,) = replacements_of(failed)
    assert {response["Location"] for response in responses} == {f"/admin/exports/exportjob/{made.id}/change/"}
    assert (made.created_by, made.delivery_key, made.status) == ("user:ruth", failed.delivery_key, Status.QUEUED)
    assert made.overwrite_agreement_ref is None
    assert made.replacement_reason == "disk fixed\nThe records prove that nothing was sent."
    assert "This export already has a replacement." in text_of(approver.get(page_of(failed)))


@pytest.mark.parametrize("later", ["statement", "blanked"])
def test_later_evidence_withdraws_the_proof(approver: RoleClient, destination: Destination, later: str) -> None:
    attempt = transitions.finish(
        ExportFactory.create(destination=destination, delivering=True),
        Status.FAILED,
        FailureReason.NOT_DELIVERED,
        evidence=[],
    )
    page = approver.get(page_of(attempt))
    assert "No duplicate possible" in text_of(page)
    transitions.append_evidence(attempt, encode(decisions.proof(attempt)) if later == "statement" else "")

    response = approver.post(page_of(attempt), fields_of(page) | {"reason": "disk fixed"})

    assert response.status_code == 400
    assert "Risk of a duplicate" in text_of(response)
    assert replacements_of(attempt) == []


def test_questions_that_the_records_answer_are_not_asked(approver: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, publish_timed_out=True)
    decisions.reconcile(job, Status.FAILED)

    response = fill(approver, page_of(job), reason="lost", deduplicates="yes", deduplicates_source="section 4")

    assert response.status_code == 302
    reason = str(replacements_of(job)[0].replacement_reason)
    assert "may still upload: no (Its worker recorded the end of the attempt.)" in reason
    assert "reconciliation was tried: yes (Reconciled by" in reason


@pytest.fixture
def doubtful(failed: ExportJob) -> ExportJob:
    """Return an unsent original whose first replacement was published, and recorded as failed without proof."""
    attempt = ExportFactory.create(original=failed, delivering=True)
    transitions.append_evidence(attempt, transitions.about_to_publish(attempt))
    decisions.reconcile(transitions.finish(attempt, Status.OUTCOME_UNKNOWN, evidence=[]), Status.FAILED)
    return failed


@pytest.mark.parametrize("missing", ANSWERS)
def test_every_question_and_every_source_is_required(approver: RoleClient, doubtful: ExportJob, missing: str) -> None:
    answer = fill(approver, page_of(doubtful), **{**ANSWERS, missing: ""})

    assert answer.status_code == 400
    anchor = f"id_{missing}_0" if ANSWERS[missing] in {"yes", "no"} else f"id_{missing}"
    assert f'href="#{anchor}"' in answer.content.decode()
    assert f'id="{anchor}"' in answer.content.decode()


@pytest.mark.parametrize(
    ("question", "against"), [("may_still_upload", "yes"), ("was_tried", "no"), ("deduplicates", "no")]
)
def test_an_answer_that_speaks_against_it_needs_a_reason(
    approver: RoleClient, doubtful: ExportJob, question: str, against: str
) -> None:
    answer = fill(approver, page_of(doubtful), **{**ANSWERS, question: against})
    assert answer.status_code == 400
    assert "Explain why that risk is acceptable." in text_of(answer)
    assert 'href="#id_why_nevertheless"' in answer.content.decode()

    fill(approver, page_of(doubtful), **{**ANSWERS, question: against, "why_nevertheless": "nobody can settle it"})

    _first, made = replacements_of(doubtful)
    assert all(ANSWERS[name] in str(made.replacement_reason) for name in ANSWERS if name.endswith("source"))
    assert "nobody can settle it" in str(made.replacement_reason)


def test_an_unknown_outcome_that_nobody_settled_needs_a_reason_too(
    approver: RoleClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, publish_timed_out=True)

    assert "(optional)" not in text_of(approver.get(page_of(job)))
    assert "Fill in “Why is the risk of a duplicate acceptable?”." in text_of(fill(approver, page_of(job), **ANSWERS))
    assert fill(approver, page_of(job), **ANSWERS, why_nevertheless="no answer").status_code == 302


def test_whoever_comes_second_is_led_to_the_export_that_sends_it_again(
    approver: RoleClient, failed: ExportJob, tenant: Tenant
) -> None:
    other = one_of("Export replacement approvers", tenant)
    opened = other.get(page_of(failed))
    fill(approver, page_of(failed), **ANSWERS)
    (live,) = replacements_of(failed)

    answer = other.post(page_of(failed), fields_of(opened) | ANSWERS)

    assert answer.status_code == 409
    assert "This export already has a replacement." in text_of(answer)
    assert f"/admin/exports/exportjob/{live.id}/change/" in answer.content.decode()
    assert f"/admin/exports/exportjob/{live.id}/cancel/" not in answer.content.decode()
    assert replacements_of(failed) == [live]


def test_a_delivered_export_is_not_sent_again(
    approver: RoleClient, destination: Destination, failed: ExportJob
) -> None:
    ended, form = (
        ExportFactory.create(destination=destination, completed=True),
        fields_of(approver.get(page_of(failed))),
    )
    assert "This export cannot be replaced." in text_of(approver.get(page_of(ended)))

    answer = approver.post(page_of(ended), {**form, **ANSWERS})

    assert answer.status_code == 409
    assert "The original export: Delivered." in text_of(answer)
    assert replacements_of(ended) == []


def test_sending_a_replacement_again_repeats_its_original(approver: RoleClient, failed: ExportJob) -> None:
    fill(approver, page_of(failed), **ANSWERS)
    (first,) = replacements_of(failed)
    ExportJob.objects.db_manager("worker").reject(job_id=first.id, checked_version=1, reasons=("no",))
    page = approver.get(page_of(first))

    answer = approver.post(page_of(first), {**fields_of(page), **ANSWERS})

    assert answer.status_code == 302
    assert len(replacements_of(failed)) == 2


def test_an_agreement_to_replace_a_file_is_recorded_once_and_then_named(
    approver: RoleClient, failed: ExportJob, tenant: Tenant
) -> None:
    back = fill(approver, f"{page_of(failed)}agreement/", **AGREEMENT)
    approver.post(f"{page_of(failed)}agreement/", {**AGREEMENT})

    agreement = OverwriteAgreement.objects.get()
    assert (agreement.tenant_id, agreement.destination_id) == (tenant.id, failed.destination_id)
    assert (agreement.ref, agreement.agreed_by, agreement.recorded_by) == (
        "letter 12",
        AGREEMENT["agreed_by"],
        "user:ruth",
    )
    opened = approver.get(back["Location"])
    assert fields_of(opened)["agreement"] == "letter 12"
    approver.post(page_of(failed), fields_of(opened) | ANSWERS)
    assert replacements_of(failed)[0].overwrite_agreement_ref == "letter 12"


def an_agreement(job: ExportJob, ref: str, **changes: Any) -> None:
    values = {"tenant_id": job.tenant_id, "destination_id": job.destination_id, **changes}
    OverwriteAgreement.objects.create(
        ref=ref, agreed_by="Pia", agreed_at=timezone.now(), under_contract="3", recorded_by="user:ann", **values
    )


def test_only_agreements_about_this_destination_can_be_named(approver: RoleClient, failed: ExportJob) -> None:
    an_agreement(failed, "ours")
    an_agreement(failed, "theirs", tenant_id=TenantFactory.create().id)
    page = approver.get(page_of(failed))
    assert offered(page, "agreement") == ["", "ours"]

    answer = approver.post(page_of(failed), {**fields_of(page), **ANSWERS, "agreement": "theirs"})

    assert answer.status_code == 400
    assert "That agreement is not on record for this partner." in text_of(answer)
    assert replacements_of(failed) == []


@pytest.mark.parametrize(
    ("changed", "message"),
    [
        ({"ref": "taken"}, "Another agreement has this reference."),
        ({"agreed_at": "tomorrow"}, "Enter a valid date/time."),
        ({"agreed_at": f"{timezone.now() + timedelta(days=2):%Y-%m-%dT%H:%M}"}, "This time is in the future."),
        ({"agreed_by": ""}, "Fill in “Who at the partner agreed?”."),
    ],
)
def test_an_agreement_that_is_wrong_is_not_recorded(
    approver: RoleClient, failed: ExportJob, changed: dict[str, str], message: str
) -> None:
    an_agreement(failed, "taken")

    answer = approver.post(f"{page_of(failed)}agreement/", {**AGREEMENT, **changed})

    assert answer.status_code == 400
    assert message in text_of(answer)
    assert OverwriteAgreement.objects.count() == 1


def test_a_decision_that_gets_no_answer_offers_itself_again(
    approver: RoleClient, failed: ExportJob, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.actions.create_replacement.RETRY_TIMEOUT_SECONDS", 0.0)
    opened = approver.get(page_of(failed))
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [failed.id])
        busy = approver.post(page_of(failed), fields_of(opened) | ANSWERS)
        holder.execute("ROLLBACK")

    assert busy.status_code == 503
    assert fields_of(busy) == fields_of(opened) | ANSWERS
    assert approver.post(page_of(failed), {**fields_of(busy)}).status_code == 302
    assert len(replacements_of(failed)) == 1


def test_an_id_of_something_else_does_nothing_and_says_so(
    approver: RoleClient, failed: ExportJob, destination: Destination
) -> None:
    taken = ExportFactory.create(destination=destination, completed=True)

    answer = approver.post(page_of(failed), {**ANSWERS, "request_id": str(taken.id)})

    assert answer.status_code == 409
    assert "This request id was already used for another request." in text_of(answer)
    assert replacements_of(failed) == []


def test_agreement_references_are_per_tenant(approver: RoleClient, failed: ExportJob) -> None:
    an_agreement(failed, AGREEMENT["ref"], tenant_id=TenantFactory.create().id)

    assert approver.post(f"{page_of(failed)}agreement/", AGREEMENT).status_code == 302
