"""What cannot be combined with a download, and how each entry point says so."""

import uuid
from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone
from pydantic import ValidationError

from exports.access import actor_name
from exports.actions import run_schedules
from exports.actions.create_replacement import ReplacementRefused
from exports.contracts.contract import Contract, list_problems
from exports.models import ExportAttemptEvent, ExportJob, Schedule
from exports.states import Status
from reconciliation.actions import DecisionResult
from tests.support import decisions
from tests.support.console.pages import (
    EVERYONE,
    EXPORTS,
    fields_of,
    get_choices,
    sign_in_as,
    sign_in_with_all_roles,
    text_of,
)
from tests.support.constants import EXPORTS_URL
from tests.support.downloads import PrintShop
from tests.support.factories import ApiTestClientFactory, DestinationFactory, ExportFactory, ScheduleFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

START = f"{EXPORTS}start/"


@pytest.fixture
def shop() -> PrintShop:
    return PrintShop.create()


def submit(client: RoleClient, path: str, **values: object) -> Any:
    return client.post(path, fields_of(client.get(path)) | {"confirmed": "yes"} | EVERYONE | values)


def call_api(shop: PrintShop, path: str, **body: object) -> Any:
    headers = ApiTestClientFactory.create(tenants=[shop.destination.tenant], scopes=["create", "terms"]).headers
    return RoleClient().post(f"{EXPORTS_URL}{path}", body, "application/json", headers=headers)


def test_operator_without_the_role_cannot_start_a_download(shop: PrintShop) -> None:
    operator = sign_in_as("Export operators", shop.destination.tenant)

    assert "requires the role Downloaders" in text_of(operator.get(START))
    assert submit(operator, START).status_code == 400
    assert not ExportJob.objects.exists()


def test_download_has_no_start_time(shop: PrintShop) -> None:
    assert "not_before" not in fields_of(shop.client.get(START))

    response = submit(shop.client, START, not_before=f"{timezone.now() + timedelta(days=1):%Y-%m-%dT%H:%M}")

    assert "cannot start later" in text_of(response)
    assert not ExportJob.objects.exists()


def test_api_client_cannot_start_a_download(shop: PrintShop) -> None:
    response = call_api(shop, "", destination_id=shop.destination.id)

    assert response.status_code == 400
    assert "starts them in the console" in response.content.decode()
    assert not ExportJob.objects.exists()


def test_download_cannot_be_scheduled(shop: PrintShop, local_worker: LocalWorker) -> None:
    administrator = sign_in_with_all_roles(shop.destination.tenant)

    response = submit(administrator, "/admin/exports/schedule/add/", days="* * *", at="06:00")

    assert "Only a person can start a download" in text_of(response)
    assert not Schedule.objects.exists()

    ScheduleFactory.create(destination=shop.destination)
    run_as("api", run_schedules.run)
    job = ExportJob.objects.get()
    local_worker.run(job)
    assert reload(job).status == Status.REJECTED
    assert "Only a user in the console" in shop.read_page(job)


def test_export_cannot_change_partner_in_either_direction(shop: PrintShop) -> None:
    tenant = shop.destination.tenant
    server, other_server = DestinationFactory.create_batch(2, tenant=tenant, approved=True)
    download, upload = shop.start(), ExportFactory.create(destination=server)
    operator = sign_in_as("Export operators", tenant)

    for job, target in ((download, server), (upload, shop.destination)):
        response = call_api(shop, f"{job.id}/terms/", destination_id=target.id, expected_version=1)
        assert (response.status_code, "without a server" in response.json()["detail"]) == (409, True)
        form = {"destination": target.id, "expected_version": 1, "reason": "Oops", "confirmed": "yes"}
        assert operator.post(f"{EXPORTS}{job.id}/terms/", form).status_code in (400, 409)
        assert reload(job).version == 1
    assert "without a server" in text_of(operator.get(f"{EXPORTS}{download.id}/terms/"))
    assert set(get_choices(operator.get(f"{EXPORTS}{upload.id}/terms/"), "destination")) <= {"", str(other_server.id)}


def test_worker_rejects_an_export_that_was_moved_to_a_download(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(destination__tenant=shop.destination.tenant, created_by=actor_name(shop.user))
    # The console and the API refuse this move, but the statement does not.
    ExportJob.objects.db_manager("api").change_terms(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=shop.destination.id,
        expected_version=1,
        changed_by=job.created_by,
        reason=None,
    )

    local_worker.run(job)

    assert reload(job).status == Status.REJECTED
    assert "Only a user in the console" in shop.read_page(job)


def test_failed_download_is_not_replaced(shop: PrintShop) -> None:
    job = shop.start(failed=True)
    user = sign_in_with_all_roles(job.tenant)

    assert isinstance(decisions.request_replacement(job, job_id=uuid.uuid4()), ReplacementRefused)
    assert "A download cannot be replaced" in text_of(user.get(f"{EXPORTS}{job.id}/replace/"))
    assert "/replace/" not in user.get(f"{EXPORTS}{job.id}/change/").content.decode()
    assert ExportJob.objects.get() == job


def test_worker_rejects_a_replacement_of_a_download(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = ExportFactory.create(original=shop.start(failed=True), created_by=actor_name(shop.user))

    local_worker.run(job)

    assert reload(job).status == Status.REJECTED
    assert "Only a user in the console" in shop.read_page(job)


def test_download_is_not_corrected(shop: PrintShop, local_worker: LocalWorker) -> None:
    job = shop.store(local_worker)
    user = sign_in_with_all_roles(job.tenant)
    events = ExportAttemptEvent.objects.count()

    assert decisions.correct(job) is DecisionResult.IS_DOWNLOAD
    assert "cannot be corrected" in text_of(user.post(f"{EXPORTS}{job.id}/correct/"))
    assert "cannot be corrected" in text_of(user.post(f"{EXPORTS}{job.id}/answer/"))
    assert ExportAttemptEvent.objects.count() == events


@pytest.mark.parametrize(
    ("terms", "name"),
    [
        ({"only_changes": True, "key_column": "external_id", "omit_removals": True}, "only_changes"),
        ({"control_files": [{"suffix": ".done"}]}, "control_files"),
        ({"acknowledgment_name": "{name}.ok"}, "acknowledgment_name"),
        ({"notices_to": "/privacy"}, "notices_to"),
    ],
)
def test_contract_rejects_terms_that_need_a_server(terms: dict[str, Any], name: str) -> None:
    with pytest.raises(ValidationError) as raised:
        Contract.from_flat({"kind": "download", "columns": ["external_id"]} | terms)

    assert list(list_problems(raised.value)) == [name]
