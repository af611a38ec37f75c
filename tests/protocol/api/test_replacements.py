"""Tests for the API endpoint that replaces an export.

The caller's API token must have been issued by an approver in the export's tenant.
"""

import uuid
from typing import TYPE_CHECKING, Any

import pytest

from exports.models import ExportJob, Membership
from exports.states import FailureReason, Status
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ExportFactory,
    MembershipFactory,
    OverwriteAgreementFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.faults.wire_proxy import Fault, WireProxy
from tests.support.queries import count_replacements
from tests.support.situations import denied, save_blocked_access

if TYPE_CHECKING:
    from django.contrib.auth.models import User

    from exports.models import Destination, Tenant

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "proxied_api", "worker"])

APPROVERS = "Export replacement approvers"
ANSWERS: dict[str, Any] = {
    "original_may_still_upload": {"yes": False, "source": "its access was revoked"},
    "reconciliation_was_tried": {"yes": True, "source": "ticket 8"},
    "partner_deduplicates": {"yes": True, "source": "contract, section 4"},
}
JUSTIFIED_ANSWERS = {**ANSWERS, "why_nevertheless": "the outcome cannot be reconciled"}
BODY: dict[str, Any] = {"reason": "the partner lost it", "answers": ANSWERS}


def bound_to(user: User | None, *tenants: Tenant, scopes: tuple[str, ...] = ("replace",)) -> ApiTestClient:
    """Create an API client whose token was issued by `user`."""
    return ApiTestClientFactory.create(tenants=tenants, scopes=scopes, approver=user)


@pytest.fixture
def approver(tenant: Tenant) -> User:
    return UserFactory.create(tenants=[tenant], role=APPROVERS, username="ruth")


@pytest.fixture
def api_client(tenant: Tenant, approver: User) -> ApiTestClient:
    return bound_to(approver, tenant)


@pytest.fixture
def failed(destination: Destination) -> ExportJob:
    return ExportFactory.create(destination=destination, failed=True)


def post_replacement(api_client: ApiTestClient, job: ExportJob | uuid.UUID, **changes: Any) -> Any:
    job_id = job.id if isinstance(job, ExportJob) else job
    return api_client.post({**BODY, **changes}, f"{job_id}/replacements/")


def assert_error(response: Any, status: int, code: str) -> dict[str, Any]:
    assert response.status_code == status, response.content
    body: dict[str, Any] = response.json()
    assert body["code"] == code
    return body


def test_replacement_is_attributed_to_the_issuer_of_the_token(api_client: ApiTestClient, failed: ExportJob) -> None:
    response = post_replacement(api_client, failed)

    assert response.status_code == 201
    created = response.json()
    assert response["Location"].endswith(f"/api/v1/exports/{created['id']}/")
    assert (created["created_by"], created["status"], created["replaces_job_id"]) == (
        "user:ruth",
        "Queued",
        str(failed.id),
    )
    assert created["delivery_key"] == failed.delivery_key
    assert f"Requested through API client {api_client.name}" in created["replacement_reason"]
    assert "is no longer on its way: its access was revoked" in created["replacement_reason"]


def test_repeated_request_returns_same_replacement(api_client: ApiTestClient, failed: ExportJob) -> None:
    request_id = str(uuid.uuid4())

    first, again = (post_replacement(api_client, failed, id=request_id) for _ in range(2))

    assert (first.status_code, again.status_code) == (201, 200)
    assert first.json()["id"] == again.json()["id"] == request_id
    assert count_replacements() == 1


def test_replacement_is_returned_even_if_the_database_response_is_lost(
    api_client: ApiTestClient, failed: ExportJob, proxy: WireProxy, proxied_api: str
) -> None:
    injected = proxy.inject("create_replacement", Fault.CUT_REPLY)

    response = api_client.post(BODY, f"{failed.id}/replacements/", alias=proxied_api)

    injected.wait()
    assert response.status_code == 200
    assert response.json()["id"] == str(ExportJob.objects.get(replaces_job_id=failed.id).id)


def test_rejected_replacement_can_be_retried(api_client: ApiTestClient, failed: ExportJob) -> None:
    first = post_replacement(api_client, failed).json()["id"]
    ExportJob.objects.db_manager("worker").reject(job_id=uuid.UUID(first), checked_version=1, reasons=("no",))

    assert post_replacement(api_client, uuid.UUID(first)).json()["replaces_job_id"] == str(failed.id)


def test_token_with_no_approver_cannot_replace_an_export(tenant: Tenant, failed: ExportJob) -> None:
    for scopes in (("replace",), ("add", "view")):
        assert_error(post_replacement(bound_to(None, tenant, scopes=scopes), failed), 403, "PersonRequired")
    assert count_replacements() == 0


def test_only_active_approvers_of_the_tenant_can_replace_an_export(tenant: Tenant, failed: ExportJob) -> None:
    inactive = UserFactory.create(tenants=[tenant], role=APPROVERS, is_active=False)
    outsider = UserFactory.create(tenants=[TenantFactory.create()], role=APPROVERS)
    operator = UserFactory.create(tenants=[tenant], role="Export operators")
    superuser = UserFactory.create(tenants=[tenant], is_superuser=True)

    for user in (inactive, outsider, operator, superuser):
        assert_error(post_replacement(bound_to(user, tenant), failed), 403, "PersonRequired")
    assert count_replacements() == 0


def test_replacement_is_refused_after_the_approver_loses_access(
    api_client: ApiTestClient, approver: User, tenant: Tenant, failed: ExportJob
) -> None:
    Membership.objects.filter(user=approver, tenant=tenant).delete()
    assert_error(post_replacement(api_client, failed), 403, "PersonRequired")
    MembershipFactory.create(user=approver, tenant=tenant)
    approver.groups.clear()
    assert_error(post_replacement(api_client, failed), 403, "PersonRequired")
    assert count_replacements() == 0


def test_replacement_requires_a_token_with_the_replace_scope(tenant: Tenant, approver: User, failed: ExportJob) -> None:
    assert_error(
        post_replacement(bound_to(approver, tenant, scopes=("create", "view", "cancel")), failed), 403, "Forbidden"
    )


def test_replacing_an_export_of_another_tenant_returns_404(
    api_client: ApiTestClient, approver: User, failed: ExportJob
) -> None:
    stranger = bound_to(approver, TenantFactory.create())

    responses = [post_replacement(stranger, failed), post_replacement(api_client, uuid.uuid4())]

    assert [response.status_code for response in responses] == [404, 404]
    assert responses[0].content == responses[1].content


def test_not_replaceable_error_includes_the_export_status(api_client: ApiTestClient, destination: Destination) -> None:
    body = assert_error(
        post_replacement(api_client, ExportFactory.create(destination=destination, completed=True)),
        409,
        "NotReplaceable",
    )
    assert (body["status"], body["failure_reason"]) == ("Completed", None)

    occupied = ExportFactory.create(
        destination=destination, failed=True, failure_reason=FailureReason.FINAL_NAME_OCCUPIED
    )
    body = assert_error(post_replacement(api_client, occupied), 409, "NotReplaceable")
    assert (body["status"], body["failure_reason"]) == ("Failed", "FinalNameOccupied")


def test_requesting_a_second_replacement_returns_409(api_client: ApiTestClient, failed: ExportJob) -> None:
    first = post_replacement(api_client, failed).json()["id"]

    assert assert_error(post_replacement(api_client, failed), 409, "ReplacementExists")["replacement_id"] == first


def test_replacement_cannot_reuse_the_id_of_another_export(api_client: ApiTestClient, failed: ExportJob) -> None:
    assert_error(post_replacement(api_client, failed, id=str(failed.id)), 409, "IdReused")


def test_risky_replacement_requires_a_justification(api_client: ApiTestClient, destination: Destination) -> None:
    job = ExportFactory.create(destination=destination, publish_timed_out=True)

    body = assert_error(post_replacement(api_client, job), 400, "Invalid")

    (messages,) = body["fields"]["answers"].values()
    assert "The outcome of the original is not reconciled." in messages
    assert post_replacement(api_client, job, answers=JUSTIFIED_ANSWERS).status_code == 201


def test_replacement_cannot_refer_to_an_unknown_overwrite_agreement(
    api_client: ApiTestClient, failed: ExportJob
) -> None:
    body = assert_error(post_replacement(api_client, failed, overwrite_agreement_ref="letter 12"), 400, "Invalid")
    assert list(body["fields"]) == ["overwrite_agreement_ref"]

    OverwriteAgreementFactory.create(destination=failed.destination, ref="letter 12")
    created = post_replacement(api_client, failed, overwrite_agreement_ref="letter 12").json()
    assert created["overwrite_agreement_ref"] == "letter 12"


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"reason": ""}, "reason"),
        ({"reason": "x" * 2_001}, "reason"),
        ({"reason": "a\x00b"}, "reason"),
        ({"answers": None}, "answers"),
        ({"answers": {}}, "answers"),
        ({"answers": {**ANSWERS, "partner_deduplicates": {"yes": True}}}, "answers"),
        ({"answers": {**ANSWERS, "partner_deduplicates": {"yes": "perhaps", "source": "x"}}}, "answers"),
        ({"answers": {**ANSWERS, "partner_deduplicates": {"yes": None, "source": "x"}}}, "answers"),
        ({"id": 7}, "id"),
    ],
)
def test_validation_error_identifies_the_invalid_field(
    api_client: ApiTestClient, failed: ExportJob, changes: dict[str, Any], field: str
) -> None:
    assert list(assert_error(post_replacement(api_client, failed, **changes), 400, "Invalid")["fields"]) == [field]
    assert count_replacements() == 0


def test_replacement_endpoint_rejects_get_requests(api_client: ApiTestClient, failed: ExportJob) -> None:
    assert_error(api_client.get(f"{failed.id}/replacements/"), 405, "MethodNotAllowed")


def test_replacing_an_export_does_not_change_its_status(api_client: ApiTestClient, failed: ExportJob) -> None:
    post_replacement(api_client, failed)

    assert ExportJob.objects.get(id=failed.id).status == Status.FAILED


def test_replacement_requires_a_risk_questionnaire_if_the_original_may_have_arrived(
    api_client: ApiTestClient, failed: ExportJob
) -> None:
    unknown = ExportFactory.create(destination=failed.destination, publish_timed_out=True)

    proven = api_client.post({"reason": "Fixed."}, f"{failed.id}/replacements/")
    unproven = api_client.post({"reason": "Fixed."}, f"{unknown.id}/replacements/")

    assert "The records prove that nothing was delivered." in proven.json()["replacement_reason"]
    assert "This field is required." in assert_error(unproven, 400, "Invalid")["fields"]["answers"]
    assert count_replacements() == 1


@pytest.mark.django_db(transaction=True, databases="__all__")
def test_denial_with_blocked_access_does_not_spare_the_answers(
    api_client: ApiTestClient, approved_destination: Destination
) -> None:
    job = save_blocked_access(denied(approved_destination))

    response = api_client.post({"reason": "They never got it."}, f"{job.id}/replacements/")

    assert "This field is required." in assert_error(response, 400, "Invalid")["fields"]["answers"]
