"""A CRM's work, done with the Python client that OpenAPI Generator makes from the served document."""

import subprocess
import sys
from importlib import import_module
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from exports.models import ClientScope, Destination, FeedEvent
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.contacts import read_values, run_imports
from tests.support.dependencies import require_program
from tests.support.factories import ApiTestClientFactory, ExportFactory
from tests.support.queries import get_export

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def generated(live_server_url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    require_program("java")
    generator = Path(sys.executable).with_name("openapi-generator-cli")
    document = f"{live_server_url}/api/v1/schema/"
    subprocess.run([generator, "generate", "-g", "python", "-i", document, "-o", tmp_path], check=True, timeout=180)
    monkeypatch.syspath_prepend(tmp_path)
    return import_module("openapi_client")


@pytest.mark.soak
def test_generated_client_does_the_work_of_a_crm(
    generated: Any, live_server_url: str, approved_destination: Destination
) -> None:
    partner = approved_destination
    token = ApiTestClientFactory.create(tenants=[partner.tenant], scopes=ClientScope.values).token
    client = generated.ApiClient(generated.Configuration(host=live_server_url), "Authorization", f"Token {token}")
    imports = generated.ImportsApi(client)
    exports = generated.ExportsApi(client)
    feed = generated.EventsApi(client)

    upload = imports.create_import(body=b"external_id,email\nann,ann@example.org\n")
    run_imports()
    assert imports.read_import(upload.id).status == "Completed"
    assert read_values(partner.tenant, "email")["ann"] == "ann@example.org"

    lists = generated.ListsApi(client)
    register = lists.create_list(generated.ListBody(name="Register", kind="email"))
    lists.fill_list(register.id, body=b"email\nbob@example.org\n")
    run_imports()
    assert lists.read_list(register.id).size == 1

    unwanted = exports.create_export(generated.CreationBody(id=uuid4(), destination_id=partner.id))
    cancellation = exports.request_cancellation(unwanted.id, generated.CancellationBody(request_id=uuid4()))
    assert cancellation.outcome == "CanceledWhileQueued"

    FeedEvent.objects.filter(job_id=unwanted.id).update(kind="export.AddedLater")
    last_event = feed.read_feed().results[-1]
    assert last_event.type == "export.AddedLater"

    own = exports.create_export(generated.CreationBody(id=uuid4(), destination_id=partner.id))
    assert own.replacement_id is None
    transitions.claim(get_export(own.id), partner)
    ExportFactory.create(original=transitions.fail(get_export(own.id)), completed=True)

    replacement = exports.read_export(exports.read_export(own.id).replacement_id)
    assert (replacement.status, replacement.replaces_job_id) == ("Completed", own.id)
    failure, delivery = feed.read_feed(after=last_event.id).results
    assert (failure.data.job_id, failure.data.replacement_id) == (own.id, replacement.id)
    assert (delivery.data.job_id, delivery.data.replaces_job_id) == (replacement.id, own.id)
    assert exports.read_receipt(replacement.id).replaces_export_id == own.id
    assert len(exports.list_exports().results) == 3
    assert exports.list_events(own.id).results[-1].kind == "Failed"
