"""Tests for the consistency checker, which compares the responses that clients received with the final state."""

from typing import Any

import pytest

from tests.support.clients.checker import (
    CHANGED,
    NO_RESPONSE,
    READ,
    REFUSED,
    Observation,
    Response,
    Row,
    Snapshot,
    find_contradictions,
)


def received(at: float, result: str, *observed: Any, request: str = "") -> Response:
    return Response(
        "ask",
        "1",
        request,
        at,
        at + 0.5,
        result,
        Observation(frozenset(observed[:1]), *observed[1:]) if observed else Observation(),
    )


FINAL_STATE = Observation(frozenset({"Canceled"}), 1, 1, "a")
REFUSED_RETRY = [received(1, NO_RESPONSE, request="r"), received(2, REFUSED, request="r")]


@pytest.mark.parametrize(
    ("responses", "requests", "found"),
    [
        ([received(1, READ, "Queued", 0), received(2, READ, "Running", 1), received(3, READ, "Queued", 1)], {}, ""),
        ([received(1, READ, "Running", 1), received(2, READ, "Queued", 0)], {}, "and later"),
        ([received(1, READ, "Running", 1), received(1.4, READ, "Queued", 0)], {}, ""),
        ([received(1, READ, "Queued", 1), received(2, READ, "Running", 1)], {}, "and later"),
        ([received(1, READ, "Queued", 0, 1, "a"), received(2, READ, "Queued", 0, 1, "b")], {}, "and later"),
        ([received(1, READ, "Queued"), received(2, REFUSED, "Missing")], {}, "and later"),
        ([received(1, READ, "Completed")], {}, "but the database has Canceled"),
        ([received(1, READ, "Stopping")], {}, "but the database has Canceled"),
        ([received(1, CHANGED, request="r")], {}, "the recorded result is Refused"),
        ([received(1, REFUSED, request="r")], {"r": (CHANGED, 0.5)}, "the recorded result is Changed"),
        ([received(1, REFUSED, request="r")], {"r": (CHANGED, 5.0)}, "the recorded result is Changed"),
        (REFUSED_RETRY, {"r": (CHANGED, 1.9)}, "the recorded result is Changed"),
        (REFUSED_RETRY, {"r": (CHANGED, 2.2)}, ""),
        (REFUSED_RETRY, {"r": (CHANGED, 5.0)}, ""),
    ],
)
def test_consistency_checker_accepts_only_valid_histories(
    responses: list[Response], requests: dict[str, tuple[str, float]], found: str
) -> None:
    contradictions = "\n".join(find_contradictions(responses, Snapshot({"1": Row(FINAL_STATE)}, requests)))

    assert bool(contradictions) == bool(found), contradictions
    assert found in contradictions


def test_checker_detects_a_file_at_the_wrong_destination() -> None:
    exports = {"1": Row(Observation(frozenset({"Completed"}), destination="a"), "key", "5a")}

    assert find_contradictions([], Snapshot(exports, files={("a", "key"): "5a"})) == []
    assert len(find_contradictions([], Snapshot(exports, files={("b", "key"): "5a"}))) == 2
