"""Fuzzes the running API with Schemathesis, and validates each response against the served OpenAPI document."""

import json
import re
from itertools import product
from typing import TYPE_CHECKING, Any

import pytest
import requests
import schemathesis
from django.contrib.auth.models import Group
from drf_spectacular.generators import SchemaGenerator
from hypothesis import HealthCheck, Phase, given, seed, settings
from hypothesis import strategies as st
from schemathesis import GenerationMode
from schemathesis.checks import not_a_server_error
from schemathesis.generation.feedback import NO_FEEDBACK
from schemathesis.specs.openapi import checks

from exports.api.imports import MEDIA_TYPES
from exports.models import ClientScope
from tests.support.docs.pages import get_example
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ContactFactory,
    DestinationFactory,
    ExportFactory,
    ImportFactory,
    ListFactory,
    UserFactory,
)
from tests.support.privacy import suppress
from tests.support.scale import HAS_CHOSEN_SEED, SCALE, SEED
from tests.support.transitions import cancel

if TYPE_CHECKING:
    from schemathesis.schemas import APIOperation
    from schemathesis.specs.openapi.schemas import OpenApiSchema

    from exports.models import Destination, Tenant


pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

DOCUMENT = json.loads(json.dumps(SchemaGenerator().get_schema(public=True), default=str))
HARD_TO_GUESS = {"tenant", "default_country", "columns", "encoding"}
"""The query parameters whose generated values are almost never valid."""
DEFAULT_SEED = 20_260_401
OPERATIONS = [(path, method) for path, methods in DOCUMENT["paths"].items() for method in methods]
INVALID_TOKENS = ("", "Token ", "Token x", "Bearer abc", "Token " + "é" * 9, "Token a b")
CHECKS = [
    not_a_server_error,
    checks.status_code_conformance,
    checks.content_type_conformance,
    checks.response_headers_conformance,
    checks.response_schema_conformance,
    checks.negative_data_rejection,
    checks.unsupported_method,
]
TIMEOUT_SECONDS = 30

for media_type in MEDIA_TYPES:
    schemathesis.openapi.media_type(media_type, st.binary(min_size=1))

both_modes = pytest.mark.parametrize("mode", [GenerationMode.POSITIVE, GenerationMode.NEGATIVE])


@pytest.fixture
def document(live_server_url: str) -> OpenApiSchema:
    found = schemathesis.openapi.from_url(f"{live_server_url}/api/v1/schema/")
    found.config.generation.with_security_parameters = False  # the tests supply the token
    return found


@pytest.fixture
def client(tenant: Tenant) -> ApiTestClient:
    """Create an API client with every scope, whose token's issuer may approve replacements and propose contracts."""
    issuer = UserFactory.create(tenants=[tenant], role="Export replacement approvers")
    issuer.groups.add(Group.objects.get(name="Export administrators"))
    return ApiTestClientFactory.create(tenants=[tenant], scopes=ClientScope.values, approver=issuer)


@pytest.fixture
def known_ids(destination: Destination, tenant: Tenant) -> dict[str, list[str]]:
    """Create exports and other objects in various states, and return their IDs keyed by API parameter or resource."""
    jobs = [ExportFactory.create(destination=destination) for _ in range(3)]
    jobs += [
        ExportFactory.create(destination=destination, running=True),
        ExportFactory.create(destination=destination, delivering=True),
        ExportFactory.create(destination=destination, publish_timed_out=True),
        ExportFactory.create(destination=destination),
    ]
    cancel(jobs[-1])
    jobs += [ExportFactory.create(destination=destination, failed=True) for _ in range(3)]
    destinations = [
        destination,
        DestinationFactory.create(tenant=tenant),
        DestinationFactory.create(tenant=tenant, is_enabled=False),
    ]
    match = ContactFactory.create(tenant=tenant)
    return {
        "request_id": [str(suppress(tenant, external_id=str(match)).id)],
        "match": [str(match.id)],
        "import_id": [str(ImportFactory.create(tenant=tenant).id)],
        "objection-files": [str(ImportFactory.create(tenant=tenant, target="objections").id)],
        "list_id": [str(ListFactory.create(tenant=tenant).id)],
        "external_id": [str(ContactFactory.create(tenant=tenant))],
        "DELETE contacts": [str(ContactFactory.create(tenant=tenant))],
        "DELETE lists": [str(ListFactory.create(tenant=tenant).id)],
        "job_id": [str(job.id) for job in jobs],
        "destination_id": [str(destination.id)],
        "destination": [str(each.id) for each in destinations],
    }


@both_modes
def test_responses_match_schema(
    document: OpenApiSchema, client: ApiTestClient, known_ids: dict[str, list[str]], mode: GenerationMode
) -> None:
    assert ("/api/v1/exports/", "post") in OPERATIONS
    for path, method in OPERATIONS:
        fuzz(document[path][method], client, known_ids, mode, count=4)


@pytest.mark.soak
@both_modes
@pytest.mark.parametrize("operation", OPERATIONS, ids=" ".join)
def test_responses_match_the_schema_in_an_extended_fuzzing_run(
    document: OpenApiSchema,
    operation: tuple[str, str],
    client: ApiTestClient,
    known_ids: dict[str, list[str]],
    mode: GenerationMode,
) -> None:
    path, method = operation
    fuzz(document[path][method], client, known_ids, mode, count=40 * SCALE)


def fuzz(
    operation: APIOperation[Any, Any, Any, Any],
    client: ApiTestClient,
    known_ids: dict[str, list[str]],
    mode: GenerationMode,
    count: int,
) -> None:
    """Send `count` generated requests to an API operation, and validate the responses."""
    statuses: set[int] = set()

    @seed(SEED if HAS_CHOSEN_SEED else DEFAULT_SEED)
    @settings(
        max_examples=count,
        database=None,
        deadline=None,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    @given(st.data())
    def send_request(data: st.DataObject) -> None:
        case = data.draw(operation.as_strategy(mode, feedback=NO_FEEDBACK))
        if mode is GenerationMode.POSITIVE:
            _use_existing_ids(case, known_ids, data)
        response = case.call(session=session, headers=client.headers, timeout=TIMEOUT_SECONDS)
        statuses.add(response.status_code)
        case.validate_response(response, checks=CHECKS)

    with requests.Session() as session:
        send_request()

    # Ensure that valid requests reached the action, and that invalid requests reached validation.
    expected = {200, 201, 204, 409} if mode is GenerationMode.POSITIVE else {400, 404}
    assert statuses & expected, (operation.label, statuses)


def _use_existing_ids(case: Any, known_ids: dict[str, list[str]], data: st.DataObject) -> None:
    """Rewrite a fuzzed API request so that it usually refers to existing objects.

    This must make each operation's simplest request succeed. The others change with the constants in the source.
    """
    # Hypothesis favors the first choice, so that must be the one that lets a request succeed.
    usually = st.sampled_from([True, True, True, True, False])
    for name in case.path_parameters or {}:
        if data.draw(usually):
            resource = case.path.split("/")[3]
            own = known_ids.get(f"{case.method.upper()} {resource}") or known_ids.get(resource)
            case.path_parameters[name] = data.draw(st.sampled_from(own or known_ids[name]))
    if case.query and data.draw(usually):
        case.query = {name: case.query[name] for name in case.query.keys() - HARD_TO_GUESS}
    if isinstance(case.body, dict) and data.draw(usually):
        makers = {"lists": _make_list_body_valid, "partner-files": _make_file_body_valid}
        makers.get(case.path.split("/")[3], _make_body_valid)(case, known_ids, data)


def _make_file_body_valid(case: Any, _known_ids: dict[str, list[str]], _data: st.DataObject) -> None:
    case.body = {
        "file": get_example("reference/partner-files.md", "[contract]", "toml"),
        "check": case.body.get("check", True),
    }


def _make_list_body_valid(case: Any, known_ids: dict[str, list[str]], _data: st.DataObject) -> None:
    valid = {"export": known_ids["job_id"][0], "name": "Register"}
    case.body |= {name: valid[name] for name in valid.keys() & case.body.keys()}


def _make_body_valid(case: Any, known_ids: dict[str, list[str]], data: st.DataObject) -> None:
    if "destination_id" in case.body:
        case.body["destination_id"] = data.draw(st.sampled_from(known_ids["destination"]))
    if "privacy-requests" in case.path and "decisions" not in case.path:
        case.body["email"] = "zoe@example.org"
        for name in ("contacts", "rejected_contacts", "phone", "street", "postal_code"):
            case.body.pop(name, None)
    valid = {"question": "encoding", "answer": "utf-8", "preview_digest": "0", "expected_version": 1}
    case.body |= {name: valid[name] for name in valid.keys() & case.body.keys()}
    if "is_same_person" in case.body:
        case.body["contact"] = int(known_ids["match"][0])
    if "values" in case.body:
        case.body["values"] = dict(zip(("email", "phone", "birthday"), case.body["values"].values(), strict=False))
    if "replacements" in case.path:
        case.body.pop("overwrite_agreement_ref", None)
        case.body["reason"] = "The partner did not receive the file."
    if "answers" in case.body:
        case.body["answers"]["why_nevertheless"] = "The partner waits for it."
        for name in ("original_may_still_upload", "reconciliation_was_tried", "partner_deduplicates"):
            case.body["answers"][name]["source"] = "ticket 7"


def test_invalid_token_returns_documented_401(document: OpenApiSchema) -> None:
    with requests.Session() as session:
        for (path, method), token in product(OPERATIONS, INVALID_TOKENS):
            case = document[path][method].Case(
                path_parameters=dict.fromkeys(re.findall(r"\{(\w+)\}", path), "7d3e3d0e-6a64-4c1e-9d59-3a9a3f0b5a11"),
                headers={"Authorization": token.encode("utf-8").decode("latin-1")},
            )

            response = case.call(session=session, timeout=TIMEOUT_SECONDS)

            assert response.status_code == 401, (path, method, token)
            case.validate_response(response, checks=CHECKS[:5])
