"""The consistency checker detects bugs that are deliberately injected into the application."""

import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache, partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from urllib.parse import urlsplit

import pytest
from django.db import transaction

from config.dev.partner import PartnerAccount
from exports.actions import request_cancellation as action
from exports.api import exports, serializers
from exports.models import ClientScope
from tests.support.clients.checker import (
    Response,
    find_contradictions,
)
from tests.support.clients.http import Endpoint, Operation, call_api, send_with_retries
from tests.support.clients.workload import take_snapshot
from tests.support.factories import ApiTestClientFactory, RecipientFactory
from tests.support.queries import get_export


def respond_before_commit(patch: pytest.MonkeyPatch, _: Path) -> None:
    """Make every cancellation roll back but still return a successful response."""

    @contextmanager
    def atomic(**_: Any) -> Iterator[None]:
        with transaction.atomic():
            yield
            transaction.set_rollback(True)

    patch.setattr(action, "transaction", SimpleNamespace(atomic=atomic))


def serve_stale_reads(patch: pytest.MonkeyPatch, _: Path) -> None:
    """Make the API return outdated export details, as if it read from a lagging replica."""
    patch.setattr(exports, "represent_in_detail", cache(serializers.represent_in_detail))


def publish_canceled_exports(patch: pytest.MonkeyPatch, inbox: Path) -> None:
    """Inject a bug that puts a file on the partner's server whenever an export is canceled."""

    def publish(request: action.CancellationInput) -> Any:
        (inbox / f"contacts-{get_export(request.job_id).delivery_key}.csv").touch()
        return action.request_cancellation(request)

    patch.setattr(exports, "request_cancellation", publish)


@pytest.mark.django_db(transaction=True, databases=["default", "api"])
@pytest.mark.parametrize(
    ("inject_bug", "found"),
    [
        (lambda *_: None, []),
        (respond_before_commit, ["and later read", "but the database has Queued", "the recorded result is Refused"]),
        (serve_stale_reads, ["received CanceledWhileQueued (Canceled, attempts 0)", "and later read"]),
        (publish_canceled_exports, ["no export delivered it"]),
    ],
)
def test_consistency_checker_detects_injected_bugs(
    inject_bug: Callable[[pytest.MonkeyPatch, Path], None],
    found: list[str],
    live_server_url: str,
    partner: PartnerAccount,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    inject_bug(monkeypatch, partner.directory)
    recipient = RecipientFactory.create(account=partner)
    destination = str(recipient.destination.id)
    job = str(uuid.uuid4())
    responses = list[Response]()
    headers = ApiTestClientFactory.create(tenants=[recipient.tenant], scopes=list(ClientScope)).headers | {
        "Content-Type": "application/json"
    }
    client = partial(call_api, Endpoint(urlsplit(live_server_url).port or 0, headers))
    read = Operation("read", job)
    for operation in (
        Operation("create", job, job, destination),
        read,
        Operation("cancel", job, str(uuid.uuid4())),
        read,
    ):
        send_with_retries(client, operation, responses)

    contradictions = "\n".join(find_contradictions(responses, take_snapshot({destination: partner.directory})))

    assert bool(contradictions) == bool(found), contradictions
    assert [phrase for phrase in found if phrase not in contradictions] == []
