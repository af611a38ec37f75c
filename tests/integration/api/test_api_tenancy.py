"""Every path of the API, walked by a client of another tenant: whatever is not its own looks missing."""

import uuid
from typing import Any

import pytest
from django.urls import reverse

from exports.api.urls import urlpatterns
from exports.models import CancellationRequest, ClientScope, ExportJob
from tests.support.factories import Caller, CallerFactory, DestinationFactory, ExportFactory, TenantFactory
from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

WALKS = [
    (str(pattern.name), method)
    for pattern in urlpatterns
    if "job_id" in pattern.pattern.converters
    for method in getattr(pattern.callback, "actions", ())
    if method != "head"
]
"""Every path that takes an export's id with each of its methods: those of tomorrow included."""


def ask(browser: RoleClient, caller: Caller, name: str, method: str, job_id: uuid.UUID) -> Any:
    body = {
        "request_id": str(uuid.uuid4()),
        "destination_id": str(uuid.uuid4()),
        "expected_version": 1,
        "reason": "because",
        "answers": {},
    }
    path = reverse(f"api:{name}", args=[job_id])
    if method == "get":
        return browser.get(path, headers=caller.headers)
    return browser.post(path, body, content_type="application/json", headers=caller.headers)


def test_the_walk_takes_in_what_there_is() -> None:
    assert {("export", "get"), ("events", "get"), ("cancellation-requests", "post"), ("terms", "post")} <= set(WALKS)


@pytest.mark.parametrize(("name", "method"), WALKS)
def test_another_tenants_export_looks_missing_on_every_path(browser: RoleClient, name: str, method: str) -> None:
    theirs = ExportFactory.create(destination=DestinationFactory.create())
    stranger = CallerFactory.create(tenants=[TenantFactory.create()], scopes=ClientScope.values)

    foreign = ask(browser, stranger, name, method, theirs.id)
    missing = ask(browser, stranger, name, method, uuid.uuid4())

    assert foreign.status_code == missing.status_code == 404
    assert foreign.content == missing.content
    assert not CancellationRequest.objects.exists()
    assert ExportJob.objects.get().status == "Queued"


@pytest.mark.parametrize(("name", "method"), WALKS)
def test_every_path_needs_a_token_and_its_verb(browser: RoleClient, name: str, method: str) -> None:
    tenant = TenantFactory.create()
    job = ExportFactory.create(destination=DestinationFactory.create(tenant=tenant))

    assert ask(browser, CallerFactory.create(tenants=[tenant], scopes=()), name, method, job.id).status_code == 403
    assert browser.generic(method.upper(), reverse(f"api:{name}", args=[job.id])).status_code == 401
