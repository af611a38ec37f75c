"""Mutation tests for the queries that check an actor again before a write."""

import pytest

from exports import actors
from tests.support.constants import ALIASES
from tests.support.lost_access import (
    CLIENT_CHANGES,
    USER_CHANGES,
    api_refuses_cancellation,
    console_refuses_cancellation,
)

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.mutants]


def list_labels(query: str) -> list[str]:
    return [line.split("'")[1].strip() for line in query.strip().splitlines()]


def ignore_label(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def check(actor: actors.Actor) -> None:
        if {label.split()[0] for label in actor.access - actor.read_access()} - {name}:
            raise actors.AccessChangedError

    monkeypatch.setattr(actors.Actor, "check", check)


@pytest.mark.parametrize("label", list_labels(actors.USER_ACCESS))
def test_each_part_of_a_users_access_is_needed(label: str, monkeypatch: pytest.MonkeyPatch) -> None:
    ignore_label(label, monkeypatch)
    assert not console_refuses_cancellation(USER_CHANGES[label])


@pytest.mark.parametrize("label", list_labels(actors.CLIENT_ACCESS))
def test_each_part_of_a_clients_access_is_needed(label: str, monkeypatch: pytest.MonkeyPatch) -> None:
    ignore_label(label, monkeypatch)
    assert not api_refuses_cancellation(CLIENT_CHANGES[label])
