"""Tests for the page on which a user replaces an export (invariant I8).

An overwrite agreement records that a partner allows a file to be overwritten.
"""

from datetime import timedelta

import pytest
from django.utils import timezone

from exports.admin.exports.urls import export_url
from exports.delivery.evidence import encode
from exports.models import Destination, ExportJob, OverwriteAgreement, Tenant
from exports.states import FailureReason, Status
from tests.support import decisions, transitions
from tests.support.console.banners import read_banner
from tests.support.console.pages import (
    REPLACEMENT_ANSWERS,
    fields_of,
    find_link,
    get_choices,
    sign_in_as,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES
from tests.support.database.sessions import session
from tests.support.factories import ExportFactory, OverwriteAgreementFactory, TenantFactory
from tests.support.rewinds import rewind_database
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

AGREEMENT = {
    "ref": "letter 12",
    "agreed_by": "Pia, head of imports",
    "agreed_at": "2020-01-31T10:00",
    "under_contract": "framework 3, section 9",
}


@pytest.fixture
def approver(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export replacement approvers", tenant, username="ruth")


@pytest.fixture
def failed(destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=destination, failed=True)


def get_url(job: ExportJob) -> str:
    return f"/admin/exports/exportjob/{job.id}/replace/"


def replacements_of(job: ExportJob) -> list[ExportJob]:
    return list(ExportJob.objects.filter(replaces_job_id=job.id).order_by("created_at"))


def test_replacing_an_unsent_export_requires_just_a_reason(approver: RoleClient, failed: ExportJob) -> None:
    page = approver.get(get_url(failed))
    assert [field.name for field in page.context["form"].visible_fields()] == ["reason"]

    responses = [approver.post(get_url(failed), fields_of(page) | {"reason": "disk fixed"}) for _ in range(2)]

    (created,) = replacements_of(failed)
    assert {response["Location"] for response in responses} == {f"/admin/exports/exportjob/{created.id}/change/"}
    assert (created.created_by, created.delivery_key, created.status) == (
        "user:ruth",
        failed.delivery_key,
        Status.QUEUED,
    )
    assert created.overwrite_agreement_ref is None
    assert created.replacement_reason == "disk fixed\nThe records prove that nothing was delivered."
    assert "This export already has a replacement." in text_of(approver.get(get_url(failed)))


@pytest.mark.parametrize("later", ["statement", "blanked"])
def test_replacement_form_warns_of_duplicates_if_the_delivery_evidence_changes(
    approver: RoleClient, destination: Destination, later: str
) -> None:
    attempt = transitions.finish(
        ExportFactory.create(destination=destination, delivering=True),
        Status.FAILED,
        FailureReason.NOT_DELIVERED,
        evidence=[],
    )
    page = approver.get(get_url(attempt))
    assert "No file of this export was delivered." in text_of(page)
    transitions.append_evidence(
        attempt, encode(decisions.build_partner_statement(attempt)) if later == "statement" else ""
    )

    response = approver.post(get_url(attempt), fields_of(page) | {"reason": "disk fixed"})

    assert response.status_code == 400
    assert "may already have this file" in text_of(response)
    assert replacements_of(attempt) == []


def test_replacement_form_fills_in_its_duplicate_risk_answers_from_the_evidence(
    approver: RoleClient, destination: Destination
) -> None:
    job = ExportFactory.create(destination=destination, publish_timed_out=True)
    transitions.append_evidence(job, decisions.build_denial(job))
    decisions.reconcile(job, Status.FAILED)

    response = submit_form(approver, get_url(job), reason="lost", deduplicates="yes")

    assert response.status_code == 302
    reason = str(replacements_of(job)[0].replacement_reason)
    assert "is no longer on its way: Our system recorded that its sending ended." in reason
    assert "was asked whether the file arrived: The partner said that the file is not there" in reason


@pytest.fixture
def doubtful(failed: ExportJob) -> ExportJob:
    """Return a failed export whose replacement may have been delivered.

    The replacement began to publish its file, and its outcome became unknown. A user then marked the
    replacement as `Failed`, although nothing proves that the file did not arrive.
    """
    attempt = ExportFactory.create(original=failed, delivering=True)
    transitions.append_evidence(attempt, transitions.about_to_publish(attempt))
    decisions.reconcile(transitions.finish(attempt, Status.OUTCOME_UNKNOWN, evidence=[]), Status.FAILED)
    return failed


def test_replacement_form_rejects_incomplete_answers(approver: RoleClient, doubtful: ExportJob) -> None:
    complete = fields_of(approver.get(get_url(doubtful))) | REPLACEMENT_ANSWERS

    for missing, answer in REPLACEMENT_ANSWERS.items():
        response = approver.post(get_url(doubtful), complete | {missing: ""})

        assert response.status_code == 400, missing
        anchor = f"id_{missing}_0" if answer in {"yes", "no"} else f"id_{missing}"
        assert f'href="#{anchor}"' in response.text
        assert f'id="{anchor}"' in response.text


def test_risky_replacement_asks_three_conditions_and_one_reason(approver: RoleClient, doubtful: ExportJob) -> None:
    answers = {"may_still_upload": "yes", "was_tried": "no", "deduplicates": "no", "reason": "nobody can settle it"}
    page = approver.get(get_url(doubtful))
    assert [field.name for field in page.context["form"].visible_fields()] == list(answers)
    assert "Why send it, although it may arrive twice? (required)" in text_of(page)

    submit_form(approver, get_url(doubtful), **answers)

    _first, created = replacements_of(doubtful)
    assert str(created.replacement_reason).splitlines() == [
        "nobody can settle it",
        "The first file may still be on its way.",
        "The partner was not asked whether the file arrived.",
        "The partner is not known to ignore duplicates.",
    ]


def test_one_reason_justifies_replacing_an_unknown_outcome(approver: RoleClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, publish_timed_out=True)

    assert submit_form(approver, get_url(job), **REPLACEMENT_ANSWERS | {"reason": " "}).status_code == 400
    assert submit_form(approver, get_url(job), **REPLACEMENT_ANSWERS).status_code == 302


def test_form_rejects_a_second_replacement_while_the_first_is_queued(
    approver: RoleClient, failed: ExportJob, tenant: Tenant
) -> None:
    other = sign_in_as("Export replacement approvers", tenant)
    opened = other.get(get_url(failed))
    submit_form(approver, get_url(failed), **REPLACEMENT_ANSWERS)
    (live,) = replacements_of(failed)

    response = other.post(get_url(failed), fields_of(opened) | REPLACEMENT_ANSWERS)

    assert response.status_code == 409
    assert "This export already has a replacement." in text_of(response)
    assert f"/admin/exports/exportjob/{live.id}/change/" in response.content.decode()
    assert f"/admin/exports/exportjob/{live.id}/cancel/" not in response.content.decode()
    assert replacements_of(failed) == [live]


def test_replacement_leads_to_its_original_once_that_is_delivered(
    approver: RoleClient, destination: Destination
) -> None:
    original = ExportFactory.create(destination=destination, unknown=True)
    replacement = ExportFactory.create(original=original, canceled=True)
    decisions.complete_original_of(replacement)

    page = approver.get(get_url(replacement))

    assert "The original export cannot be replaced." in text_of(page)
    assert find_link(page, "Open the original export") == f"/admin/exports/exportjob/{original.id}/change/"


def test_delivered_export_cannot_be_replaced(approver: RoleClient, destination: Destination, failed: ExportJob) -> None:
    ended = ExportFactory.create(destination=destination, completed=True)
    form = fields_of(approver.get(get_url(failed)))
    assert "This export cannot be replaced." in text_of(approver.get(get_url(ended)))

    response = approver.post(get_url(ended), {**form, **REPLACEMENT_ANSWERS})

    assert response.status_code == 409
    assert read_banner(response).startswith("Delivered | ")
    assert replacements_of(ended) == []


def test_rejected_replacement_can_be_retried(approver: RoleClient, failed: ExportJob) -> None:
    submit_form(approver, get_url(failed), **REPLACEMENT_ANSWERS)
    (first,) = replacements_of(failed)
    ExportJob.objects.db_manager("worker").reject(job_id=first.id, checked_version=1, reasons=("no",))
    page = approver.get(get_url(first))

    response = approver.post(get_url(first), {**fields_of(page), **REPLACEMENT_ANSWERS})

    assert response.status_code == 302
    assert len(replacements_of(failed)) == 2


def test_replacement_form_preselects_a_newly_recorded_overwrite_agreement(
    approver: RoleClient, failed: ExportJob, tenant: Tenant
) -> None:
    back = submit_form(approver, f"{get_url(failed)}agreement/", **AGREEMENT)
    approver.post(f"{get_url(failed)}agreement/", {**AGREEMENT})

    agreement = OverwriteAgreement.objects.get()
    assert (agreement.tenant_id, agreement.destination_id) == (tenant.id, failed.destination_id)
    assert (agreement.ref, agreement.agreed_by, agreement.recorded_by) == (
        "letter 12",
        AGREEMENT["agreed_by"],
        "user:ruth",
    )
    opened = approver.get(back["Location"])
    assert fields_of(opened)["agreement"] == "letter 12"
    approver.post(get_url(failed), fields_of(opened) | REPLACEMENT_ANSWERS)
    assert replacements_of(failed)[0].overwrite_agreement_ref == "letter 12"


def test_cannot_select_an_overwrite_agreement_from_another_tenant(
    approver: RoleClient, destination: Destination
) -> None:
    failed = ExportFactory.create(destination=destination, failed=True, failure_reason=FailureReason.NOT_DELIVERED)
    OverwriteAgreementFactory.create(destination=failed.destination, ref="ours")
    OverwriteAgreementFactory.create(destination=failed.destination, ref="theirs", tenant=TenantFactory.create())
    page = approver.get(get_url(failed))
    assert get_choices(page, "agreement") == ["", "ours"]

    response = approver.post(get_url(failed), {**fields_of(page), **REPLACEMENT_ANSWERS, "agreement": "theirs"})

    assert response.status_code == 400
    assert "That agreement is not on record for this partner." in text_of(response)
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
def test_invalid_overwrite_agreement_is_rejected(
    approver: RoleClient, failed: ExportJob, changed: dict[str, str], message: str
) -> None:
    OverwriteAgreementFactory.create(destination=failed.destination, ref="taken")

    response = approver.post(f"{get_url(failed)}agreement/", {**AGREEMENT, **changed})

    assert response.status_code == 400
    assert message in text_of(response)
    assert OverwriteAgreement.objects.count() == 1


def test_replacement_form_can_be_resubmitted_after_a_lock_timeout(
    approver: RoleClient, failed: ExportJob, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("exports.actions.create_replacement.RETRY_TIMEOUT_SECONDS", 0.0)
    opened = approver.get(get_url(failed))
    with session("default") as holder:
        holder.execute("BEGIN")
        holder.execute("SELECT FROM export_jobs WHERE id = %s FOR UPDATE", [failed.id])
        busy = approver.post(get_url(failed), fields_of(opened) | REPLACEMENT_ANSWERS)
        holder.execute("ROLLBACK")

    assert busy.status_code == 503
    assert fields_of(busy) == fields_of(opened) | REPLACEMENT_ANSWERS
    assert approver.post(get_url(failed), {**fields_of(busy)}).status_code == 302
    assert len(replacements_of(failed)) == 1


def test_resubmitted_form_opens_its_replacement_although_a_new_one_would_be_refused(
    approver: RoleClient, failed: ExportJob
) -> None:
    form = fields_of(approver.get(get_url(failed))) | {"reason": "disk fixed"}
    lost_response = approver.post(get_url(failed), form)
    (replacement,) = replacements_of(failed)
    submit_form(approver, export_url(replacement.id, "cancel"))
    Destination.objects.update(is_enabled=False)
    assert "until the partner is enabled again" in text_of(approver.get(get_url(failed)))

    response = approver.post(get_url(failed), form)

    assert response.headers.get("Location") == lost_response["Location"]
    assert replacements_of(failed) == [replacement]


def test_resubmitted_form_opens_its_replacement_although_the_page_now_asks_more(
    approver: RoleClient, failed: ExportJob
) -> None:
    form = fields_of(approver.get(get_url(failed))) | {"reason": "disk fixed"}
    lost_response = approver.post(get_url(failed), form)
    rewind_database()  # Nothing proves any longer that the original was not sent.

    response = approver.post(get_url(failed), form)

    assert response.headers.get("Location") == lost_response["Location"]
    assert len(replacements_of(failed)) == 1


def test_replacement_rejects_reused_request_id(
    approver: RoleClient, failed: ExportJob, destination: Destination
) -> None:
    taken = ExportFactory.create(destination=destination, completed=True)

    response = approver.post(get_url(failed), {**REPLACEMENT_ANSWERS, "request_id": str(taken.id)})

    assert response.status_code == 409
    assert "This request ID was already used for another request." in text_of(response)
    assert replacements_of(failed) == []


def test_two_tenants_can_use_the_same_agreement_reference(approver: RoleClient, failed: ExportJob) -> None:
    OverwriteAgreementFactory.create(
        destination=failed.destination, ref=AGREEMENT["ref"], tenant=TenantFactory.create()
    )

    assert approver.post(f"{get_url(failed)}agreement/", AGREEMENT).status_code == 302
