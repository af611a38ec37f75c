"""The comparison finds what it is for: three deliberate faults of the product, and a made-up case for each rule."""

from __future__ import annotations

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
from tests.support.browser.live_server import address
from tests.support.clients.checker import CHANGED, READ, REFUSED, Answer, Row, Seen, Snapshot, find_contradictions
from tests.support.clients.http import Line, Wish, ask, ask_api
from tests.support.clients.workload import take_snapshot
from tests.support.factories import CallerFactory, RecipientFactory
from tests.support.queries import get_export

__all__ = ["address"]


def answer_before_the_commit(patch: pytest.MonkeyPatch, _: Path) -> None:
    """Say what a click on cancel came to although its commit is still to come, and then fails."""

    @contextmanager
    def atomic(**_: Any) -> Iterator[None]:
        with transaction.atomic():
            yield
            transaction.set_rollback(True)

    patch.setattr(action, "transaction", SimpleNamespace(atomic=atomic))


def read_an_old_copy(patch: pytest.MonkeyPatch, _: Path) -> None:
    """Answer reads as the first was answered, as a replica that lags behind does."""
    patch.setattr(exports, "represent_in_detail", cache(serializers.represent_in_detail))


def publish_what_is_cancelled(patch: pytest.MonkeyPatch, inbox: Path) -> None:
    """Let the partner have the file of an export that somebody cancels at that moment."""

    def publish(click: action.CancellationInput) -> Any:
        (inbox / f"contacts-{get_export(click.job_id).delivery_key}.csv").touch()
        return action.request_cancellation(click)

    patch.setattr(exports, "request_cancellation", publish)


@pytest.mark.django_db(transaction=True, databases=["default", "api"])
@pytest.mark.parametrize(
    ("commit_a_fault", "found"),
    [
        (lambda *_: None, []),
        (answer_before_the_commit, ["and later read", "but recorded is Queued", "its record says Refused"]),
        (read_an_old_copy, ["told CanceledWhileQueued (Canceled, attempts 0)", "and later read"]),
        (publish_what_is_cancelled, ["no export delivered it"]),
    ],
)
def test_a_deliberate_fault_is_found(
    commit_a_fault: Callable[[pytest.MonkeyPatch, Path], None],
    found: list[str],
    address: str,
    partner: PartnerAccount,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    commit_a_fault(monkeypatch, partner.directory)
    recipient = RecipientFactory.create(account=partner)
    place, job, answers = str(recipient.destination.id), str(uuid.uuid4()), list[Answer]()
    headers = CallerFactory.create(tenants=[recipient.tenant], scopes=list(ClientScope)).headers | {
        "Content-Type": "application/json"
    }
    client = partial(ask_api, Line(urlsplit(address).port or 0, headers))
    read = Wish("read", job)
    for wish in (Wish("create", job, job, place), read, Wish("cancel", job, str(uuid.uuid4())), read):
        ask(client, wish, answers)

    contradictions = "\n".join(find_contradictions(answers, take_snapshot({place: partner.directory})))

    assert bool(contradictions) == bool(found), contradictions
    assert [words for words in found if words not in contradictions] == []


def told(at: float, said: str, *seen: Any, request: str = "") -> Answer:
    return Answer("ask", "1", request, at, at + 0.5, said, Seen(frozenset(seen[:1]), *seen[1:]) if seen else Seen())


END = Seen(frozenset({"Canceled"}), 1, 1, "a")


@pytest.mark.parametrize(
    ("answers", "requests", "found"),
    [
        ([told(1, READ, "Queued", 0), told(2, READ, "Running", 1), told(3, READ, "Queued", 1)], {}, ""),
        ([told(1, READ, "Running", 1), told(2, READ, "Queued", 0)], {}, "and later"),
        ([told(1, READ, "Running", 1), told(1.4, READ, "Queued", 0)], {}, ""),
        ([told(1, READ, "Queued", 1), told(2, READ, "Running", 1)], {}, "and later"),
        ([told(1, READ, "Queued", 0, 1, "a"), told(2, READ, "Queued", 0, 1, "b")], {}, "and later"),
        ([told(1, READ, "Queued"), told(2, REFUSED, "Missing")], {}, "and later"),
        ([told(1, READ, "Completed")], {}, "but recorded is Canceled"),
        ([told(1, READ, "Stopping")], {}, "but recorded is Canceled"),
        ([told(1, CHANGED, request="r")], {}, "its record says Refused"),
        ([told(1, REFUSED, request="r")], {"r": (CHANGED, 0.5)}, "its record says Changed"),
        ([told(1, REFUSED, request="r")], {"r": (CHANGED, 5.0)}, ""),
    ],
)
def test_what_can_happen_is_told_from_a_contradiction(
    answers: list[Answer], requests: dict[str, tuple[str, float]], found: str
) -> None:
    contradictions = "\n".join(find_contradictions(answers, Snapshot({"1": Row(END)}, requests)))

    assert bool(contradictions) == bool(found), contradictions
    assert found in contradictions


def test_a_completed_export_has_its_file_at_its_own_destination() -> None:
    exports = {"1": Row(Seen(frozenset({"Completed"}), place="a"), "key", "5a")}

    assert find_contradictions([], Snapshot(exports, files={("a", "key"): "5a"})) == []
    assert len(find_contradictions([], Snapshot(exports, files={("b", "key"): "5a"}))) == 2
